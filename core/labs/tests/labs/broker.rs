//! End-to-end broker tests: delivery, duplicates, and data loss on a crash.

mod groups;
mod replicas;
mod transactions;

use netsplit_scenario::runner::{self, Run};
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};

use crate::measured::{metric_value, verdict_passed};

/// One service publishes orders and another consumes them. `topic` overrides the topic's settings.
fn broker_scenario(topic: &Value, storage: &str, faults: &Value) -> Document {
    let mut topic_config = json!({ "to": ["worker"], "pause": "100ms" });
    for (name, value) in topic.as_object().into_iter().flatten() {
        topic_config[name] = value.clone();
    }
    let value = json!({
        "v": 1, "duration": "20s", "warm_up": "1s", "cool_down": "2s",
        "nodes": {
            "users": { "kind": "client" },
            "shop": { "kind": "service", "handlers": { "any": [{ "work": "1ms" }, { "publish": "jobs", "to": "events" }] } },
            "events": { "kind": "broker", "keeps": storage, "topics": { "jobs": topic_config } },
            "worker": { "kind": "service", "handlers": { "jobs": [{ "work": "exp(10ms)" }] } }
        },
        "calls": { "events->worker": { "timeout": "1s" } },
        "network": { "latency": "1ms" },
        "workload": { "users": { "loop": "open", "to": "shop", "rate": "200/s", "mix": { "reads": "0%", "keys": 20 } } },
        "faults": faults,
        "objectives": [{ "want": "no-event-twice" }, { "want": "events-in-order" }]
    });
    Document::from_value(value).unwrap()
}

fn run_checked(document: &Document) -> Run {
    let run = runner::run(document, 1).unwrap();
    for id in ["conservation", "littles-law"] {
        assert!(verdict_passed(&run, id), "{id}");
    }
    run
}

fn crash_fault(target: &str) -> Value {
    json!([{ "fault": "crash", "at": "8s", "lasts": "2s", "target": target }])
}

#[test]
fn events_are_delivered_once_and_in_order() {
    let run = run_checked(&broker_scenario(&json!({}), "disk", &json!([])));
    for verdict in ["no-event-lost", "no-event-twice", "events-in-order"] {
        assert!(verdict_passed(&run, verdict), "{verdict}");
    }
    assert_eq!(metric_value(&run, "availability"), 1.0);
    // The mean includes 1 ms of network latency, the work, and queueing within the partition.
    let mean = metric_value(&run, "event_mean");
    assert!((0.011..0.03).contains(&mean), "{mean}");
}

#[test]
fn a_subscriber_crash_loses_events_only_with_at_most_once_delivery() {
    let run_with_crash = |acknowledge: &str| {
        let topic = json!({ "acknowledge": acknowledge, "delivery": "queue", "parallel": 8 });
        run_checked(&broker_scenario(&topic, "disk", &crash_fault("worker")))
    };
    let at_most_once = run_with_crash("before");
    let at_least_once = run_with_crash("after");
    assert!(
        !verdict_passed(&at_most_once, "no-event-lost")
            && verdict_passed(&at_most_once, "no-event-twice")
    );
    // The crash loses only the events that the worker held.
    assert!((1.0..=8.0).contains(&metric_value(&at_most_once, "events_lost")));
    assert!(verdict_passed(&at_least_once, "no-event-lost"));
    assert!(metric_value(&at_least_once, "redelivered") > 0.0);
    assert_eq!(metric_value(&at_most_once, "availability"), 1.0);
}

#[test]
fn a_broker_crash_loses_events_that_are_only_in_memory() {
    let faults = json!([
        { "fault": "slow", "at": "6s", "lasts": "5s", "target": "worker", "factor": 20 },
        { "fault": "crash", "at": "8s", "lasts": "1s", "target": "events" }
    ]);
    let [memory, disk] = ["memory", "disk"]
        .map(|storage| run_checked(&broker_scenario(&json!({}), storage, &faults)));
    assert!(metric_value(&memory, "events_lost") > 50.0);
    assert!(verdict_passed(&disk, "no-event-lost"));
    assert!(metric_value(&disk, "events_twice") > 0.0, "the events in flight");
    assert!(metric_value(&disk, "backlog") > 50.0);
}

