//! Studies over many runs report the faults and settings that had no effect.

use serde_json::{Value, json};

use crate::harness::{CliOutput, run_with_stdin, small_scenario};

/// Runs a command line on a scenario. `line` is split at spaces.
fn run_on_scenario(line: &str, scenario: &Value) -> CliOutput {
    let arguments: Vec<_> = line.split(' ').collect();
    run_with_stdin(&arguments, scenario.to_string().as_bytes())
}

fn scenario_with_crash(target: &str) -> Value {
    let mut scenario = small_scenario();
    scenario["faults"] =
        json!([{ "name": "c", "fault": "crash", "at": "1s", "lasts": "1s", "target": target }]);
    scenario["calls"] = json!({ "users->app": { "retry": { "attempts": 3 } } });
    scenario
}

const FEW_SEEDS: &str = "--seeds 2 --confirm 2";

#[test]
fn a_design_cannot_win_if_its_fault_target_never_started() {
    let mut scenario = scenario_with_crash("app/3");
    scenario["nodes"]["app"]["autoscale"] = json!({ "min": 2, "max": 4 });
    let no_target_notice = "no target of the fault existed";
    assert!(run_on_scenario("run -", &scenario).stdout.contains(no_target_notice));
    assert!(
        !run_on_scenario("run - --set replicas=3", &scenario).stdout.contains(no_target_notice)
    );

    let line = format!("optimize - --over replicas=2,3 {FEW_SEEDS} --json");
    let result = run_on_scenario(&line, &scenario);
    assert_eq!(result.exit_code, 3, "{}", result.stderr);
    let result = result.json();
    assert_eq!(result["winner"]["passed"], 4);
    assert_eq!(
        result["inconclusive"][0]["reason"].as_str().map(|reason| reason.contains("no target")),
        Some(true)
    );

    let sweep = run_on_scenario("sweep - --over replicas=2,3 --seeds 2", &scenario);
    assert!(sweep.stderr.contains("In 2 of 4 runs, no target"), "{}", sweep.stderr);
}

#[test]
fn a_design_that_leaves_the_failing_zone_empty_is_skipped() {
    let mut scenario = scenario_with_crash("zone:eu/b");
    scenario["nodes"]["app"]["zones"] = json!(["eu/a", "eu/b"]);
    let line = format!("optimize - --over replicas=1,2 {FEW_SEEDS} --json");
    let result = run_on_scenario(&line, &scenario).json();
    assert_eq!(result["designs"][0]["status"], "invalid");
    assert_eq!(result["winner"]["passed"], 4);
    scenario["faults"][0]["target"] = json!("zone:eu/c");
    assert_eq!(run_on_scenario("run -", &scenario).exit_code, 2);
}

#[test]
fn studies_print_the_notices_of_their_designs() {
    let scenario = scenario_with_crash("app/3");
    for (line, notice) in [
        (
            "sweep - --over replicas=1..3 --seeds 1",
            "Notice for replicas=1 and 1 more: faults.c: the fault targets app/3",
        ),
        ("compare - --with replicas=3 --seeds 2", "Notice for A: faults.c"),
        (
            "optimize - --set replicas=3 --over faults.c.at=9s --seeds 2 --confirm 2",
            "Notice: faults.c: the fault starts at 9s",
        ),
    ] {
        let err = run_on_scenario(line, &scenario).stderr;
        assert!(err.contains(notice), "{line}: {err}");
    }
}

#[test]
fn an_unused_seed_is_reported() {
    for line in ["sweep - --over replicas=2", "compare - --with replicas=3"] {
        let err = run_on_scenario(&format!("{line} --seeds 2 --seed 7"), &small_scenario()).stderr;
        assert!(err.contains("Seed 7 is ignored"), "{line}: {err}");
        let command_with_price = format!("{line} --seeds 2 --set nodes.app.price=$70");
        assert_eq!(run_on_scenario(&command_with_price, &small_scenario()).stderr, "");
    }
}

#[test]
fn a_control_and_its_path_cannot_both_vary() {
    for command in ["sweep", "optimize"] {
        let line = format!("{command} - --over replicas=1,2 --over nodes.app.replicas=3,4");
        let result = run_on_scenario(&line, &small_scenario());
        assert_eq!(result.exit_code, 2);
        assert!(result.stderr.contains("both set nodes.app.replicas"), "{}", result.stderr);
    }
}
