//! Tests open-loop and closed-loop workloads against theory.

use netsplit_scenario::runner::Run;
use netsplit_scenario::scenario::Document;
use netsplit_tests::labs;
use serde_json::{Value, json};

use super::{assert_matches_theory, metric, run_all_seeds};

fn workload_scenario(workload: &Value, duration: &str) -> Document {
    labs::document(json!({
        "v": 1,
        "duration": duration,
        "warm_up": "10s",
        "cool_down": "0s",
        "nodes": {
            "users": { "kind": "client" },
            "server": { "kind": "service", "concurrency": 1, "handlers": { "any": [{ "work": "exp(10ms)" }] } },
        },
        "network": { "latency": "0s" },
        "workload": { "users": workload },
    }))
}

/// An open loop above capacity builds an unbounded queue. A closed loop cannot, because its users wait for their responses.
#[test]
#[ignore = "slow: cargo xtask test"]
fn overload_grows_in_an_open_loop_and_is_bounded_in_a_closed_one() {
    let open_loop = json!({ "loop": "open", "to": "server", "rate": "150/s" });
    let runs = run_all_seeds(&workload_scenario(&open_loop, "100s"));
    // Requests arrive at 150/s and leave at 100/s, so a third of all arrivals are still in flight at the end.
    assert_matches_theory(
        "open loop at 1.5",
        &runs,
        &[
            ("offered", 150.0, &|run| metric(run, "offered")),
            ("utilisation", 1.0, &|run| run.summary.nodes[0].utilisation.expect("slots")),
            ("inside at the end", 5000.0, &|run| run.recording.in_flight as f64),
        ],
    );
    let closed_loop = json!({ "loop": "closed", "to": "server", "users": 30, "think": "0s" });
    let runs = super::run_all_seeds(&workload_scenario(&closed_loop, "100s"));
    let mean = |run: &Run| metric(run, "mean");
    assert_matches_theory("closed loop without a pause", &runs, &[("mean time", 0.3, &mean)]);
    assert!(runs.iter().all(|run| run.recording.in_flight == 30));
}

/// In an idle system with evenly spaced requests, each latency is exactly the sum of the configured delays.
#[test]
fn idle_latency_is_the_exact_sum_of_its_delays() {
    let document = labs::document(json!({
        "v": 1,
        "duration": "10050ms",
        "cool_down": "1s",
        "nodes": {
            "users": { "kind": "client" },
            "lb": { "kind": "balancer" },
            "app": { "kind": "service", "handlers": { "any": [{ "work": "7ms" }, { "parallel": ["one", "two"] }] } },
            "one": { "kind": "store", "read": "1ms", "write": "1ms", "fsync": "2ms" },
            "two": { "kind": "store", "read": "3ms", "write": "3ms", "fsync": "5ms" },
        },
        "calls": { "lb->app": {} },
        "network": { "latency": "500us", "links": { "app->two": { "latency": "4ms" } } },
        "workload": { "users": { "loop": "open", "to": "lb", "rate": "10/s", "arrivals": "constant", "mix": { "reads": "100%" } } },
    }));
    let run = labs::run(&document, 1);
    // The latency is four messages of 0.5 ms, plus 7 ms of work, plus the slower of the two parallel reads.
    let expected = 4 * 500_000 + 7_000_000 + (2 * 4_000_000 + 3_000_000);
    let request_latencies = run
        .recording
        .operations
        .iter()
        .filter_map(netsplit_engine::recording::ClientRequest::latency);
    let latencies: Vec<_> = request_latencies.map(|latency| latency.0).collect();
    assert_eq!(latencies.len(), 100);
    assert!(latencies.iter().all(|latency| *latency == expected), "{latencies:?} {expected}");
}
