//! Client-side admission control: the gates, such as circuit breakers and bulkheads, that each attempt of a call must pass before it is sent.
//!
//! ```text
//! attempt -> [ gate | gate | ... ] -> an endpoint is chosen -> sent -> ended
//!                |      |                                               |
//!                |      +- waits until another attempt has ended <------+
//!                +- refused: the attempt has failed, and nothing was sent
//! ```
//!
//! Each calling process has its own gates for each route. A gate implements one policy and can use only [`Caller`]. A connection pool also
//! binds an attempt to the callee instance at the other end of its connection.

use std::any::Any;
use std::fmt;
use std::ops::Range;
use std::sync::Arc;

use netsplit_base::random::Draw;
use netsplit_base::time::{Instant, Span};

use crate::packet::CallId;
use crate::vocabulary::{BreakerState, Cause, EndpointChange, Feedback, Outcome};

/// The maximum number of gates (admission control policies) on a call.
pub const GATES: usize = 4;

/// Index of the bulkhead among the gates (admission control policies) of a call.
pub(crate) const BULKHEAD: usize = 1;

/// Index of the circuit breaker among the gates (admission control policies) of a call.
pub(crate) const BREAKER_GATE: usize = 2;

/// The admission control policies of a call, in the order in which an attempt passes them; `None` for a policy that is not set.
pub type Gates = [Option<Arc<dyn GateSettings>>; GATES];

/// A permit that admission control (a [`Gate`]) issues to an attempt and gets back when the attempt ends. Only the issuer interprets the number.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct GatePermit(pub u32);

/// A slab of per-attempt data that a gate (admission control policy) keeps, indexed by [`GatePermit`].
#[derive(Clone, Debug)]
pub struct Slab<T> {
    slots: Vec<T>,
    /// Released tickets, for reuse.
    free_tickets: Vec<u32>,
}

impl<T> Default for Slab<T> {
    fn default() -> Self {
        Self { slots: Vec::new(), free_tickets: Vec::new() }
    }
}

impl<T: Copy> Slab<T> {
    /// Stores a value and returns its ticket.
    pub fn keep(&mut self, value: T) -> GatePermit {
        if let Some(free_index) = self.free_tickets.pop() {
            self.slots[free_index as usize] = value;
            return GatePermit(free_index);
        }
        self.slots.push(value);
        GatePermit(self.slots.len() as u32 - 1)
    }

    /// The value stored under a ticket that has not been freed yet.
    pub fn of(&self, ticket: GatePermit) -> T {
        self.slots[ticket.0 as usize]
    }

    /// Returns the value of a ticket and frees the ticket for reuse.
    pub fn take(&mut self, ticket: GatePermit) -> T {
        self.free_tickets.push(ticket.0);
        self.slots[ticket.0 as usize]
    }
}

/// The decision of admission control (a [`Gate`]) on an attempt.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Admission {
    /// The attempt is admitted.
    Passes(GatePermit),
    /// The attempt is admitted after this delay.
    PassesAfter(Span, GatePermit),
    /// The attempt is queued until [`Gate::next`] admits it. The field is the maximum waiting time.
    Waits(Span),
    /// The attempt is rejected with this outcome.
    Refused(Outcome),
}

/// A connection to a process of a callee.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Connection {
    /// The call that opened the connection, which serves as its id.
    pub call: CallId,
    /// Index of the instance within the callee.
    pub callee: u32,
}

/// The result of load balancing among the instances that are below their concurrency limit.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Assignment {
    /// The attempt must use this instance, which may be at its limit.
    Instance(u32),
    /// Every usable instance is at its limit.
    Saturated,
    /// No instance is usable.
    Unavailable,
}

crate::cloning::cloneable!(pub Gate: CloneGate);

/// Admission control for the attempts of one calling process on one route (caller-to-callee edge), such as a circuit breaker or a bulkhead.
pub trait Gate: CloneGate {
    /// Applies new settings during a run.
    fn configure(&mut self, settings: &dyn GateSettings);

    /// Decides whether to admit an attempt.
    fn admit(&mut self, call: CallId, run: &mut dyn Caller) -> Admission;

    /// Handles the outcome of an admitted attempt.
    fn ended(&mut self, ticket: GatePermit, outcome: Outcome, run: &mut dyn Caller);

    /// Takes the next queued call that can now be admitted.
    fn next(&mut self) -> Option<(CallId, GatePermit)> {
        None
    }

    /// Removes a waiting call from the admission queue. Returns the failure to report, such as [`Outcome::BulkheadFull`]; `None` if the
    /// call was not queued.
    fn give_up(&mut self, _: CallId) -> Option<Outcome> {
        None
    }

    /// Handles a crash of the calling process.
    fn crash(&mut self, _: &mut dyn Caller) {}

    /// Handles the start of the calling process. The gate (admission control policy) may open connections.
    fn start(&mut self, _: &mut dyn Caller) {}

    /// Warms up the gate (admission control policy) of a process that is already running when the run starts.
    fn resume(&mut self, _: &mut dyn Caller) {}

    /// True if the gate (admission control policy) has the resources, such as connections, that the process needs to finish starting.
    fn is_complete(&self) -> bool {
        true
    }

    /// The callee instance to which the ticket's attempt is pinned, as by a pooled connection; `None` if it is not pinned.
    fn bound_to(&self, _: GatePermit) -> Option<u32> {
        None
    }

