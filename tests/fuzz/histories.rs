//! Fuzzes history files: each is checked within a step limit, or refused with a line number.

use netsplit_base::summary::CheckOutcome;
use netsplit_checker::history::{self, History, Keys, ReadOptions};
use netsplit_checker::verdicts::linearizability as checker;
use netsplit_checker::verdicts::linearizability::{FailedCas, Model, Nil, Options};
use netsplit_tests::sentence;

use crate::choices::Choices;
use crate::{fuzz, mutation, replay_regressions};

/// The checker's step limit: enough for small histories, yet fast.
const MAX_STEPS: u64 = 20_000;

const EVENT_TYPES: [&str; 6] = ["invoke", "ok", "invoke", "fail", "info", "ok"];
const FUNCTIONS: [&str; 6] = ["read", "write", "cas", "append", "put", "get"];

/// The file format of a history.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Format {
    Json,
    Edn,
    Log,
    Record,
}

const FORMATS: [Format; 4] = [Format::Json, Format::Edn, Format::Log, Format::Record];

/// EDN-specific values, some of them malformed.
const EDN_VALUES: [&str; 14] = [
    "#{1 2}",
    "{:b 1 :a #{[2] 1}}",
    "##Inf",
    "##NaN",
    "^{:a 1} [3 4]",
    "#inst \"2020\"",
    "#_ 1 2",
    "#:a{:b 1}",
    "123456789012345678901234567890N",
    "1.50M",
    "2/4",
    "\\newline",
    "[7 [1 2]]",
    "\"\\ud83d\\ude00\"",
];

/// Generates a mostly well-formed history in a random format.
fn generate(choices: &mut Choices<'_>) -> String {
    let format = *choices.pick(&FORMATS);
    let is_array = choices.once_in(4);
    let mut text = String::from(if is_array { "[" } else { "" });
    while choices.has_bytes() && text.len() < 20_000 {
        if is_array && format != Format::Edn && text.len() > 1 {
            text.push(',');
        }
        text.push_str(&random_event_line(format, choices));
        text.push('\n');
    }
    if is_array {
        text.push(']');
    }
    mutation::garbled(&text, choices)
}

fn random_event_line(format: Format, choices: &mut Choices<'_>) -> String {
    let process = choices.next_below(4);
    let kind = choices.pick(&EVENT_TYPES);
    let function = choices.pick(&FUNCTIONS);
    let value = random_value(format, function, choices);
    let key = choices.next_below(2);
    let time = choices.next_below(30);
    match format {
        Format::Json => format!(
            "{{\"process\":{process},\"type\":\"{kind}\",\"f\":\"{function}\",\"key\":{key},\"value\":{value}}}"
        ),
        Format::Edn => {
            format!(
                "{{:process {process}, :type :{kind}, :f :{function}, :value {value} :time {time}}}"
            )
        }
        Format::Log => format!("INFO  jepsen.util - {process}\t:{kind}\t:{function}\t{value}"),
        Format::Record => format!(
            "{{\"client\":{process},\"input\":{{\"op\":\"{function}\",\"key\":{key},\"value\":{value}}},\"call\":{time},\"output\":{value},\"return\":{}}}",
            time + choices.next_below(5)
        ),
    }
}

fn random_value(format: Format, function: &str, choices: &mut Choices<'_>) -> String {
    let is_json = matches!(format, Format::Json | Format::Record);
    match (function, choices.once_in(30)) {
        (_, true) if is_json => mutation::value(choices).to_string(),
        (_, true) => (*choices.pick(&EDN_VALUES)).to_owned(),
        ("cas", _) if is_json => format!("[{},{}]", choices.next_below(3), choices.next_below(3)),
        ("cas", _) => format!("[{} {}]", choices.next_below(3), choices.next_below(3)),
        ("append", _) => format!("\"{}\"", choices.next_below(3)),
        (_, _) if choices.once_in(6) => if is_json { "null" } else { "nil" }.to_owned(),
        (_, _) => choices.next_below(4).to_string(),
    }
}

fn check_input(text: &str) {
    for keys in [Keys::Detect, Keys::Tuples] {
        let options = ReadOptions { keys, ..ReadOptions::default() };
        match history::read_with(text.as_bytes(), &options) {
            Ok(read) => check_history(&read.history),
            Err(issue) => sentence::check(&issue),
        }
    }
}

fn check_history(history: &History) {
    for (nil, failed_cas) in
        [(Nil::Absent, FailedCas::Observed), (Nil::Unknown, FailedCas::NoEffect)]
    {
        let options = Options {
            model: Model::of(history),
            steps: MAX_STEPS,
            nil,
            failed_cas,
            ..Options::default()
        };
        match checker::check(history, &options) {
            Err(issue) => sentence::check(&issue),
            Ok(finding) => {
                let violation = finding.violation.as_ref();
                assert_eq!(finding.holds == CheckOutcome::No, violation.is_some());
                assert!(
                    violation.is_none_or(|evidence| evidence.operations.contains(&evidence.last))
                );
                checker::verdict(history, &finding);
            }
        }
    }
}

#[test]
fn histories_are_refused_or_checked() {
    fuzz(generate, check_input);
}

#[test]
fn history_regressions_pass() {
    replay_regressions("histories", check_input);
}
