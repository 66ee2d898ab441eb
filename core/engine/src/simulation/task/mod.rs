//! Tasks: requests inside a process, from the queue through the steps of a handler to the answer.
//!
//! ```text
//! accept -> [queue] -> slot -> step -> step -> ... -> answer, slot free
//!    |                           work: the slot is busy for a time
//!    +-> rejected, error         call: the slot is held until the answer comes
//! ```
//!
//! Tasks that a machine starts by itself run beside the slots, and end without an answer.

mod cache_fill;
mod effects;
mod machine;
mod slots;

use netsplit_base::luck::{DrawKey, Fortune, Purpose, Sampler};
use netsplit_base::time::{Instant, Span};
use netsplit_machines::resilience::Deadline;

use super::call::{CallContext, Caller};
use super::event::Event;
use super::event_loop::Simulation;
use crate::driver::{Deed, TaskId};
use crate::packet::{Order, Request, Token};
use crate::plan::{Alternative, Failures, Op, Program, Put};
use crate::recording::Stepped;
use crate::vocabulary::{DROP, EventId, Outcome, RequestKind, Verb};

/// A request inside a process.
#[derive(Clone, Copy, Debug)]
pub(super) struct Task {
    /// The process that it is in.
    pub(super) process: u32,
    /// Time of arrival there.
    pub(super) arrived: Instant,
    /// The request, as it came.
    pub(super) request: Request,
    /// Its type.
    kind: RequestKind,
    /// The instruction of its program that it is at.
    place: u16,
    /// Calls that it waits for.
    waiting: u16,
    /// The failure of one of these calls that decides how it ends.
    failure: Option<Outcome>,
    /// True if a fallback stood in for the answer to one of them.
    used_fallback: bool,
    /// End of its caller's patience, as far as the request says, by the clock here.
    pub(super) deadline: Deadline,
    /// Calls of the present instruction that have succeeded, where not all must.
    answered: u16,
    /// True if it has waited long enough for all of them.
    is_impatient: bool,
    /// The piece of work that it is at, or was at last, and when that began.
    work: Span,
    began: Instant,
    /// True if that piece ends before it is done, because nobody waits for it any longer.
    is_cut_off: bool,
    /// The value that the calls have read; 0 if none.
    value: u32,
    /// Topics of events that go with its acknowledgement, a byte for each.
    enclosed: u32,
    /// Token of the lock that it has; 0 if none.
    token: u32,
    /// The position in a log that its calls have seen; 0 if none has told.
    pub(super) seen: u32,
    /// The failure of the last instruction that was replaced by its alternative.
    raised: Option<Outcome>,
    /// Its place in the process.
    pub(super) stand: Stand,
    /// The luck of its operation, the same for all attempts.
    lineage: Fortune,
}

/// Place of a task in its process.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Stand {
    /// It holds a slot, or waits for one.
    Slot,
    /// It waits for others beside the slots.
    Parked,
    /// A machine has started it with one of its node's background programs, and nobody waits for an answer.
    Background(u16),
}

impl Task {
    /// True if a machine has started it.
    pub(super) fn is_background(&self) -> bool {
        matches!(self.stand, Stand::Background(_))
    }

    /// Context for the calls of an instruction: the operation of the request, unless the instruction says otherwise.
    fn context(&self, op: &Op) -> CallContext {
        let request = &self.request;
        let (verb, value) = match op {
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
            | Op::Jump(_) => request.passed_on(),
            Op::HandOn(_) => (request.verb, request.value),
            Op::Publish { topic, .. } => (Verb::Event, EventId::new(*topic, 0).0),
            // A read may say which write it must include.
            Op::Read(_) if request.verb == Verb::Read => (Verb::Read, request.value),
            Op::Read(_) => (Verb::Read, 0),
            Op::CompareAndSet(_) => (Verb::CompareAndSet, self.value),
            Op::Transaction { number, .. } => {
                let (transaction, token) = (*number, self.token);
                (Verb::Write, Order { transaction, token }.value())
            }
            Op::Lock(_) => (Verb::Write, 0),
            Op::Unlock(_) => (Verb::Write, self.token),
            Op::Put { what, .. } => (Verb::Write, self.value_to_keep(*what)),
        };
        let value = if verb == Verb::Read {
            Token::of(value).after(self.seen).value()
        } else {
            value
        };
        CallContext {
            fortune: request.fortune,
            lineage: self.lineage,
            request: request.request,
            key: request.key,
            value,
            verb,
            original: request.original,
            traced: request.traced,
        }
    }

