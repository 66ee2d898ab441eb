//! Converts the settings of an HAProxy `defaults`, `frontend`, `backend` or `listen` section into call policies.

use netsplit_base::time::Span;
use serde_json::Value;

use super::server::ServerOptions;
use super::syntax;
use crate::config_import::directive::{LocatedDirective, matches_any_pattern};
use crate::config_import::fields::{Notes, failures_of_status};
use crate::config_import::proxy::{MAX_QUEUE, MAX_WAIT, Policy, UNLIMITED};
use crate::config_import::servers::EnabledServers;

/// The longest delay before a retry on the same server.
const MAX_RETRY_DELAY: Span = Span::from_millis(1000);

/// Options that make a health check wait for an application-level response.
const RESPONSE_CHECKS: &[&str] = &[
    "httpchk",
    "mysql-check",
    "pgsql-check",
    "redis-check",
    "smtpchk",
    "ldap-check",
    "ssl-hello-chk",
];

/// The settings that a section inherits from `defaults`.
#[derive(Clone, Default)]
#[expect(clippy::struct_excessive_bools, reason = "the options are independent")]
pub(super) struct ProxySettings {
    timeouts: Timeouts,
    retries: Option<u32>,
    retry_on: Option<Vec<&'static str>>,
    /// True if `retry-on` covers a connection that closes before the response.
    retries_resets: bool,
    /// The interval of `option redispatch`; zero disables it.
    redispatch_interval: i32,
    balance: Option<&'static str>,
    hashing: Hashing,
    pub(super) is_http: bool,
    checks_response: bool,
    uses_all_backups: bool,
    /// The limit on client connections.
    pub(super) max_connections: Option<u32>,
    pub(super) default_server: ServerOptions,
}

#[derive(Clone, Copy, Default)]
struct Hashing {
    is_consistent: bool,
    /// The `hash-balance-factor`, in percent; zero disables bounded loads.
    balance_factor_percent: u32,
}

#[derive(Clone, Copy, Default)]
struct Timeouts {
    connect: Option<Span>,
    server: Option<Span>,
    /// True if `timeout server` has a value that cannot be read.
    is_server_unknown: bool,
    queue: Option<Span>,
    check: Option<Span>,
}

impl ProxySettings {
    /// Applies a proxy directive, such as `timeout server` or `retries`. Returns false if the directive is not recognised.
    pub(super) fn apply_directive(&mut self, statement: LocatedDirective<'_>) -> bool {
        let name = statement.directive.name.as_str();
        let value = statement.directive.arg(0);
        // A timeout of zero is infinite, like a missing one.
        let parse_timeout =
            || syntax::read_duration(statement, value).filter(|time| *time > Span::ZERO);
        match name {
            "timeout server" | "srvtimeout" => {
                self.timeouts.server = parse_timeout();
                self.timeouts.is_server_unknown = syntax::read_duration(statement, value).is_none();
            }
            "timeout queue" => self.timeouts.queue = parse_timeout(),
            "timeout check" => self.timeouts.check = parse_timeout(),
            "timeout connect" | "contimeout" => self.timeouts.connect = parse_timeout(),
            "retries" => self.retries = statement.read_count(value).or(self.retries),
            "retry-on" => self.set_retry_on(statement),
            "option redispatch" | "redispatch" if value.is_empty() => self.redispatch_interval = -1,
            "option redispatch" => match value.parse() {
                Ok(interval) => self.redispatch_interval = interval,
                Err(_) => statement.report_invalid("an interval such as 1 or -1", value),
            },
            "no option redispatch" => self.redispatch_interval = 0,
            "option allbackups" => self.uses_all_backups = true,
            "no option allbackups" => self.uses_all_backups = false,
            "balance" => self.balance = read_balance(statement),
            "hash-type" => self.hashing.is_consistent = value == "consistent",
            "hash-balance-factor" => match statement.read_count(value) {
                Some(1..=100) => statement.report_invalid("0 or a percentage above 100", value),
                factor => {
                    self.hashing.balance_factor_percent =
                        factor.unwrap_or(self.hashing.balance_factor_percent);
                }
            },
            "mode" => self.is_http = value == "http",
            "maxconn" => self.max_connections = statement.read_count(value).filter(|max| *max > 0),
            "default-server" => {
                self.default_server = self.default_server.with_overrides(statement, 0);
            }
            "option tcp-check" => self.checks_response = false,
            "tcp-check expect" => self.checks_response = true,
            _ if (name.strip_prefix("option "))
                .is_some_and(|option| matches_any_pattern(option, RESPONSE_CHECKS)) =>
            {
                self.checks_response = true;
            }
            _ => return false,
        }
        true
    }

