//! The cures of each mechanism, and the settings that affect it. The matches are exhaustive, so a new mechanism must declare both.
#![cfg_attr(
    not(test),
    expect(clippy::enum_glob_use, reason = "the rows of the tables would not fit on their lines")
)]

use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::cause::{Delay, Mechanism, Vacancy};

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

/// One half of the tables. Each half is compiled separately, so the page, which reads only the settings, does not download the cures.
trait Column: Sized + 'static {
    fn of(row: Row) -> &'static [Self];

    /// The half of a row that has the cures of `delay` and these settings.
    fn with_settings(delay: Delay, settings: &'static [Setting]) -> &'static [Self];
}

impl Column for Cure {
    fn of((cures, _): Row) -> &'static [Self] {
        cures
    }

    fn with_settings(delay: Delay, _: &'static [Setting]) -> &'static [Self] {
        of_delay(delay)
    }
}

impl Column for Setting {
    #[inline]
    fn of((_, settings): Row) -> &'static [Self] {
        settings
    }

    fn with_settings(_: Delay, settings: &'static [Setting]) -> &'static [Self] {
        settings
    }
}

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
    Coalescing, TtlJitter, SmallerBurst, Priorities, ThreadQuota, LateScaleDown, ConsistentHashing, Jitter, LoadShedding, Deadlines, NewestFirst,
    LeastOutstanding, PerRequestBalancing, LargerCache, ReadReplicas, Cores, Threads, Replicas, Partitions,
];

/// The cures for a replica that does not answer.
#[rustfmt::skip]
const SILENCE: &[Cure] = &[
    MissOnError, ReplicatedLog, ShortSession, Spread, FastFailover, LeaderAsReader, AttemptTimeout, HealthCheck, Ejection, LeastOutstanding, Hedging, FreshEndpoints, Redundancy, OwnFallback, Fallback,
];

/// The cures of a mechanism, other than a new value for one of its settings. Each applies only to some designs.
pub(super) fn cures_of(mechanism: Mechanism) -> impl Iterator<Item = Cure> {
    // A longer timeout would only wait for a stall or a queue to end.
    let is_impatient = matches!(
        mechanism,
        Mechanism::TimedOut(
            Delay::Work | Delay::Network | Delay::Disk | Delay::Replica | Delay::Replication
        )
    );
    of_mechanism::<Cure>(mechanism).iter().copied().chain(is_impatient.then_some(LongerTimeout))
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
    of_mechanism::<Setting>(mechanism).iter().map(resolve).collect()
}

