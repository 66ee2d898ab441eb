//! The interface between a distributed protocol's state machine and the driver that executes it.
//!
//! A state machine is a plain value with no clock, random state or connection. Each step takes an input and the local time, and returns an ordered
//! list of outputs. A simulation, a model checker and a real service can therefore all drive the same code.
//!
//! The driver must follow one durability rule: an [`Output::Send`] or [`Output::Reply`] that follows an [`Output::Persist`] in the same
//! step is sent only once that record is durable.

use crate::time::Span;

/// An effect that a state machine asks its driver to perform. The type parameters are the message `M`, persistent record `P`, timer ID `T`,
/// request ID `R` and response `V`.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Output<M, P, T, R, V> {
    /// Send a message to another replica, by its index among the replicas.
    Send {
        /// Index of the destination replica.
        to: u32,
        /// The message to send.
        message: M,
    },
    /// Write a record to stable storage.
    Persist(P),
    /// Start or restart a timer. The driver picks a random duration between `min` and `max`.
    SetTimer {
        /// ID of the timer to start.
        timer: T,
        /// Minimum duration, on the local clock.
        min: Span,
        /// Maximum duration, on the local clock.
        max: Span,
    },
    /// Stop a timer.
    CancelTimer(T),
    /// Respond to a client request.
    Reply {
        /// ID of the request being answered.
        request: R,
        /// The response to send.
        answer: V,
    },
}

impl<M, P, T, R, V> Output<M, P, T, R, V> {
    /// Starts or restarts a timer with a fixed duration.
    pub fn timer(timer: T, span: Span) -> Self {
        Self::SetTimer { timer, min: span, max: span }
    }
}
