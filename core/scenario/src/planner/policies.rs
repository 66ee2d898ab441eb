//! Call policies, resolved to the settings of their state machines.

use netsplit_base::params::{Issues, Path, Ratio, shorten};
use netsplit_base::time::Span;
use netsplit_engine::plan::{Capabilities, DiscoverySettings, FirstAttempt, RouteSettings, Shape};
use netsplit_engine::vocabulary::Outcome;
use netsplit_machines::resilience::{
    ActiveSettings, Backoff, BudgetSettings, Growth, HedgingSettings, Jitter, Retry,
    RetryLimitSettings, RetryRules, TokenSettings,
};

use super::unused_policies::has_primary_replica;
use super::{balancing, hosts, message_times, unused_policies};
use crate::node_kinds;
use crate::node_kinds::health;
use crate::policies;
use crate::scenario::{
    self, Call, FailureCondition, Fallback, Node, Replication, Scenario, Transport,
};
use crate::stores;

/// Resolves the policies of the call `name`.
pub(super) fn resolve(
    scenario: &Scenario,
    shape: &Shape,
    name: &str,
    mut call: Call,
) -> RouteSettings {
    let (callee, instances) = callee_of(scenario, shape, name);
    let replication = callee.and_then(Node::replication);
    // Callers of a store whose followers forward need no leader, unless DNS names it.
    let ignores_leader =
        call.dns.is_none() && replication.is_some_and(|mode| stores::of(mode).forwards_requests());
    let reads_from_followers = replication.is_some_and(Replication::reads_only_from_followers);
    let traits =
        callee.map_or_else(Capabilities::default, |callee| node_kinds::of(callee).traits());
    let elects_primary = instances > 1 && callee.is_some_and(unused_policies::elects_primary);
    let is_delivery = picks_consumers(scenario, name);
    let has_leader = (traits.is_store || traits.is_led) && instances > 1;
    let limits_instances = call.limits_instances();
    let has_shared_pool =
        !limits_instances && call.connections.as_ref().is_some_and(|pool| !pool.per_instance);
    let picks_instance =
        has_leader || is_delivery || limits_instances || call.retry.reselect.is_some();
    policies::connections::add_implied_settings(&mut call, picks_instance);
    let (health_check, pool) = (call.health_check.as_ref(), call.connections.as_ref());
    let mut route = RouteSettings {
        timeout: call.timeout,
        deadline: call.deadline,
        propagate: call.propagate,
        failover_wait: call.failover_wait.filter(|_| callee.is_some_and(has_primary_replica)),
        retry: retry_settings(&call.retry),
        retried: call.retry.on.iter().copied().map(failure_outcome).collect(),
        waits_for_deadline: call.retry.wait_for_deadline,
        knows_repetitions: traits.remembers_requests,
        spreads_reads: traits.spreads_reads,
        reads_from_followers,
        has_primary: elects_primary && !ignores_leader,
        heeds_retry_after: call.retry.retry_after,
        retry_limits: retry_limits(&call.retry),
        hedge: call.hedge.as_ref().map(hedging_settings),
        eject: call.eject.as_ref().map(hosts::ejection_settings),
        eject_on: hosts::ejection_outcomes(&call),
        eject_rules: hosts::ejection_rules(&call),
        hosts: hosts::selection_rules(&call),
        cancels: call.cancel || call.hedge.as_ref().is_some_and(|hedge| hedge.tied),
        has_pool: pool.is_some(),
        pools_per_instance: pool.is_some_and(|pool| pool.per_instance),
        holds_connection: pool.is_some_and(|pool| pool.hold),
        dns_ttl: call.dns.as_ref().map(|dns| dns.ttl),
        connect_timeout: connect_timeout(&call, instances),
        binds: pool.is_some() || is_delivery || limits_instances || reads_from_followers,
        health_check: health_check.map(|check| health::health_check_settings(check, shape)),
        shuts_down_sessions: health_check.is_some_and(|check| check.shutdown_sessions),
        discovery: discovery_settings(scenario, shape, name, &call),
        gates: policies::gates(&call),
        breaker_counts_calls: policies::breaker::wraps_retries(&call),
        bulkhead_counts_calls: call.bulkhead_counts_calls(),
        connect_round_trips: policies::connections::handshake_round_trips(&call),
        fallback: call.fallback == Fallback::Static,
        policy: balancing::policy(&call),
        selection: balancing::selection_override(&call, instances),
        request_size: call.request_size.0,
        response_size: call.response_size.0,
        message_times: message_times::resolve(scenario, name),
        first_attempt: FirstAttempt::default(),
    };
    if has_shared_pool {
        policies::connections::use_shared_dns_pool(&mut route);
    }
    route.resolved()
}

/// The callee of the call `name`, and its number of instances.
fn callee_of<'a>(scenario: &'a Scenario, shape: &Shape, name: &str) -> (Option<&'a Node>, u32) {
    let Some((_, callee)) = name.split_once("->") else {
        return (None, 0);
    };
    (scenario.nodes.get(callee), shape.node(callee).map_or(0, |node| shape.replicas(node)))
}

