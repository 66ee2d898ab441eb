//! Interprets completion events, and matches them to their invocations.
//!
//! A failed compare-and-set implies a value mismatch if it gives no reason, or a reason such as "mismatch" or "precondition failed". Other errors,
//! such as `:connection-refused` or `[:temporarily-unavailable "..."]`, imply only that the operation had no effect. The reason has its own field,
//! except in old logs, where it replaces the value (`:fail :cas :timed-out`).

use netsplit_base::params::Issue;

use super::error::error_at_line;
use super::event::{EventKind, Function, HistoryEvent};
use super::form::Form;
use super::operation::{Completion, Value};

/// The outcome that an event gives to its operation.
pub(super) fn operation_outcome(event: &HistoryEvent) -> Completion {
    match (event.kind, event.function) {
        (EventKind::Invoke | EventKind::Info, _) => Completion::Unknown,
        (EventKind::Ok, Function::Read) => {
            Completion::Returned(event.value.clone().map_or(Value::Nil, Value::from))
        }
        (EventKind::Ok, _) => Completion::Done,
        (EventKind::Fail, Function::CompareAndSet)
            if failure_reason(event).is_none_or(is_cas_mismatch) =>
        {
            Completion::Mismatch
        }
        (EventKind::Fail, _) => Completion::Failed,
    }
}

/// The error of a failed operation.
fn failure_reason(event: &HistoryEvent) -> Option<&Form> {
    let reason_in_value = event.value.as_ref().filter(|value| value.name().is_some());
    event.error.as_ref().or(reason_in_value)
}

/// Substrings of error names that mean the value differed from the expected value.
const MISMATCH_WORDS: [&str; 12] = [
    "mismatch",
    "precondition",
    "notmatch",
    "nomatch",
    "unmatched",
    "notequal",
    "unequal",
    "didnotsucceed",
    "casfailed",
    "comparefailed",
    "unexpectedvalue",
    "wrongvalue",
];

/// Substrings of error names that indicate a mismatch of something other than the value. Such errors reveal nothing about the value.
const NON_VALUE_MISMATCHES: [&str; 8] =
    ["version", "revision", "epoch", "leader", "cluster", "type", "schema", "checksum"];

/// True if an error says that a compare-and-set found another value than the expected one.
///
/// Only a vector's first word or a map's type is examined; the rest is free text.
pub(super) fn is_cas_mismatch(error: &Form) -> bool {
    let name = match error {
        Form::List(items) => return items.first().is_some_and(is_cas_mismatch),
        Form::Tagged(_, form) => return is_cas_mismatch(form),
        Form::Map(pairs) => {
            let is_type = |name: &Form| matches!(name.name(), Some("type" | "name" | "kind"));
            let type_entry = pairs.iter().find(|(name, _)| is_type(name));
            return type_entry.is_some_and(|(_, form)| is_cas_mismatch(form));
        }
        other => other.name().unwrap_or_default(),
    };
    let letters = name.chars().filter(|letter| letter.is_alphanumeric());
    let normalized_name: String = letters.flat_map(char::to_lowercase).collect();
    let contains_word = |word: &&str| normalized_name.contains(word);
    MISMATCH_WORDS.iter().any(contains_word) && !NON_VALUE_MISMATCHES.iter().any(contains_word)
}

/// True if a completion can belong to an invocation.
pub(super) fn can_complete(invocation: &HistoryEvent, completion: &HistoryEvent) -> bool {
    invocation.function == completion.function
        && !key_differs(invocation, completion)
        && !(invocation.function.takes_argument() && value_differs(invocation, completion))
}

/// Rejects a completion whose key or value differs from its invocation's.
pub(super) fn check_matches_invocation(
    invocation: &HistoryEvent,
    completion: &HistoryEvent,
) -> Result<(), Issue> {
    let argument_differs =
        || invocation.function.takes_argument() && value_differs(invocation, completion);
    let (name, found, expected) = if key_differs(invocation, completion) {
        ("key", &completion.key, &invocation.key)
    } else if argument_differs() {
        ("value", &completion.value, &invocation.value)
    } else {
        return Ok(());
    };
    let value = |form: &Option<Form>| form.clone().map_or(Value::Nil, Value::from);
    Err(error_at_line(
        completion.line,
        format!(
            "expected {name} {2} in the completion of {1}, as invoked on line {3}, found {0}",
            value(found),
            invocation.function.name_with_article(),
            value(expected),
            invocation.line,
        ),
    ))
}

fn key_differs(invocation: &HistoryEvent, completion: &HistoryEvent) -> bool {
    let invoked_key = invocation.key.as_ref().unwrap_or(&Form::Nil);
    non_nil(completion.key.as_ref()).is_some_and(|key| key != invoked_key)
}

/// True if the values differ. A completion may omit the value, and an unsuccessful one may replace it with a reason.
fn value_differs(invocation: &HistoryEvent, completion: &HistoryEvent) -> bool {
    let invoked_value = invocation.value.as_ref().unwrap_or(&Form::Nil);
    let is_reason = |value: &Form| {
        let may_hold_reason = completion.kind != EventKind::Ok && completion.error.is_none();
        may_hold_reason && value.name().is_some()
    };
    non_nil(completion.value.as_ref())
        .is_some_and(|value| value != invoked_value && !is_reason(value))
}

/// Treats a nil field as absent, as many libraries do.
fn non_nil(field: Option<&Form>) -> Option<&Form> {
    field.filter(|form| **form != Form::Nil)
}
