//! The Impact of an incident, and SLOs on a topic.

use netsplit_analysis::diagnosis::answer::Diagnosis;
use netsplit_analysis::diagnosis::review::{Impact, Review, ReviewJob};
use netsplit_analysis::guidance::Job;
use netsplit_labs::presets;
use netsplit_scenario::evaluation::harm_list::Victim;
use netsplit_scenario::results::Damage;
use netsplit_scenario::runner;
use netsplit_session::finding::{Finding, FindingOptions};
use netsplit_tests::labs;
use serde_json::{Value, json};

use super::{broker_design, design, document, service};

fn impact(scenario: &Value) -> Option<Impact> {
    Diagnosis::minimal(&labs::run(&document(scenario), 1), 1).review.impact
}

fn text(scenario: &Value) -> String {
    let impact = impact(scenario).expect("there is an impact");
    assert!(impact.text.sentence_count() <= 3, "{}", impact.text);
    impact.text.to_string()
}

#[test]
fn the_sliced_review_of_the_page_equals_that_of_the_command() {
    let mut scenario = design(&json!([{ "call": "target" }]), &json!({ "kind": "store" }));
    scenario["faults"] = json!([{ "fault": "crash", "target": "target", "at": "3s" }]);
    let document = document(&scenario);
    let run = labs::run(&document, 1);
    let mut diagnosis = Diagnosis::default();
    let run_jobs = |jobs: &[Job]| jobs.iter().map(Job::run).collect();
    diagnosis.review_and_experiment(&document, (&run, 1), &run_jobs, &|| false);
    assert!(diagnosis.review.impact.is_some());
    let mut job = ReviewJob::new(run, 1);
    let sliced = std::iter::repeat_with(|| job.advance(5000)).flatten().next();
    assert_eq!(sliced, Some(diagnosis.review));
}

/// Only the requests of the type `order` call `target`.
fn shop(fault: &Value) -> Value {
    let mut scenario = design(&json!([{ "work": "1ms" }]), &service(&json!([{ "work": "5ms" }])));
    scenario["requests"] =
        json!({ "browse": { "weight": 1 }, "order": { "weight": 1, "operation": "write" } });
    scenario["workload"]["users"]["mix"] = json!({ "requests": ["browse", "order"] });
    scenario["nodes"]["app"]["handlers"]["order"] = json!([{ "call": "target" }]);
    scenario["nodes"]["target"]["label"] = json!("Checkout");
    scenario["faults"] = json!([fault]);
    scenario
}

#[test]
fn an_impact_names_the_incident_its_victim_and_who_is_spared() {
    let crash = json!({ "fault": "crash", "target": "target", "at": "2s", "duration": "3s" });
    assert_eq!(
        text(&shop(&crash)),
        "Checkout is down from 2 to 5 s. Meanwhile, every Order request fails. Browse requests are unaffected."
    );
    let mut masked = shop(&crash);
    masked["calls"] = json!({ "app->target": { "fallback": "static" } });
    assert!(
        text(&masked)
            .contains("No request fails, but meanwhile every Order request gets a fallback.")
    );
}

#[test]
fn a_harmless_incident_is_called_so() {
    let slow =
        json!({ "fault": "slow", "target": "target", "factor": 2, "at": "2s", "duration": "3s" });
    assert!(
        text(&shop(&slow))
            .starts_with("Checkout is 2 times slower from 2 to 5 s. That does no harm")
    );
}

#[test]
fn a_ratio_ends_with_its_harm_although_the_fault_lasts() {
    let replication = json!({ "mode": "leader-follower", "replicas": 2, "acknowledge": "async", "timeout": "2s" });
    let [short, long] = ["20s", "100s"].map(|duration| {
        let mut scenario = design(
            &json!([{ "call": "target" }]),
            &json!({ "kind": "store", "replication": replication }),
        );
        scenario["duration"] = json!(duration);
        scenario["faults"] = json!([{ "fault": "crash", "target": "leader:target", "at": "3s" }]);
        text(&scenario)
    });
    assert_eq!(short, long);
    assert!(short.starts_with("The leader of target is down from 3 s on."), "{short}");
    assert!(short.contains(" sent from 3 to 5"), "{short}");
}

#[test]
fn requests_that_hang_are_dated_by_when_they_were_sent() {
    // The pause outlasts the timeout only for the requests of its first 2 s, which are 80 % of those in 2.5 s.
    let pause = json!({ "fault": "pause", "target": "target", "at": "2s", "duration": "5s" });
    let mut scenario = shop(&pause);
    scenario["calls"] =
        json!({ "users->app": { "timeout": "3s" }, "app->target": { "timeout": "3s" } });
    let text = text(&scenario);
    assert!(text.contains("79 % of Order requests sent from 2 to 4.5 s fail"), "{text}");
}

