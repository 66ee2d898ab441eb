//! The phrases that describe causes to users.
//!
//! In a phrase, `@` is the node or callee, `<` is the caller, `#` is the process if only one is involved, and `^` is the two ends of a route.
//! `*` is like `#`, but stands for a whole replicated node only if every replica is involved.
//! `~` says whether a node or a call policy enforces a limit.
//!
//! An explanation states each [`state`], root first, and then the [`effect`] on its victims.

pub mod callouts;
mod names;

use netsplit_base::params::capitalize;
use netsplit_engine::plan::Shape;
use netsplit_engine::vocabulary::Outcome;

use super::{Delay, Harm, Mechanism, Place, Vacancy};
use names::node_name;
pub use names::{of_request_type, process_subject, subject};

/// The replicas of a node that a cause involves.
#[derive(Clone, Copy, Debug)]
pub enum Extent {
    /// Only the process of the cause's place.
    Process,
    /// Several replicas, or an unknown replica.
    SomeReplicas,
    /// This many replicas at once: more than one, but not all. They are counted where `*` is the subject.
    Replicas(usize),
    /// Every replica at once.
    WholeNode,
}

impl Extent {
    /// The extent of a state that `count` of `total` replicas are in. `is_exact` is false if a process stands for its whole node.
    pub fn of([count, total]: [usize; 2], is_exact: bool) -> Self {
        match count {
            _ if count == total => Self::WholeNode,
            2.. => Self::Replicas(count),
            _ if is_exact => Self::Process,
            _ => Self::SomeReplicas,
        }
    }
}

/// Inserts the labels of a place into a phrase. `is_exact` is false if a process stands for its whole node.
pub fn locate(phrase: &str, place: Place, is_exact: bool, shape: &Shape) -> String {
    let extent = if is_exact { Extent::Process } else { Extent::SomeReplicas };
    locate_extent(phrase, place, extent, shape)
}

/// Like [`locate`], but gives a whole sentence. A label keeps its case.
pub fn sentence(phrase: &str, place: Place, is_exact: bool, shape: &Shape) -> String {
    locate(&capitalize(phrase), place, is_exact, shape) + "."
}

/// Like [`locate`], for a cause that may involve every replica of its node.
pub fn locate_extent(phrase: &str, place: Place, extent: Extent, shape: &Shape) -> String {
    let shape_of = |node: u16| &shape.topology.nodes[usize::from(node)];
    let (caller, node) = match place {
        Place::Process(process) => (None, shape.processes[process as usize].node),
        Place::Call(route) => {
            let route = &shape.routes[usize::from(route)];
            (Some(route.from).filter(|from| *from != route.to), route.to)
        }
    };
    let mut text = String::new();
    // "Orders' queue", not "Orders's queue".
    let possessive = if shape_of(node).label.ends_with('s') { "@'" } else { "@'s" };
    let mut phrase = phrase
        .replace("@'s", possessive)
        .replace('^', if caller.is_some() { "< and @" } else { "the replicas of @" })
        .replace(
            '~',
            if matches!(place, Place::Call(_)) { "for calls to @" } else { "that @ enforces" },
        );
    if let Extent::Replicas(count) = extent {
        phrase = phrase.replace("* is ", &format!("{count} replicas of @ are "));
    }
    let is_replicated = shape_of(node).replicas > 1;
    for (index, letter) in phrase.char_indices() {
        let name = |node, before: &str| node_name(shape_of(node), before, &phrase[index + 1..]);
        match (letter, place) {
            ('#' | '*', Place::Process(process))
                if is_replicated && matches!(extent, Extent::Process) =>
            {
                text += &shape.topology.processes[process as usize].label;
            }
            ('*', _) if is_replicated && !matches!(extent, Extent::WholeNode) => {
                text += if text.is_empty() { "A replica of " } else { "a replica of " };
                text += &name(node, &text);
            }
            ('<', _) => text += &name(caller.unwrap_or(node), &text),
            ('@' | '#' | '*', _) => text += &name(node, &text),
            _ => text.push(letter),
        }
    }
    text
}

