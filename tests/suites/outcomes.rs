//! A pass needs evidence: no verdict passes on an empty or truncated run, and none fails for a backlog.

use std::collections::BTreeSet;

use netsplit_core::experiment::judge;
use netsplit_core::experiment::seeds::{self, Design, Estimate};
use netsplit_core::experiment::sweep::Limit;
use netsplit_core::formats::Format;
use netsplit_core::scenario::{self, Document, RunLimits, changed};
use netsplit_core::summary::{Holds, Summary};
use netsplit_core::verdicts::judge::{self as checker, Question};
use netsplit_core::{observers, presets};
use netsplit_tests::architecture::architecture;
use netsplit_tests::labs;
use rayon::prelude::*;
use serde_json::{Value, json};

/// The scenario with every verdict of the registry as an objective.
fn with_all_verdicts(mut document: Document) -> Document {
    let slos = observers::verdicts().map(|verdict| json!({ "want": verdict.id }));
    document.set("objectives", slos.collect()).expect("a path");
    document
}

fn with_events(document: &Document, events: u64) -> Document {
    let mut limits = RunLimits::default();
    limits.events = events;
    document.clone().with_limits(limits)
}

fn summary(document: &Document) -> Summary {
    labs::run(document, 1).summary
}

/// The summary of a run that reaches its end without a single event.
fn empty_run(document: &Document) -> Summary {
    let plan = labs::plan(document).expect("a lab");
    let mut recording = labs::record(&with_events(document, 0), 1);
    recording.truncated = None;
    judge(&plan, &recording)
}

/// The verdicts that a scenario passes, and the wrong results that these give on incomplete input.
fn audit(name: &str, document: &Document) -> (Vec<String>, Vec<String>) {
    let document = with_all_verdicts(document.clone());
    let whole = summary(&document);
    let passed = whole
        .verdicts
        .iter()
        .filter(|verdict| verdict.holds == Holds::Yes);
    let passed: Vec<_> = passed.map(|verdict| verdict.id.clone()).collect();
    let mut abrupt = document.clone();
    abrupt.set("cool_down", json!("0s")).expect("a path");
    let truncated = summary(&with_events(&document, whole.events / 2));
    let mut wrong = Vec::new();
    for (input, result, allowed) in [
        ("empty", empty_run(&document), &[Holds::Undecided][..]),
        ("truncated", truncated, &[Holds::Undecided]),
        (
            "unfinished",
            summary(&abrupt),
            &[Holds::Undecided, Holds::Yes],
        ),
    ] {
        let verdicts = result
            .verdicts
            .iter()
            .filter(|verdict| passed.contains(&verdict.id));
        let verdicts = verdicts.filter(|verdict| !allowed.contains(&verdict.holds));
        wrong.extend(verdicts.map(|verdict| format!("{name}, {input}: {verdict:?}")));
    }
    (passed, wrong)
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn no_verdict_decides_on_empty_truncated_or_unfinished_input() {
    let audits = presets::all().par_iter();
    let audits: Vec<_> = audits.map(|lab| audit(lab.id, &lab.document())).collect();
    let (mut covered, mut wrong) = (BTreeSet::new(), Vec::new());
    for (passed, problems) in audits {
        covered.extend(passed);
        wrong.extend(problems);
    }
    // A verdict that fails in every lab as it opens passes under the settings of a claim.
    let registry: BTreeSet<_> = observers::verdicts()
        .map(|verdict| verdict.id.to_owned())
        .collect();
    for lab in presets::all() {
        for claim in &lab.document().scenario().expect("a lab").claims {
            let is_new = |id: &String| registry.contains(id) && !covered.contains(id);
            if claim.holds.as_ref().is_some_and(is_new) {
                let document = changed(&lab.document(), &claim.set).expect("a claim");
                let (passed, problems) = audit(lab.id, &document);
                covered.extend(passed);
                wrong.extend(problems);
            }
        }
    }
    // No claim passes `one-leader`.
    let mut long_timeout = presets::named("failure-detection")
        .expect("a lab")
        .document();
    scenario::apply(&mut long_timeout, "grace", "5s").expect("a control");
    let (passed, problems) = audit("failure-detection", &long_timeout);
    covered.extend(passed);
    wrong.extend(problems);
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    assert_eq!(
        covered, registry,
        "every verdict needs a lab that passes it"
    );
}

/// A lab at ten times the rate of its users.
fn overloaded(lab: &str) -> Document {
    let mut document = presets::named(lab).expect("a lab").document();
    let rate = document.get("workload.users.rate").and_then(Value::as_str);
    let rate = rate.expect("an open loop").replace("/s", "0/s");
    document
        .set("workload.users.rate", rate.into())
        .expect("a path");
    document
}

fn verdict(document: &Document, id: &str) -> (Holds, String) {
    let summary = summary(&with_all_verdicts(document.clone()));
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
        let document = overloaded(lab);
        let claims = &document.scenario().expect("a lab").claims;
        let claim = claims
            .iter()
            .find(|claim| claim.holds.as_deref() == Some(id));
        let correct = changed(&document, &claim.expect("a correct design").set).expect("a claim");
        let (holds, says) = verdict(&correct, id);
        assert_ne!(holds, Holds::No, "{lab}: {says}");
    }
    let (holds, says) = verdict(&overloaded("event-sourcing"), "replay-equals-state");
    assert_eq!(holds, Holds::Undecided, "{says}");
}

