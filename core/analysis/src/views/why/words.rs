//! The words for typed causes.
//!
//! In a phrase, `@` is the node or callee, `#` is the process if only one is involved, and `^` is the two ends of a route.

use netsplit_engine::plan::Shape;
use netsplit_engine::vocabulary::Outcome;
use netsplit_model::internal::cause::{Delay, Harm, Mechanism, Vacancy};

use super::{Place, Spent};

/// Inserts the labels of a place into a phrase. `is_exact` is false if a process stands for its whole node.
pub(super) fn locate(phrase: &str, place: Place, is_exact: bool, shape: &Shape) -> String {
    let label = |node: u16| shape.topology.nodes[usize::from(node)].label.as_str();
    let (caller, node) = match place {
        Place::Process(process) => (None, shape.processes[process as usize].node),
        Place::Call(route) => {
            let route = &shape.routes[usize::from(route)];
            (Some(route.from).filter(|from| *from != route.to), route.to)
        }
    };
    let mut text = String::new();
    for letter in phrase.chars() {
        match (letter, place, caller) {
            ('#', Place::Process(process), _) if is_exact => {
                text += &shape.topology.processes[process as usize].label;
            }
            ('@' | '#', ..) => text += label(node),
            ('^', _, Some(caller)) => text.extend([label(caller), " and ", label(node)]),
            ('^', _, None) => text.extend(["the replicas of ", label(node)]),
            _ => text.push(letter),
        }
    }
    text
}

/// The public category of a delay.
pub(super) fn category(delay: Delay) -> Spent {
    match delay {
        Delay::Queue => Spent::Queue,
        Delay::Work => Spent::Work,
        Delay::Network | Delay::Retransmission | Delay::Partition => Spent::Travel,
        Delay::Admission | Delay::Connection => Spent::Gate,
        Delay::Backoff => Spent::Backoff,
        Delay::FailedAttempt => Spent::InVain,
        Delay::Downtime | Delay::Pause => Spent::Standstill,
        Delay::Disk
        | Delay::Replication
        | Delay::Replica
        | Delay::NoQuorum
        | Delay::Leaderless(_)
        | Delay::Preempted
        | Delay::Lock
        | Delay::FollowerLag
        | Delay::ProjectionLag
        | Delay::Timer
        | Delay::Unknown => Spent::Inside,
    }
}

/// The label of a row in a latency breakdown.
pub(super) fn label(delay: Delay, place: Place, shape: &Shape) -> String {
    match (delay, category(delay)) {
        (Delay::Retransmission | Delay::Partition | Delay::Pause | Delay::Connection, _)
        | (_, Spent::Inside) => locate(&activity(delay), place, false, shape),
        (_, spent) => spent.says(place, shape),
    }
}

/// Completes "requests spend longer" and "requests time out".
pub(super) fn activity(delay: Delay) -> String {
    let phrase = match delay {
        Delay::Queue => "in @'s queue",
        Delay::Work => "being processed at #",
        Delay::Network => "on the network between ^",
        Delay::Retransmission => "waiting for lost packets between ^",
        Delay::Partition => "waiting on a network partition between ^",
        Delay::Admission => "waiting for a call policy to admit a call to @",
        Delay::Connection => "waiting for a connection to @",
        Delay::Backoff => "in backoff between retries of calls to @",
        Delay::FailedAttempt => "on wasted attempts to call #",
        Delay::Downtime => "waiting for # while it is down",
        Delay::Pause => "waiting for # while it is paused",
        Delay::Disk => "waiting for @'s disk (fsync)",
        Delay::Replication => "waiting for round trips between the replicas of @",
        Delay::Replica => "waiting for the slowest replica that @ needs",
        Delay::NoQuorum => "waiting for a quorum of @ while a replica is down",
        Delay::Leaderless(reason) => {
            return format!("waiting for a leader of @ {}", vacancy(reason));
        }
        Delay::Preempted => "on ballots that rival proposers of @ preempt",
        Delay::Lock => "waiting for a lock at @",
        Delay::FollowerLag => "waiting for a follower of @ to catch up",
        Delay::ProjectionLag => "waiting for @ to apply the latest event",
        Delay::Timer => "waiting for a timer of @ to expire",
        Delay::Unknown => "waiting for @",
    };
    phrase.to_owned()
}

/// Completes "the store has no leader".
pub(super) fn vacancy(reason: Vacancy) -> &'static str {
    match reason {
        Vacancy::NoMajority => "while too few replicas are up for a quorum",
        Vacancy::Partitioned => "while a partition leaves no side with a quorum",
        Vacancy::Unnoticed => "until an election timeout expires",
        Vacancy::Failover => "before a failover or restart",
        Vacancy::SplitVote => "after split votes",
        Vacancy::SlowVotes => "while votes take longer than the election timeout",
        Vacancy::LostElection => "after a candidate gets too few votes",
        Vacancy::Voting => "while a candidate collects votes",
    }
}

