//! Imports Envoy bootstrap files, xDS resources, config dumps, and fragments of any of these.
//!
//! Routes and clusters are collected separately, then joined by cluster name.

mod cluster;
mod rate_limit;
mod route;
mod unmodelled;

use std::collections::{BTreeMap, BTreeSet};

use netsplit_base::params::shorten;
use serde_json::Value;

use super::ImportOptions;
use super::fields::{CallJson, Fields, Notes};
use super::message::{NOT_MODELLED, documents, get, has_any};
use super::names::{Entry, assign, check_count};
use super::proxy::Policy;
use crate::input::Refusal;
use cluster::Cluster;
use rate_limit::RateLimit;
use route::{InheritedSettings, Route};

/// Keys under which listeners, route configurations and clusters are nested in a bootstrap file, an xDS response, a config dump, a listener or an
/// Istio `EnvoyFilter`.
const CONTAINER_KEYS: &str = "static_resources listeners resources resource configs bootstrap \
    static_listeners dynamic_listeners active_state listener static_clusters dynamic_active_clusters \
    static_route_configs dynamic_route_configs filter_chains default_filter_chain api_listener \
    typed_config config spec configPatches patch value";

/// Keys that only Envoy configuration has at its top level.
const MARKER_KEYS: &str = "static_resources filter_chains virtual_hosts route_config http_filters typed_config \
    lb_policy circuit_breakers load_assignment connect_timeout token_bucket hedge_policy weighted_clusters \
    num_retries typed_per_filter_config dynamic_active_clusters dynamic_route_configs dynamic_listeners";

/// Substrings that identify, by name, the filters that limit, delay or retry calls.
const POLICY_FILTERS: &str = "ratelimit rate_limit adaptive_concurrency admission_control fault \
    bandwidth_limit connection_limit redis_proxy thrift_proxy";

/// Whether the text is Envoy configuration.
pub(super) fn is_match(text: &str) -> bool {
    // An `EnvoyFilter` counts as Istio configuration if the text also has a `VirtualService` or `DestinationRule`.
    let is_filter = |document: &Value| document["kind"] == "EnvoyFilter";
    documents(text).is_ok_and(|documents| {
        documents.iter().any(is_envoy)
            || documents.iter().any(is_filter) && !super::istio::is_match(text)
    })
}

fn is_envoy(value: &Value) -> bool {
    let list_keys = ["resources", "configs", "listeners", "clusters", "routes"];
    let mut items = (list_keys.iter())
        .filter_map(|key| value[key].as_array())
        .flatten();
    let retry_policy = get(value, "retry_policy");
    has_any(value, MARKER_KEYS)
        || (value["@type"].as_str()).is_some_and(|url| url.contains("/envoy."))
        || value["route"].is_object()
        || value["outlier_detection"].is_object()
        || has_any(value, "name") && has_any(value, "outlier_detection")
        || retry_policy
            .is_some_and(|policy| has_any(policy, "retry_on num_retries per_try_timeout"))
        || items.any(is_envoy)
}

