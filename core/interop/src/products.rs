//! The defaults of products as values that a user can set on any node or call.

use netsplit_base::params::{Field, Issue, Issues, Path};
use netsplit_formats::input::yaml;
use netsplit_scenario::editing::{apply, change, typed_slos};
use netsplit_scenario::scenario::built_in::inherit_lab;
use netsplit_scenario::scenario::products::{Owner, Product, ProductDefault};
use netsplit_scenario::scenario::typed::input_text;
use netsplit_scenario::scenario::{Call, Document, canonical_path, read_json};
use serde_json::{Map, Value};

/// A default of a product at a path of a scenario.
#[derive(Clone, Debug)]
pub struct Preset<'a> {
    /// The product.
    pub product: &'a Product,
    /// The default.
    pub default: &'a ProductDefault,
    /// The path within the node or the call.
    pub path: String,
    /// The value, as `--set` takes it.
    pub text: String,
}

/// The call policies of products: those of their own calls, or else those of their clients.
pub fn call_presets(products: &[Product]) -> Vec<Preset<'_>> {
    let mut presets = Vec::new();
    for product in products {
        let makes_calls = product.defaults.iter().any(|default| default.at == Owner::Outgoing);
        let owner = if makes_calls { Owner::Outgoing } else { Owner::Driver };
        for default in product.defaults.iter().filter(|default| default.at == owner) {
            presets.push(Preset {
                product,
                default,
                path: default.part.clone(),
                text: policy_text(default),
            });
        }
    }
    presets
}

/// The settings of products that fit a node's JSON. A product has at most one for each path.
pub fn node_presets<'a>(products: &'a [Product], node: &Value) -> Vec<Preset<'a>> {
    let kind = node["kind"].as_str().unwrap_or_default();
    let mut presets: Vec<Preset<'_>> = Vec::new();
    for product in products {
        let fits = |default: &&ProductDefault| {
            default.at == Owner::Node
                && default.fits(kind)
                && (product.can_be(kind) || !default.kinds.is_empty())
        };
        for default in product.defaults.iter().filter(fits) {
            for path in paths_in(node, &default.part) {
                if !presets.iter().any(|it| it.product.id == product.id && it.path == path) {
                    presets.push(Preset { product, default, path, text: value_text(default) });
                }
            }
        }
    }
    presets
}

/// The value of a default, as `--set` takes it.
pub fn value_text(default: &ProductDefault) -> String {
    default.value.as_ref().map_or_else(|| "none".to_owned(), input_text)
}

/// Applies `(path, value)` settings like [`change`], except that a third-party product's defaults are merged into the existing object
/// instead of replacing it.
///
/// A value counts as product defaults if it equals one of [`node_presets`], or has the same keys as an entry with at least three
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
    let matches_default = |preset: &Preset<'_>| {
        preset.path == part
            && preset.default.value.as_ref().is_some_and(|it| *it == value || has_same_keys(it))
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
    node_presets(&Product::documented(), node)
        .iter()
        .any(matches_default)
        .then(|| fields.into_iter().map(to_setting).collect())
}

/// The paths in a node's JSON for which a default's `part` stands.
fn paths_in(node: &Value, part: &str) -> Vec<String> {
    let Some((map, rest)) = part.split_once(".*.") else {
        return vec![part.to_owned()];
    };
    let names = node[map].as_object().into_iter().flat_map(Map::keys);
    names.map(|name| format!("{map}.{name}.{rest}")).collect()
}

/// A call policy with all of its fields, so that it replaces the policy that a call has.
fn policy_text(default: &ProductDefault) -> String {
    let value = default.value.clone().unwrap_or_default();
    let groups = default.part.rsplit('.');
    let call = groups.fold(value.clone(), |value, name| {
        Value::Object(Map::from_iter([(name.to_owned(), value)]))
    });
    let full_call = Call::read(&call, &Path::root(), &mut Issues::default())
        .map_or(Value::Null, |call| call.write());
    let mut names = default.part.split('.');
    input_text(names.try_fold(&full_call, |parent, name| parent.get(name)).unwrap_or(&value))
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
        let products = Product::documented();
        let presets = ["service", "store", "database", "broker"].into_iter().flat_map(|kind| {
            node_presets(&products, &scenario["nodes"][kind]).into_iter().map(move |it| (kind, it))
        });
        for (kind, Preset { default, path, text, .. }) in presets {
            let mut document = Document::from_value(scenario.clone()).unwrap();
            let node = format!("nodes.{kind}");
            let path = format!("{node}.{path}");
            if text == "queue" {
                document.set("nodes.broker.topics.orders.group", Value::Null).unwrap();
                document.set("nodes.service.registers", Value::Null).unwrap();
            }
            let mut merged_document = document.clone();
            apply_settings(&mut merged_document, &[(path.clone(), text.clone())]).unwrap();
            apply(&mut document, &path, &text).unwrap_or_else(|issue| panic!("{path}: {issue}"));
            assert_eq!(merged_document.scenario(), document.scenario(), "{path}");
            runner::run(&document, 1).unwrap_or_else(|issues| panic!("{path}: {issues}"));
            let parameter_states = parameters(&document, &document, &node);
            let parameter = parameter_states.into_iter().find(|state| state.name == path).unwrap();
            let Some(fields) = default.value.as_ref().and_then(Value::as_object) else {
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
        let products = Product::documented();
        let defaults = call_presets(&products);
        assert!(defaults.len() > 20);
        for policy in defaults {
            let mut document = presets::first().document();
            document.set("duration", "3s".into()).unwrap();
            document.set("faults", Value::Null).unwrap();
            let path = format!("calls.lb->app.{}", policy.path);
            let name = format!("{} {}", policy.product.name, policy.path);
            apply(&mut document, &path, &policy.text)
                .unwrap_or_else(|issue| panic!("{name}: {issue}"));
            runner::run(&document, 1).unwrap_or_else(|issues| panic!("{name}: {issues}"));
            let parameter_states = parameters(&document, &document, "calls.lb->app");
            let parameter = parameter_states.into_iter().find(|state| state.name == path);
            assert_eq!(
                parameter.map(|state| state.text),
                Some(policy.text),
                "{name}: it is known again"
            );
        }
    }
}
