//! The scenario fragments in the text of `README.md` fit the schema, and each block has a language that a test runs.

use jsonschema::Validator;
use netsplit_core::scenario;
use serde_json::Value;

const README: &str = include_str!("../../../../README.md");

/// Rust runs as a doctest of this crate, `sh` and `json` in the tests of the command line, the others end to end.
const TESTED: [&str; 5] = ["rust", "sh", "json", "js", "html"];

/// The JSON of a code span that shows an object, a list of objects, or some fields.
fn fragment(span: &str) -> Option<Value> {
    let text = span.replace("[...]", "[]");
    let text = if span.starts_with("{ \"") || span.starts_with("[{") {
        text
    } else if span.starts_with('"') && span.contains("\": ") {
        format!("{{{text}}}")
    } else {
        return None;
    };
    Some(serde_json::from_str(&text).unwrap_or_else(|error| panic!("{span}: {error}")))
}

/// A validator for each subschema that a fragment can show. Its top-level required fields become optional.
fn validators(root: &Value, schema: &Value) -> Vec<Validator> {
    let mut found = Vec::new();
    // Maps of plain values are left out: they would accept a misspelt field.
    let is_specific = schema.get("properties").is_some()
        || schema["type"] == "array"
        || schema["additionalProperties"]["type"] == "array";
    if let (true, Some(keywords)) = (is_specific, schema.as_object()) {
        let mut keywords = keywords.clone();
        keywords.remove("required");
        keywords.insert("$defs".into(), root["$defs"].clone());
        found.push(jsonschema::validator_for(&keywords.into()).expect("a subschema compiles"));
    }
    match schema {
        Value::Object(parts) => {
            found.extend(parts.values().flat_map(|part| validators(root, part)));
        }
        Value::Array(parts) => found.extend(parts.iter().flat_map(|part| validators(root, part))),
        _ => {}
    }
    found
}

#[test]
fn the_fragments_fit_the_schema() {
    let schema = scenario::schema();
    let validators = validators(&schema, &schema);
    let fits = |fragment: &Value| validators.iter().any(|one| one.is_valid(fragment));
    let prose = README.split("```").step_by(2);
    let spans = prose.flat_map(|text| text.split('`').skip(1).step_by(2));
    let fragments: Vec<_> = spans.filter_map(fragment).collect();
    assert!(!fragments.is_empty());
    for fragment in fragments {
        assert!(fits(&fragment), "{fragment}");
    }
    for wrong in [
        r#""fenced": true"#,
        r#""isolation": "snapshots""#,
        r#"[{ "reed": "db" }]"#,
    ] {
        let wrong = fragment(wrong).expect("it looks like a fragment");
        assert!(!fits(&wrong), "{wrong}");
    }
}

#[test]
fn every_block_has_a_tested_language() {
    for block in README.split("```").skip(1).step_by(2) {
        let language = block.lines().next().unwrap_or_default();
        assert!(
            TESTED.contains(&language),
            "no test runs this block: {block}"
        );
    }
}
