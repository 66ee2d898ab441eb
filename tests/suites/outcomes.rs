//! Tests that no verdict passes on an empty or truncated run, and that none fails merely because of a backlog.

use std::collections::BTreeSet;

use netsplit_analysis::experiment::seeds::{self, Design, Estimate};
use netsplit_analysis::experiment::sweep::Threshold;
use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_checker::verdicts::checker::{self, CheckOptions};
use netsplit_engine::plan::RunLimits;
use netsplit_formats::run_export::Format;
use netsplit_labs::presets;
use netsplit_scenario::editing::{self, changed};
use netsplit_scenario::evaluation;
use netsplit_scenario::runner::evaluate_recording;
use netsplit_scenario::scenario::Document;
use netsplit_tests::architecture::architecture;
use netsplit_tests::labs;
use rayon::prelude::*;
use serde_json::{Value, json};

/// Makes every registered verdict an objective of the scenario.
fn with_all_verdicts(mut document: Document) -> Document {
    let slos = evaluation::verdicts().map(|verdict| json!({ "want": verdict.id }));
    document.set("objectives", slos.collect()).expect("a path");
    document
}

fn with_event_limit(document: &Document, events: u64) -> Document {
    let mut limits = RunLimits::default();
    limits.events = events;
    document.clone().with_limits(limits)
}

fn run_summary(document: &Document) -> Summary {
    labs::run(document, 1).summary
}

/// The summary of a run that reaches its end without a single event.
fn empty_run_summary(document: &Document) -> Summary {
    let plan = labs::plan(document).expect("a lab");
    let mut recording = labs::record(&with_event_limit(document, 0), 1);
    recording.truncated = None;
    evaluate_recording(&plan, &recording)
}

