//! Istio's `DestinationRule`: the traffic policies of a host, its subsets and its ports.

use std::collections::{BTreeMap, BTreeSet};

use netsplit_base::params::{Ratio, shorten};

use super::host::Host;
use super::{ResourceId, workload_name};
use crate::config_import::fields::{Fields, Notes};
use crate::config_import::message::get_field;
use crate::config_import::proxy::{Policy, PoolLimits};

/// Keys that identify a standalone rule or traffic policy.
pub(super) const MARKER_KEYS: &[&str] = &[
    "trafficPolicy",
    "subsets",
    "loadBalancer",
    "connectionPool",
    "outlierDetection",
    "retryBudget",
    "portLevelSettings",
];

pub(super) struct DestinationRule {
    pub(super) resource: ResourceId,
    pub(super) host: Host,
    pub(super) caller: Option<String>,
    path: String,
    /// Path of the whole rule.
    section_path: String,
    policy: Option<TrafficPolicy>,
    /// The subsets that have their own traffic policy.
    subsets: BTreeMap<String, TrafficPolicy>,
}

#[derive(Default)]
struct TrafficPolicy {
    path: String,
    sections: PolicySections,
    ports: BTreeMap<u32, PolicySections>,
}

/// The load balancer, connection pool, outlier detection and retry budget. A subset replaces each as a whole.
type PolicySections = [Option<Policy>; 4];

impl DestinationRule {
    /// Adds a later rule for the same host. Istio merges their subsets and uses the first traffic policy.
    pub(super) fn merge_later_rule(&mut self, later_rule: Self, notes: &Notes) {
        notes.merge_section(&later_rule.section_path, &self.section_path);
        if self.policy.is_none() {
            self.policy = later_rule.policy;
        } else if later_rule.policy.is_some() {
            let name = &self.resource.name;
            notes.merge_section(&later_rule.path, &self.section_path);
            notes.add(
                &later_rule.path,
                &format!("this traffic policy is not imported, because the earlier rule \"{name}\" has the same host"),
            );
        }
        for (name, policy) in later_rule.subsets {
            self.subsets.entry(name).or_insert(policy);
        }
    }

    /// Whether only subsets have traffic policies, so that the host by itself has nothing to import.
    pub(super) fn has_only_subsets(&self) -> bool {
        self.policy.is_none() && !self.subsets.is_empty()
    }

    pub(super) fn subset_names(&self) -> impl Iterator<Item = &str> {
        self.subsets.keys().map(String::as_str)
    }

    /// The policy of a subset on a port. If the port is unknown, each port with its own settings adds a labelled variant.
    pub(super) fn policies_by_port(
        &self,
        subset: &str,
        port: Option<u32>,
    ) -> Vec<(String, Policy)> {
        let policy_levels: Vec<_> =
            (self.subsets.get(subset).into_iter()).chain(&self.policy).collect();
        let mut port_policies = vec![(String::new(), self.effective_policy(&policy_levels, port))];
        if port.is_none() {
            let ports: BTreeSet<_> =
                policy_levels.iter().flat_map(|level| level.ports.keys()).collect();
            let port_policy = |port: &u32| {
                (format!("port-{port}"), self.effective_policy(&policy_levels, Some(*port)))
            };
            port_policies.extend(ports.into_iter().map(port_policy));
        }
        port_policies
    }

    /// Builds the effective policy by taking each section from the most specific level (subset, then host) that has it. Port-level settings inherit
    /// nothing.
    fn effective_policy(&self, levels: &[&TrafficPolicy], port: Option<u32>) -> Policy {
        let mut chosen_sections: [Option<&Policy>; 4] = [None; 4];
        for level in levels {
            let port_sections = port.and_then(|port| level.ports.get(&port));
            for (slot, section) in
                chosen_sections.iter_mut().zip(port_sections.unwrap_or(&level.sections))
            {
                *slot = slot.or(section.as_ref());
            }
            if port_sections.is_some() {
                break;
            }
        }
        // A fragment without a host may have its load balancer elsewhere.
        let uses_default_balance = chosen_sections[0].is_none() && self.host != Host::default();
        let mut policy = if uses_default_balance { default_balance() } else { Policy::default() };
        policy.section_paths.push(self.section_path.clone());
        policy.section_paths.extend(levels.iter().map(|level| level.path.clone()));
        for section in chosen_sections.into_iter().flatten() {
            policy.merge(section);
        }
        policy
    }
}

