//! The input of the search: one key's operations as a list of calls and returns.
//!
//! Every completed operation must be ordered. Indeterminate operations are optional, and block nothing because they have no return. Those
//! with the same effect form a class, and differ only in invocation time: an order that uses any `n` of a class can use the first `n`
//! instead. The search therefore tracks only a count per class.

use netsplit_base::internal::{SortedMap, SortedSet};

use super::Options;
use super::model::{Effect, State, States};
use super::value_counts::ValueUse;
use crate::history::{Moment, Operation};

/// The sentinel for a missing index.
pub(super) const NONE: u32 = u32::MAX;

/// The operations of a key, ready to be ordered.
pub(super) struct Problem<'h> {
    pub(super) states: States<'h>,
    /// Initial state of the key.
    pub(super) initial: State,
    /// Operations of known outcome, in the order of their calls.
    pub(super) known: Vec<Known>,
    /// Calls and returns in the order in which they happened, from 1; 0 is the head of the list.
    pub(super) nodes: Vec<Node>,
    /// The indeterminate operations, grouped by effect.
    pub(super) classes: Vec<Class>,
    /// The states that indeterminate compare-and-sets expect.
    pub(super) chains: SortedSet<State>,
    /// True if a failed compare-and-set requires a different value, so that even unobserved values matter.
    pub(super) difference_matters: bool,
}

/// An operation of known outcome.
pub(super) struct Known {
    /// Index among the operations of the key.
    pub(super) operation: u32,
    pub(super) effect: Effect,
    pub(super) value_use: ValueUse,
    /// The process's previous operation if it completed exactly at this invocation's timestamp, or else [`NONE`].
    pub(super) after: u32,
    /// The index of the operation's return node.
    pub(super) returns: u32,
}

/// A call or a return.
#[derive(Clone, Copy)]
pub(super) struct Node {
    /// Index in `known`.
    pub(super) known: u32,
    pub(super) is_return: bool,
    /// The number of operations called before this node.
    pub(super) called: u32,
}

/// Indeterminate operations with the same effect.
pub(super) struct Class {
    pub(super) effect: Effect,
    pub(super) value_use: ValueUse,
    /// For each operation of the class, the number of nodes before its invocation.
    pub(super) before: Vec<u32>,
    /// The operation that must precede the class, as in [`Known::after`].
    pub(super) after: u32,
}

/// Role of an operation in a problem.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Role {
    /// Included with its recorded outcome.
    Counts,
    /// Treated as indeterminate: it may take effect at any time after its invocation, or never.
    Indeterminate,
    /// Excluded.
    Absent,
}

/// One key's calls and returns in time order, sorted once and shared by all searches.
pub(super) struct Timeline<'h> {
    /// The operations.
    pub(super) operations: &'h [&'h Operation],
    pub(super) events: Vec<Boundary>,
    /// True if a process may have invoked an operation at the timestamp of its previous completion, which the event order cannot show.
    pub(super) has_ties: bool,
}

/// A call or a return.
pub(super) struct Boundary {
    pub(super) operation: u32,
    pub(super) is_return: bool,
}

impl<'h> Timeline<'h> {
    pub(super) fn new(operations: &'h [&'h Operation]) -> Self {
        let mut moments = Vec::with_capacity(operations.len() * 2);
        for (operation, index) in operations.iter().zip(0..) {
            moments.push((operation.invoked, false, index));
            let returned = operation.known().map(|moment| (moment, true, index));
            moments.extend(returned);
        }
        // An invocation and a completion at one moment are concurrent, so calls go first.
        moments.sort_unstable();
        let mut simultaneous = moments.chunk_by(|(at, _, _), (next_at, _, _)| at == next_at);
        let has_ties = simultaneous.any(|events| events.len() > 1 && ties(operations, events));
        let event = |(_, is_return, operation)| Boundary {
            operation,
            is_return,
        };
        Self {
            operations,
            events: moments.into_iter().map(event).collect(),
            has_ties,
        }
    }
}

/// True if a process has both a return and the call of another operation among the events of one moment.
fn ties(operations: &[&Operation], events: &[(Moment, bool, u32)]) -> bool {
    let process = |operation: u32| operations[operation as usize].process;
    let mut returned = SortedMap::new();
    let mut returns = events.iter().filter(|(_, is_return, _)| *is_return);
    let twice = returns.any(|(.., operation)| {
        let other = returned.insert(process(*operation), *operation);
        other.is_some()
    });
    let mut calls = events.iter().filter(|(_, is_return, _)| !is_return);
    twice
        || calls.any(|(.., operation)| {
            let other = returned.get(&process(*operation));
            other.is_some_and(|other| other != operation)
        })
}

