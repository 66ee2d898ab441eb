//! Adaptive concurrency limits.

use netsplit_base::time::Span;

/// The algorithm that adjusts an adaptive concurrency limit.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum LimitAlgorithm {
    /// Additive increase, multiplicative decrease: the limit drops by 10% after a failed or slow call, and grows by one after a success while
    /// at least half of it is in use.
    Aimd,
    /// Scales the limit by the ratio of long-term latency to current latency.
    Gradient,
}

/// Settings of an adaptive limit.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct AdaptiveSettings {
    /// The algorithm that adjusts the limit. Default: additive increase, multiplicative decrease (AIMD).
    pub search: LimitAlgorithm,
    /// The initial limit on concurrent calls. Default: 20.
    pub initial: u32,
    /// The lower bound of the concurrency limit. Default: 1.
    pub min: u32,
    /// The upper bound of the concurrency limit. Default: 200.
    pub max: u32,
    /// The latency above which a call counts as failed. Default: 5 s.
    pub slow: Span,
}

impl Default for AdaptiveSettings {
    fn default() -> Self {
        Self {
            search: LimitAlgorithm::Aimd,
            initial: 20,
            min: 1,
            max: 200,
            slow: Span::from_millis(5_000),
        }
    }
}

/// The multiplicative decrease, in thousandths.
const DECREASE_FACTOR: u64 = 900;
/// The ratio of current to baseline latency above which the limit falls, in thousandths.
const LATENCY_TOLERANCE: u64 = 1500;
/// Smoothing: the weight of the old limit, in fifths.
const OLD_LIMIT_FIFTHS: u64 = 4;
/// Window of the long-term latency average, in calls.
const BASELINE_WINDOW: u64 = 600;

/// An adaptive concurrency limit, which estimates a callee's capacity from latencies and failures.
///
/// ```text
/// AIMD       success with at least half the limit in use: limit + 1      failed or slow: limit x 0.9
/// gradient   limit x (long-term latency / current latency) + sqrt(limit)       rising latency lowers the limit
/// ```
///
/// Use it when the callee's capacity is unknown or changes. It probes by occasionally overshooting, which costs a few slow or rejected
/// calls. If the capacity is known, use a bulkhead.
///
/// Sources: Chiu and Jain 1989, "Analysis of the increase and decrease algorithms for congestion avoidance"; Netflix's
/// `concurrency-limits` (0.5), `AIMDLimit` and `Gradient2Limit`, of which the second smooths with 0.2 and tolerates 1.5 times the usual latency.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct AdaptiveLimit {
    settings: AdaptiveSettings,
    /// The limit, in thousandths.
    limit_thousandths: u64,
    under_way: u32,
    /// The long-term moving average of latency; zero before the first call.
    baseline_latency: Span,
}

impl AdaptiveLimit {
    /// Creates a limiter at its initial concurrency limit, with no calls in flight.
    pub fn new(settings: AdaptiveSettings) -> Self {
        Self {
            settings,
            limit_thousandths: u64::from(settings.initial) * 1000,
            under_way: 0,
            baseline_latency: Span::ZERO,
        }
    }

    /// Replaces the settings. The current limit is clamped to the new range, or reset if `initial` changes.
    pub fn configure(&mut self, settings: AdaptiveSettings) {
        if settings.initial != self.settings.initial {
            self.limit_thousandths = u64::from(settings.initial) * 1000;
        }
        self.settings = settings;
        self.set_clamped(self.limit_thousandths);
    }

    /// Returns true if a call is admitted. An admitted call must end with [`leave`](Self::leave).
    pub fn enter(&mut self) -> bool {
        let is_admitted = self.under_way < self.limit();
        self.under_way += u32::from(is_admitted);
        is_admitted
    }

    /// Records the end of a call, and adjusts the limit. `answered` is false for a failure.
    pub fn leave(&mut self, latency: Span, answered: bool) {
        let in_flight = self.under_way;
        debug_assert!(in_flight > 0, "a call left that had not entered");
        self.under_way = in_flight.saturating_sub(1);
        let is_fast_success = answered && latency <= self.settings.slow;
        // Successes say nothing about the limit while less than half of it is in use.
        let is_half_used = u64::from(in_flight) * 2000 >= self.limit_thousandths;
        match self.settings.search {
            _ if !is_fast_success => {
                self.set_clamped(self.limit_thousandths * DECREASE_FACTOR / 1000);
            }
            LimitAlgorithm::Aimd if is_half_used => self.set_clamped(self.limit_thousandths + 1000),
            LimitAlgorithm::Gradient if is_half_used => self.apply_gradient(latency),
            LimitAlgorithm::Aimd | LimitAlgorithm::Gradient => {}
        }
    }

