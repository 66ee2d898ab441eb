//! Completes the messages of a drawing from the trace, and lists those that the reader can step to.

use netsplit_base::sort;
use netsplit_base::time::Instant;
use netsplit_engine::internal::message_name;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{Entry, Recording, What};
use netsplit_engine::vocabulary::MessageKind;

use super::consensus::message_label;
use super::cursor::{Cursor, Focus};
use super::drawing::{Drawing, Stop, Style, Token};
use super::message::{self, Delivery, Message};

/// The maximum numbers of trace entries and of candidate messages that one search examines.
const MAX_ENTRIES: usize = 50_000;
const MAX_CANDIDATES: usize = 64;

/// The number of messages listed on each side of the cursor, because the reader may step faster than figures are drawn.
const MESSAGES_PER_SIDE: usize = 3;

/// A message as the trace records it.
#[derive(Clone, Copy)]
struct Transmission {
    link: u32,
    endpoints: [u32; 2],
    kind: MessageKind,
    request: u32,
    attempt: u16,
    sent: Instant,
    arrives: Instant,
}

impl Transmission {
    /// `None` unless the entry sends a message to another process.
    fn of(plan: &Plan, entry: &Entry) -> Option<Self> {
        let What::Sent { link, kind, request, attempt, arrives, .. } = entry.what else {
            return None;
        };
        let ends = link_endpoints(plan, link);
        (ends[0] != ends[1]).then_some(Self {
            link,
            endpoints: ends,
            kind,
            request,
            attempt,
            sent: entry.at,
            arrives,
        })
    }

    fn cursor_stop(&self) -> Instant {
        message::mid_flight_time(self.endpoints, self.sent, self.arrives)
    }

    fn message(&self, cursor: &Cursor<'_>, is_cluster: bool) -> Message {
        let name = if is_cluster {
            message_label(cursor.plan, self.link, self.kind).0
        } else {
            message_name(&cursor.plan.shape, self.link, self.kind)
        };
        let mut message =
            Message::new(cursor.plan, name, self.endpoints, (self.sent, self.arrives));
        message.request = Focus::request(cursor.recording, self.request).filter(|_| !is_cluster);
        match message.request {
            Some(_) => message.meaning(format!("It belongs to request #{}.", self.request)),
            None => message,
        }
    }
}

fn link_endpoints(plan: &Plan, link: u32) -> [u32; 2] {
    let link = &plan.shape.topology.links[link as usize];
    [link.from, link.to]
}

/// The entries of a time range, including both ends.
fn entries_between(recording: &Recording, from: Instant, to: Instant) -> &[Entry] {
    let later = &recording.entries[recording.entries.partition_point(|entry| entry.at < from)..];
    &later[..later.partition_point(|entry| entry.at <= to).min(MAX_ENTRIES)]
}

/// The first message that is sent on a link at an instant.
pub(super) fn message_sent_on(cursor: &Cursor<'_>, link: u32, at: Instant) -> Option<Message> {
    let mut sent = entries_between(cursor.recording, at, at)
        .iter()
        .filter_map(|entry| Transmission::of(cursor.plan, entry));
    Some(sent.find(|sent| sent.link == link)?.message(cursor, false))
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
            && message.delivery == Delivery::Lost
            && message::is_dropped_at(cursor.plan, message.arrives)
        {
            token.label = Style::Bad.label(format!("{} lost", message.name));
        }
    }
}

fn delivery(cursor: &Cursor<'_>, message: &Message) -> Delivery {
    let plan = cursor.plan;
    let recording = cursor.recording;
    let is_loss = |entry: &Entry| matches!(entry.what, What::Lost { link, .. } if link_endpoints(plan, link) == message.ends);
    if entries_between(recording, message.arrives, message.arrives).iter().any(is_loss) {
        return Delivery::Lost;
    }
    let Some(sent) = entries_between(recording, message.sent, message.sent)
        .iter()
        .filter_map(|entry| Transmission::of(plan, entry))
        .find(|sent| (sent.endpoints, sent.arrives) == (message.ends, message.arrives))
    else {
        return Delivery::Untraced;
    };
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
fn request_transmissions(cursor: &Cursor<'_>, id: u32) -> Vec<Transmission> {
    let Some(request) = cursor.recording.operations.get(id as usize) else {
        return Vec::new();
    };
    entries_between(cursor.recording, request.arrived, request.completed)
        .iter()
        .filter(|entry| matches!(entry.what, What::Sent { request, .. } if request == id))
        .filter_map(|entry| Transmission::of(cursor.plan, entry))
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
    let is_on_wire = |sent: &Transmission| {
        (0..2).all(|end| {
            names_process(cursor.plan, &drawing.cards[cards[end] as usize].id, sent.endpoints[end])
        })
    };
    let sent = request_transmissions(cursor, token.serial)
        .into_iter()
        .filter(is_on_wire)
        .min_by_key(|sent| {
            (u32::from(sent.attempt) != token.attempt, sent.cursor_stop().0.abs_diff(cursor.at.0))
        })?;
    Some(sent.message(cursor, false))
}

/// The messages next to the cursor between the cards, or between any processes. A followed request hides the others while it lasts.
fn messages_around_cursor(cursor: &Cursor<'_>, drawing: &Drawing) -> Vec<Message> {
    let has_card = |process: &u32| {
        drawing.cards.iter().any(|card| names_process(cursor.plan, &card.id, *process))
    };
    let is_drawn =
        |sent: &Transmission| drawing.cards.is_empty() || sent.endpoints.iter().all(has_card);
    let focused_request =
        drawing.focus.and_then(|focus| focus.request).filter(|_| !drawing.is_cluster);
    let mut transmissions =
        focused_request.map_or_else(Vec::new, |id| request_transmissions(cursor, id));
    transmissions.retain(is_drawn);
    let hidden_range = transmissions
        .first()
        .zip(transmissions.last())
        .map(|(first, last)| first.cursor_stop()..=last.cursor_stop());
    let mut search = |entries: &mut dyn Iterator<Item = &Entry>| {
        let others = entries
            .take(MAX_ENTRIES)
            .filter_map(|entry| Transmission::of(cursor.plan, entry))
            .filter(|sent| {
                hidden_range.as_ref().is_none_or(|range| !range.contains(&sent.cursor_stop()))
                    && is_drawn(sent)
            });
        transmissions.extend(others.take(MAX_CANDIDATES));
    };
    let (past, future) = cursor.recording.entries.split_at(cursor.state.applied);
    search(&mut past.iter().rev());
    search(&mut future.iter());
    sort::by_key(&mut transmissions, |sent| sent.cursor_stop().0);
    let next = transmissions.partition_point(|sent| sent.cursor_stop() < cursor.at);
    transmissions[next.saturating_sub(MESSAGES_PER_SIDE)
        ..transmissions.len().min(next + MESSAGES_PER_SIDE + 1)]
        .iter()
        .map(|sent| sent.message(cursor, drawing.is_cluster))
        .collect()
}
