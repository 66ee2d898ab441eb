//! The commands print their JSON fields, each with its type.
//!
//! Each paragraph of `snapshot/fields.txt` has a command line, which runs in that folder,
//! followed by the fields of its output. A line such as `$.routes[] route:string, messages?:number, evidence` describes the objects at one path. A
//! field marked `?` appears in some of these objects; other fields appear in all of them. A field without a type was always `null`.

use serde_json::{Deserializer, Value, json};

use crate::harness::netsplit_command;

const SNAPSHOT_FOLDER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/terminal/run/snapshot");

/// Runs a command line and parses its output, which is one JSON value or JSON Lines.
fn run_and_parse_json(line: &str) -> Vec<Value> {
    let words = shlex::split(line).expect("the quotes match");
    let arguments: Vec<_> = words[1..].iter().map(String::as_str).collect();
    let output = netsplit_command(&arguments).current_dir(SNAPSHOT_FOLDER).output();
    let output = output.expect("the binary starts");
    let stderr = String::from_utf8_lossy(&output.stderr);
    assert!(matches!(output.status.code(), Some(0 | 1)), "{line}: {stderr}");
    let values = Deserializer::from_slice(&output.stdout).into_iter();
    let values: Result<_, _> = values.collect();
    values.unwrap_or_else(|error| panic!("{line}: {error}"))
}

/// The objects at a path such as `$.routes[].outcomes`.
fn objects_at_path<'a>(output: &'a [Value], path: &str) -> Vec<&'a Value> {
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
            let item_type = kind.strip_prefix('[').and_then(|rest| rest.strip_suffix(']'));
            item_type.is_some_and(|item_type| items.iter().all(|item| has_type(item, item_type)))
        }
    }
}

/// Returns the fields listed in `line` that are missing from the output or have changed type.
fn broken_fields(output: &[Value], line: &str) -> Vec<String> {
    let (path, fields) = line.split_once(' ').expect("a path, then fields");
    let objects = objects_at_path(output, path);
    let is_unchanged = |field: &str| {
        let (name, kind) = field.split_once(':').unwrap_or((field, ""));
        let key = name.trim_end_matches('?');
        let values: Vec<_> = objects.iter().filter_map(|object| object.get(key)).collect();
        (name.ends_with('?') || values.len() == objects.len())
            && values.iter().any(|value| has_type(value, kind))
            && values.iter().all(|value| value.is_null() || has_type(value, kind))
    };
    let changed_fields = fields.split(", ").filter(|field| !is_unchanged(field));
    changed_fields.map(|field| format!("{path}.{field}")).collect()
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn every_field_of_the_snapshot_is_printed() {
    let mut failures = Vec::new();
    let paragraphs: Vec<_> = include_str!("snapshot/fields.txt").split("\n\n").skip(1).collect();
    assert_ne!(paragraphs, [] as [&str; 0]);
    for paragraph in paragraphs {
        let (command, lines) = paragraph.split_once('\n').expect("a command, then fields");
        let output = run_and_parse_json(command);
        let fields = lines.lines().flat_map(|line| broken_fields(&output, line));
        failures.extend(fields.map(|field| format!("{command}: {field}")));
    }
    assert!(failures.is_empty(), "missing or changed: {failures:#?}");
}

#[test]
fn a_missing_or_changed_field_is_found() {
    let output = [
        json!({ "routes": [{ "a": 1, "b": 1, "c": ["x"], "d": null }, { "a": 2, "c": [], "d": null }] }),
    ];
    let matching_fields = "$.routes[] a:number, b?:number, c:[string], d";
    assert_eq!(broken_fields(&output, matching_fields), [""; 0]);
    let changed_fields = "$.routes[] a:string, b:number, c:[number], d:number, e?";
    assert_eq!(broken_fields(&output, changed_fields).len(), 5);
    assert_eq!(broken_fields(&output, "$.nodes[] a"), ["$.nodes[].a"]);
}

#[test]
fn a_peer_route_counts_messages_instead_of_attempts() {
    let output = run_and_parse_json("netsplit run stores.json --json");
    let routes = objects_at_path(&output, "$.routes[]");
    let peer_route = routes.iter().find(|route| route["route"] == "db->db");
    let peer_route = peer_route.expect("replicas exchange messages");
    assert!(peer_route["messages"].as_u64() > Some(0));
    assert_eq!(peer_route["attempts"], 0);
    assert_eq!(peer_route["originals"], 0);
    assert_eq!(peer_route["outcomes"]["success"], 0);
}

#[test]
fn leader_metrics_appear_only_with_a_leader() {
    let without_leader = run_and_parse_json("netsplit run service.json --json");
    let with_leader = run_and_parse_json("netsplit run raft-partition --json");
    for id in ["first_leader", "leaderless", "terms"] {
        assert_eq!(without_leader[0]["summary"].get(id), None, "{id}");
        assert!(with_leader[0]["summary"][id].is_number(), "{id}");
    }
}
