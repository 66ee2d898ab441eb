//! Tests of the commands that give design advice: `guide`, `new` and `lint`.

use serde_json::json;

use crate::harness::{netsplit, run_with_stdin, scenario_with_value};

#[test]
fn answers_lead_to_decisions_with_reasons_and_labs() {
    let overview = netsplit(&["guide"]);
    assert_eq!(overview.exit_code, 0, "{}", overview.stderr);
    assert!(overview.stdout.contains("data=money"), "{}", overview.stdout);
    let money_advice = netsplit(&["guide", "data=money"]).stdout;
    assert!(money_advice.contains("Consistency: Strong"), "{money_advice}");
    assert!(money_advice.contains("netsplit run flash-sale"), "{money_advice}");
    assert!(money_advice.contains("netsplit new data=money --yaml > mine.yaml"), "{money_advice}");
    let json = netsplit(&["guide", "data=money", "--json"]).json();
    assert_eq!(json["answers"]["place"], "one");
    assert_eq!(json["decisions"][0]["decision"], "strong");
    let invalid_answer = netsplit(&["guide", "data=gold"]);
    assert_eq!(invalid_answer.exit_code, 2);
    assert!(
        invalid_answer.stderr.starts_with("data: found the unknown answer \"gold\"; "),
        "{}",
        invalid_answer.stderr
    );
}

#[test]
fn a_design_goal_lists_its_patterns_and_labs() {
    assert!(netsplit(&["guide"]).stdout.contains("--need fault-tolerance"));
    let output = netsplit(&["guide", "--need", "throughput"]).stdout;
    assert!(output.contains("netsplit run read-replicas"), "{output}");
    let json = netsplit(&["guide", "--need", "consistency", "--json"]).json();
    assert_eq!(json["patterns"][3]["lab"], "idempotency-keys");
    assert_eq!(netsplit(&["guide", "--need", "speed"]).exit_code, 2);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn starter_scenarios_have_no_lint_advice() {
    let templates = netsplit(&["new"]).stdout;
    assert!(
        templates.lines().any(|line| line.trim_start().starts_with("payments ")),
        "{templates}"
    );
    let design = netsplit(&["new", "payments", "load=reads"]);
    let output = run_with_stdin(&["lint", "-", "--strict"], design.stdout.as_bytes());
    assert_eq!(output.exit_code, 0, "{}{}", output.stdout, output.stderr);
    for invalid_args in
        [&["new", "gold"][..], &["new", "payments", "orders"], &["new", "colour=red"]]
    {
        let output = netsplit(invalid_args);
        assert_eq!((output.exit_code, output.stdout.as_str()), (2, ""), "{invalid_args:?}");
    }
}

#[test]
fn new_prints_the_stable_keys_for_scripts() {
    let default_output = netsplit(&["new", "payments"]);
    let stable_json = netsplit(&["new", "payments", "--json"]).json();
    assert!(stable_json["objectives"][0]["want"].is_string(), "{stable_json}");
    assert_eq!(stable_json["objectives"], default_output.json()["slos"]);
    let open_output = run_with_stdin(&["open", "-"], default_output.stdout.as_bytes());
    assert_eq!(stable_json, open_output.json());
    assert!(netsplit(&["new", "--help"]).stdout.contains("`objectives`"));
    assert_eq!(netsplit(&["new", "--json"]).exit_code, 2);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn lint_reports_the_measured_benefit_of_a_fix() {
    let overloaded_design = scenario_with_value("/workload/users/rate", json!("3000/s"));
    let output =
        run_with_stdin(&["lint", "-", "--seeds", "3", "--all"], overloaded_design.as_bytes())
            .stdout;
    let (_, queue_advice) = output.split_once("nodes.app [endless-queue]: ").expect("it is found");
    assert!(queue_advice.contains("As configured: "), "{output}");
    assert!(queue_advice.contains("Related lab: backpressure"), "{output}");
    let unmeasured_output =
        run_with_stdin(&["lint", "-", "--seeds", "0"], overloaded_design.as_bytes()).stdout;
    assert!(!unmeasured_output.contains("As configured: "), "{unmeasured_output}");
    assert_eq!(run_with_stdin(&["lint", "-", "--seeds", "-1"], b"{}").exit_code, 2);
}

#[test]
fn new_prints_the_same_scenario_as_short_yaml() {
    for template in
        netsplit(&["new"]).stdout.lines().filter_map(|line| line.split_whitespace().next())
    {
        let yaml = netsplit(&["new", template, "--yaml"]).stdout;
        let json = netsplit(&["new", template, "--json"]);
        assert_eq!(run_with_stdin(&["open", "-"], yaml.as_bytes()).json(), json.json());
        assert!(yaml.starts_with("v: 1\n"), "{yaml}");
        assert!(yaml.lines().count() * 2 < json.stdout.lines().count(), "{yaml}");
    }
    assert_eq!(netsplit(&["new", "payments", "--yaml", "--json"]).exit_code, 2);
}
