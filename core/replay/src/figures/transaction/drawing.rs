//! Draws a transaction as a sequence diagram.

use netsplit_base::panel::Tone;
use netsplit_base::time::Instant;
use netsplit_base::unit::Unit;
use netsplit_engine::plan::Plan;
use netsplit_engine::plan::timetable::settings_at;
use netsplit_engine::vocabulary::{MessageKind, RequestKind};
use netsplit_machines::events::Rule;
use netsplit_scenario::cause::{Mechanism, words};
use netsplit_scenario::node_kinds::LedgerSettings;

use super::index::TransactionIndex;
use super::record::{self, StateChange, TransactionRecord};
use super::state::{self, State};
use super::{Protocol, callout, contention, repeats};
use crate::figures::axis::Axis;
use crate::figures::cursor::{Cursor, Focus};
use crate::figures::drawing::{Drawing, Label, Lane, Message, Style};
use crate::figures::example::Partner;

/// Draws the whole transaction. The callout describes the state at the cursor.
pub(super) fn of(
    index: &TransactionIndex,
    cursor: &Cursor<'_>,
    record: &TransactionRecord,
) -> Drawing {
    let waiters = index.lock_waiters(record, cursor.focused_request());
    let plan = cursor.plan;
    let axis = contention::axis(record, &waiters);
    let until = cursor.at.min(record.ended).max(record.started);
    let mut drawing = Drawing::default();
    let (callout, cause) = callout::build(index, cursor, record, &waiters, until);
    drawing.set_callout(callout, cause, plan);
    let own_wait = index.lock_wait_of(record);
    for (&process, rank) in record.lane_processes.iter().zip(0..) {
        let mut lane = empty_lane(plan, process, rank);
        let wait = own_wait.as_ref().filter(|wait| wait.prepare.to == process);
        lane.bars.extend(wait.map(|wait| wait.participant_bar(&axis)));
        add_states(&mut lane, index, record, process, &axis);
        let error = record.errors.iter().find(|(sender, _)| *sender == process);
        lane.bars.extend(error.map(|(_, at)| Style::Bad.label("error").marker_at(axis.x_at(*at))));
        lane.add_outages(&index.status_history[process as usize], &axis);
        drawing.lanes.push(lane);
    }
    add_messages(&mut drawing, (index, plan), record, until, &axis);
    for (peer, waiter) in index.peer_coordinators.iter().zip(&waiters) {
        let process =
            waiter.as_ref().map_or(&peer.records[0], |waiter| waiter.record).lane_processes[0];
        let position = drawing.lanes.len() as u32;
        let mut lane = empty_lane(plan, process, position);
        match waiter {
            Some(waiter) => {
                lane.bars.extend(waiter.bars(&axis));
                drawing.arrows.push(waiter.arrow(
                    plan,
                    &axis,
                    [position, record.lane_index(waiter.prepare.to)],
                ));
            }
            None => lane.bars[0].label = Style::Plain.label("other transactions"),
        }
        lane.add_outages(&index.status_history[process as usize], &axis);
        drawing.lanes.push(lane);
    }
    drawing.ticks = axis.ticks_until(record.settled());
    drawing.time_map = axis.time_map(record.settled());
    let mut waiting_requests = waiters.iter().flatten().map(|waiter| waiter.record.request);
    let focused_waiter =
        waiting_requests.find(|request| Some(*request) == cursor.focused_request());
    drawing.focus = Focus::request(cursor.recording, focused_waiter.unwrap_or(record.request));
    drawing.partner = focused_waiter.map(|_| Partner::Rival(record.request));
    if record.ended == Instant::NEVER {
        (drawing.now, drawing.axis) = (axis.cursor_x(cursor.at), axis);
    } else {
        axis.place_cursor(cursor, &mut drawing);
    }
    drawing
}

impl StateChange {
    /// True for a saga step that takes money from its account.
    pub(super) fn is_debit(&self) -> bool {
        self.state == State::Done && self.balance_change.is_some_and(|(amount, _)| amount < 0)
    }
}

fn empty_lane(plan: &Plan, process: u32, rank: u32) -> Lane {
    let process_info = &plan.shape.topology.processes[process as usize];
    Lane {
        rank,
        bars: vec![Style::Plain.label("").bar_over(0.0, 1.0)],
        ..Lane::new(&process_info.name, &process_info.label)
    }
}

