//! Assigns each write an ordinal: its index among its client request's writes to the same store. All retries of a write share one ordinal.

use crate::plan::Plan;
use crate::write_values::{MAX_ORDINAL, can_encode_ordinal, has_idempotency_keys};

/// The sentinel index that ends a request's linked list of writes.
const END_OF_LIST: u32 = u32::MAX;

#[derive(Clone)]
struct Write {
    /// Identifies the execution of a handler step, across retries.
    step: u64,
    /// Index of the request's previous write, to any store.
    previous: u32,
    store: u16,
    ordinal: u8,
}

#[derive(Clone)]
pub(crate) struct WriteOrdinals {
    /// Whether each node has idempotency keys.
    has_keys: Vec<bool>,
    /// The index in `entries` of each request's latest write.
    latest_by_request: Vec<u32>,
    entries: Vec<Write>,
    has_several: bool,
}

impl WriteOrdinals {
    pub(crate) fn new(plan: &Plan) -> Self {
        let nodes = 0..plan.shape.traits.len();
        Self {
            has_keys: nodes.map(|node| has_idempotency_keys(plan, node)).collect(),
            latest_by_request: Vec::new(),
            entries: Vec::new(),
            has_several: false,
        }
    }

    /// Returns the 0-based ordinal of a write, capped at [`MAX_ORDINAL`].
    pub(crate) fn assign_ordinal(&mut self, request: u32, store: u16, step: u64) -> u8 {
        if self.has_keys[usize::from(store)] || !can_encode_ordinal(request) {
            return 0;
        }
        let request = request as usize;
        if request >= self.latest_by_request.len() {
            self.latest_by_request.resize((request + 1).next_multiple_of(256), END_OF_LIST);
        }
        let previous = self.latest_by_request[request];
        let mut cursor = previous;
        let mut ordinal = 0;
        while let Some(write) = self.entries.get(cursor as usize) {
            if (write.store, write.step) == (store, step) {
                return write.ordinal;
            }
            ordinal += u8::from(write.store == store);
            cursor = write.previous;
        }
        if ordinal < MAX_ORDINAL {
            self.latest_by_request[request] = self.entries.len() as u32;
            self.entries.push(Write { step, previous, store, ordinal });
        }
        self.has_several |= ordinal > 0;
        ordinal
    }

    /// True if any request has written to a store twice.
    #[inline]
    pub(crate) fn has_multi_write_request(&self) -> bool {
        self.has_several
    }

    /// The memory in use, in bytes.
    pub(crate) fn memory_bytes(&self) -> u64 {
        self.entries.len() as u64 * 16 + self.latest_by_request.len() as u64 * 4
    }
}
