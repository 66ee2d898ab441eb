//! Errors in a scenario file name their line and column.

use crate::harness::{CliOutput, file, netsplit, with_input};

const SCENARIO: &str = r#"{
  "v": 1,
  "duration": "3s",
  "nodes": {
    "users": { "kind": "client" },
    "app": { "kind": "service", "replicas": 2 }
  },
  "workload": {
    "users": { "loop": "open", "rate": "50/s",
      "to": "app" }
  }
}"#;

/// Asserts that the input was refused with one error, at this path and with this ending.
fn assert_error(output: &CliOutput, path: &str, ending: &str) {
    assert_eq!(
        (output.code, output.out.as_str()),
        (2, ""),
        "{}",
        output.err
    );
    assert_eq!(output.err.lines().count(), 1, "{}", output.err);
    assert!(
        output.err.starts_with(&format!("{path}: ")),
        "{}",
        output.err
    );
    assert!(output.err.trim_end().ends_with(ending), "{}", output.err);
}

#[test]
fn an_error_in_a_file_has_the_position_of_its_key() {
    for (valid_text, invalid_text, path, ending) in [
        (
            r#""replicas": 2"#,
            r#""replicas": "two""#,
            "nodes.app.replicas",
            r#"found "two" (line 6, column 33)"#,
        ),
        (
            r#""duration""#,
            r#""colour""#,
            "colour",
            r#"found the unknown key "colour"; expected v, id, family, title or another key that `netsplit schema` lists (line 3, column 3)"#,
        ),
        (
            r#""to": "app""#,
            r#""to": "nowhere""#,
            "workload.users.to",
            r#""nowhere"; expected one of app, users (line 10, column 7)"#,
        ),
    ] {
        let text = SCENARIO.replace(valid_text, invalid_text);
        let name = file("positions.json", text.as_bytes());
        for command in ["run", "lint"] {
            assert_error(&netsplit(&[command, &name]), path, ending);
            assert_error(&with_input(&[command, "-"], text.as_bytes()), path, ending);
        }
    }
}

#[test]
fn an_error_caused_by_set_has_no_position() {
    let name = file("positions-valid.json", SCENARIO.as_bytes());
    assert_eq!(netsplit(&["run", &name]).code, 0);
    for (path, value, hint) in [
        ("nodes.app.replicas", "two", ""),
        (
            "workload.users.to",
            "nowhere",
            "; expected one of app, users",
        ),
    ] {
        let output = netsplit(&["run", &name, "--set", &format!("{path}={value}")]);
        assert_error(&output, path, &format!("\"{value}\"{hint}"));
    }
}

#[test]
fn an_overridden_value_has_no_file_position() {
    let text = SCENARIO.replace(r#""to": "app""#, r#""to": "nowhere""#);
    let arguments = ["run", "-", "--set", "workload.users.to=elsewhere"];
    let output = with_input(&arguments, text.as_bytes());
    assert_error(
        &output,
        "workload.users.to",
        "\"elsewhere\"; expected one of app, users",
    );
}

const YAML: &str = "\
v: 1
duration: 3s
nodes:
  users: { kind: client }
  app: { kind: service, replicas: 2 }
workload:
  users: { loop: open, rate: 50/s, to: app }
";

#[test]
fn every_format_and_encoding_gives_the_same_run() {
    let expected = with_input(&["digest", "-"], SCENARIO.as_bytes());
    assert_eq!(expected.code, 0, "{}", expected.err);
    let with_comment = SCENARIO.replace("2 }", "2, }, // two instances");
    for text in [YAML, &with_comment] {
        let windows_text = format!("\u{feff}{}", text.replace('\n', "\r\n"));
        let utf16: Vec<u8> = windows_text
            .encode_utf16()
            .flat_map(u16::to_le_bytes)
            .collect();
        for bytes in [text.as_bytes(), windows_text.as_bytes(), &utf16] {
            assert_eq!(with_input(&["digest", "-"], bytes).out, expected.out);
        }
    }
}

#[test]
fn an_error_in_yaml_has_the_position_of_its_key() {
    let text = YAML.replace("to: app", "to: nowhere");
    let output = with_input(&["run", "-"], text.as_bytes());
    assert_error(&output, "workload.users.to", "(line 7, column 36)");
}
