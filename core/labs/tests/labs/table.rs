//! End-to-end table tests: dual writes and the transactional outbox.

use netsplit_scenario::runner::{self, Run};
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};

use crate::measured::{metric_value, verdict_passed};

/// Each order is written to a table and published as an event, as `handler` and `outbox` specify.
fn run_scenario(handler: &Value, outbox: &Value, faults: &Value) -> Run {
    let scenario_json = json!({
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
    runner::run(&Document::from_value(scenario_json).unwrap(), 1).unwrap()
}

fn crash(target: &str) -> Value {
    json!([{ "fault": "crash", "at": "8s", "lasts": "1s", "target": target }])
}

fn publish_step() -> Value {
    json!({ "publish": "orders", "to": "events" })
}

#[test]
fn a_crash_makes_a_dual_write_inconsistent() {
    let row_first = json!([{ "call": "db" }, publish_step()]);
    let event_first = json!([publish_step(), { "call": "db" }]);
    let broker_crash_run = run_scenario(&row_first, &Value::Null, &crash("events"));
    assert!(!verdict_passed(&broker_crash_run, "rows-and-events"));
    assert!((70.0..130.0).contains(&metric_value(&broker_crash_run, "rows_untold")));
    assert_eq!(metric_value(&broker_crash_run, "events_phantom"), 0.0);
    let db_crash_run = run_scenario(&event_first, &Value::Null, &crash("db"));
    assert!((70.0..130.0).contains(&metric_value(&db_crash_run, "events_phantom")));
    assert!(verdict_passed(&run_scenario(&row_first, &Value::Null, &json!([])), "rows-and-events"));
}

#[test]
fn an_outbox_publishes_every_row_despite_crashes() {
    for target in ["events", "db", "shop"] {
        let run = run_scenario(&json!([{ "call": "db" }]), &publish_step(), &crash(target));
        assert!(verdict_passed(&run, "rows-and-events"), "{target}");
        assert!(metric_value(&run, "events_repeated") <= 1.0, "{target}");
    }
}

#[test]
fn an_outbox_without_a_topic_is_refused() {
    let handler = json!([{ "call": "db" }]);
    let scenario_json = json!({
        "v": 1,
        "nodes": {
            "users": { "kind": "client" },
            "shop": { "kind": "service", "handlers": { "any": handler } },
            "db": { "kind": "table", "outbox": { "publish": "orders", "to": "shop" } }
        },
        "workload": { "users": { "loop": "open", "to": "shop", "rate": "1/s" } }
    });
    let result = runner::run(&Document::from_value(scenario_json).unwrap(), 1);
    let message = result.unwrap_err().to_string();
    assert!(message.contains("the broker that hosts this topic"), "{message}");
}

#[test]
fn a_cdc_relay_republishes_rows_after_its_checkpoint() {
    let mut outbox = publish_step();
    outbox["capture"] = json!({ "checkpoint": 500 });
    // About 800 rows are written before the crash.
    for (target, duplicate_range) in [("events", 0.0..2.0), ("db", 200.0..400.0)] {
        let run = run_scenario(&json!([{ "call": "db" }]), &outbox, &crash(target));
        assert!(verdict_passed(&run, "rows-and-events"), "{target}");
        assert!(duplicate_range.contains(&metric_value(&run, "events_repeated")), "{target}");
    }
}
