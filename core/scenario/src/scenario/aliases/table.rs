//! The declaration of every alias.

use crate::scenario::Failed;
use crate::scenario::pattern::Pattern;

/// A key and its aliases.
pub struct Key {
    pub canonical: &'static str,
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
    (&["global"], &[
        key_with_aliases("loss", &["packet_loss"]),
        key_with_aliases("errors", &["error_rate"]),
    ]),
    (&["network"], &[key_with_aliases("loss", &["packet_loss"]), key_with_aliases("zones", &["inter_zone"]), renamed_key("wide", &["inter_region"])]),
    (&["network", "links", "*"], &[key_with_aliases("loss", &["packet_loss"])]),
    (&["requests", "*"], &[renamed_key("share", &["weight"]), renamed_key("does", &["operation"])]),
    (&["workload", "*", "mix"], &[key_with_aliases("reads", &["read_ratio"])]),
    (&["workload", "*", "ramp"], &[renamed_key("over", &["duration"])]),
    (&["workload", "*", "loop=closed"], &[renamed_key("think", &["think_time"])]),
    (&["workload", "*", "spike"], &[renamed_key("lasts", &["duration"])]),
    (&["calls", "*"], &[
        renamed_key("eject", &["outlier_detection"]),
        key_with_aliases("breaker", &["circuit_breaker"]),
        key_with_aliases("connections", &["connection_pool"]),
        key_with_aliases("limit", &["rate_limit"]),
        key_with_aliases("balance", &["load_balancing"]),
        key_with_aliases("discovery", &["service_discovery"]),
        key_with_aliases("hedge", &["hedging"]),
        renamed_key("propagate", &["deadline_propagation"]),
    ]),
    (&["calls", "*", "breaker"], &[
        renamed_key("longest", &["max_duration"]),
        renamed_key("open", &["open_duration", "reset_timeout"]),
        key_with_aliases("failures", &["failure_threshold"]),
    ]),
    (&["calls", "*", "reconnect"], &[renamed_key("cap", &["max_backoff"]), key_with_aliases("base", &["initial_backoff"])]),
    (&["calls", "*", "connections"], &[
        renamed_key("least", &["min"]),
        key_with_aliases("size", &["max"]),
        renamed_key("pause", &["reconnect_delay"]),
    ]),
    (&["calls", "*", "eject"], &[
        renamed_key("most", &["max"]),
        renamed_key("lasts", &["duration"]),
        renamed_key("longest", &["max_duration"]),
    ]),
    (&["calls", "*", "retry"], &[
        key_with_aliases("attempts", &["max_attempts"]),
        renamed_key("cap", &["max_backoff", "max_delay"]),
        key_with_aliases("base", &["initial_backoff", "base_delay"]),
        key_with_aliases("factor", &["multiplier"]),
    ]),
    (&["calls", "*", "retry", "active"], &[renamed_key("share", &["ratio", "percentage"])]),
    (&["calls", "*", "retry", "tokens"], &[renamed_key("most", &["max"])]),
    (&["nodes", "*", "kind=!client|balancer|router|participant"], &[
        key_with_aliases("concurrency", &["threads", "workers", "concurrency_limit"]),
        key_with_aliases("queue", &["queue_size"]),
    ]),
    (&["nodes", "*", "kind=balancer|service|router|cache|orchestrator|locks|projection|cluster"], &[key_with_aliases("replicas", &["instances"])]),
    (&["nodes", "*", "kind=balancer|service|store|projection|cluster"], &[key_with_aliases("zones", &["zone"])]),
    (&["nodes", "*", "kind=client"], &[key_with_aliases("zone", &["zones"])]),
    (&["nodes", "*", "kind=service"], &[renamed_key("strain", &["contention"]), key_with_aliases("warm_up", &["warmup"])]),
    (&["nodes", "*", "kind=router"], &[
        renamed_key("points", &["virtual_nodes", "vnodes"]),
        renamed_key("everywhere", &["scatter_gather"]),
        renamed_key("neighbours", &["range_scans", "range_scan"]),
        renamed_key("pairs", &["cross_shard_transactions", "cross_shard_transaction"]),
        renamed_key("borders", &["split_points"]),
        renamed_key("pace", &["migration_rate"]),
    ]),
    (&["nodes", "*", "kind=cache"], &[
        renamed_key("eagerness", &["early_refresh"]),
        key_with_aliases("coalesce", &["request_coalescing"]),
        key_with_aliases("write", &["write_policy"]),
        key_with_aliases("capacity", &["size", "max_entries"]),
        key_with_aliases("hit_ratio", &["hit_rate"]),
    ]),
    (&["nodes", "*", "kind=database"], &[renamed_key("rules", &["invariants"]), renamed_key("at_rest", &["final_invariants"])]),
    (&["nodes", "*", "kind=broker|projection"], &[renamed_key("keeps", &["storage"])]),
    (&["nodes", "*", "kind=ledger"], &[
        renamed_key("takes", &["reserve_on"]),
        renamed_key("confirms", &["confirm_on"]),
        renamed_key("returns", &["release_on"]),
        renamed_key("tells", &["publishes"]),
    ]),
    (&["nodes", "*", "transitions", "*"], &[renamed_key("does", &["action"])]),
    (&["nodes", "*", "kind=event-store"], &[renamed_key("snapshots", &["snapshot_interval"]), renamed_key("trusts", &["snapshot_policy"])]),
    (&["nodes", "*", "kind=cluster"], &[renamed_key("together", &["aligned_timers"])]),
    (&["nodes", "*", "detector", "by=phi"], &[renamed_key("least_deviation", &["min_deviation"])]),
    (&["nodes", "*", "detector", "by=swim"], &[renamed_key("in_turn", &["round_robin"])]),
    (&["nodes", "*", "kind=orchestrator"], &[
        renamed_key("longest", &["max_timeout"]),
        renamed_key("at_once", &["parallel_steps"]),
        renamed_key("compensations", &["max_compensation_attempts"]),
        key_with_aliases("attempts", &["max_attempts"]),
    ]),
    (&["nodes", "*", "autoscale"], &[key_with_aliases("min", &["min_replicas"]), key_with_aliases("max", &["max_replicas"])]),
    (&["nodes", "*", "connections"], &[renamed_key("most", &["max", "max_connections"])]),
    (&["nodes", "*", "warm_up"], &[renamed_key("lasts", &["duration"])]),
    (&["nodes", "*", "startup"], &[
        renamed_key("longest", &["max_backoff"]),
        renamed_key("back_off", &["backoff"]),
        renamed_key("takes", &["boot_time"]),
    ]),
    (&["nodes", "*", "idempotency"], &[renamed_key("lasts", &["duration", "ttl"]), renamed_key("answers", &["store_responses"])]),
    (&["nodes", "*", "outbox"], &[renamed_key("capture", &["cdc", "change_data_capture"])]),
    (&["nodes", "*", "replicated"], &[
        renamed_key("minimum", &["min_in_sync_replicas", "min_insync_replicas", "min_isr"]),
        key_with_aliases("replicas", &["replication_factor"]),
        key_with_aliases("acknowledge", &["acks"]),
        key_with_aliases("zones", &["zone"]),
    ]),
    (&["nodes", "*", "topics", "*"], &[
        renamed_key("parallel", &["partitions"]),
        renamed_key("group", &["consumer_group"]),
        renamed_key("deliveries", &["max_deliveries"]),
        renamed_key("pause", &["redelivery_delay"]),
    ]),
    (&["nodes", "*", "replication", "idempotency"], &[renamed_key("lasts", &["duration", "ttl"]), renamed_key("answers", &["store_responses"])]),
    (&["nodes", "*", "replication", "mode=quorum"], &[
        renamed_key("patience", &["replica_timeout"]),
        renamed_key("handoff", &["hinted_handoff"]),
        key_with_aliases("replicas", &["replication_factor"]),
        key_with_aliases("read", &["read_quorum"]),
        key_with_aliases("write", &["write_quorum"]),
    ]),
    (&["nodes", "*", "replication", "mode=multi-leader"], &[renamed_key("exchange", &["anti_entropy"])]),
    (&["faults", "*", "fault=!restart|rollout|flush|set"], &[renamed_key("lasts", &["duration"])]),
    (&["faults", "*", "fault=loss|errors"], &[renamed_key("share", &["ratio", "percentage", "rate"])]),
    (&["faults", "*", "fault=rollout"], &[
        renamed_key("serve", &["min_available"]),
        key_with_aliases("errors", &["error_rate"]),
    ]),
    (&["faults", "*", "fault=chaos"], &[renamed_key("each", &["mean_duration"])]),
    (&["claims", "*"], &[renamed_key("share", &["ratio", "percentage"]), renamed_key("says", &["text"])]),
    (&["story", "cues", "*"], &[renamed_key("lasts", &["duration"]), renamed_key("says", &["text"])]),
    (&["story", "tries", "*"], &[renamed_key("says", &["text"])]),
    (&["story", "table", "rows", "*"], &[renamed_key("says", &["reported"])]),
];

