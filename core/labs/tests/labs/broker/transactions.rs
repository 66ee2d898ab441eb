//! Consume-transform-produce pipelines under crashes, with and without transactions.

use netsplit_scenario::runner::{self, Run};
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};

use super::run_checked;
use crate::measured::{metric_value, verdict_passed};

/// A shop publishes orders. The payment service consumes each, publishes a `paid` event, and then does more work.
fn payment_scenario(transactional: bool, acknowledge: &str, faults: &Value) -> Document {
    let publish = json!({ "publish": "paid", "to": "events", "transactional": transactional });
    let scenario_json = json!({
        "v": 1, "duration": "12s", "warm_up": "1s", "cool_down": "3s",
        "nodes": {
            "users": { "kind": "client" },
            "shop": { "kind": "service", "handlers": { "any": [{ "publish": "order", "to": "events" }] } },
            "events": { "kind": "broker", "topics": {
                "order": { "to": ["payment"], "delivery": "queue", "parallel": 50, "pause": "100ms", "acknowledge": acknowledge },
                "paid": { "to": ["shipping"], "delivery": "queue", "parallel": 50, "pause": "100ms" }
            } },
            "payment": { "kind": "service", "handlers": { "order": [{ "work": "exp(10ms)" }, publish, { "work": "5ms" }] } },
            "shipping": { "kind": "service", "handlers": { "paid": [{ "work": "1ms" }] } }
        },
        "calls": { "events->payment": { "timeout": "1s" } },
        "network": { "latency": "1ms" },
        "workload": { "users": { "loop": "open", "to": "shop", "rate": "100/s", "mix": { "reads": "0%", "keys": 50 } } },
        "faults": faults,
        "objectives": [{ "want": "exactly-once" }, { "want": "no-event-twice" }]
    });
    Document::from_value(scenario_json).unwrap()
}

fn repeated_crashes(target: &str) -> Value {
    json!([{ "fault": "outages", "at": "2s", "lasts": "6s", "target": target, "mttf": "300ms", "mttr": "50ms" }])
}

fn run_with_crashes(transactional: bool, acknowledge: &str, target: &str) -> Run {
    run_checked(&payment_scenario(transactional, acknowledge, &repeated_crashes(target)))
}

/// True if each order produced one event. Shipping may still have processed that event twice.
fn has_one_output_each(run: &Run) -> bool {
    let message = &run.summary.verdict("exactly-once").unwrap().says;
    message.contains("duplicate output: 0; with missing output: 0")
}

#[test]
fn without_faults_each_input_produces_one_output() {
    for transactional in [true, false] {
        let run = run_checked(&payment_scenario(transactional, "after", &json!([])));
        assert!(verdict_passed(&run, "exactly-once") && verdict_passed(&run, "no-event-lost"));
        assert!(verdict_passed(&run, "no-event-twice"));
    }
}

#[test]
fn a_consumer_crash_breaks_exactly_once_without_a_transaction() {
    assert!(
        !verdict_passed(&run_with_crashes(false, "after", "payment"), "exactly-once"),
        "more than one"
    );
    assert!(!verdict_passed(&run_with_crashes(false, "before", "payment"), "exactly-once"), "none");
    let transactional_run = run_with_crashes(true, "after", "payment");
    assert!(verdict_passed(&transactional_run, "exactly-once"));
    assert!(metric_value(&transactional_run, "redelivered") > 0.0, "some crashes hit");
}

#[test]
fn acknowledgement_and_output_are_atomic_across_a_broker_crash() {
    let run = run_with_crashes(true, "after", "events");
    assert!(has_one_output_each(&run));
    assert!(!verdict_passed(&run, "no-event-twice"), "the work is done again, and told once");
}

/// The acknowledgement and its output events form one log entry, so a leader has either both or neither.
#[test]
fn acknowledgement_and_output_are_atomic_across_a_leader_crash() {
    for (transactional, is_atomic) in [(true, true), (false, false)] {
        let faults = json!([
            { "fault": "crash", "at": "3s", "lasts": "500ms", "target": "leader:events" },
            { "fault": "crash", "at": "5s", "lasts": "500ms", "target": "leader:events" },
            { "fault": "crash", "at": "7s", "lasts": "500ms", "target": "leader:events" }
        ]);
        let mut document = payment_scenario(transactional, "after", &faults);
        let retry = json!({ "timeout": "300ms", "retry": { "attempts": 20, "base": "50ms", "backoff": "exponential", "cap": "200ms" } });
        for (path, value) in [
            (
                "nodes.events.replicated",
                json!({ "lag": "1s", "heartbeat": "50ms", "timeout": "200ms" }),
            ),
            ("nodes.events.idempotent", json!(true)),
            ("calls.shop->events", retry.clone()),
            ("calls.payment->events", retry),
        ] {
            document.set(path, value).unwrap();
        }
        let run = run_checked(&document);
        assert_eq!(has_one_output_each(&run), is_atomic, "{transactional}");
        assert!(verdict_passed(&run, "no-event-lost"));
        assert_eq!(metric_value(&run, "published_twice"), 0.0);
        assert!(metric_value(&run, "chain_mean") > metric_value(&run, "event_mean"));
    }
}

/// An acknowledgement that arrives after a redelivery is ignored, and so are the events in it.
#[test]
fn a_timed_out_consumer_publishes_nothing() {
    let slowdown =
        json!([{ "fault": "slow", "at": "3s", "lasts": "1s", "target": "payment", "factor": 200 }]);
    let run = run_checked(&payment_scenario(true, "after", &slowdown));
    assert!(verdict_passed(&run, "exactly-once"));
    assert!(metric_value(&run, "events_twice") > 0.0);
}

#[test]
fn invalid_transaction_settings_are_rejected() {
    let error_for = |path: &str, value: Value| {
        let mut document = payment_scenario(true, "after", &json!([]));
        document.set(path, value).unwrap();
        runner::run(&document, 1).unwrap_err().to_string()
    };
    let publish = json!({ "publish": "paid", "to": "events", "transactional": true });
    let too_many_steps = Value::from(vec![publish.clone(); 5]);
    for (path, value, message) in [
        ("nodes.shop.handlers.any", json!([publish]), "one of that broker's topics (order, paid)"),
        (
            "nodes.payment.handlers.order",
            too_many_steps,
            "expected at most 4 transactional `publish` steps in one handler, found 5",
        ),
    ] {
        let error = error_for(path, value);
        assert!(error.contains(message), "{error}");
    }
}
