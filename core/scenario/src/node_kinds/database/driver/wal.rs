//! The write-ahead log (WAL) of a database.
//!
//! ```text
//! timeline 0   1 <- 2 <- 3 <- 4            3 and 4 never reached the new primary
//! timeline 1         \<------------ 5 <- 6
//! ```
//!
//! A record never changes and points to its predecessor, so one log sequence number (LSN), the head, identifies a whole log. Replicas
//! therefore exchange only LSNs, and the simulation stores each record once. A replica may read only the records up to its own head.
//! Each new primary starts a timeline at its head, as in PostgreSQL.

mod checkpoint;
pub mod timelines;

use std::sync::Arc;

use netsplit_base::collections::SortedMap;
use netsplit_base::time::Instant;
use netsplit_engine::driver::Runtime;
use netsplit_engine::packet::Request;
use netsplit_engine::payload::Payload;
use netsplit_engine::protocols::saga::commands::Sender;
use netsplit_engine::vocabulary::{Observed, TransactionChange};
use netsplit_machines::transactions::database::{Commit, Version};
use netsplit_machines::transactions::two_phase::{BranchId, BranchState};

use crate::node_kinds::two_phase::branch::{loss_observation, state_observation};
pub(super) use checkpoint::{Checkpoint, CommitLookupKey};
use timelines::Timelines;

/// A log sequence number. The default is the empty log.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub struct Lsn(pub u32);

/// A log record.
#[derive(Clone, Debug)]
pub(super) enum Record {
    /// A plain write or a transaction, with its idempotency key and its outbox event.
    Committed(CommitRecord),
    /// A yes vote in a two-phase commit.
    Prepared(PrepareRecord),
    /// A prepared transaction was aborted.
    RolledBack(BranchId),
    /// The outbox events up to this record are published.
    Relayed(Lsn),
}

#[derive(Clone, Debug)]
pub(super) struct CommitRecord {
    pub(super) request: Request,
    /// The local time of the commit.
    pub(super) at: Instant,
    /// The commit number reported to observers, or 0 unless this is a transaction that wrote.
    pub(super) number: u32,
    /// Columns that a transaction wrote.
    pub(super) writes: Vec<(u32, i64)>,
    /// The new value of the request's key, if it changes.
    pub(super) value: Option<u32>,
    /// The prepared transaction that this commit completes.
    pub(super) branch: Option<BranchId>,
}

#[derive(Clone, Debug)]
pub(super) struct PrepareRecord {
    pub(super) branch: BranchId,
    pub(super) coordinator: Sender,
    pub(super) request: Request,
    pub(super) vote: Commit,
}

impl CommitRecord {
    /// False for a transaction that wrote nothing.
    pub(super) fn changes_data(&self) -> bool {
        !self.writes.is_empty() || self.value.is_some() && !self.is_transaction()
    }

    fn is_transaction(&self) -> bool {
        matches!(self.request.payload(), Payload::Transaction(_))
    }
}

#[derive(Clone)]
struct Entry {
    record: Arc<Record>,
    previous: Lsn,
    timeline: usize,
    visibility: Visibility,
    /// True once a broker has acknowledged the record's outbox event. The relay itself knows only its last checkpoint.
    is_published: bool,
    /// Set if a primary has started from this record.
    checkpoint: Option<Box<Checkpoint>>,
}

/// The visibility of a record to observers.
#[derive(Clone)]
enum Visibility {
    /// Not yet visible. These observations are emitted when a replica exposes the record.
    Hidden(Vec<Observed>),
    Exposed,
    /// The record was exposed, but the newest primary lacks it.
    Lost,
}

/// The records of all timelines.
#[derive(Clone, Default)]
pub(super) struct Wal {
    entries: Vec<Entry>,
    timelines: Timelines,
    /// An index of the commits by subject. It is extended only during a promotion.
    commits_by_key: SortedMap<CommitLookupKey, Vec<(Lsn, ())>>,
    /// The number of records that `commits_by_key` covers.
    indexed_count: u32,
    /// Versions by key.
    key_versions: SortedMap<u32, Vec<(Lsn, u32)>>,
    /// Versions by item, which is a column of a row.
    item_versions: SortedMap<u32, Vec<(Lsn, Version)>>,
    /// The last acknowledged record of the newest timeline.
    acknowledged_lsn: Lsn,
    /// The last record of the newest timeline.
    tail: Lsn,
}

impl Wal {
    fn entry(&self, lsn: Lsn) -> Option<&Entry> {
        self.entries.get((lsn.0 as usize).checked_sub(1)?)
    }

