//! Log compaction in a running store.

use netsplit_engine::vocabulary::Observed;

use super::*;

fn compacting(faults: &Value) -> Document {
    let mut document = store(3, faults);
    let path = "nodes.db.replication.snapshot_after";
    document.set(path, json!(10)).unwrap();
    document
}

fn assert_safe(summary: &Summary) {
    for id in INVARIANTS.into_iter().chain(["linearizable"]) {
        let verdict = summary
            .verdicts
            .iter()
            .find(|verdict| verdict.id == id)
            .unwrap();
        assert_eq!(verdict.holds, Holds::Yes, "{id}: {}", verdict.says);
    }
}

/// The follower misses 2 s of 32 writes per second, and the leader keeps about 20 entries. One snapshot replaces the gap.
#[test]
fn a_follower_that_misses_compacted_entries_installs_a_snapshot() {
    let faults = json!([{ "fault": "crash", "at": "3s", "lasts": "2s", "target": "db/1" }]);
    let installed = |run: &Run| run.summary.metric("snapshots_installed").unwrap().value;
    let healthy = runner::run(&compacting(&json!([])), 1).unwrap();
    assert_eq!(installed(&healthy), Some(0.0));
    let run = runner::run(&compacting(&faults), 1).unwrap();
    assert!(installed(&run) >= Some(1.0));
    assert_safe(&run.summary);

    let mut observations = run.recording.observations.iter();
    let first = observations.find(|seen| matches!(seen.what, Observed::Installed { .. }));
    let at = first.unwrap().at;
    assert!(at >= seconds(5.0));
    let replay = Replay::new(run.plan, run.recording);
    let lines = replay.log(at, 200);
    assert!(
        lines
            .iter()
            .any(|line| line.says.contains("installs a snapshot"))
    );
    let netsplit_model::figures::Body::Consensus(figure) =
        replay.figure("consensus", at).unwrap().body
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
        let mut document = compacting(&faults);
        document.set("nodes.db.fsync", json!("exp(20ms)")).unwrap();
        assert_safe(&runner::run(&document, seed).unwrap().summary);
    }
}
