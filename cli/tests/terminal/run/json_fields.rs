//! Every JSON field that a release printed is still printed, with the same type.
//!
//! The files in `released/` were written from the output of the released binaries. A paragraph is a command line, run in that
//! folder, and the fields of its output: `$.routes[] route:string, messages?:number, evidence` describes the objects at a path.
//! A field with `?` is in some of them, any other in all. A field without a type was always `null`.

use serde_json::{Deserializer, Value, json};

use crate::harness::command;

const FOLDER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/terminal/run/released");

/// The JSON values that a command line prints: one, or one per line.
fn output(line: &str) -> Vec<Value> {
    let words = shlex::split(line).expect("the quotes match");
    let arguments: Vec<_> = words[1..].iter().map(String::as_str).collect();
    let output = command(&arguments).current_dir(FOLDER).output();
    let output = output.expect("the binary starts");
    let errors = String::from_utf8_lossy(&output.stderr);
    assert!(
        matches!(output.status.code(), Some(0 | 1)),
        "{line}: {errors}"
    );
    let values = Deserializer::from_slice(&output.stdout).into_iter();
    let values: Result<_, _> = values.collect();
    values.unwrap_or_else(|error| panic!("{line}: {error}"))
}

/// The objects at a path such as `$.routes[].outcomes`.
fn objects<'a>(output: &'a [Value], path: &str) -> Vec<&'a Value> {
    let mut matches: Vec<_> = output.iter().collect();
    for step in path.replace("[]", ".[]").split('.').skip(1) {
        let values = matches.into_iter();
        matches = match step {
            "[]" => values.filter_map(Value::as_array).flatten().collect(),
            name => values.filter_map(|value| value.get(name)).collect(),
        };
    }
    matches.retain(|value| value.is_object());
    matches
}

fn has_type(value: &Value, kind: &str) -> bool {
    match value {
        _ if kind.is_empty() => true,
        Value::Null => false,
        Value::Bool(_) => kind == "boolean",
        Value::Number(_) => kind == "number",
        Value::String(_) => kind == "string",
        Value::Object(_) => kind == "object",
        Value::Array(items) => {
            let inner = kind
                .strip_prefix('[')
                .and_then(|rest| rest.strip_suffix(']'));
            inner.is_some_and(|inner| items.iter().all(|item| has_type(item, inner)))
        }
    }
}

/// The fields of one line of a file that the output lacks, or has with another type.
fn broken_fields(output: &[Value], line: &str) -> Vec<String> {
    let (path, fields) = line.split_once(' ').expect("a path, then fields");
    let objects = objects(output, path);
    let is_kept = |field: &str| {
        let (name, kind) = field.split_once(':').unwrap_or((field, ""));
        let key = name.trim_end_matches('?');
        let values: Vec<_> = objects
            .iter()
            .filter_map(|object| object.get(key))
            .collect();
        (name.ends_with('?') || values.len() == objects.len())
            && values.iter().any(|value| has_type(value, kind))
            && values
                .iter()
                .all(|value| value.is_null() || has_type(value, kind))
    };
    let broken = fields.split(", ").filter(|field| !is_kept(field));
    broken.map(|field| format!("{path}.{field}")).collect()
}

fn assert_fields_are_kept(released: &str) {
    let mut broken = Vec::new();
    let paragraphs: Vec<_> = released.split("\n\n").skip(1).collect();
    assert!(!paragraphs.is_empty());
    for paragraph in paragraphs {
        let (command, lines) = paragraph.split_once('\n').expect("a command, then fields");
        let output = output(command);
        let fields = lines.lines().flat_map(|line| broken_fields(&output, line));
        broken.extend(fields.map(|field| format!("{command}: {field}")));
    }
    assert!(broken.is_empty(), "missing or changed: {broken:#?}");
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn the_fields_of_release_4c37c88_are_kept() {
    assert_fields_are_kept(include_str!("released/4c37c88.txt"));
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn the_fields_of_release_9019ed6_are_kept() {
    assert_fields_are_kept(include_str!("released/9019ed6.txt"));
}

#[test]
fn a_missing_or_changed_field_is_found() {
    let output = [
        json!({ "routes": [{ "a": 1, "b": 1, "c": ["x"], "d": null }, { "a": 2, "c": [], "d": null }] }),
    ];
    let kept = "$.routes[] a:number, b?:number, c:[string], d";
    assert_eq!(broken_fields(&output, kept), [""; 0]);
    let changed = "$.routes[] a:string, b:number, c:[number], d:number, e?";
    assert_eq!(broken_fields(&output, changed).len(), 5);
    assert_eq!(broken_fields(&output, "$.nodes[] a"), ["$.nodes[].a"]);
}

#[test]
fn a_peer_route_counts_each_message_as_an_attempt() {
    let output = output("netsplit run stores.json --json");
    let routes = objects(&output, "$.routes[]");
    let peers = routes.iter().find(|route| route["route"] == "db->db");
    let peers = peers.expect("replicas exchange messages");
    assert!(peers["messages"].as_u64() > Some(0));
    assert_eq!(peers["attempts"], peers["messages"]);
    assert_eq!(peers["originals"], peers["messages"]);
    assert_eq!(peers["outcomes"]["success"], 0);
}

#[test]
fn leader_metrics_are_null_only_without_a_leader() {
    let without = output("netsplit run service.json --json");
    let with = output("netsplit run raft-partition --json");
    for id in ["first_leader", "leaderless", "terms"] {
        assert_eq!(without[0]["summary"].get(id), Some(&Value::Null), "{id}");
        assert!(with[0]["summary"][id].is_number(), "{id}");
    }
}
