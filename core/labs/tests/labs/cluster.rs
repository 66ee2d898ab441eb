//! Clusters: crash detection, false positives from pauses, and leadership.

use netsplit_scenario::runner::{plan, run};
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};

use crate::measured::{metric_value, verdict_passed};

const DETECTORS: [&str; 4] = ["timeout", "phi", "probe", "swim"];

/// Six processes monitor each other for 30 s, while the leader serves 100 requests per second.
fn cluster_scenario(detector: &Value, changes: &[(&str, Value)]) -> Document {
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
    for detector in DETECTORS {
        for scope in ["process", "host"] {
            let crash =
                json!([{ "fault": "crash", "at": "10s", "target": "cluster/1", "scope": scope }]);
            let run = run(&cluster_scenario(&json!({ "by": detector }), &[("faults", crash)]), 1)
                .unwrap();
            let detection = metric_value(&run, "detection");
            assert!((0.5..6.0).contains(&detection), "{detector}: {detection}");
            assert!(metric_value(&run, "all_know") >= detection);
            assert_eq!(metric_value(&run, "false_alarms"), 0.0, "{detector}");
            // Requests fail only between the crash and its detection.
            let downtime = (1.0 - metric_value(&run, "availability")) * 30.0;
            let dissemination_time = metric_value(&run, "all_know");
            assert!(
                downtime > detection - 0.5 && downtime < dissemination_time + 0.5,
                "{detector}, {scope}: {downtime} s without an answer, noticed after {detection} s, known after {dissemination_time} s"
            );
            assert!(verdict_passed(&run, "one-leader"));
        }
    }
}

/// A resumed process may also suspect its peers, because it received nothing from them during its pause.
#[test]
fn a_long_pause_causes_a_false_positive_and_split_brain() {
    for detector in DETECTORS {
        for (duration, expects_alarm) in [("300ms", false), ("12s", true)] {
            let pause = json!([{ "fault": "pause", "at": "10s", "lasts": duration, "target": "cluster/1" }]);
            let run = run(&cluster_scenario(&json!({ "by": detector }), &[("faults", pause)]), 1)
                .unwrap();
            assert_eq!(
                metric_value(&run, "false_alarms") > 0.0,
                expects_alarm,
                "{detector}, {duration}"
            );
            assert_eq!(
                verdict_passed(&run, "one-leader"),
                !expects_alarm,
                "{detector}, {duration}"
            );
            assert!(run.summary.metric("detection").unwrap().value.is_none());
        }
    }
}

#[test]
fn a_longer_timeout_trades_false_positives_for_detection_time() {
    let fault =
        |kind| json!([{ "fault": kind, "at": "10s", "lasts": "6s", "target": "cluster/2" }]);
    let measure = |kind, grace: &str, id| {
        let changes = [("faults", fault(kind)), ("nodes.cluster.grace", json!(grace))];
        let run = run(&cluster_scenario(&json!({ "by": "timeout" }), &changes), 1).unwrap();
        metric_value(&run, id)
    };
    assert_eq!(measure("pause", "0s", "false_alarms"), 1.0);
    assert_eq!(measure("pause", "5s", "false_alarms"), 0.0);
    let without_grace = measure("crash", "0s", "detection");
    let with_grace = measure("crash", "2s", "detection");
    assert!((with_grace - without_grace - 2.0).abs() < 0.01, "{without_grace} {with_grace}");
}

/// Heartbeats and probes go to every peer; a SWIM member sends the same number of messages in a group of any size.
#[test]
fn only_swim_overhead_is_independent_of_cluster_size() {
    let message_rate = |detector: &str, replicas: u32| {
        let changes = [("nodes.cluster.replicas", json!(replicas))];
        let run = run(&cluster_scenario(&json!({ "by": detector }), &changes), 1).unwrap();
        metric_value(&run, "member_messages")
    };
    for (detector, small_group_rate, large_group_rate) in
        [("timeout", 5.0, 19.0), ("phi", 5.0, 19.0), ("probe", 10.0, 38.0), ("swim", 2.0, 2.0)]
    {
        assert!((message_rate(detector, 6) - small_group_rate).abs() < 0.5, "{detector}");
        assert!((message_rate(detector, 20) - large_group_rate).abs() < 1.0, "{detector}");
    }
}

#[test]
fn detector_settings_can_change_during_a_run() {
    for detector in DETECTORS {
        let faults = json!([
            { "fault": "set", "at": "5s", "path": "nodes.cluster.grace", "value": "20s" },
            { "fault": "pause", "at": "10s", "lasts": "10s", "target": "cluster/2" }
        ]);
        let run =
            run(&cluster_scenario(&json!({ "by": detector }), &[("faults", faults)]), 1).unwrap();
        assert_eq!(metric_value(&run, "false_alarms"), 0.0, "{detector}");
    }
}

#[test]
fn a_probe_timeout_above_the_interval_is_rejected() {
    for detector in ["probe", "swim"] {
        let document = cluster_scenario(&json!({ "by": detector, "timeout": "2s" }), &[]);
        let issues = plan(&document).unwrap_err().to_string();
        assert!(
            issues.contains("nodes.cluster.detector.timeout") && issues.contains("found 2s"),
            "{issues}"
        );
    }
}
