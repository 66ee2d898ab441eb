//! The keys of a call that model a behaviour of only some products, such as HAProxy's `redispatch`.
//!
//! An export reports each such key that the call sets and the product lacks. Importing a proxy's configuration resets them.

use netsplit_base::params::Field;
use netsplit_scenario::scenario::Call;
use serde_json::Value;

/// Each key, after its policy.
const PRODUCT_KEYS: [(&str, &str); 13] = [
    ("bulkhead", "counts"),
    ("bulkhead", "instance_permits"),
    ("bulkhead", "sticky"),
    ("connections", "connect_timeout"),
    ("connections", "hold"),
    ("eject", "retried_only"),
    ("health_check", "shutdown_sessions"),
    ("limit", "per_user"),
    ("retry", "after_reset"),
    ("retry", "backoff_on"),
    ("retry", "redispatch"),
    ("retry", "reselect"),
    ("retry", "wait_for_deadline"),
];

/// The policy, the name and the default of each product-specific key of the policies that a call has.
pub(crate) fn defaults(call: &Call) -> impl Iterator<Item = (&'static str, &'static str, Value)> {
    let keys = PRODUCT_KEYS.into_iter();
    keys.filter_map(|(policy, key)| Some((policy, key, call.find(&[policy, key])?.default)))
}

/// The paths of the product-specific keys that differ from their defaults, such as `retry.redispatch`.
pub(crate) fn configured_paths(call: &Call) -> Vec<String> {
    let json = call.write();
    let configured = defaults(call).filter(|(policy, key, default)| json[policy][key] != *default);
    configured.map(|(policy, key, _)| format!("{policy}.{key}")).collect()
}
