use netsplit_base::time::Instant;
use netsplit_model::figures::Body;
use netsplit_model::figures::consensus::*;
use netsplit_model::presets;
use netsplit_model::replay::Replay;
use netsplit_model::runner;

fn replay(lab: &str) -> Replay {
    let run = runner::run(&presets::find(lab).unwrap().document(), 1).unwrap();
    Replay::new(run.plan, run.recording)
}

fn figure(replay: &Replay, seconds: f64) -> Consensus {
    let figure = replay.figure("consensus", Instant::from_secs(seconds));
    match figure.unwrap().body {
        Body::Consensus(state) => state,
        other => panic!("{other:?}"),
    }
}

#[test]
fn a_split_vote_has_several_candidates_and_no_majority() {
    let state = figure(&replay("raft-election"), 5.16);
    assert!(state.caption.headline.starts_with("Split vote"));
    let count = |role| state.members.iter().filter(|one| one.role == role).count();
    assert_eq!((count("leader"), count("down")), (0, 1));
    assert!(count("candidate") > 1);
    let events = state.timeline.events.iter();
    let timeouts = events.filter(|one| one.cause.is_none());
    assert_eq!(timeouts.count(), count("candidate"));
}

/// A reset that is missed or invented would put a timeout outside the configured range of 150 to 155 ms.
#[test]
fn every_timer_that_fires_has_run_for_a_configured_timeout() {
    let replay = replay("raft-election");
    let mut fired = 0;
    for seen in &replay.recording().observations {
        if seen.what.says().is_some() && seen.at.as_secs() < 9.0 {
            let before = figure(&replay, seen.at.as_secs() - 0.001);
            let after = figure(&replay, seen.at.as_secs() + 1e-6);
            for (before, after) in before.members.iter().zip(&after.members) {
                if after.role == "candidate" && before.term != after.term {
                    let millis = 1.0 / before.timer.unwrap();
                    assert!(millis >= 149.9, "{millis} ms at {:?}", seen.at);
                    fired += usize::from(millis <= 155.1);
                }
            }
        }
    }
    assert!(fired >= 10, "{fired}");
}

#[test]
fn a_partition_leaves_two_leaders_of_which_one_commits() {
    let state = figure(&replay("raft-partition"), 6.0);
    assert_eq!(state.partitioned.len(), 2 * 3);
    let reason = state.caption.reason;
    assert!(reason.contains("2 of 5 members and cannot commit"));
    assert!(reason.contains("3 of 5 members and can commit"));
}

#[test]
fn duelling_proposers_choose_nothing() {
    let replay = replay("paxos");
    assert_eq!(figure(&replay, 0.0).caption.headline, "No proposal yet");
    let state = figure(&replay, 6.0);
    assert!(state.caption.headline.ends_with("no value chosen"));
    assert_eq!(
        state.members.iter().filter(|one| one.is_proposer).count(),
        4
    );
}
