//! Gates that every attempt of a call must pass before it is sent, and their contract with the caller.
//!
//! ```text
//! attempt -> [ gate | gate | ... ] -> an endpoint is chosen -> sent -> ended
//!                |      |                                               |
//!                |      +- waits until another attempt has ended <------+
//!                +- refused: the attempt has failed, and nothing was sent
//! ```
//!
//! Each calling process has gates of its own for each route. A gate holds one policy, and reaches only what [`Caller`] offers. One
//! that holds connections decides which process of the callee an attempt goes to: the one that its connection leads to.

use std::any::Any;
use std::fmt::Debug;
use std::ops::Range;
use std::sync::Arc;

use netsplit_base::luck::Draw;
use netsplit_base::time::{Instant, Span};

use crate::packet::CallId;
use crate::vocabulary::{BreakerState, Cause, EndpointChange, Feedback, Outcome};

/// The most gates that a call may have.
pub const GATES: usize = 4;

/// Index of the bulkhead among the gates of a call.
#[doc(hidden)]
pub const BULKHEAD: usize = 1;

/// Index of the circuit breaker among the gates of a call.
pub(crate) const BREAKER: usize = 2;

/// The gates of a call, in the order in which an attempt meets them: `None` where it has no such policy.
pub type Gates = [Option<Arc<dyn GateSettings>>; GATES];

/// Receipt of an attempt that passed a gate, handed back when the attempt ends. The gate chooses the number.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Ticket(pub u32);

/// Notes of a gate on the attempts that passed it, by their tickets.
#[derive(Clone, Debug)]
pub struct Notes<T> {
    notes: Vec<T>,
    /// Tickets that are free again.
    free: Vec<u32>,
}

impl<T> Default for Notes<T> {
    fn default() -> Self {
        Self {
            notes: Vec::new(),
            free: Vec::new(),
        }
    }
}

impl<T: Copy> Notes<T> {
    /// Keeps a note. Returns the ticket for it.
    pub fn keep(&mut self, note: T) -> Ticket {
        if let Some(free) = self.free.pop() {
            self.notes[free as usize] = note;
            return Ticket(free);
        }
        self.notes.push(note);
        Ticket(self.notes.len() as u32 - 1)
    }

    /// The note for a ticket that is out.
    pub fn of(&self, ticket: Ticket) -> T {
        self.notes[ticket.0 as usize]
    }

    /// The note for a ticket that is handed back.
    pub fn take(&mut self, ticket: Ticket) -> T {
        self.free.push(ticket.0);
        self.notes[ticket.0 as usize]
    }
}

/// Answer of a gate to an attempt that asks to pass.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Admission {
    /// It may.
    Passes(Ticket),
    /// It may after this time.
    PassesAfter(Span, Ticket),
    /// Not yet: it waits until [`Gate::next`] names its call, for this long at most.
    Waits(Span),
    /// It may not, and ends with this outcome.
    Refused(Outcome),
}

/// A connection to a process of a callee.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Connection {
    /// Its name: that of the call that opens it.
    pub call: CallId,
    /// The process, counted among those of the callee.
    pub callee: u32,
}

/// The result of load balancing among the instances that are below their concurrency limit.
#[doc(hidden)]
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Assignment {
    /// The attempt must use this instance, which may be at its limit.
    Instance(u32),
    /// Every usable instance is at its limit.
    Saturated,
    /// No instance is usable.
    Unavailable,
}

/// A policy that attempts must pass, of one calling process on one route.
pub trait Gate {
    /// Takes the settings that hold now.
    fn configure(&mut self, settings: &dyn GateSettings);

    /// An attempt of a call asks to pass.
    fn admit(&mut self, call: CallId, run: &mut dyn Caller) -> Admission;

    /// An attempt that passed has ended.
    fn ended(&mut self, ticket: Ticket, outcome: Outcome, run: &mut dyn Caller);

    /// The call that waits and may pass now, if there is one.
    fn next(&mut self) -> Option<(CallId, Ticket)> {
        None
    }

    /// A call stops waiting. Returns its outcome, or `None` if it did not wait.
    fn give_up(&mut self, _: CallId) -> Option<Outcome> {
        None
    }

    /// The process is gone, and the gate with it.
    fn crash(&mut self, _: &mut dyn Caller) {}

    /// The process begins, and may open connections.
    fn start(&mut self, _: &mut dyn Caller) {}

    /// The run begins, and the process has been up for long.
    fn resume(&mut self, _: &mut dyn Caller) {}

    /// True if the process has all that this gate needs before it can serve.
    fn is_complete(&self) -> bool {
        true
    }

    /// The process of the callee that an attempt must go to, if the gate has bound it to one.
    fn bound_to(&self, _: Ticket) -> Option<u32> {
        None
    }

    /// The connection that an attempt uses, if the gate has given it one.
    fn connection_of(&self, _: Ticket) -> Option<CallId> {
        None
    }

