//! Calls: an attempt, a timeout, perhaps another attempt, and the caller that waits for the end.
//!
//! ```text
//! call -> attempt -> deadline? -> gates?   -> send -> answer, or timeout
//!            ^                       |                     |
//!            |                       +--- refused -----+   v
//!            +---- wait <- budget? <- rules? <- failed <---+-> the end: success, fallback or failure
//! ```

mod cancel;
mod connect;
mod deadline;
mod discovery;
mod eject;
mod errand;
mod gates;
mod hedge;
mod retry;
mod session;
mod steps;

use netsplit_base::luck::{DrawKey, Fortune, Purpose};
use netsplit_base::time::{Instant, Span};
use netsplit_machines::resilience::{Deadline, Ejection, Hedging, RetryLimits};
use netsplit_machines::traffic::{Endpoints, LoadBalancer};

use super::event::Event;
use super::event_loop::Simulation;
use crate::driver::TaskId;
use crate::packet::{CallId, Request, TimeLeft};
use crate::recording::StoreCall;
use crate::vocabulary::{NO_REQUEST, Outcome, Verb, written_by};
pub(super) use cancel::Cancelling;
pub(super) use errand::ErrandEnd;
use gates::{AtGate, Tickets};
pub(super) use session::Versions;

/// A call that somebody waits for.
#[derive(Clone, Copy, Debug)]
pub(super) struct Call {
    /// The caller that waits for it.
    pub(super) caller: Caller,
    /// The process that calls.
    pub(super) process: u32,
    route: u16,
    /// The present attempt, from 1; redirections count.
    attempt: u16,
    /// Number of times that it was sent to another process of the callee because that one leads.
    redirections: u16,
    /// Process of the callee that the last attempt went to.
    callee: u32,
    under_way: UnderWay,
    /// The gate at which the next attempt waits, if it does.
    at_gate: Option<AtGate>,
    /// The wait before the present attempt.
    waited: Span,
    /// Its number among the calls to stores, if it is one.
    number: Option<u32>,
    /// Deadline of the call, by the caller's clock.
    deadline: Deadline,
    /// True if the present attempt is a retry.
    is_retry: bool,
    context: CallContext,
}

/// Knowledge of a calling process from its attempts on one route, each part made when it is first asked.
#[derive(Default)]
pub(super) struct Learned {
    /// Of its calls and retries, if they are limited.
    retry_limits: Option<Box<RetryLimits>>,
    /// Of single processes of the callee, if it leaves some out.
    ejection: Option<Box<Ejection>>,
    /// Of the times of its attempts, if it hedges.
    hedging: Option<Box<Hedging>>,
    /// Of the processes of the callee, if it has them from a registry.
    endpoints: Option<Endpoints>,
}

/// An attempt that is under way.
#[derive(Clone, Copy, Debug)]
struct Attempt {
    /// Its number, from 1.
    number: u16,
    /// The process of the callee that it went to.
    callee: u32,
    tickets: Tickets,
    sent: Instant,
    /// True if another one was under way when it was sent.
    is_second: bool,
    /// True if its callee has said that it works on it.
    has_begun: bool,
}

/// The attempts of a call that are under way.
#[derive(Clone, Copy, Debug, Default)]
struct UnderWay([Option<Attempt>; AT_ONCE]);

/// Attempts of one call that may be under way at once.
const AT_ONCE: usize = 2;

impl UnderWay {
    fn get(&self, number: u16) -> Option<&Attempt> {
        let mut attempts = self.0.iter().flatten();
        attempts.find(|attempt| attempt.number == number)
    }

    fn add(&mut self, attempt: Attempt) {
        let free = self.0.iter_mut().find(|place| place.is_none());
        debug_assert!(
            free.is_some(),
            "more attempts under way than a call may have"
        );
        if let Some(place) = free {
            *place = Some(attempt);
        }
    }

