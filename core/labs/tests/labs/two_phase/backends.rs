//! Participants backed by stores and services.

use netsplit_scenario::runner::Run;
use serde_json::{Value, json};

use super::run_transfers;
use crate::measured::{assert_verdicts_pass, metric_value, verdict, verdict_passed};

/// Runs transfers to a participant that keeps its log in a store.
fn run_with_store(
    rate: &str,
    replication: &Value,
    overrides: &[(&str, Value)],
) -> Result<Run, String> {
    let store = json!({ "kind": "store", "replication": replication, "write": "4ms" });
    let settings = [
        ("nodes.db", store),
        ("nodes.b.store", json!("db")),
        ("calls.b->db", json!({ "timeout": "100ms" })),
    ];
    run_transfers(rate, &[&settings, overrides].concat())
}

/// Runs transfers to a participant that calls a service.
fn run_with_service(overrides: &[(&str, Value)]) -> Run {
    let service = json!({ "kind": "service", "handlers": { "any": [{ "work": "7ms" }] } });
    let settings = [
        ("nodes.risk", service),
        ("nodes.b.call", json!("risk")),
        ("calls.b->risk", json!({ "timeout": "20ms" })),
    ];
    run_transfers("10/s", &[&settings, overrides].concat()).unwrap()
}

fn single_node() -> Value {
    json!({ "mode": "single" })
}

fn crash(target: &str, crash_ms: u32, duration: &str) -> Value {
    json!({ "fault": "crash", "at": format!("{crash_ms}.3ms"), "lasts": duration, "target": target })
}

#[test]
fn a_prepare_vote_waits_for_the_store_and_the_service() {
    let baseline_p50 = metric_value(&run_transfers("10/s", &[]).unwrap(), "p50");
    let extra_ms = |run: &Run| (metric_value(run, "p50") - baseline_p50) * 1000.0;
    // A round trip, the store's work and its fsync replace the participant's local fsync.
    let run = run_with_store("10/s", &single_node(), &[]).unwrap();
    assert!((extra_ms(&run) - f64::from(2 + 4 + 1 - 2)).abs() < 1e-3);
    assert!((extra_ms(&run_with_service(&[])) - f64::from(2 + 7)).abs() < 1e-3);
}

#[test]
fn a_failed_service_call_causes_a_no_vote() {
    let run = run_with_service(&[("faults", json!([crash("risk", 2050, "1s")]))]);
    assert_verdicts_pass(&run, "the service is down");
    assert!((0.18..0.26).contains(&metric_value(&run, "transactions_aborted")));
    assert!(metric_value(&run, "p99") < 0.05, "the coordinator did not wait");
}

#[test]
fn the_log_is_read_back_from_a_store_of_any_mode() {
    for mode in
        ["single", "leader-follower", "multi-leader", "quorum", "raft", "paxos", "multi-paxos"]
    {
        let faults = ("faults", json!([crash("b", 3015, "300ms")]));
        let run = run_with_store("10/s", &json!({ "mode": mode }), &[faults]).unwrap();
        assert_verdicts_pass(&run, mode);
        assert!(metric_value(&run, "availability") > 0.75, "{mode}");
    }
}

#[test]
fn atomicity_holds_whenever_a_participant_or_its_store_crashes() {
    for protocol in ["two-phase", "cooperative"] {
        for crash_ms in 2000..2030 {
            let participant = crash("b", crash_ms, "120ms");
            let store = crash("db", crash_ms, "400ms");
            // The participant crashes again while it recovers its log.
            let both_crashes = json!([participant, store, crash("b", crash_ms + 250, "10ms")]);
            for faults in [json!([participant]), json!([store]), both_crashes] {
                let case = format!("{protocol}: {faults}");
                let protocol = ("nodes.transfer.protocol", json!(protocol));
                let run =
                    run_with_store("1/s", &single_node(), &[protocol, ("faults", faults)]).unwrap();
                assert_verdicts_pass(&run, &case);
                assert!(metric_value(&run, "availability") >= 0.75, "{case}");
            }
        }
    }
}

#[test]
fn a_participant_is_as_available_as_its_store() {
    let availability = |mode: &str| {
        let faults = ("faults", json!([crash("leader:db", 2000, "3s")]));
        let run = run_with_store("20/s", &json!({ "mode": mode }), &[faults]).unwrap();
        assert!(verdict_passed(&run, "atomic"), "{mode}");
        metric_value(&run, "availability")
    };
    assert!(availability("single") < 0.45);
    assert!(availability("raft") > 0.7);
}

/// The store's leader crashes at `crash_ms`, and the participant restarts later.
fn run_failover(acknowledge: &str, crash_ms: u32) -> Run {
    let store = json!({ "mode": "leader-follower", "acknowledge": acknowledge, "lag": "25ms", "heartbeat": "50ms", "timeout": "200ms" });
    let faults = json!([crash("leader:db", crash_ms, "9s"), crash("b", 3500, "10ms")]);
    run_with_store("1/s", &store, &[("faults", faults)]).unwrap()
}

#[test]
fn a_store_that_loses_acknowledged_writes_breaks_atomicity() {
    // The prepare and commit records are acknowledged, but neither is replicated.
    let run = run_failover("async", 2028);
    let evidence = verdict(&run, "atomic").evidence.as_ref().unwrap();
    assert!(evidence.says.contains("no longer has its write"), "{evidence:?}");
    for crash_ms in (2005..2095).step_by(5) {
        assert!(verdict_passed(&run_failover("sync", crash_ms), "atomic"), "at {crash_ms} ms");
    }
}

#[test]
fn either_log_record_suffices_to_recover_a_commit() {
    // A failover at 2016 ms loses only the prepare record; a failover at 2042 ms loses only the commit record.
    for crash_ms in [2016, 2042] {
        let run = run_failover("async", crash_ms);
        assert_eq!(metric_value(&run, "writes_lost"), 1.0, "at {crash_ms} ms");
        assert!(verdict_passed(&run, "atomic"), "at {crash_ms} ms");
        assert!(verdict_passed(&run, "nobody-in-doubt"), "at {crash_ms} ms");
    }
}

#[test]
fn invalid_participant_backends_are_rejected() {
    for (path, name, message) in [
        ("nodes.a.store", "db", "found db, which b also calls"),
        ("nodes.a.store", "b", "expected a store (db)"),
        ("nodes.a.call", "x", "service \"x\"; none is defined"),
    ] {
        let error = run_with_store("1/s", &single_node(), &[(path, json!(name))]).unwrap_err();
        assert!(error.contains(message), "{error}");
    }
    let calls_in_saga = [("nodes.transfer.protocol", json!("saga")), ("nodes.a.call", json!("x"))];
    let error = run_with_store("1/s", &single_node(), &calls_in_saga).unwrap_err();
    assert!(error.contains("found saga"), "{error}");
}
