//! The metrics that count the violations of a check.

use netsplit_base::summary::{CheckOutcome, Polarity};
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    DisplayPriority, EvaluationContext, MetricDefinition, Observer, VerdictDefinition, no_note,
};

use crate::results::counted_verdict;
use crate::violations::check;

/// Defines the metric of a verdict whose check calls [`crate::violations::report`].
macro_rules! count {
    ($id:literal, $name:literal, $text:literal) => {
        MetricDefinition {
            id: $id,
            name: $name,
            unit: Unit::Count,
            better: Polarity::Lower,
            shown: DisplayPriority::Later,
            line: None,
            text: $text,
            applies: |plan| verdict_of($id).is_some_and(|verdict| (verdict.applies)(plan)),
            measure: |facts| measure(facts, $id),
            note: no_note,
        }
    };
}

pub(super) const VIOLATIONS: Observer = Observer {
    metrics: &[
        count!(
            "invariant_violations",
            "Invariant violations",
            "Number of commits that broke an invariant which held before them. These violate `rules-hold`."
        ),
        count!(
            "wrong_rows",
            "Wrong rows",
            "Number of rows that break a final invariant at the end of the run. These violate `adds-up`."
        ),
        count!(
            "lock_violations",
            "Lock violations",
            "Number of writes made after a lock had passed to another holder or, if there are none, of overlapping locked steps. These violate `mutual-exclusion`."
        ),
        count!(
            "torn_sagas",
            "Torn sagas",
            "Number of sagas with a step that was neither applied once nor undone. These violate `all-or-compensated`."
        ),
        count!(
            "stuck_sagas",
            "Stuck sagas",
            "Number of sagas that were abandoned, or stalled for longer than one step may take. These violate `nothing-stuck`."
        ),
        count!(
            "torn_transactions",
            "Torn transactions",
            "Number of distributed transactions that took effect at only some participants. These violate `atomic`."
        ),
        count!(
            "torn_reads",
            "Torn reads",
            "Number of reads that saw a part of a two-key transaction. These violate `both-or-neither`."
        ),
        count!(
            "misplaced_writes",
            "Misplaced writes",
            "Number of writes that went to a shard while another shard owned their key. These violate `one-shard-a-key`."
        ),
        count!(
            "writes_abroad",
            "Writes abroad",
            "Number of writes that were stored outside their client's region. These violate `data-at-home`."
        ),
        count!(
            "overdue_reads",
            "Overdue reads",
            "Number of reads that exceeded their store's staleness bound. These violate `bounded-staleness`."
        ),
        count!(
            "causal_violations",
            "Causal violations",
            "Number of times that a replica showed a write before one that it depends on. These violate `causal`."
        ),
        count!(
            "reordered_events",
            "Reordered events",
            "Number of events that were processed ahead of an earlier event with the same key. These violate `events-in-order`."
        ),
        count!(
            "misprocessed_events",
            "Misprocessed events",
            "Number of events that were lost, dead-lettered or processed again, or whose output is missing or repeated. These violate `exactly-once`."
        ),
    ],
    ..Observer::NONE
};

fn verdict_of(metric: &str) -> Option<&'static VerdictDefinition> {
    let id = counted_verdict(metric)?;
    super::verdicts().find(|verdict| verdict.id == id)
}

/// An inconclusive check has no count, so that an SLO on it cannot pass.
fn measure(facts: &EvaluationContext<'_>, metric: &str) -> Option<f64> {
    let (verdict, count) = check(facts, verdict_of(metric)?)?;
    (verdict.holds != CheckOutcome::Undecided).then_some(count as f64)
}
