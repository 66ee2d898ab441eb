//! Executes tasks (requests inside a process), from queueing through the handler's steps to the response.
//!
//! ```text
//! accept -> [queue] -> worker -> step -> step -> ... -> respond, free the worker
//!    |                             work: the worker is busy for a time
//!    +-> rejected, error           call: the worker blocks until the response arrives
//! ```
//!
//! Background tasks that a driver starts hold no worker and send no response.

mod cache_fill;
mod chance;
mod cpu;
mod effects;
mod forks;
mod jobs;
mod locks;
mod saga_steps;
mod slots;

use netsplit_base::random::{DrawKey, Purpose, Sampler};
use netsplit_base::time::Span;
use netsplit_machines::resilience::Deadline;

use super::event::Event;
use super::run::Simulation;
use super::state::call::Caller;
use super::state::task::{JoinPolicy, Placement, Task};
use crate::driver::{CacheOperation, TaskId};
use crate::packet::Request;
use crate::payload::Payload;
use crate::plan::{Alternative, Failures, Op, ProcessPlan, Program, Put};
use crate::recording::StepEvent;
use crate::vocabulary::{CrashCause, EventId, Outcome};

impl Simulation {
    /// Creates the task for an arriving request.
    #[inline(always)]
    fn new_task(&self, process: u32, request: Request) -> Task {
        let kind = request.event().map(EventId::topic);
        let kind = kind.unwrap_or_else(|| self.recorder.kind_of(request.request));
        Task::new(process, request, kind, self.calls.lineage_of(&request), self.now)
    }

    /// Starts a background program for a driver.
    pub(super) fn start_background(&mut self, process: u32, program: u16, request: Request) {
        let mut task = self.new_task(process, request);
        task.placement = Placement::Background(program);
        let id = self.tasks.insert(task);
        self.tasks.push_ready(id);
    }

    /// Decides at random whether an operation fails, given the node's error rate and any injected errors. `key` selects the random number.
    #[inline(always)]
    pub(super) fn should_fail(&self, process: u32, key: DrawKey) -> bool {
        let ProcessPlan { node, entity, .. } = self.shape.processes[process as usize];
        let base_rate = self.settings.nodes[node as usize].error_rate;
        let injected_rate = self.faults.process_condition(process).errors;
        let error_rate = injected_rate + base_rate - injected_rate * base_rate;
        error_rate > 0.0 && self.rng.draw(entity, Purpose::Error, key).chance(error_rate)
    }

    /// The program that a task runs.
    #[inline(always)]
    fn program_of(&self, task: &Task) -> &Program {
        let node = self.processes[task.process].node;
        let handlers = &self.settings.nodes[node as usize].handlers;
        match task.placement {
            Placement::Background(program) => &handlers.background[program as usize],
            Placement::Worker | Placement::Parked | Placement::Subtask { .. } => {
                handlers.at(task.request.endpoint, task.request.verb, task.kind)
            }
        }
    }

