//! The tasks of all processes, and the worker pools that run them.

use std::collections::VecDeque;

use netsplit_base::collections::SortedMap;
use netsplit_base::time::Instant;
use netsplit_machines::traffic::{Admission, Dequeued, PoolSettings, ThreadPool};
use slotmap::SlotMap;

use super::call::CallContext;
use super::executions::WriteExecutions;
use super::forks::Forks;
use super::process_index::ProcessIndex;
use super::task::{Placement, Task};
use crate::driver::TaskId;
use crate::packet::{CallId, Request};
use crate::plan::Plan;

/// The workers of one process.
#[derive(Clone, Default)]
struct Workers {
    pool: ThreadPool<TaskId>,
    /// The number of parked tasks, which wait without holding a worker.
    parked: u32,
}

/// All tasks, their worker pools and the run queue.
#[derive(Clone)]
pub(crate) struct Tasks {
    by_id: SlotMap<TaskId, Task>,
    by_process: ProcessIndex<TaskId>,
    /// The worker pool of each process.
    workers: Vec<Workers>,
    /// Tasks that can run their next instruction.
    ready: VecDeque<TaskId>,
    /// The task of each attempt on a route with `cancel`.
    cancellable: SortedMap<(CallId, u16), TaskId>,
    /// The executed writes, tracked only if the scenario can repeat a write.
    pub(crate) executions: WriteExecutions,
    may_be_tied: bool,
    pub(crate) forks: Forks,
    /// The tasks inside a `locked` step, by `(lock service, key)`. May include tasks whose process has since crashed.
    lock_holders: SortedMap<(u16, u32), Vec<TaskId>>,
}

impl Tasks {
    pub(crate) fn new(plan: &Plan) -> Self {
        let processes = plan.shape.processes.iter();
        Self {
            by_id: SlotMap::with_key(),
            by_process: ProcessIndex::new(plan),
            workers: processes.map(|_| Workers::default()).collect(),
            lock_holders: SortedMap::new(),
            ready: VecDeque::new(),
            cancellable: SortedMap::new(),
            executions: WriteExecutions::default(),
            forks: Forks::default(),
            may_be_tied: plan.settings.iter().any(|settings| settings.may_tie()),
        }
    }

    #[inline(always)]
    pub(crate) fn insert(&mut self, task: Task) -> TaskId {
        let process = task.process;
        let id = self.by_id.insert(task);
        self.by_process.add(process, id, &self.by_id);
        id
    }

    #[inline]
    pub(crate) fn get(&self, id: TaskId) -> Option<&Task> {
        self.by_id.get(id)
    }

    #[inline]
    pub(crate) fn get_mut(&mut self, id: TaskId) -> Option<&mut Task> {
        self.by_id.get_mut(id)
    }

    #[inline]
    pub(crate) fn remove(&mut self, id: TaskId) -> Option<Task> {
        self.by_id.remove(id)
    }

    pub(crate) fn len(&self) -> usize {
        self.by_id.len()
    }

    pub(crate) fn values(&self) -> impl Iterator<Item = &Task> {
        self.by_id.values()
    }

    /// Prepares for the faults of a plan that continues this run.
    pub(crate) fn adopt(&mut self, plan: &Plan) {
        self.by_process = ProcessIndex::of(plan, &self.by_id, |task| task.process);
    }

    /// Returns the tasks of a crashed process, in key order, and clears its index.
    pub(crate) fn take_ids_of(&mut self, process: u32) -> Vec<TaskId> {
        self.by_process.take(process, &self.by_id)
    }

    /// True if any route ties its hedged requests, so that callees report when they start work.
    #[inline]
    pub(crate) fn may_be_tied(&self) -> bool {
        self.may_be_tied
    }

    /// Adds a task and offers it to the pool of its process. A rejected task is removed again.
    #[inline(always)]
    pub(crate) fn admit(
        &mut self,
        task: Task,
        now: Instant,
        priority: u8,
        settings: &PoolSettings,
    ) -> (TaskId, Admission<TaskId>) {
        let process = task.process;
        let id = self.insert(task);
        let admission = self.workers[process as usize].pool.arrive(id, now, priority, settings);
        if matches!(admission, Admission::Rejected) {
            self.by_id.remove(id);
        }
        (id, admission)
    }

    /// The next queued task of a process to start or to shed.
    #[inline]
    pub(crate) fn dequeue(
        &mut self,
        process: u32,
        now: Instant,
        settings: &PoolSettings,
    ) -> Option<Dequeued<TaskId>> {
        self.workers[process as usize].pool.next(now, settings)
    }

