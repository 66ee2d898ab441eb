//! The Impact of an incident, and SLOs on a topic.

use netsplit_analysis::diagnosis::answer::Diagnosis;
use netsplit_analysis::diagnosis::review::{Impact, Review};
use netsplit_analysis::executor::{Serial, Task, block_on};
use netsplit_labs::presets;
use netsplit_scenario::evaluation::harm_list::Victim;
use netsplit_scenario::evaluation::recordings::Recordings;
use netsplit_scenario::results::Damage;
use netsplit_scenario::runner;
use netsplit_session::finding::{Finding, FindingOptions};
use netsplit_tests::labs;
use serde_json::{Value, json};

use super::{broker_design, design, document, service};

fn impact(scenario: &Value) -> Option<Impact> {
    Diagnosis::minimal(&labs::run(&document(scenario), 1), 1, &Recordings::default()).review.impact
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
    block_on(diagnosis.review_and_experiment(&document, (&run, 1), &Serial, &|| false));
    assert!(diagnosis.review.impact.is_some());
    let mut job = Task::new(async move |slices| Review::of(&run, 1, slices).await);
    let mut store = netsplit_analysis::experiment::store::RunStore::default();
    let sliced = std::iter::repeat_with(|| job.advance(5000, &mut store)).flatten().next();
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
        text(&scenario).contains("60 async calls from app to target are never completed"),
        "{}",
        text(&scenario)
    );
}

#[test]
fn an_async_call_that_is_finished_after_its_timeout_is_not_lost() {
    let mut scenario =
        design(&json!([{ "async": ["target"] }]), &service(&json!([{ "work": "10ms" }])));
    scenario["calls"] = json!({ "app->target": { "timeout": "100ms" } });
    scenario["faults"] = json!([{ "fault": "slow", "target": "target", "factor": 30, "at": "2s", "duration": "3s" }]);
    assert!(text(&scenario).contains("That does no harm"), "{}", text(&scenario));
}

#[test]
fn an_impact_outlasts_the_gaps_between_sparse_requests() {
    let mut scenario = design(&json!([{ "work": "3s" }]), &json!({ "kind": "store" }));
    scenario["duration"] = json!("120s");
    scenario["nodes"]["app"]["concurrency"] = json!(1);
    scenario["workload"]["users"]["rate"] = json!("0.25/s");
    scenario["faults"] =
        json!([{ "fault": "pause", "target": "app", "at": "10s", "duration": "15s" }]);
    // Each request, 4 s after the last, makes up for 1 s of the 15 s.
    let until = impact(&scenario).expect("there is an incident").harms[0].until;
    assert!((55.0..75.0).contains(&until), "{until}");
}

#[test]
fn a_slower_median_is_a_harm_although_the_tail_stays() {
    let branches = json!([
        { "weight": 9, "do": [{ "call": "target" }] },
        { "weight": 1, "do": [{ "wait": "1s" }] },
    ]);
    let mut scenario =
        design(&json!([{ "branch": branches }]), &service(&json!([{ "work": "100ms" }])));
    scenario["faults"] =
        json!([{ "fault": "slow", "target": "target", "factor": 3, "at": "2s", "duration": "5s" }]);
    let text = text(&scenario);
    assert!(text.contains("the p50 latency rises from 104 ms to 304 ms"), "{text}");
}

#[test]
fn overwritten_updates_count_without_an_slo() {
    let steps = json!([{ "read": "target" }, { "work": "80ms" }, { "call": "target" }]);
    let mut scenario = design(&steps, &json!({ "kind": "store" }));
    scenario["workload"]["users"]["mix"]["keys"] = json!(1);
    // Requests arrive every 50 ms, so each but the first has read before its predecessor writes.
    let harms = impact(&scenario).expect("updates are lost").harms;
    assert!(harms[0].damage == Damage::Overwrites && harms[0].count > 190, "{harms:?}");
}

#[test]
fn a_chart_shows_an_outage_while_its_requests_hang() {
    let pause = json!({ "fault": "pause", "target": "app", "at": "2s", "duration": "7s" });
    let mut scenario = shop(&pause);
    scenario["calls"] = json!({ "users->app": { "timeout": "4s" } });
    let summary = labs::run(&document(&scenario), 1).summary;
    let chart = summary.charts.iter().find(|chart| chart.id == "availability").expect("charted");
    let values = &chart.lines[0].values;
    // Requests sent from 2 to 5 s time out, from 6 to 9 s.
    assert_eq!([0.45, 0.75].map(|at| values[(at * values.len() as f64) as usize]), [0.0, 1.0]);
}

