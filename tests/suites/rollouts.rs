//! A rolling update replaces every replica and keeps the minimum number available.

use netsplit_engine::vocabulary::{DeploymentChange, Observed, StartupChange};
use netsplit_tests::labs;
use serde_json::json;

/// Updates five replicas, of which `min_available` must keep serving. Returns the number replaced and the lowest number serving.
fn run_rollout(min_available: u32, seed: u32) -> (usize, usize) {
    let recording = labs::record(
        &labs::document(json!({
            "v": 1,
            "duration": "60s",
            "nodes": {
                "users": { "kind": "client" },
                "app": { "kind": "service", "replicas": 5, "startup": { "takes": "exp(1s)", "period": "500ms", "failures": 100 } },
            },
            "workload": { "users": { "loop": "open", "to": "app", "rate": "1/s" } },
            "faults": [{ "fault": "rollout", "at": "1s", "target": "app", "serve": min_available, "boot": "100ms" }],
        })),
        seed,
    );
    let mut serving = [false; 6];
    let mut replaced_count = 0;
    let mut min_serving = 5;
    for observation in &recording.observations {
        if let Observed::Startup(change) = observation.what {
            serving[observation.process as usize] = change == StartupChange::Done;
            replaced_count += usize::from(change == StartupChange::Begun);
        }
        if observation.at.0 > 0 {
            min_serving = serving.iter().filter(|serves| **serves).count().min(min_serving);
        }
    }
    (replaced_count, min_serving)
}

#[test]
fn a_rollout_replaces_every_replica_and_keeps_the_minimum_available() {
    for seed in 1..=20 {
        for min_available in 0..5 {
            assert_eq!(
                run_rollout(min_available, seed),
                (5, min_available as usize),
                "seed {seed}"
            );
        }
        assert_eq!(run_rollout(5, seed), (0, 5), "seed {seed}");
    }
}

/// Each replica takes 4 s to exit and 1 s to boot. Spare capacity for the autoscaler must not let a replacement start early.
#[test]
fn a_replacement_can_wait_for_the_exit_of_its_predecessor() {
    for (waits_for_exit, max_replicas, seconds) in [(false, 3, 3), (true, 3, 15), (true, 9, 15)] {
        let document = labs::document(json!({
            "v": 1,
            "duration": "30s",
            "nodes": {
                "users": { "kind": "client" },
                "app": {
                    "kind": "service", "replicas": 3, "shutdown": { "delay": "4s" }, "autoscale": { "min": 3, "max": max_replicas },
                    "rollout": { "max_surge": 0, "max_unavailable": 1, "wait_for_exit": waits_for_exit },
                },
            },
            "workload": { "users": { "loop": "open", "to": "app", "rate": "1/s" } },
            "faults": [{ "fault": "rollout", "at": "1s", "target": "app", "boot": "1s" }],
        }));
        let recording = labs::record(&document, 1);
        let completion = recording.observations.iter().find(|observation| {
            matches!(observation.what, Observed::Deployment(DeploymentChange::Completed { .. }))
        });
        assert_eq!(
            completion.map(|observation| observation.at.0 / 1_000_000_000),
            Some(1 + seconds)
        );
    }
}
