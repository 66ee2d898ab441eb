//! Secondary effects of faults: duplicate writes, cascading failures and failure to recover.
//!
//! No single component guarantees recovery or fault isolation, so these are checked only if an objective names them.

use netsplit_base::summary::Polarity;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    DisplayPriority, EvaluationContext, MetricDefinition, Observer, VerdictDefinition, no_note,
};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::Observed;

use super::{containment, duplicates, recovery};

/// The observer of the secondary effects of faults.
pub(super) const FAULT_EFFECTS: Observer = Observer {
    metrics: &[
        MetricDefinition {
            id: "recovery",
            name: "Recovery time",
            unit: Unit::Seconds,
            better: Polarity::Lower,
            shown: DisplayPriority::Later,
            line: Some(("availability", "availability")),
            text: "Time from the end of the last fault until availability recovers. For a permanent fault, recovery time is measured from the start of the fault. The system counts as recovered once the ratio of complete responses to each request type stays at or above 95 % of its baseline, allowing for sampling error. In a closed loop, so must their number. A fallback is not a complete response. The baseline is the same run without faults if an SLO names `recovery` or `recovers`, and otherwise the time before the first fault. The resolution is 1 s or 20 requests, whichever is longer. Recovery time is not reported if the system never recovers.",
            applies: |plan| recovery::is_observable(plan) || plan.wants("recovery"),
            measure: recovery::recovery_seconds,
            note: no_note,
        },
        MetricDefinition {
            id: "duplicates",
            name: "Duplicate writes",
            unit: Unit::Count,
            better: Polarity::Lower,
            shown: DisplayPriority::Later,
            line: None,
            text: "Duplicate writes: the number of times that a service or store re-executed a write because it received a duplicate request, over the whole run. Duplicate writes are counted at stores, databases, brokers, and services that write to no other node, even if they read, lock or update a cache; not at caches, locks, or consumers that only publish transactionally.",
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
            check: containment::check,
        },
    ],
    tells: &[ejection_log_line],
    ..Observer::NONE
};

/// The log line for an ejection by outlier detection.
fn ejection_log_line(
    facts: &EvaluationContext<'_>,
    observation: &Observation,
) -> Option<(String, bool)> {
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
