//! Event-driven reservations.

use netsplit_base::collections::{SortedMap, SortedSet};

/// The numeric event type that triggers a [`Transition`].
pub type EventType = u8;

/// The side effect of a transition.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Effect {
    /// Reserves one unit of stock or funds, if available.
    Take,
    /// Releases one unit of stock or funds, if the order has reserved any.
    Return,
}

/// A transition in a customer order's state machine. States are numbers below 32, and an order starts in state 0.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Transition {
    /// The event type that triggers the transition.
    pub on: EventType,
    /// Bit mask of the states in which the transition is allowed: bit `i` stands for state `i`.
    pub from: u32,
    /// The number of the state that the customer order enters.
    pub into: u8,
    /// The reservation or release that the transition performs, if any.
    pub does: Option<Effect>,
}

/// How a [`Ledger`] handles reordered and duplicate events.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Rule {
    /// No protection: every event triggers the first transition for its type, whatever the order's current state.
    Trust,
    /// An idempotent receiver: ignores duplicate events, but does not protect against reordering.
    Deduplicate,
    /// A resequencer: buffers an event until all earlier events of the same customer order have arrived and the order's state allows it.
    Sequence,
    /// Drops duplicates, and events that have no transition from the order's current state.
    State,
    /// Event sourcing: stores an order's events, and replays them in sequence when one arrives out of order.
    Replay,
}

/// A change to a customer order's state or reservation, returned by [`Ledger::hear`].
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Change {
    /// One unit of stock or funds was reserved.
    Taken,
    /// The reservation failed, because no unit was available.
    Refused,
    /// One reserved unit of stock or funds was released.
    Returned,
    /// The customer order entered the state with this number.
    Entered(u8),
}

/// An event consumer that reserves stock or funds for orders, and releases them on failure.
///
/// ```text
///      order created: take           payment processed
/// NEW ---------------------> CREATED -----------------> PAID
///                               +---------------------> FAILED
///                                payment failed: return
/// ```
///
/// Each order is a small state machine. If its failure event arrives before its creation event, a naive consumer reserves a unit and never
/// releases it. [`Rule`] selects a remedy for reordered or duplicate events.
///
/// Sources: Hohpe and Woolf 2003, "Enterprise Integration Patterns", "Resequencer" and "Idempotent Receiver"; Fowler 2005, "Event
/// Sourcing", "Retroactive events".
#[doc(alias = "reservation")]
#[derive(Clone, Debug, Default)]
pub struct Ledger {
    orders: SortedMap<u32, Order>,
    taken: u64,
    buffered: u64,
}

/// The ledger's state for one order.
#[derive(Clone, Debug, Default)]
struct Order {
    state: u8,
    reserved_units: u32,
    is_refused: bool,
    /// Received events, by sequence number.
    received_events: SortedMap<u32, EventType>,
    /// The highest sequence number received without a gap.
    contiguous_up_to: u32,
    /// Events buffered behind a gap.
    buffered_sequences: SortedSet<u32>,
    /// Events that wait until the order reaches a state in which they are allowed.
    deferred_events: Vec<EventType>,
    /// Number of events processed by the last replay.
    replayed_count: usize,
}

impl Ledger {
    /// Number of units of stock or funds currently reserved, over all customer orders.
    pub fn taken(&self) -> u64 {
        self.taken
    }

    /// Number of out-of-order events buffered until their predecessors arrive.
    pub fn buffered(&self) -> u64 {
        self.buffered
    }

    /// Handles an event for the customer order with ID `order`, and returns the resulting changes, oldest first.
    ///
    /// `event` is `(event type, sequence number)`, with sequence numbers starting at 1. `willing` is true if a unit of stock or funds is
    /// available to reserve.
    pub fn hear(
        &mut self,
        order: u32,
        event: (EventType, u32),
        willing: bool,
        rule: Rule,
        transitions: &[Transition],
    ) -> Vec<Change> {
        let order_state = self.orders.entry(order).or_default();
        self.taken -= u64::from(order_state.reserved_units);
        self.buffered -= order_state.buffered_sequences.len() as u64;
        let mut changes = order_state.handle_event(event, willing, rule, transitions);
        changes.extend(order_state.drain_buffered(willing, transitions));
        self.taken += u64::from(order_state.reserved_units);
        self.buffered += order_state.buffered_sequences.len() as u64;
        changes
    }
}

