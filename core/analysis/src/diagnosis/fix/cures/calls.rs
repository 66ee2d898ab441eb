//! Cures that route calls around a bad replica, or protect their caller from it.

use netsplit_scenario::sentence;
use netsplit_scenario::sentence::Quantity;
use serde_json::json;

use super::part::{Alternatives, Route, number, only_if, together};
use crate::diagnosis::fix::candidate::Change;
use crate::diagnosis::fix::faults::has_outage;
use crate::guidance::advisor::calls::{only_reads, short_open_breaker_fix};
use crate::guidance::advisor::deployment::health_check_fix;
use crate::guidance::advisor::system::Call;

pub(super) fn least_outstanding(route: &Route<'_>) -> Alternatives {
    let text = &sentence!["balance", route, "by least outstanding requests"];
    only_if(route.has_choice(), route.set("balance", "least-outstanding", text))
}

pub(super) fn per_request_balancing(route: &Route<'_>) -> Alternatives {
    let text = &sentence![
        "balance",
        route,
        "per request instead of per connection, with a pool for each replica"
    ];
    let is_multiplexed = route.count("connections.streams") > Some(1);
    let replicas = route.system.node(route.call.to).members();
    let scales_out = replicas > route.callee().replicas();
    only_if(
        route.callee().is_service() && (scales_out || is_multiplexed && replicas > 1),
        route.switch("connections.per_instance", true, text),
    )
}

pub(super) fn bounded_load(route: &Route<'_>) -> Alternatives {
    let bound = route.add(
        "balance_factor",
        1.25,
        &sentence!["bound each replica's share of", route, "at 1.25 times the mean"],
    );
    only_if(route.get("balance") == "consistent-hash", bound)
}

pub(super) fn nearest_replica(route: &Route<'_>) -> Alternatives {
    only_if(
        route.callee().has("zones.1"),
        route.set("balance", "nearest", &sentence!["prefer the nearest replica for", route]),
    )
}

pub(super) fn ejection(route: &Route<'_>) -> Alternatives {
    let policy = json!({ "failures": 3, "most": "50%" });
    let alternatives = [
        route.add(
            "eject",
            policy,
            &sentence![
                "add outlier detection to",
                route,
                ", which ejects a replica after 3 failures in a row"
            ],
        ),
        route.replace(
            "eject.most",
            ["10%", "50%"],
            &sentence!["let the outlier detection on", route, "eject up to half of the replicas"],
        ),
    ];
    // Without a fault the replicas are alike, so none is an outlier.
    only_if(route.has_choice() && !route.callee().faults().is_empty(), alternatives.concat())
}

pub(super) fn added_health_check(route: &Route<'_>) -> Alternatives {
    let words = sentence!["add an HTTP health check every second to", route];
    let fix = health_check_fix(route.system, &route.call);
    fix.map(|fix| vec![Change::new(words, fix.settings)]).into_iter().collect()
}

pub(super) fn health_check(route: &Route<'_>) -> Alternatives {
    let added = added_health_check(route);
    let sharper = together([
        route.replace(
            "health_check.check",
            ["tcp", "http"],
            &sentence!["make the health check on", route, "an HTTP request"],
        ),
        route.scale("health_check.interval", &[0.2], &|new| {
            sentence!["run the health check on", route, "every", new]
        }),
        route.callee().replace(
            "readiness.check",
            ["tcp", "http"],
            &sentence!["make the readiness probe of", route.callee(), "an HTTP request"],
        ),
        route.callee().scale("readiness.period", &[0.2], &|new| {
            sentence!["probe the readiness of", route.callee(), "every", new]
        }),
    ]);
    added.into_iter().chain(sharper).collect()
}

pub(super) fn reconnect(route: &Route<'_>) -> Alternatives {
    let text = &sentence!["let", route, "skip a replica whose connection is broken"];
    only_if(
        route.has_choice() && route.callee().is_service(),
        route.add("reconnect.base", "1s", text),
    )
}

pub(super) fn fresh_endpoints(route: &Route<'_>) -> Alternatives {
    together([
        route.scale("dns.ttl", &[0.1], &|new| sentence!["lower the DNS TTL for", route, "to", new]),
        route.scale("discovery.refresh", &[0.2], &|new| {
            sentence!["refresh the endpoints for", route, "every", new]
        }),
        shorter_registration(route).unwrap_or_default(),
    ])
}

