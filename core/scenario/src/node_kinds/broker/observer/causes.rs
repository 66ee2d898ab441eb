//! The causes of delayed, lost, repeated and reordered events.

use netsplit_base::collections::SortedMap;
use netsplit_base::time::Instant;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::Plan;
use netsplit_machines::events::EventChange;

use super::histories::{DeliveryHistories, DeliveryHistory, DeliveryOutcome};
use super::{longest_backlog, topics};
use crate::cause::{Cause, Harm, Mechanism, Part};
use crate::node_kinds::database::{outboxes, polling_relays};

/// Events are a burst if they are published this many times as fast as their requests arrived.
const BURST_FACTOR: u64 = 3;

/// The parts of a harm to the events of one topic, or of all.
pub(crate) fn of_events(
    harm: Harm,
    facts: &EvaluationContext<'_>,
    topic: Option<&str>,
) -> Vec<Part> {
    topics::with_histories(facts, topic, &|histories| {
        let each = |part: &dyn Fn(&DeliveryHistory) -> Option<Part>| {
            histories.iter().filter_map(part).collect()
        };
        match harm {
            Harm::Backlog => peak_backlog(facts, histories),
            Harm::LostEvents => each(&lost_event),
            Harm::DeadLetters => each(&dead_letter),
            Harm::RepeatedEvents => each(&|history| repeated_event(facts.plan, history)),
            _ => Vec::new(),
        }
    })
}

/// The events that are waiting when the backlog peaks, each attributed to the route to its subscriber.
fn peak_backlog(facts: &EvaluationContext<'_>, histories: &[DeliveryHistory]) -> Vec<Part> {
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

fn lost_event(history: &DeliveryHistory) -> Option<Part> {
    let DeliveryOutcome::Lost(at) = history.outcome() else {
        return None;
    };
    Some(loss_cause(history).hits(history.request, at))
}

fn dead_letter(history: &DeliveryHistory) -> Option<Part> {
    let (_, at) = history.final_change.filter(|_| history.is_dead_letter())?;
    Some(loss_cause(history).hits(history.request, at))
}

fn repeated_event(plan: &Plan, history: &DeliveryHistory) -> Option<Part> {
    let at = history.repeated_at()?;
    let cause = match (history.handled_at[1], history.delivery_count) {
        (None, _) => republication_cause(plan, history),
        (Some(_), 2..) => Mechanism::Redelivered.on(history.route),
        (Some(_), _) => Mechanism::DuplicatedMessage.on(history.route),
    };
    Some(cause.hits(history.request, at))
}

/// The reason why an outbox published a row again. A single relay does so after a crash or a timeout, which only a trace tells apart.
fn republication_cause(plan: &Plan, history: &DeliveryHistory) -> Cause {
    let mut sources = outboxes(plan).filter(|(_, topic)| *topic == history.event.topic());
    let contested = sources.find(|(node, _)| {
        let index = plan.shape.processes[node.first as usize].node;
        polling_relays(&plan.settings[0].nodes[usize::from(index)]) > Some(1)
    });
    contested.map_or(Mechanism::Unknown.on(history.route), |(node, _)| {
        Mechanism::CompetingRelays.at(node.first)
    })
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
