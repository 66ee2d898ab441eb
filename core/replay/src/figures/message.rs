//! The identity of a drawn message, which the page uses to label the message, step to it or drop it.

use netsplit_base::time::{Instant, Span};
use netsplit_engine::plan::Plan;
use netsplit_scenario::scenario::fault_sentence::MESSAGE_LOSS;
use serde::{Deserialize, Serialize};

use super::cursor::Focus;
use super::drawing::Drawing;

/// The resolution of the time in a link, in nanoseconds.
const NANOS_PER_MICROSECOND: u64 = 1000;

/// A message of the run.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Message {
    /// The protocol's name for the message, such as `AppendEntries`.
    pub name: String,
    /// The process indices of the sender and the receiver.
    pub ends: [u32; 2],
    /// The labels of the sender and the receiver.
    pub labels: [String; 2],
    /// The send time.
    pub sent: Instant,
    /// The arrival time; equal to `sent` if the message is lost at the sender.
    pub arrives: Instant,
    /// What the network does with the message.
    pub delivery: Delivery,
    /// The request that the message serves, unless the figure cannot tell.
    pub request: Option<Focus>,
    /// A sentence on the message's role in the protocol; may be empty.
    meaning: String,
}

/// How a message travels, which decides what losing it does.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Delivery {
    /// The trace has no such message on the network, so it cannot be lost.
    Untraced,
    /// The message does not arrive in this run.
    Lost,
    /// A lost datagram is gone.
    Datagram,
    /// A stream retransmits a lost message.
    Stream,
    /// A connection between two replicas breaks, and their protocol recovers.
    Replication,
}

impl Message {
    /// A message between two processes, with the times that the trace has for it.
    pub fn new(
        plan: &Plan,
        name: &str,
        ends: [u32; 2],
        (sent, arrives): (Instant, Instant),
    ) -> Self {
        Self {
            name: name.to_owned(),
            ends,
            labels: ends.map(|process| plan.process_label(process).to_owned()),
            sent,
            arrives,
            delivery: Delivery::Untraced,
            request: None,
            meaning: String::new(),
        }
    }

    /// Adds a sentence on what the message achieves if it arrives.
    #[must_use]
    pub(crate) fn meaning(mut self, sentence: impl AsRef<str>) -> Self {
        sentence.as_ref().clone_into(&mut self.meaning);
        self
    }

    /// The instant at which stepping shows the message in flight.
    pub fn stop(&self) -> Instant {
        mid_flight_time(self.ends, self.sent, self.arrives)
    }

    /// Identifies the message among those of a run.
    pub fn key(&self) -> String {
        format!("{}-{}-{}-{}", self.ends[0], self.ends[1], self.sent.0, self.arrives.0)
    }

    /// The message's name, sender and receiver.
    pub fn title(&self) -> String {
        let [from, to] = &self.labels;
        format!("\u{201c}{}\u{201d} from {from} to {to}", self.name)
    }

    /// What happens, in one or two sentences.
    pub fn sentence(&self) -> String {
        let [from, to] = &self.labels;
        let to = if self.ends[0] == self.ends[1] { "itself" } else { to };
        let rest = match self.delivery {
            Delivery::Lost => "It does not arrive.",
            _ => &self.meaning,
        };
        let text = format!("{from} sends \u{201c}{}\u{201d} to {to}. {rest}", self.name);
        text.trim_end().to_owned()
    }

    /// The start and duration of the one-way network partition that loses the message as it arrives.
    pub fn loss(&self) -> (Instant, Span) {
        (Instant(self.arrives.0 / NANOS_PER_MICROSECOND * NANOS_PER_MICROSECOND), MESSAGE_LOSS)
    }
}

/// The middle of a flight, in whole microseconds. An offset keeps the messages of a broadcast apart.
pub(super) fn mid_flight_time([from, to]: [u32; 2], sent: Instant, arrives: Instant) -> Instant {
    let middle = sent.0.midpoint(arrives.0).div_ceil(NANOS_PER_MICROSECOND);
    let offset = u64::from((from + 2 * to) % 31);
    let stop = Instant((middle + offset) * NANOS_PER_MICROSECOND);
    if stop < arrives || sent == arrives { stop } else { Instant(middle * NANOS_PER_MICROSECOND) }
}

impl Drawing {
    /// The messages to step through, then those of the tokens and arrows.
    pub fn all_messages(&self) -> impl Iterator<Item = &Message> {
        let tokens = self.tokens.iter().map(|token| &token.message);
        let arrows = self.arrows.iter().map(|arrow| &arrow.message);
        self.messages.iter().chain(tokens.chain(arrows).flatten())
    }

    /// The message that stepping shows at `cursor`, a time in seconds.
    pub fn current_message(&self, cursor: f64) -> Option<&Message> {
        self.all_messages().find(|message| message.stop() == Instant::from_secs(cursor))
    }

    /// The time of a step in seconds: the stop of the adjacent message, or the last arrival, which shows the outcome.
    pub fn step_time(&self, cursor: f64, forward: bool) -> Option<f64> {
        if let Some(message) = self.adjacent_message(cursor, forward) {
            return Some(message.stop().as_secs());
        }
        let last = self.messages.iter().map(|message| message.arrives.0).max()?;
        let end = Instant(last.next_multiple_of(NANOS_PER_MICROSECOND));
        (forward && Instant::from_secs(cursor) < end).then_some(end.as_secs())
    }

    /// The first message after the cursor, or the last before it.
    pub fn adjacent_message(&self, cursor: f64, forward: bool) -> Option<&Message> {
        let at = Instant::from_secs(cursor);
        self.messages
            .iter()
            .filter(|message| message.stop() != at && (message.stop() > at) == forward)
            .min_by_key(|message| message.stop().0.abs_diff(at.0))
    }
}