impl<'h> Problem<'h> {
    /// Builds the search input for one key, with each operation in its `role`.
    pub(super) fn new(
        options: &'h Options,
        timeline: &Timeline<'h>,
        role: impl Fn(usize) -> Role,
    ) -> Self {
        let operations = timeline.operations;
        let is_known =
            |index: usize| role(index) == Role::Counts && operations[index].known().is_some();
        let states = states(options, operations, &role, is_known);
        let effects: Vec<Option<Effect>> = (0..operations.len())
            .map(|index| match role(index) {
                Role::Absent => None,
                _ => states.effect(operations[index], is_known(index)),
            })
            .collect();
        let mut problem = Self {
            initial: states.initial(),
            states,
            known: Vec::new(),
            nodes: vec![Node {
                known: NONE,
                is_return: false,
                called: 0,
            }],
            classes: Vec::new(),
            chains: SortedSet::new(),
            difference_matters: effects
                .iter()
                .any(|effect| matches!(effect, Some(Effect::Mismatch(_)))),
        };
        problem.place(timeline, &effects, is_known);
        problem
    }

    fn place(
        &mut self,
        timeline: &Timeline<'_>,
        effects: &[Option<Effect>],
        is_known: impl Fn(usize) -> bool,
    ) {
        let operations = timeline.operations;
        let mut numbers = vec![NONE; operations.len()];
        let mut last_of_process = SortedMap::new();
        let mut classes = SortedMap::new();
        for event in &timeline.events {
            let index = event.operation as usize;
            let (operation, Some(effect)) = (operations[index], effects[index]) else {
                continue;
            };
            if event.is_return {
                if is_known(index) {
                    self.add_return(numbers[index]);
                }
                continue;
            }
            let after = previous(operations, &last_of_process, operation)
                .map_or(NONE, |index: u32| numbers[index as usize]);
            if is_known(index) {
                numbers[index] = self.add_call(event.operation, effect, after);
                last_of_process.insert(operation.process, event.operation);
            } else if self.difference_matters || !writes_unobserved_value(effect) {
                self.add_indeterminate(effect, after, &mut classes);
            }
        }
    }

    fn add_call(&mut self, operation: u32, effect: Effect, after: u32) -> u32 {
        let number = self.known.len() as u32;
        self.nodes.push(Node {
            known: number,
            is_return: false,
            called: number,
        });
        self.known.push(Known {
            operation,
            effect,
            value_use: self.states.value_use(effect, true),
            after,
            returns: 0,
        });
        number
    }

    fn add_return(&mut self, number: u32) {
        self.known[number as usize].returns = self.nodes.len() as u32;
        self.nodes.push(Node {
            known: number,
            is_return: true,
            called: self.known.len() as u32,
        });
    }

    /// Adds an indeterminate operation. If it must follow another operation, it is not interchangeable and gets a separate class.
    fn add_indeterminate(
        &mut self,
        effect: Effect,
        after: u32,
        classes: &mut SortedMap<Effect, usize>,
    ) {
        let before = self.nodes.len() as u32 - 1;
        let next = self.classes.len();
        let class = match after {
            NONE => *classes.entry(effect).or_insert(next),
            _ => next,
        };
        if class == next {
            if let Effect::Swap(from, _) = effect {
                self.chains.insert(from);
            }
            self.classes.push(Class {
                effect,
                value_use: self.states.value_use(effect, false),
                before: Vec::new(),
                after,
            });
        }
        self.classes[class].before.push(before);
    }
}

fn states<'h>(
    options: &'h Options,
    operations: &[&'h Operation],
    role: &impl Fn(usize) -> Role,
    is_known: impl Fn(usize) -> bool,
) -> States<'h> {
    let known = operations
        .iter()
        .enumerate()
        .filter(|(index, _)| is_known(*index));
    let maybe = operations
        .iter()
        .enumerate()
        .filter(|(index, _)| role(*index) != Role::Absent && !is_known(*index));
    States::new(
        options,
        known.map(|(_, operation)| *operation),
        maybe.map(|(_, operation)| *operation),
    )
}

/// The process's previous operation, if it completed exactly at this invocation's timestamp.
///
/// In all other cases the event list already orders the two.
fn previous(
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
    matches!(
        effect,
        Effect::Write(State::UNOBSERVED) | Effect::Swap(_, State::UNOBSERVED)
    )
}
