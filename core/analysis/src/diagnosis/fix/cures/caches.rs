//! Cures for stale entries and bursts of misses.

use netsplit_scenario::sentence;

use super::part::{Alternatives, Node, Route, only_if, together};

pub(super) fn invalidation(node: &Node<'_>) -> Alternatives {
    together(node.descendants_with("cached").iter().map(|step| {
        step.set(
            "on_write",
            "invalidate",
            &sentence!["make", node, "invalidate the cached entry on each write"],
        )
    }))
}

pub(super) fn miss_on_error(route: &Route<'_>) -> Alternatives {
    let (caller, cache) = (route.caller(), route.callee());
    let text = sentence!["make", caller, "treat a failed lookup in", cache, "as a miss"];
    let steps = caller.descendants_with("cached");
    let lookups = steps.iter().filter(|step| step.get("cached") == cache.name);
    let bypass = together(lookups.map(|step| step.replace("on_error", ["fail", "load"], &text)));
    let once = route.set("retry.attempts", 1, &sentence!["stop retrying", route]);
    only_if(!bypass.is_empty(), together([bypass, once, super::retries::shorter_timeouts(route)]))
}

pub(super) fn shared_cache(node: &Node<'_>) -> Alternatives {
    [
        only_if(
            node.replicas() > 1,
            node.switch(
                "sharded",
                true,
                &sentence!["shard", node, ", so that each key has one cached copy"],
            ),
        ),
        node.switch(
            "in_process",
            false,
            &sentence!["make", node, "a shared cache instead of one per process"],
        ),
    ]
    .concat()
}

pub(super) fn write_through(node: &Node<'_>) -> Alternatives {
    node.replace(
        "write",
        ["behind", "through"],
        &sentence!["make", node, "write through to its store"],
    )
}

pub(super) fn coalescing(node: &Node<'_>) -> Alternatives {
    only_if(
        !node.has("hit_ratio"),
        node.switch("coalesce", true, &sentence!["coalesce concurrent misses of a key at", node]),
    )
}

pub(super) fn ttl_jitter(node: &Node<'_>) -> Alternatives {
    only_if(
        has_expiring_entries(node),
        node.replace("jitter", ["0%", "30%"], &sentence!["add 30 % jitter to the TTL of", node]),
    )
}

pub(super) fn early_refresh(node: &Node<'_>) -> Alternatives {
    let applies = has_expiring_entries(node) && node.get("eagerness").as_f64() == Some(0.0);
    only_if(
        applies,
        node.set("eagerness", 1, &sentence!["refresh the entries of", node, "before they expire"]),
    )
}

pub(super) fn longer_ttl(node: &Node<'_>) -> Alternatives {
    only_if(
        node.get("kind") == "cache" && has_expiring_entries(node),
        node.scale("ttl", &[10.0, 60.0], &|new| sentence!["raise the TTL of", node, "to", new]),
    )
}

pub(super) fn larger_cache(node: &Node<'_>) -> Alternatives {
    let workloads = node.system.expanded_json["workload"].as_object().into_iter().flatten();
    let key_count = workloads.filter_map(|(_, workload)| workload["mix"]["keys"].as_u64()).max();
    let evicts =
        node.get("kind") == "cache" && !node.has("hit_ratio") && node.count("capacity") < key_count;
    only_if(
        evicts,
        node.scale("capacity", &[2.0, 10.0], &|new| sentence!["let", node, "hold", new, "entries"]),
    )
}

fn has_expiring_entries(node: &Node<'_>) -> bool {
    !node.has("hit_ratio") && node.span("ttl").is_some_and(|ttl| ttl < node.system.plan.duration)
}
