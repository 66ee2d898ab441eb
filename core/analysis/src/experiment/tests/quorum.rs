//! Tests which faults a quorum store survives, and when it is linearizable.

use netsplit_base::panel::Badge;
use netsplit_base::summary::CheckOutcome;
use netsplit_engine::recording::ClientRequest;
use netsplit_engine::vocabulary::Outcome;

use super::*;
use serde_json::{Value, json};

fn store_scenario(replication: &Value, network: &Value, faults: &Value) -> Document {
    let scenario_json = json!({
        "v": 1, "duration": "10s", "warm_up": "1s",
        "nodes": {
            "users": { "kind": "client" },
            "db": { "kind": "store", "replication": replication }
        },
        "calls": { "users->db": { "timeout": "1s" } },
        "network": network,
        "workload": { "users": { "loop": "open", "to": "db", "rate": "100/s", "mix": { "reads": "50%", "keys": 3 } } },
        "faults": faults
    });
    Document::from_value(scenario_json).unwrap()
}

fn quorum_replication(strict: bool) -> Value {
    json!({
        "mode": "quorum", "replicas": 3, "write": 2, "read": 2, "timeout": "200ms",
        "write_back": strict, "read_before_write": strict
    })
}

fn linearizability_outcome(run: &Run) -> CheckOutcome {
    let verdicts = &run.summary.verdicts;
    let verdict = verdicts.iter().find(|verdict| verdict.id == "linearizable");
    verdict.unwrap().holds
}

/// The requests that arrived between `from` and `to`, both in seconds.
fn requests_between(run: &Run, from: f64, to: f64) -> Vec<&ClientRequest> {
    let is_in_range =
        |operation: &&ClientRequest| (from..to).contains(&operation.arrived.as_secs());
    run.recording.operations.iter().filter(is_in_range).collect()
}

