//! Envoy's clusters: load balancing, circuit breaker thresholds, health checks and outlier detection.

use netsplit_base::params::Ratio;
use netsplit_base::time::Span;
use serde_json::Value;

use super::route::is_high_priority;
use super::unmodelled;
use crate::config_import::fields::{Fields, is_same_key};
use crate::config_import::message::{NOT_MODELLED, get_field};
use crate::config_import::proxy::{Policy, PoolLimits};

/// The keys of a cluster that hold call policies.
pub(super) const POLICY_KEYS: &[&str] = &[
    "lb_policy",
    "load_balancing_policy",
    "circuit_breakers",
    "outlier_detection",
    "health_checks",
];

#[rustfmt::skip]
const UNRELATED_KEYS: &[&str] = &[
    "type", "cluster_type", "eds_cluster_config", "load_assignment", "hosts", "alt_stat_name", "metadata", "filters", "transport_socket",
    "transport_socket_matches", "transport_socket_matcher", "tls_context", "per_connection_buffer_limit_bytes", "upstream_http_protocol_options",
    "common_http_protocol_options", "http_protocol_options", "http2_protocol_options", "typed_extension_protocol_options", "protocol_selection",
    "dns_refresh_rate", "dns_jitter", "dns_failure_refresh_rate", "respect_dns_ttl", "dns_lookup_family", "dns_resolvers", "use_tcp_for_dns_lookups",
    "dns_resolution_config", "typed_dns_resolver_config", "wait_for_warm_on_init", "cleanup_interval", "upstream_bind_config", "upstream_config",
    "upstream_connection_options", "close_connections_on_host_health_failure", "ignore_health_on_host_removal", "lrs_server",
    "lrs_report_endpoint_metrics", "track_timeout_budgets", "track_cluster_stats", "ring_hash_lb_config", "maglev_lb_config",
    "original_dst_lb_config",
];

/// The messages of a cluster that hold further timeouts, limits and balancing settings.
const NESTED_MESSAGES: &[&str] = &[
    "common_http_protocol_options",
    "http2_protocol_options",
    "typed_extension_protocol_options",
    "load_assignment",
    "load_balancing_policy",
];

/// A cluster's call policies.
pub(super) struct Cluster {
    /// The settings that both priorities share.
    shared_policy: Policy,
    /// The thresholds of the priorities `DEFAULT` and `HIGH`.
    thresholds: [Thresholds; 2],
    /// Whether the cluster sets any of [`POLICY_KEYS`].
    is_configured: bool,
}

#[derive(Default)]
struct Thresholds {
    policy: Policy,
    is_configured: bool,
    /// Whether Envoy's default limit on concurrent retries applies.
    has_default_retry_limit: bool,
}

impl Cluster {
    /// The policy for the calls of one priority.
    pub(super) fn policy_for_priority(&self, is_high_priority: bool, is_retried: bool) -> Policy {
        let thresholds = &self.thresholds[usize::from(is_high_priority)];
        let mut policy = self.shared_policy.clone();
        policy.merge(&thresholds.policy);
        if is_retried && thresholds.has_default_retry_limit {
            let max_retries =
                policy.value_or_noted_default(None, 3, "max_retries allows 3 concurrent retries");
            policy.set_max_retries(max_retries);
        }
        policy
    }

    /// Whether the file sets a policy for this priority.
    pub(super) fn is_configured(&self, is_high_priority: bool) -> bool {
        if is_high_priority { self.thresholds[1].is_configured } else { self.is_configured }
    }

    pub(super) fn differs_from(&self, other: &Self) -> bool {
        let differs = |is_high| {
            self.policy_for_priority(is_high, true).call
                != other.policy_for_priority(is_high, true).call
        };
        differs(false) || differs(true)
    }
}

/// Whether a message of unknown type is a cluster.
pub(super) fn is_cluster(fields: &Fields<'_>) -> bool {
    let type_url = fields.peek("@type").and_then(Value::as_str);
    fields.has_any_key(POLICY_KEYS)
        || fields.has_any_key(&["load_assignment", "eds_cluster_config", "connect_timeout"])
        || type_url.is_some_and(|url| url.ends_with(".Cluster"))
}

