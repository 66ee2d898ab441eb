//! End-to-end 2PC and 3PC tests: crashes at every instant, and blocking while the coordinator is down.

mod backends;

use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::runner::{Run, run};
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};

use crate::measured::{assert_verdicts_pass, metric_value, verdict_passed};

/// Runs transfers from A to B at `rate`, with constant delays.
fn run_transfers(rate: &str, changes: &[(&str, Value)]) -> Result<Run, String> {
    let participant = json!({ "kind": "participant", "accounts": 3, "balance": 10_000, "work": "3ms", "fsync": "2ms" });
    let mut document = Document::from_value(json!({
        "v": 1, "duration": "6s", "cool_down": "1s",
        "nodes": {
            "users": { "kind": "client" },
            "transfer": {
                "kind": "orchestrator", "protocol": "two-phase", "steps": [{ "debit": "a" }, { "credit": "b" }],
                "attempts": 1, "timeout": "50ms", "longest": "200ms", "fsync": "2ms"
            },
            "a": participant, "b": participant
        },
        "calls": { "users->transfer": { "timeout": "3s" } },
        "network": { "latency": "1ms" },
        "workload": { "users": {
            "loop": "open", "to": "transfer", "rate": rate, "arrivals": "constant", "mix": { "reads": "0%", "keys": 3 }
        } }
    }))
    .unwrap();
    for (path, value) in changes {
        document.set(path, value.clone()).unwrap();
    }
    run(&document, 1).map_err(|issues| issues.to_string())
}

#[test]
fn a_transfer_takes_two_round_trips_and_four_messages_per_participant() {
    let run = run_transfers("2/s", &[]).unwrap();
    assert_verdicts_pass(&run, "quiet");
    assert_eq!(metric_value(&run, "transaction_messages"), 8.0);
    assert_eq!(metric_value(&run, "transaction_round_trips"), 2.0);
    assert_eq!(metric_value(&run, "availability"), 1.0);
    // The latency is the client's round trip, the prepare phase (message, work, fsync and vote) and the coordinator's fsync.
    let expected = 0.001 * f64::from(2 + 1 + (1 + 3 + 2 + 1) + 2);
    assert!((metric_value(&run, "p50") - expected).abs() < 1e-6);
    // A participant is in doubt during its vote, the coordinator's fsync, the commit message and its own fsync.
    assert!((metric_value(&run, "in_doubt") - 0.006).abs() < 1e-6);
    assert_eq!(metric_value(&run, "left_in_doubt"), 0.0);
}

#[test]
fn atomicity_holds_for_a_crash_of_any_node_at_any_time() {
    let cases = ["two-phase", "cooperative"].map(|protocol| [(protocol, "0%"), (protocol, "100%")]);
    for (protocol, rejection_rate) in cases.concat() {
        for target in ["transfer", "a", "b"] {
            // The only affected transaction begins at 1 s and takes less than 20 ms.
            for crash_ms in 998..1022 {
                let crash = json!([{ "fault": "crash", "at": format!("{crash_ms}.3ms"), "lasts": "120ms", "target": target }]);
                let changes = [
                    ("nodes.transfer.protocol", json!(protocol)),
                    ("nodes.b.refuse", json!(rejection_rate)),
                    ("faults", crash),
                ];
                let run = run_transfers("1/s", &changes).unwrap();
                assert_verdicts_pass(
                    &run,
                    &format!(
                        "{protocol}: {target} crashes at {crash_ms} ms, B refuses {rejection_rate}"
                    ),
                );
            }
        }
    }
}

#[test]
fn a_retried_request_joins_the_same_transaction() {
    let retry = json!({ "timeout": "40ms", "retry": { "attempts": 20, "backoff": "exponential", "base": "20ms", "cap": "200ms" } });
    let crash = json!([{ "fault": "crash", "at": "1.003s", "lasts": "1s", "target": "transfer" }]);
    let changes = [
        ("calls.users->transfer", retry),
        ("faults", crash),
        ("nodes.a.accounts", json!(100)),
        ("nodes.b.accounts", json!(100)),
        ("workload.users.mix.keys", json!(100)),
    ];
    let run = run_transfers("20/s", &changes).unwrap();
    assert_verdicts_pass(&run, "repeated");
    assert!(metric_value(&run, "availability") > 0.95);
}

