//! Parameters of a replica.

use netsplit_base::time::Span;

use super::members::Members;

/// Way in which reads are answered.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub enum ReadMode {
    /// By the leader at once, from its own state: stale if another leader has been elected meanwhile.
    LeaderLocal,
    /// By the leader, after a majority has confirmed, since the read arrived, that it still leads: linearizable, at the cost of a round trip
    /// (dissertation, section 6.4).
    #[default]
    ReadIndex,
    /// By any replica at once, from its own state.
    Any,
    /// By any replica at once, if it has carried out all that the client has seen; else by the leader, as with `ReadIndex`. So nobody sees
    /// an effect without its cause (Hunt et al. 2010, "`ZooKeeper`", section 4.4).
    Causal,
}

/// Way from one configuration to the next.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub enum Transition {
    /// Through a joint configuration, in which a decision needs majorities of both (section 6).
    #[default]
    Joint,
    /// One replica joins or leaves at a time: any majority before such a step shares a replica with any majority after it
    /// (dissertation, section 4.1).
    OneByOne,
    /// At once. Replicas that know of the change and replicas that do not may form two majorities without a replica in common:
    /// no promise holds.
    Direct,
}

/// Parameters of a replica; all replicas of a group should have the same.
#[expect(
    clippy::struct_excessive_bools,
    reason = "independent choices, each asked by its name"
)]
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Parameters {
    /// Shortest election timeout: time without a message from a leader before a follower starts an election. It should be
    /// many times the broadcast time (section 5.6). Default: 150 ms.
    pub election_min: Span,
    /// Longest election timeout; the spread makes split votes rare (section 5.2). Default: 300 ms.
    pub election_max: Span,
    /// Time between two heartbeats of a leader, well below `election_min`. Default: 50 ms.
    pub heartbeat: Span,
    /// Ask a majority for its votes before raising the term, so that a replica that returns from a partition deposes nobody
    /// (dissertation, section 9.6). Default: no.
    pub pre_vote: bool,
    /// A leader that has not heard from a majority for `election_max` steps down (dissertation, section 6.2).
    /// Default: no.
    pub check_quorum: bool,
    /// Maximum number of entries in one `AppendEntries`, at least 1. Default: 64.
    pub max_batch: u32,
    /// Number of unanswered entries of a follower at which new ones wait for an answer and are then sent together, at least 1
    /// (pipelining and batching: dissertation, section 10.2.2). With 1, each message carries the entries that arrived during
    /// the round trip before it. Default: 256.
    pub in_flight: u32,
    /// Way in which reads are answered. Default: `ReadIndex`.
    pub read_mode: ReadMode,
    /// Members that the group shall have; `None` for those that it has. See [`Input::Members`](super::Input::Members).
    /// Default: `None`.
    pub members: Option<Members>,
    /// Way from one configuration to the next. Default: `Joint`.
    pub transition: Transition,
    /// A leader changes the members only once it has committed an entry of its term. Without that, `OneByOne` is not safe: two
    /// leaders may each change the members that they found, and commit by majorities that share nobody (Ongaro 2015, "Bug in
    /// single-server membership changes", raft-dev). Default: yes.
    pub own_entry_first: bool,
    /// Replicas that join are learners at first: they have no vote before they have nearly the whole log (dissertation,
    /// section 4.2.1). Default: yes.
    pub learners: bool,
    /// Number of entries after which a replica takes a snapshot and drops entries before it (section 7); more if the state has
    /// more items than that, so that snapshots cost no more than the log does. Default: `None`, the log is kept whole.
    pub snapshot_after: Option<u32>,
}

impl Default for Parameters {
    fn default() -> Self {
        Self {
            election_min: Span::from_millis(150),
            election_max: Span::from_millis(300),
            heartbeat: Span::from_millis(50),
            pre_vote: false,
            check_quorum: false,
            max_batch: 64,
            in_flight: 256,
            read_mode: ReadMode::default(),
            members: None,
            transition: Transition::default(),
            own_entry_first: true,
            learners: true,
            snapshot_after: None,
        }
    }
}
