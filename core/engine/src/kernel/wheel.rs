//! A timing wheel for the keys of a large event queue. Insertion takes constant time, whatever the number of pending events.
//!
//! Each bucket covers an equal span of time and is sorted only when its turn comes. Source: Brown 1988, "Calendar queues",
//! Communications of the ACM 31(10).

use netsplit_base::time::{Instant, Span};

use super::queue::EventKey;

/// Number of buckets.
const BUCKET_COUNT: u64 = 8192;

/// The sentinel index that ends a bucket's linked list.
const END_OF_LIST: u32 = u32::MAX;

/// A timing wheel: a ring of unsorted buckets of event keys. It stays empty until [`Self::start`] is called.
#[derive(Clone, Debug)]
pub(super) struct Wheel {
    /// The start of the next bucket; [`Instant::NEVER`] while the wheel is stopped.
    next_bucket_start: Instant,
    /// A bucket spans `2^width_log2` nanoseconds.
    width_log2: u32,
    /// The head of each bucket's linked list, as a slab index.
    heads: Vec<u32>,
    /// The linked list nodes, indexed by slab index. Each holds an event's key and the index of the next event in the bucket.
    links: Vec<(EventKey, u32)>,
    len: usize,
}

impl Wheel {
    pub(super) fn stopped() -> Self {
        Self {
            next_bucket_start: Instant::NEVER,
            width_log2: 0,
            heads: Vec::new(),
            links: Vec::new(),
            len: 0,
        }
    }

    /// Starts an empty wheel for times later than `after`, with buckets of about that `width`.
    pub(super) fn start(&mut self, after: Instant, width: Span) {
        self.width_log2 = width.0.max(1).ilog2();
        self.heads.resize(BUCKET_COUNT as usize, END_OF_LIST);
        self.advance_past(after);
    }

    /// Stops the wheel, and passes each of its keys to `take`.
    pub(super) fn stop(&mut self, mut take: impl FnMut(EventKey)) {
        while self.len > 0 {
            self.drain_next_bucket(&mut take);
        }
        self.next_bucket_start = Instant::NEVER;
    }

    pub(super) fn is_stopped(&self) -> bool {
        self.next_bucket_start == Instant::NEVER
    }

    /// A lower bound on the times of all keys in the wheel.
    #[inline]
    pub(super) fn earliest(&self) -> Instant {
        self.next_bucket_start
    }

    pub(super) fn len(&self) -> usize {
        self.len
    }

    /// Adds a key that is not before [`Self::earliest`]. Returns false if it is beyond the last bucket.
    #[inline]
    pub(super) fn insert(&mut self, key: EventKey) -> bool {
        if (key.at() - self.next_bucket_start).0 >> self.width_log2 >= BUCKET_COUNT {
            return false;
        }
        let slot = key.slot();
        if self.links.len() <= slot as usize {
            self.links.resize(slot as usize + 1, (key, END_OF_LIST));
        }
        let bucket = self.bucket_index(key.at());
        self.links[slot as usize] = (key, std::mem::replace(&mut self.heads[bucket], slot));
        self.len += 1;
        true
    }

    /// Passes the keys of the next bucket to `take`, in no particular order.
    #[inline]
    pub(super) fn drain_next_bucket(&mut self, mut take: impl FnMut(EventKey)) {
        let bucket = self.bucket_index(self.next_bucket_start);
        let mut slot = std::mem::replace(&mut self.heads[bucket], END_OF_LIST);
        while let Some(&(key, next)) = self.links.get(slot as usize) {
            take(key);
            self.len -= 1;
            slot = next;
        }
        self.advance_past(self.next_bucket_start);
    }

    fn bucket_index(&self, at: Instant) -> usize {
        ((at.0 >> self.width_log2) % BUCKET_COUNT) as usize
    }

    fn advance_past(&mut self, at: Instant) {
        self.next_bucket_start = Instant(
            (at.0 >> self.width_log2 << self.width_log2).saturating_add(1 << self.width_log2),
        );
    }
}