/// Users call a service of two replicas for 20 s.
fn service(faults: &Value) -> Value {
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
    let crash = |target: &str, lasts: Option<&str>| {
        let mut fault = json!({ "fault": "crash", "at": "5s", "target": target });
        if let Some(lasts) = lasts {
            fault["lasts"] = lasts.into();
        }
        json!([fault])
    };
    for (faults, expected) in [
        (crash("api", Some("3s")), Holds::Yes),
        (crash("api/1", None), Holds::Yes),
        (crash("api", None), Holds::No),
        (crash("api", Some("120s")), Holds::Undecided),
        (crash("api", Some("14.5s")), Holds::Undecided),
        (json!([]), Holds::Undecided),
    ] {
        let (holds, says) = verdict(&labs::document(service(&faults)), "recovers");
        assert_eq!(holds, expected, "{faults}: {says}");
    }
}

#[test]
fn users_blocked_forever_have_not_recovered() {
    let slow =
        json!([{ "fault": "slow", "at": "5s", "lasts": "1s", "target": "api", "factor": 1000 }]);
    let mut value = service(&slow);
    value["nodes"]["api"]["handlers"]["any"] = json!([{ "work": "100ms" }]);
    value["workload"]["users"] =
        json!({ "loop": "closed", "to": "api", "users": 5, "think": "10ms" });
    let (holds, says) = verdict(&labs::document(value), "recovers");
    assert_eq!(holds, Holds::No, "{says}");
}

/// A worker that takes `work` for each event, which the broker delivers again after 1 s.
fn consumer(work: &str, acknowledge: &str) -> Document {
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
        verdict(&consumer("10ms", "after"), "exactly-once").0,
        Holds::Yes
    );
    assert_eq!(
        verdict(&consumer("1500ms", "after"), "exactly-once").0,
        Holds::No
    );
}

#[test]
fn an_event_that_is_being_handled_at_the_end_is_not_lost() {
    let (holds, says) = verdict(&consumer("5s", "before"), "no-event-lost");
    assert_eq!(holds, Holds::Yes, "{says}");
}

#[test]
fn session_guarantees_need_reads_that_return_values() {
    let mut value = service(&json!([]));
    value["workload"]["users"] =
        json!({ "loop": "closed", "to": "api", "users": 3, "think": "50ms", "mix": { "keys": 2 } });
    let result = summary(&with_all_verdicts(labs::document(value)));
    for id in [
        "read-your-writes",
        "monotonic-reads",
        "causal-reads",
        "sequential",
    ] {
        let verdict = result.verdict(id).expect("it is wanted");
        assert_eq!(verdict.holds, Holds::Undecided, "{verdict:?}");
    }
}

