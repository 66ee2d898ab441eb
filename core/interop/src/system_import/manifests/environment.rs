//! Resolves the environment variables of a Kubernetes container, and the `$(NAME)` references to them.

use std::collections::BTreeMap;

use serde_json::Value;

use super::kubernetes::find_resource;
use super::system::{Workload, list_items, scalar_entries, scalar_text};

/// The length beyond which a value's references stay unexpanded, so that values that double cannot exhaust the memory.
const MAX_EXPANDED_BYTES: usize = 4096;

/// The variables whose values the manifests state.
pub(super) struct Environment(pub(super) BTreeMap<String, String>);

impl Environment {
    pub(super) fn of(container: &Value, manifests: &[&Value], workload: &Workload) -> Self {
        let config_map_data = |reference: &Value| {
            let name = reference.get("name")?;
            Some(&find_resource(manifests, "ConfigMap", name, &workload.id)?["data"])
        };
        let mut environment = Self(BTreeMap::new());
        for source in list_items(&container["envFrom"]) {
            let prefix = source["prefix"].as_str().unwrap_or_default();
            let entries = config_map_data(&source["configMapRef"]).map(scalar_entries);
            let entries = entries.into_iter().flatten();
            environment.0.extend(entries.map(|(key, value)| (format!("{prefix}{key}"), value)));
        }
        for variable in list_items(&container["env"]) {
            let Some(name) = scalar_text(&variable["name"]) else {
                continue;
            };
            let source = &variable["valueFrom"];
            let from_map = || {
                let reference = &source["configMapKeyRef"];
                scalar_text(&config_map_data(reference)?[reference["key"].as_str()?])
            };
            let from_field = || pod_field(source["fieldRef"]["fieldPath"].as_str()?, workload);
            let literal = scalar_text(&variable["value"]).map(|text| environment.expand(&text));
            match literal.or_else(from_map).or_else(from_field) {
                Some(value) => environment.0.insert(name, value),
                None => environment.0.remove(&name),
            };
        }
        environment
    }

    /// Replaces each `$(NAME)` whose variable is defined so far. As in Kubernetes, `$$` is one `$`, and an unknown reference stays as it is.
    pub(super) fn expand(&self, mut text: &str) -> String {
        let mut expanded = String::new();
        while let Some((before, after)) = text.split_once('$') {
            expanded += before;
            let reference = after.strip_prefix('(').and_then(|rest| {
                let (name, tail) = rest.split_at(rest.find([')', '$'])?);
                self.value_of(name).zip(tail.strip_prefix(')'))
            });
            if let Some((value, rest)) =
                reference.filter(|(value, _)| expanded.len() + value.len() <= MAX_EXPANDED_BYTES)
            {
                expanded += &value;
                text = rest;
            } else {
                expanded.push('$');
                text = after.strip_prefix('$').unwrap_or(after);
            }
        }
        expanded + text
    }

    /// The kubelet also defines `NAME_SERVICE_HOST` for each Service. The Service's name stands in for that IP address.
    fn value_of(&self, name: &str) -> Option<String> {
        let service = || name.strip_suffix("_SERVICE_HOST").filter(|it| *it != "KUBERNETES");
        let host = || Some(service()?.to_ascii_lowercase().replace('_', "-"));
        self.0.get(name).cloned().or_else(host)
    }
}

/// A field of the downward API that is the same for all pods of a workload.
fn pod_field(path: &str, workload: &Workload) -> Option<String> {
    if path == "metadata.namespace" {
        return Some(workload.id.namespace.as_deref().unwrap_or("default").to_owned());
    }
    let key = path.strip_prefix("metadata.labels['")?.strip_suffix("']")?;
    workload.labels.get(key).cloned()
}
