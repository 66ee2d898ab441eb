//! The cost of simulating and of checking a scenario is at most linear in its number of events.
//!
//! Each test doubles one dimension of a scenario and compares counted steps. There are at most twice as many events then,
//! so there may be at most twice as many steps, and a few more for logarithms. If the dimension adds no events, such as
//! the window of a breaker, the number of steps must stay the same.
//!
//! The tests see every loop of our code, and of generic functions of the standard library, in running, metrics and
//! verdicts, as soon as its superlinear part is a tenth of all steps at the size of the test. They do not see copying and
//! filling of memory, the cost of allocation, dimensions and combinations that no test names, and views, which are made
//! from parts of a run.
//!
//! These tests need a build that counts steps: `cargo xtask test growth` makes it. Other commands ignore them.

use std::env;

use netsplit_analysis::diagnosis::answer::Diagnosis;
use netsplit_scenario::scenario::Document;
use netsplit_tests::{counted, labs};
use serde_json::{Value, json};

/// Allowed growth of steps if there are twice as many events.
const LINEAR: f64 = 2.2;

/// Allowed growth of steps if there are as many events.
const CONSTANT: f64 = 1.1;

/// Allowed growth of the checking steps with as many events and twice as many processes. Charts read the series of each
/// process, which is a small part of the total.
const PER_PROCESS: f64 = 1.25;

/// Modes of replication of a store.
const MODES: [&str; 7] =
    ["single", "raft", "paxos", "multi-paxos", "quorum", "leader-follower", "multi-leader"];

/// The environment variable that passes the scenario to the instrumented child process.
const SCENARIO: &str = "NETSPLIT_SCENARIO";

fn scenario_from_env() -> Document {
    let text = env::var(SCENARIO).expect("a scenario from a test of growth");
    Document::parse(&text).expect("written for a test")
}

#[test]
#[ignore = "a part of the others, run by them"]
fn only_run() {
    labs::record(&scenario_from_env(), 1);
}

#[test]
#[ignore = "a part of the others, run by them"]
fn run_and_judged() {
    labs::run(&scenario_from_env(), 1);
}

#[test]
#[ignore = "a part of the others, run by them"]
fn run_and_diagnosed() {
    let diagnosis = Diagnosis::of(&labs::run(&scenario_from_env(), 1), 1);
    assert!(diagnosis.answers[0].cause.is_some());
}

/// The step counts for simulating a scenario and for checking the run.
fn steps(scenario: &Value) -> (u64, u64) {
    let text = scenario.to_string();
    let running = counted::steps_of("only_run", SCENARIO, &text);
    let total = counted::steps_of("run_and_judged", SCENARIO, &text);
    (running, total - running)
}

/// Fails if either step count grows by more than `factor` from `once` to `twice`.
fn assert_growth(factor: f64, once: &Value, twice: &Value) {
    assert_growth_by_phase(factor, factor, once, twice);
}

/// Like [`assert_growth`], with separate factors for simulating and checking.
fn assert_growth_by_phase(running: f64, judging: f64, once: &Value, twice: &Value) {
    let (ran, judged) = steps(once);
    let (ran_more, judged_more) = steps(twice);
    assert_within("running", running, ran, ran_more, twice);
    assert_within("judging", judging, judged, judged_more, twice);
}

fn assert_within(phase: &str, factor: f64, before: u64, after: u64, scenario: &Value) {
    let growth = after as f64 / before as f64;
    println!("{phase}: {before} steps, then {after}, {growth:.2} times as many");
    assert!(
        growth <= factor,
        "{phase} took {before} steps, then {after}: {growth:.2} times as many, allowed {factor}\n{scenario}"
    );
}

/// Clients that send `rate` requests per second to a service.
fn service(rate: u32, replicas: u32, seconds: u32) -> Value {
    json!({
        "v": 1,
        "duration": format!("{seconds}s"),
        "nodes": {
            "users": { "kind": "client" },
            "app": {
                "kind": "service",
                "replicas": replicas,
                "concurrency": 100,
                "handlers": { "any": [{ "work": "exp(10ms)" }] },
            },
        },
        "workload": { "users": { "loop": "open", "to": "app", "rate": format!("{rate}/s") } },
    })
}

