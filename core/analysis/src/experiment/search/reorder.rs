//! Puts the results of parallel trials back in order.

use netsplit_base::internal::SortedMap;

use crate::experiment::{TrialNumber, TrialResult};

/// A reorder buffer: it numbers trials, and releases their results in that order.
#[derive(Default, Debug)]
pub(super) struct ReorderBuffer {
    round: u32,
    issued: u32,
    released: u32,
    buffered: SortedMap<u32, TrialResult>,
}

impl ReorderBuffer {
    /// Starts a new round. Results of earlier rounds are ignored.
    pub(super) fn restart(&mut self) {
        *self = Self {
            round: self.round + 1,
            ..Self::default()
        };
    }

    /// Issues the next trial number, if its index is below `end`.
    pub(super) fn issue(&mut self, end: u32) -> Option<TrialNumber> {
        let place = self.issued;
        (place < end).then(|| {
            self.issued += 1;
            TrialNumber {
                round: self.round,
                place,
            }
        })
    }

    /// Buffers a result of the current round.
    pub(super) fn insert(&mut self, number: TrialNumber, result: TrialResult) {
        if number.round == self.round && number.place < self.issued {
            self.buffered.insert(number.place, result);
        }
    }

    /// The next result in order, if it has arrived.
    pub(super) fn take(&mut self) -> Option<(u32, TrialResult)> {
        let index = self.released;
        let result = self.buffered.remove(&index)?;
        self.released += 1;
        Some((index, result))
    }
}
