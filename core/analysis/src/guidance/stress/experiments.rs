//! The baseline of a stress test, and the faults that it injects.

use netsplit_base::collections::SortedMap;
use netsplit_base::params::Issues;
use netsplit_base::time::{Instant, Span};
use netsplit_base::topology::NodeShape;
use netsplit_engine::plan::{Load, Plan};
use netsplit_scenario::scenario::part_slider::{PartSlider, fault_values};
use netsplit_scenario::scenario::{Document, FaultKind};
use serde_json::{Value, json};

use super::{ComparisonMode, Weakness};
use crate::experiment::drop_dangling_items;
use crate::guidance::measurements::window_thirds;
use crate::guidance::simulator::Sample;

/// The factor by which a dependency is slowed down.
const SLOWDOWN_FACTOR: u32 = 10;

/// Lower limits on a load experiment's measurement window: in seconds, and as a multiple of the baseline's p99 latency.
const MIN_WINDOW_SECS: f64 = 10.0;
const MIN_WINDOW_P99_MULTIPLE: f64 = 30.0;

/// The baseline scenario with one injected fault or a higher load.
pub(super) struct Experiment {
    /// The weakness that a degradation in this experiment reveals.
    pub(super) weakness: Weakness,
    /// The name of the targeted node or zone.
    pub(super) target: String,
    /// A description of the experiment, without a full stop.
    pub(super) title: String,
    pub(super) document: Document,
    /// The nodes that the fault hits.
    pub(super) target_nodes: Vec<u16>,
    pub(super) comparison: ComparisonMode,
}

/// Removes a scenario's faults, except background error rates and the sliders of parts. Returns the new scenario and the number of faults removed.
///
/// # Errors
/// If the document is invalid.
pub fn without_incidents(document: &Document) -> Result<(Document, usize), Issues> {
    let scenario = document.scenario()?;
    let mut fault_free = document.clone();
    let is_background = |index: &usize| {
        let fault = &scenario.faults[*index];
        PartSlider::at(&scenario, *index).is_some()
            || fault.occasion.at.0 == 0
                && matches!(&fault.kind, FaultKind::Errors(errors) if errors.lasts.is_none())
    };
    let background_faults = (0..scenario.faults.len()).filter(is_background);
    let background_faults: Vec<_> =
        background_faults.map(|index| fault_values(document)[index].clone()).collect();
    let removed_count = scenario.faults.len() - background_faults.len();
    fault_free.set("faults", background_faults.into())?;
    fault_free.set("story", json!({}))?;
    fault_free.set("claims", json!([]))?;
    drop_dangling_items(&mut fault_free);
    Ok((fault_free, removed_count))
}

/// Creates the experiments that crash or slow down each node and fail each zone, during the middle third of the measurement window.
pub(super) fn fault_experiments(baseline: &Sample) -> Vec<Experiment> {
    let topology = &baseline.plan.shape.topology;
    let [_, middle, _] = window_thirds(&baseline.plan);
    let [start, duration] =
        [Span(middle.start.0), middle.end - middle.start].map(|span| span.to_string());
    let mut experiments = Vec::new();
    let mut add_experiment = |weakness, target: &str, nodes, title: String, mut fault: Value| {
        let comparison = if fault == crash_fault(target) {
            ComparisonMode::Outage
        } else {
            ComparisonMode::Fault
        };
        (fault["at"], fault["lasts"]) = (json!(start), json!(duration));
        let mut faults =
            baseline.document.value()["faults"].as_array().cloned().unwrap_or_default();
        faults.push(fault);
        let mut document = baseline.document.clone();
        if document.set("faults", faults.into()).is_ok() {
            let target = target.to_owned();
            experiments.push(Experiment {
                weakness,
                target,
                title,
                document,
                target_nodes: nodes,
                comparison,
            });
        }
    };
    let nodes = topology.nodes.iter().zip(0..);
    for (node, index) in nodes.filter(|(node, _)| node.kind != "client") {
        let processes = baseline.plan.initial_processes(index);
        for (weakness, title, fault) in node_faults(node, processes.len()) {
            add_experiment(weakness, &node.name, vec![index], title, fault);
        }
    }
    for (zone, nodes) in servers_by_zone(&baseline.plan) {
        // Crash the hosts, so that callers get no response instead of a refused connection.
        let fault = json!({ "fault": "crash", "scope": "host", "target": format!("zone:{zone}") });
        add_experiment(Weakness::Zone, zone, nodes, format!("Zone {zone} fails"), fault);
    }
    experiments
}

