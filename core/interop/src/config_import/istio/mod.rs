//! Imports Istio `VirtualService` and `DestinationRule` resources, and fragments of them.
//!
//! Routes and rules are collected separately, then joined by host, caller, subset and port.

mod destination_rule;
mod host;
mod virtual_service;

use std::collections::{BTreeMap, BTreeSet};

use netsplit_base::params::shorten;
use netsplit_base::time::Span;
use netsplit_formats::input::InputError;
use serde_json::Value;

use super::ImportOptions;
use super::fields::{CallJson, Fields, Notes};
use super::message::{NOT_MODELLED, has_any_key, parse_documents};
use super::names::{PolicyEntry, assign_names, check_policy_count};
use super::proxy::Policy;
use destination_rule::DestinationRule;
use host::{Host, ServiceNamespaces};
use virtual_service::Route;

/// Whether the text is Istio configuration.
pub(super) fn is_istio_config(text: &str) -> bool {
    parse_documents(text).is_ok_and(|documents| documents.iter().any(is_istio_document))
}

fn is_istio_document(document: &Value) -> bool {
    if document["kind"].is_string() {
        return matches!(resource_kind(document), "VirtualService" | "DestinationRule");
    }
    let spec = document.get("spec").unwrap_or(document);
    let is_route = |route: &Value| route["route"].is_array() || route["retries"].is_object();
    has_any_key(spec, &["trafficPolicy", "connectionPool", "portLevelSettings"])
        || spec["host"].is_string() && spec["subsets"].is_array()
        || spec["loadBalancer"]["simple"].is_string()
        || spec["outlierDetection"].is_object() && !has_any_key(spec, &["name"])
        || is_route(spec)
        || (spec["http"].as_array()).is_some_and(|routes| routes.iter().any(is_route))
}

/// True for a resource of Istio's networking API that may hold call policies, such as one with a misspelt kind.
fn is_networking(document: &Value) -> bool {
    let api_version = document["apiVersion"].as_str().unwrap_or_default();
    let has_no_policies = matches!(
        resource_kind(document),
        "Gateway" | "ServiceEntry" | "Sidecar" | "WorkloadEntry" | "WorkloadGroup" | "ProxyConfig"
    );
    api_version.starts_with("networking.istio.io") && !has_no_policies
}

fn unknown_kind_note(kind: &str) -> String {
    let found = shorten(kind);
    format!("expected the kind VirtualService or DestinationRule, found \"{found}\"")
}

/// The resource's `kind`, or `foreign` for a `VirtualService` that belongs to another service mesh.
fn resource_kind(document: &Value) -> &str {
    let kind = document["kind"].as_str().unwrap_or_default();
    let api_version = document["apiVersion"].as_str().unwrap_or("istio.io");
    if kind == "VirtualService" && !api_version.contains("istio.io") {
        return "foreign";
    }
    kind
}

/// Reads the call policies, keyed by host and route.
pub(super) fn read(
    text: &str,
    _: &ImportOptions,
    notes: &Notes,
) -> Result<BTreeMap<String, CallJson>, InputError> {
    let mut routes = Vec::new();
    let mut rules = Vec::new();
    for document in &parse_documents(text)? {
        let metadata = |key: &str| document["metadata"][key].as_str().map(shorten);
        let resource = ResourceId {
            name: metadata("name").unwrap_or_default(),
            namespace: metadata("namespace"),
        };
        let kind = resource_kind(document);
        let path = match kind {
            "" => String::new(),
            _ => format!("{}[{}]", shorten(kind), resource.name),
        };
        let (spec, path) = match document.get("spec") {
            Some(spec) if path.is_empty() => (spec, "spec".to_owned()),
            Some(spec) => (spec, format!("{path}.spec")),
            None if kind.is_empty() => (document, path),
            None => continue,
        };
        let Some(mut spec) = Fields::of_object(spec, path, notes) else {
            continue;
        };
        match kind {
            "VirtualService" => virtual_service::read_routes(spec, &resource, &mut routes),
            "DestinationRule" => rules.push(destination_rule::read_rule(spec, &resource)),
            "EnvoyFilter" | "HTTPRoute" | "GRPCRoute" => notes.add(&spec.path, NOT_MODELLED),
            "" if spec.has_any_key(destination_rule::MARKER_KEYS) => {
                virtual_service::read_fragment(&mut spec, &resource, &mut routes);
                rules.push(destination_rule::read_rule(spec, &resource));
            }
            "" if spec.has_any_key(&["http", "timeout", "retries", "route"]) => {
                virtual_service::read_routes(spec, &resource, &mut routes);
            }
            _ if is_networking(document) => notes.add(&spec.path, &unknown_kind_note(kind)),
            _ => {}
        }
    }
    check_policy_count(routes.len() + rules.len())?;
    Ok(assign_names(Mesh::new(routes, rules, notes).policy_entries()?, notes))
}

/// The identity of a Kubernetes resource.
#[derive(Clone)]
struct ResourceId {
    name: String,
    namespace: Option<String>,
}

/// The workload that a label selector stands for: its `app` label, or else all its values.
fn workload_name(labels: &Value) -> Option<String> {
    let app = labels["app"].as_str();
    let values = labels.as_object()?.values().filter_map(Value::as_str);
    let name = app.map_or_else(|| values.collect::<Vec<_>>().join("-"), str::to_owned);
    (!name.is_empty()).then(|| shorten(&name))
}

/// A host, plus the caller's name if the rule or route applies to a single caller.
type RuleKey = (Host, Option<String>);