    /// A value that a cache is to keep; 0 where there is none to be found.
    fn value_to_keep(&self, what: Put) -> u32 {
        match what {
            Put::Found => self.value,
            Put::Written => self.request.written(),
            Put::Nothing => DROP,
        }
    }

    /// A call has ended: the task has what it brought, or fails by how it ended.
    fn take_answer(&mut self, outcome: Outcome, value: u32, is_read: bool) {
        self.waiting = self.waiting.saturating_sub(1);
        self.used_fallback |= outcome == Outcome::Fallback;
        // Who has had too many requests says when to come back, which is no value.
        if (value != 0 || is_read) && outcome != Outcome::TooManyRequests {
            self.value = value;
        }
        if outcome.is_success() {
            self.answered += 1;
        } else {
            self.fail(outcome);
        }
    }

    /// Of several answers, fewer than all will do: at once, after a time, or when no more can come.
    fn take_enough(&mut self, need: u16, at_once: bool) {
        let may_go_on = at_once || self.is_impatient || self.waiting == 0;
        if may_go_on && self.answered >= need {
            self.used_fallback |= self.waiting > 0 || self.failure.is_some();
            (self.waiting, self.failure) = (0, None);
        }
    }

    /// An instruction has failed, and something else is done instead.
    fn turn_to(&mut self, alternative: Alternative, failure: Outcome) {
        self.used_fallback |= alternative.is_partial;
        self.raised = Some(failure);
    }

    /// Hands on what is for the asker to deal with, such as a conflict; any other failure weighs more, and is an error to others. A machine
    /// of the same process hears it as it is.
    fn fail(&mut self, outcome: Outcome) {
        let is_told = outcome.is_of_asker() || self.is_background();
        let handed_on = is_told && self.failure.is_none();
        self.failure = Some(if handed_on { outcome } else { Outcome::Error });
    }
}

impl Simulation {
    /// A request that arrives in a process.
    fn task(&self, process: u32, request: Request) -> Task {
        let kind = request.event().map(EventId::topic);
        Task {
            process,
            arrived: self.now,
            request,
            kind: kind.unwrap_or_else(|| self.recorder.kind_of(request.request)),
            place: 0,
            waiting: 0,
            failure: None,
            used_fallback: false,
            deadline: Deadline::NONE,
            answered: 0,
            is_impatient: false,
            work: Span::ZERO,
            began: Instant::ZERO,
            is_cut_off: false,
            value: 0,
            enclosed: 0,
            token: 0,
            seen: 0,
            raised: None,
            stand: Stand::Slot,
            lineage: self.lineage_of(&request),
        }
    }

    /// True if a fault makes the process answer this request with an error.
    fn fails_by_itself(&self, process: u32, request: &Request) -> bool {
        self.errs(process, DrawKey::leg(request.fortune, request.attempt, 0))
    }

    /// True if a fault makes the process fail at what has this key.
    pub(super) fn errs(&self, process: u32, key: DrawKey) -> bool {
        let share = self.conditions.processes[process as usize].errors;
        let entity = self.shape.processes[process as usize].entity;
        share > 0.0 && self.luck.draw(entity, Purpose::Error, key).chance(share)
    }

