//! Imports Envoy bootstrap files, xDS resources, config dumps, and fragments of any of these.
//!
//! Routes and clusters are collected separately, then joined by cluster name.

mod cluster;
mod rate_limit;
mod route;
mod unmodelled;

use std::collections::{BTreeMap, BTreeSet};

use netsplit_base::params::shorten;
use netsplit_formats::input::InputError;
use serde_json::Value;

use super::ImportOptions;
use super::fields::{CallJson, Fields, Notes};
use super::message::{NOT_MODELLED, get_field, has_any_key, parse_documents};
use super::names::{PolicyEntry, assign_names, check_policy_count};
use super::proxy::Policy;
use cluster::Cluster;
use rate_limit::RateLimit;
use route::{InheritedSettings, Route};

/// Keys under which listeners, route configurations and clusters are nested in a bootstrap file, an xDS response, a config dump, a listener or an
/// Istio `EnvoyFilter`.
#[rustfmt::skip]
const CONTAINER_KEYS: &[&str] = &[
    "static_resources", "listeners", "resources", "resource", "configs", "bootstrap", "static_listeners", "dynamic_listeners", "active_state",
    "listener", "static_clusters", "dynamic_active_clusters", "static_route_configs", "dynamic_route_configs", "filter_chains",
    "default_filter_chain", "api_listener", "typed_config", "config", "spec", "configPatches", "patch", "value",
];

/// Keys that only Envoy configuration has at its top level.
#[rustfmt::skip]
const MARKER_KEYS: &[&str] = &[
    "static_resources", "filter_chains", "virtual_hosts", "route_config", "http_filters", "typed_config", "lb_policy", "circuit_breakers",
    "load_assignment", "connect_timeout", "token_bucket", "hedge_policy", "weighted_clusters", "num_retries", "typed_per_filter_config",
    "dynamic_active_clusters", "dynamic_route_configs", "dynamic_listeners",
];

/// Substrings that identify, by name, the filters that limit, delay or retry calls.
#[rustfmt::skip]
const POLICY_FILTERS: &[&str] = &[
    "ratelimit", "rate_limit", "adaptive_concurrency", "admission_control", "fault", "bandwidth_limit", "connection_limit", "redis_proxy",
    "thrift_proxy",
];

/// Whether the text is Envoy configuration.
pub(super) fn is_envoy_config(text: &str) -> bool {
    // An `EnvoyFilter` counts as Istio configuration if the text also has a `VirtualService` or `DestinationRule`.
    let is_filter = |document: &Value| document["kind"] == "EnvoyFilter";
    parse_documents(text).is_ok_and(|documents| {
        documents.iter().any(is_envoy_document)
            || documents.iter().any(is_filter) && !super::istio::is_istio_config(text)
    })
}

fn is_envoy_document(value: &Value) -> bool {
    let list_keys = ["resources", "configs", "listeners", "clusters", "routes"];
    let mut items = (list_keys.iter()).filter_map(|key| value[key].as_array()).flatten();
    let retry_policy = get_field(value, "retry_policy");
    has_any_key(value, MARKER_KEYS)
        || (value["@type"].as_str()).is_some_and(|url| url.contains("/envoy."))
        || value["route"].is_object()
        || value["outlier_detection"].is_object()
        || has_any_key(value, &["name"]) && has_any_key(value, &["outlier_detection"])
        || retry_policy.is_some_and(|policy| {
            has_any_key(policy, &["retry_on", "num_retries", "per_try_timeout"])
        })
        || items.any(is_envoy_document)
}

/// Reads the call policies, keyed by cluster and route.
pub(super) fn read(
    text: &str,
    _: &ImportOptions,
    notes: &Notes,
) -> Result<BTreeMap<String, CallJson>, InputError> {
    let mut config = Config::default();
    for document in &parse_documents(text)? {
        if let Some(fields) = Fields::of_object(document, String::new(), notes) {
            config.add_message(fields);
        }
    }
    check_policy_count(config.routes.len() + config.clusters.len())?;
    Ok(assign_names(config.policy_entries(notes), notes))
}

