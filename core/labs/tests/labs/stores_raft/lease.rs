//! Lease reads in a running store.

use super::*;

/// With 5 ms per hop, a local read takes the client's round trip of 10 ms. `ReadIndex` adds a round trip between replicas.
#[test]
fn a_lease_saves_one_round_trip_per_read() {
    for (read_mode, expected) in [("lease", 0.010), ("read-index", 0.020)] {
        let mut document = store_scenario(3, &json!([]));
        for (path, value) in [
            ("nodes.db.replication.reads", read_mode),
            ("nodes.db.read", "0s"),
            ("network.latency", "5ms"),
            ("workload.users.rate", "10/s"),
            ("workload.users.mix.reads", "100%"),
        ] {
            document.set(path, json!(value)).unwrap();
        }
        let summary = runner::run(&document, 1).unwrap().summary;
        let p50 = summary.metric("p50").unwrap().value.unwrap();
        assert!((p50 - expected).abs() < 1e-4, "{read_mode}: {p50}");
    }
}
