//! Records of every call that a circuit breaker admitted or rejected.

use netsplit_base::time::Instant;

use crate::vocabulary::Feedback;

/// A circuit breaker's admission decision on one call.
#[doc(alias = "BreakerAdmission")]
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Asked {
    /// The calling process.
    pub process: u32,
    /// Index of the route (caller-to-callee edge).
    pub route: u16,
    /// The id of the client request that caused the call.
    pub request: u32,
    /// The time of the decision.
    pub at: Instant,
    /// The time of the decision on the caller's clock.
    pub local: Instant,
    /// True if the call was admitted.
    pub passed: bool,
}

/// A call through a circuit breaker: the admission decision and the result.
#[doc(alias = "BreakerCall")]
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Guarded {
    /// The admission decision.
    pub asked: Asked,
    /// The sequence number among all circuit breaker events, which orders events at the same instant.
    pub turn: u32,
    /// The result; `None` if the call was rejected or has not ended.
    pub told: Option<Told>,
}

/// The result of a call, as reported to its circuit breaker.
#[doc(alias = "BreakerResult")]
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Told {
    /// The time at which the call ended.
    pub at: Instant,
    /// The end time on the caller's clock.
    pub local: Instant,
    /// The sequence number among all circuit breaker events, which orders events at the same instant.
    pub turn: u32,
    /// Whether the breaker counts the call as a success, a failure or neither.
    pub shows: Feedback,
}

impl Guarded {
    /// Returns the record as it was just before `cutoff`, omitting any result that arrived later.
    pub(super) fn as_known_before(self, cutoff: Instant) -> Self {
        Self { told: self.told.filter(|result| result.at < cutoff), ..self }
    }
}
