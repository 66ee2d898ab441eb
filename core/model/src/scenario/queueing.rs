//! Queues before the slots of a process.

use netsplit_base::params::{choices, declare};
use netsplit_base::time::Span;

declare! {
    /// The queue discipline for requests that wait for a thread.
    pub struct Queueing {
        /// The order in which waiting requests get a thread.
        order: Order = Order::Fifo;
        /// Load shedding with `CoDel`: rejects requests while queueing delay stays too high. Off if omitted.
        codel: Option<CoDel> = None;
    }
}

declare! {
    /// Controlled delay (`CoDel`, RFC 8289): rejects requests while the minimum queueing delay in an interval exceeds a target.
    pub struct CoDel {
        /// Target queueing delay.
        target: Span = Span::from_millis(5), in 0.000_01..=60.0;
        /// How long the queueing delay may exceed the target before requests are rejected.
        interval: Span = Span::from_millis(100), in 0.000_1..=600.0;
    }
}

choices! {
    /// The order in which waiting requests get a thread.
    pub enum Order {
        /// First in, first out.
        Fifo = "fifo",
        /// Last in, first out.
        Lifo = "lifo",
        /// FIFO, switching to LIFO once the queue has been non-empty for 100 ms.
        AdaptiveLifo = "adaptive-lifo",
        /// Priority queue: the request type with the highest priority is served first. When the
        /// queue is full, a lower-priority request is dropped.
        Priority = "priority",
        /// Weighted fair queueing, with each request type's priority (at least 1) as its weight.
        /// When the queue is full, a request is dropped from the type with the longest backlog
        /// relative to its weight.
        Shares = "shares",
    }
}