#[derive(Default)]
struct Config {
    routes: Vec<Route>,
    clusters: BTreeMap<String, Cluster>,
    /// The rate limits of connection managers without inline routes, by the name of their route configuration.
    detached_limits: BTreeMap<String, RateLimit>,
}

impl Config {
    /// Adds a Protocol Buffers message, inferring its type from its fields.
    fn add_message(&mut self, mut fields: Fields<'_>) {
        for cluster in fields.take_messages("clusters") {
            self.add_cluster(cluster, None);
        }
        let type_url = fields.peek("type_url").or_else(|| fields.peek("@type"));
        let type_url = type_url.and_then(Value::as_str).unwrap_or_default();
        let is_filter = type_url.contains(".filter") && !fields.has_any_key(&["value"]);
        let is_object = |key| fields.peek(key).is_some_and(Value::is_object);
        let is_cluster_dump = is_object("cluster");
        if fields.has_any_key(&["route_config", "http_filters", "rds"]) {
            self.add_connection_manager(fields);
        } else if fields.has_any_key(&["virtual_hosts"]) {
            route::read_configuration(fields, &InheritedSettings::default(), &mut self.routes);
        } else if fields.has_any_key(&["routes"]) {
            route::read_virtual_host(fields, &InheritedSettings::default(), &mut self.routes);
        } else if is_object("route") || fields.has_any_key(&["typed_per_filter_config"]) {
            route::read_route(fields, &InheritedSettings::default(), &mut self.routes);
        } else if fields.has_any_key(&["token_bucket"]) {
            let limit = rate_limit::read_rate_limit(fields);
            self.detached_limits.insert(String::new(), limit);
        } else if is_filter || fields.has_any_key(&["stat_prefix", "domain"]) {
            // Other filters also have timeout and cluster fields, which must not be read as an HTTP route.
            if is_policy_filter(type_url) {
                fields.add_note("@type", "this filter is not modelled");
            } else {
                unmodelled::report(&fields, &[]);
            }
        } else if fields.has_any_key(route::FRAGMENT_KEYS) && !is_cluster_dump {
            let cluster_name = route::read_fragment(&mut fields, &mut self.routes);
            if fields.has_any_key(cluster::POLICY_KEYS) {
                self.add_cluster(fields, cluster_name);
            } else {
                route::finish_action(fields);
            }
        } else if cluster::is_cluster(&fields) {
            self.add_cluster(fields, None);
        } else {
            self.add_children(fields);
        }
    }

    fn add_children(&mut self, mut fields: Fields<'_>) {
        if fields.peek("cluster").is_some_and(Value::is_object) {
            for cluster in fields.take_messages("cluster") {
                self.add_cluster(cluster, None);
            }
        }
        for filter in fields.take_messages("filters") {
            if !report_filter(&filter) {
                self.add_children(filter);
            }
        }
        // Other Kubernetes resources use the same keys for unrelated data.
        if fields.peek("kind").is_some_and(|kind| *kind != "EnvoyFilter") {
            return;
        }
        unmodelled::report(&fields, CONTAINER_KEYS);
        for key in CONTAINER_KEYS {
            if (fields.peek(key)).is_some_and(|value| value.is_object() || value.is_array()) {
                for child in fields.take_messages(key) {
                    self.add_message(child);
                }
            }
        }
    }

    fn add_cluster(&mut self, mut fields: Fields<'_>, name: Option<String>) {
        let name = fields.take_string("name").or(name).unwrap_or_default();
        let path = fields.path_of("name");
        let notes = fields.notes;
        let cluster = cluster::read_cluster(fields, !name.is_empty());
        match self.clusters.get(&name) {
            Some(existing) if existing.differs_from(&cluster) => {
                let name = shorten(&name);
                let problem = format!("found two clusters named \"{name}\"; the first is used");
                notes.add(&path, &problem);
            }
            Some(_) => {}
            None => drop(self.clusters.insert(name, cluster)),
        }
    }