    /// The program that a task runs.
    #[inline]
    fn program_of(&self, task: &Task) -> &Program {
        let node = self.processes[task.process as usize].node;
        let handlers = &self.settings.nodes[node as usize].handlers;
        match task.stand {
            Stand::Background(program) => &handlers.background[program as usize],
            Stand::Slot | Stand::Parked => handlers.of(task.request.verb, task.kind),
        }
    }

    /// Takes the next instruction of a task.
    pub(super) fn advance_task(&mut self, id: TaskId) {
        let Some(&task) = self.tasks.get(id) else {
            return;
        };
        if task.place == 0 {
            let begun = Stepped::Begun { task: id };
            self.recorder.step(self.now, task.request.request, begun);
        }
        let Some(op) = self.program_of(&task).op(task.place) else {
            let outcome = if let Some(failure) = task.failure {
                failure
            } else if task.used_fallback {
                Outcome::Fallback
            } else {
                Outcome::Success
            };
            return self.finish_task(id, outcome, task.value);
        };
        // Nothing is begun that nobody waits for.
        if self.is_over(task.process, task.deadline) {
            return self.finish_task(id, Outcome::Timeout, 0);
        }
        match op {
            Op::Work(sampler) => {
                let span = self.time_of_work(&task, sampler);
                self.work(id, &task, span);
            }
            Op::Put {
                what: Put::Found,
                route,
                ..
            } => self.fill_cache(id, &task, *route),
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
            | Op::Put { .. } => self.call_all(id, &task),
            Op::Fail(failures) => {
                let failure = self.draw_failure(&task, failures);
                self.pass_or_fail(id, failure);
            }
            Op::Raise => self.pass_or_fail(id, task.raised),
            Op::Act => self.act(task.process, id, &task.request),
            Op::Pass { reach, .. } => self.pass_on(task.process, id, *reach, &task.request),
            Op::Consult(deed) => {
                let deed = *deed;
                self.consult(id, &task, deed);
            }
            Op::Jump(place) => {
                let place = *place;
                self.go_to(id, place);
            }
            Op::Enclose(topic) => {
                let topic = *topic;
                self.enclose(id, topic);
            }
        }
    }

    /// Asks the machine of the process for something, and waits for its reply.
    fn consult(&mut self, id: TaskId, task: &Task, deed: Deed) {
        let request = Request {
            value: if task.request.verb.mutates() {
                task.request.written()
            } else {
                task.value
            },
            ..task.request
        };
        if let Some(task) = self.tasks.get_mut(id) {
            task.waiting = 1;
        }
        self.drive(task.process, |driver, run| {
            driver.consult(id, deed, &request, run);
        });
    }

    /// The machine of a process has replied. Where it was consulted the handler goes on, though not before the machine
    /// has done all that it is at.
    pub(super) fn replied(&mut self, id: TaskId, outcome: Outcome, value: u32) {
        let Some(task) = self.tasks.get(id) else {
            return;
        };
        let program = self.program_of(task);
        if !matches!(program.op(task.place), Some(Op::Consult(_))) {
            return self.finish_task(id, outcome, value);
        }
        let alternative = program.on_failure(task.place);
        let Some(task) = self.tasks.get_mut(id) else {
            return;
        };
        task.take_answer(outcome, value, false);
        task.place = match (task.failure, alternative) {
            (Some(_), Some(alternative)) => alternative.next,
            (Some(_), None) => u16::MAX,
            (None, _) => task.place + 1,
        };
        if let Some(alternative) = alternative
            && let Some(failure) = task.failure.take()
        {
            task.turn_to(alternative, failure);
        }
        self.ready.push_back(id);
    }

