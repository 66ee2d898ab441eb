//! A participant's log kept in a remote store, with any replication mode.
//!
//! ```text
//! records --> write key 7 --> acknowledged --> vote or reply        replaces a disk sync
//! restart --> read every key --> replay the returned segments       no commands meanwhile
//! ```
//!
//! Records that are written together form a segment, which is stored under its own key. Each key only ever gets one value, so retried or late writes
//! are harmless. The record contents stay in the participant's [`Disk`], and are replayed only if the store returns their key. A segment that was not
//! acknowledged before a crash is never read, because no reply depended on it.

use std::ops::Range;

use netsplit_base::collections::SortedMap;
use netsplit_base::time::Span;

use crate::driver::{OutboundCall, Runtime, TimerKey};
use crate::kernel::Disk;
use crate::payload::Payload;
use crate::vocabulary::{Outcome, Verb, written_by};

/// The id of the timer that retries a failed call to the store.
pub const AGAIN: u32 = 2;

/// Calls to the store have ids above this value. The participant's other calls have lower ids.
const STORE_CALL_ID_BASE: u32 = 1 << 31;

/// Maximum number of concurrent segment reads.
const MAX_CONCURRENT_READS: usize = 16;

/// A participant's log that is kept in a remote store, with the in-flight calls that write and read it.
#[derive(Clone, Default)]
#[non_exhaustive]
pub struct StoredLog {
    route: u16,
    /// The acknowledged segments, in key order.
    segments: Vec<Segment>,
    /// The records of the segment that is being written.
    records_in_flight: Range<usize>,
    /// Indices of the segments that have not been requested yet.
    unread_segments: Range<usize>,
    /// The calls that are in flight or awaiting a retry, by call id.
    calls: SortedMap<u32, OutboundCall>,
    /// Number of calls so far, across restarts.
    call_count: u32,
}

/// Records that were written together.
#[derive(Clone)]
struct Segment {
    key: u32,
    records: Range<usize>,
    is_lost: bool,
}

/// The operation that a response from the store has completed.
#[derive(PartialEq, Eq)]
#[non_exhaustive]
pub enum Completed {
    /// The store has acknowledged a log segment (a batch of records), which is now durable.
    Write,
    /// Recovery has read all log segments from the store.
    Reading,
}

impl StoredLog {
    /// Creates an empty log in the store that is called on this route (caller-to-callee edge).
    pub fn new(route: u16) -> Self {
        Self { route, ..Self::default() }
    }

    /// Writes the unsynced records of `disk` to the store as one segment, on behalf of the client request `request`.
    pub fn write<R, W>(&mut self, disk: &Disk<R, W>, request: u32, run: &mut dyn Runtime) {
        self.records_in_flight = disk.durable().len()..disk.records() as usize;
        self.call_store(Verb::Write, self.call_count, written_by(request), run);
    }

    /// Starts reading the log back from the remote store, for recovery. Returns false if there is nothing to read.
    pub fn read(&mut self, run: &mut dyn Runtime) -> bool {
        self.unread_segments = 0..self.segments.len();
        for _ in 0..MAX_CONCURRENT_READS {
            self.read_next(run);
        }
        !self.calls.is_empty()
    }

    fn read_next(&mut self, run: &mut dyn Runtime) {
        if let Some(index) = self.unread_segments.next() {
            self.call_store(Verb::Read, self.segments[index].key, 0, run);
        }
    }

    fn call_store(&mut self, verb: Verb, key: u32, value: u32, run: &mut dyn Runtime) {
        self.call_count += 1;
        let store_call = OutboundCall {
            number: STORE_CALL_ID_BASE + self.call_count,
            route: self.route,
            task: None,
            writer: None,
            verb,
            key,
            value,
        };
        self.calls.insert(store_call.number, store_call);
        run.call(&store_call, Some(Payload::Value(value)));
    }

    /// Handles the result of the store call with the id `number`. Returns the log write or recovery read that the result completes, if any.
    ///
    /// A failed call is retried after the delay `pause`, without limit, because the participant cannot proceed without its log.
    pub fn called(
        &mut self,
        number: u32,
        (outcome, value): (Outcome, u32),
        pause: Span,
        run: &mut dyn Runtime,
    ) -> Option<Completed> {
        if outcome != Outcome::Success {
            let timer = AGAIN;
            let setting = number;
            run.wake_after(pause, TimerKey { timer, setting });
            return None;
        }
        let OutboundCall { verb, key, .. } = self.calls.remove(&number)?;
        if verb.mutates() {
            self.segments.push(Segment {
                key,
                records: self.records_in_flight.clone(),
                is_lost: false,
            });
            return Some(Completed::Write);
        }
        let index = self.segments.partition_point(|segment| segment.key < key);
        self.segments[index].is_lost = value == 0;
        self.read_next(run);
        self.calls.is_empty().then_some(Completed::Reading)
    }

    /// Retries the failed store call with the id `number`. Call it when the retry timer expires.
    pub fn call_again(&mut self, number: u32, run: &mut dyn Runtime) {
        if let Some(failed_call) = self.calls.remove(&number) {
            self.call_store(failed_call.verb, failed_call.key, failed_call.value, run);
        }
    }

    /// After a recovery read, splits the acknowledged records of `log` into `(returned by the store, lost by the store)`.
    pub fn returned<R: Copy>(&mut self, log: &[R]) -> (Vec<R>, Vec<R>) {
        let mut kept_records = Vec::new();
        let mut lost_records = Vec::new();
        for segment in &self.segments {
            let destination = if segment.is_lost { &mut lost_records } else { &mut kept_records };
            destination.extend(&log[segment.records.clone()]);
        }
        self.segments.retain(|segment| !segment.is_lost);
        (kept_records, lost_records)
    }

    /// Forgets the calls in flight, after a crash.
    pub fn crash(&mut self) {
        self.calls.clear();
    }
}
