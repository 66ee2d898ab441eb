//! What a request did to data, locks and events, and which of its packets were lost.

use netsplit_base::panel::Tone;
use netsplit_base::time::Instant;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::vocabulary::{LeaseChange, Observed, TransactionChange};
use netsplit_engine::write_values::writer_of;
use netsplit_machines::events::EventChange;
use netsplit_machines::transactions::database::Abort;
use netsplit_scenario::node_kinds::{Access, RaceKind, accesses, is_transactional_consumer};

use super::examples::Finding;
use super::row::{Remark, RowEnding};

/// The maximum number of notes of one request.
const MAX_NOTES: usize = 200;

#[derive(Clone, Debug)]
pub(super) struct Note {
    pub(super) at: Instant,
    pub(super) process: u32,
    pub(super) kind: NoteKind,
}

#[derive(Clone, Debug)]
pub(super) enum NoteKind {
    Stored,
    Transaction(Access),
    Duplicate,
    StaleWrite,
    /// True if the lease expired, false if the lock was released.
    LeaseEnded(bool),
    Published,
    /// A lost or retransmitted packet, to or from the note's process. The first field is the attempt number.
    Packet(u16, RowEnding, &'static str),
    Other(RowEnding, &'static str, Tone),
}

impl NoteKind {
    /// The display precedence: when several facts describe one write, the highest is shown. Facts that are not about a write have precedence 0.
    pub(super) fn precedence(&self) -> u8 {
        match self {
            Self::Stored => 1,
            Self::Transaction(access) if access.violates.is_some() => 4,
            Self::Transaction(_) | Self::Published => 2,
            Self::Duplicate | Self::StaleWrite => 3,
            _ => 0,
        }
    }

    pub(super) fn describe(&self) -> Remark {
        let remark = |text: &str, tone| RowEnding::Other.remark(text, tone);
        match self {
            Self::Stored => remark("write committed", Tone::Good),
            Self::Transaction(access) => match access.abort {
                None if access.writes.is_empty() => {
                    RowEnding::Read.remark(&format!("read {}", access.reads), Tone::Plain)
                }
                None => {
                    let tone = access.violates.as_ref().map_or(Tone::Good, |_| Tone::Bad);
                    remark(&format!("commit {}", access.writes), tone)
                }
                Some(Abort::Declined) => {
                    remark("a precondition is false", Tone::Plain).with_heading("declined")
                }
                Some(Abort::Conflict) => remark("conflict", Tone::Busy).with_heading("aborted"),
                Some(Abort::Deadlock) => remark("deadlock", Tone::Busy).with_heading("aborted"),
                Some(Abort::Overflow) => {
                    remark("integer overflow", Tone::Bad).with_heading("aborted")
                }
                Some(Abort::Outdated) => remark("stale, write rejected", Tone::Good),
            },
            Self::Duplicate => {
                RowEnding::DuplicateWrite.remark("same write committed again", Tone::Bad)
            }
            Self::StaleWrite => remark("stale, write accepted", Tone::Bad),
            Self::LeaseEnded(true) => remark("lease expired", Tone::Busy),
            Self::LeaseEnded(false) => RowEnding::Released.remark("released", Tone::Plain),
            Self::Published => remark("event published", Tone::Good),
            Self::Packet(_, ending, text) => ending.remark(text, Tone::Busy),
            Self::Other(ending, text, tone) => ending.remark(text, *tone),
        }
    }
}

/// The notes of a request, in time order.
pub(super) fn for_request(
    facts: &EvaluationContext<'_>,
    request: u32,
    finding: &Finding,
) -> Vec<Note> {
    let contended_item = match finding {
        Finding::Race(RaceKind::LostUpdate(item)) => Some(*item),
        _ => None,
    };
    let mut notes = Vec::new();
    let mut add_note = |at, process, fact| {
        notes.push(Note { at, process, kind: fact });
    };
    for access in accesses(facts, request, contended_item) {
        add_note(access.at, access.process, NoteKind::Transaction(access));
    }
    add_observation_notes(facts, request, &mut add_note);
    super::packets::add_packet_notes(facts, request, &mut add_note);
    notes.truncate(MAX_NOTES);
    netsplit_base::sort::by_key(&mut notes, |note| note.at);
    notes
}

fn add_observation_notes(
    facts: &EvaluationContext<'_>,
    traced_request: u32,
    add_note: &mut dyn FnMut(Instant, u32, NoteKind),
) {
    const LOST_WRITE: NoteKind =
        NoteKind::Other(RowEnding::WriteLost, "acknowledged write lost", Tone::Bad);
    let shape = &facts.plan.shape;
    let mut own_events = Vec::new();
    for observation in &facts.recording.observations {
        let node = shape.processes[observation.process as usize].node;
        let fact = match observation.what {
            Observed::Stored { value, .. } if writer_of(value) == Some(traced_request) => {
                match shape.peer_routes[usize::from(node)] {
                    Some(_) => NoteKind::Other(RowEnding::Other, "write stored", Tone::Plain),
                    None => NoteKind::Stored,
                }
            }
            Observed::Lost { value, .. } if writer_of(value) == Some(traced_request) => LOST_WRITE,
            Observed::Transaction { request, change: TransactionChange::Lost { .. } }
                if request == traced_request =>
            {
                LOST_WRITE
            }
            Observed::Repeated { request }
                if request == traced_request
                    && !is_transactional_consumer(facts.plan, observation.process) =>
            {
                NoteKind::Duplicate
            }
            Observed::Outdated { request, refused: false, .. }
                if request == traced_request && !shape.traits[usize::from(node)].takes_events =>
            {
                NoteKind::StaleWrite
            }
            Observed::Lease { request, change } if request == traced_request => match change {
                LeaseChange::Granted { .. } => continue,
                _ => NoteKind::LeaseEnded(change == LeaseChange::Expired),
            },
            Observed::Event { event, change } => match change {
                EventChange::Published { request } if request == traced_request => {
                    own_events.push((node, event));
                    NoteKind::Published
                }
                // A new leader of a broker reuses the numbers of lost events.
                EventChange::Published { .. } => {
                    own_events.retain(|own_event| *own_event != (node, event));
                    continue;
                }
                _ if own_events.iter().all(|own_event| own_event.1 != event) => continue,
                EventChange::Handled => {
                    NoteKind::Other(RowEnding::EventHandled, "event handled", Tone::Good)
                }
                EventChange::Dead { .. } => {
                    NoteKind::Other(RowEnding::Other, "event dead-lettered", Tone::Bad)
                }
                EventChange::Expired { .. } => {
                    NoteKind::Other(RowEnding::Other, "event expired", Tone::Bad)
                }
                _ => continue,
            },
            _ => continue,
        };
        add_note(observation.at, observation.process, fact);
    }
}
