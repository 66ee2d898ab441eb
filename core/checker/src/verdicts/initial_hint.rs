//! Suggests the initial value with which a failed history passes.

use std::fmt::Write as _;

use netsplit_base::summary::Holds;

use super::guarantees::{self, Guarantee};
use super::linearizability::{Finding, Options};
use crate::history::{Call, Completion, History, Operation, WriteOrder};

/// Extends a failed verdict if the value that its last operation saw explains the whole history as the initial value.
pub(super) fn add(
    finding: &mut Finding,
    history: &History,
    options: &Options,
    guarantee: Guarantee,
    order: WriteOrder,
) {
    let Some(violation) = &finding.violation else {
        return;
    };
    let last = &history.operations[violation.last];
    let ((Call::Read, Completion::Returned(seen))
    | (Call::CompareAndSet { expected: seen, .. }, Completion::Done)) = (&last.call, &last.outcome)
    else {
        return;
    };
    // After a completed write, no initial value is visible, so the second check would be wasted.
    let overwrites = |operation: &Operation| {
        operation.key == last.key
            && operation.outcome == Completion::Done
            && operation.known() < Some(last.invoked)
    };
    if *seen == options.initial
        || guarantee == Guarantee::Linearizable && history.operations.iter().any(overwrites)
    {
        return;
    }
    let initial = seen.clone();
    let options = Options {
        initial,
        ..options.clone()
    };
    if guarantees::check_in_order(history, &options, guarantee, order)
        .is_ok_and(|recheck| recheck.holds == Holds::Yes)
    {
        let _ = write!(
            finding.says,
            " The history passes if every key starts with that value (--initial {seen})."
        );
    }
}
