//! Limits of calls, for callers and for limiters.

use netsplit_base::params::{Rate, declare, tagged};
use netsplit_base::time::Span;

tagged! {
    /// The algorithm that limits the request rate or concurrency.
    pub enum Limit by "by" {
        /// Token bucket: admits requests at a steady rate and allows a burst after an idle period.
        TokenBucket(TokenBucket) = "token-bucket",
        /// Leaky bucket: releases requests at even intervals and queues requests that arrive early.
        LeakyBucket(LeakyBucket) = "leaky-bucket",
        /// Fixed window: admits a set number of requests per window, then resets the count.
        FixedWindow(Window) = "fixed-window",
        /// Sliding log: keeps an exact count of recent requests, and admits up to a set number in
        /// any time window.
        SlidingLog(Window) = "sliding-log",
        /// Sliding window counter: estimates the request count from the current window and part of
        /// the previous window.
        SlidingWindow(Window) = "sliding-window",
        /// Adaptive concurrency limit (AIMD): the limit rises by one after a timely response, and falls by 10% after a slow or failed call.
        Aimd(Adaptive) = "aimd",
        /// Adaptive concurrency limit that falls when latency rises above its usual level.
        Gradient(Adaptive) = "gradient",
        /// Client-side adaptive throttling: while the callee is rejecting many requests, the caller
        /// randomly rejects some before sending them.
        Throttle(Throttle) = "throttle",
    }
}

declare! {
    /// A token bucket: a steady rate with bursts.
    pub struct TokenBucket {
        /// Refill rate, in requests per second.
        rate: Rate = Rate(100.0), in 0.001..=1e6;
        /// Bucket size: the largest burst after an idle period.
        burst: u32 = 10, in 1.0..=1_000_000.0;
        /// Maximum wait for a token. A request that would wait longer is rejected immediately.
        wait: Span = Span::ZERO, in 0.0..=3600.0;
    }
}

declare! {
    /// A leaky bucket: evenly spaced requests with a queue.
    pub struct LeakyBucket {
        /// Drain rate, in requests per second.
        rate: Rate = Rate(100.0), in 0.001..=1e6;
        /// Maximum number of waiting requests. Further requests are rejected.
        queue: u32 = 100, in 0.0..=1_000_000.0;
    }
}

declare! {
    /// A request limit per time window.
    pub struct Window {
        /// Maximum number of requests per window.
        limit: u32 = 100, in 1.0..=10_000_000.0;
        /// Length of the window.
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
        /// Latency threshold: a call that takes longer than this counts as a failure.
        slow: Span = Span::from_millis(5_000), in 0.000_01..=3600.0;
    }
}

declare! {
    /// Client-side adaptive throttling.
    pub struct Throttle {
        /// Throttling starts when the caller's request count exceeds this multiple of the number of
        /// requests that the callee accepted.
        multiplier: f64 = 2.0, in 1.0..=100.0;
        /// Time window over which requests and responses are counted.
        window: Span = Span::from_millis(120_000), in 0.1..=3600.0;
    }
}
