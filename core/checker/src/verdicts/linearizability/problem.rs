//! The input of the search: one key's operations as a list of calls and returns.
//!
//! Every completed operation must be ordered. Indeterminate operations are optional, and block nothing because they have no return. Indeterminate
//! operations with the same effect form a class, whose members differ only in invocation time. An order that uses any `n` members can use the earliest
//! `n` instead, so the search tracks only a count per class.

use netsplit_base::collections::{SortedMap, SortedSet};

use super::Options;
use super::model::{Effect, State, StateSpace};
use super::value_counts::ValueUse;
use crate::history::{Operation, Timestamp};

/// The sentinel for a missing index.
pub(super) const NO_INDEX: u32 = u32::MAX;

/// The operations of a key, ready to be ordered.
pub(super) struct SearchProblem<'h> {
    pub(super) states: StateSpace<'h>,
    /// Initial state of the key.
    pub(super) initial_state: State,
    /// Operations of known outcome, in the order of their calls.
    pub(super) known_operations: Vec<KnownOperation>,
    /// The calls and returns in time order, starting at index 1. Index 0 is the list's sentinel head.
    pub(super) nodes: Vec<EventNode>,
    /// The indeterminate operations, grouped by effect.
    pub(super) classes: Vec<IndeterminateClass>,
    /// The states that indeterminate compare-and-sets expect.
    pub(super) cas_expected_states: SortedSet<State>,
    /// True if a failed compare-and-set requires a different value, so that even unobserved values matter.
    pub(super) difference_matters: bool,
}

/// An operation of known outcome.
pub(super) struct KnownOperation {
    /// Index among the operations of the key.
    pub(super) index: u32,
    pub(super) effect: Effect,
    pub(super) value_use: ValueUse,
    /// The process's previous operation if it completed exactly at this invocation's timestamp, or else [`NO_INDEX`].
    pub(super) predecessor: u32,
    /// The index of the operation's return node.
    pub(super) return_node: u32,
}

/// A call or a return.
#[derive(Clone, Copy)]
pub(super) struct EventNode {
    /// The operation's index in [`SearchProblem::known_operations`].
    pub(super) known_index: u32,
    pub(super) is_return: bool,
    /// The number of operations called before this node.
    pub(super) calls_before: u32,
}

/// Indeterminate operations with the same effect.
pub(super) struct IndeterminateClass {
    pub(super) effect: Effect,
    pub(super) value_use: ValueUse,
    /// For each operation of the class, the number of nodes before its invocation.
    pub(super) call_positions: Vec<u32>,
    /// The operation that must precede the class, as in [`KnownOperation::predecessor`].
    pub(super) predecessor: u32,
}

/// How the search treats an operation.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum SearchRole {
    /// The operation is included with its recorded outcome.
    Counts,
    /// The operation is treated as indeterminate: it may take effect at any time after its invocation, or never.
    Indeterminate,
    /// The operation is excluded.
    Absent,
}

/// One key's calls and returns in time order, sorted once and shared by all searches.
pub(super) struct Timeline<'h> {
    /// The key's operations, which `events` refers to by index.
    pub(super) operations: &'h [&'h Operation],
    pub(super) events: Vec<TimelineEvent>,
    /// True if a process may have invoked an operation at the timestamp of its previous completion, which the event order cannot show.
    pub(super) has_ties: bool,
}

/// A call or a return.
pub(super) struct TimelineEvent {
    pub(super) operation: u32,
    pub(super) is_return: bool,
}

impl<'h> Timeline<'h> {
    pub(super) fn new(operations: &'h [&'h Operation]) -> Self {
        let mut moments = Vec::with_capacity(operations.len() * 2);
        for (operation, index) in operations.iter().zip(0..) {
            moments.push((operation.invoked, false, index));
            let return_event = operation.known().map(|moment| (moment, true, index));
            moments.extend(return_event);
        }
        // An invocation and a completion at one moment are concurrent, so calls go first.
        moments.sort_unstable();
        let mut simultaneous_groups = moments.chunk_by(|(at, _, _), (next_at, _, _)| at == next_at);
        let has_ties = simultaneous_groups
            .any(|events| events.len() > 1 && has_process_tie(operations, events));
        let event = |(_, is_return, operation)| TimelineEvent { operation, is_return };
        Self { operations, events: moments.into_iter().map(event).collect(), has_ties }
    }
}

/// True if, among these simultaneous events, some process completes one operation and invokes another.
fn has_process_tie(operations: &[&Operation], events: &[(Timestamp, bool, u32)]) -> bool {
    let process = |operation: u32| operations[operation as usize].process;
    let mut return_by_process = SortedMap::new();
    let mut returns = events.iter().filter(|(_, is_return, _)| *is_return);
    let has_two_returns = returns.any(|(.., operation)| {
        let earlier_return = return_by_process.insert(process(*operation), *operation);
        earlier_return.is_some()
    });
    let mut calls = events.iter().filter(|(_, is_return, _)| !is_return);
    has_two_returns
        || calls.any(|(.., operation)| {
            let other = return_by_process.get(&process(*operation));
            other.is_some_and(|other| other != operation)
        })
}

