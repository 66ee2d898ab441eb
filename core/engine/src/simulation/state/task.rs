//! The state of a single task, which is a request that a process is handling.

use netsplit_base::random::{Entity, RandomKey};
use netsplit_base::time::{Instant, Span};
use netsplit_machines::resilience::Deadline;

use super::call::CallContext;
use crate::packet::{Packet, Request, TransactionCall};
use crate::payload::Payload;
use crate::plan::{Alternative, Fork, Op, Put};
use crate::vocabulary::{EventId, Outcome, RequestKind, Verb};

/// A request that a process is handling.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Task {
    /// The process that handles the request.
    pub(crate) process: u32,
    /// The request's arrival time at the process.
    pub(crate) arrived_at: Instant,
    /// The request as received.
    pub(crate) request: Request,
    /// The request type.
    pub(crate) kind: RequestKind,
    /// The program counter.
    pub(crate) op_index: u16,
    /// Number of outstanding calls.
    outstanding_calls: u16,
    /// The combined failure of the current instruction's calls, if any.
    failure: Option<Outcome>,
    /// True if any call used a fallback.
    used_fallback: bool,
    /// The propagated deadline, on the local clock.
    pub(crate) deadline: Deadline,
    /// Number of successful calls of the current scatter-gather.
    successful_calls: u16,
    /// True once the scatter-gather has stopped waiting for all responses.
    accepts_partial_result: bool,
    /// The duration of the current or last work step.
    work_duration: Span,
    work_started_at: Instant,
    /// True if the deadline ends the current work step early.
    ends_at_deadline: bool,
    /// The value that the calls have read; 0 if none.
    pub(crate) read_value: u32,
    /// Topics of the events attached to the task's acknowledgement, one byte each.
    attached_topics: u32,
    /// The fencing token of the task's lock; 0 if none.
    fencing_token: u32,
    /// The highest log position that the task's calls have returned; 0 if none.
    pub(crate) session_position: u32,
    /// The most recent failure that a fallback path caught.
    caught_failure: Option<Outcome>,
    /// How the task is scheduled in its process.
    pub(crate) placement: Placement,
    /// The random key that all retries of the operation share, which identifies duplicate writes.
    pub(crate) lineage: RandomKey,
}

/// How the task is scheduled in its process.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Placement {
    /// The task holds a worker, or waits for one.
    Worker,
    /// The task waits for other tasks without holding a worker.
    Parked,
    /// A driver started the task with one of its node's background programs. It sends no response.
    Background(u16),
    /// The task runs a step list of another task, without holding a worker.
    Subtask {
        /// False if the client request does not wait for the subtask.
        is_awaited: bool,
    },
}

impl Task {
    /// Creates a task positioned at its handler's first instruction.
    #[inline]
    pub(crate) fn new(
        process: u32,
        request: Request,
        kind: RequestKind,
        lineage: RandomKey,
        arrived: Instant,
    ) -> Self {
        Self {
            process,
            arrived_at: arrived,
            request,
            kind,
            op_index: 0,
            outstanding_calls: 0,
            failure: None,
            used_fallback: false,
            deadline: Deadline::NONE,
            successful_calls: 0,
            accepts_partial_result: false,
            work_duration: Span::ZERO,
            work_started_at: Instant::ZERO,
            ends_at_deadline: false,
            read_value: 0,
            attached_topics: 0,
            fencing_token: 0,
            session_position: 0,
            caught_failure: None,
            placement: Placement::Worker,
            lineage,
        }
    }

    /// True if a driver or another task started this task, so that it holds no thread and sends no response.
    pub(crate) fn is_background(&self) -> bool {
        matches!(self.placement, Placement::Background(_) | Placement::Subtask { .. })
    }

    /// True for asynchronous work, which no caller waits for.
    pub(crate) fn is_detached(&self) -> bool {
        matches!(
            self.placement,
            Placement::Background(_) | Placement::Subtask { is_awaited: false }
        )
    }