/// Reads the `spec` of a `DestinationRule`, or a standalone traffic policy.
pub(super) fn read_rule(mut spec: Fields<'_>, resource: &ResourceId) -> DestinationRule {
    let host = spec.take_string("host");
    let selector = spec.take("workloadSelector");
    let mut rule = DestinationRule {
        resource: resource.clone(),
        host: host
            .map_or_else(Host::default, |host| Host::parse(&host, resource.namespace.as_deref())),
        caller: selector.and_then(|selector| workload_name(get_field(selector, "matchLabels")?)),
        path: spec.path_of("trafficPolicy"),
        section_path: spec.register_section(),
        policy: spec.take_message("trafficPolicy").map(read_traffic_policy),
        subsets: BTreeMap::new(),
    };
    for mut subset in spec.take_messages("subsets") {
        let name = shorten(&subset.take_string("name").unwrap_or_default());
        if let Some(policy) = subset.take_message("trafficPolicy") {
            rule.subsets.insert(name, read_traffic_policy(policy));
        }
        subset.report_unread(&["labels"], &[]);
    }
    spec.take("exportTo");
    if resource.name.is_empty() && rule.policy.is_none() && spec.has_any_key(MARKER_KEYS) {
        rule.policy = Some(read_traffic_policy(spec));
    } else {
        spec.report_unread(&[], &[]);
    }
    rule
}

fn read_traffic_policy(mut fields: Fields<'_>) -> TrafficPolicy {
    let mut ports = BTreeMap::new();
    for mut settings in fields.take_messages("portLevelSettings") {
        let port = settings.take_message("port");
        match port.and_then(|mut port| port.take_uint("number")) {
            Some(port) => drop(ports.insert(port, read_sections(settings))),
            None => settings.add_note(
                "port",
                "these port-level settings are not imported, because they have no port number",
            ),
        }
    }
    TrafficPolicy { path: fields.register_section(), sections: read_sections(fields), ports }
}

fn read_sections(mut fields: Fields<'_>) -> PolicySections {
    let mut read_section = |key, read: fn(Fields<'_>) -> Policy| {
        let message = fields.take_message(key)?;
        let path = message.register_section();
        let mut policy = read(message);
        policy.section_paths.push(path);
        Some(policy)
    };
    let sections = [
        read_section("loadBalancer", read_load_balancer),
        read_section("connectionPool", read_connection_pool),
        read_section("outlierDetection", read_outlier_detection),
        read_section("retryBudget", read_retry_budget),
    ];
    fields.report_unread(&["tls", "tunnel", "proxyProtocol"], &[]);
    sections
}

fn default_balance() -> Policy {
    let mut policy = Policy::default();
    let balance =
        policy.value_or_noted_default(None, "two-choices", "the load balancer is LEAST_REQUEST");
    policy.call.set("balance", Some(balance));
    policy
}

fn read_load_balancer(mut fields: Fields<'_>) -> Policy {
    let mut policy = Policy::default();
    match fields.take_string("simple").filter(|name| name != "UNSPECIFIED") {
        Some(name) => policy.set_balance(&fields, "simple", &name),
        None if fields.has_any_key(&["consistentHash"]) => {}
        None => policy = default_balance(),
    }
    fields.report_unread(
        &[],
        &[
            "consistentHash",
            "localityLbSetting",
            "zoneAwareLbSetting",
            "warmup",
            "warmupDurationSecs",
        ],
    );
    policy
}

/// Reads a number for which zero means "not set".
fn take_positive_uint(fields: &mut Fields<'_>, key: &str) -> Option<u32> {
    fields.take_uint(key).filter(|number| *number > 0)
}

