//! Recovery without replaying the whole log.
//!
//! A promotion reads only the records since the previous checkpoint. The new primary starts with empty tables, and looks up older rows,
//! fencing tokens, idempotency keys and 2PC decisions in the log when a request needs them.

use std::sync::Arc;

use netsplit_base::collections::SortedMap;
use netsplit_engine::driver::Runtime;
use netsplit_machines::transactions::two_phase::BranchId;

use super::super::idempotency::IdempotencyKey;
use super::super::transactions::fencing_token;
use super::{CommitRecord, Lsn, Record, Wal};

/// The part of a log's state that cannot be looked up by key.
#[derive(Clone, Default)]
pub(in super::super) struct Checkpoint {
    pub(in super::super) head: Lsn,
    /// The number of transactions that wrote.
    pub(in super::super) commit_count: u32,
    /// The number of keys that have a value.
    pub(in super::super) key_count: u64,
    /// The prepare records without a decision.
    pub(in super::super) in_doubt: SortedMap<BranchId, Arc<Record>>,
}

/// A key by which a primary looks up a commit.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(in super::super) enum CommitLookupKey {
    /// The commit with the highest fencing token of a lock.
    Fence(u32),
    Idempotency(IdempotencyKey),
    Branch(BranchId),
}

impl Wal {
    /// Builds and stores the checkpoint from which a new primary starts at `head`.
    pub(in super::super) fn checkpoint(&mut self, head: Lsn, run: &dyn Runtime) -> Checkpoint {
        self.extend_index(head, run);
        let mut state = Checkpoint::default();
        let mut recent_entries = Vec::new();
        for (_, entry) in self.walk_back(head) {
            if let Some(checkpoint) = &entry.checkpoint {
                state.clone_from(checkpoint);
                break;
            }
            recent_entries.push(entry);
        }
        for entry in recent_entries.into_iter().rev() {
            match &*entry.record {
                Record::Committed(committed) => {
                    state.commit_count += u32::from(!committed.writes.is_empty());
                    let is_new = self.value_at(entry.previous, committed.request.key).is_none();
                    state.key_count += u64::from(is_new && committed.value.is_some());
                    if let Some(branch) = &committed.branch {
                        state.in_doubt.remove(branch);
                    }
                }
                Record::Prepared(prepared) => {
                    state.in_doubt.insert(prepared.branch, Arc::clone(&entry.record));
                }
                Record::RolledBack(branch) => {
                    state.in_doubt.remove(branch);
                }
                Record::Relayed(_) => {}
            }
        }
        state.head = head;
        if let Some(entry) = self.entries[..head.0 as usize].last_mut() {
            entry.checkpoint = Some(Box::new(state.clone()));
        }
        state
    }

    /// Extends the index to the records of all timelines up to a head.
    fn extend_index(&mut self, head: Lsn, run: &dyn Runtime) {
        while self.indexed_count < head.0 {
            let entry = &self.entries[self.indexed_count as usize];
            self.indexed_count += 1;
            let Record::Committed(CommitRecord { request, branch, .. }) = &*entry.record else {
                continue;
            };
            let fence = CommitLookupKey::Fence(request.key);
            let highest_token = self
                .find_commit(entry.previous, fence)
                .map_or(0, |holder| fencing_token(&holder.request));
            let key = || IdempotencyKey::of(request, run).map(CommitLookupKey::Idempotency);
            let subjects = [
                (fencing_token(request) > highest_token).then_some(fence),
                branch.map(CommitLookupKey::Branch).or_else(key),
            ];
            for subject in subjects.into_iter().flatten() {
                self.commits_by_key.entry(subject).or_default().push((Lsn(self.indexed_count), ()));
            }
        }
    }

    /// The last commit for `subject` up to `head`, which must be the head of a checkpoint.
    pub(in super::super) fn find_commit(
        &self,
        head: Lsn,
        subject: CommitLookupKey,
    ) -> Option<&CommitRecord> {
        let (lsn, ()) = self.latest_version(head, self.commits_by_key.get(&subject)?)?;
        match self.record(lsn)? {
            Record::Committed(committed) => Some(committed),
            Record::Prepared(_) | Record::RolledBack(_) | Record::Relayed(_) => None,
        }
    }
}
