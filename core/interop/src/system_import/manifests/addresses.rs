//! Finds host names in environment variables and arguments, and resolves them to Services.

use std::ops::Range;

use super::images::contains_keyword;
use super::system::{DeclaredSystem, Workload, WorkloadId};

/// Words in the names of variables and options that hold an address.
#[rustfmt::skip]
pub(super) const ADDRESS_KEYS: &[&str] = &[
    "host", "hosts", "hostname", "addr", "address", "addresses", "url", "urls", "uri", "endpoint", "endpoints", "server", "servers", "broker",
    "brokers", "upstream", "backend", "target",
];

/// A variable whose name ends with one of these words does not hold an address, even if its value matches a Service's name.
#[rustfmt::skip]
const NON_ADDRESS_KEYS: &[&str] = &[
    "user", "username", "password", "pass", "passwd", "pwd", "secret", "token", "key", "name", "database", "db", "schema", "type", "driver",
    "dialect", "engine", "profile", "profiles", "active", "namespace", "exporter", "topic", "queue", "group", "id", "mode", "env", "client",
    "connection", "provider",
];

/// Variables that tell a tracer the name of its service.
const SERVICE_NAME_VARIABLES: [&str; 5] = [
    "OTEL_SERVICE_NAME",
    "JAEGER_SERVICE_NAME",
    "DD_SERVICE",
    "SPRING_APPLICATION_NAME",
    "SERVICE_NAME",
];

/// Words in the names of job queues, of the variables that address them, and of the workloads that may consume them.
#[rustfmt::skip]
pub(super) const QUEUE_WORDS: &[&str] = &[
    "queue", "queues", "broker", "job", "jobs", "task", "tasks", "celery", "sidekiq", "resque", "rq", "bull", "bullmq", "dramatiq", "huey", "arq",
    "asynq", "horizon", "hangfire", "messenger",
];

/// The purpose for which a workload refers to a Service.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Purpose {
    Queue,
    Unknown,
    Cache,
}

impl Purpose {
    fn of_setting(name: &str) -> Self {
        if contains_keyword(name, &["cache", "session", "sessions", "result"]) {
            Self::Cache
        } else if contains_keyword(name, QUEUE_WORDS) {
            Self::Queue
        } else {
            Self::Unknown
        }
    }
}

/// A sign that a workload calls a Service.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) struct Reference {
    pub(super) from: WorkloadId,
    /// An index into [`DeclaredSystem::services`].
    pub(super) service: usize,
    pub(super) purpose: Purpose,
    /// True if the workload's configuration has the Service's address.
    pub(super) is_address: bool,
}

impl Reference {
    /// The range that holds all references of a workload.
    pub(super) fn all_from(from: WorkloadId) -> Range<Self> {
        let first = |from| Self { from, service: 0, purpose: Purpose::Queue, is_address: false };
        first(from)..first(from + 1)
    }
}

/// A possible host name.
#[derive(Debug)]
pub(super) struct Address {
    name: String,
    namespace: Option<String>,
    /// True if the text is certainly an in-cluster address. Only such text may appear in notes, because other values may be secrets.
    is_certain: bool,
    /// True if the name may be one that a configuration file defines for itself, such as an nginx `upstream`.
    may_be_internal: bool,
    purpose: Purpose,
}

impl Workload {
    /// Searches the value of the environment variable `key` for addresses. An empty `key` means that `value` holds command-line arguments.
    pub(super) fn collect_addresses(&mut self, key: &str, value: &str) {
        self.record_launch_words(key, value);
        self.record_policy_variable(key);
        if SERVICE_NAME_VARIABLES.contains(&key) {
            return self.traced_as.push(value.to_owned());
        }
        if key == "OTEL_RESOURCE_ATTRIBUTES" {
            let names = value.split(',');
            let names = names.filter_map(|pair| pair.trim().strip_prefix("service.name="));
            return self.traced_as.extend(names.map(str::to_owned));
        }
        self.search_for_addresses(key, value);
    }

    /// Searches a proxy's configuration file for addresses. A name that matches no Service may be defined in the file, so it is no mistake.
    pub(super) fn collect_routes(&mut self, file: &str) {
        let known_count = self.addresses.len();
        for line in file.lines() {
            self.search_for_addresses("", line.split('#').next().unwrap_or_default());
        }
        for address in &mut self.addresses[known_count..] {
            address.may_be_internal = true;
        }
    }

