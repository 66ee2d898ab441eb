//! Completes the messages of a drawing from the trace, and lists those that the reader can step to.

use netsplit_base::sort;
use netsplit_base::time::Instant;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Entry;

use super::consensus::message_label;
use super::cursor::{Cursor, Focus};
use super::drawing::{Drawing, Stop, Style, Token};
use super::message::{Delivery, Message};
use super::traffic::{Transit, entries_within};

/// The maximum numbers of trace entries and of candidate messages that one search examines.
const MAX_ENTRIES: usize = 50_000;
const MAX_CANDIDATES: usize = 64;

/// The number of messages listed on each side of the cursor, because the reader may step faster than figures are drawn.
const MESSAGES_PER_SIDE: usize = 3;

/// The message that an entry sends to another process.
fn sent_by(cursor: &Cursor<'_>, entry: &Entry) -> Option<Transit> {
    Transit::departure(cursor.plan, cursor.recording, entry)
        .filter(|sent| sent.ends[0] != sent.ends[1])
}

/// The messages that are sent in a closed time range.
fn sent_within<'a>(
    cursor: &'a Cursor<'_>,
    from: Instant,
    to: Instant,
) -> impl Iterator<Item = Transit> + 'a {
    let entries = entries_within(cursor.recording, from, to).iter().take(MAX_ENTRIES);
    entries.filter_map(|entry| sent_by(cursor, entry))
}

fn named_message(cursor: &Cursor<'_>, sent: &Transit, is_cluster: bool) -> Message {
    let plan = cursor.plan;
    if is_cluster {
        return sent.message(plan, message_label(sent.kind).0, None);
    }
    let request = Focus::request(cursor.recording, sent.request);
    sent.message(plan, sent.kind.word(), request)
}

/// The first message that is sent on a link at an instant.
pub(super) fn message_sent_on(cursor: &Cursor<'_>, link: u32, at: Instant) -> Option<Message> {
    let sent = sent_within(cursor, at, at).find(|sent| sent.link == link)?;
    Some(named_message(cursor, &sent, false))
}

/// True if `id` names a process or its node.
fn names_process(plan: &Plan, id: &str, process: u32) -> bool {
    let name_suffix = plan.shape.topology.processes[process as usize].name.strip_prefix(id);
    name_suffix.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

pub(super) fn add_message_details(cursor: &Cursor<'_>, drawing: &mut Drawing) {
    for index in 0..drawing.tokens.len() {
        let token = &drawing.tokens[index];
        if token.message.is_none() && token.is_on_wire && token.attempt > 0 {
            drawing.tokens[index].message = token_message(cursor, drawing, token);
        }
    }
    if drawing.messages.is_empty() {
        drawing.messages.extend(drawing.arrows.iter().filter_map(|arrow| arrow.message.clone()));
    }
    if drawing.messages.is_empty() {
        drawing.messages = messages_around_cursor(cursor, drawing);
    }
    let token_messages = drawing.tokens.iter_mut().map(|token| &mut token.message);
    let arrow_messages = drawing.arrows.iter_mut().map(|arrow| &mut arrow.message);
    for message in token_messages.chain(arrow_messages).flatten().chain(&mut drawing.messages) {
        message.delivery = delivery(cursor, message);
    }
    for token in &mut drawing.tokens {
        if let Some(message) = &token.message
            && loss_of(cursor, message).is_some_and(|loss| loss.is_dropped)
        {
            token.label = Style::Bad.label(format!("{} lost", message.name));
        }
    }
}

fn loss_of(cursor: &Cursor<'_>, message: &Message) -> Option<Transit> {
    Transit::loss(cursor.plan, cursor.recording, message.ends, message.arrives)
}

fn delivery(cursor: &Cursor<'_>, message: &Message) -> Delivery {
    if loss_of(cursor, message).is_some() {
        return Delivery::Lost;
    }
    let Some(sent) = sent_within(cursor, message.sent, message.sent)
        .find(|sent| (sent.ends, sent.arrives) == (message.ends, message.arrives))
    else {
        return Delivery::Untraced;
    };
    let plan = cursor.plan;
    let shape = &plan.shape;
    let link = sent.link as usize;
    if !plan.settings[0].profiles[shape.link_profiles[link] as usize].stream {
        Delivery::Datagram
    } else if shape.is_between_peers(shape.topology.links[link].route as u16) {
        Delivery::Replication
    } else {
        Delivery::Stream
    }
}

/// The messages of a client request until it completes.
fn request_transmissions(cursor: &Cursor<'_>, id: u32) -> Vec<Transit> {
    let Some(request) = cursor.recording.operations.get(id as usize) else {
        return Vec::new();
    };
    sent_within(cursor, request.arrived, request.completed)
        .filter(|sent| sent.request == id)
        .take(MAX_CANDIDATES)
        .collect()
}

/// The message that a request on a wire stands for. During playback, the token is slower than its message.
fn token_message(cursor: &Cursor<'_>, drawing: &Drawing, token: &Token) -> Option<Message> {
    let [caller, callee] = drawing.wires.get(token.place as usize)?.ends;
    let cards = match token.way {
        [Stop::Exit, Stop::Entrance] => [caller, callee],
        [Stop::Entrance, Stop::Exit] => [callee, caller],
        _ => return None,
    };
    let is_on_wire = |sent: &Transit| {
        (0..2).all(|end| {
            names_process(cursor.plan, &drawing.cards[cards[end] as usize].id, sent.ends[end])
        })
    };
    let sent =
        request_transmissions(cursor, token.serial).into_iter().filter(is_on_wire).min_by_key(
            |sent| (u32::from(sent.attempt) != token.attempt, sent.stop().0.abs_diff(cursor.at.0)),
        )?;
    Some(named_message(cursor, &sent, false))
}

/// The messages next to the cursor between the cards, or between any processes. A followed request hides the others while it lasts.
fn messages_around_cursor(cursor: &Cursor<'_>, drawing: &Drawing) -> Vec<Message> {
    let has_card = |process: &u32| {
        drawing.cards.iter().any(|card| names_process(cursor.plan, &card.id, *process))
    };
    let is_drawn = |sent: &Transit| drawing.cards.is_empty() || sent.ends.iter().all(has_card);
    let focused_request =
        drawing.focus.and_then(|focus| focus.request).filter(|_| !drawing.is_cluster);
    let mut transmissions =
        focused_request.map_or_else(Vec::new, |id| request_transmissions(cursor, id));
    transmissions.retain(is_drawn);
    let hidden_range = transmissions
        .first()
        .zip(transmissions.last())
        .map(|(first, last)| first.stop()..=last.stop());
    let mut search = |entries: &mut dyn Iterator<Item = &Entry>| {
        let others =
            entries.take(MAX_ENTRIES).filter_map(|entry| sent_by(cursor, entry)).filter(|sent| {
                hidden_range.as_ref().is_none_or(|range| !range.contains(&sent.stop()))
                    && is_drawn(sent)
            });
        transmissions.extend(others.take(MAX_CANDIDATES));
    };
    let (past, future) = cursor.recording.entries.split_at(cursor.state.applied);
    search(&mut past.iter().rev());
    search(&mut future.iter());
    sort::by_key(&mut transmissions, |sent| sent.stop().0);
    let next = transmissions.partition_point(|sent| sent.stop() < cursor.at);
    transmissions[next.saturating_sub(MESSAGES_PER_SIDE)
        ..transmissions.len().min(next + MESSAGES_PER_SIDE + 1)]
        .iter()
        .map(|sent| named_message(cursor, sent, drawing.is_cluster))
        .collect()
}
