//! Delivery guarantees: no loss, no duplicates, and ordering per key.
//!
//! Exactly-once is the first two together. The checks use the events that subscribers finished processing, never the broker's own
//! bookkeeping.

use netsplit_base::sort;
use netsplit_base::summary::Evidence;
use netsplit_base::time::Instant;
use netsplit_engine::observer::{Facts, Judgement, VerdictDefinition};
use netsplit_engine::plan::Shape;

use super::backlog;
use super::groups::has_groups;
use super::has_brokers;
use super::histories::{DeliveryHistories, DeliveryHistory, Fate};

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
        check: check_repetitions,
    },
    VerdictDefinition {
        id: "events-in-order",
        name: "Per-key event order",
        applies: |plan| plan.wants("events-in-order") || has_groups(plan),
        check: check_order,
    },
];

/// Checks that no event is lost.
fn check_losses(facts: &Facts<'_>) -> Judgement {
    let histories = facts.get::<DeliveryHistories>();
    let count = |fate: Fate| {
        histories
            .0
            .iter()
            .filter(|history| history.fate() == fate)
            .count()
    };
    let dead = histories
        .0
        .iter()
        .filter(|history| history.is_dead_letter())
        .count();
    // A dead letter may have been handled too late; it counts once.
    let handled = count(Fate::Handled) + count(Fate::DeadLettered) - dead;
    let wait = count(Fate::Pending);
    let lost = histories
        .0
        .iter()
        .filter_map(|history| match history.fate() {
            Fate::Lost(at) => Some((history, at)),
            Fate::Handled | Fate::DeadLettered | Fate::Pending => None,
        });
    let lost: Vec<_> = lost.collect();
    let says = format!(
        "Expected event deliveries: {} (processed: {handled}; dead-lettered: {dead}; pending: {wait}; lost: {}).",
        histories.0.len(),
        lost.len()
    );
    let requests = lost
        .iter()
        .take(20)
        .map(|(history, _)| history.request)
        .collect();
    let evidence = lost.first().map(|(history, at)| {
        let shape = &facts.plan.shape;
        let says = format!(
            "Event {}, published at {:.3} s, was never processed by {}. The broker no longer had the event at {:.3} s.",
            name(shape, history),
            history.published.as_secs(),
            subscriber(shape, history),
            at.as_secs()
        );
        evidence(shape, history, *at, requests, says)
    });
    Judgement::checked(handled + dead, "completed event deliveries", says, evidence)
        .unless_unfinished(backlog::at_risk(facts), backlog::AT_RISK)
}

fn check_repetitions(facts: &Facts<'_>) -> Judgement {
    let histories = facts.get::<DeliveryHistories>();
    let twice = histories
        .0
        .iter()
        .filter_map(|history| match history.handled {
            [Some(first), Some(second)] => Some((history, first, second)),
            _ => None,
        });
    let twice: Vec<_> = twice.collect();
    let says = match twice.len() {
        0 => "No subscriber processed an event more than once.".to_owned(),
        count => format!("Events processed more than once by the same subscriber: {count}."),
    };
    let requests = twice
        .iter()
        .take(20)
        .map(|(history, ..)| history.request)
        .collect();
    let evidence = twice.first().map(|(history, first, second)| {
        let shape = &facts.plan.shape;
        let says = format!(
            "{} processed event {} at {:.3} s and again at {:.3} s.",
            subscriber(shape, history),
            name(shape, history),
            first.as_secs(),
            second.as_secs()
        );
        evidence(shape, history, *second, requests, says)
    });
    let handled = histories
        .0
        .iter()
        .filter(|history| history.fate() == Fate::Handled);
    Judgement::checked(handled.count(), "processed events", says, evidence)
}

/// Checks that the handled events of each topic and key were handled in publication order.
fn check_order(facts: &Facts<'_>) -> Judgement {
    let histories = facts.get::<DeliveryHistories>();
    let handled = histories
        .0
        .iter()
        .filter_map(|history| Some((history, history.handled[0]?)));
    let mut handled: Vec<_> = handled.collect();
    sort::by_key(&mut handled, |(history, _)| {
        (
            history.to,
            history.event.topic(),
            history.key,
            history.event,
        )
    });
    let ordering_key = |history: &DeliveryHistory| (history.to, history.event.topic(), history.key);
    let neighbours = handled.windows(2).filter_map(|pair| {
        let [(before, first), (after, second)] = *pair else {
            return None;
        };
        (ordering_key(before) == ordering_key(after) && second < first)
            .then_some((before, first, after, second))
    });
    let crossed: Vec<_> = neighbours.collect();
    let says = match crossed.len() {
        0 => "Every subscriber processed the events of each key in publication order.".to_owned(),
        count => format!(
            "Events processed out of order, ahead of an earlier event with the same key: {count}."
        ),
    };
    let earliest = crossed.iter().min_by_key(|(.., second)| *second);
    let evidence = earliest.map(|(before, first, after, second)| {
        let shape = &facts.plan.shape;
        let says = format!(
            "{} processed event {} at {:.3} s, but processed the earlier event {} with the same key only at {:.3} s.",
            subscriber(shape, after),
            name(shape, after),
            second.as_secs(),
            name(shape, before),
            first.as_secs()
        );
        let requests = vec![before.request, after.request];
        evidence(shape, after, *second, requests, says)
    });
    let pairs = handled
        .windows(2)
        .filter(|pair| ordering_key(pair[0].0) == ordering_key(pair[1].0));
    Judgement::checked(
        pairs.count(),
        "processed events with the same key",
        says,
        evidence,
    )
}

/// The event's display name: `order-created 17`.
pub(super) fn name(shape: &Shape, history: &DeliveryHistory) -> String {
    let topic = shape.topic_name(history.event.topic());
    format!("{topic} {}", history.event.number())
}

pub(super) fn subscriber<'a>(shape: &'a Shape, history: &DeliveryHistory) -> &'a str {
    let node = shape.routes[history.to as usize].to;
    &shape.topology.nodes[node as usize].label
}

pub(super) fn evidence(
    shape: &Shape,
    history: &DeliveryHistory,
    at: Instant,
    requests: Vec<u32>,
    says: String,
) -> Evidence {
    let route = &shape.routes[history.to as usize];
    let first = |node: u16| shape.topology.nodes[node as usize].first;
    Evidence {
        at: at.as_secs(),
        requests,
        processes: vec![first(route.from), first(route.to)],
        says,
    }
}
