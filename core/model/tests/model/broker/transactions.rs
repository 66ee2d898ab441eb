//! Chains of events from read to write: what a crash in the middle leaves, with a transaction and without.

use serde_json::{Value, json};

use super::run;
use crate::measured::{holds, value};
use netsplit_model::runner::{self, Run};
use netsplit_model::scenario::Document;

/// Orders come from a shop; payment handles each, publishes that it is paid, and has a little to do after that.
fn system(transactional: bool, acknowledge: &str, faults: &Value) -> Document {
    let publish = json!({ "publish": "paid", "to": "events", "transactional": transactional });
    let value = json!({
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
    Document::from_value(value).unwrap()
}

fn crashes(target: &str) -> Value {
    json!([{ "fault": "outages", "at": "2s", "lasts": "6s", "target": target, "mttf": "300ms", "mttr": "50ms" }])
}

fn ran(transactional: bool, acknowledge: &str, target: &str) -> Run {
    run(&system(transactional, acknowledge, &crashes(target)))
}

/// True if each order produced one event. Shipping may still have processed that event twice.
fn has_one_output_each(run: &Run) -> bool {
    let says = &run.summary.verdict("exactly-once").unwrap().says;
    says.contains("duplicate output: 0; with missing output: 0")
}

#[test]
fn without_faults_each_event_leads_to_one() {
    for transactional in [true, false] {
        let run = run(&system(transactional, "after", &json!([])));
        assert!(holds(&run, "exactly-once") && holds(&run, "no-event-lost"));
        assert!(holds(&run, "no-event-twice"));
    }
}

#[test]
fn a_crash_in_the_middle_tears_it_unless_it_is_a_transaction() {
    assert!(
        !holds(&ran(false, "after", "payment"), "exactly-once"),
        "more than one"
    );
    assert!(
        !holds(&ran(false, "before", "payment"), "exactly-once"),
        "none"
    );
    let whole = ran(true, "after", "payment");
    assert!(holds(&whole, "exactly-once"));
    assert!(value(&whole, "redelivered") > 0.0, "some crashes hit");
}

#[test]
fn a_crash_of_the_broker_keeps_both_or_neither() {
    let run = ran(true, "after", "events");
    assert!(has_one_output_each(&run));
    assert!(
        !holds(&run, "no-event-twice"),
        "the work is done again, and told once"
    );
}

/// The acknowledgement and the events that come with it are one entry of the log, so that no leader has one without the others.
#[test]
fn a_leader_that_crashes_takes_both_or_neither_with_it() {
    for (transactional, kept) in [(true, true), (false, false)] {
        let faults = json!([
            { "fault": "crash", "at": "3s", "lasts": "500ms", "target": "leader:events" },
            { "fault": "crash", "at": "5s", "lasts": "500ms", "target": "leader:events" },
            { "fault": "crash", "at": "7s", "lasts": "500ms", "target": "leader:events" }
        ]);
        let mut document = system(transactional, "after", &faults);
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
        let run = run(&document);
        assert_eq!(has_one_output_each(&run), kept, "{transactional}");
        assert!(holds(&run, "no-event-lost"));
        assert_eq!(value(&run, "published_twice"), 0.0);
        assert!(value(&run, "chain_mean") > value(&run, "event_mean"));
    }
}

/// An acknowledgement that arrives after a redelivery is ignored, and so are the events in it.
#[test]
fn who_is_too_slow_publishes_nothing() {
    let slow =
        json!([{ "fault": "slow", "at": "3s", "lasts": "1s", "target": "payment", "factor": 200 }]);
    let run = run(&system(true, "after", &slow));
    assert!(holds(&run, "exactly-once"));
    assert!(value(&run, "events_twice") > 0.0);
}

#[test]
fn transactions_that_cannot_be_are_refused() {
    let refused = |path: &str, value: Value| {
        let mut document = system(true, "after", &json!([]));
        document.set(path, value).unwrap();
        runner::run(&document, 1).unwrap_err().to_string()
    };
    let publish = json!({ "publish": "paid", "to": "events", "transactional": true });
    let many = Value::from(vec![publish.clone(); 5]);
    for (path, value, says) in [
        (
            "nodes.shop.handlers.any",
            json!([publish]),
            "one of that broker's topics (order, paid)",
        ),
        (
            "nodes.payment.handlers.order",
            many,
            "expected at most 4 transactional `publish` steps in one handler, found 5",
        ),
    ] {
        let refused = refused(path, value);
        assert!(refused.contains(says), "{refused}");
    }
}
