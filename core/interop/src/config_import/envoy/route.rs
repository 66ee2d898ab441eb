//! Envoy's route configurations, virtual hosts, routes and retry policies.

use netsplit_base::params::shorten;
use netsplit_base::time::Span;
use serde_json::Value;

use super::rate_limit::{RateLimit, read_override};
use crate::config_import::fields::{Fields, parse_number};
use crate::config_import::message::{NOT_MODELLED, get_field};
use crate::config_import::proxy::{Policy, Retries, split_at_commas};

/// Keys that identify a standalone route action or retry policy.
pub(super) const FRAGMENT_KEYS: &[&str] =
    &["timeout", "retry_policy", "hedge_policy", "weighted_clusters", "retry_on", "num_retries"];

/// Keys of route configurations, virtual hosts and routes that do not affect call policies.
#[rustfmt::skip]
const UNRELATED_KEYS: &[&str] = &[
    "name", "domains", "metadata", "cors", "decorator", "tracing", "stat_prefix", "require_tls", "virtual_clusters", "request_headers_to_add",
    "request_headers_to_remove", "response_headers_to_add", "response_headers_to_remove", "include_request_attempt_count",
    "include_attempt_count_in_response", "include_is_timeout_retry_header", "per_request_buffer_limit_bytes", "request_body_buffer_limit",
    "per_filter_config", "validate_clusters", "internal_only_headers", "most_specific_header_mutations_wins", "max_direct_response_body_size_bytes",
    "ignore_port_in_host_matching", "ignore_path_parameters_in_path_matching", "cluster_specifier_plugins", "redirect", "direct_response",
    "non_forwarding_action", "filter_action",
];

/// A route to one cluster.
pub(super) struct Route {
    /// The cluster's name; empty if the route does not name a cluster.
    pub(super) cluster: String,
    pub(super) name: Option<String>,
    /// The path or prefix that the route matches.
    pub(super) path: String,
    pub(super) virtual_host: String,
    /// Name of the route configuration.
    pub(super) config_name: String,
    pub(super) is_high_priority: bool,
    pub(super) is_retried: bool,
    pub(super) policy: Policy,
    pub(super) rate_limit: Option<RateLimit>,
}

/// The settings that a route inherits from its enclosing messages.
#[derive(Clone, Default)]
pub(super) struct InheritedSettings {
    pub(super) rate_limit: Option<RateLimit>,
    config_name: String,
    virtual_host: String,
    name: Option<String>,
    path: String,
    retries: Option<Retries>,
    is_hedged: bool,
    /// Paths of the enclosing messages.
    pub(super) section_paths: Vec<String>,
    /// Path of the retry policy in effect.
    retry_section: Option<String>,
}

impl InheritedSettings {
    /// Returns the settings that apply inside a nested message, which may override the rate limit.
    fn for_nested_message(&self, fields: &mut Fields<'_>) -> Self {
        let mut settings = self.clone();
        settings.section_paths.push(fields.register_section());
        settings.rate_limit = read_override(fields).or(settings.rate_limit);
        settings
    }

    /// Reads the retry and hedge policies. Each replaces the inherited policy as a whole.
    fn override_retries(&mut self, fields: &mut Fields<'_>) {
        if let Some(mut policy) = fields.take_message("retry_policy") {
            self.retry_section = Some(policy.register_section());
            self.retries = Some(read_retry_policy(&mut policy));
            policy.report_unread(&[], &[]);
        }
        if let Some(mut hedge) = fields.take_message("hedge_policy") {
            self.is_hedged = hedge.take_bool("hedge_on_per_try_timeout") == Some(true);
            // Envoy does not implement these two hedging fields.
            hedge.report_unread(&["initial_requests", "additional_request_chance"], &[]);
        }
    }
}

/// Reads a `RouteConfiguration`.
pub(super) fn read_configuration(
    mut fields: Fields<'_>,
    parent: &InheritedSettings,
    routes: &mut Vec<Route>,
) {
    let mut inherited = parent.for_nested_message(&mut fields);
    inherited.config_name = shorten(&fields.take_string("name").unwrap_or_default());
    for host in fields.take_messages("virtual_hosts") {
        read_virtual_host(host, &inherited, routes);
    }
    fields.report_unread(UNRELATED_KEYS, &["vhds", "request_mirror_policies"]);
}

/// Reads a `VirtualHost`.
pub(super) fn read_virtual_host(
    mut fields: Fields<'_>,
    parent: &InheritedSettings,
    routes: &mut Vec<Route>,
) {
    let mut inherited = parent.for_nested_message(&mut fields);
    inherited.virtual_host = shorten(&fields.take_string("name").unwrap_or_default());
    inherited.override_retries(&mut fields);
    for route in fields.take_messages("routes") {
        read_route(route, &inherited, routes);
    }
    let not_modelled: &[&str] =
        &["matcher", "rate_limits", "request_mirror_policies", "retry_policy_typed_config"];
    fields.report_unread(UNRELATED_KEYS, not_modelled);
}