    /// Creates subtask `index` of the fork at the current instruction. Each subtask has its own random stream.
    pub(crate) fn subtask(&self, fork: &Fork, index: u32) -> Self {
        const SUBTASK_ENTITY: Entity = Entity::named("subtask");
        let key = u64::from(self.op_index) << 32 | u64::from(index);
        let request = Request {
            random_key: self.request.random_key.call(SUBTASK_ENTITY, key),
            ..self.request
        };
        let lineage = self.lineage.call(SUBTASK_ENTITY, key);
        let is_awaited = fork.waits && !self.is_detached();
        Self {
            op_index: fork.bodies[index as usize % fork.bodies.len()],
            placement: Placement::Subtask { is_awaited },
            deadline: if fork.waits { self.deadline } else { Deadline::NONE },
            read_value: self.read_value,
            fencing_token: self.fencing_token,
            session_position: self.session_position,
            ..Self::new(self.process, request, self.kind, lineage, self.arrived_at)
        }
    }

    /// Merges a finished subtask's result into this task. Returns false once any subtask has failed.
    pub(crate) fn merge_subtask(&mut self, subtask: &Self, outcome: Outcome) -> bool {
        self.used_fallback |= subtask.used_fallback;
        self.session_position = self.session_position.max(subtask.session_position);
        if subtask.read_value != 0 {
            self.read_value = subtask.read_value;
        }
        if !outcome.is_success() {
            self.add_failure(outcome);
        }
        self.failure.is_none()
    }

    /// Stops waiting for subtasks. Returns their combined failure, if any.
    pub(crate) fn end_fork(&mut self) -> Option<Outcome> {
        self.outstanding_calls = 0;
        self.failure.take()
    }

    /// True for a probe or a health check, which holds a thread but is not a request.
    #[inline]
    pub(crate) fn is_health_check(&self) -> bool {
        self.kind == RequestKind::HEALTH_CHECK
    }

    /// True if the task is work for another replica, see [`crate::driver::Job`].
    #[inline]
    pub(crate) fn is_job(&self) -> bool {
        matches!(self.kind, RequestKind::REPLICA_READ | RequestKind::REPLICA_WRITE)
    }

    /// Builds the context for an instruction's calls. The calls forward the request's operation, unless the instruction specifies another.
    pub(crate) fn call_context(&self, op: &Op) -> CallContext {
        let request = &self.request;
        let (verb, payload) = match op {
            Op::Work(_)
            | Op::Calls(_)
            | Op::Async(_)
            | Op::Gather { .. }
            | Op::Fail(_)
            | Op::Act
            | Op::Pass { .. }
            | Op::Consult(_)
            | Op::Raise
            | Op::Enclose(_)
            | Op::Endpoint { .. }
            | Op::Timed { .. }
            | Op::Branch(_)
            | Op::EndArm(_)
            | Op::Fork(_)
            | Op::EndSubtask
            | Op::Poison(_)
            | Op::Jump(_) => request.forwarded(),
            Op::HandOn(_) => (request.verb, request.payload()),
            Op::Publish { topic, .. } => (Verb::Event, Payload::Event(EventId::new(*topic, 0))),
            // Forward the payload, which may hold a session token.
            Op::Read(_) if request.verb == Verb::Read => (Verb::Read, request.payload()),
            Op::Read(_) => (Verb::Read, Payload::NONE),
            Op::CompareAndSet(_) => (Verb::CompareAndSet, Payload::Value(self.read_value)),
            Op::Transaction { number, verb, .. } => {
                (*verb, self.transaction_payload(*number, *verb))
            }
            Op::Lock(_) => (Verb::Write, Payload::NONE),
            Op::Unlock(_) => (Verb::Write, Payload::Unlock(self.fencing_token)),
            Op::Put { what, .. } => (Verb::Write, self.cache_payload(*what)),
        };
        let (tag, value) = if verb == Verb::Read && self.session_position > 0 {
            payload.with_session_token(payload.session().after(self.session_position)).pack()
        } else {
            payload.pack()
        };
        CallContext {
            stream_key: request.random_key,
            lineage: self.lineage,
            request: request.request,
            key: request.key,
            value,
            tag,
            versions: request.versions,
            endpoint: 0,
            verb,
            is_original: request.original,
            traced: request.traced,
        }
    }

    /// The payload that calls a transaction.
    fn transaction_payload(&self, transaction: u32, verb: Verb) -> Payload {
        let token = self.fencing_token;
        if verb.mutates() || token > 0 {
            return Payload::Transaction(TransactionCall { transaction, token });
        }
        let read_payload = Payload::ReadOnly { transaction, position: 0 };
        read_payload.with_session_token(self.request.payload().session())
    }

