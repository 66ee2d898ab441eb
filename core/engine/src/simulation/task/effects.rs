//! Accounts for the effects of tasks: executed writes, duplicates and wasted work.

use netsplit_base::time::Span;
use netsplit_machines::events::EventChange;

use crate::driver::TaskId;
use crate::payload::Payload;
use crate::plan::Op;
use crate::recording::accesses::AppliedWrite;
use crate::simulation::call::accesses::transaction_writes;
use crate::simulation::run::Simulation;
use crate::simulation::state::task::{Placement, Task};
use crate::vocabulary::{NO_REQUEST, Observed, RequestKind, Verb};

impl Simulation {
    /// Records that a task has finished handling its event.
    pub(super) fn record_handled_event(&mut self, task: &Task) {
        if let Some(event) = task.request.event() {
            let change = EventChange::Handled;
            let observation = Observed::Event { event, change };
            self.recorder.observe(self.now, task.process, observation);
        }
    }

    /// Records a successful task, if its asynchronous caller has timed out.
    pub(super) fn record_late_finish(&mut self, task: &Task) {
        if !self.calls.timed_out.is_empty()
            && let Some(route) = self.calls.timed_out.remove(&task.request.call)
        {
            self.recorder.finished_late(route);
        }
    }

    /// Records a successful task, if it is a plain write at a store.
    pub(super) fn record_applied_write(&mut self, task: &Task) {
        let store = self.processes[task.process].node;
        if self.shape.traits[usize::from(store)].is_store
            && task.request.verb.mutates()
            && !matches!(task.request.payload(), Payload::Transaction(_))
            && self.takes_effect_at(store.into(), task)
        {
            let request = task.request.request;
            self.recorder.record_applied(AppliedWrite { at: self.now, request, store });
        }
    }

    /// Records a violation if a successful task served a forged request (one without valid credentials).
    pub(super) fn record_forged_request(&mut self, task: &Task) {
        let node = self.processes[task.process].node;
        let forged_types = &self.settings.nodes[node as usize].forged;
        let request = task.request.request;
        if !forged_types.is_empty() && forged_types.contains(&self.recorder.kind_of(request)) {
            self.recorder.observe(self.now, task.process, Observed::Forged { request });
        }
    }

    /// True if a task is a write and the run counts duplicate writes. Sampled runs do not count them, to save memory.
    #[inline(always)]
    pub(super) fn may_be_duplicate(&self, task: &Task) -> bool {
        self.calls.may_arrive_twice() && task.request.verb.mutates() && self.recorder.keeps_all()
    }

    /// True if a write has its effect in this node: a store, or a service that passes it on to no other node.
    pub(super) fn takes_effect_at(&self, node: usize, task: &Task) -> bool {
        let traits = &self.shape.traits[node];
        let machine = &self.settings.nodes[node].machine;
        (traits.keeps_writes || traits.takes_events)
            && !self.program_of(task).ops().iter().any(|op| self.passes_write_on(op))
            && machine.as_ref().is_none_or(|settings| settings.changes_data(&task.request))
    }

    /// True if an instruction leaves the effect of a write to another node. A read, a lock and a cache update do not.
    fn passes_write_on(&self, op: &Op) -> bool {
        match *op {
            Op::Read(_) | Op::Lock(_) | Op::Unlock(_) | Op::Put { .. } => false,
            Op::Transaction { route, number, .. } => {
                transaction_writes(&self.plan, self.shape.routes[usize::from(route)].to, number)
            }
            _ => !op.routes().is_empty(),
        }
    }

    /// Records a write that reaches the driver of a replicated store. Compare-and-sets are excluded, because they appear in the log even when they
    /// fail.
    pub(super) fn record_submission(&mut self, task: &Task) {
        let store = self.processes[task.process].node;
        let node = usize::from(store);
        if self.shape.peer_routes[node].is_some()
            && task.request.verb != Verb::CompareAndSet
            && task.request.request != NO_REQUEST
            && self.takes_effect_at(node, task)
        {
            let once_per_call = self.settings.deduplicates_attempts(node);
            self.tasks.executions.record_submission(store, task, once_per_call);
        }
    }

    /// Records a successful write, and reports it if it is a duplicate. Nodes with idempotency keys report duplicates themselves, because their
    /// success may be a replayed response.
    pub(super) fn record_execution(&mut self, task: &Task) {
        if !self.saga_steps.is_empty() && self.saga_steps.was_skipped(task.request.call) {
            return;
        }
        let node = usize::from(self.processes[task.process].node);
        let once_per_call = self.settings.deduplicates_attempts(node);
        if (once_per_call || !self.shape.traits[node].remembers_requests)
            && self.takes_effect_at(node, task)
            && self.tasks.executions.record_ack(task, once_per_call)
        {
            let request = task.request.request;
            self.recorder.observe(self.now, task.process, Observed::Repeated { request });
        }
    }

    /// Attaches an outgoing event to the acknowledgement of the current event.
    pub(super) fn attach_event(&mut self, id: TaskId, topic: RequestKind) {
        let Some(task) = self.tasks.get_mut(id) else {
            return;
        };
        task.attach_event(topic);
        let next_op = task.op_index + 1;
        self.jump_to(id, next_op);
    }

    /// Records the work of a task's current step.
    pub(super) fn record_step_work(&mut self, id: TaskId) {
        if let Some(work) = self.tasks.get_mut(id).map(Task::take_unrecorded_work) {
            self.record_work(id, work);
        }
    }

    /// Records completed work, and whether a caller still waits for its request.
    pub(in crate::simulation) fn record_work(&mut self, id: TaskId, work: Span) {
        let Some(task) = self.tasks.get(id) else {
            return;
        };
        let process = task.process;
        let request = task.request;
        let is_async = task.placement == Placement::Subtask { is_awaited: false };
        if work == Span::ZERO || task.is_health_check() {
            return;
        }
        if task.is_job() {
            return self.recorder.worked(process, work, true);
        }
        let is_useful = is_async
            || self.calls.is_awaited(&request)
                && (!self.recorder.has_ended(request.request)
                    || self.calls.is_detached(request.call, &self.tasks));
        self.recorder.worked(process, work, is_useful);
    }
}
