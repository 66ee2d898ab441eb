//! Tracks executed writes to detect duplicates. A write is identified by its lineage, a key that all its retries share.

use netsplit_base::collections::UnorderedSet;
use netsplit_base::random::RandomKey;
use netsplit_base::sort;

use super::task::Task;
use crate::recording::RetriedWrite;

/// A write that a replicated store has received.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct SubmittedWrite {
    request: u32,
    store: u16,
    write: (RandomKey, u32),
    /// The call's identity, if the store deduplicates the attempts of one call.
    call: Option<RandomKey>,
}

#[derive(Clone, Default)]
pub(crate) struct WriteExecutions {
    /// Acknowledged writes, by lineage and key.
    acked_writes: UnorderedSet<(RandomKey, u32)>,
    /// The acknowledged calls to stores that deduplicate the attempts of one call.
    acked_calls: UnorderedSet<(RandomKey, u32)>,
    submissions: Vec<SubmittedWrite>,
}

impl WriteExecutions {
    /// Records an acknowledged write. Returns true if it is a duplicate.
    pub(crate) fn record_ack(&mut self, task: &Task, once_per_call: bool) -> bool {
        let key = task.request.key;
        (!once_per_call || self.acked_calls.insert((task.request.random_key, key)))
            && !self.acked_writes.insert((task.lineage, key))
    }

    /// Records a write that a replicated store may apply without ever acknowledging it.
    pub(crate) fn record_submission(&mut self, store: u16, task: &Task, once_per_call: bool) {
        self.submissions.push(SubmittedWrite {
            request: task.request.request,
            store,
            write: (task.lineage, task.request.key),
            call: once_per_call.then_some(task.request.random_key),
        });
    }

    /// The requests that submitted a write more than once.
    pub(crate) fn into_retried(self) -> Vec<RetriedWrite> {
        let mut submissions = self.submissions;
        sort::ascending(&mut submissions);
        submissions.dedup_by(|left, right| left.call.is_some() && left == right);
        let groups = submissions
            .chunk_by(|left, right| (left.request, left.store) == (right.request, right.store));
        let write_counts = groups.map(|group| RetriedWrite {
            store: group[0].store,
            request: group[0].request,
            intended: group.chunk_by(|left, right| left.write == right.write).count() as u32,
            submitted: group.len() as u32,
        });
        write_counts.filter(|write| write.submitted > write.intended).collect()
    }
}
