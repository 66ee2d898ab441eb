//! Rebuilds the call tree of one request from its recorded steps.
//!
//! ```text
//! call:   wait | attempt, in vain | wait | attempt      |
//! task:                                    queue | work | call | work
//! ```

use netsplit_base::collections::SortedMap;
use netsplit_base::status::Status;
use netsplit_base::time::Instant;
use netsplit_engine::driver::TaskId;
use netsplit_engine::packet::CallId;
use netsplit_engine::payload::Payload;
use netsplit_engine::plan::{Plan, Shape};
use netsplit_engine::recording::{Annotation, Recording, Step, StepEvent, TraceEvent};
use netsplit_engine::vocabulary::Outcome;

use super::LatencyCategory;

/// The call tree of one request. The first call is the root.
#[derive(Clone, Debug, Default)]
pub struct CallTree {
    /// The id of the client request.
    pub request: u32,
    /// The calls, starting with the root.
    pub calls: Vec<Call>,
    /// The tasks that served the calls' attempts.
    pub tasks: Vec<Task>,
    call_indices: SortedMap<CallId, usize>,
    tasks_at: SortedMap<TaskId, usize>,
}

/// One remote call in a request's call tree, including all of its attempts and the waits between them.
#[derive(Clone, Debug)]
pub struct Call {
    /// The index of the call's route.
    pub route: u16,
    /// True if a handler of the request waited for this call; false for a background call.
    pub is_awaited: bool,
    /// The process that made the call.
    caller: Option<u32>,
    /// The start time.
    pub from: Instant,
    /// The end time; [`Instant::NEVER`] if the call did not end.
    pub to: Instant,
    /// The attempts, in order.
    pub attempts: Vec<Attempt>,
    /// The waits between attempts, in order.
    pub waits: Vec<Wait>,
    /// The start and category of the current wait.
    current_wait: Option<(Instant, LatencyCategory)>,
}

/// A period in which a call had no attempt in flight.
#[derive(Clone, Copy, Debug)]
pub struct Wait {
    /// The start time.
    pub from: Instant,
    /// The end time.
    pub to: Instant,
    /// The reason for the wait.
    pub spent: LatencyCategory,
}

/// One attempt of a remote call: the initial request, a retry or a hedge.
#[derive(Clone, Copy, Debug)]
pub struct Attempt {
    /// The attempt's number within its call.
    pub number: u16,
    /// The index of the target process; `None` if admission control, such as a circuit breaker, rejected the attempt.
    pub to: Option<u32>,
    /// The start time.
    pub sent: Instant,
    /// The end time; [`Instant::NEVER`] if the attempt did not end.
    pub over: Instant,
    /// The outcome; `None` if the attempt did not end.
    pub outcome: Option<Outcome>,
    /// Index of the task that served the attempt.
    pub task: Option<usize>,
}

/// The callee's handling of an attempt.
#[derive(Clone, Debug)]
pub struct Task {
    /// The index of the process that ran the task.
    pub process: u32,
    /// The calling process, or `None` for a client.
    pub(super) caller: Option<u32>,
    /// When the request arrived.
    pub entered: Instant,
    /// When the task got a thread; [`Instant::NEVER`] if it never did.
    pub begun: Instant,
    /// When the task responded; [`Instant::NEVER`] if it never did.
    pub left: Instant,
    /// The start and end of each period of work.
    pub works: Vec<(Instant, Instant)>,
    /// Indices of the calls that the task waited for.
    pub calls: Vec<usize>,
    // The remaining fields come from annotations.
    pub(super) mutates: bool,
    pub(super) payload: Option<Payload>,
    pub(super) response: Option<(Outcome, u32)>,
    pub(super) is_deduplicated: bool,
}

/// Builds the call tree of each request in `steps`, keyed by request number. `end` is the end of the run.
pub fn call_trees(shape: &Shape, steps: &[Step], end: Instant) -> SortedMap<u32, CallTree> {
    let mut journeys: SortedMap<u32, CallTree> = SortedMap::new();
    for step in steps {
        journeys
            .entry(step.request)
            .or_insert_with(|| CallTree { request: step.request, ..CallTree::default() })
            .apply_step(shape, step);
    }
    let calls = journeys.values_mut().flat_map(|journey| &mut journey.calls);
    calls.for_each(|call| call.switch_wait(end, None));
    journeys
}

