//! The declaration of every key that has no effect without another setting.

use crate::scenario::pattern::Segment::{Any, At, When};
use crate::scenario::pattern::{CALLS, FAULTS, NODES, Pattern};
use Condition::{Has, Is, IsNot, Lacks};
use Scope::{IncomingCall, Link, Own, Parent, Root};

/// A prerequisite, as `(keys, conditions of which one must hold for the keys to take effect, text that follows "has no effect")`.
pub(super) type Prerequisite = (&'static [&'static str], &'static [Condition], &'static str);

/// A test of the setting at a dotted path, in which `*` matches any entry.
pub(super) enum Condition {
    /// Its value is not null, false, zero or empty.
    Has(Scope, &'static str),
    Lacks(Scope, &'static str),
    /// It has one of these values.
    Is(Scope, &'static str, &'static [&'static str]),
    IsNot(Scope, &'static str, &'static [&'static str]),
}

/// The object where the path of a condition starts.
pub(super) enum Scope {
    /// The object that holds the keys.
    Own,
    Parent,
    Root,
    /// The call's entry in `network.links`.
    Link,
    /// Any call to the node.
    IncomingCall,
}

const RETRIES: Condition = IsNot(Own, "attempts", &["1"]);
const HEDGES: Condition = Has(Parent, "hedge");
const SEVERAL_REPLICAS: Condition = IsNot(Own, "replicas", &["1"]);
const SET_FAULT: Condition = Is(Root, "faults.*.fault", &["set"]);

const NEEDS_RETRIES: &str = "unless `attempts` is above 1";

/// The prerequisites, grouped by object. Only the first unmet prerequisite of a key is reported.
#[rustfmt::skip]
pub(super) static NEEDS: &[(Pattern, &[Prerequisite])] = &[
    (&[CALLS, Any], &[
        (&["weights"], &[Is(Own, "balance", &["weighted"])], "without `balance: weighted`"),
        (&["request_size", "response_size"], &[Has(Root, "network.bandwidth"), Has(Link, "bandwidth"), Has(Root, "network.loss"), Has(Link, "loss"),
            Has(Root, "global.loss"), Is(Root, "faults.*.fault", &["loss"])], "without a `bandwidth` in `network`, or packet loss"),
    ]),
    (&[CALLS, Any, At("retry")], &[
        (&["backoff", "backoff_on", "base", "cap", "factor", "jitter", "budget", "active", "after_reset", "redispatch", "retry_after", "wait_for_deadline"],
            &[RETRIES], NEEDS_RETRIES),
        (&["tokens"], &[RETRIES, HEDGES], NEEDS_RETRIES),
        (&["on", "idempotent_only"], &[RETRIES, HEDGES, Has(Parent, "eject.retried_only")], NEEDS_RETRIES),
        (&["host"], &[RETRIES, HEDGES, Has(Parent, "connections")], NEEDS_RETRIES),
        (&["reselect"], &[RETRIES, HEDGES, Has(Parent, "connections")], NEEDS_RETRIES),
        (&["reselect"], &[Is(Own, "host", &["other"])], "unless `host` is other"),
        (&["base", "cap", "factor", "jitter", "backoff_on"], &[Is(Own, "backoff", &["exponential"])], "without `backoff: exponential`"),
        (&["wait_for_deadline"], &[Has(Parent, "deadline"), Has(Root, "calls.*.propagate"), Has(Root, "calls.*.discovery")], "without a `deadline`"),
        (&["wait_for_deadline"], &[Is(Own, "backoff", &["exponential"]), Has(Own, "retry_after")], "without `backoff: exponential` or `retry_after`"),
    ]),
    (&[CALLS, Any, At("breaker")], &[
        (&["failures"], &[Lacks(Own, "rate")], "beside `rate`, which replaces it"),
        (&["longest"], &[IsNot(Own, "growth", &["1.0"])], "unless `growth` is above 1"),
    ]),
    (&[CALLS, Any, At("breaker"), At("rate")], &[
        (&["window"], &[Lacks(Own, "calls")], "beside `calls`, which replaces it"),
        (&["slow"], &[Has(Parent, "slow")], "without the breaker's `slow` threshold"),
    ]),
    (&[CALLS, Any, At("bulkhead")], &[
        (&["wait"], &[Has(Own, "queue")], "without a `queue`"),
        (&["counts"], &[IsNot(Parent, "retry.attempts", &["1"]), HEDGES], "without retries or a `hedge`"),
    ]),
    (&[CALLS, Any, At("connections")], &[(&["idle"], &[Has(Own, "reuse")], "without `reuse`")]),
    (&[At("network")], &[(&["reorder_by"], &[Has(Own, "reorder")], "without `reorder`")]),
    (&[At("requests"), Any], &[
        (&["priority"], &[Is(Root, "nodes.*.queueing.order", &["priority", "shares"])], "unless a node has `queueing: { order: priority }`"),
    ]),
    (&[At("workload"), Any], &[(&["tokens"], &[Is(Root, "nodes.*.kind", &["projection"])], "without a projection")]),
    (&[At("workload"), Any, At("mix")], &[
        (&["reads"], &[Lacks(Own, "requests")], "beside `requests`, whose `weight` and `operation` decide the read ratio"),
        (&["reads"], &[Lacks(Parent, "journey")], "beside a `journey`"),
    ]),
    (&[NODES, Any], &[
        (&["connections"], &[Has(IncomingCall, "connections"), Has(IncomingCall, "reconnect")],
            "unless a call to this node has a connection pool (`connections`)"),
    ]),
    (&[NODES, Any, When("kind", &["cache"])], &[
        (&["capacity", "ttl", "jitter", "coalesce", "lease", "eagerness", "warm"], &[Lacks(Own, "hit_ratio")],
            "beside `hit_ratio`, which decides every lookup"),
        (&["sharded"], &[SEVERAL_REPLICAS], "with one replica"),
        (&["write", "delay"], &[Has(Own, "store")], "without a backing `store`"),
        (&["delay"], &[Is(Own, "write", &["behind"])], "without `write: behind`"),
        (&["jitter", "eagerness"], &[Has(Own, "ttl")], "without a `ttl`"),
        (&["lease"], &[Has(Own, "coalesce"), Has(Own, "eagerness")], "without `coalesce`"),
    ]),
    (&[NODES, Any, When("kind", &["store"])], &[(&["flush_interval"], &[Is(Own, "replication.durability", &["memory"])], "without `durability: memory`")]),
    (&[NODES, Any, When("kind", &["database"])], &[
        (&["values", "rows", "isolation", "deadlock_timeout", "rules", "at_rest", "fencing", "statement"],
            &[Has(Own, "transactions")], "without `transactions`"),
    ]),
    (&[NODES, Any, When("kind", &["router"])], &[
        (&["points", "bound"], &[Is(Own, "by", &["ring"])], "without consistent hashing"),
        (&["borders"], &[Is(Own, "by", &["range"])], "without range partitioning"),
        (&["distance"], &[Has(Own, "pairs")], "without `cross_shard_transactions`"),
        (&["pace", "bandwidth"], &[SET_FAULT], "unless a `set` fault makes keys move"),
        (&["key_size"], &[Has(Own, "bandwidth")], "without `bandwidth`"),
    ]),
    (&[NODES, Any, When("kind", &["broker"])], &[(&["fsync"], &[Is(Own, "keeps", &["disk"])], "with `storage: memory`")]),
    (&[NODES, Any, At("topics"), Any], &[
        (&["prefetch", "visibility_timeout"], &[Is(Own, "delivery", &["queue"])], "without `delivery: queue`"),
        (&["visibility_timeout", "deliveries", "pause"], &[Is(Own, "acknowledge", &["after"])], "with at-most-once delivery"),
        (&["pause"], &[Lacks(Own, "visibility_timeout")], "beside `visibility_timeout`, which replaces it"),
    ]),
    (&[NODES, Any, At("replicated")], &[(&["minimum"], &[Is(Own, "acknowledge", &["all"])], "without `acknowledge: all`")]),
    (&[NODES, Any, When("kind", &["locks"])], &[(&["fsync"], &[SEVERAL_REPLICAS], "with one replica, which keeps its locks in memory")]),
    (&[NODES, Any, When("kind", &["orchestrator"])], &[
        (&["wait_for_running_steps", "compensate_unknown"], &[Is(Own, "protocol", &["saga"])], "unless `protocol` is saga"),
        (&["wait_for_running_steps"], &[Has(Own, "at_once"), Has(Own, "limit")], "without `parallel_steps` or a saga deadline"),
    ]),
    (&[NODES, Any, When("kind", &["participant"])], &[(&["fsync"], &[Lacks(Own, "store")], "beside a remote `store`")]),
    (&[NODES, Any, When("kind", &["event-store"])], &[(&["save", "trusts"], &[Has(Own, "snapshots")], "without `snapshot_interval`")]),
    (&[NODES, Any, At("outbox")], &[(&["relays"], &[Lacks(Own, "capture")], "beside `cdc`, whose log has one reader")]),
    (&[NODES, Any, At("cpu")], &[(&["period"], &[Has(Own, "limit")], "without `limit`")]),
    (&[NODES, Any, At("autoscale")], &[(&["target"], &[Lacks(Own, "lag")], "beside `lag`, which replaces it")]),
    (&[NODES, Any, At("autoscale"), At("behavior"), At("down")], &[(&["period"], &[Has(Own, "pods"), Has(Own, "percent")], "without `pods` or `percent`")]),
    (&[NODES, Any, At("startup")], &[(&["delay", "period", "failures"], &[Has(Own, "probe")], "without the startup `probe`")]),
    (&[NODES, Any, At("replication"), When("mode", &["leader-follower"])], &[
        (&["bound", "versions"], &[Is(Own, "reads", &["bounded"])], "without `reads: bounded`"),
        (&["wait"], &[Is(Own, "reads", &["own-writes", "causal"])], "unless `reads` is read-your-writes or causal"),
        (&["leader_reads"], &[IsNot(Own, "reads", &["leader"])], "with `reads: leader`"),
    ]),
    (&[NODES, Any, At("replication"), When("mode", &["quorum"])], &[
        (&["patience"], &[Has(Own, "spares")], "without `spares`"),
        (&["handoff"], &[Has(Own, "spares"), Has(Own, "coordinator_hints")], "without `spares` or `coordinator_hints`"),
        (&["speculate_after"], &[Lacks(Own, "read_all_replicas")], "without `read_all_replicas: false`"),
        (&["down_after"], &[Lacks(Own, "read_all_replicas"), Has(Own, "fail_fast")], "without `read_all_replicas: false` or `fail_fast`"),
    ]),
    (&[NODES, Any, At("replication"), When("mode", &["multi-leader"])], &[
        (&["wait"], &[Has(Own, "sessions"), Has(Own, "dependencies")], "without `sessions` or `dependencies`"),
    ]),
    (&[NODES, Any, At("replication"), When("mode", &["raft"])], &[
        (&["drift_bound"], &[Is(Own, "reads", &["lease"])], "without lease reads"),
        (&["sticky_followers", "announce_commits", "ignore_candidates", "follower_requests"], &[SEVERAL_REPLICAS], "with one replica"),
        (&["transition", "learners"], &[SET_FAULT], "unless a `set` fault changes `members`"),
    ]),
    (&[FAULTS, Any, When("fault", &["clock"])], &[
        (&["at", "lasts"], &[Has(Own, "offset"), IsNot(Own, "rate", &["1.0"])], "without an `offset` or a `rate`"),
        (&["behind"], &[Has(Own, "offset")], "without an `offset`"),
    ]),
];
