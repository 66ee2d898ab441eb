//! Thread pool admission: starts, queues, rejects and releases tasks.

use netsplit_base::random::{DrawKey, Purpose};
use netsplit_base::time::Span;
use netsplit_machines::resilience::Deadline;
use netsplit_machines::traffic::{Admission, Dequeued};

use crate::driver::TaskId;
use crate::packet::CONNECTION_RESET;
use crate::packet::Request;
use crate::recording::{Annotation, StepEvent};
use crate::simulation::run::Simulation;
use crate::simulation::state::task::{Placement, Task};
use crate::vocabulary::{CrashCause, Outcome, RequestKind};

impl Simulation {
    /// Accepts a request at a running process.
    pub(in crate::simulation) fn accept_request(&mut self, request: Request) {
        let process = self.receiver(request.link);
        let key = DrawKey::leg(request.random_key, request.attempt, 0);
        if self.should_fail(process, key) && !self.is_exempt_from_error_rate(process, &request, key)
        {
            return self.send(request.response(Outcome::Error, 0));
        }
        let mut task = self.new_task(process, request);
        task.deadline = self.deadline_of_request(process, &request);
        let priority = self.settings.priorities[usize::from(task.kind.0)];
        self.queue_task(task, priority);
    }

    /// True for a redirected request, unless this replica's own error rate fails it. The process that redirected it has applied the error rate of the
    /// whole node.
    #[cold]
    fn is_exempt_from_error_rate(&self, process: u32, request: &Request, key: DrawKey) -> bool {
        let call = self.calls.get(request.call);
        let entity = self.shape.processes[process as usize].entity;
        let draw = self.rng.draw(entity, Purpose::Error, key);
        call.is_some_and(|call| call.redirected_attempt == request.attempt)
            && !draw.chance(self.faults.replica_error_rate(process))
    }

    /// Queues a connection handshake like a request.
    pub(in crate::simulation) fn queue_handshake(&mut self, request: Request) {
        let mut task = self.new_task(self.receiver(request.link), request);
        task.kind = RequestKind::CONNECTION;
        self.queue_task(task, 0);
    }

    /// Accepts an HTTP health check or probe like an ordinary request.
    pub(in crate::simulation) fn accept_health_check(
        &mut self,
        process: u32,
        request: Request,
        endpoint: u16,
    ) {
        if self.should_fail(process, DrawKey::leg(request.random_key, request.attempt, 0)) {
            return self.send(request.response(Outcome::Error, 0));
        }
        let mut task = self.new_task(process, Request { endpoint, ..request });
        task.kind = RequestKind::HEALTH_CHECK;
        self.queue_task(task, self.settings.priorities[0]);
    }

    /// Starts, queues or rejects a task.
    #[inline(always)]
    fn queue_task(&mut self, task: Task, priority: u8) {
        let process = task.process;
        let request = task.request;
        let settings = self.settings.nodes[self.processes[process].node as usize].pool;
        let (id, admission) = self.tasks.admit(task, self.now, priority, &settings);
        match admission {
            Admission::Started => self.start_task(id),
            Admission::Queued => {}
            Admission::Displaced(displaced) => self.shed(displaced),
            Admission::Rejected => return self.send(request.response(Outcome::Rejected, 0)),
        }
        if !request.is_probe() && self.propagates_cancellation(self.route_of(request.link)) {
            self.tasks.track_cancellable(id, &request);
        }
        let trace_step =
            StepEvent::Entered { task: id, call: request.call, attempt: request.attempt };
        if self.recorder.follows(request.request) {
            self.recorder.step(self.now, request.request, trace_step);
            let annotation = Annotation::Received(id, request.verb, request.payload());
            self.recorder.annotate(self.now, annotation);
        }
        self.recorder.entered(process);
        if let Some(max_requests) =
            self.settings.nodes[self.processes[process].node as usize].max_requests
        {
            let (busy, queued, parked) = self.tasks.load_counts(process);
            if busy + queued + parked > max_requests {
                self.schedule_crash(process, CrashCause::OutOfMemory);
            }
        }
        self.record_load(process);
    }

    /// Starts a task that has a thread. For tied requests, it notifies a caller that is still waiting.
    #[inline]
    fn start_task(&mut self, id: TaskId) {
        self.tasks.push_ready(id);
        if self.tasks.may_be_tied() {
            self.notify_tied_caller(id);
        }
    }

    fn notify_tied_caller(&mut self, id: TaskId) {
        let Some(task) =
            self.tasks.get(id).filter(|task| !task.is_job() && !task.request.is_probe())
        else {
            return;
        };
        let request = task.request;
        let deadline = task.deadline;
        let route = self.route_of(request.link);
        let hedge = self.settings.routes[route as usize].hedge;
        if hedge.is_some_and(|hedge| hedge.tied) && !self.is_past_deadline(task.process, deadline) {
            self.send(request.begun());
        }
    }

