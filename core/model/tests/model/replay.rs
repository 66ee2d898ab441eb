//! Tests of `replay`.

use netsplit_model::presets;
use netsplit_model::replay::*;
use netsplit_model::runner;
use std::sync::Arc;

#[test]
#[ignore = "slow: cargo xtask test"]
fn the_first_frame_is_like_any_other() {
    for lab in ["layered-architecture", "quorum", "raft-partition"] {
        let document = presets::find(lab).expect("a preset").document();
        let run = runner::run(&document, 1).expect("it is fine");
        let replay = Replay::new(Arc::clone(&run.plan), Arc::clone(&run.recording));
        // At the very moments at which something happens: a message may land just then.
        for entry in run.recording.entries.iter().step_by(997) {
            let first = Replay::first_frame(&run.plan, &run.recording, entry.at);
            assert_eq!(first, replay.frame(entry.at), "{lab} at {:?}", entry.at);
        }
    }
}
