//! Tests of `evaluation::effects`.

use netsplit_scenario::runner::run;
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};

use crate::measured::metric_value;

/// Ten writes per second pass through `app` to `db`, 100 ms away. Clients make up to three attempts.
fn count_duplicates(changes: &[(&str, Value)]) -> f64 {
    let mut document = Document::from_value(json!({
        "v": 1, "duration": "10s",
        "nodes": {
            "users": { "kind": "client" },
            "app": { "kind": "service", "concurrency": 100, "handlers": { "any": [{ "call": "db" }] } },
            "db": { "kind": "service", "concurrency": 100, "handlers": { "any": [{ "work": "1us" }] } }
        },
        "calls": { "users->app": { "timeout": "1s", "retry": { "attempts": 3, "base": "100ms", "jitter": "none" } } },
        "network": { "latency": "1ms", "links": { "app->db": { "latency": "100ms" } } },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "10/s", "arrivals": "constant", "mix": { "reads": "0%" } } }
    }))
    .unwrap();
    for (path, value) in changes {
        document.set(path, value.clone()).unwrap();
    }
    metric_value(&run(&document, 1).unwrap(), "duplicates")
}

fn five_writes() -> (&'static str, Value) {
    let workload = json!({ "loop": "closed", "to": "app", "users": 1, "requests": 5, "mix": { "reads": "0%" } });
    ("workload.users", workload)
}

/// Two writes are in flight during the 200 ms round trip: one travelling to `db` and one returning. Both are executed and retried.
#[test]
fn a_write_counts_if_it_arrives_after_its_caller_crashed() {
    let crash = json!([{ "fault": "crash", "at": "5.03s", "lasts": "1ms", "target": "app" }]);
    assert_eq!(count_duplicates(&[]), 0.0);
    assert_eq!(count_duplicates(&[("faults", crash)]), 2.0);
}

/// Every attempt times out before it reaches `db`, so each of the five writes is executed three times.
#[test]
fn a_write_counts_if_it_arrives_after_its_call_timed_out() {
    let timeout = ("calls.app->db", json!({ "timeout": "50ms" }));
    assert_eq!(count_duplicates(&[five_writes(), timeout]), 10.0);
}

/// The network delivers each of five writes twice, often after the response to the first packet.
#[test]
fn a_duplicated_packet_counts_after_its_call_succeeded() {
    let link = json!({ "latency": "exp(5ms)", "transport": "datagram" });
    let link = ("network.links.app->db", link);
    let duplication = ("network.duplicate", json!("100%"));
    assert_eq!(count_duplicates(&[five_writes(), link, duplication]), 5.0);
}
