//! The state of a single call and its attempts.

use std::num::NonZeroU32;

use netsplit_base::random::{DrawKey, Entity, Purpose, RandomKey, Rng};
use netsplit_base::time::{Instant, Span};
use netsplit_machines::resilience::{CallKind, Deadline, Failure};

use crate::driver::TaskId;
use crate::gate::{BREAKER_GATE, BULKHEAD, GATES, GatePermit};
use crate::observer::IN_TRANSIT;
use crate::packet::CONNECTION_RESET;
use crate::payload::{PayloadTag, SessionVersions};
use crate::plan::{RetryHost, RouteSettings};
use crate::recording::accesses::AccessId;
use crate::vocabulary::{NO_REQUEST, Outcome, Verb};

/// A call in flight.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Call {
    /// The receiver of the call's result.
    pub(crate) caller: Caller,
    /// The calling process.
    pub(crate) process: u32,
    pub(crate) route: u16,
    /// The current attempt number, from 1. Redirects count as attempts.
    pub(crate) attempt: u16,
    /// Number of leader redirects so far.
    pub(crate) redirections: u16,
    /// The number of the attempt that follows the latest redirect; 0 if there was none.
    pub(crate) redirected_attempt: u16,
    /// The number of times that the call has found no leader, and waited.
    pub(crate) leader_polls: u16,
    /// The callee instance that received the latest attempt.
    pub(crate) callee: u32,
    pub(crate) in_flight: InFlightAttempts,
    /// The attempt that is queued in admission control, if any.
    pub(crate) at_gate: Option<QueuedAttempt>,
    /// The permits from the policies that count whole calls instead of attempts. They cover every attempt of the call, and its backoffs.
    pub(crate) tickets: CallPermits,
    /// The backoff before the current attempt.
    last_backoff: Span,
    /// The call's access, if it reads or writes data.
    pub(crate) access: Option<AccessId>,
    /// The call's deadline, on the caller's clock.
    pub(crate) deadline: Deadline,
    /// True if the current attempt is a retry.
    is_retry: bool,
    /// True if the next attempt follows a redirect to `callee`, and has yet to ask its pool for a connection.
    pub(crate) is_redirected: bool,
    pub(crate) context: CallContext,
}

/// An attempt in flight.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Attempt {
    /// The attempt number, from 1.
    pub(crate) number: u16,
    /// The callee instance that the attempt was sent to.
    pub(crate) callee: u32,
    pub(crate) tickets: Permits,
    pub(crate) sent_at: Instant,
    /// True for a hedged attempt.
    pub(crate) is_hedge: bool,
    /// True if the callee has reported that it started this attempt.
    pub(crate) has_begun: bool,
}

/// The permits of an attempt, one from each admission policy (gate) that it has passed.
///
/// Each ticket is stored incremented by 1, so that `None` needs no extra space.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Permits([Option<NonZeroU32>; GATES]);

/// The permits of a call: a compact form of [`Permits`] for the policies that can count whole calls.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct CallPermits {
    bulkhead: Option<NonZeroU32>,
    breaker: Option<NonZeroU32>,
}

impl CallPermits {
    /// Takes over those of `permits` that a call can hold.
    pub(crate) fn add(&mut self, permits: Permits) {
        self.bulkhead = self.bulkhead.or(permits.0[BULKHEAD]);
        self.breaker = self.breaker.or(permits.0[BREAKER_GATE]);
    }

    #[inline]
    pub(crate) fn permits(self) -> Permits {
        let mut permits = Permits::default();
        permits.0[BULKHEAD] = self.bulkhead;
        permits.0[BREAKER_GATE] = self.breaker;
        permits
    }
}

impl Permits {
    pub(crate) fn get(self, gate: usize) -> Option<GatePermit> {
        self.0[gate].map(|stored| GatePermit(stored.get() - 1))
    }

    pub(crate) fn set(&mut self, gate: usize, ticket: GatePermit) {
        self.0[gate] = Some(NonZeroU32::MIN.saturating_add(ticket.0));
    }

    #[inline]
    pub(crate) fn is_empty(self) -> bool {
        self.0 == [None; GATES]
    }

    /// Iterates over the permits, as `(admission policy index, permit)` pairs.
    pub(crate) fn by_gate(self) -> impl Iterator<Item = (usize, GatePermit)> {
        (0..GATES).filter_map(move |gate| Some((gate, self.get(gate)?)))
    }

    /// Removes and returns the permit of the admission policy with index `gate`.
    pub(crate) fn take(&mut self, gate: usize) -> Self {
        let mut removed_tickets = Self::default();
        removed_tickets.0[gate] = self.0[gate].take();
        removed_tickets
    }

    /// Removes and returns the permits of the admission policy with index `gate` and of all later policies.
    pub(crate) fn split_off(&mut self, gate: usize) -> Self {
        let mut later_tickets = Self::default();
        later_tickets.0[gate..].swap_with_slice(&mut self.0[gate..]);
        later_tickets
    }
}

