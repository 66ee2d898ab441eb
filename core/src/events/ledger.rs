//! Reservations by events: each order is a small state machine, whose transitions take something for it or give that back.
//!
//! ```text
//!      order created: take           payment processed
//! NEW ---------------------> CREATED -----------------> PAID
//!                               +---------------------> FAILED
//!                                payment failed: return
//! ```
//!
//! A ledger that simply obeys each event takes for an order whose failure came first, and keeps it. The rules that avoid this are
//! those of the literature: to wait for what is missing in the sequence (Hohpe and Woolf 2003, "Enterprise Integration Patterns",
//! "Resequencer"), to know repetitions ("Idempotent Receiver"), to act by the state of the order, or to keep all events and replay
//! them in their sequence (Fowler 2005, "Event Sourcing", "Retroactive events").

use std::collections::BTreeMap;

/// Meaning of an event for a ledger: the place of its kind in the sequence of the events of an order.
pub type Meaning = u8;

/// What a transition does beside changing the state.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Effect {
    /// One is taken, if there is one.
    Take,
    /// One is given back, if one was taken.
    Return,
}

/// A transition of an order. States are numbers below 32, and an order begins in state 0.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Transition {
    /// The events that cause it.
    pub on: Meaning,
    /// The guard: a bit for each state in which it may happen.
    pub from: u32,
    /// The state after it.
    pub into: u8,
    /// Its effect, if it has one.
    pub does: Option<Effect>,
}

/// How a ledger treats events that come late, early or twice.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Rule {
    /// It ignores guards: each event causes the first transition that is for it.
    Trust,
    /// The same, but an event that it knows changes nothing.
    Deduplicate,
    /// An event whose guard does not hold waits until it does.
    Sequence,
    /// An event whose guard does not hold is dropped.
    State,
    /// It keeps all events of an order, and replays them in their sequence when another comes.
    Replay,
}

/// A change of an order.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Change {
    /// One was taken.
    Taken,
    /// Nothing was taken: there is none.
    Refused,
    /// One was given back.
    Returned,
    /// It is in this state from now on.
    Entered(u8),
}

/// Stock taken for each order.
#[derive(Clone, Debug, Default)]
pub struct Ledger {
    orders: BTreeMap<u32, Order>,
}

/// An order, as a ledger knows it.
#[derive(Clone, Debug, Default)]
struct Order {
    state: u8,
    taken: u32,
    is_refused: bool,
    /// Events that it has heard of.
    heard: Vec<(Meaning, u32)>,
    /// Those of them that wait for their guard.
    waiting: Vec<Meaning>,
}

impl Ledger {
    /// Number of pieces taken in all.
    pub fn taken(&self) -> u64 {
        let orders = self.orders.values();
        orders.map(|order| u64::from(order.taken)).sum()
    }

    /// An event comes for an order. `willing`: there is one to be taken. Returns what changes, in order.
    pub fn hear(
        &mut self,
        order: u32,
        (meaning, event): (Meaning, u32),
        willing: bool,
        rule: Rule,
        transitions: &[Transition],
    ) -> Vec<Change> {
        let own = self.orders.entry(order).or_default();
        let is_known = own.heard.contains(&(meaning, event));
        if is_known && rule != Rule::Trust {
            return Vec::new();
        }
        own.heard.push((meaning, event));
        let next = match rule {
            Rule::Trust | Rule::Deduplicate => transitions.iter().find(|one| one.on == meaning),
            Rule::State => own.allowed(meaning, transitions),
            Rule::Sequence => return own.in_sequence(meaning, willing, transitions),
            Rule::Replay => return own.replay(willing, transitions),
        };
        next.map_or_else(Vec::new, |next| own.pass(*next, willing))
    }
}