impl CallTree {
    /// The calls that the request caused and did not wait for: `async` steps, unconfirmed publishes, unlocks, event deliveries.
    pub fn background(&self) -> impl Iterator<Item = &Call> {
        self.calls.iter().skip(1).filter(|call| !call.is_awaited)
    }

    /// The `(start, end, category)` intervals in which `task` was queued, processing or blocked within its process. Waits for
    /// downstream calls are excluded.
    pub fn phases(&self, task: &Task) -> Vec<(Instant, Instant, LatencyCategory)> {
        let mut covered_until = task.begun.min(task.left);
        let mut phases = vec![(task.entered, covered_until, LatencyCategory::Queue)];
        phases.extend(task.works.iter().map(|&(from, to)| (from, to, LatencyCategory::Work)));
        let mut busy_ranges = task.works.clone();
        busy_ranges
            .extend(task.calls.iter().map(|call| (self.calls[*call].from, self.calls[*call].to)));
        netsplit_base::sort::by_key(&mut busy_ranges, |(from, _)| *from);
        busy_ranges.push((task.left, task.left));
        for (from, to) in busy_ranges {
            if covered_until < from {
                phases.push((covered_until, from, LatencyCategory::Inside));
            }
            covered_until = covered_until.max(to);
        }
        phases
    }

    /// Cancels the calls whose caller crashed. The recorded steps do not include these cancellations.
    pub(super) fn cancel_orphans(&mut self, shape: &Shape, outages: &[Vec<Outage>]) {
        for call in self.calls.iter_mut().filter(|call| call.to == Instant::NEVER) {
            let sender =
                &shape.topology.nodes[usize::from(shape.routes[usize::from(call.route)].from)];
            let caller_outages = call
                .caller
                .or((sender.replicas == 1).then_some(sender.first))
                .map_or(&[][..], |caller| &outages[caller as usize]);
            let Some(crash) = caller_outages
                .iter()
                .find(|outage| outage.status != Status::Paused && outage.from > call.from)
            else {
                continue;
            };
            call.to = crash.from;
            for wait in &mut call.waits {
                wait.to = wait.to.min(crash.from);
            }
            for attempt in call.attempts.iter_mut().filter(|attempt| attempt.outcome.is_none()) {
                (attempt.over, attempt.outcome) = (crash.from, Some(Outcome::Cancelled));
            }
        }
    }

    pub(super) fn annotate(&mut self, annotations: &[(Instant, Annotation)]) {
        for &(_, annotation) in annotations {
            let (Annotation::Received(id, ..)
            | Annotation::Responded(id, ..)
            | Annotation::Deduplicated(id)) = annotation
            else {
                continue;
            };
            let Some(task) = self.task_mut(id) else {
                continue;
            };
            match annotation {
                Annotation::Received(_, verb, payload) => {
                    (task.mutates, task.payload) = (verb.mutates(), Some(payload));
                }
                Annotation::Responded(_, outcome, value) => task.response = Some((outcome, value)),
                _ => task.is_deduplicated = true,
            }
        }
    }

    fn apply_step(&mut self, shape: &Shape, step: &Step) {
        let at = step.at;
        match step.what {
            StepEvent::Called { call, by, route } => self.begin_call(at, call, by, route),
            StepEvent::Due { call } => {
                if let Some(call) = self.call_mut(call) {
                    call.switch_wait(at, Some(LatencyCategory::Gate));
                }
            }
            StepEvent::Sent { call, attempt, callee } => {
                if let Some(call) = self.call_mut(call) {
                    let node = shape.routes[call.route as usize].to;
                    let to = shape.topology.nodes[node as usize].first + callee;
                    call.switch_wait(at, None);
                    call.attempts.push(Attempt::new(attempt, Some(to), at));
                }
            }
            StepEvent::Over { call, attempt, outcome } => {
                if let Some(call) = self.call_mut(call) {
                    call.end_attempt(at, attempt, outcome);
                }
            }
            StepEvent::Ended { call } => {
                if let Some(call) = self.call_mut(call) {
                    call.switch_wait(at, None);
                    call.to = at;
                }
            }
            StepEvent::Entered { task, call, attempt } => {
                self.record_arrival(at, task, call, attempt);
            }
            StepEvent::Begun { task } => {
                if let Some(task) = self.task_mut(task) {
                    task.begun = at;
                }
            }
            StepEvent::Works { task, until } => {
                if let Some(task) = self.task_mut(task) {
                    task.works.push((at, until));
                }
            }
            // A subtask's work and calls are attributed to its parent task.
            StepEvent::Forked { task, parent } => {
                let parent_index = self.tasks_at.get(&parent).copied();
                self.tasks_at.extend(parent_index.map(|index| (task, index)));
            }
            StepEvent::Left { task } => {
                if let Some(task) = self.task_mut(task) {
                    task.left = at;
                }
            }
        }
    }

