//! Tests the ring figure against the expected key movement of each placement strategy.

use netsplit_base::time::Instant;
use netsplit_labs::presets;
use netsplit_machines::traffic::Placement;
use netsplit_replay::figures::Body;
use netsplit_replay::figures::ring::Ring;
use netsplit_replay::figures::ring::index::ring_position;
use netsplit_replay::replay::Replay;
use netsplit_scenario::{editing, runner};

/// The figure before a fourth shard joins, during the migration, and after it.
fn migration_frames(placement: &str) -> [Ring; 3] {
    let mut document = presets::find("partitioning").unwrap().document();
    editing::apply(&mut document, "by", placement).unwrap();
    let run = runner::run(&document, 1).unwrap();
    let replay = Replay::new(run.plan, run.recording);
    [0.0, 7.0, 25.0].map(|at| match replay.figure_body("ring", Instant::from_secs(at)).unwrap() {
        Body::Ring(figure) => figure,
        other => panic!("{other:?}"),
    })
}

#[test]
fn modulo_hashing_moves_every_key_whose_remainder_changes() {
    let [before, during, after] = migration_frames("by remainder");
    let keys_to_move = (0..1000).filter(|key| key % 3 != key % 4).count() as u32;
    assert_eq!((before.moving, during.moving, after.moved), (0, keys_to_move, keys_to_move));
    assert!((1..keys_to_move).contains(&during.moved));
    assert_eq!(during.flows.len(), 9);
    assert!(after.shards.iter().all(|shard| shard.keys == 250));
}

#[test]
fn consistent_hashing_moves_one_arc_to_the_new_shard() {
    let [before, _, after] = migration_frames("on a ring, 1 point each");
    assert!(after.flows.iter().all(|flow| flow.to == 3));
    assert_eq!((after.flows.len(), after.moved), (1, after.shards[3].keys));
    // The arc that crosses the top of the ring is split in two.
    assert_eq!((before.ranges.len(), after.ranges.len()), (4, 5));
}

#[test]
fn ring_positions_match_the_placement() {
    let points = 1;
    let bound = None;
    let salt = 7;
    let shard_by_key = Placement::Ring { points, bound, salt }.places(1000, &[0, 1, 2]);
    let mut keys: Vec<u32> = (0..1000).collect();
    keys.sort_by_key(|key| ring_position(*key));
    let arcs =
        keys.chunk_by(|key, next| shard_by_key[*key as usize] == shard_by_key[*next as usize]);
    assert_eq!(arcs.count(), 4);
}