#[test]
fn a_count_of_zero_shows_nothing_if_no_request_succeeded() {
    for (at, expected) in [("0s", Holds::Undecided), ("10s", Holds::Yes)] {
        let mut value = service(&json!([{ "fault": "crash", "at": at, "target": "api" }]));
        value["objectives"] = json!([{ "want": "duplicates <= 0" }]);
        assert_eq!(summary(&labs::document(value)).outcome(), expected, "{at}");
    }
}

#[test]
fn studies_take_no_number_from_a_truncated_run() {
    let mut value = service(&json!([{ "fault": "crash", "at": "15s", "target": "api" }]));
    value["objectives"] = json!([{ "want": "availability >= 99%" }]);
    let document = labs::document(value);
    let answers = |document: &Document| [Design::new(document).expect("a design").run(1)];
    let (whole, truncated) = (answers(&document), answers(&with_events(&document, 500)));
    let count = |answers: &[_], outcome| seeds::count(answers, "availability >= 99%", outcome);
    assert_eq!(
        (
            count(&whole, Holds::No),
            count(&truncated, Holds::Undecided)
        ),
        (1, 1)
    );
    assert_eq!(seeds::compare(&whole, &truncated), []);
    let means = [&whole, &truncated].map(|answers| Estimate::of_metric("availability", answers));
    let says = Limit::on("availability", &whole[0])[0].says(&["a", "b"].map(String::from), &means);
    assert_eq!(
        says,
        "On average, availability >= 99% passes at none of the measured values. The SLO is inconclusive at b."
    );
}

/// The run's own verdict, and that of the checker on its exported history.
fn both_verdicts(document: &Document) -> Option<[Holds; 2]> {
    let run = labs::run(document, 1);
    let simulated = run.summary.verdict("linearizable")?.holds;
    let Ok(history) = Format::Edn.write(&run) else {
        return Some([simulated, Holds::Undecided]);
    };
    let checked = checker::judge(history.as_bytes(), &Question::default(), |_| {});
    Some([simulated, checked.expect("a readable history").holds()])
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn an_exported_history_gets_the_verdict_of_its_run() {
    let store = |store: Value, calls: Value, network: Value| {
        labs::document(json!({
            "v": 1, "duration": "10s", "nodes": { "users": { "kind": "client" }, "db": store },
            "calls": { "users->db": calls }, "network": network,
            "workload": { "users": { "loop": "closed", "to": "db", "users": 5, "think": "5ms", "mix": { "keys": 2 } } }
        }))
    };
    let instant = store(
        json!({ "kind": "store" }),
        json!({}),
        json!({ "latency": "0s" }),
    );
    let mut scenarios = vec![("no latency".to_owned(), instant)];
    for lab in presets::all() {
        scenarios.push((lab.id.to_owned(), lab.document()));
    }
    for lab in ["idempotency-keys", "sharding"].map(|id| presets::named(id).expect("a lab")) {
        for claim in &lab.document().scenario().expect("a lab").claims {
            scenarios.push((
                claim.says.clone(),
                changed(&lab.document(), &claim.set).expect("a claim"),
            ));
        }
    }
    scenarios.extend((0..100).map(|seed| {
        (
            format!("architecture {seed}"),
            with_events(&architecture(seed), 40_000),
        )
    }));
    let verdicts = scenarios
        .par_iter()
        .filter_map(|(name, document)| Some((name, both_verdicts(document)?)));
    let verdicts: Vec<_> = verdicts.collect();
    let differing: Vec<_> = verdicts
        .iter()
        .filter(|(_, [simulated, checked])| simulated != checked)
        .collect();
    assert!(differing.is_empty(), "{differing:?}");
    for outcome in [Holds::Yes, Holds::No] {
        assert!(
            verdicts.iter().any(|(_, pair)| *pair == [outcome; 2]),
            "{outcome:?}"
        );
    }
}