impl Order {
    fn handle_event(
        &mut self,
        (event_type, sequence): (EventType, u32),
        has_stock: bool,
        rule: Rule,
        transitions: &[Transition],
    ) -> Vec<Change> {
        let is_duplicate = self.received_events.insert(sequence, event_type).is_some();
        if is_duplicate && rule != Rule::Trust {
            return Vec::new();
        }
        let next_transition = match rule {
            Rule::Trust | Rule::Deduplicate => {
                transitions.iter().find(|transition| transition.on == event_type)
            }
            Rule::State => self.allowed_transition(event_type, transitions),
            Rule::Sequence => {
                self.buffered_sequences.insert(sequence);
                None
            }
            Rule::Replay => return self.replay(sequence, has_stock, transitions),
        };
        next_transition
            .map_or_else(Vec::new, |transition| self.apply_transition(*transition, has_stock))
    }

    /// Processes buffered events whose predecessors have all arrived.
    fn drain_buffered(&mut self, has_stock: bool, transitions: &[Transition]) -> Vec<Change> {
        let mut changes = Vec::new();
        while let Some(&event_type) = self.received_events.get(&(self.contiguous_up_to + 1)) {
            self.contiguous_up_to += 1;
            if self.buffered_sequences.remove(&self.contiguous_up_to) {
                changes.extend(self.apply_when_allowed(event_type, has_stock, transitions));
            }
        }
        changes
    }

