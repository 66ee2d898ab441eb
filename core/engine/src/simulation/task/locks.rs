//! Tracks the tasks inside `locked` steps, and records when two tasks hold the same lock at once.

use crate::driver::{MachineSettings, TaskId};
use crate::plan::Op;
use crate::simulation::run::Simulation;
use crate::simulation::state::call::Caller;
use crate::simulation::state::task::Task;
use crate::vocabulary::{Observed, Verb};

impl Simulation {
    /// Registers a task as a lock holder, and records an overlap with an earlier holder.
    pub(super) fn enter_locked_step(&mut self, id: TaskId) {
        let Some(&task) = self.tasks.get(id) else {
            return;
        };
        let Some(&Op::Lock(route)) = self.program_of(&task).op(task.op_index) else {
            return;
        };
        let lock = (self.shape.routes[route as usize].to, task.request.key);
        if let Some(previous_holder) = self.tasks.add_lock_holder(lock, id)
            && !(self.is_fenced(&task) && self.is_fenced(&previous_holder))
        {
            let overlap = Observed::Outdated {
                request: previous_holder.request.request,
                newer: task.request.request,
                refused: false,
            };
            self.recorder.observe(self.now, previous_holder.process, overlap);
        }
    }

    pub(super) fn leave_locked_step(&mut self, id: TaskId, route: u16) {
        if let Some(task) = self.tasks.get_mut(id) {
            task.release_lock();
            let lock = (self.shape.routes[route as usize].to, task.request.key);
            self.tasks.remove_lock_holder(lock, id);
        }
    }

    /// Releases the lock of a task that a cancellation or a deadline has ended, as a `finally` block does.
    #[cold]
    pub(super) fn abort_locked_step(&mut self, id: TaskId, task: Task) {
        let mut remaining_ops =
            self.program_of(&task).ops().iter().enumerate().skip(usize::from(task.op_index));
        let Some((op_index, &Op::Unlock(route))) =
            remaining_ops.find(|(_, op)| matches!(op, Op::Unlock(_)))
        else {
            return;
        };
        let lock = (self.shape.routes[route as usize].to, task.request.key);
        // A subtask inherits its parent's fencing token, but does not hold the lock.
        if self.tasks.holds_lock(lock, id) {
            self.tasks.remove_lock_holder(lock, id);
            let call_site = u64::from(task.request.attempt) << 32 | (op_index as u64) << 16;
            let context = task.call_context(&Op::Unlock(route));
            self.start_call(Caller::Detached, task.process, route, call_site, context);
        }
    }

    /// True if the task's `locked` step writes, and only through transactions whose database checks fencing tokens.
    fn is_fenced(&self, task: &Task) -> bool {
        let ops = self.program_of(task).ops();
        let mut ops_so_far = ops.iter().take(usize::from(task.op_index) + 1);
        let lock_index = ops_so_far.rposition(|op| matches!(op, Op::Lock(_)));
        let body = ops.iter().skip(lock_index.map_or(0, |lock| lock + 1));
        let callee = |route: &u16| self.shape.routes[*route as usize].to;
        let mut is_fenced = false;
        for op in body.take_while(|op| !matches!(op, Op::Unlock(_))) {
            if let Op::Transaction { route, verb, .. } = op {
                let database = self.settings.database_settings(&self.shape, callee(route));
                let checks_tokens = database.is_some_and(MachineSettings::fences);
                if verb.mutates() && !checks_tokens {
                    return false;
                }
                is_fenced |= checks_tokens;
            } else if self.may_write(task, op) {
                return false;
            }
        }
        is_fenced
    }

    /// True if a step of a task may write to a store, directly or through other nodes.
    fn may_write(&self, task: &Task, step: &Op) -> bool {
        let kind = self.recorder.kind_of(task.request.request);
        let mut visited = Vec::new();
        let mut pending = vec![(step, 0)];
        while let Some((op, forwarded_endpoint)) = pending.pop() {
            if matches!(op, Op::Read(_) | Op::Transaction { verb: Verb::Read, .. }) {
                continue;
            }
            let endpoint = op.endpoint().unwrap_or(forwarded_endpoint);
            for route in op.routes() {
                let node = usize::from(self.shape.routes[usize::from(*route)].to);
                let traits = self.shape.traits[node];
                if traits.keeps_writes {
                    return true;
                }
                if !visited.contains(&(node, endpoint)) {
                    visited.push((node, endpoint));
                    let handler =
                        self.settings.nodes[node].handlers.at(endpoint, task.request.verb, kind);
                    let forwarded = if traits.forwards { endpoint } else { 0 };
                    pending.extend(handler.ops().iter().map(|op| (op, forwarded)));
                }
            }
        }
        false
    }
}