    /// Executes the next instruction of a task.
    pub(super) fn advance_task(&mut self, id: TaskId) {
        let Some(&task) = self.tasks.get(id) else {
            return;
        };
        if task.op_index == 0 {
            let trace_step = StepEvent::Begun { task: id };
            self.recorder.step(self.now, task.request.request, trace_step);
            if !self.saga_steps.is_empty() && self.deduplicate_step(id, &task) {
                return;
            }
        }
        let Some(op) = self.program_of(&task).op(task.op_index) else {
            return self.finish_task(id, task.outcome(), task.read_value);
        };
        // Start no further work after the deadline.
        if self.is_past_deadline(task.process, task.deadline) {
            return self.finish_task(id, Outcome::Timeout, 0);
        }
        match op {
            Op::Work(sampler) => {
                let demand = self.sample_service_time(task.process, task.draw_key(), sampler);
                self.start_compute(id, &task, demand);
            }
            Op::Timed { time, correlation, uses_cpu } => {
                match (self.sample_duration(&task, time, *correlation), *uses_cpu) {
                    (demand, true) => self.start_compute(id, &task, demand),
                    (span, false) => self.start_work(id, &task, span),
                }
            }
            Op::Put { what: Put::Found, route, .. } => self.fill_cache(id, &task, *route),
            Op::Calls(_)
            | Op::Gather { .. }
            | Op::Read(_)
            | Op::CompareAndSet(_)
            | Op::Transaction { .. }
            | Op::Lock(_)
            | Op::Unlock(_)
            | Op::Async(_)
            | Op::Publish { .. }
            | Op::HandOn(_)
            | Op::Endpoint { .. }
            | Op::Put { .. } => self.start_calls(id, &task),
            Op::Fail(failures) => {
                let failure = self.draw_failure(&task, failures);
                self.continue_or_fail(id, failure);
            }
            Op::Raise => self.continue_or_fail(id, task.caught_failure()),
            Op::Act => self.submit_to_driver(id, &task),
            Op::Pass { reach, .. } => {
                self.forward_via_driver(task.process, id, *reach, &task.request);
            }
            Op::Consult(deed) => self.send_cache_op(id, &task, *deed),
            Op::Jump(place) | Op::EndArm(place) => self.jump_to(id, *place),
            Op::Enclose(topic) => self.attach_event(id, *topic),
            Op::Branch(arms) => self.jump_to(id, self.choose_arm(&task, arms)),
            Op::Fork(_) => self.start_fork(id, &task),
            Op::EndSubtask => self.finish_task(id, Outcome::Success, task.read_value),
            Op::Poison(ratio) if self.is_poison(&task, *ratio) => {
                self.schedule_crash(task.process, CrashCause::Poison);
            }
            Op::Poison(_) => self.jump_to(id, task.op_index + 1),
        }
    }

    /// Hands a request to the driver of its process.
    #[inline(always)]
    fn submit_to_driver(&mut self, id: TaskId, task: &Task) {
        if self.may_be_duplicate(task) {
            self.record_submission(task);
        }
        self.dispatch_to_driver(task.process, id, &task.request);
    }

    /// Sends a cache operation to the process's driver and waits for its reply.
    fn send_cache_op(&mut self, id: TaskId, task: &Task, cache_op: CacheOperation) {
        let request = task.request.with_payload(if task.request.verb.mutates() {
            task.request.cache_write_payload()
        } else {
            Payload::Value(task.read_value)
        });
        if let Some(task) = self.tasks.get_mut(id) {
            task.await_reply();
        }
        self.with_driver(task.process, |driver, run| {
            driver.consult(id, cache_op, &request, run);
        });
    }

    /// Handles a driver's reply. After a cache operation, the handler resumes only once the driver has returned.
    pub(super) fn on_driver_reply(&mut self, id: TaskId, outcome: Outcome, value: u32) {
        let Some(task) = self.tasks.get(id) else {
            return;
        };
        let program = self.program_of(task);
        if !matches!(program.op(task.op_index), Some(Op::Consult(_))) {
            return self.finish_task(id, outcome, value);
        }
        let alternative = program.on_failure(task.op_index);
        let Some(task) = self.tasks.get_mut(id) else {
            return;
        };
        task.apply_reply(outcome, value, alternative);
        self.tasks.push_ready(id);
    }

    /// Draws the outcome of a `fail` step. Permanent failures are the same for every attempt.
    fn draw_failure(&self, task: &Task, failures: &Failures) -> Option<Outcome> {
        let node = self.processes[task.process].node;
        let draw_outcome = |outcomes: &[(Outcome, f64)], random_key, attempt| {
            let key = DrawKey::leg(random_key, attempt, task.op_index);
            let entity = self.shape.entities[node as usize];
            let uniform = self.rng.draw(entity, Purpose::Fail, key).uniform();
            let selected_entry = outcomes.iter().find(|(_, threshold)| uniform < *threshold);
            selected_entry.map(|(outcome, _)| *outcome)
        };
        let random_key = task.request.random_key;
        // Key the draw by event, so that every redelivery has the same outcome.
        let permanent_key = task.request.event().map_or(random_key, |_| task.lineage);
        let permanent_failure = draw_outcome(&failures.lasting, permanent_key, 0);
        permanent_failure
            .or_else(|| draw_outcome(&failures.passing, random_key, task.request.attempt))
    }

