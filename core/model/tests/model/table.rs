//! Tables in whole systems: what two writes to two systems leave behind, and what an outbox does about it.

use serde_json::{Value, json};

use crate::measured::{holds, value};
use netsplit_model::runner::{self, Run};
use netsplit_model::scenario::Document;

/// Orders are written to a table, and an event tells of them; `handler` and `outbox` say how.
fn system(handler: &Value, outbox: &Value, faults: &Value) -> Run {
    let value = json!({
        "v": 1, "duration": "20s", "warm_up": "1s", "cool_down": "2s",
        "nodes": {
            "users": { "kind": "client" },
            "shop": { "kind": "service", "concurrency": 1000, "handlers": { "any": handler } },
            "db": { "kind": "table", "outbox": outbox },
            "events": { "kind": "broker", "topics": { "orders": { "to": ["mail"] } } },
            "mail": { "kind": "service", "handlers": { "orders": [{ "work": "1ms" }] } }
        },
        "network": { "latency": "1ms" },
        "workload": { "users": { "loop": "open", "to": "shop", "rate": "100/s", "mix": { "reads": "0%" } } },
        "faults": faults
    });
    runner::run(&Document::from_value(value).unwrap(), 1).unwrap()
}

fn crash(target: &str) -> Value {
    json!([{ "fault": "crash", "at": "8s", "lasts": "1s", "target": target }])
}

fn publish() -> Value {
    json!({ "publish": "orders", "to": "events" })
}

#[test]
fn two_writes_to_two_systems_are_torn_apart_by_a_crash() {
    let (row_first, event_first) = (
        json!([{ "call": "db" }, publish()]),
        json!([publish(), { "call": "db" }]),
    );
    let untold = system(&row_first, &Value::Null, &crash("events"));
    assert!(!holds(&untold, "rows-and-events"));
    assert!((70.0..130.0).contains(&value(&untold, "rows_untold")));
    assert_eq!(value(&untold, "events_phantom"), 0.0);
    let phantom = system(&event_first, &Value::Null, &crash("db"));
    assert!((70.0..130.0).contains(&value(&phantom, "events_phantom")));
    assert!(holds(
        &system(&row_first, &Value::Null, &json!([])),
        "rows-and-events"
    ));
}

#[test]
fn an_outbox_tells_of_each_row_whatever_crashes() {
    for target in ["events", "db", "shop"] {
        let run = system(&json!([{ "call": "db" }]), &publish(), &crash(target));
        assert!(holds(&run, "rows-and-events"), "{target}");
        assert!(value(&run, "events_repeated") <= 1.0, "{target}");
    }
}

#[test]
fn an_outbox_without_a_topic_is_refused() {
    let handler = json!([{ "call": "db" }]);
    let value = json!({
        "v": 1,
        "nodes": {
            "users": { "kind": "client" },
            "shop": { "kind": "service", "handlers": { "any": handler } },
            "db": { "kind": "table", "outbox": { "publish": "orders", "to": "shop" } }
        },
        "workload": { "users": { "loop": "open", "to": "shop", "rate": "1/s" } }
    });
    let refused = runner::run(&Document::from_value(value).unwrap(), 1);
    let says = refused.unwrap_err().to_string();
    assert!(says.contains("the broker that hosts this topic"), "{says}");
}

#[test]
fn a_relay_that_follows_the_log_repeats_what_came_after_its_checkpoint() {
    let mut outbox = publish();
    outbox["capture"] = json!({ "checkpoint": 500 });
    // About 800 rows come before the crash.
    for (target, repeated) in [("events", 0.0..2.0), ("db", 200.0..400.0)] {
        let run = system(&json!([{ "call": "db" }]), &outbox, &crash(target));
        assert!(holds(&run, "rows-and-events"), "{target}");
        assert!(
            repeated.contains(&value(&run, "events_repeated")),
            "{target}"
        );
    }
}
