//! Identifies a message across the runs of a design: the request that it serves, its channel, and its position among such messages.
//!
//! The request is stored by its number, which released links contain. An edit finds it again as an [`Example`].

use std::sync::Arc;

use netsplit_base::time::{Instant, SECOND};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{Entry, Recording, TraceEvent};
use netsplit_engine::vocabulary::Observed;
use netsplit_engine::vocabulary::stable_ids::{message_kind_id, verb_id};
use netsplit_engine::write_values::writer_of;
use netsplit_replay::figures::example::{Example, name_checksum};
use netsplit_replay::figures::message::Message;
use netsplit_replay::figures::traffic::Transit;
use serde_json::Value;

use super::MessageTiming;

/// The first word of a name, by [`MessageTiming`].
const TIMING_WORDS: [&str; 3] = ["lose", "arrive", "send"];
const NO_REQUEST_WORD: &str = "any";
const MISSING_SUFFIX: &str = "-gone";

const MICROSECOND: u64 = SECOND / 1_000_000;

/// How far a message without a request may move and still count as the same, in nanoseconds.
const MAX_SHIFT: u64 = SECOND;

/// The name of a message fault, such as `lose-37-5e1f0a-0-0`: timing, request, channel, position and serial number.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct MessageRef {
    pub timing: MessageTiming,
    /// `None` for a message such as a heartbeat or a vote.
    pub request: Option<u32>,
    /// A checksum of the sender, the receiver, the kind of message and the kind of request, whose names would not fit.
    pub(super) channel: u32,
    /// The number of earlier messages that have the same request and channel, and arrive. Without a request, the send time in microseconds.
    pub(super) position: u64,
    /// Keeps the names of a design distinct.
    pub(super) serial: u8,
    /// True if the fault is switched off because the run lacks the message.
    pub is_missing: bool,
}

impl MessageRef {
    pub(crate) fn of(fault: &Value) -> Option<Self> {
        let name = fault["name"].as_str()?;
        let stem = name.strip_suffix(MISSING_SUFFIX);
        let words: Vec<_> = stem.unwrap_or(name).split('-').collect();
        let [timing, request, channel, position, serial] = words[..] else {
            return None;
        };
        Some(Self {
            timing: MessageTiming::ALL[TIMING_WORDS.iter().position(|word| *word == timing)?],
            request: (request != NO_REQUEST_WORD).then(|| request.parse()).transpose().ok()?,
            channel: u32::from_str_radix(channel, 16).ok()?,
            position: position.parse().ok()?,
            serial: serial.parse().ok()?,
            is_missing: stem.is_some(),
        })
    }

    /// Names the fault, and switches it on or off.
    pub(super) fn write_to(self, fault: &mut Value) {
        let Self { channel, position, serial, .. } = self;
        let timing = TIMING_WORDS[self.timing as usize];
        let request = self.request.map_or(NO_REQUEST_WORD.to_owned(), |id| id.to_string());
        let suffix = if self.is_missing { MISSING_SUFFIX } else { "" };
        fault["name"] =
            format!("{timing}-{request}-{channel:06x}-{position}-{serial}{suffix}").into();
        if self.is_missing {
            fault["enabled"] = false.into();
        } else {
            super::take(fault, "enabled");
        }
    }
}

pub(super) struct TracedRun {
    pub plan: Arc<Plan>,
    pub recording: Arc<Recording>,
}

impl TracedRun {
    /// The reference to the message that arrives at an instant. `drawn_request` is the request that a figure attributes it to.
    pub(super) fn reference(
        &self,
        ends: [u32; 2],
        arrives: Instant,
        drawn_request: Option<u32>,
    ) -> Option<MessageRef> {
        // A stream may deliver the messages of several requests at once.
        let message = self
            .transmissions(Instant::ZERO)
            .filter(|sent| (sent.ends, sent.arrives) == (ends, arrives) && !self.is_lost(sent))
            .min_by_key(|sent| self.request_of(sent) != drawn_request)?;
        [self.request_of(&message).or(drawn_request), None].into_iter().find_map(|request| {
            let channel = self.channel(&message, request)?;
            let position = match request {
                Some(_) => {
                    self.arrivals(request, channel).iter().position(|sent| *sent == message)? as u64
                }
                None => message.sent.0 / MICROSECOND,
            };
            Some(MessageRef {
                timing: MessageTiming::Loss,
                request,
                channel,
                position,
                serial: 0,
                is_missing: false,
            })
        })
    }

