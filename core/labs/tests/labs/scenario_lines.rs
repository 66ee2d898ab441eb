//! Tests of `scenario::lines`.

use netsplit_scenario::scenario::*;

const TEXT: &str = r#"{
  "v": 1, "title": "a, {b} \"c\"",
  "nodes": {
"app": { "kind": "service",
  "queue": 5 },
"db": {}
  },
  "faults": [
{ "at": "1s" },
{ "name": "cut",
  "at": "2s" }
  ]
}"#;

#[test]
fn paths_map_to_source_lines() {
    for (path, line) in [
        ("", 1),
        ("v", 2),
        ("title", 2),
        ("nodes", 3),
        ("nodes.app.kind", 4),
        ("nodes.app.queue", 5),
        ("nodes.db", 6),
        ("nodes.db.kind", 6),
        ("faults.0", 9),
        ("faults.1.at", 11),
        ("faults.cut.at", 11),
        ("faults.7", 8),
        ("nowhere.at.all", 1),
    ] {
        assert_eq!(line_of(TEXT, path), line, "{path}");
    }
    assert_eq!(line_of("no JSON", "v"), 1);
}