/// The same scenario with the settings of its one call.
fn with_call(mut scenario: Value, call: &Value) -> Value {
    scenario["calls"] = json!({ "users->app": call });
    scenario
}

/// The same scenario with faults.
fn with_faults(mut scenario: Value, faults: Vec<Value>) -> Value {
    scenario["faults"] = Value::Array(faults);
    scenario
}

/// Clients that send `rate` requests per second to a store.
fn store(replication: &Value, rate: u32, keys: u32, seconds: u32) -> Value {
    json!({
        "v": 1,
        "duration": format!("{seconds}s"),
        "nodes": {
            "users": { "kind": "client" },
            "app": { "kind": "store", "replication": replication },
        },
        "workload": { "users": {
            "loop": "open",
            "to": "app",
            "rate": format!("{rate}/s"),
            "mix": { "reads": "50%", "keys": keys },
        } },
    })
}

/// Settings of replication.
fn replicated(mode: &str, replicas: u32) -> Value {
    if mode == "single" {
        json!({ "mode": mode })
    } else {
        json!({ "mode": mode, "replicas": replicas })
    }
}

#[test]
#[ignore = "needs a build that counts"]
fn scales_with_request_rate() {
    assert_growth(LINEAR, &service(2000, 4, 10), &service(4000, 4, 10));
}

#[test]
#[ignore = "needs a build that counts"]
fn scales_with_duration() {
    assert_growth(LINEAR, &service(2000, 4, 10), &service(2000, 4, 20));
}

#[test]
#[ignore = "needs a build that counts"]
fn scales_with_service_replicas() {
    for policy in ["round-robin", "random", "two-choices", "least-outstanding", "nearest"] {
        let scaled =
            |replicas| with_call(service(2000, replicas, 10), &json!({ "balance": policy }));
        assert_growth_by_phase(CONSTANT, PER_PROCESS, &scaled(200), &scaled(400));
    }
}

#[test]
#[ignore = "needs a build that counts"]
fn scales_with_breaker_window() {
    for rule in ["rate", "slow"] {
        let scaled = |window: &str| {
            let mut breaker = json!({ "rate": { "window": window } });
            if rule == "slow" {
                breaker["rate"]["slow"] = json!("90%");
                breaker["slow"] = json!("50ms");
            }
            with_call(service(2000, 4, 10), &json!({ "breaker": breaker }))
        };
        assert_growth(CONSTANT, &scaled("2s"), &scaled("4s"));
    }
}

#[test]
#[ignore = "needs a build that counts"]
fn scales_with_store_keys() {
    for mode in MODES {
        let scaled = |keys| store(&replicated(mode, 3), 200, keys, 10);
        assert_growth(CONSTANT, &scaled(20), &scaled(40));
    }
}

/// The number of keys grows with the rate: the number of concurrent requests for one key is another dimension, in which
/// the search for a linearization is known to be hard.
#[test]
#[ignore = "needs a build that counts"]
fn scales_with_store_rate_and_keys() {
    for mode in MODES {
        let scaled = |times: u32| store(&replicated(mode, 3), 200 * times, 20 * times, 10);
        assert_growth(LINEAR, &scaled(1), &scaled(2));
    }
}

#[test]
#[ignore = "needs a build that counts"]
fn scales_with_requests_per_key() {
    for mode in MODES {
        // In a shorter run, the cost of judging depends on where the first violation happens to be.
        let scaled = |seconds| store(&replicated(mode, 3), 200, 20, seconds);
        assert_growth(LINEAR, &scaled(20), &scaled(40));
    }
}

#[test]
#[ignore = "needs a build that counts"]
fn scales_with_store_replicas() {
    for mode in &MODES[1..] {
        // The number of messages is in proportion to the replicas beside the leader or coordinator. A group has at most
        // nine, so a leader may compare all with all to find what a majority has.
        let scaled = |others: u32| store(&replicated(mode, 1 + others), 200, 20, 10);
        assert_growth(LINEAR, &scaled(2), &scaled(4));
    }
}

