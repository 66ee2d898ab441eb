//! Tests that parse errors and failed verdicts name the real cause.

use netsplit_base::params::Issue;
use netsplit_base::summary::CheckOutcome;

use crate::verdicts::checker::{CheckOptions, CheckedHistory, parse_and_check};

fn check_history(text: &str) -> Result<CheckedHistory, Issue> {
    parse_and_check(text.as_bytes(), &CheckOptions::default(), |_| {})
}

#[test]
fn transactions_are_read_from_a_log() {
    for (list, expected) in [("[5]", CheckOutcome::Yes), ("[5 5]", CheckOutcome::No)] {
        let text = format!(
            "0 :invoke :txn [[:append 1 5]]\n:nemesis :info :start nil\n0 :ok :txn [[:append 1 5]]\n1 :invoke :txn [[:r 1 nil]]\n1 :ok :txn [[:r 1 {list}]]"
        );
        assert_eq!(check_history(&text).unwrap().holds(), expected);
    }
}

#[test]
fn a_transaction_that_never_completes_is_inconclusive() {
    let result = check_history("0 :invoke :txn [[:r 1 nil]]").unwrap();
    assert_eq!(result.holds(), CheckOutcome::Undecided);
}

#[test]
fn parse_errors_never_blame_a_supported_function() {
    for (text, path, cause) in [
        ("0 :ok :add 1", "line 1", "no invocation matches"),
        (
            "{:process 0 :type :invoke :f :enqueue :value 1}\n{:process 0 :type :done :f :enqueue}",
            "line 2",
            ":done",
        ),
        ("0 :invoke :launch 1", "line 1", "found f :launch"),
    ] {
        let issue = check_history(text).unwrap_err();
        assert!(issue.path == path && issue.problem.contains(cause), "{issue:?}");
    }
}

#[test]
fn an_initial_value_is_suggested_only_if_it_explains_everything() {
    for (last_read, is_suggested) in [(3, true), (7, false)] {
        let text = format!(
            "0 :invoke :read nil\n0 :ok :read 7\n0 :invoke :write 3\n0 :ok :write 3\n0 :invoke :read nil\n0 :ok :read {last_read}"
        );
        let Ok(CheckedHistory::Keys(judged)) = check_history(&text) else {
            panic!("{text}");
        };
        assert_eq!(judged.finding.holds, CheckOutcome::No);
        assert_eq!(judged.finding.says.contains("--initial 7"), is_suggested);
    }
}
