//! nginx's `upstream` block: servers, load balancing and passive health checks.

use netsplit_base::params::Ratio;
use netsplit_base::time::Span;
use serde_json::Value;

use crate::config_import::directive::{Directive, LocatedDirective, NoteCollector};
use crate::config_import::proxy::Policy;
use crate::config_import::servers::{EnabledServers, Server};

/// An upstream's call policies.
pub(super) struct Upstream {
    pub(super) policy: Policy,
    /// Number of enabled servers; unbounded if DNS supplies them.
    pub(super) server_count: u32,
    pub(super) max_connections: Option<u32>,
    /// Whether `keepalive` caches connections, if it is set.
    pub(super) keepalive: Option<bool>,
}

/// A server's `max_fails` and `fail_timeout` parameters.
#[derive(Clone, Copy, PartialEq, Default)]
struct FailureLimit {
    max_fails: Option<u32>,
    fail_timeout: Option<Span>,
}

/// Reads an upstream. `workers` is the number of worker processes, if it is known.
pub(super) fn read_upstream(
    block: &[Directive],
    section: &str,
    workers: Option<u32>,
    report: &NoteCollector<'_>,
) -> Upstream {
    let mut policy = Policy::default();
    policy.section_paths.push(report.notes.register_section(section));
    let mut peers = Vec::new();
    let mut balance = "round-robin";
    for directive in block {
        let statement = LocatedDirective { directive, section_path: section, report };
        match directive.name.as_str() {
            "server" => peers.push(read_server(statement)),
            "least_conn" => balance = "least-outstanding",
            "random" if directive.arg(0) == "two" => balance = "two-choices",
            "random" => balance = "random",
            "hash" | "ip_hash" => {
                statement.add_note("imported as consistent hashing of the request's key");
                balance = "consistent-hash";
            }
            "keepalive" => statement.add_note(
                "not modelled as a limit on idle connections; an imported connection pool reuses all its connections",
            ),
            _ => statement.report_unapplied(
                &["zone", "resolver", "resolver_timeout", "state", "ntlm"],
                &["keepalive_*", "least_time", "queue", "sticky", "include", "fair", "check", "check_*", "balancer_by_lua*"],
            ),
        }
    }
    if block.iter().all(|directive| directive.name != "zone") {
        scale_limits_by_workers(&mut peers, workers, section, report);
    }
    let servers = EnabledServers::new(peers.iter().map(|(server, _)| *server));
    servers.set_balance(balance, &mut policy, section, report.notes);
    let uses_dns = block.iter().any(|directive| {
        directive.name == "server" && directive.args.iter().skip(1).any(|arg| arg == "resolve")
    });
    let enabled_peers = peers.iter().filter(|(server, _)| !server.is_disabled);
    let mut failure_limits = enabled_peers.map(|(_, limit)| *limit);
    match failure_limits.next() {
        // If an upstream has a single server, nginx never marks it as unavailable.
        Some(_) if peers.len() == 1 && !uses_dns => policy.call.set("eject", Some(Value::Null)),
        Some(first_limit) => {
            if failure_limits.any(|other| other != first_limit) {
                let problem = "the servers differ in max_fails or fail_timeout; the first server's values are used";
                report.notes.add(section, problem);
            }
            set_ejection(first_limit, &mut policy);
        }
        None => {}
    }
    Upstream {
        server_count: if uses_dns { u32::MAX } else { servers.count() },
        keepalive: block
            .iter()
            .find(|directive| directive.name == "keepalive")
            .map(|directive| directive.arg(0) != "0"),
        max_connections: servers.set_limits(uses_dns, &mut policy),
        policy,
    }
}

/// Without a shared memory zone, each worker process counts its own connections.
fn scale_limits_by_workers(
    servers: &mut [(Server, FailureLimit)],
    workers: Option<u32>,
    section: &str,
    report: &NoteCollector<'_>,
) {
    if workers == Some(1) || servers.iter().all(|(server, _)| server.max_connections == 0) {
        return;
    }
    let effect = match workers {
        Some(_) => "so it is multiplied by worker_processes",
        None => "whose number is unknown; the simulation has one",
    };
    let problem = format!("without `zone`, max_conns applies to each worker process, {effect}");
    report.notes.add(section, &problem);
    for (server, _) in servers {
        server.max_connections = server.max_connections.saturating_mul(workers.unwrap_or(1));
    }
}

fn read_server(statement: LocatedDirective<'_>) -> (Server, FailureLimit) {
    let mut server = Server::default();
    let mut limit = FailureLimit::default();
    for argument in statement.directive.args.iter().skip(1) {
        let (key, value) = argument.split_once('=').unwrap_or((argument, ""));
        match key {
            "weight" => server.weight = statement.read_count(value).unwrap_or(1),
            "max_conns" => server.max_connections = statement.read_count(value).unwrap_or(0),
            "max_fails" => limit.max_fails = statement.read_count(value),
            "fail_timeout" => limit.fail_timeout = statement.read_duration(value),
            "backup" => server.is_backup = true,
            "down" | "drain" => server.is_disabled = true,
            "resolve" => statement.add_note("the name stands for all instances of the callee; to simulate DNS caching, set `dns` on the call"),
            "slow_start" | "service" | "route" => statement.report_not_modelled(key),
            _ => statement.report_invalid("a server parameter, or \";\"", argument),
        }
    }
    (server, limit)
}

/// nginx may mark every server as unavailable, and then answers "no live upstreams".
fn set_ejection(limit: FailureLimit, policy: &mut Policy) {
    let max_fails = policy.value_or_noted_default(limit.max_fails, 1, "max_fails is 1");
    let fail_timeout = policy.value_or_noted_default(
        limit.fail_timeout,
        Span::from_millis(10_000),
        "fail_timeout is 10s",
    );
    if max_fails == 0 || fail_timeout == Span::ZERO {
        return policy.call.set("eject", Some(Value::Null));
    }
    policy.call.set("eject.failures", Some(max_fails));
    for key in ["eject.lasts", "eject.longest", "eject.window"] {
        policy.call.set(key, Some(fail_timeout));
    }
    policy.call.set("eject.most", Some(Ratio(1.0)));
    policy.call.set("eject.panic", Some(Ratio(0.0)));
    policy.call.set("eject.half_open", Some(true));
}
