//! Parameters of a ledger.

use netsplit_base::luck::Distribution;
use netsplit_base::params::{Money, Share, choices, declare};
use netsplit_base::time::Span;

use crate::scenario::{Queueing, defaults};

declare! {
    /// Takes something for each order that an event tells of, such as money or stock, and gives it back if the order fails. An order is a
    /// client's request; all events that follow from it belong to it.
    pub struct Ledger {
        /// States of an order, which begins in the first.
        states: Vec<String> = Vec::new(), @fixed;
        /// Effects of events on an order.
        transitions: Vec<Transition> = Vec::new(), @fixed;
        /// In place of states and transitions, for the usual order: the topic of the events for which it takes one.
        takes: Option<String> = None, @fixed;
        /// With `takes`: the topic of the events without which the rule `state` takes nothing; none if left out.
        confirms: Option<String> = None, @fixed;
        /// With `takes`: the topics of the events for which it gives back what it took.
        returns: Vec<String> = Vec::new(), @fixed;
        /// How it treats events that come late, early or twice.
        rule: Rule = Rule::Trust;
        /// Share of the orders for which it has nothing to take.
        refuse: Share = Share(0.0), in 0.0..=1.0;
        /// Events with which it tells what it did; none if left out.
        tells: Option<Tells> = None, @fixed;
        /// Time of work for an event.
        work: Distribution = Distribution::Constant(Span::from_millis(5));
        /// Time the disk takes to make changes durable; those that come meanwhile share the next time.
        fsync: Distribution = Distribution::Constant(Span::from_millis(1));
        /// Events that it works on at once.
        concurrency: u32 = 32, in 1.0..=100_000.0;
        /// Events that may wait for a slot; without limit if left out.
        queue: Option<u32> = None, in 0.0..=10_000_000.0;
        /// Order of the queue, and whom it drops.
        queueing: Queueing = defaults();
        /// Zone of its host, written `region/zone`.
        zone: String = "home/a".to_owned(), @fixed;
        /// Price a month.
        price: Money = Money(100.0), in 0.0..=1e6;
    }
}

declare! {
    /// The effect of an event on an order.
    pub struct Transition {
        /// Topic of the event.
        on: String, @fixed;
        /// The guard: the states in which it may happen.
        from: Vec<String>, @fixed;
        /// The state after it, also if there was nothing to take.
        into: String, @fixed;
        /// Its effect.
        does: Effect = Effect::Nothing, @fixed;
    }
}

choices! {
    /// The effect of a transition, beside the change of state.
    pub enum Effect {
        /// Nothing.
        Nothing = "nothing",
        /// It takes one, or refuses.
        Take = "take",
        /// It gives back one that was taken.
        Return = "return",
    }
}

declare! {
    /// Events with which a ledger tells what it did. They are written to its disk together with that, and a relay publishes them.
    pub struct Tells {
        /// The broker that has the topics.
        to: String, @fixed;
        /// Topic for what was taken; nothing is told if left out.
        taken: Option<String> = None, @fixed;
        /// Topic for what was refused; nothing is told if left out.
        refused: Option<String> = None, @fixed;
        /// Topic for what was given back; nothing is told if left out.
        returned: Option<String> = None, @fixed;
        /// Pause before the relay looks for new events, or tries again.
        poll: Span = Span::from_millis(10), in 0.000_1..=3600.0;
    }
}

choices! {
    /// How a ledger treats events that come late, early or twice.
    pub enum Rule {
        /// It ignores guards: each event causes the first transition that is for it.
        Trust = "trust",
        /// The same, but it knows events that come again.
        Deduplicate = "deduplicate",
        /// An event waits in a buffer until all of its order with lower sequence numbers have come, and then until its guard holds
        /// (resequencer). Events are numbered as brokers accept them.
        Sequence = "sequence",
        /// An event whose guard does not hold is dropped (idempotent and guarded).
        State = "state",
        /// It keeps all events of an order, and replays them in their sequence when another comes (event sourcing).
        Replay = "replay",
    }
}
