//! Leader election (section 5.2), its restriction (5.4.1), and pre-vote (dissertation, section 9.6).

use netsplit_base::machine::Output;
use netsplit_base::time::Instant;

use super::super::StateMachine;
use super::super::quorum::Vote;
use super::{Effects, Position, Raft, RaftMessage, Role, Term, Timer};

impl<C: Clone, S: StateMachine<C>, R> Raft<C, S, R> {
    pub(super) fn on_election_timeout(&mut self, out: &mut Effects<C, S, R>) {
        if !self.may_campaign() {
            return;
        }
        if self.parameters.pre_vote {
            self.start_pre_vote(out);
        } else {
            self.start_election(out);
        }
    }

    /// Requests votes without raising the term. Pre-votes are not binding, so this replica counts its own pre-vote without a disk sync.
    fn start_pre_vote(&mut self, out: &mut Effects<C, S, R>) {
        self.begin_campaign(Role::PreCandidate, out);
        let term = self.term();
        let last_log = self.durable.log.last();
        let request = |to| Output::Send { to, message: RaftMessage::PreVote { term, last_log } };
        out.extend(self.peers().map(request));
        self.count_pre_vote(self.me, term, true, out);
    }

    /// Becomes a candidate: increments the term, votes for itself, and sends `RequestVote` to all other replicas.
    ///
    /// The requests are sent only once the vote is durable, because a candidate that forgot its vote could vote again in the same term.
    pub(super) fn start_election(&mut self, out: &mut Effects<C, S, R>) {
        self.durable.term += 1;
        self.durable.voted_for = Some(self.me);
        self.durability.mark_dirty();
        self.begin_campaign(Role::Candidate, out);
        self.persist_changes(out);
        let term = self.term();
        let last_log = self.durable.log.last();
        let request =
            |to| Output::Send { to, message: RaftMessage::RequestVote { term, last_log } };
        out.extend(self.peers().map(request));
    }

    fn begin_campaign(&mut self, role: Role, out: &mut Effects<C, S, R>) {
        self.volatile.role = role;
        self.volatile.leader = None;
        self.volatile.votes = vec![None; self.configuration().voters().index_bound()];
        self.set_election_timer(out);
    }

    /// Grants a pre-vote if this replica would vote for the candidate in its next term and has no live leader.
    pub(super) fn handle_pre_vote(
        &self,
        now: Instant,
        from: u32,
        request_term: Term,
        last_log: Position,
        out: &mut Effects<C, S, R>,
    ) {
        let term = self.term();
        let up_to_date = last_log >= self.durable.log.last();
        let granted = request_term >= term && up_to_date && !self.has_live_leader(now);
        out.push(Output::Send {
            to: from,
            message: RaftMessage::PreVoteReply { term, asked: request_term, granted },
        });
    }

    /// True if this replica leads, or has heard from a leader within the minimum election timeout.
    pub(super) fn has_live_leader(&self, now: Instant) -> bool {
        let is_recent = |heard_at| now.since(heard_at) < self.parameters.election_min;
        self.volatile.role == Role::Leader || self.volatile.heard_at.is_some_and(is_recent)
    }

    /// Handles `RequestVote`. A replica grants one vote per term, to the first candidate whose log is at least as up-to-date as its own.
    pub(super) fn handle_request_vote(
        &mut self,
        from: u32,
        request_term: Term,
        last_log: Position,
        out: &mut Effects<C, S, R>,
    ) {
        // Two majorities share a voter, so one vote per term allows at most one leader per term.
        let can_vote = self.voted_for().is_none_or(|candidate| candidate == from);
        let up_to_date = last_log >= self.durable.log.last();
        // A committed entry is stored on a majority. Each of those replicas rejects a candidate that lacks the entry, so the winner must have it.
        if request_term == self.term() && can_vote && up_to_date {
            self.grant_vote(from, out);
        } else {
            let term = self.term();
            let message = RaftMessage::RequestVoteReply { term, granted: false };
            out.push(Output::Send { to: from, message });
        }
    }

    fn grant_vote(&mut self, candidate: u32, out: &mut Effects<C, S, R>) {
        debug_assert!(
            self.voted_for().is_none_or(|voted| voted == candidate),
            "a replica votes for one candidate per term"
        );
        if self.durable.voted_for.is_none() {
            self.durable.voted_for = Some(candidate);
            self.durability.mark_dirty();
        }
        self.set_election_timer(out);
        let term = self.term();
        let message = RaftMessage::RequestVoteReply { term, granted: true };
        // A voter that forgot this vote in a crash could elect a second leader in the same term.
        self.send_once_durable(candidate, message, out);
    }

    pub(super) fn count_pre_vote(
        &mut self,
        from: u32,
        request_term: Term,
        granted: bool,
        out: &mut Effects<C, S, R>,
    ) {
        let is_current = self.volatile.role == Role::PreCandidate && request_term == self.term();
        if is_current && self.record_vote(from, granted) {
            self.start_election(out);
        }
    }

    pub(super) fn count_vote(
        &mut self,
        from: u32,
        term: Term,
        granted: bool,
        out: &mut Effects<C, S, R>,
    ) {
        // A vote from an earlier term binds the voter only in that term.
        let is_current = self.volatile.role == Role::Candidate && term == self.term();
        if is_current && self.record_vote(from, granted) {
            self.become_leader(out);
        }
    }

    /// Counts the candidate's own vote once it is durable. In a single-replica group, that vote wins the election.
    pub(super) fn count_own_vote(&mut self, out: &mut Effects<C, S, R>) {
        if self.durability.is_synced() {
            self.count_vote(self.me, self.term(), true, out);
        }
    }

    /// Records a vote. Returns true once a majority has voted for this replica.
    fn record_vote(&mut self, from: u32, granted: bool) -> bool {
        if let Some(vote) = self.volatile.votes.get_mut(from as usize) {
            *vote = Some(granted);
        }
        let votes = &self.volatile.votes;
        let vote_of = |member: u32| votes.get(member as usize).copied().flatten();
        self.configuration().vote(vote_of) == Vote::Won
    }

    /// Steps down if `term` is the current term: a candidate that hears from a leader of its own term has lost the election.
    pub(super) fn yield_to_leader(&mut self, term: Term, out: &mut Effects<C, S, R>) {
        if term == self.term() {
            self.become_follower(out);
        }
    }

    /// Becomes a follower in the current term, and abandons the duties of the former role.
    pub(super) fn become_follower(&mut self, out: &mut Effects<C, S, R>) {
        let was_leader = self.volatile.role == Role::Leader;
        self.volatile.role = Role::Follower;
        self.volatile.votes.clear();
        if was_leader {
            out.extend([Timer::Heartbeat, Timer::Quorum].map(Output::CancelTimer));
            self.set_election_timer(out);
            self.abandon_requests(out);
        }
    }
}
