//! A duration that the end of the run cuts off says "at least" in every format, and passes no upper bound.

use serde_json::{Value, json};

use crate::harness::{CliOutput, run_with_stdin, write_temp_file};

fn run(command: &str, design: &Value) -> CliOutput {
    run_with_stdin(&command.split(' ').collect::<Vec<_>>(), design.to_string().as_bytes())
}

/// Two of three replicas are down for the whole window of 4 s.
fn leaderless_group() -> Value {
    json!({
        "v": 1, "duration": "6s", "warm_up": "1s", "cool_down": "1s",
        "nodes": { "users": { "kind": "client" }, "db": { "kind": "store", "replication": { "mode": "raft", "replicas": 3 } } },
        "workload": { "users": { "loop": "open", "to": "db", "rate": "5/s" } },
        "faults": [{ "fault": "crash", "target": "db/1", "at": "0s" }, { "fault": "crash", "target": "db/2", "at": "0s" }],
        "slos": ["first_leader <= 1s", "first_leader <= 60s", "leaderless <= 60s"],
    })
}

#[test]
fn every_format_marks_a_lower_bound() {
    let compare = "compare - --seeds 2 --with nodes.db.replication.replicas=5";
    let sweep = "sweep - --seeds 1 --over duration=6s,7s --metric first_leader";
    for (command, expected) in [
        ("run - --no-diagnosis", "Time to first leader is at least 4.00 s"),
        (compare, "at least 4.00 s +-"),
        (sweep, "at least 5.00 s"),
        (
            "optimize - --over nodes.db.replication.replicas=3,4 --latency first_leader",
            "first_leader at least 4.00 s",
        ),
        (&format!("{sweep} --output json"), r#""at_least":["first_leader"]"#),
        (&format!("{sweep} --output csv"), "true,first_leader\n"),
    ] {
        let CliOutput { stdout, stderr, .. } = run(command, &leaderless_group());
        assert!(stdout.contains(expected), "{command}: {stdout}{stderr}");
    }
    for (flag, expected) in [
        ("--junit", "is at least 4.00 s"),
        ("--markdown", "| Time to first leader | at least 4.00 s |"),
    ] {
        let path = write_temp_file(&format!("lower-bound{flag}"), b"");
        run_with_stdin(
            &["run", "-", "--no-diagnosis", flag, &path],
            leaderless_group().to_string().as_bytes(),
        );
        let report = std::fs::read_to_string(path).unwrap();
        assert!(report.contains(expected), "{report}");
    }
}

#[test]
fn a_lower_bound_can_fail_an_upper_bound_but_not_pass_it() {
    let report = run("run - --json --no-diagnosis", &leaderless_group()).json();
    for (index, outcome) in ["no", "undecided", "undecided"].into_iter().enumerate() {
        assert_eq!(report["objectives"][index]["holds"], outcome);
    }
    assert!(report["at_least"].as_array().unwrap().contains(&json!("first_leader")));
}

#[test]
fn transactions_in_flight_at_the_end_cut_nothing_off_unless_they_are_stuck() {
    let crash = json!([{ "fault": "crash", "target": "api", "at": "4s" }]);
    for (faults, outcome) in [(json!([]), "yes"), (crash, "undecided")] {
        let design = json!({
            "v": 1, "duration": "6s", "warm_up": "1s", "cool_down": "1s", "network": { "latency": "20ms" },
            "nodes": {
                "users": { "kind": "client" }, "a": { "kind": "participant" }, "b": { "kind": "participant" },
                "api": { "kind": "orchestrator", "protocol": "two-phase", "steps": [{ "debit": "a" }, { "credit": "b" }] },
            },
            "workload": { "users": { "loop": "open", "to": "api", "rate": "100/s", "mix": { "reads": "0%" } } },
            "faults": faults, "slos": ["in_doubt <= 60s"],
        });
        let report = run("run - --json --no-diagnosis", &design).json();
        assert_eq!(report["objectives"][0]["holds"], outcome);
    }
}

#[test]
fn a_wait_that_never_ends_passes_no_upper_bound() {
    let service = |step| json!({ "kind": "service", "handlers": { "any": [step] } });
    let ledger = json!({ "kind": "ledger", "reserve_on": "placed" });
    let locks = json!({ "app": service(json!({ "locked": "locks", "do": [{ "call": "last" }] })), "locks": { "kind": "locks", "lease": "60s" }, "last": { "kind": "store" } });
    let orders = json!({
        "app": service(json!({ "publish": "placed", "to": "bus" })), "first": ledger, "last": ledger,
        "bus": { "kind": "broker", "topics": { "placed": { "to": ["first", "last"] } } },
    });
    for (mut nodes, slo) in [(locks, "lock_wait <= 1s"), (orders, "order_p99 <= 1s")] {
        nodes["users"] = json!({ "kind": "client" });
        let pause = json!([{ "fault": "pause", "target": "last", "at": "3s" }]);
        for (faults, outcome) in [(json!([]), "yes"), (pause, "undecided")] {
            let design = json!({
                "v": 1, "duration": "6s", "warm_up": "1s", "cool_down": "1s", "nodes": nodes, "faults": faults, "slos": [slo],
                "workload": { "users": { "loop": "open", "to": "app", "rate": "10/s", "mix": { "reads": "0%", "keys": 1 } } },
            });
            let report = run("run - --json --no-diagnosis", &design).json();
            assert_eq!(report["objectives"][0]["holds"], outcome, "{slo}");
        }
    }
}
