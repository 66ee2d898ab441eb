//! Puts the results of parallel trials back in order.

use netsplit_base::collections::SortedMap;

use crate::experiment::{TrialId, TrialResult};

/// A reorder buffer: it numbers trials, and releases their results in that order.
#[derive(Default, Debug)]
pub(super) struct ReorderBuffer {
    round: u32,
    issued_count: u32,
    released_count: u32,
    buffered_results: SortedMap<u32, TrialResult>,
}

impl ReorderBuffer {
    /// Starts a new round. Results of earlier rounds are ignored.
    pub(super) fn start_round(&mut self) {
        *self = Self { round: self.round + 1, ..Self::default() };
    }

    /// Issues the next trial number, if its index is below `end`.
    pub(super) fn issue_trial_number(&mut self, end: u32) -> Option<TrialId> {
        let trial_index = self.issued_count;
        (trial_index < end).then(|| {
            self.issued_count += 1;
            TrialId { round: self.round, place: trial_index }
        })
    }

    /// Buffers a result of the current round.
    pub(super) fn insert(&mut self, number: TrialId, result: TrialResult) {
        if number.round == self.round && number.place < self.issued_count {
            self.buffered_results.insert(number.place, result);
        }
    }

    /// The next result in order, if it has arrived.
    pub(super) fn pop_in_order(&mut self) -> Option<(u32, TrialResult)> {
        let index = self.released_count;
        let result = self.buffered_results.remove(&index)?;
        self.released_count += 1;
        Some((index, result))
    }
}
