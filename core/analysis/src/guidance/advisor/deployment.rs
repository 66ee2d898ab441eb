//! Mistakes in how a service is deployed: health checks, probes, CPU limits, scaling and connection pools.

use netsplit_base::params::Ratio;
use netsplit_base::time::Span;
use netsplit_scenario::scenario::Step;
use serde_json::{Value, json};

use super::system::{Call, System, cell, format_duration, parameter_path, parse_parameter};
use super::{Change, Finding, steps};
use crate::weak_points::FailureMode::{Crash, Outage, Slow};

/// A liveness timeout of at most this many seconds is too short, because ordinary queueing can exceed it.
const SHORT_TIMEOUT_SECS: f64 = 2.0;

/// A liveness probe is fragile if it tolerates an overload for at most this many seconds, as the Kubernetes defaults do.
const BRIEF_OVERLOAD_SECS: f64 = 30.0;

/// Applies a rule to each service. The rule receives the service's index, name and parameters.
fn check_each_service(
    system: &System<'_>,
    rule: impl Fn(u16, &str, &Value) -> Option<Finding>,
) -> Vec<Finding> {
    let services = system.nodes().filter(|(.., kind)| kind.handlers().is_some());
    services
        .filter_map(|(index, node, _)| rule(index, &node.name, system.parameters(index)))
        .collect()
}

/// A finding on a node. The paths of `fix` are relative to the node.
fn node_finding(name: &str, problem: String, remedy: &str, fix: &[(&str, Value)]) -> Finding {
    let with_full_path =
        |(field, value): &(&str, Value)| (parameter_path("nodes", name, field), value.clone());
    Finding {
        path: parameter_path("nodes", name, ""),
        problem,
        remedy: remedy.to_owned(),
        fix: fix.iter().map(with_full_path).collect(),
        milder_alternatives: Vec::new(),
        exposing_cell: None,
    }
}

/// True if the scenario is still valid after these changes to a node.
fn is_valid_fix(system: &System<'_>, name: &str, fix: &[(&str, Value)]) -> bool {
    let mut document = system.document.clone();
    let is_applied = fix.iter().all(|(field, value)| {
        document.set(&parameter_path("nodes", name, field), value.clone()).is_ok()
    });
    is_applied && netsplit_scenario::runner::plan(&document).is_ok()
}

fn has_health_check(system: &System<'_>, call: &Call<'_>) -> bool {
    !system.policies(call)["health_check"].is_null()
}

/// Returns the change that adds a health check to a call, if the call has none and its callee has several replicas.
pub(crate) fn health_check_fix(system: &System<'_>, call: &Call<'_>) -> Option<Change> {
    let applies = system.handlers(call.to).is_some()
        && system.node(call.to).members() > 1
        && !has_health_check(system, call);
    let remedy = format!("Add an HTTP health check to {} that runs once a second", call.name);
    // The panic threshold keeps an overload from marking every replica down.
    let check = json!({ "check": "http", "interval": "1s", "fall": 2, "panic": "50%" });
    applies.then(|| Change::new(remedy, vec![(call.policy_path("health_check"), check)]))
}

pub(super) fn find_missing_health_checks(system: &System<'_>) -> Vec<Finding> {
    let retries_elsewhere = |call: &Call<'_>| {
        call.settings.retry.attempts > 1 && system.policies(call)["retry"]["host"] != "same"
    };
    let check_call = |call: Call<'_>| {
        let mut callers = system.calls_to(call.from);
        let avoids_failed = call.settings.leaves_out()
            || retries_elsewhere(&call)
            || !system.policies(&call)["reconnect"].is_null()
            || !system.parameters(call.to)["readiness"].is_null()
            || callers.all(|upstream| upstream.settings.retry.attempts > 1);
        let is_balancer = system.parameters(call.from)["kind"] == "balancer";
        let Change { description: remedy, settings: fix } =
            health_check_fix(system, &call).filter(|_| is_balancer && !avoids_failed)?;
        let balancer = &system.node(call.from).name;
        let callee = &system.node(call.to).name;
        Some(Finding {
            path: call.policy_path(""),
            problem: format!(
                "{balancer} keeps sending requests to a failed replica of {callee}: there is no health check, readiness probe, outlier detection or retry on another replica"
            ),
            remedy,
            fix,
            milder_alternatives: Vec::new(),
            exposing_cell: cell(Crash, callee),
        })
    };
    system.calls().filter_map(check_call).collect()
}

