//! nginx's `upstream` block: servers, load balancing and passive health checks.

use netsplit_base::params::Share;
use netsplit_base::time::Span;
use serde_json::Value;

use crate::config_import::directive::{Directive, Located, Report};
use crate::config_import::proxy::Policy;
use crate::config_import::servers::{Server, Servers};

/// An upstream's call policies.
pub(super) struct Upstream {
    pub(super) policy: Policy,
    /// Number of enabled servers; unbounded if DNS supplies them.
    pub(super) servers: u32,
    pub(super) max_connections: Option<u32>,
    /// Whether `keepalive` caches connections, if it is set.
    pub(super) keepalive: Option<bool>,
}

/// A server's `max_fails` and `fail_timeout` parameters.
#[derive(Clone, Copy, PartialEq, Default)]
struct FailureLimit {
    count: Option<u32>,
    time: Option<Span>,
}

/// Reads an upstream. `workers` is the number of worker processes, if it is known.
pub(super) fn read(
    block: &[Directive],
    section: &str,
    workers: Option<u32>,
    report: &Report<'_>,
) -> Upstream {
    let mut policy = Policy::default();
    policy.sections.push(report.notes.section(section));
    let (mut peers, mut balance) = (Vec::new(), "round-robin");
    for directive in block {
        let statement = Located {
            directive,
            section,
            report,
        };
        match directive.name.as_str() {
            "server" => peers.push(server(statement)),
            "least_conn" => balance = "least-outstanding",
            "random" if directive.arg(0) == "two" => balance = "two-choices",
            "random" => balance = "random",
            "hash" | "ip_hash" => {
                statement.note("imported as consistent hashing of the request's key");
                balance = "consistent-hash";
            }
            "keepalive" => statement.note(
                "not modelled as a limit on idle connections; an imported connection pool reuses all its connections",
            ),
            _ => statement.skip(
                "zone resolver resolver_timeout state ntlm",
                "keepalive_* least_time queue sticky include fair check check_* balancer_by_lua*",
            ),
        }
    }
    if block.iter().all(|directive| directive.name != "zone") {
        limit_each_worker(&mut peers, workers, section, report);
    }
    let servers = Servers::new(peers.iter().map(|(server, _)| *server));
    servers.set_balance(balance, &mut policy, section, report.notes);
    let uses_dns = block.iter().any(|directive| {
        directive.name == "server" && directive.args.iter().skip(1).any(|arg| arg == "resolve")
    });
    let enabled_peers = peers.iter().filter(|(server, _)| !server.is_disabled);
    let mut limits = enabled_peers.map(|(_, limit)| *limit);
    match limits.next() {
        // If an upstream has a single server, nginx never marks it as unavailable.
        Some(_) if peers.len() == 1 && !uses_dns => policy.call.set("eject", Some(Value::Null)),
        Some(first_limit) => {
            if limits.any(|other| other != first_limit) {
                let problem = "the servers differ in max_fails or fail_timeout; the first server's values are used";
                report.notes.add(section, problem);
            }
            set_ejection(first_limit, &mut policy);
        }
        None => {}
    }
    Upstream {
        servers: if uses_dns { u32::MAX } else { servers.count() },
        keepalive: block
            .iter()
            .find(|directive| directive.name == "keepalive")
            .map(|directive| directive.arg(0) != "0"),
        max_connections: servers.set_limits(uses_dns, &mut policy),
        policy,
    }
}

/// Without a shared memory zone, each worker process counts its own connections.
fn limit_each_worker(
    servers: &mut [(Server, FailureLimit)],
    workers: Option<u32>,
    section: &str,
    report: &Report<'_>,
) {
    if workers == Some(1)
        || servers
            .iter()
            .all(|(server, _)| server.max_connections == 0)
    {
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

fn server(statement: Located<'_>) -> (Server, FailureLimit) {
    let (mut server, mut limit) = (Server::default(), FailureLimit::default());
    for argument in statement.directive.args.iter().skip(1) {
        let (key, value) = argument.split_once('=').unwrap_or((argument, ""));
        match key {
            "weight" => server.weight = statement.count(value).unwrap_or(1),
            "max_conns" => server.max_connections = statement.count(value).unwrap_or(0),
            "max_fails" => limit.count = statement.count(value),
            "fail_timeout" => limit.time = statement.time(value),
            "backup" => server.is_backup = true,
            "down" | "drain" => server.is_disabled = true,
            "resolve" => statement.note("the name stands for all instances of the callee; to simulate DNS caching, set `dns` on the call"),
            "slow_start" | "service" | "route" => statement.not_modelled(key),
            _ => statement.refuse("a server parameter, or \";\"", argument),
        }
    }
    (server, limit)
}

/// nginx may mark every server as unavailable, and then answers "no live upstreams".
fn set_ejection(limit: FailureLimit, policy: &mut Policy) {
    let max_fails = policy.or(limit.count, 1, "max_fails is 1");
    let fail_timeout = policy.or(limit.time, Span::from_millis(10_000), "fail_timeout is 10s");
    if max_fails == 0 || fail_timeout == Span::ZERO {
        return policy.call.set("eject", Some(Value::Null));
    }
    policy.call.set("eject.failures", Some(max_fails));
    for key in ["eject.lasts", "eject.longest", "eject.window"] {
        policy.call.set(key, Some(fail_timeout));
    }
    policy.call.set("eject.most", Some(Share(1.0)));
    policy.call.set("eject.panic", Some(Share(0.0)));
    policy.call.set("eject.half_open", Some(true));
}