/// Reads a `Cluster`. In a fragment (`is_complete` is false), missing sections get no defaults.
pub(super) fn read_cluster(mut fields: Fields<'_>, is_complete: bool) -> Cluster {
    let is_configured = fields.has_any_key(POLICY_KEYS);
    let mut shared_policy = Policy::default();
    shared_policy.section_paths.push(fields.register_section());
    unmodelled::report_nested(&fields, NESTED_MESSAGES);
    read_balance(&mut fields, &mut shared_policy, is_complete);
    shared_policy.connect_timeout = fields.take_duration("connect_timeout");
    shared_policy.default_connect_timeout =
        is_complete.then_some((Span::from_millis(5_000), "the connect timeout is 5s"));
    if let Some(outliers) = fields.take_message("outlier_detection") {
        read_outliers(outliers, &mut shared_policy);
    }
    read_health_checks(&mut fields, &mut shared_policy);
    read_common_balance(&mut fields, &mut shared_policy, is_complete);
    let is_http2 = is_http2(&fields);
    shared_policy.is_http2 = is_http2;
    let mut by_priority = [None, None];
    if let Some(mut breakers) = fields.take_message("circuit_breakers") {
        for mut limits in breakers.take_messages("thresholds") {
            let priority_thresholds = &mut by_priority[usize::from(is_high_priority(&mut limits))];
            if priority_thresholds.is_some() {
                limits.add_note(
                    "priority",
                    "this priority is repeated; Envoy uses only the first thresholds entry for each priority",
                );
                continue;
            }
            *priority_thresholds = Some(read_thresholds(&mut limits, is_http2, true));
            limits.report_unread(&["track_remaining"], &["max_connection_pools"]);
        }
        breakers.report_unread(&[], &["per_host_thresholds"]);
    }
    let empty = serde_json::Map::new();
    let thresholds = by_priority.map(|thresholds| match thresholds {
        Some(thresholds) => thresholds,
        None if is_complete => {
            let mut empty_fields = Fields::new(&empty, String::new(), fields.notes);
            read_thresholds(&mut empty_fields, is_http2, false)
        }
        None => Thresholds::default(),
    });
    fields.report_unread(
        UNRELATED_KEYS,
        &[
            "lb_subset_config",
            "round_robin_lb_config",
            "max_requests_per_connection",
            "preconnect_policy",
            "connection_pool_per_downstream_connection",
        ],
    );
    Cluster { shared_policy, thresholds, is_configured }
}

fn is_http2(cluster: &Fields<'_>) -> bool {
    let options = cluster.peek("typed_extension_protocol_options");
    let options = options.and_then(Value::as_object).into_iter().flatten();
    let mut explicit_configs =
        options.filter_map(|(_, options)| get_field(options, "explicit_http_config"));
    cluster.has_any_key(&["http2_protocol_options"])
        || explicit_configs.any(|config| {
            let mut keys = config.as_object().into_iter().flatten();
            keys.any(|(key, _)| is_same_key(key, "http2_protocol_options"))
        })
}

fn read_balance(cluster: &mut Fields<'_>, policy: &mut Policy, is_complete: bool) {
    let name = cluster.take_string("lb_policy");
    if let Some(mut extension) = cluster.take_message("load_balancing_policy") {
        let first_policy = extension.take_values("policies").first();
        let config = first_policy.and_then(|entry| get_field(entry, "typed_extension_config"));
        let name = config.and_then(|config| config["name"].as_str());
        let name = name.and_then(|name| name.rsplit('.').next());
        policy.set_balance(&extension, "policies", name.unwrap_or("this policy"));
    } else if name.is_some() || is_complete {
        let name = policy.value_or_noted_default(
            name,
            "ROUND_ROBIN".to_owned(),
            "lb_policy is ROUND_ROBIN",
        );
        policy.set_balance(cluster, "lb_policy", &name);
    }
    if let Some(mut config) = cluster.take_message("least_request_lb_config") {
        if config.take_uint("choice_count").is_some_and(|count| count != 2) {
            config.add_note(
                "choice_count",
                "not modelled; the simulated load balancer always compares two instances",
            );
        }
        config.report_unread(&[], &["active_request_bias", "slow_start_config"]);
    }
}