    fn set_retry_on(&mut self, statement: LocatedDirective<'_>) {
        let has_condition = |names: &[&str]| {
            statement.directive.args.iter().any(|word| matches_any_pattern(word, names))
        };
        self.retry_on = Some(read_retry_on(statement));
        self.retries_resets = has_condition(&["empty-response", "all-retryable-errors"]);
        if self.retries_resets && !has_condition(&["conn-failure", "all-retryable-errors"]) {
            statement.add_note("the simulation also retries connection failures, although conn-failure is not listed");
        }
    }

    /// The policy of the calls to a backend's servers. `max_clients` is the connection limit of its frontends.
    pub(super) fn backend_policy(
        &self,
        server_options: &[ServerOptions],
        max_clients: Option<u32>,
        section: &str,
        notes: &Notes,
    ) -> Policy {
        let mut policy = Policy::default();
        let servers = EnabledServers::new(server_options.iter().map(|options| options.server));
        let default_note = "balance is roundrobin, the default before HAProxy 3.3";
        let balance = policy.value_or_noted_default(self.balance, "round-robin", default_note);
        servers.set_balance(balance, &mut policy, section, notes);
        self.set_balance_factor(&mut policy, section, notes);
        if servers.count() > servers.primary_count() + 1 && !self.uses_all_backups {
            let problem = "without option allbackups, HAProxy uses one backup at a time; the simulation uses all";
            notes.add(section, problem);
        }
        if !self.timeouts.is_server_unknown {
            let timeout = self.timeouts.server.map(|time| time.to_string().into());
            let timeout =
                policy.value_or_noted_default(timeout, Value::Null, "timeout server is infinite");
            policy.call.set("timeout", Some(timeout));
        }
        self.set_retries(&servers, &mut policy, section, notes);
        self.set_health_check(server_options, &mut policy, section, notes);
        let queue_length = self.queue_length(server_options, section, notes);
        self.set_bulkhead(&servers, max_clients, queue_length, &mut policy);
        self.set_connect_timeout(&mut policy, section, notes);
        policy
    }

    /// Sets the connect timeout. This requires a connection pool, so the timeout is skipped if a pool would make the simulation less accurate.
    fn set_connect_timeout(&self, policy: &mut Policy, section: &str, notes: &Notes) {
        let Some(connect_timeout) = self.timeouts.connect else {
            return;
        };
        let call = &policy.call.0;
        // A request that waits to retry the same server counts towards that server's load only if the call has no connection pool.
        let retries_same_server =
            call["retry"]["host"] == "same" || call["retry"]["redispatch"].is_u64();
        let tracks_server_load = matches!(self.balance, Some("least-outstanding" | "two-choices"))
            || call["bulkhead"]["instance_permits"].is_array()
            || call["balance_factor"].is_number();
        let reason = if self.timeouts.server.is_some_and(|server| server <= connect_timeout) {
            "it is not shorter than `timeout server`"
        } else if retries_same_server && tracks_server_load {
            "retries stay on one server and count towards its load"
        } else {
            return policy.set_connect_timeout(connect_timeout, self.is_http);
        };
        let problem = format!(
            "`timeout connect` limits only the retry delay and the queue wait, because {reason}; `timeout server` ends the wait for an unreachable server"
        );
        notes.add(section, &problem);
    }

    fn is_hashed(&self) -> bool {
        self.balance == Some("consistent-hash")
    }

    /// `maxqueue` bounds only a server's own queue, where hashed requests wait. The backend's queue is unbounded.
    fn queue_length(&self, server_options: &[ServerOptions], section: &str, notes: &Notes) -> u32 {
        let Some(lowest_limit) =
            server_options.iter().map(|options| options.max_queue).filter(|max| *max > 0).min()
        else {
            return MAX_QUEUE;
        };
        if !self.is_hashed() {
            notes.add(section, "maxqueue rejects nothing with this load-balancing algorithm, because further requests wait in the backend's queue");
            return MAX_QUEUE;
        }
        if server_options.iter().any(|options| options.max_queue != lowest_limit) {
            notes.add(
                section,
                "the servers differ in maxqueue; the lowest value is used for all servers",
            );
        }
        lowest_limit.min(MAX_QUEUE)
    }

