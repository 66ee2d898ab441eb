//! Suggests an initial value that would make a failed history pass.

use std::fmt::Write as _;

use netsplit_base::summary::CheckOutcome;

use super::guarantees::{self, Guarantee};
use super::linearizability::{Finding, Options};
use crate::history::{Call, Completion, History, Operation, WriteOrder};

/// Appends a hint to a failed finding if the history would pass with a different initial value. The only value tried is the one that the violating
/// operation observed.
pub(super) fn append_hint(
    finding: &mut Finding,
    history: &History,
    options: &Options,
    guarantee: Guarantee,
    order: WriteOrder,
) {
    let Some(violation) = &finding.violation else {
        return;
    };
    let violating_operation = &history.operations[violation.last];
    let ((Call::Read, Completion::Returned(observed_value))
    | (Call::CompareAndSet { expected: observed_value, .. }, Completion::Done)) =
        (&violating_operation.call, &violating_operation.outcome)
    else {
        return;
    };
    // A completed write hides the initial value, so rechecking linearizability would be pointless.
    let hides_initial_value = |operation: &Operation| {
        operation.key == violating_operation.key
            && operation.outcome == Completion::Done
            && operation.known() < Some(violating_operation.invoked)
    };
    if *observed_value == options.initial
        || guarantee == Guarantee::Linearizable
            && history.operations.iter().any(hides_initial_value)
    {
        return;
    }
    let initial = observed_value.clone();
    let options = Options { initial, ..options.clone() };
    if guarantees::check_with_write_order(history, &options, guarantee, order)
        .is_ok_and(|recheck| recheck.holds == CheckOutcome::Yes)
    {
        let _ = write!(
            finding.says,
            " The history passes if every key starts with that value (--initial {observed_value})."
        );
    }
}
