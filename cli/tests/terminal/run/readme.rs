//! The command lines of `README.md` run, on its scenario.

use std::fs;
use std::path::{Path, PathBuf};

use crate::said::command;

const README: &str = include_str!("../../../../README.md");

/// How the README starts the binary from a checkout.
const CARGO_RUN: &str = "cargo run --release -p netsplit -- ";

/// Arguments that are appended to slow commands, so that they do little work.
const SHORTENED: [(&str, &[&str]); 7] = [
    ("claims", &["start", "--seeds", "1"]),
    ("compare", &["--seeds", "2"]),
    ("inevitable", &["--moments", "2", "--lucks", "2"]),
    ("lint", &["--seeds", "2"]),
    ("search", &["--runs", "2"]),
    ("sweep", &["--seeds", "1"]),
    ("validate", &["--only", "Commit by 2 participants"]),
];

/// The contents of the fenced blocks in a language.
fn blocks(language: &str) -> impl Iterator<Item = &'static str> {
    let fenced = README.split("```").skip(1).step_by(2);
    fenced.filter_map(move |block| block.strip_prefix(language)?.strip_prefix('\n'))
}

/// The code spans of the text between the blocks.
fn spans() -> impl Iterator<Item = &'static str> {
    let prose = README.split("```").step_by(2);
    prose.flat_map(|text| text.split('`').skip(1).step_by(2))
}

/// A folder with the files that the examples read.
fn folder(name: &str) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
    fs::create_dir_all(&folder).expect("the folder of the tests is writable");
    let scenario = blocks("json").next().expect("the README has a scenario");
    let history = "{:process 0, :type :invoke, :f :write, :value 1}\n{:process 0, :type :ok, :f :write, :value 1}\n\
        {:process 0, :type :invoke, :f :read}\n{:process 0, :type :ok, :f :read, :value 1}\n";
    for (file, text) in [
        ("my-system.json", scenario),
        ("history.edn", history),
        ("measured.csv", "12\n15\n9\n31\n14\n11\n18\n52\n13\n10\n"),
    ] {
        fs::write(folder.join(file), text).expect("the folder is writable");
    }
    run(&folder, "export start --as envoy > envoy.yml");
    folder
}

/// Runs the arguments of a command line, with its comment and its `> file`, and returns the exit code.
///
/// The command must print a result. That may be a failed objective (exit code 1), but no refused input.
fn run(folder: &Path, line: &str) -> i32 {
    let words = shlex::split(line).expect("the quotes match");
    let words: Vec<_> = words.iter().map(String::as_str).collect();
    let (arguments, file) = match words.as_slice() {
        [arguments @ .., ">", file] => (arguments, Some(file)),
        arguments => (arguments, None),
    };
    let shortened = SHORTENED.iter().find(|(name, _)| *name == arguments[0]);
    let output = command(arguments)
        .args(shortened.map_or(&[][..], |(_, more)| more))
        .current_dir(folder)
        .output()
        .expect("the binary starts");
    let errors = String::from_utf8_lossy(&output.stderr);
    let code = output.status.code().expect("no signal ended it");
    assert!(code <= 1, "{line}: exit code {code}: {errors}");
    assert!(!output.stdout.is_empty(), "{line}: no output: {errors}");
    if let Some(file) = file {
        fs::write(folder.join(file), output.stdout).expect("the folder is writable");
    }
    code
}

#[test]
fn the_shell_blocks_run() {
    let folder = folder("readme-blocks");
    // `cargo xtask` builds the site and runs these very tests.
    let lines = blocks("sh").flat_map(str::lines);
    let lines: Vec<_> = lines
        .filter(|line| !line.starts_with("cargo xtask "))
        .collect();
    assert!(!lines.is_empty());
    for line in lines {
        let arguments = line
            .strip_prefix(CARGO_RUN)
            .or(line.strip_prefix("netsplit "));
        run(
            &folder,
            arguments.unwrap_or_else(|| panic!("no test runs `{line}`")),
        );
    }
}

#[test]
fn the_scenarios_meet_their_objectives() {
    let folder = folder("readme-scenarios");
    for scenario in blocks("json") {
        fs::write(folder.join("example.json"), scenario).expect("the folder is writable");
        assert_eq!(run(&folder, "run example.json"), 0, "{scenario}");
    }
}

#[test]
fn the_commands_and_options_in_the_text_run() {
    let folder = folder("readme-text");
    let line = |span: &str| match span.split_once(' ')? {
        ("netsplit", name) if !name.contains(' ') => Some(format!("{name} --help")),
        ("netsplit", arguments) => Some(arguments.to_owned()),
        ("--set", _) => Some(format!("run my-system.json {span}")),
        // `inevitable` needs a run that fails.
        ("--for", _) => Some(format!(
            "inevitable my-system.json --set network.latency=100ms {span}"
        )),
        _ => None,
    };
    let lines: Vec<_> = spans().filter_map(line).collect();
    assert!(!lines.is_empty());
    for line in lines {
        run(&folder, &line);
    }
}
