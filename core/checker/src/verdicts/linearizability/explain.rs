//! Explains in one sentence why operations cannot be ordered.
//!
//! The message describes the result of the last operation to complete, which exposes the violation. It also names the operation that
//! contradicts that result, usually one that completed before the last operation began.

use netsplit_base::params::shorten;

use super::model::expected;
use super::options::{FailedCas, Model, Options};
use crate::history::{Call, Clock, Completion, History, Operation, Timestamp, Value, decimals};

/// The `source` value of a simulated operation that belongs to no client request.
pub(super) const NO_REQUEST: u32 = u32::MAX;

/// Explains why the operations `shown` cannot be ordered. `last` exposes the violation, and `all` has every operation on the key.
pub(super) fn violation_message(
    history: &History,
    options: &Options,
    all: &[&Operation],
    shown: &[&Operation],
    last: &Operation,
) -> String {
    let explanation = Explanation {
        history,
        options,
        key_operations: all,
        evidence: shown,
        violating_operation: last,
        violation_time: last.known().unwrap_or_default(),
    };
    let key_prefix = match &history.keys[last.key as usize] {
        Value::Nil => String::new(),
        key => format!("on key {key}, "),
    };
    let size_note = match shown.len() {
        0..=3 => String::new(),
        count => format!("; the proof involves {count} operations"),
    };
    let result = explanation.describe_result();
    let conflict = explanation.describe_conflict();
    let start_note = explanation.describe_start().unwrap_or_default();
    format!("{key_prefix}{result}{conflict}{size_note}.{start_note}")
}

/// Formats an operation's location: its line in a file, or its request number.
pub(super) fn format_location(history: &History, operation: &Operation) -> String {
    let noun = match history.clock {
        Clock::Lines | Clock::Index => "line",
        Clock::Nanoseconds => "operation",
    };
    format!("{noun} {}", operation.source)
}

struct Explanation<'a> {
    history: &'a History,
    options: &'a Options,
    key_operations: &'a [&'a Operation],
    evidence: &'a [&'a Operation],
    violating_operation: &'a Operation,
    /// The time at which the violating operation completed.
    violation_time: Timestamp,
}

