//! Results of health checks and of readiness and liveness probes.

words! {
    /// A change that a health check or a probe causes.
    pub enum HealthChange {
        /// A caller's health checks took an instance out of load balancing.
        MarkedDown = "is marked down",
        /// A caller's health checks returned an instance to load balancing.
        MarkedUp = "is marked up",
        /// A replica passed its readiness probe.
        Ready = "passes its readiness probe and receives traffic",
        /// A replica reached the failure threshold of its readiness probe.
        NotReady = "fails its readiness probe and receives no more traffic",
        /// A replica that was ready stopped or restarted.
        Exited = "exits and receives no more traffic",
        /// A replica reached the failure threshold of its liveness probe.
        Killed = "fails its liveness probe and restarts",
        /// A consumer took longer than the poll interval to process an event.
        MissedPoll = "misses its poll interval and leaves the consumer group",
    }
}
