//! Log compaction and snapshot transfer.

use netsplit_base::machine::Output;
use netsplit_base::time::Instant;

use super::super::{Sessions, StateMachine};
use super::{Appended, Configuration, Effects, Index, Position, Raft, RaftMessage, Term};
use std::sync::Arc;

/// Number of rejections after which the leader resends a snapshot. The number doubles with each resend.
const MIN_RESEND_REJECTIONS: u32 = 8;

/// A snapshot of the replicated state, which replaces a committed prefix of the log (section 7; dissertation, chapter 5).
///
/// ```text
/// log        1 2 3 4 5 6 7 8 9     snapshot after 4, then after 8: entries 5 to 8 stay for lagging followers
///                    ^ 4     ^ 8
/// leader                           follower
///   |--AppendEntries after 9--------->|    its log ends at 2
///   |<-----------Conflict, from 3-----|
///   |--InstallSnapshot up to 8------->|    3 and 4 are compacted, so the snapshot replaces 3 to 8
///   |<-----------Matched 8------------|    once durable
///   |--AppendEntries after 8--------->|
/// ```
///
/// Each replica takes its snapshots independently. They include the client sessions, so retries are still deduplicated.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(
    feature = "serde",
    derive(serde::Serialize, serde::Deserialize),
    serde(bound(
        serialize = "S: serde::Serialize, S::Reply: serde::Serialize",
        deserialize = "S: serde::Deserialize<'de>, S::Reply: serde::Deserialize<'de>"
    ))
)]
pub struct Snapshot<C, S: StateMachine<C>> {
    /// Position of the last entry included in the snapshot.
    pub last: Position,
    /// The latest configuration entry included in the snapshot, with its index, if any.
    pub configuration: Option<(Index, Configuration)>,
    /// The state machine, and the sessions of its clients.
    pub state: Sessions<S, S::Reply>,
}

/// Retransmission state of a snapshot. The follower rejects entries until the snapshot arrives.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct SnapshotRetry {
    /// Rejections remaining until the next resend.
    rejections_left: u32,
    /// The current resend interval, in rejections; 0 before the first send.
    resend_interval: u32,
}

impl SnapshotRetry {
    /// Counts a rejection. Returns true if the snapshot must be sent or resent now.
    pub(super) fn count_rejection(&mut self) -> bool {
        self.rejections_left = self.rejections_left.saturating_sub(1);
        let is_due = self.rejections_left == 0;
        if is_due {
            self.resend_interval =
                self.resend_interval.saturating_mul(2).max(MIN_RESEND_REJECTIONS);
            self.rejections_left = self.resend_interval;
        }
        is_due
    }
}

impl<C: Clone, S: StateMachine<C>, R> Raft<C, S, R> {
    /// Takes a snapshot if enough entries have been applied since the previous snapshot.
    pub(super) fn take_snapshot_if_due(&mut self) {
        let Some(min_entries) = self.parameters.snapshot_after else {
            return;
        };
        let last_snapshot = self.durable.snapshot.as_ref();
        let snapshot_index = last_snapshot.map_or(0, |snapshot| snapshot.last.index);
        // The threshold uses only the state machine's size. Including the sessions, which can grow as fast as the log, would postpone the snapshot
        // forever.
        let threshold = self.state().size().max(min_entries.max(1).into());
        if self.volatile.last_applied - snapshot_index >= threshold {
            self.take_snapshot();
        }
    }

    fn take_snapshot(&mut self) {
        let log = &self.durable.log;
        let Some(last) = log.position(self.volatile.last_applied) else {
            return;
        };
        let snapshot = Snapshot {
            last,
            configuration: log.configuration_at(last.index),
            state: self.applied_state.clone(),
        };
        self.durable.install_snapshot(&Arc::new(snapshot));
        self.durability.mark_snapshot_dirty();
    }

    /// Sends the latest snapshot to a follower that needs compacted entries.
    pub(super) fn send_snapshot(&mut self, to: u32, out: &mut Effects<C, S, R>) {
        let Some(snapshot) = self.durable.snapshot.clone() else {
            return;
        };
        if !self.leader_state.progress[to as usize].await_snapshot(snapshot.last.index) {
            return;
        }
        let message = RaftMessage::InstallSnapshot {
            term: self.durable.term,
            snapshot,
            round: self.leader_state.pending_requests.round(),
        };
        out.push(Output::Send { to, message });
    }

    /// Handles `InstallSnapshot` from a leader (Raft paper, figure 13).
    pub(super) fn receive_snapshot(
        &mut self,
        now: Instant,
        from: u32,
        (term, round): (Term, u64),
        snapshot: &Arc<Snapshot<C, S>>,
        out: &mut Effects<C, S, R>,
    ) {
        if term < self.term() {
            return self.reject_stale_leader(from, round, out);
        }
        self.record_leader_contact(now, from, out);
        let index = snapshot.last.index;
        // A delayed snapshot must not roll the state machine back.
        if index > self.volatile.commit_index {
            self.install_snapshot(snapshot);
        }
        let message = self.reply_message(round, Appended::Matched { index });
        self.send_once_durable(from, message, out);
    }

    /// Installs a snapshot. Later entries are retained if the log contains the snapshot's last entry.
    fn install_snapshot(&mut self, snapshot: &Arc<Snapshot<C, S>>) {
        if self.durable.log.position(snapshot.last.index) != Some(snapshot.last) {
            self.durability.mark_log_dirty(self.volatile.commit_index);
        }
        self.durable.install_snapshot(snapshot);
        self.durability.mark_snapshot_dirty();
        self.reset_to_snapshot(snapshot);
    }

    /// Resets the state machine and the commit index to a snapshot.
    pub(super) fn reset_to_snapshot(&mut self, snapshot: &Snapshot<C, S>) {
        self.applied_state = snapshot.state.clone();
        self.volatile.commit_index = snapshot.last.index;
        self.volatile.last_applied = snapshot.last.index;
    }
}