#[test]
fn locks_are_held_while_the_coordinator_is_down() {
    let temporary_crash =
        json!([{ "fault": "crash", "at": "2s", "lasts": "3s", "target": "transfer" }]);
    let single_account = ("nodes.a.accounts", json!(1));
    // Each transaction stays undecided until after the next one arrives.
    let high_latency = ("network.latency", json!("5ms"));
    let changes = [("faults", temporary_crash), single_account.clone(), high_latency.clone()];
    let run = run_transfers("100/s", &changes).unwrap();
    assert_verdicts_pass(&run, "back again");
    assert!(metric_value(&run, "in_doubt") > 2.9);
    assert!(metric_value(&run, "left_in_doubt") >= 1.0);
    let permanent_crash = json!([{ "fault": "crash", "at": "2s", "target": "transfer" }]);
    let run = run_transfers("100/s", &[("faults", permanent_crash), single_account, high_latency])
        .unwrap();
    assert!(verdict_passed(&run, "atomic"));
    assert!(!verdict_passed(&run, "nobody-in-doubt"));
}

#[test]
fn a_no_vote_aborts_without_compensation() {
    let run = run_transfers("10/s", &[("nodes.a.balance", json!(200))]).unwrap();
    assert_verdicts_pass(&run, "no cover");
    let count_outcome = |outcome| {
        let requests = run.recording.operations.iter();
        requests.filter(|request| request.outcome == Some(outcome)).count()
    };
    assert_eq!(count_outcome(Outcome::Success), 6, "two from each of three accounts");
    assert!(count_outcome(Outcome::Aborted) > 40);
}

#[test]
fn a_participant_speaks_one_protocol() {
    let saga = json!({ "kind": "orchestrator", "steps": [{ "debit": "a" }, { "credit": "b" }] });
    let error = run_transfers("1/s", &[("nodes.other", saga)]).unwrap_err();
    let message = "the orchestrator other, because both use the participant a; found two-phase";
    assert!(error.contains(message), "{error}");
}

fn three_phase_setting() -> (&'static str, Value) {
    ("nodes.transfer.protocol", json!("three-phase"))
}

#[test]
fn a_third_phase_costs_a_round_trip_and_two_fsyncs() {
    let run = run_transfers("2/s", &[three_phase_setting()]).unwrap();
    assert_verdicts_pass(&run, "quiet");
    assert_eq!(metric_value(&run, "transaction_messages"), 12.0);
    // The latency is the client's round trip, the prepare phase (message, work, fsync and vote), the pre-commit round and two coordinator fsyncs.
    let expected = 0.001 * f64::from(2 + 1 + 2 + (1 + 3 + 2 + 1) + (1 + 2 + 1) + 2);
    assert!((metric_value(&run, "p50") - expected).abs() < 1e-6);
}

#[test]
fn participants_terminate_the_transactions_of_a_crashed_coordinator() {
    // Both participants are prepared from 1.011 s on.
    for crash_ms in 1011..1032 {
        let crash =
            json!([{ "fault": "crash", "at": format!("{crash_ms}.3ms"), "target": "transfer" }]);
        let run = run_transfers("1/s", &[three_phase_setting(), ("faults", crash)]).unwrap();
        assert_verdicts_pass(&run, &format!("gone at {crash_ms} ms"));
        assert!(verdict_passed(&run, "nobody-in-doubt"), "gone at {crash_ms} ms");
        // Before querying its peers, a participant waits for the vote timeout, half a timeout for transit, and up to one further timeout.
        assert!(metric_value(&run, "in_doubt") < 0.17, "gone at {crash_ms} ms");
    }
}

#[test]
fn a_participant_that_crashes_with_the_coordinator_learns_the_outcome() {
    for crash_ms in 1003..1030 {
        for participant in ["a", "b"] {
            let crashes = json!([
                { "fault": "crash", "at": format!("{crash_ms}.3ms"), "lasts": "400ms", "target": "transfer" },
                { "fault": "crash", "at": format!("{}.8ms", crash_ms + 3), "lasts": "300ms", "target": participant }
            ]);
            let run = run_transfers("1/s", &[three_phase_setting(), ("faults", crashes)]).unwrap();
            assert_verdicts_pass(&run, &format!("{participant} crashes after {crash_ms} ms"));
            assert!(verdict_passed(&run, "nobody-in-doubt"), "{participant} after {crash_ms} ms");
        }
    }
}

