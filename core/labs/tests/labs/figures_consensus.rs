use netsplit_base::summary::CheckOutcome;
use netsplit_base::time::Instant;
use netsplit_labs::presets;
use netsplit_replay::figures::Body;
use netsplit_replay::figures::consensus::*;
use netsplit_replay::replay::Replay;
use netsplit_scenario::runner;
use netsplit_scenario::scenario::Document;
use serde_json::json;

fn lab_replay(lab: &str) -> Replay {
    let run = runner::run(&presets::find(lab).unwrap().document(), 1).unwrap();
    Replay::new(run.plan, run.recording)
}

fn consensus_at(replay: &Replay, seconds: f64) -> Consensus {
    match replay.figure_body("consensus", Instant::from_secs(seconds)).unwrap() {
        Body::Consensus(state) => state,
        other => panic!("{other:?}"),
    }
}

#[test]
fn a_split_vote_has_several_candidates_and_no_majority() {
    let state = consensus_at(&lab_replay("raft-election"), 5.16);
    assert!(state.caption.headline.starts_with("Split vote"));
    let count = |role| state.members.iter().filter(|member| member.role == role).count();
    assert_eq!((count("leader"), count("down")), (0, 1));
    assert!(count("candidate") > 1);
    let events = state.timeline.events.iter();
    let timeouts = events.filter(|event| event.cause.is_none());
    assert_eq!(timeouts.count(), count("candidate"));
}

/// A missing or spurious timer reset would put a timeout outside the configured range of 150 to 155 ms.
#[test]
fn every_timer_that_fires_has_run_for_a_configured_timeout() {
    let replay = lab_replay("raft-election");
    let mut fired_count = 0;
    for observation in &replay.recording().observations {
        if observation.what.says().is_some() && observation.at.as_secs() < 9.0 {
            let before = consensus_at(&replay, observation.at.as_secs() - 0.001);
            let after = consensus_at(&replay, observation.at.as_secs() + 1e-6);
            for (before, after) in before.members.iter().zip(&after.members) {
                if after.role == "candidate" && before.term != after.term {
                    let timeout_millis = 1.0 / before.timer.unwrap();
                    assert!(timeout_millis >= 149.9, "{timeout_millis} ms at {:?}", observation.at);
                    fired_count += usize::from(timeout_millis <= 155.1);
                }
            }
        }
    }
    assert!(fired_count >= 10, "{fired_count}");
}

#[test]
fn a_partition_leaves_two_leaders_of_which_one_commits() {
    let state = consensus_at(&lab_replay("raft-partition"), 6.0);
    assert_eq!(state.partitioned.len(), 2 * 3);
    let reason = state.caption.reason;
    assert!(reason.contains("2 of 5 members and cannot commit"));
    assert!(reason.contains("3 of 5 members and can commit"));
}

#[test]
fn duelling_proposers_choose_nothing() {
    let replay = lab_replay("paxos");
    assert_eq!(consensus_at(&replay, 0.0).caption.headline, "No proposal yet");
    let state = consensus_at(&replay, 6.0);
    assert!(state.caption.headline.ends_with("no value chosen"));
    assert_eq!(state.members.iter().filter(|member| member.is_proposer).count(), 4);
}

/// Reproduces Figure 8 of the Raft paper with three replicas. Restarts reset the election timers, which determines each leader.
#[test]
fn an_uncommitted_entry_on_a_majority_is_overwritten() {
    let crashes = [
        (2, 100, 400),
        (3, 100, 400),
        (1, 1025, 1075),
        (3, 1200, 300),
        (2, 2035, 2165),
        (3, 2500, 1500),
        (1, 4165, 9000),
        (3, 4500, 1500),
    ];
    let crashes = crashes.map(|(replica, at, duration)| {
        json!({ "fault": "crash", "target": format!("db/{replica}"), "at": format!("{at}ms"), "duration": format!("{duration}ms") })
    });
    let partitions = [("db/1", "1025ms"), ("db/2", "2035ms"), ("db/1", "4165ms")].map(
        |(leader, at)| json!({ "fault": "cut", "from": [leader], "at": at, "duration": "20ms" }),
    );
    let faults = [&partitions[..], &crashes].concat();
    let raft = json!({ "mode": "raft", "election_timeout": "1s", "election_spread": "0s", "heartbeat": "300ms", "batch": 1, "in_flight": 1 });
    let scenario = json!({
        "v": 1, "duration": "7s", "faults": faults, "slos": ["state-machine-safety"],
        "nodes": { "users": { "kind": "client" }, "db": { "kind": "store", "fsync": "0s", "replication": raft } },
        "network": { "links": { "db->db": { "latency": "10ms", "transport": "datagram" } } },
        "workload": { "users": { "loop": "closed", "to": "db", "users": 1, "requests": 1, "think_time": "6.6s" } },
    });
    let run = runner::run(&Document::from_value(scenario).unwrap(), 1).unwrap();
    assert_eq!(run.summary.objectives[0].holds, CheckOutcome::Yes);
    let replay = Replay::new(run.plan, run.recording);
    let first_terms = |seconds| -> Vec<_> {
        let members = consensus_at(&replay, seconds).members;
        members.iter().map(|member| member.log[0].0).collect()
    };
    assert_eq!(first_terms(4.162), [1, 2, 1]);
    assert_eq!(first_terms(6.9), [1, 2, 2]);
}
