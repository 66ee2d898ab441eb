//! Lease reads: the leader serves reads locally while no other leader can exist (dissertation, section 6.4.1).

use std::collections::VecDeque;

use netsplit_base::time::{Instant, Span};

use super::super::StateMachine;
use super::{Input, Raft, RaftMessage, Role, Term};

/// A replica's lease settings and volatile lease state.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Lease {
    duration: Span,
    /// True from a restart until the first input.
    has_restarted: bool,
    /// The latest round that this leader has started. Round 0 counts as confirmed without a reply, so it grants no lease.
    latest_round: u64,
    /// Rounds whose lease has not expired, oldest first, with their expiry by the local clock.
    round_expiries: VecDeque<(u64, Instant)>,
}

impl Lease {
    /// The state of a replica that starts in `term`.
    pub(super) fn new(duration: Span, term: Term) -> Self {
        Self { duration, has_restarted: term > 0, latest_round: 0, round_expiries: VecDeque::new() }
    }
}

impl<C: Clone, S: StateMachine<C>, R> Raft<C, S, R> {
    /// Drops expired rounds; called before each step. After a restart, the replica assumes that it has just granted a lease, because it has forgotten
    /// when it last heard from a leader.
    pub(super) fn expire_lease(&mut self, now: Instant) {
        let Some(lease) = &mut self.lease else {
            return;
        };
        if std::mem::take(&mut lease.has_restarted) {
            self.volatile.heard_at = Some(now);
        }
        let expired_count = lease.round_expiries.partition_point(|(_, expiry)| *expiry <= now);
        lease.round_expiries.drain(..expired_count);
    }

    /// Records the heartbeat round that the step has started, if any; called after each step.
    pub(super) fn record_lease_round(&mut self, now: Instant) {
        let Some(lease) = &mut self.lease else {
            return;
        };
        let round = self.leader_state.pending_requests.round();
        if self.volatile.role != Role::Leader {
            lease.round_expiries.clear();
        } else if round > lease.latest_round {
            lease.round_expiries.push_back((round, now + lease.duration));
        }
        lease.latest_round = round;
    }

    /// True if a majority has confirmed a round whose lease has not expired, and the leader's state is up to date.
    pub(super) fn holds_lease(&self) -> bool {
        let oldest_round = self.lease.as_ref().and_then(|lease| lease.round_expiries.front());
        oldest_round.is_some_and(|(round, _)| {
            *round <= self.confirmed_round() && self.has_committed_in_term()
        })
    }

    /// True for a vote request that arrives while a leader may hold a lease, or is alive and [protected](super::Parameters::ignore_candidates). The replica neither votes nor adopts the candidate's
    /// term (dissertation, section 4.2.3).
    pub(super) fn is_blocked_by_lease(&self, now: Instant, input: &Input<C, S, R>) -> bool {
        let is_vote_request =
            matches!(input, Input::Received { message: RaftMessage::RequestVote { .. }, .. });
        let is_protected = self.parameters.ignore_candidates && self.volatile.leader.is_some();
        (self.lease.is_some() || is_protected) && is_vote_request && self.has_live_leader(now)
    }
}