    /// How a handler makes a request fail, if it does. What the request is to blame for meets every attempt.
    fn draw_failure(&self, task: &Task, failures: &Failures) -> Option<Outcome> {
        let node = self.processes[task.process as usize].node;
        let find = |all: &[(Outcome, f64)], fortune, attempt| {
            let key = DrawKey::leg(fortune, attempt, task.place);
            let entity = self.shape.entities[node as usize];
            let share = self.luck.draw(entity, Purpose::Fail, key).uniform();
            let found = all.iter().find(|(_, up_to)| share < *up_to);
            found.map(|(outcome, _)| *outcome)
        };
        let fortune = task.request.fortune;
        // Each delivery of an event is a call of its own, but the event is the same.
        let asked = task.request.event().map_or(fortune, |_| task.lineage);
        let lasting = find(&failures.lasting, asked, 0);
        lasting.or_else(|| find(&failures.passing, fortune, task.request.attempt))
    }

    /// Goes on after an instruction that may have failed.
    fn pass_or_fail(&mut self, id: TaskId, failure: Option<Outcome>) {
        let Some(task) = self.tasks.get(id) else {
            return;
        };
        let alternative = self.program_of(task).on_failure(task.place);
        match (failure, alternative) {
            (None, _) => self.go_to(id, task.place + 1),
            (Some(failure), Some(alternative)) => self.turn_to(id, alternative, failure),
            (Some(failure), None) => self.finish_task(id, failure, 0),
        }
    }

    /// Goes on at another instruction.
    fn go_to(&mut self, id: TaskId, place: u16) {
        if let Some(task) = self.tasks.get_mut(id) {
            task.place = place;
            self.advance_task(id);
        }
    }

    /// Works for so long, or until nobody waits any more, if the request says when that is.
    fn work(&mut self, id: TaskId, task: &Task, span: Span) {
        let worked = self.time_left(task).map_or(span, |left| left.min(span));
        if let Some(task) = self.tasks.get_mut(id) {
            (task.work, task.began) = (worked, self.now);
            task.is_cut_off = worked < span;
            let (request, until) = (task.request.request, self.now + worked);
            let works = Stepped::Works { task: id, until };
            self.recorder.step(self.now, request, works);
            self.schedule(until, Event::Worked(id));
        }
    }

    /// Time that somebody still waits for a task, if the request says.
    fn time_left(&self, task: &Task) -> Option<Span> {
        if task.deadline == Deadline::NONE {
            return None;
        }
        let left = task.deadline.left(self.local_now(task.process))?;
        Some(self.conditions.processes[task.process as usize].true_span(left))
    }

    fn time_of_work(&self, task: &Task, sampler: &Sampler) -> Span {
        let key = DrawKey::leg(task.request.fortune, task.request.attempt, task.place);
        let work = self.work_of(task.process, key, sampler);
        let own = &self.processes[task.process as usize];
        let pace = self.settings.nodes[own.node as usize].pace;
        pace.map_or(work, |pace| {
            work.scaled(pace.factor(own.pool.busy(), self.now - own.up_since))
        })
    }

    /// Duration of a piece of work in a process.
    pub(super) fn work_of(&self, process: u32, key: DrawKey, sampler: &Sampler) -> Span {
        let node = self.processes[process as usize].node;
        let draw = self
            .luck
            .draw(self.shape.entities[node as usize], Purpose::Work, key);
        let slowness = self.conditions.processes[process as usize].slowness;
        let work = sampler.sample(draw);
        if slowness == 1.0 {
            work
        } else {
            work.scaled(slowness)
        }
    }

    /// An instruction is done: a piece of work, or calls that all have succeeded.
    pub(super) fn worked(&mut self, id: TaskId) {
        self.note_work(id);
        let Some(task) = self.tasks.get(id) else {
            return;
        };
        if task.is_cut_off {
            self.finish_task(id, Outcome::Timeout, 0);
        } else {
            self.go_to(id, task.place + 1);
        }
    }

