//! Secondary effects of faults: duplicate writes, cascading failures and failure to recover.
//!
//! No single component guarantees recovery or fault isolation, so these are checked only if an objective names them.

use netsplit_base::internal::SortedSet;
use netsplit_base::sort;
use netsplit_base::summary::{Better, Evidence};
use netsplit_base::time::Instant;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    Facts, Judgement, MetricDefinition, Observer, Shown, VerdictDefinition, no_note,
};
use netsplit_engine::plan::{Capacity, Plan, PlannedFault};
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::Observed;

use super::{duplicates, recovery, replica_counts};

/// The observer of the secondary effects of faults.
pub(super) const FAULT_EFFECTS: Observer = Observer {
    metrics: &[
        MetricDefinition {
            id: "recovery",
            name: "Recovery time",
            unit: Unit::Seconds,
            better: Better::Lower,
            shown: Shown::Later,
            line: Some(("availability", "availability")),
            text: "Time from the end of the last fault until availability recovers. For a permanent fault, recovery time is measured from the start of the fault. The system counts as recovered once its availability stays at or above 95 % of the pre-fault level, allowing for sampling error. The resolution is 1 s or 20 requests, whichever is longer. Recovery time is not reported if the system never recovers.",
            applies: |plan| recovery::is_observable(plan) || plan.wants("recovery"),
            measure: recovery::recovery_seconds,
            note: recovery::note,
        },
        MetricDefinition {
            id: "duplicates",
            name: "Duplicate writes",
            unit: Unit::Count,
            better: Better::Lower,
            shown: Shown::Later,
            line: None,
            text: "Duplicate writes: the number of times that a service or store re-executed a write because it received a duplicate request, over the whole run. Duplicate writes are counted at stores, databases, brokers and services that call no other node; not at caches, locks, or consumers that only publish transactionally.",
            applies: |plan| may_repeat(plan) || plan.wants("duplicates"),
            measure: |facts| Some(duplicates::count(facts).into()),
            note: no_note,
        },
    ],
    verdicts: &[
        VerdictDefinition {
            id: "recovers",
            name: "Recovery after faults",
            applies: |plan| plan.wants("recovers"),
            check: recovery::check,
        },
        VerdictDefinition {
            id: "contained",
            name: "Fault containment",
            applies: |plan| plan.wants("contained"),
            check: check_cascade,
        },
    ],
    tells: &[ejection_log_line],
    ..Observer::NONE
};

/// The log line for an ejection by outlier detection.
fn ejection_log_line(facts: &Facts<'_>, observation: &Observation) -> Option<(String, bool)> {
    let Observed::Ejected { callee, lasts } = observation.what else {
        return None;
    };
    let name = facts.plan.process_label(callee);
    Some((format!("ejects {name} as an outlier for {lasts}"), true))
}

fn may_repeat(plan: &Plan) -> bool {
    let mut profiles = plan.settings.iter().flat_map(|settings| &settings.profiles);
    plan.settings.iter().any(|settings| settings.may_repeat())
        || profiles.any(|profile| profile.duplicate > 0.0)
}

/// The nodes that faults target, each with the start of its first fault.
fn faulted_nodes(plan: &Plan) -> Vec<(u16, Instant)> {
    let mut fault_starts: Vec<(u16, Instant)> = Vec::new();
    let is_harmful = |fault: &&PlannedFault| fault.effect.is_some() && fault.does_something();
    for fault in plan.faults.iter().filter(is_harmful) {
        for process in &fault.processes {
            let node = plan.shape.processes[*process as usize].node;
            match fault_starts.iter_mut().find(|(known, _)| *known == node) {
                Some((_, from)) => *from = fault.from.min(*from),
                None => fault_starts.push((node, fault.from)),
            }
        }
    }
    fault_starts
}

/// The utilisation at which a thread pool counts as exhausted.
const EXHAUSTED_UTILISATION: f64 = 0.99;

