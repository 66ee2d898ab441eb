//! Leader: replicates its log (section 5.3) and commits the entries that a majority has (5.4.2).

use netsplit_base::machine::Output;

use super::super::waiting::PendingRequests;
use super::super::{Payload, StateMachine};
use super::snapshots::SnapshotRetry;
use super::{
    AppendEntries, Appended, Content, Effects, Entry, Index, Members, Raft, RaftMessage, Role,
    Term, Timer,
};
use std::cmp::Reverse;
use std::sync::Arc;

/// Progress of one replica, as its leader knows it.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Progress {
    /// Index of the next entry to send (`nextIndex`).
    next_index: Index,
    /// Last index at which the replica's durable log is known to match the leader's (`matchIndex`).
    match_index: Index,
    /// True while the leader searches for the match index, one batch at a time. Otherwise entries are pipelined.
    is_probing: bool,
    /// True if the replica has replied since the last quorum check.
    recently_active: bool,
    /// The latest heartbeat round that the replica acknowledged.
    acked_round: u64,
    /// Retransmission state of the snapshot in flight.
    snapshot_retry: SnapshotRetry,
}

/// Volatile state on leaders, reinitialized after election (figure 2). It is empty in other roles.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct LeaderState<Q, R> {
    /// Progress by replica index. The elements for the leader itself and for replicas that were never members are unused.
    pub(super) progress: Vec<Progress>,
    /// Joining replicas, which receive the log but do not vote.
    pub(super) learners: Members,
    /// Requests that are not answered yet.
    pub(super) pending_requests: PendingRequests<Q, R>,
    /// During a leadership transfer: the index that the successor must have stored.
    pub(super) transfer_after: Option<Index>,
}

impl<Q, R> Default for LeaderState<Q, R> {
    fn default() -> Self {
        Self {
            progress: Vec::new(),
            learners: Members::default(),
            pending_requests: PendingRequests::default(),
            transfer_after: None,
        }
    }
}

impl<Q, R> LeaderState<Q, R> {
    fn for_replicas(replicas: Members, next_index: Index) -> Self {
        let mut state = Self::default();
        state.track(replicas, next_index);
        state
    }

    /// Starts tracking `replicas`, in the probing state.
    pub(super) fn track(&mut self, replicas: Members, next_index: Index) {
        let length = replicas.index_bound().max(self.progress.len());
        self.progress.resize(length, Progress::probing_at(next_index));
        for replica in replicas.iter() {
            self.progress[replica as usize] = Progress::probing_at(next_index);
        }
    }
}

impl Progress {
    fn probing_at(next: Index) -> Self {
        Self {
            next_index: next,
            match_index: 0,
            is_probing: true,
            recently_active: false,
            acked_round: 0,
            snapshot_retry: SnapshotRetry::default(),
        }
    }

    /// True if the replica's pipeline has room for more entries.
    fn has_pipeline_room(&self, in_flight: u64) -> bool {
        !self.is_probing && self.next_index - 1 - self.match_index < in_flight.max(1)
    }

    /// Number of entries by which the replica lags `last`; `None` while probing.
    pub(super) fn lag(&self, last: Index) -> Option<u64> {
        (!self.is_probing).then(|| last.saturating_sub(self.match_index))
    }

    /// Notes that the replica needs the snapshot ending at `index`, and probes from there. Returns true if the snapshot must be sent now.
    pub(super) fn await_snapshot(&mut self, index: Index) -> bool {
        self.next_index = index + 1;
        self.is_probing = true;
        self.snapshot_retry.count_rejection()
    }
}