    /// The current concurrency limit.
    pub fn limit(&self) -> u32 {
        (self.limit_thousandths / 1000) as u32
    }

    /// Number of calls in flight.
    #[doc(alias = "in_flight")]
    pub fn under_way(&self) -> u32 {
        self.under_way
    }

    /// The gradient update: scales the limit by the latency ratio, and adds headroom for queueing.
    fn apply_gradient(&mut self, latency: Span) {
        let latency = latency.0.max(1);
        let baseline_latency = self.baseline_latency.0;
        // The average moves slowly, so that a latency spike does not become the baseline.
        self.baseline_latency = Span(if baseline_latency == 0 {
            latency
        } else {
            (baseline_latency * (BASELINE_WINDOW - 1) + latency) / BASELINE_WINDOW
        });
        let gradient = (u128::from(self.baseline_latency.0) * u128::from(LATENCY_TOLERANCE)
            / u128::from(latency))
        .clamp(500, 1000) as u64;
        let headroom = (self.limit_thousandths * 1000).isqrt();
        let target_limit = self.limit_thousandths * gradient / 1000 + headroom;
        self.set_clamped(
            (self.limit_thousandths * OLD_LIMIT_FIFTHS + target_limit) / (OLD_LIMIT_FIFTHS + 1),
        );
    }

    fn set_clamped(&mut self, limit: u64) {
        let AdaptiveSettings { min, max, .. } = self.settings;
        let min_limit = u64::from(min.max(1)) * 1000;
        self.limit_thousandths = limit.clamp(min_limit, min_limit.max(u64::from(max) * 1000));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn adaptive_limiter(search: LimitAlgorithm) -> AdaptiveLimit {
        AdaptiveLimit::new(AdaptiveSettings { search, ..AdaptiveSettings::default() })
    }

    /// Repeatedly sends as many calls as the limit allows to a callee that runs `capacity` calls at once and queues the rest.
    fn run_saturated_rounds(limiter: &mut AdaptiveLimit, capacity: u32, rounds: u32) -> u32 {
        for _ in 0..rounds {
            let mut admitted = 0;
            while limiter.enter() {
                admitted += 1;
            }
            for call in 0..admitted {
                let service_rounds = u64::from(call / capacity + 1);
                limiter.leave(Span::from_millis(10) * service_rounds, true);
            }
        }
        limiter.limit()
    }

    #[test]
    fn a_new_initial_limit_resets_the_limiter() {
        let mut limiter = adaptive_limiter(LimitAlgorithm::Aimd);
        limiter.configure(AdaptiveSettings { initial: 30, ..AdaptiveSettings::default() });
        assert_eq!(limiter.limit(), 30);
    }

    #[test]
    fn aimd_adds_one_on_success_and_removes_a_tenth_on_failure() {
        let mut limiter = adaptive_limiter(LimitAlgorithm::Aimd);
        while limiter.enter() {}
        assert_eq!((limiter.limit(), limiter.under_way()), (20, 20));
        limiter.leave(Span::from_millis(10), true);
        assert_eq!(limiter.limit(), 21);
        limiter.leave(Span::from_millis(10), false);
        assert_eq!(limiter.limit(), 18);
        limiter.leave(Span::from_millis(6_000), true);
        assert_eq!(limiter.limit(), 17);
    }

    #[test]
    fn an_underused_limit_does_not_change() {
        for search in [LimitAlgorithm::Aimd, LimitAlgorithm::Gradient] {
            let mut limiter = adaptive_limiter(search);
            for _ in 0..100 {
                assert!(limiter.enter());
                limiter.leave(Span::from_millis(10), true);
            }
            assert_eq!(limiter.limit(), 20, "{search:?}");
        }
    }

    #[test]
    fn the_gradient_converges_to_the_callee_capacity() {
        let mut limiter = adaptive_limiter(LimitAlgorithm::Gradient);
        let high_limit = run_saturated_rounds(&mut limiter, 100, 200);
        assert!((90..=200).contains(&high_limit), "{high_limit} for 100 at once");
        let low_limit = run_saturated_rounds(&mut limiter, 10, 50);
        assert!(low_limit < high_limit / 2, "{low_limit} for 10 at once");
    }

    #[test]
    fn the_limit_stays_within_its_bounds() {
        let mut limiter = adaptive_limiter(LimitAlgorithm::Aimd);
        for _ in 0..1000 {
            limiter.enter();
            limiter.leave(Span::ZERO, false);
        }
        assert_eq!(limiter.limit(), 1);
        limiter.configure(AdaptiveSettings { max: 5, ..AdaptiveSettings::default() });
        assert_eq!(run_saturated_rounds(&mut limiter, 1000, 100), 5);
    }
}