/// The options that may be written with hyphens or as one of their `OPTION_TERMS`: the object, its key and the canonical words.
#[rustfmt::skip]
pub(super) static OPTIONS: &[(Pattern, &str, &[&str])] = &[
    (&["nodes", "*"], "kind", &["balancer"]),
    (&["faults", "*"], "fault", &["cut"]),
    (&["faults", "*", "fault=chaos"], "kinds", &["cut"]),
    (&["calls", "*"], "balance", &["two-choices"]),
    (&["calls", "*", "retry"], "on", Failed::WORDS),
    (&["calls", "*", "retry"], "backoff_on", Failed::WORDS),
    (&["calls", "*", "eject"], "on", Failed::WORDS),
    (&["nodes", "*", "kind=router"], "by", &["modulo", "ring", "range", "region"]),
    (&["nodes", "*", "kind=cache"], "write", &["through", "behind", "around"]),
    (&["nodes", "*", "kind=orchestrator"], "protocol", &["two-phase", "three-phase", "cooperative"]),
    (&["nodes", "*", "queueing"], "order", &["shares"]),
    (&["nodes", "*", "topics", "*"], "acknowledge", &["before", "after"]),
    (&["nodes", "*", "topics", "*", "group"], "rebalance", &["all", "moved"]),
    (&["nodes", "*", "topics", "*", "group"], "sends", &["at once", "when asked"]),
    (&["nodes", "*", "replication", "mode=leader-follower"], "reads", &["own-writes", "bounded"]),
    (&["nodes", "*", "replication", "mode=raft"], "transition", &["joint", "one-by-one"]),
];

