//! Event queue, ordered by time, then class, then order of scheduling.

use std::cell::Cell;
use std::cmp::Reverse;
use std::collections::BinaryHeap;

use netsplit_base::time::{Instant, Span};

use super::wheel::Wheel;

/// The priority class of an event, which orders events scheduled for the same instant.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
#[repr(u8)]
pub enum Class {
    /// Faults and interventions. They run first, so a message that arrives at the instant of a crash finds the process down.
    Fault = 0,
    /// All other events.
    Normal = 1,
}

/// The queue of pending events, ordered by time, then [`Class`], then scheduling order.
///
/// ```text
///            soon: sorted                      later: a heap
///   next <-- [ 3 | 4 | 4 | 7 | ... | 60 ] <--- { 61, 90, 75, ... }
///                  ^ most events go in here
/// ```
///
/// Most events are scheduled to happen soon: the next arrival, a message in flight. So the soonest are kept sorted, where
/// the next one is taken without a comparison and an insertion needs only a few comparisons. The sorted list is bounded, since
/// an insertion shifts its entries; later events wait in a heap. Only sort keys move, never the events themselves.
///
/// While the heap is large, new keys go to a timing wheel instead, whose bucket width follows the density of events.
#[derive(Clone, Debug)]
pub struct Queue<E> {
    /// Keys of the soonest events, the next one last. No other key is below one of these.
    soon: Vec<Key>,
    /// Keys of the other events, unless they are in the wheel.
    later: BinaryHeap<Reverse<Key>>,
    wheel: Wheel,
    /// Work that the wheel's bucket width has wasted: empty buckets, and keys of overfull ones.
    wasted: usize,
    /// The slab that stores the events.
    events: Vec<E>,
    /// Free indices in `events`.
    free: Vec<u32>,
    scheduled: u64,
}

/// The position of an event in the order of scheduling.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Sequence(u64);

/// The sort key of an event, with its slab index (`slot`).
///
/// From the highest bit down: time, class, scheduling order, slab index. The first three are unique, so the index never affects the order.
/// One integer compares without a branch.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) struct Key(u128);

/// Bits of the slab index: room for 134 million pending events.
const SLOT_BITS: u32 = 27;

/// Bits of the order of scheduling: room for 68 billion events in a run, hours of computing.
const SCHEDULED_BITS: u32 = 63 - SLOT_BITS;

/// Maximum number of sorted keys. With twice as many, insertions cost more than a heap would.
const MAX_SORTED: usize = 256;

/// Number of keys that an insertion compares linearly before it switches to binary search.
const LINEAR_SCAN: usize = 8;

/// Size of the heap from which the wheel is used.
const WHEEL_THRESHOLD: usize = 256;

/// The intended number of keys in a bucket of the wheel, at most.
const PER_BUCKET: u64 = 8;

/// Wasted work that is always tolerated. Beyond it, the wheel is rebuilt when that costs no more than was wasted.
const TOLERATED_WASTE: usize = 8192;

impl Key {
    #[inline]
    fn new(at: Instant, class: Class, scheduled: u64, slot: u32) -> Self {
        assert!(slot >> SLOT_BITS == 0 && scheduled >> SCHEDULED_BITS == 0);
        let order = (class as u64) << 63 | scheduled << SLOT_BITS | u64::from(slot);
        Self(u128::from(at.0) << 64 | u128::from(order))
    }

    #[inline]
    pub(super) fn at(self) -> Instant {
        Instant((self.0 >> 64) as u64)
    }

    #[inline]
    pub(super) fn slot(self) -> u32 {
        (self.0 & ((1 << SLOT_BITS) - 1)) as u32
    }
}

impl<E: Copy> Default for Queue<E> {
    fn default() -> Self {
        Self::new()
    }
}

impl<E: Copy> Queue<E> {
    /// Creates an empty queue.
    pub fn new() -> Self {
        Self {
            soon: Vec::with_capacity(MAX_SORTED),
            later: BinaryHeap::new(),
            wheel: Wheel::stopped(),
            wasted: 0,
            events: Vec::new(),
            free: Vec::new(),
            scheduled: 0,
        }
    }

    /// Schedules an event. An event at [`Instant::NEVER`] is dropped.
    ///
    /// It is inlined so that the event is constructed in place.
    #[inline(always)]
    pub fn schedule(&mut self, at: Instant, class: Class, event: E) {
        if at == Instant::NEVER {
            return;
        }
        let slot = self.store_event(event);
        let key = Key::new(at, class, self.scheduled, slot);
        self.scheduled += 1;
        self.insert(key);
    }

    /// Reserves a position in the order of scheduling, for an event that is queued later.
    #[inline]
    pub(crate) fn reserve(&mut self) -> Sequence {
        self.scheduled += 1;
        Sequence(self.scheduled - 1)
    }

