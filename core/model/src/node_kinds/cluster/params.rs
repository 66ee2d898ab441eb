//! Parameters of a cluster.

use netsplit_base::luck::Distribution;
use netsplit_base::params::{declare, tagged};
use netsplit_base::time::Span;

use crate::node_kinds::shared::node;
use crate::scenario::defaults;

node! {
    /// A cluster whose members monitor each other with a failure detector. The lowest-numbered member believed to be up is the
    /// leader. The leader serves requests, and the other members redirect callers to it.
    pub struct Cluster {
        /// Number of cluster members.
        replicas: u32 = 5, in 2.0..=100.0, @fixed;
        /// The failure detector with which the members monitor each other.
        detector: Detector = Detector::Timeout(defaults::<Timeout>()), @fixed;
        /// Interval between heartbeats or probes.
        interval: Span = Span::from_millis(1_000), in 0.001..=3600.0;
        /// Suspicion timeout: how long a member is suspected before it is declared failed. A message from the member clears the
        /// suspicion.
        grace: Span = Span::ZERO, in 0.0..=3600.0;
        /// Synchronizes heartbeats and probes: each member's first interval begins when the member starts. Otherwise, each
        /// member's timer has a random offset.
        together: bool = false, @fixed;
        /// Service time of a request at the cluster's leader.
        work: Distribution = Distribution::Constant(Span::from_millis(1));
    }
    shared {
        threads: 64;
        connections;
        zones;
        price: 50.0;
    }
}

tagged! {
    /// The failure detector of a cluster.
    pub enum Detector by "by" {
        /// Fixed timeout: each member sends heartbeats to all others, and suspects a member whose heartbeats stop for the timeout.
        Timeout(Timeout) = "timeout",
        /// Phi accrual: each member sends heartbeats to all others, and adapts its timeout to the observed heartbeat intervals.
        Phi(Phi) = "phi",
        /// Health checks: each member probes all others, and suspects a member after several consecutive failed probes.
        Probe(Probe) = "probe",
        /// SWIM: each member pings one other member per interval, falls back to indirect pings, and gossips the results.
        Swim(Swim) = "swim",
    }
}

declare! {
    /// A failure detector with a fixed timeout.
    pub struct Timeout {
        /// Heartbeat timeout: the time without a heartbeat after which a member is suspected.
        timeout: Span = Span::from_millis(3_000), in 0.001..=3600.0;
    }
}

declare! {
    /// The phi accrual failure detector. It suspects a member when the time since its last heartbeat is improbable given
    /// earlier intervals.
    pub struct Phi {
        /// Suspicion threshold. At phi 1, a member is suspected once its heartbeat is so late that only 1 in 10 heartbeats would
        /// be later. At phi 3 this is 1 in 1,000, and at phi 8 it is 1 in 100 million.
        phi: f64 = 8.0, in 0.1..=100.0;
        /// Number of heartbeat intervals in the sliding window from which the detector estimates their distribution.
        window: u32 = 100, in 2.0..=10_000.0;
        /// Minimum standard deviation assumed for heartbeat intervals.
        least_deviation: Span = Span::from_millis(100), in 0.0..=3600.0;
    }
}

declare! {
    /// Health check probes, as used by Kubernetes and load balancers.
    pub struct Probe {
        /// Probe timeout. It must not exceed the probe interval.
        timeout: Span = Span::from_millis(500), in 0.001..=3600.0;
        /// Failure threshold: consecutive failed probes after which a member is suspected.
        failures: u32 = 3, in 1.0..=1000.0;
        /// Success threshold: consecutive successful probes that clear the suspicion.
        successes: u32 = 1, in 1.0..=1000.0;
    }
}

declare! {
    /// The SWIM membership protocol.
    pub struct Swim {
        /// Timeout of a direct ping, after which other members are asked to ping the target. The timeout must be shorter than
        /// the probe interval.
        timeout: Span = Span::from_millis(300), in 0.001..=3600.0;
        /// Number of members asked to send an indirect ping.
        helpers: u32 = 3, in 0.0..=100.0;
        /// Pings members round-robin, reshuffling the order for each round. Otherwise each target is chosen at random.
        in_turn: bool = true;
    }
}