    /// False if the process that an attempt is bound to refuses connections. The attempt then fails without being sent.
    fn is_connected(&self, _: Ticket) -> bool {
        true
    }

    /// A connection that [`Caller::connect`] began is open, or it was refused.
    fn connected(&mut self, _: Connection, _open: bool, _: &mut dyn Caller) {}

    /// True if the attempt that asks can use the connection of a ticket that its request has kept.
    fn can_reuse(&self, _: Ticket, _: &mut dyn Caller) -> bool {
        false
    }

    /// The callee has closed a connection.
    fn disconnected(&mut self, _: CallId, _: &mut dyn Caller) {}

    /// The instances that load balancing should skip because their connections are broken, in ascending order.
    #[doc(hidden)]
    fn broken(&self) -> Vec<u32> {
        Vec::new()
    }

    /// It is time to look after what the gate holds, by the number given to [`Caller::wake_after`].
    fn woken(&mut self, _number: u32, _: &mut dyn Caller) {}
}

/// Services that a gate may ask of the process that makes the calls.
pub trait Caller {
    /// The clock of the caller's host.
    fn local_now(&self) -> Instant;

    /// Time that the attempt may still wait, by the deadline of its call.
    fn time_left(&self) -> Span;

    /// A draw for the attempt that asks.
    fn draw(&self) -> Draw;

    /// Records that an attempt asked a breaker, and whether it passed. Returns the number of the record.
    fn asked(&mut self, passed: bool) -> u32;

    /// Records what the end of an attempt that passed a breaker shows.
    fn told(&mut self, number: u32, shows: Feedback);

    /// Begins to open a connection; [`Gate::connected`] follows, unless the process crashes before.
    fn connect(&mut self);

    /// A connection that was opened before the run began, if the callee has room for it.
    fn connected_before(&mut self) -> Option<Connection>;

    /// Closes a connection.
    fn disconnect(&mut self, connection: Connection);

    /// Lets [`Gate::woken`] follow after so much time, unless the process crashes before. The number tells the gate what it was for.
    fn wake_after(&mut self, span: Span, number: u32);

    /// Records a change of a breaker's state at that time of the caller's clock.
    fn breaker_changed(&mut self, to: BreakerState, at: Instant, cause: Cause);

    /// The processes of the callee that take calls.
    fn instances(&self) -> Range<u32> {
        0..1
    }

    /// The instances that the caller must not use now, such as ejected or unlisted ones, in ascending order.
    fn excluded(&mut self) -> Vec<u32> {
        Vec::new()
    }

    /// Picks the instance for the attempt that asks, if any is listed. It is one of `broken` only if there is no other.
    fn choose(&mut self, _broken: &[u32]) -> Option<u32> {
        Some(0)
    }

    /// Picks an instance outside `saturated` for a call. Backups replace saturated instances only if the call cannot wait.
    #[doc(hidden)]
    fn assign(&mut self, _: CallId, _saturated: &[u32], _may_wait: bool) -> Assignment {
        Assignment::Instance(0)
    }

    /// The client and the user behind the attempt that asks, unless that user sends only one request.
    #[doc(hidden)]
    fn returning_user(&self) -> Option<(u16, u32)> {
        None
    }

    /// True if the attempt that asks is a retry or a hedged attempt.
    fn is_repeat(&self) -> bool {
        false
    }

    /// As [`Self::connect`], to one instance. Returns the name of the connection.
    fn connect_to(&mut self, _instance: u32) -> CallId {
        self.connect();
        CallId::default()
    }

    /// As [`Self::connected_before`], to one instance.
    fn connected_before_to(&mut self, _instance: u32) -> Option<Connection> {
        self.connected_before()
    }

    /// The instance that the callee's DNS name resolves to, once the callee has elected a primary.
    fn primary(&mut self) -> Option<u32> {
        None
    }

    /// False if a follower may serve the attempt that asks.
    fn needs_primary(&self) -> bool {
        true
    }

    /// A new draw that belongs to no attempt.
    fn jitter(&mut self) -> Draw {
        self.draw()
    }

    /// Records a change in the caller's view of an instance.
    fn endpoint_changed(&mut self, _instance: u32, _: EndpointChange) {}
}

/// The live values of a gate.
pub trait GateSettings: Any + Debug + Send + Sync {
    /// A new gate, at that time of the caller's clock.
    fn gate(&self, local: Instant) -> Box<dyn Gate>;

    /// True if the gate holds connections, and so acts before any attempt does.
    fn holds_connections(&self) -> bool {
        false
    }

    /// True if its connections carry several attempts at once, whose messages then keep their order.
    fn multiplexes(&self) -> bool {
        false
    }

    /// The settings as any value, to be downcast to their type.
    fn as_any(&self) -> &dyn Any;
}