    /// Schedules a normal event as if that had been done when its position was reserved.
    pub(crate) fn schedule_reserved(&mut self, at: Instant, sequence: Sequence, event: E) {
        let slot = self.store_event(event);
        self.insert(Key::new(at, Class::Normal, sequence.0, slot));
    }

    /// Time of the next event.
    #[inline]
    pub fn next_at(&self) -> Option<Instant> {
        self.soon.last().map(|key| key.at())
    }

    /// The next event, with its position in the order of scheduling.
    pub(crate) fn peek(&self) -> Option<(u64, E)> {
        let key = self.soon.last()?;
        let sequence = (key.0 as u64 >> SLOT_BITS) & ((1 << SCHEDULED_BITS) - 1);
        Some((sequence, self.events[key.slot() as usize]))
    }

    /// The number of positions that have been assigned.
    pub(crate) fn scheduled(&self) -> u64 {
        self.scheduled
    }

    /// Takes the next event.
    #[inline]
    pub fn pop(&mut self) -> Option<(Instant, E)> {
        let key = self.soon.pop()?;
        if self.soon.is_empty() && self.later.len() + self.wheel.len() > 0 {
            self.refill();
        }
        debug_assert!(
            self.soon.last().is_none_or(|next| *next > key),
            "events leave the queue out of order"
        );
        self.free.push(key.slot());
        Some((key.at(), self.events[key.slot() as usize]))
    }

    /// Number of pending events.
    pub fn len(&self) -> usize {
        self.soon.len() + self.later.len() + self.wheel.len()
    }

    /// True if no event is pending.
    pub fn is_empty(&self) -> bool {
        self.soon.is_empty()
    }

    /// Stores an event in the slab and returns its index.
    #[inline]
    fn store_event(&mut self, event: E) -> u32 {
        if let Some(slot) = self.free.pop() {
            self.events[slot as usize] = event;
            return slot;
        }
        self.events.push(event);
        (self.events.len() - 1) as u32
    }

    #[inline]
    fn insert(&mut self, key: Key) {
        if self.later.is_empty() && key.at() < self.wheel.earliest() && self.soon.len() < MAX_SORTED
        {
            self.insert_in_order(key);
        } else {
            self.insert_into_large_queue(key);
        }
    }

    #[inline(never)]
    fn insert_into_large_queue(&mut self, key: Key) {
        if key.at() >= self.wheel.earliest() {
            if !self.wheel.insert(key) {
                self.later.push(Reverse(key));
            }
            if self.soon.is_empty() {
                self.refill();
            }
            return;
        }
        if self.soon.len() == MAX_SORTED {
            self.spill_to_heap();
        }
        let is_later = self.later.peek().is_some_and(|Reverse(first)| *first < key);
        if is_later {
            return self.later.push(Reverse(key));
        }
        self.insert_in_order(key);
    }

    /// Moves the keys of sooner events up by one: one by one at first, then the rest at once.
    #[inline(never)]
    fn insert_in_order(&mut self, key: Key) {
        self.soon.push(key);
        let cells = Cell::from_mut(&mut self.soon[..]).as_slice_of_cells();
        for neighbours in cells.windows(2).rev().take(LINEAR_SCAN) {
            let sooner = neighbours[0].get();
            if sooner > key {
                return neighbours[1].set(key);
            }
            neighbours[1].set(sooner);
        }
        let reached = self.soon.len().saturating_sub(LINEAR_SCAN + 1);
        let slot = self.soon[..reached].partition_point(|other| *other > key);
        self.soon.copy_within(slot..reached, slot + 1);
        self.soon[slot] = key;
    }

    /// Moves the later half of the sorted keys to the heap.
    #[cold]
    fn spill_to_heap(&mut self) {
        self.later
            .extend(self.soon.drain(..MAX_SORTED / 2).map(Reverse));
    }

    /// Refills the sorted keys from the heap or the wheel. The queue must not be empty.
    #[inline(never)]
    fn refill(&mut self) {
        while !self.wheel.is_stopped() && !self.is_heap_due() {
            self.take_bucket();
            if !self.soon.is_empty() {
                return;
            }
        }
        while self.soon.len() < MAX_SORTED / 2 && self.is_heap_due() {
            self.soon.extend(self.later.pop().map(|Reverse(key)| key));
        }
        self.soon.reverse();
        if let [last, .., first] = self.soon[..]
            && self.wheel.is_stopped()
            && self.later.len() >= WHEEL_THRESHOLD
        {
            let gap = (last.at() - first.at()).0 / self.soon.len() as u64;
            self.wheel.start(last.at(), Span(gap * PER_BUCKET));
        }
    }

    /// True if the heap has a key before the wheel's next bucket.
    fn is_heap_due(&self) -> bool {
        let first = self.later.peek();
        first.is_some_and(|Reverse(key)| key.at() < self.wheel.earliest())
    }