/// Returns the verdicts that pass on a complete run, and any wrong results they give on an empty, truncated or unfinished run.
fn audit_verdicts(name: &str, document: &Document) -> (Vec<String>, Vec<String>) {
    let document = with_all_verdicts(document.clone());
    let complete_run = run_summary(&document);
    let passed_verdicts =
        complete_run.verdicts.iter().filter(|verdict| verdict.holds == CheckOutcome::Yes);
    let passed_ids: Vec<_> = passed_verdicts.map(|verdict| verdict.id.clone()).collect();
    let mut without_cool_down = document.clone();
    without_cool_down.set("cool_down", json!("0s")).expect("a path");
    let truncated = run_summary(&with_event_limit(&document, complete_run.events / 2));
    let mut wrong_results = Vec::new();
    for (input, result, allowed) in [
        ("empty", empty_run_summary(&document), &[CheckOutcome::Undecided][..]),
        ("truncated", truncated, &[CheckOutcome::Undecided]),
        (
            "unfinished",
            run_summary(&without_cool_down),
            &[CheckOutcome::Undecided, CheckOutcome::Yes],
        ),
    ] {
        let verdicts = result.verdicts.iter().filter(|verdict| passed_ids.contains(&verdict.id));
        let verdicts = verdicts.filter(|verdict| !allowed.contains(&verdict.holds));
        wrong_results.extend(verdicts.map(|verdict| format!("{name}, {input}: {verdict:?}")));
    }
    (passed_ids, wrong_results)
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn no_verdict_decides_on_empty_truncated_or_unfinished_input() {
    let audits = presets::all().par_iter();
    let audits: Vec<_> = audits.map(|lab| audit_verdicts(lab.id, &lab.document())).collect();
    let mut covered_ids = BTreeSet::new();
    let mut wrong_results = Vec::new();
    for (passed, problems) in audits {
        covered_ids.extend(passed);
        wrong_results.extend(problems);
    }
    // Some verdicts fail in every lab's initial design, so also try the settings of the claims that make them pass.
    let registered_ids: BTreeSet<_> =
        evaluation::verdicts().map(|verdict| verdict.id.to_owned()).collect();
    for lab in presets::all() {
        for claim in &lab.document().scenario().expect("a lab").claims {
            let is_uncovered =
                |id: &String| registered_ids.contains(id) && !covered_ids.contains(id);
            if claim.holds.as_ref().is_some_and(is_uncovered) {
                let document = changed(&lab.document(), &claim.set).expect("a claim");
                let (passed, problems) = audit_verdicts(lab.id, &document);
                covered_ids.extend(passed);
                wrong_results.extend(problems);
            }
        }
    }
    // No claim makes `one-leader` pass, so it needs its own setting.
    let mut long_timeout = presets::named("failure-detection").expect("a lab").document();
    editing::apply(&mut long_timeout, "grace", "5s").expect("a control");
    let (passed, problems) = audit_verdicts("failure-detection", &long_timeout);
    covered_ids.extend(passed);
    wrong_results.extend(problems);
    assert!(wrong_results.is_empty(), "{}", wrong_results.join("\n"));
    assert_eq!(covered_ids, registered_ids, "every verdict needs a lab that passes it");
}

/// Loads a lab and multiplies its request rate by ten.
fn overloaded_lab(lab: &str) -> Document {
    let mut document = presets::named(lab).expect("a lab").document();
    let rate = document.get("workload.users.rate").and_then(Value::as_str);
    let rate = rate.expect("an open loop").replace("/s", "0/s");
    document.set("workload.users.rate", rate.into()).expect("a path");
    document
}

fn run_verdict(document: &Document, id: &str) -> (CheckOutcome, String) {
    let summary = run_summary(&with_all_verdicts(document.clone()));
    let verdict = summary.verdict(id).expect("it applies");
    (verdict.holds, verdict.says.clone())
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_backlog_is_no_violation() {
    for (lab, id) in [
        ("saga-choreography", "orders-whole"),
        ("out-of-order-events", "orders-whole"),
        ("event-sourcing", "replay-equals-state"),
        ("outbox", "rows-and-events"),
        ("exactly-once", "exactly-once"),
    ] {
        let document = overloaded_lab(lab);
        let claims = &document.scenario().expect("a lab").claims;
        let claim = claims.iter().find(|claim| claim.holds.as_deref() == Some(id));
        let correct_design =
            changed(&document, &claim.expect("a correct design").set).expect("a claim");
        let (holds, message) = run_verdict(&correct_design, id);
        assert_ne!(holds, CheckOutcome::No, "{lab}: {message}");
    }
    let (holds, message) = run_verdict(&overloaded_lab("event-sourcing"), "replay-equals-state");
    assert_eq!(holds, CheckOutcome::Undecided, "{message}");
}

/// Users call a service of two replicas for 20 s.
fn service_scenario(faults: &Value) -> Value {
    json!({
        "v": 1, "duration": "20s",
        "nodes": {
            "users": { "kind": "client" },
            "api": { "kind": "service", "replicas": 2, "handlers": { "any": [{ "work": "5ms" }] } }
        },
        "calls": { "users->api": { "retry": { "attempts": 3 } } },
        "workload": { "users": { "loop": "open", "to": "api", "rate": "50/s" } },
        "faults": faults
    })
}

#[test]
fn recovery_passes_only_if_observed() {
    let crash = |target: &str, duration: Option<&str>| {
        let mut fault = json!({ "fault": "crash", "at": "5s", "target": target });
        if let Some(duration) = duration {
            fault["lasts"] = duration.into();
        }
        json!([fault])
    };
    for (faults, expected) in [
        (crash("api", Some("3s")), CheckOutcome::Yes),
        (crash("api/1", None), CheckOutcome::Yes),
        (crash("api", None), CheckOutcome::No),
        (crash("api", Some("120s")), CheckOutcome::Undecided),
        (crash("api", Some("14.5s")), CheckOutcome::Undecided),
        (json!([]), CheckOutcome::Undecided),
    ] {
        let (holds, message) = run_verdict(&labs::document(service_scenario(&faults)), "recovers");
        assert_eq!(holds, expected, "{faults}: {message}");
    }
}

#[test]
fn users_blocked_forever_have_not_recovered() {
    let slow_fault =
        json!([{ "fault": "slow", "at": "5s", "lasts": "1s", "target": "api", "factor": 1000 }]);
    let mut scenario_json = service_scenario(&slow_fault);
    scenario_json["nodes"]["api"]["handlers"]["any"] = json!([{ "work": "100ms" }]);
    scenario_json["workload"]["users"] =
        json!({ "loop": "closed", "to": "api", "users": 5, "think": "10ms" });
    let (holds, message) = run_verdict(&labs::document(scenario_json), "recovers");
    assert_eq!(holds, CheckOutcome::No, "{message}");
}

/// Builds a scenario whose worker takes `work` per event. The broker redelivers an event that is unacknowledged after 1 s.
fn consumer_scenario(work: &str, acknowledge: &str) -> Document {
    labs::document(json!({
        "v": 1, "duration": "20s",
        "nodes": {
            "users": { "kind": "client" },
            "api": { "kind": "service", "handlers": { "any": [{ "publish": "jobs", "to": "broker" }] } },
            "broker": { "kind": "broker", "topics": { "jobs": {
                "to": ["worker"], "delivery": "queue", "parallel": 100, "acknowledge": acknowledge
            } } },
            "worker": { "kind": "service", "concurrency": 100, "handlers": { "any": [{ "work": work }] } }
        },
        "calls": { "broker->worker": { "timeout": "1s" } },
        "workload": { "users": { "loop": "open", "to": "api", "rate": "2/s", "mix": { "reads": "0%" } } }
    }))
}

#[test]
fn a_subscriber_that_publishes_nothing_must_handle_each_event_once() {
    assert_eq!(
        run_verdict(&consumer_scenario("10ms", "after"), "exactly-once").0,
        CheckOutcome::Yes
    );
    assert_eq!(
        run_verdict(&consumer_scenario("1500ms", "after"), "exactly-once").0,
        CheckOutcome::No
    );
}

#[test]
fn an_event_that_is_being_handled_at_the_end_is_not_lost() {
    let (holds, message) = run_verdict(&consumer_scenario("5s", "before"), "no-event-lost");
    assert_eq!(holds, CheckOutcome::Yes, "{message}");
}

#[test]
fn session_guarantees_need_reads_that_return_values() {
    let mut scenario_json = service_scenario(&json!([]));
    scenario_json["workload"]["users"] =
        json!({ "loop": "closed", "to": "api", "users": 3, "think": "50ms", "mix": { "keys": 2 } });
    let result = run_summary(&with_all_verdicts(labs::document(scenario_json)));
    for id in ["read-your-writes", "monotonic-reads", "causal-reads", "sequential"] {
        let verdict = result.verdict(id).expect("it is wanted");
        assert_eq!(verdict.holds, CheckOutcome::Undecided, "{verdict:?}");
    }
}

#[test]
fn a_zero_count_is_inconclusive_if_no_request_succeeded() {
    for (at, expected) in [("0s", CheckOutcome::Undecided), ("10s", CheckOutcome::Yes)] {
        let mut scenario_json =
            service_scenario(&json!([{ "fault": "crash", "at": at, "target": "api" }]));
        scenario_json["objectives"] = json!([{ "want": "duplicates <= 0" }]);
        assert_eq!(run_summary(&labs::document(scenario_json)).outcome(), expected, "{at}");
    }
}

#[test]
fn studies_take_no_number_from_a_truncated_run() {
    let mut scenario_json =
        service_scenario(&json!([{ "fault": "crash", "at": "15s", "target": "api" }]));
    scenario_json["objectives"] = json!([{ "want": "availability >= 99%" }]);
    let document = labs::document(scenario_json);
    let run_once = |document: &Document| [Design::new(document).expect("a design").run(1)];
    let complete = run_once(&document);
    let truncated = run_once(&with_event_limit(&document, 500));
    let count = |answers: &[_], outcome| seeds::count(answers, "availability >= 99%", outcome);
    assert_eq!(
        (count(&complete, CheckOutcome::No), count(&truncated, CheckOutcome::Undecided)),
        (1, 1)
    );
    assert_eq!(seeds::compare(&complete, &truncated), []);
    let means = [&complete, &truncated].map(|answers| Estimate::of_metric("availability", answers));
    let message =
        Threshold::on("availability", &complete[0])[0].says(&["a", "b"].map(String::from), &means);
    assert_eq!(
        message,
        "On average, availability >= 99% passes at none of the measured values. The SLO is inconclusive at b."
    );
}

/// Returns the linearizability verdict of a run, and the checker's verdict on the run's exported history.
fn run_and_export_verdicts(document: &Document) -> Option<[CheckOutcome; 2]> {
    let run = labs::run(document, 1);
    let simulated = run.summary.verdict("linearizable")?.holds;
    let Ok(history) = Format::Edn.write(&run) else {
        return Some([simulated, CheckOutcome::Undecided]);
    };
    let checker_result =
        checker::parse_and_check(history.as_bytes(), &CheckOptions::default(), |_| {});
    Some([simulated, checker_result.expect("a readable history").holds()])
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn an_exported_history_gets_the_verdict_of_its_run() {
    let store_scenario = |store: Value, calls: Value, network: Value| {
        labs::document(json!({
            "v": 1, "duration": "10s", "nodes": { "users": { "kind": "client" }, "db": store },
            "calls": { "users->db": calls }, "network": network,
            "workload": { "users": { "loop": "closed", "to": "db", "users": 5, "think": "5ms", "mix": { "keys": 2 } } }
        }))
    };
    let zero_latency =
        store_scenario(json!({ "kind": "store" }), json!({}), json!({ "latency": "0s" }));
    let mut scenarios = vec![("no latency".to_owned(), zero_latency)];
    for lab in presets::all() {
        scenarios.push((lab.id.to_owned(), lab.document()));
    }
    for lab in ["idempotency-keys", "sharding"].map(|id| presets::named(id).expect("a lab")) {
        for claim in &lab.document().scenario().expect("a lab").claims {
            scenarios
                .push((claim.says.clone(), changed(&lab.document(), &claim.set).expect("a claim")));
        }
    }
    scenarios.extend((0..100).map(|seed| {
        (format!("architecture {seed}"), with_event_limit(&architecture(seed), 40_000))
    }));
    let verdicts = scenarios
        .par_iter()
        .filter_map(|(name, document)| Some((name, run_and_export_verdicts(document)?)));
    let verdicts: Vec<_> = verdicts.collect();
    let mismatches: Vec<_> =
        verdicts.iter().filter(|(_, [simulated, checked])| simulated != checked).collect();
    assert!(mismatches.is_empty(), "{mismatches:?}");
    for outcome in [CheckOutcome::Yes, CheckOutcome::No] {
        assert!(verdicts.iter().any(|(_, pair)| *pair == [outcome; 2]), "{outcome:?}");
    }
}
