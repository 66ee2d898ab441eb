//! Effects of tasks: what was done where it matters, whether it had been done before, and whether anybody still waits for it.

use netsplit_base::luck::Fortune;
use netsplit_base::time::Span;
use netsplit_machines::events::EventChange;

use super::Task;
use crate::driver::TaskId;
use crate::packet::{CallId, Request};
use crate::simulation::call::{Call, Caller};
use crate::simulation::event_loop::Simulation;
use crate::vocabulary::{Observed, RequestKind};

impl Simulation {
    /// The luck that all attempts of a request's operation share; that of the request, where nothing may be done twice.
    pub(super) fn lineage_of(&self, request: &Request) -> Fortune {
        let call = self.calls.get(request.call).filter(|_| self.repeats);
        call.map_or(request.fortune, Call::lineage)
    }

    /// An event was handled to the end.
    pub(super) fn note_event(&mut self, task: &Task) {
        if let Some(event) = task.request.event() {
            let change = EventChange::Handled;
            let what = Observed::Event { event, change };
            self.recorder.observe(self.now, task.process, what);
        }
    }

    /// A write was carried out where it has its effect: again, if another attempt had been here before.
    pub(super) fn note_execution(&mut self, task: &Task) {
        let node = self.processes[task.process as usize].node;
        // Whoever keeps a sample has no room for all that was done.
        let remembers =
            self.shape.traits[node as usize].remembers_requests || !self.recorder.keeps_all();
        if !remembers && self.program_of(task).is_leaf() && !self.executed.insert(task.lineage) {
            let request = task.request.request;
            self.recorder
                .observe(self.now, task.process, Observed::Repeated { request });
        }
    }

    /// An event is to go with the acknowledgement of the one that is handled.
    pub(super) fn enclose(&mut self, id: TaskId, topic: RequestKind) {
        let Some(task) = self.tasks.get_mut(id) else {
            return;
        };
        task.enclosed = task.enclosed << 8 | u32::from(topic.0);
        let next = task.place + 1;
        self.go_to(id, next);
    }

    /// Takes down a piece of work that is done, and whether anybody still waits for what it is part of.
    pub(super) fn note_work(&mut self, id: TaskId) {
        let Some(task) = self.tasks.get_mut(id) else {
            return;
        };
        let work = std::mem::replace(&mut task.work, Span::ZERO);
        let (process, request) = (task.process, task.request);
        if work == Span::ZERO {
            return;
        }
        let waits = self
            .calls
            .get(request.call)
            .is_some_and(|call| call.is_at(request.attempt))
            && (!self.recorder.has_ended(request.request) || self.is_detached(request.call));
        self.recorder.worked(process, work, waits);
    }

    /// True if a call is part of something that nobody was meant to wait for: it is wanted, however late it is.
    fn is_detached(&self, call: CallId) -> bool {
        let mut next = Some(call);
        while let Some(call) = next.and_then(|id| self.calls.get(id)) {
            next = match call.caller {
                Caller::Nobody
                | Caller::Gate(_)
                | Caller::Lookup { .. }
                | Caller::Machine { task: None, .. } => {
                    return true;
                }
                Caller::Client => None,
                Caller::Task { task, .. }
                | Caller::Machine {
                    task: Some(task), ..
                } => match self.tasks.get(task) {
                    Some(task) if task.is_background() => return true,
                    task => task.map(|task| task.request.call),
                },
            };
        }
        false
    }
}
