//! Tests that unusual but valid scenarios terminate and account for every request.

use netsplit_analysis::experiment;
use netsplit_base::summary::CheckOutcome;
use netsplit_scenario::runner::{self, Run};
use netsplit_scenario::scenario::Document;
use netsplit_tests::labs;
use serde_json::{Value, json};
#[cfg(target_arch = "wasm32")]
use wasm_bindgen_test::wasm_bindgen_test as test;

use super::watchdog::with_timeout;
use super::{parse_and_plan, scenario_with};

/// Number of events after which a run may be truncated.
const EVENT_BUDGET: u64 = 200_000;

/// Runs a scenario to its end or to the event budget, and checks the result.
fn assert_terminates(name: &str, document: Document) {
    let summary = with_timeout(name, move || {
        let plan = labs::plan(&document).unwrap_or_else(|issues| panic!("refused: {issues}"));
        let recording = labs::simulation(&document, 1).with_budget(EVENT_BUDGET).run();
        runner::evaluate_recording(&plan, &recording)
    });
    for verdict in &summary.verdicts {
        let is_undecidable =
            summary.truncated.is_some() || verdict.says.starts_with("Nothing to check");
        let expected = if is_undecidable { CheckOutcome::Undecided } else { CheckOutcome::Yes };
        assert_eq!(verdict.holds, expected, "{name}: {}", verdict.says);
        assert!(
            !verdict.says.contains("NaN") && !verdict.says.contains("inf"),
            "{name}: {}",
            verdict.says
        );
    }
    for metric in &summary.metrics {
        assert!(metric.value.is_none_or(f64::is_finite), "{name}: {metric:?}");
    }
}

fn assert_all_terminate(cases: &[(&str, Value)]) {
    for (name, changes) in cases {
        let changes = changes.as_object().expect("a patch");
        let changes: Vec<_> =
            changes.iter().map(|(path, value)| (path.as_str(), value.clone())).collect();
        assert_terminates(name, scenario_with(&changes));
    }
}

