//! Parameters of a bulkhead.

use netsplit_base::params::declare;
use netsplit_base::time::Span;

declare! {
    /// A bulkhead limits the concurrent attempts of each calling replica, so that a slow dependency cannot occupy all of the caller's
    /// threads.
    pub struct Bulkhead {
        /// Maximum number of concurrent requests that the bulkhead lets through to the callee.
        permits: u32 = 10, in 1.0..=100_000.0;
        /// Maximum number of requests that can wait for a free slot in the bulkhead. With a queue size of 0, a full bulkhead rejects
        /// requests immediately.
        queue: u32 = 0, in 0.0..=1_000_000.0;
        /// Maximum time that a request waits for a free slot in the bulkhead.
        wait: Span = Span::from_millis(1_000), in 0.000_01..=3600.0;
    }
}