    pub(super) fn record(&self, lsn: Lsn) -> Option<&Record> {
        self.entry(lsn).map(|entry| &*entry.record)
    }

    pub(super) fn is_published(&self, lsn: Lsn) -> bool {
        self.entry(lsn).is_some_and(|entry| entry.is_published)
    }

    pub(super) fn mark_published(&mut self, lsn: Lsn) {
        self.entries[lsn.0 as usize - 1].is_published = true;
    }

    /// The LSN of the next record.
    pub(super) fn next_lsn(&self) -> Lsn {
        Lsn(self.entries.len() as u32 + 1)
    }

    pub(super) fn acknowledged_lsn(&self) -> Lsn {
        self.acknowledged_lsn
    }

    pub(super) fn acknowledge(&mut self, timeline: usize, lsn: Lsn) {
        if timeline + 1 == self.timelines.len() {
            self.acknowledged_lsn = lsn;
        }
    }

    /// Starts a new timeline at `head`. Visible records that are not in the new timeline's log are marked as lost.
    ///
    /// After two quick failovers, `head` may belong to an older timeline. The lost records of that timeline are then restored.
    pub(super) fn fork_timeline(&mut self, head: Lsn, run: &mut dyn Runtime) -> usize {
        let dropped_lsns = self.records_missing_from(self.tail, head);
        let restored_lsns = self.records_missing_from(head, self.tail);
        for lsn in &restored_lsns {
            let entry = &mut self.entries[lsn.0 as usize - 1];
            entry.emit_observations(false, run);
        }
        self.emit_observations(head, run);
        run.note_timeline(self.timelines.len() as u32);
        self.timelines.push(head, self.entry(head).map(|entry| entry.timeline));
        (self.acknowledged_lsn, self.tail) = (head, head);
        for lsn in dropped_lsns {
            let entry = &mut self.entries[lsn.0 as usize - 1];
            if matches!(entry.visibility, Visibility::Exposed) {
                entry.mark_lost(run);
                if let Some(branch) = entry.record.branch() {
                    run.observe(loss_observation(branch));
                }
            }
        }
        for lsn in restored_lsns {
            if let Some(Record::Committed(commit)) = self.record(lsn)
                && let Some(branch) = commit.branch
            {
                run.observe(state_observation(branch, BranchState::Committed));
            }
        }
        self.timelines.len() - 1
    }

    /// The records that are in the log ending at `head` but not in the log ending at `other_head`, oldest first.
    fn records_missing_from(&self, head: Lsn, other_head: Lsn) -> Vec<Lsn> {
        let is_missing = |lsn: &Lsn| *lsn > other_head || !self.contains(other_head, *lsn);
        let lsns = self.walk_back(head).map(|(lsn, _)| lsn);
        let mut missing_lsns: Vec<_> = lsns.take_while(is_missing).collect();
        missing_lsns.reverse();
        missing_lsns
    }

    /// The commits of the newest timeline, if there has been a failover.
    pub(super) fn stored_commits(&self) -> Option<Vec<(u32, u32, u32)>> {
        let commit = |(_, entry): (Lsn, &Entry)| match &*entry.record {
            Record::Committed(committed) => {
                Some((committed.request.key, committed.value.unwrap_or(0), committed.number))
            }
            Record::Prepared(_) | Record::RolledBack(_) | Record::Relayed(_) => None,
        };
        (self.timelines.len() > 1).then(|| self.walk_back(self.tail).filter_map(commit).collect())
    }

    pub(super) fn append(
        &mut self,
        (timeline, previous): (usize, Lsn),
        record: Arc<Record>,
        observations: Vec<Observed>,
    ) -> Lsn {
        let lsn = self.next_lsn();
        if let Record::Committed(committed) = &*record {
            if let Some(value) = committed.value {
                let versions = self.key_versions.entry(committed.request.key).or_default();
                versions.push((lsn, value));
            }
            for &(item, value) in &committed.writes {
                let commit = committed.number;
                let versions = self.item_versions.entry(item).or_default();
                versions.push((lsn, Version { commit, value }));
            }
        }
        if timeline + 1 == self.timelines.len() {
            self.tail = lsn;
        }
        self.entries.push(Entry {
            record,
            previous,
            timeline,
            visibility: Visibility::Hidden(observations),
            is_published: false,
            checkpoint: None,
        });
        lsn
    }