/// An attempt that an admission policy (gate) has queued or delayed.
#[derive(Clone, Copy, Debug)]
pub(crate) struct QueuedAttempt {
    pub(crate) gate: u8,
    /// The permits from earlier admission policies, plus this policy's permit once it admits the attempt.
    pub(crate) tickets: Permits,
}

/// The attempts of a call that are in flight.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct InFlightAttempts([Option<Attempt>; MAX_IN_FLIGHT]);

/// The maximum number of concurrent attempts per call: the original and one hedge.
const MAX_IN_FLIGHT: usize = 2;

impl InFlightAttempts {
    pub(crate) fn attempts(self) -> impl Iterator<Item = Attempt> {
        self.0.into_iter().flatten()
    }

    pub(crate) fn get(&self, number: u16) -> Option<&Attempt> {
        let mut attempts = self.0.iter().flatten();
        attempts.find(|attempt| attempt.number == number)
    }

    pub(crate) fn add(&mut self, attempt: Attempt) {
        let free_slot = self.0.iter_mut().find(|slot| slot.is_none());
        *free_slot.expect("a call has room for its attempts in flight") = Some(attempt);
    }

    /// Marks an attempt as started by its callee, then removes and returns the other attempts. Returns `None` if the attempt is not in flight.
    pub(crate) fn start_and_take_others(&mut self, number: u16) -> Option<Self> {
        let has_number = |attempt: &Attempt| attempt.number == number;
        let started_attempt = self.0.iter_mut().flatten().find(|attempt| has_number(attempt))?;
        started_attempt.has_begun = true;
        let other_attempts = self.0.map(|slot| slot.filter(|attempt| !has_number(attempt)));
        self.0 = self.0.map(|slot| slot.filter(has_number));
        Some(Self(other_attempts))
    }

    pub(crate) fn count(&self) -> usize {
        self.0.iter().flatten().count()
    }

    pub(crate) fn take(&mut self, number: u16) -> Option<Attempt> {
        let mut slots = self.0.iter_mut();
        let slot = slots.find(|place| place.is_some_and(|attempt| attempt.number == number));
        slot.and_then(Option::take)
    }
}

/// The caller that waits for a call.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Caller {
    /// A client: the call is the whole request.
    Client,
    /// No caller: the call is fire-and-forget.
    Detached,
    /// A task, which resumes when the call ends.
    Task {
        /// The waiting task.
        task: TaskId,
        /// The index of the handler instruction that makes the call.
        place: u16,
    },
    /// The driver of the calling process.
    Machine {
        /// The correlation id that the driver chose for the call.
        number: u32,
        /// The task on whose behalf the driver calls, if there is one.
        task: Option<TaskId>,
    },
    /// A connection pool that is opening a connection. The field is its index among the admission policies (gates).
    Gate(u8),
    /// An active health check. The field is its sequence number.
    HealthCheck(u32),
    /// A service discovery lookup by the calling process.
    Lookup {
        /// The route whose endpoints are looked up.
        route: u16,
    },
}

impl Caller {
    /// The task that waits for the call, directly or through a driver.
    pub(crate) fn task(self) -> Option<TaskId> {
        match self {
            Self::Client
            | Self::Detached
            | Self::Gate(_)
            | Self::HealthCheck(_)
            | Self::Lookup { .. } => None,
            Self::Task { task, .. } => Some(task),
            Self::Machine { task, .. } => task,
        }
    }
}

/// The request context that propagates from call to call.
#[derive(Clone, Copy, Debug)]
pub(crate) struct CallContext {
    pub(crate) stream_key: RandomKey,
    /// The random key that all retries of the operation share, which identifies duplicate writes.
    pub(crate) lineage: RandomKey,
    pub(crate) request: u32,
    pub(crate) key: u32,
    /// The value to write, or another encoded payload; see [`Request::value`].
    pub(crate) value: u32,
    pub(crate) tag: PayloadTag,
    pub(crate) versions: SessionVersions,
    /// The id of the callee's named API endpoint; see [`Request::endpoint`].
    pub(crate) endpoint: u16,
    pub(crate) verb: Verb,
    /// True if the call is not a retry and no upstream retry caused it.
    pub(crate) is_original: bool,
    pub(crate) traced: bool,
}

impl CallContext {
    /// The context of a connection attempt or a health check, which serves no request and carries no data.
    pub(crate) fn without_request(stream_key: RandomKey, traced: bool) -> Self {
        Self {
            stream_key,
            lineage: stream_key,
            request: NO_REQUEST,
            key: 0,
            value: 0,
            tag: PayloadTag::VALUE,
            versions: SessionVersions::NONE,
            endpoint: 0,
            verb: Verb::Read,
            is_original: false,
            traced,
        }
    }
}

