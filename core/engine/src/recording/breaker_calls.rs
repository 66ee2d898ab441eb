//! Records of every call that a circuit breaker admitted or rejected.

use netsplit_base::time::Instant;

use crate::vocabulary::Feedback;

/// A circuit breaker's admission decision on one call.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct BreakerAdmission {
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
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct BreakerCall {
    /// The admission decision.
    pub asked: BreakerAdmission,
    /// The sequence number among all circuit breaker events, which orders events at the same instant.
    pub turn: u32,
    /// The result; `None` if the call was rejected or has not ended.
    pub told: Option<BreakerResult>,
}

/// The result of a call, as reported to its circuit breaker.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct BreakerResult {
    /// The time at which the call ended.
    pub at: Instant,
    /// The end time on the caller's clock.
    pub local: Instant,
    /// The sequence number among all circuit breaker events, which orders events at the same instant.
    pub turn: u32,
    /// Whether the breaker counts the call as a success, a failure or neither.
    pub shows: Feedback,
}

impl BreakerCall {
    /// Returns the record as it was just before `cutoff`, omitting any result that arrived later.
    pub(super) fn as_known_before(self, cutoff: Instant) -> Self {
        Self { told: self.told.filter(|result| result.at < cutoff), ..self }
    }
}
