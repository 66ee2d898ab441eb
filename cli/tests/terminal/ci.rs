//! The commands in docs/ci.md run as written.

use std::fs;
use std::process::Command;

use crate::harness::{run_with_stdin, small_scenario};

#[test]
fn the_documented_ci_workflow_runs() {
    let text = include_str!("../../../docs/ci.md");
    let steps = text.lines().filter_map(|line| line.trim().strip_prefix("- run: netsplit "));
    let steps: Vec<_> = steps.collect();
    assert_eq!(steps.len(), 2, "{steps:?}");
    let folder = std::env::temp_dir().join(format!("netsplit-ci-{}", std::process::id()));
    fs::create_dir_all(folder.join("design")).expect("a folder");
    let fixed_scenario =
        run_with_stdin(&["lint", "-", "--fix"], small_scenario().to_string().as_bytes());
    fs::write(folder.join("design/shop.json"), fixed_scenario.stdout).expect("a file");
    for step in steps {
        let command_line = step.replace("\"$GITHUB_STEP_SUMMARY\"", "summary.md");
        let mut netsplit = Command::new(env!("CARGO_BIN_EXE_netsplit"));
        let output = netsplit.args(command_line.split(' ')).current_dir(&folder).output();
        let output = output.expect("it starts");
        assert!(output.status.success(), "{step}: {}", String::from_utf8_lossy(&output.stderr));
    }
    let files_exist = ["design.xml", "summary.md"].map(|file| folder.join(file).exists());
    fs::remove_dir_all(&folder).expect("it is ours");
    assert_eq!(files_exist, [true, true]);
}
