//! Tests of completion events: failure reasons, and completions that contradict their invocation.

use super::*;

/// The outcome of a failed compare-and-set whose completion includes `extra_fields`.
fn failed_cas_outcome(extra_fields: &str) -> Completion {
    let text = format!(
        "{{:process 0 :type :invoke :f :cas :value [1 2]}} {{:process 0 :type :fail :f :cas {extra_fields}}}"
    );
    read_text(&text).operations[0].outcome.clone()
}

const MISMATCH_ERRORS: [&str; 10] = [
    "",
    ":error nil",
    ":error \"\"",
    ":error :precondition-failed",
    ":error [:precondition-failed \"expected 1, but had 2\"]",
    ":error :value-mismatch",
    ":error \"CAS failed: value did not match\"",
    ":error :did-not-succeed",
    ":error {:type :precondition-failed :text \"version\"}",
    ":error #object[\"Mismatch\" 0x5d \"\"]",
];

const OTHER_ERRORS: [&str; 9] = [
    ":error :connection-refused",
    ":error [:temporarily-unavailable \"precondition unknown\"]",
    ":error \"not a leader\"",
    ":error {:code 11}",
    ":error 11",
    ":error :version-mismatch",
    ":exception {:via []}",
    ":exception {:via []}, :error \"indeterminate: timed out\"",
    ":error true",
];

#[test]
fn failed_cas_with_another_error_implies_no_mismatch() {
    for value in ["", ":value nil", ":value [1 2]"] {
        for error in MISMATCH_ERRORS {
            assert_eq!(
                failed_cas_outcome(&format!("{value} {error}")),
                Completion::Mismatch,
                "{value} {error}"
            );
        }
        for error in OTHER_ERRORS {
            assert_eq!(
                failed_cas_outcome(&format!("{value} {error}")),
                Completion::Failed,
                "{value} {error}"
            );
        }
    }
    assert_eq!(failed_cas_outcome(":value :timed-out"), Completion::Failed);
    assert_eq!(failed_cas_outcome(":value :mismatch"), Completion::Mismatch);
}

