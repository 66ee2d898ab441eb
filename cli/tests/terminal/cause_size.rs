//! A trigger or a cause names all that is to blame, and nothing else.

use serde_json::{Value, json};

use crate::harness::run_with_stdin;

/// Users who call `app`, which is a service with three replicas.
pub(crate) fn design(faults: &Value) -> Value {
    json!({
        "v": 1, "duration": "8s", "warm_up": "0s",
        "nodes": {
            "users": { "kind": "client" },
            "app": { "kind": "service", "replicas": 3, "handlers": { "any": [{ "work": "10ms" }] } }
        },
        "calls": { "users->app": { "timeout": "300ms", "balance": "round-robin" } },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "60/s", "mix": { "reads": "100%" } } },
        "faults": faults,
        "slos": ["availability >= 99.9%"]
    })
}

pub(crate) fn crash(target: &str, at: u32, millis: u32) -> Value {
    json!({ "fault": "crash", "target": target, "at": format!("{at}s"), "duration": format!("{millis}ms") })
}

fn answer(design: &Value) -> Value {
    run_with_stdin(&["run", "-", "--json"], design.to_string().as_bytes()).json()["diagnosis"][0]
        .clone()
}

#[track_caller]
fn assert_cause(design: &Value, expected: &str) -> Value {
    let answer = answer(design);
    assert!(answer["cause"].as_str().is_some_and(|cause| cause.contains(expected)), "{answer}");
    answer
}

#[test]
fn faults_that_do_equal_harm_are_one_trigger() {
    // With a step of 0 ms, the faults are a series of equal ones.
    for (count, step) in [(2, 0), (3, 0), (6, 0), (6, 10)] {
        let faults = (0..count)
            .map(|index| crash(&format!("app/{}", index % 3 + 1), index + 1, 700 + index * step));
        let mut design = design(&faults.chain([crash("idle", 1, 700)]).collect());
        design["nodes"]["idle"] = json!({ "kind": "store" });
        let answer = answer(&design);
        let paths: Value = (0..count).map(|index| format!("faults.{index}")).collect();
        assert_eq!(answer["triggers"], paths);
        assert!(
            answer["trigger"].as_str().unwrap().ends_with("availability is 100 %."),
            "{answer}"
        );
    }
}

#[test]
fn equal_hops_are_one_cause() {
    let mut design = design(&json!([]));
    design["nodes"]["app"]["handlers"]["any"] = json!([{ "call": "db" }]);
    design["nodes"]["db"] = json!({ "kind": "store" });
    design["network"] = json!({ "links": { "users->app": { "latency": "40ms" }, "app->db": { "latency": "40ms" } } });
    design["slos"] = json!(["p99 <= 50ms"]);
    assert_cause(&design, "160 ms on 2 similar network hops");
}

#[test]
fn a_cause_counts_the_replicas_that_are_down_or_saturated() {
    let mut slow =
        design(&json!([{ "fault": "slow", "target": "app/2", "at": "0s", "factor": 9 }]));
    slow["nodes"]["app"]["threads"] = json!(1);
    assert_cause(
        &slow,
        "All threads of app/2 are busy. app/2's queue is too long. Round-robin balancing sends",
    );
    assert_cause(
        &design(&json!([crash("app/1", 2, 2000), crash("app/3", 2, 2000)])),
        "2 replicas of app are down",
    );
    let mut paused =
        design(&json!([{ "fault": "pause", "target": "app", "at": "2s", "duration": "2s" }]));
    paused["slos"] = json!(["p99 <= 50ms"]);
    assert_cause(&paused, "waiting for app while it is paused");
}

#[test]
fn a_cause_blames_no_cleared_fault() {
    // Every request fails anyway, although most of them meet the crash first.
    let mut design = design(&json!([crash("app", 1, 5000)]));
    design["calls"]["users->app"]["timeout"] = json!("9ms");
    assert_eq!(assert_cause(&design, "app is too slow")["triggers"], json!([]));
}

#[test]
fn a_cause_names_the_policy_that_makes_it_matter() {
    let mut errors =
        design(&json!([{ "fault": "errors", "target": "app/2", "at": "0s", "ratio": "100%" }]));
    errors["nodes"]["app"]["handlers"]["any"] = json!([{ "wait": "200ms" }]);
    assert_cause(&errors, "app/2 returns errors. Requests fail.");
    errors["calls"]["users->app"]["balance"] = json!("least-outstanding");
    assert_cause(&errors, "of the calls to app/2, because it fails fast");
    for (rate, expected) in [("120/s", "too small a burst"), ("30/s", "The load exceeds the limit")]
    {
        let mut limited = design(&json!([]));
        limited["calls"]["users->app"]["limit"] =
            json!({ "by": "token-bucket", "rate": rate, "burst": 1, "wait": "0s" });
        assert_cause(&limited, expected);
    }
}

#[test]
fn a_lost_message_is_no_partition() {
    let loss = json!({ "fault": "cut", "from": ["users"], "to": ["app"], "one_way": true, "at": "10ms", "duration": "2us" });
    let mut design = design(&json!([loss]));
    design["network"] = json!({ "links": { "users->app": { "latency": "10ms" } } });
    design["workload"]["users"] =
        json!({ "loop": "closed", "to": "app", "users": 1, "think_time": "0s" });
    design["calls"]["users->app"]["timeout"] = json!("100ms");
    let answer = assert_cause(&design, "A message between users and app is lost");
    assert!(
        answer["trigger"].as_str().unwrap().contains("a message from users to app is lost"),
        "{answer}"
    );
}
