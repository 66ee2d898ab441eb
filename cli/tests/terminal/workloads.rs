//! `check` with a Jepsen workload or a weaker consistency model.

use crate::harness::run_with_stdin;

const WRITE_SKEW: &str = r#"
{"process": 0, "type": "invoke", "f": "txn", "value": [["r", "x", null], ["append", "y", 1]]}
{"process": 1, "type": "invoke", "f": "txn", "value": [["r", "y", null], ["append", "x", 2]]}
{"process": 0, "type": "ok", "f": "txn", "value": [["r", "x", []], ["append", "y", 1]]}
{"process": 1, "type": "ok", "f": "txn", "value": [["r", "y", []], ["append", "x", 2]]}
{"process": 0, "type": "invoke", "f": "txn", "value": [["r", "x", null], ["r", "y", null]]}
{"process": 0, "type": "ok", "f": "txn", "value": [["r", "x", [2]], ["r", "y", [1]]]}
"#;

#[test]
fn transactions_are_checked_at_the_requested_isolation_level() {
    let check = |level: &str| {
        let arguments = ["check", "-", "--model", "list-append", "--consistency", level];
        run_with_stdin(&arguments, WRITE_SKEW.as_bytes())
    };
    let output = check("serializable");
    assert_eq!(output.exit_code, 1, "{}", output.stderr);
    assert!(
        output.stdout.contains("Write skew (G2-item): The transaction on line 2 read key"),
        "{}",
        output.stdout
    );
    assert_eq!(check("snapshot-isolation").exit_code, 0);
    assert_eq!(check("strong").exit_code, 2);
}

#[test]
fn a_history_of_another_workload_is_refused_with_its_line() {
    let output = run_with_stdin(&["check", "-", "--model", "bank"], WRITE_SKEW.as_bytes());
    assert_eq!(output.exit_code, 2, "{}", output.stdout);
    assert!(
        output.stderr.contains("line 2: expected read or transfer, found operation txn"),
        "{}",
        output.stderr
    );
}

/// One client writes to two keys, and another sees the second write without the first.
const CAUSAL_VIOLATION: &str = r#"
{"process": 0, "type": "invoke", "f": "write", "key": "x", "value": 1}
{"process": 0, "type": "ok", "f": "write", "key": "x", "value": 1}
{"process": 0, "type": "invoke", "f": "write", "key": "y", "value": 2}
{"process": 0, "type": "ok", "f": "write", "key": "y", "value": 2}
{"process": 1, "type": "invoke", "f": "read", "key": "y"}
{"process": 1, "type": "ok", "f": "read", "key": "y", "value": 2}
{"process": 1, "type": "invoke", "f": "read", "key": "x"}
{"process": 1, "type": "ok", "f": "read", "key": "x", "value": null}"#;

#[test]
fn weaker_consistency_models_can_be_selected() {
    let check = |model: &str| {
        let arguments = ["check", "-", "--consistency", model];
        run_with_stdin(&arguments, CAUSAL_VIOLATION.as_bytes())
    };
    let causal = check("causal");
    assert_eq!(causal.exit_code, 1, "{}", causal.stderr);
    for part in [
        "--consistency causal",
        "but client 1 read value 2 from \"y\" (line 6), then read value nil from \"x\" (line 8).",
        "write of 1 (key \"x\")",
        "<- violation",
    ] {
        assert!(causal.stdout.contains(part), "{part}: {}", causal.stdout);
    }
    assert_eq!(check("monotonic-writes").exit_code, 1);
    assert_eq!(check("monotonic-reads").exit_code, 0);
    let wrong_model = check("serializable");
    assert_eq!(wrong_model.exit_code, 2);
    assert!(
        wrong_model
            .stderr
            .contains("expected a consistency model that applies to the key-value operations"),
        "{}",
        wrong_model.stderr
    );
}

#[test]
fn json_names_the_level_and_the_anomalies() {
    let level = "strong-session-snapshot-isolation";
    let passing_check =
        run_with_stdin(&["check", "-", "--json", "--consistency", level], WRITE_SKEW.as_bytes());
    assert_eq!(passing_check.exit_code, 0, "{}", passing_check.stderr);
    assert_eq!(passing_check.json()["consistency"], level);
    let arguments = ["check", "-", "--json", "--consistency", "repeatable-read"];
    let failing_check = run_with_stdin(&arguments, WRITE_SKEW.as_bytes()).json();
    assert_eq!(failing_check["holds"], false);
    assert_eq!(failing_check["says"], "3 transactions: not repeatable-read.");
    assert_eq!(failing_check["anomalies"], serde_json::json!(["G2-item"]));
}

/// The read sees one key from each writer. The checker detects this anomaly only by searching version orders.
const FRACTURED_READ: &str = "
{:type :invoke, :value [[:w 1 10] [:w 2 10]]} {:type :ok, :value [[:w 1 10] [:w 2 10]]}
{:type :invoke, :value [[:w 1 20] [:w 2 20]]} {:type :ok, :value [[:w 1 20] [:w 2 20]]}
{:type :invoke, :value [[:r 1 nil] [:r 2 nil]]} {:type :ok, :value [[:r 1 20] [:r 2 10]]}";

#[test]
fn an_exhausted_search_budget_exits_with_3() {
    let check = |steps| {
        let arguments = ["check", "-", "--model", "rw-register", "--max-steps", steps];
        run_with_stdin(&arguments, FRACTURED_READ.as_bytes())
    };
    let output = check("1");
    assert_eq!(output.exit_code, 3, "{}", output.stderr);
    assert!(output.stdout.contains("inconclusive"), "{}", output.stdout);
    assert_eq!(check("10000").exit_code, 1);
}

#[test]
fn an_option_that_does_not_apply_is_refused() {
    let output = run_with_stdin(&["check", "-", "--initial", "0"], WRITE_SKEW.as_bytes());
    assert_eq!(output.exit_code, 2, "{}", output.stdout);
    let message =
        "expected nil or [] (the initial state is empty) for model list-append, found --initial 0";
    assert!(output.stderr.contains(message), "{}", output.stderr);
}
