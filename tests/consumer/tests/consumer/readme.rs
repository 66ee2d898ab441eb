//! The scenario fragments in the README and the manual fit the schema, and each block has a language that a test runs.

use jsonschema::Validator;
use netsplit_formats::input::yaml;
use netsplit_scenario::scenario;
use serde_json::Value;

use crate::doc_pages::{FORMAT_REFERENCE, is_scenario, pages};

/// The file that includes pages as doctests.
const DOCTESTS: &str = include_str!("../../src/lib.rs");

/// `rust` runs as a doctest, `sh`, `netsplit` and `markdown` run in the tests of the
/// command line, `python` in those of the Python package, the others end to end.
const TESTED: [&str; 9] =
    ["rust", "sh", "netsplit", "markdown", "javascript", "js", "mjs", "html", "python"];

/// Output, fragments and the configuration of other tools. The README may show only output.
const QUOTED: [&str; 2] = ["text", "yaml"];

/// True if a code span shows an object, a list of objects, or a key with its value.
fn is_fragment(span: &str) -> bool {
    span.split_once(": ").is_some_and(|(key, _)| {
        let key = key.trim_start_matches(['[', '{', ' ']);
        key.chars().all(|letter| letter.is_ascii_lowercase() || letter == '_')
    })
}

/// The value of a YAML fragment, in which `[...]` stands for a list.
fn fragment(text: &str) -> Value {
    let documents = yaml::read(&text.replace("[...]", "[]"));
    documents.unwrap_or_else(|error| panic!("{text}: {error}")).remove(0)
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
    let fits = |fragment: &Value| validators.iter().any(|validator| validator.is_valid(fragment));
    let mut checked = 0;
    for page in pages().iter().filter(|page| page.is_listed_under(&FORMAT_REFERENCE)) {
        let blocks = page
            .blocks
            .iter()
            .filter(|(language, text)| language == "yaml" && !is_scenario(language, text));
        let spans = page.code_spans.iter().filter(|span| is_fragment(span));
        for text in blocks.map(|(_, text)| text).chain(spans) {
            assert!(fits(&fragment(text)), "{}: {text}", page.path);
            checked += 1;
        }
    }
    assert!(checked > 0);
    for wrong in ["fenced: true", "isolation: snapshots", "[{ reed: db }]"] {
        assert!(is_fragment(wrong) && !fits(&fragment(wrong)), "{wrong}");
    }
}

#[test]
fn every_block_has_a_tested_language() {
    for page in pages() {
        let path = page.path.as_str();
        for (language, text) in &page.blocks {
            let language = language.as_str();
            // The tests of the command line compare the README's `text` with the real output.
            let is_quoted =
                if path == "README.md" { language == "text" } else { QUOTED.contains(&language) };
            // `tests/e2e/generators/recipes.mjs` follows the numbered steps of this page, whose blocks are indented.
            let is_recipe = path == "docs/embedding.md" && text.ends_with("\n   ");
            assert!(
                is_quoted || is_recipe || is_scenario(language, text) || TESTED.contains(&language),
                "{path}: no test runs this block: {text}"
            );
            assert!(
                language != "rust" || DOCTESTS.contains(&format!("../{path}")),
                "{path}: include this page in tests/consumer/src/lib.rs"
            );
        }
    }
}