impl<C: Clone, S: StateMachine<C>, R> Raft<C, S, R> {
    /// Becomes leader and appends a no-op, because committing an entry of the new term also commits all earlier entries.
    pub(super) fn become_leader(&mut self, out: &mut Effects<C, S, R>) {
        debug_assert_eq!(self.volatile.role, Role::Candidate);
        debug_assert_eq!(self.voted_for(), Some(self.me));
        self.volatile.role = Role::Leader;
        self.volatile.leader = Some(self.me);
        self.volatile.votes.clear();
        // Match indices restart at 0: another leader may have overwritten entries that were acknowledged in an earlier term.
        self.leader_state = LeaderState::for_replicas(
            self.configuration().voters(),
            self.durable.log.last().index + 1,
        );
        out.push(Output::CancelTimer(Timer::Election));
        if self.parameters.check_quorum {
            self.set_quorum_timer(out);
        }
        self.append(Content::Payload(Payload::Noop));
        self.broadcast_heartbeat(out);
    }

    /// Picks the successor for a leadership transfer among the voters that have stored `index` and have been sent all later entries. Prefers the
    /// highest match index, then the most recent reply, then the lowest replica index, which a rollout restarts last.
    pub(super) fn best_successor(&self, index: Index) -> Option<u32> {
        let voters = self.configuration().voters().iter();
        let last_index = self.durable.log.last().index;
        let rank = |voter: u32| {
            let progress = self.leader_state.progress.get(voter as usize)?;
            let rank = (
                progress.match_index,
                progress.acked_round,
                progress.recently_active,
                Reverse(voter),
            );
            let has_caught_up = !progress.is_probing
                && progress.match_index >= index
                && progress.next_index > last_index;
            (voter != self.me && has_caught_up).then_some(rank)
        };
        let (.., Reverse(best_voter)) = voters.filter_map(rank).max()?;
        Some(best_voter)
    }

    /// Appends an entry to the leader's log. The leader's copy counts towards a commit only once it is durable.
    pub(super) fn append(&mut self, content: Content<C>) -> Index {
        self.durability.mark_log_dirty(self.durable.log.last().index);
        let term = self.term();
        self.durable.log.push(Entry { term, content });
        self.durable.log.last().index
    }

    pub(super) fn on_heartbeat_timeout(&mut self, out: &mut Effects<C, S, R>) {
        // Each heartbeat is a new round, whose confirmation renews the lease.
        if !self.retry_reads() && self.lease.is_some() {
            self.leader_state.pending_requests.force_round();
        }
        self.broadcast_heartbeat(out);
    }

    /// Sends `AppendEntries` to every follower, and restarts the heartbeat timer. A follower whose window is full gets no entries.
    pub(super) fn broadcast_heartbeat(&mut self, out: &mut Effects<C, S, R>) {
        self.send_entries_to(|_, _| true, out);
        let heartbeat = self.parameters.heartbeat;
        out.push(Output::timer(Timer::Heartbeat, heartbeat));
    }

    /// Sends new entries to the followers that are up to date. The others get them after their next reply.
    pub(super) fn replicate(&mut self, out: &mut Effects<C, S, R>) {
        let max_in_flight = u64::from(self.parameters.in_flight);
        self.send_entries_to(
            |progress, last_index| {
                progress.next_index <= last_index && progress.has_pipeline_room(max_in_flight)
            },
            out,
        );
    }

    /// Sends `AppendEntries` to the replicas selected by `should_send`. Consecutive receivers of the same batch share one allocation.
    fn send_entries_to(
        &mut self,
        should_send: impl Fn(&Progress, Index) -> bool,
        out: &mut Effects<C, S, R>,
    ) {
        let last_index = self.durable.log.last().index;
        let mut cached_batch: Option<(Index, Arc<[Entry<C>]>)> = None;
        for to in self.peers() {
            let progress = &self.leader_state.progress[to as usize];
            let next_index = progress.next_index;
            if !should_send(progress, last_index) {
                continue;
            }
            if self.is_compacted(next_index) {
                self.send_snapshot(to, out);
            } else if !progress.is_probing
                && !progress.has_pipeline_room(self.parameters.in_flight.into())
            {
                self.send_entries(to, Arc::new([]), out);
            } else {
                let entries = match cached_batch.take() {
                    Some((batch_start, entries)) if batch_start == next_index => entries,
                    Some(_) | None => self.batch_starting_at(next_index),
                };
                cached_batch = Some((next_index, entries.clone()));
                self.send_entries(to, entries, out);
            }
        }
    }

