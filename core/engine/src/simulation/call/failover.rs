//! A caller that monitors the replicas of a store, and holds its requests while they have no leader.

use netsplit_base::time::Span;

use crate::packet::CallId;
use crate::simulation::event::Event;
use crate::simulation::run::Simulation;
use crate::vocabulary::Outcome;

/// The time between two looks for a leader: `minHeartbeatFrequencyMS` in MongoDB.
const POLL_INTERVAL: Span = Span::from_millis(500);

impl Simulation {
    /// Aims the next attempt at the leader. Without one, it postpones the attempt, or fails it after `limit`, and returns true.
    #[cold]
    pub(super) fn waits_for_leader(&mut self, id: CallId, limit: Span) -> bool {
        let Some(&call) = self.calls.get(id) else { return false };
        if !self.settings.routes[usize::from(call.route)].needs_leader(call.context.verb) {
            return false;
        }
        if let Some(leader) = self.current_primary(call.route) {
            self.policies.load_balancer(call.process, call.route).prefer(leader);
            return false;
        }
        let left = limit - (POLL_INTERVAL * u64::from(call.leader_polls)).min(limit);
        let delay =
            call.deadline.limit(self.local_now(call.process), Some(left.min(POLL_INTERVAL)));
        if let (Some(delay), Some(call)) =
            (delay.filter(|it| *it > Span::ZERO), self.calls.get_mut(id))
        {
            call.leader_polls += 1;
            let process = call.process;
            self.schedule_on_local_clock(process, delay, Event::Retry { call: id });
        } else {
            self.finish_call(id, Outcome::Timeout, 0);
        }
        true
    }
}
