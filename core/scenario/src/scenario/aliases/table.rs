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
const fn renamed(canonical: &'static str, aliases: &'static [&'static str]) -> Key {
    Key {
        canonical,
        aliases,
        preferred: aliases[0],
    }
}

/// Declares a key whose canonical spelling is already the standard term.
const fn also(canonical: &'static str, aliases: &'static [&'static str]) -> Key {
    Key {
        canonical,
        aliases,
        preferred: canonical,
    }
}

/// The aliased keys of each object. Patterns use canonical keys, so an object comes before the objects inside it.
#[rustfmt::skip]
pub static KEYS: &[(Pattern, &[Key])] = &[
    (&[], &[renamed("objectives", &["slos"]), also("warm_up", &["warmup"]), also("cool_down", &["cooldown"])]),
    (&["global"], &[
        also("loss", &["packet_loss"]),
        also("errors", &["error_rate"]),
    ]),
    (&["network"], &[also("loss", &["packet_loss"]), also("zones", &["inter_zone"]), renamed("wide", &["inter_region"])]),
    (&["network", "links", "*"], &[also("loss", &["packet_loss"])]),
    (&["requests", "*"], &[renamed("share", &["weight"]), renamed("does", &["operation"])]),
    (&["workload", "*", "mix"], &[also("reads", &["read_ratio"])]),
    (&["workload", "*", "ramp"], &[renamed("over", &["duration"])]),
    (&["workload", "*", "loop=closed"], &[renamed("think", &["think_time"])]),
    (&["workload", "*", "spike"], &[renamed("lasts", &["duration"])]),
    (&["calls", "*"], &[
        renamed("eject", &["outlier_detection"]),
        also("breaker", &["circuit_breaker"]),
        also("connections", &["connection_pool"]),
        also("limit", &["rate_limit"]),
        also("balance", &["load_balancing"]),
        also("discovery", &["service_discovery"]),
        also("hedge", &["hedging"]),
        renamed("propagate", &["deadline_propagation"]),
    ]),
    (&["calls", "*", "breaker"], &[
        renamed("longest", &["max_duration"]),
        renamed("open", &["open_duration", "reset_timeout"]),
        also("failures", &["failure_threshold"]),
    ]),
    (&["calls", "*", "reconnect"], &[renamed("cap", &["max_backoff"]), also("base", &["initial_backoff"])]),
    (&["calls", "*", "connections"], &[
        renamed("least", &["min"]),
        also("size", &["max"]),
        renamed("pause", &["reconnect_delay"]),
    ]),
    (&["calls", "*", "eject"], &[
        renamed("most", &["max"]),
        renamed("lasts", &["duration"]),
        renamed("longest", &["max_duration"]),
    ]),
    (&["calls", "*", "retry"], &[
        also("attempts", &["max_attempts"]),
        renamed("cap", &["max_backoff", "max_delay"]),
        also("base", &["initial_backoff", "base_delay"]),
        also("factor", &["multiplier"]),
    ]),
    (&["calls", "*", "retry", "active"], &[renamed("share", &["ratio", "percentage"])]),
    (&["calls", "*", "retry", "tokens"], &[renamed("most", &["max"])]),
    (&["nodes", "*", "kind=!client|balancer|router|participant"], &[
        also("concurrency", &["threads", "workers", "concurrency_limit"]),
        also("queue", &["queue_size"]),
    ]),
    (&["nodes", "*", "kind=balancer|service|router|cache|orchestrator|locks|projection|cluster"], &[also("replicas", &["instances"])]),
    (&["nodes", "*", "kind=balancer|service|store|projection|cluster"], &[also("zones", &["zone"])]),
    (&["nodes", "*", "kind=client"], &[also("zone", &["zones"])]),
    (&["nodes", "*", "kind=service"], &[renamed("strain", &["contention"]), also("warm_up", &["warmup"])]),
    (&["nodes", "*", "kind=router"], &[
        renamed("points", &["virtual_nodes", "vnodes"]),
        renamed("everywhere", &["scatter_gather"]),
        renamed("neighbours", &["range_scans", "range_scan"]),
        renamed("pairs", &["cross_shard_transactions", "cross_shard_transaction"]),
        renamed("borders", &["split_points"]),
        renamed("pace", &["migration_rate"]),
    ]),
    (&["nodes", "*", "kind=cache"], &[
        renamed("eagerness", &["early_refresh"]),
        also("coalesce", &["request_coalescing"]),
        also("write", &["write_policy"]),
        also("capacity", &["size", "max_entries"]),
        also("hit_ratio", &["hit_rate"]),
    ]),
    (&["nodes", "*", "kind=database"], &[renamed("rules", &["invariants"]), renamed("at_rest", &["final_invariants"])]),
    (&["nodes", "*", "kind=broker|projection"], &[renamed("keeps", &["storage"])]),
    (&["nodes", "*", "kind=ledger"], &[
        renamed("takes", &["reserve_on"]),
        renamed("confirms", &["confirm_on"]),
        renamed("returns", &["release_on"]),
        renamed("tells", &["publishes"]),
    ]),
    (&["nodes", "*", "transitions", "*"], &[renamed("does", &["action"])]),
    (&["nodes", "*", "kind=event-store"], &[renamed("snapshots", &["snapshot_interval"]), renamed("trusts", &["snapshot_policy"])]),
    (&["nodes", "*", "kind=cluster"], &[renamed("together", &["aligned_timers"])]),
    (&["nodes", "*", "detector", "by=phi"], &[renamed("least_deviation", &["min_deviation"])]),
    (&["nodes", "*", "detector", "by=swim"], &[renamed("in_turn", &["round_robin"])]),
    (&["nodes", "*", "kind=orchestrator"], &[
        renamed("longest", &["max_timeout"]),
        renamed("at_once", &["parallel_steps"]),
        renamed("compensations", &["max_compensation_attempts"]),
        also("attempts", &["max_attempts"]),
    ]),
    (&["nodes", "*", "autoscale"], &[also("min", &["min_replicas"]), also("max", &["max_replicas"])]),
    (&["nodes", "*", "connections"], &[renamed("most", &["max", "max_connections"])]),
    (&["nodes", "*", "warm_up"], &[renamed("lasts", &["duration"])]),
    (&["nodes", "*", "startup"], &[
        renamed("longest", &["max_backoff"]),
        renamed("back_off", &["backoff"]),
        renamed("takes", &["boot_time"]),
    ]),
    (&["nodes", "*", "idempotency"], &[renamed("lasts", &["duration", "ttl"]), renamed("answers", &["store_responses"])]),
    (&["nodes", "*", "outbox"], &[renamed("capture", &["cdc", "change_data_capture"])]),
    (&["nodes", "*", "replicated"], &[
        renamed("minimum", &["min_in_sync_replicas", "min_insync_replicas", "min_isr"]),
        also("replicas", &["replication_factor"]),
        also("acknowledge", &["acks"]),
        also("zones", &["zone"]),
    ]),
    (&["nodes", "*", "topics", "*"], &[
        renamed("parallel", &["partitions"]),
        renamed("group", &["consumer_group"]),
        renamed("deliveries", &["max_deliveries"]),
        renamed("pause", &["redelivery_delay"]),
    ]),
    (&["nodes", "*", "replication", "idempotency"], &[renamed("lasts", &["duration", "ttl"]), renamed("answers", &["store_responses"])]),
    (&["nodes", "*", "replication", "mode=quorum"], &[
        renamed("patience", &["replica_timeout"]),
        renamed("handoff", &["hinted_handoff"]),
        also("replicas", &["replication_factor"]),
        also("read", &["read_quorum"]),
        also("write", &["write_quorum"]),
    ]),
    (&["nodes", "*", "replication", "mode=multi-leader"], &[renamed("exchange", &["anti_entropy"])]),
    (&["faults", "*", "fault=!restart|rollout|flush|set"], &[renamed("lasts", &["duration"])]),
    (&["faults", "*", "fault=loss|errors"], &[renamed("share", &["ratio", "percentage", "rate"])]),
    (&["faults", "*", "fault=rollout"], &[
        renamed("serve", &["min_available"]),
        also("errors", &["error_rate"]),
    ]),
    (&["faults", "*", "fault=chaos"], &[renamed("each", &["mean_duration"])]),
    (&["claims", "*"], &[renamed("share", &["ratio", "percentage"]), renamed("says", &["text"])]),
    (&["story", "cues", "*"], &[renamed("lasts", &["duration"]), renamed("says", &["text"])]),
    (&["story", "tries", "*"], &[renamed("says", &["text"])]),
    (&["story", "table", "rows", "*"], &[renamed("says", &["reported"])]),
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
pub(super) static LISTS: &[Pattern] = &[
    &["nodes", "*", "zones"],
    &["nodes", "*", "replicated", "zones"],
];

/// The single-name setting that also accepts a one-element list.
pub(super) static CLIENT_ZONE: Pattern = &["nodes", "*", "kind=client", "zone"];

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
