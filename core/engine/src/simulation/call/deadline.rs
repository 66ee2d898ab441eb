//! Deadline propagation: the callee learns how long its caller will wait, and stops working after that.
//!
//! Messages carry the remaining time, because clocks differ. Transit time is not subtracted.

use netsplit_machines::resilience::Deadline;

use crate::packet::Request;
use crate::simulation::run::Simulation;
use crate::simulation::state::call::Caller;

impl Simulation {
    /// Computes the deadline of a new call, on the caller's clock.
    pub(super) fn deadline_of_call(&self, caller: Caller, process: u32, route: u16) -> Deadline {
        let task = caller.task().and_then(|task| self.tasks.get(task));
        let inherited_deadline = match caller {
            Caller::Lookup { route } => self.deadline_of_lookup(process, route),
            _ => task.map_or(Deadline::NONE, |task| task.deadline),
        };
        match self.settings.routes[route as usize].deadline {
            Some(limit) => inherited_deadline.within(self.local_now(process), limit),
            None => inherited_deadline,
        }
    }

    /// Computes the deadline of a request that has just arrived, on the receiver's clock.
    pub(in crate::simulation) fn deadline_of_request(
        &self,
        process: u32,
        request: &Request,
    ) -> Deadline {
        Deadline::on_arrival(self.local_now(process), request.left.span())
    }

    /// True if the deadline has passed on the process's clock.
    pub(in crate::simulation) fn is_past_deadline(&self, process: u32, deadline: Deadline) -> bool {
        deadline != Deadline::NONE && deadline.is_over(self.local_now(process))
    }
}
