//! Policies that protect a caller from failures of its callees.
//!
//! A policy takes the time and random draws as arguments, and has no clock or random state. A call meets the policies in this order: the
//! deadline limits its duration, the circuit breaker admits it, the retry rules decide whether a failure is retried, retry limits cap all
//! retries together, and backoff sets the delay before a retry.

mod backoff;
mod breaker;
mod budget;
mod bulkhead;
mod connections;
mod deadline;
mod hedging;
mod limiter;
mod outlier_detection;
mod probe;
mod recent;
mod reconnect;
mod retry_limits;
mod rules;

pub use backoff::{Backoff, Growth, Jitter};
pub use breaker::{
    BreakerSettings, CircuitBreaker, Counts, HalfOpenPolicy, Illegal, Permit, Rejected,
    SlowCallPolicy, State, Tally, Transition, TripCondition, Window, first_illegal,
};
pub use budget::{BudgetSettings, RetryBudget};
pub use bulkhead::{Bulkhead, BulkheadAdmission, BulkheadSettings};
pub use connections::{ConnectionPool, ConnectionSettings, Lease};
pub use deadline::{Deadline, DeadlineExceeded};
pub use hedging::{Hedging, HedgingSettings};
pub use limiter::{
    AdaptiveLimit, AdaptiveSettings, AdaptiveThrottle, Grant, LimitAlgorithm, RateLimiter,
    RateSettings, ThrottleSettings, TokenBucket, TokenBucketSettings, WindowAlgorithm,
    WindowLimiter, WindowSettings,
};
pub use outlier_detection::{EjectionRules, EjectionSettings, OutlierDetection};
pub use probe::{ProbeAction, ProbeSettings, StartupProbe};
pub use reconnect::ConnectBackoff;
pub use retry_limits::{ActiveSettings, RetryLimitSettings, RetryLimits, TokenSettings};
pub use rules::{CallKind, Failure, Method, Retry, RetryRules, expected_attempts};