#[test]
fn failure_reasons_are_parsed_from_json_and_logs() {
    let json_outcome = |error: &str| {
        let text = format!(
            r#"{{"process":0,"type":"invoke","f":"cas","value":[1,2]}}
{{"process":0,"type":"fail","f":"cas","value":[1,2]{error}}}"#
        );
        read_text(&text).operations[0].outcome.clone()
    };
    for (error, outcome) in [
        ("", Completion::Mismatch),
        (r#","error":null"#, Completion::Mismatch),
        (r#","error":false"#, Completion::Mismatch),
        (r#","error":["precondition-failed",null]"#, Completion::Mismatch),
        (r#","error":["temporarily-unavailable",null]"#, Completion::Failed),
        (r#","error":{"code":11}"#, Completion::Failed),
    ] {
        assert_eq!(json_outcome(error), outcome, "{error}");
    }
    let log_outcome = |line_suffix: &str| {
        let text = format!(
            "INFO jepsen.util - 0\t:invoke\t:cas\t[1 2]\nINFO jepsen.util - 0\t:fail\t:cas\t{line_suffix}"
        );
        read_text(&text).operations[0].outcome.clone()
    };
    for (line_suffix, outcome) in [
        ("[1 2]", Completion::Mismatch),
        ("nil", Completion::Mismatch),
        ("[1 2]\t[:precondition-failed \"expected 1\"]", Completion::Mismatch),
        ("[1 2]\t[:temporarily-unavailable \"not a leader\"]", Completion::Failed),
        ("[1 2]\tclojure.lang.ExceptionInfo: throw+: {:status 500", Completion::Failed),
        (":timed-out", Completion::Failed),
        ("#<ConnectException java.net.ConnectException: refused>", Completion::Failed),
    ] {
        assert_eq!(log_outcome(line_suffix), outcome, "{line_suffix}");
    }
}

/// Parses an invocation and its completion, given as EDN fields other than process and type.
fn parse_pair(invocation: &str, kind: &str, completion: &str) -> Result<History, Issue> {
    let text = format!(
        "{{:process 0 :type :invoke {invocation}}}\n{{:process 0 :type :{kind} {completion}}}"
    );
    read(text.as_bytes())
}

/// An invocation, the type and fields of a contradicting completion, and the expected error.
const CONTRADICTIONS: [(&str, &str, &str, &str); 13] = [
    (
        ":f :write :value 1",
        "ok",
        ":f :write :value 2",
        "expected value 1 in the completion of a write, as invoked on line 1, found 2",
    ),
    (
        ":f :write :value nil",
        "ok",
        ":f :write :value 2",
        "expected value nil in the completion of a write, as invoked on line 1, found 2",
    ),
    (
        ":f :write :value 1",
        "fail",
        ":f :write :value 2",
        "expected value 1 in the completion of a write, as invoked on line 1, found 2",
    ),
    (
        ":f :write :value 1",
        "info",
        ":f :write :value 2",
        "expected value 1 in the completion of a write, as invoked on line 1, found 2",
    ),
    (
        ":f :write :value 1",
        "ok",
        ":f :write :value :done",
        "expected value 1 in the completion of a write, as invoked on line 1, found :done",
    ),
    (
        ":f :write :value 1",
        "info",
        ":f :write :value :a :error :b",
        "expected value 1 in the completion of a write, as invoked on line 1, found :a",
    ),
    (
        ":f :cas :value [1 2]",
        "ok",
        ":f :cas :value [1 3]",
        "expected value [1 2] in the completion of a cas, as invoked on line 1, found [1 3]",
    ),
    (
        ":f :cas :value [1 2]",
        "fail",
        ":f :cas :value [0 2]",
        "expected value [1 2] in the completion of a cas, as invoked on line 1, found [0 2]",
    ),
    (
        ":f :append :value \"a\"",
        "ok",
        ":f :append :value \"b\"",
        "expected value \"a\" in the completion of an append, as invoked on line 1, found \"b\"",
    ),
    (
        ":f :write :key 1 :value 1",
        "ok",
        ":f :write :key 2 :value 1",
        "expected key 1 in the completion of a write, as invoked on line 1, found 2",
    ),
    (
        ":f :cas :key 1 :value [1 2]",
        "fail",
        ":f :cas :key 2 :value [1 2]",
        "expected key 1 in the completion of a cas, as invoked on line 1, found 2",
    ),
    (
        ":f :read :key 1",
        "ok",
        ":f :read :key 2 :value 1",
        "expected key 1 in the completion of a read, as invoked on line 1, found 2",
    ),
    (
        ":f :read",
        "info",
        ":f :read :key 2",
        "expected key nil in the completion of a read, as invoked on line 1, found 2",
    ),
];

#[test]
fn completions_that_contradict_their_invocation_are_rejected() {
    for (invocation, kind, completion, expected_error) in CONTRADICTIONS {
        let issue = parse_pair(invocation, kind, completion).unwrap_err().to_string();
        assert!(issue.starts_with(&format!("line 2: {expected_error}")), "{issue}");
        assert!(issue.contains("as invoked on line 1, found"), "{issue}");
    }
}

#[test]
fn completions_may_omit_the_invocation_arguments() {
    for (invocation, kind, completion) in [
        (":f :write :value 1", "ok", ":f :write"),
        (":f :write :key 1 :value 1", "ok", ":f :write :key nil :value nil"),
        (":f :write :value 1", "ok", ":f :write :value 1N"),
        (":f :write :value {:a 1 :b 2}", "ok", ":f :write :value {:b 2 :a 1}"),
        (":f :write :value 1", "info", ":f :write :value :timed-out"),
        (":f :write :value 1", "fail", ":f :write :value \"not a leader\""),
        (":f :cas :value [1 2]", "ok", ":f :cas :value (1 2)"),
        (":f :read :value 1", "ok", ":f :read :value 2"),
    ] {
        let result = parse_pair(invocation, kind, completion);
        assert!(result.is_ok(), "{invocation} {completion}: {result:?}");
    }
}
