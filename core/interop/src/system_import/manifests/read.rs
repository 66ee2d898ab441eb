//! Recognises manifests, and collects their documents.

use std::io::Read;

use netsplit_base::params::counted;
use serde_json::{Value, json};

use super::{System, compose, kubernetes};
use crate::input::yaml;
use crate::system_import::traces::damaged;

/// The number of bytes that decide between traces and manifests.
const PEEK: u64 = 65_536;

/// The number of bytes that are read of a manifest: one more than the YAML reader accepts.
const MAX_BYTES: u64 = 2_000_001;

/// Maximum number of workloads.
const MAX_WORKLOADS: usize = 1000;

/// The documents of all files.
#[derive(Default, Debug)]
pub(crate) struct Manifests {
    resources: Vec<Value>,
    /// The services of all Compose files; a later file overrides an earlier one.
    compose: Value,
    /// The mask of the settings tagged `!override` or `!reset`, which a service does not inherit through `extends`.
    replaced: Value,
    /// True if a Compose file includes other files.
    has_include: bool,
}

/// Reads the start of a file.
pub(crate) fn peek(input: impl Read) -> Result<Vec<u8>, String> {
    let mut start = Vec::new();
    let read = input.take(PEEK).read_to_end(&mut start);
    read.map_err(|error| damaged(&error))?;
    Ok(start)
}

/// Whether a file with this start can only be a manifest. Traces are always JSON.
pub(crate) fn is_manifest(start: &[u8]) -> bool {
    let text = String::from_utf8_lossy(start);
    let text = text.trim_start_matches('\u{feff}').trim_start();
    let has = |keys: &[&str]| keys.iter().any(|key| text.contains(&format!("\"{key}\"")));
    if text.starts_with(['{', '[']) {
        return has(&["apiVersion", "services"]) && !has(&["traceId", "traceID", "trace_id"]);
    }
    !text.is_empty()
}

impl Manifests {
    pub(crate) fn is_empty(&self) -> bool {
        self.resources.is_empty() && self.compose.is_null()
    }

    /// Adds a file, and describes its contents.
    pub(crate) fn add(&mut self, input: impl Read) -> Result<String, String> {
        let mut bytes = Vec::new();
        let read = input.take(MAX_BYTES).read_to_end(&mut bytes);
        read.map_err(|error| damaged(&error))?;
        if bytes.len() as u64 == MAX_BYTES {
            return Err("expected traces as JSON, or a manifest of at most 2 MB, found a larger file; split it".to_owned());
        }
        let text = String::from_utf8_lossy(&bytes);
        let documents = parse(&text).map_err(|problem| {
            if text.contains("{{") && text.contains(".Values") {
                return format!("{problem}; render a Helm chart with `helm template` first");
            }
            problem
        })?;
        let (mut resources, mut layers) = (Vec::new(), Vec::new());
        let has_include = documents.iter().any(|one| one.0.get("include").is_some());
        let has_tags = documents.iter().any(|one| !one.1["services"].is_null());
        for (document, mask) in documents {
            let mut services = Vec::new();
            unpack(vec![document], &mut resources, &mut services);
            layers.push((services, mask["services"].clone()));
        }
        let count: usize = layers
            .iter()
            .flat_map(|layer| &layer.0)
            .filter_map(Value::as_object)
            .map(serde_json::Map::len)
            .sum();
        let contents = match (resources.len(), count) {
            (0, 0) if !has_tags => return Err("expected traces (OTLP, Jaeger or Zipkin v2 JSON), Kubernetes resources with `apiVersion` and `kind`, or a Compose file with `services`; found none of these".to_owned()),
            (0, _) => format!("Compose, {}", counted(count, "service")),
            (count, _) => format!("Kubernetes, {}", counted(count, "resource")),
        };
        self.has_include |= has_include;
        self.resources.append(&mut resources);
        for (services, mask) in layers {
            if mask.is_boolean() {
                self.compose = Value::Null;
            }
            compose::clear(&mut self.compose, &mask);
            compose::merge(&mut self.replaced, mask);
            for file in services {
                compose::merge(&mut self.compose, file);
            }
        }
        Ok(contents)
    }

    pub(crate) fn system(&self) -> Result<System, String> {
        let mut system = System::default();
        kubernetes::read(&self.resources, &mut system);
        compose::read(&self.compose, &self.replaced, &mut system);
        if self.has_include {
            let note = "The files under Compose's `include` are not read; import them too, or import the output of `docker compose config`.";
            system.notes.others.push(note.to_owned());
        }
        let found = system.workloads.len();
        if found > MAX_WORKLOADS {
            return Err(format!(
                "expected at most {MAX_WORKLOADS} workloads, found {found}; import one namespace"
            ));
        }
        system.resolve_addresses();
        Ok(system)
    }
}

/// Docker and kubectl accept a closing bracket in the column of its key, which the YAML specification does not.
fn parse(text: &str) -> Result<Vec<(Value, Value)>, String> {
    yaml::read_with_tags(text).or_else(|problem| {
        let lines = text.lines().flat_map(|line| {
            let closes = line.trim_start().starts_with([']', '}']);
            [if closes { "  " } else { "" }, line, "\n"]
        });
        yaml::read_with_tags(&lines.collect::<String>()).map_err(|_| problem)
    })
}

fn unpack(documents: Vec<Value>, resources: &mut Vec<Value>, services: &mut Vec<Value>) {
    for mut document in documents {
        let kind = document["kind"].as_str().unwrap_or_default().to_owned();
        if let Value::Array(items) = document {
            unpack(items, resources, services);
        } else if let Some(item_kind) = kind.strip_suffix("List")
            && let Some(Value::Array(items)) = document.get_mut("items")
        {
            // The API server leaves out the kind and version of a typed list's items.
            let mut items = std::mem::take(items);
            for item in items.iter_mut().filter_map(Value::as_object_mut) {
                item.entry("kind").or_insert_with(|| json!(item_kind));
                (item.entry("apiVersion")).or_insert_with(|| document["apiVersion"].clone());
            }
            unpack(items, resources, services);
        } else if kind == "Secret" {
            resources.push(json!({ "kind": kind, "apiVersion": "v1" }));
        } else if !kind.is_empty() && document["apiVersion"].is_string() {
            resources.push(document);
        } else {
            services.extend(compose::services(&document));
        }
    }
}
