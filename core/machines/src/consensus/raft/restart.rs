//! Restarts a replica in place. The result is the same as with [`Raft::recover`], but the cost depends only on the records written since the last
//! restart.

use super::super::{Sessions, StateMachine};
use super::{DurabilityTracker, Durable, Effects, Index, Raft, Record};

/// The state that earlier recoveries rebuilt, cached so that the next one replays only new records.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Checkpoint<C, S: StateMachine<C>> {
    /// The number of records in `disk`.
    record_count: usize,
    disk: Durable<C, S>,
    /// The last log index applied to `state`.
    applied_index: Index,
    state: Sessions<S, S::Reply>,
    /// True from a restart until the replica has replayed its log.
    is_replaying: bool,
}

impl<C, S: StateMachine<C>> Default for Checkpoint<C, S> {
    fn default() -> Self {
        Self {
            record_count: 0,
            disk: Durable::default(),
            applied_index: 0,
            state: Sessions::default(),
            is_replaying: false,
        }
    }
}

impl<C: Clone, S: StateMachine<C>, R> Raft<C, S, R> {
    /// Discards the changes that are not on disk, and returns the last unchanged log index. The next call must be [`Self::restart`].
    pub fn crash(&mut self, records: &[Record<C, S>]) -> Index {
        self.recovery_checkpoint.take_if(|checkpoint| records.len() < checkpoint.record_count);
        let checkpoint = self.recovery_checkpoint.get_or_insert_default();
        for record in &records[checkpoint.record_count..] {
            checkpoint.disk.write(record);
        }
        (checkpoint.record_count, checkpoint.is_replaying) = (records.len(), true);
        let memory = &mut self.durable;
        let disk = &checkpoint.disk;
        let mut last_unchanged = disk.log.start().index;
        let last_on_disk = disk.log.last().index;
        if memory.log.start() == disk.log.start() {
            last_unchanged = self.durability.durable_index().clamp(last_unchanged, last_on_disk);
            // A driver that reports records as durable before their sync can lose a truncation.
            while last_unchanged > disk.log.start().index
                && memory.log.position(last_unchanged) != disk.log.position(last_unchanged)
            {
                last_unchanged -= 1;
            }
            while last_unchanged < last_on_disk
                && memory.log.position(last_unchanged + 1) == disk.log.position(last_unchanged + 1)
            {
                last_unchanged += 1;
            }
            memory.log.truncate(last_unchanged);
            memory.log.merge(last_unchanged, &disk.log.slice(last_unchanged, last_on_disk));
        } else {
            memory.log = disk.log.clone();
        }
        (memory.term, memory.voted_for) = (disk.term, disk.voted_for);
        memory.snapshot.clone_from(&disk.snapshot);
        self.durability = DurabilityTracker::synced_up_to(last_on_disk);
        if checkpoint.applied_index > last_unchanged {
            (checkpoint.applied_index, checkpoint.state) = (0, Sessions::default());
        }
        last_unchanged
    }

    /// Recovers from a disk that has only grown since the last restart, or is empty. The result replaces this replica.
    #[must_use]
    pub fn restart(&mut self, records: &[Record<C, S>], out: &mut Effects<C, S, R>) -> Self {
        self.crash(records);
        let durable = std::mem::take(&mut self.durable);
        Self {
            recovery_checkpoint: self.recovery_checkpoint.take().filter(|_| !records.is_empty()),
            ..Self::recover(
                self.me,
                self.initial_configuration.members,
                self.parameters,
                durable,
                out,
            )
        }
    }

    /// Applies the committed entries up to `until` after a restart, starting from the state that the previous replay reached.
    #[cold]
    pub(super) fn replay(&mut self, until: Index, out: &mut Effects<C, S, R>) {
        let last_applied = self.volatile.last_applied;
        let can_replay = |checkpoint: &mut Box<Checkpoint<C, S>>| {
            checkpoint.is_replaying && last_applied < until && checkpoint.applied_index <= until
        };
        let Some(mut checkpoint) = self.recovery_checkpoint.take_if(can_replay) else {
            return;
        };
        if checkpoint.applied_index > last_applied {
            self.applied_state = std::mem::take(&mut checkpoint.state);
            self.volatile.last_applied = checkpoint.applied_index;
        }
        self.apply_up_to(until, out);
        checkpoint.applied_index = self.volatile.last_applied;
        checkpoint.state = self.applied_state.clone();
        checkpoint.is_replaying = false;
        self.recovery_checkpoint = Some(checkpoint);
    }
}