fn add_states(
    lane: &mut Lane,
    index: &TransactionIndex,
    record: &TransactionRecord,
    process: u32,
    axis: &Axis,
) {
    let changes = record.changes.iter().filter(|change| change.process == process);
    let changes: Vec<_> = changes.collect();
    let is_stuck = index.protocol == Protocol::Choreography && record.ended == Instant::NEVER;
    for (position, change) in changes.iter().enumerate() {
        let from = axis.x_at(change.at);
        let to = changes.get(position + 1).map_or(1.0, |next| axis.x_at(next.at));
        if let Some((amount, balance)) = change.balance_change {
            let format_dollars = |amount: i64| Unit::Dollars.print(amount as f64);
            if position == 0 {
                lane.bars.push(
                    Style::Plain
                        .label(format_dollars(balance - i64::from(amount)))
                        .bar_over(0.0, from),
                );
            }
            let (style, verb) = match change.state {
                State::Refused => (Style::Plain, ""),
                State::Compensated => {
                    (Style::Plain, if amount > 0 { "refund" } else { "take back" })
                }
                _ => (Style::Active, if amount < 0 { "debit" } else { "credit" }),
            };
            let refund_due = record
                .changes
                .iter()
                .find(|other| other.state == State::Compensating && change.is_debit())
                .map_or(to, |start| axis.x_at(start.at).max(from).min(to));
            let balance_bar = style.label(format_dollars(balance)).bar_over(from, refund_due);
            let refund_bar = Style::Waiting.label("refund due").bar_over(refund_due, to);
            lane.bars.extend((from < refund_due).then_some(balance_bar));
            lane.bars.extend((refund_due < to).then_some(refund_bar));
            let mark = match verb {
                "" => Style::Bad.label("rejects"),
                _ => Style::Good.label(format!("{verb} {}", format_dollars(amount.abs().into()))),
            };
            lane.bars.push(mark.marker_at(from));
        } else {
            lane.bars.push(state_label(index.protocol, record, change).bar_over(from, to));
        }
    }
    if let Some((_, decided)) = record.missing_vote().filter(|(silent, _)| *silent == process) {
        lane.bars.push(Style::Waiting.label("no vote").marker_at(axis.x_at(decided)));
    }
    // An order with a duplicate reservation may have succeeded otherwise, and then no release is due.
    let mut states =
        record.participants.iter().map(|ledger| record.state_at(*ledger, Instant::NEVER));
    let is_fulfilled = states.all(|state| matches!(state, Some(State::Done | State::Duplicated)));
    if is_stuck && !is_fulfilled && record.participants.contains(&process) {
        match changes.last().map(|last| last.state) {
            None => lane.bars.push(Style::Bad.label("never acts on it").marker_at(0.99)),
            Some(State::Done) => lane.bars.push(Style::Bad.label("never released").marker_at(0.99)),
            Some(_) => {}
        }
    }
}

/// The label of a state, which stands out if it contradicts the rest of the transaction.
fn state_label(protocol: Protocol, record: &TransactionRecord, change: &StateChange) -> Label {
    match (change.state, record.torn) {
        (State::Completed, Some(_)) => Style::Idle.label("reports success"),
        (State::RolledBack, Some(_)) => Style::Idle.label("reports rollback"),
        (State::Aborted, _)
            if record.changes.iter().any(|other| other.state == State::Committed) =>
        {
            Style::Bad.label(change.state.label().0)
        }
        _ => change_label(protocol, change),
    }
}

fn change_label(protocol: Protocol, change: &StateChange) -> Label {
    let (text, tone) = change.state.label();
    match change.state {
        State::Done if protocol == Protocol::Choreography => Style::Good.label("reserved"),
        State::Compensated if protocol == Protocol::Choreography => Style::Idle.label("released"),
        State::Voting | State::Running => Style::Active.label(text),
        _ if tone == Tone::Plain => Style::Idle.label(text),
        _ => Style::from(tone).label(text),
    }
}

