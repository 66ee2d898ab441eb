//! Acceptor: phase 1b for all entries at once, and phase 2b.

use netsplit_base::machine::Output;

use super::super::StateMachine;
use super::super::paxos::Ballot;
use super::message::Accept;
use super::{Effects, Index, MultiPaxos, MultiPaxosMessage, Record};

impl<C: Clone, S: StateMachine<C>, R> MultiPaxos<C, S, R> {
    /// Phase 1b. The promise is sent once it is durable.
    pub(super) fn handle_prepare(
        &mut self,
        from: u32,
        ballot: Ballot,
        after: Index,
        out: &mut Effects<C, S::Reply, R>,
    ) {
        if ballot <= self.promised() {
            return self.send_rejection(from, out);
        }
        self.become_follower(ballot, out);
        self.set_election_timer(out);
        self.update_and_persist(Record::Promised(ballot), out);
        let message = MultiPaxosMessage::Promise { ballot, accepted: self.accepted_after(after) };
        out.push(Output::Send { to: from, message });
    }

    fn send_rejection(&self, to: u32, out: &mut Effects<C, S::Reply, R>) {
        let promised = self.promised();
        let message = MultiPaxosMessage::Refused { promised };
        out.push(Output::Send { to, message });
    }

    /// Phase 2b. The reply is sent once the entries are durable.
    pub(super) fn handle_accept(
        &mut self,
        from: u32,
        accept: Accept<C>,
        out: &mut Effects<C, S::Reply, R>,
    ) {
        let Accept { ballot, after, entries, chosen, round } = accept;
        // The higher ballot's leader has already read this log in phase one, and would miss entries accepted now.
        if ballot < self.promised() {
            return self.send_rejection(from, out);
        }
        if ballot > self.promised() {
            self.become_follower(ballot, out);
            self.update_and_persist(Record::Promised(ballot), out);
        }
        self.leader = Some(from);
        self.set_election_timer(out);
        // An acknowledgement covers a whole prefix of the leader's log, so entries after a gap cannot be accepted.
        let has_gap = after > self.match_index;
        let last_index = after + entries.len() as Index;
        if !has_gap && last_index > self.match_index {
            let record = Record::Accepted { ballot, after, entries, chosen: self.applied_to };
            self.match_index = last_index;
            self.update_and_persist(record, out);
        } else {
            self.await_changes(out);
        }
        let message =
            MultiPaxosMessage::Accepted { ballot, joined: self.match_index, gap: has_gap, round };
        out.push(Output::Send { to: from, message });
        // Slots beyond the matching prefix may hold an earlier leader's values, which were not chosen.
        self.learn_chosen(chosen.min(self.match_index), out);
    }
}
