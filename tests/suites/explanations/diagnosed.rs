//! The diagnosis on a screen agrees with the numbers and the figure beside it.

use netsplit_analysis::diagnosis::answer::Diagnosis;
use netsplit_analysis::diagnosis::measure_causes;
use netsplit_analysis::executor::{Serial, block_on};
use netsplit_base::time::Instant;
use netsplit_replay::figures::drawing::{self, Style};
use netsplit_replay::replay::Replay;
use netsplit_scenario::runner::Run;
use netsplit_scenario::scenario::Document;
use netsplit_session::finding::{Finding, FindingOptions};
use netsplit_tests::labs;
use serde_json::{Value, json};

fn diagnose(replication: &Value, slo: &str, faults: &[Value]) -> (Run, Finding) {
    let document = super::document(&json!({
        "v": 1, "duration": "12s", "warm_up": "1s", "cool_down": "1s", "slos": [slo], "faults": faults,
        "nodes": { "users": { "kind": "client" }, "db": { "kind": "store", "replication": replication } },
        "calls": { "users->db": { "timeout": "500ms" } },
        "workload": { "users": { "loop": "open", "to": "db", "rate": "30/s", "mix": { "reads": "0%", "keys": 1000 } } },
    }));
    let run = labs::run(&document, 1);
    let finding = Finding::of(&document, &run, &FindingOptions::default()).expect("valid");
    (run, finding)
}

fn crash(target: &str, at: &str, duration: &str) -> Value {
    json!({ "fault": "crash", "target": target, "at": at, "duration": duration })
}

fn part(finding: &Finding, label: &str) -> String {
    let parts = &finding.diagnosis.as_ref().expect("a failed SLO").parts;
    parts.iter().find(|(other, _)| other == label).expect(label).1.to_string()
}

#[test]
fn a_trigger_names_its_metric_by_the_label() {
    let replication = json!({ "mode": "leader-follower", "acknowledge": "async", "lag": "500ms" });
    let (run, finding) = diagnose(&replication, "writes_lost <= 0", &[crash("db/1", "3s", "6s")]);
    let name = &run.summary.metric("writes_lost").unwrap().name;
    let trigger = part(&finding, "Trigger");
    assert!(
        trigger.ends_with(&format!("the number of {} is 0.", name.to_lowercase())),
        "{trigger}"
    );
}

#[test]
fn a_part_of_the_time_without_a_leader_is_not_given_as_the_whole() {
    let replication = json!({ "mode": "raft", "election_timeout": "700ms" });
    let (_, finding) = diagnose(&replication, "leaderless <= 1s", &[crash("db", "5s", "2s")]);
    let cause = part(&finding, "Cause");
    assert!(
        cause.contains("no working leader for 2.00 s, of 2.") && cause.ends_with(" s in all."),
        "{cause}"
    );
}

#[test]
fn a_harmless_crash_is_quiet_in_a_cluster_and_in_lanes() {
    let faults = [crash("db/3", "2s", "1s"), crash("db", "5s", "5s")];
    let (run, finding) = diagnose(&json!({ "mode": "raft" }), "leaderless <= 1s", &faults);
    let replay = Replay::new(run.plan.clone(), run.recording.clone());
    measure_causes(&replay, &run);
    replay.set_highlight(finding.highlight());
    let draw = |id, at| drawing::of(&replay.figure(id, Instant::from_secs(at)).unwrap()).clone();
    let styles = [2.5, 7.0].map(|at| draw("consensus", at).cards[2].tag.style);
    assert_eq!(styles, [Style::Idle, Style::Bad]);
    let timeline = draw("timeline:replicas", 7.0);
    let outages = timeline.lanes[2].bars.iter().filter(|bar| bar.label.text == "down");
    assert_eq!(outages.map(|bar| bar.label.style).collect::<Vec<_>>(), styles);
}

/// A quorum of two is 80 ms away from Europe and the US, and 240 ms from Asia.
fn three_regions(faults: &Value) -> Document {
    let zones = ["us/a", "eu/a", "asia/a"];
    super::document(&json!({
        "v": 1, "duration": "12s", "slos": ["p99 <= 200ms"], "faults": faults,
        "nodes": {
            "users": { "kind": "client" },
            "api": { "kind": "service", "replicas": 3, "zones": zones, "handlers": { "any": [{ "call": "db" }] } },
            "db": { "kind": "store", "zones": zones, "replication": { "mode": "quorum", "replicas": 3, "read": 2, "write": 2, "read_before_write": false } },
        },
        "calls": { "users->api": { "timeout": "1s" }, "api->db": { "timeout": "900ms", "balance": "nearest" } },
        "network": { "inter_region": "10ms", "regions": { "us~eu": "40ms", "us~asia": "120ms", "eu~asia": "130ms" } },
        "workload": { "users": { "loop": "open", "to": "api", "rate": "30/s" } },
    }))
}

#[test]
fn a_distant_quorum_is_shown_among_the_regions() {
    let document = three_regions(&json!([]));
    let finding = Finding::of(&document, &labs::run(&document, 1), &FindingOptions::default());
    assert_eq!(finding.expect("valid").figure, "system");
}

#[test]
fn a_service_leaves_a_region_that_is_far_away_but_not_one_that_fails() {
    let fix = |faults| {
        let document = three_regions(&faults);
        let run = labs::run(&document, 1);
        let mut diagnosis = Diagnosis::of(&run, 1);
        block_on(diagnosis.experiment(&document, (&run, 1), &Serial, &|| false));
        json!(diagnosis.answers)[0]["fix"]["set"].clone()
    };
    let without_asia = json!([r#"nodes.api.zones=["us/a","eu/a"]"#]);
    assert_eq!(fix(json!([])), without_asia);
    let slow_asia = json!({ "fault": "slow", "target": "region:asia", "at": "0s", "factor": 2 });
    assert_ne!(fix(json!([slow_asia])), without_asia);
}
