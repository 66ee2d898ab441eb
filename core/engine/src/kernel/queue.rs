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
/// Most events, such as the next arrival or a message in flight, are scheduled for the near future. The earliest events are therefore kept in a sorted
/// list, where popping needs no comparison and inserting needs only a few. The list is bounded, because an insertion shifts its entries; later events
/// wait in a heap. Only sort keys move, never the events themselves.
///
/// While the heap is large, new keys go to a timing wheel instead, whose bucket width follows the density of events.
#[derive(Clone, Debug)]
pub struct Queue<E> {
    /// The sort keys of the earliest events, in descending order, so that the next event is at the end.
    sorted_keys: Vec<EventKey>,
    /// The sort keys of the events that are in neither `sorted_keys` nor `wheel`.
    heap: BinaryHeap<Reverse<EventKey>>,
    wheel: Wheel,
    /// The work wasted by a poorly chosen bucket width: the number of empty buckets visited, plus the keys in overfull buckets.
    wasted_wheel_work: usize,
    /// The slab that stores the events.
    events: Vec<E>,
    /// Free indices in `events`.
    free_slots: Vec<u32>,
    scheduled_count: u64,
}

/// The position of an event in the order of scheduling.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Sequence(u64);

/// The sort key of an event, with its slab index (`slot`).
///
/// The fields, from the highest bit down, are time, class, sequence number and slab index. Sequence numbers are unique, so the slab index never
/// affects the order. Packing the fields into one integer makes comparisons branchless.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) struct EventKey(u128);

/// The width of the slab index in bits, enough for 134 million pending events.
const SLOT_BITS: u32 = 27;

/// The width of the sequence number in bits, enough for 68 billion events (hours of computation) in one run.
const SEQUENCE_BITS: u32 = 63 - SLOT_BITS;

/// Maximum number of sorted keys. With twice as many, insertions cost more than a heap would.
const MAX_SORTED_KEYS: usize = 256;

/// Number of keys that an insertion compares linearly before it switches to binary search.
const LINEAR_SCAN_LIMIT: usize = 8;

/// The heap size at which the queue starts using the timing wheel.
const WHEEL_THRESHOLD: usize = 256;

/// The target number of keys per timing wheel bucket. The bucket width is rounded down, so the average may be lower.
const KEYS_PER_BUCKET: u64 = 8;

/// The timing wheel is rebuilt once its wasted work exceeds the cost of a rebuild by this margin.
const TOLERATED_WASTE: usize = 8192;

impl EventKey {
    #[inline]
    fn new(at: Instant, class: Class, sequence: u64, slot: u32) -> Self {
        assert!(slot >> SLOT_BITS == 0 && sequence >> SEQUENCE_BITS == 0);
        let low_bits = (class as u64) << 63 | sequence << SLOT_BITS | u64::from(slot);
        Self(u128::from(at.0) << 64 | u128::from(low_bits))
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
            sorted_keys: Vec::with_capacity(MAX_SORTED_KEYS),
            heap: BinaryHeap::new(),
            wheel: Wheel::stopped(),
            wasted_wheel_work: 0,
            events: Vec::new(),
            free_slots: Vec::new(),
            scheduled_count: 0,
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
        let key = EventKey::new(at, class, self.scheduled_count, slot);
        self.scheduled_count += 1;
        self.insert(key);
    }

    /// Reserves a position in the order of scheduling, for an event that is queued later.
    #[inline]
    pub(crate) fn reserve_sequence(&mut self) -> Sequence {
        self.scheduled_count += 1;
        Sequence(self.scheduled_count - 1)
    }

    /// Schedules a [`Class::Normal`] event with a sequence number from [`Self::reserve_sequence`], which orders it among simultaneous events.
    pub(crate) fn schedule_reserved(&mut self, at: Instant, sequence: Sequence, event: E) {
        let slot = self.store_event(event);
        self.insert(EventKey::new(at, Class::Normal, sequence.0, slot));
    }

    /// Time of the next event.
    #[inline]
    pub(crate) fn next_at(&self) -> Option<Instant> {
        self.sorted_keys.last().map(|key| key.at())
    }

    /// The next event, with its position in the order of scheduling.
    pub(crate) fn peek(&self) -> Option<(u64, E)> {
        let key = self.sorted_keys.last()?;
        let sequence = (key.0 as u64 >> SLOT_BITS) & ((1 << SEQUENCE_BITS) - 1);
        Some((sequence, self.events[key.slot() as usize]))
    }

    /// The number of sequence numbers assigned so far, including reserved ones.
    pub(crate) fn scheduled_count(&self) -> u64 {
        self.scheduled_count
    }