    fn set_bulkhead(
        &self,
        servers: &EnabledServers,
        max_clients: Option<u32>,
        queue: u32,
        policy: &mut Policy,
    ) {
        let server_capacity = servers.set_limits(false, policy);
        let max_clients = max_clients.filter(|max| *max < UNLIMITED);
        let Some(mut permits) = server_capacity.into_iter().chain(max_clients).min() else {
            return;
        };
        let is_sticky = server_capacity.is_some() && self.is_hashed() && servers.count() > 1;
        // An unlimited backup server makes the total capacity unlimited, but requests still queue for the other servers.
        let is_queued = server_capacity.is_some_and(|sum| sum == permits || sum == UNLIMITED);
        let (queue, wait) = if is_sticky || is_queued {
            (queue, self.timeouts.queue.or(self.timeouts.connect))
        } else {
            // Excess clients wait in the kernel's backlog, where no timeout applies.
            (MAX_QUEUE, None)
        };
        if is_sticky {
            // Requests in the per-server queues also hold bulkhead permits.
            permits = max_clients.unwrap_or(UNLIMITED);
            policy.call.set("bulkhead.sticky", Some(true));
        }
        policy.call.set("bulkhead.permits", Some(permits));
        policy.call.set("bulkhead.queue", Some(queue));
        let wait = wait.map_or(MAX_WAIT, |wait| wait.min(MAX_WAIT));
        policy.call.set("bulkhead.wait", Some(wait));
    }

    fn set_balance_factor(&self, policy: &mut Policy, section: &str, notes: &Notes) {
        if self.hashing.balance_factor_percent == 0 {
            return;
        }
        if self.hashing.is_consistent && self.is_hashed() {
            let factor = f64::from(self.hashing.balance_factor_percent) / 100.0;
            policy.call.set("balance_factor", Some(factor));
        } else {
            let problem = "hash-balance-factor is imported only with a hashing algorithm and hash-type consistent";
            notes.add(section, problem);
        }
    }

    fn set_retries(
        &self,
        servers: &EnabledServers,
        policy: &mut Policy,
        section: &str,
        notes: &Notes,
    ) {
        let retries = policy.value_or_noted_default(self.retries, 3, "retries is 3");
        let mut configured_failures = self.retry_on.clone();
        if let Some(failures) = configured_failures.as_mut().filter(|_| !self.is_http) {
            notes.add(section, "without `mode http` this section is in TCP mode, where retry-on can retry only connection failures");
            failures.retain(|failure| *failure == "refused");
        }
        let failures = policy.value_or_noted_default(
            configured_failures,
            vec!["refused"],
            "only connection failures are retried",
        );
        if retries == 0 || failures.is_empty() {
            return policy.call.set("retry.attempts", Some(1));
        }
        let (host, interval) = self.retry_host(servers, retries, policy);
        let call = &mut policy.call;
        call.set("retry.attempts", Some(retries.saturating_add(1)));
        call.set_retry_on(&failures);
        call.set("retry.host", Some(host));
        call.set("retry.idempotent_only", Some(false));
        call.set("retry.retry_after", Some(false));
        call.set("retry.redispatch", interval);
        if failures.contains(&"refused") && !(self.is_http && self.retries_resets) {
            call.set("retry.after_reset", Some(false));
        }
        if host == "other" && interval.is_none() || !failures.contains(&"refused") {
            return call.set("retry.backoff", Some("none"));
        }
        let delay =
            (self.timeouts.connect).map_or(MAX_RETRY_DELAY, |time| time.min(MAX_RETRY_DELAY));
        call.set("retry.backoff", Some("exponential"));
        call.set("retry.base", Some(delay));
        call.set("retry.cap", Some(delay));
        call.set("retry.factor", Some(1.0));
        call.set("retry.jitter", Some("none"));
        if failures.len() > 1 {
            call.set_failures("retry.backoff_on", &["refused"]);
        }
    }

