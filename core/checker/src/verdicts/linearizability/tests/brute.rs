//! A brute-force oracle that applies the definition of linearizability to every order.

use super::*;

/// The new value and the outcome of a call.
pub(super) fn apply(state: &Value, call: &Call) -> (Value, Completion) {
    match call {
        Call::Read => (state.clone(), Completion::Returned(state.clone())),
        Call::Write(value) => (value.clone(), Completion::Done),
        Call::CompareAndSet { expected, new } if state == expected => {
            (new.clone(), Completion::Done)
        }
        Call::CompareAndSet { .. } => (state.clone(), Completion::Mismatch),
        Call::Acquire if *state == Value::Nil => (Value::Int(1), Completion::Done),
        Call::Release if *state != Value::Nil => (Value::Nil, Completion::Done),
        Call::Acquire | Call::Release => (state.clone(), Completion::Failed),
        Call::Append(piece) => {
            (Value::Text(value_text(state) + &value_text(piece)), Completion::Done)
        }
    }
}

fn value_text(value: &Value) -> String {
    match value {
        Value::Nil => String::new(),
        Value::Int(number) => number.to_string(),
        Value::Text(text) | Value::Form(text) => text.clone(),
    }
}

/// True if some order explains all operations.
pub(super) fn is_linearizable(operations: &[Operation], options: &Options) -> bool {
    let indices: Vec<usize> = (0..operations.len()).collect();
    has_valid_order(operations, options, &indices, &options.initial)
}

fn has_valid_order(
    operations: &[Operation],
    options: &Options,
    remaining_indices: &[usize],
    state: &Value,
) -> bool {
    remaining_indices.iter().all(|index| operations[*index].known().is_none())
        || remaining_indices.iter().any(|index| {
            let rest: Vec<usize> =
                remaining_indices.iter().copied().filter(|other| other != index).collect();
            !rest.iter().any(|other| precedes(operations, *other, *index))
                && state_after(options, state, &operations[*index])
                    .is_some_and(|next| has_valid_order(operations, options, &rest, &next))
        })
}

fn precedes(operations: &[Operation], first: usize, second: usize) -> bool {
    let (a, b) = (&operations[first], &operations[second]);
    a.known().is_some_and(|completed| {
        completed < b.invoked || completed == b.invoked && a.process == b.process && first < second
    })
}

/// The value after an operation; `None` if its recorded outcome is impossible in `state`.
fn state_after(options: &Options, state: &Value, operation: &Operation) -> Option<Value> {
    let (next, computed_outcome) = apply(state, &operation.call);
    let values_equal = match options.model {
        Model::KeyValue => |a: &Value, b: &Value| value_text(a) == value_text(b),
        _ => |a: &Value, b: &Value| a == b,
    };
    let outcome_matches = match (&operation.outcome, &computed_outcome) {
        (Completion::Unknown, _) => return Some(next),
        (Completion::Failed, _) => return Some(state.clone()),
        (Completion::Returned(Value::Nil), _) if options.nil == Nil::Unknown => true,
        (Completion::Returned(recorded), Completion::Returned(computed)) => {
            values_equal(recorded, computed)
        }
        (Completion::Mismatch, _) if options.failed_cas == FailedCas::NoEffect => {
            return Some(state.clone());
        }
        (recorded, computed) => recorded == computed,
    };
    outcome_matches.then_some(next)
}