    /// Notes that the callee works on an attempt, and takes out the other one. Returns nothing if that attempt is not under way.
    fn begin(&mut self, number: u16) -> Option<Self> {
        let is_begun = |attempt: &Attempt| attempt.number == number;
        let begun = self.0.iter_mut().flatten().find(|one| is_begun(one))?;
        begun.has_begun = true;
        let others = self.0.map(|one| one.filter(|one| !is_begun(one)));
        self.0 = self.0.map(|one| one.filter(is_begun));
        Some(Self(others))
    }

    fn count(&self) -> usize {
        self.0.iter().flatten().count()
    }

    fn take(&mut self, number: u16) -> Option<Attempt> {
        let mut places = self.0.iter_mut();
        let place = places.find(|place| place.is_some_and(|attempt| attempt.number == number));
        place.and_then(Option::take)
    }
}

/// The caller that waits for a call.
#[derive(Clone, Copy, Debug)]
pub(super) enum Caller {
    /// A client: the call is the whole request.
    Client,
    /// Nobody: whatever becomes of it.
    Nobody,
    /// A task that goes on when the call has ended.
    Task {
        /// The task.
        task: TaskId,
        /// The instruction of its program that makes the call.
        place: u16,
    },
    /// The machine of the calling process.
    Machine {
        /// The number of the call, at the machine.
        number: u32,
        /// The task on whose behalf it calls, if there is one.
        task: Option<TaskId>,
    },
    /// That gate of the caller, to which the call opens a connection.
    Gate(u8),
    /// The calling process itself: it asks a registry whom it can call.
    Lookup {
        /// The route that it asks for.
        route: u16,
    },
}

impl Caller {
    /// The task that waits for the call, itself or through its machine.
    pub(super) fn task(self) -> Option<TaskId> {
        match self {
            Self::Client | Self::Nobody | Self::Gate(_) | Self::Lookup { .. } => None,
            Self::Task { task, .. } => Some(task),
            Self::Machine { task, .. } => task,
        }
    }
}

/// The operation that is asked for, passed on from call to call.
#[derive(Clone, Copy, Debug)]
pub(super) struct CallContext {
    pub(super) fortune: Fortune,
    /// As the fortune, but the same for all attempts on the way: what tells a repeated write from a new one.
    pub(super) lineage: Fortune,
    pub(super) request: u32,
    pub(super) key: u32,
    /// As in [`Request::value`].
    pub(super) value: u32,
    pub(super) verb: Verb,
    /// Neither a retry nor because of one.
    pub(super) original: bool,
    pub(super) traced: bool,
}

/// The most hints that one call follows; where leaders change faster, the caller had better try anew.
const REDIRECTIONS: u16 = 3;

impl Call {
    /// The client's request that it is for.
    pub(super) fn request(&self) -> u32 {
        self.context.request
    }

    /// The luck of the operation, the same for all its attempts.
    pub(super) fn lineage(&self) -> Fortune {
        self.context.lineage
    }

    /// True if that attempt is under way.
    pub(super) fn is_at(&self, attempt: u16) -> bool {
        self.under_way.get(attempt).is_some()
    }

    /// True if an attempt may still bring an answer.
    fn is_pending(&self) -> bool {
        self.under_way.count() > 0 || self.at_gate.is_some()
    }

    /// The calling process, the route, and the client's request.
    fn by(&self) -> (u32, u16, u32) {
        (self.process, self.route, self.request())
    }

    /// Attempts so far; a redirection is none.
    fn made(&self) -> u16 {
        self.attempt - self.redirections
    }

    /// True if the present attempt is the first one of a call that no retry has caused.
    fn is_original(&self) -> bool {
        self.context.original && self.made() == 1
    }
}