#[rustfmt::skip]
fn of_mechanism<T: Column>(mechanism: Mechanism) -> &'static [T] {
    use Mechanism as M;
    T::of(match mechanism {
        M::Spent(delay @ (Delay::Timer | Delay::CompensationRetry | Delay::StepRetry)) => return T::with_settings(delay, &[Decisive(Node, "timeout"), Decisive(Replication, "timeout")]),
        M::Spent(delay) | M::Unfinished(delay) | M::Compensating(delay) => return of_delay(delay),
        M::TimedOut(delay) => return of_timeout(delay),
        M::Failed(outcome) => return of_failure(outcome),
        M::NoLeader(vacancy) => return of_vacancy(vacancy),
        M::Minority | M::ReplicaDown => return of_delay(Delay::NoQuorum),
        M::NoInstance => (&[ShallowReadiness, StartupProbe, BoundedMemory, PanicThreshold, SurgeRollout, FreshEndpoints, Spread, Redundancy, Fallback], FAILOVER_SETTINGS),
        M::Down | M::Crashed => (&[
            MissOnError, ReplicatedLog, StartupProbe, BoundedMemory, GracefulShutdown, SurgeRollout, Readiness, ShortSession, Spread,
            LeaderAsReader, SecondAttempt, FastFailover, Reconnect, HealthCheck, FreshEndpoints, Redundancy, OwnFallback, Fallback, PatientRetry,
        ], FAILOVER_SETTINGS),
        M::Killed => (&[StartupProbe, ShallowLiveness], &[]),
        M::Shed | M::Burst | M::BusyThreads => (OVERLOAD, &[THREADS, REPLICAS]),
        M::CpuSaturated => (&[LateScaleDown, NoCpuLimit, Cores, Replicas], &[Relevant(Node, "cpu.cores"), REPLICAS]),
        M::HeldThreads => (&[Bulkheads, Bulkhead, AttemptTimeout, Deadlines, Breaker, Fallback], &[CALL_TIMEOUT]),
        M::CallTimeout => (&[UntriedHost, SecondAttempt], &[CALL_TIMEOUT]),
        M::RetryLoad => (&[RetryBudget, OneRetryLayer, Cancellation, Jitter, Breaker], &[Relevant(Call, "retry.attempts"), Relevant(Call, "retry.budget")]),
        M::RetryDenied => (&[], &[Relevant(Call, "retry.active"), Relevant(Call, "retry.budget"), Relevant(Call, "retry.tokens")]),
        M::RevisitedHost => (&[UntriedHost], &[Relevant(Call, "retry.host")]),
        M::SkewedBalancing => (&[PerRequestBalancing, BoundedLoad, LeastOutstanding, Ejection], &[]),
        M::BlindBalancing => (&[LeastOutstanding, Ejection], &[]),
        M::SmallBurst => (&[], &[Relevant(Node, "limit.burst"), Relevant(Call, "limit.burst")]),
        M::Hedged => (&[IdempotencyKeys, SafeRetries], &[Relevant(Call, "hedge.after")]),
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
        M::LaggingProjection => return of_delay(Delay::ProjectionLag),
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
        M::CompetingRelays => (&[SingleRelay], &[Relevant(Node, "outbox.relays")]),
        M::Reordered => (&[CheckedEvents, OrderedDelivery], &[]),
        M::Rebalancing => (&[CooperativeRebalance, StaticMembership, ShortSession], &[]),
        M::PollInterval => (&[FasterPolling], &[]),
        M::FailingEvent => (&[DeadLetterQueue], &[]),
        M::FaultyHandler => (&[FreshSnapshots], &[]),
        M::RepeatedStep | M::ExtraCompensation | M::RejectedStep => (&[IdempotentSteps], &[]),
        M::UncompensatedStep => (&[CompensateUnknown, PersistentCompensation, Compensation], &[]),
        M::LateStep => (&[AwaitSteps, IdempotentSteps], &[]),
        M::ConnectionLimit => (&[SmallerPools], &[Relevant(Node, "connections.most")]),
        M::StepInProgress => (&[StepTimeout], &[CALL_TIMEOUT]),
        M::DeliveryLimit | M::HeldConnections | M::WaitCycle | M::RepeatedWrite | M::SeparateWrites | M::MovedLeader | M::FormerLeader | M::Unknown => (&[], &[]),
    })
}

#[rustfmt::skip]
fn of_timeout<T: Column>(delay: Delay) -> &'static [T] {
    let settings: &[Setting] = match (delay, of_delay::<Setting>(delay)) {
        (Delay::Work, _) => &[
            NODE_TIMEOUT, CALL_TIMEOUT, Decisive(Node, "handlers"), Decisive(Node, "work"), Decisive(Node, "read"), Decisive(Node, "write"), Decisive(Node, "transactions"),
        ],
        (_, []) => &[NODE_TIMEOUT, CALL_TIMEOUT],
        (_, settings) => settings,
    };
    T::with_settings(delay, settings)
}