fn add_messages(
    drawing: &mut Drawing,
    (index, plan): (&TransactionIndex, &Plan),
    record: &TransactionRecord,
    until: Instant,
    axis: &Axis,
) {
    let lane = |process| record.lane_index(process);
    let messages = &record.messages;
    for (position, copies) in repeats::folded(index, record) {
        let message = &messages[position];
        // In 3PC, a participant that replaces the coordinator sends its own state to its peers.
        let is_takeover =
            message.kind == MessageKind::Prepare && record.participants.contains(&message.from);
        let ((word, tone), meaning) = if is_takeover {
            (("takes over", Tone::Busy), "The participant replaces the silent coordinator.")
        } else {
            let meaning = state::explain_message(message.kind, index.protocol);
            (state::message_label(message.kind, index.protocol), meaning)
        };
        let message_name = message.topic.map_or(word, |topic| plan.shape.topic_name(topic));
        let mut label = arrow_label(message, &messages[..position], message_name, tone);
        if copies > 1 {
            label.text = format!("{message_name} \u{d7}{copies}");
        }
        let bar = label.bar_over(axis.x_at(message.sent), axis.x_at(message.arrives));
        let message_info = Message::new(
            plan,
            message_name,
            [message.from, message.to],
            (message.sent, message.arrives),
        );
        let message_info = message_info.meaning(meaning);
        let mut arrow =
            bar.arrow_between(lane(message.from), lane(message.to)).carrying(message_info);
        arrow.is_lost = repeats::fails(index, message);
        if let Some((topic, due)) = overtaken_event(message, &messages[..position], messages)
            .filter(|_| !arrow.is_lost && lane(message.from) == 0)
        {
            let mark = early_event_label(plan, record, message, due)
                .map(|label| label.marker_at(arrow.bar.to));
            drawing.lanes[arrow.lanes[1] as usize].bars.extend(mark);
            // If the saga ends consistent all the same, the order matters only until the late event has arrived.
            let is_stuck = record.ended == Instant::NEVER;
            if due < Instant::NEVER && message.arrives <= until && (is_stuck || until < due) {
                drawing.callout_cause = None;
                drawing.callout =
                    if is_stuck { Style::Bad } else { Style::Waiting }.label(format!(
                        "{}: {message_name} arrives before {}",
                        words::callouts::title(Mechanism::Reordered),
                        plan.shape.topic_name(topic)
                    ));
            }
        }
        drawing.arrows.push(arrow);
    }
}

/// What a ledger does with an event that arrives before the one that is `due`.
fn early_event_label(
    plan: &Plan,
    record: &TransactionRecord,
    event: &record::Message,
    due: Instant,
) -> Option<Label> {
    let node = plan.shape.processes[event.to as usize].node;
    let settings =
        settings_at(plan, event.arrives).nodes[usize::from(node)].machine_as::<LedgerSettings>();
    let has_no_effect = record.state_at(event.to, event.arrives) == record.state_at(event.to, due);
    Some(Style::Waiting.label(
        match settings.map(|settings| settings.rule).filter(|_| has_no_effect) {
            Some(Rule::Sequence) => "arrives first: held back",
            _ if due == Instant::NEVER => return None,
            // In an order that ends well, the event may have changed a state that is not recorded.
            Some(Rule::State) if record.ended == Instant::NEVER => "arrives first: dropped",
            _ => "arrives first",
        },
    ))
}

/// Names a message, and sets it off if it repeats an earlier one.
fn arrow_label(
    message: &record::Message,
    earlier: &[record::Message],
    message_name: &str,
    tone: Tone,
) -> Label {
    let mut same_route =
        earlier.iter().filter(|other| (other.from, other.to) == (message.from, message.to));
    let last_copy =
        same_route.rfind(|other| (other.kind, other.topic) == (message.kind, message.topic));
    match (last_copy, tone) {
        // The painter writes a word only a few times, and this copy must not go unnamed.
        (Some(copy), _) if copy.is_dropped || copy.is_lost && !message.is_lost => {
            Style::Repeat.label(format!("{message_name} again"))
        }
        (Some(copy), _) if copy.sent == message.sent && message.topic.is_some() => {
            Style::Repeat.label("duplicate")
        }
        // Two branches at one shard each get a message at the same instant, and neither is a repeat.
        (Some(copy), _) if copy.sent == message.sent => Style::Network.label(""),
        (Some(_), _) => Style::Repeat.label(message_name),
        (None, Tone::Plain | Tone::Busy) => Style::Network.label(message_name),
        (None, _) => Style::from(tone).label(message_name),
    }
}

/// The topic and the arrival of an event that was sent before `event`, but reaches their receiver after it or never. Only the first copy to arrive counts.
fn overtaken_event(
    event: &record::Message,
    earlier: &[record::Message],
    all: &[record::Message],
) -> Option<(RequestKind, Instant)> {
    let first_arrival = |topic| {
        all.iter()
            .find(|copy| (copy.to, copy.topic) == (event.to, Some(topic)) && !copy.is_lost)
            .map(|copy| copy.arrives)
    };
    first_arrival(event.topic?).filter(|arrives| *arrives == event.arrives)?;
    let topics =
        earlier.iter().filter(|other| other.to == event.to).filter_map(|other| other.topic);
    topics
        .map(|topic| (topic, first_arrival(topic).unwrap_or(Instant::NEVER)))
        .filter(|(_, arrives)| event.arrives < *arrives)
        .min_by_key(|(_, arrives)| *arrives == Instant::NEVER)
}
