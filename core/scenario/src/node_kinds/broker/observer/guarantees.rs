//! Delivery guarantees: no loss, no duplicates, and ordering per key.
//!
//! Exactly-once means no loss and no duplicates. The checks use the events that subscribers finished processing, never the broker's own bookkeeping.

use netsplit_base::collections::SortedSet;
use netsplit_base::sort;
use netsplit_base::summary::Evidence;
use netsplit_base::time::Instant;
use netsplit_engine::observer::{CheckResult, EvaluationContext, VerdictDefinition};
use netsplit_engine::plan::Shape;

use super::backlog;
use super::groups::has_groups;
use super::has_brokers;
use super::histories::{DeliveryHistories, DeliveryHistory, DeliveryOutcome};
use super::repeats::inconclusive_if_repeated;
use crate::violations;

pub(super) const VERDICTS: [VerdictDefinition; 3] = [
    VerdictDefinition {
        id: "no-event-lost",
        name: "At-least-once delivery",
        applies: has_brokers,
        check: check_losses,
    },
    // At-least-once delivery allows duplicates, so this check runs only on request.
    VerdictDefinition {
        id: "no-event-twice",
        name: "At-most-once processing",
        applies: |plan| plan.wants("no-event-twice"),
        check: |facts| inconclusive_if_repeated(facts, check_duplicates(facts)),
    },
    VerdictDefinition {
        id: "events-in-order",
        name: "Per-key event order",
        applies: |plan| plan.wants("events-in-order") || has_groups(plan),
        check: check_order,
    },
];

/// Checks that no event is lost.
fn check_losses(facts: &EvaluationContext<'_>) -> CheckResult {
    let histories = facts.get::<DeliveryHistories>();
    let count = |fate: DeliveryOutcome| {
        histories.0.iter().filter(|history| history.outcome() == fate).count()
    };
    let dead_letters = histories.0.iter().filter(|history| history.is_dead_letter()).count();
    // An event that was both dead-lettered and handled late counts only as a dead letter.
    let handled_count =
        count(DeliveryOutcome::Handled) + count(DeliveryOutcome::DeadLettered) - dead_letters;
    let pending_count = count(DeliveryOutcome::Pending);
    let losses = histories.0.iter().filter_map(|history| match history.outcome() {
        DeliveryOutcome::Lost(at) => Some((history, at)),
        DeliveryOutcome::Handled | DeliveryOutcome::DeadLettered | DeliveryOutcome::Pending => None,
    });
    let losses: Vec<_> = losses.collect();
    let summary = format!(
        "Expected event deliveries: {} (processed: {handled_count}; dead-lettered: {dead_letters}; pending: {pending_count}; lost: {}).",
        histories.0.len(),
        losses.len()
    );
    let requests = losses.iter().take(20).map(|(history, _)| history.request).collect();
    let evidence = losses.first().map(|(history, at)| {
        let shape = &facts.plan.shape;
        let description = format!(
            "Event {}, published at {:.3} s, was never processed by {}. The broker no longer had the event at {:.3} s.",
            event_name(shape, history),
            history.published_at.as_secs(),
            subscriber_label(shape, history),
            at.as_secs()
        );
        evidence(shape, history, *at, requests, description)
    });
    CheckResult::checked(
        handled_count + dead_letters,
        "completed event deliveries",
        summary,
        evidence,
    )
    .unless_unfinished(backlog::at_risk_count(facts), backlog::AT_RISK_DESCRIPTION)
}

fn check_duplicates(facts: &EvaluationContext<'_>) -> CheckResult {
    let histories = facts.get::<DeliveryHistories>();
    let duplicates = histories
        .0
        .iter()
        .filter_map(|history| Some((history, history.handled_at[0]?, history.repeated_at()?)));
    let duplicates: Vec<_> = duplicates.collect();
    let summary = match duplicates.len() {
        0 => "No subscriber processed an event more than once.".to_owned(),
        count => format!("Events processed more than once by the same subscriber: {count}."),
    };
    let requests = duplicates.iter().take(20).map(|(history, ..)| history.request).collect();
    let evidence = duplicates.first().map(|(history, first_at, second_at)| {
        let shape = &facts.plan.shape;
        let description = format!(
            "{} processed event {} at {:.3} s and again at {:.3} s.",
            subscriber_label(shape, history),
            event_name(shape, history),
            first_at.as_secs(),
            second_at.as_secs()
        );
        evidence(shape, history, *second_at, requests, description)
    });
    let handled_events =
        histories.0.iter().filter(|history| history.outcome() == DeliveryOutcome::Handled);
    CheckResult::checked(handled_events.count(), "processed events", summary, evidence)
}

