//! Session reads that wait, with a timeout, for a replica to catch up.
//!
//! ```text
//! read, seen 7     the replica is at 5: it waits     7 arrives: it is answered
//!                                                    timeout: another replica must serve it
//! ```

use std::collections::VecDeque;
use std::ops::RangeInclusive;

use netsplit_base::collections::SortedMap;
use netsplit_base::time::{Instant, Span};

/// Reads `R` that wait for a position `P`, such as a log index.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct WaitingReads<P, R> {
    /// Reads by required position and sequence number.
    reads: SortedMap<(P, u64), R>,
    /// Deadlines in order, including those of reads already served.
    deadlines: VecDeque<(Instant, (P, u64))>,
    /// The next sequence number.
    next_sequence: u64,
}

impl<P, R> Default for WaitingReads<P, R> {
    fn default() -> Self {
        Self { reads: SortedMap::new(), deadlines: VecDeque::new(), next_sequence: 0 }
    }
}

impl<P: Ord + Copy, R> WaitingReads<P, R> {
    /// Queues a read until `deadline`. Returns true if the caller must start a timer.
    pub(super) fn add(&mut self, deadline: Instant, position: P, read: R) -> bool {
        let position = (position, self.next_sequence);
        self.next_sequence += 1;
        self.reads.insert(position, read);
        self.deadlines.push_back((deadline, position));
        self.deadlines.len() == 1
    }

    /// Removes the read with the lowest position in `positions`.
    pub(super) fn take_first_in(&mut self, positions: RangeInclusive<P>) -> Option<R> {
        let positions = (*positions.start(), 0)..=(*positions.end(), u64::MAX);
        let position = *self.reads.range(positions).next()?.0;
        self.reads.remove(&position)
    }

    /// Removes all reads, with their positions.
    pub(super) fn take_all(&mut self) -> impl Iterator<Item = (P, R)> + use<P, R> {
        let reads = std::mem::take(&mut self.reads).into_iter();
        reads.map(|((position, _), read)| (position, read))
    }

    /// Removes the timed-out reads. Also returns the time until the next deadline, if any.
    pub(super) fn take_timed_out(&mut self, now: Instant) -> (Vec<R>, Option<Span>) {
        let mut timed_out = Vec::new();
        while let Some((deadline, position)) = self.deadlines.front().copied() {
            if deadline > now {
                return (timed_out, Some(deadline - now));
            }
            self.deadlines.pop_front();
            timed_out.extend(self.reads.remove(&position));
        }
        (timed_out, None)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_read_is_released_once_at_its_position_or_its_deadline() {
        let mut waiting = WaitingReads::default();
        assert!(waiting.add(Instant(10), 7, 'a'));
        assert!(!waiting.add(Instant(20), 5, 'b'));
        assert!(!waiting.add(Instant(30), 7, 'c'));
        assert_eq!(waiting.take_first_in(0..=4), None);
        assert_eq!(waiting.take_first_in(0..=6), Some('b'));
        assert_eq!(waiting.take_first_in(0..=6), None);
        assert_eq!(waiting.take_timed_out(Instant(9)), (vec![], Some(Span(1))));
        assert_eq!(waiting.take_timed_out(Instant(10)), (vec!['a'], Some(Span(10))));
        assert_eq!(waiting.take_timed_out(Instant(20)), (vec![], Some(Span(10))));
        assert_eq!(waiting.take_all().collect::<Vec<_>>(), [(7, 'c')]);
        assert_eq!(waiting.take_timed_out(Instant(30)), (vec![], None));
    }
}
