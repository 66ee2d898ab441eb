//! Converts the inheritable settings of nginx's `http`, `server` and `location` blocks into call policies.

use netsplit_base::time::Span;
use serde_json::Value;

use super::limits::{self, RequestLimit, Zones};
use super::reuse::ConnectionReuse;
use super::upstream::Upstream;
use crate::config_import::directive::LocatedDirective;
use crate::config_import::fields::failures_of_status;
use crate::config_import::proxy::Policy;

/// The modules that pass requests to an upstream. Each has its own copy of the directives.
const MODULES: [&str; 6] = ["proxy", "grpc", "fastcgi", "uwsgi", "scgi", "memcached"];

/// The statuses that `proxy_next_upstream` accepts.
const RETRYABLE_STATUSES: [u64; 7] = [403, 404, 429, 500, 502, 503, 504];

/// The default of `proxy_connect_timeout`.
const DEFAULT_CONNECT_TIMEOUT: Span = Span::from_millis(60_000);

/// Maximum number of attempts that a call may have.
const MAX_ATTEMPTS: u32 = 100;

#[derive(Clone, Default)]
pub(super) struct BlockSettings {
    modules: [ModuleSettings; MODULES.len()],
    reuse: ConnectionReuse,
    request_limit: Option<RequestLimit>,
    connection_limit: Option<u32>,
    /// The values of `limit_req_dry_run` and `limit_conn_dry_run`, in that order.
    is_dry_run: [bool; 2],
    /// Whether the current block has its own `limit_req` and `limit_conn`, which replace the inherited ones.
    has_own_limit: [bool; 2],
    /// Whether this is the TCP proxy, which sees only connection failures.
    pub(super) is_stream: bool,
    /// Paths of the enclosing blocks.
    pub(super) section_paths: Vec<String>,
}

#[derive(Clone, Default)]
struct ModuleSettings {
    read_timeout: Option<Span>,
    connect_timeout: Option<Span>,
    retry_conditions: Option<RetryConditions>,
    max_tries: u32,
    retry_timeout: Span,
}

/// The arguments of `proxy_next_upstream`.
#[derive(Clone, Default)]
struct RetryConditions {
    failures: Vec<&'static str>,
    non_idempotent: bool,
}

/// The index of the module that a directive belongs to, and the rest of its name.
pub(super) fn split_module_prefix(name: &str) -> Option<(usize, &str)> {
    let (prefix, rest) = name.split_once('_')?;
    Some((MODULES.iter().position(|module| *module == prefix)?, rest))
}

impl BlockSettings {
    /// The settings that a nested block starts with.
    pub(super) fn for_nested_block(&self, section: String) -> Self {
        let mut child = self.clone();
        child.has_own_limit = [false; 2];
        child.reuse.sets_headers = false;
        child.section_paths.push(section);
        child
    }

    /// Returns the settings for a request that first passed through the location `referrer`. nginx applies each kind of limit once per request.
    pub(super) fn redirected_from(&self, referrer: &Self) -> Self {
        let mut combined = self.clone();
        combined.section_paths.extend_from_slice(&referrer.section_paths);
        if referrer.request_limit.is_some() {
            combined.request_limit.clone_from(&referrer.request_limit);
            combined.is_dry_run[0] = referrer.is_dry_run[0];
        }
        if referrer.connection_limit.is_some() {
            combined.connection_limit = referrer.connection_limit;
            combined.is_dry_run[1] = referrer.is_dry_run[1];
        }
        combined
    }

    /// Applies a timeout, retry, limit or connection reuse directive. Returns false for any other directive.
    pub(super) fn apply_directive(
        &mut self,
        statement: LocatedDirective<'_>,
        zones: &Zones,
    ) -> bool {
        let name = statement.directive.name.as_str();
        let value = statement.directive.arg(0);
        if self.reuse.apply_directive(statement) {
            return true;
        }
        if let Some((index, rest)) = split_module_prefix(name) {
            return self.modules[index].apply_directive(statement, rest);
        }
        match name {
            "limit_req" => self.add_request_limit(statement, zones),
            "limit_conn" => {
                let is_repeated = std::mem::replace(&mut self.has_own_limit[1], true);
                let previous_limit = self.connection_limit.filter(|_| is_repeated);
                let limit = limits::read_connection_limit(statement, zones);
                self.connection_limit = previous_limit.into_iter().chain(limit).min();
            }
            "limit_req_dry_run" => self.is_dry_run[0] = value == "on",
            "limit_conn_dry_run" => self.is_dry_run[1] = value == "on",
            _ => return false,
        }
        true
    }