    /// Sorts the next bucket of the wheel, or leaves it to the heap. Stops a wheel whose bucket width no longer fits.
    fn take_bucket(&mut self) {
        self.wheel.drain_next_bucket(|key| self.soon.push(key));
        while self.soon.len() <= MAX_SORTED / 2 && self.is_heap_due() {
            self.soon.extend(self.later.pop().map(|Reverse(key)| key));
        }
        match self.soon.len() {
            0 => self.wasted += 1,
            count if count > MAX_SORTED / 2 => {
                self.wasted += count;
                self.later.extend(self.soon.drain(..).map(Reverse));
            }
            _ => return self.soon.sort_unstable_by_key(|key| Reverse(*key)),
        }
        if self.wasted > TOLERATED_WASTE + self.wheel.len() {
            self.wasted = 0;
            self.wheel.stop(|key| self.later.push(Reverse(key)));
        }
    }
}

#[cfg(test)]
mod tests {
    use netsplit_base::luck::mixed;

    use super::*;

    #[test]
    fn events_come_in_order_of_time_class_and_scheduling() {
        let mut queue = Queue::new();
        let schedule = [
            (3, Class::Normal),
            (1, Class::Normal),
            (1, Class::Fault),
            (2, Class::Normal),
            (1, Class::Normal),
        ];
        for (name, (at, class)) in schedule.into_iter().enumerate() {
            queue.schedule(Instant(at), class, name);
        }
        let order: Vec<_> = std::iter::from_fn(|| queue.pop())
            .map(|(_, name)| name)
            .collect();
        assert_eq!(order, [2, 1, 4, 3, 0]);
    }

    #[test]
    fn a_large_queue_pops_in_order() {
        let mut queue = Queue::new();
        let mut state = 1_u64;
        for name in 0..10_000_u64 {
            state = state
                .wrapping_mul(6_364_136_223_846_793_005)
                .wrapping_add(1);
            queue.schedule(Instant(state >> 54), Class::Normal, name);
        }
        let order: Vec<_> = std::iter::from_fn(|| queue.pop()).collect();
        assert_eq!(order.len(), 10_000);
        assert!(order.is_sorted());
    }

    #[test]
    fn interleaved_pushes_and_pops_stay_in_order() {
        let mut queue = Queue::new();
        let mut state = 1_u64;
        let mut now = Instant::ZERO;
        for name in 0..100_000_u64 {
            state = state
                .wrapping_mul(6_364_136_223_846_793_005)
                .wrapping_add(1);
            // Most delays are short and a few are long. The queue grows far beyond the sorted keys, then drains.
            let reach = if state >> 62 == 0 { 40 } else { 50 };
            queue.schedule(now + Span(state >> reach), Class::Normal, name);
            let takes = if name < 50_000 { name % 2 } else { 2 };
            for _ in 0..takes {
                if let Some((at, _)) = queue.pop() {
                    assert!(at >= now);
                    now = at;
                }
            }
        }
        assert_eq!(queue.len(), 0);
        assert!(
            queue.events.len() < 30_000,
            "slots of past events are reused"
        );
    }

    #[test]
    fn the_order_is_that_of_a_heap_while_the_density_changes() {
        let (mut queue, mut model) = (Queue::new(), BinaryHeap::new());
        let (mut now, mut rebuilds, mut name) = (Instant::ZERO, 0, 0_u64);
        // The bits of a delay, and the number of pending events: dense, sparse, simultaneous, draining.
        let phases = [
            (20, 3000),
            (36, 600),
            (8, 5000),
            (0, 900),
            (24, 2000),
            (24, 0),
            (30, 700),
        ];
        for (bits, pending) in phases {
            for _ in 0..20_000 {
                while model.len() <= pending {
                    let at = now + Span(mixed(name) % (1 << bits));
                    let class = if name % 97 == 0 {
                        Class::Fault
                    } else {
                        Class::Normal
                    };
                    queue.schedule(at, class, name);
                    model.push(Reverse((at, class, name)));
                    name += 1;
                }
                let wasted = queue.wasted;
                let Reverse((at, _, expected)) = model.pop().unwrap();
                assert_eq!(queue.next_at(), Some(at));
                assert_eq!(queue.pop(), Some((at, expected)));
                assert_eq!(queue.len(), model.len());
                rebuilds += usize::from(queue.wasted < wasted);
                now = at;
            }
        }
        assert!(rebuilds > 1, "the wheel was rebuilt {rebuilds} times");
    }

    #[test]
    fn a_reserved_position_decides_among_simultaneous_events() {
        let mut queue = Queue::new();
        let early = queue.reserve();
        queue.schedule(Instant(5), Class::Normal, "second");
        queue.schedule_reserved(Instant(5), early, "first");
        assert_eq!(queue.pop(), Some((Instant(5), "first")));
    }

    #[test]
    fn an_event_scheduled_for_never_does_not_fire() {
        let mut queue = Queue::new();
        queue.schedule(Instant::NEVER, Class::Normal, ());
        assert!(queue.is_empty());
        assert_eq!(queue.pop(), None);
    }
}
