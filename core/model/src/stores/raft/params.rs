//! Parameters of the mode `raft`.

use netsplit_base::params::{choices, declare};
use netsplit_base::time::Span;

declare! {
    /// A log that a majority agrees on: a leader orders the writes, and answers once a majority has them on disk.
    pub struct Raft {
        /// Number of processes that keep the data.
        replicas: u32 = 3, in 1.0..=9.0, @fixed;
        /// The shortest time without word from a leader before a follower stands for election.
        election_timeout: Span = Span::from_millis(150), in 0.001..=60.0, @fixed;
        /// The longest time is longer by this; the spread makes split votes rare.
        election_spread: Span = Span::from_millis(150), in 0.0..=60.0, @fixed;
        /// Time between two heartbeats of a leader.
        heartbeat: Span = Span::from_millis(50), in 0.000_1..=60.0, @fixed;
        /// Ask a majority before raising the term, so that a replica behind a partition deposes nobody.
        pre_vote: bool = false, @fixed;
        /// A leader that does not hear from a majority steps down.
        check_quorum: bool = false, @fixed;
        /// Replicas that answer reads, and what makes sure of the answer.
        reads: Reads = Reads::ReadIndex, @fixed;
        /// The most entries in one message.
        batch: u32 = 64, in 1.0..=10_000.0, @fixed;
        /// Entries that may be on their way to a follower without an answer; beyond that, new ones wait and then go together.
        in_flight: u32 = 256, in 1.0..=10_000.0, @fixed;
        /// Members among the processes, by number; all if none is named. The others are spare. A change in the middle of a run
        /// is carried out by the leader.
        members: Vec<Number> = Vec::new();
        /// How the group goes from one list of members to the next.
        transition: Change = Change::Joint, @fixed;
        /// New members get the log first, and a vote when they have nearly all of it.
        learners: bool = true, @fixed;
        /// Entries after which a replica keeps its state in place of the log before it, or more if the state is larger than that; never if left out.
        snapshot_after: Option<u32> = None, in 10.0..=1_000_000.0, @fixed;
    }
}

choices! {
    /// The number of a process.
    pub enum Number {
        /// The first.
        One = "1",
        /// The second.
        Two = "2",
        /// The third.
        Three = "3",
        /// The fourth.
        Four = "4",
        /// The fifth.
        Five = "5",
        /// The sixth.
        Six = "6",
        /// The seventh.
        Seven = "7",
        /// The eighth.
        Eight = "8",
        /// The ninth.
        Nine = "9",
    }
}

choices! {
    /// How a group goes from one list of members to the next.
    pub enum Change {
        /// For a while it takes a majority of the old list and one of the new.
        Joint = "joint",
        /// One replica joins or leaves at a time.
        OneByOne = "one-by-one",
        /// At once: some replicas go by the old list and some by the new. Not safe.
        Direct = "direct",
    }
}

choices! {
    /// Replicas that answer reads, and what makes sure of the answer.
    pub enum Reads {
        /// The leader at once, from its own state: stale where another leader has been elected meanwhile.
        LeaderLocal = "leader-local",
        /// The leader, after a majority has confirmed that it still leads: one round trip more.
        ReadIndex = "read-index",
        /// Any replica, with what it has so far.
        Any = "any",
        /// Any replica that has all that the user has written or read. So nobody sees an effect without its cause.
        Causal = "causal",
    }
}