fn connect_timeout(call: &Call, instances: u32) -> Option<Span> {
    let of_pool = call.connections.as_ref().and_then(|pool| pool.connect_timeout);
    of_pool.or_else(|| policies::connections::connect_timeout(call, instances))
}

/// True if the caller of the call `name` picks the instance itself: the member of a consumer group, or a queue's consumer.
fn picks_consumers(scenario: &Scenario, name: &str) -> bool {
    let caller = name.split_once("->").map(|(caller, _)| caller);
    let caller = caller.and_then(|caller| scenario.nodes.get(caller));
    caller.is_some_and(|caller| {
        let traits = node_kinds::of(caller).traits();
        traits.has_groups || traits.has_queues
    })
}

/// Reports keys that conflict with the call's other settings. A call that exists only under some option of a control has no route, and is
/// not checked.
pub(super) fn check_route(scenario: &Scenario, name: &str, call: &Call, issues: &mut Issues) {
    let (pool, bulkhead) = (call.connections.as_ref(), call.bulkhead.as_ref());
    let path = Path::root().child("calls").child(name);
    let mut report =
        |policy, key, problem: &str| issues.add(&path.child(policy).child(key), problem);
    if pool.is_some_and(|pool| pool.connect_timeout.is_some()) && call.reconnect.is_some() {
        let problem =
            "expected either `connect_timeout` or `reconnect`, found both; use `reconnect.timeout`";
        report("connections", "connect_timeout", problem);
    }
    let caller = &scenario.nodes[name.split("->").next().unwrap_or_default()].kind;
    if pool.is_some_and(|pool| pool.hold) && !matches!(caller, scenario::Kind::Service(_)) {
        let caller_kind = caller.word();
        let problem = format!(
            "expected a service as the caller, found a node of kind {caller_kind}; remove `hold`"
        );
        report("connections", "hold", &problem);
    }
    if bulkhead.is_some_and(|bulkhead| bulkhead.sticky && bulkhead.instance_permits.is_empty()) {
        let problem = "expected at least one limit for a `sticky` bulkhead, found none";
        report("bulkhead", "instance_permits", problem);
    }
    if bulkhead.is_some_and(|bulkhead| bulkhead.counts_calls() && bulkhead.is_per_instance()) {
        let problem = "expected attempts beside `instance_permits`, found calls, whose attempts may go to different instances; remove `counts`";
        report("bulkhead", "counts", problem);
    }
    if call.retry.redispatch.is_some() && call.retry.host == scenario::RetryHost::Same {
        let problem = "expected `host` to be other, any or untried, found same, which never redispatches; remove `redispatch`";
        report("retry", "redispatch", problem);
    }
}

/// Reports call policies that conflict with each other or with their callee.
pub(super) fn check(scenario: &Scenario, issues: &mut Issues) {
    for (name, call) in &scenario.calls {
        let path = Path::root().child("calls").child(name);
        let (caller, callee) = name.split_once("->").unwrap_or((name, ""));
        if call.fallback != Fallback::None && writes_to_store(scenario, caller, callee) {
            issues.add(
                &path.child("fallback"),
                "a fallback is not supported on calls that write to a store: it would acknowledge writes that were never stored; remove `fallback`",
            );
        }
        check_discovery(scenario, name, &path, issues);
        if let Some(health_check) = &call.health_check {
            let check = (health_check.check, health_check.endpoint.as_deref());
            health::check_endpoint(scenario, callee, check, &path.child("health_check"), issues);
        }
        policies::check(call, &path, issues);
        hosts::check(scenario, call, callee, &path, issues);
        balancing::check(scenario, call, callee, &path, issues);
        check_transport(scenario, name, call, &path, issues);
    }
}

/// Reports connection settings on a datagram link.
fn check_transport(scenario: &Scenario, name: &str, call: &Call, path: &Path, issues: &mut Issues) {
    let link = scenario.network.links.get(name);
    let is_datagram = link.is_some_and(|link| link.transport == Transport::Datagram);
    for (key, is_set, feature) in [
        ("connections", call.connections.is_some(), "a connection pool"),
        ("reconnect", call.reconnect.is_some(), "reconnection"),
    ] {
        if is_set && is_datagram {
            let problem = format!(
                "expected a stream (TCP-like) link for {feature}, found a datagram (UDP-like) link"
            );
            issues.add(&path.child(key), problem);
        }
    }
}

/// Resolves the service discovery settings of a call, if it has any.
fn discovery_settings(
    scenario: &Scenario,
    shape: &Shape,
    name: &str,
    call: &Call,
) -> Option<DiscoverySettings> {
    let discovery = call.discovery.as_ref()?;
    let (caller, _) = name.split_once("->")?;
    let caller = scenario.nodes.keys().position(|node| node == caller)?;
    Some(DiscoverySettings {
        registry: shape.route(caller as u16, &discovery.registry)?,
        refresh: discovery.refresh,
    })
}

