//! Client requests: commands go through the log, and reads bypass it (section 8; dissertation, sections 6.2 to 6.4).

use netsplit_base::machine::Output;

use super::super::{ClientCommand, ClientReply, Payload, StateMachine};
use super::{Content, Effect, Effects, Index, Raft, ReadMode, Role};

impl<Q, R> super::leader::LeaderState<Q, R> {
    /// Replies to the client that is waiting on this replica for the command at `index`, if there is one.
    pub(super) fn answer_write<C, S: StateMachine<C>>(
        &mut self,
        index: Index,
        answer: ClientReply<S::Reply>,
        out: &mut Effects<C, S, R>,
    ) {
        if let Some(request) = self.pending_requests.take_write(index) {
            out.push(Output::Reply { request, answer });
        }
    }
}

impl<C: Clone, S: StateMachine<C>, R> Raft<C, S, R> {
    pub(super) fn handle_request(
        &mut self,
        request: R,
        command: ClientCommand<C, S::Query>,
        out: &mut Effects<C, S, R>,
    ) {
        match command {
            ClientCommand::Execute { stamp, command } => {
                let index = self.append(Content::Payload(Payload::Command { stamp, command }));
                self.leader_state.pending_requests.add_write(index, request);
                self.replicate(out);
            }
            ClientCommand::Read(query) => match self.parameters.read_mode {
                ReadMode::LeaderLocal | ReadMode::Any => {
                    out.push(self.read_reply(request, &query));
                }
                ReadMode::ReadIndex | ReadMode::Causal if self.holds_lease() => {
                    out.push(self.read_reply(request, &query));
                }
                ReadMode::ReadIndex | ReadMode::Causal => {
                    self.start_read_index(request, query, out);
                }
            },
        }
    }

    /// Serves a read locally if the read mode allows it; otherwise the leader must serve it.
    pub(super) fn handle_read(
        &mut self,
        request: R,
        (query, seen): (S::Query, Index),
        out: &mut Effects<C, S, R>,
    ) {
        let can_serve_locally = match self.parameters.read_mode {
            ReadMode::LeaderLocal | ReadMode::ReadIndex => false,
            ReadMode::Any => true,
            ReadMode::Causal => seen <= self.volatile.last_applied,
        };
        if can_serve_locally {
            out.push(self.read_reply(request, &query));
        } else if self.volatile.role == Role::Leader {
            self.handle_request(request, ClientCommand::Read(query), out);
        } else {
            self.redirect_to_leader(request, out);
        }
    }

    /// Replies `NotLeader`, with the leader as a hint if it is known.
    pub(super) fn redirect_to_leader(&self, request: R, out: &mut Effects<C, S, R>) {
        let answer = ClientReply::NotLeader { hint: self.volatile.leader };
        out.push(Output::Reply { request, answer });
    }

    fn start_read_index(&mut self, request: R, query: S::Query, out: &mut Effects<C, S, R>) {
        self.leader_state.pending_requests.add_read(request, query);
        self.answer_reads(out);
    }

    /// Answers the reads whose heartbeat round is confirmed, then begins a new round for reads that arrived in the meantime.
    pub(super) fn answer_reads(&mut self, out: &mut Effects<C, S, R>) {
        if !self.leader_state.pending_requests.has_reads() {
            return;
        }
        let confirmed_round = self.confirmed_round();
        self.answer_confirmed_reads(confirmed_round, out);
        let no_round_in_flight = confirmed_round == self.leader_state.pending_requests.round();
        if no_round_in_flight && self.retry_reads() {
            self.broadcast_heartbeat(out);
            self.answer_confirmed_reads(self.confirmed_round(), out);
        }
    }

    fn answer_confirmed_reads(&mut self, confirmed_round: u64, out: &mut Effects<C, S, R>) {
        // A new leader's commit index may lag its predecessor's, so its state may still lack acknowledged writes.
        if !self.has_committed_in_term() {
            return;
        }
        let reads = self.leader_state.pending_requests.take_reads(confirmed_round).into_iter();
        out.extend(reads.map(|(request, query)| self.read_reply(request, &query)));
    }

    /// Begins another heartbeat round if any read is waiting for confirmation. Returns true if a round began.
    pub(super) fn retry_reads(&mut self) -> bool {
        let confirmed_round = self.confirmed_round();
        self.leader_state.pending_requests.begin_round_if_needed(confirmed_round)
    }

    /// True if an entry of this term is committed, so that every entry before it is known to be committed.
    pub(super) fn has_committed_in_term(&self) -> bool {
        let commit = self.durable.log.position(self.volatile.commit_index);
        commit.is_some_and(|commit| commit.term == self.term())
    }

    fn read_reply(&self, request: R, query: &S::Query) -> Effect<C, S, R> {
        let answer = ClientReply::Done(self.state().query(query));
        Output::Reply { request, answer }
    }

    /// Fails pending writes with `Deposed`, since their outcome is unknown, and redirects pending reads.
    pub(super) fn abandon_requests(&mut self, out: &mut Effects<C, S, R>) {
        let (writes, reads) = std::mem::take(&mut self.leader_state).pending_requests.abandon();
        out.extend(writes.map(|request| Output::Reply { request, answer: ClientReply::Deposed }));
        reads.for_each(|request| self.redirect_to_leader(request, out));
    }
}
