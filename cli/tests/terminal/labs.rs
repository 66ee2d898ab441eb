//! `labs`, `schema`, `digest` and the help.

use netsplit_interop::products;
use netsplit_labs::presets;

use crate::harness::{netsplit, run_with_stdin, small_scenario};

#[test]
fn the_json_lab_list_has_every_field() {
    let output = netsplit(&["labs", "--json"]);
    assert_eq!(output.exit_code, 0, "{}", output.stderr);
    let labs = output.json();
    let labs = labs.as_array().unwrap();
    assert!(labs.iter().any(|lab| lab["id"] == "start"));
    for lab in labs {
        for name in ["id", "family", "title", "claim"] {
            assert!(!lab[name].as_str().unwrap().is_empty(), "{name} of {lab}");
        }
        assert!(lab["objectives"].is_array());
        for control in lab["controls"].as_array().unwrap() {
            for name in ["name", "label", "help", "value", "allowed"] {
                assert!(control[name].is_string(), "{name} of {control}");
            }
        }
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn listed_control_values_are_accepted() {
    for lab in netsplit(&["labs", "--json"]).json().as_array().unwrap() {
        let id = lab["id"].as_str().unwrap();
        let document = presets::find(id).unwrap().document();
        for control in lab["controls"].as_array().unwrap() {
            let listed_values = [&control["min"], &control["max"], &control["value"]];
            let options = control["options"].as_array().into_iter().flatten();
            for value in listed_values.into_iter().filter(|value| value.is_string()).chain(options)
            {
                let name = control["name"].as_str().unwrap();
                let setting = [(name.to_owned(), value.as_str().unwrap().to_owned())];
                // Apply the value as `--set` does. It may conflict with other controls, but its own control must accept it.
                if let Err(issues) = products::apply_settings(&mut document.clone(), &setting) {
                    assert!(
                        issues.0.iter().all(|issue| issue.path != name),
                        "{id} {setting:?}: {issues}"
                    );
                }
            }
        }
    }
}

#[test]
fn labs_are_printed_as_a_table() {
    let brief_list = netsplit(&["labs"]).stdout;
    assert!(brief_list.starts_with("welcome\n  start  "), "{brief_list}");
    let verbose_list = netsplit(&["labs", "--verbose"]).stdout;
    assert!(
        verbose_list.len() > brief_list.len() && verbose_list.contains("rate="),
        "{verbose_list}"
    );
}

#[test]
fn schema_prints_a_json_schema() {
    let schema = netsplit(&["schema"]).json();
    assert_eq!(schema["$schema"], "https://json-schema.org/draft/2020-12/schema");
    assert_eq!(schema["title"], "Netsplit scenario");
    assert!(schema["properties"]["nodes"].is_object());
    assert_eq!(schema["additionalProperties"], false);
}

#[test]
fn digest_prints_one_matching_line_per_run() {
    let output = netsplit(&["digest", "start", "--seeds", "3"]);
    let lines: Vec<Vec<_>> = output.stdout.lines().map(|line| line.split(' ').collect()).collect();
    assert_eq!((output.exit_code, lines.len()), (0, 3), "{}", output.stderr);
    for (index, line) in lines.iter().enumerate() {
        let seed = (index + 1).to_string();
        assert_eq!(line[..2], ["start", &seed]);
        let run = netsplit(&["run", "start", "--seed", &seed, "--json"]).json();
        assert_eq!(run["digest"], line[2]);
    }
    assert_ne!(lines[0][2], lines[1][2]);
    let json = netsplit(&["digest", "start", "--seeds", "3", "--json"]).json();
    assert_eq!(json[2]["digest"], lines[2][2]);
    assert_eq!((&json[2]["lab"], &json[2]["seed"]), (&"start".into(), &3.into()));
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn digest_defaults_to_all_labs() {
    let labs = netsplit(&["labs", "--json"]).json();
    let line_count = netsplit(&["digest"]).stdout.lines().count();
    assert_eq!(line_count, labs.as_array().unwrap().len());
    let from_stdin = run_with_stdin(&["digest", "-"], small_scenario().to_string().as_bytes());
    assert!(from_stdin.stdout.starts_with("- 1 "), "{}{}", from_stdin.stdout, from_stdin.stderr);
}

#[test]
fn help_has_examples() {
    let output = netsplit(&["--help"]);
    assert_eq!(output.exit_code, 0);
    assert!(output.stdout.contains("netsplit run start"), "{}", output.stdout);
    for command in [
        "labs", "run", "claims", "link", "open", "lint", "guide", "new", "export", "latency",
        "validate", "digest",
    ] {
        let output = netsplit(&[command, "--help"]);
        assert_eq!(output.exit_code, 0);
        assert!(output.stdout.contains("Examples:"), "{command}: {}", output.stdout);
    }
    let without_arguments = netsplit(&[]);
    assert_eq!(without_arguments.exit_code, 2);
    assert!(without_arguments.stderr.contains("Getting started"));
}
