//! Brokers in whole systems: what comes through, what comes twice, and what a crash loses.

mod groups;
mod replicas;
mod transactions;

use serde_json::{Value, json};

use crate::measured::{holds, value};
use netsplit_model::runner::{self, Run};
use netsplit_model::scenario::Document;

/// One service publishes orders and another consumes them. `topic` overrides the topic's settings.
fn system(topic: &Value, keeps: &str, faults: &Value) -> Document {
    let mut jobs = json!({ "to": ["worker"], "pause": "100ms" });
    for (name, value) in topic.as_object().into_iter().flatten() {
        jobs[name] = value.clone();
    }
    let value = json!({
        "v": 1, "duration": "20s", "warm_up": "1s", "cool_down": "2s",
        "nodes": {
            "users": { "kind": "client" },
            "shop": { "kind": "service", "handlers": { "any": [{ "work": "1ms" }, { "publish": "jobs", "to": "events" }] } },
            "events": { "kind": "broker", "keeps": keeps, "topics": { "jobs": jobs } },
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

fn run(document: &Document) -> Run {
    let run = runner::run(document, 1).unwrap();
    for id in ["conservation", "littles-law"] {
        assert!(holds(&run, id), "{id}");
    }
    run
}

fn crash(target: &str) -> Value {
    json!([{ "fault": "crash", "at": "8s", "lasts": "2s", "target": target }])
}

#[test]
fn events_come_through_once_and_in_order() {
    let run = run(&system(&json!({}), "disk", &json!([])));
    for verdict in ["no-event-lost", "no-event-twice", "events-in-order"] {
        assert!(holds(&run, verdict), "{verdict}");
    }
    assert_eq!(value(&run, "availability"), 1.0);
    // A millisecond on the way, and the work behind others of the same partition.
    let mean = value(&run, "event_mean");
    assert!((0.011..0.03).contains(&mean), "{mean}");
}

#[test]
fn a_crash_of_the_subscriber_loses_only_what_was_acknowledged_before_the_work() {
    let crashed = |acknowledge: &str| {
        let topic = json!({ "acknowledge": acknowledge, "delivery": "queue" });
        run(&system(&topic, "disk", &crash("worker")))
    };
    let (before, after) = (crashed("before"), crashed("after"));
    assert!(!holds(&before, "no-event-lost") && holds(&before, "no-event-twice"));
    // 200 events a second for two seconds.
    assert!((350.0..450.0).contains(&value(&before, "events_lost")));
    assert!(holds(&after, "no-event-lost"));
    assert!(value(&after, "redelivered") > 0.0);
    assert_eq!(value(&before, "availability"), 1.0);
}

#[test]
fn a_crash_of_the_broker_loses_what_is_in_memory_alone() {
    let slow = json!([
        { "fault": "slow", "at": "6s", "lasts": "5s", "target": "worker", "factor": 20 },
        { "fault": "crash", "at": "8s", "lasts": "1s", "target": "events" }
    ]);
    let [memory, disk] = ["memory", "disk"].map(|keeps| run(&system(&json!({}), keeps, &slow)));
    assert!(value(&memory, "events_lost") > 50.0);
    assert!(holds(&disk, "no-event-lost"));
    assert!(value(&disk, "events_twice") > 0.0, "what was under way");
    assert!(value(&disk, "backlog") > 50.0);
}

#[test]
fn a_broker_that_crashes_loses_what_it_had_committed_and_not_delivered() {
    let faults = json!([
        { "fault": "latency", "at": "7s", "lasts": "3s", "from": ["events"], "to": ["worker"], "add": "300ms" },
        { "fault": "crash", "at": "8s", "lasts": "1s", "target": "events" },
        { "fault": "crash", "at": "8s", "lasts": "1s", "target": "worker" }
    ]);
    let topic = json!({ "acknowledge": "before", "delivery": "queue", "parallel": 1000 });
    let run = run(&system(&topic, "disk", &faults));
    // 200 events a second, for as long as one is on its way.
    let lost = value(&run, "events_lost");
    assert!((40.0..90.0).contains(&lost), "{lost}");
}

#[test]
fn an_acknowledgement_that_is_lost_makes_an_event_come_twice() {
    let loss = json!([{ "fault": "loss", "at": "5s", "lasts": "5s", "from": ["worker"], "to": ["events"], "share": "20%" }]);
    let mut document = system(
        &json!({ "delivery": "queue", "parallel": 1000 }),
        "disk",
        &loss,
    );
    document
        .set(
            "network.links",
            json!({ "events->worker": { "transport": "datagram" } }),
        )
        .unwrap();
    let run = run(&document);
    assert!(holds(&run, "no-event-lost"));
    assert!(!holds(&run, "no-event-twice"));
    // One in five of a thousand, and of those that come again.
    let twice = value(&run, "events_twice");
    assert!((150.0..260.0).contains(&twice), "{twice}");
}

#[test]
fn a_poisoned_event_is_put_aside() {
    let mut document = system(&json!({ "deliveries": 3 }), "disk", &json!([]));
    let poison = json!([{ "fail": { "400": "2%" } }, { "work": "1ms" }]);
    document.set("nodes.worker.handlers.jobs", poison).unwrap();
    let run = run(&document);
    assert!(holds(&run, "no-event-lost"));
    let dead = value(&run, "dead_letters");
    assert!((1.0..200.0).contains(&dead), "{dead}");
}

#[test]
fn a_queue_lets_events_overtake_each_other() {
    let run = run(&system(&json!({ "delivery": "queue" }), "disk", &json!([])));
    assert!(!holds(&run, "events-in-order"));
}

#[test]
fn events_may_lead_back_and_each_subscriber_gets_its_own() {
    let mut document = system(&json!({ "to": ["worker", "shop"] }), "disk", &json!([]));
    document
        .set("nodes.shop.handlers.jobs", json!([{ "work": "1ms" }]))
        .unwrap();
    let run = run(&document);
    assert!(holds(&run, "no-event-lost"));
    let chart = run
        .summary
        .charts
        .iter()
        .find(|chart| chart.id == "backlog");
    let lines: Vec<_> = chart
        .unwrap()
        .lines
        .iter()
        .map(|line| &*line.name)
        .collect();
    assert_eq!(lines, ["all", "shop", "worker"]);
}

#[test]
fn events_that_lead_back_to_themselves_are_told_of() {
    let noticed = |path: &str, value: Value| {
        let mut document = system(&json!({}), "disk", &json!([]));
        document.set(path, value).unwrap();
        let plan = runner::plan(&document).unwrap();
        let says = plan.notices.iter().map(|notice| notice.problem.clone());
        says.collect::<Vec<_>>()
    };
    let publish = json!({ "publish": "jobs", "to": "events" });
    let fail = |status: &str| json!({ "fail": { status: "50%" } });
    let another = "each event triggers another event in an endless cycle: jobs -> jobs";
    for (steps, expected) in [
        (json!([publish]), Some(another)),
        // It comes again until it does not fail.
        (json!([fail("500"), publish]), Some(another)),
        // Half of the events fail each time.
        (json!([fail("400"), publish]), None),
        (json!([fail("400"), publish, publish]), Some(another)),
    ] {
        let noticed = noticed("nodes.worker.handlers.jobs", steps.clone());
        assert_eq!(noticed, Vec::from_iter(expected), "{steps}");
    }
}

#[test]
fn what_is_too_old_when_its_subscriber_is_back_is_gone() {
    let lost = |retention: &str| {
        let topic = json!({ "delivery": "queue", "parallel": 100, "retention": retention });
        let run = run(&system(&topic, "disk", &crash("worker")));
        assert_eq!(
            holds(&run, "no-event-lost"),
            value(&run, "events_lost") == 0.0
        );
        value(&run, "events_lost")
    };
    // Of two seconds the last 500 ms are left, less what fails once more.
    let lost_most = lost("500ms");
    assert!((280.0..330.0).contains(&lost_most), "{lost_most}");
    assert_eq!(lost("4s"), 0.0);
}

#[test]
fn a_broker_that_comes_back_has_dropped_what_is_too_old() {
    let faults = json!([
        { "fault": "crash", "at": "7s", "lasts": "5s", "target": "worker" },
        { "fault": "crash", "at": "8s", "lasts": "3s", "target": "events" }
    ]);
    let run = run(&system(&json!({ "retention": "2s" }), "disk", &faults));
    // Those of a second, from the crash of the worker to that of the broker.
    let lost = value(&run, "events_lost");
    assert!((170.0..230.0).contains(&lost), "{lost}");
}

#[test]
fn a_publisher_who_hears_nothing_publishes_again_unless_the_broker_knows_it() {
    let loss = json!([{ "fault": "loss", "at": "5s", "lasts": "5s", "from": ["events"], "to": ["shop"], "share": "20%" }]);
    let twice = |keeps: &str, idempotent: bool| {
        let mut document = system(&json!({}), keeps, &loss);
        for (path, value) in [
            (
                "network.links",
                json!({ "shop->events": { "transport": "datagram" } }),
            ),
            (
                "calls.shop->events",
                json!({ "timeout": "100ms", "retry": { "attempts": 10 } }),
            ),
            ("nodes.events.idempotent", json!(idempotent)),
        ] {
            document.set(path, value).unwrap();
        }
        let run = run(&document);
        assert_eq!(value(&run, "availability"), 1.0);
        value(&run, "published_twice")
    };
    for keeps in ["disk", "memory"] {
        // One in five of a thousand.
        let found = twice(keeps, false);
        assert!((150.0..250.0).contains(&found), "{keeps}: {found}");
        assert_eq!(twice(keeps, true), 0.0, "{keeps}");
    }
}

/// A log that was cleaned up in the middle loses nothing, and repeats nothing that was done long ago.
#[test]
fn a_log_that_is_cleaned_up_keeps_what_is_open() {
    let mut document = system(
        &json!({ "delivery": "queue", "parallel": 500 }),
        "disk",
        &crash("events"),
    );
    for (path, value) in [
        ("workload.users.rate", json!("1500/s")),
        ("nodes.worker.concurrency", json!(100)),
    ] {
        document.set(path, value).unwrap();
    }
    let run = run(&document);
    assert!(holds(&run, "no-event-lost"));
    let again = value(&run, "redelivered");
    assert!((1.0..200.0).contains(&again), "{again}");
}

#[test]
fn topics_that_lead_nowhere_are_refused() {
    let refused = |path: &str, value: Value| {
        let mut document = system(&json!({}), "disk", &json!([]));
        document.set(path, value).unwrap();
        runner::run(&document, 1).unwrap_err().to_string()
    };
    for (path, value, says) in [
        (
            "nodes.events.topics.jobs.to",
            json!([]),
            "expected at least one subscriber",
        ),
        (
            "nodes.events.topics.jobs.to",
            json!(["users"]),
            "expected a service (shop, worker)",
        ),
        (
            "nodes.events.topics.jobs.to",
            json!(["worker", "worker"]),
            "each subscriber once",
        ),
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
        (
            "nodes.shop.handlers.any",
            json!([{ "call": "events" }]),
            "a broker only accepts events",
        ),
        (
            "nodes.worker.handlers.news",
            json!([]),
            "handler name \"news\"; expected one of read, write, any, jobs",
        ),
        (
            "requests",
            json!({ "jobs": {} }),
            "found the name of a request type",
        ),
    ] {
        let found = refused(path, value);
        assert!(found.contains(says), "{path}: {found}");
    }
}
