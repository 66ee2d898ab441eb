//! Tests of the commands that give design advice: `guide`, `new`, `lint` and `report`.

use serde_json::json;

use crate::harness::{changed, netsplit, with_input};

#[test]
fn answers_lead_to_decisions_with_reasons_and_labs() {
    let overview = netsplit(&["guide"]);
    assert_eq!(overview.code, 0, "{}", overview.err);
    assert!(overview.out.contains("data=money"), "{}", overview.out);
    let money_advice = netsplit(&["guide", "data=money"]).out;
    assert!(
        money_advice.contains("Consistency: Strong"),
        "{money_advice}"
    );
    assert!(
        money_advice.contains("netsplit run flash-sale"),
        "{money_advice}"
    );
    assert!(
        money_advice.contains("netsplit new data=money > mine.json"),
        "{money_advice}"
    );
    let json = netsplit(&["guide", "data=money", "--json"]).json();
    assert_eq!(json["answers"]["place"], "one");
    assert_eq!(json["decisions"][0]["decision"], "strong");
    let invalid_answer = netsplit(&["guide", "data=gold"]);
    assert_eq!(invalid_answer.code, 2);
    assert!(
        invalid_answer
            .err
            .starts_with("data: found the unknown answer \"gold\"; "),
        "{}",
        invalid_answer.err
    );
}

#[test]
fn a_design_goal_lists_its_patterns_and_labs() {
    assert!(netsplit(&["guide"]).out.contains("--need fault-tolerance"));
    let output = netsplit(&["guide", "--need", "throughput"]).out;
    assert!(output.contains("netsplit run read-replicas"), "{output}");
    let json = netsplit(&["guide", "--need", "consistency", "--json"]).json();
    assert_eq!(json["patterns"][3]["lab"], "idempotency-keys");
    assert_eq!(netsplit(&["guide", "--need", "speed"]).code, 2);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn starter_scenarios_have_no_lint_advice() {
    let templates = netsplit(&["new"]).out;
    assert!(
        templates
            .lines()
            .any(|line| line.trim_start().starts_with("payments ")),
        "{templates}"
    );
    let design = netsplit(&["new", "payments", "load=reads"]);
    let output = with_input(&["lint", "-", "--strict"], design.out.as_bytes());
    assert_eq!(output.code, 0, "{}{}", output.out, output.err);
    for invalid_args in [
        &["new", "gold"][..],
        &["new", "payments", "orders"],
        &["new", "colour=red"],
    ] {
        let output = netsplit(invalid_args);
        assert_eq!(
            (output.code, output.out.as_str()),
            (2, ""),
            "{invalid_args:?}"
        );
    }
}

#[test]
fn new_prints_the_stable_keys_for_scripts() {
    let default_output = netsplit(&["new", "payments"]);
    let stable_json = netsplit(&["new", "payments", "--json"]).json();
    assert!(
        stable_json["objectives"][0]["want"].is_string(),
        "{stable_json}"
    );
    assert_eq!(stable_json["objectives"], default_output.json()["slos"]);
    let open_output = with_input(&["open", "-"], default_output.out.as_bytes());
    assert_eq!(stable_json, open_output.json());
    assert!(netsplit(&["new", "--help"]).out.contains("`objectives`"));
    assert_eq!(netsplit(&["new", "--json"]).code, 2);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn lint_reports_the_measured_benefit_of_a_fix() {
    let overloaded_design = changed("/workload/users/rate", json!("3000/s"));
    let output = with_input(&["lint", "-", "--seeds", "3"], overloaded_design.as_bytes()).out;
    let (_, queue_advice) = output
        .split_once("nodes.app [endless-queue]: ")
        .expect("it is found");
    assert!(queue_advice.contains("As configured: "), "{output}");
    assert!(
        queue_advice.contains("Related lab: backpressure"),
        "{output}"
    );
    let unmeasured_output =
        with_input(&["lint", "-", "--seeds", "0"], overloaded_design.as_bytes()).out;
    assert!(
        !unmeasured_output.contains("As configured: "),
        "{unmeasured_output}"
    );
    assert_eq!(with_input(&["lint", "-", "--seeds", "-1"], b"{}").code, 2);
}

#[test]
fn report_fails_only_on_the_selected_harm() {
    let mut scenario = json!({
        "v": 1, "duration": "7s",
        "nodes": {
            "users": { "kind": "client" },
            "app": { "kind": "service", "concurrency": 1, "handlers": { "any": [{ "work": "5ms" }] } },
        },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "10/s" } },
        "objectives": [{ "want": "p99 <= 1s" }],
    });
    let exit_code = |scenario: &serde_json::Value, flag| {
        with_input(
            &["report", flag, "-", "--fixes", "0"],
            scenario.to_string().as_bytes(),
        )
        .code
    };
    let passing_flag = "--fail-on-harm=slow-dependency,bottleneck";
    let flags = [
        "--json",
        "--fail-on-harm",
        passing_flag,
        "--fail-on-harm=all",
    ];
    assert_eq!(flags.map(|flag| exit_code(&scenario, flag)), [0, 1, 0, 2]);
    scenario["nodes"]["idle"] = json!({ "kind": "service" });
    assert_eq!(exit_code(&scenario, passing_flag), 3);
}