/// Lets the callee's entry in its registry expire after three missed heartbeats.
fn shorter_registration(route: &Route<'_>) -> Option<Alternatives> {
    let name = route.get("discovery.registry").as_str()?;
    let (index, ..) = route.system.nodes().find(|(_, node, _)| node.name == name)?;
    let registry = route.context.node(index);
    let ttl = route.callee().span("registers.every")? * 3;
    let text = sentence!["lower the TTL of", registry, "to", Quantity::exact(ttl)];
    (ttl < registry.span("ttl")?).then(|| registry.set("ttl", ttl.to_string(), &text))
}

pub(super) fn breaker(route: &Route<'_>) -> Alternatives {
    only_if(
        route.get("breaker.enabled") != true && !route.is_background(),
        vec![vec![Change::new(
            sentence!["add a circuit breaker to", route, "that stays open for 2 s"],
            short_open_breaker_fix(&route.call).settings,
        )]],
    )
}

/// A breaker that opens during an outage is right to do so.
pub(super) fn tolerant_breaker(route: &Route<'_>) -> Alternatives {
    only_if(
        route.has("breaker") && !has_outage(route.system, route.call.to),
        route.add(
            "breaker.rate",
            json!({}),
            &sentence!["open the circuit breaker on", route, "only when half of them fail"],
        ),
    )
}

pub(super) fn cancellation(route: &Route<'_>) -> Alternatives {
    only_if(
        route.call.max_attempt_duration().is_some(),
        route.set("cancel", true, &sentence!["cancel the work of", route, "that time out"]),
    )
}

pub(super) fn deadlines(route: &Route<'_>) -> Alternatives {
    route.set("propagate", true, &sentence!["propagate the deadline on", route])
}

/// Divides the callee's connection limit among all replicas of its callers, or among twice as many for a rollout's surge.
pub(super) fn smaller_pools(route: &Route<'_>) -> Alternatives {
    let system = route.system;
    let Some(limit) = route.callee().count("connections.most") else {
        return Vec::new();
    };
    let pools = system.calls_to(route.call.to).filter(|call| call.settings.has_pool);
    let replicas: u64 = pools.map(|call| system.max_replicas(call.from)).sum();
    let shrink = |pool_count: u64| {
        let size = (limit / pool_count.max(1)).max(1);
        let text = sentence!["limit each connection pool for", route, "to", number(size)];
        only_if(route.count("connections.size") > Some(size), route.with_pool_size(size, &text))
    };
    [replicas, 2 * replicas].map(shrink).concat()
}

/// A fallback replaces a read from a faulty service, as near to the fault as possible. It would only hide an overload, or a design that is always too slow.
pub(super) fn fallback(route: &Route<'_>) -> Alternatives {
    let is_faulty =
        route.context.error.is_some_and(super::retries::is_server_error) || route.reaches_fault();
    let below = route.system.call_tree(&route.call).skip(1);
    let mut below = below.map(|call| route.context.route(call.route));
    let applies = is_faulty
        && may_be_optional(route)
        && !below.any(|call| call.reaches_fault() && may_be_optional(&call));
    let condition = sentence!["if", route.caller(), "can answer without", route.callee()];
    let text = sentence![condition, ", use a static fallback when the call fails"];
    let fallback = route.set("fallback", "static", &text);
    only_if(applies, together([fallback, super::retries::shorter_timeouts(route)]))
}

/// A call that spells out its `fallback` treats it as a choice, so the fallback is one of the user's own policies.
pub(super) fn own_fallback(route: &Route<'_>) -> Alternatives {
    let is_written = route.system.document.get(&route.call.policy_path("fallback")).is_some();
    only_if(is_written, fallback(route))
}

/// False if the caller has nothing to respond with when the call fails: the callee holds its data, or does most of its work. Whether the
/// caller may really do without the response is for the reader to decide.
fn may_be_optional(route: &Route<'_>) -> bool {
    let (system, caller, callee) = (route.system, route.caller(), route.callee());
    let size = |call: &Call<'_>| system.call_tree(call).count();
    let has_own_work =
        ["work", "wait"].iter().any(|step| !caller.descendants_with(step).is_empty());
    let other_work: usize = system.calls_beside(&route.call).map(|call| size(&call)).sum();
    caller.is_service()
        && size(&route.call) <= other_work + usize::from(has_own_work)
        && callee.is_service()
        && only_reads(system, &route.call)
}