#[test]
fn a_design_can_fail_to_recover_from_a_spike() {
    let outcomes = [1, 3].map(|attempts| {
        let mut scenario = design(&json!([{ "work": "30ms" }]), &json!({ "kind": "store" }));
        scenario["nodes"].as_object_mut().unwrap().remove("target");
        scenario["duration"] = json!("25s");
        scenario["nodes"]["app"]["concurrency"] = json!(1);
        scenario["calls"] =
            json!({ "users->app": { "timeout": "300ms", "retry": { "attempts": attempts } } });
        scenario["workload"]["users"]["spike"] =
            json!({ "at": "5s", "duration": "1s", "rate": "80/s" });
        scenario["slos"] = json!(["recovers"]);
        format!("{:?}", labs::run(&document(&scenario), 1).summary.objectives[0].holds)
    });
    // The capacity is 33 /s: above the 20 requests a second, and below their 60 attempts.
    assert_eq!(outcomes, ["Yes", "No"]);
}

/// Checks each ratio against the requests that were sent in the time that its sentence names.
#[test]
fn every_stated_ratio_holds_for_its_time_range() {
    let mut checked = 0;
    for seed in 1..=24_u32 {
        let pick =
            |salt: u32, count: u32| ((seed * 31 + salt).wrapping_mul(0x9E37_79B9) >> 16) % count;
        let fault = |at: u32, salt: u32| {
            let kind = ["crash", "pause"][pick(salt, 2) as usize];
            let duration = format!("{}ms", 300 + 450 * pick(salt + 1, 8));
            json!({ "fault": kind, "target": "target/1", "at": format!("{at}s"), "duration": duration })
        };
        let mut scenario = shop(&fault(2, 0));
        scenario["duration"] = json!("16s");
        scenario["faults"] = [fault(2, 0), fault(9, 2)][..=seed as usize % 2].into();
        scenario["nodes"]["target"]["replicas"] = json!(2);
        scenario["workload"]["users"]["arrivals"] = json!("poisson");
        scenario["calls"] =
            json!({ "app->target": { "timeout": format!("{}ms", 100 << (seed % 5)) } });
        let run = labs::run(&document(&scenario), seed);
        let impact = Diagnosis::minimal(&run, seed, &Recordings::default())
            .review
            .impact
            .expect("there is an incident");
        let text = impact.text.to_string();
        let Some((before, after)) = text.split_once(" % of Order requests") else { continue };
        let stated: f64 =
            before.rsplit(' ').next().and_then(|it| it.parse().ok()).expect("a ratio");
        let words: Vec<_> = after.split(' ').filter_map(|word| word.parse::<f64>().ok()).collect();
        let ranges = if after.starts_with(" sent from") {
            vec![(words[0], words[1])]
        } else {
            assert!(before.contains("Meanwhile"), "{text}");
            let ranges = run.summary.faults.iter().map(|fault| (fault.from, fault.to));
            ranges.filter(|(from, _)| before.contains(&format!("from {from} to"))).collect()
        };
        let requests = run.recording.operations.iter().filter(|request| {
            let is_in = |(from, to): &(f64, f64)| (*from..*to).contains(&request.arrived.as_secs());
            request.kind.mutates() && ranges.iter().any(is_in)
        });
        let failures = requests.clone().filter(|request| !request.is_success()).count();
        let actual = 100.0 * failures as f64 / requests.count() as f64;
        assert!((stated - actual).abs() <= 0.5, "seed {seed}: {actual} in {text}");
        checked += 1;
    }
    assert!(checked >= 12, "{checked}");
}

#[test]
fn a_healthy_design_and_a_lab_have_no_impact() {
    assert_eq!(impact(&broker_design(json!({}), &json!([{ "work": "1ms" }]))), None);
    let lab = labs::run(&presets::first().document(), 1);
    assert_eq!(Diagnosis::minimal(&lab, 1, &Recordings::default()).review, Review::default());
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
