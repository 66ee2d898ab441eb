//! The traced messages to and from the processes of a store.
//!
//! Messages between replicas carry no request id, so figures identify them by their ends, kind and time.

use std::ops::Range;

use netsplit_base::sort;
use netsplit_base::time::{Instant, Span};
use netsplit_engine::kernel::Effect;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{Entry, Recording, TraceEvent};
use netsplit_engine::vocabulary::MessageKind;
use netsplit_scenario::scenario::fault_sentence::MESSAGE_LOSS;

use super::axis::Axis;
use super::cursor::Focus;
use super::drawing::{Arrow, Label, Message};
use super::message::mid_flight_time;
use crate::replay::retries::entries_between;

/// One transmission. If the message is lost at the sender, `arrives` equals `sent`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Transit {
    /// The sending and the receiving process.
    pub ends: [u32; 2],
    pub(super) link: u32,
    /// The protocol's type of message.
    pub kind: MessageKind,
    /// The client request. A message between replicas has none, so its value is no request of the run.
    pub request: u32,
    pub(super) attempt: u16,
    /// The send time.
    pub sent: Instant,
    /// The arrival time.
    pub arrives: Instant,
    /// True if the receiver got it on arrival. A message that waits in a buffer is neither delivered nor lost.
    pub(super) is_delivered: bool,
    pub(super) is_lost: bool,
    /// True if it is lost to a fault that is aimed at this one message.
    pub(super) is_dropped: bool,
}

/// The entries of a time range, including both ends.
pub(super) fn entries_within(recording: &Recording, from: Instant, to: Instant) -> &[Entry] {
    entries_between(recording, from, to + Span(1))
}

/// True if a fault that loses a single message has just begun on a link.
fn is_aimed_at(plan: &Plan, recording: &Recording, link: u32, at: Instant) -> bool {
    let earliest_start = Instant(at.0.saturating_sub(MESSAGE_LOSS.0));
    entries_within(recording, earliest_start, at).iter().any(|entry| {
        let TraceEvent::Fault { fault, begins: true } = entry.what else {
            return false;
        };
        let fault = &plan.faults[fault as usize];
        matches!(fault.effect, Some(Effect::Cut))
            && fault.to.since(fault.from) == MESSAGE_LOSS
            && fault.links.contains(&link)
    })
}

impl Transit {
    /// What one entry tells of a message. Only its departure has both times, and only its delivery or loss has its fate.
    pub(super) fn of(plan: &Plan, recording: &Recording, entry: &Entry) -> Option<Self> {
        let (TraceEvent::Sent { link, kind, request, attempt, .. }
        | TraceEvent::Received { link, kind, request, attempt }
        | TraceEvent::Lost { link, kind, request, attempt }) = entry.what
        else {
            return None;
        };
        let ends = &plan.shape.topology.links[link as usize];
        let is_lost = matches!(entry.what, TraceEvent::Lost { .. });
        Some(Self {
            ends: [ends.from, ends.to],
            link,
            kind,
            request,
            attempt,
            sent: entry.at,
            arrives: if let TraceEvent::Sent { arrives, .. } = entry.what {
                arrives
            } else {
                entry.at
            },
            is_delivered: matches!(entry.what, TraceEvent::Received { .. }),
            is_lost,
            is_dropped: is_lost && is_aimed_at(plan, recording, link, entry.at),
        })
    }

    /// The message that an entry sends, without its fate.
    pub fn departure(plan: &Plan, recording: &Recording, entry: &Entry) -> Option<Self> {
        Self::of(plan, recording, entry).filter(|transit| !transit.has_fate())
    }

    /// The loss of the message between two processes that was due at `arrives`; `None` if it is not lost.
    pub fn loss(
        plan: &Plan,
        recording: &Recording,
        ends: [u32; 2],
        arrives: Instant,
    ) -> Option<Self> {
        entries_within(recording, arrives, arrives)
            .iter()
            .filter_map(|entry| Self::of(plan, recording, entry))
            .find(|transit| transit.is_lost && transit.ends == ends)
    }

    fn has_fate(&self) -> bool {
        self.is_delivered || self.is_lost
    }

    /// The instant at which stepping shows the message in flight.
    pub(super) fn stop(&self) -> Instant {
        mid_flight_time(self.ends, self.sent, self.arrives)
    }