    fn search_for_addresses(&mut self, key: &str, value: &str) {
        let is_simple_variable = !key.is_empty() && !value.contains([' ', '\n', '=']);
        let mut previous_token = key;
        let tokens =
            value.split(|letter: char| letter.is_whitespace() || "=,;\"'[]".contains(letter));
        for token in tokens.filter(|token| !token.is_empty()) {
            let has_address_key =
                ends_with_any(if is_simple_variable { key } else { previous_token }, ADDRESS_KEYS);
            let allows_bare_name =
                has_address_key || is_simple_variable && !ends_with_any(key, NON_ADDRESS_KEYS);
            if let Some(mut address) = parse_address(token, has_address_key, allows_bare_name) {
                // A token before an `@` may be a piece of a password.
                let is_outside_password = token.contains('@') || !value.contains('@');
                address.is_certain &= is_outside_password && !ends_with_any(key, NON_ADDRESS_KEYS);
                address.purpose =
                    Purpose::of_setting(if key.is_empty() { previous_token } else { key });
                self.addresses.push(address);
            }
            previous_token = token;
        }
    }
}

fn ends_with_any(key: &str, words: &[&str]) -> bool {
    let mut parts = key.rsplit(|letter: char| !letter.is_ascii_alphabetic());
    let last_word = parts.find(|part| !part.is_empty()).unwrap_or_default();
    words.iter().any(|word| last_word.eq_ignore_ascii_case(word))
}

/// Parses `scheme://user:password@name.namespace.svc.cluster.local:port/path`, of which only the name is required.
fn parse_address(token: &str, has_address_key: bool, allows_bare_name: bool) -> Option<Address> {
    let (scheme, rest) = token.split_once("://").unwrap_or(("", token));
    let rest = if scheme == "dns" { rest.trim_start_matches('/') } else { rest };
    let rest = rest.rsplit('@').next()?;
    let rest = rest.strip_prefix("tcp(").unwrap_or(rest);
    let authority = rest.split(['/', '?', ')']).next()?;
    let (host, port) = authority.split_once(':').unwrap_or((authority, ""));
    let has_port = port.parse::<u16>().is_ok() || port.starts_with('$');
    let host = host.to_ascii_lowercase();
    let labels: Vec<_> = host.trim_end_matches('.').split('.').collect();
    let is_qualified = labels.iter().skip(2).any(|label| *label == "svc");
    let (name, namespace) = match labels[..] {
        [name] => (name, None),
        [name, namespace] | [name, namespace, "svc", ..] | [_, name, namespace, "svc", ..] => {
            (name, Some(namespace.to_owned()))
        }
        _ => return None,
    };
    let is_dns_label = name.starts_with(|letter: char| letter.is_ascii_alphabetic())
        && (name.chars()).all(|letter| letter.is_ascii_alphanumeric() || "-_".contains(letter))
        && name.len() <= 63;
    let is_address =
        is_qualified || !scheme.is_empty() || has_port || allows_bare_name && port.is_empty();
    let has_network_scheme = !["", "file", "unix", "sqlite", "s3", "gs"].contains(&scheme);
    let is_local = namespace.is_none() && (has_network_scheme || has_address_key && has_port);
    (is_dns_label && is_address && name != "localhost").then(|| Address {
        name: name.to_owned(),
        namespace,
        is_certain: is_qualified || is_local,
        may_be_internal: false,
        purpose: Purpose::Unknown,
    })
}

impl DeclaredSystem {
    /// Turns the addresses of all workloads into edges.
    pub(super) fn resolve_addresses(&mut self) {
        for (id, workload) in self.workloads.iter().enumerate() {
            for address in &workload.addresses {
                let caller_namespace = workload.id.namespace.as_deref();
                let namespace = address.namespace.as_deref();
                let host = workload.host_aliases.get(&address.name).unwrap_or(&address.name);
                let has_name = |name: &String| name.eq_ignore_ascii_case(host);
                let target = self.services.iter().position(|service| {
                    // The second label is not always a namespace: `redis.io` is an external host, and `pod-0.redis` is a pod of the Service `redis`.
                    let can_check_namespace = service.id.namespace.is_some() || address.is_certain;
                    let namespace_matches = match namespace {
                        Some(namespace) if !can_check_namespace => namespace == "default",
                        _ => service.id.may_be_in_namespace(namespace.or(caller_namespace)),
                    };
                    let is_pod = namespace == Some(service.id.name.as_str())
                        && address.name.ends_with(|letter: char| letter.is_ascii_digit());
                    is_pod
                        || namespace_matches
                            && (has_name(&service.id.name) || service.aliases.iter().any(has_name))
                });
                match target {
                    Some(service) if self.services[service].workloads.contains(&id) => {}
                    Some(service) => {
                        let purpose = address.purpose;
                        self.references.insert(Reference {
                            from: id,
                            service,
                            purpose,
                            is_address: true,
                        });
                    }
                    None if address.is_certain && !address.may_be_internal => {
                        self.unresolved_hosts.insert((id, address.name.clone()));
                    }
                    None => {}
                }
            }
        }
        for (id, host) in &self.unresolved_hosts {
            let workload_label = self.workload_label(*id);
            let sentence = format!(
                "{workload_label} refers to the host {host}, but no Service in these files has that name"
            );
            self.notes.add_mistake(&sentence);
        }
    }
}
