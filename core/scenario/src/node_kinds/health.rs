//! Resolves and validates health checks and probes.

use netsplit_base::params::{Issues, Path, shorten, unknown};
use netsplit_base::time::Span;
use netsplit_engine::plan::{CheckSettings, HealthCheckSettings, Shape};
use netsplit_machines::detection::ProbeSettings;

use crate::node_kinds;
use crate::scenario::{CheckType, HealthCheck, Kind, Probe, Scenario};

pub(crate) fn health_check_settings(params: &HealthCheck, shape: &Shape) -> HealthCheckSettings {
    HealthCheckSettings {
        check: CheckSettings {
            endpoint: endpoint_number(params.check, params.endpoint.as_deref(), shape),
            interval: params.interval,
            delay: Span::ZERO,
            probe: ProbeSettings {
                timeout: params.check_timeout.unwrap_or(params.interval),
                failures: params.fall,
                successes: params.rise,
            },
        },
        panic_threshold: params.panic.thousandths(),
    }
}

pub(crate) fn probe_settings(params: &Probe, shape: &Shape) -> CheckSettings {
    CheckSettings {
        endpoint: endpoint_number(params.check, params.endpoint.as_deref(), shape),
        interval: params.period,
        delay: params.delay,
        probe: ProbeSettings {
            timeout: params.timeout,
            failures: params.failures,
            successes: params.successes,
        },
    }
}

fn endpoint_number(check: CheckType, name: Option<&str>, shape: &Shape) -> Option<u16> {
    let number = name.and_then(|name| shape.endpoint(name));
    (check == CheckType::Http).then_some(number.unwrap_or(0))
}

/// The endpoints that health checks and probes name.
pub(crate) fn endpoints(scenario: &Scenario) -> impl Iterator<Item = &String> {
    let checks = scenario.calls.values();
    let checks = checks.filter_map(|call| call.health_check.as_ref()?.endpoint.as_ref());
    let probes = scenario.nodes.values().flat_map(|node| match &node.kind {
        Kind::Service(service) => [service.readiness.as_ref(), service.liveness.as_ref()],
        _ => [None, None],
    });
    checks.chain(probes.filter_map(|probe| probe?.endpoint.as_ref()))
}

/// True if a caller sends health checks to the node.
pub(crate) fn is_health_checked(scenario: &Scenario, node: &str) -> bool {
    let mut calls = scenario.calls.iter();
    calls.any(|(name, call)| {
        call.health_check.is_some() && name.split_once("->").is_some_and(|(_, to)| to == node)
    })
}

/// Reports an endpoint that the check cannot run.
pub(crate) fn check_endpoint(
    scenario: &Scenario,
    node: &str,
    (check, endpoint): (CheckType, Option<&str>),
    path: &Path,
    issues: &mut Issues,
) {
    let (Some(endpoint), Some(kind)) = (endpoint, scenario.nodes.get(node).map(node_kinds::of))
    else {
        return;
    };
    let path = path.child("endpoint");
    let node = shorten(node);
    let endpoint_name = shorten(endpoint);
    let problem = match kind.handlers() {
        _ if check == CheckType::Tcp => format!(
            "expected no endpoint in a TCP check, found \"{endpoint_name}\"; set `check` to http, or remove `endpoint`"
        ),
        Some(handlers) if handlers.contains_key(endpoint) => return,
        Some(handlers) => {
            unknown(&format!("{node} endpoint"), endpoint, handlers.keys().map(String::as_str))
        }
        None => format!(
            "expected no health check endpoint, because {node} has no handlers, found \"{endpoint_name}\"; remove `endpoint`"
        ),
    };
    issues.add(&path, problem);
}
