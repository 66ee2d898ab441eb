//! The default settings of third-party products: call policies in `products.json`, and node settings in `node-defaults.json`. Each entry states the
//! product's version and lists what is not modelled.

use netsplit_base::params::{Field, Issue, Issues, Path, declare};
use netsplit_formats::input::yaml;
use netsplit_scenario::editing::{apply, change, typed_slos};
use netsplit_scenario::scenario::built_in::inherit_lab;
use netsplit_scenario::scenario::{Call, Document, canonical_path, read_json};
use serde_json::{Map, Value};

declare! {
    /// A product's default for one call policy.
    pub struct Policy {
        /// The product.
        product: String;
        /// Its version.
        version: String;
        /// The policy's path within a call, such as `retry`, `retry.budget` or `timeout`.
        part: String;
        /// The policy as scenario JSON.
        value: Value;
        /// The product's name for the policy, or the condition under which it applies.
        about: String;
        /// Differences from the product.
        not_modelled: Vec<String>;
    }
}

declare! {
    /// A product's default for a setting of a node.
    pub struct NodeDefault {
        /// The product.
        product: String;
        /// Its version.
        version: String;
        /// The node kind that has the setting.
        kind: String;
        /// The setting's path within the node. `*` stands for any name, as in `topics.*.group`.
        part: String;
        /// The value. A group lists only the fields that the product has a default for.
        value: Value;
        /// The product's name for the setting, and the source of the default.
        about: String;
        /// Differences from the product.
        not_modelled: Vec<String>;
    }
}

/// The default call policies, such as retries, of all known third-party products.
pub fn policies() -> Vec<Policy> {
    parse_json_list(POLICIES).unwrap_or_default()
}

/// The default node settings of all known third-party products.
pub fn node_defaults() -> Vec<NodeDefault> {
    parse_json_list(NODE_DEFAULTS).unwrap_or_default()
}

/// Applies `(path, value)` settings like [`change`], except that a third-party product's defaults are merged into the existing object
/// instead of replacing it.
///
/// A value counts as product defaults if it equals an entry of [`node_defaults`], or has the same keys as an entry with at least three
/// keys. Merging preserves fields for which products have no default, such as `replicas`.
///
/// A value may be written in YAML.
///
/// # Errors
/// Those of [`change`], syntax errors in a value, and an SLO with an ambiguous bound.
pub fn apply_settings(
    document: &mut Document,
    settings: &[(String, String)],
) -> Result<(), Issues> {
    let mut expanded = Vec::new();
    for (name, text) in settings {
        let setting = (name.clone(), from_yaml(document, name, text)?);
        expanded.extend(field_settings(document, &setting).unwrap_or_else(|| vec![setting]));
    }
    let original = document.clone();
    change(document, &expanded)?;
    for (name, text) in &expanded {
        typed_slos::check_setting(document, name, text)?;
    }
    inherit_lab(&original, document);
    Ok(())
}

/// Converts a value in YAML to the text that [`change`] takes. Plain values, and the values of text parameters, are returned unchanged.
fn from_yaml(document: &Document, name: &str, text: &str) -> Result<String, Issue> {
    let applied = |text: &str| {
        let mut changed = document.clone();
        apply(&mut changed, name, text).ok().map(|()| changed)
    };
    let is_bracketed = text.trim_start().starts_with(['{', '[']);
    let converted = match yaml::read(text).as_deref() {
        Ok([value @ (Value::Object(_) | Value::Array(_))]) if is_bracketed => {
            let json = value.to_string();
            let is_text = applied(&json)
                .is_some_and(|changed| changed.get(name).is_some_and(Value::is_string));
            return Ok(if is_text { text.to_owned() } else { json });
        }
        Ok([value @ (Value::Object(_) | Value::Array(_))]) => Ok(value.to_string()),
        Ok([Value::String(value)]) if text.starts_with(['"', '\'']) => Ok(value.clone()),
        Ok([Value::Null]) if ["null", "~"].contains(&text) => Ok("none".to_owned()),
        Err(problem) if is_bracketed => Err(Issue::new(name, problem.clone())),
        _ => return Ok(text.to_owned()),
    };
    if applied(text).is_some() { Ok(text.to_owned()) } else { converted }
}

/// Splits a setting that assigns a product's defaults to an object into one setting per field. Returns `None` for any other setting.
fn field_settings(
    document: &Document,
    (path, text): &(String, String),
) -> Option<Vec<(String, String)>> {
    let value = read_json(text.as_bytes()).ok()?;
    let mut fields: Vec<_> = value.as_object()?.iter().collect();
    let path = canonical_path(document.value(), path);
    let (node, part) = path.strip_prefix("nodes.")?.split_once('.')?;
    let node = &document.value()["nodes"][node];
    // Require at least three matching keys, because one or two could match by coincidence.
    let has_same_keys = |default_value: &Value| {
        let keys = default_value.as_object().zip(value.as_object());
        keys.is_some_and(|(default_fields, given_fields)| {
            given_fields.len() > 2 && default_fields.keys().eq(given_fields.keys())
        })
    };
    let matches_default = |default: &NodeDefault| {
        (default.value == value || has_same_keys(&default.value))
            && default.paths(node).iter().any(|path| path == part)
    };
    // Set `mode` first, because it determines which other fields exist.
    fields.sort_by_key(|(key, _)| *key != "mode");
    let to_setting = |(key, value): (&String, &Value)| {
        let text = match value {
            Value::Null => "none".to_owned(),
            Value::String(text) => text.clone(),
            _ => value.to_string(),
        };
        (format!("{path}.{key}"), text)
    };
    node_defaults()
        .iter()
        .any(matches_default)
        .then(|| fields.into_iter().map(to_setting).collect())
}

