//! Connections that a node accepts.

use netsplit_base::luck::Distribution;
use netsplit_base::params::declare;
use netsplit_base::time::Span;

declare! {
    /// Limits the connections that callers with pools hold to one process, and says what opening one costs it.
    pub struct Accepts {
        /// The most connections at once, used or not (`max_connections`). Others are refused.
        most: u32 = 100, in 1.0..=1_000_000.0;
        /// Time of work for each that is opened, in one of its slots.
        work: Distribution = Distribution::Constant(Span::from_millis(5));
    }
}
