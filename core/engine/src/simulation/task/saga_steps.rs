//! Tasks that execute a saga step. Duplicates are detected before the handler runs, and the step's effect is recorded after it ends.

use netsplit_machines::transactions::saga::Effect;

use crate::driver::TaskId;
use crate::packet::CallId;
use crate::payload::Payload;
use crate::protocols::saga::pairing::Procedure;
use crate::protocols::saga::{StepCall, is_rejection};
use crate::simulation::run::Simulation;
use crate::simulation::state::task::{Placement, Task};
use crate::vocabulary::{Observed, Outcome, SagaChange, Verb};

impl Simulation {
    /// Checks a saga step's idempotency key before its task starts. Returns true if the task was answered without running.
    #[cold]
    pub(super) fn deduplicate_step(&mut self, id: TaskId, task: &Task) -> bool {
        if self.is_at_forwarder(task) {
            return false;
        }
        let Some((call, state)) = self.saga_steps.direct_step_mut(task.request.call) else {
            return false;
        };
        if task.placement != Placement::Worker || state.running_tasks.contains(&id) {
            return false;
        }
        state.running_tasks.retain(|other| self.tasks.get(*other).is_some());
        let Some((outcome, effect)) = state.start(id, &call) else {
            return false;
        };
        self.hide_skipped_write(task);
        self.observe_step(&call, effect);
        self.remove_task(id);
        self.record_response(id, task);
        self.send(task.response(outcome, 0));
        true
    }

    /// Leaves a skipped transaction unanswered in the store's history, so that correctness checks do not count it as an acknowledged write.
    fn hide_skipped_write(&mut self, task: &Task) {
        if self.saga_steps.was_skipped(task.request.call)
            && let Some(call) = self.calls.get_mut(task.request.call)
        {
            call.access = None;
        }
    }

    fn is_at_forwarder(&self, task: &Task) -> bool {
        let traits = &self.shape.traits[self.processes[task.process].node as usize];
        traits.forwards || traits.is_router
    }

    /// Propagates a task's saga step to a call that the task makes. Published events do not inherit the step.
    #[cold]
    pub(in crate::simulation) fn propagate_step(&mut self, task: TaskId, id: CallId) {
        if let (Some(task), Some(call)) = (self.tasks.get(task), self.calls.get(id))
            && call.context.verb != Verb::Event
        {
            let is_forwarded = self.is_at_forwarder(task);
            self.saga_steps.propagate(&task.request, id, is_forwarded);
            self.record_step_call(id);
        }
    }

    /// Registers a call of a saga step if it writes.
    pub(in crate::simulation) fn record_step_call(&mut self, id: CallId) {
        self.record_step_write(id);
        if let Some(call) = self.calls.get(id)
            && let Payload::Transaction(order) =
                Payload::unpack(call.context.tag, call.context.value)
        {
            let procedure = Procedure {
                node: self.shape.routes[call.route as usize].to,
                index: order.transaction,
            };
            let kind = self.recorder.kind_of(call.request());
            self.saga_steps.register_transaction(
                (id, call.lineage()),
                procedure,
                (&self.plan, kind),
            );
        }
    }

    /// Records the effect of a finished task, if it executed a saga step. Returns the outcome to respond with.
    #[cold]
    pub(super) fn finish_saga_step(
        &mut self,
        id: TaskId,
        task: &Task,
        outcome: Outcome,
    ) -> Outcome {
        let call_id = task.request.call;
        self.saga_steps.end_transaction(call_id, id, outcome);
        self.hide_skipped_write(task);
        if let Some(access) = self.saga_steps.access_of(call_id)
            && outcome.is_success()
            && self.takes_effect_at(self.processes[task.process].node.into(), task)
            && let Some(write) = &mut self.recorder.access_details(access).step
        {
            write.committed.get_or_insert(self.now);
        }
        let node = self.processes[task.process].node;
        if outcome.is_success() && self.shape.traits[node as usize].takes_events {
            let lineage = self.calls.lineage_of(&task.request);
            self.saga_steps.record_handler(self.now, node, &task.request, lineage);
        }
        let is_forwarded = self.is_at_forwarder(task);
        let Some((call, _)) = self.saga_steps.direct_step_mut(call_id).filter(|_| !is_forwarded)
        else {
            return outcome;
        };
        // A rejection tells the orchestrator that nothing needs compensating. If the step may have committed, report an error instead.
        let is_unsafe_rejection = call.step.idempotent
            && !call.compensates
            && is_rejection(outcome)
            && self.saga_steps.may_have_written(&call);
        let outcome = if is_unsafe_rejection { Outcome::Error } else { outcome };
        let deduplicates = self.shape.traits[node as usize].remembers_requests;
        if let Some((_, state)) = self.saga_steps.direct_step_mut(call_id) {
            let effect = state.finish(id, &call, outcome, deduplicates);
            self.observe_step(&call, effect);
        }
        outcome
    }

    /// Records a step's effect. It is always attributed to the first process of the action's callee, so that the step occupies one row in a diagram.
    fn observe_step(&mut self, call: &StepCall, effect: Option<Effect>) {
        let Some(effect) = effect else {
            return;
        };
        let node = self.shape.routes[call.step.action.route as usize].to;
        let process = self.shape.topology.nodes[node as usize].first;
        let change = SagaChange::Step { step: call.key.step, effect, change: 0 };
        let saga = call.key.saga;
        self.recorder.observe(self.now, process, Observed::Saga { saga, change });
    }
}