/// Triggers and fixes take a bounded number of ordinary runs, so only the search for the cause can grow faster than the run.
#[test]
#[ignore = "needs a build that counts"]
fn diagnosis_scales_with_request_rate() {
    let orchestrated = |protocol: &str, rate: u32| {
        let mut scenario = service(rate, 1, 10);
        let steps = json!([{ "debit": "a" }, { "credit": "b" }]);
        scenario["nodes"]["app"] =
            json!({ "kind": "orchestrator", "protocol": protocol, "steps": steps });
        scenario["nodes"]["a"] = json!({ "kind": "participant" });
        scenario["nodes"]["b"] = json!({ "kind": "participant", "refuse": "20%" });
        scenario["workload"]["users"]["mix"] = json!({ "reads": "0%", "keys": 100 * rate });
        scenario
    };
    let designs: [&dyn Fn(u32) -> Value; 4] = [
        &|rate| service(rate, 4, 10),
        &|rate| store(&replicated("raft", 3), rate, rate, 10),
        &|rate| orchestrated("saga", rate),
        &|rate| orchestrated("two-phase", rate),
    ];
    for design in designs {
        let [(once, _), (twice, scenario)] = [250, 500].map(|rate| {
            let mut scenario = design(rate);
            scenario["slos"] = json!(["p99 <= 1us", "availability >= 99%"]);
            let [checked, diagnosed] = ["run_and_judged", "run_and_diagnosed"]
                .map(|test| counted::steps_of(test, SCENARIO, &scenario.to_string()));
            (diagnosed - checked, scenario)
        });
        assert_within("diagnosing", LINEAR, once, twice, &scenario);
    }
}

/// Doubles the subscribers, or the event rate.
#[test]
#[ignore = "needs a build that counts"]
fn scales_with_broker_events() {
    let scaled = |rate: u32, subscribers: u32| {
        let mut scenario = service(rate, 1, 10);
        let names: Vec<_> = (0..subscribers).map(|index| format!("sub{index}")).collect();
        for name in &names {
            scenario["nodes"][name] = scenario["nodes"]["app"].clone();
        }
        scenario["nodes"]["events"] =
            json!({ "kind": "broker", "topics": { "news": { "to": names, "parallel": 100 } } });
        scenario["nodes"]["app"]["handlers"]["any"] =
            json!([{ "publish": "news", "to": "events" }]);
        scenario
    };
    assert_growth(LINEAR, &scaled(500, 2), &scaled(1000, 2));
    assert_growth(LINEAR, &scaled(200, 5), &scaled(200, 10));
}

/// Doubles the events, the snapshots, or the restarts of their reader.
#[test]
#[ignore = "needs a build that counts"]
fn scales_with_event_store_size() {
    let scaled = |rate: u32, snapshots: u32, keys: u32| {
        let mut scenario = store(&replicated("single", 1), rate, keys, 10);
        scenario["nodes"]["app"] =
            json!({ "kind": "event-store", "snapshots": snapshots, "save": "0s" });
        scenario["nodes"]["view"] =
            json!({ "kind": "projection", "follows": "app", "apply": "0s", "batch": 10 });
        scenario
    };
    assert_growth(LINEAR, &scaled(500, 10, 1000), &scaled(1000, 10, 1000));
    assert_growth(CONSTANT, &scaled(500, 20, 1000), &scaled(500, 10, 1000));
    assert_growth(LINEAR, &scaled(500, 10, 1000), &scaled(500, 10, 2000));
}

#[test]
#[ignore = "needs a build that counts"]
fn scales_with_cache_keys() {
    let scaled = |keys: u32| {
        let mut scenario = store(&replicated("single", 1), 500, keys, 10);
        scenario["nodes"]["cache"] =
            json!({ "kind": "cache", "store": "app", "capacity": keys / 2 });
        scenario["workload"]["users"]["to"] = json!("cache");
        scenario
    };
    assert_growth(CONSTANT, &scaled(2000), &scaled(4000));
}

