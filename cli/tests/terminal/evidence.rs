//! `check` shows the operations that explain a violation, even those outside the minimal counterexample.

use crate::harness::{CliOutput, run_with_stdin};

/// Runs `check` on comma-separated Jepsen log events, and asserts that it finds a violation.
fn check_expecting_violation(events: &str, flags: &[&str]) -> CliOutput {
    let lines = events.split(", ");
    let lines: Vec<_> = lines.map(|line| format!("INFO  jepsen.util - {line}")).collect();
    let arguments = [&["check", "-"], flags].concat();
    let output = run_with_stdin(&arguments, lines.join("\n").as_bytes());
    assert_eq!(output.exit_code, 1, "{}{}", output.stdout, output.stderr);
    output
}

/// The client of each row of the table.
fn client_column(output: &CliOutput) -> String {
    let rows = output.stdout.lines().filter_map(|row| row.strip_prefix("  client "));
    rows.filter_map(|row| row.split(' ').next()).collect()
}

/// The read of 5 is stale: 5 was derived from 7 by compare-and-sets, and the write of 6 replaced that chain.
#[test]
fn the_chain_of_writes_behind_a_stale_value_is_listed() {
    let events = "0 :invoke :write 7, 0 :ok :write 7, 3 :invoke :cas [7 8], 4 :invoke :cas [8 5], 1 :invoke :write 6, \
        1 :ok :write 6, 3 :ok :cas [7 8], 4 :ok :cas [8 5], 2 :invoke :read nil, 2 :ok :read 5";
    assert_eq!(client_column(&check_expecting_violation(events, &[])), "03412");
    let violation = &check_expecting_violation(events, &["--json"]).json()["violation"];
    let count = |key: &str| violation[key].as_array().expect("a list").len();
    assert!(count("writes") > 0 && count("writes") + count("operations") == 5);
}

#[test]
fn an_aborted_read_names_the_failed_write() {
    let events = "1 :invoke :write 42, 1 :fail :write 42, 2 :invoke :read nil, 2 :ok :read 42";
    for level in ["linearizable", "sequential", "causal"] {
        let output = check_expecting_violation(events, &["--consistency", level]);
        assert_eq!(client_column(&output), "12", "{}", output.stdout);
        assert!(output.stdout.contains("recorded as failed"), "{}", output.stdout);
    }
    let write_after_read =
        "2 :invoke :read nil, 2 :ok :read 42, 1 :invoke :write 42, 1 :fail :write 42";
    assert_eq!(client_column(&check_expecting_violation(write_after_read, &[])), "2");
}
