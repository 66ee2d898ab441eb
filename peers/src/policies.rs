//! Rate limiters as a service uses them: each call reads the clock and takes a token.

use std::num::NonZeroU32;
use std::time::Instant as Now;

use governor::clock::MonotonicClock;
use governor::{Quota, RateLimiter};
use netsplit_machines::resilience::{Grant, TokenBucket, TokenBucketSettings};
use netsplit_base::time::{Instant, Span};

/// A rate so high that no call is rejected, so every call takes the same code path.
const RATE: u32 = 1_000_000_000;

/// Tokens that the limiters hold.
const BURST: u32 = 1_000_000_000;

/// The system clock in the form that Netsplit's state machines take: nanoseconds since the start.
pub(crate) struct Clock(Now);

impl Clock {
    pub(crate) fn new() -> Self {
        Self(Now::now())
    }

    pub(crate) fn now(&self) -> Instant {
        Instant(self.0.elapsed().as_nanos() as u64)
    }
}

/// Requests `calls` tokens from Netsplit's token bucket, and returns the number granted.
pub(crate) fn netsplit_limiter(clock: &Clock, calls: u32) -> u32 {
    let mut bucket = TokenBucket::new(TokenBucketSettings {
        interval: Span(1_000_000_000 / u64::from(RATE)),
        burst: BURST,
        wait: Span::ZERO,
    });
    (0..calls).map(|_| u32::from(bucket.take(clock.now(), Span::ZERO) == Grant::Now)).sum()
}

/// Requests `calls` tokens from a `governor` limiter, and returns the number granted.
pub(crate) fn governor(calls: u32) -> u32 {
    let number = |number| NonZeroU32::new(number).unwrap_or(NonZeroU32::MIN);
    let quota = Quota::per_second(number(RATE)).allow_burst(number(BURST));
    let limiter = RateLimiter::direct_with_clock(quota, MonotonicClock);
    (0..calls).map(|_| u32::from(limiter.check().is_ok())).sum()
}
