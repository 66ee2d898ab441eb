//! The clause for the state behind each mechanism.

use netsplit_engine::vocabulary::Outcome;

use super::Site;
use crate::cause::{Delay, Mechanism, Vacancy};
use crate::sentence;
use crate::sentence::Piece::Detail;
use crate::sentence::{ARE, DOES, HAS, IS, Sentence, verb};

/// True if a mechanism has a [`state`].
pub fn is_known(mechanism: Mechanism) -> bool {
    !matches!(mechanism, Mechanism::Unknown | Mechanism::Spent(Delay::Unknown))
}

/// The clause for the state behind a mechanism; `None` if the mechanism is unknown.
pub fn state(mechanism: Mechanism, at: Site<'_>) -> Option<Sentence> {
    match (mechanism, mechanism.delay()) {
        _ if !is_known(mechanism) => None,
        (Mechanism::Failed(outcome), _) => Some(failure_state(outcome, at)),
        (_, Some(delay)) => Some(delay_state(delay, at)),
        _ => mechanism_state(mechanism, at),
    }
}

/// The state of a store that [lacks replicas](Mechanism::lacks_replicas), with the number that are down. On a ring, each key has its own quorum.
pub fn lost_quorum(
    (mechanism, at): (Mechanism, Site<'_>),
    [down, total]: [usize; 2],
    is_paused: bool,
    is_ring: bool,
) -> Sentence {
    let (quorum, members) = match mechanism.vacancy() {
        _ if is_ring => ("quorum for some keys", "nodes"),
        Some(Vacancy::NoMajority) if 2 * down >= total => ("majority", "replicas"),
        Some(Vacancy::NoCommitQuorum) => ("commit quorum", "replicas"),
        _ => ("quorum", "replicas"),
    };
    let count = format!("{down} of its {total} {members}");
    let status = if is_paused { "paused or down" } else { "down" };
    sentence![at.node(), HAS, "no", quorum, Detail, count, if down == 1 { IS } else { ARE }, status]
}

#[rustfmt::skip]
fn delay_state(delay: Delay, at: Site<'_>) -> Sentence {
    match delay {
        Delay::Queue => sentence![at.queue(), IS, "too long"],
        Delay::Work => sentence![at.process(), IS, "too slow"],
        Delay::Throttled => sentence!["the CPU limit", verb("throttles", "throttled"), at.node()],
        Delay::HedgeDelay => sentence!["the hedge of a slow call to", at.node(), verb("comes", "came"), "late"],
        Delay::LeaseExpiry => sentence!["another holder's lease at", at.node(), HAS, "yet to expire"],
        Delay::Network => sentence!["the network", at.between(), IS, "too slow"],
        Delay::Retransmission => sentence!["the network", verb("loses", "lost"), "packets", at.between()],
        Delay::Partition => sentence!["a network partition", verb("blocks", "blocked"), "messages", at.between()],
        Delay::LostMessage => sentence!["a message", at.between(), IS, "lost"],
        Delay::Admission => sentence!["a call policy", verb("holds", "held"), "back calls to", at.node()],
        Delay::Connection => sentence!["calls", verb("wait", "waited"), "for a connection to", at.node()],
        Delay::Backoff => sentence!["retries of calls to", at.node(), verb("wait", "waited"), "in backoff"],
        Delay::FailedAttempt => sentence![at.process(), verb("gives", "gave"), "no successful response"],
        Delay::Downtime => sentence![at.replicas(), IS, "down"],
        Delay::Pause => sentence![at.replicas(), IS, "paused"],
        Delay::Disk => sentence!["the disk (fsync)", at.of(), IS, "too slow"],
        Delay::Replication => sentence!["round trips between the replicas", at.of(), verb("take", "took"), "too long"],
        Delay::Replica => sentence![at.node(), verb("waits", "waited"), "for the slowest replica that it", verb("needs", "needed")],
        Delay::NoQuorum | Delay::Leaderless(Vacancy::NoMajority) => sentence![at.node(), HAS, "no quorum", Detail, "too few replicas", ARE, "up"],
        Delay::Leaderless(Vacancy::NoCommitQuorum) => sentence![at.node(), HAS, "no commit quorum", Detail, "too few replicas", ARE, "up"],
        Delay::Leaderless(Vacancy::Partitioned) => sentence![at.node(), HAS, "no quorum", Detail, "a partition", verb("separates", "separated"), "its replicas"],
        Delay::Leaderless(Vacancy::Unnoticed) => sentence![at.node(), HAS, "no leader until an election timeout", verb("expires", "expired")],
        Delay::Leaderless(Vacancy::DeafLeader) => sentence!["the leader", at.of(), verb("hears", "heard"), "from no quorum", Detail, "it", verb("commits", "committed"), "nothing, and its heartbeats", verb("keep", "kept"), "it in office"],
        Delay::Leaderless(Vacancy::AbsentLeader) => sentence!["the leader", at.of(), IS, "out of reach of its followers", Detail, "it", verb("returns", "returned"), "before they", verb("replace", "replaced"), "it"],
        Delay::Leaderless(Vacancy::Failover) => sentence!["failover", HAS, "not yet promoted a follower", at.of()],
        Delay::Leaderless(Vacancy::SelfFenced) => sentence!["the leader", at.of(), verb("fences", "fenced"), "itself", Detail, "it", HAS, "lost contact with the failover monitor"],
        Delay::Leaderless(Vacancy::SplitVote) => sentence!["the leader elections", at.of(), verb("end", "ended"), "in split votes"],
        Delay::Leaderless(Vacancy::SlowVotes) => sentence!["votes for the leader", at.of(), verb("take", "took"), "longer than the election timeout"],
        Delay::Leaderless(Vacancy::LostElection) => sentence!["a candidate", at.of(), verb("gets", "got"), "too few votes"],
        Delay::Leaderless(Vacancy::Voting) => sentence![at.node(), IS, "still electing a leader"],
        Delay::Leaderless(Vacancy::Handover) => sentence!["the leader", at.of(), verb("hands", "handed"), "over to a successor"],
        Delay::Leaderless(Vacancy::Deposed) => sentence!["a follower", at.of(), verb("deposes", "deposed"), "a working leader"],
        Delay::Leaderless(Vacancy::RareHeartbeats) => sentence!["the election timeouts", at.of(), verb("expire", "expired"), "between two heartbeats"],
        Delay::Preempted => sentence!["rival proposers", verb("preempt", "preempted"), "each other's ballots", at.at()],
        Delay::BallotBackoff => sentence!["proposers", verb("back", "backed"), "off after lost ballots", at.at()],
        Delay::Lock => sentence!["requests", verb("wait", "waited"), "for the same lock", at.at()],
        Delay::InDoubtLock => sentence!["an in-doubt transaction", verb("holds", "held"), "a lock", at.at()],
        Delay::FollowerLag => sentence!["a lagging follower", at.of(), HAS, "to catch up"],
        Delay::ProjectionLag => sentence![at.node(), HAS, "not applied the latest event"],
        Delay::CompensationRetry => sentence![at.node(), verb("waits", "waited"), "to retry a failed compensation"],
        Delay::StepRetry => sentence![at.node(), verb("waits", "waited"), "to retry a saga step"],
        Delay::Heartbeat => sentence![at.node(), verb("waits", "waited"), "for its leader's next heartbeat"],
        Delay::Permit => sentence![at.node(), verb("holds", "held"), "back its permits"],
        Delay::Timer => sentence![at.node(), verb("waits", "waited"), "for one of its timers"],
        Delay::Unknown => sentence![at.node(), DOES, "not respond in time"],
        Delay::Redelivery => sentence!["failed deliveries to", at.node(), verb("wait", "waited"), "for redelivery"],
    }
}

#[rustfmt::skip]
fn mechanism_state(mechanism: Mechanism, at: Site<'_>) -> Option<Sentence> {
    use Mechanism as M;
    Some(match mechanism {
        M::Down | M::Crashed => delay_state(Delay::Downtime, at),
        M::ReplicaDown => delay_state(Delay::NoQuorum, at),
        M::LaggingProjection => delay_state(Delay::ProjectionLag, at),
        M::Minority | M::IsolatedReplica => sentence!["a partition", verb("cuts", "cut"), "off", at.replicas()],
        M::NoInstance => sentence!["no instance of", at.node(), IS, "available"],
        M::Shed => sentence![at.queue(), verb("sheds", "shed"), "load"],
        M::Killed => sentence!["liveness probes", verb("restart", "restarted"), at.replicas()],
        M::Replaying => sentence![at.node(), IS, "replaying events"],
        M::Hedged => sentence!["slow calls to", at.node(), verb("get", "got"), "hedged"],
        M::Vetoed => sentence![at.node(), verb("rejects", "rejected"), "its step"],
        M::UnilateralDecision => sentence![at.node(), verb("decides", "decided"), "without the coordinator"],
        M::PresumedAbort => sentence!["the coordinator", at.node(), verb("restarts", "restarted"), "before its decision"],
        M::DisjointQuorums => sentence!["the read and write quorums", at.of(), verb("do", "did"), "not overlap"],
        M::DisjointMajorities => sentence!["a membership change", verb("leaves", "left"), at.node(), "with two disjoint majorities"],
        M::PartialWrite => sentence!["a write", HAS, "reached only some replicas", at.of()],
        M::SloppyQuorum => sentence!["a sloppy quorum", at.of(), verb("stores", "stored"), "a write as a hint"],
        M::OlderTimestamp => sentence!["clock skew", at.at(), verb("gives", "gave"), "a later write an older timestamp"],
        M::DelayedWrite => sentence!["a delayed write", verb("overwrites", "overwrote"), "a newer value", at.at()],
        M::LaggingReplica => sentence![at.replicas(), verb("lags", "lagged"), "behind the writes"],
        M::DeposedLeader => sentence!["a deposed leader", at.of(), "still", verb("serves", "served"), "requests"],
        M::CachedCopy => sentence![at.node(), verb("holds", "held"), "an outdated entry"],
        M::UnreplicatedTail => sentence!["the new leader", at.of(), verb("lacks", "lacked"), "the latest writes"],
        M::Overwritten => sentence!["last-write-wins", at.at(), verb("keeps", "kept"), "only one of two concurrent writes"],
        M::ConcurrentWrite => sentence![at.node(), verb("accepts", "accepted"), "a write while another to that key", IS, "still replicating"],
        M::PartitionedWrite => sentence!["a partition", verb("keeps", "kept"), "the replicas", at.of(), "from seeing each other's writes"],
        M::Merged => sentence!["the replicas", at.of(), verb("merge", "merged"), "concurrent versions of a value"],
        M::Unflushed => sentence![at.node(), verb("acknowledges", "acknowledged"), "writes before they", ARE, "durable"],
        M::EmptyDisk => sentence![at.replicas(), verb("loses", "lost"), "its disk"],
        M::StaleHolder => sentence![at.node(), DOES, "no fencing"],
        M::SlowHolder => sentence!["the holder of a lock", at.at(), verb("outlasts", "outlasted"), "its lease"],
        M::Fenced => sentence![at.node(), verb("rejects", "rejected"), "a stale fencing token"],
        M::Deadlock => sentence!["transactions", verb("deadlock", "deadlocked"), at.at()],
        M::LostUpdate => sentence![at.node(), verb("allows", "allowed"), "lost updates", Detail, "a transaction", verb("overwrites", "overwrote"), "a value that it", HAS, "not read"],
        M::WriteSkew => sentence![at.node(), verb("allows", "allowed"), "write skew", Detail, "two transactions each", verb("change", "changed"), "what the other", HAS, "read"],
        M::Discarded => sentence!["the broker", verb("drops", "dropped"), "events before", at.node(), HAS, "processed them"],
        M::AtMostOnce => sentence!["a failed delivery to", at.node(), IS, "not repeated"],
        M::DeadLetter => sentence!["failed deliveries to", at.node(), verb("end", "ended"), "in the dead-letter queue"],
        M::Expired => sentence!["the retention period", verb("ends", "ended"), "before", at.node(), verb("catches", "caught"), "up"],
        M::Redelivered => sentence!["unacknowledged events", ARE, "redelivered to", at.node()],
        M::DuplicatedMessage => sentence!["the network", verb("duplicates", "duplicated"), "messages", at.between()],
        M::Resent => sentence![at.replicas(), verb("sends", "sent"), "its events again after a restart"],
        M::CompetingRelays => sentence!["several relays", verb("publish", "published"), "the same row of the outbox of", at.node(), Detail, "none", verb("claims", "claimed"), "it first"],
        M::AppliedTwice => sentence![at.node(), verb("applies", "applied"), "a redelivered event twice"],
        M::Reordered => sentence!["events", verb("reach", "reached"), at.node(), "out of order"],
        M::Rebalancing => sentence![at.node(), IS, "rebalancing"],
        M::PollInterval => sentence![at.node(), verb("waits", "waited"), "for its next poll"],
        M::FailingEvent => sentence!["one event", verb("keeps", "kept"), "failing at", at.node(), Detail, "like a poison message, it", verb("blocks", "blocked"), "its partition"],
        M::Burst => sentence!["events", ARE, "published late and in one burst"],
        M::FaultyHandler => sentence!["an event handler of", at.node(), IS, "faulty"],
        M::RepeatedStep => sentence![at.node(), IS, "not idempotent", Detail, "a retry", verb("applies", "applied"), "its saga step twice"],
        M::RejectedStep => sentence![at.node(), verb("commits", "committed"), "a saga step and then", verb("rejects", "rejected"), "it", Detail, "a rejected step", IS, "not compensated"],
        M::UncompensatedStep => sentence!["the saga step at", at.node(), IS, "never undone"],
        M::LateStep => sentence!["the saga step at", at.node(), verb("takes", "took"), "effect after its compensation"],
        M::ExtraCompensation => sentence!["the compensation at", at.node(), verb("undoes", "undid"), "more than its step", HAS, "done"],
        _ => return load_state(mechanism, at),
    })
}

/// The states of load, limits and call policies.
#[rustfmt::skip]
fn load_state(mechanism: Mechanism, at: Site<'_>) -> Option<Sentence> {
    use Mechanism as M;
    Some(match mechanism {
        M::CpuSaturated => sentence![at.node(), verb("runs", "ran"), "out of CPU"],
        M::BusyThreads => sentence!["all threads of", at.node(), ARE, "busy"],
        M::HeldThreads => sentence!["calls to", at.node(), verb("hold", "held"), "the threads of", at.caller()],
        M::HeldConnections => sentence!["all connections from", at.caller(), "to", at.node(), ARE, "in use"],
        M::WaitCycle => sentence!["calls from", at.caller(), "to", at.node(), verb("deadlock", "deadlocked")],
        M::RepeatedWrite => sentence![at.caller(), verb("retries", "retried"), "calls to", at.node(), "whose write", verb("takes", "took"), "effect anyway"],
        M::SeparateWrites => sentence![at.node(), verb("writes", "wrote"), "the row and its event in two separate steps (a dual write)"],
        M::MovedLeader => sentence!["the leader", at.of(), HAS, "moved to", at.region()],
        M::FormerLeader => sentence![at.caller(), verb("keeps", "kept"), "calling the deposed leader", at.of()],
        M::RetryLoad => sentence!["retries", verb("make", "made"), "up most of the load on", at.node()],
        M::SkewedBalancing => sentence!["load balancing", verb("favours", "favoured"), "one replica", at.of()],
        M::BlindBalancing => sentence!["load balancing", verb("ignores", "ignored"), "the load on the replicas", at.of()],
        M::SmallBurst => sentence![at.rate_limit(), verb("allows", "allowed"), "too small a burst", Detail, "the mean load", IS, "below its rate"],
        M::CallTimeout => sentence!["calls from", at.caller(), "to", at.node(), verb("time", "timed"), "out"],
        M::RetryDenied => sentence!["the retry limit on calls to", at.node(), verb("denies", "denied"), "the retry"],
        M::RevisitedHost => sentence!["retries", verb("return", "returned"), "to a failed replica", at.of(), "although another", IS, "up"],
        M::ConnectionLimit => sentence![at.node(), HAS, "reached its connection limit"],
        M::StepInProgress => sentence!["a retry", verb("finds", "found"), "its own first attempt still running at", at.node()],
        M::DeliveryLimit => sentence![at.node(), verb("handles", "handled"), "too few events at a time"],
        _ => return None,
    })
}

#[rustfmt::skip]
fn failure_state(outcome: Outcome, at: Site<'_>) -> Sentence {
    match outcome {
        Outcome::Rejected => sentence![at.queue(), verb("sheds", "shed"), "load"],
        Outcome::Refused => sentence![at.process(), verb("refuses", "refused"), "connections"],
        Outcome::BreakerOpen => sentence!["the circuit breaker for", at.node(), IS, "open"],
        Outcome::BulkheadFull => sentence!["the bulkhead for", at.node(), IS, "full"],
        Outcome::NoConnection => sentence!["no connection to", at.node(), IS, "free"],
        Outcome::TooManyRequests => sentence!["the load", verb("exceeds", "exceeded"), at.rate_limit()],
        Outcome::NotLeader => sentence!["calls", verb("reach", "reached"), "a replica", at.of(), "that", IS, "not the leader"],
        Outcome::Deposed => sentence!["the leader", at.of(), IS, "deposed"],
        Outcome::Unavailable => sentence![at.node(), DOES, "not reach a quorum"],
        Outcome::Conflict => sentence!["transactions", verb("conflict", "conflicted"), at.at()],
        Outcome::Compensated | Outcome::Aborted => sentence![at.node(), verb("rolls", "rolled"), "back"],
        Outcome::Timeout => sentence!["no time", IS, "left for a call to", at.node()],
        Outcome::Error => sentence![at.process(), verb("returns", "returned"), "errors"],
        other => sentence![at.process(), verb("responds", "responded"), format!("with \u{201c}{}\u{201d}", other.word())],
    }
}
