//! The causes of delayed, lost, repeated and reordered events.

use netsplit_base::internal::SortedMap;
use netsplit_base::time::Instant;
use netsplit_engine::observer::EvaluationContext;
use netsplit_machines::events::EventChange;

use super::histories::{DeliveryHistories, DeliveryHistory, DeliveryOutcome};
use super::longest_backlog;
use crate::cause::{Cause, Mechanism, Part};

/// Events are a burst if they are published this many times as fast as their requests arrived.
const BURST_FACTOR: u64 = 3;

/// The events that are waiting when the backlog peaks, each attributed to the route to its subscriber.
pub(crate) fn peak_backlog(facts: &EvaluationContext<'_>) -> Vec<Part> {
    let histories = &facts.get::<DeliveryHistories>().0;
    let (_, peak_index) = longest_backlog(histories);
    let waiting: Vec<_> = histories
        .iter()
        .take(peak_index + 1)
        .filter(|history| {
            history.finished_at().is_none_or(|at| at > histories[peak_index].published_at)
        })
        .collect();
    let time_span = |time: &dyn Fn(&DeliveryHistory) -> Instant| {
        let times = waiting.iter().map(|history| time(history));
        times.clone().max().unwrap_or_default() - times.min().unwrap_or_default()
    };
    let arrival_span =
        time_span(&|history| facts.recording.operations[history.request as usize].arrived);
    let mechanism = if arrival_span > time_span(&|history| history.published_at) * BURST_FACTOR {
        Mechanism::Burst
    } else {
        Mechanism::Unknown
    };
    waiting
        .iter()
        .map(|history| mechanism.on(history.route).hits(history.request, history.published_at))
        .collect()
}

/// The reason why a broker finished with an event that was never handled.
fn loss_cause(history: &DeliveryHistory) -> Cause {
    let mechanism = match history.final_change {
        Some((EventChange::Expired { .. }, _)) => Mechanism::Expired,
        Some((EventChange::Dead { .. }, _)) => Mechanism::DeadLetter,
        _ if history.delivery_count == 1 => Mechanism::AtMostOnce,
        _ => Mechanism::Discarded,
    };
    mechanism.on(history.route)
}

pub(crate) fn lost_events(facts: &EvaluationContext<'_>) -> Vec<Part> {
    let part = |history: &DeliveryHistory| {
        let DeliveryOutcome::Lost(at) = history.outcome() else {
            return None;
        };
        Some(loss_cause(history).hits(history.request, at))
    };
    facts.get::<DeliveryHistories>().0.iter().filter_map(part).collect()
}

pub(crate) fn repeated_events(facts: &EvaluationContext<'_>) -> Vec<Part> {
    let part = |history: &DeliveryHistory| {
        let mechanism = if history.delivery_count > 1 {
            Mechanism::Redelivered
        } else {
            Mechanism::DuplicatedMessage
        };
        Some(mechanism.on(history.route).hits(history.request, history.handled_at[1]?))
    };
    facts.get::<DeliveryHistories>().0.iter().filter_map(part).collect()
}

/// The delivery problem of each affected request: an event that was never handled or, failing that, an event that was handled out of order.
pub(crate) fn misdeliveries(facts: &EvaluationContext<'_>) -> SortedMap<u32, Cause> {
    let mut causes = SortedMap::new();
    let mut last_handled = SortedMap::new();
    for history in &facts.get::<DeliveryHistories>().0 {
        if let Some(handled_at) = history.handled_at[0] {
            let previous_at =
                last_handled.entry((history.request, history.route)).or_insert(handled_at);
            if handled_at < *previous_at {
                causes.entry(history.request).or_insert(Mechanism::Reordered.on(history.route));
            }
            *previous_at = handled_at.max(*previous_at);
        } else if history.final_change.is_some() {
            causes.insert(history.request, loss_cause(history));
        }
    }
    causes
}
