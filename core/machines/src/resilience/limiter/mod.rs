//! Rate and concurrency limiters.
//!
//! | limiter | guarantee | a burst | state |
//! |---|---|---|---|
//! | [`TokenBucket`] | at most `burst + rate t` calls in any time `t` | passes, or queues | one instant |
//! | [`WindowLimiter`] | a maximum number of calls in a window | passes, doubled at a fixed window's boundary | a counter, or a log of calls |
//! | [`AdaptiveLimit`] | as much concurrency as keeps latency low | moves the limit | two numbers |
//! | [`AdaptiveThrottle`] | slightly more calls than the callee accepts | is rejected probabilistically | two sums |
//!
//! Use a limiter in front of anything that must not be overloaded, and an adaptive one when its capacity is unknown. The cost is calls that
//! are rejected while capacity was available.

mod adaptive;
mod throttle;
mod token_bucket;
mod window;

pub use adaptive::{AdaptiveLimit, AdaptiveSettings, Search};
pub use throttle::{AdaptiveThrottle, ThrottleSettings};
pub use token_bucket::{TokenBucket, TokenBucketSettings};
pub use window::{Counting, WindowLimiter, WindowSettings};

use netsplit_base::time::{Instant, Span};

/// Answer of a limiter to a call.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Grant {
    /// It may pass.
    Now,
    /// It may pass after this time; its place is taken.
    After(Span),
    /// It may not. A call after this time would pass, if there was no other before.
    Denied(Span),
}

/// Settings of a limiter that needs to know nothing but the time.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum RateSettings {
    /// At a rate.
    Bucket(TokenBucketSettings),
    /// So many in a window.
    Window(WindowSettings),
}

/// A limiter that needs to know nothing but the time.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum RateLimiter {
    /// At a rate.
    Bucket(TokenBucket),
    /// So many in a window.
    Window(WindowLimiter),
}

impl RateLimiter {
    /// A limiter that nobody has passed.
    pub fn new(settings: RateSettings) -> Self {
        match settings {
            RateSettings::Bucket(settings) => Self::Bucket(TokenBucket::new(settings)),
            RateSettings::Window(settings) => Self::Window(WindowLimiter::new(settings)),
        }
    }

    /// Changes the settings; a limiter of another sort begins anew.
    pub fn configure(&mut self, settings: RateSettings) {
        match (self, settings) {
            (Self::Bucket(own), RateSettings::Bucket(settings)) => own.configure(settings),
            (Self::Window(own), RateSettings::Window(settings)) => own.configure(settings),
            (own, settings) => *own = Self::new(settings),
        }
    }

    /// A call asks to pass, and would wait as long as its patience lasts.
    pub fn take(&mut self, now: Instant, patience: Span) -> Grant {
        match self {
            Self::Bucket(own) => own.take(now, patience),
            Self::Window(own) => own.take(now),
        }
    }
}