#[test]
fn empty_and_zero_valued_settings_terminate() {
    assert_all_terminate(&[
        ("no work", json!({ "nodes.app.handlers.any": [{ "work": "0s" }] })),
        ("no steps", json!({ "nodes.app.handlers.any": [] })),
        ("no handlers", json!({ "nodes.app.handlers": {} })),
        ("no handler for writes", json!({ "nodes.app.handlers": { "read": [{ "call": "db" }] } })),
        (
            "parallel calls of nobody",
            json!({ "nodes.app.handlers.any": [{ "parallel": [] }, { "call": "db" }] }),
        ),
        ("no policies", json!({ "calls.app->db": {}, "calls.users->app": {} })),
        (
            "no time at all",
            json!({ "network.latency": "0s", "nodes.db.read": "0s", "nodes.db.write": "0s", "nodes.db.fsync": "0s", "nodes.app.handlers.any": [{ "call": "db" }] }),
        ),
        ("no queue", json!({ "nodes.app.queue": 0, "nodes.app.concurrency": 1 })),
        ("one key", json!({ "workload.users.mix": { "keys": 1, "skew": 5 } })),
        (
            "markup for a label",
            json!({ "nodes.app.label": "<b onclick='x()'>&amp;\u{7}</b>", "title": "</script>" }),
        ),
    ]);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn extreme_overload_terminates() {
    assert_all_terminate(&[
        ("a million requests a second", json!({ "workload.users.rate": "1000000/s" })),
        (
            "a flood behind a cut that heals",
            json!({ "workload.users.rate": "1000000/s", "faults": [{ "fault": "cut", "at": "0s", "lasts": "100ms", "from": ["users"] }] }),
        ),
        (
            "a hundred thousand users in no time",
            json!({ "workload.users": { "loop": "closed", "to": "app", "users": 100_000, "think": "0s" } }),
        ),
        (
            "a timeout that nobody meets",
            json!({ "calls.users->app": { "timeout": "10us", "retry": { "attempts": 100 } } }),
        ),
        ("a byte a second", json!({ "network.bandwidth": "1B" })),
        ("all is lost", json!({ "network.loss": "100%", "network.retransmit": "1ms" })),
        (
            "work for an hour",
            json!({ "nodes.app.handlers.any": [{ "work": "1h" }], "nodes.app.concurrency": 1 }),
        ),
        ("a day", json!({ "duration": "24h", "workload.users.rate": "1000/s" })),
        (
            "a nanosecond of a ramp to nothing",
            json!({ "workload.users.ramp": { "to": "0.001/s", "at": "1s", "over": "1ms" } }),
        ),
    ]);
}

#[test]
fn contradictory_faults_terminate() {
    let with_faults = |faults: Value| json!({ "faults": faults });
    assert_all_terminate(&[
        (
            "crash, pause and restart at once",
            with_faults(json!([
                { "fault": "crash", "at": "1s", "lasts": "300ms", "target": "app" },
                { "fault": "pause", "at": "1s", "lasts": "200ms", "target": "app" },
                { "fault": "restart", "at": "1s", "boot": "100ms", "target": "app/1" },
                { "fault": "crash", "at": "1100ms", "lasts": "300ms", "target": "app", "scope": "host" },
            ])),
        ),
        (
            "cut all, both ways and one way, twice",
            with_faults(json!([
                { "fault": "cut", "at": "1s", "from": ["app"], "lasts": "500ms" },
                { "fault": "cut", "at": "1s", "from": ["app"], "to": ["app"], "lasts": "1us" },
                { "fault": "cut", "at": "1200ms", "from": ["users", "app", "db"], "one_way": true },
            ])),
        ),
        (
            "a parameter with two values at once",
            with_faults(json!([
                { "fault": "set", "at": "1s", "path": "nodes.app.concurrency", "value": 1 },
                { "fault": "set", "at": "1s", "path": "nodes.app.concurrency", "value": 100 },
                { "fault": "set", "at": "500ms", "path": "calls.users->app.timeout", "value": null },
            ])),
        ),
        (
            "slow and fast, clocks ahead and behind",
            with_faults(json!([
                { "fault": "slow", "at": "0s", "target": "app", "factor": 0.01 },
                { "fault": "slow", "at": "0s", "target": "app", "factor": 10_000 },
                { "fault": "clock", "at": "0s", "target": "users", "offset": "24h", "behind": true, "rate": 0.1 },
                { "fault": "clock", "at": "0s", "target": "users", "offset": "24h", "rate": 10 },
            ])),
        ),
        ("after the end", with_faults(json!([{ "fault": "crash", "at": "24h", "target": "db" }]))),
        (
            "on what is gone",
            with_faults(json!([{ "fault": "crash", "at": "1s", "target": "app/7" }])),
        ),
    ]);
}

/// Every delay is zero, so simulated time never advances and only the event budget ends the run.
#[test]
fn a_zero_delay_loop_stops_at_the_event_budget() {
    let document = scenario_with(&[
        ("nodes.app.handlers.any", json!([{ "work": "0s" }])),
        ("network.latency", json!("0s")),
        ("calls", json!({})),
        ("workload.users", json!({ "loop": "closed", "to": "app", "users": 3, "think": "0s" })),
    ]);
    let run: Run = with_timeout("a circle in no time", move || labs::run(&document, 1));
    let message = run.summary.truncated.expect("it ends before its time");
    assert!(message.contains("truncated at 0.000 s"), "{message}");
    assert!(run.summary.verdicts.iter().all(|verdict| verdict.holds == CheckOutcome::Undecided));
}

/// A chain in which each service calls the next one twice: the calls of one request double at each step.
#[test]
fn exponential_fan_out_terminates() {
    let mut scenario = super::valid_scenario();
    for index in 0..60 {
        let callee_name = if index == 59 { "db".to_owned() } else { format!("s{}", index + 1) };
        scenario["nodes"][format!("s{index}")] = json!({ "kind": "service", "handlers": { "any": [{ "call": callee_name }, { "call": callee_name }] } });
    }
    scenario["workload"]["users"]["to"] = json!("s0");
    scenario["calls"] = json!({});
    assert_terminates("work that doubles", labs::document(scenario));
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn huge_handlers_terminate() {
    for step in [json!({ "work": "0s" }), json!({ "call": "db" })] {
        let steps = vec![step; 70_000];
        assert_terminates_or_is_refused(
            "many steps",
            scenario_with(&[("nodes.app.handlers.any", json!(steps))]),
        );
    }
    let callees = vec!["db"; 70_000];
    assert_terminates_or_is_refused(
        "many calls",
        scenario_with(&[("nodes.app.handlers.any", json!([{ "parallel": callees }]))]),
    );
}

/// A very large scenario may be either refused or run.
fn assert_terminates_or_is_refused(name: &str, document: Document) {
    let text = document.text();
    match with_timeout(name, move || parse_and_plan(&text).err()) {
        Some(issues) => issues.0.iter().for_each(super::check_sentence),
        None => assert_terminates(name, document),
    }
}

/// Each of 400 processes runs in its own region, and every caller is linked to every callee.
#[test]
fn one_region_per_process_terminates() {
    let zones =
        |prefix: &str| -> Vec<_> { (0..200).map(|index| format!("{prefix}{index}/a")).collect() };
    let zoned_service = |zones: Vec<String>, handlers: Value| json!({ "kind": "service", "replicas": 200, "zones": zones, "handlers": handlers });
    assert_terminates_or_is_refused(
        "regions",
        scenario_with(&[
            ("nodes.app", zoned_service(zones("x"), json!({ "any": [{ "call": "b" }] }))),
            ("nodes.b", zoned_service(zones("y"), json!({ "any": [] }))),
        ]),
    );
}

/// Each partition affects the links between two services of 200 replicas.
#[test]
fn a_thousand_partitions_terminate() {
    let large_service =
        json!({ "kind": "service", "replicas": 200, "handlers": { "any": [{ "call": "b" }] } });
    let partition = |index: u32| json!({ "fault": "cut", "at": format!("{index}ms"), "lasts": "500ms", "from": ["app"] });
    let partitions: Vec<_> = (0..1000).map(partition).collect();
    assert_terminates_or_is_refused(
        "cuts",
        scenario_with(&[
            ("nodes.app", large_service),
            ("nodes.b", json!({ "kind": "service", "replicas": 200, "handlers": {} })),
            ("faults", json!(partitions)),
        ]),
    );
}

/// Each `set` fault creates its own copy of the settings, which include tables sized for a million keys.
#[test]
#[ignore = "slow: cargo xtask test"]
fn a_thousand_set_faults_on_a_million_keys_terminate() {
    let set_fault = |index: u32| json!({ "fault": "set", "at": format!("{index}ms"), "path": "nodes.app.concurrency", "value": 1 + index });
    let faults: Vec<_> = (0..1000).map(set_fault).collect();
    assert_terminates_or_is_refused(
        "settings",
        scenario_with(&[
            ("workload.users.mix", json!({ "keys": 1_000_000, "skew": 1 })),
            ("faults", json!(faults)),
        ]),
    );
}

/// The notices of a valid scenario.
fn notices_of(document: &Document) -> Vec<String> {
    let (_, notices) = experiment::lint(document).expect("it can be run");
    notices.iter().map(ToString::to_string).collect()
}

#[test]
fn an_unknown_region_gets_a_notice() {
    let document = scenario_with(&[("network.regions", json!({ "home~moon": "80ms" }))]);
    let expected =
        "network.regions.home~moon: no node runs in the region moon, so this latency has no effect";
    assert_eq!(notices_of(&document), [expected]);
}

#[test]
fn a_lag_longer_than_the_run_gets_a_notice() {
    for mode in ["leader-follower", "multi-leader"] {
        let replication = json!({ "mode": mode, "lag": "1h" });
        let document = scenario_with(&[("nodes.db.replication", replication)]);
        let expected = "nodes.db.replication.lag: no write reaches another replica, because the replication lag is 3600s and the run ends after 2s";
        assert_eq!(notices_of(&document), [expected], "{mode}");
    }
}
