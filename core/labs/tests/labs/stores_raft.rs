//! End-to-end Raft tests. They show that the recorded observations suffice to confirm safety and to detect violations.

mod lease;
mod members;
mod snapshots;

use std::sync::Arc;

use netsplit_base::panel::{StateTimelineSpan, Tone};
use netsplit_base::random::Seed;
use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_base::time::{Instant, Span};
use netsplit_engine::simulation::Simulation;
use netsplit_labs::presets;
use netsplit_replay::replay::Replay;
use netsplit_scenario::runner::{self, Run};
use netsplit_scenario::scenario::Document;
use netsplit_scenario::stores::leadership::ReplicaLogs;
use serde_json::{Value, json};

const INVARIANTS: [&str; 4] =
    ["election-safety", "log-matching", "leader-completeness", "state-machine-safety"];

fn store_scenario(replicas: u32, faults: &Value) -> Document {
    let scenario_json = json!({
        "v": 1, "duration": "9s", "warm_up": "1s",
        "nodes": {
            "db": { "kind": "store", "replication": { "mode": "raft", "replicas": replicas } },
            "users": { "kind": "client" }
        },
        "calls": { "users->db": { "timeout": "500ms", "retry": { "attempts": 3 } } },
        "network": { "latency": "exp(2ms)", "links": { "db->db": { "transport": "datagram" } } },
        "workload": { "users": { "loop": "open", "to": "db", "rate": "40/s", "mix": { "reads": "20%", "keys": 5 } } },
        "faults": faults
    });
    Document::from_value(scenario_json).unwrap()
}

fn partition_lab(read_mode: &str) -> Document {
    let mut document = presets::named("raft-partition").unwrap().document();
    document.set("nodes.db.replication.reads", json!(read_mode)).unwrap();
    document
}

fn violations(summary: &Summary) -> Vec<&str> {
    let verdicts = summary.verdicts.iter();
    verdicts
        .filter(|verdict| {
            INVARIANTS.contains(&verdict.id.as_str()) && verdict.holds == CheckOutcome::No
        })
        .map(|verdict| verdict.id.as_str())
        .collect()
}

fn at_secs(seconds: f64) -> Instant {
    Instant::from_secs(seconds)
}

/// Two of three replicas crash, restart and crash again. With `loses_disk`, the first crash wipes their disks.
fn crash_majority(seed: u64, loses_disk: bool) -> Summary {
    let faults = json!([
        { "fault": "cut", "at": "3s", "from": ["db/1"] },
        { "fault": "crash", "at": "3s", "lasts": "1s", "target": "db/2" },
        { "fault": "crash", "at": "3s", "lasts": "1s", "target": "db/3" },
        { "fault": "crash", "at": "6s", "lasts": "500ms", "target": "db/2" },
        { "fault": "crash", "at": "6s", "lasts": "600ms", "target": "db/3" }
    ]);
    let plan = Arc::new(runner::plan(&store_scenario(3, &faults)).unwrap());
    let mut simulation = Simulation::new(Arc::clone(&plan), Seed(seed));
    while simulation.progress() < 3.5 / 9.0 {
        simulation.advance(1);
    }
    if loses_disk {
        simulation.lose_disk(1);
        simulation.lose_disk(2);
    }
    runner::evaluate_recording(&plan, &simulation.run())
}

#[test]
fn disk_loss_violates_every_safety_invariant() {
    let mut violated_ids = std::collections::BTreeSet::new();
    for seed in 1..=10 {
        assert_eq!(violations(&crash_majority(seed, false)), [""; 0]);
        let outcome = crash_majority(seed, true);
        assert!(violations(&outcome).contains(&"state-machine-safety"), "seed {seed}");
        violated_ids.extend(violations(&outcome).into_iter().map(str::to_owned));
        for verdict in outcome.verdicts.iter().filter(|verdict| verdict.holds == CheckOutcome::No) {
            let evidence = verdict.evidence.as_ref().unwrap();
            assert!(evidence.at >= 4.0, "{}", evidence.says);
        }
    }
    assert_eq!(violated_ids, INVARIANTS.map(str::to_owned).into_iter().collect());
}

#[test]
fn logs_converge_after_a_partition_heals() {
    for seed in 1..=10 {
        let run = runner::run(&partition_lab("leader-local"), seed).unwrap();
        let mut logs = ReplicaLogs::new(0, 5);
        for observation in &run.recording.observations {
            logs.take(observation);
        }
        let logs = logs.all();
        // The last entries may still be in flight.
        let min_applied = logs.iter().map(|log| log.applied).min().unwrap();
        assert!(min_applied > 40, "seed {seed}: {min_applied}");
        for log in logs {
            let entries = &log.entries;
            let first_log = &logs[0].entries;
            assert_eq!(entries[..min_applied as usize], first_log[..min_applied as usize]);
        }
    }
}

fn leader_spans(run: &Run) -> Vec<Vec<StateTimelineSpan>> {
    let state_timelines =
        run.summary.state_timelines.iter().find(|state_timelines| state_timelines.id == "leaders");
    let rows = state_timelines.unwrap().rows.iter().map(|row| row.spans.clone());
    rows.map(|mut spans| {
        spans.retain(|span| span.tone == Tone::Good);
        spans
    })
    .collect()
}

fn leaders_at(run: &Run, at: f64) -> Vec<u32> {
    let contains_time = |span: &StateTimelineSpan| span.from <= at && at < span.to;
    let rows = leader_spans(run).into_iter().enumerate();
    rows.filter(|(_, spans)| spans.iter().any(contains_time))
        .map(|(replica, _)| replica as u32)
        .collect()
}

