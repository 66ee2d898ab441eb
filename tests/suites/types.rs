//! The types for TypeScript match the inputs and results of the interface for other pages.
//!
//! The part of `netsplit.d.ts` below the line that says so is made from the core; after an intended change of the core,
//! `UPDATE_TYPES=1 cargo test --package netsplit-tests types` writes it anew.

use std::collections::BTreeMap;

use netsplit_core::params::Field;
use netsplit_core::scenario::{self, Step};
use netsplit_tests::typescript::{alias, interfaces};
use serde_json::{Map, Value, json};

const FILE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../static/netsplit.d.ts");
const LINE: &str = "// Made from the core from here on.\n";

/// Sources that define the contents of a summary.
const SOURCES: [&str; 5] = [
    include_str!("../../core/base/src/summary.rs"),
    include_str!("../../core/base/src/unit.rs"),
    include_str!("../../core/base/src/panel.rs"),
    include_str!("../../core/base/src/topology.rs"),
    include_str!("../../core/base/src/params/issue.rs"),
];

const CANONICAL: &str = "The keys of a scenario with the values that `parse` returns: options have their canonical spelling.";

/// Calls `visit` with every object in a schema.
fn each_object(schema: &mut Value, visit: fn(&mut Map<String, Value>)) {
    match schema {
        Value::Object(map) => {
            visit(map);
            map.values_mut().for_each(|inner| each_object(inner, visit));
        }
        Value::Array(items) => items.iter_mut().for_each(|inner| each_object(inner, visit)),
        _ => {}
    }
}

/// Gives a count that may be a percentage the type `any`: one release reads it as a number, and the next writes it as text.
fn with_untyped_percentages(mut schema: Value) -> Value {
    each_object(&mut schema, |own| {
        let types = own.get("anyOf").and_then(Value::as_array);
        if types.is_some_and(|all| {
            all[0]["type"] == "integer" && all.iter().any(|one| one["pattern"] == "%$")
        }) {
            own.remove("anyOf");
            own.insert("type".to_owned(), "any".into());
        }
    });
    schema
}

fn without_help(mut schema: Value) -> Value {
    each_object(&mut schema, |own| {
        if own.get("description").is_some_and(Value::is_string) {
            own.retain(|keyword, _| keyword != "description" && keyword != "default");
        }
    });
    schema
}

#[test]
fn the_types_are_those_of_the_core() {
    let about = "A scenario: a system with its workload, faults and SLOs.";
    let canonical = without_help(with_untyped_percentages(scenario::annotated_schema()));
    let made = interfaces(&SOURCES, &["Summary", "Issue"])
        + &alias(
            "Scenario",
            about,
            &with_untyped_percentages(scenario::schema()),
        )
        + &alias("CanonicalScenario", CANONICAL, &canonical)
        + &alias("Step", "One step of a handler.", &Step::schema());
    let text = std::fs::read_to_string(FILE).expect("the types are there");
    let (own, frozen) = text
        .split_once(LINE)
        .expect("the line that ends what is written by hand");
    if std::env::var_os("UPDATE_TYPES").is_some() {
        return std::fs::write(FILE, format!("{own}{LINE}{made}"))
            .expect("the types can be written");
    }
    for (made, frozen) in made.lines().zip(frozen.lines()) {
        assert_eq!(made, frozen, "a line of the core, then of netsplit.d.ts");
    }
    assert_eq!(
        made.len(),
        frozen.len(),
        "netsplit.d.ts is as long as what the core says"
    );
}

/// A test that only checks the named fields would accept types that leave one out.
#[test]
fn a_field_that_is_added_changes_the_types() {
    let source = |fields: &str| format!("/// One.\npub struct One {{ {fields} }}");
    let before = interfaces(&[&source("pub a: Vec<Option<f64>>,")], &["One"]);
    let after = interfaces(
        &[&source("pub a: Vec<Option<f64>>, pub b: (u32, String),")],
        &["One"],
    );
    assert_eq!(
        before,
        "\n/** One. */\nexport interface One {\n  a: (number | null)[];\n}\n"
    );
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
    assert_eq!(
        list(object("a")),
        "\nexport type List = {\n  a?: 1 | 2;\n}[];\n"
    );
}

#[test]
fn every_released_name_is_declared() {
    let text = std::fs::read_to_string(FILE).expect("netsplit.d.ts is readable");
    let declared = exports(&text);
    let released = include_str!("released_types.txt").lines();
    let mut missing = Vec::new();
    for line in released.filter(|line| !line.starts_with('#')) {
        let (name, members) = line.split_once(' ').unwrap_or((line, ""));
        let Some(found) = declared.get(name) else {
            missing.push(name.to_owned());
            continue;
        };
        let lost = members
            .split_whitespace()
            .filter(|one| !found.contains(one));
        missing.extend(lost.map(|member| format!("{name}.{member}")));
    }
    assert!(missing.is_empty(), "netsplit.d.ts lacks {missing:?}");
}

/// The exports of a declaration file with their direct members. An alias has the members of its target.
fn exports(text: &str) -> BTreeMap<&str, Vec<&str>> {
    let mut exports: BTreeMap<_, Vec<_>> = BTreeMap::new();
    let mut aliases = Vec::new();
    let mut current = "";
    for line in text.lines() {
        if let Some(declaration) = line.strip_prefix("export ") {
            let (_keyword, rest) = declaration.split_once(' ').expect("an export has a name");
            current = identifier(rest);
            exports.entry(current).or_default();
            if let Some((_, target)) = rest.split_once(" = ") {
                aliases.push((current, identifier(target)));
            }
        } else if let Some(member) = line.strip_prefix("  | \"").or(line.strip_prefix("  ")) {
            exports.entry(current).or_default().push(identifier(member));
        }
    }
    for (name, target) in aliases.into_iter().filter(|(_, target)| !target.is_empty()) {
        let members = exports.get(target).cloned().unwrap_or_default();
        exports.insert(name, members);
    }
    exports
}

/// The identifier that a text starts with; empty if there is none.
fn identifier(text: &str) -> &str {
    let mut words = text.split(|letter: char| !letter.is_alphanumeric() && letter != '_');
    words.next().unwrap_or_default()
}