fn read_common_balance(cluster: &mut Fields<'_>, policy: &mut Policy, is_complete: bool) {
    const PANIC_KEY: &str = "healthy_panic_threshold";
    let mut config = cluster.take_message("common_lb_config");
    let panic_threshold = config.as_mut().and_then(|config| config.take_percent(PANIC_KEY));
    let [has_ejection, has_health_check] =
        ["eject", "health_check"].map(|key| policy.call.0[key].is_object());
    if (has_ejection || has_health_check) && (panic_threshold.is_some() || is_complete) {
        let threshold = policy.value_or_noted_default(
            panic_threshold,
            Ratio(0.5),
            "healthy_panic_threshold is 50",
        );
        policy.call.set("health_check.panic", has_health_check.then_some(threshold));
        if has_ejection {
            policy.set_panic_threshold(threshold);
        }
    }
    if let Some(config) = config {
        // Ejecting every host without panic mode is Envoy's form of a circuit breaker.
        let is_breaker = policy.call.0["breaker"].is_object();
        if !has_ejection
            && !has_health_check
            && panic_threshold.is_some_and(|share| share.0 > 0.0 || !is_breaker)
        {
            config.add_note(
                PANIC_KEY,
                "the panic threshold is not modelled without outlier detection or health checks",
            );
        }
        config.report_unread(
            &[
                "update_merge_window",
                "ignore_new_hosts_until_first_hc",
                "close_connections_on_host_set_change",
                "consistent_hashing_lb_config",
                "override_host_status",
            ],
            &["zone_aware_lb_config", "locality_weighted_lb_config"],
        );
    }
}

fn read_health_checks(cluster: &mut Fields<'_>, policy: &mut Policy) {
    let mut checks = cluster.take_messages("health_checks").into_iter();
    let Some(mut check) = checks.next() else {
        return;
    };
    if checks.next().is_some() {
        cluster.add_note("health_checks", "only the first health check is used");
    }
    let is_tcp =
        (check.peek("tcp_health_check")).is_some_and(|tcp| get_field(tcp, "receive").is_none());
    let call = &mut policy.call;
    call.set("health_check.check", Some(if is_tcp { "tcp" } else { "http" }));
    call.set("health_check.interval", check.take_duration("interval"));
    call.set("health_check.check_timeout", check.take_duration("timeout"));
    call.set("health_check.rise", check.take_uint("healthy_threshold"));
    call.set("health_check.fall", check.take_uint("unhealthy_threshold"));
    check.report_unread(
        &[
            "http_health_check",
            "tcp_health_check",
            "grpc_health_check",
            "custom_health_check",
            "reuse_connection",
            "event_log_path",
            "event_logger",
            "always_log_health_check_failures",
            "always_log_health_check_success",
            "tls_options",
            "transport_socket_match_criteria",
            "no_traffic_interval",
            "no_traffic_healthy_interval",
        ],
        &[
            "initial_jitter",
            "interval_jitter",
            "interval_jitter_percent",
            "unhealthy_interval",
            "unhealthy_edge_interval",
            "healthy_edge_interval",
        ],
    );
}

fn read_thresholds(limits: &mut Fields<'_>, is_http2: bool, is_configured: bool) -> Thresholds {
    const PENDING_KEY: &str = "max_pending_requests";
    let mut policy = Policy::default();
    policy.section_paths.push(limits.register_section());
    let connections = limits.take_uint("max_connections");
    let pending = limits.take_uint(PENDING_KEY);
    let requests = limits.take_uint("max_requests");
    if is_http2 && connections.is_some() && requests.is_none() {
        limits.add_note("max_connections", "does not limit concurrent requests over HTTP/2");
    }
    let default_note = "max_connections, max_requests and max_pending_requests are 1024 unless set";
    let pool = PoolLimits {
        connections: policy.value_or_noted_default(connections, 1024, default_note),
        requests: policy.value_or_noted_default(requests, 1024, default_note),
        pending_requests: policy.value_or_noted_default(pending, 1024, default_note),
        is_http2,
    };
    policy.set_pool(&pool, limits, pending.map_or("", |_| PENDING_KEY));
    let max_retries = limits.take_uint("max_retries");
    let budget = limits.take_message("retry_budget");
    let has_default_retry_limit = max_retries.is_none() && budget.is_none();
    if let Some(mut budget) = budget {
        let budget_ratio = budget.take_percent("budget_percent");
        policy.set_retry_budget(budget_ratio, budget.take_uint("min_retry_concurrency"));
        budget.report_unread(&[], &["budget_interval"]);
        if max_retries.is_some() {
            limits.add_note("max_retries", "has no effect, because retry_budget overrides it");
        }
    } else if let Some(max) = max_retries {
        policy.set_max_retries(max);
    }
    Thresholds { policy, is_configured, has_default_retry_limit }
}

/// Reads an `enforcing_*` percentage, and returns whether the detector ejects hosts.
fn is_enforced(outliers: &mut Fields<'_>, key: &str, default: u32) -> bool {
    let percent = outliers.take_uint(key).unwrap_or(default);
    if (1..100).contains(&percent) {
        outliers.add_note(key, "not modelled; every detected outlier is ejected");
    }
    percent > 0
}