/// Checks that the handled events of each topic and key were handled in publication order.
fn check_order(facts: &EvaluationContext<'_>) -> CheckResult {
    let histories = facts.get::<DeliveryHistories>();
    let handled_events =
        histories.0.iter().filter_map(|history| Some((history, history.handled_at[0]?)));
    let mut handled_events: Vec<_> = handled_events.collect();
    sort::by_key(&mut handled_events, |(history, _)| {
        (history.route, history.event.topic(), history.key, history.event)
    });
    let ordering_key =
        |history: &DeliveryHistory| (history.route, history.event.topic(), history.key);
    let inversions = handled_events.windows(2).filter_map(|pair| {
        let [(older, older_handled_at), (newer, newer_handled_at)] = *pair else {
            return None;
        };
        (ordering_key(older) == ordering_key(newer) && newer_handled_at < older_handled_at)
            .then_some((older, older_handled_at, newer, newer_handled_at))
    });
    let inversions: Vec<_> = inversions.collect();
    violations::report(facts, inversions.len());
    let summary = match inversions.len() {
        0 => "Every subscriber processed the events of each key in publication order.".to_owned(),
        count => format!(
            "Events processed out of order, ahead of an earlier event with the same key: {count}."
        ),
    };
    let first_inversion = inversions.iter().min_by_key(|(.., handled_at)| *handled_at);
    let evidence = first_inversion.map(|(older, older_handled_at, newer, newer_handled_at)| {
        let shape = &facts.plan.shape;
        let description = format!(
            "{} processed event {} at {:.3} s, but processed the earlier event {} with the same key only at {:.3} s.",
            subscriber_label(shape, newer),
            event_name(shape, newer),
            newer_handled_at.as_secs(),
            event_name(shape, older),
            older_handled_at.as_secs()
        );
        let requests = vec![older.request, newer.request];
        evidence(shape, newer, *newer_handled_at, requests, description)
    });
    let pairs =
        handled_events.windows(2).filter(|pair| ordering_key(pair[0].0) == ordering_key(pair[1].0));
    CheckResult::checked(pairs.count(), "processed events with the same key", summary, evidence)
        .unless_unfinished(overtaken_count(&histories), "events that a later event has overtaken")
}

/// The number of pending events that a later event with the same key has overtaken.
fn overtaken_count(histories: &DeliveryHistories) -> usize {
    let mut handled_keys = SortedSet::new();
    let mut count = 0;
    for history in histories.0.iter().rev() {
        let key = (history.route, history.event.topic(), history.key);
        match history.outcome() {
            DeliveryOutcome::Handled => handled_keys.extend([key]),
            DeliveryOutcome::Pending => count += usize::from(handled_keys.contains(&key)),
            DeliveryOutcome::DeadLettered | DeliveryOutcome::Lost(_) => {}
        }
    }
    count
}

/// The event's display name: `order-created 17`.
pub(super) fn event_name(shape: &Shape, history: &DeliveryHistory) -> String {
    let topic = shape.topic_name(history.event.topic());
    format!("{topic} {}", history.event.number())
}

pub(super) fn subscriber_label<'a>(shape: &'a Shape, history: &DeliveryHistory) -> &'a str {
    let node = shape.routes[history.route as usize].to;
    &shape.topology.nodes[node as usize].label
}

pub(super) fn evidence(
    shape: &Shape,
    history: &DeliveryHistory,
    at: Instant,
    requests: Vec<u32>,
    description: String,
) -> Evidence {
    let route = &shape.routes[history.route as usize];
    let first_process = |node: u16| shape.topology.nodes[node as usize].first;
    Evidence {
        at: at.as_secs(),
        requests,
        processes: vec![first_process(route.from), first_process(route.to)],
        says: description,
    }
}
