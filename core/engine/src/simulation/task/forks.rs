//! Subtasks: the iterations of a `repeat` step and the step lists of `parallel` and `async` steps.
//!
//! A subtask runs a part of its parent's program and holds no slot. The parent waits for all of its running subtasks. After a
//! failure it starts no more of them.

use crate::driver::TaskId;
use crate::plan::{Fork, Op};
use crate::recording::Stepped;
use crate::simulation::run::Simulation;
use crate::simulation::state::task::Task;
use crate::vocabulary::Outcome;

impl Simulation {
    /// The fork at the current instruction of a task.
    fn fork_of(&self, task: &Task) -> Option<&Fork> {
        match self.program_of(task).op(task.place) {
            Some(Op::Fork(fork)) => Some(fork),
            _ => None,
        }
    }

    /// Starts the first subtasks of a fork.
    pub(super) fn fork(&mut self, id: TaskId, task: &Task) {
        let Some(fork) = self.fork_of(task) else {
            return;
        };
        let (first, next) = (fork.count.min(fork.concurrency), fork.next);
        let waits = fork.waits && first > 0;
        if waits && let Some(task) = self.tasks.get_mut(id) {
            task.await_reply();
            self.tasks.forks.begin(id);
        }
        for number in 0..first {
            self.start_subtask(id, task, number);
        }
        if !waits {
            self.jump_to(id, next);
        }
    }

    /// Starts the subtask with that number. Returns false if the fork has no more.
    fn start_subtask(&mut self, parent: TaskId, task: &Task, number: u32) -> bool {
        let Some(fork) = self.fork_of(task).filter(|fork| number < fork.count) else {
            return false;
        };
        let (subtask, waits) = (task.subtask(fork, number), fork.waits);
        let id = self.tasks.insert(subtask);
        self.tasks.push_ready(id);
        if waits {
            let request = &task.request;
            let is_cancellable = !request.is_probe() && self.cancels(self.route_of(request.link));
            self.tasks.forks.add(parent, id, is_cancellable);
            let forked = Stepped::Forked { task: id, parent };
            self.recorder.step(self.now, request.request, forked);
        }
        true
    }

    /// A subtask has ended: its parent starts the next one, waits for others, or continues.
    pub(super) fn join(&mut self, id: TaskId, subtask: &Task, outcome: Outcome) {
        self.calls.forget_cancellable(id);
        let Some((parent, started, running)) = self.tasks.forks.finish(id) else {
            return;
        };
        if subtask.request.versions.is_some() {
            self.merge_versions(parent, subtask.request.versions);
        }
        let Some(task) = self.tasks.get_mut(parent) else {
            return;
        };
        let may_continue = task.take_subtask(subtask, outcome);
        let task = *task;
        if (may_continue && self.start_subtask(parent, &task, started)) || running > 0 {
            return;
        }
        let next = self.fork_of(&task).map_or(u16::MAX, |fork| fork.next);
        match self.tasks.get_mut(parent).and_then(Task::end_fork) {
            None => self.jump_to(parent, next),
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
            self.note_work(id);
            self.tasks.remove(id);
            self.cancel_subtasks(id);
            self.cancel_outstanding(id);
        }
    }
}
