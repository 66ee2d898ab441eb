//! Pruning by supply and demand: how many unordered operations write each value, and how many must read it.
//!
//! Overwriting a value that a pending read needs, and that no pending write restores, is a dead end. Detecting this early saves most of
//! the search if values are unique, and changes no verdict. The search may then stop before the completion that exposes a violation, so
//! `shrink` locates that completion.
//!
//! In the key-value model, appends extend earlier strings, so every put counts as a possible source of every string.

use super::model::{State, StateSpace};
use super::problem::{NO_INDEX, SearchProblem};

/// The values that an operation writes and requires, as counter indices (slots). [`NO_INDEX`] means no such value.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct ValueUse {
    /// The value written.
    pub(super) written_slot: u32,
    /// The value required.
    pub(super) required_slot: u32,
}

/// The supply of and demand for each value among the unordered operations.
pub(super) struct ValueCounts<'p> {
    states: &'p StateSpace<'p>,
    supply: Vec<u32>,
    demand: Vec<u32>,
    /// The total demand for all values.
    total_demand: u32,
}

impl<'p> ValueCounts<'p> {
    pub(super) fn new(problem: &'p SearchProblem<'p>) -> Self {
        let slot_count = problem.states.slot_count();
        let mut value_counts = Self {
            states: &problem.states,
            supply: vec![0; slot_count],
            demand: vec![0; slot_count],
            total_demand: 0,
        };
        for operation in &problem.known_operations {
            value_counts.add_pending(operation.value_use);
        }
        for class in &problem.classes {
            for _ in &class.call_positions {
                value_counts.add_pending(class.value_use);
            }
        }
        value_counts
    }

    /// Adds an operation that has not been ordered yet to the counts.
    pub(super) fn add_pending(&mut self, value_use: ValueUse) {
        if value_use.written_slot != NO_INDEX {
            self.supply[value_use.written_slot as usize] += 1;
        }
        if value_use.required_slot != NO_INDEX {
            self.demand[value_use.required_slot as usize] += 1;
            self.total_demand += 1;
        }
    }

    /// Removes an operation that has been ordered.
    pub(super) fn remove_pending(&mut self, value_use: ValueUse) {
        if value_use.written_slot != NO_INDEX {
            self.supply[value_use.written_slot as usize] -= 1;
        }
        if value_use.required_slot != NO_INDEX {
            self.demand[value_use.required_slot as usize] -= 1;
            self.total_demand -= 1;
        }
    }

    /// True if a transition makes a value unreachable that unordered operations still require.
    pub(super) fn loses_needed_value(&self, value_use: ValueUse, from: State, to: State) -> bool {
        if from == to {
            return false;
        }
        let remaining_supply = |slot: u32| {
            let source_slot = self.states.producer_slot(slot);
            self.supply[source_slot as usize] - u32::from(value_use.written_slot == source_slot)
        };
        // Appends can rebuild a string that a put replaced, but only another put can undo an append.
        let can_be_rebuilt = self.states.has_appends() && value_use.written_slot != NO_INDEX;
        let loses_old_value = !can_be_rebuilt
            && self.states.slot_of(from).is_some_and(|slot| {
                let own_demand = u32::from(value_use.required_slot == slot);
                self.demand[slot as usize] > own_demand && remaining_supply(slot) == 0
            });
        let matches_no_prefix = self.states.has_appends() && to == State::UNOBSERVED;
        loses_old_value || matches_no_prefix && self.total_demand > 0 && remaining_supply(0) == 0
    }
}
