//! Log compaction in a running store.

use netsplit_engine::vocabulary::Observed;

use super::*;

fn compacting_store(faults: &Value) -> Document {
    let mut document = store_scenario(3, faults);
    let path = "nodes.db.replication.snapshot_after";
    document.set(path, json!(10)).unwrap();
    document
}

fn assert_safe(summary: &Summary) {
    for id in INVARIANTS.into_iter().chain(["linearizable"]) {
        let verdict = summary.verdicts.iter().find(|verdict| verdict.id == id).unwrap();
        assert_eq!(verdict.holds, CheckOutcome::Yes, "{id}: {}", verdict.says);
    }
}

/// The follower misses 2 s of writes at 32 per second, but the leader keeps only about 20 entries, so it must send a snapshot.
#[test]
fn a_follower_that_misses_compacted_entries_installs_a_snapshot() {
    let faults = json!([{ "fault": "crash", "at": "3s", "lasts": "2s", "target": "db/1" }]);
    let snapshot_count = |run: &Run| run.summary.metric("snapshots_installed").unwrap().value;
    let healthy_run = runner::run(&compacting_store(&json!([])), 1).unwrap();
    assert_eq!(snapshot_count(&healthy_run), Some(0.0));
    let run = runner::run(&compacting_store(&faults), 1).unwrap();
    assert!(snapshot_count(&run) >= Some(1.0));
    assert_safe(&run.summary);

    let mut observations = run.recording.observations.iter();
    let first_install =
        observations.find(|observation| matches!(observation.what, Observed::Installed { .. }));
    let installed_at = first_install.unwrap().at;
    assert!(installed_at >= at_secs(5.0));
    let replay = Replay::new(run.plan, run.recording);
    let lines = replay.log(installed_at, 200);
    assert!(lines.iter().any(|line| line.says.contains("installs a snapshot")));
    let netsplit_replay::figures::Body::Consensus(figure) =
        replay.figure_body("consensus", installed_at).unwrap()
    else {
        panic!("a Raft store has a consensus figure");
    };
    assert_eq!(figure.caption.headline, "db/1 has installed a snapshot");
    let follower = &figure.members[0];
    assert_eq!(follower.snapshot_index, Some(follower.last_index));
}

#[test]
fn snapshots_are_safe_across_partitions_and_crashes() {
    let faults = json!([
        { "fault": "cut", "at": "2s", "lasts": "2s", "from": ["leader:db"] },
        { "fault": "crash", "at": "4.1s", "lasts": "1s", "target": "db/1" },
        { "fault": "crash", "at": "5.2s", "lasts": "1s", "target": "db/2" },
        { "fault": "crash", "at": "6.3s", "lasts": "300ms", "target": "db" }
    ]);
    for seed in 1..=20 {
        let mut document = compacting_store(&faults);
        document.set("nodes.db.fsync", json!("exp(20ms)")).unwrap();
        assert_safe(&runner::run(&document, seed).unwrap().summary);
    }
}