impl Explanation<'_> {
    /// Describes the last operation and its outcome.
    fn describe_result(&self) -> String {
        let client = self.client_label(self.violating_operation);
        let at = self.time_phrase(self.violation_time);
        match (&self.violating_operation.call, &self.violating_operation.outcome) {
            (Call::Read, Completion::Returned(value)) => {
                format!("the read by {client} {at} returned {}", format_value(value))
            }
            (Call::CompareAndSet { expected, .. }, Completion::Mismatch)
                if self.options.failed_cas == FailedCas::Observed =>
            {
                let call = format_call(&self.violating_operation.call);
                format!(
                    "the {call} by {client} {at} failed as if the key did not hold {}",
                    format_value(expected)
                )
            }
            (call @ Call::CompareAndSet { .. }, _) => {
                format!("the {} by {client} {at} succeeded", format_call(call))
            }
            (call, _) => format!("the {} by {client} completed {at}", format_call(call)),
        }
    }

    /// States when a slow stale read began. Only the start time proves the violation, so this sentence is added if quoting the completion time alone
    /// would more than double the apparent staleness.
    fn describe_start(&self) -> Option<String> {
        if self.describe_unwritten(self.required_value()?).is_some() {
            return None;
        }
        let superseded_at = self.conflicting_operation()?.known()?;
        let read_start = self.violating_operation.invoked;
        let is_slow = self.violation_time.at.abs_diff(read_start.at)
            > read_start.at.abs_diff(superseded_at.at);
        (self.violating_operation.call == Call::Read
            && self.history.clock == Clock::Nanoseconds
            && is_slow)
            .then(|| format!(" The stale read began {}.", self.time_phrase(read_start)))
    }

    /// Names the operation that contradicts the last operation's result.
    fn describe_conflict(&self) -> String {
        if self.options.model == Model::Mutex {
            return self.describe_lock_holder();
        }
        let required_value = self.required_value();
        required_value
            .and_then(|value| self.describe_unwritten(value))
            .or_else(|| self.describe_lost_append())
            .or_else(|| {
                self.conflicting_operation()
                    .map(|blocker| self.describe_conflict_with(blocker, required_value))
            })
            .unwrap_or_else(|| self.describe_joint_conflict())
    }

    /// Names the client that held the lock, or that had already released it.
    fn describe_lock_holder(&self) -> String {
        let is_same_call = |other: &&&Operation| {
            other.call == self.violating_operation.call && **other != self.violating_operation
        };
        let others = self.evidence.iter().filter(is_same_call);
        let is_acquire = self.violating_operation.call == Call::Acquire;
        let other = others.max_by_key(|other| other.known());
        let Some(other) = other else {
            let state = if is_acquire { "free" } else { "held" };
            return format!(", but the lock cannot have been {state}");
        };
        let client = self.client_label(other);
        let at = self.time_phrase(other.known().unwrap_or_default());
        if is_acquire {
            let release_clause = self.describe_release(other);
            format!(", but {client} had acquired the lock {at}{release_clause}")
        } else {
            format!(", but {client} had released the lock {at}")
        }
    }

    /// Describes when the lock's holder released it, if ever.
    fn describe_release(&self, acquire: &Operation) -> String {
        let is_later_release = |other: &&&Operation| {
            let is_holder_release = other.process == acquire.process && other.call == Call::Release;
            is_holder_release && other.invoked > acquire.invoked
        };
        match self.key_operations.iter().find(is_later_release) {
            None => " and did not release it".to_owned(),
            Some(release) if release.invoked > self.violation_time => {
                format!("; its release was invoked only {}", self.time_phrase(release.invoked))
            }
            Some(_) => String::new(),
        }
    }

    /// The value that the last operation must have observed.
    fn required_value(&self) -> Option<&Value> {
        match (&self.violating_operation.call, &self.violating_operation.outcome) {
            (Call::Read, Completion::Returned(value)) => Some(value),
            (_, Completion::Mismatch) => None,
            (Call::CompareAndSet { expected, .. }, _) => Some(expected),
            _ => None,
        }
    }

    /// Explains an observed value that is not the initial value and had not been written yet. Returns `None` if the key has appends.
    fn describe_unwritten(&self, value: &Value) -> Option<String> {
        let is_append = |operation: &&&Operation| matches!(operation.call, Call::Append(_));
        if *value == self.options.initial
            || self.key_operations.iter().any(|operation| is_append(&operation))
        {
            return None;
        }
        let mut writers =
            self.key_operations.iter().filter(|operation| written_value(operation) == Some(value));
        let first_writer = writers.next();
        if first_writer.is_some_and(|first| first.invoked <= self.violation_time) {
            return None;
        }
        let failed_index = failed_write(self.history, self.violating_operation);
        let (writer, event, moment) = match (failed_index, first_writer) {
            (Some(index), _) => {
                let failed_writer = &self.history.operations[index];
                let at = failed_writer.known().unwrap_or(failed_writer.invoked);
                (failed_writer, "was recorded as failed", at)
            }
            (None, Some(first)) => (*first, "was invoked only", first.invoked),
            (None, None) => {
                return Some(format!(", but no operation wrote {}", format_value(value)));
            }
        };
        let call = format_call(&writer.call);
        let client = self.client_label(writer);
        let at = self.time_phrase(moment);
        Some(format!(", but the {call} by {client} {event} {at}"))
    }

    /// Names an append that completed before the last operation began, but is missing from its result.
    fn describe_lost_append(&self) -> Option<String> {
        let (Call::Read, Some(read_value)) =
            (&self.violating_operation.call, self.required_value())
        else {
            return None;
        };
        let is_lost = |operation: &&&Operation| match (&operation.call, read_value) {
            (Call::Append(Value::Text(piece)), Value::Text(text)) => !text.contains(piece),
            (Call::Append(_), Value::Nil) => true,
            _ => false,
        };
        let missing_append = self.earlier_evidence().filter(is_lost).last()?;
        Some(format!(
            ", but the {} by {} had completed {}",
            format_call(&missing_append.call),
            self.client_label(missing_append),
            self.time_phrase(missing_append.known().unwrap_or_default())
        ))
    }

    /// The evidence operations that completed before the violating operation was invoked.
    fn earlier_evidence(&self) -> impl Iterator<Item = &&Operation> {
        self.evidence.iter().filter(|operation| {
            operation.known().is_some_and(|at| at < self.violating_operation.invoked)
        })
    }

    /// The most recently completed operation that contradicts the violating operation.
    fn conflicting_operation(&self) -> Option<&Operation> {
        let contradicts = |operation: &&&Operation| match self.required_value() {
            Some(value) => resulting_value(operation).is_some_and(|state| state != value),
            None => resulting_value(operation) == expected(self.violating_operation),
        };
        self.earlier_evidence()
            .filter(contradicts)
            .max_by_key(|operation| operation.known())
            .copied()
    }

    fn describe_conflict_with(
        &self,
        blocker: &Operation,
        required_value: Option<&Value>,
    ) -> String {
        let unwritten_clause = match required_value {
            Some(value) if *value == self.options.initial && !self.is_written(value) => {
                ", as if the key had never been written"
            }
            _ => "",
        };
        let client = self.client_label(blocker);
        let at = self.time_phrase(blocker.known().unwrap_or_default());
        match (&blocker.call, &blocker.outcome) {
            (Call::Read, Completion::Returned(value)) => {
                format!(
                    "{unwritten_clause}, but a read by {client} had already returned {} {at}",
                    format_value(value)
                )
            }
            (call, _) => format!(
                "{unwritten_clause}, but the {} by {client} had completed {at}",
                format_call(call)
            ),
        }
    }

    fn is_written(&self, value: &Value) -> bool {
        self.key_operations.iter().any(|operation| written_value(operation) == Some(value))
    }

    /// Names the operations that contradict the violating operation in combination, though none does alone.
    fn describe_joint_conflict(&self) -> String {
        let others: Vec<String> = self
            .evidence
            .iter()
            .filter(|operation| **operation != self.violating_operation)
            .take(5)
            .map(|operation| self.describe_operation(operation))
            .collect();
        match (others.is_empty(), expected(self.violating_operation)) {
            (true, Some(value)) if *value == self.options.initial => {
                format!(", but the key had held {} since the start", format_value(value))
            }
            (true, _) => ", which no ordering of the other operations explains".to_owned(),
            (false, _) => format!(", which conflicts with {}", others.join(", ")),
        }
    }

    fn describe_operation(&self, operation: &Operation) -> String {
        let at = self.time_phrase(operation.known().unwrap_or_default());
        let client = self.client_label(operation);
        match (&operation.call, &operation.outcome) {
            (Call::Read, Completion::Returned(value)) => {
                format!("the read of {} by {client} {at}", format_value(value))
            }
            (call, Completion::Mismatch) => {
                format!("the failed {} by {client} {at}", format_call(call))
            }
            (call, _) => format!("the {} by {client} {at}", format_call(call)),
        }
    }

    fn client_label(&self, operation: &Operation) -> String {
        let Some(name) = self.history.processes.get(operation.process as usize) else {
            return match operation.source {
                NO_REQUEST => "a background task".to_owned(),
                request => format!("request #{request}"),
            };
        };
        if name.bytes().all(|byte| byte.is_ascii_digit()) {
            format!("client {name}")
        } else {
            shorten(name)
        }
    }

    /// Formats a timestamp, to the millisecond or with enough decimals to distinguish it from its neighbours in the counterexample.
    fn time_phrase(&self, moment: Timestamp) -> String {
        match self.history.clock {
            Clock::Lines => return format!("on line {}", moment.at),
            Clock::Index => return format!("at index {}", moment.at),
            Clock::Nanoseconds => {}
        }
        let ends = self.evidence.iter().filter_map(|operation| operation.known());
        let starts = self.evidence.iter().map(|operation| operation.invoked);
        let others = starts.chain(ends).map(|other| other.at);
        let before = others.clone().filter(|other| *other < moment.at).max();
        let after = others.filter(|other| *other > moment.at).min();
        let neighbours = [before, Some(moment.at), after].into_iter().flatten();
        let decimals = decimals(neighbours.map(Timestamp::nanos));
        format!("at {}", moment.seconds(decimals))
    }
}

