//! `guide`, `new`, and what `lint` says of changes: from a few answers to a scenario that runs.

use serde_json::json;

use crate::harness::{changed, netsplit, with_input};

#[test]
fn answers_lead_to_decisions_with_reasons_and_labs() {
    let overview = netsplit(&["guide"]);
    assert_eq!(overview.code, 0, "{}", overview.err);
    assert!(overview.out.contains("data=money"), "{}", overview.out);
    let money = netsplit(&["guide", "data=money"]).out;
    assert!(money.contains("Consistency: Strong"), "{money}");
    assert!(money.contains("netsplit run flash-sale"), "{money}");
    assert!(
        money.contains("netsplit new data=money > mine.json"),
        "{money}"
    );
    let json = netsplit(&["guide", "data=money", "--json"]).json();
    assert_eq!(json["answers"]["place"], "one");
    assert_eq!(json["decisions"][0]["decision"], "strong");
    let wrong = netsplit(&["guide", "data=gold"]);
    assert_eq!(wrong.code, 2);
    assert!(
        wrong
            .err
            .starts_with("data: found the unknown answer \"gold\"; "),
        "{}",
        wrong.err
    );
}

#[test]
fn a_need_leads_to_its_patterns_and_labs() {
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
    let places = netsplit(&["new"]).out;
    assert!(
        places
            .lines()
            .any(|line| line.trim_start().starts_with("payments ")),
        "{places}"
    );
    let design = netsplit(&["new", "payments", "load=reads"]);
    let output = with_input(&["lint", "-", "--strict"], design.out.as_bytes());
    assert_eq!(output.code, 0, "{}{}", output.out, output.err);
    for wrong in [
        &["new", "gold"][..],
        &["new", "payments", "orders"],
        &["new", "colour=red"],
    ] {
        let output = netsplit(wrong);
        assert_eq!((output.code, output.out.as_str()), (2, ""), "{wrong:?}");
    }
}

#[test]
fn new_prints_the_stable_keys_for_scripts() {
    let standard = netsplit(&["new", "payments"]);
    let stable = netsplit(&["new", "payments", "--json"]).json();
    assert!(stable["objectives"][0]["want"].is_string(), "{stable}");
    assert_eq!(stable["objectives"], standard.json()["slos"]);
    let opened = with_input(&["open", "-"], standard.out.as_bytes());
    assert_eq!(stable, opened.json());
    assert!(netsplit(&["new", "--help"]).out.contains("`objectives`"));
    assert_eq!(netsplit(&["new", "--json"]).code, 2);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn lint_reports_the_measured_benefit_of_a_fix() {
    let busy = changed("/workload/users/rate", json!("3000/s"));
    let output = with_input(&["lint", "-", "--seeds", "3"], busy.as_bytes()).out;
    let (_, queue) = output
        .split_once("nodes.app [endless-queue]: ")
        .expect("it is found");
    assert!(queue.contains("As configured: "), "{output}");
    assert!(queue.contains("Related lab: backpressure"), "{output}");
    let without = with_input(&["lint", "-", "--seeds", "0"], busy.as_bytes()).out;
    assert!(!without.contains("As configured: "), "{without}");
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
    let code = |scenario: &serde_json::Value, flag| {
        with_input(
            &["report", flag, "-", "--fixes", "0"],
            scenario.to_string().as_bytes(),
        )
        .code
    };
    let passing = "--fail-on-harm=slow-dependency,bottleneck";
    let flags = ["--json", "--fail-on-harm", passing, "--fail-on-harm=all"];
    assert_eq!(flags.map(|flag| code(&scenario, flag)), [0, 1, 0, 2]);
    scenario["nodes"]["idle"] = json!({ "kind": "service" });
    assert_eq!(code(&scenario, passing), 3);
}
