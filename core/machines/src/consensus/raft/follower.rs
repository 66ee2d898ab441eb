//! The follower's handling of `AppendEntries` (Raft paper, figure 2).

use netsplit_base::machine::Output;
use netsplit_base::time::Instant;

use super::super::StateMachine;
use super::{AppendEntries, Appended, Effect, Effects, Index, Raft, RaftMessage};

impl<C: Clone, S: StateMachine<C>, R> Raft<C, S, R> {
    /// Handles `AppendEntries` from the current leader, and replies with the match index or a conflict.
    pub(super) fn receive_entries(
        &mut self,
        now: Instant,
        from: u32,
        append: &AppendEntries<C>,
        out: &mut Effects<C, S, R>,
    ) {
        // A deposed leader must not overwrite entries that its successor has committed.
        if append.term < self.term() {
            return self.reject_stale_leader(from, append.round, out);
        }
        self.record_leader_contact(now, from, out);
        let log = &self.durable.log;
        // The consistency check: by induction, logs that agree at `previous` agree on every earlier entry. A compacted entry cannot
        // be compared, but it is committed, so the leader has it too.
        let is_committed = append.previous.index < log.start().index;
        if is_committed || log.position(append.previous.index) == Some(append.previous) {
            self.accept_entries(from, append, out);
        } else {
            let conflict = self.conflict_at(append.previous.index);
            out.push(self.reply_effect(from, append.round, conflict));
        }
    }

    /// Records contact with the current leader, and resets the election timer unless sticky followers are enabled and a leader was already known.
    pub(super) fn record_leader_contact(
        &mut self,
        now: Instant,
        leader: u32,
        out: &mut Effects<C, S, R>,
    ) {
        let had_leader = self.volatile.leader.replace(leader).is_some();
        self.volatile.heard_at = Some(now);
        if !(self.parameters.sticky_followers && had_leader) {
            self.set_election_timer(out);
        }
    }

    /// Rejects a message from the leader of an earlier term.
    pub(super) fn reject_stale_leader(&self, from: u32, round: u64, out: &mut Effects<C, S, R>) {
        out.push(self.reply_effect(from, round, Appended::Stale));
    }

    /// Appends and commits entries (receiver rules 3 to 5). The reply waits for the disk even if an earlier message delivered the same entries,
    /// because the leader counts the reply towards a commit.
    fn accept_entries(&mut self, from: u32, append: &AppendEntries<C>, out: &mut Effects<C, S, R>) {
        debug_assert_eq!(append.term, self.term(), "only the current leader changes the log");
        let previous_index = append.previous.index;
        if let Some(after) = self.durable.log.merge(previous_index, &append.entries) {
            self.durability.mark_log_dirty(after);
        }
        let match_index = previous_index + append.entries.len() as u64;
        let message = self.reply_message(append.round, Appended::Matched { index: match_index });
        self.send_once_durable(from, message, out);
        // Entries beyond `match_index` have not been compared with the leader's log, and may be left over from a deposed leader.
        self.commit_up_to(append.leader_commit.min(match_index), out);
    }

    /// Describes the conflict at index `previous` by the local entry's term and that term's first index, so that the leader can skip the whole term at
    /// once (end of section 5.3).
    fn conflict_at(&self, previous: Index) -> Appended {
        let log = &self.durable.log;
        let local_position = log.position(previous);
        Appended::Conflict {
            previous,
            term: local_position.map(|position| position.term),
            first: local_position
                .map_or(log.last().index + 1, |position| log.first_of_same_term(position)),
        }
    }

    fn reply_effect(&self, to: u32, round: u64, appended: Appended) -> Effect<C, S, R> {
        let message = self.reply_message(round, appended);
        Output::Send { to, message }
    }

    pub(super) fn reply_message(&self, round: u64, appended: Appended) -> RaftMessage<C, S> {
        RaftMessage::AppendEntriesReply { term: self.term(), appended, round }
    }
}