    /// True if the entry at `index` has been compacted into a snapshot.
    fn is_compacted(&self, index: Index) -> bool {
        index <= self.durable.log.start().index
    }

    fn batch_starting_at(&self, next_index: Index) -> Arc<[Entry<C>]> {
        let limit = u64::from(self.parameters.max_batch.max(1));
        self.durable.log.slice(next_index - 1, limit)
    }

    fn send_next_batch(&mut self, to: u32, out: &mut Effects<C, S, R>) {
        let next_index = self.leader_state.progress[to as usize].next_index;
        if self.is_compacted(next_index) {
            self.send_snapshot(to, out);
        } else {
            self.send_entries(to, self.batch_starting_at(next_index), out);
        }
    }

    /// Sends `entries` to one replica. They need not be durable on the leader yet, because its disk write runs in parallel (dissertation, section
    /// 10.2.1).
    fn send_entries(&mut self, to: u32, entries: Arc<[Entry<C>]>, out: &mut Effects<C, S, R>) {
        let term = self.term();
        let progress = &mut self.leader_state.progress[to as usize];
        debug_assert!(
            progress.match_index < progress.next_index,
            "nextIndex stays above matchIndex"
        );
        // `next` is at most one past the end of the log, so the entry is missing only if it was compacted.
        let Some(previous) = self.durable.log.position(progress.next_index - 1) else {
            return;
        };
        if !progress.is_probing {
            progress.next_index += entries.len() as u64;
        }
        let message = RaftMessage::AppendEntries(AppendEntries {
            term,
            previous,
            entries,
            leader_commit: self.volatile.commit_index,
            round: self.leader_state.pending_requests.round(),
        });
        out.push(Output::Send { to, message });
    }

    pub(super) fn handle_append_reply(
        &mut self,
        from: u32,
        term: Term,
        appended: Appended,
        round: u64,
        out: &mut Effects<C, S, R>,
    ) {
        // Ignore delayed replies from earlier terms and from removed members.
        if term < self.term() || !self.voters_and_learners().contains(from) {
            return;
        }
        let progress = &mut self.leader_state.progress[from as usize];
        progress.recently_active = true;
        // A stale reply repeats a round of an earlier term, and rounds restart in each term.
        if appended != Appended::Stale {
            progress.acked_round = progress.acked_round.max(round);
        }
        match appended {
            Appended::Matched { index } => self.handle_match(from, index, out),
            Appended::Conflict { previous, term, first } => {
                self.handle_conflict(from, previous, term, first, out);
            }
            // A stale reply has a higher term than its request, so that term has already deposed the sender.
            Appended::Stale => {}
        }
        self.answer_reads(out);
        self.continue_transfer(out);
    }

    /// Handles a successful `AppendEntries`: updates `nextIndex` and `matchIndex`, and sends the remaining entries.
    fn handle_match(&mut self, from: u32, index: Index, out: &mut Effects<C, S, R>) {
        let last_index = self.durable.log.last().index;
        let progress = &mut self.leader_state.progress[from as usize];
        // Replies can be reordered, so an older one must not lower the match index.
        progress.match_index = progress.match_index.max(index.min(last_index));
        progress.next_index = progress.next_index.max(progress.match_index + 1);
        let was_probing = std::mem::take(&mut progress.is_probing);
        let old_commit_index = self.volatile.commit_index;
        progress.snapshot_retry = SnapshotRetry::default();
        // Acknowledging an entry that is already committed cannot advance the commit index.
        if progress.match_index > self.volatile.commit_index {
            self.advance_commit_index(out);
        }
        // The leader may just have committed its own removal.
        if self.volatile.role != Role::Leader {
            return;
        }
        let max_in_flight = u64::from(self.parameters.in_flight);
        let progress = &self.leader_state.progress[from as usize];
        // Commits are not announced to a follower that is being probed.
        let has_missed_commit = self.parameters.announce_commits
            && was_probing
            && old_commit_index > 0
            && old_commit_index == self.volatile.commit_index;
        if (progress.next_index <= last_index || has_missed_commit)
            && progress.has_pipeline_room(max_in_flight)
        {
            self.send_next_batch(from, out);
        }
        if self.leader_state.learners.contains(from) {
            self.advance_membership_change(out);
        }
    }

