//! Istio's `DestinationRule`: the traffic policies of a host, its subsets and its ports.

use std::collections::{BTreeMap, BTreeSet};

use netsplit_base::params::{Share, shorten};

use super::host::Host;
use super::{Resource, caller};
use crate::config_import::fields::{Fields, Notes};
use crate::config_import::message::get;
use crate::config_import::proxy::{Policy, Pool};

/// Keys that identify a standalone rule or traffic policy.
pub(super) const KEYS: &str = "trafficPolicy subsets loadBalancer connectionPool outlierDetection retryBudget portLevelSettings";

pub(super) struct Rule {
    pub(super) resource: Resource,
    pub(super) host: Host,
    pub(super) caller: Option<String>,
    path: String,
    /// Path of the whole rule.
    section: String,
    policy: Option<TrafficPolicy>,
    /// The subsets that have their own traffic policy.
    subsets: BTreeMap<String, TrafficPolicy>,
}

#[derive(Default)]
struct TrafficPolicy {
    path: String,
    sections: Sections,
    ports: BTreeMap<u32, Sections>,
}

/// The load balancer, connection pool, outlier detection and retry budget. A subset replaces each as a whole.
type Sections = [Option<Policy>; 4];

impl Rule {
    /// Adds a later rule for the same host. Istio merges their subsets and uses the first traffic policy.
    pub(super) fn absorb(&mut self, later_rule: Self, notes: &Notes) {
        notes.merge_section(&later_rule.section, &self.section);
        if self.policy.is_none() {
            self.policy = later_rule.policy;
        } else if later_rule.policy.is_some() {
            let name = &self.resource.name;
            notes.merge_section(&later_rule.path, &self.section);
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

    pub(super) fn subsets(&self) -> impl Iterator<Item = &str> {
        self.subsets.keys().map(String::as_str)
    }

    /// The policy of a subset on a port. If the port is unknown, each port with its own settings adds a labelled variant.
    pub(super) fn variants(&self, subset: &str, port: Option<u32>) -> Vec<(String, Policy)> {
        let levels: Vec<_> = (self.subsets.get(subset).into_iter())
            .chain(&self.policy)
            .collect();
        let mut variants = vec![(String::new(), self.effective_policy(&levels, port))];
        if port.is_none() {
            let ports: BTreeSet<_> = levels.iter().flat_map(|level| level.ports.keys()).collect();
            let variant = |port: &u32| {
                (
                    format!("port-{port}"),
                    self.effective_policy(&levels, Some(*port)),
                )
            };
            variants.extend(ports.into_iter().map(variant));
        }
        variants
    }

    /// Builds the effective policy by taking each section from the most specific level (subset, then host) that has it. Port-level settings inherit
    /// nothing.
    fn effective_policy(&self, levels: &[&TrafficPolicy], port: Option<u32>) -> Policy {
        let mut chosen_sections: [Option<&Policy>; 4] = [None; 4];
        for level in levels {
            let port_sections = port.and_then(|port| level.ports.get(&port));
            for (slot, section) in chosen_sections
                .iter_mut()
                .zip(port_sections.unwrap_or(&level.sections))
            {
                *slot = slot.or(section.as_ref());
            }
            if port_sections.is_some() {
                break;
            }
        }
        // A fragment without a host may have its load balancer elsewhere.
        let uses_default_balance = chosen_sections[0].is_none() && self.host != Host::default();
        let mut policy = if uses_default_balance {
            default_balance()
        } else {
            Policy::default()
        };
        policy.sections.push(self.section.clone());
        policy
            .sections
            .extend(levels.iter().map(|level| level.path.clone()));
        for section in chosen_sections.into_iter().flatten() {
            policy.merge(section);
        }
        policy
    }
}

/// Reads the `spec` of a `DestinationRule`, or a standalone traffic policy.
pub(super) fn read(mut spec: Fields<'_>, resource: &Resource) -> Rule {
    let host = spec.string("host");
    let selector = spec.take("workloadSelector");
    let mut rule = Rule {
        resource: resource.clone(),
        host: host.map_or_else(Host::default, |host| {
            Host::parse(&host, resource.namespace.as_deref())
        }),
        caller: selector.and_then(|selector| caller(get(selector, "matchLabels")?)),
        path: spec.path_of("trafficPolicy"),
        section: spec.section(),
        policy: spec.message("trafficPolicy").map(traffic_policy),
        subsets: BTreeMap::new(),
    };
    for mut subset in spec.messages("subsets") {
        let name = shorten(&subset.string("name").unwrap_or_default());
        if let Some(policy) = subset.message("trafficPolicy") {
            rule.subsets.insert(name, traffic_policy(policy));
        }
        subset.finish("labels", "");
    }
    spec.take("exportTo");
    if resource.name.is_empty() && rule.policy.is_none() && spec.has_any(KEYS) {
        rule.policy = Some(traffic_policy(spec));
    } else {
        spec.finish("", "");
    }
    rule
}

fn traffic_policy(mut fields: Fields<'_>) -> TrafficPolicy {
    let mut ports = BTreeMap::new();
    for mut settings in fields.messages("portLevelSettings") {
        let port = settings.message("port");
        match port.and_then(|mut port| port.uint("number")) {
            Some(port) => drop(ports.insert(port, sections(settings))),
            None => settings.note(
                "port",
                "these port-level settings are not imported, because they have no port number",
            ),
        }
    }
    TrafficPolicy {
        path: fields.section(),
        sections: sections(fields),
        ports,
    }
}

fn sections(mut fields: Fields<'_>) -> Sections {
    let mut read_section = |key, read: fn(Fields<'_>) -> Policy| {
        let message = fields.message(key)?;
        let path = message.section();
        let mut policy = read(message);
        policy.sections.push(path);
        Some(policy)
    };
    let sections = [
        read_section("loadBalancer", load_balancer),
        read_section("connectionPool", connection_pool),
        read_section("outlierDetection", outlier_detection),
        read_section("retryBudget", retry_budget),
    ];
    fields.finish("tls tunnel proxyProtocol", "");
    sections
}

fn default_balance() -> Policy {
    let mut policy = Policy::default();
    let balance = policy.or(None, "two-choices", "the load balancer is LEAST_REQUEST");
    policy.call.set("balance", Some(balance));
    policy
}

fn load_balancer(mut fields: Fields<'_>) -> Policy {
    let mut policy = Policy::default();
    match fields.string("simple").filter(|name| name != "UNSPECIFIED") {
        Some(name) => policy.set_balance(&fields, "simple", &name),
        None if fields.has_any("consistentHash") => {}
        None => policy = default_balance(),
    }
    fields.finish(
        "",
        "consistentHash localityLbSetting zoneAwareLbSetting warmup warmupDurationSecs",
    );
    policy
}

/// Reads a number for which zero means "not set".
fn positive_uint(fields: &mut Fields<'_>, key: &str) -> Option<u32> {
    fields.uint(key).filter(|number| *number > 0)
}

fn connection_pool(mut fields: Fields<'_>) -> Policy {
    let mut policy = Policy::default();
    let (mut connections, mut requests, mut pending, mut is_http2) = (None, None, None, false);
    if let Some(mut tcp) = fields.message("tcp") {
        connections = positive_uint(&mut tcp, "maxConnections");
        policy.connect_timeout = tcp.duration("connectTimeout");
        tcp.finish("tcpKeepalive idleTimeout maxConnectionDuration", "");
    }
    if let Some(mut http) = fields.message("http") {
        requests = positive_uint(&mut http, "http2MaxRequests");
        pending = positive_uint(&mut http, "http1MaxPendingRequests");
        is_http2 = http
            .string("h2UpgradePolicy")
            .is_some_and(|mode| mode == "UPGRADE");
        if let Some(max) = positive_uint(&mut http, "maxRetries") {
            policy.set_max_retries(max);
        }
        http.finish(
            "idleTimeout useClientProtocol http2KeepAlive",
            "maxRequestsPerConnection maxConcurrentStreams",
        );
    }
    let pool = Pool {
        connections: connections.unwrap_or(u32::MAX),
        requests: requests.unwrap_or(u32::MAX),
        pending: pending.unwrap_or(u32::MAX),
        is_http2,
    };
    if is_http2 && connections.is_some() {
        fields.note(
            "tcp.maxConnections",
            "does not limit concurrent requests over HTTP/2",
        );
    } else if requests.is_some_and(|requests| pool.connections < requests) {
        let problem = "this limit is never reached, because tcp.maxConnections is lower and HTTP/1.1 is assumed";
        fields.note("http.http2MaxRequests", problem);
    }
    policy.set_pool(&pool, &fields, "http.http1MaxPendingRequests");
    if pending.is_none() && policy.call.0["bulkhead"]["queue"].as_u64() > Some(0) {
        policy.defaults.push("http1MaxPendingRequests is unlimited");
    }
    fields.finish("", "");
    policy
}

fn outlier_detection(mut fields: Fields<'_>) -> Policy {
    const GATEWAY_KEY: &str = "consecutiveGatewayErrors";
    let mut policy = Policy::default();
    let error_threshold = fields.uint("consecutive5xxErrors");
    let error_threshold = policy.or(error_threshold, 5, "5 consecutive errors eject a host");
    let gateway_threshold = positive_uint(&mut fields, GATEWAY_KEY);
    if fields.take("consecutiveErrors").is_some() {
        fields.note(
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
        let description = "maxEjectionPercent is 10, so Istio ejects no host of a service with fewer than 10 hosts";
        let percent = policy.or(
            positive_uint(&mut fields, "maxEjectionPercent"),
            10,
            description,
        );
        policy
            .call
            .set("eject.most", Some(Share(f64::from(percent) / 100.0)));
        policy.call.set("eject.always_one", Some(false));
        policy.set_panic(fields.percent("minHealthPercent").unwrap_or(Share(0.0)));
    }
    fields.finish(
        "interval baseEjectionTime maxEjectionPercent minHealthPercent",
        "splitExternalLocalOriginErrors consecutiveLocalOriginFailures outlierDetectionHttpErrorCodes",
    );
    policy
}

fn retry_budget(mut fields: Fields<'_>) -> Policy {
    let mut policy = Policy::default();
    let share = fields.percent("percent");
    policy.set_retry_budget(share, positive_uint(&mut fields, "minRetryConcurrency"));
    fields.finish("", "budgetInterval");
    policy
}
