//! The phrases that describe causes to users.
//!
//! In a phrase, `@` is the node or callee, `#` is the process if only one is involved, and `^` is the two ends of a route.
//! `*` is like `#`, but stands for a whole replicated node only if every replica is involved.
//! `~` says whether a node or a call policy enforces a limit.

pub mod callouts;

use netsplit_engine::plan::Shape;
use netsplit_engine::vocabulary::Outcome;

use super::{Delay, Harm, Mechanism, Place, Vacancy};

/// The replicas of a node that a cause involves.
#[derive(Clone, Copy, Debug)]
pub enum Extent {
    /// Only the process of the cause's place.
    Process,
    /// Several replicas, or an unknown replica.
    SomeReplicas,
    /// Every replica at once.
    WholeNode,
}

/// Inserts the labels of a place into a phrase. `is_exact` is false if a process stands for its whole node.
pub fn locate(phrase: &str, place: Place, is_exact: bool, shape: &Shape) -> String {
    let extent = if is_exact { Extent::Process } else { Extent::SomeReplicas };
    locate_extent(phrase, place, extent, shape)
}

/// Like [`locate`], for a cause that may involve every replica of its node.
pub fn locate_extent(phrase: &str, place: Place, extent: Extent, shape: &Shape) -> String {
    let label = |node: u16| shape.topology.nodes[usize::from(node)].label.as_str();
    let (caller, node) = match place {
        Place::Process(process) => (None, shape.processes[process as usize].node),
        Place::Call(route) => {
            let route = &shape.routes[usize::from(route)];
            (Some(route.from).filter(|from| *from != route.to), route.to)
        }
    };
    let mut text = String::new();
    // "Orders' queue", not "Orders's queue".
    let phrase = phrase.replace("@'s", if label(node).ends_with('s') { "@'" } else { "@'s" });
    for letter in phrase.chars() {
        match (letter, place, caller) {
            ('#' | '*', Place::Process(process), _) if matches!(extent, Extent::Process) => {
                text += &shape.topology.processes[process as usize].label;
            }
            ('*', ..)
                if !matches!(extent, Extent::WholeNode)
                    && shape.topology.nodes[usize::from(node)].replicas > 1 =>
            {
                text.extend(["a replica of ", label(node)]);
            }
            ('@' | '#' | '*', ..) => text += label(node),
            ('^', _, Some(caller)) => text.extend([label(caller), " and ", label(node)]),
            ('^', _, None) => text.extend(["the replicas of ", label(node)]),
            ('~', Place::Process(_), _) => text.extend(["that ", label(node), " enforces"]),
            ('~', ..) => text.extend(["for calls to ", label(node)]),
            _ => text.push(letter),
        }
    }
    text
}

/// The phrase for a delay, which follows "requests spend longer" or "requests time out".
pub fn activity(delay: Delay) -> String {
    let phrase = match delay {
        Delay::Queue => "in @'s queue",
        Delay::Work => "being processed at #",
        Delay::Throttled => "throttled by the CPU limit of @",
        Delay::HedgeDelay => "on slow attempts at # until a hedge is sent",
        Delay::LeaseExpiry => "waiting for another holder's lease at @ to expire",
        Delay::Network => "on the network between ^",
        Delay::Retransmission => "waiting for lost packets between ^",
        Delay::Partition => "waiting on a network partition between ^",
        Delay::Admission => "waiting for a call policy to admit a call to @",
        Delay::Connection => "waiting for a connection to @",
        Delay::Backoff => "in backoff between retries of calls to @",
        Delay::FailedAttempt => "on wasted attempts to call #",
        Delay::Downtime => "waiting for * while it is down",
        Delay::Pause => "waiting for * while it is paused",
        Delay::Disk => "waiting for @'s disk (fsync)",
        Delay::Replication => "waiting for round trips between the replicas of @",
        Delay::Replica => "waiting for the slowest replica that @ needs",
        Delay::NoQuorum => "waiting for a quorum of @ while a replica is down or paused",
        Delay::Leaderless(reason) => {
            return format!("waiting for a leader of @ {}", vacancy(reason));
        }
        Delay::Preempted => "on ballots that rival proposers of @ preempt",
        Delay::BallotBackoff => "in backoff after a proposer of @ loses a ballot",
        Delay::Lock => "waiting for a lock at @",
        Delay::InDoubtLock => "waiting for a lock at @ that an in-doubt transaction holds",
        Delay::FollowerLag => "waiting for a lagging follower of @ to catch up",
        Delay::ProjectionLag => "waiting for @ to apply the latest event",
        Delay::CompensationRetry => "in backoff at @ after a failed compensation",
        Delay::StepRetry => "waiting for @ to retry a saga step",
        Delay::Heartbeat => "waiting for the next heartbeat of @'s leader",
        Delay::Permit => "waiting for a permit from @",
        Delay::Timer => "waiting for a timer of @ to expire",
        Delay::Unknown => "waiting for @",
    };
    phrase.to_owned()
}