fn read_outliers(mut outliers: Fields<'_>, policy: &mut Policy) {
    const GATEWAY_KEY: &str = "consecutive_gateway_failure";
    let error_threshold = outliers.take_uint("consecutive_5xx");
    let error_threshold = is_enforced(&mut outliers, "enforcing_consecutive_5xx", 100).then(|| {
        policy.value_or_noted_default(error_threshold, 5, "5 consecutive errors eject a host")
    });
    let gateway_threshold = outliers.take_uint(GATEWAY_KEY);
    let counts_gateway = is_enforced(&mut outliers, "enforcing_consecutive_gateway_failure", 0);
    if gateway_threshold.is_some() && !counts_gateway {
        outliers
            .add_note(GATEWAY_KEY, "has no effect without enforcing_consecutive_gateway_failure");
    }
    let gateway_threshold = counts_gateway.then(|| gateway_threshold.unwrap_or(5));
    let [error_threshold, gateway_threshold] =
        [error_threshold, gateway_threshold].map(|count| count.filter(|count| *count > 0));
    let max_share = outliers.take_percent("max_ejection_percent");
    let max_time = outliers.take_duration("max_ejection_time");
    let ejects_one = outliers.take_bool("always_eject_one_host");
    if policy.set_ejection_threshold(&outliers, error_threshold, (GATEWAY_KEY, gateway_threshold)) {
        policy.set_ejection_times(&mut outliers, max_time);
        let max_share =
            policy.value_or_noted_default(max_share, Ratio(0.1), "max_ejection_percent is 10");
        policy.call.set("eject.most", Some(max_share));
        policy.call.set("eject.always_one", ejects_one.or(Some(false)));
        if ejects_one.is_none() && max_share.0 < 0.5 {
            let default_note = "without always_eject_one_host, no host is ejected if one host exceeds max_ejection_percent";
            policy.default_notes.push(default_note);
        }
    } else if max_share.is_some_and(|share| share.0 >= 1.0) {
        read_failure_percentage(&mut outliers, policy);
    }
    match outliers.take_uint("enforcing_success_rate") {
        None => (policy.default_notes).push(
            "Envoy enables success rate outlier detection by default, but Netsplit does not simulate this detection type",
        ),
        Some(0) => {}
        Some(_) => outliers.add_note("enforcing_success_rate", NOT_MODELLED),
    }
    outliers.report_unread(
        &[
            "interval",
            "base_ejection_time",
            "success_rate_minimum_hosts",
            "success_rate_request_volume",
            "success_rate_stdev_factor",
            "failure_percentage_minimum_hosts",
            "failure_percentage_request_volume",
            "successful_active_health_check_uneject_host",
        ],
        &[
            "enforcing_failure_percentage",
            "failure_percentage_threshold",
            "enforcing_failure_percentage_local_origin",
            "split_external_local_origin_errors",
            "consecutive_local_origin_failure",
            "enforcing_consecutive_local_origin_failure",
            "enforcing_local_origin_success_rate",
            "max_ejection_time_jitter",
            "monitors",
        ],
    );
}

/// Reads failure percentage ejection as a circuit breaker, if it can eject every host of a cluster of any size.
fn read_failure_percentage(outliers: &mut Fields<'_>, policy: &mut Policy) {
    let min_hosts = outliers.take_uint("failure_percentage_minimum_hosts");
    if min_hosts.unwrap_or(5) > 1 || !is_enforced(outliers, "enforcing_failure_percentage", 0) {
        return;
    }
    let failure_ratio = outliers.take_percent("failure_percentage_threshold");
    let failure_ratio = policy.value_or_noted_default(
        failure_ratio,
        Ratio(0.85),
        "failure_percentage_threshold is 85",
    );
    let volume = outliers.take_uint("failure_percentage_request_volume");
    let volume =
        policy.value_or_noted_default(volume, 50, "failure_percentage_request_volume is 50");
    let window = outliers.take_duration("interval");
    let window = policy.value_or_noted_default(
        window,
        Span::from_millis(10_000),
        "the detection interval is 10s",
    );
    let ejection_time = outliers.take_duration("base_ejection_time");
    let ejection_time = policy.value_or_noted_default(
        ejection_time,
        Span::from_millis(30_000),
        "an ejection lasts 30s",
    );
    policy.call.set("breaker.rate.failures", Some(failure_ratio));
    policy.call.set("breaker.rate.minimum", Some(volume));
    policy.call.set("breaker.rate.window", Some(window));
    policy.call.set("breaker.open", Some(ejection_time));
}
