//! Parameters of a replica.

use netsplit_base::time::Span;

use super::members::Members;

/// Which replica serves a read, and with what consistency.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub enum ReadMode {
    /// The leader reads its local state. The result may be stale if a newer leader exists.
    LeaderLocal,
    /// The leader first confirms its leadership with a majority. Reads are linearizable and cost a round trip (Ongaro's dissertation, section
    /// 6.4).
    ///
    /// ```text
    ///             leader                            followers
    /// read ---->  queue it for round r + 1
    ///             AppendEntries(round r + 1) ---->  still in this term
    ///             <---- AppendEntriesReply(round r + 1)
    /// reply <---  a majority has replied, and an entry of this term is committed
    /// ```
    ///
    /// The round starts after the read arrives, so a majority's replies prove that no newer leader existed at its arrival. The committed
    /// entry of this term ensures that the leader's commit index is current. Reads that arrive during a round share the next one, and a
    /// leader that holds a [lease](Parameters::lease) skips the round.
    #[default]
    ReadIndex,
    /// Any replica reads its local state, which may be stale.
    Any,
    /// Any replica reads its local state if it has applied every entry that the client has seen; otherwise the read uses `ReadIndex`. Reads
    /// are causally consistent (Hunt et al. 2010, "`ZooKeeper`", section 4.4).
    Causal,
}

/// The membership change protocol.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub enum Reconfiguration {
    /// Joint consensus: during the change, decisions need majorities of both the old and the new members (Raft paper, section 6).
    #[default]
    Joint,
    /// Single-server changes: one replica joins or leaves at a time, so consecutive majorities intersect (Ongaro's dissertation, section 4.1).
    OneByOne,
    /// Switches in one step. This is unsafe: the old and new members can form disjoint majorities (split brain).
    Direct,
}

/// Raft settings. All replicas of a group should use the same values.
#[expect(clippy::struct_excessive_bools, reason = "independent choices, each asked by its name")]
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Parameters {
    /// Shortest election timeout: time without a message from a leader before a follower starts an election. It should be many times the
    /// broadcast time (Raft paper, section 5.6). Default: 150 ms.
    pub election_min: Span,
    /// Longest election timeout; the spread makes split votes rare (Raft paper, section 5.2). Default: 300 ms.
    pub election_max: Span,
    /// Time between two heartbeats of a leader, well below `election_min`. Default: 50 ms.
    pub heartbeat: Span,
    /// Polls a majority before raising the term, so that a replica returning from a partition does not depose the leader (Ongaro's
    /// dissertation, section 9.6). Default: no.
    pub pre_vote: bool,
    /// A leader that has not heard from a majority for `election_max` steps down (Ongaro's dissertation, section 6.2). Default: no.
    pub check_quorum: bool,
    /// Maximum number of entries in one `AppendEntries`, at least 1. Default: 64.
    pub max_batch: u32,
    /// The pipelining window: unacknowledged entries per follower, at least 1.
    ///
    /// Further entries wait for a reply and are then sent as a batch (Ongaro's dissertation, section 10.2.2). With 1, each message carries the
    /// entries that arrived during the previous round trip. Default: 256.
    pub in_flight: u32,
    /// How reads are served. Default: `ReadIndex`.
    pub read_mode: ReadMode,
    /// The target membership; `None` keeps the current members. See [`Input::Members`](super::Input::Members). Default: `None`.
    pub members: Option<Members>,
    /// The membership change protocol. Default: `Joint`.
    pub transition: Reconfiguration,
    /// Delays membership changes until the leader has committed an entry of its own term. Without this rule `OneByOne` is unsafe: two
    /// leaders can make different changes and commit with disjoint majorities (Ongaro 2015, "Bug in single-server membership changes",
    /// raft-dev). Default: yes.
    pub own_entry_first: bool,
    /// Adds new replicas as non-voting learners until they have nearly caught up (Ongaro's dissertation, section 4.2.1). Default: yes.
    pub learners: bool,
    /// Minimum number of applied entries between snapshots (Raft paper, section 7).
    ///
    /// The interval grows to the state machine's size if that is larger, so that snapshots cost no more than the log. Default: `None`, which
    /// disables compaction.
    pub snapshot_after: Option<u32>,
    /// The duration of the leader lease, which enables lease reads in the modes [`ReadMode::ReadIndex`] and [`ReadMode::Causal`]. Default: `None`.
    ///
    /// ```text
    /// leader     round r starts     a majority has replied         lease ends
    ///            |------------------|==== local reads =============|
    /// follower         |---- ignores RequestVote for `election_min` ----|
    ///                  receives round r
    /// ```
    ///
    /// The lease counts from the start of the round, before any follower received it. Every election needs a vote from the majority that
    /// replied, so the lease is safe if it ends before their `election_min` does. Each replica measures on its own clock: the lease must
    /// be at most `election_min` divided by the ratio of the fastest clock's rate to the slowest. Without a lease, reads use `ReadIndex`.
    ///
    /// Reads stay linearizable if no clock runs more than `election_min / lease` times as fast as the leader's clock.
    pub lease: Option<Span>,
    /// Makes a replica refuse votes until it has noticed the loss of its leader itself, as in hashicorp/raft.
    ///
    /// Heartbeats do not reset the election timer. Whenever it expires, the follower checks whether the leader has been silent for
    /// `election_min`. A failover thus waits for a majority to notice, and usually for a second election. Default: no.
    pub sticky_followers: bool,
    /// Makes a leader send each new commit index at once instead of with its next message, as in etcd. Default: no.
    pub announce_commits: bool,
    /// Makes a replica ignore vote requests while its leader is alive, as etcd does with check-quorum (dissertation, section 4.2.3).
    ///
    /// A member that has lost only its link to the leader then cannot depose that leader. Default: no.
    pub ignore_candidates: bool,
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
            transition: Reconfiguration::default(),
            own_entry_first: true,
            learners: true,
            snapshot_after: None,
            lease: None,
            sticky_followers: false,
            announce_commits: false,
            ignore_candidates: false,
        }
    }
}