impl Order {
    /// The transition for an event whose guard holds, if there is one.
    fn allowed<'a>(&self, meaning: Meaning, all: &'a [Transition]) -> Option<&'a Transition> {
        let holds = |one: &&Transition| one.on == meaning && one.from & 1 << self.state != 0;
        all.iter().find(holds)
    }

    fn pass(&mut self, transition: Transition, willing: bool) -> Vec<Change> {
        self.state = transition.into;
        let mut changes = vec![Change::Entered(self.state)];
        changes.extend(transition.does.and_then(|effect| match effect {
            Effect::Take => Some(self.take(willing)),
            Effect::Return => self.give_back(),
        }));
        changes
    }

    fn take(&mut self, willing: bool) -> Change {
        if willing {
            self.taken += 1;
            Change::Taken
        } else {
            self.is_refused = true;
            Change::Refused
        }
    }

    fn give_back(&mut self) -> Option<Change> {
        self.taken = self.taken.checked_sub(1)?;
        Some(Change::Returned)
    }

    /// An event joins those that wait. Each transition may be the one that an earlier event has waited for.
    fn in_sequence(&mut self, meaning: Meaning, willing: bool, all: &[Transition]) -> Vec<Change> {
        self.waiting.push(meaning);
        let mut changes = Vec::new();
        while let Some((place, next)) = self.due(all) {
            self.waiting.remove(place);
            changes.extend(self.pass(next, willing));
        }
        changes
    }

    /// The place of the first event that need wait no longer, and its transition.
    fn due(&self, all: &[Transition]) -> Option<(usize, Transition)> {
        let mut waiting = self.waiting.iter().enumerate();
        waiting.find_map(|(place, meaning)| Some((place, *self.allowed(*meaning, all)?)))
    }

    /// Begins anew with all events in their sequence. Only the difference is a change.
    fn replay(&mut self, willing: bool, all: &[Transition]) -> Vec<Change> {
        let mut before = std::mem::take(self);
        before.heard.sort_unstable();
        for (meaning, _) in &before.heard {
            self.in_sequence(*meaning, willing, all);
        }
        self.heard = before.heard;
        let counts = [
            (
                Change::Entered(self.state),
                u32::from(self.state != before.state),
            ),
            (Change::Taken, self.taken.saturating_sub(before.taken)),
            (Change::Returned, before.taken.saturating_sub(self.taken)),
            (
                Change::Refused,
                u32::from(self.is_refused && !before.is_refused),
            ),
        ];
        let repeated = |(change, count)| std::iter::repeat_n(change, count as usize);
        counts.into_iter().flat_map(repeated).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use Change::{Entered, Refused, Returned, Taken};

    const RULES: [Rule; 5] = [
        Rule::Trust,
        Rule::Deduplicate,
        Rule::Sequence,
        Rule::State,
        Rule::Replay,
    ];
    const CREATED: (Meaning, u32) = (0, 1);
    const PAID: (Meaning, u32) = (1, 2);
    const REFUNDED: (Meaning, u32) = (2, 3);

    /// The changes of an order that is created, paid and refunded, whose events come like this; and what is left taken.
    fn changes(rule: Rule, events: &[(Meaning, u32)], willing: bool) -> (Vec<Change>, u64) {
        let effects = [
            (0, Some(Effect::Take)),
            (1, None),
            (2, Some(Effect::Return)),
        ];
        let chain = effects.map(|(on, does)| Transition {
            on,
            from: 1 << on,
            into: on + 1,
            does,
        });
        let mut ledger = Ledger::default();
        let hear = |event: &(Meaning, u32)| ledger.hear(7, *event, willing, rule, &chain);
        let changes = events.iter().flat_map(hear).collect();
        (changes, ledger.taken())
    }

    #[test]
    fn in_their_order_all_rules_agree() {
        for rule in RULES {
            let expected = vec![Entered(1), Taken, Entered(2), Entered(3), Returned];
            let found = changes(rule, &[CREATED, PAID, REFUNDED], true);
            assert_eq!(found, (expected, 0), "{rule:?}");
        }
    }

    #[test]
    fn early_events_are_obeyed_kept_or_dropped() {
        let obeyed = vec![Entered(3), Entered(2), Entered(1), Taken];
        let kept = vec![Entered(1), Taken, Entered(2), Entered(3), Returned];
        for (rule, expected, left) in [
            (Rule::Trust, obeyed.clone(), 1),
            (Rule::Deduplicate, obeyed, 1),
            (Rule::Sequence, kept, 0),
            (Rule::State, vec![Entered(1), Taken], 1),
            (Rule::Replay, vec![Entered(3)], 0),
        ] {
            let found = changes(rule, &[REFUNDED, PAID, CREATED], true);
            assert_eq!(found, (expected, left), "{rule:?}");
        }
    }

    #[test]
    fn an_event_that_comes_twice_takes_twice_only_from_who_trusts() {
        let left = RULES.map(|rule| changes(rule, &[CREATED, CREATED, PAID], true).1);
        assert_eq!(left, [2, 1, 1, 1, 1]);
    }

    #[test]
    fn only_a_guard_stops_an_event_that_was_published_twice() {
        let left = RULES.map(|rule| changes(rule, &[CREATED, (0, 9)], true).1);
        assert_eq!(left, [2, 2, 1, 1, 1]);
    }

    #[test]
    fn a_sequence_waits_for_ever_for_an_event_that_is_lost() {
        let found = changes(Rule::Sequence, &[CREATED, REFUNDED], true);
        assert_eq!(found, (vec![Entered(1), Taken], 1));
    }

    #[test]
    fn who_has_none_refuses_once() {
        for rule in &RULES[1..] {
            let expected = vec![Entered(1), Refused, Entered(2), Entered(3)];
            let found = changes(*rule, &[CREATED, PAID, CREATED, REFUNDED], false);
            assert_eq!(found, (expected, 0), "{rule:?}");
        }
    }
}
