//! The TypeScript declarations match the inputs and results of the JavaScript API.
//!
//! The part of `netsplit.d.ts` below `GENERATED_MARKER` is generated from the Rust types. After an intended change, regenerate it with `UPDATE_TYPES=1
//! cargo test --package netsplit-tests types`. `tests/e2e/types/` compares it with each release.

use netsplit_scenario::scenario;
use netsplit_tests::typescript::{alias, interfaces};
use serde_json::{Map, Value, json};

const DECLARATIONS_PATH: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../static/netsplit.d.ts");
const GENERATED_MARKER: &str = "// Made from the core from here on.\n";

/// Sources that define the contents of a summary.
const SOURCES: [&str; 6] = [
    include_str!("../../core/base/src/caveat.rs"),
    include_str!("../../core/base/src/summary.rs"),
    include_str!("../../core/base/src/unit.rs"),
    include_str!("../../core/base/src/panel.rs"),
    include_str!("../../core/base/src/topology.rs"),
    include_str!("../../core/base/src/params/issue.rs"),
];

const CANONICAL_DOC: &str = "The keys of a scenario with the values that `parse` returns: options have their canonical spelling.";

/// Calls `visit` with every object in a schema.
fn for_each_object(schema: &mut Value, visit: &mut dyn FnMut(&mut Map<String, Value>)) {
    match schema {
        Value::Object(map) => {
            visit(map);
            map.values_mut().for_each(|inner| for_each_object(inner, visit));
        }
        Value::Array(items) => items.iter_mut().for_each(|inner| for_each_object(inner, visit)),
        _ => {}
    }
}

/// Overrides TypeScript types. Steps get `step_type`. A count that may be a percentage gets `any`, because releases differ on whether it is a number
/// or a string.
fn with_overrides(mut schema: Value, step_type: &str) -> Value {
    for_each_object(&mut schema, &mut |part| {
        let types = part.get("anyOf").and_then(Value::as_array);
        if types.is_some_and(|forms| {
            forms[0]["type"] == "integer" && forms.iter().any(|form| form["pattern"] == "%$")
        }) {
            part.insert("tsType".to_owned(), "any".into());
        } else if part.get("$ref").is_some_and(|to| to == "#/$defs/step") {
            part.insert("tsType".to_owned(), step_type.into());
        }
    });
    schema
}

/// Marks the options for which the parser ignores case and separators. Identical option names under different keys are distinguished by their help
/// text.
fn with_loose_spellings(mut schema: Value) -> Value {
    let mut loose_options = Vec::new();
    for_each_object(&mut scenario::annotated_schema(), &mut |part| {
        if let (Some(_), Some(Value::Array(words))) = (part.get("const"), part.get("spellings")) {
            let help = part.get("description");
            loose_options.extend(words.iter().map(|word| (word.clone(), help.cloned())));
        }
    });
    for_each_object(&mut schema, &mut |part| {
        if let Some(word) = part.get("const")
            && loose_options.contains(&(word.clone(), part.get("description").cloned()))
        {
            let kind = format!("Spellings<Short, {word}>");
            part.insert("tsType".to_owned(), kind.into());
        }
    });
    schema
}

fn without_help(mut schema: Value) -> Value {
    for_each_object(&mut schema, &mut |part| {
        if part.get("description").is_some_and(Value::is_string) {
            part.retain(|keyword, _| keyword != "description" && keyword != "default");
        }
    });
    schema
}

#[test]
fn typescript_declarations_match_the_rust_types() {
    let input = with_overrides(with_loose_spellings(scenario::schema()), "StepFields<Short>");
    let canonical = without_help(with_overrides(scenario::annotated_schema(), "Step"));
    let generated = interfaces(&SOURCES, &["Summary", "Issue"])
        + &alias(
            "ScenarioFields<Short>",
            "The fields of {@link Scenario} and {@link ScenarioInput}.",
            &input,
        )
        + &alias("CanonicalScenario", CANONICAL_DOC, &canonical)
        + &alias(
            "StepFields<Short>",
            "The fields of {@link Step} and {@link StepInput}.",
            &input["$defs"]["step"],
        );
    let text = std::fs::read_to_string(DECLARATIONS_PATH).expect("the types are there");
    let (handwritten, committed) =
        text.split_once(GENERATED_MARKER).expect("the line that ends what is written by hand");
    if std::env::var_os("UPDATE_TYPES").is_some() {
        return std::fs::write(
            DECLARATIONS_PATH,
            format!("{handwritten}{GENERATED_MARKER}{generated}"),
        )
        .expect("the types can be written");
    }
    for (generated, committed) in generated.lines().zip(committed.lines()) {
        assert_eq!(generated, committed, "a line of the core, then of netsplit.d.ts");
    }
    assert_eq!(generated.len(), committed.len(), "netsplit.d.ts is as long as what the core says");
}

/// The generator must pick up new fields, or the test above would accept incomplete declarations.
#[test]
fn a_field_that_is_added_changes_the_types() {
    let source = |fields: &str| format!("/// One.\npub struct One {{ {fields} }}");
    let before = interfaces(&[&source("pub a: Vec<Option<f64>>,")], &["One"]);
    let after = interfaces(&[&source("pub a: Vec<Option<f64>>, pub b: (u32, String),")], &["One"]);
    assert_eq!(before, "\n/** One. */\nexport interface One {\n  a: (number | null)[];\n}\n");
    assert!(after.contains("  b: [number, string];\n"), "{after}");
}

#[test]
fn a_list_of_alternatives_is_parenthesized() {
    let object =
        |name: &str| json!({ "type": "object", "properties": { name: { "enum": [1, 2] } } });
    let list = |items| alias("List", "", &json!({ "type": "array", "items": items }));
    assert_eq!(
        list(json!({ "oneOf": [object("a"), object("b")] })),
        "\nexport type List = ({\n  a?: 1 | 2;\n} | {\n  b?: 1 | 2;\n})[];\n"
    );
    assert_eq!(list(object("a")), "\nexport type List = {\n  a?: 1 | 2;\n}[];\n");
}
