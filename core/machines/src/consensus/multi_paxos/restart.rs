//! Restarts a replica in place. The result is the same as with [`MultiPaxos::recover`], but the cost depends only on the records written since the
//! last restart.

use super::super::{Sessions, StateMachine};
use super::{Durable, Effects, Index, MultiPaxos, Record};

/// The state that earlier recoveries rebuilt, cached so that the next one replays only new records.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Checkpoint<C, S: StateMachine<C>> {
    /// The number of records in `disk`.
    record_count: usize,
    disk: Durable<C>,
    /// No record since the last recovery has changed the log up to this index.
    unchanged_up_to: Index,
    /// The last log index applied to `state`.
    applied_index: Index,
    state: Sessions<S, S::Reply>,
}

impl<C, S: StateMachine<C>> Default for Checkpoint<C, S> {
    fn default() -> Self {
        Self {
            record_count: 0,
            disk: Durable::default(),
            unchanged_up_to: 0,
            applied_index: 0,
            state: Sessions::default(),
        }
    }
}

impl<C, S: StateMachine<C>> Checkpoint<C, S> {
    /// Invalidates the cached state that `record` overwrites. The record may or may not reach the disk.
    pub(super) fn invalidate_overwritten(&mut self, record: &Record<C>) {
        let Record::Accepted { after, entries, .. } = record else {
            return;
        };
        self.unchanged_up_to = self.unchanged_up_to.min(*after);
        // Quorums that do not intersect can overwrite a chosen entry.
        let applied_slots = self.disk.log.get(*after as usize..self.applied_index as usize);
        let mut overwrites = applied_slots.unwrap_or_default().iter().zip(entries.iter());
        if overwrites.any(|(old, new)| old.value.proposed != new.proposed) {
            (self.applied_index, self.state) = (0, Sessions::default());
        }
    }
}

impl<C: Clone, S: StateMachine<C>, R> MultiPaxos<C, S, R> {
    /// Discards the changes that are not on disk, and returns an index up to which the log is unchanged. The next call must be [`Self::restart`].
    pub fn crash(&mut self, records: &[Record<C>]) -> Index {
        self.recovery_checkpoint.take_if(|checkpoint| records.len() < checkpoint.record_count);
        let checkpoint = self.recovery_checkpoint.get_or_insert_default();
        for record in &records[checkpoint.record_count..] {
            checkpoint.disk.write(record);
        }
        checkpoint.record_count = records.len();
        let memory = &mut self.durable;
        let disk = &checkpoint.disk;
        let unchanged_len =
            std::mem::replace(&mut checkpoint.unchanged_up_to, disk.log.len() as Index);
        memory.log.truncate(unchanged_len as usize);
        memory.log.extend_from_slice(&disk.log[unchanged_len as usize..]);
        (memory.promised, memory.chosen) = (disk.promised, disk.chosen);
        unchanged_len
    }

    /// Recovers from a disk that has only grown since the last restart, or is empty.
    pub fn restart(&mut self, records: &[Record<C>], out: &mut Effects<C, S::Reply, R>) {
        self.crash(records);
        let mut checkpoint = self.recovery_checkpoint.take().unwrap_or_default();
        *self = Self {
            durable: std::mem::take(&mut self.durable),
            applied_to: checkpoint.applied_index,
            applied_state: std::mem::take(&mut checkpoint.state),
            ..Self::recover(self.me, self.parameters, &[], out)
        };
        self.apply_up_to(self.durable.chosen, out);
        (checkpoint.applied_index, checkpoint.state) =
            (self.applied_to, self.applied_state.clone());
        self.recovery_checkpoint = (!records.is_empty()).then_some(checkpoint);
    }
}
