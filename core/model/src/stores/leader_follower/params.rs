//! Parameters of the mode `leader-follower`.

use netsplit_base::params::{choices, declare};
use netsplit_base::time::Span;

declare! {
    /// Leader-follower replication: the leader accepts all writes and ships its log to the followers. A failover monitor promotes a
    /// follower if the leader stops responding.
    pub struct LeaderFollower {
        /// The number of replicas, including the leader.
        replicas: u32 = 3, in 1.0..=9.0, @fixed;
        /// Replication mode: which replicas must store a write on disk before it is acknowledged.
        /// The replication mode determines which writes a failover can lose.
        acknowledge: Acknowledge = Acknowledge::Async;
        /// Replication lag: how long the leader holds a log entry before sending it to the followers. Held entries are lost if the
        /// leader fails.
        lag: Span = Span::ZERO, in 0.0..=3600.0;
        /// Which replicas may serve reads. Other replicas redirect reads to the leader.
        reads: Reads = Reads::Leader;
        /// With `own-writes` or `causal` reads, how long a follower waits to catch up with the
        /// user's session before it redirects the read to the leader.
        wait: Span = Span::ZERO, in 0.0..=60.0;
        /// Staleness bound: with `bounded` reads, how far a follower may lag and still serve reads.
        /// Followers check their lag at each heartbeat, so a bound shorter than the heartbeat
        /// interval sends most reads to the leader.
        bound: Span = Span::from_millis(500), in 0.001..=3600.0;
        /// With `bounded` reads, how many acknowledged writes a follower may be missing and still
        /// serve reads. Unlimited if omitted. Once a follower reaches this limit, further writes
        /// block until the follower catches up or has been unresponsive for `bound`.
        versions: Option<u32> = None, in 0.0..=1_000_000.0, @fixed;
        /// The interval at which the failover monitor probes the replicas.
        heartbeat: Span = Span::from_millis(200), in 0.001..=60.0;
        /// Failover timeout: how long the leader may be unresponsive before the monitor promotes the reachable replica with the longest
        /// log.
        timeout: Span = Span::from_millis(2_000), in 0.002..=3600.0;
        /// Leader lease: a leader steps down if it has not heard from the monitor for `timeout`.
        /// Without a lease, a partitioned leader keeps accepting writes while the new leader also
        /// accepts them (split brain).
        fencing: bool = false;
    }
}

choices! {
    /// Which replicas must store a write on disk before it is acknowledged.
    pub enum Acknowledge {
        /// Asynchronous replication: only the leader must store the write.
        Async = "async",
        /// Semi-synchronous replication: the leader and one follower must store the write. If the failover monitor cannot reach
        /// any follower, only the leader must store the write.
        SemiSync = "semi-sync",
        /// Synchronous replication: the write must be stored by the leader and by every follower
        /// that the failover monitor can reach.
        Sync = "sync",
    }
}

choices! {
    /// Which replicas may serve reads.
    pub enum Reads {
        /// Only the leader.
        Leader = "leader",
        /// Any replica, even if its data is stale.
        Any = "any",
        /// Read-your-writes: any replica that has applied all of the user's writes. The client tracks the log position of its last
        /// write.
        OwnWrites = "own-writes",
        /// Causal consistency: any replica that has applied every write that the user has made or
        /// seen. A failover that loses acknowledged writes can still violate causal consistency.
        Causal = "causal",
        /// Bounded staleness: any replica whose replication lag is within the staleness bound
        /// (`bound`).
        Bounded = "bounded",
    }
}
