//! The staleness of store reads, in real-time order.
//!
//! ```text
//! write 1   |------|
//! write 2              |------|
//! read                             |--- 1 ---|      stale: 2 was confirmed before it began, and began after 1 was
//! ```

use netsplit_base::collections::SortedMap;
use netsplit_base::sort;
use netsplit_base::time::{Instant, Span};
use netsplit_engine::observer::{Derived, EvaluationContext};
use netsplit_engine::recording::StoreCall;
use netsplit_engine::vocabulary::{Outcome, Verb};
use netsplit_machines::replication::multi_leader::{Data, MultiLeaderSettings};

use super::history;

/// A successful read, compared with the writes acknowledged before it started.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Read {
    /// Start time.
    pub invoked: Instant,
    /// End time.
    pub completed: Instant,
    /// Number of acknowledged writes that are newer than the returned value.
    pub behind: u32,
    /// The time since the latest write was acknowledged; `None` if there was no write.
    pub age: Option<Span>,
    /// How long the returned value had been out of date.
    pub outdated: Span,
}

impl Read {
    /// True if the read missed a write that was acknowledged before it started.
    pub fn is_stale(&self) -> bool {
        self.behind > 0
    }
}

/// The writes of a key that were acknowledged by some moment.
#[derive(Default)]
struct AcknowledgedWrites {
    /// The start and acknowledgement time of each write, sorted by start.
    writes: Vec<(Instant, Instant)>,
    /// The acknowledgement time of the write that started last.
    newest_write_ack: Instant,
}

impl AcknowledgedWrites {
    fn add(&mut self, write: &StoreCall) {
        let position = self.count_started_by(write.invoked);
        if position == self.writes.len() {
            self.newest_write_ack = write.completed;
        }
        let times = (write.invoked, write.completed);
        self.writes.insert(position, times);
    }

    /// Number of writes that had started by `moment`.
    fn count_started_by(&self, moment: Instant) -> usize {
        self.writes.partition_point(|(began, _)| *began <= moment)
    }

    /// The earliest acknowledgement among the last `count` writes.
    fn earliest_ack_of_last(&self, count: usize) -> Option<Instant> {
        let mut recent_writes = self.writes[self.writes.len() - count..].iter();
        let (_, mut earliest_ack) = *recent_writes.next()?;
        // A write that began after the earliest acknowledgement so far cannot have an earlier one.
        while let Some((_, confirmed)) =
            recent_writes.next().filter(|(began, _)| *began < earliest_ack)
        {
            earliest_ack = earliest_ack.min(*confirmed);
        }
        Some(earliest_ack)
    }

    /// Measures a read's staleness. `returned` is the acknowledgement time of its value; `None` if that is unknown.
    fn measure_staleness(&self, read: &StoreCall, returned: Option<Instant>) -> Read {
        let versions_behind = match (read.value, returned) {
            (0, _) => self.writes.len(),
            (_, None) => 0,
            (_, Some(returned)) => self.writes.len() - self.count_started_by(returned),
        };
        let stale_since = self.earliest_ack_of_last(versions_behind);
        Read {
            invoked: read.invoked,
            completed: read.completed,
            behind: versions_behind as u32,
            age: (!self.writes.is_empty()).then(|| read.invoked - self.newest_write_ack),
            outdated: stale_since.map_or(Span::ZERO, |since| read.invoked - since),
        }
    }
}

/// Every successful read of a store, in the order in which they began.
pub(super) struct StoreReads(pub(super) Vec<Read>);

impl Derived for StoreReads {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let stores = 0..facts.plan.shape.traits.len();

        let mut all_reads: Vec<_> = stores
            .filter(|store| has_registers(facts, *store))
            .flat_map(|store| reads(&history::store_operations(facts, store)))
            .collect();
        sort::by_key(&mut all_reads, |read| read.invoked);
        Self(all_reads)
    }
}

/// False for a counter or a set, in which a later write does not replace an earlier one that a read has missed.
pub(super) fn has_registers(facts: &EvaluationContext<'_>, store: usize) -> bool {
    let mode = facts.plan.settings[0].nodes[store].machine_as::<MultiLeaderSettings>();
    facts.plan.shape.traits[store].is_store && mode.is_none_or(|mode| mode.data == Data::Register)
}

impl StoreReads {
    /// The reads that started in the measured window.
    pub(super) fn measured(&self, facts: &EvaluationContext<'_>) -> &[Read] {
        let (from, to) = facts.window();
        between(&self.0, from, to)
    }
}

