//! Lock metrics and verdicts: wait times, expired leases and writes by former owners.

use netsplit_base::summary::{Evidence, Polarity};
use netsplit_base::time::Span;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    CheckResult, DisplayPriority, EvaluationContext, MetricDefinition, Observer, VerdictDefinition,
    checked_ratio, no_note, quantiles,
};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::{LeaseChange, Observed};

use super::plan::Settings;
use crate::censoring::endless_waits;
use crate::violations;

/// The observer of lock services.
pub(in crate::node_kinds) const LOCKS: Observer = Observer {
    metrics: &METRICS,
    verdicts: &[VerdictDefinition {
        id: "mutual-exclusion",
        name: "Mutual exclusion",
        applies: has_locks,
        check: check_mutual_exclusion,
    }],
    tells: &[log_line],
    ..Observer::NONE
};

const METRICS: [MetricDefinition; 2] = [
    MetricDefinition {
        id: "lock_wait",
        name: "p99 lock wait",
        unit: Unit::Seconds,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: None,
        text: "99th percentile of the time that a request queued behind other holders of a lock, for locks granted in the measurement window. Time on the way to the lock service is excluded.",
        applies: has_locks,
        measure: |facts| {
            let changes = measured_lease_changes(facts);
            let mut waits: Vec<_> = changes
                .filter_map(|change| match change {
                    LeaseChange::Granted { waited } => Some(waited),
                    LeaseChange::Returned | LeaseChange::Expired => None,
                })
                .collect();
            waits.extend(endless_waits(facts, &|request| is_still_queued(facts, request)));
            let [p99] = quantiles(&mut waits, [0.99]);
            p99.map(Span::as_secs)
        },
        note: no_note,
    },
    MetricDefinition {
        id: "expired_leases",
        name: "Expired leases",
        unit: Unit::Share,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: None,
        text: "Percentage of lock leases that expired before their holder released them, among the leases that ended in the measurement window. A lease expires if its holder crashes or is too slow.",
        applies: has_locks,
        measure: |facts| {
            let count_changes = |kinds: &[LeaseChange]| {
                let matches = measured_lease_changes(facts).filter(|change| kinds.contains(change));
                matches.count() as u64
            };
            checked_ratio(
                count_changes(&[LeaseChange::Expired]),
                count_changes(&[LeaseChange::Expired, LeaseChange::Returned]),
            )
        },
        note: no_note,
    },
];

fn has_locks(plan: &Plan) -> bool {
    plan.nodes_with::<Settings>().next().is_some()
}

/// Changes of locks in the measured window.
fn measured_lease_changes<'a>(
    facts: &EvaluationContext<'a>,
) -> impl Iterator<Item = LeaseChange> + use<'a> {
    let (from, to) = facts.window();
    let observations = facts.recording.observations.iter();
    let in_window = observations.filter(move |observation| (from..to).contains(&observation.at));
    in_window.filter_map(|observation| match observation.what {
        Observed::Lease { change, .. } => Some(change),
        _ => None,
    })
}

/// True if the request waits at a lock service at the end of the run.
fn is_still_queued(facts: &EvaluationContext<'_>, request: u32) -> bool {
    let unfinished = &facts.recording.unfinished;
    unfinished.has(request)
        && facts.plan.nodes_with::<Settings>().any(|(service, _)| {
            unfinished.has_at(request, facts.plan.shape.processes[service.first as usize].node)
        })
}

/// True if a service made the observation. An outdated lock means two concurrent holders at a service, and a stale write at a database.
fn is_at_service(facts: &EvaluationContext<'_>, observation: &Observation) -> bool {
    let shape = &facts.plan.shape;
    shape.traits[shape.processes[observation.process as usize].node as usize].takes_events
}

/// Two holders of a lock are harmless only if fencing tokens guard their writes.
fn check_mutual_exclusion(facts: &EvaluationContext<'_>) -> CheckResult {
    let mut grant_count = 0;
    let mut fenced_writes = 0;
    let mut overlaps = Vec::new();
    let mut stale_writes = Vec::new();
    for observation in &facts.recording.observations {
        match observation.what {
            Observed::Lease { change: LeaseChange::Granted { .. }, .. } => grant_count += 1,
            Observed::Outdated { refused: true, .. } => fenced_writes += 1,
            Observed::Outdated { request, newer, .. } if is_at_service(facts, observation) => {
                overlaps.push((observation, request, newer));
            }
            Observed::Outdated { request, newer, .. } => {
                stale_writes.push((observation, request, newer));
            }
            _ => {}
        }
    }
    violations::report(
        facts,
        if stale_writes.is_empty() { overlaps.len() } else { stale_writes.len() },
    );
    let format_count = |count: usize| Unit::Count.print(count as f64);
    let summary = match (stale_writes.len(), overlaps.len(), fenced_writes) {
        (0, 0, 0) => "No request wrote after losing its lock.".to_owned(),
        (0, 0, _) => format!(
            "No request wrote after losing its lock. Writes rejected by fencing tokens: {}.",
            format_count(fenced_writes)
        ),
        (0, count, _) => format!(
            "Requests that entered a locked step while another request was still inside: {}.",
            format_count(count)
        ),
        (count, _, _) => format!(
            "Writes made after the lock had passed to another holder: {}.",
            format_count(count)
        ),
    };
    let action = if stale_writes.is_empty() { "was still in its locked step" } else { "wrote" };
    let first_violation = stale_writes.first().or(overlaps.first());
    let evidence = first_violation.map(|&(observation, request, newer_request)| Evidence {
        at: observation.at.as_secs(),
        requests: vec![request, newer_request],
        processes: vec![observation.process],
        says: if request == newer_request {
            format!("Two attempts of request {request} overlapped: the older attempt {action} after the lock had passed to the newer attempt.")
        } else {
            format!("Request {request} {action} after its lock had passed to request {newer_request}.")
        },
    });
    CheckResult::checked(grant_count, "granted locks", summary, evidence)
}

fn log_line(facts: &EvaluationContext<'_>, observation: &Observation) -> Option<(String, bool)> {
    match observation.what {
        Observed::Lease { request, change: LeaseChange::Expired } => {
            Some((format!("expires the lease of request {request}"), true))
        }
        Observed::Outdated { request, newer, .. } if is_at_service(facts, observation) => Some((
            format!("still runs request {request}, whose lock has passed to request {newer}"),
            true,
        )),
        Observed::Outdated { request, refused: false, .. } => Some((
            format!("accepts a write from request {request}, which no longer holds the lock"),
            true,
        )),
        _ => None,
    }
}
