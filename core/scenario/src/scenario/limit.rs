//! Rate and concurrency limits, for callers and rate limit services.

use netsplit_base::params::{Rate, declare, tagged};
use netsplit_base::time::Span;

use super::phrase::Phrase;

tagged! {
    /// The algorithm that limits the request rate or concurrency.
    pub enum Limit by "by" {
        /// Token bucket: admits requests at a steady rate and allows a burst after an idle period.
        TokenBucket(TokenBucket) = "token-bucket",
        /// Leaky bucket: releases requests at even intervals and queues requests that arrive early.
        LeakyBucket(LeakyBucket) = "leaky-bucket",
        /// Fixed window: admits a set number of requests in each time window, and resets the count when the next window begins.
        FixedWindow(Window) = "fixed-window",
        /// Sliding log: records the time of every request, and admits at most a set number in any time window.
        SlidingLog(Window) = "sliding-log",
        /// Sliding window counter: estimates the recent request count as the current window's count plus a weighted share of the previous window's count.
        SlidingWindow(Window) = "sliding-window",
        /// Adaptive concurrency limit with additive increase and multiplicative decrease (AIMD). The AIMD limit rises by 1 after a
        /// fast response and falls by 10% after a slow or failed call.
        Aimd(Adaptive) = "aimd",
        /// Gradient-based adaptive concurrency limit: the limit falls when recent latency rises above its long-term average.
        Gradient(Adaptive) = "gradient",
        /// Client-side adaptive throttling: the more requests the callee rejects, the more requests the caller drops without sending them.
        Throttle(Throttle) = "throttle",
    }
}

declare! {
    /// A token bucket: a steady rate with bursts.
    pub struct TokenBucket {
        /// Rate at which the token bucket refills, in requests per second.
        rate: Rate = Rate(100.0), in 0.001..=1e6;
        /// Token bucket size: the largest burst of requests that is admitted after an idle period.
        burst: u32 = 10, in 1.0..=1_000_000.0;
        /// Maximum time that a request waits for a token from the rate limiter. The rate limiter immediately rejects a request that
        /// would have to wait longer than `wait`.
        wait: Span = Span::ZERO, in 0.0..=3600.0;
        /// Applies the rate limit to each user separately, like a limit per client address in nginx. In an open-loop workload without
        /// `users`, every request comes from a new user and is never limited.
        per_user: bool = false, @fixed;
    }
}

declare! {
    /// A leaky bucket: evenly spaced requests with a queue.
    pub struct LeakyBucket {
        /// Rate at which the leaky bucket releases requests, per second.
        rate: Rate = Rate(100.0), in 0.001..=1e6;
        /// Maximum number of requests that can wait in the leaky bucket. A full leaky bucket rejects new requests.
        queue: u32 = 100, in 0.0..=1_000_000.0;
    }
}

declare! {
    /// A request limit per time window.
    pub struct Window {
        /// Maximum number of requests that the rate limiter admits per time window.
        limit: u32 = 100, in 1.0..=10_000_000.0;
        /// Length of the rate limiter's time window.
        window: Span = Span::from_millis(1_000), in 0.001..=86400.0;
    }
}

declare! {
    /// A concurrency limit that adapts to the callee's capacity.
    pub struct Adaptive {
        /// Initial concurrency limit.
        initial: u32 = 20, in 1.0..=100_000.0;
        /// Minimum concurrency limit.
        min: u32 = 1, in 1.0..=100_000.0;
        /// Maximum concurrency limit.
        max: u32 = 200, in 1.0..=100_000.0;
        /// Latency threshold: the adaptive concurrency limiter treats a call that takes longer than this as a failure.
        slow: Span = Span::from_millis(5_000), in 0.000_01..=3600.0;
    }
}

declare! {
    /// Client-side adaptive throttling.
    pub struct Throttle {
        /// The caller starts to drop requests locally when its total request count exceeds this multiplier times the number that the callee accepted.
        multiplier: f64 = 2.0, in 1.0..=100.0;
        /// Time window over which adaptive throttling counts total and accepted requests.
        window: Span = Span::from_millis(120_000), in 0.1..=3600.0;
    }
}

impl Limit {
    /// True if the limit applies to each user separately.
    pub(crate) fn is_per_user(&self) -> bool {
        matches!(self, Self::TokenBucket(TokenBucket { per_user: true, .. }))
    }

    /// The limit in the architecture diagram.
    pub(crate) fn phrase(&self) -> Phrase {
        let rate = match self {
            Self::TokenBucket(TokenBucket { rate, .. })
            | Self::LeakyBucket(LeakyBucket { rate, .. }) => rate.0,
            Self::FixedWindow(window) | Self::SlidingLog(window) | Self::SlidingWindow(window) => {
                f64::from(window.limit) / window.window.as_secs()
            }
            Self::Aimd(_) | Self::Gradient(_) => return Phrase::new("adaptive limit"),
            Self::Throttle(_) => return Phrase::new("throttling"),
        };
        Phrase::number("limit ", rate, 4, "/s")
    }
}
