//! The traced messages to and from the processes of a store.
//!
//! Messages between replicas carry no request id, so figures identify them by their ends, kind and time.

use std::ops::Range;

use netsplit_base::sort;
use netsplit_base::time::Instant;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{Recording, What};
use netsplit_engine::vocabulary::MessageKind;

use super::axis::Axis;
use super::cursor::Focus;
use super::drawing::{Arrow, Label, Message};
use super::message::is_dropped_at;

/// One transmission. If the message is lost at the sender, `arrives` equals `sent`.
#[derive(Clone, Copy, Debug)]
pub(super) struct Transit {
    /// The sending and the receiving process.
    pub ends: [u32; 2],
    pub link: u32,
    pub kind: MessageKind,
    pub request: u32,
    pub sent: Instant,
    pub arrives: Instant,
    /// True if the receiver got it on arrival. A message that waits in a buffer is neither delivered nor lost.
    pub is_delivered: bool,
    pub is_lost: bool,
}

impl Transit {
    pub(super) fn message(&self, plan: &Plan, name: &str, request: Option<Focus>) -> Message {
        let mut message = Message::new(plan, name, self.ends, (self.sent, self.arrives));
        message.request = request;
        message
    }

    /// True if a fault was aimed at this one message.
    pub(super) fn is_dropped(&self, plan: &Plan) -> bool {
        self.is_lost && is_dropped_at(plan, self.arrives)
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
        let links = &plan.shape.topology.links;
        let mut by_link: Vec<Vec<Transit>> = vec![Vec::new(); links.len()];
        // By link: the position of the oldest transmission that may be in flight.
        let mut oldest = vec![0; links.len()];
        for entry in &recording.entries {
            let (What::Sent { link, kind, request, .. }
            | What::Received { link, kind, request, .. }
            | What::Lost { link, kind, request, .. }) = entry.what
            else {
                continue;
            };
            let link = link as usize;
            let now = entry.at;
            let ends = [links[link].from, links[link].to];
            if !ends.iter().any(|end| processes.contains(end)) {
                continue;
            }
            let transits = &mut by_link[link];
            let is_lost = matches!(entry.what, What::Lost { .. });
            let new_transit = Transit {
                ends,
                link: link as u32,
                kind,
                request,
                sent: now,
                arrives: now,
                is_delivered: false,
                is_lost,
            };
            if let What::Sent { arrives, .. } = entry.what {
                transits.push(Transit { arrives, ..new_transit });
                continue;
            }
            let is_over = |transit: &Transit| {
                transit.arrives < now || transit.is_delivered || transit.is_lost
            };
            while transits.get(oldest[link]).is_some_and(is_over) {
                oldest[link] += 1;
            }
            let mut in_flight = transits[oldest[link]..].iter_mut();
            match in_flight
                .find(|transit| (transit.arrives, transit.kind) == (now, kind) && !is_over(transit))
            {
                Some(transit) => (transit.is_delivered, transit.is_lost) = (!is_lost, is_lost),
                None => transits.extend(is_lost.then_some(new_transit)),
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