    fn call_mut(&mut self, call: CallId) -> Option<&mut Call> {
        self.call_indices.get(&call).map(|index| &mut self.calls[*index])
    }

    fn task_mut(&mut self, task: TaskId) -> Option<&mut Task> {
        let index = self.tasks_at.get(&task);
        index.map(|index| &mut self.tasks[*index])
    }

    fn begin_call(&mut self, at: Instant, id: CallId, calling_task: Option<TaskId>, route: u16) {
        let call_index = self.calls.len();
        self.call_indices.insert(id, call_index);
        let waiter = calling_task.and_then(|task| self.task_mut(task));
        let caller = waiter.as_ref().map(|task| task.process);
        let is_awaited = waiter.map(|task| task.calls.push(call_index)).is_some();
        self.calls.push(Call {
            route,
            is_awaited,
            caller,
            from: at,
            to: Instant::NEVER,
            attempts: Vec::new(),
            waits: Vec::new(),
            current_wait: None,
        });
    }

    /// Records the arrival of an attempt. If the network duplicated it, the first copy counts.
    fn record_arrival(&mut self, at: Instant, id: TaskId, call: CallId, attempt: u16) {
        let task_index = self.tasks.len();
        let Some(call) = self.call_mut(call) else {
            return;
        };
        let caller = call.caller;
        let mut attempts = call.attempts.iter_mut();
        let Some(attempt) = attempts.find(|candidate| candidate.number == attempt) else {
            return;
        };
        attempt.task.get_or_insert(task_index);
        let process = attempt.to.unwrap_or_default();
        self.tasks_at.insert(id, task_index);
        self.tasks.push(Task {
            process,
            caller,
            entered: at,
            begun: Instant::NEVER,
            left: Instant::NEVER,
            works: Vec::new(),
            calls: Vec::new(),
            mutates: false,
            payload: None,
            response: None,
            is_deduplicated: false,
        });
    }
}

impl Call {
    /// True if an earlier attempt was still in flight when this one was sent.
    pub(super) fn is_hedge(&self, attempt: &Attempt) -> bool {
        self.attempts.iter().any(|other| other.number < attempt.number && attempt.sent < other.over)
    }

    /// The attempt that decided the call's outcome: the last to end, or one that is still in flight.
    pub fn decisive(&self) -> Option<&Attempt> {
        let attempts = self.attempts.iter();
        attempts
            .filter(|attempt| attempt.outcome != Some(Outcome::Cancelled))
            .max_by_key(|attempt| attempt.over)
    }

    /// True if the call has ended without a successful attempt.
    pub fn has_failed(&self) -> bool {
        let is_failure = |attempt: &Attempt| attempt.outcome.is_some_and(Outcome::is_failure);
        self.to != Instant::NEVER && self.decisive().is_none_or(is_failure)
    }

    /// Ends the current wait, and starts one of category `next`, if given.
    fn switch_wait(&mut self, at: Instant, next: Option<LatencyCategory>) {
        if let Some((from, spent)) = self.current_wait
            && from < at
        {
            let to = at;
            self.waits.push(Wait { from, to, spent });
        }
        self.current_wait = next.map(|spent| (at, spent));
    }

