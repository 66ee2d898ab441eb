//! Tasks that execute a saga step: deduplication before the first instruction, and the effect after the last.

use netsplit_machines::transactions::saga::Effect;

use crate::driver::TaskId;
use crate::packet::CallId;
use crate::protocols::saga::StepCall;
use crate::simulation::run::Simulation;
use crate::simulation::state::call::Caller;
use crate::simulation::state::task::{Placement, Task};
use crate::vocabulary::{Observed, Outcome, SagaChange};

impl Simulation {
    /// A task is about to start. Returns true if its saga step's idempotency key has answered it instead.
    #[cold]
    pub(super) fn deduplicate_step(&mut self, id: TaskId, task: &Task) -> bool {
        if self.forwards(task) {
            return false;
        }
        let Some((call, state)) = self.saga_steps.get_mut(task.request.call) else {
            return false;
        };
        if task.placement != Placement::Worker || state.running.contains(&id) {
            return false;
        }
        state
            .running
            .retain(|other| self.tasks.get(*other).is_some());
        let Some((outcome, effect)) = state.start(id, &call) else {
            return false;
        };
        self.hide_skipped_compensation(task);
        self.observe_step(&call, effect);
        self.remove_task(id);
        self.note_left(id, task);
        self.send(task.response(outcome, 0));
        true
    }

    /// A skipped compensation writes nothing, so store verdicts must not take its response for an acknowledged write.
    fn hide_skipped_compensation(&mut self, task: &Task) {
        if let Some((call, state)) = self.saga_steps.get_mut(task.request.call)
            && call.compensates
            && state.has_skipped_compensation()
            && let Some(waiting) = self.calls.get_mut(task.request.call)
        {
            waiting.number = None;
        }
    }

    fn forwards(&self, task: &Task) -> bool {
        let traits = &self.shape.traits[self.processes[task.process].node as usize];
        traits.forwards || traits.is_router
    }

    /// A task has made a call. If a load balancer or a router forwards a saga step, the new call executes that step.
    #[cold]
    pub(in crate::simulation) fn forward_step(&mut self, caller: Caller, id: CallId) {
        let task = caller.task().and_then(|task| self.tasks.get(task));
        let received = task
            .filter(|task| self.forwards(task))
            .map(|task| task.request.call);
        if let Some((call, _)) = received.and_then(|call| self.saga_steps.get_mut(call)) {
            self.saga_steps.insert(id, call);
        }
    }

    /// Records the effect of a finished task, if it executed a saga step.
    #[cold]
    pub(super) fn finish_step(&mut self, id: TaskId, task: &Task, outcome: Outcome) {
        if self.forwards(task) {
            return self.hide_skipped_compensation(task);
        }
        let node = self.processes[task.process].node;
        let deduplicates = self.shape.traits[node as usize].remembers_requests;
        if let Some((call, state)) = self.saga_steps.get_mut(task.request.call) {
            let effect = state.finish(id, &call, outcome, deduplicates);
            self.observe_step(&call, effect);
        }
    }

    /// The first process of the action's callee stands for all replicas, so that a step has one lane in a figure.
    fn observe_step(&mut self, call: &StepCall, effect: Option<Effect>) {
        let Some(effect) = effect else {
            return;
        };
        let node = self.shape.routes[call.step.action.route as usize].to;
        let process = self.shape.topology.nodes[node as usize].first;
        let change = SagaChange::Step {
            step: call.key.step,
            effect,
            change: 0,
        };
        let saga = call.key.saga;
        self.recorder
            .observe(self.now, process, Observed::Saga { saga, change });
    }
}
