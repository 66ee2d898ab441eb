//! Sagas and commit protocols under each kind of fault, while both services refuse some transfers.
//!
//! Every fault is temporary, so each transfer must commit or abort atomically. `NETSPLIT_SEEDS=100` tries more seeds.

use netsplit_scenario::scenario::Document;
use netsplit_tests::dice::Dice;
use netsplit_tests::labs;
use serde_json::{Value, json};

/// The default number of seeds on which every guarantee must hold.
const SEEDS: u32 = 6;

/// An objective that checks that in-doubt transactions are resolved. The last fault ends more than 4 s before the run does. A few transactions may
/// still be in doubt at the end, because two can deadlock until their coordinator times out.
const IN_DOUBT_SLO: &str = "in_doubt <= 4s";

/// The protocols and their guarantees. Three-phase commit is omitted because it guarantees nothing under message loss.
const PROTOCOLS: [(&str, &[&str]); 3] = [
    ("saga", &["all-or-compensated", "money-conserved", "nothing-stuck"]),
    ("two-phase", &["atomic", "money-conserved", IN_DOUBT_SLO]),
    ("cooperative", &["atomic", "money-conserved", IN_DOUBT_SLO]),
];

fn faults() -> [Value; 4] {
    [
        json!({ "fault": "crash", "target": "transfer" }),
        json!({ "fault": "crash", "target": "b" }),
        json!({ "fault": "cut", "from": ["b"] }),
        json!({ "fault": "loss", "from": ["b"], "to": ["transfer"], "share": "30%" }),
    ]
}

/// Builds a scenario that transfers money between two services and injects `fault` at three random times.
fn transfer_scenario(protocol: &str, guarantees: &[&str], fault: &Value, seed: u32) -> Document {
    let mut rng = Dice::new(u64::from(seed));
    let faults = [500, 1300, 2100].map(|start| {
        let mut fault = fault.clone();
        fault["at"] = json!(format!("{}ms", start + rng.between(0, 300)));
        fault["lasts"] = json!(format!("{}ms", rng.between(100, 450)));
        fault
    });
    let service = json!({ "kind": "participant", "accounts": 50, "balance": 100_000, "refuse": "15%", "work": "exp(3ms)", "fsync": "exp(2ms)" });
    let objectives: Vec<_> = guarantees.iter().map(|want| json!({ "want": want })).collect();
    labs::document(json!({
        "v": 1,
        "duration": "8s",
        "warm_up": "0s",
        // A deadlock that begins in the measurement lasts until the coordinator gives up, after about 1.5 s.
        "cool_down": "2s",
        "nodes": {
            "users": { "kind": "client" },
            "transfer": {
                "kind": "orchestrator",
                "protocol": protocol,
                "steps": [{ "debit": "a" }, { "credit": "b" }],
                "attempts": 4,
                "timeout": "100ms",
                "longest": "400ms"
            },
            "a": service,
            "b": service
        },
        "calls": { "users->transfer": { "timeout": "1s" } },
        "network": { "latency": "exp(5ms)" },
        "workload": { "users": { "loop": "open", "to": "transfer", "rate": "60/s", "mix": { "reads": "0%", "keys": 50 } } },
        "faults": faults,
        "objectives": objectives,
    }))
}

#[test]
fn every_transfer_completes_atomically() {
    for (protocol, guarantees) in PROTOCOLS {
        for fault in faults() {
            for seed in 1..=netsplit_tests::seeds(SEEDS) {
                let run = labs::run(&transfer_scenario(protocol, guarantees, &fault, seed), seed);
                let violations = labs::broken(&run);
                assert!(
                    violations.is_empty(),
                    "{protocol} under {fault}, seed {seed}: {violations:?}"
                );
            }
        }
    }
}

#[test]
fn transfers_are_atomic_with_a_failing_replica_of_the_orchestrator() {
    // Cooperative termination has no replicated coordinator.
    for (protocol, guarantees) in PROTOCOLS.into_iter().filter(|row| row.0 != "cooperative") {
        for seed in 1..=netsplit_tests::seeds(SEEDS) {
            let target = format!("transfer/{}", 1 + seed % 3);
            let fault = json!({ "fault": "errors", "target": target, "share": "80%" });
            let mut document = transfer_scenario(protocol, guarantees, &fault, seed);
            document.set("nodes.transfer.replicas", json!(3)).expect("a place of the scenario");
            let run = labs::run(&document, seed);
            let violations = labs::broken(&run);
            assert!(violations.is_empty(), "{protocol}, seed {seed}: {violations:?}");
        }
    }
}

/// Two faults hit a service's store. The service then restarts and must recover its state from that store.
#[test]
fn transfers_are_atomic_on_durable_stores() {
    let restart = json!({ "fault": "crash", "target": "b", "at": "2500ms", "lasts": "50ms" });
    for mode in ["single", "quorum", "raft", "paxos", "multi-paxos"] {
        for fault in [
            json!({ "fault": "crash", "target": "db" }),
            json!({ "fault": "cut", "from": ["db/1"] }),
            json!({ "fault": "errors", "target": "db/1", "share": "60%" }),
        ] {
            for seed in 1..=netsplit_tests::seeds(SEEDS) {
                let guarantees = ["atomic", IN_DOUBT_SLO, "availability >= 10%"];
                let mut document = transfer_scenario("two-phase", &guarantees, &fault, seed);
                let store = json!({ "kind": "store", "replication": { "mode": mode } });
                for (path, value) in [
                    ("nodes.db", store),
                    ("nodes.b.store", json!("db")),
                    ("calls.b->db", json!({ "timeout": "200ms" })),
                    ("faults.2", restart.clone()),
                ] {
                    document.set(path, value).expect("a place of the scenario");
                }
                let run = labs::run(&document, seed);
                let violations = labs::broken(&run);
                assert!(violations.is_empty(), "{mode} under {fault}, seed {seed}: {violations:?}");
            }
        }
    }
}