    /// The payload to put into a cache; its value is 0 if none was loaded.
    fn cache_payload(&self, source: Put) -> Payload {
        match source {
            Put::Found => match self.request.payload() {
                loaded @ Payload::Loaded(_) => loaded,
                _ => Payload::Value(self.read_value),
            },
            Put::Written => self.request.cache_write_payload(),
            Put::Nothing => Payload::Invalidate,
        }
    }

    /// Records the value or the failure of a completed call.
    fn apply_response(&mut self, outcome: Outcome, value: u32, is_read: bool) {
        self.outstanding_calls = self.outstanding_calls.saturating_sub(1);
        self.used_fallback |= outcome == Outcome::Fallback;
        // The value of an HTTP 429 response is its `Retry-After` delay, not data.
        if (value != 0 || is_read) && outcome != Outcome::TooManyRequests {
            self.read_value = value;
        }
        if outcome.is_success() {
            self.successful_calls += 1;
        } else {
            self.record_failed_call(outcome);
        }
    }

    /// Completes a scatter-gather that has `need` successes, unless it is still waiting for all responses.
    fn complete_if_quorum(&mut self, need: u16, at_once: bool) {
        let can_continue = at_once || self.accepts_partial_result || self.outstanding_calls == 0;
        if can_continue && self.successful_calls >= need {
            self.used_fallback |= self.outstanding_calls > 0 || self.failure.is_some();
            (self.outstanding_calls, self.failure) = (0, None);
        }
    }

    /// Records that a failed instruction takes its fallback path.
    pub(crate) fn take_fallback(&mut self, alternative: Alternative, failure: Outcome) {
        self.used_fallback |= alternative.is_partial;
        self.caught_failure = Some(failure);
    }

    /// Records a failed call. Client errors pass through and other failures become errors, except in background tasks, which keep the
    /// outcome.
    fn record_failed_call(&mut self, outcome: Outcome) {
        let keeps_outcome =
            outcome.is_of_asker() || matches!(self.placement, Placement::Background(_));
        self.add_failure(if keeps_outcome { outcome } else { Outcome::Error });
    }

    /// Combines the failures of concurrent calls or subtasks. Differing failures become [`Outcome::Error`] unless both are client errors. Among client
    /// errors the earliest wins, except that any other replaces [`Outcome::Declined`].
    fn add_failure(&mut self, outcome: Outcome) {
        self.failure = Some(match self.failure {
            Some(first) if first == outcome => first,
            Some(first) if !first.is_of_asker() || !outcome.is_of_asker() => Outcome::Error,
            None | Some(Outcome::Declined) => outcome,
            Some(first) => first,
        });
    }

    /// The outcome of a task that has reached the end of its program.
    #[inline]
    pub(crate) fn outcome(&self) -> Outcome {
        match self.failure {
            Some(failure) => failure,
            None if self.used_fallback => Outcome::Fallback,
            None => Outcome::Success,
        }
    }

    /// Starts a work step that needs `needed_time`. The deadline cuts it short if `allowed_time` is less.
    #[inline]
    pub(crate) fn start_work(&mut self, now: Instant, needed_time: Span, allowed_time: Span) {
        (self.work_duration, self.work_started_at) = (allowed_time, now);
        self.ends_at_deadline = allowed_time < needed_time;
    }

    /// Ends the current work step, deducting the `remaining` time that was not worked. Returns the step's start time.
    pub(crate) fn shorten_work(&mut self, remaining: Span) -> Instant {
        self.work_duration = Span(self.work_duration.0.saturating_sub(remaining.0));
        self.work_started_at
    }

    /// True if the current work stops at the deadline, before it is done.
    #[inline]
    pub(crate) fn ends_at_deadline(&self) -> bool {
        self.ends_at_deadline
    }

    /// Takes the duration of the work that has not been recorded yet.
    #[inline]
    pub(crate) fn take_unrecorded_work(&mut self) -> Span {
        std::mem::replace(&mut self.work_duration, Span::ZERO)
    }

