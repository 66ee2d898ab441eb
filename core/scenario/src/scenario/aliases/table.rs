//! The declaration of every alias.

use crate::scenario::Failed;
use crate::scenario::pattern::Pattern;

/// A key and its aliases.
pub struct Key {
    pub canonical: &'static str,
    pub aliases: &'static [&'static str],
    /// The spelling that completion and the manual lead with.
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

/// A key that is a standard term itself.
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
    (&["network"], &[also("loss", &["packet_loss"])]),
    (&["network", "links", "*"], &[also("loss", &["packet_loss"])]),
    (&["requests", "*"], &[renamed("share", &["weight"])]),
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
    (&["calls", "*", "breaker"], &[renamed("longest", &["max_duration"])]),
    (&["calls", "*", "connections"], &[
        renamed("least", &["min"]),
        also("size", &["max"]),
    ]),
    (&["calls", "*", "eject"], &[
        renamed("most", &["max"]),
        renamed("lasts", &["duration"]),
        renamed("longest", &["max_duration"]),
    ]),
    (&["calls", "*", "retry"], &[also("attempts", &["max_attempts"])]),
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
    ]),
    (&["nodes", "*", "kind=database"], &[renamed("rules", &["invariants"])]),
    (&["nodes", "*", "kind=orchestrator"], &[
        renamed("longest", &["max_timeout"]),
        also("attempts", &["max_attempts"]),
    ]),
    (&["nodes", "*", "autoscale"], &[also("min", &["min_replicas"]), also("max", &["max_replicas"])]),
    (&["nodes", "*", "connections"], &[renamed("most", &["max", "max_connections"])]),
    (&["nodes", "*", "warm_up"], &[renamed("lasts", &["duration"])]),
    (&["nodes", "*", "startup"], &[
        renamed("longest", &["max_backoff"]),
        renamed("back_off", &["backoff"]),
    ]),
    (&["nodes", "*", "idempotency"], &[renamed("lasts", &["duration", "ttl"])]),
    (&["nodes", "*", "outbox"], &[renamed("capture", &["cdc", "change_data_capture"])]),
    (&["nodes", "*", "replicated"], &[
        renamed("minimum", &["min_in_sync_replicas", "min_insync_replicas", "min_isr"]),
        also("zones", &["zone"]),
    ]),
    (&["nodes", "*", "topics", "*"], &[
        renamed("parallel", &["partitions"]),
        renamed("group", &["consumer_group"]),
        renamed("deliveries", &["max_deliveries"]),
    ]),
    (&["nodes", "*", "replication", "idempotency"], &[renamed("lasts", &["duration", "ttl"])]),
    (&["nodes", "*", "replication", "mode=quorum"], &[
        renamed("patience", &["replica_timeout"]),
        renamed("handoff", &["hinted_handoff"]),
    ]),
    (&["nodes", "*", "replication", "mode=multi-leader"], &[renamed("exchange", &["anti_entropy"])]),
    (&["faults", "*", "fault=!restart|rollout|flush|set"], &[renamed("lasts", &["duration"])]),
    (&["faults", "*", "fault=loss|errors"], &[renamed("share", &["ratio", "percentage", "rate"])]),
    (&["faults", "*", "fault=rollout"], &[
        renamed("serve", &["min_available"]),
        also("errors", &["error_rate"]),
    ]),
    (&["claims", "*"], &[renamed("share", &["ratio", "percentage"])]),
    (&["story", "cues", "*"], &[renamed("lasts", &["duration"])]),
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

/// The lists in which a single name needs no brackets.
pub(super) static LISTS: &[Pattern] = &[
    &["nodes", "*", "zones"],
    &["nodes", "*", "replicated", "zones"],
];

/// The name that may be written as a list of one.
pub(super) static SINGLE: Pattern = &["nodes", "*", "kind=client", "zone"];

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
