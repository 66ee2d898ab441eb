//! Participants backed by stores and services.

use serde_json::{Value, json};

use super::transfers;
use crate::measured::{check, holds, value, verdict};
use netsplit_model::runner::Run;

/// Transfers to a participant whose log is in a store.
fn with_store(rate: &str, replication: &Value, more: &[(&str, Value)]) -> Result<Run, String> {
    let store = json!({ "kind": "store", "replication": replication, "write": "4ms" });
    let settings = [
        ("nodes.db", store),
        ("nodes.b.store", json!("db")),
        ("calls.b->db", json!({ "timeout": "100ms" })),
    ];
    transfers(rate, &[&settings, more].concat())
}

/// Transfers to a participant that calls a service.
fn with_service(more: &[(&str, Value)]) -> Run {
    let service = json!({ "kind": "service", "handlers": { "any": [{ "work": "7ms" }] } });
    let settings = [
        ("nodes.risk", service),
        ("nodes.b.call", json!("risk")),
        ("calls.b->risk", json!({ "timeout": "20ms" })),
    ];
    transfers("10/s", &[&settings, more].concat()).unwrap()
}

fn single() -> Value {
    json!({ "mode": "single" })
}

fn crash(target: &str, at: u32, duration: &str) -> Value {
    json!({ "fault": "crash", "at": format!("{at}.3ms"), "lasts": duration, "target": target })
}

#[test]
fn a_prepare_vote_waits_for_the_store_and_the_service() {
    let alone = value(&transfers("10/s", &[]).unwrap(), "p50");
    let more = |run: &Run| (value(run, "p50") - alone) * 1000.0;
    // A round trip, the store's work and its fsync replace the participant's local fsync.
    let run = with_store("10/s", &single(), &[]).unwrap();
    assert!((more(&run) - f64::from(2 + 4 + 1 - 2)).abs() < 1e-3);
    assert!((more(&with_service(&[])) - f64::from(2 + 7)).abs() < 1e-3);
}

#[test]
fn a_failed_service_call_causes_a_no_vote() {
    let run = with_service(&[("faults", json!([crash("risk", 2050, "1s")]))]);
    check(&run, "the service is down");
    assert!((0.18..0.26).contains(&value(&run, "transactions_aborted")));
    assert!(value(&run, "p99") < 0.05, "the coordinator did not wait");
}

#[test]
fn the_log_is_read_back_from_a_store_of_any_mode() {
    for mode in [
        "single",
        "leader-follower",
        "multi-leader",
        "quorum",
        "raft",
        "paxos",
        "multi-paxos",
    ] {
        let faults = ("faults", json!([crash("b", 3015, "300ms")]));
        let run = with_store("10/s", &json!({ "mode": mode }), &[faults]).unwrap();
        check(&run, mode);
        assert!(value(&run, "availability") > 0.75, "{mode}");
    }
}

#[test]
fn atomicity_holds_whenever_a_participant_or_its_store_crashes() {
    for protocol in ["two-phase", "cooperative"] {
        for at in 2000..2030 {
            let (participant, store) = (crash("b", at, "120ms"), crash("db", at, "400ms"));
            // The participant crashes again while it recovers its log.
            let both = json!([participant, store, crash("b", at + 250, "10ms")]);
            for faults in [json!([participant]), json!([store]), both] {
                let case = format!("{protocol}: {faults}");
                let protocol = ("nodes.transfer.protocol", json!(protocol));
                let run = with_store("1/s", &single(), &[protocol, ("faults", faults)]).unwrap();
                check(&run, &case);
                assert!(value(&run, "availability") >= 0.75, "{case}");
            }
        }
    }
}

#[test]
fn a_participant_is_as_available_as_its_store() {
    let available = |mode: &str| {
        let faults = ("faults", json!([crash("leader:db", 2000, "3s")]));
        let run = with_store("20/s", &json!({ "mode": mode }), &[faults]).unwrap();
        assert!(holds(&run, "atomic"), "{mode}");
        value(&run, "availability")
    };
    assert!(available("single") < 0.45);
    assert!(available("raft") > 0.7);
}

/// The leader of the store is replaced at that moment, and the participant restarts later.
fn failover(acknowledge: &str, at: u32) -> Run {
    let store = json!({ "mode": "leader-follower", "acknowledge": acknowledge, "lag": "25ms", "heartbeat": "50ms", "timeout": "200ms" });
    let faults = json!([crash("leader:db", at, "9s"), crash("b", 3500, "10ms")]);
    with_store("1/s", &store, &[("faults", faults)]).unwrap()
}

#[test]
fn a_store_that_loses_acknowledged_writes_breaks_atomicity() {
    // The prepare and commit records are acknowledged, but neither is replicated.
    let run = failover("async", 2028);
    let evidence = verdict(&run, "atomic").evidence.as_ref().unwrap();
    assert!(
        evidence.says.contains("no longer has its write"),
        "{evidence:?}"
    );
    for at in (2005..2095).step_by(5) {
        assert!(holds(&failover("sync", at), "atomic"), "at {at} ms");
    }
}

#[test]
fn either_log_record_suffices_to_recover_a_commit() {
    // The first failover time loses only the prepare record, and the second only the commit record.
    for at in [2016, 2042] {
        let run = failover("async", at);
        assert_eq!(value(&run, "writes_lost"), 1.0, "at {at} ms");
        assert!(holds(&run, "atomic"), "at {at} ms");
        assert!(holds(&run, "nobody-in-doubt"), "at {at} ms");
    }
}

#[test]
fn invalid_participant_backends_are_rejected() {
    for (path, name, message) in [
        ("nodes.a.store", "db", "found db, which b also calls"),
        ("nodes.a.store", "b", "expected a store (db)"),
        ("nodes.a.call", "x", "service \"x\"; none is defined"),
    ] {
        let refused = with_store("1/s", &single(), &[(path, json!(name))]).unwrap_err();
        assert!(refused.contains(message), "{refused}");
    }
    let calls_in_saga = [
        ("nodes.transfer.protocol", json!("saga")),
        ("nodes.a.call", json!("x")),
    ];
    let refused = with_store("1/s", &single(), &calls_in_saga).unwrap_err();
    assert!(refused.contains("found saga"), "{refused}");
}
