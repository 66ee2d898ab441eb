//! Tests each cause of consumer lag in a scenario whose numbers can be derived by hand.

use netsplit_base::time::Instant;
use netsplit_replay::figures::Body;
use netsplit_replay::figures::log::Subscription;
use netsplit_replay::replay::Replay;
use netsplit_scenario::runner;
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};

fn replay(scenario: Value, changes: &[(&str, Value)]) -> Replay {
    let mut document = Document::from_value(scenario).unwrap();
    for (path, value) in changes {
        document.set(path, value.clone()).unwrap();
    }
    let run = runner::run(&document, 1).unwrap();
    Replay::new(run.plan, run.recording)
}

/// 100 events per second go through four partitions to a group of two consumers.
fn broker_replay(changes: &[(&str, Value)]) -> Replay {
    let topic =
        json!({ "to": ["worker"], "parallel": 4, "pause": "100ms", "group": { "session": "2s" } });
    let scenario = json!({
        "v": 1, "duration": "10s",
        "nodes": {
            "users": { "kind": "client" },
            "shop": { "kind": "service", "handlers": { "any": [{ "publish": "jobs", "to": "events" }] } },
            "events": { "kind": "broker", "label": "Broker", "topics": { "jobs": topic } },
            "worker": {
                "kind": "service", "replicas": 2, "registers": { "at": "events", "every": "500ms" },
                "handlers": { "jobs": [{ "work": "2ms" }] }
            }
        },
        "network": { "latency": "1ms" },
        "workload": { "users": { "loop": "open", "to": "shop", "rate": "100/s", "arrivals": "constant", "mix": { "reads": "0%", "keys": 400 } } }
    });
    replay(scenario, changes)
}

fn work_time_setting(time: &str) -> (&'static str, Value) {
    ("nodes.worker.handlers.jobs", json!([{ "work": time }]))
}

fn crash_setting(target: &str) -> (&'static str, Value) {
    ("faults", json!([{ "fault": "crash", "at": "3s", "lasts": "5s", "target": target }]))
}

fn subscription_at(replay: &Replay, seconds: f64) -> Subscription {
    let Some(Body::Log(mut log)) = replay.figure_body("log", Instant::from_secs(seconds)) else {
        panic!("expected a log at {seconds} s");
    };
    let mut partitions = log.subscriptions.iter().flat_map(|subscription| &subscription.partitions);
    assert!(
        partitions
            .all(|partition| partition.lag <= log.scale && partition.in_flight <= partition.lag)
    );
    log.subscriptions.remove(0)
}

fn total_lag(subscription: &Subscription) -> u32 {
    subscription.partitions.iter().map(|partition| partition.lag).sum()
}

#[test]
fn a_fast_consumer_keeps_up() {
    let replay = broker_replay(&[]);
    assert_eq!(subscription_at(&replay, 0.0).status, "no events yet");
    let subscription = subscription_at(&replay, 5.0);
    assert_eq!(subscription.status, "keeping up");
    let owners: Vec<_> = subscription.partitions.iter().map(|partition| partition.owner).collect();
    assert_eq!(owners, [0, 1, 0, 1].map(Some));
    let total_events: u32 = subscription.partitions.iter().map(|partition| partition.end).sum();
    assert!((499..=500).contains(&total_events), "{total_events}");
    assert!(
        subscription
            .partitions
            .iter()
            .all(|partition| partition.offset + partition.lag == partition.end)
    );
}

#[test]
fn a_slow_consumer_lags_by_the_difference_of_the_rates() {
    // Four partitions consume 10 events per second each, so the lag grows by 60 per second.
    let subscription = subscription_at(&broker_replay(&[work_time_setting("100ms")]), 5.0);
    assert_eq!(subscription.status, "worker is slower than its producer");
    assert!((300..315).contains(&total_lag(&subscription)), "{subscription:?}");
    assert!(subscription.partitions.iter().all(|partition| partition.in_flight == 1));
}