    fn end_attempt(&mut self, at: Instant, number: u16, outcome: Outcome) {
        let is_known = self.attempts.iter().any(|attempt| attempt.number == number);
        if !is_known {
            self.attempts.push(Attempt::new(number, None, at));
        }
        let matching_attempts = self.attempts.iter_mut().filter(|attempt| attempt.number == number);
        matching_attempts.for_each(|attempt| (attempt.over, attempt.outcome) = (at, Some(outcome)));
        if self.attempts.iter().all(|attempt| attempt.over != Instant::NEVER) {
            self.switch_wait(at, Some(LatencyCategory::Backoff));
        }
    }

    /// The attempt that the caller was waiting for at `at`: the one that ended the call, or else the latest in flight.
    pub fn awaited(&self, at: Instant) -> Option<&Attempt> {
        if at < self.to {
            return self.attempt_before(at);
        }
        let ended_the_call = |attempt: &&Attempt| {
            let is_last = attempt.over == self.to && attempt.to.is_some();
            is_last && attempt.outcome != Some(Outcome::Cancelled)
        };
        self.attempts.iter().rfind(ended_the_call)
    }

    /// The wait in progress just before `moment`, if any.
    pub fn wait_before(&self, moment: Instant) -> Option<&Wait> {
        let mut waits = self.waits.iter();
        waits.find(|wait| wait.from < moment && moment <= wait.to)
    }

    /// The latest attempt in flight just before `moment`.
    pub fn attempt_before(&self, moment: Instant) -> Option<&Attempt> {
        let mut attempts = self.attempts.iter();
        attempts.rfind(|attempt| attempt.sent < moment && moment <= attempt.over)
    }
}

impl Attempt {
    fn new(number: u16, to: Option<u32>, sent: Instant) -> Self {
        Self { number, to, sent, over: Instant::NEVER, outcome: None, task: None }
    }
}

impl Task {
    /// The task's last work interval that started before the given time.
    pub fn last_work(&self, before: Instant) -> Option<(Instant, Instant)> {
        self.works.iter().copied().rfind(|(from, _)| *from < before)
    }

    /// Returns a downstream call of this task that was in flight at the time `before` or, if there was none, the call that ended most
    /// recently before that time.
    pub fn last_call<'a>(&self, journey: &'a CallTree, before: Instant) -> Option<&'a Call> {
        let calls = self.calls.iter().map(|index| &journey.calls[*index]);
        let started_calls = calls.filter(|call| call.from < before);
        started_calls.max_by_key(|call| (call.to.min(before), call.to <= before))
    }

    /// The call that made this task fail: the first to fail in the task's last step. `None` if no call caused the failure.
    pub fn failed_call<'a>(&self, journey: &'a CallTree) -> Option<&'a Call> {
        let calls = self.calls.iter().map(|index| &journey.calls[*index]);
        let last_step_start = calls.clone().next_back()?.from;
        let last_step = calls.filter(|call| call.from == last_step_start);
        let step_ended_task = last_step.clone().any(|call| call.to == self.left);
        let failed_calls = last_step.filter(|call| step_ended_task && call.has_failed());
        failed_calls.min_by_key(|call| call.to)
    }

    /// The fencing token that the task's request carried; 0 if none.
    pub(super) fn fencing_token(&self) -> u32 {
        match self.payload {
            Some(Payload::Transaction(order)) => order.token,
            _ => 0,
        }
    }
}

/// An interval in which a process was down or paused.
#[derive(Clone, Copy, Debug)]
pub struct Outage {
    /// The start time.
    pub from: Instant,
    /// The end time.
    pub to: Instant,
    /// The process's status during the outage.
    pub status: Status,
}

/// The outages of each process, by its index.
pub fn outages(plan: &Plan, recording: &Recording) -> Vec<Vec<Outage>> {
    let mut by_process: Vec<Vec<Outage>> = vec![Vec::new(); plan.shape.processes.len()];
    for entry in &recording.entries {
        let TraceEvent::Status { process, status } = entry.what else {
            continue;
        };
        let process_outages = &mut by_process[process as usize];
        let from = entry.at;
        if let Some(last_outage) = process_outages.last_mut() {
            last_outage.to = last_outage.to.min(from);
        }
        if !matches!(status, Status::Up | Status::Terminating) {
            let to = Instant::NEVER;
            process_outages.push(Outage { from, to, status });
        }
    }
    by_process
}
