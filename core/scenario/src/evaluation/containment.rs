//! Fault containment: no fault makes another node exhaust its thread pool.
//!
//! Each exhaustion is compared with a rerun that has only the node's own faults. The result depends only on the time before it, so a later fault
//! cannot erase it.

use netsplit_base::summary::Evidence;
use netsplit_base::time::{Instant, Span};
use netsplit_engine::observer::{CheckResult, EvaluationContext};
use netsplit_engine::plan::{Capacity, PlannedFault};

use super::fault_free::{FaultFreeRun, Rerun};
use super::replica_counts;
use crate::assumptions::document_of;
use crate::scenario::FaultKind;

/// The utilisation at which a thread pool counts as exhausted.
const EXHAUSTED_UTILISATION: f64 = 0.99;

/// A node that its own faults have exhausted within this time may still be working off their backlog.
const OWN_FAULT_WINDOW: Span = Span::from_millis(1_000);

/// A node that is exhausted within this time without any fault may be so again by chance.
const FAULT_FREE_WINDOW: Span = Span::from_millis(5_000);

/// The ends of the bins in which a node's threads are exhausted.
fn exhausted_times(facts: &EvaluationContext<'_>, node: usize) -> Vec<Instant> {
    let recording = facts.recording;
    let shape = &facts.plan.shape.topology.nodes[node];
    let Some(capacity) = Capacity::of(facts.plan, node) else {
        return Vec::new();
    };
    let processes = &recording.processes[shape.first as usize..][..shape.endpoints().len()];
    let times = (0..recording.end.0 / recording.bin.0.max(1)).filter_map(|bin| {
        let busy: u64 = processes.iter().map(|process| process.bins[bin as usize].slot_area).sum();
        let [from, to] = [bin, bin + 1].map(|bin| Instant(bin * recording.bin.0));
        let utilisation =
            replica_counts::utilisation(facts, (node, &capacity), busy as f64, (from, to))?;
        (utilisation >= EXHAUSTED_UTILISATION).then_some(to)
    });
    times.collect()
}

/// True if one of the sorted `times` is at most `window` before `at`.
fn is_recent(times: &[Instant], at: Instant, window: Span) -> bool {
    times[..times.partition_point(|time| *time <= at)]
        .last()
        .is_some_and(|time| at - *time <= window)
}

/// The part of a fault that hits a node itself, if any.
fn own_part(
    facts: &EvaluationContext<'_>,
    node: usize,
    fault: &PlannedFault,
) -> Option<PlannedFault> {
    let shape = &facts.plan.shape.topology.nodes[node];
    let mut part = fault.clone();
    part.processes.retain(|process| shape.processes().contains(process));
    let is_resolved_here = facts.recording.resolved_targets.iter().any(|target| {
        facts.plan.faults[target.fault as usize].path == fault.path
            && target.processes.iter().any(|process| shape.processes().contains(process))
    });
    let changes_node = || {
        let scenario = document_of(facts.plan).and_then(|document| document.scenario().ok());
        let written =
            scenario.as_ref().and_then(|scenario| scenario.faults.get(fault.origin as usize));
        matches!(written.map(|fault| &fault.kind), Some(FaultKind::Set(set)) if set.path.split('.').take(2).eq(["nodes", &shape.name]))
    };
    (!part.processes.is_empty() || is_resolved_here || fault.effect.is_none() && changes_node())
        .then_some(part)
}

/// The result for one node that calls others.
enum Finding {
    /// No fault has hit anything but the node itself.
    Unexposed,
    Contained,
    /// The node is exhausted without faults too.
    Unknown,
    Exhausted(Instant),
}

fn examine(facts: &EvaluationContext<'_>, node: usize) -> Finding {
    let faults = (0..).zip(&facts.plan.faults).filter(|(index, fault)| {
        fault.from < facts.recording.end && facts.recording.does_something(facts.plan, *index)
    });
    let faults: Vec<_> = faults.map(|(_, fault)| (fault, own_part(facts, node, fault))).collect();
    let elsewhere = faults.iter().filter(|(fault, part)| part.as_ref() != Some(*fault));
    let Some(start) = elsewhere.map(|(fault, _)| fault.from).min() else {
        return Finding::Unexposed;
    };
    let all_times = exhausted_times(facts, node);
    let (earlier, later) = all_times.split_at(all_times.partition_point(|at| *at <= start));
    let mut times = later.to_vec();
    let first_own = faults.iter().filter_map(|(_, part)| Some(part.as_ref()?.from)).min();
    if let Some(first_own) = first_own.filter(|from| times.last() > Some(from)) {
        let rerun = Rerun::with(facts, |fault| own_part(facts, node, fault));
        let own_times = rerun.map(|rerun| exhausted_times(&rerun.facts(), node));
        let own_times = own_times.as_deref().unwrap_or(later);
        times.retain(|at| *at <= first_own || !is_recent(own_times, *at, OWN_FAULT_WINDOW));
    }
    if later.is_empty() {
        return Finding::Contained;
    }
    let baseline = facts.get::<FaultFreeRun>();
    let usual = baseline.0.as_ref().map(|rerun| exhausted_times(&rerun.facts(), node));
    let is_usual = |at: &Instant| match &usual {
        Some(usual) => is_recent(usual, *at, FAULT_FREE_WINDOW),
        None => !earlier.is_empty(),
    };
    match times.into_iter().find(|at| !is_usual(at)) {
        Some(at) => Finding::Exhausted(at),
        None if later.iter().any(is_usual) => Finding::Unknown,
        None => Finding::Contained,
    }
}

pub(super) fn check(facts: &EvaluationContext<'_>) -> CheckResult {
    let shape = &facts.plan.shape;
    let is_caller = |node: &usize| {
        let mut routes = shape.routes.iter().zip(&facts.recording.routes);
        !shape.is_client(*node as u16)
            && routes.any(|(route, series)| {
                usize::from(route.from) == *node && route.to != route.from && series.was_used()
            })
    };
    let callers = (0..shape.traits.len()).filter(is_caller);
    let findings: Vec<_> =
        callers.map(|node| (&shape.topology.nodes[node], examine(facts, node))).collect();
    let exhausted = findings.iter().filter_map(|(node, finding)| match finding {
        Finding::Exhausted(at) => Some((*at, node)),
        _ => None,
    });
    if let Some((at, node)) = exhausted.min_by_key(|(at, _)| *at) {
        let at = at.as_secs();
        let says = format!(
            "Cascading failure at {at:.3} s: all threads of {} are blocked because of a fault elsewhere.",
            node.label
        );
        let processes = node.endpoints().map(|replica| node.first + replica).collect();
        let evidence = Evidence { at, requests: Vec::new(), processes, says: says.clone() };
        return CheckResult::failed(says, evidence);
    }
    if let Some((node, _)) =
        findings.iter().find(|(_, finding)| matches!(finding, Finding::Unknown))
    {
        return CheckResult::inconclusive(format!(
            "Fault containment cannot be checked, because {} exhausts its thread pool without faults too.",
            node.label
        ));
    }
    let exposed = findings.iter().filter(|(_, finding)| matches!(finding, Finding::Contained));
    let says =
        "No cascading failure: no node exhausted its thread pool because of a fault elsewhere.";
    CheckResult::checked(
        exposed.count(),
        "faults outside a node that calls others",
        says.to_owned(),
        None,
    )
}