#[rustfmt::skip]
fn of_delay<T: Column>(delay: Delay) -> &'static [T] {
    use Delay as D;
    T::of(match delay {
        D::Queue => (OVERLOAD, &[Decisive(Node, "concurrency"), REPLICAS]),
        D::Work => (&[ParallelCalls, EarlyRefresh, LeastOutstanding, Hedging, Fallback], &[
            THREADS, REPLICAS, Decisive(Node, "handlers"), Decisive(Node, "work"), Decisive(Node, "read"), Decisive(Node, "write"), Decisive(Node, "transactions"),
        ]),
        D::Throttled => (&[NoCpuLimit, Cores], &[Relevant(Node, "cpu.limit")]),
        D::Network => (&[ParallelCalls, NearestReplica, Hedging], &[]),
        D::Retransmission | D::LostMessage => (&[Hedging, AttemptTimeout, Retry], &[]),
        D::Partition | D::Downtime | D::Pause | D::FailedAttempt => (SILENCE, &[]),
        D::Admission => (&[AttemptTimeout, Permits, RateLimit], &[Decisive(Call, "bulkhead.permits"), Decisive(Call, "limit.rate"), CALL_TIMEOUT]),
        D::Connection => (&[SmallerPools, PoolQuota, AttemptTimeout, Connections], &[Decisive(Call, "connections.size")]),
        D::Backoff => (&[MissOnError, Ejection], &[Relevant(Call, "retry.backoff"), Decisive(Call, "retry.base"), Decisive(Call, "retry.cap")]),
        D::HedgeDelay => (&[Hedging], &[Relevant(Call, "hedge.after")]),
        D::Disk => (&[MajorityQuorums, Pipelining], &[Decisive(Node, "fsync")]),
        D::Replica | D::Replication => (&[MajorityQuorums, SpeculativeReads, Pipelining, LeaseReads, DrainRegion], &[
            READ_QUORUM, REPLICATION_FACTOR, WRITE_QUORUM, Relevant(Node, "read"), Relevant(Node, "write"),
        ]),
        D::NoQuorum => (&[Spread, MajorityQuorums, SpeculativeReads, CheckQuorum, Voters, SecondAttempt, Ejection], &[WRITE_QUORUM, REPLICATION_FACTOR, READ_QUORUM]),
        D::Leaderless(vacancy) => return of_vacancy(vacancy),
        D::Preempted | D::BallotBackoff => (&[SingleProposer], &[Decisive(Replication, "proposers"), Relevant(Replication, "backoff")]),
        D::Lock => (&[DeadlockDetection, OptimisticLocking, ReplicatedLog], &[]),
        D::InDoubtLock => (&[ReplicatedLog], &[]),
        D::LeaseExpiry => (&[ShorterLease], &[Decisive(Node, "lease")]),
        D::FollowerLag => (&[Pipelining, MajorityQuorums], &[LAG, BATCH]),
        D::Heartbeat => (&[AnnounceCommits, Heartbeats], &[Relevant(Replication, "heartbeat"), READS]),
        D::ProjectionLag => (&[Durability, FasterPolling], &[Decisive(Node, "poll")]),
        D::CompensationRetry | D::StepRetry | D::Timer => (&[ReplicatedLog, SpeculativeReads, StepTimeout], &[]),
        D::Permit => (&[RateLimit], &[Relevant(Node, "limit.wait"), Relevant(Node, "limit.rate")]),
        D::Redelivery => (&[Retry], &[]),
        D::Unknown => (&[], &[]),
    })
}

#[rustfmt::skip]
fn of_vacancy<T: Column>(vacancy: Vacancy) -> &'static [T] {
    use Vacancy as V;
    const TIMERS: &[Setting] = &[ELECTION_TIMEOUT, REPLICATION_TIMEOUT];
    T::of(match vacancy {
        V::NoMajority | V::NoCommitQuorum => (&[Spread, MajorityQuorums, Voters], &[
            REPLICATION_FACTOR, Relevant(Replication, "election_quorum"), Relevant(Replication, "commit_quorum"),
        ]),
        V::Partitioned => (&[Spread, CheckQuorum, MajorityQuorums, Voters], TIMERS),
        V::DeafLeader => (&[CheckQuorum, Retry, PatientRetry], &[Relevant(Replication, "check_quorum")]),
        V::Unnoticed | V::AbsentLeader | V::Failover | V::SelfFenced => (&[FastFailover, CheckQuorum, Retry, PatientRetry], TIMERS),
        V::Voting | V::LostElection | V::Handover => (&[PreVote, ElectionJitter, FastFailover, Retry, PatientRetry], TIMERS),
        V::SplitVote => (&[ElectionJitter, PreVote], &[Relevant(Replication, "election_spread")]),
        V::SlowVotes => (&[SlowerElections], &[ELECTION_TIMEOUT, REPLICATION_TIMEOUT, Relevant(Node, "fsync")]),
        V::Deposed => (&[PreVote, StickyLeader, SlowerElections], &[ELECTION_TIMEOUT, REPLICATION_TIMEOUT, Decisive(Replication, "pre_vote")]),
        V::RareHeartbeats => (&[Heartbeats, SlowerElections], &[ELECTION_TIMEOUT, Relevant(Replication, "heartbeat")]),
    })
}

