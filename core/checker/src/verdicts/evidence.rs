//! Formats the operations of a violation as a table.

use super::checker::{CheckedHistory, CheckedKeys, CheckedWorkload};
use super::linearizability::{FailedCas, Options};
use crate::history::workload::{End, WorkloadOperation};
use crate::history::{self, Clock, Completion, History, Operation, Timestamp, Value};

/// Column headings of the counterexample table.
pub const HEADINGS: [&str; 5] = ["client", "operation", "result", "invoked", "completed"];

/// One operation in the table that shows a consistency violation (the counterexample).
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Row {
    /// The text of each column, in the order of [`HEADINGS`].
    pub cells: [String; 5],
    /// True for the operation that exposes the violation.
    pub is_last: bool,
}

/// The operations that demonstrate a violation; empty if there is none.
pub fn rows(judged: &CheckedHistory) -> Vec<Row> {
    match judged {
        CheckedHistory::Keys(judged) => key_evidence(judged),
        CheckedHistory::Workload(judged) => workload_rows(judged),
    }
}

/// The operations that demonstrate a violation in a register, key-value or lock history, with the write of each value
/// that they observed.
pub fn key_evidence(judged: &CheckedKeys) -> Vec<Row> {
    let Some(violation) = &judged.finding.violation else {
        return Vec::new();
    };
    let history = &judged.history;
    let evidence_indices = violation.with_writes(history);
    let operations = evidence_indices.iter();
    let operations = operations.map(|index| (*index, &history.operations[*index]));
    let timestamps = operations.clone();
    let timestamps =
        timestamps.flat_map(|(_, operation)| [Some(operation.invoked), operation.known()]);
    let decimals = history::decimals(timestamps.flatten());
    let mut keys = operations.clone().map(|(_, operation)| operation.key);
    let first_key = keys.next();
    let has_several_keys = keys.any(|key| Some(key) != first_key);
    let describe_call = |operation: &Operation| match &history.keys[operation.key as usize] {
        key if has_several_keys => format!("{} (key {key})", operation.call),
        _ => operation.call.to_string(),
    };
    let row = |(index, operation): (usize, &Operation)| Row {
        cells: [
            client(&history.processes[operation.process as usize]),
            describe_call(operation),
            format_result(&judged.options, operation),
            format_invocation(history, operation, decimals),
            operation.known().map_or_else(String::new, |at| format_time(history, at, decimals)),
        ],
        is_last: index == violation.last,
    };
    operations.map(row).collect()
}

/// The operations of the first anomaly.
fn workload_rows(judged: &CheckedWorkload) -> Vec<Row> {
    let is_evidence = |step: &&WorkloadOperation| {
        let anomaly = judged.judgement.evidence.first();
        anomaly.is_some_and(|anomaly| anomaly.turns.contains(&step.turns.0))
    };
    let steps = judged.steps.iter().filter(is_evidence);
    let row = |step: &WorkloadOperation| Row {
        cells: [
            client(&step.process),
            format!("{} {}", step.function, step.asked),
            match step.end {
                End::Done => step.told.to_string(),
                End::Failed => "failed".to_owned(),
                End::Unknown => "unknown".to_owned(),
            },
            format!("line {}", step.line),
            String::new(),
        ],
        is_last: false,
    };
    steps.map(row).collect()
}

/// Notes on parser decisions that may surprise the user, such as detected key tuples.
pub fn parser_notes(judged: &CheckedKeys) -> Vec<&'static str> {
    let keys_note = "values are read as [key value] tuples, because every read is invoked with [key nil]; use --keys none to read them literally";
    let order_note = "events are ordered by index, although their timestamps or their order in the file disagree with the index field";
    let order_note = match judged.history.clock {
        Clock::Index => Some(order_note),
        Clock::Nanoseconds | Clock::Lines => None,
    };
    let keys_note = judged.is_detected.then_some(keys_note);
    keys_note.into_iter().chain(order_note).collect()
}

/// A process's display name, shortened to one line.
pub fn client(name: &str) -> String {
    let short_name = Value::Form(name.to_owned()).to_string();
    if name.bytes().all(|byte| byte.is_ascii_digit()) {
        format!("client {short_name}")
    } else {
        short_name
    }
}

/// An operation's result, formatted for display.
pub fn format_result(options: &Options, operation: &Operation) -> String {
    match &operation.outcome {
        Completion::Unknown => "unknown".to_owned(),
        Completion::Done => "ok".to_owned(),
        Completion::Returned(value) => value.to_string(),
        Completion::Mismatch if options.failed_cas == FailedCas::Observed => {
            "value mismatch".to_owned()
        }
        Completion::Mismatch | Completion::Failed => "failed".to_owned(),
    }
}

/// Formats the invocation time. A timestamp is followed by the line number, to locate the operation in the file.
fn format_invocation(history: &History, operation: &Operation, decimals: usize) -> String {
    let at = format_time(history, operation.invoked, decimals);
    match history.clock {
        Clock::Lines => at,
        Clock::Nanoseconds | Clock::Index => format!("{at} (line {})", operation.source),
    }
}

fn format_time(history: &History, moment: Timestamp, decimals: usize) -> String {
    match history.clock {
        Clock::Lines => format!("line {}", moment.at),
        Clock::Index => format!("index {}", moment.at),
        Clock::Nanoseconds => moment.seconds(decimals),
    }
}
