//! Aliases in the JSON Schema.

use netsplit_base::params::OPTION_TERMS;
use serde_json::{Value, json};

use super::shorthands::ZERO_SPELLINGS;
use super::table::{BALANCER_POOLS, CLIENT_ZONE, KEYS, LISTS, OPTIONS, ZERO_IS_NONE};
use crate::scenario::pattern::Segment::{Any, At};
use crate::scenario::pattern::{CALLS, each_schema};

const SPELLINGS_KEY: &str = "spellings";

/// Adds a `spellings` list, preferred spelling first, to each key and option that has aliases.
pub(in crate::scenario) fn annotate_spellings(schema: &mut Value) {
    for (owner, keys) in KEYS {
        each_schema(schema, owner, &mut |object| {
            // An entry of `story.tries` may also be a plain string.
            let is_object = object["properties"].is_object();
            for key in keys.iter().filter(|_| is_object) {
                let mut spellings = [key.aliases, &[key.canonical]].concat();
                spellings.rotate_right(usize::from(key.preferred == key.canonical));
                object["properties"][key.canonical][SPELLINGS_KEY] = spellings.into();
            }
        });
    }
    for (owner, key, words) in OPTIONS {
        for suffix in [&[At(key)][..], &[At(key), Any]] {
            each_schema(schema, &[owner, suffix].concat(), &mut |option| {
                if let Some(word) = words.iter().find(|word| option["const"] == **word) {
                    option[SPELLINGS_KEY] = option_spellings(key, word).into();
                }
            });
        }
    }
}

fn option_spellings(key: &str, word: &str) -> Vec<String> {
    let terms = OPTION_TERMS
        .iter()
        .filter(|&&(term_key, term_word, _)| (term_key, term_word) == (key, word));
    let terms = terms.map(|&(_, _, term)| term).chain([word]);
    let mut spellings: Vec<_> =
        terms.map(|term| term.to_ascii_lowercase().replace(' ', "-")).collect();
    spellings.push(word.to_owned());
    spellings.dedup();
    // The manual and the web page use the canonical name of each node kind, so list it first.
    spellings.rotate_right(usize::from(key == "kind"));
    spellings
}

/// Converts an annotated schema into standard JSON Schema that accepts every spelling.
///
/// Where a value has two types, the first type is its long form and the second type is its shorthand.
pub(in crate::scenario) fn expand_aliases(schema: &mut Value) {
    for (pattern, shorthand) in [([At("objectives"), Any], "string"), ([CALLS, Any], "null")] {
        each_schema(schema, &pattern, &mut |entry| {
            entry["type"] = json!(["object", shorthand]);
        });
    }
    for (owner, keys) in ZERO_IS_NONE {
        for key in *keys {
            each_schema(schema, &[owner, &[At(key)][..]].concat(), &mut |limit| {
                if limit["type"] == "integer" {
                    limit["type"] = json!(["integer", "string"]);
                    limit["pattern"] = format!("^({})$", ZERO_SPELLINGS.join("|")).into();
                }
            });
        }
    }
    expand_spellings(schema);
    expand_zones(schema);
    each_schema(schema, BALANCER_POOLS, &mut |pools| {
        pools["type"] = json!(["object", "string"]);
    });
}

/// Lets both `zone` and `zones` accept a name or a list. The long form is a name for `zone`, and a list for `zones`.
fn expand_zones(schema: &mut Value) {
    for list in LISTS {
        let owner_pattern = &list[..list.len() - 1];
        each_schema(schema, &[owner_pattern, &[At("zone")]].concat(), &mut |zone| {
            if zone["type"] == "array" {
                *zone = json!({
                    "type": ["string", "array"], "items": { "type": "string" },
                    "description": "A single availability zone, in place of `zones`.",
                });
            }
        });
        each_schema(schema, list, &mut |zones| {
            zones["type"] = json!(["array", "string"]);
        });
    }
    let client_pattern = &CLIENT_ZONE[..CLIENT_ZONE.len() - 1];
    each_schema(schema, client_pattern, &mut |client| {
        let client_properties = &mut client["properties"];
        client_properties["zone"]["type"] = json!(["string", "array"]);
        client_properties["zones"] = json!({
            "type": ["array", "string"],
            "description": "A list of one availability zone, in place of `zone`.",
        });
        for key in ["zone", "zones"] {
            client_properties[key]["items"] = json!({ "type": "string" });
            client_properties[key]["minItems"] = 1.into();
            client_properties[key]["maxItems"] = 1.into();
        }
    });
}

