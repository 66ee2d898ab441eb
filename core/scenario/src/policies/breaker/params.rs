//! Parameters of a breaker.

use netsplit_base::params::{Ratio, choices, declare};
use netsplit_base::time::Span;

declare! {
    /// A circuit breaker stops calls to a failing dependency, and probes it periodically until it recovers.
    pub struct Breaker {
        /// Enables the circuit breaker. A disabled breaker lets every call through.
        enabled: bool = true;
        /// Failure threshold: the number of consecutive failures that opens the breaker. If `rate` is set, the circuit breaker ignores the consecutive failure threshold (`failures`).
        failures: u32 = 5, in 1.0..=1000.0;
        /// Opens the breaker when the failure rate in a sliding window reaches a threshold, instead
        /// of counting consecutive failures.
        rate: Option<FailureRate> = None;
        /// Whether the circuit breaker counts every attempt, including retries, or only the final outcome of each call.
        counts: BreakerUnit = BreakerUnit::Attempts, @fixed;
        /// Slow call threshold: the circuit breaker counts a call that takes longer than this as a failure, even if the call succeeds.
        /// Off if omitted.
        slow: Option<Span> = None, in 0.000_01..=3600.0;
        /// How long the breaker stays open before it becomes half-open.
        open: Span = Span::from_millis(30_000), in 0.001..=3600.0;
        /// Backoff multiplier: the circuit breaker stays open this many times longer each time its half-open trial calls fail.
        growth: f64 = 1.0, in 1.0..=100.0;
        /// Maximum time that the circuit breaker stays open when `growth` lengthens its open period.
        longest: Span = Span::from_millis(3_600_000), in 0.001..=86400.0;
        /// Maximum number of concurrent trial calls (probes) while the circuit breaker is half-open.
        probes: u32 = 1, in 1.0..=100.0;
        /// Number of successful trial calls (probes) that close a half-open circuit breaker.
        successes: u32 = 1, in 1.0..=100.0;
        /// Number of failed trial calls (probes) that reopen a half-open circuit breaker.
        failed_probes: u32 = 1, in 1.0..=100.0;
    }
}

declare! {
    /// The failure rate that opens a circuit breaker.
    pub struct FailureRate {
        /// Failure rate threshold: the percentage of failed calls at which the breaker opens.
        failures: Ratio = Ratio(0.5), in 0.001..=1.0;
        /// Slow call rate threshold: the percentage of slow calls at which the circuit breaker opens. If a slow call rate threshold is set, a slow but successful call counts only towards the slow call rate, not the failure rate.
        slow: Option<Ratio> = None, in 0.001..=1.0;
        /// Minimum number of calls in the sliding window before the circuit breaker can open. A full window of `calls` is always enough.
        minimum: u32 = 20, in 1.0..=100_000.0;
        /// Length of the sliding time window over which the circuit breaker computes the failure rate.
        window: Span = Span::from_millis(10_000), in 0.001..=3600.0;
        /// Size of a count-based sliding window, which replaces the time window: the number of recent calls over which the failure rate is computed.
        calls: Option<u32> = None, in 1.0..=100_000.0;
    }
}

choices! {
    /// The unit that a circuit breaker admits and counts.
    pub enum BreakerUnit {
        /// The circuit breaker counts every attempt, including retries, and blocks retries while it is open.
        Attempts = "attempts",
        /// The circuit breaker counts only the final outcome of each call, after all retries. An open breaker rejects new calls, but
        /// lets calls in progress keep retrying.
        Calls = "calls",
    }
}