struct Mesh {
    hosts: ServiceNamespaces,
    routes: Vec<Route>,
    /// Rules by the namespace of their resource.
    rules: BTreeMap<RuleKey, BTreeMap<Option<String>, DestinationRule>>,
}

impl Mesh {
    fn new(mut routes: Vec<Route>, rule_list: Vec<DestinationRule>, notes: &Notes) -> Self {
        let route_hosts = routes.iter().map(|route| &route.host);
        let hosts =
            ServiceNamespaces::new(route_hosts.chain(rule_list.iter().map(|rule| &rule.host)));
        for route in &mut routes {
            route.host = hosts.resolve_namespace(&route.host);
        }
        let mut rules = BTreeMap::<RuleKey, BTreeMap<_, DestinationRule>>::new();
        for rule in rule_list {
            let key = (hosts.resolve_namespace(&rule.host), rule.caller.clone());
            let namespaces = rules.entry(key).or_default();
            match namespaces.get_mut(&rule.resource.namespace) {
                Some(earlier_rule) => earlier_rule.merge_later_rule(rule, notes),
                None => drop(namespaces.insert(rule.resource.namespace.clone(), rule)),
            }
        }
        Self { hosts, routes, rules }
    }

    /// The most specific rule for a route and a caller.
    fn most_specific_rule(
        &self,
        route: &Route,
        caller: Option<&String>,
    ) -> Option<(&RuleKey, &DestinationRule)> {
        let hosts = route.host.with_wildcards();
        let keys =
            hosts.into_iter().flat_map(|host| [(host.clone(), caller.cloned()), (host, None)]);
        let (key, rules) = keys.into_iter().find_map(|key| self.rules.get_key_value(&key))?;
        let rule = (rules.get(&route.resource.namespace))
            .or_else(|| rules.get(&route.host.namespace))
            .or_else(|| rules.values().next())?;
        Some((key, rule))
    }

    fn callee_name(&self, host: &Host, caller: Option<&String>) -> String {
        let host = self.hosts.unambiguous_name(host);
        caller.map_or_else(|| host.clone(), |caller| format!("{caller}-to-{host}"))
    }

    /// The callers of each host that have their own rule but no route of their own.
    fn callers_of_shared_routes(&self) -> BTreeMap<&Host, Vec<&String>> {
        let routes = self.routes.iter();
        let routed_pairs: BTreeSet<_> = routes.map(|route| (&route.host, &route.caller)).collect();
        let mut callers = BTreeMap::<_, Vec<_>>::new();
        for (host, caller) in self.rules.keys() {
            if !routed_pairs.contains(&(host, caller)) {
                callers.entry(host).or_default().extend(caller);
            }
        }
        callers
    }

    /// Joins routes and rules.
    fn policy_entries(&self) -> Result<Vec<PolicyEntry>, InputError> {
        let shared_route_callers = self.callers_of_shared_routes();
        let mut entries = Vec::new();
        let mut routed_subsets = BTreeMap::<_, BTreeSet<&str>>::new();
        for route in &self.routes {
            let other_callers =
                shared_route_callers.get(&route.host).filter(|_| route.caller.is_none());
            let other_callers = other_callers.into_iter().flatten().map(|caller| Some(*caller));
            for caller in other_callers.chain([route.caller.as_ref()]) {
                let mut port_policies = vec![(String::new(), Policy::default())];
                if let Some((key, rule)) = self.most_specific_rule(route, caller) {
                    let subsets =
                        routed_subsets.entry((key, &rule.resource.namespace)).or_default();
                    subsets.insert(&route.subset);
                    port_policies = rule.policies_by_port(&route.subset, route.port);
                }
                for (port, rule_policy) in port_policies {
                    let mut policy = route.policy.clone();
                    policy.merge(&rule_policy);
                    entries.push(PolicyEntry {
                        callee: self.callee_name(&route.host, caller),
                        label: join_label(&[route.label(), &route.subset, &port]),
                        scope: route.resource.name.clone(),
                        aliases: route.aliases(),
                        policy: with_mesh_defaults(policy),
                    });
                }
                check_policy_count(entries.len())?;
            }
        }
        for (key, rules) in &self.rules {
            for (namespace, rule) in rules {
                let used_subsets = routed_subsets.get(&(key, namespace));
                let whole_host = (used_subsets.is_none() && !rule.has_only_subsets()).then_some("");
                let is_unrouted =
                    |subset: &&str| used_subsets.is_none_or(|subsets| !subsets.contains(subset));
                for subset in whole_host.into_iter().chain(rule.subset_names().filter(is_unrouted))
                {
                    for (port, policy) in rule.policies_by_port(subset, None) {
                        entries.push(PolicyEntry {
                            callee: self.callee_name(&key.0, key.1.as_ref()),
                            label: join_label(&[subset, &port]),
                            scope: namespace.clone().unwrap_or_default(),
                            aliases: vec![rule.resource.name.clone()],
                            policy: with_mesh_defaults(policy),
                        });
                    }
                    check_policy_count(entries.len())?;
                }
            }
        }
        Ok(entries)
    }
}

fn join_label(parts: &[&str]) -> String {
    let parts: Vec<_> = parts.iter().copied().filter(|part| !part.is_empty()).collect();
    parts.join(":")
}

/// Completes a policy with the mesh's default connect timeout.
fn with_mesh_defaults(mut policy: Policy) -> Policy {
    policy.default_connect_timeout =
        Some((Span::from_millis(10_000), "the connect timeout is 10s"));
    policy.with_derived_settings()
}
