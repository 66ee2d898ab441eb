//! Each mistake in event or transaction settings gives an error or a notice at its path.

use netsplit_scenario::runner;
use netsplit_scenario::scenario::Document;
use netsplit_tests::labs;
use serde_json::{Value, json};

/// A valid scenario with orders, payments, stock, transfers and an account history.
fn valid_scenario() -> Document {
    labs::document(json!({
        "v": 1,
        "duration": "5s",
        "nodes": {
            "users": { "kind": "client" },
            "shop": { "kind": "service", "handlers": { "any": [
                { "publish": "order", "to": "events" }, { "publish": "wanted", "to": "events" }, { "call": "accounts" }, { "call": "bank" }
            ] } },
            "events": { "kind": "broker", "topics": {
                "order": { "to": ["payment"], "parallel": 4, "group": {} },
                "paid": { "to": ["stock"] },
                "wanted": { "to": ["stock"] }
            } },
            "payment": {
                "kind": "service",
                "replicas": 2,
                "registers": { "at": "events", "every": "1s" },
                "handlers": { "order": [{ "publish": "paid", "to": "events" }] }
            },
            "stock": { "kind": "ledger", "takes": "wanted", "confirms": "paid", "rule": "state" },
            "accounts": { "kind": "event-store", "snapshots": 100 },
            "bank": { "kind": "orchestrator", "steps": [{ "debit": "here" }, { "credit": "there" }] },
            "here": { "kind": "participant" },
            "there": { "kind": "participant" }
        },
        "workload": { "users": { "loop": "open", "to": "shop", "rate": "50/s", "mix": { "reads": "0%" } } }
    }))
}

/// The errors or notices of a scenario, each prefixed with its path.
fn diagnostics(document: &Document) -> Vec<String> {
    match runner::plan(document) {
        Ok(plan) => plan.notices.iter().map(ToString::to_string).collect(),
        Err(issues) => issues.0.iter().map(ToString::to_string).collect(),
    }
}

/// A test case: the path to set, its value, the path of the expected message, and a phrase of that message.
type MistakeCase = (&'static str, Value, &'static str, &'static str);

/// Mistakes for which a scenario is refused.
fn error_cases() -> [MistakeCase; 7] {
    [
        (
            "nodes.bank.shards",
            json!(["here", "there"]),
            "nodes.bank.shards",
            "`shards` needs protocol two-phase",
        ),
        ("nodes.bank.shards", json!(["here", "here"]), "nodes.bank.shards.1", "found here twice"),
        (
            "nodes.bank.shards",
            json!(["here", "shop"]),
            "nodes.bank.shards.1",
            "found the service shop",
        ),
        (
            "nodes.events.topics.paid.to",
            json!([]),
            "nodes.events.topics.paid.to",
            "expected at least one subscriber (payment, shop, stock), found none",
        ),
        (
            "nodes.events.topics.order.retention",
            json!("0s"),
            "nodes.events.topics.order.retention",
            "expected 1ms to",
        ),
        (
            "nodes.bank.steps",
            json!([{ "debit": "here" }, { "credit": "nowhere" }]),
            "nodes.bank.steps.1",
            "found the unknown participant \"nowhere\"; did you mean `here`?",
        ),
        (
            "nodes.accounts.snapshots",
            json!(2_000_000),
            "nodes.accounts.snapshots",
            "expected 1 to 1000000",
        ),
    ]
}

/// Mistakes that only give a notice.
fn notice_cases() -> [MistakeCase; 5] {
    let group_topic = |partitions: u32, retention: Value| json!({ "to": ["payment"], "parallel": partitions, "retention": retention, "group": { "session": "10s" } });
    [
        (
            "nodes.payment.handlers.order",
            json!([]),
            "nodes.events.topics.paid",
            "no handler publishes to this topic, so its subscribers receive no events",
        ),
        (
            "nodes.events.topics.order",
            group_topic(1, Value::Null),
            "nodes.events.topics.order.parallel",
            "payment has 2 consumers for 1 partition, which leaves 1 consumer idle",
        ),
        (
            "nodes.events.topics.paid.to",
            json!(["payment"]),
            "nodes.stock",
            "this ledger receives no paid events, so the ledger waits for this confirmation and never makes a reservation",
        ),
        (
            "nodes.events.topics.paid.retention",
            json!("500ms"),
            "nodes.events.topics.paid.retention",
            "the retention period is 500ms, but a failed event is redelivered only after 1s, so events expire first",
        ),
        (
            "nodes.events.topics.order",
            group_topic(4, json!("5s")),
            "nodes.events.topics.order.retention",
            "the retention period is 5s, but a crashed consumer's partitions are reassigned only after 10s, so events expire first",
        ),
    ]
}

#[test]
fn each_mistake_is_reported_at_its_path() {
    assert_eq!(diagnostics(&valid_scenario()), [""; 0], "nothing is wrong with it");
    for (path, value, expected_path, expected) in error_cases().into_iter().chain(notice_cases()) {
        let mut document = valid_scenario();
        document.set(path, value).expect("there is such a place");
        let messages = diagnostics(&document);
        let mut at_path = messages.iter().filter_map(|message| message.strip_prefix(expected_path));
        assert!(
            at_path.any(|message| message.contains(expected)),
            "{path}: found {messages:#?}, expected at {expected_path}: {expected}"
        );
    }
}
