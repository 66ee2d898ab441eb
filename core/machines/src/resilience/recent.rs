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
pub(super) struct SlidingSum<T> {
    slots: VecDeque<(u64, T)>,
    total: T,
}

impl<T: Copy + Default + AddAssign + SubAssign> SlidingSum<T> {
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
    pub(super) fn drop_before(&mut self, first_slot: u64) {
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
pub(super) struct TimeWindowSum<T> {
    bucket_width: Span,
    bucket_count: u64,
    sums: SlidingSum<T>,
}

impl<T: Copy + Default + AddAssign + SubAssign> TimeWindowSum<T> {
    /// A window of `length`, divided into `slices` buckets.
    pub(super) fn new(length: Span, slices: u64) -> Self {
        Self {
            bucket_width: Span((length.0 / slices).max(1)),
            bucket_count: slices,
            sums: SlidingSum::default(),
        }
    }

    pub(super) fn add(&mut self, now: Instant, value: T) {
        self.sums.add(now.0 / self.bucket_width.0, value);
    }

    /// The sum over the window that ends at `now`.
    pub(super) fn total(&mut self, now: Instant) -> T {
        let current_slot = now.0 / self.bucket_width.0;
        self.sums.drop_before((current_slot + 1).saturating_sub(self.bucket_count));
        self.sums.total()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_total_sums_the_slots_in_the_window() {
        let mut recent = SlidingSum::default();
        for (slot, value) in [(1, 10), (1, 5), (2, 1), (4, 7)] {
            recent.add(slot, value);
        }
        assert_eq!(recent.total(), 23);
        recent.drop_before(2);
        assert_eq!(recent.total(), 8);
        recent.drop_before(9);
        assert_eq!(recent, SlidingSum::default());
    }

    #[test]
    fn a_clock_set_back_loses_nothing() {
        let mut recent = SlidingSum::default();
        recent.add(5, 1);
        recent.add(3, 1);
        recent.drop_before(5);
        assert_eq!(recent.total(), 2);
    }
    #[test]
    fn values_of_one_slot_share_one_entry() {
        let mut recent = SlidingSum::default();
        for slot in [5, 5, 5, 3, 6, 6] {
            recent.add(slot, 1);
        }
        assert_eq!(recent.slots, [(5, 4), (6, 2)]);
    }
}