    /// Handles a failed consistency check: rewinds to an index at which the logs may agree, and retries.
    ///
    /// A rejection is ignored if its entries have matched since, or if it answers a probe other than the latest one. The exception is a follower
    /// that may have lost acknowledged entries: its log is empty, or it rejects the latest message at its own match index.
    fn handle_conflict(
        &mut self,
        from: u32,
        previous: Index,
        term: Option<Term>,
        conflict_start: Index,
        out: &mut Effects<C, S, R>,
    ) {
        let progress = &mut self.leader_state.progress[from as usize];
        let denies_match = previous == progress.match_index && progress.next_index == previous + 1;
        if denies_match || term.is_none() && conflict_start == 1 {
            progress.match_index = 0;
        }
        let is_outdated = previous <= progress.match_index
            || (progress.is_probing && progress.next_index != previous + 1);
        if is_outdated {
            return;
        }
        let last_of_term = term.and_then(|term| self.durable.log.last_of_term(term));
        let resume_index = last_of_term.map_or(conflict_start, |index| index + 1).min(previous);
        let progress = &mut self.leader_state.progress[from as usize];
        progress.next_index = resume_index.max(progress.match_index + 1);
        progress.is_probing = true;
        self.send_next_batch(from, out);
    }

    /// Advances the commit index to the last entry that a majority has stored, if that entry is from the current term (section 5.4.2).
    pub(super) fn advance_commit_index(&mut self, out: &mut Effects<C, S, R>) {
        let index = self
            .reached_by_majority(self.durability.durable_index(), |progress| progress.match_index);
        let position = self.durable.log.position(index);
        // An entry of an earlier term can be on a majority and still be overwritten, by a candidate whose last entry has a higher
        // term (figure 8). An entry of this term on a majority makes every such candidate lose.
        let is_current_term = position.is_some_and(|position| position.term == self.term());
        if index > self.volatile.commit_index && is_current_term {
            self.commit_up_to(index, out);
            if self.parameters.announce_commits {
                // The other followers get the commit index with their next entries.
                self.send_entries_to(
                    |progress, last_index| !progress.is_probing && progress.next_index > last_index,
                    out,
                );
            }
            self.answer_reads(out);
            self.advance_membership_change(out);
        }
    }

    /// The highest value of `mark` that a majority has reached, using `local_mark` for this replica.
    pub(super) fn reached_by_majority(
        &self,
        local_mark: u64,
        mark: impl Fn(&Progress) -> u64 + Clone,
    ) -> u64 {
        let progress = &self.leader_state.progress;
        self.configuration().reached(|member| {
            if member == self.me { local_mark } else { mark(&progress[member as usize]) }
        })
    }

    /// The latest heartbeat round that a majority has acknowledged. The leader counts as having acknowledged the current round.
    pub(super) fn confirmed_round(&self) -> u64 {
        self.reached_by_majority(self.leader_state.pending_requests.round(), |progress| {
            progress.acked_round
        })
    }

    /// A leader that has not heard from a majority for an election timeout steps down (dissertation, section 6.2), so that
    /// its clients find the new leader sooner.
    pub(super) fn check_quorum(&mut self, out: &mut Effects<C, S, R>) {
        let recently_active =
            self.reached_by_majority(1, |progress| u64::from(progress.recently_active));
        if recently_active == 0 {
            self.volatile.leader = None;
            self.become_follower(out);
        } else {
            let progress = self.leader_state.progress.iter_mut();
            progress.for_each(|progress| progress.recently_active = false);
            self.set_quorum_timer(out);
        }
    }

    fn set_quorum_timer(&self, out: &mut Effects<C, S, R>) {
        let timeout = self.parameters.election_max;
        out.push(Output::timer(Timer::Quorum, timeout));
    }
}
