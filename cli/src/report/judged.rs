//! Formats the result of a history check as text or JSON.

pub(crate) use netsplit_base::params::counted;
use netsplit_checker::history::{Call, Clock, Completion, History, Operation, Value};
use netsplit_checker::verdicts::checker::CheckedKeys;
use netsplit_checker::verdicts::evidence::{self, HEADINGS};
use netsplit_checker::verdicts::guarantees::Guarantee;
use netsplit_checker::verdicts::linearizability::{FailedCas, Nil, Violation};
use serde_json::{Value as Json, json};

use crate::output::sanitize;
use crate::table::Table;

/// A checked history as text.
pub(crate) fn format_check_result(judged: &CheckedKeys) -> String {
    let violation = judged.finding.violation.as_ref();
    let remarks = evidence::parser_notes(judged).into_iter();
    let remarks = remarks.map(|remark| format!("{remark}\n"));
    let counterexample = violation.map(|violation| violation_text(judged, violation));
    sanitize(&format!(
        "{}\nchecked with {}\n{}\n{}\n{}",
        format_counts(&judged.history),
        format_flags(judged),
        remarks.collect::<String>(),
        judged.finding.says,
        counterexample.unwrap_or_default(),
    ))
}

fn format_counts(history: &History) -> String {
    format!(
        "{}, {}, {}",
        counted(history.operations.len(), "operation"),
        counted(history.processes.len(), "process"),
        counted(history.keys.len(), "key"),
    )
}

/// Formats the options in effect as flags. They are shown because a surprising verdict usually comes from an unsuitable default.
fn format_flags(judged: &CheckedKeys) -> String {
    let options = &judged.options;
    format!(
        "--model {} --consistency {} --initial {} --nil {} --failed-cas {} --keys {}",
        options.model.name(),
        judged.guarantee.name(),
        options.initial,
        nil_flag_value(options.nil),
        failed_cas_flag_value(options.failed_cas),
        judged.keys.name(),
    )
}

fn nil_flag_value(nil: Nil) -> &'static str {
    match nil {
        Nil::Absent => "absent",
        Nil::Unknown => "unknown",
    }
}

fn failed_cas_flag_value(meaning: FailedCas) -> &'static str {
    match meaning {
        FailedCas::Observed => "observed",
        FailedCas::NoEffect => "no-effect",
    }
}

/// The operations that cannot be ordered, one per line.
fn violation_text(judged: &CheckedKeys, violation: &Violation) -> String {
    let mut table = Table::new(0..0);
    table.add_row(&HEADINGS);
    for row in evidence::key_evidence(judged) {
        let mark = if row.is_last { VIOLATION_MARK } else { "" };
        let [client, request, response, invoked, completed] = &row.cells;
        table.add_row(&[client, request, response, invoked, completed, mark]);
    }
    let heading = violation_heading(violation, judged.guarantee);
    format!("\n{heading}\n{}", table.text())
}

/// The marker printed after the operation that the explanation refers to.
const VIOLATION_MARK: &str = "<- violation";

fn violation_heading(violation: &Violation, guarantee: Guarantee) -> &'static str {
    match (violation.minimal, guarantee) {
        (true, Guarantee::Linearizable | Guarantee::Sequential) => {
            "No valid order exists for these operations. The counterexample is minimal, and is listed with the write of each value that it observed:"
        }
        (true, _) => {
            "These operations prove the violation. The counterexample is minimal, and is listed with the write of each value that it observed:"
        }
        (false, _) => {
            "These operations prove the violation. The counterexample may not be minimal, because the checker reached the --max-steps limit:"
        }
    }
}

/// A checked history as JSON. Values have the same form as in a JSON Lines history.
pub(crate) fn check_result_json(judged: &CheckedKeys) -> Json {
    let CheckedKeys { history, keys, options, guarantee, finding, .. } = judged;
    json!({
        "holds": finding.holds,
        "says": finding.says,
        "operations": history.operations.len(),
        "processes": history.processes.len(),
        "keys": history.keys.len(),
        "model": options.model.name(),
        "consistency": guarantee.name(),
        "initial": value_json(&options.initial),
        "nil": nil_flag_value(options.nil),
        "failed_cas": failed_cas_flag_value(options.failed_cas),
        "keys_in": keys.name(),
        "clock": match history.clock {
            Clock::Nanoseconds => "nanoseconds",
            Clock::Index => "index",
            Clock::Lines => "lines",
        },
        "violation": finding.violation.as_ref().map(|violation| violation_json(history, violation)),
    })
}

