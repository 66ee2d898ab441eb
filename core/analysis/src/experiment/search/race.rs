//! Puts the results of parallel trials back in order.

use netsplit_base::internal::SortedMap;

use crate::experiment::{TrialNumber, TrialResult};

/// A reorder buffer: it numbers trials, and releases their results in that order.
#[derive(Default, Debug)]
pub(super) struct Race {
    round: u32,
    given: u32,
    taken: u32,
    early: SortedMap<u32, TrialResult>,
}

impl Race {
    /// Starts a new round. Results of earlier rounds are ignored.
    pub(super) fn restart(&mut self) {
        *self = Self {
            round: self.round + 1,
            ..Self::default()
        };
    }

    /// Issues the next trial number, if its index is below `end`.
    pub(super) fn give(&mut self, end: u32) -> Option<TrialNumber> {
        let place = self.given;
        (place < end).then(|| {
            self.given += 1;
            TrialNumber {
                round: self.round,
                place,
            }
        })
    }

    /// Buffers a result of the current round.
    pub(super) fn keep(&mut self, number: TrialNumber, answer: TrialResult) {
        if number.round == self.round && number.place < self.given {
            self.early.insert(number.place, answer);
        }
    }

    /// The next result in order, if it has arrived.
    pub(super) fn take(&mut self) -> Option<(u32, TrialResult)> {
        let place = self.taken;
        let answer = self.early.remove(&place)?;
        self.taken += 1;
        Some((place, answer))
    }
}
