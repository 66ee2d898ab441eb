//! Settings of a breaker: threshold, window, slow calls and probes.

use netsplit_base::time::Span;

use std::ops::{AddAssign, SubAssign};

/// Circuit breaker settings. Ratios are in thousandths, so that thresholds compare exactly.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct BreakerSettings {
    /// The condition that opens the breaker. Default: 5 consecutive failures.
    pub trip: TripCondition,
    /// The slow-call threshold. Default: `None`, so no call counts as slow.
    pub slow: Option<SlowCallPolicy>,
    /// How long the breaker stays open. Default: 30 s.
    pub open_for: Span,
    /// Multiplier of the open duration after each failed half-open trial, in thousandths. Default: 1000, no growth.
    pub growth: u32,
    /// Maximum open duration. Default: 1 hour.
    pub longest: Span,
    /// How many probe calls the half-open state admits, and how many close or reopen the breaker. Default: the result of one probe decides.
    pub trial: HalfOpenPolicy,
}

/// Condition that opens a closed breaker.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum TripCondition {
    /// Opens the breaker when the window contains at least `count` failures.
    Failures {
        /// Number of failures that opens the breaker, at least 1.
        count: u32,
        /// The window of recent calls over which a circuit breaker counts failures.
        window: Window,
    },
    /// Opens the breaker when the ratio of failed or slow calls in the window reaches a threshold.
    Rate {
        /// The failure ratio that opens the breaker, in thousandths (1 to 1000).
        failures: u32,
        /// The ratio of slow calls that opens the breaker, in thousandths; `None` disables this threshold.
        slow: Option<u32>,
        /// Minimum number of calls in the window before the ratios are evaluated. As in resilience4j, a full count-based window is always enough.
        minimum_calls: u32,
        /// The window of recent calls over which a circuit breaker counts failures.
        window: Window,
    },
}

/// The window of recent calls over which a circuit breaker counts failures.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Window {
    /// A count-based sliding window over the most recently completed calls.
    Calls(u32),
    /// A time-based sliding window, divided into 20 buckets.
    Time(Span),
    /// A fixed window whose counts reset after this interval. Zero means never.
    Interval(Span),
}

/// A circuit breaker's slow-call threshold, and whether slow calls count as failures.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct SlowCallPolicy {
    /// The latency above which a call counts as slow.
    pub longer_than: Span,
    /// True if a slow but successful call counts as a failure while the breaker is closed. While it is half-open, a slow call always counts as
    /// a failure.
    pub fails: bool,
}

/// The half-open policy: how many probe calls close or reopen a breaker. Each half-open period admits at most `successes + failures - 1`
/// probes.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct HalfOpenPolicy {
    /// Maximum number of concurrent probe calls while half-open.
    pub probes: u32,
    /// Number of successful probes that close the breaker.
    pub successes: u32,
    /// Number of failed probes that reopen the breaker.
    pub failures: u32,
}

impl TripCondition {
    /// Opens the breaker after `count` consecutive failures.
    pub const fn consecutive(count: u32) -> Self {
        let window = Window::Calls(count);
        Self::Failures { count, window }
    }

    pub(super) fn window(self) -> Window {
        match self {
            Self::Failures { window, .. } | Self::Rate { window, .. } => window,
        }
    }

    pub(super) fn minimum_calls(self) -> u32 {
        match self {
            Self::Failures { .. } => 1,
            Self::Rate { minimum_calls, window: Window::Calls(size), .. } => {
                minimum_calls.min(size).max(1)
            }
            Self::Rate { minimum_calls, .. } => minimum_calls.max(1),
        }
    }

    pub(super) fn is_met(self, tally: Tally) -> bool {
        let reaches_threshold = |count: u32, thousandths: u32| {
            u64::from(count) * 1000 >= u64::from(thousandths) * u64::from(tally.calls)
        };
        match self {
            Self::Failures { count, .. } => tally.failures >= count,
            Self::Rate { failures, slow, .. } => {
                tally.calls >= self.minimum_calls()
                    && (reaches_threshold(tally.failures, failures)
                        || slow.is_some_and(|slow| reaches_threshold(tally.slow, slow)))
            }
        }
    }
}

impl BreakerSettings {
    /// How long the breaker stays open after going from half-open back to open `failed_trials` times in a row.
    pub fn open_after(&self, failed_trials: u32) -> Span {
        // Growth stops after 64 trials, which bounds the cost.
        let open_duration = (0..failed_trials.min(64)).fold(self.open_for, |time, _| {
            let nanos = u128::from(time.0) * u128::from(self.growth.max(1000)) / 1000;
            Span(u64::try_from(nanos).unwrap_or(u64::MAX))
        });
        open_duration.min(self.longest.max(self.open_for))
    }
}

impl HalfOpenPolicy {
    /// The maximum number of probes needed to close or reopen a half-open breaker.
    pub(super) fn max_deciding_probes(self) -> u32 {
        self.successes.saturating_add(self.failures).saturating_sub(1).max(1)
    }
}

impl Default for BreakerSettings {
    fn default() -> Self {
        Self {
            trip: TripCondition::consecutive(5),
            slow: None,
            open_for: Span::from_millis(30_000),
            growth: 1000,
            longest: Span::from_millis(3_600_000),
            trial: HalfOpenPolicy { probes: 1, successes: 1, failures: 1 },
        }
    }
}

/// The call counts in a circuit breaker's evaluation window.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Tally {
    /// Number of completed calls, successful or not.
    pub calls: u32,
    /// Number of failed calls.
    pub failures: u32,
    /// Number of slow calls, successful or not.
    pub slow: u32,
}

impl AddAssign for Tally {
    fn add_assign(&mut self, other: Self) {
        self.calls += other.calls;
        self.failures += other.failures;
        self.slow += other.slow;
    }
}

impl SubAssign for Tally {
    fn sub_assign(&mut self, other: Self) {
        self.calls -= other.calls;
        self.failures -= other.failures;
        self.slow -= other.slow;
    }
}
