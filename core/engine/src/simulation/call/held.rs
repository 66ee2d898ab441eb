//! Connections that a request holds between its calls, as an open transaction or an ORM session does.

use crate::driver::TaskId;
use crate::gate::{GATES, GatePermit};
use crate::packet::CallId;
use crate::simulation::run::Simulation;
use crate::simulation::state::call::{Call, Permits};
use crate::vocabulary::{NO_REQUEST, Outcome};

/// The index of the connection pool, which is the last admission policy (gate) that an attempt passes.
pub(super) const POOL_GATE: usize = GATES - 1;

impl Simulation {
    /// The task that holds a call's connection. Subtasks share the connection of their request.
    fn connection_holder(&self, call: &Call) -> Option<TaskId> {
        self.settings.routes[usize::from(call.route)].holds_connection.then_some(())?;
        let task = self.tasks.forks.root(call.caller.task()?);
        self.tasks.get(task).map(|_| task)
    }

    /// Lets a request keep the connection of a finished attempt, unless the attempt timed out, was refused or was redirected.
    pub(super) fn hold_connection(&mut self, id: CallId, tickets: &mut Permits, outcome: Outcome) {
        if tickets.get(POOL_GATE).is_some()
            && !matches!(outcome, Outcome::Timeout | Outcome::Refused | Outcome::NotLeader)
            && let Some(call) = self.calls.get(id)
            && let (route, Some(task)) = (call.route, self.connection_holder(call))
            && let Some(entry) = self.calls.held_connections.entry(task)
        {
            let held_connections = entry.or_default();
            if held_connections.iter().all(|(held_route, _)| *held_route != route) {
                held_connections.push((route, tickets.split_off(POOL_GATE)));
            }
        }
    }

    /// Takes the connection that the call's request already holds, if any. A connection that cannot serve the call is returned to its pool.
    #[inline]
    pub(super) fn reuse_connection(
        &mut self,
        id: CallId,
        gate: usize,
        assigned: Option<u32>,
    ) -> Option<GatePermit> {
        if gate != POOL_GATE || self.calls.held_connections.is_empty() {
            return None;
        }
        let call = self.calls.get(id)?;
        let caller = call.origin();
        let task = self.connection_holder(call)?;
        let held_connections = self.calls.held_connections.get_mut(task)?;
        let (_, tickets) = held_connections
            .remove(held_connections.iter().position(|(route, _)| *route == caller.1)?);
        let ticket = tickets.get(POOL_GATE)?;
        let can_reuse = self.with_gate(caller, POOL_GATE, |pool, run| {
            run.call = id;
            pool.can_reuse(ticket, run) && (assigned.is_none() || assigned == pool.bound_to(ticket))
        })?;
        if !can_reuse {
            self.return_tickets(caller, tickets, Outcome::Success);
        }
        can_reuse.then_some(ticket)
    }

    /// Returns the connections of a finished task to their pools.
    #[cold]
    pub(in crate::simulation) fn release_connections(&mut self, task: TaskId, process: u32) {
        for (route, tickets) in self.calls.held_connections.remove(task).unwrap_or_default() {
            self.return_tickets((process, route, NO_REQUEST), tickets, Outcome::Success);
        }
    }
}
