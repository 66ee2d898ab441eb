//! Neither running nor judging a scenario takes more than steps in proportion to its events.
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

use netsplit_core::scenario::Document;
use netsplit_tests::{counted, labs};
use serde_json::{Value, json};

/// Allowed growth of steps if there are twice as many events.
const TWICE: f64 = 2.2;

/// Allowed growth of steps if there are as many events.
const SAME: f64 = 1.1;

/// Allowed growth of the steps to judge if there are as many events and twice as many processes: charts read the series
/// of each process, which is a small part of judging.
const READ: f64 = 1.25;

/// Modes of replication of a store.
const MODES: [&str; 7] = [
    "single",
    "raft",
    "paxos",
    "multi-paxos",
    "quorum",
    "leader-follower",
    "multi-leader",
];

/// Environment variable with the scenario, for the process that counts.
const SCENARIO: &str = "NETSPLIT_SCENARIO";

fn handed_over() -> Document {
    let text = env::var(SCENARIO).expect("a scenario from a test of growth");
    Document::parse(&text).expect("written for a test")
}

#[test]
#[ignore = "a part of the others, run by them"]
fn only_run() {
    labs::record(&handed_over(), 1);
}

#[test]
#[ignore = "a part of the others, run by them"]
fn run_and_judged() {
    labs::run(&handed_over(), 1);
}

/// Numbers of steps to run a scenario, and to judge the run.
fn steps(scenario: &Value) -> (u64, u64) {
    let text = scenario.to_string();
    let running = counted::steps_of("only_run", SCENARIO, &text);
    let both = counted::steps_of("run_and_judged", SCENARIO, &text);
    (running, both - running)
}

/// Fails if the steps to run or to judge grow by more than a factor from one scenario to the other.
fn grows_by(factor: f64, once: &Value, twice: &Value) {
    grow_by(factor, factor, once, twice);
}

/// The same with a factor for running and one for judging.
fn grow_by(running: f64, judging: f64, once: &Value, twice: &Value) {
    let ((ran, judged), (ran_more, judged_more)) = (steps(once), steps(twice));
    within("running", running, ran, ran_more, twice);
    within("judging", judging, judged, judged_more, twice);
}

