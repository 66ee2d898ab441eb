//! End-to-end ledger tests: choreographed services, and events that arrive out of order.

use std::collections::BTreeSet;

use netsplit_base::time::Instant;
use netsplit_engine::vocabulary::Observed;
use netsplit_machines::events::Change;
use netsplit_scenario::runner::{self, Run};
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};

use crate::measured::{metric_value, verdict, verdict_passed};

/// Payment and inventory both consume orders, and each releases its reservation if the other rejects the order.
fn ledger_scenario(rule: &str, faults: &Value) -> Document {
    let topic =
        |to: &[&str]| json!({ "to": to, "delivery": "queue", "parallel": 8, "pause": "1s" });
    let ledger = |release_topic: &str, topics: [&str; 3]| {
        json!({
            "kind": "ledger", "takes": "created", "returns": [release_topic], "rule": rule, "refuse": "20%",
            "tells": { "to": "events", "taken": topics[0], "refused": topics[1], "returned": topics[2] }
        })
    };
    let scenario_json = json!({
        "v": 1, "duration": "30s", "warm_up": "1s", "cool_down": "8s",
        "nodes": {
            "users": { "kind": "client" },
            "shop": { "kind": "service", "handlers": { "any": [{ "work": "1ms" }, { "publish": "created", "to": "events" }] } },
            "events": { "kind": "broker", "topics": {
                "created": topic(&["payment", "stock"]),
                "unpaid": topic(&["stock"]), "paid": topic(&["mail"]), "refunded": topic(&["mail"]),
                "missing": topic(&["payment"]), "reserved": topic(&["mail"]), "released": topic(&["mail"])
            } },
            "payment": ledger("missing", ["paid", "unpaid", "refunded"]),
            "stock": ledger("unpaid", ["reserved", "missing", "released"]),
            "mail": { "kind": "service", "handlers": { "any": [{ "work": "1ms" }] } }
        },
        "calls": { "events->stock": { "timeout": "500ms" }, "events->payment": { "timeout": "500ms" } },
        "network": { "latency": "1ms", "links": { "events->stock": { "transport": "datagram" } } },
        "workload": { "users": { "loop": "open", "to": "shop", "rate": "50/s", "mix": { "reads": "0%" } } },
        "faults": faults
    });
    Document::from_value(scenario_json).unwrap()
}

fn run_scenario(rule: &str, faults: &Value) -> Run {
    let run = runner::run(&ledger_scenario(rule, faults), 1).unwrap();
    assert!(verdict_passed(&run, "littles-law"));
    assert!(verdict_passed(&run, "no-event-lost"));
    run
}

#[test]
fn services_that_react_to_events_agree_on_each_order() {
    for rule in ["trust", "sequence", "state", "replay"] {
        let run = run_scenario(rule, &json!([]));
        assert!(verdict_passed(&run, "orders-whole"), "{rule}");
        // A third of the 1,000 orders are rejected by at least one service.
        assert!(metric_value(&run, "phantoms_passing") > 100.0, "{rule}");
    }
}

#[test]
fn reordered_events_leave_phantom_reservations_unless_a_rule_handles_them() {
    let packet_loss = json!([{ "fault": "loss", "at": "5s", "lasts": "5s", "from": ["events"], "to": ["stock"], "share": "30%" }]);
    let count_phantoms = |rule| metric_value(&run_scenario(rule, &packet_loss), "phantoms");
    assert!(count_phantoms("trust") > 3.0);
    assert!(count_phantoms("deduplicate") > 3.0);
    for rule in ["sequence", "state", "replay"] {
        let run = run_scenario(rule, &packet_loss);
        assert!(verdict_passed(&run, "orders-whole"), "{rule}");
    }
}

#[test]
fn reservations_and_unpublished_events_survive_a_crash() {
    for target in ["payment", "stock", "events"] {
        let crash = json!([{ "fault": "crash", "at": "8s", "lasts": "1s", "target": target }]);
        let run = run_scenario("state", &crash);
        assert!(verdict_passed(&run, "orders-whole"), "{target}");
    }
}

/// Builds the scenario with packet loss and an explicit state machine for the `stock` node. Paths in `changes` are relative to that node.
fn with_state_machine(rule: &str, changes: &[(&str, Value)]) -> Document {
    let packet_loss = json!([{ "fault": "loss", "at": "5s", "lasts": "5s", "from": ["events"], "to": ["stock"], "share": "30%" }]);
    let transitions = json!([
        { "on": "created", "from": ["new"], "into": "held", "does": "take" },
        { "on": "unpaid", "from": ["held"], "into": "void", "does": "return" }
    ]);
    let stock_settings = [
        ("takes", Value::Null),
        ("returns", Value::Null),
        ("states", json!(["new", "held", "void"])),
        ("transitions", transitions),
    ];
    let mut document = ledger_scenario(rule, &packet_loss);
    for (path, value) in stock_settings.iter().chain(changes) {
        let path = format!("nodes.stock.{path}");
        document.set(&path, value.clone()).unwrap();
    }
    document
}

