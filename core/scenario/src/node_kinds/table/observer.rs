//! Checks for dual-write anomalies: rows without an event, and events without a row.

use netsplit_base::summary::{Evidence, Polarity};
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    CheckResult, DisplayPriority, EvaluationContext, MetricDefinition, Observer, VerdictDefinition,
    no_note,
};
use netsplit_engine::plan::Plan;

use super::dual_writes::{DualWrite, DualWrites, Match};
use super::event_counts::EventCounts;
use super::outbox_delay;
use crate::cause::{Mechanism, Part};
use crate::censoring::is_worst_case;
use crate::node_kinds::database::{is_database, nodes_with_rows};
use crate::stores::leadership::inconclusive_during_failover;

/// The observer that compares rows with their events.
pub(in crate::node_kinds) const DUAL_WRITES: Observer = Observer {
    metrics: &[
        MetricDefinition {
            id: "rows_untold",
            name: "Unpublished rows",
            unit: Unit::Count,
            better: Polarity::Lower,
            shown: DisplayPriority::First,
            line: None,
            text: "Number of requests in the measurement window that committed a database row but never published the matching event.",
            applies: has_rows_and_topics,
            measure: |facts| {
                let writes = facts.get::<DualWrites>();
                let pending = writes.1 * usize::from(is_worst_case(facts));
                Some((writes.count_measured(DualWrite::is_unpublished) + pending) as f64)
            },
            note: no_note,
        },
        MetricDefinition {
            id: "events_phantom",
            name: "Phantom events",
            unit: Unit::Count,
            better: Polarity::Lower,
            shown: DisplayPriority::First,
            line: None,
            text: "Number of write requests in the measurement window that published an event but never committed the matching database row.",
            applies: has_rows_and_topics,
            measure: |facts| {
                Some(facts.get::<DualWrites>().count_measured(DualWrite::is_phantom) as f64)
            },
            note: no_note,
        },
        MetricDefinition {
            id: "events_repeated",
            name: "Rows published twice",
            unit: Unit::Count,
            better: Polarity::Lower,
            shown: DisplayPriority::Later,
            line: None,
            text: "Number of requests in the measurement window whose event was published to a broker more than once.",
            applies: has_rows_and_topics,
            measure: |facts| {
                Some(facts.get::<DualWrites>().count_measured(|write| write.is_repeated) as f64)
            },
            note: no_note,
        },
        outbox_delay::P99,
    ],
    verdicts: &[VerdictDefinition {
        id: "rows-and-events",
        name: "Atomicity of rows and events",
        applies: has_rows_and_topics,
        check: |facts| inconclusive_during_failover(facts, check(facts)),
    }],
    ..Observer::NONE
};

/// True if the scenario has topics, and a table or an outbox. The rows of other databases need not have events, so an SLO must ask for them.
fn has_rows_and_topics(plan: &Plan) -> bool {
    let metrics = DUAL_WRITES.metrics.iter().map(|metric| metric.id);
    let mut ids = metrics.chain(DUAL_WRITES.verdicts.iter().map(|verdict| verdict.id));
    let has_database = || (0..plan.shape.traits.len() as u16).any(|node| is_database(plan, node));
    !plan.shape.topics.is_empty()
        && (nodes_with_rows(plan).next().is_some()
            || ids.any(|id| plan.wants(id)) && has_database())
}

pub(crate) fn unpublished_rows(facts: &EvaluationContext<'_>) -> Vec<Part> {
    attribute_writes(facts, DualWrite::is_unpublished)
}

pub(crate) fn phantom_events(facts: &EvaluationContext<'_>) -> Vec<Part> {
    attribute_writes(facts, DualWrite::is_phantom)
}

fn attribute_writes(
    facts: &EvaluationContext<'_>,
    is_affected: fn(&DualWrite) -> bool,
) -> Vec<Part> {
    let writes = facts.get::<DualWrites>();
    let affected_writes =
        writes.0.iter().filter(|(_, write)| !write.is_in_warm_up && is_affected(write));
    affected_writes
        .map(|(request, write)| {
            let database = &facts.plan.shape.topology.nodes[usize::from(write.database)];
            Mechanism::Unknown.at(database.first).hits(*request, write.at)
        })
        .collect()
}

/// The requests that have a row without an event (true), or an event without a row (false).
pub fn torn_writes(facts: &EvaluationContext<'_>) -> Vec<(u32, bool)> {
    if !has_rows_and_topics(facts.plan) {
        return Vec::new();
    }
    let writes = facts.get::<DualWrites>();
    let anomalies =
        writes.0.iter().filter(|(_, write)| write.is_unpublished() || write.is_phantom());
    anomalies.map(|(request, write)| (*request, write.is_unpublished())).collect()
}

fn check(facts: &EvaluationContext<'_>) -> CheckResult {
    let writes = facts.get::<DualWrites>();
    let all_writes = writes.0.iter();
    let anomalies = all_writes.filter(|(_, write)| write.is_unpublished() || write.is_phantom());
    let anomalies: Vec<_> = anomalies.collect();
    let summary = match anomalies.len() {
        0 => format!(
            "Every committed row has a published event, and every published event has a committed row ({} checked).",
            writes.0.len()
        ),
        count => format!(
            "Requests that committed a row without publishing its event, or published an event without committing its row: {count} of {}.",
            writes.0.len()
        ),
    };
    let evidence = anomalies.first().map(|(request, write)| {
        let at = write.at.as_secs();
        let description = if write.is_unpublished() {
            format!("Request {request} committed its row at {at:.3} s, but no event was published for it.")
        } else {
            format!("Request {request} published an event at {at:.3} s, but its row was never committed or was lost.")
        };
        Evidence {
            at,
            requests: anomalies.iter().take(20).map(|(request, _)| **request).collect(),
            processes: Vec::new(),
            says: description,
        }
    });
    if let (None, Some(request)) = (&evidence, facts.get::<EventCounts>().ambiguous.first()) {
        return CheckResult::inconclusive(format!(
            "A failover lost one of the commits of request {request}, which has more events than surviving commits. The extra event is a phantom or a duplicate."
        ));
    }
    let unmatched = writes.0.iter().find(|(_, write)| write.result == Match::Unknown);
    if let (None, Some((request, write))) = (&evidence, unmatched) {
        let database = &facts.plan.shape.topology.nodes[usize::from(write.database)].label;
        return CheckResult::inconclusive(format!(
            "Request {request} has a row at {database} or an event, but not both. Its handlers have branches or several writes, so the missing part may not be due."
        ));
    }
    CheckResult::checked(writes.0.len(), "rows or events", summary, evidence)
        .unless_unfinished(writes.1, "writes")
        .of_final_state(facts)
}