    /// True if several nodes send requests, so that the load of one renumbers those of the others.
    pub(super) fn has_several_clients(&self) -> bool {
        self.plan.shape.traits.iter().filter(|traits| traits.sends).count() > 1
    }

    /// The number that a request of `earlier` has in this run.
    pub(super) fn renumbered(&self, earlier: &Self, id: u32) -> Option<u32> {
        let example = Example::of_request((&earlier.plan, &earlier.recording), id)?;
        let found = example.request_in((&self.plan, &self.recording))?;
        let [old_client, client] = [earlier, self].map(|run| {
            let request = run.recording.operations.get(id as usize)?;
            Some(&run.plan.shape.topology.nodes[usize::from(request.client)].name)
        });
        // A name has no room for the original of a substitute, so the number stays while it can.
        if found.at != example.focus.at && client == old_client { Some(id) } else { found.request }
    }

    /// The message that a reference names in this run.
    pub(super) fn message(&self, reference: &MessageRef) -> Option<Message> {
        let arrivals = self.arrivals(reference.request, reference.channel);
        let shift =
            |sent: &&Transit| sent.sent.0.abs_diff(reference.position.saturating_mul(MICROSECOND));
        let found = match reference.request {
            Some(_) => arrivals.get(usize::try_from(reference.position).ok()?)?,
            None => {
                arrivals.iter().min_by_key(shift).filter(|nearest| shift(nearest) <= MAX_SHIFT)?
            }
        };
        Some(Message::new(&self.plan, found.kind.word(), found.ends, (found.sent, found.arrives)))
    }

    /// The messages of a request on a channel that are not lost. Those without a request id count from the time that the request reaches their sender.
    fn arrivals(&self, request: Option<u32>, channel: u32) -> Vec<Transit> {
        let mut messages: Vec<_> = self
            .transmissions(Instant::ZERO)
            .filter(|sent| self.request_of(sent).is_none_or(|id| Some(id) == request))
            .filter(|sent| self.channel(sent, request) == Some(channel))
            .collect();
        let start = match (request, messages.first()) {
            (Some(request), Some(first)) => self.time_reached(request, first.ends),
            _ => Some(Instant::ZERO),
        };
        messages.retain(|sent| {
            (self.request_of(sent).is_some() || start.is_some_and(|start| start <= sent.sent))
                && !self.is_lost(sent)
        });
        messages
    }

    /// When a request reaches `sender`: as an entry of its log, directly, or else with the next message from `receiver`.
    fn time_reached(&self, request: u32, [sender, receiver]: [u32; 2]) -> Option<Instant> {
        let links = &self.plan.shape.topology.links;
        let receipt = |process: u32| {
            let is_receipt = |entry: &&Entry| matches!(entry.what, TraceEvent::Received { link, request: id, .. } if id == request && links[link as usize].to == process);
            Some(self.recording.entries.iter().find(is_receipt)?.at)
        };
        let append = self.recording.observations.iter().find(|seen| {
            seen.process == sender && matches!(seen.what, Observed::Appended { value, .. } if writer_of(value) == Some(request))
        });
        append.map(|seen| seen.at).or_else(|| receipt(sender)).or_else(|| {
            let mut later = self.transmissions(receipt(receiver)?);
            Some(later.find(|sent| sent.ends == [receiver, sender] && !self.is_lost(sent))?.arrives)
        })
    }

    /// `None` if the run lacks the request.
    fn channel(&self, message: &Transit, request: Option<u32>) -> Option<u32> {
        let verb = match request {
            Some(id) => verb_id(self.recording.operations.get(id as usize)?.kind),
            None => "",
        };
        let processes = &self.plan.shape.topology.processes;
        let [from, to] = message.ends.map(|end| processes[end as usize].name.as_str());
        Some(name_checksum(&[from, to, message_kind_id(message.kind), verb]))
    }

    fn transmissions(&self, from: Instant) -> impl Iterator<Item = Transit> {
        let entries = &self.recording.entries;
        let later = &entries[entries.partition_point(|entry| entry.at < from)..];
        later.iter().filter_map(|entry| Transit::departure(&self.plan, &self.recording, entry))
    }

    /// `None` between replicas, whose messages carry no request id.
    fn request_of(&self, message: &Transit) -> Option<u32> {
        self.recording.operations.get(message.request as usize).and(Some(message.request))
    }

    fn is_lost(&self, message: &Transit) -> bool {
        Transit::loss(&self.plan, &self.recording, message.ends, message.arrives).is_some()
    }
}
