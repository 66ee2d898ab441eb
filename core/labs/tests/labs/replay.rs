//! Tests of `replay`.

use netsplit_labs::presets;
use netsplit_replay::replay::*;
use netsplit_scenario::runner;
use std::sync::Arc;

#[test]
#[ignore = "slow: cargo xtask test"]
fn first_frame_matches_the_seekable_replay() {
    for lab in ["layered-architecture", "quorum", "raft-partition"] {
        let document = presets::find(lab).expect("a preset").document();
        let run = runner::run(&document, 1).expect("it is fine");
        let replay = Replay::new(Arc::clone(&run.plan), Arc::clone(&run.recording));
        // Test the exact times of trace entries, because a message may arrive at that instant.
        for entry in run.recording.entries.iter().step_by(997) {
            let first_frame = Replay::first_frame(&run.plan, &run.recording, entry.at);
            assert_eq!(first_frame, replay.frame(entry.at), "{lab} at {:?}", entry.at);
        }
    }
}