/// Migrating twice as many keys doubles the events. The request rate doubles too.
#[test]
#[ignore = "needs a build that counts"]
fn scales_with_migrated_keys() {
    let scaled = |times: u32| {
        let mut scenario = store(&replicated("single", 1), 200 * times, 500 * times, 10);
        let nodes = &mut scenario["nodes"];
        nodes["other"] = nodes["app"].clone();
        nodes["router"] = json!({
            "kind": "router", "shards": ["app", "other"], "active": 1, "keys": 500 * times, "pace": "1000/s"
        });
        scenario["workload"]["users"]["to"] = json!("router");
        let join = json!({ "fault": "set", "at": "2s", "path": "nodes.router.active", "value": 2 });
        with_faults(scenario, vec![join])
    };
    assert_growth(LINEAR, &scaled(1), &scaled(2));
}

/// Reads of one key, and transactions that write two, through a router.
fn cross_shard(rate: u32, keys: u32, seconds: u32) -> Value {
    let mut scenario = store(&replicated("single", 1), rate, keys, seconds);
    scenario["requests"] =
        json!({ "look": { "keys": keys }, "gift": { "keys": keys, "does": "write" } });
    let nodes = &mut scenario["nodes"];
    nodes["other"] = nodes["app"].clone();
    nodes["router"] =
        json!({ "kind": "router", "shards": ["app", "other"], "keys": keys, "pairs": ["gift"] });
    scenario["workload"]["users"]["to"] = json!("router");
    scenario["workload"]["users"]["mix"] = json!({ "requests": ["look", "gift"] });
    scenario
}

#[test]
#[ignore = "needs a build that counts"]
fn scales_with_cross_shard_transactions() {
    assert_growth(LINEAR, &cross_shard(200, 20, 10), &cross_shard(200, 20, 20));
    assert_growth(LINEAR, &cross_shard(200, 20, 10), &cross_shard(400, 40, 10));
}

/// While the shards are far away, many readers share the lock of a key.
#[test]
#[ignore = "needs a build that counts"]
fn scales_with_lock_holders() {
    let scaled = |rate| {
        let mut scenario = cross_shard(rate, 2, 5);
        scenario["workload"]["users"]["mix"]["requests"] = json!(["look"]);
        scenario["network"] = json!({ "latency": "1s" });
        scenario
    };
    assert_growth(LINEAR, &scaled(500), &scaled(1000));
}

/// A request costs a step for each author that its user depends on, a small part of all, and none for the length of their histories.
#[test]
#[ignore = "needs a build that counts"]
fn scales_with_causal_dependencies() {
    for mode in ["quorum", "multi-leader"] {
        let scaled = |users: u32, seconds| {
            let mut scenario =
                store(&json!({ "mode": mode, "dependencies": true }), 200, 20, seconds);
            scenario["workload"]["users"]["users"] = json!(users);
            scenario
        };
        assert_growth(LINEAR, &scaled(10, 10), &scaled(10, 20));
        assert_growth(CONSTANT, &scaled(10, 10), &scaled(20, 10));
    }
}

#[test]
#[ignore = "needs a build that counts"]
fn scales_with_coordinator_transactions() {
    let scaled = |times: u32| {
        let participant = json!({ "kind": "participant", "accounts": 50 * times });
        json!({
            "v": 1,
            "duration": "10s",
            "nodes": {
                "users": { "kind": "client" },
                "bank": { "kind": "orchestrator", "protocol": "two-phase", "steps": [{ "debit": "a" }, { "credit": "b" }] },
                "a": participant, "b": participant,
            },
            "workload": { "users": {
                "loop": "open", "to": "bank", "rate": format!("{}/s", 100 * times), "mix": { "reads": "0%", "keys": 50 * times },
            } },
        })
    };
    assert_growth(LINEAR, &scaled(1), &scaled(2));
}

#[test]
#[ignore = "needs a build that counts"]
fn scales_with_node_count() {
    let scaled = |pairs: u32| {
        let mut scenario = service(1, 1, 5);
        let app = scenario["nodes"]["app"].clone();
        for pair in 0..pairs {
            let users = format!("users{pair}");
            let served = format!("app{pair}");
            scenario["nodes"][&users] = json!({ "kind": "client" });
            scenario["nodes"][&served] = app.clone();
            scenario["workload"][&users] = json!({ "loop": "open", "to": served, "rate": "100/s" });
        }
        scenario
    };
    assert_growth(LINEAR, &scaled(40), &scaled(80));
}