impl<'h> SearchProblem<'h> {
    /// Builds the search input for one key, with each operation in its `role`.
    pub(super) fn new(
        options: &'h Options,
        timeline: &Timeline<'h>,
        role: impl Fn(usize) -> SearchRole,
    ) -> Self {
        let operations = timeline.operations;
        let is_known =
            |index: usize| role(index) == SearchRole::Counts && operations[index].known().is_some();
        let states = build_state_space(options, operations, &role, is_known);
        let effects: Vec<Option<Effect>> = (0..operations.len())
            .map(|index| match role(index) {
                SearchRole::Absent => None,
                _ => states.effect(operations[index], is_known(index)),
            })
            .collect();
        let mut problem = Self {
            initial_state: states.initial_state(),
            states,
            known_operations: Vec::new(),
            nodes: vec![EventNode { known_index: NO_INDEX, is_return: false, calls_before: 0 }],
            classes: Vec::new(),
            cas_expected_states: SortedSet::new(),
            difference_matters: effects
                .iter()
                .any(|effect| matches!(effect, Some(Effect::Mismatch(_)))),
        };
        problem.add_events(timeline, &effects, is_known);
        problem
    }

    fn add_events(
        &mut self,
        timeline: &Timeline<'_>,
        effects: &[Option<Effect>],
        is_known: impl Fn(usize) -> bool,
    ) {
        let operations = timeline.operations;
        let mut known_indices = vec![NO_INDEX; operations.len()];
        let mut last_of_process = SortedMap::new();
        let mut classes = SortedMap::new();
        for event in &timeline.events {
            let index = event.operation as usize;
            let (operation, Some(effect)) = (operations[index], effects[index]) else {
                continue;
            };
            if event.is_return {
                if is_known(index) {
                    self.add_return(known_indices[index]);
                }
                continue;
            }
            let predecessor = tied_predecessor(operations, &last_of_process, operation)
                .map_or(NO_INDEX, |index: u32| known_indices[index as usize]);
            if is_known(index) {
                known_indices[index] = self.add_call(event.operation, effect, predecessor);
                last_of_process.insert(operation.process, event.operation);
            } else if self.difference_matters || !writes_unobserved_value(effect) {
                self.add_indeterminate(effect, predecessor, &mut classes);
            }
        }
    }

    fn add_call(&mut self, operation: u32, effect: Effect, after: u32) -> u32 {
        let known_index = self.known_operations.len() as u32;
        self.nodes.push(EventNode { known_index, is_return: false, calls_before: known_index });
        self.known_operations.push(KnownOperation {
            index: operation,
            effect,
            value_use: self.states.value_use(effect, true),
            predecessor: after,
            return_node: 0,
        });
        known_index
    }

    fn add_return(&mut self, known_index: u32) {
        self.known_operations[known_index as usize].return_node = self.nodes.len() as u32;
        self.nodes.push(EventNode {
            known_index,
            is_return: true,
            calls_before: self.known_operations.len() as u32,
        });
    }

    /// Adds an indeterminate operation. If it must follow another operation, it is not interchangeable and gets a separate class.
    fn add_indeterminate(
        &mut self,
        effect: Effect,
        after: u32,
        classes: &mut SortedMap<Effect, usize>,
    ) {
        let preceding_nodes = self.nodes.len() as u32 - 1;
        let new_class = self.classes.len();
        let class = match after {
            NO_INDEX => *classes.entry(effect).or_insert(new_class),
            _ => new_class,
        };
        if class == new_class {
            if let Effect::Swap(from, _) = effect {
                self.cas_expected_states.insert(from);
            }
            self.classes.push(IndeterminateClass {
                effect,
                value_use: self.states.value_use(effect, false),
                call_positions: Vec::new(),
                predecessor: after,
            });
        }
        self.classes[class].call_positions.push(preceding_nodes);
    }
}

fn build_state_space<'h>(
    options: &'h Options,
    operations: &[&'h Operation],
    role: &impl Fn(usize) -> SearchRole,
    is_known: impl Fn(usize) -> bool,
) -> StateSpace<'h> {
    let completed_operations = operations.iter().enumerate().filter(|(index, _)| is_known(*index));
    let indeterminate_operations = operations
        .iter()
        .enumerate()
        .filter(|(index, _)| role(*index) != SearchRole::Absent && !is_known(*index));
    StateSpace::new(
        options,
        completed_operations.map(|(_, operation)| *operation),
        indeterminate_operations.map(|(_, operation)| *operation),
    )
}

/// The process's previous operation, if it completed exactly at this invocation's timestamp.
///
/// In all other cases, the event list already orders the two operations.
fn tied_predecessor(
    operations: &[&Operation],
    last_of_process: &SortedMap<u32, u32>,
    operation: &Operation,
) -> Option<u32> {
    let last = *last_of_process.get(&operation.process)?;
    (operations[last as usize].known() == Some(operation.invoked)).then_some(last)
}

/// True if an effect writes a value that no operation observes.
///
/// No read or compare-and-set can succeed between such a write and the next. An indeterminate write of this kind can therefore be
/// dropped from any valid order, unless a failed compare-and-set needs the value to change.
fn writes_unobserved_value(effect: Effect) -> bool {
    matches!(effect, Effect::Write(State::UNOBSERVED) | Effect::Swap(_, State::UNOBSERVED))
}