/// The phrase for a reason, which follows "the store has no leader".
pub fn vacancy(reason: Vacancy) -> &'static str {
    match reason {
        Vacancy::NoMajority => "while too few replicas are up for a quorum",
        Vacancy::Partitioned => "while a partition leaves no side with a quorum",
        Vacancy::Unnoticed => "until an election timeout expires",
        Vacancy::Failover => "while failover has not yet promoted a follower",
        Vacancy::SplitVote => "after split votes",
        Vacancy::SlowVotes => "while votes take longer than the election timeout",
        Vacancy::LostElection => "after a candidate gets too few votes",
        Vacancy::Voting => "while a candidate collects votes",
        Vacancy::Deposed => "after a follower stands for election against a working leader",
        Vacancy::RareHeartbeats => "because election timeouts expire between two heartbeats",
    }
}

/// The plural noun for the victims of a harm, and the consequence that leads up to the predicate.
pub fn victims(harm: Harm) -> (&'static str, &'static str) {
    match harm {
        Harm::Failures | Harm::StaleHolders => ("requests", ""),
        Harm::Fallbacks => ("requests", "get a fallback after calls "),
        Harm::LostWrites => ("acknowledged writes", ""),
        Harm::StaleReads
        | Harm::StaleResponses
        | Harm::StaleCost
        | Harm::ReadInversions
        | Harm::WrongReads => ("reads", ""),
        Harm::Duplicates => ("writes", "get executed again after they "),
        Harm::Anomalies | Harm::Aborts | Harm::MixedOutcomes => ("transactions", ""),
        Harm::CommitAborts => ("transactions", "abort after they "),
        Harm::Compensations => ("sagas", "get rolled back after steps "),
        Harm::LostEvents | Harm::Backlog => ("events", ""),
        Harm::Leaderless | Harm::SplitMajorities => ("replicas", ""),
        Harm::Elections => ("elections", ""),
        Harm::PartialRequests => ("requests", "commit only some of their transactions when calls "),
        Harm::AbandonedSagas => ("sagas", "give up after their attempts to compensate "),
        Harm::UnpublishedRows => ("requests", "commit a row without its event when calls "),
        Harm::PhantomEvents => ("requests", "publish an event without its row when calls "),
        Harm::InconsistentOrders => ("orders", "end up inconsistent when their events "),
        Harm::LeakedReservations => ("rejected orders", "keep a reservation when their events "),
        Harm::RepeatedEvents => ("events", "get processed twice after they "),
        Harm::LostUpdates => ("additions", ""),
        Harm::ResurrectedItems => ("deletions", ""),
        Harm::ReleasedReservations => {
            ("orders", "need a compensation to release another ledger's reservation after they ")
        }
        Harm::WrongStates => ("entities", ""),
        Harm::Conflicts => ("writes", ""),
        Harm::LockWait => ("the longest lock waiters", ""),
        Harm::ExpiredLeases => ("leases", ""),
        Harm::InDoubt => ("the longest in-doubt transactions", ""),
        Harm::SagaDuration => ("the slowest sagas", ""),
    }
}

/// What happens to the victims of a harm; `None` if the mechanism is unknown.
pub fn predicate(harm: Harm, mechanism: Mechanism) -> Option<String> {
    let is_read = matches!(harm, Harm::StaleReads | Harm::StaleResponses | Harm::StaleCost);
    let phrase = match (harm, mechanism) {
        (_, Mechanism::Unknown | Mechanism::Spent(Delay::Unknown)) => return None,
        (Harm::Failures, Mechanism::TimedOut(Delay::Timer)) => {
            "time out waiting for a retry timer or timeout of @"
        }
        (Harm::Aborts, Mechanism::Failed(Outcome::Conflict)) => "abort in a conflict at @",
        (Harm::WrongReads, _) => "return a balance that a faulty event handler of @ has corrupted",
        (Harm::Backlog, Mechanism::Spent(Delay::Downtime)) => "back up while * is down",
        (Harm::Backlog, Mechanism::Spent(delay)) => {
            return Some(format!(
                "back up behind deliveries that spend most time {}",
                activity(delay)
            ));
        }
        (Harm::ExpiredLeases, Mechanism::Spent(Delay::Pause)) => {
            "expire while their holder, *, is paused"
        }
        (Harm::ExpiredLeases, Mechanism::Spent(Delay::Downtime)) => {
            "expire after their holder, *, crashes"
        }
        (
            Harm::Duplicates,
            Mechanism::TimedOut(_)
            | Mechanism::Failed(_)
            | Mechanism::Crashed
            | Mechanism::NoLeader(_),
        ) => return Some(format!("{} and are retried", general_predicate(mechanism))),
        (
            Harm::Elections,
            Mechanism::NoLeader(Vacancy::Unnoticed | Vacancy::Failover | Vacancy::Voting),
        ) => "start while @ has no working leader",
        (Harm::Elections, Mechanism::NoLeader(Vacancy::Deposed)) => {
            "start at a follower of @ that has not heard from a working leader"
        }
        (Harm::Elections, Mechanism::NoLeader(reason)) => {
            return Some(format!("start at @ {}", vacancy(reason)));
        }
        (_, Mechanism::OlderTimestamp) if is_read => {
            "miss a later write to @ whose timestamp is older because of clock skew"
        }
        (_, Mechanism::UnreplicatedTail) if is_read => {
            "miss a write that @ lost in a change of leader"
        }
        (_, Mechanism::Overwritten) if is_read => {
            "miss a write that last-write-wins at @ discarded"
        }
        (_, Mechanism::Unflushed) if is_read => "miss a write that @ lost before it was durable",
        _ => return Some(general_predicate(mechanism)),
    };
    Some(phrase.to_owned())
}

