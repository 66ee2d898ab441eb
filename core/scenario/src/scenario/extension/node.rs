//! The extension keys of a node.

use std::collections::BTreeMap;

use netsplit_base::params::{Ratio, choices, declare};
use netsplit_base::time::Span;
use netsplit_engine::plan::LifecycleSettings;

use super::group::groups;
use crate::scenario::pattern::NODES;
use crate::scenario::pattern::Segment::{Any, At, Unless, When};
use crate::stores::single::params::Durability;

groups! {
    /// The keys of a node that the struct of its kind has no field for. The groups of other kinds have their defaults.
    pub struct NodeKeys in [NODES, Any] {
        /// The keys of every node that receives calls.
        owner: Ownership = [Unless("kind", &["client"])];
        /// The keys of leader-follower `replication`.
        followers: FollowerOptions = [When("kind", &["store", "database"]), At("replication"), When("mode", &["leader-follower"])];
        /// The keys of `replication` in every mode with replicas.
        disks: ReplicaDurability = [When("kind", &["store", "database"]), At("replication"), When("mode", &["leader-follower", "multi-leader", "quorum", "raft", "paxos", "multi-paxos"])];
        /// The keys of Raft `replication`.
        raft: RaftVariants = [When("kind", &["store", "database"]), At("replication"), When("mode", &["raft"])];
        /// The keys of a key-value store's Raft `replication`.
        forwarding: RaftForwarding = [When("kind", &["store"]), At("replication"), When("mode", &["raft"])];
        /// The keys of an orchestrator.
        undo: UndoRules = [When("kind", &["orchestrator"])];
        /// The keys of leaderless `replication`.
        leaderless: LeaderlessVariants = [When("kind", &["store"]), At("replication"), When("mode", &["quorum"])];
        /// The keys of a cache.
        cache: StatedHitRatio = [When("kind", &["cache"])];
        /// The keys of `outbox`.
        outbox: OutboxRelays = [When("kind", &["database", "table"]), At("outbox")];
        /// The keys of a service.
        endpoints: EndpointRemoval = [When("kind", &["service"])];
        /// The key of a service that the saga check reads.
        saga: DeclaredEffects = [When("kind", &["service"])];
        /// The keys of `autoscale`.
        autoscale: LagTarget = [When("kind", &["service"]), At("autoscale")];
        /// The keys of `startup`.
        startup: StartupProbeSwitch = [When("kind", &["service"]), At("startup")];
        /// The counts of `rollout` that are percentages.
        percentages: RolloutPercentages = [When("kind", &["service"]), At("rollout")], @percentages;
        /// The keys of `rollout`.
        rollout: ReplacementPolicy = [When("kind", &["service"]), At("rollout")];
    }
}

declare! {
    /// The operator of a node.
    pub struct Ownership {
        /// Marks a node that someone else runs, such as a third-party API. Fixes and advice change only the calls to it. It changes
        /// no result.
        external: bool = false, @fixed;
    }
}

declare! {
    /// The removal of replicas from their callers' endpoint lists.
    pub struct EndpointRemoval {
        /// Endpoint propagation delay: how long callers keep sending requests to a replica after it starts to terminate or stops
        /// being ready. A rollout drops requests unless the preStop delay (`shutdown.delay`) is longer.
        endpoint_delay: Span = LifecycleSettings::ENDPOINT_DELAY, in 0.0..=3600.0, @fixed;
        /// Whether a replica whose process has exited is removed from load balancing even without a readiness probe, as a pod is
        /// removed from its Kubernetes Service.
        remove_exited: bool = false, @fixed;
    }
}

declare! {
    /// The effects of a service that a saga must undo.
    pub struct DeclaredEffects {
        /// Each handler that has a lasting effect, with the handler that undoes it, as in `{ charge: refund }`. The saga check
        /// `all-or-compensated` counts both for each saga. Write `{}` for a service that only does lookups or sends notifications. If
        /// omitted, the effects are inferred from the handlers that a step and its compensation call.
        effects: Option<BTreeMap<String, String>> = None, @fixed;
    }
}

declare! {
    /// A cache that is described by its hit ratio.
    pub struct StatedHitRatio {
        /// The probability that a lookup hits, in place of simulating capacity, expiry and invalidation. The cache starts warm. After a
        /// crash or a flush, a key can hit only once it has been loaded again. If omitted, the hit ratio follows from the keys,
        /// `capacity` and `ttl`.
        hit_ratio: Option<Ratio> = None, in 0.0..=1.0, @fixed;
    }
}

declare! {
    /// The pollers of an outbox.
    pub struct OutboxRelays {
        /// Number of relays that poll the outbox without claiming its rows, as when every replica of a service runs a poller. Each
        /// publishes every row that is not yet marked as published. Write 1 if the pollers claim rows, as with `FOR UPDATE SKIP LOCKED`.
        /// If omitted, one relay is assumed.
        relays: Option<u32> = None, in 1.0..=100.0, @fixed;
    }
}

declare! {
    /// The switch of a startup probe.
    pub struct StartupProbeSwitch {
        /// Whether the replica has a startup probe. Without a startup probe, the liveness and readiness probes run during the boot
        /// and fail, and a replica without a readiness probe receives requests while it boots.
        probe: bool = true, @fixed;
    }
}

declare! {
    /// Autoscaling on consumer lag.
    pub struct LagTarget {
        /// Target consumer lag per replica, in events (`lagThreshold` in KEDA). If `lag` is set, the autoscaler scales on the
        /// service's total consumer lag instead of its utilisation.
        lag: Option<u32> = None, in 1.0..=1_000_000_000.0, @fixed;
    }
}