#[test]
fn a_broker_crash_loses_committed_but_undelivered_events() {
    let faults = json!([
        { "fault": "latency", "at": "7s", "lasts": "3s", "from": ["events"], "to": ["worker"], "add": "300ms" },
        { "fault": "crash", "at": "8s", "lasts": "1s", "target": "events" },
        { "fault": "crash", "at": "8s", "lasts": "1s", "target": "worker" }
    ]);
    let topic = json!({ "acknowledge": "before", "delivery": "queue", "prefetch": 1000 });
    let run = run_checked(&broker_scenario(&topic, "disk", &faults));
    // The loss is 200 events per second times the delivery latency.
    let lost_events = metric_value(&run, "events_lost");
    assert!((40.0..90.0).contains(&lost_events), "{lost_events}");
}

#[test]
fn a_lost_acknowledgement_causes_a_redelivery() {
    let loss = json!([{ "fault": "loss", "at": "5s", "lasts": "5s", "from": ["worker"], "to": ["events"], "share": "20%" }]);
    let mut document =
        broker_scenario(&json!({ "delivery": "queue", "prefetch": 1000 }), "disk", &loss);
    document
        .set("network.links", json!({ "events->worker": { "transport": "datagram" } }))
        .unwrap();
    let run = run_checked(&document);
    assert!(verdict_passed(&run, "no-event-lost"));
    assert!(!verdict_passed(&run, "no-event-twice"));
    // A fifth of the 1,000 events are redelivered, and so are a fifth of the redeliveries.
    let duplicates = metric_value(&run, "events_twice");
    assert!((150.0..260.0).contains(&duplicates), "{duplicates}");
}

#[test]
fn a_poison_message_is_dead_lettered() {
    let mut document = broker_scenario(&json!({ "deliveries": 3 }), "disk", &json!([]));
    let failing_handler = json!([{ "fail": { "400": "2%" } }, { "work": "1ms" }]);
    document.set("nodes.worker.handlers.jobs", failing_handler).unwrap();
    let run = run_checked(&document);
    assert!(verdict_passed(&run, "no-event-lost"));
    let dead_letters = metric_value(&run, "dead_letters");
    assert!((1.0..200.0).contains(&dead_letters), "{dead_letters}");
}

#[test]
fn a_queue_may_reorder_events() {
    let run = run_checked(&broker_scenario(
        &json!({ "delivery": "queue", "parallel": 8 }),
        "disk",
        &json!([]),
    ));
    assert!(!verdict_passed(&run, "events-in-order"));
}

#[test]
fn events_reach_every_subscriber_including_the_publisher() {
    let mut document = broker_scenario(&json!({ "to": ["worker", "shop"] }), "disk", &json!([]));
    document.set("nodes.shop.handlers.jobs", json!([{ "work": "1ms" }])).unwrap();
    let run = run_checked(&document);
    assert!(verdict_passed(&run, "no-event-lost"));
    let chart = run.summary.charts.iter().find(|chart| chart.id == "backlog");
    let lines: Vec<_> = chart.unwrap().lines.iter().map(|line| &*line.name).collect();
    assert_eq!(lines, ["all", "shop", "worker"]);
}

#[test]
fn endless_event_loops_are_refused() {
    let publish = json!({ "publish": "jobs", "to": "events" });
    let fail = |status: &str| json!({ "fail": { status: "50%" } });
    for (steps, amplification) in [
        (json!([publish]), Some("another")),
        (json!([publish, publish]), Some("2.0 more")),
        // The event is redelivered until its handler succeeds.
        (json!([fail("500"), publish]), Some("another")),
        // Half of the events fail each time.
        (json!([fail("400"), publish]), None),
        (json!([fail("400"), publish, publish]), Some("another")),
    ] {
        let mut document = broker_scenario(&json!({}), "disk", &json!([]));
        document.set("nodes.worker.handlers.jobs", steps.clone()).unwrap();
        let problem = runner::plan(&document).err().map(|issues| issues.to_string());
        assert_eq!(problem.is_some(), amplification.is_some(), "{steps}");
        if let Some((problem, amplification)) = problem.zip(amplification) {
            let expected = format!(
                "topic jobs -> worker -> topic jobs, in which each event triggers {amplification}"
            );
            assert!(problem.contains(&expected), "{problem}");
        }
    }
}