fn within(what: &str, factor: f64, before: u64, after: u64, scenario: &Value) {
    let growth = after as f64 / before as f64;
    println!("{what}: {before} steps, then {after}, {growth:.2} times as many");
    assert!(
        growth <= factor,
        "{what} took {before} steps, then {after}: {growth:.2} times as many, allowed {factor}\n{scenario}"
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
fn calling(mut scenario: Value, call: &Value) -> Value {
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
fn with_the_rate() {
    grows_by(TWICE, &service(2000, 4, 10), &service(4000, 4, 10));
}

#[test]
#[ignore = "needs a build that counts"]
fn with_the_duration() {
    grows_by(TWICE, &service(2000, 4, 10), &service(2000, 4, 20));
}

#[test]
#[ignore = "needs a build that counts"]
fn with_the_replicas_of_a_service() {
    for policy in [
        "round-robin",
        "random",
        "two-choices",
        "least-outstanding",
        "nearest",
    ] {
        let with = |replicas| calling(service(2000, replicas, 10), &json!({ "balance": policy }));
        grow_by(SAME, READ, &with(200), &with(400));
    }
}

#[test]
#[ignore = "needs a build that counts"]
fn with_the_window_of_a_breaker() {
    for rule in ["rate", "slow"] {
        let with = |window: &str| {
            let mut breaker = json!({ "rate": { "window": window } });
            if rule == "slow" {
                breaker["rate"]["slow"] = json!("90%");
                breaker["slow"] = json!("50ms");
            }
            calling(service(2000, 4, 10), &json!({ "breaker": breaker }))
        };
        grows_by(SAME, &with("2s"), &with("4s"));
    }
}

#[test]
#[ignore = "needs a build that counts"]
fn with_the_keys_of_a_store() {
    for mode in MODES {
        let with = |keys| store(&replicated(mode, 3), 200, keys, 10);
        grows_by(SAME, &with(20), &with(40));
    }
}

/// The number of keys grows with the rate: the number of concurrent requests for one key is another dimension, in which
/// the search for a linearization is known to be hard.
#[test]
#[ignore = "needs a build that counts"]
fn with_the_rate_and_the_keys_of_a_store() {
    for mode in MODES {
        let with = |times: u32| store(&replicated(mode, 3), 200 * times, 20 * times, 10);
        grows_by(TWICE, &with(1), &with(2));
    }
}

#[test]
#[ignore = "needs a build that counts"]
fn with_the_requests_for_a_key() {
    for mode in MODES {
        // In a shorter run, the cost of judging depends on where the first violation happens to be.
        let with = |seconds| store(&replicated(mode, 3), 200, 20, seconds);
        grows_by(TWICE, &with(20), &with(40));
    }
}

#[test]
#[ignore = "needs a build that counts"]
fn with_the_replicas_of_a_store() {
    for mode in &MODES[1..] {
        // The number of messages is in proportion to the replicas beside the leader or coordinator. A group has at most
        // nine, so a leader may compare all with all to find what a majority has.
        let with = |others: u32| store(&replicated(mode, 1 + others), 200, 20, 10);
        grows_by(TWICE, &with(2), &with(4));
    }
}

/// Events for as many subscribers as are doubled, or at twice the rate.
#[test]
#[ignore = "needs a build that counts"]
fn with_the_events_of_a_broker() {
    let with = |rate: u32, subscribers: u32| {
        let mut scenario = service(rate, 1, 10);
        let names: Vec<_> = (0..subscribers)
            .map(|index| format!("sub{index}"))
            .collect();
        for name in &names {
            scenario["nodes"][name] = scenario["nodes"]["app"].clone();
        }
        scenario["nodes"]["events"] =
            json!({ "kind": "broker", "topics": { "news": { "to": names, "parallel": 100 } } });
        scenario["nodes"]["app"]["handlers"]["any"] =
            json!([{ "publish": "news", "to": "events" }]);
        scenario
    };
    grows_by(TWICE, &with(500, 2), &with(1000, 2));
    grows_by(TWICE, &with(200, 5), &with(200, 10));
}

/// Twice as many events, snapshots, or restarts of who reads them.
#[test]
#[ignore = "needs a build that counts"]
fn with_the_events_of_an_event_store() {
    let with = |rate: u32, snapshots: u32, keys: u32| {
        let mut scenario = store(&replicated("single", 1), rate, keys, 10);
        scenario["nodes"]["app"] =
            json!({ "kind": "event-store", "snapshots": snapshots, "save": "0s" });
        scenario["nodes"]["view"] =
            json!({ "kind": "projection", "follows": "app", "apply": "0s", "batch": 10 });
        scenario
    };
    grows_by(TWICE, &with(500, 10, 1000), &with(1000, 10, 1000));
    grows_by(SAME, &with(500, 20, 1000), &with(500, 10, 1000));
    grows_by(TWICE, &with(500, 10, 1000), &with(500, 10, 2000));
}

#[test]
#[ignore = "needs a build that counts"]
fn with_the_keys_of_a_cache() {
    let with = |keys: u32| {
        let mut scenario = store(&replicated("single", 1), 500, keys, 10);
        scenario["nodes"]["cache"] =
            json!({ "kind": "cache", "store": "app", "capacity": keys / 2 });
        scenario["workload"]["users"]["to"] = json!("cache");
        scenario
    };
    grows_by(SAME, &with(2000), &with(4000));
}

/// Twice as many keys that move are as many more events; the rate and its requests grow with them.
#[test]
#[ignore = "needs a build that counts"]
fn with_the_keys_that_move() {
    let with = |times: u32| {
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
    grows_by(TWICE, &with(1), &with(2));
}

/// Reads of one key, and transactions that write two, through a router.
fn pairs(rate: u32, keys: u32, seconds: u32) -> Value {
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
fn with_the_transactions_of_a_router() {
    grows_by(TWICE, &pairs(200, 20, 10), &pairs(200, 20, 20));
    grows_by(TWICE, &pairs(200, 20, 10), &pairs(400, 40, 10));
}

/// While the shards are far away, many readers share the lock of a key.
#[test]
#[ignore = "needs a build that counts"]
fn with_the_holders_of_a_lock() {
    let with = |rate| {
        let mut scenario = pairs(rate, 2, 5);
        scenario["workload"]["users"]["mix"]["requests"] = json!(["look"]);
        scenario["network"] = json!({ "latency": "1s" });
        scenario
    };
    grows_by(TWICE, &with(500), &with(1000));
}

/// A request costs a step for each author that its user depends on, a small part of all, and none for the length of their histories.
#[test]
#[ignore = "needs a build that counts"]
fn with_the_dependencies_of_writes() {
    for mode in ["quorum", "multi-leader"] {
        let with = |users: u32, seconds| {
            let mut scenario = store(
                &json!({ "mode": mode, "dependencies": true }),
                200,
                20,
                seconds,
            );
            scenario["workload"]["users"]["users"] = json!(users);
            scenario
        };
        grows_by(TWICE, &with(10, 10), &with(10, 20));
        grows_by(SAME, &with(10, 10), &with(20, 10));
    }
}

#[test]
#[ignore = "needs a build that counts"]
fn with_the_transactions_of_a_coordinator() {
    let with = |times: u32| {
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
    grows_by(TWICE, &with(1), &with(2));
}

#[test]
#[ignore = "needs a build that counts"]
fn with_the_nodes() {
    let with = |pairs: u32| {
        let mut scenario = service(1, 1, 5);
        let app = scenario["nodes"]["app"].clone();
        for pair in 0..pairs {
            let (users, served) = (format!("users{pair}"), format!("app{pair}"));
            scenario["nodes"][&users] = json!({ "kind": "client" });
            scenario["nodes"][&served] = app.clone();
            scenario["workload"][&users] = json!({ "loop": "open", "to": served, "rate": "100/s" });
        }
        scenario
    };
    grows_by(TWICE, &with(40), &with(80));
}

#[test]
#[ignore = "needs a build that counts"]
fn with_the_faults() {
    let kinds: [fn(u32) -> Value; 5] = [
        |at| json!({ "fault": "restart", "at": format!("{at}ms"), "boot": "2ms", "target": "app/1" }),
        |at| json!({ "fault": "pause", "at": format!("{at}ms"), "lasts": "2ms", "target": "app/2" }),
        |at| json!({ "fault": "cut", "at": format!("{at}ms"), "lasts": "2ms", "from": ["app/3"] }),
        |at| json!({ "fault": "slow", "at": format!("{at}ms"), "target": "app/4", "lasts": "2ms", "factor": 2.0 }),
        |at| json!({ "fault": "rollout", "at": format!("{at}ms"), "serve": 0, "boot": "2ms", "target": "app/5" }),
    ];
    for kind in kinds {
        let with = |count: u32| {
            let faults = (0..count).map(|number| kind(number * 10));
            with_faults(service(200, 100, 10), faults.collect())
        };
        grows_by(TWICE, &with(400), &with(800));
    }
}

#[test]
#[ignore = "needs a build that counts"]
fn with_the_processes_that_fail_at_random() {
    let with = |replicas| {
        let outages = json!({ "fault": "outages", "at": "0s", "target": "app", "mttf": "100ms", "mttr": "100ms" });
        with_faults(service(10, replicas, 5), vec![outages])
    };
    grows_by(TWICE, &with(500), &with(1000));
}

/// A crash looks at what the process had under way, not at what others have.
#[test]
#[ignore = "needs a build that counts"]
fn with_what_others_have_under_way() {
    let with = |work: &str| {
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
    grows_by(SAME, &with("2s"), &with("4s"));
}

/// A restart reads a checkpoint and the log since then, not all that was ever written.
#[test]
#[ignore = "needs a build that counts"]
fn with_the_restarts_of_a_store() {
    for mode in ["single", "quorum", "leader-follower", "raft", "multi-paxos"] {
        let with = |seconds: u32| {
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
        grows_by(TWICE, &with(1000), &with(2000));
    }
}

/// The new leader of a database, lock service, orchestrator or coordinator reads only the records since its last recovery.
#[test]
#[ignore = "needs a build that counts"]
fn with_the_failovers_of_a_log() {
    let all: Vec<Value> = serde_json::from_str(include_str!("recovering.json")).expect("JSON");
    for mut nodes in all {
        nodes["users"] = json!({ "kind": "client" });
        let with = |seconds: u32| {
            json!({
                "v": 1,
                "duration": format!("{seconds}s"),
                "nodes": nodes,
                "workload": { "users": { "loop": "open", "to": "app", "rate": "10/s", "mix": { "reads": "0%", "keys": 1000 } } },
                "faults": [{ "fault": "outages", "at": "0s", "target": "log", "mttf": "2s", "mttr": "100ms" }],
            })
        };
        grows_by(TWICE, &with(1000), &with(2000));
    }
}