impl Simulation {
    /// Calls along a route. `place` tells apart the calls of one handler.
    pub(super) fn call(
        &mut self,
        caller: Caller,
        process: u32,
        route: u16,
        place: u64,
        context: CallContext,
    ) {
        let fortune = context
            .fortune
            .call(self.shape.routes[route as usize].entity, place);
        // The upper half of the place names the attempt.
        let lineage = if self.repeats {
            let entity = self.shape.routes[route as usize].entity;
            context.lineage.call(entity, place & u64::from(u32::MAX))
        } else {
            fortune
        };
        let call = Call {
            caller,
            process,
            route,
            attempt: 0,
            redirections: 0,
            callee: self.shape.routes[route as usize].endpoints.0,
            under_way: UnderWay::default(),
            at_gate: None,
            waited: Span::ZERO,
            number: self.note_store_call(route, &context),
            deadline: self.deadline_of_call(caller, process, route),
            is_retry: false,
            context: CallContext {
                fortune,
                lineage,
                ..context
            },
        };
        let id = self.calls.insert(call);
        self.calls_of.add(process, id, &self.calls);
        self.note_call(id, caller, route);
        self.note_called(id, caller.task(), (route, context.request));
        if self.settings.routes[route as usize].retry_limits.is_some() {
            let now = self.local_now(process);
            if let Some(limits) = self.retry_limits(process, route) {
                limits.call_begins(now);
            }
        }
        self.attempt(id);
    }

    fn note_store_call(&mut self, route: u16, context: &CallContext) -> Option<u32> {
        let store = self.shape.routes[route as usize].to;
        // What a machine reads for itself is no answer that anybody has seen.
        if !self.shape.traits[store as usize].is_store || context.request == NO_REQUEST {
            return None;
        }
        let kind = context.verb;
        let (value, expected) = match kind {
            Verb::Read => (0, 0),
            Verb::Write | Verb::Event => (context.value, 0),
            Verb::CompareAndSet => (written_by(context.request), context.value),
        };
        self.recorder.call_store(StoreCall {
            store,
            attempts: 0,
            request: context.request,
            kind,
            key: context.key,
            value,
            expected,
            invoked: self.now,
            completed: Instant::NEVER,
            outcome: None,
        })
    }

    /// Makes the next attempt of a call, if its gates let it.
    pub(super) fn attempt(&mut self, id: CallId) {
        let Some(call) = self.calls.get(id) else {
            return;
        };
        let (process, route, request) = call.by();
        let is_late = self.is_over(process, call.deadline);
        self.note_due(id, request);
        // Only after a wait: no call begins after its deadline.
        if is_late {
            return self.end(id, Outcome::Timeout, 0);
        }
        if self.settings.routes[route as usize].has_gates() {
            self.pass_gates(id, Tickets::default(), 0);
        } else {
            self.choose_and_send(id, Tickets::default());
        }
    }

    /// Sends the next attempt to a process that the caller chooses: another one than the last, if it can.
    fn choose_and_send(&mut self, id: CallId, tickets: Tickets) {
        let Some(call) = self.calls.get(id) else {
            return;
        };
        let key = DrawKey::leg(call.context.fortune, call.attempt, 0);
        let last = (call.attempt > 0).then_some(call.callee);
        let (process, route) = (call.process, call.route);
        let verb = call.context.verb;
        if self.settings.routes[route as usize].binds
            && let Some(callee) = self.bound_to(id, tickets)
        {
            self.load_balancer(process, route).bind(callee);
            return self.send_attempt(id, callee, tickets);
        }
        let left_out;
        let avoid = if self.settings.routes[route as usize].leaves_out() {
            left_out = self.passed_over(process, route, last);
            &left_out[..]
        } else {
            last.as_slice()
        };
        let settings = &self.settings.routes[route as usize];
        let (policy, spreads) = (settings.policy, settings.spreads_reads && !verb.mutates());
        let entity = self.shape.routes[route as usize].entity;
        let draw = self.luck.draw(entity, Purpose::Balance, key);
        let load_balancer = self.load_balancer(process, route);
        let callee = if spreads {
            load_balancer.spread(policy, draw, avoid)
        } else {
            load_balancer.choose(policy, draw, avoid)
        };
        self.note_misdirected(process, route, callee);
        self.send_attempt(id, callee, tickets);
    }

    /// The balancer with which a process chooses among the callee's processes on a route.
    fn load_balancer(&mut self, process: u32, route: u16) -> &mut LoadBalancer {
        let place = self.place(process, route);
        &mut self.load_balancers[place]
    }

    /// Index of the load balancer and of the breaker of a process for a route.
    fn place(&self, process: u32, route: u16) -> usize {
        self.shape.load_balancer(process, route)
    }