    /// Takes the next event.
    #[inline]
    pub fn pop(&mut self) -> Option<(Instant, E)> {
        let key = self.sorted_keys.pop()?;
        if self.sorted_keys.is_empty() && self.heap.len() + self.wheel.len() > 0 {
            self.refill();
        }
        debug_assert!(
            self.sorted_keys.last().is_none_or(|next| *next > key),
            "events leave the queue out of order"
        );
        self.free_slots.push(key.slot());
        Some((key.at(), self.events[key.slot() as usize]))
    }

    /// Number of pending events.
    pub fn len(&self) -> usize {
        self.sorted_keys.len() + self.heap.len() + self.wheel.len()
    }

    /// True if no event is pending.
    pub fn is_empty(&self) -> bool {
        self.sorted_keys.is_empty()
    }

    /// Stores an event in the slab and returns its index.
    #[inline]
    fn store_event(&mut self, event: E) -> u32 {
        if let Some(slot) = self.free_slots.pop() {
            self.events[slot as usize] = event;
            return slot;
        }
        self.events.push(event);
        (self.events.len() - 1) as u32
    }

    #[inline]
    fn insert(&mut self, key: EventKey) {
        if self.heap.is_empty()
            && key.at() < self.wheel.earliest()
            && self.sorted_keys.len() < MAX_SORTED_KEYS
        {
            self.insert_in_order(key);
        } else {
            self.insert_into_large_queue(key);
        }
    }

    #[inline(never)]
    fn insert_into_large_queue(&mut self, key: EventKey) {
        if key.at() >= self.wheel.earliest() {
            if !self.wheel.insert(key) {
                self.heap.push(Reverse(key));
            }
            if self.sorted_keys.is_empty() {
                self.refill();
            }
            return;
        }
        if self.sorted_keys.len() == MAX_SORTED_KEYS {
            self.spill_to_heap();
        }
        let belongs_in_heap = self.heap.peek().is_some_and(|Reverse(heap_min)| *heap_min < key);
        if belongs_in_heap {
            return self.heap.push(Reverse(key));
        }
        self.insert_in_order(key);
    }

    /// Inserts a key into the sorted list. It scans the earliest few keys linearly, then falls back to binary search.
    #[inline(never)]
    fn insert_in_order(&mut self, key: EventKey) {
        self.sorted_keys.push(key);
        let cells = Cell::from_mut(&mut self.sorted_keys[..]).as_slice_of_cells();
        for neighbours in cells.windows(2).rev().take(LINEAR_SCAN_LIMIT) {
            let neighbour_key = neighbours[0].get();
            if neighbour_key > key {
                return neighbours[1].set(key);
            }
            neighbours[1].set(neighbour_key);
        }
        let unscanned_len = self.sorted_keys.len().saturating_sub(LINEAR_SCAN_LIMIT + 1);
        let insert_index = self.sorted_keys[..unscanned_len].partition_point(|other| *other > key);
        self.sorted_keys.copy_within(insert_index..unscanned_len, insert_index + 1);
        self.sorted_keys[insert_index] = key;
    }

    /// Moves the later half of the sorted keys to the heap.
    #[cold]
    fn spill_to_heap(&mut self) {
        self.heap.extend(self.sorted_keys.drain(..MAX_SORTED_KEYS / 2).map(Reverse));
    }

    /// Refills the sorted keys from the heap or the wheel. The queue must not be empty.
    #[inline(never)]
    fn refill(&mut self) {
        while !self.wheel.is_stopped() && !self.heap_precedes_wheel() {
            self.take_bucket();
            if !self.sorted_keys.is_empty() {
                return;
            }
        }
        while self.sorted_keys.len() < MAX_SORTED_KEYS / 2 && self.heap_precedes_wheel() {
            self.sorted_keys.extend(self.heap.pop().map(|Reverse(key)| key));
        }
        self.sorted_keys.reverse();
        if let [last, .., first] = self.sorted_keys[..]
            && self.wheel.is_stopped()
            && self.heap.len() >= WHEEL_THRESHOLD
        {
            let mean_gap = (last.at() - first.at()).0 / self.sorted_keys.len() as u64;
            self.wheel.start(last.at(), Span(mean_gap * KEYS_PER_BUCKET));
        }
    }

    /// True if the heap has a key before the wheel's next bucket.
    fn heap_precedes_wheel(&self) -> bool {
        let heap_min = self.heap.peek();
        heap_min.is_some_and(|Reverse(key)| key.at() < self.wheel.earliest())
    }