    fn add_request_limit(&mut self, statement: LocatedDirective<'_>, zones: &Zones) {
        let is_repeated = std::mem::replace(&mut self.has_own_limit[0], true);
        if is_repeated {
            statement.add_note("a simulated call supports only one rate limit, so the limit_req with the lowest rate is used, preferring one that all clients share");
        }
        let previous_limit = self.request_limit.take().filter(|_| is_repeated);
        let candidates =
            previous_limit.into_iter().chain(limits::read_request_limit(statement, zones));
        self.request_limit = candidates.min_by(|left, right| {
            left.is_per_user.cmp(&right.is_per_user).then(left.rate.total_cmp(&right.rate))
        });
    }

    /// The policy of the calls that a module makes. `upstream` is none if the file does not list the servers.
    pub(super) fn module_policy(&self, module: usize, upstream: Option<&Upstream>) -> Policy {
        let name = MODULES[module];
        let module = &self.modules[module];
        let mut policy = upstream.map_or_default(|upstream| upstream.policy.clone());
        policy.section_paths.extend_from_slice(&self.section_paths);
        let (seconds, description) = if self.is_stream {
            (600, "proxy_timeout is 10m")
        } else {
            (60, "the read timeout is 60s")
        };
        let default_timeout = Span::from_millis(seconds * 1000);
        let timeout =
            policy.value_or_noted_default(module.read_timeout, default_timeout, description);
        policy.call.set("timeout", Some(timeout));
        let reuse_setting =
            self.reuse.is_enabled_for(name, upstream.and_then(|upstream| upstream.keepalive));
        let closes_connections = reuse_setting == Some(false) && !self.is_stream;
        let reuses_connections = !self.is_stream && upstream.is_some() && policy.value_or_noted_default(reuse_setting, true, "connections are reused, as since nginx 1.29.7 (for an older version, set `connections.reuse: false`)");
        if module.connect_timeout.is_some()
            || closes_connections
            || timeout > DEFAULT_CONNECT_TIMEOUT
        {
            let connect_timeout = policy.value_or_noted_default(
                module.connect_timeout,
                DEFAULT_CONNECT_TIMEOUT,
                "the connect timeout is 60s",
            );
            policy.set_connect_timeout(connect_timeout, reuses_connections);
        } else if timeout < DEFAULT_CONNECT_TIMEOUT {
            let default_note = "the connect timeout of 60s is not imported, so the read timeout also ends the wait for an unreachable server";
            policy.default_notes.push(default_note);
        }
        let server_count =
            upstream.map(|upstream| upstream.server_count).filter(|count| *count > 0);
        self.set_retries(module, server_count, timeout, &mut policy);
        if let Some(limit) = self.request_limit.as_ref().filter(|_| !self.is_dry_run[0]) {
            policy.call.set("limit", Some(limit.policy.clone()));
        }
        let location_limit = self.connection_limit.filter(|_| !self.is_dry_run[1]);
        let server_limit = upstream.and_then(|upstream| upstream.max_connections);
        if let Some(permits) = location_limit.into_iter().chain(server_limit).min() {
            policy.call.set("bulkhead.permits", Some(permits));
            policy.call.set("bulkhead.queue", Some(0));
        }
        policy
    }