/// The clause for a harm that is a duration. `longer` compares it with another run; `now` is given if one of the runs lacks it.
pub fn duration(
    harm: Harm,
    mechanism: Mechanism,
    longer: &str,
    now: Option<&str>,
) -> Option<String> {
    Some(match (harm, mechanism, now) {
        (Harm::Leaderless, Mechanism::Spent(Delay::Leaderless(reason)), _) => {
            format!("the replicas of @ spend {longer} without a leader {}", vacancy(reason))
        }
        (Harm::InDoubt | Harm::SagaDuration, Mechanism::Spent(delay), _) => {
            format!("{} spend {longer} {}", victims(harm).0, activity(delay))
        }
        (Harm::LockWait, Mechanism::Spent(Delay::Lock), _) => {
            format!("requests spend {longer} queued behind other holders of the same lock at @")
        }
        (Harm::LockWait, Mechanism::Spent(delay), _) => {
            format!("requests for a lock spend {longer} {}", activity(delay))
        }
        (Harm::SplitMajorities, _, Some(now)) => {
            format!("a membership change {now} lets @ form two disjoint majorities")
        }
        (Harm::SplitMajorities, _, None) => {
            format!("a membership change leaves @ with two disjoint majorities for {longer}")
        }
        _ => return None,
    })
}

