//! The short phrases with which figures name a cause. They use the placeholders of [`locate`](super::locate).

use netsplit_base::params::capital;
use netsplit_engine::vocabulary::Outcome;

use super::{Delay, Harm, Mechanism, Vacancy, activity, predicate, victims};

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

/// A short sentence for the cause of failures, fallbacks or stale reads; `None` if the mechanism is unknown.
pub fn callout(harm: Harm, mechanism: Mechanism) -> Option<String> {
    let effect = match (harm, mechanism) {
        (_, Mechanism::Compensating(_)) => "sagas are stuck in compensation",
        (Harm::Fallbacks, _) => "requests get a fallback",
        (Harm::Failures, Mechanism::TimedOut(_)) => "requests time out",
        (Harm::Failures, _) => "requests fail",
        _ => "reads are stale",
    };
    match condition(mechanism) {
        Some(condition) => Some(format!("{}, so {effect}", capital(condition))),
        None => sentence(harm, mechanism),
    }
}

/// A cause in the words of the change sentence; `None` if the mechanism is unknown.
pub fn sentence(harm: Harm, mechanism: Mechanism) -> Option<String> {
    let (victims, consequence) = victims(harm);
    Some(format!("{} {consequence}{}", capital(victims), predicate(harm, mechanism)?))
}

/// The words that follow an effect, such as `Aborted`, to give its cause.
pub fn suffix(mechanism: Mechanism) -> Option<String> {
    Some(match condition(mechanism) {
        Some(condition) => format!(": {condition}"),
        None => format!(", mostly {}", activity(mechanism.delay()?)),
    })
}

/// The state behind a mechanism, where that is shorter or plainer than its predicate.
#[rustfmt::skip]
pub fn condition(mechanism: Mechanism) -> Option<&'static str> {
    use Mechanism as M;
    Some(match (mechanism, mechanism.delay()) {
        (M::Spent(Delay::Partition), _) => "# is cut off",
        (M::Spent(Delay::Lock), _) => "# waits for a lock",
        (M::Spent(Delay::FollowerLag), _) => "# must catch up first",
        (M::Spent(Delay::Preempted), _) => "a higher ballot preempts it",
        (M::Down | M::Crashed, _) | (_, Some(Delay::Downtime)) => "* is down",
        (M::ReplicaDown, _) | (_, Some(Delay::NoQuorum)) => "@ lacks a quorum",
        (_, Some(Delay::Pause)) => "* is paused",
        (_, Some(Delay::Work)) => "# is too slow",
        (_, Some(Delay::Partition)) => "the network is partitioned",
        (_, Some(Delay::Retransmission)) => "the network loses packets",
        (_, Some(Delay::Leaderless(_))) => "@ has no working leader",
        (M::NoInstance, _) => "no instance of @ is available",
        (M::Killed, _) => "liveness probes restart *",
        (M::Minority | M::IsolatedReplica, _) => "a partition cuts off *",
        (M::Replaying, _) => "@ is replaying events",
        (M::Failed(Outcome::Rejected), _) => "@'s queue sheds load",
        (M::Failed(Outcome::BreakerOpen), _) => "calls to @ stop at the breaker",
        (M::Failed(Outcome::BulkheadFull), _) => "the bulkhead for @ is full",
        (M::Failed(Outcome::Error), _) => "# returns errors",
        (M::DisjointQuorums, _) => "the read set misses the write set",
        (M::SloppyQuorum, _) => "the write was stored as a hint",
        (M::LaggingReplica | M::LaggingProjection, _) => "* lags",
        (M::CachedCopy, _) => "@ holds an outdated entry",
        (M::Unflushed, _) => "@ had not made the write durable",
        (M::OlderTimestamp, _) => "clock skew favours an earlier write",
        (M::Overwritten, _) => "last-write-wins keeps another write",
        (M::UnreplicatedTail, _) => "the new leader's log is incomplete",
        (M::Vetoed, _) => "# rejects its step",
        (M::AtMostOnce, _) => "its failed delivery to @ is not repeated",
        (M::Rebalancing, _) => "@ is rebalancing",
        (M::PollInterval, _) => "@ waits for its next poll",
        (M::FailingEvent, _) => "one event keeps failing at @",
        _ => return None,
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