/// Reports service discovery for a callee that the registry does not list.
fn check_discovery(scenario: &Scenario, name: &str, path: &Path, issues: &mut Issues) {
    let (Some((caller, callee)), Some(call)) = (name.split_once("->"), scenario.calls.get(name))
    else {
        return;
    };
    let (Some(discovery), Some(node)) = (&call.discovery, scenario.nodes.get(callee)) else {
        return;
    };
    let path = path.child("discovery").child("registry");
    let registry = shorten(&discovery.registry);
    let site = node_kinds::validation_site(scenario, caller);
    let is_registry = |traits: Capabilities| traits.is_registry;
    if !matches!(node.kind, scenario::Kind::Service(_)) {
        let problem = format!(
            "expected a service as the callee, found a node of kind {}; service discovery works only for services, so replace `discovery` with `health_check` or `dns`",
            node.kind.word()
        );
        issues.add(&path, problem);
    } else if !site.registers(callee, &discovery.registry)
        || !site.traits_of(&discovery.registry).is_some_and(is_registry)
    {
        let problem = format!(
            "expected the service registry that {callee} registers with, found \"{registry}\""
        );
        issues.add(&path, problem);
    }
}

/// True if a caller may write to a stateful callee: a store, or the log of an orchestrator.
fn writes_to_store(scenario: &Scenario, caller: &str, callee: &str) -> bool {
    let kind = |name: &str| scenario.nodes.get(name).map(node_kinds::of);
    let is_stateful = kind(callee).is_some_and(|callee| callee.traits().keeps_writes);
    let site = node_kinds::validation_site(scenario, caller);
    is_stateful && kind(caller).is_some_and(|caller| caller.writes_to(site, callee))
}

pub(super) fn failure_outcome(failure: FailureCondition) -> Outcome {
    match failure {
        FailureCondition::Error => Outcome::Error,
        FailureCondition::Rejected => Outcome::Rejected,
        FailureCondition::Refused => Outcome::Refused,
        FailureCondition::Timeout => Outcome::Timeout,
        FailureCondition::NotLeader => Outcome::NotLeader,
        FailureCondition::Deposed => Outcome::Deposed,
        FailureCondition::Unavailable => Outcome::Unavailable,
        FailureCondition::BreakerOpen => Outcome::BreakerOpen,
        FailureCondition::BulkheadFull => Outcome::BulkheadFull,
        FailureCondition::NoConnection => Outcome::NoConnection,
        FailureCondition::Conflict => Outcome::Conflict,
        FailureCondition::TooManyRequests => Outcome::TooManyRequests,
        FailureCondition::BadRequest => Outcome::BadRequest,
        FailureCondition::Unauthorized => Outcome::Unauthorized,
        FailureCondition::Forbidden => Outcome::Forbidden,
        FailureCondition::NotFound => Outcome::NotFound,
        FailureCondition::BadGateway => Outcome::BadGateway,
        FailureCondition::ServiceUnavailable => Outcome::ServiceUnavailable,
        FailureCondition::GatewayTimeout => Outcome::GatewayTimeout,
    }
}

fn retry_settings(retry: &scenario::Retry) -> Retry {
    Retry {
        attempts: retry.attempts,
        rules: RetryRules {
            // `retry.on` lists the retryable failures explicitly.
            transient_only: false,
            idempotent_only: retry.idempotent_only,
        },
        backoff: backoff_settings(retry),
    }
}

fn backoff_settings(retry: &scenario::Retry) -> Backoff {
    Backoff {
        growth: match retry.backoff {
            scenario::Growth::None => Growth::None,
            scenario::Growth::Exponential => {
                Growth::Exponential { base: retry.base, cap: retry.cap, factor: retry.factor }
            }
        },
        jitter: match retry.jitter {
            scenario::Jitter::None => Jitter::None,
            scenario::Jitter::Full => Jitter::Full,
            scenario::Jitter::Equal => Jitter::Equal,
            scenario::Jitter::Decorrelated => Jitter::Decorrelated,
            scenario::Jitter::Additive => Jitter::Additive,
            scenario::Jitter::Polly => Jitter::Polly,
        },
    }
}

fn retry_limits(retry: &scenario::Retry) -> Option<RetryLimitSettings> {
    let limits = RetryLimitSettings {
        budget: retry.budget.as_ref().map(|budget| BudgetSettings {
            ratio: budget.ratio.thousandths(),
            minimum: budget.minimum,
            ttl: budget.window,
        }),
        tokens: retry.tokens.as_ref().map(|tokens| TokenSettings {
            most: tokens.most,
            ratio: (tokens.ratio * 1000.0) as u32,
        }),
        active: retry.active.as_ref().map(|active| ActiveSettings {
            share: active.share.thousandths(),
            minimum: active.minimum,
        }),
    };
    (limits != RetryLimitSettings::default()).then_some(limits)
}

fn hedging_settings(hedge: &scenario::Hedge) -> HedgingSettings {
    HedgingSettings {
        after: hedge.after,
        quantile: hedge.quantile.map(Ratio::thousandths),
        budget: hedge.budget.thousandths(),
        tied: hedge.tied,
    }
}
