//! Merges imported policies into the existing policies of a call.

use netsplit_base::params::{Field, Issues, Path};
use netsplit_model::scenario::Call;
use serde_json::{Value, json};

use super::proxy::UNLIMITED;
use super::{Import, ImportFormat, names, remove, value_settings};
use crate::config_export::Format;
use crate::input::Refusal;

/// The changes that merge an import into a call.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Merge {
    /// Paths and values for [`netsplit_model::scenario::change`].
    pub settings: Vec<(String, String)>,
    /// How the import was adapted to the call, then the values that the call keeps.
    pub notes: Vec<String>,
}

impl Import {
    /// Merges this import of a `format` file into the call named `call`, whose policies are `existing`.
    ///
    /// # Errors
    /// If several different policies could apply. The refusal offers their names as values for `route` or `method`.
    pub fn merge(
        &self,
        format: ImportFormat,
        call: &str,
        existing: &Call,
    ) -> Result<Merge, Refusal> {
        let mut policies = names::for_call(&self.policies, call)?.clone();
        let mut notes = Vec::new();
        if existing.retry.attempts > 1 && has_call_timeout(format, &policies) {
            policies["deadline"] = policies["timeout"].take();
            remove(&mut policies, "timeout");
            let product = format.name();
            notes.push(format!("The {product} timeout covers all retry attempts, so it is imported as the call's deadline."));
        }
        if existing.connections.is_some() || existing.reconnect.is_some() {
            notes.extend(pool_instance_limits(&mut policies));
        }
        if matches!(format, ImportFormat::Nginx | ImportFormat::Haproxy) {
            reset_extensions(&mut policies, existing);
        }
        // The pool's size already limits concurrency.
        if existing.connections.is_some() {
            if let Some(permits) = policies["bulkhead"].get("permits") {
                policies["connections"] = json!({ "size": permits });
                let note = "The call has a connection pool, so the imported concurrency limit sets the pool size (connections.size), and the imported queue limit is ignored.";
                notes.push(note.to_owned());
            }
            remove(&mut policies, "bulkhead");
        }
        let mut settings = value_settings(call, policies);
        let prefix = format!("calls.{call}.");
        settings.retain(|(path, _)| path.starts_with(&prefix));
        let set: Vec<_> = settings
            .iter()
            .map(|(path, _)| &path[prefix.len()..])
            .collect();
        let before = existing.write();
        let mut kept = unchanged("", &before, &set);
        kept.retain(|path| is_configured(existing, &before, path));
        if !kept.is_empty() {
            notes.push(format!(
                "These settings were not imported, so they keep their current values in the scenario: {}.",
                kept.join(", ")
            ));
        }
        Ok(Merge { settings, notes })
    }
}

/// Replaces per-instance limits, which a call with a connection pool cannot have, by their sum. Returns a note if there were any.
fn pool_instance_limits(policies: &mut Value) -> Option<String> {
    let bulkhead = policies.get_mut("bulkhead")?.as_object_mut()?;
    let limits = bulkhead.remove("instance_permits")?;
    bulkhead.remove("sticky");
    let limits = limits
        .as_array()?
        .iter()
        .map(|own| own.as_u64().filter(|own| *own > 0));
    let total = limits
        .sum::<Option<u64>>()
        .into_iter()
        .chain(bulkhead.get("permits")?.as_u64())
        .min()?;
    bulkhead.insert("permits".to_owned(), total.into());
    if total >= u64::from(UNLIMITED) {
        remove(policies, "bulkhead");
    }
    Some("The call keeps its own connections, so the per-server connection limits are added up into one limit.".to_owned())
}

/// Resets the extension keys that an earlier import may have left in a policy that this import sets. `existing` does not show them.
fn reset_extensions(policies: &mut Value, existing: &Call) {
    let (retries, has_bulkhead) = (existing.retry.attempts > 1, existing.bulkhead.is_some());
    for (exists, policy, key, default) in [
        (retries, "retry", "redispatch", Value::Null),
        (retries, "retry", "backoff_on", Value::Null),
        (has_bulkhead, "bulkhead", "instance_permits", json!([])),
        (has_bulkhead, "bulkhead", "sticky", json!(false)),
    ] {
        if exists && let Some(Value::Object(policy)) = policies.get_mut(policy) {
            policy.entry(key).or_insert(default);
        }
    }
}

/// Whether the imported `timeout` covers the whole call, and the file leaves the retries to the scenario.
fn has_call_timeout(format: ImportFormat, policies: &Value) -> bool {
    let retry = &policies["retry"];
    matches!(
        format,
        ImportFormat::Exported(Format::Envoy | Format::Istio | Format::Grpc)
    ) && policies.get("timeout").is_some()
        && retry.get("attempts").is_none()
        && retry.get("backoff").is_none()
}

/// The paths of the values in a group that no path in `set` changes.
fn unchanged(prefix: &str, group: &Value, set: &[&str]) -> Vec<String> {
    let mut kept = Vec::new();
    for (key, value) in group.as_object().into_iter().flatten() {
        let path = format!("{prefix}{key}");
        let inside = format!("{path}.");
        if set.iter().any(|set| set.starts_with(&inside)) {
            kept.extend(unchanged(&inside, value, set));
        } else if !set.contains(&path.as_str()) {
            kept.push(path);
        }
    }
    kept
}

/// Whether the value at a path differs from its default. `written` is the call as JSON.
fn is_configured(call: &Call, written: &Value, path: &str) -> bool {
    if path == "retry.attempts" {
        return call.retry.attempts > 1;
    }
    let mut without = written.clone();
    remove(&mut without, path);
    let read = Call::read(&without, &Path::root(), &mut Issues::default());
    read.is_none_or(|read| read.write() != *written)
}