fn violation_json(history: &History, violation: &Violation) -> Json {
    let to_json = |index: &usize| operation_json(history, &history.operations[*index]);
    let mut writes = violation.with_writes(history);
    writes.retain(|index| violation.operations.binary_search(index).is_err());
    json!({
        "operations": violation.operations.iter().map(to_json).collect::<Vec<_>>(),
        "writes": writes.iter().map(to_json).collect::<Vec<_>>(),
        "last": violation.operations.iter().position(|index| *index == violation.last),
        "minimal": violation.minimal,
        "says": violation.says,
    })
}

fn operation_json(history: &History, operation: &Operation) -> Json {
    let (function, request) = call_json(&operation.call);
    let (kind, response) = outcome_json(&operation.outcome);
    json!({
        "process": history.processes[operation.process as usize],
        "key": value_json(&history.keys[operation.key as usize]),
        "f": function,
        "type": kind,
        "value": response.unwrap_or(request),
        "invoked": operation.invoked.at,
        "completed": operation.known().map(|moment| moment.at),
        "line": operation.source,
    })
}

fn call_json(call: &Call) -> (&'static str, Json) {
    match call {
        Call::Read => ("read", Json::Null),
        Call::Write(value) => ("write", value_json(value)),
        Call::CompareAndSet { expected, new } => {
            ("cas", json!([value_json(expected), value_json(new)]))
        }
        Call::Append(value) => ("append", value_json(value)),
        Call::Acquire => ("acquire", Json::Null),
        Call::Release => ("release", Json::Null),
    }
}

/// Returns the Jepsen event type of a completion, and its returned value.
fn outcome_json(outcome: &Completion) -> (&'static str, Option<Json>) {
    match outcome {
        Completion::Unknown => ("info", None),
        Completion::Done => ("ok", None),
        Completion::Returned(value) => ("ok", Some(value_json(value))),
        Completion::Mismatch | Completion::Failed => ("fail", None),
    }
}

fn value_json(value: &Value) -> Json {
    match value {
        Value::Nil => Json::Null,
        Value::Int(number) => json!(number),
        Value::Text(text) | Value::Form(text) => json!(text),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use netsplit_base::summary::CheckOutcome;
    use netsplit_checker::history::{Keys, read};
    use netsplit_checker::verdicts::linearizability::{Options, check};

    fn check_history(lines: &str, options: Options) -> CheckedKeys {
        let history = read(lines.as_bytes()).unwrap();
        let finding = check(&history, &options).unwrap();
        CheckedKeys {
            history,
            keys: Keys::Field,
            is_detected: false,
            options,
            guarantee: Guarantee::default(),
            finding,
        }
    }

    const STALE_READ_HISTORY: &str = r#"
        {"process": "a\nb", "type": "invoke", "f": "write", "value": 1, "time": 1000000000}
        {"process": "a\nb", "type": "ok", "f": "write", "value": 1, "time": 1000000500}
        {"process": 7, "type": "invoke", "f": "read", "time": 1000007000}
        {"process": 7, "type": "ok", "f": "read", "value": null, "time": 1500000000}"#;

    #[test]
    fn timestamps_have_enough_digits_to_differ() {
        let check_result = check_history(STALE_READ_HISTORY, Options::default());
        let text = format_check_result(&check_result);
        assert!(text.contains("1.000000500 s"), "{text}");
        assert!(text.contains("1.000007000 s (line 4)"), "{text}");
    }

    #[test]
    fn the_name_of_a_process_stays_on_its_line() {
        let text = format_check_result(&check_history(STALE_READ_HISTORY, Options::default()));
        assert!(text.contains("\n  a\u{fffd}b       write of 1"), "{text}");
        assert_eq!(text.lines().count(), 9, "{text}");
    }

    #[test]
    fn an_exhausted_limit_is_undecided_and_has_no_violation() {
        let options = Options { steps: 0, ..Options::default() };
        // Two clients write the same value concurrently, so the read does not identify its writer.
        let duplicate_writes = r#"
            {"process": 0, "type": "invoke", "f": "write", "value": 1}
            {"process": 1, "type": "invoke", "f": "write", "value": 1}
            {"process": 0, "type": "ok", "f": "write", "value": 1}
            {"process": 1, "type": "ok", "f": "write", "value": 1}
            {"process": 2, "type": "invoke", "f": "read"}
            {"process": 2, "type": "ok", "f": "read", "value": 1}"#;
        let check_result = check_history(duplicate_writes, options);
        assert_eq!(check_result.finding.holds, CheckOutcome::Undecided);
        assert!(format_check_result(&check_result).contains("\n\nInconclusive: "));
        assert_eq!(check_result_json(&check_result)["holds"], "undecided");
        assert_eq!(check_result_json(&check_result)["violation"], Json::Null);
    }
}
