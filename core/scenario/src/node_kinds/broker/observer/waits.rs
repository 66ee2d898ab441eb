//! The state of a subscription while an event waited for its first delivery.

use netsplit_base::time::Instant;
use netsplit_engine::observer::Facts;

use super::histories::{DeliveryHistories, DeliveryHistory};

/// The longest wait of an event for its first delivery.
pub(crate) struct Wait {
    /// The route to the subscriber.
    pub(crate) route: u16,
    pub(crate) from: Instant,
    pub(crate) to: Instant,
    /// The mean number of events in flight on the route meanwhile, without those that were redelivered.
    pub(crate) in_flight: f64,
}

pub(crate) fn longest_wait(facts: &Facts<'_>) -> Option<Wait> {
    let (histories, end) = (facts.get::<DeliveryHistories>(), facts.recording.end);
    let sent = |event: &DeliveryHistory| event.delivered.or(event.finished_at()).unwrap_or(end);
    let longest = histories
        .0
        .iter()
        .max_by_key(|event| sent(event).since(event.published))?;
    let (from, to) = (longest.published, sent(longest));
    let overlap = |event: &DeliveryHistory| {
        let acknowledged = event.end.map_or(end, |(_, at)| at);
        acknowledged.min(to).since(sent(event).max(from)).as_secs()
    };
    let others = histories
        .0
        .iter()
        .filter(|event| event.to == longest.to && event.deliveries == 1);
    (from < to).then(|| Wait {
        route: longest.to,
        from,
        to,
        in_flight: others.map(overlap).sum::<f64>() / (to - from).as_secs(),
    })
}
