//! Validates the state machine of a ledger's orders, and resolves its names to indices.

use netsplit_base::params::{Issues, Path, join_names, shorten, unknown};
use netsplit_machines::events;

use super::params::{Effect, Ledger, Rule, Transition};
use crate::node_kinds::contract::NodeContext;

/// The maximum number of states. A transition stores its source states in a 32-bit mask.
const MAX_STATES: usize = 32;

/// The maximum number of transitions.
const MAX_TRANSITIONS: usize = 100;

/// The states of the default state machine, which `takes`, `confirms` and `returns` define.
const DEFAULT_STATES: [&str; 5] = ["new", "created", "confirmed", "settled", "cancelled"];

/// A state machine with indexed states and topics, and their names.
pub(super) struct StateMachine<'a> {
    pub(super) state_names: Vec<&'a str>,
    /// The topic of each event type of the state machine.
    pub(super) topics: Vec<&'a str>,
    pub(super) transitions: Vec<events::Transition>,
}

impl<'a> StateMachine<'a> {
    /// Builds the state machine of a ledger whose names have been validated.
    pub(super) fn of(ledger: &'a Ledger) -> Self {
        let mut machine = Self {
            state_names: str_slices(&ledger.states),
            topics: Vec::new(),
            transitions: Vec::new(),
        };
        for transition in &ledger.transitions {
            machine.add_transition(
                &transition.on,
                &str_slices(&transition.from),
                &transition.into,
                transition.does,
            );
        }
        if let Some(reserve_topic) = &ledger.takes {
            machine.add_default_transitions(reserve_topic, ledger);
        }
        machine
    }

    /// Adds the default transitions. The rule `state` discards events without a transition, so it also gets transitions for early events.
    fn add_default_transitions(&mut self, reserve_topic: &'a str, ledger: &'a Ledger) {
        self.state_names = DEFAULT_STATES.to_vec();
        let [new, created, confirmed, settled, cancelled] = DEFAULT_STATES;
        let discards_events = ledger.rule == Rule::State;
        match &ledger.confirms {
            Some(confirm_topic) if discards_events => {
                self.add_transition(reserve_topic, &[new], created, Effect::Nothing);
                self.add_transition(confirm_topic, &[new], confirmed, Effect::Nothing);
                self.add_transition(reserve_topic, &[confirmed], settled, Effect::Take);
                self.add_transition(confirm_topic, &[created], settled, Effect::Take);
            }
            Some(confirm_topic) => {
                self.add_transition(reserve_topic, &[new], created, Effect::Take);
                self.add_transition(confirm_topic, &[created], settled, Effect::Nothing);
            }
            None => self.add_transition(reserve_topic, &[new], created, Effect::Take),
        }
        let source_states =
            if discards_events { &DEFAULT_STATES[..] } else { &DEFAULT_STATES[1..] };
        for release_topic in &ledger.returns {
            self.add_transition(release_topic, source_states, cancelled, Effect::Return);
        }
    }

    fn add_transition(&mut self, topic: &'a str, from: &[&str], into: &str, effect: Effect) {
        if !self.topics.contains(&topic) {
            self.topics.push(topic);
        }
        self.transitions.push(events::Transition {
            on: index_of(&self.topics, topic),
            from: from.iter().fold(0, |mask, state| mask | self.state_bit(state)),
            into: index_of(&self.state_names, into),
            does: match effect {
                Effect::Nothing => None,
                Effect::Take => Some(events::Effect::Take),
                Effect::Return => Some(events::Effect::Return),
            },
        });
    }

    fn state_bit(&self, state: &str) -> u32 {
        1 << index_of(&self.state_names, state)
    }

    /// The reachable states, as a bit mask.
    fn reachable_mask(&self) -> u32 {
        let extend_mask = |mask: u32, transition: &events::Transition| {
            mask | u32::from(transition.from & mask != 0) << transition.into
        };
        // A shortest path visits each state at most once.
        (0..MAX_STATES).fold(1, |mask, _| self.transitions.iter().fold(mask, extend_mask))
    }

