//! The short phrases with which figures name a cause.

use netsplit_engine::vocabulary::Outcome;

use super::{Delay, Harm, Mechanism, Site, Vacancy, effect, state};
use crate::sentence;
use crate::sentence::{HAS, IS, Sentence, verb};

/// The headline for a store without a working leader. `election` names the latest election, such as `term 5`.
pub fn leaderless(reason: Vacancy, election: &str) -> String {
    let headline = match reason {
        Vacancy::NoMajority => "Too few replicas are up for a quorum",
        Vacancy::NoCommitQuorum => "Too few replicas are up for a commit quorum",
        Vacancy::SelfFenced => "The leader has fenced itself",
        Vacancy::Partitioned => "No side of the partition has a quorum",
        Vacancy::Unnoticed => "No working leader until an election timer expires",
        Vacancy::DeafLeader => "The leader hears from no quorum",
        Vacancy::AbsentLeader => "The leader is out of reach",
        Vacancy::Failover => "No leader until failover promotes a follower",
        Vacancy::SplitVote => return format!("Split vote in {election}"),
        Vacancy::SlowVotes => "Votes take longer than the election timeout",
        Vacancy::LostElection => return format!("Too few votes in {election}"),
        Vacancy::Voting => return format!("Election in {election}"),
        Vacancy::Handover => "The leader hands over to a successor",
        Vacancy::Deposed => "An election has deposed a working leader",
        Vacancy::RareHeartbeats => "Election timers expire between heartbeats",
    };
    headline.to_owned()
}

/// A short clause for the cause of a harm; `None` if the mechanism is unknown.
pub fn callout(harm: Harm, mechanism: Mechanism, at: Site<'_>) -> Option<Sentence> {
    let (victims, fate) = effect(harm, mechanism);
    Some(sentence![condition(mechanism, at)?, ", so", victims, fate])
}

/// The [`state`] behind a mechanism, shortened to fit a figure. For a wait, a figure gives the waiting process as the place.
pub fn condition(mechanism: Mechanism, at: Site<'_>) -> Option<Sentence> {
    use Mechanism as M;
    Some(match (mechanism, mechanism.delay()) {
        (M::Spent(Delay::Partition), _) => sentence![at.process(), IS, "cut off"],
        (M::Spent(Delay::Lock), _) => {
            sentence![at.process(), verb("waits", "waited"), "for a lock"]
        }
        (M::Spent(Delay::FollowerLag), _) => {
            sentence![at.process(), verb("must", "had to"), "catch up first"]
        }
        (M::Spent(Delay::Preempted), _) => "a higher ballot preempts it".into(),
        (_, Some(Delay::Partition)) => "the network is partitioned".into(),
        (_, Some(Delay::Retransmission)) => "the network loses packets".into(),
        (_, Some(Delay::Leaderless(_))) if !mechanism.lacks_replicas() => {
            sentence![at.node(), HAS, "no working leader"]
        }
        (M::Failed(Outcome::BreakerOpen), _) => {
            sentence!["calls to", at.node(), "stop at the breaker"]
        }
        (M::LaggingReplica | M::LaggingProjection, _) => {
            sentence![at.replicas(), verb("lags", "lagged")]
        }
        (M::SmallBurst, _) => "the rate limit's burst is too small".into(),
        (M::DisjointQuorums, _) => "the read set misses the write set".into(),
        (M::Unflushed, _) => sentence![at.node(), verb("had", "had"), "not made the write durable"],
        _ => state(mechanism, at)?.without_detail(),
    })
}

/// The standard term with which a headline about a mechanism begins.
pub fn title(mechanism: Mechanism) -> &'static str {
    match mechanism {
        Mechanism::Unfinished(Delay::Preempted) => "Livelock",
        Mechanism::Spent(Delay::Throttled) => "Throttled request",
        Mechanism::Hedged => "Hedged request",
        Mechanism::Reordered => "Out of order",
        Mechanism::LostUpdate => "Lost update",
        Mechanism::WriteSkew => "Write skew",
        Mechanism::Failed(Outcome::Conflict) => "Conflict detected",
        Mechanism::Deadlock => "Deadlock resolved",
        Mechanism::StaleHolder => "Stale write accepted",
        Mechanism::Fenced => "Stale write fenced off",
        other => super::tag(other),
    }
}