/// Every successful read of a store, in the order in which they began.
///
/// A write is older than another only if it was acknowledged before the other began. Concurrent writes are unordered, so neither makes a
/// read of the other stale.
pub fn reads(calls: &[StoreCall]) -> Vec<Read> {
    reads_with_load_times(calls, |_| None)
}

/// As [`reads`]. `loaded` dates a value that no write has produced: writes that began after that time are newer.
pub(super) fn reads_with_load_times(
    calls: &[StoreCall],
    loaded: impl Fn(&StoreCall) -> Option<Instant>,
) -> Vec<Read> {
    let acks = ack_times(calls);
    let mut writes: Vec<&StoreCall> =
        calls.iter().filter(|call| may_have_written(call) && is_success(call)).collect();
    // An idempotent replay creates no new version.
    writes.dedup_by_key(|call| (call.invoked, call.store, call.key, call.value));
    sort::by_key(&mut writes, |call| call.completed);
    let mut writes = writes.into_iter().peekable();
    let mut writes_by_key: SortedMap<u64, AcknowledgedWrites> = SortedMap::new();
    let no_writes = AcknowledgedWrites::default();
    let reads = calls.iter().filter(|call| is_successful_read(call));
    let measured_reads = reads.map(|read| {
        while let Some(write) = writes.next_if(|write| write.completed < read.invoked) {
            let key_writes =
                writes_by_key.entry(store_scoped_id(write.store, write.key)).or_default();
            key_writes.add(write);
        }
        let value_acked_at = acks.get(read.store, read.value).or_else(|| loaded(read));
        let key_writes = writes_by_key.get(&store_scoped_id(read.store, read.key));
        key_writes.unwrap_or(&no_writes).measure_staleness(read, value_acked_at)
    });
    measured_reads.collect()
}

/// A key or a value of a store as one number, which is quicker to compare than a pair.
fn store_scoped_id(store: u16, number: u32) -> u64 {
    u64::from(store) << 32 | u64::from(number)
}

pub(super) fn is_successful_read(call: &StoreCall) -> bool {
    call.kind == Verb::Read && is_success(call)
}

fn is_success(call: &StoreCall) -> bool {
    call.outcome == Some(Outcome::Success)
}

/// True if the call may have written a value.
fn may_have_written(call: &StoreCall) -> bool {
    match call.kind {
        Verb::Read => false,
        Verb::Write | Verb::Event => true,
        Verb::CompareAndSet => !call.is_conflict(),
    }
}

/// The acknowledgement time of each written value, keyed by store and value. A value written more than once has its latest time.
struct AckTimes(Vec<(u64, Instant)>);

impl AckTimes {
    fn get(&self, store: u16, value: u32) -> Option<Instant> {
        let position = self.0.binary_search_by_key(&store_scoped_id(store, value), |(id, _)| *id);
        position.ok().map(|index| self.0[index].1)
    }
}

fn ack_times(calls: &[StoreCall]) -> AckTimes {
    let ack_time = |call: &StoreCall| {
        if is_success(call) { call.completed } else { Instant::NEVER }
    };
    let written = calls.iter().filter(|call| may_have_written(call));
    let mut acks: Vec<_> =
        written.map(|call| (store_scoped_id(call.store, call.value), ack_time(call))).collect();
    // Sort the latest acknowledgement first, so that deduplication keeps it.
    sort::by_key(&mut acks, |(id, until)| (*id, std::cmp::Reverse(*until)));
    acks.dedup_by_key(|(id, _)| *id);
    AckTimes(acks)
}

/// The share of reads that were stale; `None` if there are none.
pub fn stale_ratio(reads: &[Read]) -> Option<f64> {
    let stale = reads.iter().filter(|read| read.is_stale()).count();
    (!reads.is_empty()).then(|| stale as f64 / reads.len() as f64)
}

/// The maximum staleness of these reads; `None` if there are none.
pub(super) fn longest(reads: &[Read]) -> Option<Span> {
    reads.iter().map(|read| read.outdated).max()
}

/// The reads that started in a half-open time range.
pub fn between(reads: &[Read], from: Instant, to: Instant) -> &[Read] {
    let count_before = |moment| reads.partition_point(|read| read.invoked < moment);
    &reads[count_before(from)..count_before(to).max(count_before(from))]
}
