//! Leadership transfer before a planned shutdown (dissertation, section 3.10).
//!
//! [`Raft::transfer_leadership`] describes the protocol.

use netsplit_base::machine::Output;

use super::super::StateMachine;
use super::{Effects, Raft, RaftMessage, Role, Term};

impl<C: Clone, S: StateMachine<C>, R> Raft<C, S, R> {
    /// True if this replica leads a group that has another voter.
    pub fn can_transfer_leadership(&self) -> bool {
        let mut voters = self.configuration().voters().iter();
        self.volatile.role == Role::Leader && voters.any(|voter| voter != self.me)
    }

    /// Hands leadership to a follower, as before a planned shutdown. It has no effect unless [`Self::can_transfer_leadership`].
    ///
    /// The leader keeps serving until a voter has stored its present log and has been sent every later entry. It then steps down,
    /// which ends its lease. It tells that voter to start an election at once (`TimeoutNow`), and the others not to wait for the lease.
    /// If a message is lost or reordered, the election timers take over.
    pub fn transfer_leadership(&mut self, out: &mut Effects<C, S, R>) {
        if self.can_transfer_leadership() {
            self.leader_state.transfer_after.get_or_insert(self.durable.log.last().index);
            self.continue_transfer(out);
        }
    }

    /// Completes a pending transfer once a follower has caught up. Voters would refuse a successor that lacks their entries.
    pub(super) fn continue_transfer(&mut self, out: &mut Effects<C, S, R>) {
        let Some(successor) =
            self.leader_state.transfer_after.and_then(|index| self.best_successor(index))
        else {
            return;
        };
        let term = self.term();
        let announcement = |to| Output::Send {
            to,
            message: RaftMessage::LeadershipTransfer { term, is_successor: to == successor },
        };
        out.extend(self.peers().map(announcement));
        (self.volatile.leader, self.volatile.heard_at) = (Some(successor), None);
        self.become_follower(out);
    }

    /// Handles the announcement that the leader of `term` has stepped down. The successor starts an election immediately.
    pub(super) fn receive_transfer(
        &mut self,
        term: Term,
        is_successor: bool,
        out: &mut Effects<C, S, R>,
    ) {
        if term != self.term() {
            return;
        }
        self.volatile.heard_at = None;
        if self.parameters.sticky_followers {
            self.volatile.leader = None;
        }
        if is_successor && self.may_campaign() {
            self.start_election(out);
        }
    }
}