    fn add_connection_manager(&mut self, mut manager: Fields<'_>) {
        let mut inherited = InheritedSettings::default();
        for filter in manager.take_messages("http_filters") {
            if rate_limit::is_rate_limit_filter(&filter) {
                inherited.rate_limit = rate_limit::read_filter(filter);
            } else if !report_filter(&filter) {
                unmodelled::report(&filter, &[]);
            }
        }
        unmodelled::report(&manager, &["route_config", "rds"]);
        if let Some(routes) = manager.take_message("route_config") {
            inherited.section_paths.push(manager.register_section());
            route::read_configuration(routes, &inherited, &mut self.routes);
        } else if let Some(limit) = inherited.rate_limit {
            let rds = manager.take_message("rds");
            let name = rds.and_then(|mut rds| rds.take_string("route_config_name"));
            let name = shorten(&name.unwrap_or_default());
            self.detached_limits.insert(name, limit);
        }
    }

    /// Joins routes and clusters.
    fn policy_entries(self, notes: &Notes) -> Vec<PolicyEntry> {
        let mut entries = Vec::new();
        let mut routed_clusters = BTreeSet::new();
        let mut routes_per_limit = BTreeMap::<&str, usize>::new();
        for route in &self.routes {
            let mut policy = route.policy.clone();
            if let Some(cluster) = self.clusters.get(&route.cluster) {
                policy
                    .merge(&cluster.policy_for_priority(route.is_high_priority, route.is_retried));
                routed_clusters.insert((&route.cluster, route.is_high_priority));
            }
            let detached_limit = self.detached_limits.get(&route.config_name);
            if let Some(limit) = route.rate_limit.as_ref().or(detached_limit) {
                policy.call.set("limit", limit.policy.clone());
                *routes_per_limit.entry(&limit.bucket_path).or_default() +=
                    usize::from(limit.policy.is_some());
            }
            entries.push(PolicyEntry {
                callee: route.cluster.clone(),
                label: route.name.clone().unwrap_or_else(|| route.path.clone()),
                scope: route.virtual_host.clone(),
                aliases: vec![route.path.clone()],
                policy: policy.with_derived_settings(),
            });
        }
        for (name, cluster) in &self.clusters {
            for (is_high, label) in [(false, ""), (true, "HIGH")] {
                let needs_entry =
                    cluster.is_configured(is_high) || self.routes.is_empty() && !is_high;
                let is_routed = routed_clusters.contains(&(name, is_high))
                    || !is_high && routed_clusters.contains(&(name, true));
                if needs_entry && !is_routed {
                    let policy = cluster.policy_for_priority(is_high, true).with_derived_settings();
                    entries.push(unrouted_entry(name, label, policy));
                }
            }
        }
        for limit in self.detached_limits.values() {
            if limit.policy.is_none() || routes_per_limit.contains_key(limit.bucket_path.as_str()) {
                continue;
            }
            if entries.is_empty() {
                entries.push(unrouted_entry("", "", Policy::default()));
            }
            match entries.as_mut_slice() {
                [only_entry] if !only_entry.policy.call.0["limit"].is_object() => {
                    only_entry.policy.call.set("limit", limit.policy.clone());
                }
                _ => notes.add(
                    &limit.bucket_path,
                    "this rate limit is not imported, because the routes that it applies to are not in the file",
                ),
            }
        }
        for (path, route_count) in
            routes_per_limit.into_iter().filter(|(_, route_count)| *route_count > 1)
        {
            let problem = format!(
                "{route_count} routes share this token bucket, but each imported route gets its own"
            );
            notes.add(path, &problem);
        }
        entries
    }
}

fn unrouted_entry(cluster: &str, label: &str, policy: Policy) -> PolicyEntry {
    PolicyEntry {
        callee: cluster.to_owned(),
        label: label.to_owned(),
        scope: String::new(),
        aliases: Vec::new(),
        policy,
    }
}

/// Whether a filter affects calls in a way that is not imported.
fn is_policy_filter(name: &str) -> bool {
    POLICY_FILTERS.iter().any(|word| name.contains(word)) && !name.contains("default")
}

/// Adds a note if the filter affects calls. Returns whether a note was added.
fn report_filter(filter: &Fields<'_>) -> bool {
    let name = filter.peek("name").and_then(Value::as_str);
    let name = name.filter(|name| is_policy_filter(name));
    if let Some(name) = name {
        filter.add_note("name", &format!("{} is {NOT_MODELLED}", shorten(name)));
    }
    name.is_some()
}
