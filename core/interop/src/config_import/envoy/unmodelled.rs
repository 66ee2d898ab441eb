//! Names the fields of the Envoy messages that hold no call policy, except for those that cannot affect a run.

use serde_json::Value;

use crate::config_import::fields::{Fields, is_same_key};
use crate::config_import::message::{NOT_MODELLED, is_listed, is_off};

/// The keys of the bootstrap, listeners, filters, protocol options and endpoints that name, address, secure or observe something, or edit headers.
#[rustfmt::skip]
const INERT_KEYS: &[&str] = &[
    "@type", "type_url", "name", "version_info", "last_updated", "nonce", "metadata", "node", "admin", "address", "additional_addresses", "hostname",
    "cluster_name", "locality", "stat_prefix", "stats_config", "stats_sinks", "stats_flush_interval", "access_log", "access_log_options", "tracing",
    "traffic_direction", "filter_chain_match", "listener_filters", "transport_socket", "secrets", "codec_type", "dynamic_resources", "server_name",
    "server_header_transformation", "use_remote_address", "xff_num_trusted_hops", "skip_xff_append", "internal_address_config", "via",
    "generate_request_id", "preserve_external_request_id", "always_set_request_id_in_response", "request_id_extension", "normalize_path",
    "merge_slashes", "path_with_escaped_slashes_action", "strip_any_host_port", "strip_matching_host_port", "headers_with_underscores_action",
    "forward_client_cert_details", "set_current_client_cert_details", "upgrade_configs", "accept_http_10", "header_key_format", "auto_sni",
    "auto_san_validation", "suppress_envoy_headers", "start_child_span", "dynamic_stats", "upstream_log", "health_check_config", "apiVersion", "kind",
    "status", "workloadSelector", "targetRefs", "applyTo", "match", "operation",
];

/// The keys that only group other fields.
#[rustfmt::skip]
const GROUP_KEYS: &[&str] = &[
    "typed_config", "config", "common_http_protocol_options", "http_protocol_options", "http2_protocol_options", "http3_protocol_options",
    "upstream_http_protocol_options", "explicit_http_config", "use_downstream_protocol_config", "auto_config",
    "envoy.extensions.upstreams.http.v3.HttpProtocolOptions", "endpoints", "lb_endpoints", "endpoint", "policy", "policies", "typed_extension_config",
];

/// Whether a field cannot affect a run, or has the value that the simulation uses.
fn is_inert(key: &str, value: &Value) -> bool {
    let matches_simulation = is_same_key(key, "choice_count") && *value == 2
        || is_same_key(key, "load_balancing_weight") && *value == 1;
    is_listed(key, INERT_KEYS) || is_off(value) || matches_simulation
}

/// Reports the unread fields of a message at any depth, except for the keys that the caller reads later.
pub(super) fn report(fields: &Fields<'_>, read_later: &[&str]) {
    for (key, value) in &fields.unread {
        if is_listed(key, read_later) || is_inert(key, value) {
            continue;
        }
        if is_listed(key, GROUP_KEYS) {
            report_value(fields, fields.path_of(key), value);
        } else {
            fields.add_note(key, NOT_MODELLED);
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
        report(&message, &[]);
    }
}