pub(super) fn find_unlimited_ejection(system: &System<'_>) -> Vec<Finding> {
    let check_call = |call: Call<'_>| {
        let eject = &system.policies(&call)["eject"];
        let max_ejected = parse_parameter::<Ratio>(&eject["most"])?;
        let panic = parse_parameter::<Ratio>(&eject["panic"])?;
        let callee = system.node(call.to);
        (max_ejected.0 >= 1.0 && panic.0 <= 0.0 && callee.members() > 1).then(|| Finding {
            path: call.policy_path(""),
            problem: format!(
                "outlier detection can eject every instance of {}: a brief failure of all instances becomes an outage that lasts until the ejections end",
                callee.name
            ),
            remedy: "Set a panic threshold: if outlier detection ejects more than half of the instances, ignore the ejections and route to every instance".to_owned(),
            fix: vec![(call.policy_path("eject.panic"), json!("50%"))],
            milder_alternatives: Vec::new(),
            exposing_cell: cell(Outage, &callee.name),
        })
    };
    system.calls().filter_map(check_call).collect()
}

pub(super) fn find_fragile_liveness_probes(system: &System<'_>) -> Vec<Finding> {
    check_each_service(system, |index, name, parameters| {
        let probe = parameters.get("liveness").filter(|probe| probe["check"] == "http")?;
        let dependency = probed_dependency(system, index, probe);
        let timeout: Span = parse_parameter(&probe["timeout"])?;
        let time_to_restart =
            parse_parameter::<Span>(&probe["period"])? * probe["failures"].as_u64()?;
        let problem = if let Some(dependency) = dependency {
            format!(
                "the liveness probe of {name} calls {dependency}: if that dependency fails, every replica is restarted, which cannot fix it"
            )
        } else if timeout.as_secs() <= SHORT_TIMEOUT_SECS
            && time_to_restart.as_secs() <= BRIEF_OVERLOAD_SECS
        {
            format!(
                "the liveness probe of {name} waits in the request queue and times out after {}: an overload restarts busy replicas, which overloads the others (cascading failure)",
                format_duration(timeout)
            )
        } else {
            return None;
        };
        let remedy = "Use a TCP liveness probe, which passes while the process listens";
        let mut fix = vec![(parameter_path("nodes", name, "liveness.check"), json!("tcp"))];
        fix.extend(shallow_probe_fix(system, index, "liveness"));
        Some(Finding {
            exposing_cell: dependency.map_or_else(|| cell(Slow, name), |other| cell(Outage, other)),
            fix,
            ..node_finding(name, problem, remedy, &[])
        })
    })
}

/// Returns the first dependency that a probe's handler waits for. If that dependency fails, so does the probe.
fn probed_dependency<'a>(system: &'a System<'_>, node: u16, probe: &Value) -> Option<&'a str> {
    let handler = system.handlers(node)?.get(probe["endpoint"].as_str()?)?;
    Some(steps::awaited_calls(handler).first()?.0)
}

/// The changes that keep a probe from running its handler.
fn shallow_probe_fix(system: &System<'_>, node: u16, probe: &str) -> Vec<(String, Value)> {
    let name = &system.node(node).name;
    let Some(endpoint) = system.parameters(node)[probe]["endpoint"].as_str() else {
        return Vec::new();
    };
    let mut fields = vec![format!("{probe}.endpoint")];
    // The planner refuses a handler that nothing calls.
    if !is_valid_fix(system, name, &[(&fields[0], Value::Null)]) {
        fields.push(format!("handlers.{endpoint}"));
    }
    fields.iter().map(|field| (parameter_path("nodes", name, field), Value::Null)).collect()
}

pub(super) fn find_deep_readiness_probes(system: &System<'_>) -> Vec<Finding> {
    check_each_service(system, |index, name, parameters| {
        let dependency = probed_dependency(system, index, &parameters["readiness"])?;
        let problem = format!(
            "the readiness probe of {name} calls {dependency}: if that dependency fails, every replica is taken out of service, even for requests that do not need it"
        );
        Some(Finding {
            exposing_cell: cell(Outage, dependency),
            fix: shallow_probe_fix(system, index, "readiness"),
            ..node_finding(name, problem, "Use a readiness probe that calls no dependency", &[])
        })
    })
}

