//! Parent-child relations between tasks and the subtasks that they wait for. A stale entry is overwritten when its slot map index is reused.

use slotmap::SecondaryMap;

use crate::driver::TaskId;

#[derive(Clone, Default)]
pub(crate) struct Forks {
    /// The progress of each parent task's fork.
    progress: SecondaryMap<TaskId, ForkProgress>,
    parents: SecondaryMap<TaskId, TaskId>,
}

/// The subtask counts of a task's current fork.
#[derive(Clone, Default)]
struct ForkProgress {
    started: u32,
    running: u32,
    /// The started subtasks, if the task can be cancelled.
    cancellable: Vec<TaskId>,
}

impl Forks {
    pub(crate) fn begin(&mut self, parent: TaskId) {
        self.progress.insert(parent, ForkProgress::default());
    }

    pub(crate) fn add_subtask(&mut self, parent: TaskId, subtask: TaskId, is_cancellable: bool) {
        self.parents.insert(subtask, parent);
        if let Some(progress) = self.progress.get_mut(parent) {
            progress.started += 1;
            progress.running += 1;
            if is_cancellable {
                progress.cancellable.push(subtask);
            }
        }
    }

    /// The outermost task that waits for a task, or the task itself.
    pub(crate) fn root(&self, task: TaskId) -> TaskId {
        self.parents.get(task).map_or(task, |parent| self.root(*parent))
    }

    /// Removes a finished subtask. Returns its parent, and the parent's numbers of started and of running subtasks.
    pub(crate) fn finish_subtask(&mut self, subtask: TaskId) -> Option<(TaskId, u32, u32)> {
        let parent = self.parents.remove(subtask)?;
        let progress = self.progress.get_mut(parent)?;
        progress.running -= 1;
        Some((parent, progress.started, progress.running))
    }

    /// Ends the fork of a cancelled task. Returns its subtasks, including finished ones.
    pub(crate) fn cancel(&mut self, parent: TaskId) -> Vec<TaskId> {
        let progress = self.progress.remove(parent);
        progress.map_or_else(Vec::new, |progress| progress.cancellable)
    }
}
