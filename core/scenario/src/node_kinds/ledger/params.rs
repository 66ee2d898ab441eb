//! Parameters of a ledger.

use netsplit_base::params::{Ratio, choices, declare};
use netsplit_base::random::Distribution;
use netsplit_base::time::Span;

use crate::node_kinds::shared::node;

node! {
    /// An event consumer that reserves stock or funds for each order and releases them on failure. An order is a client request
    /// together with all events that it causes.
    pub struct Ledger {
        /// The states that an order can be in. Every order starts in the first state of the list.
        states: Vec<String> = Vec::new(), @fixed;
        /// The state transitions of an order, each triggered by an event.
        transitions: Vec<Transition> = Vec::new(), @fixed;
        /// The topic whose events make the ledger reserve stock or funds. Setting `reserve_on` defines a simple state machine for orders, so `states` and `transitions` are not needed.
        takes: Option<String> = None, @fixed;
        /// A topic that confirms orders, such as payment approvals. The ledger reserves stock or funds only after it has received both the order's event (`reserve_on`) and its confirmation. The ledger waits for the confirmation event only in state machine mode (`rule: state`).
        confirms: Option<String> = None, @fixed;
        /// The topics whose events make the ledger release an order's reserved stock or funds.
        returns: Vec<String> = Vec::new(), @fixed;
        /// How the ledger handles events that arrive twice or out of order.
        rule: Rule = Rule::Trust;
        /// Percentage of orders that the ledger rejects, for example because an item is out of stock.
        refuse: Ratio = Ratio(0.0), in 0.0..=1.0;
        /// The events that the ledger publishes when it makes a reservation, releases one or rejects an order. By default, the ledger
        /// publishes no events.
        tells: Option<LedgerEvents> = None, @fixed;
        /// Time that the ledger takes to process one event.
        work: Distribution = Distribution::Constant(Span::from_millis(5));
        /// Time to flush the ledger's changes to disk (fsync). Changes that arrive during one fsync are flushed together by the next
        /// fsync (group commit).
        fsync: Distribution = Distribution::Constant(Span::from_millis(1));
    }
    shared {
        threads: 32;
        connections;
        zone;
        price: 100.0;
    }
}

declare! {
    /// A state transition that an event triggers.
    pub struct Transition {
        /// The topic whose events trigger this state transition.
        on: String, @fixed;
        /// The order states from which this transition is allowed.
        from: Vec<String>, @fixed;
        /// The state that the order enters after this transition. The order enters the `into` state even if the ledger refuses to reserve stock or funds for the order.
        into: String, @fixed;
        /// Whether this state transition reserves stock or funds, releases them, or does neither.
        does: Effect = Effect::Nothing, @fixed;
    }
}

choices! {
    /// The side effect of a transition.
    pub enum Effect {
        /// No side effect.
        Nothing = "nothing",
        /// The transition reserves one unit of stock or funds, unless the ledger rejects the order.
        Take = "take",
        /// The transition releases one reserved unit of stock or funds.
        Return = "return",
    }
}

declare! {
    /// Events that a ledger publishes through a transactional outbox.
    pub struct LedgerEvents {
        /// The broker to which the ledger publishes its events.
        to: String, @fixed;
        /// Topic to which the ledger publishes an event for each reservation. By default, the ledger does not publish reservations.
        taken: Option<String> = None, @fixed;
        /// Topic to which the ledger publishes an event for each rejected order. By default, the ledger does not publish rejections.
        refused: Option<String> = None, @fixed;
        /// Topic to which the ledger publishes an event for each released reservation. By default, the ledger does not publish
        /// releases.
        returned: Option<String> = None, @fixed;
        /// How often the ledger's outbox relay polls for unpublished events and retries failed publishes.
        poll: Span = Span::from_millis(10), in 0.000_1..=3600.0;
    }
}

choices! {
    /// How a ledger handles late, early and duplicate events.
    pub enum Rule {
        /// The ledger applies every event as it arrives, even a duplicate or an out-of-order event. Each event triggers the first
        /// transition listed for its topic, whatever state the order is in.
        Trust = "trust",
        /// The ledger discards duplicate events, but still applies events that arrive out of order.
        Deduplicate = "deduplicate",
        /// Resequencer: the ledger buffers an out-of-sequence event until all earlier events for the same customer order have arrived. The resequencer also buffers an event until the order's current state allows the transition that the event triggers. The resequencer sorts events by sequence numbers that the brokers assign.
        Sequence = "sequence",
        /// State machine: the ledger discards an event if the order's current state does not allow that event's transition.
        State = "state",
        /// Event sourcing: the ledger stores all events of an order, and replays them in sequence whenever a new event arrives.
        Replay = "replay",
    }
}
