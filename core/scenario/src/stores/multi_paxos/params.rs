//! Parameters of the mode `multi-paxos`.

use netsplit_base::params::{choices, declare};
use netsplit_base::time::Span;

use crate::stores::Durability;

declare! {
    /// Multi-Paxos: a leader runs the prepare phase once, and then only the accept phase for each write.
    pub struct MultiPaxos {
        /// Number of replicas.
        replicas: u32 = 3, in 1.0..=9.0, @fixed;
        /// Write quorum: the number of replicas, including the leader, that must store a write before it is acknowledged. The write
        /// quorum defaults to a majority of the replicas.
        commit_quorum: Option<u32> = None, in 1.0..=9.0, @fixed;
        /// Election quorum (Paxos phase 1): the number of replicas that must send a promise before a candidate becomes leader. The election quorum plus
        /// the write quorum must exceed the number of replicas. By default, the election quorum is the smallest one that overlaps
        /// every write quorum.
        election_quorum: Option<u32> = None, in 1.0..=9.0, @fixed;
        /// Minimum time without a message from the leader before a follower starts an election.
        election_timeout: Span = Span::from_millis(150), in 0.001..=60.0, @fixed;
        /// Election timeout jitter: the maximum random delay added to each election timeout to make split votes rare.
        election_spread: Span = Span::from_millis(150), in 0.0..=60.0, @fixed;
        /// Interval between the leader's heartbeats.
        heartbeat: Span = Span::from_millis(50), in 0.000_1..=60.0, @fixed;
        /// Maximum number of log entries per message.
        batch: u32 = 64, in 1.0..=10_000.0, @fixed;
        /// Read mode: which replicas serve reads.
        reads: Reads = Reads::Leader, @fixed;
        /// When a replica acknowledges a write: after it reaches the disk, or as soon as it is in memory. With `memory`, the disk syncs
        /// in the background, so a power failure of all replicas loses acknowledged writes.
        durability: Durability = Durability::Fsync, @fixed;
    }
}

choices! {
    /// Which replicas serve reads.
    pub enum Reads {
        /// The leader serves each read after confirming its leadership with a write quorum.
        Leader = "leader",
        /// Causal consistency: a read is served by any replica that has applied every write that the client has made or seen.
        Causal = "causal",
    }
}