#[rustfmt::skip]
fn of_failure<T: Column>(outcome: Outcome) -> &'static [T] {
    use Outcome as O;
    T::of(match outcome {
        O::Rejected => return of_delay(Delay::Queue),
        O::Unavailable => return of_delay(Delay::NoQuorum),
        O::NoConnection => return of_delay(Delay::Connection),
        O::Refused => return of_mechanism(Mechanism::Down),
        O::Timeout => (SILENCE, FAILOVER_SETTINGS),
        O::BreakerOpen => (&[Ejection, TolerantBreaker, Fallback], &[Relevant(Call, "breaker.failures"), Decisive(Call, "breaker.open")]),
        O::BulkheadFull => (&[AttemptTimeout, Fallback, Permits], &[Decisive(Call, "bulkhead.permits")]),
        O::TooManyRequests => (&[PerUserLimit, RateLimit], &[
            Decisive(Node, "limit.rate"), Decisive(Call, "limit.rate"), Decisive(Node, "limit.limit"), Decisive(Call, "limit.limit"),
        ]),
        O::Error | O::BadGateway | O::ServiceUnavailable | O::GatewayTimeout => (&[Canary, Ejection, Retry, Fallback], FAILOVER_SETTINGS),
        O::NotLeader | O::Deposed => (&[Retry, FreshEndpoints, FastFailover, PatientRetry], FAILOVER_SETTINGS),
        O::Conflict | O::Aborted => (&[RetryConflicts, RetryWholeRequest, Jitter], FAILOVER_SETTINGS),
        O::Success | O::Fallback | O::Compensated | O::Miss | O::Cancelled | O::Declined | O::BadRequest | O::Unauthorized | O::Forbidden | O::NotFound => (&[], FAILOVER_SETTINGS),
    })
}

/// A mechanism that no trace measures. Only the rerun of its cure confirms it.
#[derive(Clone, Copy)]
pub(super) enum Untraced {
    AbandonedWork,
    AbruptShutdown,
    CacheStampede,
    CrashLoop,
    DualWrite,
    EarlyEviction,
    ExcessAttempts,
    Flapping,
    ForeignShard,
    ForgedRequest,
    IdleReplicas,
    MissedWrite,
    MissingDependency,
    SerialDelivery,
    StaleEndpoints,
    UnconfirmedPublish,
    UnevenPlacement,
}

#[rustfmt::skip]
pub(super) fn cures_of_untraced(mechanism: Untraced) -> &'static [Cure] {
    use Untraced as U;
    match mechanism {
        U::AbandonedWork => &[Deadlines, Cancellation],
        U::AbruptShutdown => &[GracefulShutdown],
        U::CacheStampede => &[Coalescing, TtlJitter],
        U::CrashLoop => &[ShallowLiveness, SmallerPools, StartupProbe, BoundedMemory, DeadLetterQueue],
        U::DualWrite => &[Outbox],
        U::EarlyEviction => &[LongerTtl, LargerCache],
        U::ExcessAttempts => &[Jitter, TransientRetries, OneRetryLayer, RetryBudget],
        U::Flapping => &[LateScaleDown],
        U::ForeignShard => &[GeoPartitioning],
        U::ForgedRequest => &[Authentication],
        U::IdleReplicas => &[ScaleIn],
        U::MissedWrite => &[AntiEntropy],
        U::MissingDependency => &[CausalOrder],
        U::SerialDelivery => &[TopicQuota, Partitions],
        U::StaleEndpoints => &[FreshEndpoints],
        U::UnconfirmedPublish => &[ConfirmedPublish],
        U::UnevenPlacement => &[ConsistentHashing],
    }
}