#[test]
fn a_guard_that_drops_an_early_event_leaves_a_phantom() {
    let is_consistent =
        |document| verdict_passed(&runner::run(&document, 1).unwrap(), "orders-whole");
    assert!(!is_consistent(with_state_machine("state", &[])));
    assert!(is_consistent(with_state_machine("sequence", &[])));
    let allow_early_event = ("transitions.1.from", json!(["new", "held"]));
    assert!(is_consistent(with_state_machine("state", &[allow_early_event])));
}

#[test]
fn the_evidence_shows_the_reordered_events() {
    let run = runner::run(&with_state_machine("deduplicate", &[]), 1).unwrap();
    let evidence = verdict(&run, "orders-whole").evidence.as_ref().unwrap();
    assert!(evidence.says.contains("(new, void, held)"), "{evidence:?}");
}

#[test]
fn the_short_form_reserves_only_confirmed_orders_under_the_state_rule() {
    let transient_phantoms = |rule| {
        let mut document = ledger_scenario(rule, &json!([]));
        for (path, value) in [
            ("nodes.stock.confirms", json!("paid")),
            ("nodes.stock.refuse", json!("0%")),
            ("nodes.events.topics.paid.to", json!(["stock"])),
            ("network.latency", json!("exp(4ms)")),
        ] {
            document.set(path, value).unwrap();
        }
        let run = runner::run(&document, 1).unwrap();
        assert!(verdict_passed(&run, "orders-whole"), "{rule}");
        metric_value(&run, "phantoms_passing")
    };
    assert_eq!(transient_phantoms("state"), 0.0);
    assert!(transient_phantoms("sequence") > 100.0);
}

#[test]
fn an_invalid_state_machine_is_rejected_with_its_path() {
    let duplicate_transition = json!({ "on": "created", "from": ["new"], "into": "void" });
    let too_many_states: Vec<_> = (0..33).map(|number| number.to_string()).collect();
    for (path, value, message) in [
        (
            "transitions.0.into",
            json!("void"),
            "transitions.1.from: expected a reachable state (new, void), found held; no sequence of events leads from new to held",
        ),
        ("transitions.1.from", json!(["void"]), "from new to void"),
        ("transitions.1.from", json!([]), "expected at least one state"),
        ("transitions.1.from", json!(["x"]), "from: found the unknown state"),
        ("transitions.1.into", json!("x"), "into: found the unknown state"),
        ("transitions.1.on", json!("x"), "on: found the unknown topic"),
        (
            "transitions.1",
            duplicate_transition,
            "transition 0 already handles this event in that state",
        ),
        ("transitions", json!([]), "transitions: expected 1 to 100 items, found 0"),
        ("states", json!(too_many_states), "states: expected 1 to 32 items, found 33"),
        ("states.1", json!("new"), "states: expected each state only once, found new twice"),
        ("takes", json!("created"), "one of the two forms"),
    ] {
        let error = runner::plan(&with_state_machine("state", &[(path, value)])).unwrap_err();
        assert!(error.to_string().contains(message), "{error}");
    }
}

#[test]
fn a_restart_under_another_rule_keeps_earlier_transitions() {
    // Under the `state` rule, the stock service reserves nothing before payment. Replaying under `trust` would create and release reservations that
    // never existed.
    const CANCELLED: Change = Change::Entered(4);
    let faults = json!([
        { "fault": "crash", "at": "5s", "lasts": "4s", "target": "payment" },
        { "fault": "set", "at": "7s", "path": "nodes.stock.rule", "value": "trust" },
        { "fault": "crash", "at": "7s", "lasts": "100ms", "target": "stock" }
    ]);
    let mut document = ledger_scenario("state", &faults);
    document.set("nodes.stock.confirms", json!("paid")).unwrap();
    let run = runner::run(&document, 1).unwrap();
    let restart_time = Instant::from_secs(7.0);
    let mut seen_before_restart = BTreeSet::new();
    let mut reserved_orders = BTreeSet::new();
    let mut release_count = 0;
    let mut cancelled_unreserved = 0;
    for observation in &run.recording.observations {
        if let Observed::Order { order, change } = observation.what {
            let key = (observation.process, order);
            reserved_orders.extend((change == Change::Taken).then_some(key));
            assert!(change != Change::Returned || reserved_orders.contains(&key));
            release_count += u32::from(change == Change::Returned);
            if observation.at < restart_time {
                seen_before_restart.insert(key);
            } else if change == CANCELLED
                && seen_before_restart.contains(&key)
                && !reserved_orders.contains(&key)
            {
                cancelled_unreserved += 1;
            }
        }
    }
    // The payment service declines a fifth of all orders: 100 arrive between 5 s and 7 s, and 1,000 arrive later.
    assert!(cancelled_unreserved >= 5, "{cancelled_unreserved}");
    assert!(release_count >= 100, "{release_count}");
}

#[test]
fn sequence_numbers_survive_crashes() {
    for target in ["payment", "stock", "events"] {
        let crash = json!([{ "fault": "crash", "at": "8s", "lasts": "1s", "target": target }]);
        assert!(verdict_passed(&run_scenario("sequence", &crash), "orders-whole"), "{target}");
    }
}
