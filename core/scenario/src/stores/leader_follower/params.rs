//! Parameters of the mode `leader-follower`.

use netsplit_base::params::{choices, declare};
use netsplit_base::time::Span;

use crate::stores::Durability;

declare! {
    /// Leader-follower replication: the leader accepts all writes and ships its log to the followers. A failover monitor promotes a
    /// follower if the leader stops responding.
    pub struct LeaderFollower {
        /// The number of replicas, including the leader.
        replicas: u32 = 3, in 1.0..=9.0, @fixed;
        /// Replication mode: which replicas must store a write on disk before it is acknowledged.
        /// The replication mode determines which writes a failover can lose.
        acknowledge: Acknowledge = Acknowledge::Async;
        /// Replication lag: how long the leader holds a log entry before sending it to the followers. If the leader fails, any log entries that it has not yet sent to a follower are lost in the failover.
        /// By default it is 20 ms with asynchronous replication, and 0 otherwise.
        lag: Option<Span> = None, in 0.0..=3600.0;
        /// Which replicas may serve reads. If the read mode does not allow a follower to serve a read, the follower redirects the read to the leader.
        reads: Reads = Reads::Leader;
        /// How long a lagging follower waits to catch up before it redirects an `own-writes` or `causal` read to the leader.
        wait: Span = Span::ZERO, in 0.0..=60.0;
        /// Staleness bound: the maximum replication lag at which a follower may still serve `bounded` reads. Followers measure their replication lag only at each heartbeat, so with a bound below the heartbeat interval they cannot confirm that they are fresh enough and redirect most reads to the leader.
        bound: Span = Span::from_millis(500), in 0.001..=3600.0;
        /// Maximum number of acknowledged writes that a follower may be missing and still serve `bounded` reads. Unlimited if omitted.
        /// When a follower is `versions` writes behind, the leader blocks new writes until that follower catches up or stays unresponsive for the duration set in `bound`.
        versions: Option<u32> = None, in 0.0..=1_000_000.0, @fixed;
        /// The interval at which the failover monitor probes the replicas.
        heartbeat: Span = Span::from_millis(200), in 0.001..=60.0;
        /// Failover timeout: how long the leader may be unresponsive before the failover monitor replaces it. A failover promotes the
        /// reachable follower with the longest log.
        timeout: Span = Span::from_millis(2_000), in 0.002..=3600.0;
        /// Leader lease: the leader steps down if it has not heard from the failover monitor within the failover `timeout`. Without a
        /// lease, a leader that is cut off by a network partition keeps accepting writes alongside the new leader (split brain).
        fencing: bool = false;
        /// The minimum number of replicas, including the leader, that store a write before `sync` or `semi-sync` replication
        /// acknowledges it. With 2, commits block while no standby is reachable, as with PostgreSQL's `synchronous_standby_names`.
        min_in_sync_replicas: u32 = 1, in 1.0..=9.0, @fixed;
        /// Whether callers also send reads to the leader when followers may serve them. Turn it off to read from replicas only, as
        /// through a reader endpoint.
        leader_reads: bool = true;
        /// When a replica acknowledges a write: after it reaches the disk, or as soon as it is in memory. With `memory`, the disk syncs
        /// in the background, so a power failure of all replicas loses acknowledged writes.
        durability: Durability = Durability::Fsync, @fixed;
    }
}

choices! {
    /// Which replicas must store a write on disk before it is acknowledged.
    pub enum Acknowledge {
        /// Asynchronous replication: the leader acknowledges a write without waiting for any follower.
        Async = "async",
        /// Semi-synchronous replication: the leader acknowledges a write once one follower has also stored it. Semi-synchronous
        /// replication falls back to asynchronous replication once no follower has responded for the failover `timeout`, until one catches up.
        SemiSync = "semi-sync",
        /// Synchronous replication: the leader acknowledges a write once every reachable follower has stored it. The failover monitor
        /// decides which followers count as reachable, and never promotes a follower that may lack an acknowledged write.
        Sync = "sync",
    }
}

choices! {
    /// Which replicas may serve reads.
    pub enum Reads {
        /// Only the leader serves reads.
        Leader = "leader",
        /// Any replica serves reads, even if its data is stale.
        Any = "any",
        /// Read-your-writes: a replica serves a user's read only after applying all of that user's earlier writes. For read-your-writes
        /// consistency, each client remembers the log position of its last write.
        OwnWrites = "own-writes",
        /// Causal consistency: a replica serves a read only if it has applied every write that the user has made or seen. Even with `causal` reads, a failover can violate causal consistency by losing acknowledged writes.
        Causal = "causal",
        /// Bounded staleness: a replica serves reads only while its replication lag is within the staleness bound (`bound`).
        Bounded = "bounded",
    }
}
