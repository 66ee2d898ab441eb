//! The fast path for operations that do not overlap: they have only one order, so a linear scan suffices.
//!
//! Most keys of a store are accessed by one request at a time.

use super::model::{FREE, HELD};
use super::options::{FailedCas, Model, Nil, Options};
use crate::history::{Call, Completion, Operation, Value};

/// True if a key's operations do not overlap, and each observes the value left by its predecessor.
///
/// A false result proves nothing; the search must then decide.
pub(super) fn fits(operations: &[&Operation], options: &Options) -> bool {
    let mut value = &options.initial;
    let mut free = None;
    options.model != Model::KeyValue
        && operations.iter().all(|operation| {
            let follows = free < Some(operation.invoked);
            free = operation.known();
            let left = value_after(value, operation, options);
            value = left.unwrap_or(value);
            follows && free.is_some() && left.is_some()
        })
}

/// The value after an operation; `None` if its result contradicts `value` or is indeterminate.
fn value_after<'h>(
    value: &'h Value,
    operation: &'h Operation,
    options: &Options,
) -> Option<&'h Value> {
    let if_so = |holds: bool, left| holds.then_some(left);
    match (&operation.call, &operation.outcome) {
        (Call::Read, Completion::Returned(Value::Nil)) if options.nil == Nil::Unknown => {
            Some(value)
        }
        (Call::Read, Completion::Returned(returned)) => if_so(returned == value, value),
        (Call::Write(new), Completion::Done) => Some(new),
        (Call::CompareAndSet { expected, new }, Completion::Done) => if_so(expected == value, new),
        (Call::Acquire, Completion::Done) => if_so(*value == FREE, &HELD),
        (Call::Release, Completion::Done) => if_so(*value == HELD, &FREE),
        (Call::CompareAndSet { expected, .. }, Completion::Mismatch) => {
            let observed = options.failed_cas == FailedCas::Observed;
            if_so(!observed || expected != value, value)
        }
        (_, Completion::Failed) => Some(value),
        _ => None,
    }
}
