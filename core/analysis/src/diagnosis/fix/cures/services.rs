//! Cures for overload and deployments that need no more machines.

use netsplit_base::random::Distribution;
use netsplit_base::time::Span;
use netsplit_scenario::sentence;
use serde_json::{Value, json};

use super::part::{Alternatives, Node, Part, number, only_if, together};
use crate::guidance::advisor::system::parse_parameter;

pub(super) fn authentication(node: &Node<'_>) -> Alternatives {
    only_if(
        node.is_service(),
        node.add("authenticate", json!({}), &sentence!["authenticate each request at", node]),
    )
}

fn is_rolled_out(node: &Node<'_>) -> bool {
    node.is_service() && node.faults().iter().any(|(_, fault)| fault["fault"] == "rollout")
}

pub(super) fn surge_rollout(node: &Node<'_>) -> Alternatives {
    let settings = [
        ("rollout.strategy", json!("rolling")),
        ("rollout.max_surge", json!(1)),
        ("rollout.max_unavailable", json!(0)),
    ];
    only_if(
        is_rolled_out(node),
        node.set_all(
            &settings,
            &sentence!["roll out", node, "by starting each new replica before an old one stops"],
        ),
    )
}

/// Gives a replica three times its mean boot time before a probe kills it.
pub(super) fn startup_probe(node: &Node<'_>) -> Alternatives {
    let boot = parse_parameter::<Distribution>(node.get("startup.takes"));
    let Some((boot, period)) = boot.and_then(|boot| boot.mean()).zip(node.span("startup.period"))
    else {
        return Vec::new();
    };
    let periods = boot / period.as_secs();
    let is_tight = node.count("startup.failures").is_some_and(|old| (old as f64) < 1.5 * periods);
    let failures = (3.0 * periods).ceil() as u64;
    let text = sentence![
        "give",
        node,
        "time to boot: let its startup probe fail",
        number(failures),
        "times"
    ];
    together([
        node.switch("startup.probe", true, &sentence!["add a startup probe to", node]),
        only_if(is_tight, node.set("startup.failures", failures, &text)),
    ])
}

pub(super) fn canary(node: &Node<'_>) -> Alternatives {
    let changes = [
        node.set("rollout.strategy", "canary", &sentence!["release", node, "to a canary first"]),
        node.add(
            "rollout.analysis",
            json!({}),
            &sentence!["roll", node, "back if the new version's error rate is high"],
        ),
        node.scale("rollout.analysis.interval", &[0.2], &|new| {
            sentence!["check a new version of", node, "after", new]
        }),
    ];
    only_if(is_rolled_out(node), together(changes))
}

pub(super) fn smaller_burst(part: &Part<'_>) -> Alternatives {
    only_if(
        part.count("limit.burst") > Some(10),
        part.scale("limit.burst", &[0.125, 0.025], &|new| {
            sentence!["limit bursts at", part, "to", new, "requests"]
        }),
    )
}

pub(super) fn per_user_limit(part: &Part<'_>) -> Alternatives {
    part.switch(
        "limit.per_user",
        true,
        &sentence!["apply the rate limit of", part, "to each user separately"],
    )
}

pub(super) fn priorities(node: &Node<'_>) -> Alternatives {
    let requests = node.system.expanded_json["requests"].as_object().into_iter().flatten();
    let priorities: Vec<_> = requests.map(|(_, request)| &request["priority"]).collect();
    let order = node.set(
        "queueing.order",
        "priority",
        &sentence!["serve the queue of", node, "by priority"],
    );
    let applies = node.has("concurrency") && priorities.windows(2).any(|pair| pair[0] != pair[1]);
    only_if(applies, together([order, load_shedding(node)]))
}

pub(super) fn load_shedding(node: &Node<'_>) -> Alternatives {
    if node.system.calls_to(node.index).any(|call| node.context.route(call.route).is_background()) {
        return Vec::new();
    }
    let limits = node.count("concurrency").into_iter().flat_map(|threads| [5 * threads, threads]);
    let limits = limits.filter(|limit| node.count("queue").is_none_or(|old| old > *limit));
    limits
        .flat_map(|limit| {
            node.set(
                "queue",
                limit,
                &sentence!["shed load at", node, ": limit its queue to", number(limit)],
            )
        })
        .collect()
}

pub(super) fn bounded_memory(node: &Node<'_>) -> Alternatives {
    only_if(node.has("out_of_memory"), load_shedding(node))
}

pub(super) fn newest_first(node: &Node<'_>) -> Alternatives {
    let is_fifo = node.get("queueing.order").as_str().is_none_or(|order| order == "fifo");
    let order = node.set(
        "queueing.order",
        "adaptive-lifo",
        &sentence!["make", node, "serve the newest requests first under overload (adaptive LIFO)"],
    );
    only_if(is_fifo && node.has("concurrency") && !node.has("queue"), order)
}

pub(super) fn late_scale_down(node: &Node<'_>) -> Alternatives {
    const KEY: &str = "autoscale.behavior.down.window";
    only_if(
        node.span(KEY) < Some(Span::from_millis(300_000)),
        node.switch(
            KEY,
            "300s",
            &sentence!["make the autoscaler of", node, "wait 5 minutes before it scales down"],
        ),
    )
}

pub(super) fn no_cpu_limit(node: &Node<'_>) -> Alternatives {
    node.set("cpu.limit", Value::Null, &sentence!["remove the CPU limit of", node])
}