    /// Moves the timing wheel's next bucket to the sorted list, or to the heap if the bucket is overfull. Stops the wheel if its bucket width wastes
    /// too much work.
    fn take_bucket(&mut self) {
        self.wheel.drain_next_bucket(|key| self.sorted_keys.push(key));
        while self.sorted_keys.len() <= MAX_SORTED_KEYS / 2 && self.heap_precedes_wheel() {
            self.sorted_keys.extend(self.heap.pop().map(|Reverse(key)| key));
        }
        match self.sorted_keys.len() {
            0 => self.wasted_wheel_work += 1,
            count if count > MAX_SORTED_KEYS / 2 => {
                self.wasted_wheel_work += count;
                self.heap.extend(self.sorted_keys.drain(..).map(Reverse));
            }
            _ => return self.sorted_keys.sort_unstable_by_key(|key| Reverse(*key)),
        }
        if self.wasted_wheel_work > TOLERATED_WASTE + self.wheel.len() {
            self.wasted_wheel_work = 0;
            self.wheel.stop(|key| self.heap.push(Reverse(key)));
        }
    }
}

#[cfg(test)]
mod tests {
    use netsplit_base::random::mix64;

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
        for (event_id, (at, class)) in schedule.into_iter().enumerate() {
            queue.schedule(Instant(at), class, event_id);
        }
        let order: Vec<_> =
            std::iter::from_fn(|| queue.pop()).map(|(_, event_id)| event_id).collect();
        assert_eq!(order, [2, 1, 4, 3, 0]);
    }

    #[test]
    fn a_large_queue_pops_in_order() {
        let mut queue = Queue::new();
        let mut rng_state = 1_u64;
        for event_id in 0..10_000_u64 {
            rng_state = rng_state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
            queue.schedule(Instant(rng_state >> 54), Class::Normal, event_id);
        }
        let order: Vec<_> = std::iter::from_fn(|| queue.pop()).collect();
        assert_eq!(order.len(), 10_000);
        assert!(order.is_sorted());
    }

    #[test]
    fn interleaved_pushes_and_pops_stay_in_order() {
        let mut queue = Queue::new();
        let mut rng_state = 1_u64;
        let mut now = Instant::ZERO;
        for event_id in 0..100_000_u64 {
            rng_state = rng_state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
            // Most delays are short and a few are long. The queue grows far beyond the sorted keys, then drains.
            let delay_shift = if rng_state >> 62 == 0 { 40 } else { 50 };
            queue.schedule(now + Span(rng_state >> delay_shift), Class::Normal, event_id);
            let pop_count = if event_id < 50_000 { event_id % 2 } else { 2 };
            for _ in 0..pop_count {
                if let Some((at, _)) = queue.pop() {
                    assert!(at >= now);
                    now = at;
                }
            }
        }
        assert_eq!(queue.len(), 0);
        assert!(queue.events.len() < 30_000, "slots of past events are reused");
    }

    #[test]
    fn the_order_is_that_of_a_heap_while_the_density_changes() {
        let mut queue = Queue::new();
        let mut oracle = BinaryHeap::new();
        let mut now = Instant::ZERO;
        let mut rebuilds = 0;
        let mut event_id = 0_u64;
        // Each phase is `(log2 of the maximum delay, pending events)`. The phases cover dense, sparse and simultaneous events, and a draining queue.
        let phases = [(20, 3000), (36, 600), (8, 5000), (0, 900), (24, 2000), (24, 0), (30, 700)];
        for (delay_bits, pending_count) in phases {
            for _ in 0..20_000 {
                while oracle.len() <= pending_count {
                    let at = now + Span(mix64(event_id) % (1 << delay_bits));
                    let class =
                        if event_id.is_multiple_of(97) { Class::Fault } else { Class::Normal };
                    queue.schedule(at, class, event_id);
                    oracle.push(Reverse((at, class, event_id)));
                    event_id += 1;
                }
                let wasted_before = queue.wasted_wheel_work;
                let Reverse((at, _, expected)) = oracle.pop().unwrap();
                assert_eq!(queue.next_at(), Some(at));
                assert_eq!(queue.pop(), Some((at, expected)));
                assert_eq!(queue.len(), oracle.len());
                rebuilds += usize::from(queue.wasted_wheel_work < wasted_before);
                now = at;
            }
        }
        assert!(rebuilds > 1, "the wheel was rebuilt {rebuilds} times");
    }

    #[test]
    fn a_reserved_position_decides_among_simultaneous_events() {
        let mut queue = Queue::new();
        let reserved_sequence = queue.reserve_sequence();
        queue.schedule(Instant(5), Class::Normal, "second");
        queue.schedule_reserved(Instant(5), reserved_sequence, "first");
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
