//! Every cure, with the function that turns it into settings. That function offers nothing where the cure does not apply or is in place.

mod caches;
mod calls;
mod capacity;
mod consistency;
mod events;
mod isolation;
mod part;
mod placement;
#[cfg(test)]
mod recipes;
mod retries;
mod scope;
mod services;
mod stores;
mod transactions;

pub(super) use part::{Context, part_noun, topic_noun, upstream_routes};
use scope::Scope;
pub(super) use scope::Site;

/// The kinds of cures, in the order in which the search resorts to them.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Class {
    /// Rules out an anomaly whatever the timing. No other class fixes a check of correctness.
    Guarantee,
    /// Removes or contains a mechanism without more machines.
    Policy,
    /// Adds replicas that take over from a failed one.
    Redundancy,
    /// Gives something up: a full response, or a region.
    Degradation,
    /// Raises a timeout or a limit.
    Headroom,
    /// Adds threads, cores or replicas that share the load.
    Capacity,
}

pub(super) struct Definition {
    pub(super) class: Class,
    /// The name of a design with this cure.
    pub(super) name: &'static str,
    /// The lab that shows the pattern, if any. It is only printed.
    pub(super) lab: &'static str,
    pub(super) scope: Scope,
}

macro_rules! cures {
    ($($cure:ident: $class:ident, $name:literal, $lab:literal, $scope:ident($($build:expr),+);)*) => {
        /// A pattern that removes or contains a mechanism.
        #[derive(Clone, Copy, PartialEq, Eq, Debug)]
        pub(super) enum Cure { $($cure),* }

        #[cfg(test)]
        const ALL: &[Cure] = &[$(Cure::$cure),*];

        static DEFINITIONS: &[Definition] = &[$(Definition { class: Class::$class, name: $name, lab: $lab, scope: Scope::$scope($($build),+) }),*];
    };
}

impl Cure {
    pub(super) fn definition(self) -> &'static Definition {
        &DEFINITIONS[self as usize]
    }
}

