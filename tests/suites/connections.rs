//! A pooled connection closes when either end crashes, provided that the other end can detect it.

use netsplit_engine::vocabulary::Observed;
use netsplit_tests::labs;
use serde_json::{Value, json};

/// Returns the number of connections open at the database when the run ends. Each of the three callers keeps five.
fn final_connection_count(fault: &Value) -> Option<u32> {
    let recording = labs::record(
        &labs::document(json!({
            "v": 1,
            "duration": "9s",
            "nodes": {
                "users": { "kind": "client" },
                "app": { "kind": "service", "replicas": 3, "handlers": { "any": [{ "call": "db" }] } },
                "db": { "kind": "store", "connections": { "most": 100 } }
            },
            "calls": { "app->db": { "timeout": "100ms", "connections": { "size": 5, "least": 5 } } },
            "workload": { "users": { "loop": "open", "to": "app", "rate": "20/s" } },
            "faults": [fault]
        })),
        1,
    );
    let mut observations = recording.observations.iter().rev();
    observations.find_map(|observation| match observation.what {
        Observed::Connections { open, .. } => Some(open),
        _ => None,
    })
}

#[test]
fn a_crash_closes_connections_unless_the_host_is_lost() {
    for (fault, expected_open) in [
        (json!({ "target": "app/9" }), 15),
        (json!({ "target": "app/1" }), 10),
        (json!({ "target": "app/1", "lasts": "1s" }), 15),
        // A lost host sends no reset, so its connections stay half-open at the database even after it returns.
        (json!({ "target": "app/1", "scope": "host" }), 15),
        (json!({ "target": "app/1", "scope": "host", "lasts": "1s" }), 20),
        (json!({ "target": "db", "lasts": "1s" }), 15),
        (json!({ "target": "db", "scope": "host", "lasts": "1s" }), 15),
    ] {
        let name = fault.to_string();
        let mut fault = fault;
        (fault["fault"], fault["at"]) = (json!("crash"), json!("2s"));
        assert_eq!(final_connection_count(&fault), Some(expected_open), "{name}");
    }
}