    /// Removes a running task and frees its worker.
    #[inline]
    pub(crate) fn finish(&mut self, id: TaskId) -> Option<Task> {
        let task = self.by_id.remove(id)?;
        let workers = &mut self.workers[task.process as usize];
        match task.placement {
            Placement::Worker => workers.pool.leave(),
            Placement::Parked => workers.parked -= 1,
            Placement::Background(_) | Placement::Subtask { .. } => {}
        }
        Some(task)
    }

    /// Parks a task, so that it waits without holding a worker. Returns its process if a worker was freed.
    pub(crate) fn park(&mut self, id: TaskId) -> Option<u32> {
        let task = self.by_id.get_mut(id)?;
        if std::mem::replace(&mut task.placement, Placement::Parked) != Placement::Worker {
            return None;
        }
        let workers = &mut self.workers[task.process as usize];
        workers.parked += 1;
        workers.pool.leave();
        Some(task.process)
    }

    /// Parks a task that has left the queue without getting a worker.
    pub(crate) fn park_dequeued(&mut self, id: TaskId) {
        if let Some(task) = self.by_id.get_mut(id) {
            task.placement = Placement::Parked;
            self.workers[task.process as usize].parked += 1;
        }
    }

    /// Empties the pool of a crashed process.
    pub(crate) fn reset_workers(&mut self, process: u32) {
        self.workers[process as usize] = Workers::default();
    }

    /// The numbers of busy workers, queued tasks and parked tasks of a process.
    #[inline]
    pub(crate) fn load_counts(&self, process: u32) -> (u32, u32, u32) {
        let Workers { pool, parked } = &self.workers[process as usize];
        (pool.busy(), pool.queued(), *parked)
    }

    #[inline]
    pub(crate) fn push_ready(&mut self, id: TaskId) {
        self.ready.push_back(id);
    }

    #[inline]
    pub(crate) fn pop_ready(&mut self) -> Option<TaskId> {
        self.ready.pop_front()
    }

    /// Registers a task whose caller may cancel it.
    pub(crate) fn track_cancellable(&mut self, id: TaskId, request: &Request) {
        self.cancellable.insert((request.call, request.attempt), id);
    }

    #[inline]
    pub(crate) fn forget_cancellable(&mut self, request: &Request) {
        if !self.cancellable.is_empty() {
            self.take_cancellable(request.call, request.attempt);
        }
    }

    pub(crate) fn take_cancellable(&mut self, call: CallId, attempt: u16) -> Option<TaskId> {
        self.cancellable.remove(&(call, attempt))
    }

    /// Raises the log position that the response of a task reports.
    pub(crate) fn advance_session(&mut self, id: TaskId, position: u32) {
        if let Some(task) = self.by_id.get_mut(id) {
            task.session_position = task.session_position.max(position);
        }
    }

    /// Adds a holder of a lock. Returns the latest other holder, if there is one.
    pub(crate) fn add_lock_holder(&mut self, lock: (u16, u32), id: TaskId) -> Option<Task> {
        let holders = self.lock_holders.entry(lock).or_default();
        while holders.pop_if(|holder| !self.by_id.contains_key(*holder)).is_some() {}
        let previous_holder = holders.last().map(|holder| self.by_id[*holder]);
        holders.push(id);
        previous_holder
    }

    pub(crate) fn holds_lock(&self, lock: (u16, u32), id: TaskId) -> bool {
        self.lock_holders.get(&lock).is_some_and(|holders| holders.contains(&id))
    }

    pub(crate) fn remove_lock_holder(&mut self, lock: (u16, u32), id: TaskId) {
        if let Some(holders) = self.lock_holders.get_mut(&lock) {
            holders.retain(|holder| *holder != id);
            if holders.is_empty() {
                self.lock_holders.remove(&lock);
            }
        }
    }

    /// The context for a call that a driver makes on behalf of a task, with the task's attempt number.
    pub(crate) fn call_context(&self, id: TaskId) -> Option<(u16, CallContext)> {
        let Task { request, lineage, .. } = self.by_id.get(id)?;
        let context = CallContext {
            stream_key: request.random_key,
            lineage: *lineage,
            request: request.request,
            key: request.key,
            value: request.value,
            tag: request.tag,
            versions: request.versions,
            endpoint: request.endpoint,
            verb: request.verb,
            is_original: request.original,
            traced: request.traced,
        };
        Some((request.attempt, context))
    }
}
