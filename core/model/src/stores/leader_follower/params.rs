//! Parameters of the mode `leader-follower`.

use netsplit_base::params::{choices, declare};
use netsplit_base::time::Span;

declare! {
    /// One replica takes all writes and sends its log to the others. A monitor appoints another when it is silent for too long.
    pub struct LeaderFollower {
        /// Replicas, the leader included.
        replicas: u32 = 3, in 1.0..=9.0, @fixed;
        /// Replicas that must have a write on disk before it is confirmed. They decide which writes a failover may lose.
        acknowledge: Acknowledge = Acknowledge::Async;
        /// Time that an entry of the log waits before it is sent to the followers: entries that wait are lost with the leader.
        lag: Span = Span::ZERO, in 0.0..=3600.0;
        /// Replicas that answer reads: only the leader, or any replica that may. One that may not refers to the leader.
        reads: Reads = Reads::Leader;
        /// Time that a replica waits for what a session has seen before it refers to the leader, with reads of own writes or
        /// causal ones.
        wait: Span = Span::ZERO, in 0.0..=60.0;
        /// Time that a replica may be behind and answer all the same, with bounded reads. It asks the leader with each heartbeat,
        /// so a bound below that leaves most reads to the leader.
        bound: Span = Span::from_millis(500), in 0.001..=3600.0;
        /// Confirmed writes that a replica may lack and answer all the same, with bounded reads; any number if left out. Further writes wait
        /// until it has caught up, or has been silent for the bound.
        versions: Option<u32> = None, in 0.0..=1_000_000.0, @fixed;
        /// Time between two questions of the monitor to all replicas.
        heartbeat: Span = Span::from_millis(200), in 0.001..=60.0;
        /// Time that the leader may be silent before the monitor appoints the replica with the longest log that it hears of.
        timeout: Span = Span::from_millis(2_000), in 0.002..=3600.0;
        /// Leaders hold a lease: one that the monitor has not answered for the timeout stops by itself. Without it, an old
        /// leader that only the monitor cannot reach takes writes beside the new one.
        fencing: bool = false;
    }
}

choices! {
    /// Replicas that must have a write on disk before it is confirmed.
    pub enum Acknowledge {
        /// The leader alone.
        Async = "async",
        /// The leader and one follower, unless the monitor hears of none.
        SemiSync = "semi-sync",
        /// The leader and all followers that the monitor hears of.
        Sync = "sync",
    }
}

choices! {
    /// Replicas that answer reads.
    pub enum Reads {
        /// The leader.
        Leader = "leader",
        /// Any replica, with what it has so far.
        Any = "any",
        /// Any replica that has all that the user has written: the answer to a write names its place in the log, and the user's
        /// next reads do, too.
        OwnWrites = "own-writes",
        /// Any replica that has all that the user has written or read. So nobody sees an effect without its cause, unless a failover loses
        /// confirmed writes.
        Causal = "causal",
        /// Any replica that knows that it is behind by no more than a bound.
        Bounded = "bounded",
    }
}