/// Formats a value as "value 3", so that it cannot be mistaken for a request number.
fn format_value(value: &Value) -> String {
    match value {
        Value::Nil => value.to_string(),
        _ => format!("value {value}"),
    }
}

/// Formats a call for a message, such as "write of value 3".
fn format_call(call: &Call) -> String {
    match call {
        Call::Write(value) => format!("write of {}", format_value(value)),
        Call::Append(value) => format!("append of {}", format_value(value)),
        Call::CompareAndSet { expected, new } => {
            format!("compare-and-set from {} to {}", format_value(expected), format_value(new))
        }
        Call::Read | Call::Acquire | Call::Release => call.to_string(),
    }
}

/// The index of the write that explains the value which `reader` returned or expected.
///
/// If several writes have that value, the order of preference is: a write in `proof`, the last write invoked before `reader` completed, a failed
/// write, and the earliest write.
pub(super) fn source_write(
    history: &History,
    proof: &[usize],
    reader: &Operation,
) -> Option<usize> {
    let value = observed_value(reader)?;
    let operations = &history.operations;
    let is_writer = |index: &usize| {
        let operation = &operations[*index];
        operation.key == reader.key && written_value(operation) == Some(value)
    };
    let is_in_time = |index: &usize| Some(operations[*index].invoked) <= reader.known();
    let is_possible_source = |index: &usize| is_writer(index) && is_in_time(index);
    let in_proof = proof.iter().copied().find(is_possible_source);
    in_proof
        .or_else(|| (0..operations.len()).rfind(is_possible_source))
        .or_else(|| failed_write(history, reader))
        .or_else(|| (0..operations.len()).find(is_writer))
}

