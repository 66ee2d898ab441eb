//! Subtasks: the iterations of a `repeat` step and the step lists of `parallel` and `async` steps.
//!
//! A subtask runs part of its parent's handler and holds no thread. The parent waits for all running subtasks, and starts no new subtasks after one
//! fails.

use crate::driver::TaskId;
use crate::plan::{Fork, Op};
use crate::recording::StepEvent;
use crate::simulation::run::Simulation;
use crate::simulation::state::task::Task;
use crate::vocabulary::Outcome;

impl Simulation {
    /// The fork at the current instruction of a task.
    fn fork_of(&self, task: &Task) -> Option<&Fork> {
        match self.program_of(task).op(task.op_index) {
            Some(Op::Fork(fork)) => Some(fork),
            _ => None,
        }
    }

    /// Starts the first subtasks of a fork.
    pub(super) fn start_fork(&mut self, id: TaskId, task: &Task) {
        let Some(fork) = self.fork_of(task) else {
            return;
        };
        let initial_count = fork.count.min(fork.concurrency);
        let next_op = fork.next;
        let should_wait = fork.waits && initial_count > 0;
        if should_wait && let Some(task) = self.tasks.get_mut(id) {
            task.await_reply();
            self.tasks.forks.begin(id);
        }
        for index in 0..initial_count {
            self.start_subtask(id, task, index);
        }
        if !should_wait {
            self.jump_to(id, next_op);
        }
    }

    /// Starts subtask `index` of the current fork. Returns false if the fork has no such subtask.
    fn start_subtask(&mut self, parent: TaskId, task: &Task, index: u32) -> bool {
        let Some(fork) = self.fork_of(task).filter(|fork| index < fork.count) else {
            return false;
        };
        let subtask = task.subtask(fork, index);
        let is_awaited = fork.waits;
        let id = self.tasks.insert(subtask);
        self.tasks.push_ready(id);
        if is_awaited {
            let request = &task.request;
            let is_cancellable =
                !request.is_probe() && self.propagates_cancellation(self.route_of(request.link));
            self.tasks.forks.add_subtask(parent, id, is_cancellable);
            let trace_step = StepEvent::Forked { task: id, parent };
            self.recorder.step(self.now, request.request, trace_step);
        }
        true
    }

    /// Handles the end of a subtask. The parent starts another subtask, keeps waiting, or continues its handler.
    pub(super) fn join_subtask(&mut self, id: TaskId, subtask: &Task, outcome: Outcome) {
        self.calls.forget_cancellable(id);
        let Some((parent, started_count, running_count)) = self.tasks.forks.finish_subtask(id)
        else {
            return;
        };
        if subtask.request.versions.is_some() {
            self.merge_versions(parent, subtask.request.versions);
        }
        let Some(task) = self.tasks.get_mut(parent) else {
            return;
        };
        let may_continue = task.merge_subtask(subtask, outcome);
        let task = *task;
        if (may_continue && self.start_subtask(parent, &task, started_count)) || running_count > 0 {
            return;
        }
        let next_op = self.fork_of(&task).map_or(u16::MAX, |fork| fork.next);
        match self.tasks.get_mut(parent).and_then(Task::end_fork) {
            None => self.jump_to(parent, next_op),
            failure => self.continue_or_fail(parent, failure),
        }
    }

    /// Stops the subtasks of a cancelled task, with their calls.
    pub(super) fn cancel_subtasks(&mut self, parent: TaskId) {
        for id in self.tasks.forks.cancel(parent) {
            self.leave_cpu(id);
            let Some(task) = self.tasks.get_mut(id) else {
                continue;
            };
            task.interrupt(self.now);
            self.record_step_work(id);
            self.tasks.remove(id);
            self.cancel_subtasks(id);
            self.cancel_outstanding(id);
        }
    }
}
