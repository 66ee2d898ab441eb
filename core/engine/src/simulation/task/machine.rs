//! Tasks that the machine of a process begins, or calls others for.

use super::{Stand, Task};
use crate::driver::TaskId;
use crate::packet::Request;
use crate::simulation::call::CallContext;
use crate::simulation::event_loop::Simulation;

impl Simulation {
    /// Context for a call that the machine makes on behalf of a task that is still there.
    pub(in crate::simulation) fn context_of_task(&self, id: TaskId) -> Option<(u16, CallContext)> {
        let Task {
            request, lineage, ..
        } = self.tasks.get(id)?;
        let context = CallContext {
            fortune: request.fortune,
            lineage: *lineage,
            request: request.request,
            key: request.key,
            value: request.value,
            verb: request.verb,
            original: request.original,
            traced: request.traced,
        };
        Some((request.attempt, context))
    }

    /// The machine of a process has something done.
    pub(in crate::simulation) fn start_background(
        &mut self,
        process: u32,
        program: u16,
        request: Request,
    ) {
        let task = Task {
            stand: Stand::Background(program),
            ..self.task(process, request)
        };
        let id = self.tasks.insert(task);
        self.tasks_of.add(process, id, &self.tasks);
        self.ready.push_back(id);
    }
}