    fn send_attempt(&mut self, id: CallId, callee: u32, tickets: Tickets) {
        let now = self.now;
        let Some(call) = self.calls.get_mut(id) else {
            return;
        };
        call.attempt += 1;
        call.callee = callee;
        let is_second = call.under_way.count() > 0;
        call.under_way.add(Attempt {
            number: call.attempt,
            callee,
            tickets,
            sent: now,
            is_second,
            has_begun: false,
        });
        let Call {
            process,
            route,
            attempt,
            context,
            deadline,
            ..
        } = *call;
        let original = call.is_original();
        self.recorder.attempt(self.now, route, original);
        self.note_sent(id, context.request, attempt, callee);
        let settings = &self.settings.routes[route as usize];
        let limit = deadline.limit(self.local_now(process), settings.timeout);
        let caller = self.shape.processes[process as usize].replica;
        let request = Request {
            fortune: context.fortune,
            call: id,
            link: self.shape.routes[route as usize].link(caller, callee),
            request: context.request,
            key: context.key,
            value: context.value,
            attempt,
            left: TimeLeft::new(limit.filter(|_| settings.propagate)),
            verb: context.verb,
            original,
            traced: context.traced,
        };
        self.send(request.packet());
        if let Some(limit) = limit {
            self.schedule_locally(process, limit, Event::TimedOut { call: id, attempt });
        }
        if self.settings.routes[route as usize].hedge.is_some() {
            self.plan_second(id);
        }
    }

    /// A response reached the caller. One to an attempt that was given up finds nobody waiting.
    pub(super) fn answered(&mut self, id: CallId, attempt: u16, outcome: Outcome, value: u32) {
        self.settle(id, attempt, outcome, value);
    }

    /// An attempt has taken as long as it may, unless it has ended.
    pub(super) fn timed_out(&mut self, id: CallId, attempt: u16) {
        if let Some(call) = self.calls.get(id)
            && self.cancels(call.route)
            && let Some(&attempt) = call.under_way.get(attempt)
        {
            let call = *call;
            self.cancel(id, &call, &attempt);
        }
        self.settle(id, attempt, Outcome::Timeout, 0);
    }

    /// An attempt has ended, if it was under way: try again, or tell the caller.
    fn settle(&mut self, id: CallId, attempt: u16, outcome: Outcome, value: u32) {
        let Some(call) = self.calls.get_mut(id) else {
            return;
        };
        let Some(ended) = call.under_way.take(attempt) else {
            return;
        };
        if let Caller::Gate(_) = call.caller {
            return self.connected(id, outcome);
        }
        let (caller, may_follow) = (call.by(), call.redirections < REDIRECTIONS);
        self.note_over(id, caller.2, attempt, outcome);
        if outcome == Outcome::NotLeader && value > 0 && may_follow {
            // Its gates hear of the attempt that it becomes.
            let tickets = Tickets::default();
            self.forget_attempt(caller, Attempt { tickets, ..ended }, outcome);
            return self.redirect(id, value - 1, ended.tickets);
        }
        self.forget_attempt(caller, ended, outcome);
        let settings = &self.settings.routes[caller.1 as usize];
        let (hedges, limits) = (settings.hedge.is_some(), settings.retry_limits.is_some());
        if hedges && outcome.is_sound() && !ended.is_second {
            self.note_time(caller, self.now - ended.sent);
        }
        if limits {
            self.learn(id, outcome);
        }
        self.go_on(id, outcome, value);
    }

    /// An attempt is over: try again, or end the call, unless another attempt may still bring an answer.
    fn go_on(&mut self, id: CallId, outcome: Outcome, value: u32) {
        if outcome.is_settled() {
            return self.end(id, outcome, value);
        }
        let others = self.calls.get(id).is_some_and(Call::is_pending);
        if !others && !self.try_again(id, outcome, value) {
            self.end(id, outcome, value);
        }
    }

