//! The cost of new connections, with and without TLS.

use netsplit_scenario::runner::{self, Run};
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};

use crate::measured::{assert_verdicts_pass, metric_value};

/// One user sends three requests, 1 s apart. A round trip takes 20 ms, a request 5 ms of work and a new connection 3 ms.
fn run_three_requests(tls: &str, reuse: bool, faults: &Value) -> Run {
    let scenario = json!({
        "v": 1, "duration": "6s",
        "nodes": {
            "users": { "kind": "client" },
            "app": { "kind": "service", "connections": { "work": "3ms" }, "handlers": { "any": [{ "work": "5ms" }] } }
        },
        "calls": { "users->app": { "connections": { "tls": tls, "reuse": reuse, "pause": "100ms" } } },
        "network": { "latency": "10ms" },
        "workload": { "users": { "loop": "closed", "to": "app", "users": 1, "requests": 3, "think": "1s" } },
        "faults": faults
    });
    let run = runner::run(&Document::from_value(scenario).unwrap(), 1).unwrap();
    assert_verdicts_pass(&run, tls);
    run
}

/// Latency of each request in milliseconds.
fn latencies_ms(run: &Run) -> Vec<u64> {
    let requests = run.recording.operations.iter();
    requests
        .map(|request| ((request.completed - request.arrived).0 + 500_000) / 1_000_000)
        .collect()
}

#[test]
fn only_a_new_connection_pays_for_the_handshake() {
    // A request takes 20 + 5 ms. A new connection adds 3 ms and one, two or three round trips.
    for (tls, cold_latency) in [("off", 48), ("tls-1.3", 68), ("tls-1.2", 88)] {
        let with_reuse = run_three_requests(tls, true, &json!([]));
        assert_eq!(latencies_ms(&with_reuse), [cold_latency, 25, 25], "{tls}");
        assert_eq!(metric_value(&with_reuse, "connections_tried"), 1.0);
        let without_reuse = run_three_requests(tls, false, &json!([]));
        assert_eq!(latencies_ms(&without_reuse), [cold_latency; 3], "{tls}");
        assert_eq!(metric_value(&without_reuse, "connections_tried"), 3.0);
    }
}

#[test]
fn a_restart_during_the_handshake_refuses_the_connection() {
    // The second round trip is refused at 40 ms. After the 100 ms pause, a new connection and the request take 68 ms.
    let start = run_three_requests("tls-1.3", true, &json!([])).recording.operations[0].arrived;
    let crash_time = format!("{}us", start.0 / 1000 + 15_000);
    let crash = json!([{ "fault": "crash", "at": crash_time, "lasts": "5ms", "target": "app" }]);
    assert_eq!(latencies_ms(&run_three_requests("tls-1.3", true, &crash)), [208, 25, 25]);
}
