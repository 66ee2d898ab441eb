//! Cures that separate kinds of work which share threads or a connection pool.

use netsplit_scenario::sentence;
use netsplit_scenario::sentence::Quantity;
use serde_json::json;

use super::part::{Alternatives, Node, Part, Route, number, only_if, together, upstream_routes};
use crate::diagnosis::fix::candidate::Change;

/// A fan-out floods its callee if one request makes this many calls for each thread.
const FLOOD_CALLS_PER_THREAD: u64 = 20;

/// True if the caller waits for this call, and also has requests that do not.
fn holds_shared_threads(route: &Route<'_>) -> bool {
    route.system.split_rate_by_route(route.call.route).1 > 0.0 && !route.is_background()
}

/// A review of all parts first gives a call the timeout that it lacks.
fn takes_bulkhead(route: &Route<'_>) -> bool {
    holds_shared_threads(route)
        && (!route.context.reviews_all_parts || route.system.has_time_limit(&route.call))
}

pub(super) fn bulkhead(route: &Route<'_>) -> Alternatives {
    let threads = route.caller().count("concurrency").unwrap_or(0);
    let limits = [threads / 2, threads / 4].map(|permits| limit_concurrency(route, permits));
    only_if(takes_bulkhead(route), limits.concat())
}

/// A bulkhead on every call of the caller, which also contains the faults of its other callees.
pub(super) fn bulkheads(route: &Route<'_>) -> Alternatives {
    let caller = route.caller();
    let calls = route.system.calls().filter(|call| call.from == caller.index);
    let mut routes: Vec<_> = calls.map(|call| route.context.route(call.route)).collect();
    routes.retain(|route| holds_shared_threads(route) && !route.has("bulkhead"));
    let share = |parts: u64| {
        let permits = caller.count("concurrency")? / parts;
        let settings =
            routes.iter().map(|it| (it.call.policy_path("bulkhead.permits"), json!(permits)));
        let text = sentence![
            "let each dependency of",
            caller,
            "hold at most",
            number(permits),
            "of its threads, with a bulkhead"
        ];
        (permits > 0).then(|| vec![Change::new(text, settings.collect())])
    };
    if !route.context.reviews_all_parts || !holds_shared_threads(route) || routes.len() < 2 {
        return Vec::new();
    }
    [2, routes.len() as u64].into_iter().filter_map(share).collect()
}

fn limit_concurrency(route: &Route<'_>, permits: u64) -> Alternatives {
    let is_tighter = permits > 0 && route.count("bulkhead.permits").is_none_or(|old| old > permits);
    let text = sentence!["allow only", number(permits), "concurrent", route, ", with a bulkhead"];
    let no_queue = route.switch(
        "bulkhead.queue",
        0,
        &sentence!["reject", route, "at once when their bulkhead is full"],
    );
    let limit = only_if(is_tighter, route.set("bulkhead.permits", permits, &text));
    only_if(!route.is_background(), together([limit, no_queue]))
}

pub(super) fn thread_quota(node: &Node<'_>) -> Alternatives {
    quotas(node, node.count("concurrency"))
}

pub(super) fn pool_quota(route: &Route<'_>) -> Alternatives {
    quotas(&route.caller(), route.count("connections.size"))
}

/// The quotas of [`thread_quota`] for the topics that a node consumes.
pub(super) fn topic_quota(node: &Node<'_>) -> Alternatives {
    let mut deliveries = node.system.calls_to(node.index);
    only_if(deliveries.any(|call| node.system.traits(call.from).calls_later), thread_quota(node))
}

/// Limits one kind of work to half of a resource, of which each replica of `node` has `size`. The limit is on a caller or a topic, where that work
/// has not yet joined the others. Work that waits there fails less than work that a bulkhead rejects, so that comes first.
fn quotas(node: &Node<'_>, size: Option<u64>) -> Alternatives {
    let (system, context) = (node.system, node.context);
    let total = size.unwrap_or(0) * u64::from(node.replicas());
    let incoming: Vec<_> = system.calls_to(node.index).map(|call| call.route).collect();
    let limit = |route: Route<'_>| {
        let (caller, callee) = (route.caller(), route.callee());
        let joins_others = system.calls_to(callee.index).count() > 1;
        let mut topics = caller.children("topics");
        topics.retain(|it| {
            it.get("to").as_array().is_some_and(|to| to.contains(&json!(callee.name)))
        });
        if !topics.is_empty() {
            let limits =
                topics.iter().flat_map(|it| limit_deliveries(it, &callee, total.div_ceil(2)));
            return only_if(joins_others || topics.len() > 1, limits.collect());
        }
        let share = total.div_ceil(2) / u64::from(caller.replicas().max(1));
        let each = (caller.replicas() > 1).then_some("per replica");
        let text = sentence![
            "allow only",
            number(share),
            "concurrent",
            route,
            each,
            ", and queue the rest"
        ];
        let is_tighter = share > 0 && route.count("connections.size").is_none_or(|old| old > share);
        let pool = only_if(is_tighter, route.with_pool_size(share, &text));
        let bulkhead = only_if(caller.is_service(), limit_concurrency(&route, share));
        let carries_victim = context.victim.is_some_and(|it| system.carries(&route.call, it));
        only_if(joins_others && !carries_victim, [pool, bulkhead].concat())
    };
    let routes = upstream_routes(system, &incoming).into_iter();
    only_if(total > 1, routes.flat_map(|route| limit(context.route(route))).collect())
}

fn limit_deliveries(topic: &Part<'_>, consumer: &Node<'_>, count: u64) -> Alternatives {
    let events = Quantity::count(count, "event");
    let text = sentence![
        "let",
        consumer,
        "handle at most",
        events,
        "of",
        topic,
        "at a time, which leaves room for other work"
    ];
    let is_tighter = count > 0 && topic.count("parallel").is_none_or(|old| old > count);
    only_if(
        is_tighter && topic.context.victim != Some(topic.name),
        topic.set("parallel", count, &text),
    )
}

/// True if one kind of work can take the threads that it shares with others: a fault changes only its handler, or it arrives as a huge fan-out.
pub(super) fn has_noisy_neighbour(node: &Node<'_>) -> bool {
    let is_changed = |handler: &&Part<'_>| {
        let prefix = format!("{}.", handler.path);
        let mut paths = node.faults().into_iter().filter_map(|(_, fault)| fault["path"].as_str());
        paths.any(|path| path == handler.path || path.starts_with(&prefix))
    };
    let handlers = node.children("handlers");
    let threads = node.count("concurrency").unwrap_or(1) * u64::from(node.replicas());
    let floods = |step: &Part<'_>| {
        step.get("fan_out") == node.name
            && step.count("calls") >= Some(FLOOD_CALLS_PER_THREAD * threads)
    };
    let callers: Vec<_> =
        node.system.calls_to(node.index).map(|call| node.context.node(call.from)).collect();
    (1..handlers.len()).contains(&handlers.iter().filter(is_changed).count())
        || callers.len() > 1
            && callers.iter().any(|caller| caller.descendants_with("fan_out").iter().any(floods))
}