#[test]
fn a_crashed_consumer_keeps_its_partitions_until_the_session_times_out() {
    let replay = broker_replay(&[crash_setting("worker/2")]);
    let before_timeout = subscription_at(&replay, 4.0);
    assert_eq!(before_timeout.status, "partitions await reassignment: worker/2 is down");
    assert_eq!(before_timeout.consumers[1].state, "down");
    let after_timeout = subscription_at(&replay, 7.5);
    assert!(after_timeout.partitions.iter().all(|partition| partition.owner == Some(0)));
    assert!(after_timeout.counters.iter().any(|counter| counter.0 == "1 rebalance"));
}

#[test]
fn the_status_describes_each_outage() {
    assert_eq!(
        subscription_at(&broker_replay(&[crash_setting("worker")]), 4.0).status,
        "no consumer is available: worker/1 is down"
    );
    assert_eq!(
        subscription_at(&broker_replay(&[crash_setting("events")]), 4.0).status,
        "Broker is down"
    );
    let network_partition =
        json!([{ "fault": "cut", "at": "3s", "from": ["events"], "to": ["worker"] }]);
    assert_eq!(
        subscription_at(&broker_replay(&[("faults", network_partition)]), 4.0).status,
        "no consumer is available: worker/1 is cut off"
    );
}

#[test]
fn a_poison_message_blocks_its_partition_unless_it_is_dead_lettered() {
    let failing_handler = ("nodes.worker.handlers.jobs", json!([{ "fail": { "400": "2%" } }]));
    let without_limit =
        subscription_at(&broker_replay(std::slice::from_ref(&failing_handler)), 9.0);
    assert!(
        without_limit.status.contains("one event keeps failing at worker"),
        "{without_limit:?}"
    );
    let worst_partition = without_limit.most_lagging(1)[0];
    assert!(
        worst_partition.attempts >= 3 && worst_partition.redelivered == 1,
        "{worst_partition:?}"
    );
    let delivery_limit = ("nodes.events.topics.jobs.deliveries", json!(2));
    let with_limit = subscription_at(&broker_replay(&[failing_handler, delivery_limit]), 9.0);
    assert!(with_limit.counters[0].0.ends_with("dead letters"), "{with_limit:?}");
    assert!(total_lag(&with_limit) * 5 < total_lag(&without_limit));
}

#[test]
fn one_key_makes_a_hot_partition() {
    let subscription = subscription_at(
        &broker_replay(&[work_time_setting("20ms"), ("workload.users.mix.keys", json!(1))]),
        5.0,
    );
    assert_eq!(subscription.status, "hot partition P1 gets 100 % of events and lags");
    assert!((249..=252).contains(&subscription.partitions[0].lag), "{subscription:?}");
}

#[test]
fn consumers_beyond_the_number_of_partitions_are_idle() {
    let subscription = subscription_at(
        &broker_replay(&[work_time_setting("98ms"), ("nodes.worker.replicas", json!(6))]),
        5.0,
    );
    assert_eq!(subscription.status, "worker lags with 2 unassigned consumers");
    let idle_consumers = subscription.consumers.iter().filter(|consumer| consumer.state == "idle");
    assert_eq!(idle_consumers.count(), 2);
}

#[test]
fn an_event_store_replays_its_log_after_a_restart() {
    let scenario = json!({
        "v": 1, "duration": "10s",
        "nodes": { "users": { "kind": "client" }, "store": { "kind": "event-store", "replay": "5ms" } },
        "workload": { "users": { "loop": "open", "to": "store", "rate": "100/s", "arrivals": "constant", "mix": { "reads": "0%" } } },
        "faults": [{ "fault": "crash", "at": "4s", "lasts": "1s", "target": "store" }]
    });
    // The replay of 400 events lasts from 5 s to 7 s.
    let replay = replay(scenario, &[]);
    let halfway = subscription_at(&replay, 6.0);
    assert_eq!(halfway.status, "store is replaying events");
    assert!((195..210).contains(&total_lag(&halfway)), "{halfway:?}");
    assert_eq!(total_lag(&subscription_at(&replay, 8.0)), 0);
}
