//! The queue in front of a thread pool.

use netsplit_base::params::{choices, declare};
use netsplit_base::time::Span;

declare! {
    /// The queue discipline for requests that wait for a thread.
    pub struct Queueing {
        /// The order in which waiting requests get a thread.
        order: QueueOrder = QueueOrder::Fifo;
        /// Load shedding with controlled delay (`CoDel`): the node rejects requests while their queueing delay stays above a target.
        /// Off if omitted.
        codel: Option<CoDel> = None;
    }
}

declare! {
    /// Controlled delay (`CoDel`, RFC 8289): rejects requests while the minimum queueing delay in an interval exceeds a target.
    pub struct CoDel {
        /// The queueing delay above which `CoDel` starts to shed load, if the delay persists for `interval`.
        target: Span = Span::from_millis(5), in 0.000_01..=60.0;
        /// How long the queueing delay may stay above `target` before `CoDel` starts to reject requests.
        interval: Span = Span::from_millis(100), in 0.000_1..=600.0;
    }
}

choices! {
    /// The order in which waiting requests get a thread.
    pub enum QueueOrder {
        /// First in, first out.
        Fifo = "fifo",
        /// Last in, first out.
        Lifo = "lifo",
        /// Adaptive LIFO: serves the oldest request first (FIFO), but switches to newest first (LIFO) once the queue has stayed non-empty for 100 ms.
        AdaptiveLifo = "adaptive-lifo",
        /// Priority queue: the request type with the highest priority is served first. A full priority queue drops a lower-priority
        /// request to make room for a higher-priority one.
        Priority = "priority",
        /// Weighted fair queueing: each request type gets a share of the threads in proportion to its `priority`. Weighted fair
        /// queueing treats a priority of 0 as a weight of 1. When a weighted fair queue is full, it drops a request from the request type with the highest ratio of queued requests to weight.
        Shares = "shares",
    }
}