    /// Emits the observations of the records up to `head`, unless another replica has already done so.
    pub(super) fn emit_observations(&mut self, head: Lsn, run: &mut dyn Runtime) {
        let is_hidden =
            |(_, entry): &(Lsn, &Entry)| matches!(entry.visibility, Visibility::Hidden(_));
        let hidden_entries = self.walk_back(head).take_while(is_hidden);
        let hidden_lsns: Vec<_> = hidden_entries.map(|(lsn, _)| lsn).collect();
        let timeline_count = self.timelines.len();
        for lsn in hidden_lsns.into_iter().rev() {
            let entry = &mut self.entries[lsn.0 as usize - 1];
            // The newest primary exposed its whole log when it started, so a hidden record on an older timeline exists only on a replaced primary.
            entry.emit_observations(entry.timeline + 1 < timeline_count, run);
        }
    }

    fn walk_back(&self, head: Lsn) -> impl Iterator<Item = (Lsn, &Entry)> {
        let entry_at = |lsn| Some((lsn, self.entry(lsn)?));
        std::iter::successors(entry_at(head), move |(_, entry)| entry_at(entry.previous))
    }

    /// The outbox events that the log ending at `head` does not mark as published, oldest first.
    pub(super) fn unpublished_events(&self, head: Lsn) -> Vec<(Lsn, Request)> {
        let mut events = Vec::new();
        let mut relayed_lsn = Lsn::default();
        for (lsn, entry) in self.walk_back(head) {
            match &*entry.record {
                _ if lsn <= relayed_lsn => break,
                Record::Committed(committed) if committed.changes_data() => {
                    events.push((lsn, committed.request));
                }
                Record::Relayed(position) => relayed_lsn = relayed_lsn.max(*position),
                Record::Committed(_) | Record::Prepared(_) | Record::RolledBack(_) => {}
            }
        }
        events.reverse();
        events
    }

    /// True if the log ending at `head` contains `lsn`, which must not exceed `head`.
    fn contains(&self, head: Lsn, lsn: Lsn) -> bool {
        self.entry(head).zip(self.entry(lsn)).is_some_and(|(head_entry, entry)| {
            head_entry.timeline == entry.timeline
                || self.timelines.fork_point(head_entry.timeline, entry.timeline) >= lsn
        })
    }

    fn latest_version<T: Copy>(&self, head: Lsn, versions: &[(Lsn, T)]) -> Option<(Lsn, T)> {
        let candidates = &versions[..versions.partition_point(|(lsn, _)| *lsn <= head)];
        candidates.iter().rfind(|(lsn, _)| self.contains(head, *lsn)).copied()
    }

    /// The value of a key as of a head.
    pub(super) fn value_at(&self, head: Lsn, key: u32) -> Option<u32> {
        Some(self.latest_version(head, self.key_versions.get(&key)?)?.1)
    }

    /// The version of an item as of a head; `None` if it has its initial value.
    pub(super) fn item_version_at(&self, head: Lsn, item: u32) -> Option<Version> {
        Some(self.latest_version(head, self.item_versions.get(&item)?)?.1)
    }
}

impl Entry {
    /// Makes the record visible to observers. `is_stale` is true if the newest primary does not have the record.
    fn emit_observations(&mut self, is_stale: bool, run: &mut dyn Runtime) {
        if let Visibility::Hidden(mut observations) =
            std::mem::replace(&mut self.visibility, Visibility::Exposed)
        {
            // Only the newest primary determines the state of a 2PC branch.
            observations.retain(|observation| {
                !(is_stale && matches!(observation, Observed::Commitment { .. }))
            });
            for observation in observations {
                run.observe(observation);
            }
        }
        if let Record::Committed(committed) = &*self.record {
            run.note_commit(&committed.request, committed.number, false);
        }
        if is_stale {
            self.mark_lost(run);
        }
    }

    fn mark_lost(&mut self, run: &mut dyn Runtime) {
        self.visibility = Visibility::Lost;
        let Record::Committed(committed) = &*self.record else {
            return;
        };
        run.note_commit(&committed.request, committed.number, true);
        if committed.changes_data() {
            let change = TransactionChange::Lost { commit: committed.number };
            let request = committed.request.request;
            run.observe(Observed::Transaction { request, change });
        }
    }
}

impl Record {
    /// The 2PC branch whose vote or commit this record holds.
    fn branch(&self) -> Option<BranchId> {
        match self {
            Self::Committed(committed) => committed.branch,
            Self::Prepared(prepared) => Some(prepared.branch),
            Self::RolledBack(_) | Self::Relayed(_) => None,
        }
    }
}