declare! {
    /// The counts of a rollout that are given as percentages of the desired replicas.
    pub struct RolloutPercentages {
        /// Extra replicas, rounded up.
        max_surge: Option<Ratio> = None, in 0.0..=10.0, @fixed;
        /// Unavailable replicas, rounded down.
        max_unavailable: Option<Ratio> = None, in 0.0..=1.0, @fixed;
        /// Canary replicas, rounded up.
        canary: Option<Ratio> = None, in 0.000_1..=1.0, @fixed;
    }
}

declare! {
    /// When a rollout replaces a terminating replica.
    pub struct ReplacementPolicy {
        /// Counts terminating replicas towards `max_surge`. With a surge of 0, a new replica then starts only after the old replica
        /// has exited, as in a Kubernetes `StatefulSet`.
        wait_for_exit: bool = false, @fixed;
    }
}

declare! {
    /// The durability of a replica's writes.
    pub struct ReplicaDurability {
        /// When a replica acknowledges a write: after it reaches the disk, or as soon as it is in memory. With `memory`, the disk syncs
        /// in the background, so a power failure of all replicas loses acknowledged writes.
        durability: Durability = Durability::Fsync, @fixed;
    }
}

declare! {
    /// The operations that depend on followers.
    pub struct FollowerOptions {
        /// The minimum number of replicas, including the leader, that store a write before `sync` or `semi-sync` replication
        /// acknowledges it. With 2, commits block while no standby is reachable, as with PostgreSQL's `synchronous_standby_names`.
        min_in_sync_replicas: u32 = 1, in 1.0..=9.0, @fixed;
        /// Whether callers also send reads to the leader when followers may serve them. Turn it off to read from replicas only, as
        /// through a reader endpoint.
        leader_reads: bool = true;
    }
}

declare! {
    /// The behaviour in which Raft implementations differ.
    pub struct RaftVariants {
        /// Followers refuse votes until they notice the loss of the leader themselves, which they check once per election timeout,
        /// as in hashicorp/raft (Consul, Nomad, Vault). A failover then takes about twice as long.
        sticky_followers: bool = false, @fixed;
        /// The leader tells its followers of each commit at once, as in etcd. Otherwise followers learn of a commit with the next
        /// write or heartbeat, and serve stale reads until then.
        announce_commits: bool = false, @fixed;
        /// A replica ignores vote requests while its leader is alive, as etcd does with check-quorum. A follower that has lost only its
        /// link to the leader then cannot depose that leader.
        ignore_candidates: bool = false, @fixed;
        /// The number of the replica that starts the first election at once, and so normally wins it. Leadership does not return
        /// to that replica after a failover. If omitted, the seed decides.
        first_leader: Option<u32> = None, in 1.0..=9.0, @fixed;
    }
}

declare! {
    /// Request forwarding in a Raft store.
    pub struct RaftForwarding {
        /// Request forwarding: what a follower does with a request that needs the leader. Unless followers redirect, callers balance
        /// their requests over all replicas, and need a retry or a health check to avoid one that is down.
        follower_requests: FollowerRequests = FollowerRequests::Redirect, @fixed;
    }
}

choices! {
    /// What a Raft follower does with a request that needs the leader.
    pub enum FollowerRequests {
        /// The follower redirects the caller to the leader.
        Redirect = "redirect",
        /// The follower forwards the request and relays the leader's response, as in Consul.
        Proxy = "proxy",
        /// The follower forwards the request, and responds once its own disk has the log up to that request, as in etcd.
        /// Without a leader, it holds the request for up to 5 s plus two election timeouts.
        Forward = "forward",
    }
}

declare! {
    /// The choices in which saga frameworks differ when a saga rolls back.
    pub struct UndoRules {
        /// Starts the compensations only after every running step has ended. Otherwise a compensation can overtake its step.
        wait_for_running_steps: bool = false, @fixed;
        /// Compensates a step whose outcome is unknown, as after a timeout. Turn it off for a workflow that registers a compensation
        /// only after its step has succeeded.
        compensate_unknown: bool = true, @fixed;
    }
}

declare! {
    /// The behaviour in which Cassandra and its relatives differ from the Dynamo paper.
    pub struct LeaderlessVariants {
        /// The number of nodes on the token ring. Each key is stored on `replicas` consecutive nodes, so more nodes add capacity, and
        /// an outage affects only some keys. If omitted, there is one node per replica.
        nodes: Option<u32> = None, in 1.0..=18.0, @fixed;
        /// Whether a read goes to all replicas of its key. Otherwise it goes to only as many as the read quorum needs, the nearest
        /// first, as in Cassandra: reads cost less capacity, but wait for a slow or dead replica.
        read_all_replicas: bool = true, @fixed;
        /// Speculative retry: the delay after which an incomplete read goes to one more replica. If omitted, a read that went to a
        /// dead replica times out.
        speculate_after: Option<Span> = None, in 0.0..=60.0, @fixed;
        /// Failure detection time: how long a replica may leave requests unanswered before a coordinator marks it down and reads from
        /// other replicas. Its next response clears the mark.
        down_after: Span = Span::from_millis(18_000), in 0.001..=3600.0, @fixed;
        /// A coordinator refuses a request at once if it has marked too many of the key's replicas down, like Cassandra's
        /// `UnavailableException`. Otherwise the request fails after `timeout`.
        fail_fast: bool = false, @fixed;
        /// Hinted handoff under a strict quorum, as in Cassandra: the coordinator stores a hint for each replica that has not
        /// acknowledged a write within `timeout`, and delivers it later. These hints count towards no quorum.
        coordinator_hints: bool = false, @fixed;
    }
}
