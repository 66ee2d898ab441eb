//! End-to-end tests of database transactions and their verdicts.

use crate::measured::Counts;
use netsplit_base::summary::CheckOutcome;
use netsplit_engine::vocabulary::Outcome;
use serde_json::{Value, json};

use crate::measured::{self, metric_value};
use netsplit_scenario::node_kinds::database::params;
use netsplit_scenario::runner::{Run, plan, run};
use netsplit_scenario::scenario::Document;

/// A bank in which each row holds a couple's two accounts and two wallets. Ann uses one account and Bob uses the other. An account may be overdrawn as
/// long as the combined balance is not negative.
fn bank_scenario(changes: &[(&str, Value)]) -> Document {
    let withdraw = |account: &str, wallet: &str| {
        json!([
            { "require": "checking + savings >= 100" },
            { "work": "5ms" },
            { "write": { account: format!("{account} - 100"), wallet: format!("{wallet} + 100") } }
        ])
    };
    let deposit = |account: &str, wallet: &str| {
        json!([
            { "require": format!("{wallet} >= 100") },
            { "work": "5ms" },
            { "write": { account: format!("{account} + 100"), wallet: format!("{wallet} - 100") } }
        ])
    };
    let request_types = ["ann-deposits", "ann-withdraws", "bob-deposits", "bob-withdraws"];
    let handlers: Value = request_types
        .map(|kind| (kind.to_owned(), json!([{ "transaction": kind, "at": "bank" }])))
        .into_iter()
        .collect();
    let requests: Value = request_types
        .map(|kind| (kind.to_owned(), json!({ "does": "write", "keys": 20 })))
        .into_iter()
        .collect();
    let mut document = Document::from_value(json!({
        "v": 1, "duration": "10s", "cool_down": "1s",
        "requests": requests,
        "nodes": {
            "users": { "kind": "client" },
            "app": { "kind": "service", "concurrency": 100, "handlers": handlers },
            "bank": {
                "kind": "database", "isolation": "snapshot", "rows": 20,
                "values": { "checking": 100, "savings": 100, "ann": 0, "bob": 0 },
                "rules": ["checking + savings >= 0", "checking + savings + ann + bob == 200"],
                "transactions": {
                    "ann-deposits": deposit("checking", "ann"), "ann-withdraws": withdraw("checking", "ann"),
                    "bob-deposits": deposit("savings", "bob"), "bob-withdraws": withdraw("savings", "bob")
                }
            }
        },
        "network": { "latency": "1ms" },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "200/s", "mix": { "requests": request_types } } }
    }))
    .unwrap();
    for (path, value) in changes {
        document.set(path, value.clone()).unwrap();
    }
    document
}

fn verdict_and_message(run: &Run, id: &str) -> (CheckOutcome, String) {
    let verdict = measured::verdict(run, id);
    let evidence = verdict.evidence.as_ref();
    let evidence = evidence.map_or("", |evidence| &evidence.says);
    (verdict.holds, format!("{} {evidence}", verdict.says))
}

#[test]
fn each_isolation_level_keeps_its_guarantees() {
    for (isolation, serializable, anomaly, broken_invariant) in [
        ("read-committed", CheckOutcome::No, "a lost update", ""),
        ("snapshot", CheckOutcome::No, "write skew", "checking + savings >= 0"),
        ("serializable", CheckOutcome::Yes, "equivalent to a serial execution", ""),
        ("serializable-snapshot", CheckOutcome::Yes, "equivalent to a serial execution", ""),
    ] {
        let changes = [("nodes.bank.isolation", json!(isolation))];
        let run = run(&bank_scenario(&changes), 1).unwrap();
        let (holds, message) = verdict_and_message(&run, "serializable");
        assert_eq!(holds, serializable, "{isolation}: {message}");
        assert!(message.contains(anomaly), "{isolation}: {message}");
        let (holds, message) = verdict_and_message(&run, "rules-hold");
        assert_eq!(holds, serializable, "{isolation}: {message}");
        assert!(message.contains(broken_invariant), "{isolation}: {message}");
        assert_eq!(metric_value(&run, "anomalies") > 0.0, serializable == CheckOutcome::No);
        assert_eq!(verdict_and_message(&run, "conservation").0, CheckOutcome::Yes);
        assert!(run.ended(Outcome::Declined) > 100, "{isolation}");
    }
}