    /// Sheds a queued request, to make room or because it has waited too long.
    pub(super) fn shed(&mut self, id: TaskId) {
        if self.tasks.get(id).is_some_and(Task::is_job) {
            return self.shed_job(id);
        }
        let Some(task) = self.tasks.remove(id) else {
            return;
        };
        self.unindex_task(id, &task.request);
        self.record_response(id, &task);
        self.record_departure(&task);
        self.send(task.request.response(Outcome::Rejected, 0));
    }

    #[inline(always)]
    fn record_departure(&mut self, task: &Task) {
        if task.is_health_check() {
            self.recorder.discount_probe(self.now, task.process, task.arrived_at);
        } else {
            self.recorder.left(self.now, task.process, task.arrived_at);
        }
    }

    /// Records that a task has responded, if its request is selected for detailed tracing.
    pub(super) fn record_response(&mut self, id: TaskId, task: &Task) {
        let trace_step = StepEvent::Left { task: id };
        self.recorder.step(self.now, task.request.request, trace_step);
    }

    /// Responds to a request and passes its thread to the next task.
    pub(in crate::simulation) fn finish_task(&mut self, id: TaskId, outcome: Outcome, value: u32) {
        let Some(task) = self.remove_task(id) else {
            return;
        };
        if let Placement::Subtask { .. } = task.placement {
            return self.join_subtask(id, &task, outcome);
        }
        if self.recorder.follows(task.request.request) {
            self.record_response(id, &task);
            let annotation = Annotation::Responded(id, outcome, value);
            self.recorder.annotate(self.now, annotation);
        }
        if self.may_be_duplicate(&task) && outcome.is_success() {
            self.record_execution(&task);
        }
        if task.is_job() {
            return self.end_job(&task, outcome);
        }
        if let Placement::Background(program) = task.placement {
            return self.with_driver(task.process, |driver, run| {
                driver.finished(program, &task.request, outcome, value, run);
            });
        }
        if outcome.is_success() {
            self.record_handled_event(&task);
            self.record_late_finish(&task);
            if !self.shape.topics.is_empty() {
                self.record_applied_write(&task);
            }
        }
        let outcome = if self.saga_steps.is_empty() {
            outcome
        } else {
            self.finish_saga_step(id, &task, outcome)
        };
        if matches!(outcome, Outcome::Success | Outcome::Fallback) {
            self.record_forged_request(&task);
        }
        self.send(task.response(outcome, value));
    }

    /// Removes a task and passes its thread to the next task.
    #[inline(always)]
    pub(super) fn remove_task(&mut self, id: TaskId) -> Option<Task> {
        let task = self.tasks.finish(id)?;
        if task.has_lock_token() {
            self.abort_locked_step(id, task);
        }
        if !self.calls.held_connections.is_empty() {
            self.release_connections(id, task.process);
        }
        if task.is_background() {
            return Some(task);
        }
        self.unindex_task(id, &task.request);
        self.record_departure(&task);
        self.assign_free_threads(task.process);
        Some(task)
    }

    /// Stops a cancelled task without a response. A task that is queued or held by a driver ends when it next runs.
    pub(in crate::simulation) fn stop_task(&mut self, id: TaskId) {
        let was_runnable = self.leave_cpu(id);
        let Some(task) = self.tasks.get_mut(id) else {
            return;
        };
        if !task.interrupt(self.now) && !was_runnable {
            task.deadline =
                Deadline::NONE.within(self.processes.local_now(task.process, self.now), Span::ZERO);
            return;
        }
        self.record_step_work(id);
        self.cancel_subtasks(id);
        self.remove_task(id);
    }

    /// Releases the thread of a waiting task to the next task.
    pub(in crate::simulation) fn park(&mut self, id: TaskId) {
        if let Some(process) = self.tasks.park(id) {
            self.assign_free_threads(process);
        }
    }

    /// Assigns the free threads of a process to queued tasks.
    pub(in crate::simulation) fn assign_free_threads(&mut self, process: u32) {
        let node = self.processes[process].node;
        let settings = self.settings.nodes[node as usize].pool;
        while let Some(next) = self.tasks.dequeue(process, self.now, &settings) {
            match next {
                Dequeued::Starts(next) => self.start_task(next),
                Dequeued::Shed(next) => self.shed(next),
            }
        }
        self.record_load(process);
    }

    /// Drops the tasks of a crashed process. If its host is up, their callers see a connection reset.
    pub(in crate::simulation) fn drop_tasks_of(&mut self, process: u32, host_is_up: bool) {
        for id in self.tasks.take_ids_of(process) {
            let Some(task) = self.tasks.remove(id) else {
                continue;
            };
            if task.is_background() {
                self.calls.forget_cancellable(id);
                continue;
            }
            self.unindex_task(id, &task.request);
            self.record_departure(&task);
            if host_is_up && !task.is_job() {
                self.send(task.request.response(Outcome::Refused, CONNECTION_RESET));
            }
        }
        self.tasks.reset_workers(process);
        self.record_load(process);
    }
}
