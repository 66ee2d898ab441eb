//! What a node with a product may leave out or shorten: its `kind`, its replication `mode`, and the group around `replicas`.

use netsplit_base::collections::SortedSet;
use serde_json::{Map, Value, json};

use super::Product;
use crate::stores::single::params::Single;

/// The keys that show which of its kinds a product is.
const TELLING_KEYS: [(&str, &[&str]); 4] = [
    ("broker", &["topics"]),
    ("service", &["handlers"]),
    ("database", &["transactions", "outbox", "idempotency"]),
    ("cache", &["ttl", "hit_ratio", "warm", "store"]),
];

/// Gives a kind to the nodes with a product in `value`, which is about to be set at `path` of `scenario`.
pub fn add_implied_tags(scenario: &Value, path: &[&str], value: &mut Value) {
    let is_incomplete = |node: &Value| node.get("product").is_some();
    let mut nodes: Vec<(&str, &mut Value)> = match (path, value) {
        (["nodes", name], node) => vec![(name, node)],
        (["nodes"], nodes) => entries_mut(Some(nodes)),
        ([], scenario) => entries_mut(scenario.get_mut("nodes")),
        _ => return,
    };
    if !nodes.iter().any(|(_, node)| is_incomplete(node)) {
        return;
    }
    let mut caches = SortedSet::new();
    for value in nodes.iter().map(|(_, node)| &**node).chain([&scenario["nodes"]]) {
        collect_caches(value, &mut caches);
    }
    for (name, node) in &mut nodes {
        let Some(product) = Product::of(node) else { continue };
        if node.get("kind").or(node.get("type")).is_none() {
            node["kind"] = kind_of(product, node, caches.contains(*name)).into();
        }
        // The aliases of the other keys depend on the mode.
        let keys = node["replication"].as_object().into_iter().flat_map(Map::keys);
        if keys.into_iter().any(|key| key != "replicas") {
            node["replication"]["mode"] = mode_of(product, node);
        }
    }
}

fn entries_mut(nodes: Option<&mut Value>) -> Vec<(&str, &mut Value)> {
    let nodes = nodes.and_then(Value::as_object_mut).into_iter().flatten();
    nodes.map(|(name, node)| (name.as_str(), node)).collect()
}

/// Collects the names of the caches in `cached` steps.
fn collect_caches(value: &Value, caches: &mut SortedSet<String>) {
    caches.extend(value["cached"].as_str().map(str::to_owned));
    let fields = value.as_object().into_iter().flat_map(Map::values);
    for child in fields.chain(value.as_array().into_iter().flatten()) {
        collect_caches(child, caches);
    }
}

fn kind_of<'a>(product: &'a Product, node: &Value, is_looked_up: bool) -> &'a str {
    let is_shown = |(kind, keys): &&(&str, &[&str])| {
        product.can_be(kind)
            && (*kind == "cache" && is_looked_up || keys.iter().any(|key| node.get(key).is_some()))
    };
    TELLING_KEYS.iter().find(is_shown).map_or(&product.kinds[0], |(kind, _)| kind)
}

/// The written replication mode, or else the product's, if anything asks for replicas.
pub(super) fn mode_of(product: &Product, node: &Value) -> Value {
    let replication = &node["replication"];
    let mut keys = replication.as_object().into_iter().flatten();
    let is_replicated = product.is_clustered
        || keys.any(|(key, value)| {
            Single::param_of(key).is_none() && !(key == "replicas" && *value == 1)
        });
    let implied = product.replicated_mode().filter(|_| is_replicated).unwrap_or("single");
    replication.get("mode").cloned().unwrap_or_else(|| implied.into())
}

/// The group that has the `replicas` of a node with a product, unless the node has that key itself or cannot be replicated.
pub(super) fn replica_group(node: &Value) -> Option<&'static str> {
    let (product, kind) = (Product::of(node)?, node["kind"].as_str()?);
    let mut defaults = product.defaults.iter().filter(|default| default.fits(kind));
    let group = defaults.find(|default| ["replication", "replicated"].contains(&&*default.part))?;
    Some(&group.part)
}

/// The canonical key for the `replicas` of a store or a broker with a product.
pub fn replica_key(node: &Value) -> Option<&'static str> {
    let is_log = replica_group(node)? == "replicated";
    Some(if is_log { "replicated.replicas" } else { "replication.replicas" })
}

/// Moves `replicas` into its group.
pub(in crate::scenario) fn move_replicas(node: &mut Value) {
    let Some(group) = replica_group(node) else { return };
    let is_free = node[group].is_null()
        || node[group].as_object().is_some_and(|keys| !keys.contains_key("replicas"));
    let fields = node.as_object_mut().filter(|_| is_free);
    if let Some(count) =
        fields.and_then(|fields| fields.remove("replicas").or_else(|| fields.remove("instances")))
    {
        node[group]["replicas"] = count;
    }
}

/// Shortens the nodes with a product in `edited` as they are in `written`, the text before the edit.
pub fn restore_shorthands(written: &Value, edited: &mut Value) {
    for (name, node) in entries_mut(edited.get_mut("nodes")) {
        let (old, group) = (&written["nodes"][name], replica_group(node));
        let Some(fields) = node.as_object_mut().filter(|node| node.contains_key("product")) else {
            continue;
        };
        if old.is_object() && old.get("kind").is_none() {
            fields.remove("kind");
        }
        let Some(group) = group.filter(|group| old[group].get("replicas").is_none()) else {
            continue;
        };
        let Some(Value::Object(keys)) = fields.get_mut(group) else { continue };
        if let Some(count) = keys.remove("replicas") {
            if keys.is_empty() {
                fields.remove(group);
            }
            fields.insert("replicas".to_owned(), count);
        }
    }
}

/// Adds a variant for the nodes with a product to the schema of a node. It has the keys of all their kinds, in any replication mode.
pub(in crate::scenario) fn extend_schema(node: &mut Value) {
    let Some(Value::Array(variants)) = node.get_mut("oneOf") else { return };
    let mut properties = json!({ "replication": { "type": "object" } });
    for variant in variants.iter_mut() {
        variant["not"] = json!({ "required": ["product"] });
        let kind = variant["properties"]["kind"]["const"].as_str().unwrap_or_default();
        let has_products = Product::all().iter().any(|product| product.can_be(kind));
        let keys = variant["properties"].as_object().filter(|_| has_products).into_iter().flatten();
        for (key, schema) in keys.filter(|(key, _)| *key != "replication") {
            match &mut properties[key]["anyOf"] {
                Value::Array(forms) => {
                    forms.extend((!forms.contains(schema)).then(|| schema.clone()));
                }
                forms => *forms = json!([schema]),
            }
        }
    }
    variants.push(json!({ "type": "object", "required": ["product"], "properties": properties, "additionalProperties": false }));
}