#[test]
#[ignore = "needs a build that counts"]
fn scales_with_fault_count() {
    let kinds: [fn(u32) -> Value; 5] = [
        |at| json!({ "fault": "restart", "at": format!("{at}ms"), "boot": "2ms", "target": "app/1" }),
        |at| json!({ "fault": "pause", "at": format!("{at}ms"), "lasts": "2ms", "target": "app/2" }),
        |at| json!({ "fault": "cut", "at": format!("{at}ms"), "lasts": "2ms", "from": ["app/3"] }),
        |at| json!({ "fault": "slow", "at": format!("{at}ms"), "target": "app/4", "lasts": "2ms", "factor": 2.0 }),
        |at| json!({ "fault": "rollout", "at": format!("{at}ms"), "serve": 0, "boot": "2ms", "target": "app/5" }),
    ];
    for kind in kinds {
        let scaled = |count: u32| {
            let faults = (0..count).map(|number| kind(number * 10));
            with_faults(service(200, 100, 10), faults.collect())
        };
        assert_growth(LINEAR, &scaled(400), &scaled(800));
    }
}

#[test]
#[ignore = "needs a build that counts"]
fn scales_with_random_outages() {
    let scaled = |replicas| {
        let outages = json!({ "fault": "outages", "at": "0s", "target": "app", "mttf": "100ms", "mttr": "100ms" });
        with_faults(service(10, replicas, 5), vec![outages])
    };
    assert_growth(LINEAR, &scaled(500), &scaled(1000));
}

/// A crash visits only the in-flight work of the crashed process.
#[test]
#[ignore = "needs a build that counts"]
fn crash_cost_ignores_work_in_flight_elsewhere() {
    let scaled = |work: &str| {
        let restarts = (0..1000).map(|number| {
            json!({ "fault": "restart", "at": format!("{}ms", number * 10), "boot": "2ms", "target": "app/1" })
        });
        let mut scenario = with_faults(service(10, 1, 10), restarts.collect());
        scenario["nodes"]["others"] = json!({ "kind": "client" });
        scenario["nodes"]["slow"] = json!({
            "kind": "service",
            "concurrency": 100_000,
            "handlers": { "any": [{ "work": work }] },
        });
        scenario["workload"]["others"] = json!({ "loop": "open", "to": "slow", "rate": "1000/s" });
        scenario
    };
    assert_growth(CONSTANT, &scaled("2s"), &scaled("4s"));
}

/// A restart reads a checkpoint and the log since then, not all that was ever written.
#[test]
#[ignore = "needs a build that counts"]
fn scales_with_store_restarts() {
    for mode in ["single", "quorum", "leader-follower", "raft", "multi-paxos"] {
        let scaled = |seconds: u32| {
            json!({
                "v": 1,
                "duration": format!("{seconds}s"),
                "nodes": {
                    "users": { "kind": "client" },
                    "db": { "kind": "store", "replication": { "mode": mode } },
                },
                "workload": { "users": { "loop": "open", "to": "db", "rate": "10/s", "mix": { "reads": "0%", "keys": 10 } } },
                "faults": [{ "fault": "outages", "at": "0s", "target": "db", "mttf": "900ms", "mttr": "100ms" }],
            })
        };
        assert_growth(LINEAR, &scaled(1000), &scaled(2000));
    }
}

/// The new leader of a database, lock service, orchestrator or coordinator reads only the records since its last recovery.
#[test]
#[ignore = "needs a build that counts"]
fn scales_with_log_failovers() {
    let cases: Vec<Value> = serde_json::from_str(include_str!("recovering.json")).expect("JSON");
    for mut nodes in cases {
        nodes["users"] = json!({ "kind": "client" });
        let scaled = |seconds: u32| {
            json!({
                "v": 1,
                "duration": format!("{seconds}s"),
                "nodes": nodes,
                "workload": { "users": { "loop": "open", "to": "app", "rate": "10/s", "mix": { "reads": "0%", "keys": 1000 } } },
                "faults": [{ "fault": "outages", "at": "0s", "target": "log", "mttf": "2s", "mttr": "100ms" }],
            })
        };
        assert_growth(LINEAR, &scaled(1000), &scaled(2000));
    }
}
