//! Client-side adaptive throttling.

use netsplit_base::random::Draw;
use netsplit_base::time::{Instant, Span};

use crate::resilience::recent::TimeWindowSum;

/// Number of buckets in the window.
const WINDOW_BUCKETS: u64 = 100;

/// Settings of adaptive throttling.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct ThrottleSettings {
    /// The ratio of attempted to accepted requests above which throttling starts, in thousandths (`K` in Google's SRE book). Default: 2000.
    pub multiplier: u32,
    /// Length of the sliding window. Default: 2 minutes.
    pub window: Span,
}

impl Default for ThrottleSettings {
    fn default() -> Self {
        Self { multiplier: 2000, window: Span::from_millis(120_000) }
    }
}

/// Client-side adaptive throttling, which randomly drops requests while the callee rejects many of them.
///
/// ```text
///                          requests - K accepts
/// chance to refuse = max(0, -------------------- )     of the last two minutes
///                              requests + 1
/// ```
///
/// Use it in clients of a service that may be overloaded, since even rejecting a request costs the service work. With `K = 2`, the service
/// receives about twice what it accepts at most. A larger `K` wastes more requests, but detects recovery sooner. It needs no configured
/// capacity and no coordination.
///
/// Source: Beyer et al. 2016, "Site Reliability Engineering", chapter 21, "Client-side throttling".
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct AdaptiveThrottle {
    settings: ThrottleSettings,
    requests: TimeWindowSum<i64>,
    accepts: TimeWindowSum<i64>,
}

impl AdaptiveThrottle {
    /// Creates a throttle with no history, which admits the first request.
    pub fn new(settings: ThrottleSettings) -> Self {
        Self {
            settings,
            requests: TimeWindowSum::new(settings.window, WINDOW_BUCKETS),
            accepts: TimeWindowSum::new(settings.window, WINDOW_BUCKETS),
        }
    }

    /// Replaces the settings. Changing the window resets the counts.
    pub fn configure(&mut self, settings: ThrottleSettings) {
        if settings.window != self.settings.window {
            *self = Self::new(settings);
        }
        self.settings = settings;
    }

    /// Counts a request, and returns true if it may be sent.
    pub fn ask(&mut self, now: Instant, draw: Draw) -> bool {
        let is_rejected = draw.chance(self.chance_to_refuse(now));
        self.requests.add(now, 1);
        !is_rejected
    }

    /// Records that the callee accepted a request, regardless of its result.
    pub fn accepted(&mut self, now: Instant) {
        self.accepts.add(now, 1);
    }

    /// The current probability, from 0 to 1, that the throttle rejects a request locally.
    pub fn chance_to_refuse(&mut self, now: Instant) -> f64 {
        let requests = self.requests.total(now) as f64;
        let accepts = self.accepts.total(now) as f64;
        let multiplier = f64::from(self.settings.multiplier) / 1000.0;
        ((requests - multiplier * accepts) / (requests + 1.0)).max(0.0)
    }
}

#[cfg(test)]
mod tests {
    use netsplit_base::random::{DrawKey, Entity, Purpose, Rng, Seed};

    use super::*;

    fn at(millis: u64) -> Instant {
        Instant(millis * 1_000_000)
    }

    /// The steady-state rate of sent requests, when 1000 requests per second are offered and the callee accepts `capacity` per second.
    fn send_rate(multiplier: u32, capacity: u64) -> f64 {
        let rng = Rng::new(Seed(1));
        let mut throttle = AdaptiveThrottle::new(ThrottleSettings {
            multiplier,
            window: Span::from_millis(10_000),
        });
        let mut sent_count = 0;
        let mut accepted_count = 0;
        for millis in 0..100_000 {
            let key = DrawKey::ordinal(millis);
            let draw = rng.draw(Entity::named("caller"), Purpose::Error, key);
            if !throttle.ask(at(millis), draw) {
                continue;
            }
            sent_count += u32::from(millis >= 50_000);
            if accepted_count * 1000 <= millis * capacity {
                accepted_count += 1;
                throttle.accepted(at(millis));
            }
        }
        f64::from(sent_count) / 50.0
    }

    #[test]
    fn a_callee_receives_k_times_the_requests_that_it_accepts() {
        // At equilibrium, sent = requests * (1 - rejection probability) = K * accepts.
        for (multiplier, expected) in [(2000, 200.0), (1100, 110.0), (4000, 400.0)] {
            let rate = send_rate(multiplier, 100);
            assert!((rate / expected - 1.0).abs() < 0.05, "{multiplier}: {rate} a second");
        }
    }

    #[test]
    fn nothing_is_refused_while_half_is_accepted() {
        assert_eq!(send_rate(2000, 500), 1000.0);
    }

    #[test]
    fn the_rejection_probability_matches_the_published_formula() {
        let mut throttle = AdaptiveThrottle::new(ThrottleSettings::default());
        let rng = Rng::new(Seed(1));
        for key in 0..100 {
            let draw = rng.draw(Entity::named("caller"), Purpose::Error, DrawKey::ordinal(key));
            throttle.ask(at(0), draw);
        }
        assert_eq!(throttle.chance_to_refuse(at(0)), 100.0 / 101.0);
        for _ in 0..30 {
            throttle.accepted(at(0));
        }
        assert_eq!(throttle.chance_to_refuse(at(0)), 40.0 / 101.0);
        assert_eq!(throttle.chance_to_refuse(at(121_000)), 0.0);
    }
}