/// Reads a `Route`. Redirects and direct responses make no calls.
pub(super) fn read_route(
    mut fields: Fields<'_>,
    parent: &InheritedSettings,
    routes: &mut Vec<Route>,
) {
    let mut inherited = parent.for_nested_message(&mut fields);
    let name = fields.take_string("name").filter(|name| !name.is_empty());
    inherited.name = name.as_deref().map(shorten);
    let matcher = fields.take("match");
    inherited.path = shorten(matcher.and_then(matched_path).unwrap_or_default());
    if let Some(mut action) = fields.take_message("route") {
        read_action(&mut action, inherited, routes);
        finish_action(action);
    } else if matcher.is_none() && inherited.rate_limit.is_some() {
        read_action(&mut fields, inherited, routes);
    }
    fields.report_unread(UNRELATED_KEYS, &[]);
}

fn matched_path(matcher: &Value) -> Option<&str> {
    let keys = ["prefix", "path", "path_separated_prefix", "safe_regex", "regex"];
    let path = keys.iter().find_map(|key| get_field(matcher, key))?;
    path.get("regex").unwrap_or(path).as_str()
}

/// Reads a standalone route action or retry policy, and returns the name of its cluster.
pub(super) fn read_fragment(fields: &mut Fields<'_>, routes: &mut Vec<Route>) -> Option<String> {
    let inherited = InheritedSettings {
        retries: (fields.has_any_key(&["retry_on", "num_retries"]))
            .then(|| read_retry_policy(fields)),
        ..InheritedSettings::default()
    };
    read_action(fields, inherited, routes);
    let route = routes.last_mut()?;
    if route.cluster.is_empty() {
        route.cluster = fields.take_string("name").unwrap_or_default();
    }
    Some(route.cluster.clone())
}

fn read_action(action: &mut Fields<'_>, mut inherited: InheritedSettings, routes: &mut Vec<Route>) {
    inherited.override_retries(action);
    let mut targets = Vec::new();
    targets.extend(action.take_string("cluster").map(|name| (name, None)));
    if let Some(mut weighted_clusters) = action.take_message("weighted_clusters") {
        for mut cluster in weighted_clusters.take_messages("clusters") {
            let name = cluster.take_string("name").unwrap_or_default();
            targets.push((name, read_override(&mut cluster)));
        }
        if targets.len() > 1 {
            let problem = "the traffic split is not modelled; each cluster is imported as a separate call policy";
            action.add_note("weighted_clusters", problem);
        }
    }
    let mut defaults = Policy::default();
    let mut timeout = action.take_duration("timeout");
    // An action without a cluster is a fragment. It gets no default timeout, because its route may set one elsewhere.
    if !targets.is_empty() || action.has_any_key(&["cluster_header", "cluster_specifier_plugin"]) {
        let default_note = "the route timeout is 15s";
        timeout =
            Some(defaults.value_or_noted_default(timeout, Span::from_millis(15_000), default_note));
    }
    if targets.is_empty() {
        targets.push((String::new(), None));
    }
    let retries = inherited.retries.as_ref();
    let mut policy = Policy::for_route(timeout, retries, inherited.is_hedged);
    policy.merge(&defaults);
    policy.section_paths.append(&mut inherited.section_paths);
    policy.section_paths.extend(inherited.retry_section.take());
    if inherited.is_hedged && !policy.call.0["hedge"].is_object() {
        let problem = "has no effect without a per_try_timeout and at least one retry";
        action.add_note("hedge_policy", problem);
    }
    let is_high_priority = is_high_priority(action);
    routes.extend(targets.into_iter().map(|(cluster, limit)| Route {
        cluster,
        name: inherited.name.clone(),
        path: inherited.path.clone(),
        virtual_host: inherited.virtual_host.clone(),
        config_name: inherited.config_name.clone(),
        is_high_priority,
        is_retried: retries.is_some_and(|retries| retries.count > 0),
        policy: policy.clone(),
        rate_limit: limit.or_else(|| inherited.rate_limit.clone()),
    }));
}

