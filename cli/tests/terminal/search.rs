//! `search` and `inevitable`.

use serde_json::json;

use crate::harness::{
    netsplit, run_with_stdin, scenario_with_value, small_scenario, write_temp_file,
};

/// The small scenario with a single replica, so that any crash causes an outage.
fn fragile_scenario() -> String {
    scenario_with_value("/nodes/app/replicas", json!(1))
}

#[test]
fn a_failure_is_found_explained_and_saved() {
    let path = write_temp_file("found.json", b"");
    let arguments = ["search", "-", "--runs", "200", "--faults", "1..2", "--save", &path];
    let output = run_with_stdin(&arguments, fragile_scenario().as_bytes());
    assert_eq!(output.exit_code, 1, "{}{}", output.stdout, output.stderr);
    for part in [
        "Small\n",
        "Failed: availability >= 99%",
        "One injected fault reproduces the failure on seed",
        "  at ",
        "#s1=",
    ] {
        assert!(output.stdout.contains(part), "{part}: {}", output.stdout);
    }
    let seed = output.stdout.split("on seed ").nth(1).unwrap().lines().next().unwrap();
    assert_eq!(netsplit(&["run", &path, "--seed", seed]).exit_code, 1, "it fails again");
}

#[test]
fn search_results_do_not_depend_on_the_job_count() {
    let search = |jobs| {
        let arguments = ["search", "-", "--runs", "200", "--json", "--jobs", jobs];
        run_with_stdin(&arguments, fragile_scenario().as_bytes()).json()
    };
    let serial_result = search("1");
    assert_eq!(serial_result["found"]["violated"], "availability >= 99%");
    assert_eq!(serial_result, search("5"));
}

#[test]
fn a_clean_search_bounds_the_failure_probability() {
    let arguments = ["search", "-", "--runs", "60", "--for", "conservation"];
    let output = run_with_stdin(&arguments, small_scenario().to_string().as_bytes());
    assert_eq!(output.exit_code, 0, "{}", output.stdout);
    assert!(
        output.stdout.contains("0 of 60 runs: below 4.9 % with 95 % confidence"),
        "{}",
        output.stdout
    );
}

#[test]
fn a_failure_by_design_was_inevitable_from_the_start() {
    let slow_design = scenario_with_value("/nodes/app/handlers/any/0/work", json!("5s"));
    let arguments = ["inevitable", "-", "--lucks", "10"];
    let output = run_with_stdin(&arguments, slow_design.as_bytes());
    assert_eq!(output.exit_code, 0, "{}", output.stderr);
    assert!(
        output.stdout.contains("10 of 10")
            && output.stdout.contains("does not depend on the seed: 100 %"),
        "{}",
        output.stdout
    );
}

#[test]
fn invalid_searches_are_refused() {
    for (arguments, message) in [
        (["search", "--faults", "3..1"], "an ascending range"),
        (["search", "--for", "happiness"], "found the unknown verdict \"happiness\""),
        (["search", "--runs", "0"], "from 1 to"),
        (["inevitable", "--for", "conservation"], "conservation passes on seed 1"),
        (["inevitable", "--moments", "1"], "from 2 to"),
    ] {
        let [command, option, value] = arguments;
        let output = netsplit(&[command, "start", option, value]);
        assert_eq!(output.exit_code, 2, "{}", output.stdout);
        assert!(output.stderr.contains(message), "{}", output.stderr);
    }
}

#[test]
fn a_clean_search_lists_the_faults_tested() {
    let search = |flags: &[&str]| {
        let arguments = [&["search", "-", "--runs", "8", "--for", "conservation"], flags].concat();
        run_with_stdin(&arguments, small_scenario().to_string().as_bytes())
    };
    let text = search(&[]).stdout;
    for part in
        ["No failure was found", "at most one per run: app/1, app/2", "Zone loss: not tried"]
    {
        assert!(text.contains(part), "{part}: {text}");
    }
    let json = search(&["--json"]).json();
    assert_eq!((&json["holds"], &json["passed"]), (&json!("yes"), &json!(8)));
    assert_eq!(json["space"]["permanent"], json!(["app/1", "app/2"]));
}

#[test]
fn an_undecided_objective_is_inconclusive() {
    let design = scenario_with_value("/objectives/0/want", json!("event_p99 <= 1s"));
    let run = |arguments: &[&str]| run_with_stdin(arguments, design.as_bytes());
    let output = run(&["search", "-", "--runs", "4"]);
    assert_eq!(output.exit_code, 3, "{}{}", output.stdout, output.stderr);
    assert!(output.stdout.contains("do not count as passing: 4 of 4"), "{}", output.stdout);
    assert!(
        !output.stdout.contains("No failure was found") && !output.stdout.contains("95 %"),
        "{}",
        output.stdout
    );
    let json = run(&["search", "-", "--runs", "4", "--json"]).json();
    assert_eq!((&json["holds"], &json["at_most"]), (&json!("undecided"), &json!(null)));
    assert_eq!(json["inconclusive"]["reasons"][0]["first"]["want"], "event_p99 <= 1s");
    let output = run(&["inevitable", "-"]);
    assert_eq!(output.exit_code, 2);
    assert!(output.stderr.contains("the run on seed 1 is inconclusive"), "{}", output.stderr);
}

#[test]
fn an_objective_that_fails_without_faults_fails_the_search() {
    let impossible_slo = scenario_with_value("/objectives/0/want", json!("p99 <= 1us"));
    let output = run_with_stdin(&["search", "-", "--runs", "2"], impossible_slo.as_bytes());
    assert_eq!(output.exit_code, 1, "{}{}", output.stdout, output.stderr);
    assert!(!output.stdout.contains("No failure was found"), "{}", output.stdout);
}

#[test]
fn why_explains_failed_requests_and_late_events() {
    let failing_design =
        scenario_with_value("/nodes/app/handlers/any/0", json!({ "fail": { "503": "50%" } }));
    let text = run_with_stdin(&["why", "-"], failing_design.as_bytes()).stdout;
    assert!(text.contains("Main cause: service unavailable at app."), "{text}");
    let json = run_with_stdin(&["why", "-", "--json"], failing_design.as_bytes()).json();
    assert_eq!(
        (&json["failures"]["causes"][0]["at"], &json["events"]),
        (&json!("app"), &json!(null))
    );
    let text = netsplit(&["why", "exactly-once"]).stdout;
    assert!(text.contains("handler: processing at Payment"), "{text}");
}

#[test]
fn a_fault_that_a_control_names_can_be_shrunk_away() {
    let mut design = crate::harness::small_scenario();
    design["faults"] = serde_json::json!([
        { "name": "blip", "fault": "slow", "at": "1s", "lasts": "100ms", "target": "app/1", "factor": 2 }
    ]);
    design["controls"] = serde_json::json!([
        { "name": "blip", "label": "Blip", "path": "faults.blip.lasts", "from": "100ms", "to": "1s" }
    ]);
    let output = crate::harness::run_with_stdin(&["search", "-"], design.to_string().as_bytes());
    assert_eq!(output.exit_code, 1, "{}{}", output.stdout, output.stderr);
}
