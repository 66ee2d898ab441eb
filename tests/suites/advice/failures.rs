//! Tests that lint reports the causes of a failed check and proposes a fix (a cure) that makes it pass.

use netsplit_analysis::executor::block_on;
use netsplit_analysis::guidance::{Failure, diagnose};
use netsplit_base::summary::CheckOutcome;
use netsplit_labs::presets;
use netsplit_scenario::runner::summarise;
use netsplit_scenario::scenario::Document;
use serde_json::json;

use super::{SEEDS, cases, design_with, simulator};

fn first_failure(document: &Document) -> Failure {
    let failures =
        block_on(diagnose(document, &simulator())).unwrap_or_else(|issues| panic!("{issues}"));
    failures.into_iter().next().expect("a check does not pass")
}

/// Asserts that the cure mentions `remedy` and makes every SLO pass. Reruns the scenario instead of trusting lint's measurement.
fn assert_fix_passes_slos(document: &Document, failure: &Failure, remedy: &str) {
    let Some(cure) = &failure.cure else {
        panic!("no cure for {:?}: {:?}", failure.causes(), failure.no_cure);
    };
    assert!(cure.advice.remedy.contains(remedy), "{}", cure.advice.remedy);
    assert!(cure.advice.lab.is_empty() || presets::find(cure.advice.lab).is_some());
    let fixed_document = cure.advice.mend(document).expect("the cure applies");
    for seed in 1..=SEEDS {
        let objectives = summarise(&fixed_document, seed).expect("it runs").objectives;
        assert!(objectives.iter().all(|slo| slo.holds == CheckOutcome::Yes), "{objectives:?}");
    }
}

#[test]
fn a_healthy_design_has_no_failures() {
    let failures = block_on(diagnose(&design_with(&json!({})), &simulator())).expect("it runs");
    assert!(failures.is_empty(), "{failures:?}");
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn common_failures_get_their_cause_and_a_fix() {
    for case in cases()["cases"].as_array().expect("a list") {
        let document = design_with(&case["set"]);
        let failure = first_failure(&document);
        assert_eq!(
            (failure.rule, failure.path.as_str()),
            ("slo-failed", "objectives.0"),
            "{}",
            case["name"]
        );
        let causes = format!("{:?} {:?}", failure.trigger(), failure.causes());
        for cause in case["causes"].as_array().expect("a list") {
            assert!(causes.contains(cause.as_str().expect("text")), "{}: {causes}", case["name"]);
        }
        if let Some(remedy) = case["cure"].as_str() {
            assert_fix_passes_slos(&document, &failure, remedy);
        } else {
            assert!(failure.cure.is_none(), "{}", case["name"]);
            assert!(failure.no_cure.is_some_and(|text| text.starts_with("No fix was found")));
        }
    }
}

#[test]
fn a_fault_that_does_not_matter_is_not_blamed() {
    let failure = first_failure(&design_with(&json!({ "faults": [
        { "name": "hiccup", "fault": "slow", "at": "2s", "lasts": "1s", "target": "api/1", "factor": 2 },
        { "name": "outage", "fault": "crash", "at": "4s", "target": "search/1" },
    ] })));
    let trigger = failure.trigger().expect("a trigger");
    assert!(trigger.contains("search/1 is down") && !trigger.contains("api/1"), "{trigger}");
}

#[test]
fn an_objective_with_nothing_to_measure_is_inconclusive() {
    let failure = first_failure(&design_with(&json!({
        "nodes.search.handlers.any": [{ "fail": { "400": "100%" } }],
        "objectives": [{ "want": "p99_success <= 1s" }],
    })));
    assert_eq!((failure.rule, failure.holds), ("inconclusive", CheckOutcome::Undecided));
    assert!(failure.causes().join("\n").contains("bad request"), "{:?}", failure.causes());
}

#[test]
fn failing_fast_is_not_a_fix_for_a_latency_slo() {
    // One write in twenty takes 800 ms, so a short timeout would pass the SLO.
    let slow_handler = json!([{ "branch": [{ "weight": 19, "do": [{ "work": "5ms" }] }, { "weight": 1, "do": [{ "work": "800ms" }] }] }]);
    let failure = first_failure(&design_with(&json!({
        "nodes.search.handlers.any": slow_handler, "workload.users.mix.reads": "0%", "objectives": [{ "want": "p99 <= 300ms" }],
    })));
    assert!(failure.cure.is_none(), "{:?}", failure.cure);
}

#[test]
fn waiting_out_an_outage_is_not_a_fix_for_thread_pool_exhaustion() {
    let document = netsplit_tests::labs::document(serde_json::json!({
        "v": 1, "duration": "40s",
        "requests": { "quote": {}, "browse": {} },
        "nodes": {
            "users": { "kind": "client" },
            "shop": { "kind": "service", "threads": 30, "handlers": { "quote": [{ "call": "rates" }], "browse": [{ "work": "5ms" }] } },
            "rates": { "kind": "service", "threads": 500, "handlers": { "any": [{ "wait": "50ms" }] } },
        },
        "calls": { "users->shop": { "timeout": "2s" } },
        "workload": { "users": { "loop": "open", "to": "shop", "rate": "20/s", "mix": { "requests": ["quote", "browse"] } } },
        "faults": [{ "fault": "slow", "at": "5s", "duration": "10s", "target": "rates", "factor": 300 }],
        "slos": ["availability of browse >= 99%"],
    }));
    let failure = first_failure(&document);
    assert_fix_passes_slos(&document, &failure, "");
    let fixed_document = failure.cure.expect("a cure").advice.mend(&document);
    let summary = summarise(&fixed_document.expect("it applies"), 1).expect("it runs");
    let p99 = summary.metric("p99").and_then(|metric| metric.value);
    assert!(p99.expect("p99 is measured") <= 4.0, "{p99:?}");
}
