//! Reports timeouts, limits and balancing settings in Envoy messages that are otherwise unrelated to call policies.

use serde_json::Value;

use crate::config_import::fields::{Fields, is_same_key};
use crate::config_import::message::{NOT_MODELLED, is_listed, is_off};

/// The unmodelled keys of the bootstrap, listeners, filters, protocol options, endpoints and load balancer extensions.
#[rustfmt::skip]
const UNMODELLED_KEYS: &[&str] = &[
    "overload_manager", "listener_filters_timeout", "transport_socket_connect_timeout", "connection_balance_config", "tcp_backlog_size",
    "scoped_routes", "request_timeout", "request_headers_timeout", "stream_idle_timeout", "stream_flush_timeout", "drain_timeout",
    "delayed_close_timeout", "idle_timeout", "max_stream_duration", "max_connection_duration", "max_downstream_connection_duration",
    "max_requests_per_connection", "max_concurrent_streams", "connection_keepalive", "max_connect_attempts", "backoff_options",
    "respect_expected_rq_timeout", "hash_policy", "load_balancing_weight", "priority", "overprovisioning_factor", "drop_overloads", "choice_count",
    "selection_method", "active_request_bias", "slow_start_config", "locality_lb_config",
];

/// Whether a field has one of [`UNMODELLED_KEYS`], with a value that differs from the simulation's behaviour.
fn is_unmodelled(key: &str, value: &Value) -> bool {
    let matches_simulation = is_same_key(key, "choice_count") && *value == 2
        || is_same_key(key, "load_balancing_weight") && *value == 1;
    is_listed(key, UNMODELLED_KEYS) && !is_off(value) && !matches_simulation
}

/// Reports the unmodelled fields at the top level of a message.
pub(super) fn report_top_level(fields: &Fields<'_>) {
    for (key, value) in &fields.unread {
        if is_unmodelled(key, value) {
            fields.add_note(key, NOT_MODELLED);
        }
    }
}

/// Reports the unmodelled fields of a message at any depth.
pub(super) fn report_recursively(fields: &Fields<'_>) {
    report_top_level(fields);
    for (key, value) in &fields.unread {
        if !is_listed(key, UNMODELLED_KEYS) && !is_listed(key, &["metadata", "access_log"]) {
            report_value(fields, fields.path_of(key), value);
        }
    }
}

/// Reports the unmodelled fields of the nested messages at `keys`, at any depth.
pub(super) fn report_nested(fields: &Fields<'_>, keys: &[&str]) {
    for (key, value) in fields.unread.iter().filter(|(key, _)| is_listed(key, keys)) {
        report_value(fields, fields.path_of(key), value);
    }
}

fn report_value(parent: &Fields<'_>, path: String, value: &Value) {
    if let Value::Array(items) = value {
        for (index, item) in items.iter().enumerate() {
            report_value(parent, format!("{path}[{index}]"), item);
        }
    } else if let Some(message) = Fields::of_object(value, path, parent.notes) {
        report_recursively(&message);
    }
}