    /// The id of the connection assigned to the ticket's attempt, if any.
    fn connection_of(&self, _: GatePermit) -> Option<CallId> {
        None
    }

    /// False if the ticket's attempt is pinned to an instance that refuses connections. The attempt then fails without being sent.
    fn is_connected(&self, _: GatePermit) -> bool {
        true
    }

    /// Handles the result of [`Caller::connect`]: the connection is open or was refused.
    fn connected(&mut self, _: Connection, _open: bool, _: &mut dyn Caller) {}

    /// Like [`Self::connected`], for a connection attempt that got no response in time.
    fn connect_timed_out(&mut self, connection: Connection, run: &mut dyn Caller) {
        self.connected(connection, false, run);
    }

    /// True if the current attempt can reuse the ticket's connection, which the same request still holds from an earlier call.
    fn can_reuse(&self, _: GatePermit, _: &mut dyn Caller) -> bool {
        false
    }

    /// Called when the callee closes a connection.
    fn disconnected(&mut self, _: CallId, _: &mut dyn Caller) {}

    /// The instances that load balancing should skip because their connections are broken, in ascending order.
    fn broken(&self) -> Vec<u32> {
        Vec::new()
    }

    /// Handles a timer that was set with [`Caller::wake_after`].
    fn woken(&mut self, _number: u32, _: &mut dyn Caller) {}
}

/// The services that the calling process offers a [`Gate`] (admission control policy).
pub trait Caller {
    /// The current time on the caller's monotonic clock, which drifts but never steps.
    fn local_now(&self) -> Instant;

    /// Time left until the deadline of the current call; `Span(u64::MAX)` if the call has no deadline.
    fn time_left(&self) -> Span;

    /// A deterministic random number for the current attempt.
    fn draw(&self) -> Draw;

    /// Records whether a circuit breaker admitted an attempt. Returns the index of the record.
    fn asked(&mut self, passed: bool) -> u32;

    /// Records the result of an attempt that a circuit breaker admitted. `number` is the record index that [`Self::asked`] returned.
    fn told(&mut self, number: u32, shows: Feedback);

    /// Starts opening a connection to the callee, or to its `instance` if one is given, and returns the connection's id.
    /// [`Gate::connected`] receives the result, unless the calling process crashes first.
    fn connect(&mut self, instance: Option<u32>) -> CallId;

    /// Creates a pre-warmed connection, treated as opened before the run began; `None` if the callee cannot accept it.
    fn connected_before(&mut self, instance: Option<u32>) -> Option<Connection>;

    /// Closes a connection.
    fn disconnect(&mut self, connection: Connection);

    /// Starts a timer that calls [`Gate::woken`] after the delay `span`, passing the timer id `number`. A crash cancels the timer.
    fn wake_after(&mut self, span: Span, number: u32);

    /// Records a state change of a circuit breaker. `at` is the time on the caller's clock.
    fn breaker_changed(&mut self, to: BreakerState, at: Instant, cause: Cause);

    /// The index range of the callee instances that accept calls.
    fn instances(&self) -> Range<u32>;

    /// The callee instances that are out of load balancing, such as those ejected by outlier detection, in ascending order.
    fn excluded(&mut self) -> Vec<u32>;

    /// Picks a callee instance for the current attempt by load balancing. An instance in `broken` is picked only as a last resort.
    fn choose(&mut self, broken: &[u32]) -> Option<u32>;

    /// Picks a callee instance, skipping those in `saturated`, which are at their concurrency limit. The call overflows to backup
    /// instances only if `may_wait` is false.
    fn assign(&mut self, call: CallId, saturated: &[u32], may_wait: bool) -> Assignment;

    /// The `(client node, user)` indices of the user who caused the current attempt; `None` if that user sends only one request.
    fn returning_user(&self) -> Option<(u16, u32)>;

    /// True if the current attempt is a retry or a hedge.
    fn is_repeat(&self) -> bool;

    /// Resolves the callee's DNS name and returns the index of the instance that DNS names as primary; `None` if DNS names no primary.
    fn primary(&mut self) -> Option<u32>;

    /// True if the current attempt must go to the callee's primary; false if a follower may serve it.
    fn needs_primary(&self) -> bool;

    /// A fresh random number for jitter, independent of any attempt.
    fn jitter(&mut self) -> Draw;

    /// Records a change in the caller's view of an instance.
    fn endpoint_changed(&mut self, instance: u32, change: EndpointChange);
}

/// The configuration and factory of a [`Gate`] (admission control policy). The settings may be replaced during a run.
pub trait GateSettings: Any + Send + Sync {
    /// Creates a gate (admission control policy). `local` is the time on the caller's clock.
    fn gate(&self, local: Instant) -> Box<dyn Gate>;

    /// True if the gate (admission control policy) pools connections, so it must start before the first attempt.
    fn holds_connections(&self) -> bool {
        false
    }

    /// True if each connection multiplexes concurrent attempts, as in HTTP/2. Their messages are then delivered in order.
    fn multiplexes(&self) -> bool {
        false
    }
}

/// A supertrait would put the formatting code of every implementation into the page's download.
impl fmt::Debug for dyn GateSettings {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("GateSettings").finish_non_exhaustive()
    }
}

impl dyn GateSettings {
    /// The settings, if they have type `S`. The bound rejects a type that no plan can hold.
    pub fn downcast<S: GateSettings>(&self) -> Option<&S> {
        (self as &dyn Any).downcast_ref()
    }
}
