//! Output files never destroy the input or an earlier result.
#![cfg(unix)]

use std::fs;
use std::path::Path;
use std::process::Command;

use serde_json::json;

use crate::harness::scenario_with_value;

/// Commands that write a file. Each needs the output file's name appended.
const WRITE_COMMANDS: [&str; 4] = [
    "netsplit run in.json --junit",
    "netsplit run in.json --markdown",
    "netsplit search in.json --for 'p99 <= 1us' --runs 1 --save",
    "netsplit optimize in.json --over replicas=1,2 --seeds 2 --svg",
];

/// Runs a shell script in a new folder that contains the failing scenario `in.json`, and asserts that this file is unchanged. Returns both output
/// streams.
fn run_shell_script(script: &str) -> String {
    let folder = tempfile::tempdir().expect("a folder");
    let input = folder.path().join("in.json");
    let scenario = scenario_with_value("/objectives", json!([{ "want": "p99 <= 1us" }]));
    fs::write(&input, &scenario).expect("the folder is writable");
    let binary_folder = Path::new(env!("CARGO_BIN_EXE_netsplit")).with_file_name("");
    let output = Command::new("sh")
        .args(["-c", &format!("exec 2>&1; PATH=\"$0:$PATH\"; {script}")])
        .arg(binary_folder)
        .current_dir(&folder)
        .output()
        .expect("the shell starts");
    assert_eq!(fs::read_to_string(input).ok(), Some(scenario), "{script}");
    String::from_utf8_lossy(&output.stdout).into_owned()
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn the_input_is_refused_as_an_output_under_any_name() {
    for writer in WRITE_COMMANDS {
        let commands =
            ["in.json", "sub/../in.json", "soft", "hard"].map(|name| format!("{writer} {name}"));
        let stdin_command = writer.replace("in.json", "-") + " in.json < in.json";
        for command in commands.into_iter().chain([stdin_command]) {
            let output = run_shell_script(&format!(
                "mkdir sub; ln -s in.json soft; ln in.json hard; {command}; echo $?"
            ));
            assert!(output.ends_with("the input scenario; choose another file\n2\n"), "{output}");
        }
    }
    let output = run_shell_script("netsplit run in.json --junit out --markdown ./out");
    assert!(output.contains("overwrite the output of --junit"), "{output}");
}

#[test]
fn a_failed_write_keeps_the_earlier_file_and_prints_the_result() {
    for writer in WRITE_COMMANDS {
        let output = run_shell_script(&format!(
            "echo earlier > out; trap '' XFSZ; ulimit -f 0; {writer} out; echo $?; cat out; ls -A"
        ));
        assert!(output.ends_with("\n2\nearlier\nin.json\nout\n"), "{output}");
        assert!(output.contains("p99 <= 1us") && !output.contains("Saved"), "{output}");
    }
}

#[test]
fn symbolic_links_and_permissions_are_kept() {
    let output = run_shell_script(
        "umask 022; echo > old; chmod 640 old; ln -s old a; ln -s new b
        netsplit run in.json --junit a --markdown b > /dev/null
        ls -l new old | cut -c1-10; head -c5 old; head -c8 new",
    );
    assert_eq!(output, "-rw-r--r--\n-rw-r-----\n<?xml## Small");
}

#[test]
fn streams_receive_the_output() {
    let expected = run_shell_script("netsplit run in.json --markdown a > b; cat a b");
    for script in [
        "netsplit run in.json --markdown /dev/stdout",
        "netsplit run in.json --markdown /dev/stdout > a; cat a",
        "netsplit run in.json --markdown /dev/fd/3 3> a > b; cat a b",
        "mkfifo a; cat a & netsplit run in.json --markdown a > b; wait; cat b",
    ] {
        assert_eq!(run_shell_script(script), expected, "{script}");
    }
}

#[test]
fn the_command_that_search_suggests_reproduces_the_failure() {
    for name in ["it's a (new) file", "start", "-x", "what?.json", "a#b=c"] {
        let output = run_shell_script(&format!(
            "{}=\"{name}\" | sed -n 's/^Saved: //p' | sh; echo $?",
            WRITE_COMMANDS[2]
        ));
        assert!(output.contains("Small") && output.ends_with("\n1\n"), "{name}: {output}");
    }
}

#[test]
fn a_file_that_cannot_be_replaced_is_overwritten_with_a_note() {
    use std::os::unix::fs::{MetadataExt, PermissionsExt};
    use std::os::unix::process::CommandExt;

    let folder = tempfile::tempdir().unwrap();
    let chmod = |path: &Path, mode| fs::set_permissions(path, PermissionsExt::from_mode(mode));
    let out = folder.path().join("out");
    fs::write(&out, "earlier").unwrap();
    // Root ignores permissions, so run the command as another user, with a copy of the binary that this user can access.
    let copy_status =
        Command::new("cp").arg(env!("CARGO_BIN_EXE_netsplit")).arg(folder.path()).status();
    assert!(copy_status.unwrap().success());
    let mut command = Command::new(folder.path().join("netsplit"));
    if fs::metadata(&out).unwrap().uid() == 0 {
        command.uid(65_534);
    }
    chmod(&out, 0o666).unwrap();
    chmod(folder.path(), 0o555).unwrap();
    let arguments = ["run", "start", "--set", "rate=5/s", "--junit", "out"];
    let output = command.args(arguments).current_dir(&folder).output();
    chmod(folder.path(), 0o700).unwrap();
    let stderr = String::from_utf8(output.unwrap().stderr).unwrap();
    assert!(stderr.contains("overwritten in place"), "{stderr}");
    assert!(fs::read_to_string(out).unwrap().starts_with("<?xml"));
}

#[test]
fn junit_has_no_characters_that_xml_forbids() {
    let xml = run_shell_script(
        "netsplit run in.json --set 'title=a\u{ffff}\u{fffe}\u{1}b' --junit out > /dev/null; cat out",
    );
    assert!(xml.contains("<testsuite name=\"ab: "), "{xml}");
}