    /// Continues after an instruction, or handles its failure.
    fn continue_or_fail(&mut self, id: TaskId, failure: Option<Outcome>) {
        let Some(task) = self.tasks.get(id) else {
            return;
        };
        let alternative = self.program_of(task).on_failure(task.op_index);
        match (failure, alternative) {
            (None, _) => self.jump_to(id, task.op_index + 1),
            (Some(failure), Some(alternative)) => self.take_fallback(id, alternative, failure),
            (Some(failure), None) => self.finish_task(id, failure, 0),
        }
    }

    /// Jumps to another instruction.
    fn jump_to(&mut self, id: TaskId, op_index: u16) {
        if let Some(task) = self.tasks.get_mut(id) {
            task.op_index = op_index;
            self.advance_task(id);
        }
    }

    /// Works for `span`, or until the request's deadline.
    #[inline(always)]
    fn start_work(&mut self, id: TaskId, task: &Task, span: Span) {
        let work_time = self.time_left(task).map_or(span, |remaining| remaining.min(span));
        if let Some(task) = self.tasks.get_mut(id) {
            task.start_work(self.now, span, work_time);
            let request = task.request.request;
            let until = self.now + work_time;
            let step = StepEvent::Works { task: id, until };
            self.recorder.step(self.now, request, step);
            self.schedule(until, Event::Worked(id));
        }
    }

    /// The time left until a task's deadline, if it has one.
    fn time_left(&self, task: &Task) -> Option<Span> {
        if task.deadline == Deadline::NONE {
            return None;
        }
        let remaining = task.deadline.left(self.local_now(task.process))?;
        Some(self.faults.process_condition(task.process).true_span(remaining))
    }

    /// Starts CPU work, slowed by contention and warm-up.
    #[inline(always)]
    fn start_compute(&mut self, id: TaskId, task: &Task, work: Span) {
        let process_state = &self.processes[task.process];
        let pace = self.settings.nodes[process_state.node as usize].pace;
        let work = pace.map_or(work, |pace| {
            let (busy, ..) = self.tasks.load_counts(task.process);
            work.scaled(pace.factor(busy, self.now - process_state.up_since))
        });
        if process_state.cpu.is_some() {
            self.start_on_cpu(id, task, work);
        } else {
            self.start_work(id, task, work);
        }
    }

    /// Samples a service time, scaled by any slowdown fault on the process.
    #[inline(always)]
    pub(super) fn sample_service_time(
        &self,
        process: u32,
        key: DrawKey,
        sampler: &Sampler,
    ) -> Span {
        let node = self.processes[process].node;
        let draw = self.rng.draw(self.shape.entities[node as usize], Purpose::Work, key);
        let slowness = self.faults.process_condition(process).slowness;
        let work = sampler.sample(draw);
        if slowness == 1.0 { work } else { work.scaled(slowness) }
    }

    /// Advances a task whose work is done or whose calls have all succeeded.
    pub(super) fn finish_instruction(&mut self, id: TaskId) {
        self.record_step_work(id);
        let Some(task) = self.tasks.get(id) else {
            return;
        };
        if task.ends_at_deadline() {
            self.finish_task(id, Outcome::Timeout, 0);
        } else {
            self.jump_to(id, task.op_index + 1);
        }
    }

    /// The API endpoint that an instruction calls. A service uses the endpoint named in its step. Any other node, such as a load balancer, forwards
    /// its request's endpoint.
    fn endpoint_of_call(&self, task: &Task, op: &Op) -> u16 {
        let node = self.processes[task.process].node;
        if self.shape.traits[node as usize].takes_events {
            op.endpoint().unwrap_or(0)
        } else {
            task.request.endpoint
        }
    }

