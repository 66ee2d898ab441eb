//! Clusters: crash detection, false positives from pauses, and leadership.

use serde_json::{Value, json};

use crate::measured::{holds, value};
use netsplit_model::runner::{plan, run};
use netsplit_model::scenario::Document;

const DETECTORS: [&str; 4] = ["timeout", "phi", "probe", "swim"];

/// Six processes monitor each other for 30 s, while the leader serves 100 requests per second.
fn cluster(detector: &Value, changes: &[(&str, Value)]) -> Document {
    let mut document = Document::from_value(json!({
        "v": 1, "duration": "30s",
        "nodes": {
            "users": { "kind": "client" },
            "cluster": { "kind": "cluster", "replicas": 6, "detector": detector }
        },
        "calls": { "users->cluster": { "timeout": "100ms", "retry": { "attempts": 2 } } },
        "network": { "latency": "1ms" },
        "workload": { "users": { "loop": "open", "to": "cluster", "rate": "100/s" } }
    }))
    .unwrap();
    for (path, value) in changes {
        document.set(path, value.clone()).unwrap();
    }
    document
}

#[test]
fn the_next_member_leads_once_a_crash_is_detected() {
    for by in DETECTORS {
        for scope in ["process", "host"] {
            let crash =
                json!([{ "fault": "crash", "at": "10s", "target": "cluster/1", "scope": scope }]);
            let run = run(&cluster(&json!({ "by": by }), &[("faults", crash)]), 1).unwrap();
            let detection = value(&run, "detection");
            assert!((0.5..6.0).contains(&detection), "{by}: {detection}");
            assert!(value(&run, "all_know") >= detection);
            assert_eq!(value(&run, "false_alarms"), 0.0, "{by}");
            // Requests fail only between the crash and its detection.
            let missed = (1.0 - value(&run, "availability")) * 30.0;
            let all_know = value(&run, "all_know");
            assert!(
                missed > detection - 0.5 && missed < all_know + 0.5,
                "{by}, {scope}: {missed} s without an answer, noticed after {detection} s, known after {all_know} s"
            );
            assert!(holds(&run, "one-leader"));
        }
    }
}

/// A resumed process may also suspect its peers, because it received nothing from them during its pause.
#[test]
fn a_long_pause_is_a_false_alarm_and_makes_two_leaders() {
    for by in DETECTORS {
        for (duration, alarms) in [("300ms", false), ("12s", true)] {
            let pause = json!([{ "fault": "pause", "at": "10s", "lasts": duration, "target": "cluster/1" }]);
            let run = run(&cluster(&json!({ "by": by }), &[("faults", pause)]), 1).unwrap();
            assert_eq!(
                value(&run, "false_alarms") > 0.0,
                alarms,
                "{by}, {duration}"
            );
            assert_eq!(holds(&run, "one-leader"), !alarms, "{by}, {duration}");
            assert!(run.summary.metric("detection").unwrap().value.is_none());
        }
    }
}

#[test]
fn a_longer_timeout_trades_false_positives_for_detection_time() {
    let fault =
        |kind| json!([{ "fault": kind, "at": "10s", "lasts": "6s", "target": "cluster/2" }]);
    let measured = |kind, grace: &str, id| {
        let changes = [
            ("faults", fault(kind)),
            ("nodes.cluster.grace", json!(grace)),
        ];
        let run = run(&cluster(&json!({ "by": "timeout" }), &changes), 1).unwrap();
        value(&run, id)
    };
    assert_eq!(measured("pause", "0s", "false_alarms"), 1.0);
    assert_eq!(measured("pause", "5s", "false_alarms"), 0.0);
    let (hasty, patient) = (
        measured("crash", "0s", "detection"),
        measured("crash", "2s", "detection"),
    );
    assert!((patient - hasty - 2.0).abs() < 0.01, "{hasty} {patient}");
}

/// Heartbeats and probes go to every peer; a SWIM member sends the same number of messages in a group of any size.
#[test]
fn only_swim_costs_the_same_in_a_large_group() {
    let cost = |by: &str, replicas: u32| {
        let changes = [("nodes.cluster.replicas", json!(replicas))];
        let run = run(&cluster(&json!({ "by": by }), &changes), 1).unwrap();
        value(&run, "member_messages")
    };
    for (by, few, many) in [
        ("timeout", 5.0, 19.0),
        ("phi", 5.0, 19.0),
        ("probe", 10.0, 38.0),
        ("swim", 2.0, 2.0),
    ] {
        assert!((cost(by, 6) - few).abs() < 0.5, "{by}");
        assert!((cost(by, 20) - many).abs() < 1.0, "{by}");
    }
}

#[test]
fn detector_settings_can_change_during_a_run() {
    for by in DETECTORS {
        let faults = json!([
            { "fault": "set", "at": "5s", "path": "nodes.cluster.grace", "value": "20s" },
            { "fault": "pause", "at": "10s", "lasts": "10s", "target": "cluster/2" }
        ]);
        let run = run(&cluster(&json!({ "by": by }), &[("faults", faults)]), 1).unwrap();
        assert_eq!(value(&run, "false_alarms"), 0.0, "{by}");
    }
}

#[test]
fn a_probe_timeout_above_the_interval_is_rejected() {
    for by in ["probe", "swim"] {
        let document = cluster(&json!({ "by": by, "timeout": "2s" }), &[]);
        let issues = plan(&document).unwrap_err().to_string();
        assert!(
            issues.contains("nodes.cluster.detector.timeout") && issues.contains("found 2s"),
            "{issues}"
        );
    }
}
