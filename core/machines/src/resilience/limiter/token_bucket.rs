//! The token bucket.

use netsplit_base::time::{Instant, Span};

use super::Grant;

/// Settings of a token bucket.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct TokenBucketSettings {
    /// The refill interval per token: the inverse of the rate.
    pub interval: Span,
    /// The bucket's capacity, in tokens.
    pub burst: u32,
    /// Longest time that a call waits for its token.
    pub wait: Span,
}

/// A token bucket rate limiter, which admits calls at a steady rate and allows a burst after an idle period.
///
/// ```text
/// one token each 1/rate --> [ o o o _ _ ]  holds `burst` tokens, the excess is discarded
///                                |
/// call ------ takes a token -----+--> passes;  none there: waits for the next one, or is refused
/// ```
///
/// At most `burst + rate t` calls pass in any period `t`. With a burst of one and waiting enabled, it is a leaky bucket that smooths bursts
/// into an even rate. It may reject calls even though the callee has spare capacity.
///
/// The only state is the time at which the bucket is full again, and each call advances that time by one interval.
///
/// Sources: Turner 1986, "New Directions in Communications"; ITU-T I.371, annex A, which shows that both buckets are equivalent (the
/// generic cell rate algorithm).
#[doc(alias = "GCRA")]
#[doc(alias = "LeakyBucket")]
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct TokenBucket {
    settings: TokenBucketSettings,
    /// When the bucket will be full if no more tokens are taken.
    full_at: Instant,
}

impl TokenBucket {
    /// Creates a token bucket that starts full, with `burst` tokens.
    pub fn new(settings: TokenBucketSettings) -> Self {
        let full_at = Instant::ZERO;
        Self { settings, full_at }
    }

    /// Replaces the settings, keeping the accumulated state.
    pub fn configure(&mut self, settings: TokenBucketSettings) {
        self.settings = settings;
    }

    /// Requests a token for a call that can wait up to `max_wait`, capped by [`TokenBucketSettings::wait`].
    pub fn take(&mut self, now: Instant, max_wait: Span) -> Grant {
        let TokenBucketSettings { interval, burst, wait } = self.settings;
        let full_at = self.full_at.max(now);
        // A token is available while the bucket is at most `burst - 1` tokens short of full.
        let burst_tolerance = interval * u64::from(burst.saturating_sub(1));
        let token_delay = (full_at - now) - burst_tolerance;
        if token_delay > wait.min(max_wait) {
            return Grant::Denied(token_delay);
        }
        self.full_at = full_at + interval;
        if token_delay == Span::ZERO { Grant::Now } else { Grant::After(token_delay) }
    }
}

#[cfg(test)]
mod tests {
    use netsplit_base::random::{self, DrawKey, Entity, Purpose, Rng, Seed};

    use super::super::{RateLimiter, RateSettings};
    use super::*;

    const UNLIMITED_WAIT: Span = Span(u64::MAX);

    fn at(millis: u64) -> Instant {
        Instant(millis * 1_000_000)
    }

    fn bucket(per_second: u64, burst: u32, max_wait_ms: u64) -> TokenBucket {
        TokenBucket::new(TokenBucketSettings {
            interval: Span(1_000_000_000 / per_second),
            burst,
            wait: Span::from_millis(max_wait_ms),
        })
    }

    #[test]
    fn a_new_rate_applies_from_the_next_token() {
        let mut limiter = RateLimiter::Bucket(bucket(10, 1, 0));
        let admits = |limiter: &mut RateLimiter, millis| {
            limiter.take(at(millis), UNLIMITED_WAIT) == Grant::Now
        };
        assert!(admits(&mut limiter, 0) && !admits(&mut limiter, 10));
        limiter.configure(RateSettings::Bucket(bucket(100, 1, 0).settings));
        assert!(admits(&mut limiter, 100) && admits(&mut limiter, 110));
    }

    #[test]
    fn a_burst_is_admitted_and_then_the_refill_rate_applies() {
        let mut limiter = bucket(10, 3, 0);
        let mut admits = |millis| limiter.take(at(millis), UNLIMITED_WAIT) == Grant::Now;
        let decisions = [0, 0, 0, 0, 99, 100, 100, 199, 200].map(&mut admits);
        assert_eq!(decisions, [true, true, true, false, false, true, false, false, true]);
        // An idle bucket refills to its capacity and no further.
        let burst = [5000; 5].map(admits);
        assert_eq!(burst, [true, true, true, false, false]);
    }

    #[test]
    fn waiting_requests_are_admitted_at_even_intervals() {
        let mut limiter = bucket(10, 1, 250);
        let grants = [0; 5].map(|millis| limiter.take(at(millis), UNLIMITED_WAIT));
        let grant_after = |millis| Grant::After(Span::from_millis(millis));
        let denied = Grant::Denied(Span::from_millis(300));
        assert_eq!(grants, [Grant::Now, grant_after(100), grant_after(200), denied, denied]);
        // A denied request reserves no token.
        assert_eq!(limiter.take(at(0), Span::from_millis(50)), denied);
        assert_eq!(limiter.take(at(100), UNLIMITED_WAIT), grant_after(200));
    }

    /// The expected admission ratios come from an independent simulation of Poisson arrivals, with a steady refill rate of 1.
    #[test]
    fn the_admission_ratio_matches_an_independent_simulation() {
        for (arrival_rate, burst, expected) in
            [(1.0, 1, 0.5), (1.0, 5, 0.8970), (1.0, 10, 0.9492), (0.9, 10, 0.9830), (2.0, 10, 0.5)]
        {
            let rng = Rng::new(Seed(u64::from(burst)));
            let mut limiter = bucket(1, burst, 0);
            let mut now = 0.0;
            let mut admitted = 0;
            for key in 0..200_000 {
                let draw =
                    rng.draw(Entity::named("calls"), Purpose::Arrival, DrawKey::ordinal(key));
                now -= random::ln(draw.uniform()) / arrival_rate;
                admitted +=
                    u32::from(limiter.take(Instant::from_secs(now), UNLIMITED_WAIT) == Grant::Now);
            }
            let admitted_ratio = f64::from(admitted) / 200_000.0;
            assert!(
                (admitted_ratio - expected).abs() < 0.006,
                "{arrival_rate}, {burst}: {admitted_ratio}"
            );
        }
    }
}
