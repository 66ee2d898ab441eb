//! Parameters of a bulkhead.

use netsplit_base::params::declare;
use netsplit_base::time::Span;

declare! {
    /// A bulkhead limits the concurrent attempts of each calling replica, so that a slow dependency cannot occupy all of the caller's
    /// threads.
    pub struct Bulkhead {
        /// Maximum number of attempts in flight.
        permits: u32 = 10, in 1.0..=100_000.0;
        /// Maximum number of attempts that wait for a permit. If set to 0, a full bulkhead rejects
        /// attempts immediately.
        queue: u32 = 0, in 0.0..=1_000_000.0;
        /// Maximum time that an attempt waits for a permit.
        wait: Span = Span::from_millis(1_000), in 0.000_01..=3600.0;
    }
}
