//! Parameters of a bulkhead.

use netsplit_base::params::{choices, declare};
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
        /// Maximum number of concurrent requests to each instance of the callee, in instance order, like `maxconn` in HAProxy and
        /// `max_conns` in nginx. The last entry also applies to all further instances, and 0 means unlimited. Load balancing skips an
        /// instance that is at its limit. `permits` still limits the total.
        instance_permits: Vec<u32> = Vec::new(), @fixed;
        /// Queues a request at the instance that load balancing picks, even if other instances are below their `instance_permits`, as
        /// HAProxy does with hashing. Each instance then has a queue of size `queue`.
        sticky: bool = false, @fixed;
        /// Whether a permit of the bulkhead covers one attempt, or a whole call with its retries and hedges.
        counts: PermitHolder = PermitHolder::Attempts, @fixed;
    }
}

choices! {
    /// The unit that a bulkhead admits and counts.
    pub enum PermitHolder {
        /// The bulkhead is inside the retry loop: each attempt needs a permit, and a call has none during its backoff.
        Attempts = "attempts",
        /// The bulkhead is outside the retry loop: a call keeps one permit until it ends, also during its backoff.
        Calls = "calls",
    }
}

impl Bulkhead {
    /// True if the bulkhead treats the callee's instances separately.
    pub fn is_per_instance(&self) -> bool {
        self.sticky || self.instance_permits.iter().any(|limit| *limit > 0)
    }

    /// True if the bulkhead wraps the retries.
    pub fn counts_calls(&self) -> bool {
        self.counts == PermitHolder::Calls
    }
}
