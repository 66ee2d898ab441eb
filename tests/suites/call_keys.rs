//! No call setting is silently dropped: an export writes or reports it, and an import replaces it or lists it as kept.

use netsplit_base::params::{Field, Kind, Param};
use netsplit_interop::config_export::{Format, export_selected};
use netsplit_interop::config_import::{ImportOptions, detect, import_with};
use netsplit_scenario::scenario::{self, Document, Limit};
use serde_json::{Value, json};

const CALL_PREFIX: &str = "calls.web->shop.";

/// Builds a scenario whose call enables every policy, so that every nested key can be set.
fn all_policies_document(limit: &str) -> Document {
    let mut call = json!({
        "timeout": "1s", "deadline": "5s", "balance": "consistent-hash",
        "retry": { "attempts": 3, "backoff": "exponential", "budget": {}, "tokens": {}, "active": {} },
        "breaker": { "slow": "900ms", "growth": 2.0, "rate": {} }, "limit": { "by": limit }, "bulkhead": { "queue": 2, "instance_permits": [4] },
        "discovery": { "registry": "registry" },
    });
    for policy in ["hedge", "eject", "connections", "reconnect", "dns", "health_check"] {
        call[policy] = json!({});
    }
    let caller_node = json!({ "kind": "service", "handlers": { "any": [{ "call": "shop" }] } });
    Document::from_value(json!({
        "v": 1,
        "nodes": { "users": { "kind": "client" }, "web": caller_node, "shop": { "kind": "service", "replicas": 3 } },
        "calls": { "web->shop": call },
        "workload": { "users": { "loop": "open", "to": "web", "rate": "10/s" } },
    }))
    .unwrap()
}

/// A valid value other than the current one.
fn other_value(param: &Param, current: &Value) -> Value {
    match param.kind {
        Kind::Flag => json!(*current != true),
        Kind::Choice(words) => json!(words.iter().rev().find(|word| current != **word)),
        Kind::Several(words) => json!(words[..1]),
        Kind::Text => json!("other"),
        Kind::Names | Kind::Group | Kind::Any => json!([7]),
        Kind::Distribution => json!("7ms"),
        kind => {
            let magnitude = kind.magnitude(current).unwrap_or(0.0);
            let increased_value = if matches!(kind, Kind::Count | Kind::Bytes) {
                magnitude + 2.0
            } else {
                magnitude * 1.5 + 0.25
            };
            kind.value(if increased_value <= param.max {
                increased_value.max(param.min)
            } else {
                magnitude / 2.0
            })
        }
    }
}

/// Returns each call key with two documents: before and after changing the key's value.
fn key_change_cases() -> Vec<(String, Document, Document)> {
    let mut cases = Vec::new();
    for (index, limit) in Limit::WORDS.iter().enumerate() {
        let before = all_policies_document(limit);
        let mut params = Vec::new();
        let scenario = before.scenario().unwrap();
        scenario.list("", &mut params);
        let scenario_json = scenario.write();
        for (path, param) in &params {
            let Some(key) = path
                .strip_prefix(CALL_PREFIX)
                .filter(|key| index == 0 || key.starts_with("limit."))
            else {
                continue;
            };
            let current = scenario_json
                .pointer(&format!("/{}", path.replace('.', "/")))
                .unwrap_or(&Value::Null);
            if !param.tag && !current.is_object() {
                let mut before = before.clone();
                // A failure rate replaces the count of consecutive failures.
                if key == "breaker.failures" {
                    before.set("calls.web->shop.breaker.rate", Value::Null).unwrap();
                }
                let mut after = before.clone();
                after.set(path, other_value(param, current)).unwrap();
                after.scenario().unwrap_or_else(|issues| panic!("{key}: {issues}"));
                cases.push((key.to_owned(), before, after));
            }
        }
    }
    cases
}

/// Appends the path of every leaf property of `schema` to `keys`.
fn schema_keys(schema: &Value, prefix: &str, keys: &mut Vec<String>) {
    let variants = ["anyOf", "oneOf"].iter().filter_map(|union| schema[union].as_array()).flatten();
    variants.for_each(|variant| schema_keys(variant, prefix, keys));
    for (key, property) in schema["properties"].as_object().into_iter().flatten() {
        let count_before = keys.len();
        schema_keys(property, &format!("{prefix}{key}."), keys);
        if keys.len() == count_before && property.get("const").is_none() {
            keys.push(format!("{prefix}{key}"));
        }
    }
}

/// Whether `text` mentions `key` or the policy that contains it.
fn mentions_key(text: &str, key: &str) -> bool {
    let words =
        text.split(|letter: char| !letter.is_ascii_alphanumeric() && !"._".contains(letter));
    let mut words = words.map(|word| word.trim_end_matches('.'));
    words.any(|word| {
        word == key || key.starts_with(&format!("{word}.")) || key.ends_with(&format!(".{word}"))
    })
}

#[test]
fn the_cases_cover_the_schema() {
    let schema = scenario::annotated_schema();
    let mut keys = Vec::new();
    let cases = key_change_cases();
    schema_keys(&schema["properties"]["calls"]["additionalProperties"], "", &mut keys);
    assert!(keys.len() > 80, "{keys:?}");
    keys.retain(|key| cases.iter().all(|(covered, ..)| covered != key));
    assert_eq!(keys, [""; 0]);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn every_key_is_exported_or_reported() {
    let mut dropped_keys = Vec::new();
    for (key, before, after) in key_change_cases() {
        for (name, format) in Format::ALL {
            let [before, after] = [&before, &after].map(|document| {
                let exported = export_selected(document, format, &|_| true).unwrap();
                let is_comment = |line: &&str| line.starts_with(['#', '/']);
                (
                    exported.text.lines().filter(is_comment).collect::<String>()
                        + &exported.notes.join("\n"),
                    exported,
                )
            });
            let is_policy = key != "label" && !key.ends_with("_size");
            if is_policy && before.1 == after.1 && !mentions_key(&after.0, &key) {
                dropped_keys.push(format!("{key} in {name}"));
            }
        }
    }
    assert_eq!(dropped_keys, [""; 0]);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn every_key_is_merged_or_listed() {
    let files = [
        "route: { cluster: shop, timeout: 5s, retry_policy: { retry_on: 5xx, num_retries: 2 } }",
        "backend shop\n  timeout server 2s\n  retries 2\n  server a a:80 maxconn 5\n",
        "resilience4j: { bulkhead: { instances: { shop: { maxConcurrentCalls: 9 } } } }",
    ];
    let mut dropped_keys = Vec::new();
    for text in files {
        let format = detect(text).unwrap();
        let import = import_with(text, &ImportOptions::default()).unwrap();
        for (key, before, after) in key_change_cases() {
            let [before, after] =
                [before, after].map(|document| document.scenario().unwrap().call("web->shop"));
            let merged = import.merge(format, "web->shop", &after).unwrap();
            let merged_keys: Vec<_> =
                merged.settings.iter().map(|(path, _)| &path[CALL_PREFIX.len()..]).collect();
            let is_default =
                after.write().pointer(&format!("/{}", key.replace('.', "/"))).is_none();
            assert_ne!(before, after, "{key}");
            if !is_default
                && !mentions_key(&(merged_keys.join(" ") + " " + &merged.notes.join(" ")), &key)
            {
                dropped_keys.push(format!("{key} from {}", format.name()));
            }
        }
    }
    assert_eq!(dropped_keys, [""; 0]);
}
