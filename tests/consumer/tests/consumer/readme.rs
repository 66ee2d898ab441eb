//! The scenario fragments in the text of `README.md` fit the schema, and each block has a language that a test runs.

use netsplit_core::scenario;
use netsplit_tests::schema::check;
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

/// True if a fragment is valid at some place of a scenario, apart from required fields that it omits.
fn fits(root: &Value, schema: &Value, fragment: &Value) -> bool {
    // Maps of plain values are left out: they would accept a misspelt field.
    let is_specific = schema.get("properties").is_some()
        || schema["type"] == "array"
        || schema["additionalProperties"]["type"] == "array";
    if let (true, Some(keywords)) = (is_specific, schema.as_object()) {
        let mut keywords = keywords.clone();
        keywords.remove("required");
        keywords.insert("$defs".into(), root["$defs"].clone());
        if check(&keywords.into(), fragment, "").is_ok() {
            return true;
        }
    }
    match schema {
        Value::Object(parts) => parts.values().any(|part| fits(root, part, fragment)),
        Value::Array(parts) => parts.iter().any(|part| fits(root, part, fragment)),
        _ => false,
    }
}

#[test]
fn the_fragments_fit_the_schema() {
    let schema = scenario::schema();
    let prose = README.split("```").step_by(2);
    let spans = prose.flat_map(|text| text.split('`').skip(1).step_by(2));
    let fragments: Vec<_> = spans.filter_map(fragment).collect();
    assert!(!fragments.is_empty());
    for fragment in fragments {
        assert!(fits(&schema, &schema, &fragment), "{fragment}");
    }
    for wrong in [
        r#""fenced": true"#,
        r#""isolation": "snapshots""#,
        r#"[{ "reed": "db" }]"#,
    ] {
        let wrong = fragment(wrong).expect("it looks like a fragment");
        assert!(!fits(&schema, &schema, &wrong), "{wrong}");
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
