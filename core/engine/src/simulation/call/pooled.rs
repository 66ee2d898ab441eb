//! Attempts that are bound to one process of the callee, by their connection or by the caller's machine.
//!
//! A connection pool is the last gate. It asks for the process first, because the attempt needs a connection to that process.

use crate::gate::BULKHEAD;
use crate::packet::CallId;
use crate::recording::Stepped;
use crate::simulation::run::Simulation;
use crate::simulation::state::call::Tickets;
use crate::vocabulary::Outcome;

impl Simulation {
    /// The process that the next attempt needs a connection to. The request is counted only when it is sent.
    pub(super) fn choose_for_pool(&mut self, id: CallId, broken: &[u32]) -> Option<u32> {
        let call = self.calls.get_mut(id)?;
        if std::mem::take(&mut call.is_redirected) {
            return Some(call.callee);
        }
        let (process, route) = (call.process, call.route);
        self.driver_chosen_callee(id).or_else(|| {
            let mut avoid = broken.to_vec();
            if let Some(primary) = self.avoided_primary(id)
                && let Err(position) = avoid.binary_search(&primary)
            {
                avoid.insert(position, primary);
            }
            let callee = self.choose(id, &avoid)?;
            self.policies
                .load_balancer(process, route)
                .done(callee, true);
            Some(callee)
        })
    }

    /// The instance at which an attempt has a slot, if its bulkhead limits each instance.
    pub(super) fn assigned_instance(
        &mut self,
        caller: (u32, u16, u32),
        tickets: Tickets,
    ) -> Option<u32> {
        let slot = tickets.get(BULKHEAD)?;
        self.with_gate(caller, BULKHEAD, |bulkhead, _| bulkhead.bound_to(slot))?
    }

    /// The process that the caller's driver picks for a call, such as the owner of a partition.
    fn driver_chosen_callee(&self, id: CallId) -> Option<u32> {
        let call = self.calls.get(id)?;
        let context = &call.context;
        self.processes
            .driver_chosen_callee(call.process, call.route, context.key, context.value)
    }

    /// Sends an attempt to the process that it is bound to. Returns false if it is not bound.
    pub(super) fn send_bound(&mut self, id: CallId, tickets: Tickets) -> bool {
        let Some(caller) = self.calls.get(id).map(super::Call::origin) else {
            return false;
        };
        let leased = tickets.all().find_map(|(gate, ticket)| {
            self.with_gate(caller, gate, |policy, _| {
                Some((policy.bound_to(ticket)?, policy.is_connected(ticket)))
            })?
        });
        let leased = leased.or_else(|| {
            self.avoided_primary(id)?;
            Some((self.choose_for_pool(id, &[])?, true))
        });
        let Some((callee, is_connected)) =
            leased.or_else(|| Some((self.driver_chosen_callee(id)?, true)))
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

    /// Fails an attempt that has no connection. It counts against that process, and a retry avoids the process.
    fn fail_unconnected(&mut self, id: CallId, callee: u32, tickets: Tickets) {
        let Some(call) = self.calls.get_mut(id) else {
            return;
        };
        call.callee = callee;
        let caller = call.origin();
        self.policies
            .load_balancer(caller.0, caller.1)
            .done(callee, false);
        if self.settings.routes[caller.1 as usize].pools_per_instance {
            self.record_health(caller, callee, Outcome::Refused);
        }
        self.return_tickets(caller, tickets, Outcome::Refused);
        self.fail_fast(id, Outcome::Refused);
    }

    /// Follows a redirect: the attempt returns its connection and asks the pool for one to the leader.
    pub(super) fn redirect_pooled(&mut self, id: CallId, leader: u32, mut tickets: Tickets) {
        let Some(call) = self.calls.get_mut(id) else {
            return;
        };
        let caller = call.origin();
        let load_balancer = self.policies.load_balancer(caller.0, caller.1);
        load_balancer.prefer(leader);
        load_balancer.done(leader, true);
        if call.at_gate.is_some() {
            // Only one attempt of a call can wait at a gate, so the hedged attempt carries on alone.
            return self.return_tickets(caller, tickets, Outcome::NotLeader);
        }
        call.redirect();
        (call.callee, call.is_redirected) = (leader, true);
        let mut gates = self.settings.routes[caller.1 as usize].gates.iter();
        let pool =
            gates.position(|gate| gate.as_ref().is_some_and(|gate| gate.holds_connections()));
        let pool = pool.unwrap_or_default();
        self.return_tickets(caller, tickets.split_off(pool), Outcome::NotLeader);
        self.recorder
            .step(self.now, caller.2, Stepped::Due { call: id });
        if self.assigned_instance(caller, tickets).is_some() {
            // The slot belongs to the follower, so the attempt needs a new one.
            self.return_tickets(caller, tickets.take(BULKHEAD), Outcome::NotLeader);
            return self.pass_gates(id, tickets, BULKHEAD);
        }
        self.pass_gates(id, tickets, pool);
    }
}