const POLICIES: &[u8] = include_bytes!("../products.json");
const NODE_DEFAULTS: &[u8] = include_bytes!("../node-defaults.json");

fn parse_json_list<T: Field>(json: &[u8]) -> Result<Vec<T>, Issues> {
    let value = read_json(json)?;
    let mut issues = Issues::default();
    let parsed_items = Vec::read(&value, &Path::root(), &mut issues);
    issues.or(parsed_items.unwrap_or_default())
}

impl NodeDefault {
    /// The paths within `node` (a node's JSON) that this default applies to; empty if the default is for another kind of node.
    pub fn paths(&self, node: &Value) -> Vec<String> {
        if node["kind"] != self.kind.as_str() {
            return Vec::new();
        }
        let Some((map, rest)) = self.part.split_once(".*.") else {
            return vec![self.part.clone()];
        };
        let names = node[map].as_object().into_iter().flat_map(Map::keys);
        names.map(|name| format!("{map}.{name}.{rest}")).collect()
    }
}

impl Policy {
    /// The policy formatted as a value for `--set`, with omitted fields filled in from their defaults.
    pub fn text(&self) -> String {
        let groups = self.part.rsplit('.');
        let call = groups.fold(self.value.clone(), |value, name| {
            Value::Object(Map::from_iter([(name.to_owned(), value)]))
        });
        let full_call = Call::read(&call, &Path::root(), &mut Issues::default())
            .map_or(Value::Null, |call| call.write());
        let mut names = self.part.split('.');
        let full_policy = names.try_fold(&full_call, |parent, name| parent.get(name));
        let full_policy = full_policy.unwrap_or(&self.value);
        full_policy.as_str().map_or_else(|| full_policy.to_string(), str::to_owned)
    }
}

#[cfg(test)]
mod tests {
    use netsplit_labs::presets;
    use netsplit_scenario::editing::apply;
    use netsplit_scenario::runner;
    use netsplit_scenario::scenario::parameters;
    use serde_json::json;

    use super::*;

    /// The web app recognises a product default by comparing its fields with the displayed value, so both must be formatted identically.
    #[test]
    fn each_node_default_runs_and_is_shown_as_written() {
        let scenario = json!({
            "v": 1, "duration": "3s",
            "nodes": {
                "users": { "kind": "client" },
                "service": { "kind": "service", "registers": { "at": "broker" } },
                "store": { "kind": "store" },
                "database": { "kind": "database", "values": { "a": 1 }, "transactions": { "t": [{ "write": { "a": "a+1" } }] } },
                "broker": { "kind": "broker", "topics": { "orders": { "to": ["service"], "group": {} } } }
            },
            "workload": { "users": { "loop": "open", "to": "service", "rate": "5/s" } }
        });
        for default in parse_json_list::<NodeDefault>(NODE_DEFAULTS).unwrap() {
            let mut document = Document::from_value(scenario.clone()).unwrap();
            let node = format!("nodes.{}", default.kind);
            let path = format!("{node}.{}", default.paths(&scenario["nodes"][&default.kind])[0]);
            let text = default.value.as_str().map(str::to_owned);
            let text = text.unwrap_or_else(|| default.value.to_string());
            let mut merged_document = document.clone();
            apply_settings(&mut merged_document, &[(path.clone(), text.clone())]).unwrap();
            apply(&mut document, &path, &text).unwrap_or_else(|issue| panic!("{path}: {issue}"));
            assert_eq!(merged_document.scenario(), document.scenario(), "{path}");
            runner::run(&document, 1).unwrap_or_else(|issues| panic!("{path}: {issues}"));
            let parameter_states = parameters(&document, &document, &node);
            let parameter = parameter_states.into_iter().find(|state| state.name == path).unwrap();
            let Some(fields) = default.value.as_object() else {
                assert_eq!(parameter.text, text, "{path}");
                continue;
            };
            let shown_value: Value = serde_json::from_str(&parameter.text).unwrap();
            for (key, value) in fields {
                assert_eq!(&shown_value[key], value, "{path}.{key}");
            }
        }
    }

    #[test]
    fn every_default_policy_is_valid_and_runs() {
        let defaults = parse_json_list::<Policy>(POLICIES).unwrap();
        assert!(defaults.len() > 20);
        for policy in defaults {
            let mut document = presets::first().document();
            document.set("duration", "3s".into()).unwrap();
            document.set("faults", Value::Null).unwrap();
            let path = format!("calls.lb->app.{}", policy.part);
            let name = format!("{} {}", policy.product, policy.part);
            apply(&mut document, &path, &policy.text())
                .unwrap_or_else(|issue| panic!("{name}: {issue}"));
            runner::run(&document, 1).unwrap_or_else(|issues| panic!("{name}: {issues}"));
            let parameter_states = parameters(&document, &document, "calls.lb->app");
            let parameter = parameter_states.into_iter().find(|state| state.name == path);
            assert_eq!(
                parameter.map(|state| state.text),
                Some(policy.text()),
                "{name}: it is known again"
            );
        }
    }
}
