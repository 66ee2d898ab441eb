//! Tests of `stores::quorum::observer::expected`.

use netsplit_scenario::runner;
use netsplit_scenario::scenario::Document;
use serde_json::json;

#[test]
fn without_faults_and_repairs_reads_are_as_fresh_as_expected() {
    let scenario_json = json!({
        "v": 1, "duration": "300s",
        "nodes": {
            "users": { "kind": "client" },
            "db": {
                "kind": "store", "read": "0s", "write": "0s", "fsync": "5ms",
                "replication": { "mode": "quorum", "write": 1, "read": 1, "read_repair": false }
            }
        },
        "calls": { "users->db": { "balance": "random" } },
        "network": { "latency": "1ms", "links": { "db->db": { "latency": "exp(50ms)", "transport": "datagram" } } },
        "workload": { "users": { "loop": "open", "to": "db", "rate": "20/s", "mix": { "reads": "90%", "keys": 1 } } }
    });
    let run = runner::run(&Document::from_value(scenario_json).unwrap(), 1).unwrap();
    let curves = &run.summary.curves;
    let curve = curves.iter().find(|curve| curve.id == "freshness").unwrap();
    let expected = &curve.expected.as_ref().unwrap().values;
    assert!(expected.is_sorted() && expected[0] < 0.6, "{expected:?}");
    let pairs = curve.points.iter().zip(expected);
    let total_error: f64 = pairs.map(|((_, actual), value)| (actual - value).abs()).sum();
    let mean_error = total_error / expected.len() as f64;
    assert!(mean_error < 0.03, "{mean_error}: {:?}, {expected:?}", curve.points);
}