#[test]
fn a_quorum_store_survives_minority_but_not_majority_loss() {
    let faults = json!([
        { "fault": "crash", "at": "2s", "lasts": "6s", "target": "db/1", "scope": "host" },
        { "fault": "crash", "at": "5s", "lasts": "3s", "target": "db/2", "scope": "host" }
    ]);
    let run =
        run(&store_scenario(&quorum_replication(true), &json!({ "latency": "1ms" }), &faults), 1)
            .unwrap();
    let count_outcome = |from, to, outcome| {
        let operations = requests_between(&run, from, to);
        let count = operations.iter().filter(|request| request.outcome == Some(outcome)).count();
        (count, operations.len())
    };
    // A third of the requests go to the crashed coordinator. The other two coordinators always reach a quorum.
    let (successes, total) = count_outcome(2.5, 4.5, Outcome::Success);
    assert!(
        successes * 2 > total && count_outcome(2.5, 4.5, Outcome::Unavailable).0 == 0,
        "{successes} of {total}"
    );
    assert_eq!(count_outcome(5.5, 7.5, Outcome::Success).0, 0);
    assert!(count_outcome(5.5, 7.5, Outcome::Unavailable).0 > 20);
    let (successes, total) = count_outcome(8.5, 9.5, Outcome::Success);
    assert_eq!(successes, total, "it is whole again");
    assert_eq!(linearizability_outcome(&run), CheckOutcome::Yes);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn linearizability_needs_write_back_and_read_before_write() {
    let network = json!({
        "latency": "1ms", "duplicate": "10%",
        "links": { "db->db": { "latency": "exp(10ms)", "loss": "5%", "transport": "datagram" } }
    });
    let faults = json!([
        { "fault": "clock", "at": "1s", "lasts": "8s", "target": "db/1", "offset": "300ms" },
        { "fault": "crash", "at": "3s", "lasts": "1s", "target": "db/2" },
        { "fault": "pause", "at": "5s", "lasts": "500ms", "target": "db/3" }
    ]);
    let linearizable_runs = |strict, seeds: u32| {
        let document = store_scenario(&quorum_replication(strict), &network, &faults);
        let verdicts =
            (1..=seeds).map(|seed| linearizability_outcome(&run(&document, seed).unwrap()));
        verdicts.filter(|holds| *holds == CheckOutcome::Yes).count()
    };
    assert_eq!(linearizable_runs(true, 20), 20);
    assert_eq!(linearizable_runs(false, 5), 0);
}

#[test]
fn an_oversized_quorum_is_rejected_in_settings_and_in_set_faults() {
    let mut replication = quorum_replication(false);
    replication["write"] = json!(4);
    let error =
        run(&store_scenario(&replication, &json!({}), &json!([])), 1).unwrap_err().to_string();
    assert!(
        error.contains("nodes.db.replication.write")
            && error.contains("expected a value from 1 to 3 (the number of replicas), found 4"),
        "{error}"
    );
    let set_read_quorum = |value: u32| json!([{ "fault": "set", "at": "5s", "path": "nodes.db.replication.read", "value": value }]);
    let error =
        run(&store_scenario(&quorum_replication(false), &json!({}), &set_read_quorum(4)), 1)
            .unwrap_err()
            .to_string();
    assert!(
        error.contains("faults.0")
            && error.contains("expected a value from 1 to 3 (the number of replicas), found 4"),
        "{error}"
    );
    let network = json!({ "links": { "db->db": { "latency": "20ms" } } });
    let reconfigured_run =
        run(&store_scenario(&quorum_replication(false), &network, &set_read_quorum(1)), 1).unwrap();
    let max_read_latency = |from, to| {
        let reads = requests_between(&reconfigured_run, from, to).into_iter();
        let reads = reads.filter(|request| request.kind == netsplit_engine::vocabulary::Verb::Read);
        reads.filter_map(ClientRequest::latency).max().unwrap().as_secs()
    };
    assert!(max_read_latency(1.0, 4.0) > 0.04 && max_read_latency(5.5, 9.0) < 0.04);
}

#[test]
fn the_replication_mode_determines_messages_history_and_verdict() {
    let network = json!({ "latency": "exp(30ms)" });
    let run_with =
        |replication: Value| run(&store_scenario(&replication, &network, &json!([])), 1).unwrap();
    let single = run_with(json!({ "mode": "single" }));
    let raft = run_with(json!({ "mode": "raft", "replicas": 3 }));
    let weak_quorum = run_with(json!({ "mode": "quorum", "replicas": 3, "write": 1, "read": 1 }));
    let stale_reads = |run: &Run| run.summary.metric("stale_reads").unwrap().value.unwrap();
    assert_eq!(
        (linearizability_outcome(&single), linearizability_outcome(&raft)),
        (CheckOutcome::Yes, CheckOutcome::Yes)
    );
    assert_eq!(linearizability_outcome(&weak_quorum), CheckOutcome::No);
    assert!(
        stale_reads(&single) == 0.0 && stale_reads(&raft) == 0.0 && stale_reads(&weak_quorum) > 0.0
    );
    let digests = [&single, &raft, &weak_quorum].map(|run| run.recording.digest());
    assert!(digests[0] != digests[1] && digests[1] != digests[2]);
}

#[test]
fn state_tables_show_lagging_replicas() {
    let network = json!({ "latency": "1ms" });
    let faults =
        json!([{ "fault": "crash", "at": "2s", "lasts": "2s", "target": "db/1", "scope": "host" }]);
    let replication = json!({ "mode": "quorum", "replicas": 3, "read_repair": false });
    let run = run(&store_scenario(&replication, &network, &faults), 1).unwrap();
    let node =
        run.plan.shape.topology.nodes.iter().position(|node| node.name == "db").unwrap() as u32;
    let replay = netsplit_replay::replay::Replay::new(run.plan, run.recording);
    let state_tables = replay.state_tables(netsplit_base::time::Instant::from_secs(4.0), node);
    let stale_cells = |row: usize| {
        let cells = state_tables[0].rows[row].cells.iter();
        cells.filter(|cell| cell.tone == netsplit_base::panel::Tone::Bad).count()
    };
    assert_eq!(
        (state_tables.len(), state_tables[0].rows.len(), state_tables[0].rows[0].cells.len()),
        (1, 4, 3)
    );
    assert_eq!(stale_cells(1), 3, "it was away while all three keys were written");
    assert!(stale_cells(2) + stale_cells(3) < 3);
}

fn run_with_coordinators(faults: &Value) -> Run {
    let replication =
        json!({ "mode": "quorum", "replicas": 3, "coordinators": 2, "timeout": "200ms" });
    let network = json!({ "latency": "1ms" });
    run(&store_scenario(&replication, &network, faults), 1).unwrap()
}

#[test]
fn coordinators_serve_calls_and_store_no_data() {
    let run = run_with_coordinators(&json!([]));
    let node = &run.plan.shape.topology.nodes[0];
    let names: Vec<_> = run.plan.shape.topology.processes[..5]
        .iter()
        .map(|process| process.name.as_str())
        .collect();
    assert_eq!(names, ["db/1", "db/2", "db/3", "db/c1", "db/c2"]);
    assert_eq!((node.members(), node.endpoints()), (3, 3..5));
    // A request travels from client to coordinator to replica and back, which takes four 1 ms messages plus service time.
    assert!(run.summary.metric("p50").unwrap().value.unwrap() >= 0.004);
    let observations = run.recording.observations.iter();
    assert!(observations.clone().count() > 100);
    assert!(observations.map(|observation| observation.process).all(|process| process < 3));
    let busy_times = run
        .recording
        .processes
        .iter()
        .map(|process| process.bins.iter().map(|bin| bin.busy_area).sum::<u64>());
    let was_busy: Vec<_> = busy_times.map(|busy| busy > 0).collect();
    assert_eq!(was_busy, [true; 6], "replicas work, and coordinators wait");
    let replay = netsplit_replay::replay::Replay::new(run.plan, run.recording);
    let at = netsplit_base::time::Instant::from_secs(4.0);
    assert_eq!(replay.state_tables(at, 0)[0].rows.len(), 4);
    let frame = replay.frame(at);
    let marks =
        frame.processes.iter().map(|process| process.mark.as_ref().map(|mark| &*mark.badges));
    let marks: Vec<_> = marks.collect();
    assert_eq!(
        marks[..5],
        [None, None, None, Some(&[Badge::Auxiliary][..]), Some(&[Badge::Auxiliary][..])]
    );
}

#[test]
fn a_quorum_store_is_unavailable_without_coordinators() {
    let crash =
        |target: &str| json!({ "fault": "crash", "at": "2s", "target": target, "scope": "host" });
    let availability = |faults: &Value| {
        let run = run_with_coordinators(faults);
        let requests = requests_between(&run, 2.0, 8.0);
        let success_count = requests.iter().filter(|operation| operation.is_full()).count();
        success_count as f64 / requests.len() as f64
    };
    assert_eq!(availability(&json!([crash("db/3")])), 1.0);
    let one_down = availability(&json!([crash("db/c1")]));
    assert!((0.4..0.6).contains(&one_down), "{one_down}");
    assert_eq!(availability(&json!([crash("db/c1"), crash("db/c2")])), 0.0);
}