/// Reads the call policies, keyed by cluster and route.
pub(super) fn read(
    text: &str,
    _: &ImportOptions,
    notes: &Notes,
) -> Result<BTreeMap<String, CallJson>, Refusal> {
    let mut config = Config::default();
    for document in &documents(text)? {
        if let Some(fields) = Fields::of(document, String::new(), notes) {
            config.add(fields);
        }
    }
    check_count(config.routes.len() + config.clusters.len())?;
    Ok(assign(config.entries(notes), notes))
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
    fn add(&mut self, mut fields: Fields<'_>) {
        for cluster in fields.messages("clusters") {
            self.add_cluster(cluster, None);
        }
        let type_url = fields.peek("type_url").or_else(|| fields.peek("@type"));
        let type_url = type_url.and_then(Value::as_str).unwrap_or_default();
        let is_filter = type_url.contains(".filter") && !fields.has_any("value");
        let is_object = |key| fields.peek(key).is_some_and(Value::is_object);
        let is_cluster_dump = is_object("cluster");
        if fields.has_any("route_config http_filters rds") {
            self.add_connection_manager(fields);
        } else if fields.has_any("virtual_hosts") {
            route::read_configuration(fields, &InheritedSettings::default(), &mut self.routes);
        } else if fields.has_any("routes") {
            route::read_virtual_host(fields, &InheritedSettings::default(), &mut self.routes);
        } else if is_object("route") || fields.has_any("typed_per_filter_config") {
            route::read_route(fields, &InheritedSettings::default(), &mut self.routes);
        } else if fields.has_any("token_bucket") {
            let limit = rate_limit::read(fields);
            self.detached_limits.insert(String::new(), limit);
        } else if is_filter || fields.has_any("stat_prefix domain") {
            // Other filters also have timeout and cluster fields, which must not be read as an HTTP route.
            if is_policy_filter(type_url) {
                fields.note("@type", "this filter is not modelled");
            } else {
                unmodelled::report(&fields);
            }
        } else if fields.has_any(route::FRAGMENT_KEYS) && !is_cluster_dump {
            let cluster = route::read_fragment(&mut fields, &mut self.routes);
            if fields.has_any(cluster::KEYS) {
                self.add_cluster(fields, cluster);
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
            for cluster in fields.messages("cluster") {
                self.add_cluster(cluster, None);
            }
        }
        for filter in fields.messages("filters") {
            if !report_filter(&filter) {
                self.add_children(filter);
            }
        }
        // Other Kubernetes resources use the same keys for unrelated data.
        if fields
            .peek("kind")
            .is_some_and(|kind| *kind != "EnvoyFilter")
        {
            return;
        }
        unmodelled::report_top_level(&fields);
        for key in CONTAINER_KEYS.split(' ') {
            if (fields.peek(key)).is_some_and(|value| value.is_object() || value.is_array()) {
                for child in fields.messages(key) {
                    self.add(child);
                }
            }
        }
    }

    fn add_cluster(&mut self, mut fields: Fields<'_>, name: Option<String>) {
        let name = fields.string("name").or(name).unwrap_or_default();
        let (path, notes) = (fields.path_of("name"), fields.notes);
        let cluster = cluster::read(fields, !name.is_empty());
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
        for filter in manager.messages("http_filters") {
            if rate_limit::is_filter(&filter) {
                inherited.limit = rate_limit::read_filter(filter);
            } else if !report_filter(&filter) {
                unmodelled::report(&filter);
            }
        }
        unmodelled::report_top_level(&manager);
        unmodelled::report_nested(
            &manager,
            "common_http_protocol_options http2_protocol_options http3_protocol_options",
        );
        if let Some(routes) = manager.message("route_config") {
            inherited.sections.push(manager.section());
            route::read_configuration(routes, &inherited, &mut self.routes);
        } else if let Some(limit) = inherited.limit {
            let rds = manager.message("rds");
            let name = rds.and_then(|mut rds| rds.string("route_config_name"));
            let name = shorten(&name.unwrap_or_default());
            self.detached_limits.insert(name, limit);
        }
    }

    /// Joins routes and clusters.
    fn entries(self, notes: &Notes) -> Vec<Entry> {
        let mut entries = Vec::new();
        let mut routed_clusters = BTreeSet::new();
        let mut routes_per_limit = BTreeMap::<&str, usize>::new();
        for route in &self.routes {
            let mut policy = route.policy.clone();
            if let Some(cluster) = self.clusters.get(&route.cluster) {
                policy.merge(&cluster.policy(route.is_high_priority, route.is_retried));
                routed_clusters.insert((&route.cluster, route.is_high_priority));
            }
            let detached_limit = self.detached_limits.get(&route.configuration);
            if let Some(limit) = route.limit.as_ref().or(detached_limit) {
                policy.call.set("limit", limit.policy.clone());
                *routes_per_limit.entry(&limit.path).or_default() +=
                    usize::from(limit.policy.is_some());
            }
            entries.push(Entry {
                callee: route.cluster.clone(),
                label: route.name.clone().unwrap_or_else(|| route.path.clone()),
                scope: route.virtual_host.clone(),
                aliases: vec![route.path.clone()],
                policy: policy.completed(),
            });
        }
        for (name, cluster) in &self.clusters {
            for (is_high, label) in [(false, ""), (true, "HIGH")] {
                let needs_entry =
                    cluster.is_configured(is_high) || self.routes.is_empty() && !is_high;
                let is_routed = routed_clusters.contains(&(name, is_high))
                    || !is_high && routed_clusters.contains(&(name, true));
                if needs_entry && !is_routed {
                    let policy = cluster.policy(is_high, true).completed();
                    entries.push(unrouted_entry(name, label, policy));
                }
            }
        }
        for limit in self.detached_limits.values() {
            if limit.policy.is_none() || routes_per_limit.contains_key(limit.path.as_str()) {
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
                    &limit.path,
                    "this rate limit is not imported, because the routes that it applies to are not in the file",
                ),
            }
        }
        for (path, route_count) in routes_per_limit
            .into_iter()
            .filter(|(_, route_count)| *route_count > 1)
        {
            let problem = format!(
                "{route_count} routes share this token bucket, but each imported route gets its own"
            );
            notes.add(path, &problem);
        }
        entries
    }
}

fn unrouted_entry(cluster: &str, label: &str, policy: Policy) -> Entry {
    Entry {
        callee: cluster.to_owned(),
        label: label.to_owned(),
        scope: String::new(),
        aliases: Vec::new(),
        policy,
    }
}

/// Whether a filter affects calls in a way that is not imported.
fn is_policy_filter(name: &str) -> bool {
    POLICY_FILTERS.split(' ').any(|word| name.contains(word)) && !name.contains("default")
}

/// Adds a note if the filter affects calls. Returns whether a note was added.
fn report_filter(filter: &Fields<'_>) -> bool {
    let name = filter.peek("name").and_then(Value::as_str);
    let name = name.filter(|name| is_policy_filter(name));
    if let Some(name) = name {
        filter.note("name", &format!("{} is {NOT_MODELLED}", shorten(name)));
    }
    name.is_some()
}
