//! No command reports a truncated run as a pass, and `JUnit` agrees with the exit code.

use serde_json::json;

use crate::harness::{
    CliOutput, netsplit, run_with_stdin, scenario_with_value, small_scenario, write_temp_file,
};

/// Runs a command on the small scenario, truncated after 100 events.
fn run_truncated(command: &str, flags: &[&str]) -> CliOutput {
    let arguments = [&[command, "-", "--max-events", "100"], flags].concat();
    run_with_stdin(&arguments, small_scenario().to_string().as_bytes())
}

#[test]
fn no_command_passes_a_truncated_run() {
    for (command, flags, code, message) in [
        ("run", &[][..], 1, "truncated"),
        ("run", &["--sample", "2"], 1, "truncated"),
        ("claims", &[], 1, "inconclusive on 3"),
        (
            "compare",
            &["--with", "replicas=5", "--seeds", "2"],
            3,
            "Inconclusive: 4 of 4 runs were truncated",
        ),
        (
            "sweep",
            &["--over", "replicas=4,5", "--seeds", "2"],
            3,
            "is inconclusive at every swept value",
        ),
        ("sweep", &["--over", "replicas=4", "--output", "json"], 3, "\"undecided\":true"),
        ("optimize", &["--over", "replicas=4,5"], 3, "2 inconclusive designs"),
        ("record", &["--as", "csv"], 3, "--max-events"),
        ("report", &["--fixes", "0", "--fail-on-harm"], 2, "truncated"),
    ] {
        let output = run_truncated(command, flags);
        let all_output = output.stdout + &output.stderr;
        assert_eq!(output.exit_code, code, "{command}: {all_output}");
        assert!(all_output.contains(message), "{command}: {all_output}");
    }
}

#[test]
fn the_history_of_a_truncated_run_is_not_offered_for_checking() {
    let output = netsplit(&["record", "start", "--as", "edn", "--max-events", "500"]);
    assert_eq!((output.exit_code, output.stdout.as_str()), (2, ""));
    assert!(output.stderr.contains("truncated"), "{}", output.stderr);
}

#[test]
fn every_command_that_simulates_takes_limits() {
    let commands = "run why record compare sweep optimize search inevitable claims lint report digest validate";
    for command in commands.split(' ') {
        let help = netsplit(&[command, "--help"]).stdout;
        assert!(help.contains("--max-memory") && help.contains("--max-events"), "{command}");
    }
    assert_eq!(netsplit(&["link", "start", "--max-memory", "1GB"]).exit_code, 2);
    let output = netsplit(&["run", "start", "--max-memory", "lots"]);
    assert!(output.stderr.contains("expected a size"), "{}", output.stderr);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_retry_storm_above_the_browser_memory_limit_completes() {
    let storm = json!({
        "v": 1, "duration": "180s",
        "nodes": {
            "agents": { "kind": "client" },
            "api": { "kind": "service", "queue": 50, "handlers": { "any": [{ "work": "20ms" }] } }
        },
        "calls": { "agents->api": { "timeout": "1s", "retry": { "attempts": 60 } } },
        "workload": { "agents": { "loop": "open", "to": "api", "rate": "120/s" } },
        "faults": [{ "fault": "crash", "at": "20s", "target": "api", "lasts": "120s" }]
    });
    let is_truncated = |flags: &[&str]| {
        let arguments = [&["run", "-", "--json"], flags].concat();
        run_with_stdin(&arguments, storm.to_string().as_bytes()).json()["truncated"].is_string()
    };
    assert!(is_truncated(&["--max-memory", "64MB"]));
    assert!(!is_truncated(&[]));
}

#[test]
fn junit_failures_agree_with_the_exit_code() {
    let junit_path = write_temp_file("outcomes.xml", b"");
    let stale_reads_lab = netsplit(&["open", "read-replicas"]).json();
    let mut without_slo = stale_reads_lab.clone();
    without_slo["objectives"] = json!([]);
    let mut with_slo = stale_reads_lab;
    with_slo["objectives"] = json!([{ "want": "linearizable" }]);
    for (input, flags, code, element) in [
        (small_scenario().to_string(), &[][..], 0, "<testcase"),
        (
            without_slo.to_string(),
            &[],
            0,
            "<skipped message=\"Failed, but this verdict is reported as a skipped test because it is not listed in `slos`.",
        ),
        (with_slo.to_string(), &[], 1, "<failure"),
        (scenario_with_value("/objectives", json!([{ "want": "recovers" }])), &[], 1, "<error"),
        (scenario_with_value("/objectives", json!([])), &["--max-events", "100"], 1, "<error"),
    ] {
        let arguments = [&["run", "-", "--junit", &junit_path], flags].concat();
        let output = run_with_stdin(&arguments, input.as_bytes());
        let xml = std::fs::read_to_string(&junit_path).expect("it was written");
        let has_failure = xml.contains("<failure") || xml.contains("<error");
        assert_eq!((output.exit_code, has_failure), (code, code != 0), "{xml}");
        assert!(xml.contains(element), "{xml}");
    }
}
