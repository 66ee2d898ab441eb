//! Assigns each write an ordinal: its index among its client request's writes to the same store. All retries of a write share one ordinal.

use crate::plan::Plan;
use crate::write_values::{MAX_ORDINAL, has_idempotency_keys, has_ordinals};

/// The sentinel index that ends a request's linked list of writes.
const END_OF_LIST: u32 = u32::MAX;

struct Write {
    /// Identifies the execution of a handler step, across retries.
    step: u64,
    /// Index of the request's previous write, to any store.
    previous: u32,
    store: u16,
    ordinal: u8,
}

pub(crate) struct Writes {
    /// Whether each node has idempotency keys.
    has_keys: Vec<bool>,
    /// The index in `all` of each request's latest write.
    last: Vec<u32>,
    all: Vec<Write>,
    has_several: bool,
}

impl Writes {
    pub(crate) fn new(plan: &Plan) -> Self {
        let nodes = 0..plan.shape.traits.len();
        Self {
            has_keys: nodes.map(|node| has_idempotency_keys(plan, node)).collect(),
            last: Vec::new(),
            all: Vec::new(),
            has_several: false,
        }
    }

    /// Returns the 0-based ordinal of a write, capped at [`MAX_ORDINAL`].
    pub(crate) fn ordinal(&mut self, request: u32, store: u16, step: u64) -> u8 {
        if self.has_keys[usize::from(store)] || !has_ordinals(request) {
            return 0;
        }
        let request = request as usize;
        if request >= self.last.len() {
            self.last
                .resize((request + 1).next_multiple_of(256), END_OF_LIST);
        }
        let previous = self.last[request];
        let (mut cursor, mut ordinal) = (previous, 0);
        while let Some(write) = self.all.get(cursor as usize) {
            if (write.store, write.step) == (store, step) {
                return write.ordinal;
            }
            ordinal += u8::from(write.store == store);
            cursor = write.previous;
        }
        if ordinal < MAX_ORDINAL {
            self.last[request] = self.all.len() as u32;
            self.all.push(Write {
                step,
                previous,
                store,
                ordinal,
            });
        }
        self.has_several |= ordinal > 0;
        ordinal
    }

    /// True if any request has written to a store twice.
    #[inline]
    pub(crate) fn has_later_writes(&self) -> bool {
        self.has_several
    }

    /// The memory in use, in bytes.
    pub(crate) fn memory(&self) -> u64 {
        self.all.len() as u64 * 16 + self.last.len() as u64 * 4
    }
}
