//! A rolling update replaces every replica and keeps the minimum number available.

use netsplit_core::vocabulary::{DeploymentChange, Observed, StartupChange};
use netsplit_tests::labs;
use serde_json::json;

/// Updates five replicas, of which `serve` must stay available. Returns the number replaced and the minimum available.
fn run_rollout(serve: u32, seed: u32) -> (usize, usize) {
    let recording = labs::record(
        &labs::document(json!({
            "v": 1,
            "duration": "60s",
            "nodes": {
                "users": { "kind": "client" },
                "app": { "kind": "service", "replicas": 5, "startup": { "takes": "exp(1s)", "period": "500ms", "failures": 100 } },
            },
            "workload": { "users": { "loop": "open", "to": "app", "rate": "1/s" } },
            "faults": [{ "fault": "rollout", "at": "1s", "target": "app", "serve": serve, "boot": "100ms" }],
        })),
        seed,
    );
    let mut serving = [false; 6];
    let (mut replaced, mut fewest) = (0, 5);
    for seen in &recording.observations {
        if let Observed::Startup(change) = seen.what {
            serving[seen.process as usize] = change == StartupChange::Done;
            replaced += usize::from(change == StartupChange::Begun);
        }
        if seen.at.0 > 0 {
            fewest = serving.iter().filter(|serves| **serves).count().min(fewest);
        }
    }
    (replaced, fewest)
}

#[test]
fn a_rollout_replaces_every_replica_and_keeps_the_minimum_available() {
    for seed in 1..=20 {
        for serve in 0..5 {
            assert_eq!(run_rollout(serve, seed), (5, serve as usize), "seed {seed}");
        }
        assert_eq!(run_rollout(5, seed), (0, 5), "seed {seed}");
    }
}

/// Each replica takes 4 s to exit and 1 s to boot. Spare capacity for the autoscaler must not let a replacement start early.
#[test]
fn a_replacement_can_wait_for_the_exit_of_its_predecessor() {
    for (waits, max, seconds) in [(false, 3, 3), (true, 3, 15), (true, 9, 15)] {
        let document = labs::document(json!({
            "v": 1,
            "duration": "30s",
            "nodes": {
                "users": { "kind": "client" },
                "app": {
                    "kind": "service", "replicas": 3, "shutdown": { "delay": "4s" }, "autoscale": { "min": 3, "max": max },
                    "rollout": { "max_surge": 0, "max_unavailable": 1, "wait_for_exit": waits },
                },
            },
            "workload": { "users": { "loop": "open", "to": "app", "rate": "1/s" } },
            "faults": [{ "fault": "rollout", "at": "1s", "target": "app", "boot": "1s" }],
        }));
        let recording = labs::record(&document, 1);
        let completed = recording.observations.iter().find(|seen| {
            matches!(
                seen.what,
                Observed::Deployment(DeploymentChange::Completed { .. })
            )
        });
        assert_eq!(
            completed.map(|seen| seen.at.0 / 1_000_000_000),
            Some(1 + seconds)
        );
    }
}
