//! Parameters of a cluster.

use netsplit_base::params::{declare, tagged};
use netsplit_base::random::Distribution;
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
        /// Interval between the heartbeats or probes that each cluster member sends.
        interval: Span = Span::from_millis(1_000), in 0.001..=3600.0;
        /// Suspicion timeout: how long a cluster member stays suspected before it is declared failed. A suspected member counts as
        /// healthy again as soon as a message from it arrives.
        grace: Span = Span::ZERO, in 0.0..=3600.0;
        /// Aligns the timers of cluster members that start together, so that they send heartbeats and probes at the same time.
        /// Without synchronization, each member's heartbeat timer starts at a random offset.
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
        /// Fixed timeout: a cluster member is suspected of failure when its heartbeats stop for longer than `timeout`.
        Timeout(Timeout) = "timeout",
        /// Phi accrual failure detector: adapts the heartbeat timeout to the observed intervals between a cluster member's heartbeats.
        Phi(Phi) = "phi",
        /// Health checks: cluster members probe each other, and a member is suspected of failure after several consecutive failed
        /// probes.
        Probe(Probe) = "probe",
        /// SWIM gossip protocol: in each interval, a cluster member pings one peer; if the peer does not respond, the member asks other members to ping that peer.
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
        /// Suspicion threshold of the phi accrual failure detector: a higher threshold causes fewer false positives but detects failures later. A
        /// cluster member is suspected when the probability that its heartbeat is merely late falls to 10^-phi.
        phi: f64 = 8.0, in 0.1..=100.0;
        /// Sliding window size: the number of recent heartbeat intervals from which the detector estimates the interval distribution.
        window: u32 = 100, in 2.0..=10_000.0;
        /// Lower bound on the failure detector's estimate of the standard deviation of heartbeat intervals.
        least_deviation: Span = Span::from_millis(100), in 0.0..=3600.0;
    }
}

declare! {
    /// Health check probes, as used by Kubernetes and load balancers.
    pub struct Probe {
        /// How long a cluster member waits for the response to a probe. The probe timeout must not exceed the probe interval.
        timeout: Span = Span::from_millis(500), in 0.001..=3600.0;
        /// Failure threshold: the number of consecutive failed probes after which a cluster member is suspected of failure.
        failures: u32 = 3, in 1.0..=1000.0;
        /// Success threshold: the number of consecutive successful probes after which a suspected member counts as healthy again.
        successes: u32 = 1, in 1.0..=1000.0;
    }
}

declare! {
    /// The SWIM membership protocol.
    pub struct Swim {
        /// How long a cluster member waits for the response to a direct ping before it asks other members to ping the same peer. The
        /// ping timeout must be shorter than the probe interval.
        timeout: Span = Span::from_millis(300), in 0.001..=3600.0;
        /// Number of cluster members that are asked to ping a peer that did not respond to a direct ping (indirect probing).
        helpers: u32 = 3, in 0.0..=100.0;
        /// Makes each cluster member ping its peers round-robin, in a new random order each round. Without round-robin probing, each
        /// SWIM ping goes to a random peer.
        in_turn: bool = true;
    }
}