/// Maps each zone to the node indices of the servers that start in it.
pub(super) fn servers_by_zone(plan: &Plan) -> SortedMap<&str, Vec<u16>> {
    let topology = &plan.shape.topology;
    let mut zones = SortedMap::<_, Vec<_>>::new();
    let nodes = topology.nodes.iter().zip(0..);
    for (_, node) in nodes.filter(|(node, _)| node.kind != "client") {
        for process in plan.initial_processes(node) {
            let zone = topology.processes[process as usize].zone.as_str();
            zones.entry(zone).or_default().push(node);
        }
    }
    zones
}

fn crash_fault(target: &str) -> Value {
    json!({ "fault": "crash", "target": target })
}

/// The faults for a node with this many initial instances, each with its weakness and title.
fn node_faults(node: &NodeShape, instances: usize) -> Vec<(Weakness, String, Value)> {
    let name = &node.name;
    let label = &node.label;
    let single_point = Weakness::SinglePointOfFailure;
    let mut faults = if instances == 1 {
        vec![(single_point, format!("{label} crashes"), crash_fault(name))]
    } else {
        let leader = format!("leader:{name}");
        let first_instance = format!("{name}/1");
        vec![
            (single_point, format!("The leader of {label} crashes"), crash_fault(&leader)),
            (
                single_point,
                format!("One instance of {label} crashes"),
                crash_fault(&first_instance),
            ),
            (
                Weakness::HardDependency,
                format!("All instances of {label} crash"),
                crash_fault(name),
            ),
        ]
    };
    let slowdown = json!({ "fault": "slow", "target": name, "factor": SLOWDOWN_FACTOR });
    let title = format!("{label} is {SLOWDOWN_FACTOR} times slower");
    faults.push((Weakness::SlowDependency, title, slowdown));
    faults
}

/// True if neither the load nor the number of replicas changes during a run.
fn is_steady(plan: &Plan) -> bool {
    let mut workloads = plan.settings[0].nodes.iter().filter_map(|node| node.workload.as_ref());
    let is_constant = workloads.all(|workload| match &workload.load {
        Load::Open { curve, .. } => {
            let projected_total =
                |divisor: u64| curve.expected(Instant(plan.duration.0 / divisor)) * divisor as f64;
            [2, 3, 7].into_iter().all(|divisor| {
                (projected_total(divisor) - projected_total(1)).abs() <= 0.001 * projected_total(1)
            })
        }
        Load::Closed { .. } => false,
    });
    is_constant && plan.deployments.iter().all(|deployment| deployment.autoscale.is_none())
}

/// Creates an experiment with `factor` times the load. A run with constant load is shortened, but keeps at least as many requests as the baseline.
pub(super) fn load_experiment(baseline: &Sample, factor: f64) -> Option<Experiment> {
    let mut document = baseline.document.clone();
    let current_load = document.get("global.load").and_then(Value::as_f64).unwrap_or(1.0);
    document.set("global.load", json!(current_load * factor)).ok()?;
    let plan = &baseline.plan;
    let run = &baseline.runs[0];
    let window = run.window.1 - run.window.0;
    let min_window = (window / factor)
        .max(MIN_WINDOW_SECS)
        .max(MIN_WINDOW_P99_MULTIPLE * run.metric_or_zero("p99"));
    if window - min_window >= 1.0 && is_steady(plan) {
        let duration = (run.duration - window + min_window).ceil();
        document.set("duration", json!(format!("{duration}s"))).ok()?;
        drop_dangling_items(&mut document);
    }
    Some(Experiment {
        target_nodes: Vec::new(),
        comparison: ComparisonMode::Load,
        weakness: Weakness::Bottleneck,
        target: String::new(),
        title: format!("The load is {factor} times higher"),
        document,
    })
}