#[test]
fn a_longer_run_does_not_dilute_an_impact() {
    let slow =
        json!({ "fault": "slow", "target": "target", "factor": 100, "at": "2s", "duration": "1s" });
    let [short, long] = ["10s", "300s"].map(|duration| {
        let mut scenario = shop(&slow);
        scenario["duration"] = json!(duration);
        impact(&scenario).expect("there is an incident").harms
    });
    assert_eq!(short, long);
    // 100 times 5 ms of work, and four hops of 1 ms.
    let [latency, usual] = short[0].values.expect("it is a percentile");
    assert!((latency - 0.504).abs() < 1e-3 && (usual - 0.009).abs() < 1e-3, "{short:?}");
}

#[test]
fn an_incident_is_not_blamed_for_the_usual_failures() {
    let mut scenario = shop(
        &json!({ "fault": "slow", "target": "target", "factor": 2, "at": "2s", "duration": "3s" }),
    );
    scenario["nodes"]["target"]["handlers"]["any"] =
        json!([{ "work": "5ms" }, { "fail": { "503": "30%" } }]);
    assert!(text(&scenario).contains("no more requests fail than usual"));
}

#[test]
fn dropped_work_is_stated_without_an_incident_and_equals_its_metric() {
    let failing = json!([{ "fail": { "503": "100%" } }]);
    let scenario = broker_design(
        json!({ "delivery": "queue", "partitions": 8, "max_deliveries": 2 }),
        &failing,
    );
    let run = labs::run(&document(&scenario), 1);
    let count = run
        .summary
        .metric("dead_letters")
        .and_then(|metric| metric.value)
        .expect("it has a broker");
    let harms = impact(&scenario).expect("events are dropped").harms;
    let found: Vec<_> =
        harms.iter().map(|harm| (harm.damage, &harm.victim, harm.count as f64)).collect();
    assert_eq!(found, [(Damage::DeadLettered, &Victim::Topic("sent".to_owned()), count)]);
    assert!(text(&scenario).ends_with("events on the topic sent end in the dead-letter queue."));
}

#[test]
fn a_failed_async_call_is_lost_work() {
    let mut scenario =
        design(&json!([{ "async": ["target"] }]), &service(&json!([{ "work": "1ms" }])));
    scenario["faults"] =
        json!([{ "fault": "crash", "target": "target", "at": "2020ms", "duration": "3s" }]);
    // 20 requests a second for 3 s.
    assert!(
        text(&scenario).contains("60 async calls from app to target fail"),
        "{}",
        text(&scenario)
    );
}

#[test]
fn a_healthy_design_and_a_lab_have_no_impact() {
    assert_eq!(impact(&broker_design(json!({}), &json!([{ "work": "1ms" }]))), None);
    let lab = labs::run(&presets::first().document(), 1);
    assert_eq!(Diagnosis::minimal(&lab, 1).review, Review::default());
}

#[test]
fn an_slo_can_name_a_topic() {
    let mut scenario = broker_design(json!({}), &json!([{ "work": "1ms" }]));
    scenario["nodes"]["target"]["topics"]["billed"] = json!({ "to": ["mail"], "partitions": 1 });
    scenario["nodes"]["mail"]["handlers"]["billed"] = json!([{ "work": "100ms" }]);
    scenario["nodes"]["app"]["handlers"]["any"] =
        json!([{ "publish": "sent", "to": "target" }, { "publish": "billed", "to": "target" }]);
    scenario["cool_down"] = json!("1s");
    scenario["slos"] = json!(["event_p99 of sent <= 100ms", "event_p99 of billed <= 100ms"]);
    let run = labs::run(&document(&scenario), 1);
    let results: Vec<_> =
        run.summary.objectives.iter().map(|slo| format!("{:?}", slo.holds)).collect();
    assert_eq!(results, ["Yes", "No"]);
    let cause =
        Diagnosis::of(&run, 1).answers[0].cause_text.clone().expect("it is known").to_string();
    assert!(cause.contains("the topic billed has 1 partition"), "{cause}");
    scenario["slos"] = json!(["event_p99 of biled <= 1s"]);
    let problem = runner::plan(&document(&scenario)).expect_err("no such topic").to_string();
    assert!(problem.contains("topic") && problem.contains("billed"), "{problem}");
}

#[test]
fn errors_of_one_replica_that_a_majority_could_outvote_name_its_leadership() {
    let replication = json!({ "mode": "raft", "replicas": 3, "first_leader": 2 });
    let mut scenario = design(
        &json!([{ "call": "target" }]),
        &json!({ "kind": "store", "replication": replication }),
    );
    scenario["faults"] =
        json!([{ "fault": "errors", "target": "target/2", "ratio": "60%", "at": "2s" }]);
    scenario["slos"] = json!(["availability >= 99%"]);
    let (document, options) = (document(&scenario), FindingOptions::default());
    let finding =
        Finding::of(&document, &labs::run(&document, 1), &options).expect("a valid design");
    let parts = finding.diagnosis.expect("a failed SLO").parts;
    assert!(
        parts.iter().any(|(_, text)| text.to_string().contains("errors as the leader")),
        "{parts:?}"
    );
}
