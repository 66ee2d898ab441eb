//! Known-answer cases from the shared data: measurements of real servers, and models with a derived result.
//!
//! Each line of a folder's `cases.jsonl` gives a command's arguments, its allowed exit codes, and bounds on metrics averaged over `seeds` runs. The
//! optional `then` key gives a second command, which reads the first command's output.

use std::path::Path;

use serde_json::Value;

use crate::harness::{CliOutput, netsplit, run_with_stdin};

/// Returns the arguments in `case[key]`, with `{}` and file names replaced by paths.
fn case_arguments(case: &Value, key: &str, folder: &Path) -> Vec<String> {
    let words = case[key].as_array().into_iter().flatten();
    let resolve = |word: &str| {
        let word = word.replace("{}", case["file"].as_str().unwrap_or_default());
        let path = folder.join(&word);
        if path.is_file() { path.display().to_string() } else { word }
    };
    words.filter_map(Value::as_str).map(resolve).collect()
}

/// The runs of a case, one for each seed.
fn run_case(case: &Value, folder: &Path) -> Vec<CliOutput> {
    let [first_command, second_command] =
        ["args", "then"].map(|key| case_arguments(case, key, folder));
    let mut args: Vec<_> = first_command.iter().map(String::as_str).collect();
    let mut input = String::new();
    if !second_command.is_empty() {
        input = netsplit(&args).stdout;
        args = second_command.iter().map(String::as_str).collect();
    }
    let mut outputs = vec![run_with_stdin(&args, input.as_bytes())];
    for seed in 2..=case["seeds"].as_u64().unwrap_or(1) {
        let seed = seed.to_string();
        let seeded_args = [&args[..], &["--seed", &seed]].concat();
        outputs.push(run_with_stdin(&seeded_args, input.as_bytes()));
    }
    outputs
}

/// The first expectation that a case does not meet.
fn first_failure(case: &Value, folder: &Path) -> Option<String> {
    let runs = run_case(case, folder);
    let expected_exit = &case["exit"];
    let allowed_codes =
        expected_exit.as_array().map_or(std::slice::from_ref(expected_exit), Vec::as_slice);
    if let Some(run) = runs.iter().find(|run| !allowed_codes.contains(&run.exit_code.into())) {
        return Some(format!("exit code {}: {}", run.exit_code, run.stderr));
    }
    let mut metrics = case["metrics"].as_object().into_iter().flatten();
    metrics.find_map(|(name, bounds)| {
        let as_number = |value: &Value| value.as_f64().unwrap_or(f64::NAN);
        let sum: f64 = runs.iter().map(|run| as_number(&run.json()["summary"][name])).sum();
        let mean = sum / runs.len() as f64;
        let is_in_bounds = (as_number(&bounds[0])..=as_number(&bounds[1])).contains(&mean);
        (!is_in_bounds).then(|| format!("{name} is {mean}, expected {bounds}"))
    })
}

fn assert_cases_pass(folder: &str) {
    let folder = crate::shared_data::path(folder);
    let text = std::fs::read_to_string(folder.join("cases.jsonl")).expect("the folder has cases");
    assert_ne!(text, "");
    let failures = text.lines().filter_map(|line| {
        let case: Value = serde_json::from_str(line).expect("a case is JSON");
        let has_patterns = case.get("match").or(case.get("nomatch")).is_some();
        assert!(!has_patterns, "this runner does not check patterns: {line}");
        Some(format!("{}: {}", case["file"], first_failure(&case, &folder)?))
    });
    let failures: Vec<_> = failures.collect();
    assert!(failures.is_empty(), "{failures:#?}");
}

#[test]
#[ignore = "needs the shared data"]
fn shared_data_imported_configurations_match_real_servers() {
    assert_cases_pass("cases/servers");
}

#[test]
#[ignore = "needs the shared data"]
fn shared_data_model_cases_pass() {
    assert_cases_pass("cases/models");
}
