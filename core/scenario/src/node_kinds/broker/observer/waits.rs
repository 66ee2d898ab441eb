//! The state of a subscription while an event waited for its first delivery.

use netsplit_base::time::Instant;
use netsplit_engine::observer::EvaluationContext;

use super::histories::{DeliveryHistories, DeliveryHistory};

/// The longest wait of an event for its first delivery.
pub(crate) struct DeliveryWait {
    /// The route to the subscriber.
    pub(crate) route: u16,
    pub(crate) from: Instant,
    pub(crate) to: Instant,
    /// The mean number of events in flight on the route during the wait, excluding redelivered events.
    pub(crate) in_flight: f64,
}

pub(crate) fn longest_wait(facts: &EvaluationContext<'_>) -> Option<DeliveryWait> {
    let histories = facts.get::<DeliveryHistories>();
    let end = facts.recording.end;
    let sent_at =
        |event: &DeliveryHistory| event.first_delivered_at.or(event.finished_at()).unwrap_or(end);
    let slowest_event =
        histories.0.iter().max_by_key(|event| sent_at(event).since(event.published_at))?;
    let (from, to) = (slowest_event.published_at, sent_at(slowest_event));
    let overlap = |event: &DeliveryHistory| {
        let acknowledged_at = event.final_change.map_or(end, |(_, at)| at);
        acknowledged_at.min(to).since(sent_at(event).max(from)).as_secs()
    };
    let route_events = histories
        .0
        .iter()
        .filter(|event| event.route == slowest_event.route && event.delivery_count == 1);
    (from < to).then(|| DeliveryWait {
        route: slowest_event.route,
        from,
        to,
        in_flight: route_events.map(overlap).sum::<f64>() / (to - from).as_secs(),
    })
}
