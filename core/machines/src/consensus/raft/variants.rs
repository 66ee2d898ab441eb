//! Optional behaviour in which widely used implementations differ from the paper. It affects timing, never safety.

use netsplit_base::machine::Output;
use netsplit_base::time::Instant;

use super::super::StateMachine;
use super::{Effect, Input, Raft, RaftMessage};

impl<C: Clone, S: StateMachine<C>, R> Raft<C, S, R> {
    /// Builds the rejection of a vote request, if this replica is sticky and knows a leader other than the candidate. The replica does not adopt the
    /// candidate's term.
    pub(super) fn sticky_vote_rejection(&self, input: &Input<C, S, R>) -> Option<Effect<C, S, R>> {
        let leader = self.volatile.leader.filter(|_| self.parameters.sticky_followers)?;
        let Input::Received { from, message } = input else {
            return None;
        };
        let term = self.term();
        let granted = false;
        let message = if let RaftMessage::PreVote { term: asked, .. } = *message {
            RaftMessage::PreVoteReply { term, asked, granted }
        } else if let RaftMessage::RequestVote { .. } = message {
            RaftMessage::RequestVoteReply { term, granted }
        } else {
            return None;
        };
        (*from != leader).then_some(Output::Send { to: *from, message })
    }

    /// Returns true if a sticky follower has heard from its leader recently, and otherwise makes it forget the leader. Called on an election timeout.
    pub(super) fn retain_live_leader(&mut self, now: Instant) -> bool {
        if self.parameters.sticky_followers && !self.has_live_leader(now) {
            self.volatile.leader = None;
        }
        self.parameters.sticky_followers && self.volatile.leader.is_some()
    }
}
