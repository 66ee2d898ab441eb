//! Runs the binary and captures its output.

use std::io::Write as _;
use std::path::PathBuf;
use std::process::{Command, Stdio};

use serde_json::{Value, json};

/// Output of a run of the binary.
pub(crate) struct CliOutput {
    /// The exit code.
    pub(crate) exit_code: i32,
    /// The standard output.
    pub(crate) stdout: String,
    /// The standard error.
    pub(crate) stderr: String,
}

impl CliOutput {
    /// The standard output as JSON.
    pub(crate) fn json(&self) -> Value {
        serde_json::from_str(&self.stdout)
            .unwrap_or_else(|error| panic!("{error}: {}{}", self.stdout, self.stderr))
    }
}

/// A command for the binary, with its output streams piped.
pub(crate) fn netsplit_command(arguments: &[&str]) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_netsplit"));
    command.args(arguments).stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
    command
}

/// Runs the binary.
pub(crate) fn netsplit(arguments: &[&str]) -> CliOutput {
    run_with_stdin(arguments, b"")
}

/// Runs the binary with input on standard input.
pub(crate) fn run_with_stdin(arguments: &[&str], input: &[u8]) -> CliOutput {
    let mut child =
        netsplit_command(arguments).stdin(Stdio::piped()).spawn().expect("the binary starts");
    let mut stdin = child.stdin.take().expect("it was asked for");
    // Ignore write errors: the binary may reject the input before reading all of it.
    let _ = stdin.write_all(input);
    drop(stdin);
    let output = child.wait_with_output().expect("the binary ends");
    CliOutput {
        exit_code: output.status.code().expect("no signal ended it"),
        stdout: String::from_utf8(output.stdout).expect("the output is UTF-8"),
        stderr: String::from_utf8(output.stderr).expect("the complaints are UTF-8"),
    }
}

/// A small scenario: users call an app for three seconds.
pub(crate) fn small_scenario() -> Value {
    json!({
        "v": 1,
        "title": "Small",
        "duration": "3s",
        "nodes": {
            "users": { "kind": "client" },
            "app": {
                "kind": "service",
                "replicas": 2,
                "concurrency": 4,
                "handlers": { "any": [{ "work": "exp(5ms)" }] }
            }
        },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "50/s" } },
        "controls": [
            { "name": "slots", "label": "Slots", "path": "nodes.app.concurrency", "from": 1, "at_most": "replicas" },
            { "name": "replicas", "label": "Replicas", "path": "nodes.app.replicas", "from": 1, "to": 9 }
        ],
        "objectives": [{ "want": "availability >= 99%" }],
        "claims": [{ "says": "It is available.", "holds": "availability >= 99%", "seeds": 3 }]
    })
}

/// The small scenario with one value replaced.
pub(crate) fn scenario_with_value(pointer: &str, value: Value) -> String {
    let mut scenario = small_scenario();
    *scenario.pointer_mut(pointer).expect("there is such a place") = value;
    scenario.to_string()
}

/// Writes a file into the tests' temporary folder, and returns its path.
pub(crate) fn write_temp_file(name: &str, bytes: &[u8]) -> String {
    let path = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join(name);
    std::fs::write(&path, bytes).expect("the folder of the tests can be written");
    path.to_str().expect("the path is UTF-8").to_owned()
}
