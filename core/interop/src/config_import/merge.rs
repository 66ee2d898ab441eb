//! Merges imported policies into the existing policies of a call.

use netsplit_base::params::{Field, Issues, Path};
use netsplit_formats::input::InputError;
use netsplit_scenario::scenario::Call;
use serde_json::{Value, json};

use super::proxy::MAX_POOL_SIZE;
use super::{Import, ImportFormat, names, remove_at_path, value_settings};
use crate::config_export::Format;
use crate::product_keys;

/// The scenario changes that merge imported policies into a call's existing policies.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Merge {
    /// The `(path, value)` assignments that perform the merge. Apply them with [`netsplit_scenario::editing::change`].
    pub settings: Vec<(String, String)>,
    /// Notes for the user: how the imported policies were adapted to the call, then which existing values were kept.
    pub notes: Vec<String>,
}

impl Import {
    /// Computes the changes that merge the imported policies into `existing`, the current policies of the call named `call`. `format`
    /// is the imported file's format.
    ///
    /// # Errors
    /// If several different policies could apply. The error lists their names as values for `route` or `method`.
    pub fn merge(
        &self,
        format: ImportFormat,
        call: &str,
        existing: &Call,
    ) -> Result<Merge, InputError> {
        let mut policies = names::policy_for_call(&self.policies, call)?.clone();
        let mut notes = Vec::new();
        if existing.retry.attempts > 1 && has_call_timeout(format, &policies) {
            policies["deadline"] = policies["timeout"].take();
            remove_at_path(&mut policies, "timeout");
            let product = format.name();
            notes.push(format!("The {product} timeout covers all retry attempts, so it is imported as the call's deadline."));
        }
        let is_proxy = matches!(format, ImportFormat::Nginx | ImportFormat::Haproxy);
        notes.extend(merge_pool(&mut policies, existing, is_proxy).map(str::to_owned));
        if let Some(Value::Object(retry)) = policies.get_mut("retry")
            && retry.contains_key("on")
            && !existing.retry.after_reset
        {
            retry.entry("after_reset").or_insert(Value::Bool(true));
        }
        if is_proxy {
            reset_product_keys(&mut policies, existing);
        }
        let mut settings = value_settings(call, policies);
        let prefix = format!("calls.{call}.");
        settings.retain(|(path, _)| path.starts_with(&prefix));
        let changed_paths: Vec<_> =
            settings.iter().map(|(path, _)| &path[prefix.len()..]).collect();
        let existing_json = existing.write();
        let mut kept_paths = unchanged_paths("", &existing_json, &changed_paths);
        kept_paths.retain(|path| is_configured(existing, &existing_json, path));
        if !kept_paths.is_empty() {
            notes.push(format!(
                "These settings were not imported, so they keep their current values in the scenario: {}.",
                kept_paths.join(", ")
            ));
        }
        Ok(Merge { settings, notes })
    }
}

/// Preserves the call's existing connection pool or gRPC channel, and applies only the imported connect timeout and concurrency limit to it.
fn merge_pool(policies: &mut Value, existing: &Call, is_proxy: bool) -> Option<&'static str> {
    // A pool of the maximum size comes from an earlier import.
    let has_pool = (existing.connections.as_ref()).is_some_and(|pool| pool.size < MAX_POOL_SIZE);
    if !has_pool && existing.reconnect.is_none() {
        return None;
    }
    let timeout = policies["connections"].get("connect_timeout").cloned();
    if timeout.is_some() {
        remove_at_path(policies, "connections");
    }
    let replaces_bulkhead = is_proxy && existing.bulkhead.is_some();
    let note = has_pool.then(|| size_pool(policies, replaces_bulkhead));
    match timeout {
        Some(timeout) if existing.reconnect.is_some() => policies["reconnect"]["timeout"] = timeout,
        Some(timeout) => policies["connections"]["connect_timeout"] = timeout,
        None => {}
    }
    note.flatten()
}

/// Applies imported concurrency limits to the call's connection pool. Returns a note that describes the change, if any.
fn size_pool(policies: &mut Value, replaces_bulkhead: bool) -> Option<&'static str> {
    let bulkhead = policies.get("bulkhead")?.clone();
    if let Some(limits) = bulkhead["instance_permits"].as_array() {
        policies["connections"] = json!({ "per_instance": true });
        if limits.iter().any(|limit| *limit == 0) {
            return Some(
                "The call now has a connection pool for each server. The pool size (connections.size) also limits every server.",
            );
        }
        let highest_limit = limits.iter().filter_map(Value::as_u64).max()?;
        policies["connections"]["size"] = highest_limit.min(MAX_POOL_SIZE.into()).into();
        return Some(
            "The call now has a connection pool for each server, and the highest server limit sets the pool size (connections.size).",
        );
    }
    if !replaces_bulkhead {
        remove_at_path(policies, "bulkhead");
    }
    policies["connections"] = json!({ "size": bulkhead.get("permits")? });
    Some(if replaces_bulkhead {
        "The call has a connection pool, so the imported concurrency limit also sets the pool size (connections.size)."
    } else {
        "The call has a connection pool, so the imported concurrency limit sets the pool size (connections.size), and the imported queue limit is ignored."
    })
}

/// When a proxy's configuration replaces a policy, resets the policy's product-specific keys that the configuration does not set.
fn reset_product_keys(policies: &mut Value, existing: &Call) {
    let existing_json = existing.write();
    let default_json = Call::default().write();
    let imported = Call::read(policies, &Path::root(), &mut Issues::default()).unwrap_or_default();
    for (policy, key, default) in product_keys::defaults(&imported) {
        // A connection pool belongs to the application, and an import only sizes it.
        let is_replaced = policy != "connections" && existing_json[policy] != default_json[policy];
        if is_replaced && let Some(Value::Object(policy)) = policies.get_mut(policy) {
            policy.entry(key).or_insert(default);
        }
    }
}

/// Whether the imported `timeout` covers the whole call and the imported file does not configure retries.
fn has_call_timeout(format: ImportFormat, policies: &Value) -> bool {
    let retry = &policies["retry"];
    matches!(format, ImportFormat::Exported(Format::Envoy | Format::Istio | Format::Grpc))
        && policies.get("timeout").is_some()
        && retry.get("attempts").is_none()
        && retry.get("backoff").is_none()
}

/// The paths of the values in `group` that are not affected by `changed_paths`.
fn unchanged_paths(prefix: &str, group: &Value, changed_paths: &[&str]) -> Vec<String> {
    let mut kept_paths = Vec::new();
    for (key, value) in group.as_object().into_iter().flatten() {
        let path = format!("{prefix}{key}");
        let child_prefix = format!("{path}.");
        if changed_paths.iter().any(|changed_path| changed_path.starts_with(&child_prefix)) {
            kept_paths.extend(unchanged_paths(&child_prefix, value, changed_paths));
        } else if !changed_paths.contains(&path.as_str()) {
            kept_paths.push(path);
        }
    }
    kept_paths
}

/// Whether the value at `path` differs from its default. `call_json` is `call` serialised as JSON.
fn is_configured(call: &Call, call_json: &Value, path: &str) -> bool {
    if path == "retry.attempts" {
        return call.retry.attempts > 1;
    }
    let mut without_value = call_json.clone();
    remove_at_path(&mut without_value, path);
    let reparsed = Call::read(&without_value, &Path::root(), &mut Issues::default());
    reparsed.is_none_or(|reparsed| reparsed.write() != *call_json)
}