    pub(super) fn message(&self, plan: &Plan, name: &str, request: Option<Focus>) -> Message {
        let mut message = Message::new(plan, name, self.ends, (self.sent, self.arrives));
        message.request = request;
        message
    }

    pub(super) fn arrow(&self, axis: &Axis, label: Label, [from, to]: [u32; 2]) -> Arrow {
        let bar = label.bar_over(axis.x_at(self.sent), axis.x_at(self.arrives));
        Arrow { is_lost: self.is_lost, ..bar.arrow_between(from, to) }
    }
}

/// The transmissions of each link with traffic, in send order. The links are sorted by sender and receiver.
#[derive(Debug)]
pub(super) struct Traffic(Vec<Vec<Transit>>);

impl Traffic {
    pub(super) fn new(plan: &Plan, recording: &Recording, processes: &Range<u32>) -> Self {
        let link_count = plan.shape.topology.links.len();
        let mut by_link: Vec<Vec<Transit>> = vec![Vec::new(); link_count];
        // By link: the position of the oldest transmission that may be in flight.
        let mut oldest = vec![0; link_count];
        let traced =
            recording.entries.iter().filter_map(|entry| Transit::of(plan, recording, entry));
        for seen in traced.filter(|seen| seen.ends.iter().any(|end| processes.contains(end))) {
            let link = seen.link as usize;
            let transits = &mut by_link[link];
            if !seen.has_fate() {
                transits.push(seen);
                continue;
            }
            let is_over = |transit: &Transit| transit.arrives < seen.arrives || transit.has_fate();
            while transits.get(oldest[link]).is_some_and(is_over) {
                oldest[link] += 1;
            }
            match transits[oldest[link]..].iter_mut().find(|transit| {
                (transit.arrives, transit.kind) == (seen.arrives, seen.kind) && !is_over(transit)
            }) {
                Some(transit) => {
                    transit.is_delivered = seen.is_delivered;
                    transit.is_lost = seen.is_lost;
                    transit.is_dropped = seen.is_dropped;
                }
                None => transits.extend(seen.is_lost.then_some(seen)),
            }
        }
        by_link.retain(|transits| !transits.is_empty());
        sort::by_key(&mut by_link, |transits| transits[0].ends);
        Self(by_link)
    }

    /// The transmissions between two processes that start in a closed time range.
    pub(super) fn sent_between(&self, ends: [u32; 2], range: (Instant, Instant)) -> &[Transit] {
        let link = self.0.binary_search_by_key(&ends, |transits| transits[0].ends);
        link.map_or(&[], |link| sent_during(&self.0[link], range))
    }

    /// The first transmission of one of these kinds that starts in a closed time range.
    pub(super) fn first_sent(
        &self,
        ends: [u32; 2],
        kinds: &[MessageKind],
        range: (Instant, Instant),
    ) -> Option<Transit> {
        let mut sent = self.sent_between(ends, range).iter();
        sent.find(|transit| kinds.contains(&transit.kind)).copied()
    }

    /// The last transmission to arrive that has one of `kinds` and lies within a closed time range.
    pub(super) fn last_arrived(
        &self,
        ends: [u32; 2],
        kinds: &[MessageKind],
        range: (Instant, Instant),
    ) -> Option<Transit> {
        let sent = self.sent_between(ends, range).iter();
        let arrived = sent.filter(|transit| {
            kinds.contains(&transit.kind) && !transit.is_lost && transit.arrives <= range.1
        });
        arrived.max_by_key(|transit| transit.arrives).copied()
    }

    /// The attempts of a client request at the store, and their responses.
    pub(super) fn request_transits(&self, recording: &Recording, request: u32) -> Vec<Transit> {
        let operation = &recording.operations[request as usize];
        let range = (operation.arrived, operation.completed);
        let transits = self.0.iter().flat_map(|transits| sent_during(transits, range));
        transits.filter(|transit| transit.request == request).copied().collect()
    }
}

fn sent_during(transits: &[Transit], (from, to): (Instant, Instant)) -> &[Transit] {
    let later = &transits[transits.partition_point(|transit| transit.sent < from)..];
    &later[..later.partition_point(|transit| transit.sent <= to)]
}
