//! The fast path for operations that do not overlap: they have only one order, so a linear scan suffices.
//!
//! This path is common, because most keys of a store are accessed by one request at a time.

use super::model::{FREE, HELD};
use super::options::{FailedCas, Model, Nil, Options};
use crate::history::{Call, Completion, Operation, Value};

/// True if a key's operations do not overlap, and each observes the value left by its predecessor.
///
/// A false result proves nothing; the search must then decide.
pub(super) fn is_valid_sequence(operations: &[&Operation], options: &Options) -> bool {
    let mut value = &options.initial;
    let mut last_completion = None;
    options.model != Model::KeyValue
        && operations.iter().all(|operation| {
            let is_sequential = last_completion < Some(operation.invoked);
            last_completion = operation.known();
            let next_value = value_after(value, operation, options);
            value = next_value.unwrap_or(value);
            is_sequential && last_completion.is_some() && next_value.is_some()
        })
}

/// The value after an operation; `None` if its result contradicts `value` or is indeterminate.
fn value_after<'h>(
    value: &'h Value,
    operation: &'h Operation,
    options: &Options,
) -> Option<&'h Value> {
    let value_if = |condition: bool, result| condition.then_some(result);
    match (&operation.call, &operation.outcome) {
        (Call::Read, Completion::Returned(Value::Nil)) if options.nil == Nil::Unknown => {
            Some(value)
        }
        (Call::Read, Completion::Returned(returned)) => value_if(returned == value, value),
        (Call::Write(new), Completion::Done) => Some(new),
        (Call::CompareAndSet { expected, new }, Completion::Done) => {
            value_if(expected == value, new)
        }
        (Call::Acquire, Completion::Done) => value_if(*value == FREE, &HELD),
        (Call::Release, Completion::Done) => value_if(*value == HELD, &FREE),
        (Call::CompareAndSet { expected, .. }, Completion::Mismatch) => {
            let proves_mismatch = options.failed_cas == FailedCas::Observed;
            value_if(!proves_mismatch || expected != value, value)
        }
        (_, Completion::Failed) => Some(value),
        _ => None,
    }
}
