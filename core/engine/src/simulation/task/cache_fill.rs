//! Filling a cache after a miss.
//!
//! A store returns a value that identifies a write, from which staleness can be measured. A database or a plain service returns no value. In that case
//! the cache stores a value derived from the loading request's id, which also shows the entry's age.

use crate::driver::TaskId;
use crate::payload::Payload;
use crate::plan::{Op, reaches_values};
use crate::simulation::run::Simulation;
use crate::simulation::state::task::Task;
use crate::vocabulary::{NO_REQUEST, Verb, written_by};

impl Simulation {
    /// Puts the result of the load steps into the cache that the route `cache` leads to.
    pub(super) fn fill_cache(&mut self, id: TaskId, task: &Task, cache: u16) {
        let request = task.request.request;
        if task.read_value != 0 || request == NO_REQUEST || self.loads_values(task, cache) {
            return self.start_calls(id, task);
        }
        let value = written_by(request);
        if let Some(task) = self.tasks.get_mut(id) {
            task.read_value = value;
        }
        let mut fill_task = *task;
        fill_task.request = task.request.with_payload(Payload::Loaded(value));
        self.start_calls(id, &fill_task);
    }

    /// True if the load steps read from a node that returns stored values. An empty result then means that the key was never written.
    fn loads_values(&self, task: &Task, cache: u16) -> bool {
        let earlier_ops = &self.program_of(task).ops()[..usize::from(task.op_index)];
        let is_lookup = |op: &Op| matches!(op, Op::Read(route) if *route == cache);
        let load_ops = earlier_ops.iter().rev().take_while(|op| !is_lookup(op));
        reaches_values(&self.shape, &self.settings, load_ops, Verb::Read, task.kind)
    }
}
