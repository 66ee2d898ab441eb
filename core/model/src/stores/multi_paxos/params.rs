//! Parameters of the mode `multi-paxos`.

use netsplit_base::params::{choices, declare};
use netsplit_base::time::Span;

declare! {
    /// A log that a quorum agrees on: a leader runs phase one of Paxos once, and then only phase two for each write.
    pub struct MultiPaxos {
        /// Number of processes that keep the data.
        replicas: u32 = 3, in 1.0..=9.0, @fixed;
        /// Replicas that must have a write on disk before it is confirmed, the leader included; more than half if left out.
        commit_quorum: Option<u32> = None, in 1.0..=9.0, @fixed;
        /// Replicas that must promise to follow before one leads. With the commit quorum they are more than there are, so that both
        /// always meet; as few as that allows if left out.
        election_quorum: Option<u32> = None, in 1.0..=9.0, @fixed;
        /// The shortest time without word from a leader before a replica stands for election.
        election_timeout: Span = Span::from_millis(150), in 0.001..=60.0, @fixed;
        /// The longest time is longer by this; the spread makes duels rare.
        election_spread: Span = Span::from_millis(150), in 0.0..=60.0, @fixed;
        /// Time between two heartbeats of a leader.
        heartbeat: Span = Span::from_millis(50), in 0.000_1..=60.0, @fixed;
        /// The most entries in one message.
        batch: u32 = 64, in 1.0..=10_000.0, @fixed;
        /// Replicas that answer reads.
        reads: Reads = Reads::Leader, @fixed;
    }
}

choices! {
    /// Replicas that answer reads.
    pub enum Reads {
        /// The leader, after a commit quorum has confirmed that it still leads.
        Leader = "leader",
        /// Any replica that has all that the user has written or read. So nobody sees an effect without its cause.
        Causal = "causal",
    }
}
