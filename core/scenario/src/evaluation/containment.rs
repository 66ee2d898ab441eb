//! Fault containment: no fault makes a replica of another node exhaust its thread pool.
//!
//! Each exhaustion is compared with a rerun that has only the node's own faults. The result depends only on the time before it, so a later fault
//! cannot erase it.

use netsplit_base::sort;
use netsplit_base::summary::Evidence;
use netsplit_base::time::{Instant, Span};
use netsplit_engine::observer::{CheckResult, EvaluationContext};
use netsplit_engine::plan::PlannedFault;
use netsplit_engine::recording::exhaustion::exhausted_periods;

use super::fault_free::{FaultFreeRun, Rerun};
use crate::assumptions::custom_document;
use crate::scenario::FaultKind;

/// A replica is exhausted once all its threads have been busy for this long.
const EXHAUSTION_WINDOW: Span = Span::from_millis(300);

/// A replica that the faults of its own node have exhausted within this time may still be working off their backlog.
const OWN_FAULT_WINDOW: Span = Span::from_millis(1_000);

/// A node that is exhausted within this time without any fault may be so again by chance.
const FAULT_FREE_WINDOW: Span = Span::from_millis(5_000);

/// An exhaustion that goes on for this multiple of [`EXHAUSTION_WINDOW`] is saturation, which could hide the effect of a fault.
const MAX_CHANCE_EXHAUSTION: Span = Span::from_millis(600);

/// Exhaustions with and without faults are the same one if they are this close.
const CHANCE_TOLERANCE: Span = Span::from_millis(20);

/// The ends of the windows in which a process is exhausted.
fn exhausted_times(facts: &EvaluationContext<'_>, process: u32) -> Vec<Instant> {
    let periods = exhausted_periods(facts.recording, process).unwrap_or_default();
    let ends = periods.iter().flat_map(|period| {
        let windows = (period.end - period.start).0 / EXHAUSTION_WINDOW.0;
        (1..=windows).map(|window| period.start + EXHAUSTION_WINDOW * window)
    });
    ends.collect()
}

/// The exhausted times of all replicas of a node, each with its process, in order.
fn exhaustions(facts: &EvaluationContext<'_>, node: usize) -> Vec<(Instant, u32)> {
    let mut all = Vec::new();
    for process in facts.plan.shape.topology.nodes[node].processes() {
        all.extend(exhausted_times(facts, process).into_iter().map(|at| (at, process)));
    }
    sort::ascending(&mut all);
    all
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
        let scenario = custom_document(facts.plan).and_then(|document| document.scenario().ok());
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
    /// A run that the comparison needs is missing.
    Unmeasured,
    /// The time and the process.
    Exhausted(Instant, u32),
}

fn examine(facts: &EvaluationContext<'_>, node: usize) -> Finding {
    let faults = (0..).zip(&facts.plan.faults).filter(|(index, fault)| {
        fault.from < facts.recording.end
            && !fault.is_slider
            && facts.recording.does_something(facts.plan, *index)
    });
    let faults: Vec<_> = faults.map(|(_, fault)| (fault, own_part(facts, node, fault))).collect();
    let elsewhere = faults.iter().filter(|(fault, part)| part.as_ref() != Some(*fault));
    let Some(start) = elsewhere.map(|(fault, _)| fault.from).min() else {
        return Finding::Unexposed;
    };
    let shape = &facts.plan.shape.topology.nodes[node];
    if exhausted_periods(facts.recording, shape.first).is_none() {
        return Finding::Unmeasured;
    }
    let all = exhaustions(facts, node);
    let (earlier, later) = all.split_at(all.partition_point(|(at, _)| *at <= start));
    let Some((last, _)) = later.last() else {
        return Finding::Contained;
    };
    let mut suspects = later.to_vec();
    let mut is_measured = true;
    let first_own = faults.iter().filter_map(|(_, part)| Some(part.as_ref()?.from)).min();
    if let Some(first_own) = first_own.filter(|from| from < last) {
        let rerun = Rerun::with(facts, |fault| own_part(facts, node, fault));
        let own_times: Option<Vec<_>> = rerun.map(|rerun| {
            shape.processes().map(|process| exhausted_times(&rerun.facts(), process)).collect()
        });
        is_measured = own_times.is_some();
        suspects.retain(|(at, process)| {
            let times = own_times.as_ref().map(|times| &times[(process - shape.first) as usize]);
            *at <= first_own || times.is_some_and(|times| !is_recent(times, *at, OWN_FAULT_WINDOW))
        });
    }
    let baseline = facts.get::<FaultFreeRun>();
    let usual = baseline.0.as_ref().map(|rerun| exhaustions(&rerun.facts(), node));
    let usual: Option<Vec<_>> = usual.map(|usual| usual.iter().map(|(at, _)| *at).collect());
    let is_usual = |(at, _): &(Instant, u32)| match &usual {
        Some(usual) => is_recent(usual, *at, FAULT_FREE_WINDOW),
        None => !earlier.is_empty(),
    };
    // One slow request can occupy a small pool, and does so at the same time without faults.
    let is_by_chance = |&(at, process): &(Instant, u32)| {
        let is_brief = all.binary_search(&(at + MAX_CHANCE_EXHAUSTION, process)).is_err();
        is_brief
            && usual
                .as_ref()
                .is_some_and(|usual| is_recent(usual, at + CHANCE_TOLERANCE, CHANCE_TOLERANCE * 2))
    };
    suspects.retain(|exhaustion| !is_by_chance(exhaustion));
    match suspects.into_iter().find(|exhaustion| !is_usual(exhaustion)) {
        Some((at, process)) => Finding::Exhausted(at, process),
        None if later.iter().any(|it| is_usual(it) && !is_by_chance(it)) => Finding::Unknown,
        None if is_measured => Finding::Contained,
        None => Finding::Unmeasured,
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
    let exhausted = findings.iter().filter_map(|(_, finding)| match finding {
        Finding::Exhausted(at, process) => Some((*at, *process)),
        _ => None,
    });
    if let Some((at, process)) = exhausted.min() {
        let at = at.as_secs();
        let says = format!(
            "Cascading failure at {at:.3} s: all threads of {} are blocked because of a fault elsewhere.",
            facts.plan.process_label(process)
        );
        let processes = vec![process];
        let evidence = Evidence { at, requests: Vec::new(), processes, says: says.clone() };
        return CheckResult::failed(says, evidence);
    }
    if let Some((node, _)) =
        findings.iter().find(|(_, finding)| matches!(finding, Finding::Unknown))
    {
        return CheckResult::inconclusive(format!(
            "Fault containment cannot be checked, because the thread pool of {} is exhausted without faults too.",
            node.label
        ));
    }
    if findings.iter().any(|(_, finding)| matches!(finding, Finding::Unmeasured)) {
        let says = "Fault containment cannot be checked, because the run cannot be compared with one that has fewer faults.";
        return CheckResult::inconclusive(says.to_owned());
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
