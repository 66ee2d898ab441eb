//! End-to-end Paxos tests. They show that the recorded observations suffice to confirm safety and to detect violations.

use std::sync::Arc;

use netsplit_base::panel::Tone;
use netsplit_base::random::Seed;
use netsplit_base::summary::{CheckOutcome, Summary, Verdict};
use netsplit_base::time::Instant;
use netsplit_engine::simulation::Simulation;
use netsplit_replay::replay::Replay;
use netsplit_scenario::runner;
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};

/// Builds a store with two groups of users, whose requests compete through different proposers.
fn store_scenario(replication: &Value, faults: &Value) -> Document {
    let users =
        json!({ "loop": "open", "to": "db", "rate": "20/s", "mix": { "reads": "20%", "keys": 5 } });
    let scenario_json = json!({
        "v": 1, "duration": "6s", "warm_up": "1s",
        "nodes": {
            "db": { "kind": "store", "replication": replication },
            "east": { "kind": "client" },
            "west": { "kind": "client" }
        },
        "network": { "latency": "exp(2ms)", "links": { "db->db": { "transport": "datagram" } } },
        "workload": { "east": users, "west": users },
        "faults": faults
    });
    Document::from_value(scenario_json).unwrap()
}

fn agreement_verdict(summary: &Summary) -> &Verdict {
    let mut verdicts = summary.verdicts.iter();
    verdicts.find(|verdict| verdict.id == "one-value").unwrap()
}

/// Isolates one of three acceptors and crashes all other processes. With `loses_disk`, they restart with empty disks.
fn crash_acceptor(seed: u64, loses_disk: bool) -> Summary {
    let replication = json!({ "mode": "paxos", "proposers": 2 });
    let faults = json!([
        { "fault": "cut", "at": "2s", "lasts": "1.2s", "from": ["db/1"] },
        { "fault": "crash", "at": "3s", "lasts": "500ms", "target": "db/2" },
        { "fault": "crash", "at": "3s", "lasts": "500ms", "target": "db/3" },
        { "fault": "crash", "at": "3s", "lasts": "500ms", "target": "db/p1" },
        { "fault": "crash", "at": "3s", "lasts": "500ms", "target": "db/p2" }
    ]);
    let plan = Arc::new(runner::plan(&store_scenario(&replication, &faults)).unwrap());
    let mut simulation = Simulation::new(Arc::clone(&plan), Seed(seed));
    while simulation.progress() < 3.2 / 6.0 {
        simulation.advance(1);
    }
    if loses_disk {
        (1..5).for_each(|process| simulation.lose_disk(process));
    }
    runner::evaluate_recording(&plan, &simulation.run())
}

#[test]
fn acceptors_that_lose_their_disk_choose_a_second_value() {
    for seed in 1..=5 {
        let with_disks = crash_acceptor(seed, false);
        assert_eq!(
            agreement_verdict(&with_disks).holds,
            CheckOutcome::Yes,
            "{:?}",
            agreement_verdict(&with_disks)
        );
        let without_disks = crash_acceptor(seed, true);
        let verdict = agreement_verdict(&without_disks);
        assert_eq!(verdict.holds, CheckOutcome::No, "{}", verdict.says);
        let evidence = verdict.evidence.as_ref().unwrap();
        assert!(evidence.at > 3.5 && evidence.processes.len() > 1, "{}", evidence.says);
    }
}

#[test]
fn the_state_table_and_log_show_promises_and_acceptances() {
    let document = store_scenario(&json!({ "mode": "paxos", "proposers": 2 }), &json!([]));
    let run = runner::run(&document, 1).unwrap();
    let replay = Replay::new(run.plan.clone(), run.recording.clone());
    let tables = replay.state_tables(Instant::from_secs(3.0), 0);
    let table = tables.iter().find(|table| table.title == "Log slots");
    let table = table.unwrap();
    assert_eq!(table.rows.len(), 1 + 3 + 2, "decrees, acceptors, proposers");
    let cells = table.rows.iter().flat_map(|row| &row.cells);
    assert!(cells.clone().any(|cell| cell.tone == Tone::Good));
    assert!(cells.clone().any(|cell| cell.says.contains("accepted the write of")));
    let log = replay.log(Instant::from_secs(3.0), 200);
    for phrase in ["starts ballot", "promises ballot", "accepts the write of", "learns that"] {
        assert!(log.iter().any(|line| line.says.contains(phrase)), "{phrase}");
    }
}