cures! {
    IdempotencyKeys: Guarantee, "Idempotency keys", "idempotency-keys", Downstream(transactions::idempotency_keys);
    SafeRetries: Guarantee, "Safe retries", "retry-rules", Upstream(retries::safe_retries);
    IdempotentSteps: Guarantee, "Idempotent steps", "idempotency-keys", AnyNode(transactions::idempotent_steps);
    Compensation: Guarantee, "Compensation", "saga-orchestration", AnyNode(transactions::missing_compensations);
    CompensateUnknown: Guarantee, "Compensate unknown steps", "", AnyNode(transactions::compensate_unknown);
    AwaitSteps: Guarantee, "Wait for running steps", "", AnyNode(transactions::await_steps);
    PersistentCompensation: Guarantee, "Retry compensations", "", AnyNode(transactions::persistent_compensation);
    BlockingCommit: Guarantee, "Two-phase commit", "two-phase-commit", AnyNode(transactions::blocking_commit);
    ReplicatedLog: Guarantee, "Replicated coordinator", "two-phase-commit", AnyNode(placement::replicated_log);
    Isolation: Guarantee, "Stricter isolation", "serializable-transfer", Node(transactions::isolation);
    Fencing: Guarantee, "Fencing tokens", "shard-coordinator", AnyNode(transactions::fencing);
    OverlappingQuorums: Guarantee, "Overlapping quorums", "quorum", Node(consistency::overlapping_quorums);
    StrictQuorum: Guarantee, "Strict quorums", "quorum", Node(consistency::strict_quorum);
    WriteBack: Guarantee, "Blocking read repair", "quorum", Node(consistency::write_back);
    OrderedWrites: Guarantee, "Ordered writes", "quorum", Node(consistency::ordered_writes);
    SessionReads: Guarantee, "Session guarantees", "consistency-spectrum", Node(consistency::session_reads);
    LeaderReads: Guarantee, "Leader reads", "consistency-spectrum", Node(consistency::leader_reads);
    CausalOrder: Guarantee, "Causal order", "vector-clocks", Node(consistency::causal_order);
    LeaderLease: Guarantee, "Leader lease", "leader-follower", Node(consistency::leader_lease);
    ReplicatedAcks: Guarantee, "Replicate before acknowledging", "leader-follower", Node(consistency::replicated_acks);
    SyncReplication: Guarantee, "Synchronous replication", "leader-follower", Node(consistency::sync_replication);
    KeepConflicts: Guarantee, "Keep concurrent writes", "multi-leader", Node(consistency::keep_conflicts);
    Durability: Guarantee, "Durable storage", "", Node(consistency::durability);
    AntiEntropy: Guarantee, "Anti-entropy", "quorum", Node(consistency::anti_entropy);
    JointConsensus: Guarantee, "Joint consensus", "raft-membership", Node(consistency::joint_consensus);
    GeoPartitioning: Guarantee, "Geo-partitioning", "partitioning", Node(consistency::geo_partitioning);
    Invalidation: Guarantee, "Cache invalidation", "caching", AnyNode(caches::invalidation);
    SharedCache: Guarantee, "One copy per key", "caching", Node(caches::shared_cache);
    WriteThrough: Guarantee, "Write-through", "caching", AnyNode(caches::write_through);
    CleanElection: Guarantee, "Clean elections", "", Node(events::clean_election);
    AtLeastOnce: Guarantee, "At-least-once delivery", "homemade-queue", AnyNode(events::at_least_once);
    KeepEvents: Guarantee, "Keep unprocessed events", "homemade-queue", AnyNode(events::keep_events);
    ConfirmedPublish: Guarantee, "Publisher confirms", "", AnyNode(events::confirmed_publish);
    TransactionalPublish: Guarantee, "Transactional publish", "exactly-once", Node(events::transactional_publish);
    Outbox: Guarantee, "Outbox", "outbox", AnyNode(events::outbox);
    SingleRelay: Guarantee, "One relay", "outbox", AnyNode(events::single_relay);
    CheckedEvents: Guarantee, "Checked events", "out-of-order-events", Node(events::checked_events);
    OrderedDelivery: Guarantee, "Ordered delivery", "out-of-order-events", AnyNode(events::ordered_delivery);
    FreshSnapshots: Guarantee, "Versioned snapshots", "event-sourcing", Node(events::fresh_snapshots);
    Authentication: Guarantee, "Authentication", "fallacies", Node(services::authentication);
    SecondAttempt: Policy, "One retry", "retry-rules", Call(retries::second_attempt);
    Retry: Policy, "Retries", "retry-rules", Call(retries::retry);
    RetryConflicts: Policy, "Retry conflicts", "serializable-transfer", Call(retries::retry_conflicts);
    RetryWholeRequest: Policy, "Retry conflicts", "backoff-contention", Caller(retries::retry_conflicts);
    AttemptTimeout: Policy, "Shorter timeout", "timeouts-and-deadlines", Call(retries::attempt_timeout);
    UntriedHost: Policy, "Retry another replica", "retry-rules", Call(retries::untried_host);
    RetryBudget: Policy, "Retry budget", "metastable-retry", Call(retries::retry_budget);
    Jitter: Policy, "Jitter", "retry-jitter", Call(retries::jitter);
    Hedging: Policy, "Hedged requests", "hedged-requests", Call(retries::hedging);
    TransientRetries: Policy, "No retry of client errors", "retry-rules", Rule("retry-client-errors", "stop retrying client errors on");
    OneRetryLayer: Policy, "Retry in one layer", "metastable-retry", Rule("retry-storm", "retry only in the layer below, and not on");
    LeastOutstanding: Policy, "Least outstanding requests", "load-balancing", Call(calls::least_outstanding);
    PerRequestBalancing: Policy, "Per-request balancing", "load-balancing", Call(calls::per_request_balancing);
    BoundedLoad: Policy, "Bounded loads", "load-balancing", Call(calls::bounded_load);
    NearestReplica: Policy, "Nearest replica", "load-balancing", Call(calls::nearest_replica);
    Ejection: Policy, "Outlier detection", "load-balancing", Call(calls::ejection);
    HealthCheck: Policy, "Health check", "failure-detection", Call(calls::health_check);
    Reconnect: Policy, "Skip broken connections", "failure-detection", Call(calls::reconnect);
    FreshEndpoints: Policy, "Fresher endpoints", "service-discovery", Call(calls::fresh_endpoints);
    Bulkhead: Policy, "Bulkhead", "bulkhead", Call(isolation::bulkhead);
    Bulkheads: Policy, "Bulkheads", "bulkhead", Call(isolation::bulkheads);
    ThreadQuota: Policy, "Separate work", "shared-database", EachNode(isolation::thread_quota);
    PoolQuota: Policy, "Separate work", "bulkhead", Call(isolation::pool_quota);
    TopicQuota: Policy, "Separate work", "bulkhead", EachNode(isolation::topic_quota);
    LeaderAsReader: Policy, "Reads at the leader", "read-replicas", Call(consistency::leader_as_reader);
    Breaker: Policy, "Circuit breaker", "circuit-breaker", Call(calls::breaker);
    TolerantBreaker: Policy, "Failure-rate breaker", "circuit-breaker", Call(calls::tolerant_breaker);
    Cancellation: Policy, "Cancellation", "timeouts-and-deadlines", Call(calls::cancellation);
    Deadlines: Policy, "Deadline propagation", "timeouts-and-deadlines", Upstream(calls::deadlines);
    PanicThreshold: Policy, "Panic threshold", "load-balancing", Rule("eject-all", "set a panic threshold of 50 % for the outlier detection on");
    SmallerPools: Policy, "Smaller pools", "connection-stampede", Call(calls::smaller_pools);
    ParallelCalls: Policy, "Parallel calls", "chatty-services", Rule("calls-in-a-row", "make the independent calls in parallel at");
    ShallowLiveness: Policy, "TCP liveness probe", "liveness-cascade", Rule("fragile-liveness", "use a TCP liveness probe for");
    ShallowReadiness: Policy, "Shallow readiness probe", "liveness-cascade", Rule("deep-readiness", "use a readiness probe that calls no dependency for");
    Readiness: Policy, "Readiness probe", "rolling-deployment", Rule("no-readiness", "add a readiness probe every 2 s to");
    GracefulShutdown: Policy, "Graceful shutdown", "rolling-deployment", Rule("no-graceful-shutdown", "add a graceful shutdown with a delay of 5 s to");
    StartupProbe: Policy, "Startup probe", "", Node(services::startup_probe);
    SurgeRollout: Policy, "Rolling update", "rolling-deployment", Node(services::surge_rollout);
    Canary: Policy, "Canary release", "rolling-deployment", Node(services::canary);
    SmallerBurst: Policy, "Smaller burst", "rate-limiting", AnyLimit(services::smaller_burst);
    PerUserLimit: Policy, "Per-user limit", "rate-limiting", Limit(services::per_user_limit);
    Priorities: Policy, "Priority queue", "backpressure", Node(services::priorities);
    LoadShedding: Policy, "Load shedding", "backpressure", Node(services::load_shedding);
    BoundedMemory: Policy, "Load shedding", "backpressure", Node(services::bounded_memory);
    NewestFirst: Policy, "Adaptive LIFO", "backpressure", Node(services::newest_first);
    LateScaleDown: Policy, "Later scale-down", "autoscaling", Node(services::late_scale_down);
    NoCpuLimit: Policy, "No CPU limit", "cpu-throttling", Node(services::no_cpu_limit);
    ScaleIn: Policy, "Fewer replicas", "scaling-cost", EachNode(capacity::scale_in);
    Coalescing: Policy, "Request coalescing", "cache-stampede", AnyNode(caches::coalescing);
    TtlJitter: Policy, "TTL jitter", "cache-stampede", AnyNode(caches::ttl_jitter);
    EarlyRefresh: Policy, "Early refresh", "cache-stampede", AnyNode(caches::early_refresh);
    ConsistentHashing: Policy, "Consistent hashing", "partitioning", AnyNode(stores::consistent_hashing);
    PreVote: Policy, "Pre-vote", "raft-election", Node(stores::pre_vote);
    StickyLeader: Policy, "Leader stickiness", "raft-election", Node(stores::sticky_leader);
    CheckQuorum: Policy, "Check-quorum", "raft-election", Node(stores::check_quorum);
    ElectionJitter: Policy, "Randomized timeouts", "raft-election", Node(stores::election_jitter);
    FastFailover: Policy, "Faster failover", "leader-follower", Node(stores::fast_failover);
    Heartbeats: Policy, "More heartbeats", "raft-election", Node(stores::heartbeats);
    AnnounceCommits: Policy, "Announce commits", "", Node(stores::announce_commits);
    SingleProposer: Policy, "One proposer", "paxos", Node(stores::single_proposer);
    MajorityQuorums: Policy, "Majority quorums", "quorum", Node(stores::majority_quorums);
    SpeculativeReads: Policy, "Speculative reads", "", Node(stores::speculative_reads);
    Pipelining: Policy, "Batched replication", "raft-replication", Node(stores::pipelining);
    LeaseReads: Policy, "Lease reads", "consistency-spectrum", Node(stores::lease_reads);
    DeadlockDetection: Policy, "Deadlock detection", "", Node(transactions::deadlock_detection);
    OptimisticLocking: Policy, "Serializable snapshots", "serializable-transfer", Node(transactions::optimistic_locking);
    ShorterLease: Policy, "Shorter lease", "shard-coordinator", Node(transactions::shorter_lease);
    StepTimeout: Policy, "Shorter step timeout", "", Node(transactions::step_timeout);
    CooperativeRebalance: Policy, "Cooperative rebalancing", "", AnyNode(events::cooperative_rebalance);
    StaticMembership: Policy, "Static membership", "", AnyNode(events::static_membership);
    ShortSession: Policy, "Shorter session", "", AnyNode(events::short_session);
    DeadLetterQueue: Policy, "Dead-letter queue", "", AnyNode(events::dead_letter_queue);
    FasterPolling: Policy, "Faster polling", "cqrs", AnyNode(events::faster_polling);
    Snapshots: Policy, "Snapshots", "event-sourcing", Node(events::snapshots);
    Spread: Policy, "Spread replicas", "multi-region", Node(placement::spread);
    MissOnError: Policy, "Cache bypass", "caching", Call(caches::miss_on_error);
    OwnFallback: Policy, "Fallback", "graceful-degradation", Call(calls::own_fallback);
    Voters: Redundancy, "More voters", "two-is-not-enough", Node(stores::voters);
    Redundancy: Redundancy, "Redundancy", "nines", Node(placement::redundancy);
    Fallback: Degradation, "Fallback", "graceful-degradation", Call(calls::fallback);
    DrainRegion: Degradation, "Drain a region", "multi-region", Call(placement::drain_region);
    LongerTimeout: Headroom, "Longer timeout", "timeouts-and-deadlines", Upstream(retries::longer_timeout);
    PatientRetry: Headroom, "Retries with backoff", "retry-rules", Call(retries::patient_retry);
    SlowerElections: Headroom, "Longer election timeout", "raft-election", Node(stores::slower_elections);
    LongerLease: Headroom, "Longer lease", "shard-coordinator", AnyNode(transactions::longer_lease);
    LongerTtl: Headroom, "Longer TTL", "caching", AnyNode(caches::longer_ttl);
    RateLimit: Headroom, "Higher rate limit", "rate-limiting", Limit(capacity::rate_limit);
    Permits: Headroom, "Larger bulkhead", "bulkhead", Call(capacity::permits);
    Connections: Headroom, "Larger pool", "connection-stampede", Call(capacity::connections);
    Partitions: Headroom, "More partitions", "sync-or-events", AnyNode(capacity::partitions);
    LargerCache: Capacity, "Larger cache", "caching", AnyNode(caches::larger_cache);
    ReadReplicas: Capacity, "Read replicas", "read-replicas", Node(capacity::read_replicas);
    Cores: Capacity, "More CPU", "cpu-throttling", Node(capacity::cores);
    Threads: Capacity, "More threads", "scaling-cost", Node(capacity::threads);
    Replicas: Capacity, "More replicas", "scaling-cost", Node(capacity::replicas);
}

#[cfg(test)]
mod tests {
    #[test]
    fn every_related_lab_exists() {
        for super::Definition { lab, .. } in super::DEFINITIONS {
            assert!(lab.is_empty() || netsplit_labs::presets::find(lab).is_some(), "{lab}");
        }
    }
}
