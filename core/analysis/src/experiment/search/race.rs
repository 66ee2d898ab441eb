//! Runs in a fixed order, whose answers come in any.

use std::collections::BTreeMap;

use crate::experiment::{TrialNumber, TrialResult};

/// Hands out places, and takes their answers in the order of the places.
#[derive(Default, Debug)]
pub(super) struct Race {
    round: u32,
    given: u32,
    taken: u32,
    early: BTreeMap<u32, TrialResult>,
}

impl Race {
    /// Begins anew: answers to what was handed out before no longer count.
    pub(super) fn restart(&mut self) {
        *self = Self {
            round: self.round + 1,
            ..Self::default()
        };
    }

    /// The next place, if there is one below the end.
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

    /// Keeps an answer until its turn comes.
    pub(super) fn keep(&mut self, number: TrialNumber, answer: TrialResult) {
        if number.round == self.round && number.place < self.given {
            self.early.insert(number.place, answer);
        }
    }

    /// The next answer in the order of the places, if it is there.
    pub(super) fn take(&mut self) -> Option<(u32, TrialResult)> {
        let place = self.taken;
        let answer = self.early.remove(&place)?;
        self.taken += 1;
        Some((place, answer))
    }
}
