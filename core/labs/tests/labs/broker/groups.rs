//! Consumer groups: one owner per partition, and the cost of a rebalance.

use netsplit_engine::vocabulary::Observed;
use netsplit_scenario::runner::{self, Run};
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};

use super::{broker_scenario, run_checked};
use crate::measured::{metric_value, verdict_passed};

/// The shared broker scenario, with a consumer group of three workers over eight partitions.
fn group_scenario(group: &Value, faults: &Value) -> Document {
    let mut document = broker_scenario(&json!({ "group": group }), "disk", faults);
    for (path, value) in [
        ("nodes.worker.replicas", json!(3)),
        ("nodes.worker.registers", json!({ "at": "events", "every": "500ms" })),
    ] {
        document.set(path, value).unwrap();
    }
    document
}

#[test]
fn consumers_without_a_partition_are_reported() {
    let mut document = group_scenario(&json!({}), &json!([]));
    assert_eq!(runner::plan(&document).unwrap().notices, []);
    document.set("nodes.events.topics.jobs.parallel", json!(2)).unwrap();
    let notices = runner::plan(&document).unwrap().notices;
    let [notice] = &notices[..] else {
        panic!("{notices:?}");
    };
    assert_eq!(notice.path, "nodes.events.topics.jobs.parallel");
    assert_eq!(
        notice.problem,
        "worker has 3 consumers for 2 partitions, which leaves 1 consumer idle"
    );
}

fn second_worker_fault(fault: &str, duration: &str) -> Value {
    json!([{ "fault": fault, "at": "6s", "lasts": duration, "target": "worker/2" }])
}

/// Returns, for each partition, the processes that handled its events.
fn partition_owners(run: &Run) -> [Vec<u32>; 8] {
    let mut owners: [Vec<u32>; 8] = Default::default();
    for entry in &run.recording.observations {
        if let Observed::Event { event, change: netsplit_machines::events::EventChange::Handled } =
            entry.what
        {
            let publishing_request =
                run.recording.observations.iter().find_map(|observation| match observation.what {
                    Observed::Event {
                        event: published_event,
                        change: netsplit_machines::events::EventChange::Published { request },
                    } if published_event == event => Some(request),
                    _ => None,
                });
            let request = publishing_request.expect("it was published") as usize;
            let partition = run.recording.operations[request].key as usize % 8;
            if !owners[partition].contains(&entry.process) {
                owners[partition].push(entry.process);
            }
        }
    }
    owners
}

#[test]
fn each_partition_has_one_owner_and_keeps_its_order() {
    let run = run_checked(&group_scenario(&json!({}), &json!([])));
    for verdict in ["no-event-lost", "no-event-twice", "events-in-order"] {
        assert!(verdict_passed(&run, verdict), "{verdict}");
    }
    assert_eq!(metric_value(&run, "rebalances"), 0.0);
    assert_eq!(metric_value(&run, "ownerless"), 0.0);
    let owners = partition_owners(&run);
    assert!(owners.iter().all(|consumers| consumers.len() == 1), "{owners:?}");
}

#[test]
fn a_crashed_consumer_stalls_its_partitions_until_the_session_timeout() {
    let run_with_crash = |rebalance: &str| {
        let group = json!({ "session": "3s", "rebalance": rebalance });
        run_checked(&group_scenario(&group, &second_worker_fault("crash", "8s")))
    };
    let eager = run_with_crash("all");
    let cooperative = run_with_crash("moved");
    for run in [&eager, &cooperative] {
        assert!(verdict_passed(run, "no-event-lost"));
        assert!(verdict_passed(run, "events-in-order"));
        assert_eq!(metric_value(run, "rebalances"), 2.0, "when it fails, and when it is back");
        // A partition is unowned for the session timeout minus at most one heartbeat, plus at most one heartbeat while the other consumers rejoin.
        let unowned_seconds = metric_value(run, "ownerless");
        assert!((2.5..3.6).contains(&unowned_seconds), "{unowned_seconds}");
        // Each partition receives 25 events per second.
        let lag = metric_value(run, "partition_lag");
        assert!((50.0..110.0).contains(&lag), "{lag}");
    }
    let count_revocations = |run: &Run| {
        let observations = run.recording.observations.iter();
        let revocations = observations.filter(|observation| {
            matches!(
                observation.what,
                Observed::Group {
                    change: netsplit_machines::events::GroupChange::GivenUp { .. },
                    ..
                }
            )
        });
        revocations.count()
    };
    assert!(
        count_revocations(&eager) > count_revocations(&cooperative),
        "all stop, or only those that move"
    );
}

#[test]
fn a_static_member_that_restarts_within_its_session_keeps_its_partitions() {
    let group = json!({ "session": "3s", "static_membership": true });
    let run = run_checked(&group_scenario(&group, &second_worker_fault("crash", "1s")));
    assert_eq!(metric_value(&run, "rebalances"), 0.0);
    assert!(verdict_passed(&run, "no-event-lost"));
    assert_eq!(metric_value(&run, "dead_letters"), 0.0);
}

#[test]
fn a_long_paused_consumer_finishes_events_that_were_reassigned() {
    let group = json!({ "session": "2s", "rebalance": "moved" });
    let run = run_checked(&group_scenario(&group, &second_worker_fault("pause", "5s")));
    assert_eq!(metric_value(&run, "rebalances"), 2.0);
    assert!(verdict_passed(&run, "no-event-lost"));
    assert!(metric_value(&run, "redelivered") >= 1.0);
    assert!(metric_value(&run, "events_twice") >= 1.0, "what it had in its hands");
}

#[test]
fn polling_adds_half_the_poll_interval() {
    let run = run_checked(&group_scenario(&json!({ "sends": "when asked" }), &json!([])));
    assert!(verdict_passed(&run, "no-event-lost"));
    let mean = metric_value(&run, "event_mean");
    // The mean is half the 500 ms poll interval, plus 10 ms of work for each earlier event in the partition.
    assert!((0.25..0.36).contains(&mean), "{mean}");
}

#[test]
fn consumer_groups_survive_a_broker_restart() {
    let faults = json!([
        { "fault": "crash", "at": "5s", "lasts": "12s", "target": "worker/2" },
        { "fault": "crash", "at": "10s", "lasts": "1s", "target": "events" }
    ]);
    let run = run_checked(&group_scenario(&json!({ "session": "2s" }), &faults));
    assert!(verdict_passed(&run, "no-event-lost"));
    assert_eq!(metric_value(&run, "rebalances"), 2.0);
}

#[test]
fn invalid_consumer_groups_are_rejected() {
    for (path, value, message) in [
        ("nodes.events.topics.jobs.delivery", json!("queue"), "set `delivery` to log"),
        ("nodes.worker.registers", Value::Null, "found none from worker"),
        ("calls.events->worker.hedge", json!({}), "not supported on a call to a consumer group"),
        (
            "calls.users->shop.discovery",
            json!({ "registry": "events" }),
            "expected the service registry that shop registers with",
        ),
    ] {
        let mut document = group_scenario(&json!({}), &json!([]));
        document.set(path, value).unwrap();
        let error = runner::run(&document, 1).unwrap_err().to_string();
        assert!(error.contains(message), "{path}: {error}");
    }
}