fn expand_spellings(schema: &mut Value) {
    match schema {
        Value::Array(items) => items.iter_mut().for_each(expand_spellings),
        Value::Object(map) => map.values_mut().for_each(expand_spellings),
        _ => return,
    }
    // A quantity needs no unit if it is zero, or a rate per second.
    if let Some(example) = schema["examples"][0]
        .as_str()
        .filter(|_| schema["type"] == "string" && schema["pattern"].is_null())
    {
        if !example.ends_with("/s") {
            schema["maximum"] = 0.into();
        }
        (schema["type"], schema["minimum"]) = (json!(["string", "number"]), 0.into());
    }
    if let Some(Value::Array(variants)) = schema.get_mut("oneOf") {
        let aliases: Vec<_> = variants.iter_mut().flat_map(variant_aliases).collect();
        variants.extend(aliases);
    }
    let properties = schema["properties"].as_object().into_iter().flatten();
    let aliased_properties = properties
        .filter(|(_, property)| property[SPELLINGS_KEY].is_array() && property["const"].is_null());
    for key in aliased_properties.map(|(key, _)| key.clone()).collect::<Vec<_>>() {
        add_key_aliases(schema, &key);
    }
}

fn take_spellings(schema: &mut Value) -> Vec<String> {
    let spellings = schema.as_object_mut().and_then(|object| object.remove(SPELLINGS_KEY));
    spellings.and_then(|list| serde_json::from_value(list).ok()).unwrap_or_default()
}

/// Returns one copy of `variant` (an option or a tagged object) for each of its aliases.
fn variant_aliases(variant: &mut Value) -> Vec<Value> {
    let mut properties = variant["properties"].as_object().into_iter().flatten();
    let tag = properties.find(|(_, property)| property["const"].is_string());
    let pointer = tag.map_or_else(String::new, |(tag, _)| format!("/properties/{tag}"));
    let spellings = variant.pointer_mut(&pointer).map(take_spellings);
    let with_spelling = |spelling: String| {
        let mut alias_variant = variant.clone();
        alias_variant.pointer_mut(&pointer)?["const"] = spelling.into();
        (alias_variant != *variant).then_some(alias_variant)
    };
    spellings.into_iter().flatten().filter_map(with_spelling).collect()
}

fn add_key_aliases(object: &mut Value, key: &str) {
    let spellings = take_spellings(&mut object["properties"][key]);
    let property = object["properties"][key].clone();
    if let Some(Value::Array(required)) = object.get_mut("required")
        && let Some(index) = required.iter().position(|name| name == key)
    {
        required.remove(index);
        let alternatives: Value =
            spellings.iter().map(|spelling| json!({ "required": [spelling] })).collect();
        // An object has at most one required key with aliases, so this overwrites nothing.
        object["allOf"] = json!([{ "anyOf": alternatives }]);
    }
    for (index, spelling) in spellings.iter().enumerate() {
        let alias_property = &mut object["properties"][spelling];
        alias_property.clone_from(&property);
        if index > 0 && spelling != key {
            alias_property["description"] = format!("Alias of `{}`.", spellings[0]).into();
        }
        for earlier_spelling in &spellings[..index] {
            object["dependentSchemas"][spelling]["properties"][earlier_spelling] = false.into();
        }
    }
}
