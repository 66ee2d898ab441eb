//! Optional behaviour in which widely used implementations differ from the paper. It affects timing, never safety.

use netsplit_base::machine::Output;
use netsplit_base::time::Instant;

use super::super::StateMachine;
use super::{Effect, Input, Raft, RaftMessage};

impl<C: Clone, S: StateMachine<C>, R> Raft<C, S, R> {
    /// Makes a replica refuse votes until it has noticed the loss of its leader itself, as in hashicorp/raft. Call it after [`Raft::recover`].
    ///
    /// Heartbeats do not reset the election timer. Whenever it expires, the follower checks whether the leader has been silent for
    /// `election_min`. A failover thus waits for a majority to notice, and usually for a second election.
    #[must_use]
    pub fn with_sticky_followers(mut self) -> Self {
        self.is_sticky = true;
        self
    }

    /// Makes a leader send each new commit index at once instead of with its next message, as in etcd. Call it after [`Raft::recover`].
    #[must_use]
    pub fn with_commit_announcements(mut self) -> Self {
        self.announces_commits = true;
        self
    }

    /// Makes a replica ignore vote requests while its leader is alive, as etcd does with check-quorum (dissertation, section 4.2.3). Call it after
    /// [`Raft::recover`].
    ///
    /// A member that has lost only its link to the leader then cannot depose that leader.
    #[must_use]
    pub fn with_ignored_candidates(mut self) -> Self {
        self.ignores_candidates = true;
        self
    }

    /// Builds the rejection of a vote request, if this replica is sticky and knows a leader other than the candidate. The replica does not adopt the
    /// candidate's term.
    pub(super) fn sticky_vote_rejection(&self, input: &Input<C, S, R>) -> Option<Effect<C, S, R>> {
        let leader = self.volatile.leader.filter(|_| self.is_sticky)?;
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
        if self.is_sticky && !self.has_live_leader(now) {
            self.volatile.leader = None;
        }
        self.is_sticky && self.volatile.leader.is_some()
    }
}