impl Call {
    /// Creates a call that has no attempts and no deadline yet.
    #[inline]
    pub(crate) fn new(
        caller: Caller,
        process: u32,
        route: u16,
        callee: u32,
        context: CallContext,
    ) -> Self {
        Self {
            caller,
            process,
            route,
            attempt: 0,
            redirections: 0,
            redirected_attempt: 0,
            leader_polls: 0,
            callee,
            in_flight: InFlightAttempts::default(),
            at_gate: None,
            tickets: CallPermits::default(),
            last_backoff: Span::ZERO,
            access: None,
            deadline: Deadline::NONE,
            is_retry: false,
            is_redirected: false,
            context,
        }
    }

    /// Marks the next attempt as one that follows a redirect.
    pub(crate) fn plan_redirect(&mut self) {
        self.redirections += 1;
        self.redirected_attempt = self.attempt + 1;
    }

    /// Puts the next attempt in flight.
    #[inline]
    pub(crate) fn start_attempt(&mut self, callee: u32, tickets: Permits, now: Instant) {
        self.attempt += 1;
        self.callee = callee;
        let is_hedge = self.in_flight.count() > 0;
        self.in_flight.add(Attempt {
            number: self.attempt,
            callee,
            tickets,
            sent_at: now,
            is_hedge,
            has_begun: false,
        });
    }

    /// The client request that caused the call.
    pub(crate) fn request(&self) -> u32 {
        self.context.request
    }

    /// The random key that all retries of the operation share, which identifies duplicate writes.
    pub(crate) fn lineage(&self) -> RandomKey {
        self.context.lineage
    }

    /// True if the attempt with this number is in flight.
    pub(crate) fn has_attempt_in_flight(&self, attempt: u16) -> bool {
        self.in_flight.get(attempt).is_some()
    }

    /// True if an attempt may still get a response.
    pub(crate) fn is_pending(&self) -> bool {
        self.in_flight.count() > 0 || self.at_gate.is_some()
    }

    /// True for a call that no task awaits, and whose request may not have arrived yet.
    pub(crate) fn is_in_transit(&self, now: Instant) -> bool {
        let mut attempts = self.in_flight.attempts();
        matches!(self.caller, Caller::Detached)
            && attempts.any(|attempt| now - attempt.sent_at < IN_TRANSIT)
    }

    /// The calling process, the route, and the client's request.
    pub(crate) fn origin(&self) -> (u32, u16, u32) {
        (self.process, self.route, self.request())
    }

    /// Number of attempts so far, excluding redirects.
    pub(crate) fn attempts_made(&self) -> u16 {
        self.attempt - self.redirections
    }

    /// True if the current attempt is the first of a call that no retry caused.
    pub(crate) fn is_original(&self) -> bool {
        self.context.is_original && self.attempts_made() == 1
    }

    /// The backoff before retrying after a response with this outcome and value; `None` if the retry policy allows no retry.
    pub(crate) fn retry_backoff(
        &self,
        (outcome, value): (Outcome, u32),
        settings: &RouteSettings,
        rng: Rng,
        entity: Entity,
    ) -> Option<Span> {
        let mut failure = outcome.failure().filter(|_| settings.retried.contain(outcome))?;
        let verb = self.context.verb.traits();
        let operation =
            CallKind { method: verb.method, keyed: verb.mutates && settings.knows_repetitions };
        if let Some(rules) = settings.hosts {
            let is_reset = outcome == Outcome::Refused && value == CONNECTION_RESET;
            if is_reset && !rules.retries_resets {
                return None;
            }
            // As in nginx, a non-idempotent write is retried only if it never reached a server.
            if rules.retry == RetryHost::Untried
                && settings.retry.rules.idempotent_only
                && verb.mutates
                && !operation.keyed
            {
                if outcome != Outcome::Refused || is_reset {
                    return None;
                }
                failure = Failure::Refused;
            }
        }
        let draw_of = |attempt: u32| {
            let key = DrawKey::leg(self.context.stream_key, attempt as u16 + self.redirections, 0);
            rng.draw(entity, Purpose::Jitter, key)
        };
        let attempts_made = u32::from(self.attempts_made());
        settings.retry.next(attempts_made, self.last_backoff, failure, operation, draw_of)
    }

    /// Marks the next attempt as a retry that follows a backoff of `wait`.
    pub(crate) fn plan_retry(&mut self, wait: Span) {
        (self.last_backoff, self.is_retry) = (wait, true);
    }

    /// True while a retry waits for its backoff or is in flight.
    pub(crate) fn is_retry(&self) -> bool {
        self.is_retry
    }

    /// Returns whether the attempt that has ended was a retry, and clears that mark.
    pub(crate) fn take_retry_flag(&mut self) -> bool {
        std::mem::take(&mut self.is_retry)
    }

    /// True if `attempt` is in flight and the call has room for a hedged attempt.
    pub(crate) fn may_hedge(&self, attempt: u16) -> bool {
        self.in_flight.count() < MAX_IN_FLIGHT
            && self.at_gate.is_none()
            && self.has_attempt_in_flight(attempt)
    }
}
