//! How a caller keeps track of its callee's leader.

use netsplit_base::time::Instant;
use netsplit_machines::traffic::LoadBalancer;

use super::call::Attempt;
use crate::vocabulary::{Outcome, Verb};

/// The number of timeouts after which the leader counts as lost.
const MAX_TIMEOUTS: u8 = 2;

/// A caller's recent attempts at the process that it takes for the leader. A leader whose writes block may still serve reads.
#[derive(Default)]
pub(crate) struct LeaderContact {
    reads: TimeoutStreak,
    writes: TimeoutStreak,
    /// The former leader, if only its writes have timed out. Writes look for another leader.
    blocked: Option<u32>,
    /// True if the former leader has answered a read since, so that reads stay with it.
    serves_reads: bool,
}

#[derive(Default)]
struct TimeoutStreak {
    last_response: Instant,
    /// The number of timed-out attempts that were sent after the last response.
    timeouts: u8,
}

impl TimeoutStreak {
    /// Counts the timeout of an attempt that was `sent` at this time. Returns true if the leader counts as lost.
    fn time_out(&mut self, sent: Instant) -> bool {
        let is_silent = self.last_response <= sent;
        self.timeouts = self.timeouts.saturating_add(u8::from(is_silent));
        is_silent && self.timeouts >= MAX_TIMEOUTS
    }
}

impl LeaderContact {
    /// Picks the process that should get a request for the leader, if one is known, and counts the request.
    #[inline]
    pub(crate) fn choose(
        &self,
        balancer: &mut LoadBalancer,
        verb: Verb,
        avoid: &[u32],
    ) -> Option<u32> {
        if balancer.leader().is_some() || verb.mutates() || !self.serves_reads {
            return balancer.choose_leader(avoid);
        }
        let process = self.blocked.filter(|process| !avoid.contains(process))?;
        balancer.bind(process);
        Some(process)
    }

    /// Updates the presumed leader from an attempt's outcome.
    ///
    /// An error response shows that the process is there, and a timeout may be a slow request. Neither is a reason to try the followers.
    pub(crate) fn record(
        &mut self,
        balancer: &mut LoadBalancer,
        (verb, needs_leader): (Verb, bool),
        attempt: &Attempt,
        outcome: Outcome,
        now: Instant,
    ) {
        let (callee, is_write) = (attempt.callee, verb.mutates());
        let is_leader = balancer.leader() == Some(callee);
        let streak = if is_write {
            &mut self.writes
        } else {
            &mut self.reads
        };
        let is_gone = match outcome {
            Outcome::Timeout => !is_leader || streak.time_out(attempt.sent),
            Outcome::Refused | Outcome::NotLeader | Outcome::Deposed | Outcome::Unavailable => true,
            _ => false,
        };
        if is_gone {
            balancer.distrust(callee);
            if !is_write || outcome != Outcome::Timeout {
                self.blocked.take_if(|process| *process == callee);
            } else if is_leader {
                self.serves_reads = self.reads.last_response > attempt.sent;
                self.blocked = Some(callee);
            }
        } else if is_leader && outcome != Outcome::Timeout {
            (streak.last_response, streak.timeouts) = (now, 0);
            self.blocked = None;
        } else if needs_leader && outcome.is_settled() {
            self.serves_reads |= !is_write && self.blocked == Some(callee);
            balancer.note_leader_response(callee);
        }
    }
}