/// The index of the last failed write that would explain the value which `reader` observed, had it taken effect.
pub(crate) fn failed_write(history: &History, reader: &Operation) -> Option<usize> {
    let value = observed_value(reader).filter(|_| reader.outcome != Completion::Mismatch)?;
    history.operations.iter().rposition(|operation| {
        matches!(operation.outcome, Completion::Failed | Completion::Mismatch)
            && matches!(&operation.call, Call::Write(new) | Call::CompareAndSet { new, .. } if new == value)
            && operation.key == reader.key
            && Some(operation.invoked) <= reader.known()
    })
}

/// The value that an operation returned or expected.
fn observed_value(reader: &Operation) -> Option<&Value> {
    match &reader.outcome {
        Completion::Returned(value) => Some(value),
        Completion::Failed => None,
        _ => expected(reader),
    }
}

/// The value that an operation writes, or may write.
fn written_value(operation: &Operation) -> Option<&Value> {
    match (&operation.call, &operation.outcome) {
        (_, Completion::Failed | Completion::Mismatch)
        | (Call::Read | Call::Append(_) | Call::Acquire | Call::Release, _) => None,
        (Call::Write(value) | Call::CompareAndSet { new: value, .. }, _) => Some(value),
    }
}

/// The value that the key had for certain once an operation had taken effect.
fn resulting_value(operation: &Operation) -> Option<&Value> {
    match &operation.outcome {
        Completion::Returned(value) => Some(value),
        _ => written_value(operation),
    }
}
