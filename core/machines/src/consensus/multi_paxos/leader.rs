//! Leader: runs phase two for each entry, and serves reads without logging them.

use std::sync::Arc;

use netsplit_base::machine::Output;

use super::super::paxos::Ballot;
use super::super::waiting::PendingRequests;
use super::super::{ClientCommand, ClientReply, Payload, StateMachine, quorum};
use super::message::Accept;
use super::{Effects, Entry, Index, MultiPaxos, MultiPaxosMessage, Record, Role, Timer};

/// The leader's view of one replica's progress.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Progress {
    /// The highest index sent to the replica.
    sent_index: Index,
    /// The highest index at which the replica's durable log matches the leader's.
    match_index: Index,
    /// The latest heartbeat round that the replica acknowledged.
    acked_round: u64,
}

/// Volatile state of a leader.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct LeaderState<Q, R> {
    /// Progress of each replica, the leader included.
    progress: Vec<Progress>,
    /// The last index inherited from earlier ballots. Reads wait until it is applied.
    last_inherited_index: Index,
    /// Requests that are not answered yet.
    pub(super) pending_requests: PendingRequests<Q, R>,
}

impl<Q, R> Default for LeaderState<Q, R> {
    fn default() -> Self {
        Self {
            progress: Vec::new(),
            last_inherited_index: 0,
            pending_requests: PendingRequests::default(),
        }
    }
}

impl<C: Clone, S: StateMachine<C>, R> MultiPaxos<C, S, R> {
    /// Becomes leader, and proposes the inherited entries again.
    pub(super) fn become_leader(
        &mut self,
        inherited: Arc<[Entry<C>]>,
        out: &mut Effects<C, S::Reply, R>,
    ) {
        let progress = Progress { sent_index: self.applied_to, match_index: 0, acked_round: 0 };
        self.role = Role::Leader;
        self.leader = Some(self.me);
        self.leader_state = LeaderState {
            progress: vec![progress; self.parameters.replicas as usize],
            last_inherited_index: self.applied_to + inherited.len() as Index,
            pending_requests: PendingRequests::default(),
        };
        out.push(Output::CancelTimer(Timer::Election));
        self.propose(self.applied_to, inherited, out);
        self.set_heartbeat_timer(out);
    }

    /// Accepts entries locally and sends them to the replicas that are up to date. The disk write runs in parallel with the sends, and
    /// counts towards the quorum once it is durable.
    fn propose(
        &mut self,
        after: Index,
        entries: Arc<[Entry<C>]>,
        out: &mut Effects<C, S::Reply, R>,
    ) {
        let ballot = self.promised();
        debug_assert_eq!(self.role, Role::Leader, "phase two follows phase one");
        debug_assert_eq!(ballot.proposer, self.me, "a ballot has one proposer");
        debug_assert!(
            after >= self.applied_to,
            "a leader never replaces an entry that it has applied"
        );
        let record = Record::Accepted { ballot, after, entries, chosen: self.applied_to };
        self.durable.write(&record);
        self.match_index = self.last_index();
        for to in self.peers() {
            if self.leader_state.progress[to as usize].sent_index == after {
                self.send_entries(to, out);
            }
        }
        self.persist(record, out);
        out.push(Output::Send {
            to: self.me,
            message: MultiPaxosMessage::Accepted {
                ballot,
                joined: self.match_index,
                gap: false,
                round: 0,
            },
        });
    }

    pub(super) fn handle_request(
        &mut self,
        request: R,
        command: ClientCommand<C, S::Query>,
        out: &mut Effects<C, S::Reply, R>,
    ) {
        match command {
            ClientCommand::Execute { stamp, command } => {
                let entry = Entry {
                    proposed: self.promised(),
                    payload: Payload::Command { stamp, command },
                };
                let after = self.last_index();
                self.leader_state.pending_requests.add_write(after + 1, request);
                self.propose(after, [entry].into(), out);
            }
            ClientCommand::Read(query) => {
                self.leader_state.pending_requests.add_read(request, query);
                self.answer_reads(out);
            }
        }
    }

    /// Serves a read locally if follower reads are enabled and index `seen` is applied; otherwise the leader serves it. Every replica
    /// applies a prefix of the same log, so follower reads are causally consistent.
    pub(super) fn handle_read(
        &mut self,
        request: R,
        (query, seen): (S::Query, Index),
        out: &mut Effects<C, S::Reply, R>,
    ) {
        if self.parameters.follower_reads && seen <= self.applied_to {
            let answer = ClientReply::Done(self.state().query(&query));
            out.push(Output::Reply { request, answer });
        } else if self.role == Role::Leader {
            self.handle_request(request, ClientCommand::Read(query), out);
        } else {
            self.redirect_to_leader(request, out);
        }
    }