/// The list settings that also accept a single name without brackets.
pub(super) static LISTS: &[Pattern] =
    &[&["nodes", "*", "zones"], &["nodes", "*", "replicated", "zones"]];

/// The single-name setting that also accepts a one-element list.
pub(super) static CLIENT_ZONE: Pattern = &["nodes", "*", "kind=client", "zone"];

/// The backend pools of a load balancer. A name stands for a single pool.
pub(super) static BALANCER_POOLS: Pattern = &["nodes", "*", "kind=balancer", "to"];

/// The optional limits and intervals that a value of zero disables, as in most real products.
#[rustfmt::skip]
pub(super) static ZERO_IS_NONE: &[(Pattern, &[&str])] = &[
    (&["calls", "*"], &["timeout", "deadline"]),
    (&["calls", "*", "connections"], &["lifetime"]),
    (&["network"], &["bandwidth"]),
    (&["nodes", "*", "kind=event-store"], &["snapshots"]),
    (&["nodes", "*", "replication", "mode=quorum"], &["anti_entropy"]),
    (&["nodes", "*", "replication", "mode=raft"], &["snapshot_after"]),
];

/// The maps whose keys are paths.
pub(super) static PATH_MAPS: &[Pattern] = &[
    &["controls", "*", "when"],
    &["controls", "*", "options", "*", "set"],
    &["claims", "*", "set"],
    &["claims", "*", "than"],
    &["story", "tries", "*", "set"],
    &["story", "table", "rows", "*", "set"],
    &["provenance"],
];