fn read_connection_pool(mut fields: Fields<'_>) -> Policy {
    let mut policy = Policy::default();
    let mut connections = None;
    let mut requests = None;
    let mut pending = None;
    let mut is_http2 = false;
    if let Some(mut tcp) = fields.take_message("tcp") {
        connections = take_positive_uint(&mut tcp, "maxConnections");
        policy.connect_timeout = tcp.take_duration("connectTimeout");
        tcp.report_unread(&["tcpKeepalive", "idleTimeout", "maxConnectionDuration"], &[]);
    }
    if let Some(mut http) = fields.take_message("http") {
        requests = take_positive_uint(&mut http, "http2MaxRequests");
        pending = take_positive_uint(&mut http, "http1MaxPendingRequests");
        is_http2 = http.take_string("h2UpgradePolicy").is_some_and(|mode| mode == "UPGRADE");
        if let Some(max) = take_positive_uint(&mut http, "maxRetries") {
            policy.set_max_retries(max);
        }
        http.report_unread(
            &["idleTimeout", "useClientProtocol", "http2KeepAlive"],
            &["maxRequestsPerConnection", "maxConcurrentStreams"],
        );
    }
    let pool = PoolLimits {
        connections: connections.unwrap_or(u32::MAX),
        requests: requests.unwrap_or(u32::MAX),
        pending_requests: pending.unwrap_or(u32::MAX),
        is_http2,
    };
    if is_http2 && connections.is_some() {
        fields.add_note("tcp.maxConnections", "does not limit concurrent requests over HTTP/2");
    } else if requests.is_some_and(|requests| pool.connections < requests) {
        let problem = "this limit is never reached, because tcp.maxConnections is lower and HTTP/1.1 is assumed";
        fields.add_note("http.http2MaxRequests", problem);
    }
    policy.set_pool(&pool, &fields, "http.http1MaxPendingRequests");
    if pending.is_none() && policy.call.0["bulkhead"]["queue"].as_u64() > Some(0) {
        policy.default_notes.push("http1MaxPendingRequests is unlimited");
    }
    fields.report_unread(&[], &[]);
    policy
}

fn read_outlier_detection(mut fields: Fields<'_>) -> Policy {
    const GATEWAY_KEY: &str = "consecutiveGatewayErrors";
    let mut policy = Policy::default();
    let error_threshold = fields.take_uint("consecutive5xxErrors");
    let error_threshold =
        policy.value_or_noted_default(error_threshold, 5, "5 consecutive errors eject a host");
    let gateway_threshold = take_positive_uint(&mut fields, GATEWAY_KEY);
    if fields.take("consecutiveErrors").is_some() {
        fields.add_note(
            "consecutiveErrors",
            "deprecated, and ignored by current Istio; use consecutive5xxErrors",
        );
    }
    if policy.set_ejection_threshold(
        &fields,
        (error_threshold > 0).then_some(error_threshold),
        (GATEWAY_KEY, gateway_threshold),
    ) {
        policy.set_ejection_times(&mut fields, None);
        let default_note = "maxEjectionPercent is 10, so Istio ejects no host of a service with fewer than 10 hosts";
        let max_ejection_percent = policy.value_or_noted_default(
            take_positive_uint(&mut fields, "maxEjectionPercent"),
            10,
            default_note,
        );
        policy.call.set("eject.most", Some(Ratio(f64::from(max_ejection_percent) / 100.0)));
        policy.call.set("eject.always_one", Some(false));
        policy.set_panic_threshold(fields.take_percent("minHealthPercent").unwrap_or(Ratio(0.0)));
    }
    fields.report_unread(
        &["interval", "baseEjectionTime", "maxEjectionPercent", "minHealthPercent"],
        &[
            "splitExternalLocalOriginErrors",
            "consecutiveLocalOriginFailures",
            "outlierDetectionHttpErrorCodes",
        ],
    );
    policy
}

fn read_retry_budget(mut fields: Fields<'_>) -> Policy {
    let mut policy = Policy::default();
    let budget_ratio = fields.take_percent("percent");
    policy.set_retry_budget(budget_ratio, take_positive_uint(&mut fields, "minRetryConcurrency"));
    fields.report_unread(&[], &["budgetInterval"]);
    policy
}
