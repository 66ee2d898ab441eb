//! Limits of calls, for callers and for limiters.

use netsplit_base::params::{Rate, declare, tagged};
use netsplit_base::time::Span;

tagged! {
    /// How it is decided which calls pass.
    pub enum Limit by "by" {
        /// At a rate, and a burst of them after a quiet time.
        TokenBucket(TokenBucket) = "token-bucket",
        /// Evenly, one after the other; what comes too early waits in a queue.
        LeakyBucket(LeakyBucket) = "leaky-bucket",
        /// So many in each window, counted from zero.
        FixedWindow(Window) = "fixed-window",
        /// So many in any window, counted one by one.
        SlidingLog(Window) = "sliding-log",
        /// So many in any window, about: counted by this window and a part of the last.
        SlidingWindow(Window) = "sliding-window",
        /// As many at once as are answered in time: one more for each that is, a tenth less for each that is not.
        Aimd(Adaptive) = "aimd",
        /// As many at once as take no longer than usual.
        Gradient(Adaptive) = "gradient",
        /// Refused by chance while the callee refuses many.
        Throttle(Throttle) = "throttle",
    }
}

declare! {
    /// At a rate, and a burst of them after a quiet time.
    pub struct TokenBucket {
        /// Calls a second.
        rate: Rate = Rate(100.0), in 0.001..=1e6;
        /// Calls that may pass at once after a quiet time.
        burst: u32 = 10, in 1.0..=1_000_000.0;
        /// Time that a call may wait for its turn; it is refused at once if that would take longer.
        wait: Span = Span::ZERO, in 0.0..=3600.0;
    }
}

declare! {
    /// Evenly, one after the other; what comes too early waits in a queue.
    pub struct LeakyBucket {
        /// Calls a second.
        rate: Rate = Rate(100.0), in 0.001..=1e6;
        /// Calls that may wait; more are refused.
        queue: u32 = 100, in 0.0..=1_000_000.0;
    }
}

declare! {
    /// So many in a window.
    pub struct Window {
        /// Calls in a window.
        limit: u32 = 100, in 1.0..=10_000_000.0;
        /// Length of the window.
        window: Span = Span::from_millis(1_000), in 0.001..=86400.0;
    }
}

declare! {
    /// As many at once as the callee can take.
    pub struct Adaptive {
        /// Calls at once at first.
        initial: u32 = 20, in 1.0..=100_000.0;
        /// The least limit.
        min: u32 = 1, in 1.0..=100_000.0;
        /// The greatest limit.
        max: u32 = 200, in 1.0..=100_000.0;
        /// A call that takes longer is as bad as one that fails.
        slow: Span = Span::from_millis(5_000), in 0.000_01..=3600.0;
    }
}

declare! {
    /// Refused by chance while the callee refuses many.
    pub struct Throttle {
        /// Calls for each one that is accepted, before any is refused.
        multiplier: f64 = 2.0, in 1.0..=100.0;
        /// Time for which calls and their answers count.
        window: Span = Span::from_millis(120_000), in 0.1..=3600.0;
    }
}
