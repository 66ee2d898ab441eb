//! Parameters of a pool of connections.

use netsplit_base::params::declare;
use netsplit_base::time::Span;

declare! {
    /// Holds connections of one calling process to the callee. Every attempt needs one to itself.
    pub struct Connections {
        /// The most connections.
        size: u32 = 10, in 1.0..=10_000.0;
        /// Connections that a process opens when it starts; one with a startup probe serves nobody before it has them.
        initial: u32 = 0, in 0.0..=10_000.0;
        /// Connections that it keeps, whether they are used or not. It has them when the run begins.
        least: u32 = 0, in 0.0..=10_000.0;
        /// Time that one beyond these may be idle before it is closed.
        idle: Span = Span::from_millis(600_000), in 0.001..=86400.0;
        /// Time that an attempt may wait for a connection.
        wait: Span = Span::from_millis(30_000), in 0.000_01..=3600.0;
        /// Pause before it tries again to open one, after a refusal.
        pause: Span = Span::from_millis(1_000), in 0.001..=3600.0;
    }
}