    /// Explains why a transition can never fire from `state`; `None` if it can.
    fn dead_transition_reason(&self, index: usize, state: &str, reachable: u32) -> Option<String> {
        let bit = self.state_bit(state);
        let event_type = self.transitions[index].on;
        let state_name = shorten(state);
        let initial_state = shorten(self.state_names[0]);
        if reachable & bit == 0 {
            let names = self.state_names.iter().copied();
            let reachable_names =
                join_names(names.filter(|name| reachable & self.state_bit(name) != 0));
            return Some(format!(
                "expected a reachable state ({reachable_names}), found {state_name}; no sequence of events leads from {initial_state} to {state_name}"
            ));
        }
        let mut earlier_transitions = self.transitions[..index].iter();
        let duplicate_index = earlier_transitions
            .position(|earlier| earlier.on == event_type && earlier.from & bit != 0)?;
        Some(format!(
            "expected one transition per event and state, found a second for state {state_name}; transition {duplicate_index} already handles this event in that state"
        ))
    }
}

fn str_slices(strings: &[String]) -> Vec<&str> {
    strings.iter().map(String::as_str).collect()
}

fn index_of(names: &[&str], name: &str) -> u8 {
    names.iter().take_while(|candidate| **candidate != name).count() as u8
}

/// Reports a name that is not in `valid_names`.
pub(super) fn check_name(
    noun: &str,
    name: &str,
    valid_names: &[&str],
    path: &Path,
    issues: &mut Issues,
) {
    if !valid_names.contains(&name) {
        let problem = unknown(noun, name, valid_names.iter().copied());
        issues.add(path, problem);
    }
}

fn check_length(count: usize, max: usize, path: &Path, issues: &mut Issues) {
    if count == 0 || count > max {
        issues.add(path, format!("expected 1 to {max} items, found {count}"));
    }
}

impl Transition {
    fn check(&self, site: NodeContext<'_>, states: &[&str], path: &Path, issues: &mut Issues) {
        check_name("topic", &self.on, &site.topics(), &path.child("on"), issues);
        check_name("state", &self.into, states, &path.child("into"), issues);
        let path = path.child("from");
        if self.from.is_empty() {
            let problem = "expected at least one state, found an empty list";
            issues.add(&path, problem);
        }
        for state in &self.from {
            check_name("state", state, states, &path, issues);
        }
    }
}

impl Ledger {
    /// Validates the declared states and transitions. Each stage relies on the previous stage.
    pub(super) fn check_states(&self, site: NodeContext<'_>, path: &Path, issues: &mut Issues) {
        let issue_count = issues.0.len();
        self.check_lists(path, issues);
        if issues.0.len() > issue_count {
            return;
        }
        let states = str_slices(&self.states);
        let path = path.child("transitions");
        for (index, transition) in self.transitions.iter().enumerate() {
            transition.check(site, &states, &path.child(&index.to_string()), issues);
        }
        if issues.is_empty() {
            self.check_dead_transitions(&path, issues);
        }
    }

    fn check_lists(&self, path: &Path, issues: &mut Issues) {
        let states = path.child("states");
        let transitions = path.child("transitions");
        check_length(self.states.len(), MAX_STATES, &states, issues);
        check_length(self.transitions.len(), MAX_TRANSITIONS, &transitions, issues);
        for (index, name) in self.states.iter().enumerate().take(MAX_STATES) {
            if self.states[..index].contains(name) {
                let duplicate = shorten(name);
                issues.add(
                    &states,
                    format!("expected each state only once, found {duplicate} twice"),
                );
            }
        }
    }

    fn check_dead_transitions(&self, path: &Path, issues: &mut Issues) {
        let states = StateMachine::of(self);
        let reachable = states.reachable_mask();
        for (index, transition) in self.transitions.iter().enumerate() {
            let dead_reason =
                |state: &String| states.dead_transition_reason(index, state, reachable);
            if let Some(problem) = transition.from.iter().find_map(dead_reason) {
                issues.add(&path.child(&index.to_string()).child("from"), problem);
            }
        }
    }
}