/// The plural noun for the victims of a harm, and the consequence that leads up to the predicate.
pub(super) fn victims(harm: Harm) -> (&'static str, &'static str) {
    match harm {
        Harm::Failures | Harm::StaleHolders => ("requests", ""),
        Harm::Fallbacks => ("requests", "get a fallback after calls "),
        Harm::LostWrites => ("acknowledged writes", ""),
        Harm::StaleReads | Harm::StaleResponses => ("reads", ""),
        Harm::Duplicates => ("writes", "get executed twice after they "),
        Harm::Anomalies | Harm::Aborts => ("transactions", ""),
        Harm::CommitAborts => ("transactions", "abort after they "),
        Harm::Compensations => ("sagas", "get compensated after steps "),
        Harm::LostEvents | Harm::Backlog => ("events", ""),
        Harm::Leaderless => ("replicas", ""),
        Harm::InDoubt => ("the longest in-doubt transactions", ""),
        Harm::SagaDuration => ("the slowest sagas", ""),
    }
}

/// What happens to the victims of a harm; `None` if the mechanism is unknown.
pub(super) fn predicate(harm: Harm, mechanism: Mechanism) -> Option<String> {
    let is_read = matches!(harm, Harm::StaleReads | Harm::StaleResponses);
    let phrase = match mechanism {
        Mechanism::Unknown | Mechanism::Spent(Delay::Unknown) => return None,
        Mechanism::Spent(Delay::Downtime) if harm == Harm::Backlog => "back up while # is down",
        Mechanism::Spent(delay) if harm == Harm::Backlog => {
            return Some(format!(
                "back up behind deliveries that spend most time {}",
                activity(delay)
            ));
        }
        Mechanism::Spent(delay) => return Some(format!("spend time {}", activity(delay))),
        Mechanism::TimedOut(Delay::FailedAttempt) => {
            "time out without a successful response from #"
        }
        Mechanism::TimedOut(Delay::Timer) => "time out at @",
        Mechanism::TimedOut(delay) => return Some(format!("time out {}", activity(delay))),
        Mechanism::Unfinished(delay) => return Some(format!("end the run {}", activity(delay))),
        Mechanism::NoLeader(reason) => {
            return Some(format!(
                "fail for lack of a leader at @ {}",
                vacancy(reason)
            ));
        }
        Mechanism::Failed(outcome) => return Some(failure(outcome)),
        Mechanism::Minority => "fail at a replica of @ that a partition cuts off from the majority",
        Mechanism::Hedged => "outlast the hedge delay of calls to @",
        Mechanism::Vetoed => "get rejected by @",
        Mechanism::PresumedAbort => "lose their coordinator @ before its decision",
        Mechanism::DisjointQuorums => {
            "return stale data from a read quorum of @ that does not overlap the write quorum"
        }
        Mechanism::SloppyQuorum => "miss a write that a sloppy quorum of @ stored as a hint",
        Mechanism::OlderTimestamp if is_read => {
            "miss a later write to @ whose timestamp is older because of clock skew"
        }
        Mechanism::OlderTimestamp => {
            "lose to an earlier write to @ whose timestamp is newer because of clock skew"
        }
        Mechanism::LaggingReplica => {
            "return stale data from a replica of @ that has not applied the latest write"
        }
        Mechanism::IsolatedReplica => {
            "return stale data from a replica of @ that a partition cuts off"
        }
        Mechanism::DeposedLeader => "return stale data from a deposed leader of @",
        Mechanism::CachedCopy => "return an outdated entry from @",
        Mechanism::LaggingProjection => "reach @ before it has applied the latest event",
        Mechanism::UnreplicatedTail if is_read => "miss a write that @ lost in a change of leader",
        Mechanism::UnreplicatedTail => {
            "get lost when a replica of @ that lacks them becomes leader"
        }
        Mechanism::Overwritten if is_read => "miss a write that conflict resolution at @ discarded",
        Mechanism::Overwritten => "get discarded by conflict resolution at @",
        Mechanism::Unflushed if is_read => "miss a write that @ lost before it was durable",
        Mechanism::Unflushed => "get lost at @ before they are durable",
        Mechanism::StaleHolder => "act at @ without fencing after losing their lock",
        Mechanism::Fenced => "get rejected by @ for a stale fencing token",
        Mechanism::Deadlock => "abort in a deadlock at @",
        Mechanism::LostUpdate => "overwrite a concurrent update at @ without having read it",
        Mechanism::WriteSkew => "commit a write skew at @",
        Mechanism::Discarded => "get dropped by the broker before @ has processed them",
        Mechanism::Expired => "outlive their retention period before @ has processed them",
        Mechanism::Redelivered => "get redelivered to @ for lack of an acknowledgement",
    };
    Some(phrase.to_owned())
}

fn failure(outcome: Outcome) -> String {
    let phrase = match outcome {
        Outcome::Rejected => "get turned away from @'s queue",
        Outcome::Refused => "get refused by #",
        Outcome::BreakerOpen => "fail at the open circuit breaker in front of @",
        Outcome::BulkheadFull => "fail at the full bulkhead in front of @",
        Outcome::NoConnection => "fail to get a connection to @",
        Outcome::TooManyRequests => "exceed the limit for calls to @",
        Outcome::NotLeader => "reach a replica of @ that is not the leader",
        Outcome::Deposed => "fail when the leader of @ is deposed",
        Outcome::Unavailable => "fail to reach a quorum of @",
        Outcome::Conflict => "abort in a conflict at @",
        Outcome::Compensated | Outcome::Aborted => "get rolled back by @",
        Outcome::Timeout => "run out of time for a call to @",
        Outcome::Error => "fail with an error from #",
        other => return format!("fail with \u{201c}{}\u{201d} at #", other.word()),
    };
    phrase.to_owned()
}
