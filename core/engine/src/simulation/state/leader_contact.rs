//! How a caller keeps track of its callee's leader.

use netsplit_base::time::Instant;
use netsplit_machines::traffic::LoadBalancer;

use super::call::Attempt;
use crate::vocabulary::{Outcome, Verb};

/// The number of consecutive timeouts after which a caller assumes that the leader is gone.
const MAX_TIMEOUTS: u8 = 2;

/// A caller's recent results from the presumed leader. Reads and writes are tracked separately, because a leader whose writes block may still serve
/// reads.
#[derive(Clone, Default)]
pub(crate) struct LeaderContact {
    read_timeouts: TimeoutStreak,
    write_timeouts: TimeoutStreak,
    /// The former leader, if it was abandoned only because writes timed out. Writes then search for another leader.
    write_blocked_leader: Option<u32>,
    /// True if the former leader still answers reads, in which case reads keep going to it.
    serves_reads: bool,
}

#[derive(Clone, Default)]
struct TimeoutStreak {
    last_response: Instant,
    /// The number of timed-out attempts that were sent after the last response.
    timeouts: u8,
}

impl TimeoutStreak {
    /// Counts the timeout of an attempt sent at `sent_at`. Returns true if the leader should be assumed gone.
    fn record_timeout(&mut self, sent_at: Instant) -> bool {
        let no_response_since = self.last_response <= sent_at;
        self.timeouts = self.timeouts.saturating_add(u8::from(no_response_since));
        no_response_since && self.timeouts >= MAX_TIMEOUTS
    }
}

impl LeaderContact {
    /// Picks the presumed leader for a request, if a leader is known, and increments its request count.
    #[inline]
    pub(crate) fn pick_leader(
        &self,
        balancer: &mut LoadBalancer,
        verb: Verb,
        avoid: &[u32],
    ) -> Option<u32> {
        if balancer.leader().is_some() || verb.mutates() || !self.serves_reads {
            return balancer.choose_leader(avoid);
        }
        let process = self.write_blocked_leader.filter(|process| !avoid.contains(process))?;
        balancer.bind(process);
        Some(process)
    }

    /// Updates the presumed leader from an attempt's outcome.
    ///
    /// An error response proves that the leader is alive, and a single timeout may just be a slow request. Neither makes the caller try the followers.
    pub(crate) fn record_outcome(
        &mut self,
        balancer: &mut LoadBalancer,
        (verb, needs_leader): (Verb, bool),
        attempt: &Attempt,
        outcome: Outcome,
        now: Instant,
    ) {
        let callee = attempt.callee;
        let is_write = verb.mutates();
        let is_leader = balancer.leader() == Some(callee);
        let streak = if is_write { &mut self.write_timeouts } else { &mut self.read_timeouts };
        let should_distrust = match outcome {
            Outcome::Timeout => !is_leader || streak.record_timeout(attempt.sent_at),
            Outcome::Refused | Outcome::NotLeader | Outcome::Deposed | Outcome::Unavailable => true,
            _ => false,
        };
        if should_distrust {
            balancer.distrust(callee);
            if !is_write || outcome != Outcome::Timeout {
                self.write_blocked_leader.take_if(|process| *process == callee);
            } else if is_leader {
                self.serves_reads = self.read_timeouts.last_response > attempt.sent_at;
                self.write_blocked_leader = Some(callee);
            }
        } else if is_leader && outcome != Outcome::Timeout {
            (streak.last_response, streak.timeouts) = (now, 0);
            self.write_blocked_leader = None;
        } else if needs_leader && outcome.is_settled() {
            self.serves_reads |= !is_write && self.write_blocked_leader == Some(callee);
            balancer.note_leader_response(callee);
        }
    }
}
