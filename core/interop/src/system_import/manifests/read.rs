//! Recognises manifests, and collects their documents.

use std::io::Read;

use netsplit_base::params::{counted, join_names};
use serde_json::{Value, json};

use super::{DeclaredSystem, compose, kubernetes};
use crate::system_import::FileError;
use crate::system_import::traces::read_error;
use netsplit_formats::input::yaml;

/// The number of leading bytes that are inspected to distinguish traces from manifests.
const PEEK_BYTES: u64 = 65_536;

/// Maximum size of a manifest. `kubectl get -o json` prints about 20 KB for each workload.
const MAX_BYTES: u64 = 20_000_000;

/// Maximum number of resources or Compose services in a file.
const MAX_RESOURCES: usize = 20_000;

/// Maximum number of workloads.
const MAX_WORKLOADS: usize = 1000;

const UNRELATED_FILE_MESSAGE: &str = "expected traces (OTLP, Jaeger or Zipkin v2 JSON), Kubernetes resources with `apiVersion` and `kind`, or a Compose file with `services`; found none of these";

/// The documents of all files.
#[derive(Default, Debug)]
pub(crate) struct Manifests {
    resources: Vec<Value>,
    /// The Compose documents; a later one overrides an earlier one.
    compose_layers: Vec<ComposeLayer>,
    /// True if a Compose file includes other files.
    has_include: bool,
}

/// A Compose document.
#[derive(Debug)]
struct ComposeLayer {
    /// The document's file name, without the extension.
    file_stem: String,
    services: Vec<Value>,
    /// Marks the settings tagged `!override` or `!reset`. They are inherited neither from earlier files nor through `extends`.
    override_mask: Value,
}

/// Reads the start of a file.
pub(crate) fn read_prefix(input: impl Read) -> Result<Vec<u8>, String> {
    let mut prefix = Vec::new();
    let result = input.take(PEEK_BYTES).read_to_end(&mut prefix);
    result.map_err(|error| read_error(&error))?;
    Ok(prefix)
}

/// Whether a file that begins with `prefix` must be a manifest rather than traces. Traces are always JSON.
pub(crate) fn is_manifest(prefix: &[u8]) -> bool {
    let text = String::from_utf8_lossy(prefix);
    let text = text.trim_start();
    let has_any_key = |keys: &[&str]| keys.iter().any(|key| text.contains(&format!("\"{key}\"")));
    if text.starts_with(['{', '[']) {
        return has_any_key(&["apiVersion", "services"])
            && !has_any_key(&["traceId", "traceID", "trace_id"]);
    }
    !text.is_empty()
}

impl Manifests {
    pub(crate) fn is_empty(&self) -> bool {
        self.resources.is_empty()
            && self.compose_layers.iter().all(|layer| layer.services.is_empty())
    }

    /// Adds a file, and describes its contents.
    pub(crate) fn add_file(&mut self, name: &str, input: impl Read) -> Result<String, FileError> {
        let mut bytes = Vec::new();
        let result = input.take(MAX_BYTES + 1).read_to_end(&mut bytes);
        result.map_err(|error| read_error(&error))?;
        if bytes.len() as u64 > MAX_BYTES {
            return Err("expected traces as JSON, or a manifest of at most 20 MB, found a larger file; split it".to_owned().into());
        }
        let text = String::from_utf8_lossy(&bytes);
        let path = name.trim_end_matches(".gz");
        let stem = path.rsplit_once('.').map_or(path, |(stem, _)| stem);
        let documents = parse_lenient_yaml(&text).map_err(|problem| {
            if is_helm_values(stem) {
                FileError::Unrelated(UNRELATED_FILE_MESSAGE)
            } else if text.contains("{{") && text.contains(".Values") {
                format!("{problem}; render a Helm chart with `helm template` first").into()
            } else {
                problem.into()
            }
        })?;
        let mut resources = Vec::new();
        let mut layers = Vec::new();
        let has_include = documents.iter().any(|(document, _)| document.get("include").is_some());
        for (document, mask) in documents {
            let mut services = Vec::new();
            let mask = mask["services"].clone();
            classify_documents(vec![document], &mut resources, &mut services);
            if !is_helm_values(stem) && (!services.is_empty() || !mask.is_null()) {
                let stem = stem.to_owned();
                layers.push(ComposeLayer { file_stem: stem, services, override_mask: mask });
            }
        }
        let service_count: usize = layers
            .iter()
            .flat_map(|layer| &layer.services)
            .filter_map(Value::as_object)
            .map(serde_json::Map::len)
            .sum();
        let contents_summary = match (resources.len(), service_count) {
            (0, 0) if layers.is_empty() => {
                return Err(FileError::Unrelated(UNRELATED_FILE_MESSAGE));
            }
            (found, _) | (_, found) if found > MAX_RESOURCES => {
                let problem = format!(
                    "expected at most {MAX_RESOURCES} resources or services in a file, found {found}; import one namespace"
                );
                return Err(problem.into());
            }
            (0, _) => format!("Compose, {}", counted(service_count, "service")),
            (count, _) => format!("Kubernetes, {}", counted(count, "resource")),
        };
        self.has_include |= has_include;
        self.resources.append(&mut resources);
        self.insert_compose_layers(stem, layers);
        Ok(contents_summary)
    }

