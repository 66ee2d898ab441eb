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
fn nodes_in_the_same_state_share_a_clause() {
    for (second, expected) in [
        ("crash", "From 2 to 4 s, app/1 and app/2 are down."),
        ("pause", "From 2 to 4 s, app/1 is down and app/2 is paused."),
    ] {
        let mut design = design(&json!([crash("app/1", 2, 2000), crash("app/2", 2, 2000)]));
        design["faults"][1]["fault"] = second.into();
        let answer = answer(&design);
        assert!(answer["trigger"].as_str().unwrap().starts_with(expected), "{answer}");
    }
}

#[test]
fn a_harmless_member_of_a_series_is_no_trigger() {
    // The backup `app/3` gets no request. The members of a long series are tested by target.
    for (count, kind, slo) in [
        (6, "crash", "availability >= 99.9%"),
        (6, "pause", "p99 <= 50ms"),
        (13, "crash", "availability >= 99.9%"),
    ] {
        let fault = |index: u32| {
            let replica = if index == 1 { 3 } else { index % 2 + 1 };
            json!({ "fault": kind, "target": format!("app/{replica}"), "at": format!("{}ms", 500 * (index + 1)), "duration": "300ms" })
        };
        let mut design = design(&(0..count).map(fault).collect());
        design["calls"]["users->app"]["backups"] = json!(1);
        design["slos"] = json!([slo]);
        let paths: Value =
            (0..count).filter(|index| *index != 1).map(|index| format!("faults.{index}")).collect();
        assert_eq!(answer(&design)["triggers"], paths, "{slo}");
    }
}

#[test]
fn a_system_that_does_not_recover_gets_the_cause_that_outlasts_the_fault() {
    let mut design =
        design(&json!([{ "fault": "pause", "target": "app", "at": "2s", "duration": "1s" }]));
    design["duration"] = json!("15s");
    design["nodes"]["app"]["replicas"] = json!(1);
    design["nodes"]["app"]["threads"] = json!(1);
    design["calls"]["users->app"]["retry"] = json!({ "attempts": 4 });
    design["slos"] = json!(["recovers"]);
    assert_cause(&design, "Retries make up most of the load");
}

#[test]
fn a_notice_blames_no_cleared_fault() {
    // The default service time exceeds the timeout, so every request fails anyway.
    let mut design = design(&json!([crash("app", 1, 5000)]));
    design["nodes"]["app"] = json!({ "kind": "service" });
    design["calls"]["users->app"]["timeout"] = json!("4ms");
    let text = run_with_stdin(&["run", "-"], design.to_string().as_bytes()).stdout;
    let notice = text.lines().find(|line| line.ends_with("[unset-default]"));
    assert!(
        notice.is_some_and(|notice| notice.contains("app does not finish its work in time")),
        "{text}"
    );
}

#[test]
fn the_fix_of_a_lost_message_claims_only_the_seeds_that_lose_it() {
    // The first call to `db` arrives at 20 ms, on the seeds on which the first request makes it.
    let mut design = design(
        &json!([{ "fault": "cut", "from": ["app"], "to": ["db"], "one_way": true, "at": "20ms", "duration": "2us" }]),
    );
    design["nodes"]["db"] = json!({ "kind": "store" });
    design["nodes"]["app"]["handlers"]["any"] = json!([{ "branch": [{ "weight": 1, "do": [{ "call": "db" }] }, { "weight": 1, "do": [] }] }]);
    design["network"] = json!({ "links": { "users->app": { "latency": "10ms" }, "app->db": { "latency": "10ms" } } });
    design["workload"]["users"] = json!({ "loop": "closed", "to": "app", "users": 1, "think_time": "0s", "mix": { "reads": "100%" } });
    design["calls"] = json!({ "app->db": { "timeout": "100ms" } });
    let run = |seed: u32| {
        run_with_stdin(&["run", "-", "--seed", &seed.to_string()], design.to_string().as_bytes())
    };
    let runs: Vec<_> = (1..=8).map(run).collect();
    let mut counts = Vec::new();
    let fails = |run: &crate::harness::CliOutput| run.stdout.contains("availability 99.");
    for seeds in runs.windows(3).filter(|seeds| fails(&seeds[0])) {
        let count = seeds.iter().filter(|run| fails(run)).count();
        let claim = ["the only one of 3", "on the 2 of 3 seeds", "on 3 of 3 seeds"][count - 1];
        assert!(seeds[0].stdout.contains(claim), "{}", seeds[0].stdout);
        counts.push(count);
    }
    assert!(counts.iter().any(|count| *count < 3), "{counts:?}");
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
    assert_cause(&slow, "all threads of app/2 are busy. Round-robin balancing sends");
    assert_cause(
        &design(&json!([crash("app/1", 2, 2000), crash("app/3", 2, 2000)])),
        "2 replicas of app are down",
    );
    let mut paused =
        design(&json!([{ "fault": "pause", "target": "app", "at": "2s", "duration": "2s" }]));
    paused["slos"] = json!(["p99 <= 50ms"]);
    assert_cause(&paused, "app is paused, so the slowest requests spend 300 ms waiting");
}

#[test]
fn a_cause_blames_no_cleared_fault() {
    // Every request fails anyway, although most of them meet the crash first.
    let mut design = design(&json!([crash("app", 1, 5000)]));
    design["calls"]["users->app"]["timeout"] = json!("9ms");
    assert_eq!(
        assert_cause(&design, "app does not finish its work in time")["triggers"],
        json!([])
    );
}

#[test]
fn a_cause_names_the_policy_that_makes_it_matter() {
    let mut errors =
        design(&json!([{ "fault": "errors", "target": "app/2", "at": "0s", "ratio": "100%" }]));
    errors["nodes"]["app"]["handlers"]["any"] = json!([{ "wait": "200ms" }]);
    assert_cause(&errors, "app/2 returns errors");
    errors["calls"]["users->app"]["balance"] = json!("least-outstanding");
    assert_cause(&errors, "of the calls to app/2, because it fails fast");
    for (rate, expected) in
        [("120/s", "too small a burst"), ("30/s", "The load exceeds the rate limit")]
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
        answer["trigger"].as_str().unwrap().contains("A message from users to app is lost"),
        "{answer}"
    );
}
