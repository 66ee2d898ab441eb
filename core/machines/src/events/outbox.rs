//! A transactional outbox: a table of events, each written in the same transaction as the row that it tells of, and a relay that
//! publishes them afterwards.
//!
//! ```text
//! transaction: row + event --> [outbox] -- relay looks --> published -- confirmed --> forgotten
//!                                  ^                           |
//!                                  +------- not confirmed -----+
//! ```
//!
//! The relay publishes in the order of the transactions, one after the other, and forgets an event only when the broker has
//! confirmed it. If it crashes in between, it publishes the event again: at least once, never less.
//!
//! Source: Richardson 2018, "Microservices Patterns", section 3.3.7, "Transactional outbox" and "Polling publisher".

use std::collections::VecDeque;

/// An outbox and its relay. Events are known by the numbers of their transactions.
#[derive(Clone, Debug, Default)]
pub struct Outbox {
    waiting: VecDeque<u32>,
    /// True if the relay is at work, or will look again.
    is_awake: bool,
}

/// Something that happens to an outbox.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum OutboxInput {
    /// A transaction is durable, and its event with it.
    Committed(u32),
    /// The relay looks for events.
    Looks,
    /// The first event was published, or the broker has not said so.
    Published {
        /// True if the broker has confirmed it.
        confirmed: bool,
    },
}

/// Something that an outbox asks for.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum OutboxOutput {
    /// Publish an event.
    Publish(u32),
    /// Remember that an event was published.
    Forget(u32),
    /// Let the relay look again after a while.
    LookLater,
}

impl Outbox {
    /// Events that are still to be published.
    pub fn waiting(&self) -> usize {
        self.waiting.len()
    }

    /// Takes an input, and adds what is to be done.
    pub fn step(&mut self, input: OutboxInput, doing: &mut Vec<OutboxOutput>) {
        match input {
            OutboxInput::Committed(event) => {
                self.waiting.push_back(event);
                if !std::mem::replace(&mut self.is_awake, true) {
                    doing.push(OutboxOutput::LookLater);
                }
            }
            OutboxInput::Looks => self.publish_next(doing),
            OutboxInput::Published { confirmed: true } => {
                let published = self.waiting.pop_front();
                doing.extend(published.map(OutboxOutput::Forget));
                self.publish_next(doing);
            }
            OutboxInput::Published { confirmed: false } => doing.push(OutboxOutput::LookLater),
        }
    }

    fn publish_next(&mut self, doing: &mut Vec<OutboxOutput>) {
        let next = self.waiting.front().copied();
        self.is_awake = next.is_some();
        doing.extend(next.map(OutboxOutput::Publish));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use OutboxInput::{Committed, Looks, Published};
    use OutboxOutput::{Forget, LookLater, Publish};

    fn step(own: &mut Outbox, input: OutboxInput) -> Vec<OutboxOutput> {
        let mut doing = Vec::new();
        own.step(input, &mut doing);
        doing
    }

    #[test]
    fn events_leave_one_by_one_in_the_order_of_their_transactions() {
        let mut own = Outbox::default();
        assert_eq!(step(&mut own, Committed(1)), [LookLater]);
        assert_eq!(step(&mut own, Committed(2)), [], "it will look");
        assert_eq!(step(&mut own, Looks), [Publish(1)]);
        let confirmed = Published { confirmed: true };
        assert_eq!(step(&mut own, confirmed), [Forget(1), Publish(2)]);
        assert_eq!(step(&mut own, confirmed), [Forget(2)]);
        assert_eq!(step(&mut own, Committed(3)), [LookLater], "it sleeps");
    }

    #[test]
    fn what_is_not_confirmed_is_published_again() {
        let mut own = Outbox::default();
        step(&mut own, Committed(1));
        step(&mut own, Looks);
        let silence = Published { confirmed: false };
        assert_eq!(step(&mut own, silence), [LookLater]);
        assert_eq!(step(&mut own, Looks), [Publish(1)]);
        assert_eq!(own.waiting(), 1);
    }
}
