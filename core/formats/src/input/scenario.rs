//! Scenarios in YAML or JSON.

use std::fmt::Write as _;

use netsplit_base::params::{Issue, Issues, shorten};
use netsplit_scenario::scenario::{Document, LONGEST, is_yaml, located};
use serde_json::Value;

use super::tree::{self, Content, Node, Position};
use super::{InputError, yaml};
use crate::reader::{self, read_input};

/// Reads a scenario in YAML, or in JSON with optional comments and trailing commas, and checks its keys and values. Prose and code fences may surround it.
///
/// ```
/// let yaml = "v: 1\nnodes:\n  users: { kind: client }\n  db: { kind: shop }\nworkload: {}\n";
/// let issues = netsplit_formats::input::scenario(yaml).unwrap_err();
/// assert!(issues.to_string().contains("(line 4, column 9)"));
/// ```
///
/// # Errors
/// Every issue, with its line and column in `text`. It is also an error if `text` has more than a document holds, such as a second scenario or a
/// link's seed; [`open`](super::open) reads such a text.
pub fn scenario(text: &str) -> Result<Document, Issues> {
    let reading = read_input(text.as_bytes()).map_err(|error| Issue::whole(error.problem))?;
    let found = match (reading.content, reading.left_out.is_empty()) {
        (reader::Content::Scenario(code), true) => return validated(&code.in_place()),
        (reader::Content::Scenario(_), false) => "several blocks",
        (reader::Content::Block(_), _) => "the keys of a Markdown block",
        (reader::Content::Link(_), _) => "a link",
    };
    Err(Issue::whole(format!("expected one scenario, found {found}; use `input::open`")).into())
}

pub(super) fn validated(text: &str) -> Result<Document, Issues> {
    let json = scenario_json(text).map_err(|refusal| Issue::whole(refusal.problem))?;
    let validate = |document: Document| document.scenario().map(|_| document.clone());
    let document = Document::parse(&json).and_then(validate);
    document.map_err(|issues| located(&json, issues))
}

/// Converts scenario text to JSON for [`Document::parse`]. JSON input is returned unchanged.
///
/// For YAML, each key's original position is kept in a comment, so [`located`] reports lines and columns of the YAML.
///
/// # Errors
/// If YAML is invalid, exceeds a limit, or is not exactly one map.
pub fn scenario_json(text: &str) -> Result<String, InputError> {
    if !is_yaml(text) {
        return Ok(text.to_owned());
    }
    yaml::check_size(text)?;
    let mut documents = tree::parse(text)?;
    // A final `---` starts an empty document.
    documents.retain(|node| !matches!(&*node.content, Content::Scalar(text, _) if text.is_empty()));
    let mut json = String::new();
    let problem = match documents.as_slice() {
        [root] if matches!(*root.content, Content::Map(_)) => {
            write_node(root, &mut json);
            if json.len() <= LONGEST {
                return Ok(json);
            }
            let size = json.len();
            format!(
                "the scenario is too large: its JSON has {size} bytes, and the limit is {LONGEST}"
            )
        }
        [_, second, ..] => format!(
            "a scenario must be a single YAML document, but a second document starts at {}",
            second.position
        ),
        _ => format!(
            "expected a scenario in JSON or YAML, found \"{}\" at line {}",
            shorten(text.trim().lines().next().unwrap_or_default()),
            documents.first().map_or(1, |root| root.position.line)
        ),
    };
    Err(problem.into())
}

fn write_node(node: &Node, json: &mut String) {
    match &*node.content {
        Content::Scalar(..) => json.push_str(&node.to_value().to_string()),
        Content::List(items) => {
            json.push('[');
            for item in items {
                write_position(item.position, json);
                write_node(item, json);
                json.push(',');
            }
            json.push(']');
        }
        Content::Map(entries) => {
            json.push('{');
            for entry in entries {
                write_position(entry.position, json);
                let _ = write!(json, "{}:", Value::from(entry.key.as_str()));
                write_node(&entry.value, json);
                json.push(',');
            }
            json.push('}');
        }
    }
}

fn write_position(Position { line, column }: Position, json: &mut String) {
    let _ = write!(json, "/*@{line}:{column}*/");
}

#[cfg(test)]
mod tests {
    use netsplit_labs::presets;

    use super::*;

    const YAML: &str = "\
# Two equal stores.
v: 1
nodes:
  users: {kind: client}
  db: &store
    kind: store
    read: 2ms
  copy: {<<: *store, read: 3ms}
workload:
  users: {loop: open, to: db, rate: 5/s}
faults:
  - fault: crash
    at: 1s
    target: db
---
";

    const JSON: &str = r#"// Two equal stores.
{ "v": 1, /* größer */ "nodes": {
  "users": { "kind": "client" },
  "db": { "kind": "store", "read": "2ms", },
  "copy": { "kind": "store", "read": "3ms" } },
  "workload": { "users": { "loop": "open", "to": "db", "rate": "5/s" } },
  "faults": [{ "fault": "crash", "at": "1s", "target": "db" },],
}"#;

    #[test]
    fn yaml_and_commented_json_give_the_same_scenario() {
        let expected = scenario(JSON).unwrap();
        assert_eq!(expected.get("nodes.copy.read"), Some(&Value::from("3ms")));
        for text in [YAML, JSON] {
            let windows_text = format!("\u{feff}{}", text.replace('\n', "\r\n"));
            assert_eq!(scenario(text).unwrap(), expected);
            assert_eq!(scenario(&windows_text).unwrap(), expected);
        }
    }

    #[test]
    fn every_lab_reads_the_same_through_the_yaml_parser() {
        for preset in presets::all() {
            let json = scenario_json(&format!("---\n{}", preset.text)).unwrap();
            assert_eq!(Document::parse(&json).unwrap(), preset.document(), "{}", preset.id);
        }
    }

    #[test]
    fn issues_have_their_position_in_the_original_text() {
        for (text, valid_text, invalid_text, expected) in [
            (YAML, "2ms", "fast", "(line 7, column 5)"),
            (YAML, "3ms", "fast", "(line 8, column 22)"),
            (YAML, "at: 1s", "at: soon", "(line 13, column 5)"),
            (YAML, "    target: db\n", "", "(line 12, column 5)"),
            (YAML, "    read", "\tread", "at line 7"),
            (YAML, "---\n", "---\nv: 1", "a second document starts at line 16, column 1"),
            (YAML, YAML, "hello", "expected a scenario in JSON or YAML"),
            (JSON, "\"nodes\"", "\"knots\"", "(line 2, column 24)"),
            (JSON, "3ms", "fast", "(line 5, column 30)"),
        ] {
            let issues = scenario(&text.replace(valid_text, invalid_text)).unwrap_err().to_string();
            assert!(issues.contains(expected), "{invalid_text}: {issues}");
        }
    }
}