    /// The values of `retry.host` and `retry.redispatch`. HAProxy redispatches every retry, unless the request hashes to a server.
    fn retry_host(
        &self,
        servers: &EnabledServers,
        retries: u32,
        policy: &mut Policy,
    ) -> (&'static str, Option<u32>) {
        if self.redispatch_interval == 0 {
            let default_note = "without option redispatch, retries go to the same server";
            return (policy.value_or_noted_default(None, "same", default_note), None);
        }
        // Map-based hashing picks the same server again while that server is up.
        if servers.primary_count() == 1 || self.is_hashed() && !self.hashing.is_consistent {
            return ("any", None);
        }
        // A negative interval counts back from the last retry.
        let interval_from_end =
            retries.saturating_add(1).saturating_add_signed(self.redispatch_interval);
        let interval =
            u32::try_from(self.redispatch_interval).unwrap_or(interval_from_end).min(100);
        ("other", (self.is_hashed() && interval > 1).then_some(interval))
    }

    fn set_health_check(
        &self,
        server_options: &[ServerOptions],
        policy: &mut Policy,
        section: &str,
        notes: &Notes,
    ) {
        let Some(check) =
            server_options.iter().map(|options| options.check).find(|check| check.is_enabled)
        else {
            let disabled_check = (!server_options.is_empty()).then_some(Value::Null);
            return policy.call.set("health_check", disabled_check);
        };
        if server_options.iter().any(|options| options.check != check) {
            let problem = "the servers' health checks differ; the first server's health check is used for all servers";
            notes.add(section, problem);
        }
        let interval =
            policy.value_or_noted_default(check.interval, Span::from_millis(2000), "inter is 2s");
        let rise = policy.value_or_noted_default(check.rise, 2, "rise is 2");
        let fall = policy.value_or_noted_default(check.fall, 3, "fall is 3");
        let (kind, timeout) = match (self.checks_response, self.timeouts) {
            (true, Timeouts { check, .. }) => ("http", check),
            (false, Timeouts { check, connect, .. }) => {
                ("tcp", check.and(connect).map(|time| time.min(interval)))
            }
        };
        let call = &mut policy.call;
        call.set("health_check.check", Some(kind));
        call.set("health_check.interval", Some(interval));
        call.set("health_check.check_timeout", timeout.or(Some(interval)));
        call.set("health_check.rise", Some(rise));
        call.set("health_check.fall", Some(fall));
        call.set("health_check.shutdown_sessions", check.shuts_down_sessions.then_some(true));
    }
}

fn read_balance(statement: LocatedDirective<'_>) -> Option<&'static str> {
    let algorithm = statement.directive.arg(0);
    match algorithm.split('(').next().unwrap_or_default() {
        "" | "roundrobin" | "static-rr" => Some("round-robin"),
        "leastconn" => Some("least-outstanding"),
        "random" if algorithm == "random(1)" => Some("random"),
        "random" => {
            if !matches!(algorithm, "random" | "random(2)") {
                statement.add_note(
                    "not modelled; the simulated load balancer always compares two instances",
                );
            }
            Some("two-choices")
        }
        "source" | "uri" | "url_param" | "hdr" | "hash" | "rdp-cookie" => {
            statement.add_note("imported as consistent hashing of the request's key");
            Some("consistent-hash")
        }
        "first" | "sticky" | "log-hash" => {
            statement.report_not_modelled(algorithm);
            None
        }
        _ => {
            statement.report_invalid("an algorithm such as roundrobin or leastconn", algorithm);
            None
        }
    }
}

fn read_retry_on(statement: LocatedDirective<'_>) -> Vec<&'static str> {
    let mut failures = Vec::new();
    for word in &statement.directive.args {
        match (word.as_str(), word.parse()) {
            ("conn-failure" | "empty-response", _) => failures.push("refused"),
            ("response-timeout", _) => failures.push("timeout"),
            ("all-retryable-errors", _) => {
                failures.extend(["refused", "timeout"]);
                failures.extend([500, 502, 503, 504].into_iter().flat_map(failures_of_status));
            }
            // Simulated responses are always well formed, and there is no early data.
            ("none" | "junk-response" | "0rtt-rejected", _) => {}
            (_, Ok(status)) if failures_of_status(status).is_empty() => {
                statement.report_not_modelled(word);
            }
            (_, Ok(status)) => failures.extend(failures_of_status(status)),
            (_, Err(_)) => {
                statement.report_invalid("a condition such as conn-failure or 503", word);
            }
        }
    }
    failures.sort_unstable();
    failures.dedup();
    failures
}