/// The end of the first bin in which a node's threads are exhausted.
fn exhausted_at(facts: &Facts<'_>, node: u16) -> Option<Instant> {
    let (recording, node) = (facts.recording, usize::from(node));
    let node_info = &facts.plan.shape.topology.nodes[node];
    let capacity = Capacity::of(facts.plan, node)?;
    let processes = &recording.processes[node_info.first as usize..][..node_info.endpoints().len()];
    (0..recording.end.0 / recording.bin.0.max(1)).find_map(|bin| {
        let busy_thread_nanos: u64 =
            processes.iter().map(|process| process.bins[bin as usize].slot_area).sum();
        let [from, to] = [bin, bin + 1].map(|bin| Instant(bin * recording.bin.0));
        let utilisation = replica_counts::utilisation(
            facts,
            (node, &capacity),
            busy_thread_nanos as f64,
            (from, to),
        )?;
        (utilisation >= EXHAUSTED_UTILISATION).then_some(to)
    })
}

/// A healthy node that has called a faulty one, directly or through other nodes.
#[derive(Clone, Copy)]
struct ExposedNode {
    node: u16,
    faulty_node: u16,
    /// The start of the fault.
    fault_start: Instant,
}

/// Every exposed node, with its earliest fault.
fn exposed_nodes(facts: &Facts<'_>) -> Vec<ExposedNode> {
    let shape = &facts.plan.shape;
    let mut fault_starts = faulted_nodes(facts.plan);
    fault_starts.retain(|(_, from)| *from < facts.recording.end);
    sort::by_key(&mut fault_starts, |(_, from)| *from);
    let mut visited: SortedSet<_> = fault_starts.iter().map(|(node, _)| *node).collect();
    let mut exposures = Vec::new();
    for (faulty_node, from) in fault_starts {
        let mut callees = vec![faulty_node];
        while let Some(callee) = callees.pop() {
            for (route, series) in shape.routes.iter().zip(&facts.recording.routes) {
                let node = route.from;
                if route.to == callee
                    && series.was_used()
                    && !shape.is_client(node)
                    && visited.insert(node)
                {
                    exposures.push(ExposedNode { node, faulty_node, fault_start: from });
                    callees.push(node);
                }
            }
        }
    }
    exposures
}

fn check_cascade(facts: &Facts<'_>) -> Judgement {
    let exposed = exposed_nodes(facts);
    let exhausted = exposed
        .iter()
        .filter_map(|exposure| Some((*exposure, exhausted_at(facts, exposure.node)?)));
    let (before_fault, after_fault): (Vec<_>, Vec<_>) =
        exhausted.partition(|(exposure, at)| *at <= exposure.fault_start);
    let Some((ExposedNode { node, faulty_node, .. }, at)) =
        after_fault.into_iter().min_by_key(|(_, at)| *at)
    else {
        if let Some((exposure, _)) = before_fault.first() {
            let label = &facts.plan.shape.topology.nodes[exposure.node as usize].label;
            return Judgement::inconclusive(format!(
                "Fault containment cannot be checked, because {label} had exhausted its thread pool before the fault."
            ));
        }
        let message = "No cascading failure: no node exhausted its thread pool because of a fault in a dependency.";
        let cases = "calls from a healthy service to a faulty node";
        return Judgement::checked(exposed.len(), cases, message.to_owned(), None);
    };
    let nodes = &facts.plan.shape.topology.nodes;
    let (victim, faulty) = (&nodes[node as usize], &nodes[faulty_node as usize]);
    let message = format!(
        "Cascading failure at {:.3} s: all threads of {} are blocked because of a fault in {}.",
        at.as_secs(),
        victim.label,
        faulty.label
    );
    let evidence = Evidence {
        at: at.as_secs(),
        requests: Vec::new(),
        processes: victim.endpoints().map(|own_number| victim.first + own_number).collect(),
        says: message.clone(),
    };
    Judgement::failed(message, evidence)
}