    /// Makes the calls of an instruction.
    fn call_all(&mut self, id: TaskId, task: &Task) {
        let Some(op) = self.program_of(task).op(task.place) else {
            return;
        };
        let (count, context) = (op.routes().len(), task.context(op));
        let waits = !matches!(
            op,
            Op::Async(_)
                | Op::Unlock(_)
                | Op::Put { waits: false, .. }
                | Op::Publish { waits: false, .. }
        );
        let unlocks = matches!(op, Op::Unlock(_));
        let mut next = op.routes().first().copied();
        if let (true, Some(task)) = (waits, self.tasks.get_mut(id)) {
            (task.waiting, task.answered) = (count as u16, 0);
            task.is_impatient = false;
        }
        if let (true, Some(task)) = (unlocks, self.tasks.get_mut(id)) {
            task.token = 0;
        }
        // Another attempt to get here has other luck further on.
        let place = u64::from(task.request.attempt) << 32 | u64::from(task.place) << 16;
        let mut index = 0;
        while let Some(route) = next {
            let caller = if waits {
                Caller::Task {
                    task: id,
                    place: task.place,
                }
            } else {
                Caller::Nobody
            };
            self.call(caller, task.process, route, place | index as u64, context);
            index += 1;
            // Most instructions make one call, and need no other look at their program.
            next = if index < count {
                let op = self.program_of(task).op(task.place);
                op.map(|op| op.routes()[index])
            } else {
                None
            };
        }
        if let Some(Op::Gather {
            within: Some(within),
            ..
        }) = self.program_of(task).op(task.place)
        {
            let event = Event::WaitedForAll {
                task: id,
                place: task.place,
            };
            self.schedule_locally(task.process, *within, event);
        }
        if count == 0 || !waits {
            self.worked(id);
        }
    }

    /// A call of a task has ended. A handler goes on when all calls of its instruction have, or enough.
    pub(super) fn resume(&mut self, id: TaskId, place: u16, outcome: Outcome, value: u32) {
        let Some(task) = self.tasks.get(id).filter(|task| task.place == place) else {
            return;
        };
        let program = self.program_of(task);
        let op = program.op(place);
        let is_read = matches!(op, Some(Op::Read(_)));
        let is_lock = matches!(op, Some(Op::Lock(_)));
        let gathers = match op {
            Some(Op::Gather { need, within, .. }) => Some((*need, within.is_none())),
            _ => None,
        };
        let alternative = program.on_failure(place);
        let Some(task) = self.tasks.get_mut(id) else {
            return;
        };
        let value = if is_lock {
            task.token = if outcome.is_success() { value } else { 0 };
            0
        } else {
            value
        };
        task.take_answer(outcome, value, is_read);
        if let Some((need, at_once)) = gathers {
            task.take_enough(need, at_once);
        }
        if task.waiting > 0 {
            return;
        }
        let failure = task.failure.take();
        if gathers.is_some() {
            self.cancel_outstanding(id);
        }
        match (failure, alternative) {
            (None, _) => self.worked(id),
            (Some(failure), Some(alternative)) => self.turn_to(id, alternative, failure),
            (Some(failure), None) => self.finish_task(id, failure, 0),
        }
    }

    /// A task has waited long enough for all answers, if it is still waiting for them: from now on fewer will do.
    pub(super) fn waited_for_all(&mut self, id: TaskId, place: u16) {
        let Some(task) = self.tasks.get(id) else {
            return;
        };
        let Some(Op::Gather { need, .. }) = self.program_of(task).op(place) else {
            return;
        };
        let need = *need;
        if let Some(task) = self.tasks.get_mut(id)
            && task.place == place
            && task.waiting > 0
        {
            task.is_impatient = true;
            task.take_enough(need, false);
            if task.waiting == 0 {
                self.cancel_outstanding(id);
                self.worked(id);
            }
        }
    }

    /// Goes on at what is done instead of an instruction that has failed.
    fn turn_to(&mut self, id: TaskId, alternative: Alternative, failure: Outcome) {
        if let Some(task) = self.tasks.get_mut(id) {
            task.turn_to(alternative, failure);
        }
        self.go_to(id, alternative.next);
    }
}
