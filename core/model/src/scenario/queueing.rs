//! Queues before the slots of a process.

use netsplit_base::params::{choices, declare};
use netsplit_base::time::Span;

declare! {
    /// Order of the queue for a slot, and whom it drops.
    pub struct Queueing {
        /// Order in which requests get a slot.
        order: Order = Order::Fifo;
        /// Sends away requests that have waited too long while the queue stands; none if left out.
        codel: Option<CoDel> = None;
    }
}

declare! {
    /// Sends requests away while the least wait within an interval stays above a target (`CoDel`, RFC 8289).
    pub struct CoDel {
        /// Acceptable wait.
        target: Span = Span::from_millis(5), in 0.000_01..=60.0;
        /// Time that waits may stay above it.
        interval: Span = Span::from_millis(100), in 0.000_1..=600.0;
    }
}

choices! {
    /// Order in which requests get a slot.
    pub enum Order {
        /// First come, first served.
        Fifo = "fifo",
        /// Last come, first served.
        Lifo = "lifo",
        /// First come, first served, but last come while the queue has not been empty for 100 ms.
        AdaptiveLifo = "adaptive-lifo",
        /// The type of requests with the greatest priority; where the queue is full, one with a lesser priority makes room.
        Priority = "priority",
        /// Each type of requests in proportion to its priority, and at least as if that were 1; where the queue is full, the type that waits most for its share makes room.
        Shares = "shares",
    }
}