    /// Tells the limits on a caller's retries how an attempt has ended.
    fn learn(&mut self, id: CallId, outcome: Outcome) {
        let Some(call) = self.calls.get_mut(id) else {
            return;
        };
        let was_retry = std::mem::replace(&mut call.is_retry, false);
        let (process, route) = (call.process, call.route);
        if let Some(limits) = self.retry_limits(process, route) {
            limits.attempt_ended(outcome.is_sound(), was_retry);
        }
    }

    /// A call has ended: its caller learns how, or gets what stands in for an answer.
    fn end(&mut self, id: CallId, outcome: Outcome, value: u32) {
        let Some(call) = self.calls.remove(id) else {
            return;
        };
        if call.is_pending() {
            self.abandon_rest(id, &call);
        }
        self.note_ended(id, &call);
        if let Some(limits) = self.retry_limits(call.process, call.route) {
            limits.call_ends();
        }
        if let Some(number) = call.number {
            self.recorder
                .store_answered(self.now, number, outcome, value, call.made());
        }
        let falls_back = self.settings.routes[call.route as usize].fallback;
        let (outcome, value) = if falls_back && !outcome.is_settled() {
            (Outcome::Fallback, 0)
        } else {
            (outcome, value)
        };
        match call.caller {
            Caller::Client => self.complete(call.context, outcome, value),
            Caller::Nobody | Caller::Gate(_) => {}
            Caller::Lookup { route } => self.learn_endpoints(&call, route, outcome, value),
            Caller::Task { task, place } => self.resume(task, place, outcome, value),
            Caller::Machine { number, .. } => self.errands.push_back(ErrandEnd {
                process: call.process,
                number,
                outcome,
                value,
            }),
        }
    }

    /// Nobody waits any more for the attempts of a call that are under way, or at a gate.
    fn abandon_rest(&mut self, id: CallId, call: &Call) {
        for attempt in call.under_way.0.into_iter().flatten() {
            self.abandon(id, call, attempt);
        }
        self.leave_gate(id, call);
    }

    /// Nobody waits any more for an attempt that is under way.
    fn abandon(&mut self, id: CallId, call: &Call, attempt: Attempt) {
        self.note_over(id, call.request(), attempt.number, Outcome::Cancelled);
        self.cancel(id, call, &attempt);
        if !attempt.is_second {
            // It would have taken longer, but how much longer does not matter: it has taken too long.
            self.note_time(call.by(), self.now - attempt.sent);
        }
        self.forget_attempt(call.by(), attempt, Outcome::Cancelled);
    }

    /// Follows a hint to the process that leads. It is no retry: nothing was done.
    fn redirect(&mut self, id: CallId, leader: u32, tickets: Tickets) {
        let Some(call) = self.calls.get_mut(id) else {
            return;
        };
        call.redirections += 1;
        let (process, route) = (call.process, call.route);
        self.load_balancer(process, route).prefer(leader);
        self.send_attempt(id, leader, tickets);
    }

    fn forget_attempt(&mut self, caller: (u32, u16, u32), attempt: Attempt, outcome: Outcome) {
        let (process, route, _) = caller;
        self.load_balancer(process, route)
            .done(attempt.callee, outcome.is_sound());
        if self.settings.routes[route as usize].eject.is_some() {
            self.note_health(caller, attempt.callee, outcome);
        }
        if attempt.tickets.iter().any(Option::is_some) {
            self.give_back(caller, attempt.tickets, outcome);
        }
        self.recorder.attempt_ended(self.now, route, outcome);
    }

    /// A process is gone, and with it the calls that it waited for.
    pub(super) fn drop_calls_of(&mut self, process: u32) {
        for id in self.calls_of.take(process, &self.calls) {
            let Some(call) = self.calls.remove(id) else {
                continue;
            };
            if let Caller::Gate(_) = call.caller {
                self.give_up_connecting(id, &call);
                continue;
            }
            for attempt in call.under_way.0.into_iter().flatten() {
                // Its gates are gone too: there is nobody to tell.
                let tickets = Tickets::default();
                let attempt = Attempt { tickets, ..attempt };
                self.forget_attempt(call.by(), attempt, Outcome::Refused);
            }
        }
        self.forget_policies_of(process);
    }
}