#[test]
fn the_old_leader_is_in_the_minority_on_every_seed() {
    for seed in 1..=20 {
        let run = runner::run(&partition_lab("read-index"), seed).unwrap();
        let resolved_targets = &run.recording.resolved_targets[0];
        let [old_leader] = leaders_at(&run, 3.999)[..] else {
            panic!("seed {seed}: one leader before the split");
        };
        assert_eq!(resolved_targets.found, [vec![old_leader, (old_leader + 1) % 5]], "seed {seed}");
        let leaders = leaders_at(&run, 7.9);
        assert!(leaders.len() == 2 && leaders.contains(&old_leader), "seed {seed}: {leaders:?}");
        assert_eq!(leaders_at(&run, 11.0).len(), 1, "seed {seed}");
        let label = &run.summary.faults[0].label;
        assert!(
            label.starts_with(&format!("Server {} (leader), Server ", old_leader + 1)),
            "{label}"
        );
    }
}

#[test]
fn a_leader_fault_without_a_leader_has_no_effect_and_is_reported() {
    let faults = json!([{ "fault": "crash", "at": "0s", "lasts": "1s", "target": "leader:db" }]);
    let run = runner::run(&store_scenario(3, &faults), 1).unwrap();
    let notice = "The fault “leader:db not started” was not tested: there was no leader at 0s, so the fault on leader:db had no effect. Start the fault at another time.";
    assert_eq!(run.summary.notices, [notice]);
    assert_eq!(run.recording.resolved_targets[0].processes, [] as [u32; 0]);
}

#[test]
fn a_leader_target_requires_a_node_that_has_leaders() {
    for target in ["leader:users", "leader:nobody", "leader:db+", "leader:db+x", "leader:"] {
        let faults = json!([{ "fault": "crash", "at": "1s", "target": target }]);
        let problem = runner::run(&store_scenario(3, &faults), 1).unwrap_err().to_string();
        assert!(
            problem.contains("faults.0.target") && problem.contains("leader:STORE"),
            "{problem}"
        );
    }
}

#[test]
fn leaderless_time_matches_the_gaps_in_the_state_timelines() {
    let faults = json!([
        { "fault": "crash", "at": "3s", "lasts": "2s", "target": "leader:db" },
        { "fault": "crash", "at": "6s", "lasts": "2s", "target": "leader:db" }
    ]);
    for seed in 1..=5 {
        let run = runner::run(&store_scenario(3, &faults), seed).unwrap();
        let mut spans = leader_spans(&run).concat();
        spans.sort_by(|left, right| left.from.total_cmp(&right.from));
        let mut total_gap = 0.0;
        let mut last_leader_end = 1.0;
        for span in spans {
            total_gap += (span.from - f64::max(last_leader_end, 1.0)).max(0.0);
            last_leader_end = f64::max(last_leader_end, span.to);
        }
        let leaderless_time = run.summary.metric("leaderless").unwrap().value.unwrap();
        assert!(
            (leaderless_time - total_gap).abs() < 1e-6,
            "seed {seed}: {leaderless_time} {total_gap}"
        );
        assert!((0.1..3.0).contains(&leaderless_time), "seed {seed}: {leaderless_time}");
    }
}

#[test]
fn the_first_leader_of_the_window_comes_after_the_election() {
    let faults = json!([{ "fault": "crash", "at": "3s", "target": "leader:db" }]);
    let first_leader_times = |warm_up: &str| {
        let mut document = store_scenario(3, &faults);
        document.set("warm_up", json!(warm_up)).unwrap();
        let run = runner::run(&document, 1).unwrap();
        let election_times = leader_spans(&run).concat().into_iter().map(|span| span.from);
        let next_election = election_times.filter(|from| *from > 3.0).fold(f64::MAX, f64::min);
        (run.summary.metric("first_leader").unwrap().value.unwrap(), next_election)
    };
    let (measured, next_election) = first_leader_times("3s");
    assert!((measured - (next_election - 3.0)).abs() < 1e-9, "{measured} {next_election}");
    assert!(measured > 0.1);
    assert_eq!(first_leader_times("2s").0, 0.0, "one leads when the window begins");
}

#[test]
fn a_leader_without_a_majority_does_not_count_as_leader() {
    let full_partition = json!([{ "fault": "cut", "at": "4s", "lasts": "2s", "from": ["db/1", "users"], "to": ["db/2", "db/3"] },
        { "fault": "cut", "at": "4s", "lasts": "2s", "from": ["db/2"], "to": ["db/3"] }]);
    let leaderless_time = |faults: &Value| {
        let run = runner::run(&store_scenario(3, faults), 1).unwrap();
        run.summary.metric("leaderless").unwrap().value.unwrap()
    };
    assert!(leaderless_time(&json!([])) < 0.001);
    assert!((2.0..3.0).contains(&leaderless_time(&full_partition)));
}

#[test]
fn the_log_reports_elections_and_step_downs() {
    let run = runner::run(&partition_lab("read-index"), 1).unwrap();
    let replay = Replay::new(run.plan.clone(), run.recording.clone());
    let log_at = |at: f64| {
        let lines = replay.log(at_secs(at), 200);
        assert!(lines.is_sorted_by(|line, next| line.at <= next.at));
        lines.into_iter().map(|line| line.says).collect::<Vec<_>>()
    };
    let partition_log = log_at(4.2);
    let has_line = |lines: &[String], phrase: &str| lines.iter().any(|line| line.contains(phrase));
    for phrase in [
        "(leader), Server ",
        "starts an election in term 2",
        "becomes leader of term 2",
        "vote request",
    ] {
        assert!(has_line(&partition_log, phrase), "{phrase}: {partition_log:?}");
    }
    let recovery_log = log_at(8.0 + Span::from_millis(30).as_secs());
    assert!(has_line(&recovery_log, "steps down to follower in term 2"), "{recovery_log:?}");
}
