//! The declaration of every alias.

use crate::scenario::FailureCondition;
use crate::scenario::pattern::Segment::{Any, At, Unless, When};
use crate::scenario::pattern::{CALLS, FAULTS, NODES, Pattern};

/// A key and its aliases.
pub struct Key {
    /// The spelling in links and in stored JSON.
    pub canonical: &'static str,
    /// The other accepted spellings.
    pub aliases: &'static [&'static str],
    /// The spelling that autocompletion and the manual show first.
    pub preferred: &'static str,
}

/// A key whose first alias is the standard term.
const fn renamed_key(canonical: &'static str, aliases: &'static [&'static str]) -> Key {
    Key { canonical, aliases, preferred: aliases[0] }
}

/// Declares a key whose canonical spelling is already the standard term.
const fn key_with_aliases(canonical: &'static str, aliases: &'static [&'static str]) -> Key {
    Key { canonical, aliases, preferred: canonical }
}

/// The aliased keys of each object. Patterns use canonical keys, so an object comes before the objects inside it.
#[rustfmt::skip]
pub static KEYS: &[(Pattern, &[Key])] = &[
    (&[], &[renamed_key("objectives", &["slos"]), key_with_aliases("warm_up", &["warmup"]), key_with_aliases("cool_down", &["cooldown"])]),
    (&[At("global")], &[
        key_with_aliases("loss", &["packet_loss"]),
        key_with_aliases("errors", &["error_rate"]),
    ]),
    (&[At("network")], &[key_with_aliases("loss", &["packet_loss"]), key_with_aliases("zones", &["inter_zone"]), renamed_key("wide", &["inter_region"])]),
    (&[At("network"), At("links"), Any], &[key_with_aliases("loss", &["packet_loss"])]),
    (&[At("requests"), Any], &[renamed_key("share", &["weight"]), renamed_key("does", &["operation"])]),
    (&[At("workload"), Any, At("mix")], &[key_with_aliases("reads", &["read_ratio"])]),
    (&[At("workload"), Any, At("ramp")], &[renamed_key("over", &["duration"])]),
    (&[At("workload"), Any, When("loop", &["closed"])], &[renamed_key("think", &["think_time"])]),
    (&[At("workload"), Any, At("spike")], &[renamed_key("lasts", &["duration"])]),
    (&[CALLS, Any], &[
        renamed_key("eject", &["outlier_detection"]),
        key_with_aliases("breaker", &["circuit_breaker"]),
        key_with_aliases("connections", &["connection_pool"]),
        key_with_aliases("limit", &["rate_limit"]),
        key_with_aliases("balance", &["load_balancing"]),
        key_with_aliases("discovery", &["service_discovery"]),
        key_with_aliases("hedge", &["hedging"]),
        renamed_key("propagate", &["deadline_propagation"]),
    ]),
    (&[CALLS, Any, At("breaker")], &[
        renamed_key("longest", &["max_duration"]),
        renamed_key("open", &["open_duration", "reset_timeout"]),
        key_with_aliases("failures", &["failure_threshold"]),
    ]),
    (&[CALLS, Any, At("reconnect")], &[renamed_key("cap", &["max_backoff"]), key_with_aliases("base", &["initial_backoff"])]),
    (&[CALLS, Any, At("connections")], &[
        renamed_key("least", &["min"]),
        key_with_aliases("size", &["max"]),
        renamed_key("pause", &["reconnect_delay"]),
    ]),
    (&[CALLS, Any, At("eject")], &[
        renamed_key("most", &["max"]),
        renamed_key("lasts", &["duration"]),
        renamed_key("longest", &["max_duration"]),
    ]),
    (&[CALLS, Any, At("retry")], &[
        key_with_aliases("attempts", &["max_attempts"]),
        renamed_key("cap", &["max_backoff", "max_delay"]),
        key_with_aliases("base", &["initial_backoff", "base_delay"]),
        key_with_aliases("factor", &["multiplier"]),
    ]),
    (&[CALLS, Any, At("retry"), At("active")], &[renamed_key("share", &["ratio", "percentage"])]),
    (&[CALLS, Any, At("retry"), At("tokens")], &[renamed_key("most", &["max"])]),
    (&[NODES, Any, Unless("kind", &["client", "balancer", "router", "participant"])], &[
        key_with_aliases("concurrency", &["threads", "workers", "concurrency_limit"]),
        key_with_aliases("queue", &["queue_size"]),
    ]),
    (&[NODES, Any, When("kind", &["balancer", "service", "router", "cache", "orchestrator", "locks", "projection", "cluster"])], &[key_with_aliases("replicas", &["instances"])]),
    (&[NODES, Any, When("kind", &["balancer", "service", "store", "projection", "cluster"])], &[key_with_aliases("zones", &["zone"])]),
    (&[NODES, Any, When("kind", &["client"])], &[key_with_aliases("zone", &["zones"])]),
    (&[NODES, Any, When("kind", &["service"])], &[renamed_key("strain", &["contention"]), key_with_aliases("warm_up", &["warmup"])]),
    (&[NODES, Any, When("kind", &["router"])], &[
        renamed_key("points", &["virtual_nodes", "vnodes"]),
        renamed_key("everywhere", &["scatter_gather"]),
        renamed_key("neighbours", &["range_scans", "range_scan"]),
        renamed_key("pairs", &["cross_shard_transactions", "cross_shard_transaction"]),
        renamed_key("borders", &["split_points"]),
        renamed_key("pace", &["migration_rate"]),
    ]),
    (&[NODES, Any, When("kind", &["cache"])], &[
        renamed_key("eagerness", &["early_refresh"]),
        key_with_aliases("coalesce", &["request_coalescing"]),
        key_with_aliases("write", &["write_policy"]),
        key_with_aliases("capacity", &["size", "max_entries"]),
        key_with_aliases("hit_ratio", &["hit_rate"]),
    ]),
    (&[NODES, Any, When("kind", &["database"])], &[renamed_key("rules", &["invariants"]), renamed_key("at_rest", &["final_invariants"])]),
    (&[NODES, Any, When("kind", &["broker", "projection"])], &[renamed_key("keeps", &["storage"])]),
    (&[NODES, Any, When("kind", &["ledger"])], &[
        renamed_key("takes", &["reserve_on"]),
        renamed_key("confirms", &["confirm_on"]),
        renamed_key("returns", &["release_on"]),
        renamed_key("tells", &["publishes"]),
    ]),
    (&[NODES, Any, At("transitions"), Any], &[renamed_key("does", &["action"])]),
    (&[NODES, Any, When("kind", &["event-store"])], &[renamed_key("snapshots", &["snapshot_interval"]), renamed_key("trusts", &["snapshot_policy"])]),
    (&[NODES, Any, When("kind", &["cluster"])], &[renamed_key("together", &["aligned_timers"])]),
    (&[NODES, Any, At("detector"), When("by", &["phi"])], &[renamed_key("least_deviation", &["min_deviation"])]),
    (&[NODES, Any, At("detector"), When("by", &["swim"])], &[renamed_key("in_turn", &["round_robin"])]),
    (&[NODES, Any, When("kind", &["orchestrator"])], &[
        renamed_key("longest", &["max_timeout"]),
        renamed_key("at_once", &["parallel_steps"]),
        renamed_key("compensations", &["max_compensation_attempts"]),
        key_with_aliases("attempts", &["max_attempts"]),
    ]),
    (&[NODES, Any, At("autoscale")], &[key_with_aliases("min", &["min_replicas"]), key_with_aliases("max", &["max_replicas"])]),
    (&[NODES, Any, At("connections")], &[renamed_key("most", &["max", "max_connections"])]),
    (&[NODES, Any, At("warm_up")], &[renamed_key("lasts", &["duration"])]),
    (&[NODES, Any, At("startup")], &[
        renamed_key("longest", &["max_backoff"]),
        renamed_key("back_off", &["backoff"]),
        renamed_key("takes", &["boot_time"]),
    ]),
    (&[NODES, Any, At("idempotency")], &[renamed_key("lasts", &["duration", "ttl"]), renamed_key("answers", &["store_responses"])]),
    (&[NODES, Any, At("outbox")], &[renamed_key("capture", &["cdc", "change_data_capture"])]),
    (&[NODES, Any, At("replicated")], &[
        renamed_key("minimum", &["min_in_sync_replicas", "min_insync_replicas", "min_isr"]),
        key_with_aliases("replicas", &["replication_factor"]),
        key_with_aliases("acknowledge", &["acks"]),
        key_with_aliases("zones", &["zone"]),
    ]),
    (&[NODES, Any, At("topics"), Any], &[
        renamed_key("parallel", &["partitions"]),
        renamed_key("group", &["consumer_group"]),
        renamed_key("deliveries", &["max_deliveries"]),
        renamed_key("pause", &["redelivery_delay"]),
    ]),
    (&[NODES, Any, At("replication"), At("idempotency")], &[renamed_key("lasts", &["duration", "ttl"]), renamed_key("answers", &["store_responses"])]),
    (&[NODES, Any, At("replication"), When("mode", &["quorum"])], &[
        renamed_key("patience", &["replica_timeout"]),
        renamed_key("handoff", &["hinted_handoff"]),
        key_with_aliases("replicas", &["replication_factor"]),
        key_with_aliases("read", &["read_quorum"]),
        key_with_aliases("write", &["write_quorum"]),
    ]),
    (&[NODES, Any, At("replication"), When("mode", &["multi-leader"])], &[renamed_key("exchange", &["anti_entropy"])]),
    (&[FAULTS, Any, Unless("fault", &["restart", "rollout", "flush", "set"])], &[renamed_key("lasts", &["duration"])]),
    (&[FAULTS, Any, When("fault", &["loss", "errors"])], &[renamed_key("share", &["ratio", "percentage", "rate"])]),
    (&[FAULTS, Any, When("fault", &["rollout"])], &[
        renamed_key("serve", &["min_available"]),
        key_with_aliases("errors", &["error_rate"]),
    ]),
    (&[FAULTS, Any, When("fault", &["chaos"])], &[renamed_key("each", &["mean_duration"])]),
    (&[At("claims"), Any], &[renamed_key("share", &["ratio", "percentage"]), renamed_key("says", &["text"])]),
    (&[At("story"), At("cues"), Any], &[renamed_key("lasts", &["duration"]), renamed_key("says", &["text"])]),
    (&[At("story"), At("tries"), Any], &[renamed_key("says", &["text"])]),
    (&[At("story"), At("table"), At("rows"), Any], &[renamed_key("says", &["reported"])]),
];

/// The options that may be written with hyphens or as one of their `OPTION_TERMS`: the object, its key and the canonical words.
#[rustfmt::skip]
pub(super) static OPTIONS: &[(Pattern, &str, &[&str])] = &[
    (&[NODES, Any], "kind", &["balancer"]),
    (&[FAULTS, Any], "fault", &["cut"]),
    (&[FAULTS, Any, When("fault", &["chaos"])], "kinds", &["cut"]),
    (&[CALLS, Any], "balance", &["two-choices"]),
    (&[CALLS, Any, At("retry")], "on", FailureCondition::WORDS),
    (&[CALLS, Any, At("retry")], "backoff_on", FailureCondition::WORDS),
    (&[CALLS, Any, At("eject")], "on", FailureCondition::WORDS),
    (&[NODES, Any, When("kind", &["router"])], "by", &["modulo", "ring", "range", "region"]),
    (&[NODES, Any, When("kind", &["cache"])], "write", &["through", "behind", "around"]),
    (&[NODES, Any, When("kind", &["orchestrator"])], "protocol", &["two-phase", "three-phase", "cooperative"]),
    (&[NODES, Any, At("queueing")], "order", &["shares"]),
    (&[NODES, Any, At("topics"), Any], "acknowledge", &["before", "after"]),
    (&[NODES, Any, At("topics"), Any, At("group")], "rebalance", &["all", "moved"]),
    (&[NODES, Any, At("topics"), Any, At("group")], "sends", &["at once", "when asked"]),
    (&[NODES, Any, At("replication"), When("mode", &["leader-follower"])], "reads", &["own-writes", "bounded"]),
    (&[NODES, Any, At("replication"), When("mode", &["raft"])], "transition", &["joint", "one-by-one"]),
];

/// The list settings that also accept a single name without brackets.
pub(super) static LISTS: &[Pattern] =
    &[&[NODES, Any, At("zones")], &[NODES, Any, At("replicated"), At("zones")]];

/// The single-name setting that also accepts a one-element list.
pub(super) static CLIENT_ZONE: Pattern = &[NODES, Any, When("kind", &["client"]), At("zone")];

/// The backend pools of a load balancer. A name stands for a single pool.
pub(super) static BALANCER_POOLS: Pattern = &[NODES, Any, When("kind", &["balancer"]), At("to")];

/// The expressions of `write` statements. A number stands for a constant.
pub(super) static ASSIGNMENTS: Pattern =
    &[NODES, Any, When("kind", &["database"]), At("transactions"), Any, Any, At("write"), Any];

/// The optional limits and intervals that a value of zero disables, as in most real products.
#[rustfmt::skip]
pub(super) static ZERO_IS_NONE: &[(Pattern, &[&str])] = &[
    (&[CALLS, Any], &["timeout", "deadline"]),
    (&[CALLS, Any, At("connections")], &["lifetime"]),
    (&[At("network")], &["bandwidth"]),
    (&[NODES, Any, When("kind", &["event-store"])], &["snapshots"]),
    (&[NODES, Any, At("replication"), When("mode", &["quorum"])], &["anti_entropy"]),
    (&[NODES, Any, At("replication"), When("mode", &["raft"])], &["snapshot_after"]),
];

/// The maps whose keys are paths.
pub(super) static PATH_MAPS: &[Pattern] = &[
    &[At("controls"), Any, At("when")],
    &[At("controls"), Any, At("options"), Any, At("set")],
    &[At("claims"), Any, At("set")],
    &[At("claims"), Any, At("than")],
    &[At("story"), At("tries"), Any, At("set")],
    &[At("story"), At("table"), At("rows"), Any, At("set")],
    &[At("introduction"), At("set")],
    &[At("introduction"), At("pages"), Any, At("set")],
    &[At("provenance")],
];

/// The paths that a control or a `set` fault changes, relative to it.
pub(super) static TARGET_PATHS: [Pattern; 2] = [&[At("path")], &[At("also"), Any]];