/// Reports the remaining fields of a `RouteAction`.
pub(super) fn finish_action(action: Fields<'_>) {
    action.report_unread(
        &[
            "cluster_header",
            "cluster_specifier_plugin",
            "inline_cluster_specifier_plugin",
            "cluster_not_found_response_code",
            "metadata_match",
            "prefix_rewrite",
            "regex_rewrite",
            "path_rewrite",
            "path_rewrite_policy",
            "host_rewrite",
            "host_rewrite_literal",
            "auto_host_rewrite",
            "host_rewrite_header",
            "host_rewrite_path_regex",
            "append_x_forwarded_host",
            "early_data_policy",
            "include_vh_rate_limits",
            "cors",
            "upgrade_configs",
            "internal_redirect_policy",
            "internal_redirect_action",
            "max_internal_redirects",
            "domains",
        ],
        &[
            "idle_timeout",
            "flush_timeout",
            "max_stream_duration",
            "max_grpc_timeout",
            "grpc_timeout_offset",
            "rate_limits",
            "hash_policy",
            "request_mirror_policies",
            "retry_policy_typed_config",
        ],
    );
}

/// Reads the `priority` of a route or of circuit breaker thresholds.
pub(super) fn is_high_priority(fields: &mut Fields<'_>) -> bool {
    let is_high = fields.take_parsed("priority", "DEFAULT or HIGH", |value| {
        match value.as_str().map(str::to_ascii_uppercase).as_deref() {
            Some("HIGH") => Some(true),
            Some("DEFAULT") => Some(false),
            _ => value.as_u64().map(|number| number > 0),
        }
    });
    is_high == Some(true)
}

/// Reads a `RetryPolicy`.
fn read_retry_policy(fields: &mut Fields<'_>) -> Retries {
    let mut policy = Policy::default();
    let retry_count =
        policy.value_or_noted_default(fields.take_uint("num_retries"), 1, "num_retries is 1");
    read_conditions(fields, &mut policy, retry_count);
    let mut base = None;
    let mut cap = None;
    if let Some(mut backoff) = fields.take_message("retry_back_off") {
        base = backoff.take_duration("base_interval");
        cap = backoff.take_duration("max_interval");
        backoff.report_unread(&[], &[]);
    }
    policy.set_backoff(base, cap);
    let retry_after = fields.take("rate_limited_retry_back_off").is_some();
    policy.call.set("retry.retry_after", Some(retry_after));
    let headers = fields.take_values("retriable_request_headers");
    if !headers.iter().all(matches_safe_method) {
        fields.add_note("retriable_request_headers", NOT_MODELLED);
    } else if !headers.is_empty() {
        policy.call.set("retry.idempotent_only", Some(true));
    }
    let mut predicates = fields.take_values("retry_host_predicate").iter();
    let avoids_tried_hosts =
        predicates.any(|predicate| predicate.to_string().contains("previous_hosts"));
    let default_note = "without previous_hosts, a retry may pick the host that just failed";
    let retry_host =
        policy.value_or_noted_default(avoids_tried_hosts.then_some("other"), "any", default_note);
    policy.call.set("retry.host", Some(retry_host));
    let reselect = fields.take_uint("host_selection_retry_max_attempts").unwrap_or(1);
    policy.call.set("retry.reselect", avoids_tried_hosts.then_some(reselect.clamp(1, 1000)));
    for key in
        ["per_try_idle_timeout", "retry_priority", "retry_options_predicates", "retriable_headers"]
    {
        if fields.take(key).is_some() {
            fields.add_note(key, NOT_MODELLED);
        }
    }
    Retries { policy, count: retry_count, per_try_timeout: fields.take_duration("per_try_timeout") }
}

fn read_conditions(fields: &mut Fields<'_>, policy: &mut Policy, retry_count: u32) {
    const STATUS_CODES_KEY: &str = "retriable_status_codes";
    let retry_on = fields.take_string("retry_on").unwrap_or_default();
    let conditions = split_at_commas(&retry_on);
    if conditions.is_empty() && retry_count > 0 {
        fields.add_note("retry_on", "no retry condition is set, so Envoy does not retry");
    }
    let mut statuses = Vec::new();
    for code in fields.take_values(STATUS_CODES_KEY) {
        match parse_number(code) {
            Some(status) => statuses.push(status as u64),
            None => fields.report_invalid(STATUS_CODES_KEY, code, "an HTTP status"),
        }
    }
    if !statuses.is_empty() && !conditions.contains(&"retriable-status-codes") {
        fields.add_note(
            STATUS_CODES_KEY,
            "has no effect unless retry_on includes retriable-status-codes",
        );
        statuses.clear();
    }
    policy.set_retry_on(fields, "retry_on", &conditions, &statuses);
}

/// Whether a `HeaderMatcher` selects a safe HTTP method.
fn matches_safe_method(header: &Value) -> bool {
    let exact_match = get_field(header, "string_match").and_then(|matcher| matcher.get("exact"));
    let method = exact_match.or_else(|| get_field(header, "exact_match"));
    header["name"] == ":method"
        && get_field(header, "invert_match").is_none_or(|inverted| *inverted == false)
        && matches!(method.and_then(Value::as_str), Some("GET" | "HEAD" | "OPTIONS"))
}
