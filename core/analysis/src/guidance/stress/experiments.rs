//! The baseline of a stress test, and the faults that it injects.

use netsplit_base::internal::SortedMap;
use netsplit_base::params::{Field, Issues};
use netsplit_base::time::{Instant, Span};
use netsplit_base::topology::NodeShape;
use netsplit_engine::plan::{Load, Plan};
use netsplit_model::scenario::{Document, FaultKind};
use serde_json::{Value, json};

use super::{Comparison, Weakness};
use crate::experiment::drop_leftovers;
use crate::guidance::measurements::thirds;
use crate::guidance::simulator::Sample;

/// The factor by which a dependency is slowed down.
const SLOWDOWN: u32 = 10;

/// The shortest measurement window under higher load: in seconds, and as a multiple of the baseline's p99 latency.
const MIN_WINDOW: f64 = 10.0;
const MIN_LATENCIES: f64 = 30.0;

/// A change to the baseline.
pub(super) struct Experiment {
    /// The weakness that a degradation in this experiment reveals.
    pub(super) weakness: Weakness,
    /// The node or zone.
    pub(super) target: String,
    /// A description of the experiment, without a full stop.
    pub(super) title: String,
    pub(super) document: Document,
    /// The nodes that the fault hits.
    pub(super) nodes: Vec<u16>,
    pub(super) comparison: Comparison,
}

/// The scenario without its incidents, and their number. Background error rates stay.
///
/// # Errors
/// If the document is invalid.
pub fn without_incidents(document: &Document) -> Result<(Document, usize), Issues> {
    let (faults, mut fault_free) = (document.scenario()?.faults.clone(), document.clone());
    let total = faults.len();
    let is_background = |fault: &&netsplit_model::scenario::Fault| {
        fault.occasion.at.0 == 0
            && matches!(&fault.kind, FaultKind::Errors(errors) if errors.lasts.is_none())
    };
    let kept: Vec<_> = faults
        .iter()
        .filter(is_background)
        .map(Field::write)
        .collect();
    let removed = total - kept.len();
    fault_free.set("faults", kept.into())?;
    fault_free.set("story", json!({}))?;
    fault_free.set("claims", json!([]))?;
    drop_leftovers(&mut fault_free);
    Ok((fault_free, removed))
}

/// Kills and slows down each node, and kills each zone, for the middle third of the measurement window.
pub(super) fn faults(baseline: &Sample) -> Vec<Experiment> {
    let topology = &baseline.plan.shape.topology;
    let [_, middle, _] = thirds(&baseline.plan);
    let [at, lasts] =
        [Span(middle.start.0), middle.end - middle.start].map(|span| span.to_string());
    let mut experiments = Vec::new();
    let mut inject = |weakness, target: &str, nodes, title: String, mut fault: Value| {
        let comparison = if fault == crash(target) {
            Comparison::Outage
        } else {
            Comparison::Fault
        };
        (fault["at"], fault["lasts"]) = (json!(at), json!(lasts));
        let mut faults = baseline.document.value()["faults"]
            .as_array()
            .cloned()
            .unwrap_or_default();
        faults.push(fault);
        let mut document = baseline.document.clone();
        if document.set("faults", faults.into()).is_ok() {
            let target = target.to_owned();
            experiments.push(Experiment {
                weakness,
                target,
                title,
                document,
                nodes,
                comparison,
            });
        }
    };
    let nodes = topology.nodes.iter().zip(0..);
    for (node, index) in nodes.filter(|(node, _)| node.kind != "client") {
        let processes = baseline.plan.initial_processes(index);
        for (weakness, title, fault) in of_node(node, processes.len()) {
            inject(weakness, &node.name, vec![index], title, fault);
        }
    }
    for (zone, nodes) in zones(&baseline.plan) {
        // The hosts of a lost zone are silent: they do not refuse connections.
        let fault = json!({ "fault": "crash", "scope": "host", "target": format!("zone:{zone}") });
        inject(
            Weakness::Zone,
            zone,
            nodes,
            format!("Zone {zone} fails"),
            fault,
        );
    }
    experiments
}

/// The zones in which servers start, each with the node of every such server.
pub(super) fn zones(plan: &Plan) -> SortedMap<&str, Vec<u16>> {
    let (topology, mut zones) = (&plan.shape.topology, SortedMap::<_, Vec<_>>::new());
    let nodes = topology.nodes.iter().zip(0..);
    for (_, node) in nodes.filter(|(node, _)| node.kind != "client") {
        for process in plan.initial_processes(node) {
            let zone = topology.processes[process as usize].zone.as_str();
            zones.entry(zone).or_default().push(node);
        }
    }
    zones
}

fn crash(target: &str) -> Value {
    json!({ "fault": "crash", "target": target })
}

/// The faults for a node with this many initial instances, each with its weakness and title.
fn of_node(node: &NodeShape, instances: usize) -> Vec<(Weakness, String, Value)> {
    let (name, label, single) = (&node.name, &node.label, Weakness::SinglePointOfFailure);
    let mut faults = if instances == 1 {
        vec![(single, format!("{label} crashes"), crash(name))]
    } else {
        let (leader, first) = (format!("leader:{name}"), format!("{name}/1"));
        vec![
            (
                single,
                format!("The leader of {label} crashes"),
                crash(&leader),
            ),
            (
                single,
                format!("One instance of {label} crashes"),
                crash(&first),
            ),
            (
                Weakness::HardDependency,
                format!("All instances of {label} crash"),
                crash(name),
            ),
        ]
    };
    let slow = json!({ "fault": "slow", "target": name, "factor": SLOWDOWN });
    let title = format!("{label} is {SLOWDOWN} times slower");
    faults.push((Weakness::SlowDependency, title, slow));
    faults
}

/// True if neither the load nor the number of replicas changes during a run.
fn is_steady(plan: &Plan) -> bool {
    let mut workloads = plan.settings[0]
        .nodes
        .iter()
        .filter_map(|node| node.workload.as_ref());
    let is_constant = workloads.all(|workload| match &workload.load {
        Load::Open { curve, .. } => {
            let mean = |part: u64| curve.expected(Instant(plan.duration.0 / part)) * part as f64;
            [2, 3, 7]
                .into_iter()
                .all(|part| (mean(part) - mean(1)).abs() <= 0.001 * mean(1))
        }
        Load::Closed { .. } => false,
    });
    is_constant
        && plan
            .deployments
            .iter()
            .all(|deployment| deployment.autoscale.is_none())
}

/// Multiplies the load. A steady run is shortened, but has at least as many requests as the baseline.
pub(super) fn load(baseline: &Sample, factor: f64) -> Option<Experiment> {
    let mut document = baseline.document.clone();
    let present = document
        .get("global.load")
        .and_then(Value::as_f64)
        .unwrap_or(1.0);
    document.set("global.load", json!(present * factor)).ok()?;
    let (plan, run) = (&baseline.plan, &baseline.runs[0]);
    let window = run.window.1 - run.window.0;
    let needed = (window / factor)
        .max(MIN_WINDOW)
        .max(MIN_LATENCIES * run.value("p99"));
    if window - needed >= 1.0 && is_steady(plan) {
        let duration = (run.duration - window + needed).ceil();
        document
            .set("duration", json!(format!("{duration}s")))
            .ok()?;
        drop_leftovers(&mut document);
    }
    Some(Experiment {
        nodes: Vec::new(),
        comparison: Comparison::Load,
        weakness: Weakness::Bottleneck,
        target: String::new(),
        title: format!("The load is {factor} times higher"),
        document,
    })
}