#[test]
fn three_phase_commit_decides_on_both_sides_of_a_partition() {
    let partition = json!([{ "fault": "cut", "at": "2s", "lasts": "1s", "from": ["b"] }]);
    let many_accounts = ("nodes.a.accounts", json!(100));
    let changes = [("faults", partition), many_accounts, ("workload.users.mix.keys", json!(100))];
    let two_phase_run = run_transfers("200/s", &changes).unwrap();
    assert!(verdict_passed(&two_phase_run, "atomic"));
    let changes: Vec<_> = changes.into_iter().chain([three_phase_setting()]).collect();
    let three_phase_run = run_transfers("200/s", &changes).unwrap();
    assert!(!verdict_passed(&three_phase_run, "atomic"));
    assert!(verdict_passed(&two_phase_run, "money-conserved"));
    assert!(!verdict_passed(&three_phase_run, "money-conserved"));
}

#[test]
fn call_policies_between_participants_are_rejected() {
    let policies = ("calls.a->b", json!({ "timeout": "1s" }));
    let error = run_transfers("1/s", &[three_phase_setting(), policies]).unwrap_err();
    assert!(error.contains("participants run the termination protocol"), "{error}");
}

/// A coordinator with three replicas, whose leader crashes permanently at time `at`.
fn run_with_leader_crash(at: &str, rate: &str) -> Run {
    let crash = json!([{ "fault": "crash", "at": at, "target": "leader:transfer" }]);
    let retry = json!({ "timeout": "1s", "retry": { "attempts": 20, "backoff": "exponential", "base": "50ms", "cap": "200ms" } });
    let changes = [
        ("nodes.transfer.copies", json!(3)),
        ("calls.users->transfer", retry),
        ("faults", crash),
        ("nodes.a.accounts", json!(100)),
        ("nodes.b.accounts", json!(100)),
        ("workload.users.mix.keys", json!(100)),
    ];
    run_transfers(rate, &changes).unwrap()
}

#[test]
fn a_replicated_coordinator_fails_over_and_delivers_its_decisions() {
    let run = run_with_leader_crash("2s", "100/s");
    assert_verdicts_pass(&run, "replaced");
    assert!(verdict_passed(&run, "nobody-in-doubt"));
    let time_in_doubt = metric_value(&run, "in_doubt");
    // The bound is one election plus a participant's retry interval.
    assert!(time_in_doubt < 1.5, "{time_in_doubt}");
    assert!(metric_value(&run, "availability") > 0.99);
}

#[test]
fn atomicity_holds_whenever_the_coordinator_leader_crashes() {
    // A transfer begins at 3 s and takes about 25 ms.
    for crash_ms in 2998..3028 {
        let run = run_with_leader_crash(&format!("{crash_ms}.3ms"), "1/s");
        assert_verdicts_pass(&run, &format!("the leader crashes at {crash_ms} ms"));
    }
}

#[test]
fn three_phase_commit_rejects_a_replicated_coordinator() {
    let protocol = ("nodes.transfer.protocol", json!("three-phase"));
    let error = run_transfers("1/s", &[protocol, ("nodes.transfer.copies", json!(3))]).unwrap_err();
    assert!(error.contains("a replicated coordinator needs protocol two-phase"), "{error}");
}

#[test]
fn cross_shard_transfers_stay_atomic_under_deadlocks_and_crashes() {
    for target in ["transfer", "a", "b"] {
        let crash =
            json!([{ "fault": "crash", "at": "1003ms", "lasts": "120ms", "target": target }]);
        let changes = [
            ("nodes.transfer.shards", json!(["a", "b"])),
            ("nodes.transfer.amount", json!(1)),
            ("network.latency", json!("exp(3ms)")),
            ("faults", crash),
        ];
        let run = run_transfers("50/s", &changes).unwrap();
        assert_verdicts_pass(&run, target);
        assert!((0.4..0.6).contains(&metric_value(&run, "cross_shard")));
        assert!(metric_value(&run, "transactions_aborted") > 0.0);
    }
}

#[test]
fn cooperative_termination_needs_a_peer_that_knows_the_decision() {
    for (protocol, isolated_nodes, is_resolved) in [
        ("two-phase", json!(["b"]), false),
        ("cooperative", json!(["b"]), true),
        ("cooperative", json!(["a", "b"]), false),
    ] {
        // Both votes have arrived, and the decision is being written to disk.
        let partition =
            json!([{ "fault": "cut", "at": "1010ms", "from": ["transfer"], "to": isolated_nodes }]);
        let changes = [("nodes.transfer.protocol", json!(protocol)), ("faults", partition)];
        let run = run_transfers("1/s", &changes).unwrap();
        assert_eq!(
            verdict_passed(&run, "nobody-in-doubt"),
            is_resolved,
            "{protocol}, {isolated_nodes}"
        );
        assert!(verdict_passed(&run, "atomic"));
    }
}