    fn set_retries(
        &self,
        module: &ModuleSettings,
        server_count: Option<u32>,
        timeout: Span,
        policy: &mut Policy,
    ) {
        let tries = Some(module.max_tries).filter(|tries| *tries > 0);
        let attempts = server_count.into_iter().chain(tries).min();
        if server_count.is_none() {
            let default_note =
                "no upstream block lists the servers, so their number and max_fails are unknown";
            policy.default_notes.push(default_note);
            if attempts.is_none() && module.retry_conditions.is_none() {
                return;
            }
        }
        let mut counted_failures = vec!["refused"];
        counted_failures.extend((!self.is_stream).then_some("timeout"));
        let default_conditions =
            RetryConditions { failures: counted_failures.clone(), non_idempotent: self.is_stream };
        let default_note = "errors and timeouts are retried on the next server";
        let conditions = policy.value_or_noted_default(
            module.retry_conditions.clone(),
            default_conditions,
            default_note,
        );
        if policy.call.0["eject"].is_object() {
            let retried_failures = conditions.failures.iter().copied();
            counted_failures.extend(
                retried_failures.filter(|failure| !matches!(*failure, "forbidden" | "not found")),
            );
            set_ejection_failures(policy, &counted_failures);
        }
        if conditions.failures.is_empty() || attempts == Some(1) {
            return policy.call.set("retry.attempts", Some(1));
        }
        let is_retried = |failure| conditions.failures.contains(&failure);
        let distinguishes_timeouts =
            !self.is_stream && is_retried("refused") != is_retried("timeout");
        if distinguishes_timeouts && policy.call.0["connections"].is_object() {
            let default_note =
                "a connect timeout is retried like an error, although nginx treats it as a timeout";
            policy.default_notes.push(default_note);
        }
        let call = &mut policy.call;
        call.set("retry.attempts", attempts.map(|attempts| attempts.min(MAX_ATTEMPTS)));
        call.set_retry_on(&conditions.failures);
        call.set("retry.host", Some("untried"));
        call.set("retry.backoff", Some("none"));
        call.set("retry.idempotent_only", Some(!conditions.non_idempotent));
        call.set("retry.retry_after", Some(false));
        if module.retry_timeout > Span::ZERO {
            // nginx starts no attempt after `retry_timeout`, but lets the attempt in flight finish.
            let timeout_count = module.retry_timeout.0.div_ceil(timeout.0.max(1));
            call.set("deadline", Some(timeout * timeout_count));
        } else {
            call.set("deadline", Some(Value::Null));
        }
    }
}

impl ModuleSettings {
    fn apply_directive(&mut self, statement: LocatedDirective<'_>, name: &str) -> bool {
        let value = statement.directive.arg(0);
        if let Some(extra) = statement.directive.args.get(1)
            && (name.ends_with("timeout") || name.ends_with("tries"))
        {
            statement.report_invalid("\";\" after one value", extra);
        }
        match name {
            "read_timeout" | "timeout" => {
                self.read_timeout = statement.read_duration(value).or(self.read_timeout);
            }
            "next_upstream" => self.retry_conditions = Some(read_retry_conditions(statement)),
            "next_upstream_tries" => {
                self.max_tries = statement.read_count(value).unwrap_or(self.max_tries);
            }
            "next_upstream_timeout" => {
                self.retry_timeout = statement.read_duration(value).unwrap_or(self.retry_timeout);
            }
            "connect_timeout" => {
                self.connect_timeout = statement.read_duration(value).or(self.connect_timeout);
            }
            "send_timeout" => {
                statement.add_note(
                    "not modelled; the simulation applies the read timeout to sending too",
                );
            }
            _ => return false,
        }
        true
    }
}

fn read_retry_conditions(statement: LocatedDirective<'_>) -> RetryConditions {
    let mut conditions = RetryConditions::default();
    for word in &statement.directive.args {
        let status = word.strip_prefix("http_").and_then(|code| code.parse().ok());
        let failures: &[&str] = match (word.as_str(), status) {
            ("off", _) => return RetryConditions::default(),
            ("error", _) => &["refused"],
            ("timeout", _) => &["timeout"],
            // The TCP proxy retries only before it has sent anything.
            ("on", _) => {
                conditions.non_idempotent = true;
                &["refused"]
            }
            ("non_idempotent", _) => {
                conditions.non_idempotent = true;
                &[]
            }
            // Simulated responses are always well formed.
            ("invalid_header" | "invalid_response", _) => &[],
            (_, Some(status)) if RETRYABLE_STATUSES.contains(&status) => failures_of_status(status),
            _ => {
                statement.report_invalid("a condition such as error, timeout or http_503", word);
                &[]
            }
        };
        conditions.failures.extend(failures);
        conditions.failures.sort_unstable();
        conditions.failures.dedup();
    }
    conditions
}

/// Sets the failures that count towards `max_fails`.
fn set_ejection_failures(policy: &mut Policy, failures: &[&str]) {
    policy.call.set_failures("eject.on", failures);
    let has_status = failures.iter().any(|failure| !matches!(*failure, "refused" | "timeout"));
    policy.call.set("eject.retried_only", has_status.then_some(true));
}