    /// The first transition for `event_type` that is allowed in the order's current state, if any.
    fn allowed_transition<'a>(
        &self,
        event_type: EventType,
        transitions: &'a [Transition],
    ) -> Option<&'a Transition> {
        let is_allowed = |transition: &&Transition| {
            transition.on == event_type && transition.from & 1 << self.state != 0
        };
        transitions.iter().find(is_allowed)
    }

    fn apply_transition(&mut self, transition: Transition, has_stock: bool) -> Vec<Change> {
        self.state = transition.into;
        let mut changes = vec![Change::Entered(self.state)];
        changes.extend(transition.does.and_then(|effect| match effect {
            Effect::Take => Some(self.reserve_unit(has_stock)),
            Effect::Return => self.release_unit(),
        }));
        changes
    }

    fn reserve_unit(&mut self, has_stock: bool) -> Change {
        if has_stock {
            self.reserved_units += 1;
            Change::Taken
        } else {
            self.is_refused = true;
            Change::Refused
        }
    }

    fn release_unit(&mut self) -> Option<Change> {
        self.reserved_units = self.reserved_units.checked_sub(1)?;
        Some(Change::Returned)
    }

    /// Queues an event, then applies queued events until none is allowed in the order's state.
    fn apply_when_allowed(
        &mut self,
        event_type: EventType,
        has_stock: bool,
        transitions: &[Transition],
    ) -> Vec<Change> {
        self.deferred_events.push(event_type);
        let mut changes = Vec::new();
        while let Some((index, next)) = self.next_allowed_event(transitions) {
            self.deferred_events.remove(index);
            changes.extend(self.apply_transition(next, has_stock));
        }
        changes
    }

    /// The index and transition of the first queued event that is allowed in the order's state.
    fn next_allowed_event(&self, transitions: &[Transition]) -> Option<(usize, Transition)> {
        let mut waiting = self.deferred_events.iter().enumerate();
        waiting.find_map(|(index, event_type)| {
            Some((index, *self.allowed_transition(*event_type, transitions)?))
        })
    }

    /// Replays all events in sequence, and returns the net changes.
    fn replay(
        &mut self,
        sequence: u32,
        has_stock: bool,
        transitions: &[Transition],
    ) -> Vec<Change> {
        let old_state = Self {
            state: self.state,
            reserved_units: self.reserved_units,
            is_refused: self.is_refused,
            ..Self::default()
        };
        let received = std::mem::take(&mut self.received_events);
        // An in-order event continues the previous replay.
        let continues_replay = self.replayed_count + 1 == received.len()
            && received.keys().next_back() == Some(&sequence);
        if !continues_replay {
            *self = Self::default();
        }
        for (_, event_type) in received.range(if continues_replay { sequence } else { 0 }..) {
            self.apply_when_allowed(*event_type, has_stock, transitions);
        }
        (self.replayed_count, self.received_events) = (received.len(), received);
        self.changes_since(&old_state)
    }

    fn changes_since(&self, old_state: &Self) -> Vec<Change> {
        let counts = [
            (Change::Entered(self.state), u32::from(self.state != old_state.state)),
            (Change::Taken, self.reserved_units.saturating_sub(old_state.reserved_units)),
            (Change::Returned, old_state.reserved_units.saturating_sub(self.reserved_units)),
            (Change::Refused, u32::from(self.is_refused && !old_state.is_refused)),
        ];
        let repeat_change = |(change, count)| std::iter::repeat_n(change, count as usize);
        counts.into_iter().flat_map(repeat_change).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use Change::{Entered, Refused, Returned, Taken};

    const RULES: [Rule; 5] =
        [Rule::Trust, Rule::Deduplicate, Rule::Sequence, Rule::State, Rule::Replay];
    const CREATED: (EventType, u32) = (0, 1);
    const PAID: (EventType, u32) = (1, 2);
    const REFUNDED: (EventType, u32) = (2, 3);

    /// Feeds events to an order that is created, paid and refunded. Returns the changes, and the amount still reserved.
    fn feed_events(rule: Rule, events: &[(EventType, u32)], has_stock: bool) -> (Vec<Change>, u64) {
        let effects = [(0, Some(Effect::Take)), (1, None), (2, Some(Effect::Return))];
        let transitions =
            effects.map(|(on, does)| Transition { on, from: 1 << on, into: on + 1, does });
        let mut ledger = Ledger::default();
        let handle_event =
            |event: &(EventType, u32)| ledger.hear(7, *event, has_stock, rule, &transitions);
        let changes = events.iter().flat_map(handle_event).collect();
        (changes, ledger.taken())
    }

    #[test]
    fn all_rules_agree_on_in_order_events() {
        for rule in RULES {
            let expected = vec![Entered(1), Taken, Entered(2), Entered(3), Returned];
            let actual = feed_events(rule, &[CREATED, PAID, REFUNDED], true);
            assert_eq!(actual, (expected, 0), "{rule:?}");
        }
    }

    #[test]
    fn out_of_order_events_are_applied_buffered_or_dropped() {
        let in_arrival_order = vec![Entered(3), Entered(2), Entered(1), Taken];
        let resequenced = vec![Entered(1), Taken, Entered(2), Entered(3), Returned];
        for (rule, expected, reserved_units) in [
            (Rule::Trust, in_arrival_order.clone(), 1),
            (Rule::Deduplicate, in_arrival_order, 1),
            (Rule::Sequence, resequenced, 0),
            (Rule::State, vec![Entered(1), Taken], 1),
            (Rule::Replay, vec![Entered(3)], 0),
        ] {
            let actual = feed_events(rule, &[REFUNDED, PAID, CREATED], true);
            assert_eq!(actual, (expected, reserved_units), "{rule:?}");
        }
    }

    #[test]
    fn only_the_trust_rule_applies_a_redelivered_event_twice() {
        let reserved_units = RULES.map(|rule| feed_events(rule, &[CREATED, CREATED, PAID], true).1);
        assert_eq!(reserved_units, [2, 1, 1, 1, 1]);
    }

    #[test]
    fn only_a_guard_stops_an_event_that_was_published_twice() {
        let reserved_units = RULES.map(|rule| feed_events(rule, &[CREATED, (0, 2)], true).1);
        assert_eq!(reserved_units, [2, 2, 1, 1, 1]);
    }

    #[test]
    fn a_lost_event_stalls_the_resequencer() {
        let actual = feed_events(Rule::Sequence, &[CREATED, REFUNDED], true);
        assert_eq!(actual, (vec![Entered(1), Taken], 1));
    }

    #[test]
    fn a_gap_stalls_even_an_event_whose_guard_holds() {
        let reserved_units = RULES.map(|rule| feed_events(rule, &[(0, 2)], true).1);
        assert_eq!(reserved_units, [1, 1, 0, 1, 1]);
    }

    #[test]
    fn an_unavailable_reservation_is_refused_once() {
        for rule in &RULES[1..] {
            let expected = vec![Entered(1), Refused, Entered(2), Entered(3)];
            let actual = feed_events(*rule, &[CREATED, PAID, CREATED, REFUNDED], false);
            assert_eq!(actual, (expected, 0), "{rule:?}");
        }
    }
}
