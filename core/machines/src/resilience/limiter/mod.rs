//! Rate and concurrency limiters.

mod adaptive;
mod throttle;
mod token_bucket;
mod window;

pub use adaptive::{AdaptiveLimit, AdaptiveSettings, LimitAlgorithm};
pub use throttle::{AdaptiveThrottle, ThrottleSettings};
pub use token_bucket::{TokenBucket, TokenBucketSettings};
pub use window::{WindowAlgorithm, WindowLimiter, WindowSettings};

use netsplit_base::time::{Instant, Span};

/// A rate limiter's decision.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Grant {
    /// The call may proceed immediately.
    Now,
    /// The call may proceed after this delay. Its token is reserved.
    After(Span),
    /// The call is rejected. The duration is a retry-after hint.
    Denied(Span),
}

/// The algorithm and settings of a [`RateLimiter`].
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum RateSettings {
    /// A token bucket.
    Bucket(TokenBucketSettings),
    /// A fixed or sliding window.
    Window(WindowSettings),
}

/// A rate limiter: either a token bucket or a window limiter. The table compares both with the adaptive limiters.
///
/// | limiter | guarantee | a burst | state |
/// |---|---|---|---|
/// | [`TokenBucket`] | at most `burst + rate t` calls in any time `t` | passes, or queues | one instant |
/// | [`WindowLimiter`] | a maximum number of calls in a window | passes, doubled at a fixed window's boundary | a counter, or a log of calls |
/// | [`AdaptiveLimit`] | as much concurrency as keeps latency low | moves the limit | two numbers |
/// | [`AdaptiveThrottle`] | slightly more calls than the callee accepts | is rejected probabilistically | two sums |
///
/// Use a limiter in front of anything that must not be overloaded, and an adaptive one when its capacity is unknown. The cost is calls that
/// are rejected while capacity was available.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum RateLimiter {
    /// A token bucket.
    Bucket(TokenBucket),
    /// A fixed or sliding window.
    Window(WindowLimiter),
}

impl RateLimiter {
    /// Creates a limiter with its full quota available.
    pub fn new(settings: RateSettings) -> Self {
        match settings {
            RateSettings::Bucket(settings) => Self::Bucket(TokenBucket::new(settings)),
            RateSettings::Window(settings) => Self::Window(WindowLimiter::new(settings)),
        }
    }

    /// Replaces the settings. Changing the algorithm resets the state.
    pub fn configure(&mut self, settings: RateSettings) {
        match (self, settings) {
            (Self::Bucket(bucket), RateSettings::Bucket(settings)) => bucket.configure(settings),
            (Self::Window(window), RateSettings::Window(settings)) => window.configure(settings),
            (limiter, settings) => *limiter = Self::new(settings),
        }
    }

    /// Requests admission for a call that can wait up to `max_wait`. Only a token bucket delays calls.
    pub fn take(&mut self, now: Instant, max_wait: Span) -> Grant {
        match self {
            Self::Bucket(bucket) => bucket.take(now, max_wait),
            Self::Window(window) => window.take(now),
        }
    }
}