    /// Inserts a base file before its overrides: `compose.override.yaml` sorts before `compose.yaml` in a folder or glob.
    fn insert_compose_layers(&mut self, stem: &str, layers: Vec<ComposeLayer>) {
        let overrides_this_file = |layer: &ComposeLayer| {
            layer.file_stem.strip_prefix(stem).is_some_and(|rest| rest.starts_with(['.', '-']))
        };
        let index = self
            .compose_layers
            .iter()
            .position(overrides_this_file)
            .unwrap_or(self.compose_layers.len());
        self.compose_layers.splice(index..index, layers);
    }

    /// The services of all Compose files, and the mask of their replaced settings.
    fn merged_compose_services(&self) -> (Value, Value) {
        let mut services = Value::Null;
        let mut override_mask = Value::Null;
        for layer in &self.compose_layers {
            if layer.override_mask.is_boolean() {
                services = Value::Null;
            }
            compose::remove_masked(&mut services, &layer.override_mask);
            compose::merge(&mut override_mask, layer.override_mask.clone());
            for file in &layer.services {
                compose::merge(&mut services, file.clone());
            }
        }
        (services, override_mask)
    }

    /// A note on the order of the Compose files, unless they are what Compose reads by default: a base file and its override.
    fn merge_order_note(&self) -> Option<String> {
        let mut stems: Vec<_> =
            self.compose_layers.iter().map(|layer| layer.file_stem.as_str()).collect();
        stems.dedup();
        let has_variant = stems.iter().skip(1).any(|stem| !stem.ends_with(".override"));
        has_variant.then(|| format!(
            "These Compose files were merged, each overriding the earlier ones: {}. To leave one out, name the files instead of their folder.",
            join_names(stems)
        ))
    }

    pub(crate) fn build_system(&self) -> Result<DeclaredSystem, String> {
        let mut system = DeclaredSystem::default();
        kubernetes::add_resources(&self.resources, &mut system);
        let (services, override_mask) = self.merged_compose_services();
        system.notes.general.extend(self.merge_order_note());
        if self.has_include {
            let note = "The files under Compose's `include` are not read; import them too, or import the output of `docker compose config`.";
            system.notes.general.push(note.to_owned());
        }
        let workload_count =
            system.workloads.len() + services.as_object().map_or(0, serde_json::Map::len);
        if workload_count > MAX_WORKLOADS {
            return Err(format!(
                "expected at most {MAX_WORKLOADS} workloads, found {workload_count}; import one namespace"
            ));
        }
        compose::add_services(&services, &override_mask, &mut system);
        system.resolve_addresses();
        system.find_ensembles();
        Ok(system)
    }
}

/// Whether the file is a Helm values file. It may have `services` or `image` keys, so only its name distinguishes it from a Compose file.
fn is_helm_values(stem: &str) -> bool {
    let file = stem.rsplit(['/', '\\']).next().unwrap_or_default();
    file.split(['.', '-', '_']).any(|word| word == "values") && !file.contains("compose")
}

/// Parses YAML leniently. Docker and kubectl accept a closing bracket at the same indentation as its key, which the YAML specification forbids.
fn parse_lenient_yaml(text: &str) -> Result<Vec<(Value, Value)>, String> {
    yaml::read_with_tags(text).or_else(|problem| {
        let lines = text.lines().flat_map(|line| {
            let closes_bracket = line.trim_start().starts_with([']', '}']);
            [if closes_bracket { "  " } else { "" }, line, "\n"]
        });
        yaml::read_with_tags(&lines.collect::<String>()).map_err(|_| problem)
    })
}

fn classify_documents(
    documents: Vec<Value>,
    resources: &mut Vec<Value>,
    services: &mut Vec<Value>,
) {
    for mut document in documents {
        let kind = document["kind"].as_str().unwrap_or_default().to_owned();
        if let Value::Array(items) = document {
            classify_documents(items, resources, services);
        } else if let Some(item_kind) = kind.strip_suffix("List")
            && let Some(Value::Array(items)) = document.get_mut("items")
        {
            // The API server leaves out the kind and version of a typed list's items.
            let mut items = std::mem::take(items);
            for item in items.iter_mut().filter_map(Value::as_object_mut) {
                item.entry("kind").or_insert_with(|| json!(item_kind));
                (item.entry("apiVersion")).or_insert_with(|| document["apiVersion"].clone());
            }
            classify_documents(items, resources, services);
        } else if kind == "Secret" {
            resources.push(json!({ "kind": kind, "apiVersion": "v1" }));
        } else if !kind.is_empty() && document["apiVersion"].is_string() {
            resources.push(document);
        } else if document["metadata"]["name"].is_string()
            && (!kind.is_empty() || document["apiVersion"].is_string())
        {
            // Only its name is kept, to report the mistake.
            resources.push(json!({ "metadata": { "name": document["metadata"]["name"] } }));
        } else {
            services.extend(compose::extract_services(&document));
        }
    }
}
