//! Cures that change an amount of a resource.

use netsplit_base::params::Rate;
use netsplit_base::unit::Unit;
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::{Quantity, Sentence};
use serde_json::json;

use super::part::{Alternatives, Node, Part, Route, number, only_if, together};
use crate::guidance::advisor::system::parse_parameter;

pub(super) fn rate_limit(part: &Part<'_>) -> Alternatives {
    let words = |new| sentence!["raise the rate limit of", part, "to", new];
    let old =
        part.has("limit.rate").then(|| parse_parameter::<Rate>(part.get("limit.rate"))).flatten();
    let rates = old.into_iter().flat_map(|old| [2.0 * old.0, 5.0 * old.0]).flat_map(|rate| {
        let new = Quantity::trimmed(Unit::PerSecond, rate);
        part.set("limit.rate", Rate(rate).to_string(), &words(new))
    });
    rates.chain(part.scale("limit.limit", &[2.0, 5.0], &words)).collect()
}

pub(super) fn permits(route: &Route<'_>) -> Alternatives {
    route.scale("bulkhead.permits", &[2.0, 4.0, 16.0], &|new| {
        sentence!["allow", new, "concurrent", route]
    })
}

pub(super) fn connections(route: &Route<'_>) -> Alternatives {
    route.scale("connections.size", &[2.0, 4.0, 16.0], &|new| {
        sentence!["raise the pool for", route, "to", new, "connections"]
    })
}

/// More partitions for the topics whose consumers a fault slows down, or else for all, and the threads that their consumers need for them. A queue
/// without a limit of its own delivers more to consumers with more threads or replicas.
pub(super) fn partitions(node: &Node<'_>) -> Alternatives {
    let system = node.system;
    let deliveries = system.calls().filter(|call| system.traits(call.from).calls_later);
    let mut routes: Vec<_> = deliveries.map(|call| node.context.route(call.route)).collect();
    if routes.iter().any(Route::reaches_fault) {
        routes.retain(Route::reaches_fault);
    }
    let widen = |topic: &Part<'_>| {
        let names = topic.get("to").as_array().map_or(&[][..], Vec::as_slice);
        let mut consumers: Vec<_> = routes.iter().map(Route::callee).collect();
        consumers.retain(|consumer| names.iter().any(|name| name == consumer.name));
        if !topic.has("parallel") {
            let more_capacity =
                |consumer: &Node<'_>| [threads(consumer), replicas(consumer)].concat();
            return together(consumers.iter().map(more_capacity));
        }
        let noun =
            if topic.get("delivery") == "log" { "partitions" } else { "parallel deliveries" };
        let mut alternatives =
            topic.scale("parallel", &[4.0, 16.0], &|new| sentence!["give", topic, new, noun]);
        for changes in &mut alternatives {
            let count = changes[0].settings[0].1.as_u64().unwrap_or_default();
            changes.extend(
                consumers.iter().flat_map(|consumer| threads_for(consumer, count)).flatten(),
            );
        }
        only_if(!consumers.is_empty(), alternatives)
    };
    together(node.children("topics").iter().map(widen))
}

/// Lets the replicas of a node together handle this many events at a time.
fn threads_for(node: &Node<'_>, total: u64) -> Alternatives {
    let threads = total.div_ceil(node.replicas().max(1).into());
    let is_short = node.count("concurrency").is_some_and(|old| old < threads);
    only_if(
        is_short && !node.has("strain"),
        node.set("concurrency", threads, &thread_words(node, &number(threads))),
    )
}

fn thread_words(node: &Node<'_>, threads: &Quantity) -> Sentence {
    sentence!["give", (node.replicas() > 1).then_some("each replica of"), node, threads, "threads"]
}

pub(super) fn read_replicas(node: &Node<'_>) -> Alternatives {
    let followers_read =
        node.mode() == "leader-follower" && node.get("replication.reads") != "leader";
    only_if(
        followers_read,
        node.scale("replication.replicas", &[2.0], &|new| {
            sentence!["spread the reads of", node, "over", new, "replicas"]
        }),
    )
}

pub(super) fn cores(node: &Node<'_>) -> Alternatives {
    let Some(limit) = node.get("cpu.limit").as_f64() else {
        return node.scale("cpu.cores", &[2.0, 4.0], &|new| {
            sentence!["give each replica of", node, new, "cores"]
        });
    };
    [2.0 * limit, 4.0 * limit]
        .map(|new| {
            node.set(
                "cpu.limit",
                new,
                &sentence!["raise the CPU limit of", node, "to", Quantity::number(new)],
            )
        })
        .concat()
}

/// The threads of a node that models contention stand for its cores, so it scales out instead.
pub(super) fn threads(node: &Node<'_>) -> Alternatives {
    only_if(
        !node.has("strain"),
        node.scale("concurrency", &[2.0, 4.0, 16.0], &|new| thread_words(node, &new)),
    )
}

pub(super) fn replicas(node: &Node<'_>) -> Alternatives {
    let counts = scalable_replica_count(node)
        .into_iter()
        .flat_map(|old| [old + old.div_ceil(2), 2 * old, 3 * old, 5 * old]);
    let mut alternatives = node.scale("autoscale.max", &[2.0], &|new| {
        sentence!["let the autoscaler run up to", new, "replicas of", node]
    });
    alternatives.extend(counts.flat_map(|count| with_replicas(node, count)));
    alternatives
}

pub(super) fn scale_in(node: &Node<'_>) -> Alternatives {
    // Two replicas keep the node redundant.
    let counts = scalable_replica_count(node)
        .into_iter()
        .flat_map(|old| [old.saturating_sub(1), old * 3 / 4, old / 2]);
    counts.filter(|count| *count >= 2).flat_map(|count| with_replicas(node, count)).collect()
}

/// Makes a node start with, and keep, this many replicas.
pub(super) fn with_replicas(node: &Node<'_>, count: u64) -> Alternatives {
    let Some(max) = node.count("autoscale.max") else {
        return node.set("replicas", count, &sentence!["run", number(count), "replicas of", node]);
    };
    let bounds = if count > max { "minimum and maximum" } else { "minimum" };
    let settings = [
        ("replicas", json!(count)),
        ("autoscale.min", json!(count)),
        ("autoscale.max", json!(max.max(count))),
    ];
    node.set_all(
        &settings,
        &sentence!["run", number(count), "replicas of", node, "as the autoscaler's", bounds],
    )
}

/// True if the replicas of a node form a Raft group, whose leader does all the work.
pub(super) fn has_replicated_log(node: &Node<'_>) -> bool {
    node.get("kind") == "locks" || node.get("kind") == "orchestrator"
}

/// The number of replicas that share a node's load, or `None` if the node cannot scale out: unsharded caches would serve stale entries, and a router
/// with cross-shard transactions has one process.
pub(super) fn scalable_replica_count(node: &Node<'_>) -> Option<u64> {
    let can_scale =
        node.get("sharded") != false && !node.has("pairs.0") && !has_replicated_log(node);
    node.count("replicas").filter(|_| can_scale)
}
