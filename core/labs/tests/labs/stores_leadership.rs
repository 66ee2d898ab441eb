//! Compares the state tables of real runs with replica logs rebuilt from the recorded observations.

use netsplit_base::panel::{StateTableRow, Tone};
use netsplit_base::time::{Instant, Span};
use netsplit_replay::replay::Replay;
use netsplit_scenario::runner::{Run, run};
use netsplit_scenario::scenario::Document;
use netsplit_scenario::stores::leadership::{ReplicaLog, ReplicaLogs};

/// Five replicas: two crash, others are partitioned, and all recover.
fn run_with_faults(seed: u32) -> Run {
    let scenario_json = serde_json::json!({
        "v": 1, "duration": "6s",
        "nodes": {
            "users": { "kind": "client" },
            "db": { "kind": "store", "replication": { "mode": "raft", "replicas": 5 } }
        },
        "calls": { "users->db": { "timeout": "1s", "retry": { "attempts": 3 } } },
        "network": { "latency": "exp(2ms)", "links": { "db->db": { "transport": "datagram" } } },
        "workload": { "users": { "loop": "open", "to": "db", "rate": "60/s", "mix": { "reads": "20%", "keys": 5 } } },
        "faults": [
            { "fault": "cut", "at": "1s", "lasts": "2s", "from": ["db/1", "db/2", "users"], "to": ["db/3", "db/4", "db/5"] },
            { "fault": "crash", "at": "2s", "lasts": "2s", "target": "db/2", "scope": "host" },
            { "fault": "crash", "at": "3500ms", "lasts": "1s", "target": "db/3" }
        ]
    });
    run(&Document::from_value(scenario_json).unwrap(), seed).unwrap()
}

fn logs_at(run: &Run, at: Instant) -> Vec<ReplicaLog> {
    let mut logs = ReplicaLogs::new(0, 5);
    let observations = run.recording.observations.iter();
    for observation in observations.take_while(|observation| observation.at <= at) {
        logs.take(observation);
    }
    logs.all().to_vec()
}

/// Asserts that a row's text and tones match the replica's log.
fn assert_matches_log(indices: &StateTableRow, row: &StateTableRow, log: &ReplicaLog) {
    for (index, cell) in indices.cells.iter().zip(&row.cells) {
        let index = index.text.parse().unwrap();
        let text = log.get(index).map_or(String::new(), |entry| match entry.value {
            0 => "\u{b7}".to_owned(),
            value => value.to_string(),
        });
        assert_eq!(cell.text, text, "{}", cell.says);
        if cell.tone == Tone::Good {
            assert!(index <= log.applied, "{}", cell.says);
        }
        if cell.tone == Tone::Busy {
            assert!(index > log.applied, "{}", cell.says);
        }
    }
}

#[test]
fn state_tables_match_the_logs_at_each_instant() {
    let run = run_with_faults(3);
    let replay = Replay::new(run.plan.clone(), run.recording.clone());
    for step in 0..120 {
        let at = Instant::ZERO + Span::from_millis(step * 50);
        let state_tables = replay.state_tables(at, 0);
        let [state_table] = state_tables.as_slice() else {
            panic!("one store, one state_table: {state_tables:?}");
        };
        for (row, log) in state_table.rows[1..].iter().zip(&logs_at(&run, at)) {
            assert_matches_log(&state_table.rows[0], row, log);
        }
    }
    assert!(replay.state_tables(Instant::NEVER, 1).is_empty(), "clients have no log");
}

#[test]
fn entries_that_conflict_with_committed_entries_are_marked() {
    let conflicting_cells = |seed: u32| {
        let run = run_with_faults(seed);
        let replay = Replay::new(run.plan.clone(), run.recording.clone());
        let state_tables = replay.state_tables(Instant::ZERO + Span::from_millis(2990), 0);
        let rows = state_tables.into_iter().flat_map(|state_table| state_table.rows);
        let cells = rows.flat_map(|row| row.cells).collect::<Vec<_>>();
        cells.into_iter().filter(|cell| cell.tone == Tone::Bad).collect::<Vec<_>>()
    };
    let conflicts: Vec<_> = (1..=10).flat_map(conflicting_cells).collect();
    assert_ne!(conflicts, [] as [netsplit_base::panel::Cell; 0]);
    assert!(conflicts.iter().all(|cell| cell.says.contains("conflicts with committed entry")));
}
