//! The record of reads and writes. Every check of data reads it, whatever route a request took to the data.
//!
//! Accesses to key-value stores are kept in [`Recording::store_calls`]. The others, and the columns that [`StoreCall`] lacks, are kept
//! here, and are excluded from the recording's digest (hash).

use netsplit_base::collections::SortedMap;
use netsplit_base::time::Instant;
use netsplit_machines::transactions::saga::IdempotencyKey;

use super::{Outcome, Recorder, Recording, StoreCall};
use crate::vocabulary::{RequestKind, Verb};

/// A read or write of one key at a store, database, table, cache or projection. A branch of a two-phase commit is a write.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Access {
    /// The request, node, key, value, interval and outcome.
    pub call: StoreCall,
    /// True for a read that no client waits for.
    pub is_detached: bool,
    /// True for a read that a cache could not serve from an entry, even if it then got its value from a load.
    pub is_miss: bool,
    /// The saga step that made a plain write. Such a write also has an access if it goes to a service.
    pub step: Option<StepWrite>,
    /// The source of an access to a store.
    pub source: AccessSource,
}

/// The call behind an access to a store.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct AccessSource {
    /// Index of the calling node; `None` for a branch of a two-phase commit.
    pub caller: Option<u16>,
    /// True for a write that replaces the value, unlike a named transaction or a compare-and-set.
    pub overwrites: bool,
    /// The work that made the call. Only a scenario with topics records it.
    pub origin: AccessOrigin,
}

/// The start of the chain of calls that led to an access.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub enum AccessOrigin {
    /// A client's request.
    #[default]
    Client,
    /// The handler of an event.
    Consumer {
        /// Index of the subscriber's node.
        node: u16,
        /// The topic of the event.
        topic: RequestKind,
    },
    /// A call that no handler waits for.
    Unknown,
}

/// The part that a plain write has in a saga.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct StepWrite {
    /// The saga and its step.
    pub key: IdempotencyKey,
    /// True if the write belongs to the step's compensation.
    pub compensates: bool,
    /// The time at which the callee first applied the write, even if its caller had given up.
    pub committed: Option<Instant>,
}

/// A plain write that a store has applied, even if its caller had given up.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct AppliedWrite {
    /// The time of the store's response.
    pub at: Instant,
    /// The client request that caused the write.
    pub request: u32,
    /// Index of the store's node.
    pub store: u16,
}

/// A change of a database branch of a two-phase commit, as its coordinator sees it.
#[derive(Clone, Copy, Debug)]
pub enum BranchAccess {
    /// The coordinator sends Prepare.
    Prepared {
        /// The route to the database, or to the router in front of it.
        route: u16,
        /// The key that the branch changes.
        key: u32,
        /// Index of the transaction among those of the database.
        transaction: u32,
    },
    /// The database has confirmed its commit.
    Committed,
    /// The coordinator has decided to abort.
    Aborted,
}

/// An index into [`Recording::store_calls`] or, with the bit [`Self::OTHER`], into [`AccessLog::others`].
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) struct AccessId(u32);

impl AccessId {
    const OTHER: u32 = 1 << 31;
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) struct Details {
    pub(crate) is_detached: bool,
    pub(crate) is_miss: bool,
    pub(crate) step: Option<StepWrite>,
}

/// The accesses of a run, apart from its [`Recording::store_calls`].
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct AccessLog {
    /// The accesses to nodes that are not key-value stores, in the order in which they began.
    others: Vec<StoreCall>,
    /// Few accesses have details.
    details: SortedMap<AccessId, Details>,
    applied: Vec<AppliedWrite>,
    /// The source of each of [`Recording::store_calls`].
    sources: Vec<AccessSource>,
}

impl Recorder {
    /// Records the start of an access, unless the run is sampled.
    #[inline]
    pub(crate) fn open_access(&mut self, call: StoreCall, is_store: bool) -> Option<AccessId> {
        if is_store {
            return self.call_store(call).map(AccessId);
        }
        self.keeps_all().then(|| {
            let others = &mut self.recording.accesses.others;
            others.push(call);
            AccessId(AccessId::OTHER | (others.len() as u32 - 1))
        })
    }

    /// Records the result of an access.
    #[inline]
    pub(crate) fn close_access(
        &mut self,
        now: Instant,
        id: AccessId,
        (outcome, value): (Outcome, u32),
        attempts: u16,
    ) {
        let call = self.access_mut(id);
        (call.completed, call.outcome, call.attempts) = (now, Some(outcome), attempts);
        if outcome.is_success() && value != 0 {
            self.record_read(id, value);
        }
    }

    /// Records the value that an access has read, unless it is a write.
    #[inline]
    pub(crate) fn record_read(&mut self, id: AccessId, value: u32) {
        let call = self.access_mut(id);
        if call.kind == Verb::Read {
            call.value = value;
        }
    }

    #[inline]
    fn access_mut(&mut self, id: AccessId) -> &mut StoreCall {
        let calls = match id.0 & AccessId::OTHER {
            0 => &mut self.recording.store_calls,
            _ => &mut self.recording.accesses.others,
        };
        &mut calls[(id.0 & !AccessId::OTHER) as usize]
    }

    /// Records an applied write, unless the run is sampled.
    pub(crate) fn record_applied(&mut self, write: AppliedWrite) {
        if self.keeps_all() {
            self.recording.accesses.applied.push(write);
        }
    }

    /// Records the source of the latest access to a store.
    #[inline]
    pub(crate) fn record_source(&mut self, id: AccessId, source: AccessSource) {
        let sources = &mut self.recording.accesses.sources;
        sources.resize(id.0 as usize, AccessSource::default());
        sources.push(source);
    }

    pub(crate) fn access_details(&mut self, id: AccessId) -> &mut Details {
        self.recording.accesses.details.entry(id).or_default()
    }
}

/// The applied writes of a run, in order. Only a scenario with topics records them, to compare them with its events.
pub fn applied_writes(recording: &Recording) -> &[AppliedWrite] {
    &recording.accesses.applied
}

/// Every access of a run: first those to key-value stores, then the others, each in the order in which they began.
pub fn accesses(recording: &Recording) -> impl Iterator<Item = Access> {
    let log = &recording.accesses;
    let calls = (0..).zip(&recording.store_calls).chain((AccessId::OTHER..).zip(&log.others));
    let mut details = log.details.iter().peekable();
    calls.map(move |(index, call)| {
        let entry = details.next_if(|(id, _)| id.0 == index);
        let Details { is_detached, is_miss, step } = entry.map_or_default(|(_, details)| *details);
        let source = log.sources.get(index as usize).copied().unwrap_or_default();
        Access { call: *call, is_detached, is_miss, step, source }
    })
}
