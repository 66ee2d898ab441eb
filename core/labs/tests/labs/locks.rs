//! End-to-end lock tests: contention, crashed holders and stale holders.

use crate::measured::Counts;
use netsplit_engine::vocabulary::Outcome;
use serde_json::{Value, json};

use crate::measured::{metric_value, verdict_passed};
use netsplit_scenario::runner::{plan, run};
use netsplit_scenario::scenario::Document;

/// Each request makes two payments from an account that holds 100 dollars. A payment checks the balance, deducts the amount and records it.
fn payments_scenario(changes: &[(&str, Value)]) -> Document {
    let step = |name: &str| json!({ "transaction": name, "at": "bank" });
    let steps = json!([step("check"), { "work": "10ms" }, step("deduct"), { "work": "10ms" }, step("record")]);
    let mut document = Document::from_value(json!({
        "v": 1, "duration": "10s", "cool_down": "1s",
        "nodes": {
            "users": { "kind": "client" },
            "shop": { "kind": "service", "concurrency": 100, "handlers": {
                "any": [{ "fan_out": "payments", "calls": 2, "need": 1 }]
            } },
            "payments": { "kind": "service", "replicas": 2, "concurrency": 100, "handlers": {
                "any": [{ "locked": "locks", "do": steps }]
            } },
            "locks": { "kind": "locks", "lease": "500ms" },
            "bank": {
                "kind": "database", "rows": 100_000, "values": { "balance": 100, "paid": 0 },
                "rules": ["balance >= 0"], "at_rest": ["balance + paid == 100"],
                "transactions": {
                    "check": [{ "require": "balance >= 100" }],
                    "deduct": [{ "write": { "balance": "balance - 100" } }],
                    "record": [{ "write": { "paid": "paid + 100" } }]
                }
            }
        },
        "network": { "latency": "1ms" },
        "workload": { "users": { "loop": "open", "to": "shop", "rate": "50/s", "mix": { "reads": "0%", "keys": 100_000 } } }
    }))
    .unwrap();
    for (path, value) in changes {
        document.set(path, value.clone()).unwrap();
    }
    document
}

const VERDICTS: [&str; 4] = ["mutual-exclusion", "rules-hold", "adds-up", "conservation"];

#[test]
fn a_lock_serialises_two_payments() {
    let run = run(&payments_scenario(&[]), 1).unwrap();
    assert_eq!(
        VERDICTS.map(|id| verdict_passed(&run, id)),
        [true; 4],
        "{:?}",
        run.summary.verdicts
    );
    assert_eq!(metric_value(&run, "expired_leases"), 0.0);
    // The wait equals the other payment's hold time: 20 ms of work, three transactions and their messages.
    let wait = metric_value(&run, "lock_wait");
    assert!((0.025..0.040).contains(&wait), "{wait}");
}

/// The accounts are empty, so each of the 50 payments per second is correctly declined.
#[test]
fn a_declined_payment_counts_towards_goodput() {
    let document = payments_scenario(&[
        ("nodes.shop.handlers.any", json!([{ "call": "payments" }])),
        ("nodes.bank.values", json!({ "balance": 0, "paid": 100 })),
        ("workload.users.arrivals", json!("constant")),
    ]);
    let run = run(&document, 1).unwrap();
    assert_eq!(run.ended(Outcome::Success), 0);
    assert!((metric_value(&run, "goodput") - 50.0).abs() < 0.2);
}

#[test]
fn without_a_lock_both_payments_succeed() {
    let mut document = payments_scenario(&[]);
    let steps = document.get("nodes.payments.handlers.any.0.do").cloned();
    let steps = steps.unwrap();
    document.set("nodes.payments.handlers.any", steps).unwrap();
    let run = run(&document, 1).unwrap();
    assert_eq!(VERDICTS.map(|id| verdict_passed(&run, id)), [false, false, true, true]);
    let message = &run.summary.verdict("mutual-exclusion").unwrap().says;
    assert!(message.starts_with("Nothing to check"), "{message}");
}

#[test]
fn lease_expiry_frees_the_lock_of_a_holder_that_crashed_mid_payment() {
    let crash = json!([{ "fault": "crash", "at": "3s", "lasts": "1s", "target": "payments/1" }]);
    let run = run(&payments_scenario(&[("faults", crash)]), 1).unwrap();
    let [is_exclusive, invariants_hold, is_balanced, is_conserved] =
        VERDICTS.map(|id| verdict_passed(&run, id));
    assert!(is_exclusive && invariants_hold && is_conserved);
    assert!(!is_balanced, "a debit was not recorded");
    assert!(metric_value(&run, "expired_leases") > 0.0);
}

#[test]
fn a_fencing_token_exposes_a_paused_lock_holder() {
    let pause = json!([{ "fault": "pause", "at": "3s", "lasts": "1s", "target": "payments/1" }]);
    for fencing in [false, true] {
        let changes = [
            ("faults", pause.clone()),
            ("workload.users.rate", json!("200/s")),
            ("nodes.bank.fencing", json!(fencing)),
        ];
        let run = run(&payments_scenario(&changes), 1).unwrap();
        let [is_exclusive, invariants_hold, ..] = VERDICTS.map(|id| verdict_passed(&run, id));
        assert_eq!(is_exclusive, fencing, "{:?}", run.summary.verdicts);
        assert!(invariants_hold || !fencing, "{:?}", run.summary.verdicts);
    }
}

#[test]
fn a_failure_releases_the_lock_and_propagates() {
    let steps = json!([{ "locked": "locks", "do": [{ "transaction": "check", "at": "bank" }, { "fail": { "409": "100%" } }] }]);
    let changes = [("nodes.payments.handlers.any", steps)];
    let run = run(&payments_scenario(&changes), 1).unwrap();
    assert_eq!(metric_value(&run, "expired_leases"), 0.0);
    let count_attempts = |outcome| run.attempts("shop->payments", outcome);
    assert!(count_attempts(Outcome::Conflict) > 900);
    assert_eq!(count_attempts(Outcome::Success), 0);
}

#[test]
fn only_lock_services_grant_locks_and_one_at_a_time() {
    let locked_step =
        |lock_service: &str, body: Value| json!([{ "locked": lock_service, "do": body }]);
    for (steps, message) in [
        (locked_step("bank", json!([])), "a node of kind `locks`), found bank"),
        (locked_step("nowhere", json!([])), "found the unknown node \"nowhere\""),
        (locked_step("locks", locked_step("locks", json!([]))), "nested locks are not supported"),
        (json!([{ "call": "locks" }]), "a lock service only grants locks"),
    ] {
        let changes = [("nodes.payments.handlers.any", steps)];
        let issues = plan(&payments_scenario(&changes)).unwrap_err().to_string();
        assert!(issues.contains(message), "{issues}");
    }
}
