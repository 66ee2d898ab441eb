//! A sliding-window sum over numbered slots.
//!
//! ```text
//! slot    41    42    43    44
//!       [ +2 ][ +1 ][    ][ +5 ]   total 8; when slot 45 is written, 41 leaves and takes its 2 along
//! ```
//!
//! A slot is one call or one time bucket. Adding and expiring take amortised constant time, and each slot takes constant space.

use std::collections::VecDeque;
use std::ops::{AddAssign, SubAssign};

use netsplit_base::time::{Instant, Span};

/// The slots in the window, oldest first, and their sum.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Recent<T> {
    slots: VecDeque<(u64, T)>,
    total: T,
}

impl<T: Copy + Default + AddAssign + SubAssign> Recent<T> {
    /// Adds `value` to the slot numbered `slot`, which is created if it is newer than every existing slot.
    pub(super) fn add(&mut self, slot: u64, value: T) {
        self.total += value;
        match self.slots.back_mut() {
            // If the clock was set back, add the value to the newest slot, so that slot numbers never decrease.
            Some((newest, sum)) if *newest >= slot => *sum += value,
            Some(_) | None => self.slots.push_back((slot, value)),
        }
    }

    /// Drops every slot numbered below `first_slot`.
    pub(super) fn forget_before(&mut self, first_slot: u64) {
        while let Some((slot, sum)) = self.slots.front().copied()
            && slot < first_slot
        {
            self.total -= sum;
            self.slots.pop_front();
        }
    }

    /// The sum of the slots in the window.
    pub(super) fn total(&self) -> T {
        self.total
    }
}

/// A sum over a sliding time window, which expires one bucket at a time.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct RecentTime<T> {
    slice: Span,
    slices: u64,
    sums: Recent<T>,
}

impl<T: Copy + Default + AddAssign + SubAssign> RecentTime<T> {
    /// A window of `length`, divided into `slices` buckets.
    pub(super) fn new(length: Span, slices: u64) -> Self {
        Self {
            slice: Span((length.0 / slices).max(1)),
            slices,
            sums: Recent::default(),
        }
    }

    pub(super) fn add(&mut self, now: Instant, value: T) {
        self.sums.add(now.0 / self.slice.0, value);
    }

    /// The sum over the window that ends at `now`.
    pub(super) fn total(&mut self, now: Instant) -> T {
        let current_slot = now.0 / self.slice.0;
        self.sums
            .forget_before((current_slot + 1).saturating_sub(self.slices));
        self.sums.total()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_total_is_that_of_the_remembered_slots() {
        let mut recent = Recent::default();
        for (slot, value) in [(1, 10), (1, 5), (2, 1), (4, 7)] {
            recent.add(slot, value);
        }
        assert_eq!(recent.total(), 23);
        recent.forget_before(2);
        assert_eq!(recent.total(), 8);
        recent.forget_before(9);
        assert_eq!(recent, Recent::default());
    }

    #[test]
    fn a_clock_set_back_loses_nothing() {
        let mut recent = Recent::default();
        recent.add(5, 1);
        recent.add(3, 1);
        recent.forget_before(5);
        assert_eq!(recent.total(), 2);
    }
    #[test]
    fn values_of_one_slot_share_one_entry() {
        let mut recent = Recent::default();
        for slot in [5, 5, 5, 3, 6, 6] {
            recent.add(slot, 1);
        }
        assert_eq!(recent.slots, [(5, 4), (6, 2)]);
    }
}