    /// Makes the calls of an instruction.
    fn start_calls(&mut self, id: TaskId, task: &Task) {
        let Some(op) = self.program_of(task).op(task.op_index) else {
            return;
        };
        let count = op.routes().len();
        let mut context = task.call_context(op);
        if !self.shape.endpoints.is_empty() {
            context.endpoint = self.endpoint_of_call(task, op);
        }
        let is_awaited = !matches!(
            op,
            Op::Async(_)
                | Op::Unlock(_)
                | Op::Put { waits: false, .. }
                | Op::Publish { waits: false, .. }
        );
        let is_unlock = matches!(op, Op::Unlock(_));
        let gather_timeout = match op {
            Op::Gather { within, .. } => *within,
            _ => None,
        };
        let mut next_route = op.routes().first().copied();
        if let (true, Some(task)) = (is_awaited, self.tasks.get_mut(id)) {
            task.await_calls(count as u16);
        }
        if let (true, Some(route)) = (is_unlock, next_route) {
            self.leave_locked_step(id, route);
        }
        // Each retry of the incoming request gets its own random draws downstream.
        let call_site = u64::from(task.request.attempt) << 32 | u64::from(task.op_index) << 16;
        let mut index = 0;
        while let Some(route) = next_route {
            let caller = if is_awaited {
                Caller::Task { task: id, place: task.op_index }
            } else {
                Caller::Detached
            };
            let call =
                self.start_call(caller, task.process, route, call_site | index as u64, context);
            if !self.saga_steps.is_empty() {
                self.propagate_step(id, call);
            }
            index += 1;
            // Most instructions make one call, and so skip this second program lookup.
            next_route = if index < count {
                let op = self.program_of(task).op(task.op_index);
                op.map(|op| op.routes()[index])
            } else {
                None
            };
        }
        if let Some(timeout) = gather_timeout {
            let event = Event::WaitedForAll { task: id, place: task.op_index };
            self.schedule_on_local_clock(task.process, timeout, event);
        }
        if count == 0 || !is_awaited {
            self.finish_instruction(id);
        }
    }

    /// Handles the result of a task's call. The handler resumes once enough calls of its instruction have ended.
    pub(super) fn on_call_result(
        &mut self,
        id: TaskId,
        op_index: u16,
        outcome: Outcome,
        value: u32,
    ) {
        let Some(task) = self.tasks.get(id).filter(|task| task.op_index == op_index) else {
            return;
        };
        let program = self.program_of(task);
        let join_policy = JoinPolicy::of(program.op(op_index));
        let alternative = program.fallback_for(op_index, outcome);
        let Some(task) = self.tasks.get_mut(id) else {
            return;
        };
        let Some(result) = task.apply_call_result(join_policy, outcome, value) else {
            return;
        };
        match join_policy {
            JoinPolicy::Quorum { .. } => self.cancel_outstanding(id),
            JoinPolicy::Lock if result.is_ok() => self.enter_locked_step(id),
            JoinPolicy::Lock | JoinPolicy::All | JoinPolicy::Read => {}
        }
        match (result, alternative) {
            (Ok(()), _) => self.finish_instruction(id),
            (Err(failure), Some(alternative)) => self.take_fallback(id, alternative, failure),
            (Err(failure), None) => self.finish_task(id, failure, 0),
        }
    }

    /// Ends a scatter-gather's wait for all responses, so that the required minimum suffices.
    pub(super) fn gather_timed_out(&mut self, id: TaskId, op_index: u16) {
        let Some(task) = self.tasks.get(id) else {
            return;
        };
        let Some(Op::Gather { need, .. }) = self.program_of(task).op(op_index) else {
            return;
        };
        let need = *need;
        if let Some(task) = self.tasks.get_mut(id)
            && task.accept_partial(op_index, need)
        {
            self.cancel_outstanding(id);
            self.finish_instruction(id);
        }
    }

    /// Jumps to the fallback path of a failed instruction.
    fn take_fallback(&mut self, id: TaskId, alternative: Alternative, failure: Outcome) {
        if let Some(task) = self.tasks.get_mut(id) {
            task.take_fallback(alternative, failure);
        }
        self.jump_to(id, alternative.next);
    }
}
