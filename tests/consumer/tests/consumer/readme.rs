//! The scenario fragments in the README and the manual fit the schema, and each block has a language that a test runs.

use jsonschema::Validator;
use netsplit_core::scenario;
use serde_json::Value;

use crate::doc_pages::pages;

/// The file that includes pages as doctests.
const DOCTESTS: &str = include_str!("../../src/lib.rs");

/// `rust` runs as a doctest, `jsonc` is checked here, `sh`, `json`, `netsplit` and `markdown` run in the tests of the
/// command line, `python` in those of the Python package, the others end to end.
const TESTED: [&str; 11] = [
    "rust",
    "jsonc",
    "sh",
    "json",
    "netsplit",
    "markdown",
    "javascript",
    "js",
    "mjs",
    "html",
    "python",
];

/// Output and the configuration of other tools, which only the manual may show.
const QUOTED: [&str; 2] = ["text", "yaml"];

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

/// The JSON of a `jsonc` block without its comment lines: some fields, or objects separated by commas.
fn block_fragments(block: &str) -> Vec<Value> {
    let lines = block.lines().map(str::trim);
    let lines: Vec<_> = lines.filter(|line| !line.starts_with("//")).collect();
    let text = lines.join(" ").replace("[...]", "[]");
    let list = if text.starts_with('"') {
        format!("[{{{text}}}]")
    } else {
        format!("[{text}]")
    };
    serde_json::from_str(&list).unwrap_or_else(|error| panic!("{block}: {error}"))
}

/// A validator for each subschema that a fragment can show. Its top-level required fields become optional.
fn validators(root: &Value, schema: &Value) -> Vec<Validator> {
    let mut found = Vec::new();
    // Maps of plain values and untyped lists are left out: they would accept a misspelt field.
    let is_specific = schema.get("properties").is_some()
        || (schema["type"] == "array" && schema["items"] != true)
        || schema["additionalProperties"]["type"] == "array";
    if let (true, Some(keywords)) = (is_specific, schema.as_object()) {
        let mut keywords = keywords.clone();
        keywords.remove("required");
        keywords.insert("$defs".into(), root["$defs"].clone());
        found.push(jsonschema::validator_for(&keywords.into()).expect("a subschema compiles"));
    }
    match schema {
        Value::Object(parts) => {
            // These only forbid two spellings of one key, so alone they accept almost anything.
            let parts = parts.iter().filter(|(key, _)| *key != "dependentSchemas");
            found.extend(parts.flat_map(|(_, part)| validators(root, part)));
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
    let fits = |fragment: &Value| {
        validators
            .iter()
            .any(|validator| validator.is_valid(fragment))
    };
    let mut checked = 0;
    for page in pages() {
        let blocks = page.blocks.iter().filter(|block| block.0 == "jsonc");
        let mut blocks: Vec<_> = blocks.flat_map(|(_, text)| block_fragments(text)).collect();
        // A row of `validate` is not part of a scenario.
        blocks.retain(|shown| page.path != "docs/validation.md" || shown.get("figures").is_none());
        let spans = page.spans.iter().filter_map(|span| fragment(span));
        for shown in blocks.into_iter().chain(spans) {
            assert!(fits(&shown), "{}: {shown}", page.path);
            checked += 1;
        }
    }
    assert!(checked > 0);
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
    for page in pages() {
        let path = page.path.as_str();
        for (language, text) in &page.blocks {
            let language = language.as_str();
            let is_quoted = path != "README.md" && QUOTED.contains(&language);
            // `tests/e2e/generators/recipes.mjs` follows the numbered steps of this page, whose blocks are indented.
            let is_recipe = path == "docs/embedding.md" && text.ends_with("\n   ");
            assert!(
                is_quoted || is_recipe || TESTED.contains(&language),
                "{path}: no test runs this block: {text}"
            );
            assert!(
                language != "rust" || DOCTESTS.contains(&format!("../{path}")),
                "{path}: include this page in tests/consumer/src/lib.rs"
            );
        }
    }
}