#[test]
fn a_conflict_aborts_and_callers_may_retry() {
    let retry = json!({ "retry": { "attempts": 5, "on": ["conflict"] } });
    let changes = [("calls", json!({ "app->bank": retry }))];
    let [without_retry, with_retry] =
        [&[][..], &changes].map(|changes| run(&bank_scenario(changes), 1).unwrap());
    assert!(metric_value(&without_retry, "aborts") > 0.0);
    let conflicts = [&without_retry, &with_retry].map(|run| run.ended(Outcome::Conflict));
    assert!(conflicts[0] > 10 && conflicts[1] == 0, "{conflicts:?}");
}

#[test]
fn acknowledged_commits_survive_a_crash() {
    for isolation in params::Isolation::WORDS {
        let crash = json!([{ "fault": "crash", "at": "3s", "lasts": "1s", "target": "bank" }]);
        let changes = [
            ("nodes.bank.isolation", json!(isolation)),
            ("nodes.bank.fsync", json!("20ms")),
            // Transactions run serially, so any lost commit would be detected.
            ("nodes.bank.concurrency", json!(1)),
            ("faults", crash),
        ];
        let run = run(&bank_scenario(&changes), 1).unwrap();
        for id in ["serializable", "rules-hold", "conservation"] {
            let (holds, message) = verdict_and_message(&run, id);
            assert_eq!(holds, CheckOutcome::Yes, "{isolation}: {message}");
        }
        assert!(run.ended(Outcome::Error) > 10, "{isolation}");
    }
}

#[test]
fn invalid_statements_are_rejected_with_their_path() {
    let prefix = "nodes.bank.transactions.ann-deposits";
    assert_rejected(&[
        (
            format!("{prefix}.0"),
            json!({ "require": "ann + >= 100" }),
            "0.require",
            "expected a number, a name, - or (, found \">\" at character 7",
        ),
        (
            format!("{prefix}.0"),
            json!({ "require": "carl >= 100" }),
            "0.require",
            "found the unknown column \"carl\"; expected one of ann, bob, checking, savings",
        ),
        (
            format!("{prefix}.2"),
            json!({ "write": { "ann": "9223372036854775807 + checking" } }),
            "2.write.ann",
            "overflows with the initial values",
        ),
        (
            format!("{prefix}.2"),
            json!({ "write": { "carl": "ann" } }),
            "2.write.carl",
            "found the unknown column \"carl\"",
        ),
    ]);
}

#[test]
fn unknown_database_references_are_rejected_with_their_path() {
    assert_rejected(&[
        (
            "nodes.bank.rules".to_owned(),
            json!(["ann == 1"]),
            "rules.0",
            "an invariant that the initial values satisfy",
        ),
        (
            "nodes.bank.values".to_owned(),
            json!({ "my-wallet": 3 }),
            "values.my-wallet",
            "expected a column name",
        ),
        (
            "nodes.app.handlers.any".to_owned(),
            json!([{ "transaction": "steal", "at": "bank" }]),
            "any.0.transaction",
            "transaction \"steal\"; expected one of ann-deposits, ann-withdraws, bob-deposits, bob-withdraws",
        ),
        (
            "nodes.app.handlers.any".to_owned(),
            json!([{ "transaction": "steal", "at": "users" }]),
            "any.0.transaction",
            "expected a database with transactions, found users",
        ),
        (
            "nodes.app.handlers.any".to_owned(),
            json!([{ "transaction": "steal", "at": "vault" }]),
            "any.0.at",
            "found the unknown node \"vault\"",
        ),
    ]);
}

/// Each case is a path, a value, an error path suffix and a message. Asserts that setting the value produces that error.
fn assert_rejected(cases: &[(String, Value, &str, &str)]) {
    for (path, value, path_suffix, message) in cases {
        let issues = plan(&bank_scenario(&[(path, value.clone())])).map(drop).unwrap_err();
        let is_reported = issues
            .0
            .iter()
            .any(|issue| issue.path.ends_with(path_suffix) && issue.problem.contains(message));
        assert!(is_reported, "{path}: {issues:?}");
    }
}
