//! nginx's `limit_req` and `limit_conn`, with their zones.

use std::collections::BTreeMap;

use netsplit_base::params::{Rate, shorten};
use netsplit_base::time::Span;
use serde_json::{Value, json};

use super::variables::Maps;
use crate::config_import::directive::{LocatedDirective, matches_any_pattern};

/// Variables that have the same value for every request to a server.
const CONSTANT_KEYS: &[&str] =
    &["$server_name", "$server_port", "$server_addr", "$host", "$hostname", "$http_host"];

/// Variables that identify a client.
#[rustfmt::skip]
const CLIENT_KEYS: &[&str] = &[
    "binary_remote_addr", "remote_addr", "remote_user", "realip_remote_addr", "proxy_protocol_addr", "http_x_forwarded_for", "http_x_real_ip",
    "http_cf_connecting_ip", "http_authorization", "http_x_api_key", "cookie_*", "ssl_client_*",
];

/// A shared memory zone.
pub(super) struct Zone {
    key: String,
    /// If `map` or `geo` defines the key, its value for a request that matches no pattern. nginx does not limit requests whose key is empty.
    default_value: Option<String>,
    is_per_user: bool,
    /// Requests per second; none for `limit_conn_zone`.
    rate: Option<f64>,
}

pub(super) type Zones = BTreeMap<String, Zone>;

/// A `limit_req` directive converted to a call's `limit` policy.
#[derive(Clone)]
pub(super) struct RequestLimit {
    pub(super) rate: f64,
    pub(super) is_per_user: bool,
    pub(super) policy: Value,
}

fn parameter_value<'a>(statement: LocatedDirective<'a>, key: &str) -> Option<&'a str> {
    let mut arguments = statement.directive.args.iter();
    arguments.find_map(|argument| argument.strip_prefix(key)?.strip_prefix('='))
}

/// Reads a `limit_req_zone` or a `limit_conn_zone`.
pub(super) fn read_zone(statement: LocatedDirective<'_>, maps: &Maps, zones: &mut Zones) {
    let zone = parameter_value(statement, "zone").unwrap_or_default();
    let (name, _) = zone.split_once(':').unwrap_or((zone, ""));
    let rate_text = parameter_value(statement, "rate").unwrap_or_default();
    let (count, seconds) = match rate_text.strip_suffix("r/m") {
        Some(count) => (count, 60.0),
        None => (rate_text.strip_suffix("r/s").unwrap_or(rate_text), 1.0),
    };
    let count = count.parse::<u32>().ok().filter(|count| *count > 0);
    if count.is_none() && statement.directive.name == "limit_req_zone" {
        statement.report_invalid("a rate such as 10r/s", rate_text);
    }
    let key = statement.directive.arg(0);
    let value = maps.default_value(key);
    let zone = Zone {
        is_per_user: identifies_client(&value)
            || value.is_empty() && identifies_client(&maps.possible_variables(key)),
        key: shorten(key),
        default_value: (value != key).then(|| shorten(&value)),
        rate: count.map(|count| f64::from(count) / seconds),
    };
    zones.insert(name.to_owned(), zone);
}

fn identifies_client(key: &str) -> bool {
    let variables = key.split('$').skip(1).map(|rest| rest.trim_start_matches('{'));
    let mut names = variables
        .filter_map(|rest| rest.split(|c: char| !c.is_ascii_alphanumeric() && c != '_').next());
    names.any(|name| matches_any_pattern(name, CLIENT_KEYS))
}

/// Adds notes that explain how the zone's key is imported. Returns false if ordinary requests are exempt from the limit.
fn report_key(statement: LocatedDirective<'_>, zone: &Zone) -> bool {
    let key = &zone.key;
    match zone.default_value.as_deref() {
        Some("") if !zone.is_per_user => {
            statement.add_note(&format!("not imported; {key} is empty unless a request matches a pattern of its map or geo block, and nginx does not limit an empty key"));
            return false;
        }
        Some(_) => statement.add_note(&format!("the simulation limits every request, although a map or geo block may exempt some from {key} or group them differently")),
        None => {}
    }
    let value = zone.default_value.as_ref().unwrap_or(key);
    if zone.is_per_user {
        statement.add_note(&format!("nginx limits each value of {key} separately, so the limit is imported per user; the workload's `users` sets the number of clients"));
    } else if value.contains('$') && !matches_any_pattern(value, CONSTANT_KEYS) {
        statement.add_note(&format!(
            "nginx limits each value of {key} separately; the simulation counts all requests together"
        ));
    }
    true
}

/// Reads a `limit_req`. The first `delay` excess requests pass at once, and the rest of the `burst` waits.
pub(super) fn read_request_limit(
    statement: LocatedDirective<'_>,
    zones: &Zones,
) -> Option<RequestLimit> {
    let zone_name = parameter_value(statement, "zone").unwrap_or_default();
    let Some((zone, rate)) = zones.get(zone_name).and_then(|zone| Some((zone, zone.rate?))) else {
        statement
            .report_invalid("a zone with a rate, from a limit_req_zone in this file", zone_name);
        return None;
    };
    report_key(statement, zone).then_some(())?;
    let mut burst = 0;
    let mut delay = 0;
    for argument in &statement.directive.args {
        match argument.split_once('=').unwrap_or((argument, "")) {
            ("zone", _) => {}
            ("burst", value) => burst = statement.read_count(value)?,
            ("delay", value) => delay = statement.read_count(value)?,
            ("nodelay", _) => delay = u32::MAX,
            _ => statement.report_invalid("zone, burst, delay or nodelay", argument),
        }
    }
    let delay = delay.min(burst);
    let wait = Span::from_secs((f64::from(burst - delay) / rate).min(3600.0));
    let mut policy = json!({
        "by": "token-bucket",
        "rate": Rate(rate).to_string(),
        "burst": delay.saturating_add(1),
        "wait": wait.to_string(),
    });
    let is_per_user = zone.is_per_user;
    if is_per_user {
        policy["per_user"] = json!(true);
    }
    Some(RequestLimit { rate, is_per_user, policy })
}

/// Reads a `limit_conn`.
pub(super) fn read_connection_limit(statement: LocatedDirective<'_>, zones: &Zones) -> Option<u32> {
    let zone_name = statement.directive.arg(0);
    let Some(zone) = zones.get(zone_name) else {
        statement.report_invalid("a zone from a limit_conn_zone in this file", zone_name);
        return None;
    };
    if zone.is_per_user {
        statement.add_note("not modelled; nginx limits the connections of each client separately, and a bulkhead would limit all clients together");
        return None;
    }
    report_key(statement, zone).then_some(())?;
    statement.read_count(statement.directive.arg(1))
}