/// The phrase for a mechanism that has no wording specific to the harm.
#[rustfmt::skip]
fn general_predicate(mechanism: Mechanism) -> String {
    let phrase = match mechanism {
        Mechanism::Unknown => "fail at @",
        Mechanism::Spent(delay) => return format!("spend time {}", activity(delay)),
        Mechanism::TimedOut(Delay::FailedAttempt) => "time out without a successful response from #",
        Mechanism::TimedOut(Delay::Network) => "time out from the network latency on the path to @",
        Mechanism::TimedOut(Delay::Timer) => "time out at @",
        Mechanism::TimedOut(delay) => return format!("time out {}", activity(delay)),
        Mechanism::Unfinished(delay) => return format!("get stuck {}", activity(delay)),
        Mechanism::Compensating(delay) => return format!("get stuck in their saga's compensation, {}", activity(delay)),
        Mechanism::NoLeader(reason) => return format!("fail for lack of a leader at @ {}", vacancy(reason)),
        Mechanism::Failed(outcome) => return failure_phrase(outcome),
        Mechanism::Minority => "fail at a replica of @ that a partition cuts off from any majority",
        Mechanism::NoInstance => "fail to find an available instance of @",
        Mechanism::Shed => "get shed after waiting in @'s queue",
        Mechanism::Down => "get refused by * while it is down",
        Mechanism::Crashed => "lose their connection when * goes down",
        Mechanism::Killed => "get refused while failed liveness probes restart *",
        Mechanism::ReplicaDown => "fail to reach a quorum of @ while some of its replicas are down",
        Mechanism::Replaying => "get turned away while @ rebuilds its state by replaying events",
        Mechanism::Hedged => "outlast the hedge delay of calls to @",
        Mechanism::Vetoed => "get rejected by @",
        Mechanism::UnilateralDecision => "commit only in part when @ decides without the coordinator",
        Mechanism::PresumedAbort => "lose their coordinator @ before its decision",
        Mechanism::DisjointQuorums => "return stale data from a read quorum of @ that does not overlap the write quorum",
        Mechanism::DisjointMajorities => "form two disjoint majorities of @ during a membership change",
        Mechanism::PartialWrite => "return an older value than an earlier read while a write has reached only some replicas of @",
        Mechanism::SloppyQuorum => "miss a write that a sloppy quorum of @ stored as a hint",
        Mechanism::OlderTimestamp => "lose to an earlier write to @ whose timestamp is newer because of clock skew",
        Mechanism::LaggingReplica => "return stale data from a replica of @ that has not applied an acknowledged write",
        Mechanism::IsolatedReplica => "return stale data from a replica of @ that a partition cuts off",
        Mechanism::DeposedLeader => "return stale data from a deposed leader of @",
        Mechanism::CachedCopy => "return an outdated entry from @",
        Mechanism::LaggingProjection => "reach @ before it has applied the latest event",
        Mechanism::UnreplicatedTail => "get lost when a replica of @ that lacks them becomes leader",
        Mechanism::Overwritten => "get discarded by last-write-wins conflict resolution at @",
        Mechanism::ConcurrentWrite => "conflict at @ with a write to the same key that is still replicating",
        Mechanism::PartitionedWrite => "conflict while a partition keeps the replicas of @ from seeing each other's writes",
        Mechanism::Merged => "get undone when the replicas of @ merge concurrent versions of a value",
        Mechanism::Unflushed => "get lost at @ before they are durable",
        Mechanism::StaleHolder => "act at @ without fencing after losing their lock",
        Mechanism::SlowHolder => "expire at @ while their holder is still running",
        Mechanism::Fenced => "get rejected by @ for a stale fencing token",
        Mechanism::Deadlock => "abort in a deadlock at @",
        Mechanism::LostUpdate => "overwrite a concurrent update at @ without having read it",
        Mechanism::WriteSkew => "commit a write skew at @",
        Mechanism::Discarded => "get dropped by the broker before @ has processed them",
        Mechanism::AtMostOnce => "get lost in a failed delivery to @ that the broker does not repeat",
        Mechanism::DeadLetter => "go to the dead-letter queue after failed deliveries to @",
        Mechanism::Expired => "outlive their retention period before @ has processed them",
        Mechanism::Redelivered => "get redelivered to @ for lack of an acknowledgement",
        Mechanism::DuplicatedMessage => "get duplicated by the network between ^",
        Mechanism::Resent => "get sent again when * restarts",
        Mechanism::AppliedTwice => "get delivered twice and applied twice by @",
        Mechanism::Reordered => "reach @ out of order",
        Mechanism::Rebalancing => "wait in unassigned partitions until every consumer of @ has rejoined",
        Mechanism::PollInterval => "wait for the next poll of @",
        Mechanism::FailingEvent => "wait behind a failing event, as behind a poison message, until it is acknowledged or dead-lettered",
        Mechanism::Burst => "back up when they are published late and in one burst",
        Mechanism::FaultyHandler => "keep a wrong balance from a faulty event handler of @ that no replay corrects",
    };
    phrase.to_owned()
}

/// The label that figures give to a request that this mechanism has ended.
pub fn tag(mechanism: Mechanism) -> &'static str {
    match mechanism {
        Mechanism::Down => "refused",
        Mechanism::Shed => "shed",
        Mechanism::Crashed => "crashed",
        Mechanism::Failed(Outcome::Rejected) => "queue full",
        Mechanism::Failed(Outcome::BreakerOpen) => "rejected",
        Mechanism::TimedOut(_) | Mechanism::Failed(Outcome::Timeout | Outcome::GatewayTimeout) => {
            "timed out"
        }
        Mechanism::Failed(outcome) => outcome.word(),
        Mechanism::Spent(Delay::Partition) => "blocked",
        Mechanism::Spent(Delay::Retransmission) => "packet lost",
        _ => "failed",
    }
}

fn failure_phrase(outcome: Outcome) -> String {
    let phrase = match outcome {
        Outcome::Rejected => "get turned away from @'s queue",
        Outcome::Refused => "get refused by #",
        Outcome::BreakerOpen => "fail at the open circuit breaker in front of @",
        Outcome::BulkheadFull => "fail at the full bulkhead in front of @",
        Outcome::NoConnection => "fail to get a connection to @",
        Outcome::TooManyRequests => "exceed the limit ~",
        Outcome::NotLeader => "reach a replica of @ that is not the leader",
        Outcome::Deposed => "fail when the leader of @ is deposed",
        Outcome::Unavailable => "fail to reach a quorum of @",
        Outcome::Conflict => "get a conflict error from @",
        Outcome::Compensated | Outcome::Aborted => "get rolled back by @",
        Outcome::Timeout => "run out of time for a call to @",
        Outcome::Error => "fail with an error from #",
        other => return format!("fail with \u{201c}{}\u{201d} at #", other.word()),
    };
    phrase.to_owned()
}
