//! Tests the replicas figure against the behaviour that each lab's settings imply.

use netsplit_base::panel::Tone;
use netsplit_base::time::Instant;
use netsplit_labs::presets;
use netsplit_replay::figures::Body;
use netsplit_replay::figures::replicas::Replicas;
use netsplit_replay::replay::Replay;
use netsplit_scenario::{editing, runner};

/// The figure of a lab at every quarter second.
fn replica_frames(lab: &str, settings: &[(&str, &str)]) -> Vec<Replicas> {
    let mut document = presets::find(lab).unwrap().document();
    for (name, value) in settings {
        editing::apply(&mut document, name, value).unwrap();
    }
    let run = runner::run(&document, 1).unwrap();
    let quarter_seconds = (run.plan.duration.as_secs() * 4.0) as u32;
    let replay = Replay::new(run.plan, run.recording);
    let figure_at = |quarter| {
        let at = Instant::from_secs(f64::from(quarter) / 4.0);
        match replay.figure_body("replicas", at).unwrap() {
            Body::Replicas(figure) => figure,
            other => panic!("{other:?}"),
        }
    };
    (0..=quarter_seconds).map(figure_at).collect()
}

#[test]
fn a_stale_read_has_disjoint_quorums() {
    let frames = replica_frames("quorum", &[]);
    let stale_frames: Vec<_> =
        frames.iter().filter(|figure| figure.caption.starts_with("Stale")).collect();
    assert_ne!(stale_frames, [] as [&netsplit_replay::figures::replicas::Replicas; 0]);
    for figure in stale_frames {
        let [write, read] = [0, 1].map(|lane| &figure.lanes[lane].cells);
        assert_eq!((write.len(), read.len()), (3, 2));
        assert_eq!(figure.overlap, [] as [u32; 0]);
        assert!(read.iter().all(|cell| cell.1 != write[0].1));
    }
}

#[test]
fn majority_quorums_always_overlap() {
    let frames = replica_frames("quorum", &[("r", "3")]);
    assert_eq!(frames[0].lanes, [] as [netsplit_replay::figures::replicas::Lane; 0]);
    for figure in frames[4..].iter().filter(|figure| figure.lanes[1].cells.len() == 3) {
        assert_ne!(figure.overlap, [] as [u32; 0]);
        assert_eq!(figure.tone, Tone::Good);
    }
    assert!(!frames[40].replicas[4].is_up);
}

#[test]
fn a_ring_shows_quorums_among_the_replicas_of_the_key() {
    let frames = replica_frames(
        "quorum",
        &[
            ("r", "3"),
            ("nodes.db.replication.nodes", "8"),
            ("nodes.db.replication.read_all_replicas", "false"),
            ("nodes.db.replication.speculate_after", "30ms"),
            ("nodes.db.replication.coordinator_hints", "true"),
        ],
    );
    let frames_with_lanes: Vec<_> =
        frames.iter().filter(|figure| !figure.lanes.is_empty()).collect();
    assert!(frames_with_lanes.len() > frames.len() / 2);
    for figure in frames_with_lanes {
        let stores_key = |node: u32| !figure.replicas[node as usize].values.is_empty();
        assert_eq!((0..8).filter(|node| stores_key(*node)).count(), 5);
        let mut cells = figure.lanes.iter().flat_map(|lane| &lane.cells);
        assert!(cells.all(|cell| stores_key(cell.0)));
        assert!(figure.lanes[1].cells.len() < 3 || !figure.overlap.is_empty());
    }
}

#[test]
fn the_minority_side_of_a_partition_gets_no_quorum() {
    let during_partition = &replica_frames("cap", &[])[24];
    assert_eq!(during_partition.partitions, [(0, 1), (1, 2)]);
    assert_eq!(during_partition.tone, Tone::Bad);
    let readers: Vec<_> = during_partition.lanes[1].cells.iter().map(|cell| cell.0).collect();
    assert_eq!(readers, [1]);
}

#[test]
fn a_failover_drops_the_unreplicated_end_of_the_log() {
    let frames = replica_frames("leader-follower", &[]);
    let unmatched_entries = |figure: &Replicas| figure.logs[0].length - figure.logs[0].matched;
    // The lab loses 8 acknowledged writes; the old leader discards them when it returns at 16 s.
    assert_eq!([28, 44, 72].map(|quarter| unmatched_entries(&frames[quarter])), [0, 8, 0]);
}

#[test]
fn partitioned_leaders_diverge_and_then_converge() {
    let frames = replica_frames("multi-leader", &[]);
    let during_partition = &frames[32];
    assert_ne!(during_partition.replicas[0].values, during_partition.replicas[1].values);
    assert!(
        during_partition.replicas.iter().all(|replica| replica.state.ends_with("writes behind"))
    );
    assert!(frames[0].replicas.iter().all(|replica| replica.tone == Tone::Good));
    assert!(frames[44].lanes[1..].iter().all(|lane| lane.detail == "converged"));
}
