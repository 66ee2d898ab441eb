//! Effects of tasks: what was done where it matters, whether it had been done before, and whether anybody still waits for it.

use netsplit_base::time::Span;
use netsplit_machines::events::EventChange;

use crate::driver::TaskId;
use crate::simulation::run::Simulation;
use crate::simulation::state::task::{Placement, Task};
use crate::vocabulary::{Observed, RequestKind};

impl Simulation {
    /// An event was handled to the end.
    pub(super) fn note_event(&mut self, task: &Task) {
        if let Some(event) = task.request.event() {
            let change = EventChange::Handled;
            let what = Observed::Event { event, change };
            self.recorder.observe(self.now, task.process, what);
        }
    }

    /// Records a successful task if it was part of a forged request.
    pub(super) fn note_forgery(&mut self, task: &Task) {
        let node = self.processes[task.process].node;
        let forged = &self.settings.nodes[node as usize].forged;
        let request = task.request.request;
        if !forged.is_empty() && forged.contains(&self.recorder.kind_of(request)) {
            self.recorder
                .observe(self.now, task.process, Observed::Forged { request });
        }
    }

    /// A write was carried out where it has its effect: again, if another attempt had been here before.
    pub(super) fn note_execution(&mut self, task: &Task) {
        if !self.saga_steps.is_empty() && self.saga_steps.was_skipped(task.request.call) {
            return;
        }
        let node = self.processes[task.process].node;
        // Whoever keeps a sample has no room for all that was done.
        let remembers =
            self.shape.traits[node as usize].remembers_requests || !self.recorder.keeps_all();
        if !remembers && self.program_of(task).is_leaf() && !self.tasks.record_execution(task) {
            let request = task.request.request;
            self.recorder
                .observe(self.now, task.process, Observed::Repeated { request });
        }
    }

    /// Attaches an outgoing event to the acknowledgement of the current event.
    pub(super) fn enclose(&mut self, id: TaskId, topic: RequestKind) {
        let Some(task) = self.tasks.get_mut(id) else {
            return;
        };
        task.enclose(topic);
        let next = task.place + 1;
        self.go_to(id, next);
    }

    /// Records completed work, and whether a caller still waits for its request.
    pub(super) fn note_work(&mut self, id: TaskId) {
        let Some(task) = self.tasks.get_mut(id) else {
            return;
        };
        let work = task.take_work();
        let (process, request) = (task.process, task.request);
        let is_async = task.placement == Placement::Subtask { is_awaited: false };
        if work == Span::ZERO {
            return;
        }
        if task.is_job() {
            return self.recorder.worked(process, work, true);
        }
        let waits = is_async
            || self.calls.awaits(&request)
                && (!self.recorder.has_ended(request.request)
                    || self.calls.is_detached(request.call, &self.tasks));
        self.recorder
            .worked(process, work, waits || request.is_probe());
    }
}