    pub(super) fn on_heartbeat_timeout(&mut self, out: &mut Effects<C, S::Reply, R>) {
        if self.role == Role::Leader {
            let confirmed_round = self.confirmed_round();
            self.leader_state.pending_requests.begin_round_if_needed(confirmed_round);
            self.broadcast_heartbeat(out);
        }
    }

    /// Sends every replica a heartbeat with its next unsent entries.
    fn broadcast_heartbeat(&mut self, out: &mut Effects<C, S::Reply, R>) {
        for to in self.peers() {
            self.send_entries(to, out);
        }
        self.set_heartbeat_timer(out);
    }

    fn set_heartbeat_timer(&self, out: &mut Effects<C, S::Reply, R>) {
        let heartbeat = self.parameters.heartbeat;
        out.push(Output::timer(Timer::Heartbeat, heartbeat));
    }

    /// Phase 2a: sends replica `to` its next batch of entries.
    fn send_entries(&mut self, to: u32, out: &mut Effects<C, S::Reply, R>) {
        let after = self.leader_state.progress[to as usize].sent_index;
        let unsent_slots = self.log().iter().skip(after as usize);
        let batch = unsent_slots.take(self.parameters.batch.max(1) as usize);
        let entries: Arc<[_]> = batch.map(|slot| slot.value.clone()).collect();
        self.leader_state.progress[to as usize].sent_index += entries.len() as Index;
        let message = MultiPaxosMessage::Accept(Accept {
            ballot: self.promised(),
            after,
            entries,
            chosen: self.applied_to,
            round: self.leader_state.pending_requests.round(),
        });
        out.push(Output::Send { to, message });
    }

    /// Records an acknowledgement. If the replica reports a gap, resends from the end of its matching prefix.
    pub(super) fn count_accepted(
        &mut self,
        from: u32,
        ballot: Ballot,
        (joined, gap): (Index, bool),
        round: u64,
        out: &mut Effects<C, S::Reply, R>,
    ) {
        // A value is chosen only when a quorum accepts it in the same ballot.
        if self.role != Role::Leader || ballot != self.promised() {
            return;
        }
        let last_index = self.last_index();
        let progress = &mut self.leader_state.progress[from as usize];
        progress.match_index = progress.match_index.max(joined);
        progress.acked_round = progress.acked_round.max(round);
        progress.sent_index = if gap { joined } else { progress.sent_index.max(joined) };
        if from != self.me && (gap || progress.sent_index < last_index) {
            self.send_entries(from, out);
        }
        let match_indexes = self.leader_state.progress.iter().map(|progress| progress.match_index);
        let quorum_size = self.parameters.commit_quorum.into();
        self.apply_up_to(quorum::quorum_index(quorum_size, &match_indexes), out);
        self.answer_reads(out);
    }

    /// The latest round acknowledged by a commit quorum, counting the leader. That quorum intersects every election quorum, so no newer
    /// leader existed when the round began.
    fn confirmed_round(&self) -> u64 {
        let current_round = self.leader_state.pending_requests.round();
        let replicas = (0..).zip(&self.leader_state.progress);
        let rounds =
            replicas.map(
                |(replica, progress)| {
                    if replica == self.me { current_round } else { progress.acked_round }
                },
            );
        quorum::quorum_index(self.parameters.commit_quorum.into(), &rounds)
    }

    /// Answers the reads whose heartbeat round is confirmed, then begins a new round for reads that arrived in the meantime.
    fn answer_reads(&mut self, out: &mut Effects<C, S::Reply, R>) {
        if !self.leader_state.pending_requests.has_reads() {
            return;
        }
        let confirmed_round = self.confirmed_round();
        self.answer_confirmed_reads(confirmed_round, out);
        let no_round_in_flight = confirmed_round == self.leader_state.pending_requests.round();
        if no_round_in_flight
            && self.leader_state.pending_requests.begin_round_if_needed(confirmed_round)
        {
            self.broadcast_heartbeat(out);
            self.answer_confirmed_reads(self.confirmed_round(), out);
        }
    }

    fn answer_confirmed_reads(&mut self, confirmed_round: u64, out: &mut Effects<C, S::Reply, R>) {
        // An earlier leader may have acknowledged any inherited entry, so a read must reflect them all.
        if self.applied_to < self.leader_state.last_inherited_index {
            return;
        }
        for (request, query) in self.leader_state.pending_requests.take_reads(confirmed_round) {
            let answer = ClientReply::Done(self.state().query(&query));
            out.push(Output::Reply { request, answer });
        }
    }

    /// Fails pending writes with `Deposed`, since their outcome is unknown, and redirects pending reads.
    pub(super) fn abandon_requests(&mut self, out: &mut Effects<C, S::Reply, R>) {
        let (writes, reads) = std::mem::take(&mut self.leader_state).pending_requests.abandon();
        out.extend(writes.map(|request| Output::Reply { request, answer: ClientReply::Deposed }));
        reads.for_each(|request| self.redirect_to_leader(request, out));
    }
}