#[test]
fn events_expire_while_their_subscriber_is_down() {
    let count_lost = |retention: &str| {
        let topic = json!({ "delivery": "queue", "parallel": 100, "retention": retention });
        let run = run_checked(&broker_scenario(&topic, "disk", &crash_fault("worker")));
        assert_eq!(verdict_passed(&run, "no-event-lost"), metric_value(&run, "events_lost") == 0.0);
        metric_value(&run, "events_lost")
    };
    // Retention keeps the last 500 ms of the 2 s outage, minus events whose delivery fails again.
    let lost_events = count_lost("500ms");
    assert!((280.0..330.0).contains(&lost_events), "{lost_events}");
    assert_eq!(count_lost("4s"), 0.0);
}

#[test]
fn a_restarted_broker_drops_expired_events() {
    let faults = json!([
        { "fault": "crash", "at": "7s", "lasts": "5s", "target": "worker" },
        { "fault": "crash", "at": "8s", "lasts": "3s", "target": "events" }
    ]);
    let run = run_checked(&broker_scenario(&json!({ "retention": "2s" }), "disk", &faults));
    // The lost events were published in the second between the worker's crash and the broker's crash.
    let lost_events = metric_value(&run, "events_lost");
    assert!((170.0..230.0).contains(&lost_events), "{lost_events}");
}

#[test]
fn a_retried_publish_is_duplicated_unless_the_broker_is_idempotent() {
    let loss = json!([{ "fault": "loss", "at": "5s", "lasts": "5s", "from": ["events"], "to": ["shop"], "share": "20%" }]);
    let count_duplicates = |storage: &str, idempotent: bool| {
        let mut document = broker_scenario(&json!({}), storage, &loss);
        for (path, value) in [
            ("network.links", json!({ "shop->events": { "transport": "datagram" } })),
            ("calls.shop->events", json!({ "timeout": "100ms", "retry": { "attempts": 10 } })),
            ("nodes.events.idempotent", json!(idempotent)),
        ] {
            document.set(path, value).unwrap();
        }
        let run = run_checked(&document);
        assert_eq!(metric_value(&run, "availability"), 1.0);
        metric_value(&run, "published_twice")
    };
    for storage in ["disk", "memory"] {
        // A fifth of the 1,000 events are published again.
        let duplicates = count_duplicates(storage, false);
        assert!((150.0..250.0).contains(&duplicates), "{storage}: {duplicates}");
        assert_eq!(count_duplicates(storage, true), 0.0, "{storage}");
    }
}

/// Log cleanup neither loses events nor redelivers events that were processed long ago.
#[test]
fn log_cleanup_keeps_unacknowledged_events() {
    let mut document = broker_scenario(
        &json!({ "delivery": "queue", "parallel": 500 }),
        "disk",
        &crash_fault("events"),
    );
    for (path, value) in
        [("workload.users.rate", json!("1500/s")), ("nodes.worker.concurrency", json!(100))]
    {
        document.set(path, value).unwrap();
    }
    let run = run_checked(&document);
    assert!(verdict_passed(&run, "no-event-lost"));
    let redeliveries = metric_value(&run, "redelivered");
    assert!((1.0..200.0).contains(&redeliveries), "{redeliveries}");
}

#[test]
fn invalid_topics_are_rejected() {
    let error_for = |path: &str, value: Value| {
        let mut document = broker_scenario(&json!({}), "disk", &json!([]));
        document.set(path, value).unwrap();
        runner::run(&document, 1).unwrap_err().to_string()
    };
    for (path, value, message) in [
        ("nodes.events.topics.jobs.to", json!([]), "expected at least one subscriber"),
        ("nodes.events.topics.jobs.to", json!(["users"]), "expected a service (shop, worker)"),
        ("nodes.events.topics.jobs.to", json!(["worker", "worker"]), "each subscriber once"),
        ("nodes.events.topics", json!({}), "in total, found 0"),
        (
            "nodes.events.topics.any",
            json!({ "to": ["worker"] }),
            "expected a topic name of 1 to 40 characters",
        ),
        (
            "nodes.shop.handlers.any",
            json!([{ "publish": "news", "to": "events" }]),
            "found the unknown topic \"news\"; expected jobs",
        ),
        (
            "nodes.shop.handlers.any",
            json!([{ "publish": "jobs", "to": "worker" }]),
            "the broker that hosts this topic",
        ),
        ("nodes.shop.handlers.any", json!([{ "call": "events" }]), "a broker only accepts events"),
        (
            "nodes.worker.handlers.news",
            json!([]),
            "handler name \"news\"; expected one of read, write, any, jobs",
        ),
        ("requests", json!({ "jobs": {} }), "found the name of a request type"),
    ] {
        let error = error_for(path, value);
        assert!(error.contains(message), "{path}: {error}");
    }
}
