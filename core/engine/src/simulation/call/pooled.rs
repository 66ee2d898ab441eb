//! Attempts that are pinned to one callee instance, by their pooled connection or by the caller's driver.
//!
//! The connection pool is the last admission policy (gate). It runs load balancing before admitting an attempt, because it must supply a connection to
//! the chosen instance.

use crate::gate::BULKHEAD;
use crate::packet::CallId;
use crate::recording::StepEvent;
use crate::simulation::run::Simulation;
use crate::simulation::state::call::Permits;
use crate::vocabulary::Outcome;

impl Simulation {
    /// Picks the instance to which the next attempt needs a connection. The instance's request count rises only when the attempt is sent.
    pub(super) fn choose_for_pool(&mut self, id: CallId, broken: &[u32]) -> Option<u32> {
        let call = self.calls.get_mut(id)?;
        if std::mem::take(&mut call.is_redirected) {
            return Some(call.callee);
        }
        let process = call.process;
        let route = call.route;
        self.driver_chosen_callee(id).or_else(|| {
            let mut avoid = broken.to_vec();
            if let Some(primary) = self.avoided_primary(id)
                && let Err(position) = avoid.binary_search(&primary)
            {
                avoid.insert(position, primary);
            }
            let callee = self.choose_instance(id, &avoid)?;
            self.policies.load_balancer(process, route).done(callee, true);
            Some(callee)
        })
    }

    /// The instance for which an attempt holds a permit, if its bulkhead has per-instance limits.
    pub(super) fn assigned_instance(
        &mut self,
        caller: (u32, u16, u32),
        tickets: Permits,
    ) -> Option<u32> {
        let permit = tickets.get(BULKHEAD)?;
        self.with_gate(caller, BULKHEAD, |bulkhead, _| bulkhead.bound_to(permit))?
    }

    /// The process that the caller's driver picks for a call, such as the owner of a partition.
    fn driver_chosen_callee(&self, id: CallId) -> Option<u32> {
        let call = self.calls.get(id)?;
        let context = &call.context;
        self.processes.driver_chosen_callee(call.process, call.route, context.key, context.value)
    }

    /// Sends an attempt to the instance that it is pinned to. Returns false if the attempt is not pinned.
    pub(super) fn send_if_pinned(&mut self, id: CallId, tickets: Permits) -> bool {
        let Some(caller) = self.calls.get(id).map(super::Call::origin) else {
            return false;
        };
        let pinned_target = tickets.by_gate().find_map(|(gate, ticket)| {
            self.with_gate(caller, gate, |policy, _| {
                Some((policy.bound_to(ticket)?, policy.is_connected(ticket)))
            })?
        });
        let pinned_target = pinned_target.or_else(|| {
            self.avoided_primary(id)?;
            Some((self.choose_for_pool(id, &[])?, true))
        });
        let Some((callee, is_connected)) =
            pinned_target.or_else(|| Some((self.driver_chosen_callee(id)?, true)))
        else {
            return false;
        };
        self.policies.load_balancer(caller.0, caller.1).bind(callee);
        if is_connected {
            self.send_attempt(id, callee, tickets);
        } else {
            self.fail_unconnected(id, callee, tickets);
        }
        true
    }

    /// Fails an attempt that could not connect to `callee`. The failure counts against that instance, so a retry avoids it.
    fn fail_unconnected(&mut self, id: CallId, callee: u32, tickets: Permits) {
        let Some(call) = self.calls.get_mut(id) else {
            return;
        };
        call.callee = callee;
        let caller = call.origin();
        self.policies.load_balancer(caller.0, caller.1).done(callee, false);
        if self.settings.routes[caller.1 as usize].pools_per_instance {
            self.record_health(caller, callee, Outcome::Refused);
        }
        self.return_tickets(caller, tickets, Outcome::Refused);
        self.fail_fast(id, Outcome::Refused);
    }

    /// Follows a leader redirect. The attempt returns its connection to the pool and requests a connection to the leader.
    pub(super) fn redirect_pooled(&mut self, id: CallId, leader: u32, mut tickets: Permits) {
        let Some(call) = self.calls.get_mut(id) else {
            return;
        };
        let caller = call.origin();
        let load_balancer = self.policies.load_balancer(caller.0, caller.1);
        load_balancer.prefer(leader);
        load_balancer.done(leader, true);
        if call.at_gate.is_some() {
            // Only one attempt per call can wait in admission control, so this attempt ends and the waiting hedge continues.
            return self.return_tickets(caller, tickets, Outcome::NotLeader);
        }
        call.plan_redirect();
        (call.callee, call.is_redirected) = (leader, true);
        let mut gates = self.settings.routes[caller.1 as usize].gates.iter();
        let pool_index =
            gates.position(|gate| gate.as_ref().is_some_and(|gate| gate.holds_connections()));
        let pool_index = pool_index.unwrap_or_default();
        self.return_tickets(caller, tickets.split_off(pool_index), Outcome::NotLeader);
        self.recorder.step(self.now, caller.2, StepEvent::Due { call: id });
        if self.assigned_instance(caller, tickets).is_some() {
            // The bulkhead permit is valid only for the follower, so the attempt needs a new permit.
            self.return_tickets(caller, tickets.take(BULKHEAD), Outcome::NotLeader);
            return self.pass_gates(id, tickets, BULKHEAD);
        }
        self.pass_gates(id, tickets, pool_index);
    }
}