/// Restricts a phrase about the threads, CPU or queue of a node to `count` of its replicas.
pub fn of_replicas(phrase: &str, count: usize) -> String {
    if count == 1 {
        return phrase.replace('@', "#");
    }
    let phrase = phrase.replace("@'s queue", "the queue at @").replace("@ runs", "@ run");
    phrase.replace('@', &format!("{count} replicas of @"))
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
        Delay::LostMessage => "waiting for a lost message between ^",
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
        Delay::Leaderless(Vacancy::NoCommitQuorum) => "waiting for the commit quorum of @",
        Delay::Leaderless(_) => "waiting for a leader of @",
        Delay::Preempted => "on ballots that rival proposers preempt at @",
        Delay::BallotBackoff => "in backoff after lost ballots at @",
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

/// The plural noun for the victims of a harm, and what happens to them.
#[rustfmt::skip]
pub fn effect(harm: Harm, mechanism: Mechanism) -> (&'static str, &'static str) {
    let is_timeout = matches!(mechanism, Mechanism::TimedOut(_));
    match (harm, mechanism) {
        (Harm::Failures, _) if is_timeout => ("requests", "time out"),
        (Harm::Failures, Mechanism::Unfinished(_)) => ("requests", "get stuck"),
        (Harm::Failures, Mechanism::Compensating(_)) => ("requests", "get stuck in their saga's compensation"),
        (Harm::Failures, _) => ("requests", "fail"),
        (Harm::Fallbacks, _) => ("requests", "get a fallback"),
        (Harm::StaleHolders, _) => ("requests", "act after losing their lock"),
        (Harm::LostWrites, _) => ("acknowledged writes", "get lost"),
        (Harm::StaleReads | Harm::StaleResponses | Harm::StaleCost, _) => ("reads", "return stale data"),
        (Harm::ReadInversions, _) => ("reads", "return an older value than an earlier read"),
        (Harm::WrongReads, _) => ("reads", "return a wrong balance"),
        (Harm::WrongStates, _) => ("entities", "keep a wrong balance"),
        (Harm::Duplicates, _) if is_timeout => ("writes", "time out and get applied again by a retry"),
        (Harm::Duplicates, _) => ("writes", "get applied twice"),
        (Harm::Anomalies, _) => ("transactions", "break serializability"),
        (Harm::MixedOutcomes, _) => ("transactions", "commit only in part"),
        (Harm::CommitAborts, _) if is_timeout => ("transactions", "time out and abort"),
        (Harm::Aborts | Harm::CommitAborts, _) => ("transactions", "abort"),
        (Harm::Compensations, _) if is_timeout => ("sagas", "time out and roll back"),
        (Harm::Compensations, _) => ("sagas", "roll back"),
        (Harm::AbandonedSagas, _) => ("sagas", "give up on a compensation"),
        (Harm::TornSagas, _) => ("sagas", "leave inconsistent data"),
        (Harm::LostEvents, _) => ("events", "get lost"),
        (Harm::RepeatedEvents, _) => ("events", "get processed twice"),
        (Harm::Backlog, _) => ("events", "back up"),
        (Harm::BrokenAgreement, _) => ("replicas", "disagree on their log"),
        (Harm::Elections, _) => ("elections", "start"),
        (Harm::PartialRequests, _) => ("requests", "commit only some of their transactions"),
        (Harm::UnpublishedRows, _) => ("requests", "commit a row without its event"),
        (Harm::PhantomEvents, _) => ("requests", "publish an event without its row"),
        (Harm::InconsistentOrders, _) => ("orders", "end up inconsistent"),
        (Harm::LeakedReservations, _) => ("rejected orders", "keep a reservation"),
        (Harm::ReleasedReservations, _) => ("orders", "need to release a reservation"),
        (Harm::LostUpdates, _) => ("updates", "get lost"),
        (Harm::ResurrectedItems, _) => ("deleted items", "reappear"),
        (Harm::Conflicts, _) => ("writes", "conflict"),
        (Harm::ExpiredLeases, _) => ("leases", "expire"),
        (Harm::Leaderless | Harm::SplitMajorities, _) => ("replicas", "lack a single leader"),
        (Harm::LockWait, _) => ("requests for a lock", "wait"),
        (Harm::InDoubt, _) => ("the longest in-doubt transactions", "wait"),
        (Harm::SagaDuration, _) => ("the slowest sagas", "wait"),
    }
}

/// The clause for a harm that is a duration. `longer` compares it with another run; `now` is given if one of the runs lacks it.
pub fn duration(
    harm: Harm,
    mechanism: Mechanism,
    longer: &str,
    now: Option<&str>,
) -> Option<String> {
    Some(match (harm, mechanism, now) {
        (Harm::Leaderless, ..) => format!("@ spends {longer} without a working leader"),
        (Harm::LockWait, Mechanism::Spent(Delay::Lock), _) => {
            format!("requests spend {longer} queued behind other holders of the same lock at @")
        }
        (Harm::InDoubt | Harm::SagaDuration | Harm::LockWait, Mechanism::Spent(delay), _) => {
            format!("{} spend {longer} {}", effect(harm, mechanism).0, activity(delay))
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

/// The clause for the state behind a mechanism; `None` if the mechanism is unknown. A colon introduces a detail that may be left out.
pub fn state(mechanism: Mechanism) -> Option<String> {
    state_in_tense(mechanism, false)
}

/// Like [`state`], in the past tense if `is_past`.
pub fn state_in_tense(mechanism: Mechanism, is_past: bool) -> Option<String> {
    let phrase = match (mechanism, mechanism.delay()) {
        (Mechanism::Unknown | Mechanism::Spent(Delay::Unknown), _) => return None,
        (Mechanism::Failed(outcome), _) => failure_state(outcome),
        (_, Some(delay)) => delay_state(delay).to_owned(),
        _ => mechanism_state(mechanism)?.to_owned(),
    };
    let conjugate = |word| match str::split_once(word, '|') {
        Some((_, past)) if is_past => past,
        Some((present, _)) => present,
        None => word,
    };
    Some(phrase.split(' ').map(conjugate).collect::<Vec<_>>().join(" "))
}

/// The state of a store that [lacks replicas](Mechanism::lacks_replicas), with the number that are down. On a ring, each key has its own quorum.
pub fn lost_quorum(
    mechanism: Mechanism,
    [down, total]: [usize; 2],
    is_paused: bool,
    is_ring: bool,
) -> String {
    let (quorum, members) = match mechanism.vacancy() {
        _ if is_ring => ("quorum for some keys", "nodes"),
        Some(Vacancy::NoMajority) if 2 * down >= total => ("majority", "replicas"),
        Some(Vacancy::NoCommitQuorum) => ("commit quorum", "replicas"),
        _ => ("quorum", "replicas"),
    };
    let verb = if down == 1 { "is" } else { "are" };
    let status = if is_paused { "paused or down" } else { "down" };
    format!("@ has no {quorum}: {down} of its {total} {members} {verb} {status}")
}

// In these tables, a verb is written as `present|past`.

#[rustfmt::skip]
fn delay_state(delay: Delay) -> &'static str {
    match delay {
        Delay::Queue => "@'s queue is|was too long",
        Delay::Work => "# is|was too slow",
        Delay::Throttled => "the CPU limit throttles|throttled @",
        Delay::HedgeDelay => "the hedge of a slow call to @ comes|came late",
        Delay::LeaseExpiry => "another holder's lease at @ has|had yet to expire",
        Delay::Network => "the network between ^ is|was too slow",
        Delay::Retransmission => "the network loses|lost packets between ^",
        Delay::Partition => "a network partition blocks|blocked messages between ^",
        Delay::LostMessage => "a message between ^ is|was lost",
        Delay::Admission => "a call policy holds|held back calls to @",
        Delay::Connection => "calls wait|waited for a connection to @",
        Delay::Backoff => "retries of calls to @ wait|waited in backoff",
        Delay::FailedAttempt => "# gives|gave no successful response",
        Delay::Downtime => "* is|was down",
        Delay::Pause => "* is|was paused",
        Delay::Disk => "@'s disk (fsync) is|was too slow",
        Delay::Replication => "round trips between the replicas of @ take|took too long",
        Delay::Replica => "@ waits|waited for the slowest replica that it needs|needed",
        Delay::NoQuorum | Delay::Leaderless(Vacancy::NoMajority) => "@ has|had no quorum: too few replicas are|were up",
        Delay::Leaderless(Vacancy::NoCommitQuorum) => "@ has|had no commit quorum: too few replicas are|were up",
        Delay::Leaderless(Vacancy::Partitioned) => "@ has|had no quorum: a partition separates|separated its replicas",
        Delay::Leaderless(Vacancy::Unnoticed) => "@ has|had no leader until an election timeout expires|expired",
        Delay::Leaderless(Vacancy::DeafLeader) => "the leader of @ hears|heard from no quorum: it commits|committed nothing, and its heartbeats keep|kept it in office",
        Delay::Leaderless(Vacancy::AbsentLeader) => "the leader of @ is|was out of reach of its followers: it returns|returned before they replace|replaced it",
        Delay::Leaderless(Vacancy::Failover) => "failover has|had not yet promoted a follower of @",
        Delay::Leaderless(Vacancy::SelfFenced) => "@'s leader fences|fenced itself: it has|had lost contact with the failover monitor",
        Delay::Leaderless(Vacancy::SplitVote) => "@'s leader elections end|ended in split votes",
        Delay::Leaderless(Vacancy::SlowVotes) => "votes for @'s leader take|took longer than the election timeout",
        Delay::Leaderless(Vacancy::LostElection) => "a candidate of @ gets|got too few votes",
        Delay::Leaderless(Vacancy::Voting) => "@ is|was still electing a leader",
        Delay::Leaderless(Vacancy::Handover) => "the leader of @ hands|handed over to a successor",
        Delay::Leaderless(Vacancy::Deposed) => "a follower of @ deposes|deposed a working leader",
        Delay::Leaderless(Vacancy::RareHeartbeats) => "@'s election timeouts expire|expired between two heartbeats",
        Delay::Preempted => "rival proposers preempt|preempted each other's ballots at @",
        Delay::BallotBackoff => "proposers back|backed off after lost ballots at @",
        Delay::Lock => "requests wait|waited for the same lock at @",
        Delay::InDoubtLock => "an in-doubt transaction holds|held a lock at @",
        Delay::FollowerLag => "a lagging follower of @ has|had to catch up",
        Delay::ProjectionLag => "@ has|had not applied the latest event",
        Delay::CompensationRetry => "@ waits|waited to retry a failed compensation",
        Delay::StepRetry => "@ waits|waited to retry a saga step",
        Delay::Heartbeat => "@ waits|waited for its leader's next heartbeat",
        Delay::Permit => "@ holds|held back its permits",
        Delay::Timer => "@ waits|waited for one of its timers",
        Delay::Unknown => "@ does|did not respond in time",
    }
}

#[rustfmt::skip]
fn mechanism_state(mechanism: Mechanism) -> Option<&'static str> {
    use Mechanism as M;
    Some(match mechanism {
        M::Down | M::Crashed => delay_state(Delay::Downtime),
        M::ReplicaDown => delay_state(Delay::NoQuorum),
        M::LaggingProjection => delay_state(Delay::ProjectionLag),
        M::Minority | M::IsolatedReplica => "a partition cuts|cut off *",
        M::NoInstance => "no instance of @ is|was available",
        M::Shed => "@'s queue sheds|shed load",
        M::Killed => "liveness probes restart|restarted *",
        M::Replaying => "@ is|was replaying events",
        M::Hedged => "slow calls to @ get|got hedged",
        M::Vetoed => "@ rejects|rejected its step",
        M::UnilateralDecision => "@ decides|decided without the coordinator",
        M::PresumedAbort => "the coordinator @ restarts|restarted before its decision",
        M::DisjointQuorums => "the read quorum of @ does|did not overlap the write quorum",
        M::DisjointMajorities => "a membership change leaves|left @ with two disjoint majorities",
        M::PartialWrite => "a write has|had reached only some replicas of @",
        M::SloppyQuorum => "a sloppy quorum of @ stores|stored a write as a hint",
        M::OlderTimestamp => "clock skew at @ gives|gave a later write an older timestamp",
        M::DelayedWrite => "a delayed write overwrites|overwrote a newer value at @",
        M::LaggingReplica => "* lags|lagged behind the writes",
        M::DeposedLeader => "a deposed leader of @ still serves|served requests",
        M::CachedCopy => "@ holds|held an outdated entry",
        M::UnreplicatedTail => "the new leader of @ lacks|lacked the latest writes",
        M::Overwritten => "last-write-wins at @ keeps|kept only one of two concurrent writes",
        M::ConcurrentWrite => "@ accepts|accepted a write while another to that key is|was still replicating",
        M::PartitionedWrite => "a partition keeps|kept the replicas of @ from seeing each other's writes",
        M::Merged => "the replicas of @ merge|merged concurrent versions of a value",
        M::Unflushed => "@ acknowledges|acknowledged writes before they are|were durable",
        M::EmptyDisk => "* loses|lost its disk",
        M::StaleHolder => "@ does|did no fencing",
        M::SlowHolder => "the holder of a lock at @ outlasts|outlasted its lease",
        M::Fenced => "@ rejects|rejected a stale fencing token",
        M::Deadlock => "transactions deadlock|deadlocked at @",
        M::LostUpdate => "@ allows|allowed lost updates: a transaction overwrites|overwrote a value that it has|had not read",
        M::WriteSkew => "@ allows|allowed write skew: two transactions each change|changed what the other has|had read",
        M::Discarded => "the broker drops|dropped events before @ has|had processed them",
        M::AtMostOnce => "a failed delivery to @ is|was not repeated",
        M::DeadLetter => "failed deliveries to @ end|ended in the dead-letter queue",
        M::Expired => "the retention period ends|ended before @ catches|caught up",
        M::Redelivered => "unacknowledged events are|were redelivered to @",
        M::DuplicatedMessage => "the network duplicates|duplicated messages between ^",
        M::Resent => "* sends|sent its events again after a restart",
        M::CompetingRelays => "several relays publish|published the same row of @'s outbox: none claims|claimed it first",
        M::AppliedTwice => "@ applies|applied a redelivered event twice",
        M::Reordered => "events reach|reached @ out of order",
        M::Rebalancing => "@ is|was rebalancing",
        M::PollInterval => "@ waits|waited for its next poll",
        M::FailingEvent => "one event keeps|kept failing at @: like a poison message, it blocks|blocked its partition",
        M::Burst => "events are|were published late and in one burst",
        M::FaultyHandler => "an event handler of @ is|was faulty",
        M::RepeatedStep => "@ is|was not idempotent: a retry applies|applied its saga step twice",
        M::RejectedStep => "@ commits|committed a saga step and then rejects|rejected it: a rejected step is|was not compensated",
        M::UncompensatedStep => "the saga step at @ is|was never undone",
        M::LateStep => "the saga step at @ takes|took effect after its compensation",
        M::ExtraCompensation => "the compensation at @ undoes|undid more than its step has|had done",
        M::CpuSaturated => "@ runs|ran out of CPU",
        M::BusyThreads => "all threads of @ are|were busy",
        M::HeldThreads => "calls to @ hold|held the threads of <",
        M::RetryLoad => "retries make|made up most of the load on @",
        M::SkewedBalancing => "load balancing favours|favoured one replica of @",
        M::BlindBalancing => "load balancing ignores|ignored the load on the replicas of @",
        M::SmallBurst => "the limit ~ allows|allowed too small a burst: the mean load is|was below its rate",
        M::CallTimeout => "calls from < time|timed out",
        M::RetryDenied => "the retry limit on calls to @ denies|denied the retry",
        M::RevisitedHost => "retries return|returned to a failed replica of @ although another is|was up",
        _ => return None,
    })
}

fn failure_state(outcome: Outcome) -> String {
    let phrase = match outcome {
        Outcome::Rejected => "@'s queue sheds|shed load",
        Outcome::Refused => "# refuses|refused connections",
        Outcome::BreakerOpen => "the circuit breaker for @ is|was open",
        Outcome::BulkheadFull => "the bulkhead for @ is|was full",
        Outcome::NoConnection => "no connection to @ is|was free",
        Outcome::TooManyRequests => "the load exceeds|exceeded the limit ~",
        Outcome::NotLeader => "calls reach|reached a replica of @ that is|was not the leader",
        Outcome::Deposed => "the leader of @ is|was deposed",
        Outcome::Unavailable => "@ does|did not reach a quorum",
        Outcome::Conflict => "transactions conflict|conflicted at @",
        Outcome::Compensated | Outcome::Aborted => "@ rolls|rolled back",
        Outcome::Timeout => "no time is|was left for a call to @",
        Outcome::Error => "# returns|returned errors",
        other => return format!("# responds|responded with \u{201c}{}\u{201d}", other.word()),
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
