//! Errors in a scenario file name their line and column.

use crate::harness::{CliOutput, netsplit, run_with_stdin, write_temp_file};

const JSON_SCENARIO: &str = r#"{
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
    assert_eq!((output.exit_code, output.stdout.as_str()), (2, ""), "{}", output.stderr);
    assert_eq!(output.stderr.lines().count(), 1, "{}", output.stderr);
    assert!(output.stderr.starts_with(&format!("{path}: ")), "{}", output.stderr);
    assert!(output.stderr.trim_end().ends_with(ending), "{}", output.stderr);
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
        let text = JSON_SCENARIO.replace(valid_text, invalid_text);
        let scenario_path = write_temp_file("positions.json", text.as_bytes());
        for command in ["run", "lint"] {
            assert_error(&netsplit(&[command, &scenario_path]), path, ending);
            assert_error(&run_with_stdin(&[command, "-"], text.as_bytes()), path, ending);
        }
    }
}

#[test]
fn an_error_caused_by_set_has_no_position() {
    let scenario_path = write_temp_file("positions-valid.json", JSON_SCENARIO.as_bytes());
    assert_eq!(netsplit(&["run", &scenario_path]).exit_code, 0);
    for (path, value, hint) in [
        ("nodes.app.replicas", "two", ""),
        ("workload.users.to", "nowhere", "; expected one of app, users"),
    ] {
        let output = netsplit(&["run", &scenario_path, "--set", &format!("{path}={value}")]);
        assert_error(&output, path, &format!("\"{value}\"{hint}"));
    }
}

#[test]
fn an_overridden_value_has_no_file_position() {
    let text = JSON_SCENARIO.replace(r#""to": "app""#, r#""to": "nowhere""#);
    let arguments = ["run", "-", "--set", "workload.users.to=elsewhere"];
    let output = run_with_stdin(&arguments, text.as_bytes());
    assert_error(&output, "workload.users.to", "\"elsewhere\"; expected one of app, users");
}

const YAML_SCENARIO: &str = "\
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
    let expected = run_with_stdin(&["digest", "-"], JSON_SCENARIO.as_bytes());
    assert_eq!(expected.exit_code, 0, "{}", expected.stderr);
    let with_comment = JSON_SCENARIO.replace("2 }", "2, }, // two instances");
    for text in [YAML_SCENARIO, &with_comment] {
        let windows_text = format!("\u{feff}{}", text.replace('\n', "\r\n"));
        let utf16: Vec<u8> = windows_text.encode_utf16().flat_map(u16::to_le_bytes).collect();
        for bytes in [text.as_bytes(), windows_text.as_bytes(), &utf16] {
            assert_eq!(run_with_stdin(&["digest", "-"], bytes).stdout, expected.stdout);
        }
    }
}

#[test]
fn an_error_in_yaml_has_the_position_of_its_key() {
    let text = YAML_SCENARIO.replace("to: app", "to: nowhere");
    let output = run_with_stdin(&["run", "-"], text.as_bytes());
    assert_error(&output, "workload.users.to", "(line 7, column 36)");
}
