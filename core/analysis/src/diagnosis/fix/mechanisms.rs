//! The cures of each mechanism, and the settings that affect it. The matches are exhaustive, so a new mechanism must declare both.
#![cfg_attr(
    not(test),
    expect(clippy::enum_glob_use, reason = "the rows of the tables would not fit on their lines")
)]

use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::internal::cause::{Delay, Mechanism, Vacancy};

use super::cures::Cure::{self, *};
use Owner::{Call, Node, Replication};
use Setting::{Decisive, Relevant};

/// The object that holds a setting.
enum Owner {
    Node,
    /// The node's `replication`.
    Replication,
    Call,
}

/// A setting, by its path in its owner.
enum Setting {
    Relevant(Owner, &'static str),
    /// Its default can decide a result.
    Decisive(Owner, &'static str),
}

/// A mechanism's cures, the most conventional first, and its settings, the most relevant first.
type Row = (&'static [Cure], &'static [Setting]);

const READ_QUORUM: Setting = Relevant(Replication, "read");
const WRITE_QUORUM: Setting = Relevant(Replication, "write");
const ELECTION_TIMEOUT: Setting = Relevant(Replication, "election_timeout");
const REPLICATION_TIMEOUT: Setting = Relevant(Replication, "timeout");
const REPLICATION_FACTOR: Setting = Relevant(Replication, "replicas");
const LAG: Setting = Relevant(Replication, "lag");
const BATCH: Setting = Relevant(Replication, "batch");
const READS: Setting = Relevant(Replication, "reads");
const REPLICAS: Setting = Relevant(Node, "replicas");
const THREADS: Setting = Relevant(Node, "concurrency");
const CALL_TIMEOUT: Setting = Relevant(Call, "timeout");
const NODE_TIMEOUT: Setting = Relevant(Node, "timeout");

#[rustfmt::skip]
const FAILOVER_SETTINGS: &[Setting] = &[
    Relevant(Call, "retry.attempts"), REPLICAS, Relevant(Call, "health_check.interval"), Relevant(Call, "health_check.fall"), Relevant(Call, "eject.failures"),
];

#[rustfmt::skip]
const OVERLOAD: &[Cure] = &[
    Coalescing, TtlJitter, SmallerBurst, Priorities, CallerQuota, LateScaleDown, ConsistentHashing, Jitter, LoadShedding, Deadlines, NewestFirst, LeastOutstanding,
    LongerQueue, ReadReplicas, Cores, Threads, Replicas, Partitions,
];

/// The cures for a replica that does not answer.
#[rustfmt::skip]
const SILENCE: &[Cure] = &[
    ReplicatedLog, ShortSession, Spread, FastFailover, AttemptTimeout, HealthCheck, Ejection, LeastOutstanding, Hedging, FreshEndpoints, Redundancy, Events, Fallback,
];

/// The cures of a mechanism. Each applies only to some designs.
pub(super) fn cures_of(mechanism: Mechanism) -> impl Iterator<Item = Cure> {
    // A longer timeout would only wait for a stall or a queue to end.
    let is_impatient = matches!(
        mechanism,
        Mechanism::TimedOut(
            Delay::Work | Delay::Network | Delay::Disk | Delay::Replica | Delay::Replication
        )
    );
    of_mechanism(mechanism).0.iter().copied().chain(is_impatient.then_some(LongerTimeout))
}

/// The paths of a mechanism's settings at a node and a call, the most relevant first, each with true if its default can decide a result.
/// A node or call may have only some of them.
pub fn mechanism_settings(mechanism: Mechanism, node: &str, call: &str) -> Vec<(String, bool)> {
    let resolve = |setting: &Setting| {
        let (Relevant(owner, key) | Decisive(owner, key)) = setting;
        let path = match owner {
            Node => format!("nodes.{node}.{key}"),
            Replication => format!("nodes.{node}.replication.{key}"),
            Call => format!("calls.{call}.{key}"),
        };
        (path, matches!(setting, Decisive(..)))
    };
    of_mechanism(mechanism).1.iter().map(resolve).collect()
}

#[rustfmt::skip]
fn of_mechanism(mechanism: Mechanism) -> Row {
    use Mechanism as M;
    match mechanism {
        M::Spent(delay @ (Delay::Timer | Delay::CompensationRetry | Delay::StepRetry)) => (of_delay(delay).0, &[Decisive(Node, "timeout"), Decisive(Replication, "timeout")]),
        M::Spent(delay) | M::Unfinished(delay) | M::Compensating(delay) => of_delay(delay),
        M::TimedOut(delay) => of_timeout(delay),
        M::Failed(outcome) => of_failure(outcome),
        M::NoLeader(vacancy) => of_vacancy(vacancy),
        M::Minority | M::ReplicaDown => of_delay(Delay::NoQuorum),
        M::NoInstance => (&[ShallowReadiness, PanicThreshold, SurgeRollout, FreshEndpoints, Spread, Redundancy, Fallback], FAILOVER_SETTINGS),
        M::Down | M::Crashed => (&[
            ReplicatedLog, GracefulShutdown, SurgeRollout, Readiness, ShortSession, Spread, SecondAttempt, FastFailover, Reconnect, HealthCheck, FreshEndpoints, Redundancy, Events, Fallback, PatientRetry,
        ], FAILOVER_SETTINGS),
        M::Killed => (&[ShallowLiveness], &[]),
        M::Shed | M::Burst | M::BusyThreads => (OVERLOAD, &[THREADS, REPLICAS]),
        M::CpuSaturated => (&[LateScaleDown, NoCpuLimit, Cores, Replicas], &[Relevant(Node, "cpu.cores"), REPLICAS]),
        M::HeldThreads => (&[Bulkhead, AttemptTimeout, Deadlines, Breaker, Events, Fallback], &[CALL_TIMEOUT]),
        M::CallTimeout => (&[UntriedHost, SecondAttempt], &[CALL_TIMEOUT]),
        M::RetryLoad => (&[RetryBudget, OneRetryLayer, Cancellation, Jitter, Breaker], &[Relevant(Call, "retry.attempts"), Relevant(Call, "retry.budget")]),
        M::RetryDenied => (&[LargerRetryBudget], &[Relevant(Call, "retry.active"), Relevant(Call, "retry.budget"), Relevant(Call, "retry.tokens")]),
        M::RevisitedHost => (&[UntriedHost], &[Relevant(Call, "retry.host")]),
        M::SkewedBalancing => (&[BoundedLoad, LeastOutstanding, Ejection], &[]),
        M::BlindBalancing => (&[LeastOutstanding, Ejection], &[]),
        M::SmallBurst => (&[LargerBurst], &[Relevant(Node, "limit.burst"), Relevant(Call, "limit.burst")]),
        M::Hedged => (&[IdempotencyKeys, SafeRetries, HedgeBudget], &[Relevant(Call, "hedge.after")]),
        M::Replaying => (&[Snapshots, Durability], &[]),
        M::Vetoed => (&[], &[Relevant(Node, "refuse")]),
        M::PresumedAbort => (&[ReplicatedLog], &[]),
        M::UnilateralDecision => (&[BlockingCommit], &[]),
        M::DisjointQuorums => (&[OverlappingQuorums, StrictQuorum, SessionReads], &[Decisive(Replication, "read"), REPLICATION_FACTOR, Decisive(Replication, "write")]),
        M::PartialWrite => (&[WriteBack], &[READ_QUORUM, REPLICATION_FACTOR, Decisive(Replication, "write_back")]),
        M::SloppyQuorum => (&[StrictQuorum], &[Relevant(Replication, "spares"), Relevant(Replication, "handoff"), READ_QUORUM, WRITE_QUORUM]),
        M::OlderTimestamp => (&[OrderedWrites, KeepConflicts], &[Decisive(Replication, "read_before_write"), Decisive(Replication, "hybrid_clock")]),
        M::DelayedWrite => (&[IdempotencyKeys, SafeRetries], &[Relevant(Call, "retry.idempotent_only")]),
        M::LaggingReplica => (&[SessionReads, LeaderReads, OverlappingQuorums, SyncReplication], &[LAG, BATCH, READS]),
        M::IsolatedReplica => (&[SessionReads, LeaderReads, OverlappingQuorums], &[READS, READ_QUORUM, WRITE_QUORUM]),
        M::DeposedLeader => (&[LeaderReads, LeaderLease], &[Decisive(Replication, "fencing")]),
        M::CachedCopy => (&[Invalidation, SharedCache], &[Decisive(Node, "ttl"), Decisive(Node, "hit_ratio")]),
        M::LaggingProjection => of_delay(Delay::ProjectionLag),
        M::UnreplicatedTail => (&[ReplicatedAcks, LeaderLease, CleanElection, SyncReplication], &[LAG, BATCH, Decisive(Replication, "acknowledge")]),
        M::Overwritten => (&[KeepConflicts], &[Decisive(Replication, "conflicts")]),
        M::ConcurrentWrite | M::PartitionedWrite | M::Merged => (&[KeepConflicts], &[]),
        M::Unflushed => (&[Durability, WriteThrough], &[Relevant(Replication, "durability")]),
        M::EmptyDisk => (&[ReplicatedAcks, OverlappingQuorums, AntiEntropy], &[REPLICATION_FACTOR, WRITE_QUORUM, READ_QUORUM, REPLICATION_TIMEOUT]),
        M::DisjointMajorities => (&[JointConsensus, OverlappingQuorums], &[]),
        M::StaleHolder | M::SlowHolder => (&[Fencing, ReplicatedLog, LongerLease], &[Decisive(Node, "lease")]),
        M::Fenced => (&[RetryWholeRequest, LongerLease], &[]),
        M::Deadlock => (&[RetryConflicts], &[]),
        M::LostUpdate | M::WriteSkew => (&[Isolation], &[Decisive(Node, "isolation")]),
        M::Discarded => (&[Durability, AtLeastOnce, ReplicatedAcks, CleanElection], &[]),
        M::Expired | M::DeadLetter => (&[KeepEvents], &[]),
        M::AtMostOnce => (&[AtLeastOnce], &[]),
        M::Redelivered | M::DuplicatedMessage | M::Resent | M::AppliedTwice => (&[IdempotencyKeys, TransactionalPublish, CheckedEvents, IdempotentSteps], &[]),
        M::Reordered => (&[CheckedEvents, OrderedDelivery], &[]),
        M::Rebalancing => (&[CooperativeRebalance, StaticMembership, ShortSession], &[]),
        M::PollInterval => (&[FasterPolling], &[]),
        M::FailingEvent => (&[DeadLetterQueue], &[]),
        M::FaultyHandler => (&[FreshSnapshots], &[]),
        M::RepeatedStep | M::ExtraCompensation | M::RejectedStep => (&[IdempotentSteps], &[]),
        M::UncompensatedStep => (&[CompensateUnknown, PersistentCompensation], &[]),
        M::LateStep => (&[AwaitSteps, IdempotentSteps], &[]),
        M::Unknown => (&[], &[]),
    }
}

#[rustfmt::skip]
fn of_timeout(delay: Delay) -> Row {
    match (delay, of_delay(delay)) {
        (Delay::Work, (cures, _)) => (cures, &[
            NODE_TIMEOUT, CALL_TIMEOUT, Decisive(Node, "handlers"), Decisive(Node, "work"), Decisive(Node, "read"), Decisive(Node, "write"), Decisive(Node, "transactions"),
        ]),
        (_, (cures, [])) => (cures, &[NODE_TIMEOUT, CALL_TIMEOUT]),
        (_, row) => row,
    }
}

#[rustfmt::skip]
fn of_delay(delay: Delay) -> Row {
    use Delay as D;
    match delay {
        D::Queue => (OVERLOAD, &[Decisive(Node, "concurrency"), REPLICAS]),
        D::Work => (&[ParallelCalls, EarlyRefresh, LeastOutstanding, Hedging, Events, Fallback], &[
            THREADS, REPLICAS, Decisive(Node, "handlers"), Decisive(Node, "work"), Decisive(Node, "read"), Decisive(Node, "write"), Decisive(Node, "transactions"),
        ]),
        D::Throttled => (&[NoCpuLimit, Cores], &[Relevant(Node, "cpu.limit")]),
        D::Network => (&[ParallelCalls, NearestReplica, KeepAlive, Hedging, Events], &[]),
        D::Retransmission | D::LostMessage => (&[Hedging, AttemptTimeout, Retry], &[]),
        D::Partition | D::Downtime | D::Pause | D::FailedAttempt => (SILENCE, &[]),
        D::Admission => (&[AttemptTimeout, LargerBurst, Permits, RateLimit], &[Decisive(Call, "bulkhead.permits"), Decisive(Call, "limit.rate"), CALL_TIMEOUT]),
        D::Connection => (&[KeepAlive, EarlyRelease, SmallerPools, AttemptTimeout, Connections], &[Decisive(Call, "connections.size")]),
        D::Backoff => (&[Ejection, ShorterBackoff], &[Relevant(Call, "retry.backoff"), Decisive(Call, "retry.base"), Decisive(Call, "retry.cap")]),
        D::HedgeDelay => (&[Hedging], &[Relevant(Call, "hedge.after")]),
        D::Disk => (&[MajorityQuorums, Pipelining], &[Decisive(Node, "fsync")]),
        D::Replica | D::Replication => (&[MajorityQuorums, SpeculativeReads, Pipelining, LeaseReads], &[
            READ_QUORUM, REPLICATION_FACTOR, WRITE_QUORUM, Relevant(Node, "read"), Relevant(Node, "write"),
        ]),
        D::NoQuorum => (&[Spread, MajorityQuorums, SpeculativeReads, CheckQuorum, Voters, SecondAttempt, Ejection], &[WRITE_QUORUM, REPLICATION_FACTOR, READ_QUORUM]),
        D::Leaderless(vacancy) => of_vacancy(vacancy),
        D::Preempted | D::BallotBackoff => (&[SingleProposer], &[Decisive(Replication, "proposers"), Relevant(Replication, "backoff")]),
        D::Lock => (&[DeadlockDetection, OptimisticLocking, ReplicatedLog], &[]),
        D::InDoubtLock => (&[ReplicatedLog], &[]),
        D::LeaseExpiry => (&[ShorterLease], &[Decisive(Node, "lease")]),
        D::FollowerLag => (&[Pipelining, MajorityQuorums], &[LAG, BATCH]),
        D::Heartbeat => (&[AnnounceCommits, Heartbeats], &[Relevant(Replication, "heartbeat"), READS]),
        D::ProjectionLag => (&[Durability, FasterPolling], &[Decisive(Node, "poll")]),
        D::CompensationRetry | D::StepRetry | D::Timer => (&[ReplicatedLog, SpeculativeReads, StepTimeout], &[]),
        D::Permit => (&[LargerBurst, RateLimit], &[Relevant(Node, "limit.wait"), Relevant(Node, "limit.rate")]),
        D::Unknown => (&[], &[]),
    }
}

#[rustfmt::skip]
fn of_vacancy(vacancy: Vacancy) -> Row {
    use Vacancy as V;
    const TIMERS: &[Setting] = &[ELECTION_TIMEOUT, REPLICATION_TIMEOUT];
    match vacancy {
        V::NoMajority | V::NoCommitQuorum => (&[Spread, MajorityQuorums, Voters], &[
            REPLICATION_FACTOR, Relevant(Replication, "election_quorum"), Relevant(Replication, "commit_quorum"),
        ]),
        V::Partitioned => (&[Spread, CheckQuorum, MajorityQuorums, Voters], TIMERS),
        V::Unnoticed | V::Failover | V::SelfFenced => (&[FastFailover, CheckQuorum, Retry, PatientRetry], TIMERS),
        V::Voting | V::LostElection | V::Handover => (&[PreVote, ElectionJitter, FastFailover, Retry, PatientRetry], TIMERS),
        V::SplitVote => (&[ElectionJitter, PreVote], &[Relevant(Replication, "election_spread")]),
        V::SlowVotes => (&[SlowerElections], &[ELECTION_TIMEOUT, REPLICATION_TIMEOUT, Relevant(Node, "fsync")]),
        V::Deposed => (&[PreVote, StickyLeader, SlowerElections], &[ELECTION_TIMEOUT, REPLICATION_TIMEOUT, Decisive(Replication, "pre_vote")]),
        V::RareHeartbeats => (&[Heartbeats, SlowerElections], &[ELECTION_TIMEOUT, Relevant(Replication, "heartbeat")]),
    }
}

#[rustfmt::skip]
fn of_failure(outcome: Outcome) -> Row {
    use Outcome as O;
    match outcome {
        O::Rejected => of_delay(Delay::Queue),
        O::Unavailable => of_delay(Delay::NoQuorum),
        O::NoConnection => of_delay(Delay::Connection),
        O::Refused => of_mechanism(Mechanism::Down),
        O::Timeout => (SILENCE, FAILOVER_SETTINGS),
        O::BreakerOpen => (&[QuickReset, Ejection, TolerantBreaker, Fallback], &[Relevant(Call, "breaker.failures"), Decisive(Call, "breaker.open")]),
        O::BulkheadFull => (&[AttemptTimeout, Fallback, Permits], &[Decisive(Call, "bulkhead.permits")]),
        O::TooManyRequests => (&[LargerBurst, PerUserLimit, RateLimit], &[
            Decisive(Node, "limit.rate"), Decisive(Call, "limit.rate"), Decisive(Node, "limit.limit"), Decisive(Call, "limit.limit"),
        ]),
        O::Error | O::BadGateway | O::ServiceUnavailable | O::GatewayTimeout => (&[Canary, Ejection, Retry, Fallback], FAILOVER_SETTINGS),
        O::NotLeader | O::Deposed => (&[Retry, FreshEndpoints, FastFailover, PatientRetry], FAILOVER_SETTINGS),
        O::Conflict | O::Aborted => (&[RetryConflicts, RetryWholeRequest, Jitter], FAILOVER_SETTINGS),
        O::Success | O::Fallback | O::Compensated | O::Miss | O::Cancelled | O::Declined | O::BadRequest | O::Unauthorized | O::Forbidden | O::NotFound => (&[], FAILOVER_SETTINGS),
    }
}

/// The cures that a failed result suggests by itself. A measured cause names only the largest part of a harm, and often only the fault that
/// exposes a missing guarantee.
#[rustfmt::skip]
pub(super) fn cures_of_result(id: &str) -> &'static [Cure] {
    match id {
        "duplicates" | "no-event-twice" | "events_twice" | "published_twice" | "exactly-once" => &[
            IdempotencyKeys, IdempotentSteps, TransactionalPublish, CheckedEvents, SafeRetries, AtLeastOnce,
        ],
        "linearizable" | "sequential" => &[OverlappingQuorums, StrictQuorum, LeaderReads, WriteBack, OrderedWrites, ReplicatedAcks, LeaderLease, Durability, IdempotencyKeys, SafeRetries],
        "stale_reads" | "stale_answers" | "stale_cost" | "outdated" | "bounded-staleness" => &[OverlappingQuorums, StrictQuorum, LeaderReads, Invalidation, ReplicatedAcks, LeaderLease],
        "read-your-writes" | "monotonic-reads" => &[SessionReads, LeaderReads, Invalidation, ReplicatedAcks, OrderedWrites],
        "causal" | "causal-reads" | "monotonic-writes" | "writes-follow-reads" => &[CausalOrder, SessionReads, OrderedWrites, LeaderReads],
        "nothing-lost" | "writes_lost" => &[Durability, WriteThrough, ReplicatedAcks, LeaderLease, KeepConflicts, OrderedWrites],
        "updates-kept" | "updates_lost" | "items_back" | "conflicts_found" => &[KeepConflicts],
        "election-safety" | "leader-completeness" | "state-machine-safety" | "log-matching" | "one-majority" | "one-value" => &[JointConsensus, OverlappingQuorums, Durability, LeaderLease],
        "complete" | "converges" | "lacking" => &[AntiEntropy],
        "all-or-compensated" | "nothing-stuck" => &[IdempotentSteps, CompensateUnknown, AwaitSteps, PersistentCompensation, ReplicatedLog, ReplicatedAcks],
        "atomic" | "money-conserved" => &[BlockingCommit, CompensateUnknown, PersistentCompensation, AtLeastOnce, CheckedEvents, ReplicatedAcks, Durability],
        "nobody-in-doubt" | "in_doubt" | "left_in_doubt" | "locked" => &[ReplicatedLog],
        "serializable" | "anomalies" | "rules-hold" | "adds-up" => &[Isolation, Fencing, IdempotentSteps, CompensateUnknown],
        "mutual-exclusion" => &[Fencing, ReplicatedLog],
        "no-event-lost" | "events_lost" | "dead_letters" => &[AtLeastOnce, Durability, ReplicatedAcks, CleanElection, ConfirmedPublish, KeepEvents],
        "events-in-order" => &[OrderedDelivery, IdempotencyKeys],
        "rows-and-events" | "rows_untold" | "events_phantom" => &[Outbox, ReplicatedAcks, Durability],
        "orders-whole" | "orders_torn" | "phantoms" => &[CheckedEvents, AtLeastOnce],
        "replay-equals-state" | "wrong_states" => &[FreshSnapshots],
        "no-forgery" | "forgeries_accepted" => &[Authentication],
        "data-at-home" => &[GeoPartitioning],
        "amplification" | "peak" | "finished" => &[Jitter, TransientRetries, OneRetryLayer, RetryBudget, HedgeBudget],
        "wasted" => &[Deadlines, Cancellation],
        "store_peak" => &[Coalescing, TtlJitter],
        "ballots" | "contested" | "longest_decree" => &[SingleProposer],
        "keys_moved" | "largest_shard" | "busiest_shard" => &[ConsistentHashing],
        "backlog" | "event_p99" | "event_mean" | "drained" | "partition_lag" | "chain_p99" | "chain_mean" => &[DeadLetterQueue, Partitions],
        "rebalances" | "ownerless" => &[CooperativeRebalance, StaticMembership, ShortSession],
        "outbox_p99" | "projection_lag" | "projection_mean" | "projection_behind" => &[FasterPolling],
        "replay_time" | "replayed" | "rebuilt" => &[Snapshots, Durability],
        "no-crash-loop" | "restarts" | "liveness_restarts" | "serving" | "longest_start" | "connections_refused" => &[ShallowLiveness, SmallerPools],
        "aborted_at_shutdown" => &[GracefulShutdown],
        "scaling_reversals" => &[LateScaleDown],
        "throttled_periods" => &[NoCpuLimit],
        "oom_kills" => &[LoadShedding],
        "misdirected" | "forgotten" => &[FreshEndpoints],
        "cost" | "cost_per_million" => &[ScaleIn],
        _ => &[],
    }
}
