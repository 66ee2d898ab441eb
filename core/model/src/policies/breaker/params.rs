//! Parameters of a breaker.

use netsplit_base::params::{Share, choices, declare};
use netsplit_base::time::Span;

declare! {
    /// A circuit breaker stops calls to a failing dependency, and probes it periodically until it recovers.
    pub struct Breaker {
        /// Enables the circuit breaker. A disabled circuit breaker lets every call through.
        enabled: bool = true;
        /// Failure threshold: the number of consecutive failures that opens the breaker. Ignored if `rate` is set.
        failures: u32 = 5, in 1.0..=1000.0;
        /// Opens the breaker when the failure rate in a sliding window reaches a threshold, instead
        /// of counting consecutive failures.
        rate: Option<FailureRate> = None;
        /// Whether the breaker counts each attempt, or each call after its last retry.
        counts: Counted = Counted::Attempts, @fixed;
        /// Slow call threshold: a call that takes longer counts as a failure, even if it succeeds. Off if omitted.
        slow: Option<Span> = None, in 0.000_01..=3600.0;
        /// How long the breaker stays open before it becomes half-open.
        open: Span = Span::from_millis(30_000), in 0.001..=3600.0;
        /// Factor by which the open duration grows each time the breaker reopens from half-open.
        growth: f64 = 1.0, in 1.0..=100.0;
        /// Maximum open duration when `growth` is above 1.
        longest: Span = Span::from_millis(3_600_000), in 0.001..=86400.0;
        /// Maximum number of probes in flight while the breaker is half-open.
        probes: u32 = 1, in 1.0..=100.0;
        /// Number of successful probes that closes the breaker.
        successes: u32 = 1, in 1.0..=100.0;
        /// Number of failed probes that reopens the breaker.
        failed_probes: u32 = 1, in 1.0..=100.0;
    }
}

declare! {
    /// The failure rate that opens a circuit breaker.
    pub struct FailureRate {
        /// Failure rate threshold: the percentage of failed calls at which the breaker opens.
        failures: Share = Share(0.5), in 0.001..=1.0;
        /// Slow call rate threshold: the percentage of slow calls at which the breaker also opens.
        /// If set, slow successful calls do not count as failures.
        slow: Option<Share> = None, in 0.001..=1.0;
        /// Minimum number of calls in the window before the breaker evaluates the failure rate and
        /// the slow call rate.
        minimum: u32 = 20, in 1.0..=100_000.0;
        /// Duration of the sliding window.
        window: Span = Span::from_millis(10_000), in 0.001..=3600.0;
        /// Uses a count-based window of this many recent calls, instead of a time-based window.
        calls: Option<u32> = None, in 1.0..=100_000.0;
    }
}

choices! {
    /// The unit that a circuit breaker admits and counts.
    pub enum Counted {
        /// The retry policy wraps the breaker: each failed attempt counts, and an open breaker also rejects retries.
        Attempts = "attempts",
        /// The breaker wraps the retry policy: a call counts once, after its last attempt, and an open breaker rejects only new calls.
        Calls = "calls",
    }
}
