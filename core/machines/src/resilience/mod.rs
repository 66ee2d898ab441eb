//! Resilience of callers to failures of their callees: policies without any tie to the simulation.
//!
//! A policy takes the time and its draws as arguments; it has no clock and no luck of its own. In the order in which a
//! call meets them: the deadline limits its time, the breaker decides if it is made, the rules decide if its failure is
//! retried, limits hold for all retries together, and the back-off gives the wait before a retry.

mod backoff;
mod breaker;
mod budget;
mod bulkhead;
mod connections;
mod deadline;
mod ejection;
mod hedging;
mod limiter;
mod probe;
mod recent;
mod retry_limits;
mod rules;

pub use backoff::{Backoff, Growth, Jitter};
pub use breaker::{
    BreakerSettings, CircuitBreaker, Counts, Illegal, Permit, Rejected, Slow, State, Tally,
    Transition, Trial, Trip, Window, first_illegal,
};
pub use budget::{BudgetSettings, RetryBudget};
pub use bulkhead::{Bulkhead, BulkheadSettings, Entry};
pub use connections::{ConnectionPool, ConnectionSettings, Lease};
pub use deadline::{Deadline, Over};
pub use ejection::{Ejection, EjectionSettings};
pub use hedging::{Hedging, HedgingSettings};
pub use limiter::{
    AdaptiveLimit, AdaptiveSettings, AdaptiveThrottle, Counting, Grant, RateLimiter, RateSettings,
    Search, ThrottleSettings, TokenBucket, TokenBucketSettings, WindowLimiter, WindowSettings,
};
pub use probe::{ProbeSettings, Probed, StartupProbe};
pub use retry_limits::{ActiveSettings, RetryLimitSettings, RetryLimits, TokenSettings};
pub use rules::{CallKind, Failure, Method, Retry, RetryRules, expected_attempts};

#[doc(hidden)]
pub use crate::deprecated::resilience::*;