    /// Stops the current work at `now`. Returns false if the task neither works nor waits for calls.
    pub(crate) fn interrupt(&mut self, now: Instant) -> bool {
        if self.work_duration == Span::ZERO && self.outstanding_calls == 0 {
            return false;
        }
        self.work_duration = self.work_duration.min(now - self.work_started_at);
        true
    }

    /// Starts waiting for `count` calls.
    #[inline]
    pub(crate) fn await_calls(&mut self, count: u16) {
        (self.outstanding_calls, self.successful_calls) = (count, 0);
        self.accepts_partial_result = false;
    }

    /// Starts waiting for the driver's reply.
    pub(crate) fn await_reply(&mut self) {
        self.outstanding_calls = 1;
    }

    /// Applies the driver's reply. On success the task moves to the next instruction. On failure it moves to the fallback path, or ends if there is
    /// none.
    pub(crate) fn apply_reply(
        &mut self,
        outcome: Outcome,
        value: u32,
        alternative: Option<Alternative>,
    ) {
        self.apply_response(outcome, value, false);
        self.op_index = match (self.failure, alternative) {
            (Some(_), Some(alternative)) => alternative.next,
            (Some(_), None) => u16::MAX,
            (None, _) => self.op_index + 1,
        };
        if let Some(alternative) = alternative
            && let Some(failure) = self.failure.take()
        {
            self.take_fallback(alternative, failure);
        }
    }

    /// Applies the result of one call. Returns the instruction's result once it needs no more responses.
    #[inline]
    pub(crate) fn apply_call_result(
        &mut self,
        join_policy: JoinPolicy,
        outcome: Outcome,
        value: u32,
    ) -> Option<Result<(), Outcome>> {
        let value = if matches!(join_policy, JoinPolicy::Lock) {
            self.fencing_token = if outcome.is_success() { value } else { 0 };
            0
        } else {
            value
        };
        self.apply_response(outcome, value, matches!(join_policy, JoinPolicy::Read));
        if let JoinPolicy::Quorum { need, at_once } = join_policy {
            self.complete_if_quorum(need, at_once);
        }
        (self.outstanding_calls == 0).then(|| self.failure.take().map_or(Ok(()), Err))
    }

    /// Makes the scatter-gather at instruction `place` settle for `need` successes. Returns true if it already has them.
    pub(crate) fn accept_partial(&mut self, place: u16, need: u16) -> bool {
        if self.op_index != place || self.outstanding_calls == 0 {
            return false;
        }
        self.accepts_partial_result = true;
        self.complete_if_quorum(need, false);
        self.outstanding_calls == 0
    }

    /// True if the task or its parent holds a lock.
    #[inline]
    pub(crate) fn has_lock_token(&self) -> bool {
        self.fencing_token != 0
    }

    pub(crate) fn release_lock(&mut self) {
        self.fencing_token = 0;
    }

    /// Adds an event to the acknowledgement of the event that the task handles.
    pub(crate) fn attach_event(&mut self, topic: RequestKind) {
        self.attached_topics = self.attached_topics << 8 | u32::from(topic.0);
    }

    /// The response to the task's request.
    #[inline]
    pub(crate) fn response(&self, outcome: Outcome, value: u32) -> Packet {
        let value = self.request.event().map_or(value, |_| self.attached_topics);
        self.request.answer(outcome, value, self.session_position)
    }

    /// The most recent failure that a fallback path caught.
    pub(crate) fn caught_failure(&self) -> Option<Outcome> {
        self.caught_failure
    }
}

/// How an instruction treats the results of its calls.
#[derive(Clone, Copy)]
pub(crate) enum JoinPolicy {
    /// All calls must succeed.
    All,
    /// The response's value replaces the task's value, even if it is empty.
    Read,
    /// The response's value is a fencing token.
    Lock,
    /// `need` successes complete the instruction: immediately if `at_once` is set, otherwise after a timeout.
    Quorum { need: u16, at_once: bool },
}

impl JoinPolicy {
    #[inline]
    pub(crate) fn of(op: Option<&Op>) -> Self {
        match op {
            Some(Op::Read(_)) => Self::Read,
            Some(Op::Lock(_)) => Self::Lock,
            Some(Op::Gather { need, within, .. }) => {
                Self::Quorum { need: *need, at_once: within.is_none() }
            }
            _ => Self::All,
        }
    }
}
