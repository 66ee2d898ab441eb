//! The phi accrual failure detector.

use std::collections::VecDeque;

use netsplit_base::random::normal_quantile;
use netsplit_base::time::{Instant, Span};

use super::TimeoutPolicy;

/// Settings of the [`PhiAccrual`] failure detector.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct PhiSettings {
    /// The phi value at which a member is suspected, in thousandths.
    pub threshold: u32,
    /// Number of heartbeat intervals in the sampling window.
    pub window: u32,
    /// Minimum standard deviation, so that very regular heartbeats do not turn a tiny delay into a suspicion.
    pub least_deviation: Span,
    /// The initial estimate of the heartbeat interval. The window starts with two samples, 25% above and below it.
    pub expected: Span,
}

/// The phi accrual failure detector, which suspects a member when its silence is improbable given past heartbeat intervals.
///
/// ```text
/// phi(t) = -log10(chance that a heartbeat still comes after a silence of t)
///
/// heard   |  |   | |   |                phi:  1     3        8
///         pauses: mean 1 s, sd 0.2 s    at  1.26  1.62     2.12 s
/// ```
///
/// If heartbeat intervals are normally distributed, a threshold of 1 gives a false positive once in 10, and 3 once in 1000. Use it when
/// network jitter is not known in advance: it detects quickly on a stable network, and waits longer on an unstable one. It keeps a history
/// per member. The first long pause still causes a false positive, and then slows detection until it leaves the window.
///
/// Source: Hayashibara, Defago, Yared and Katayama 2004, "The phi accrual failure detector", sections 3 and 4.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct PhiAccrual {
    settings: PhiSettings,
    last_heartbeat: Instant,
    /// Recent intervals in microseconds. The sums below are integers, so they do not drift.
    intervals: VecDeque<u64>,
    interval_sum: u64,
    sum_of_squares: u128,
}

impl PhiAccrual {
    /// Starts monitoring a member, as if a heartbeat had arrived at `now`.
    pub fn new(settings: PhiSettings, now: Instant) -> Self {
        let mut detector = Self {
            settings,
            last_heartbeat: now,
            intervals: VecDeque::new(),
            interval_sum: 0,
            sum_of_squares: 0,
        };
        let expected = settings.expected.0 / 1000;
        detector.record_interval(expected - expected / 4);
        detector.record_interval(expected + expected / 4);
        detector
    }

    /// The time without a heartbeat after which phi reaches the threshold.
    fn suspicion_timeout(&self) -> Span {
        let count = self.intervals.len() as f64;
        let mean = self.interval_sum as f64 / count;
        // Rounding can make the variance slightly negative.
        let variance = (self.sum_of_squares as f64 / count - mean * mean).max(0.0);
        let min_deviation = self.settings.least_deviation.0 as f64 / 1e3;
        let deviation = variance.sqrt().max(min_deviation);
        let tail_probability = libm::exp10(-f64::from(self.settings.threshold) / 1e3);
        let timeout_micros = mean - deviation * normal_quantile(tail_probability);
        Span((timeout_micros.max(0.0) * 1e3) as u64)
    }

    fn record_interval(&mut self, interval_micros: u64) {
        self.intervals.push_back(interval_micros);
        self.interval_sum += interval_micros;
        self.sum_of_squares += u128::from(interval_micros) * u128::from(interval_micros);
        while self.intervals.len() > self.settings.window.max(1) as usize {
            let Some(oldest) = self.intervals.pop_front() else {
                return;
            };
            self.interval_sum -= oldest;
            self.sum_of_squares -= u128::from(oldest) * u128::from(oldest);
        }
    }
}

impl TimeoutPolicy for PhiAccrual {
    type Settings = PhiSettings;

    fn begin(settings: PhiSettings, now: Instant) -> Self {
        Self::new(settings, now)
    }

    fn configure(&mut self, settings: PhiSettings) {
        self.settings = settings;
    }

    fn heard(&mut self, now: Instant) {
        self.record_interval((now - self.last_heartbeat).0 / 1000);
        self.last_heartbeat = now;
    }

    fn suspects_at(&self) -> Instant {
        self.last_heartbeat + self.suspicion_timeout()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const HEARTBEAT_INTERVAL: Span = Span::from_millis(1000);

    /// The timeout after heartbeats at intervals of 1 s ± 200 ms.
    fn timeout_after_heartbeats(threshold: u32, min_deviation_ms: u64) -> f64 {
        let settings = PhiSettings {
            threshold,
            window: 100,
            least_deviation: Span::from_millis(min_deviation_ms),
            expected: HEARTBEAT_INTERVAL,
        };
        let mut detector = PhiAccrual::new(settings, Instant::ZERO);
        let mut now = Instant::ZERO;
        for index in 0..1000_u64 {
            now += Span::from_millis(if index % 2 == 0 { 800 } else { 1200 });
            detector.heard(now);
        }
        (detector.suspects_at() - now).as_millis()
    }

    /// The expected values use the normal quantiles of 1.2816, 3.0902 and 5.6120 standard deviations.
    #[test]
    fn the_timeout_matches_the_normal_quantile_of_phi() {
        for (phi, millis) in [(1, 1256.3), (3, 1618.0), (8, 2122.4)] {
            let actual = timeout_after_heartbeats(phi * 1000, 0);
            assert!((actual - millis).abs() < 0.1, "{phi}: {actual}");
        }
        assert!((timeout_after_heartbeats(3000, 400) - 2236.1).abs() < 0.1);
    }

    #[test]
    fn a_long_pause_raises_the_timeout_until_it_leaves_the_window() {
        let settings = PhiSettings {
            threshold: 8000,
            window: 10,
            least_deviation: Span::from_millis(100),
            expected: HEARTBEAT_INTERVAL,
        };
        let mut detector = PhiAccrual::new(settings, Instant::ZERO);
        let mut now = Instant::ZERO;
        let mut timeout_after = |pause: u64| {
            now += Span::from_millis(pause);
            detector.heard(now);
            (detector.suspects_at() - now).as_millis()
        };
        let steady_timeout = (0..10).map(|_| timeout_after(1000)).last().unwrap();
        assert!((steady_timeout - 1561.2).abs() < 0.1, "{steady_timeout}");
        assert!(timeout_after(5000) > 5000.0);
        assert_eq!((0..10).map(|_| timeout_after(1000)).last(), Some(steady_timeout));
    }
}
