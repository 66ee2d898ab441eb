//! The options of HAProxy's `server`, `server-template` and `default-server`.

use netsplit_base::time::Span;

use crate::config_import::directive::{LocatedDirective, matches_any_pattern};
use crate::config_import::servers::Server;

/// Options without a value that do not affect calls.
#[rustfmt::skip]
const UNRELATED_FLAGS: &[&str] = &[
    "ssl", "no-*", "force-*", "send-proxy*", "check-ssl", "check-send-proxy", "check-via-socks4", "ssl-reuse", "tls-tickets", "allow-0rtt", "tfo",
    "stick", "non-stick",
];

/// Options with one value that do not affect calls.
#[rustfmt::skip]
const UNRELATED_OPTIONS: &[&str] = &[
    "addr", "port", "id", "guid", "cookie", "verify", "verifyhost", "ca-file", "crl-file", "crt", "sni", "alpn", "npn", "proto", "check-sni",
    "check-alpn", "check-proto", "ciphers", "ciphersuites", "curves", "ssl-min-ver", "ssl-max-ver", "resolvers", "resolve-*", "init-addr", "source",
    "usesrc", "namespace", "proxy-v2-options", "socks4", "ws", "tcp-ut", "log-proto",
];

/// Options that take one value and that the simulation does not model.
#[rustfmt::skip]
const NOT_MODELLED: &[&str] = &[
    "fastinter", "downinter", "slowstart", "minconn", "observe", "error-limit", "on-error", "on-marked-up", "track", "agent-*", "pool-*", "max-reuse",
    "redir", "init-state", "hash-key",
];

#[derive(Clone, Copy, Default)]
pub(super) struct ServerOptions {
    pub(super) server: Server,
    pub(super) check: HealthCheck,
    /// The server's `maxqueue`; zero means unlimited.
    pub(super) max_queue: u32,
}

/// The health check of a server.
#[derive(Clone, Copy, PartialEq, Default)]
pub(super) struct HealthCheck {
    pub(super) is_enabled: bool,
    pub(super) interval: Option<Span>,
    pub(super) rise: Option<u32>,
    pub(super) fall: Option<u32>,
    pub(super) shuts_down_sessions: bool,
}

impl ServerOptions {
    /// Returns these options, overridden by the directive's arguments starting at index `first_arg`.
    pub(super) fn with_overrides(
        mut self,
        statement: LocatedDirective<'_>,
        first_arg: usize,
    ) -> Self {
        let mut words = statement.directive.args.iter().skip(first_arg).map(String::as_str);
        while let Some(key) = words.next() {
            let mut next_value = || words.next().unwrap_or_default();
            match key {
                "check" | "no-check" => self.check.is_enabled = key == "check",
                "backup" | "no-backup" => self.server.is_backup = key == "backup",
                "disabled" | "enabled" => self.server.is_disabled = key == "disabled",
                "inter" => {
                    self.check.interval = super::syntax::read_duration(statement, next_value());
                }
                "rise" => self.check.rise = statement.read_count(next_value()),
                "fall" => self.check.fall = statement.read_count(next_value()),
                "on-marked-down" => match next_value() {
                    "shutdown-sessions" => self.check.shuts_down_sessions = true,
                    other => statement.report_invalid("shutdown-sessions", other),
                },
                "weight" => self.server.weight = statement.read_count(next_value()).unwrap_or(1),
                "maxconn" => {
                    self.server.max_connections = statement.read_count(next_value()).unwrap_or(0);
                }
                "maxqueue" => self.max_queue = statement.read_count(next_value()).unwrap_or(0),
                "agent-check" | "strict-maxconn" => statement.report_not_modelled(key),
                _ if matches_any_pattern(key, UNRELATED_FLAGS) => {}
                _ if matches_any_pattern(key, UNRELATED_OPTIONS) => _ = next_value(),
                _ if matches_any_pattern(key, NOT_MODELLED) => {
                    next_value();
                    statement.report_not_modelled(key);
                }
                _ => statement.report_invalid("a server option", key),
            }
        }
        self
    }
}