/// The mean CPU time of steps, in seconds, while nothing fails.
fn cpu_time(steps: &[Step]) -> f64 {
    let step_time = |step: &Step| match step {
        Step::Work(time) => time.mean().unwrap_or(0.0),
        Step::CorrelatedWork(correlated) => correlated.work.mean().unwrap_or(0.0),
        Step::Repeat(repeat) => f64::from(repeat.repeat) * cpu_time(&repeat.r#do.0),
        Step::Try(guarded) => cpu_time(&guarded.r#try.0),
        Step::Branch(arms) => {
            let total: f64 = arms.iter().map(|arm| arm.weight).sum();
            let weighted_times = arms.iter().map(|arm| arm.weight * cpu_time(&arm.r#do.0));
            weighted_times.sum::<f64>() / total.max(f64::MIN_POSITIVE)
        }
        other => other.bodies().iter().map(|(_, body)| cpu_time(body)).sum(),
    };
    steps.iter().map(step_time).sum()
}

/// The CPU time, in seconds, that one replica needs in a busy period: the mean plus three standard deviations, for Poisson arrivals
/// and exponential work.
fn peak_cpu_demand(system: &System<'_>, node: u16, period: f64) -> Option<f64> {
    let replicas = system.max_replicas(node) as f64;
    let mut mean = 0.0;
    let mut variance = 0.0;
    for (flow, rate) in system.inbound_flows(node) {
        let handler = system.handlers(node)?.get(system.handler_for(flow)?)?;
        let requests = rate * period / replicas;
        let work = cpu_time(handler);
        mean += requests * work;
        variance += requests * 2.0 * work * work;
    }
    Some(mean + 3.0 * f64::sqrt(variance))
}

pub(super) fn find_cpu_throttling(system: &System<'_>) -> Vec<Finding> {
    check_each_service(system, |index, name, parameters| {
        let cpu = &parameters["cpu"];
        let limit = cpu["limit"].as_f64()?;
        let period = parse_parameter::<Span>(&cpu["period"])?;
        let core_limits = [&cpu["cores"], &parameters["concurrency"]];
        let core_limits = core_limits.into_iter().filter_map(Value::as_f64);
        let can_exceed = core_limits.fold(f64::INFINITY, f64::min) > limit;
        let quota = period.scaled(limit);
        let demand = peak_cpu_demand(system, index, period.as_secs())?;
        (can_exceed && demand > quota.as_secs()).then(|| {
            let problem = format!(
                "the CPU limit of {name} allows {} of CPU time every {}, but a burst of requests needs about {}: the replica is throttled until the next period, which raises tail latency",
                format_duration(quota),
                format_duration(period),
                format_duration(Span::from_secs(demand))
            );
            let cpu_request = cpu["request"].as_f64().unwrap_or(limit);
            let fix = [("cpu.request", json!(cpu_request)), ("cpu.limit", Value::Null)];
            node_finding(name, problem, "Remove the CPU limit and keep a CPU request", &fix)
        })
    })
}

/// The mechanism that starts and stops replicas of a service during a run, if there is one.
fn replica_controller(parameters: &Value) -> Option<&'static str> {
    if parameters["autoscale"]["min"] == parameters["autoscale"]["max"] {
        parameters["rollout"].is_object().then_some("a rollout")
    } else {
        Some("the autoscaler")
    }
}

pub(super) fn find_abrupt_shutdowns(system: &System<'_>) -> Vec<Finding> {
    check_each_service(system, |_, name, parameters| {
        let controller =
            replica_controller(parameters).filter(|_| parameters["shutdown"].is_null())?;
        let problem = format!(
            "{name} has no graceful shutdown: when {controller} removes a replica, its requests in flight fail"
        );
        let remedy = "Shut down gracefully: accept requests for another 5 s, then drain";
        Some(node_finding(name, problem, remedy, &[("shutdown", json!({ "delay": "5s" }))]))
    })
}

pub(super) fn find_missing_readiness_probes(system: &System<'_>) -> Vec<Finding> {
    check_each_service(system, |index, name, parameters| {
        let checks = [&parameters["readiness"], &parameters["rollout"]["analysis"]];
        let mut callers = system.calls_to(index);
        let is_checked = checks.iter().any(|check| !check.is_null())
            || parameters["startup"].is_object() && parameters["startup"]["probe"] != false
            || callers.all(|call| has_health_check(system, &call));
        let controller = replica_controller(parameters).filter(|_| !is_checked)?;
        let problem = format!(
            "{name} has no readiness probe: a replica that {controller} starts gets requests even if it cannot serve them"
        );
        let fix = [("readiness", json!({ "period": "2s" }))];
        Some(Finding {
            exposing_cell: cell(Crash, name),
            ..node_finding(name, problem, "Add a readiness probe that runs every 2 s", &fix)
        })
    })
}

/// The number of extra replicas that a rollout starts when the service is at its maximum size.
fn surge_replicas(system: &System<'_>, node: u16) -> u64 {
    let rollout = &system.parameters(node)["rollout"];
    let replicas = system.max_replicas(node);
    match rollout["strategy"].as_str() {
        None | Some("recreate") => 0,
        Some("blue-green") => replicas,
        Some(_) => {
            let max_surge = system.document.get(&parameter_path(
                "nodes",
                &system.node(node).name,
                "rollout.max_surge",
            ));
            max_surge.and_then(Value::as_u64).unwrap_or_else(|| {
                let ratio =
                    max_surge.and_then(parse_parameter::<Ratio>).map_or(0.25, |share| share.0);
                (ratio * replicas as f64 - 1e-9).ceil() as u64
            })
        }
    }
}

pub(super) fn find_exceeded_connection_limits(system: &System<'_>) -> Vec<Finding> {
    let check_node = |index: u16, name: &str| {
        let limit = system.parameters(index)["connections"]["most"].as_u64()?;
        let pools = system.calls_to(index).filter_map(|call| {
            let size = system.policies(&call)["connections"]["size"].as_u64()?;
            Some((system.max_replicas(call.from) + surge_replicas(system, call.from), size, call))
        });
        let pools: Vec<_> = pools.collect();
        let is_autoscaled = |call: &Call<'_>| system.parameters(call.from)["autoscale"].is_object();
        let (replicas, size, scaled_call) = pools
            .iter()
            .find(|(.., call)| is_autoscaled(call) || surge_replicas(system, call.from) > 0)?;
        let when = if surge_replicas(system, scaled_call.from) > 0 {
            "during a rollout"
        } else {
            "when the load is highest"
        };
        // A shared pool spreads its connections over the callee's instances, and each instance has its own limit.
        let is_spread = system.handlers(index).is_some()
            && system.policies(scaled_call)["connections"]["per_instance"] != true;
        let limit = limit * if is_spread { system.max_replicas(index) } else { 1 };
        let total_connections: u64 = pools.iter().map(|(replicas, size, _)| replicas * size).sum();
        let max_pool_size = limit / pools.iter().map(|(replicas, ..)| replicas).sum::<u64>().max(1);
        (total_connections > limit).then(|| {
            let problem = format!(
                "{} can run {replicas} replicas with a pool of {size} connections each, so {name} can get {total_connections} connections but accepts {limit}: new replicas cannot connect {when}",
                system.node(scaled_call.from).name
            );
            let remedy = format!("Raise the connection limit of {name} to {total_connections}");
            let raise_limit = node_finding(name, problem, &remedy, &[("connections.most", json!(total_connections))]);
            if max_pool_size == 0 {
                return raise_limit;
            }
            Finding {
                remedy: format!("Limit each connection pool to {max_pool_size} connections"),
                fix: pools.iter().flat_map(|(.., call)| pool_size_fix(system, call, max_pool_size)).collect(),
                milder_alternatives: vec![Change::new(remedy, raise_limit.fix.clone())],
                ..raise_limit
            }
        })
    };
    let nodes = system.nodes();
    nodes.filter_map(|(index, node, _)| check_node(index, &node.name)).collect()
}

/// The changes that limit the connection pool of a call to `size`.
fn pool_size_fix(system: &System<'_>, call: &Call<'_>, size: u64) -> Vec<(String, Value)> {
    let pool = &system.policies(call)["connections"];
    ["initial", "least", "size"]
        .into_iter()
        .filter(|field| pool[*field].as_u64() > Some(size))
        .map(|field| (call.policy_path(&format!("connections.{field}")), json!(size)))
        .collect()
}
