//! The transactional outbox.

use std::collections::VecDeque;

/// A transactional outbox, which avoids a dual write: each event commits together with its row, and a relay publishes it afterwards.
///
/// ```text
/// transaction: row + event --> [outbox] -- relay polls --> published -- confirmed --> deleted
///                                  ^                           |
///                                  +------- not confirmed -----+
/// ```
///
/// The relay publishes one event at a time in commit order, and deletes it only after the broker acknowledges it. After a crash in between,
/// it publishes the event again, so delivery is at-least-once. Events are identified by their transaction numbers.
///
/// Source: Richardson 2018, "Microservices Patterns", section 3.3.7, "Transactional outbox" and "Polling publisher".
#[derive(Clone, Debug, Default)]
pub struct Outbox {
    unpublished_events: VecDeque<u32>,
    /// True if a publish is in flight or a poll is scheduled.
    is_awake: bool,
}

/// An input to an [`Outbox`].
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum OutboxInput {
    /// The transaction with this number committed, and its event is now in the outbox table.
    Committed(u32),
    /// The relay's poll timer expires.
    Looks,
    /// The attempt to publish the oldest event ended.
    Published {
        /// True if the broker acknowledged the event.
        confirmed: bool,
    },
}

/// An action that an [`Outbox`] requests.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum OutboxOutput {
    /// Publish the event of the transaction with this number to the broker.
    Publish(u32),
    /// Delete a published event from the outbox table.
    Forget(u32),
    /// Schedule the relay's next poll.
    LookLater,
}

impl Outbox {
    /// Number of unpublished events.
    pub fn waiting(&self) -> usize {
        self.unpublished_events.len()
    }

    /// Handles an input, and appends the outputs to `out`.
    pub fn step(&mut self, input: OutboxInput, out: &mut Vec<OutboxOutput>) {
        match input {
            OutboxInput::Committed(event) => {
                self.unpublished_events.push_back(event);
                if !std::mem::replace(&mut self.is_awake, true) {
                    out.push(OutboxOutput::LookLater);
                }
            }
            OutboxInput::Looks => self.publish_next(out),
            OutboxInput::Published { confirmed: true } => {
                let published_event = self.unpublished_events.pop_front();
                out.extend(published_event.map(OutboxOutput::Forget));
                self.publish_next(out);
            }
            OutboxInput::Published { confirmed: false } => out.push(OutboxOutput::LookLater),
        }
    }

    fn publish_next(&mut self, out: &mut Vec<OutboxOutput>) {
        let next_event = self.unpublished_events.front().copied();
        self.is_awake = next_event.is_some();
        out.extend(next_event.map(OutboxOutput::Publish));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use OutboxInput::{Committed, Looks, Published};
    use OutboxOutput::{Forget, LookLater, Publish};

    fn step(outbox: &mut Outbox, input: OutboxInput) -> Vec<OutboxOutput> {
        let mut out = Vec::new();
        outbox.step(input, &mut out);
        out
    }

    #[test]
    fn events_are_published_serially_in_commit_order() {
        let mut outbox = Outbox::default();
        assert_eq!(step(&mut outbox, Committed(1)), [LookLater]);
        assert_eq!(step(&mut outbox, Committed(2)), [], "it will look");
        assert_eq!(step(&mut outbox, Looks), [Publish(1)]);
        let ack = Published { confirmed: true };
        assert_eq!(step(&mut outbox, ack), [Forget(1), Publish(2)]);
        assert_eq!(step(&mut outbox, ack), [Forget(2)]);
        assert_eq!(step(&mut outbox, Committed(3)), [LookLater], "it sleeps");
    }

    #[test]
    fn an_unacknowledged_event_is_published_again() {
        let mut outbox = Outbox::default();
        step(&mut outbox, Committed(1));
        step(&mut outbox, Looks);
        let missing_ack = Published { confirmed: false };
        assert_eq!(step(&mut outbox, missing_ack), [LookLater]);
        assert_eq!(step(&mut outbox, Looks), [Publish(1)]);
        assert_eq!(outbox.waiting(), 1);
    }
}
