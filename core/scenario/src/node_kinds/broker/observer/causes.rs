//! The causes of delayed, lost, repeated and reordered events.

use netsplit_base::internal::SortedMap;
use netsplit_base::time::Instant;
use netsplit_engine::observer::Facts;
use netsplit_machines::events::EventChange;

use super::histories::{DeliveryHistories, DeliveryHistory, Fate};
use super::longest_backlog;
use crate::cause::{Cause, Mechanism, Part};

/// Events are a burst if they are published this many times as fast as their requests arrived.
const BURST: u64 = 3;

/// The events that wait at the peak of the backlog, each on the route to its subscriber.
pub(crate) fn peak_backlog(facts: &Facts<'_>) -> Vec<Part> {
    let histories = &facts.get::<DeliveryHistories>().0;
    let (_, last) = longest_backlog(histories);
    let waiting: Vec<_> = histories
        .iter()
        .take(last + 1)
        .filter(|history| {
            history
                .finished_at()
                .is_none_or(|at| at > histories[last].published)
        })
        .collect();
    let extent = |time: &dyn Fn(&DeliveryHistory) -> Instant| {
        let times = waiting.iter().map(|history| time(history));
        times.clone().max().unwrap_or_default() - times.min().unwrap_or_default()
    };
    let requested = extent(&|history| facts.recording.operations[history.request as usize].arrived);
    let mechanism = if requested > extent(&|history| history.published) * BURST {
        Mechanism::Burst
    } else {
        Mechanism::Unknown
    };
    waiting
        .iter()
        .map(|history| {
            mechanism
                .on(history.to)
                .hits(history.request, history.published)
        })
        .collect()
}

/// The reason why a broker finished with an event that was never handled.
fn loss(history: &DeliveryHistory) -> Cause {
    let mechanism = match history.end {
        Some((EventChange::Expired { .. }, _)) => Mechanism::Expired,
        Some((EventChange::Dead { .. }, _)) => Mechanism::DeadLetter,
        _ if history.deliveries == 1 => Mechanism::AtMostOnce,
        _ => Mechanism::Discarded,
    };
    mechanism.on(history.to)
}

pub(crate) fn lost_events(facts: &Facts<'_>) -> Vec<Part> {
    let part = |history: &DeliveryHistory| {
        let Fate::Lost(at) = history.fate() else {
            return None;
        };
        Some(loss(history).hits(history.request, at))
    };
    facts
        .get::<DeliveryHistories>()
        .0
        .iter()
        .filter_map(part)
        .collect()
}

pub(crate) fn repeated_events(facts: &Facts<'_>) -> Vec<Part> {
    let part = |history: &DeliveryHistory| {
        let mechanism = if history.deliveries > 1 {
            Mechanism::Redelivered
        } else {
            Mechanism::DuplicatedMessage
        };
        Some(
            mechanism
                .on(history.to)
                .hits(history.request, history.handled[1]?),
        )
    };
    facts
        .get::<DeliveryHistories>()
        .0
        .iter()
        .filter_map(part)
        .collect()
}

/// By request: an event that was never handled, or else one that was overtaken by a later event.
pub(crate) fn misdeliveries(facts: &Facts<'_>) -> SortedMap<u32, Cause> {
    let (mut causes, mut latest) = (SortedMap::new(), SortedMap::new());
    for history in &facts.get::<DeliveryHistories>().0 {
        if let Some(handled) = history.handled[0] {
            let earlier = latest
                .entry((history.request, history.to))
                .or_insert(handled);
            if handled < *earlier {
                causes
                    .entry(history.request)
                    .or_insert(Mechanism::Reordered.on(history.to));
            }
            *earlier = handled.max(*earlier);
        } else if history.end.is_some() {
            causes.insert(history.request, loss(history));
        }
    }
    causes
}
