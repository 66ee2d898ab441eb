//! The short phrases with which the consensus, replicas and transaction figures name a cause.

use crate::cause::{Delay, Mechanism, Vacancy};

/// The headline for a store without a working leader. `election` names the latest election, such as `term 5`.
pub fn leaderless(reason: Vacancy, election: &str) -> String {
    let headline = match reason {
        Vacancy::NoMajority => "Too few replicas are up for a quorum",
        Vacancy::Partitioned => "No side of the partition has a quorum",
        Vacancy::Unnoticed => "No working leader until an election timer expires",
        Vacancy::Failover => "No leader until failover promotes a follower",
        Vacancy::SplitVote => return format!("Split vote in {election}"),
        Vacancy::SlowVotes => "Votes take longer than the election timeout",
        Vacancy::LostElection => return format!("Too few votes in {election}"),
        Vacancy::Voting => return format!("Election in {election}"),
        Vacancy::Deposed => "An election has deposed a working leader",
        Vacancy::RareHeartbeats => "Election timers expire between heartbeats",
    };
    headline.to_owned()
}

/// A clause that states a mechanism, with the placeholders of [`super::locate`]; `None` if these figures cannot show it.
pub fn clause(mechanism: Mechanism) -> Option<&'static str> {
    Some(match mechanism {
        Mechanism::DisjointQuorums => "the read set misses the write set",
        Mechanism::SloppyQuorum => "the write was stored as a hint",
        Mechanism::OlderTimestamp => "clock skew favours an earlier write",
        Mechanism::Overwritten => "last-write-wins keeps another write",
        Mechanism::UnreplicatedTail => "missing on the new leader",
        Mechanism::Vetoed => "# rejects its step",
        Mechanism::Spent(Delay::Downtime) => "# is down",
        Mechanism::Spent(Delay::Pause) => "# is paused",
        Mechanism::Spent(Delay::Partition) => "# is cut off",
        Mechanism::Spent(Delay::Lock) => "# needs the same lock",
        Mechanism::Spent(Delay::FollowerLag) => "# must catch up first",
        Mechanism::Spent(Delay::Preempted) => "a higher ballot preempts it",
        _ => return None,
    })
}
