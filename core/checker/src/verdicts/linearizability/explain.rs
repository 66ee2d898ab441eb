//! Explains in one sentence why operations cannot be ordered.
//!
//! The message describes the result of the last operation to complete, which exposes the violation. It also names the operation that
//! contradicts that result, usually one that completed before the last operation began.

use netsplit_base::params::shorten;

use super::model::expected;
use super::options::{FailedCas, Model, Options};
use crate::history::{Call, Clock, Completion, History, Moment, Operation, Value, decimals};

/// The source of a simulated operation that belongs to no client request.
pub(super) const NO_REQUEST: u32 = u32::MAX;

/// Explains why the operations `shown` cannot be ordered. `last` exposes the violation, and `all` has every operation on the key.
pub(super) fn sentence(
    history: &History,
    options: &Options,
    all: &[&Operation],
    shown: &[&Operation],
    last: &Operation,
) -> String {
    let case = Explanation {
        history,
        options,
        all,
        shown,
        last,
        completed: last.known().unwrap_or_default(),
    };
    let on = match &history.keys[last.key as usize] {
        Value::Nil => String::new(),
        key => format!("on key {key}, "),
    };
    let more = match shown.len() {
        0..=3 => String::new(),
        count => format!("; the proof involves {count} operations"),
    };
    let saw = case.describe_result();
    let against = case.describe_conflict();
    let start = case.describe_start().unwrap_or_default();
    format!("{on}{saw}{against}{more}.{start}")
}

/// Source of an operation: the line of a file, or the number of a request.
pub(super) fn place(history: &History, operation: &Operation) -> String {
    let noun = match history.clock {
        Clock::Lines | Clock::Index => "line",
        Clock::Nanoseconds => "operation",
    };
    format!("{noun} {}", operation.source)
}

struct Explanation<'a> {
    history: &'a History,
    options: &'a Options,
    all: &'a [&'a Operation],
    shown: &'a [&'a Operation],
    last: &'a Operation,
    /// Moment at which the last operation completed.
    completed: Moment,
}

impl Explanation<'_> {
    /// Describes the last operation and its outcome.
    fn describe_result(&self) -> String {
        let (client, at) = (self.client(self.last), self.at(self.completed));
        match (&self.last.call, &self.last.outcome) {
            (Call::Read, Completion::Returned(value)) => {
                format!("the read by {client} {at} returned {}", labelled(value))
            }
            (Call::CompareAndSet { expected, .. }, Completion::Mismatch)
                if self.options.failed_cas == FailedCas::Observed =>
            {
                let call = action(&self.last.call);
                format!(
                    "the {call} by {client} {at} failed as if the key did not hold {}",
                    labelled(expected)
                )
            }
            (call @ Call::CompareAndSet { .. }, _) => {
                format!("the {} by {client} {at} succeeded", action(call))
            }
            (call, _) => format!("the {} by {client} completed {at}", action(call)),
        }
    }

    /// The start of a read whose end would more than double its apparent staleness. Only the start proves the violation.
    fn describe_start(&self) -> Option<String> {
        if self.never_written(self.required_value()?).is_some() {
            return None;
        }
        let (superseded, began) = (self.blocker()?.known()?, self.last.invoked);
        let is_slow = self.completed.at.abs_diff(began.at) > began.at.abs_diff(superseded.at);
        (self.last.call == Call::Read && self.history.clock == Clock::Nanoseconds && is_slow)
            .then(|| format!(" The stale read began {}.", self.at(began)))
    }

    /// Names the operation that contradicts the last operation's result.
    fn describe_conflict(&self) -> String {
        if self.options.model == Model::Mutex {
            return self.describe_holder();
        }
        let required_value = self.required_value();
        required_value
            .and_then(|value| self.never_written(value))
            .or_else(|| self.lost_append())
            .or_else(|| {
                self.blocker()
                    .map(|blocker| self.describe_blocker(blocker, required_value))
            })
            .unwrap_or_else(|| self.describe_joint_conflict())
    }

    /// Names the client that held the lock, or that had already released it.
    fn describe_holder(&self) -> String {
        let is_same = |other: &&&Operation| other.call == self.last.call && **other != self.last;
        let others = self.shown.iter().filter(is_same);
        let (is_acquire, other) = (
            self.last.call == Call::Acquire,
            others.max_by_key(|other| other.known()),
        );
        let Some(other) = other else {
            let state = if is_acquire { "free" } else { "held" };
            return format!(", but the lock cannot have been {state}");
        };
        let client = self.client(other);
        let at = self.at(other.known().unwrap_or_default());
        if is_acquire {
            let until = self.held_until(other);
            format!(", but {client} had acquired the lock {at}{until}")
        } else {
            format!(", but {client} had released the lock {at}")
        }
    }

    /// Describes when the lock's holder released it, if ever.
    fn held_until(&self, acquire: &Operation) -> String {
        let is_next = |other: &&&Operation| {
            let is_own = other.process == acquire.process && other.call == Call::Release;
            is_own && other.invoked > acquire.invoked
        };
        match self.all.iter().find(is_next) {
            None => " and did not release it".to_owned(),
            Some(release) if release.invoked > self.completed => {
                format!(
                    "; its release was invoked only {}",
                    self.at(release.invoked)
                )
            }
            Some(_) => String::new(),
        }
    }

    /// The value that the last operation must have observed.
    fn required_value(&self) -> Option<&Value> {
        match (&self.last.call, &self.last.outcome) {
            (Call::Read, Completion::Returned(value)) => Some(value),
            (_, Completion::Mismatch) => None,
            (Call::CompareAndSet { expected, .. }, _) => Some(expected),
            _ => None,
        }
    }

    /// Reports a value that is not initial and had not been written yet. Skipped if the history has appends.
    fn never_written(&self, value: &Value) -> Option<String> {
        let appends = |operation: &&&Operation| matches!(operation.call, Call::Append(_));
        if *value == self.options.initial || self.all.iter().any(|operation| appends(&operation)) {
            return None;
        }
        let mut writers = self
            .all
            .iter()
            .filter(|operation| writes(operation) == Some(value));
        let first = writers.next();
        if first.is_some_and(|first| first.invoked <= self.completed) {
            return None;
        }
        let failed = failed_write(self.history, self.last);
        let (writer, event, moment) = match (failed, first) {
            (Some(index), _) => {
                let failed = &self.history.operations[index];
                let at = failed.known().unwrap_or(failed.invoked);
                (failed, "was recorded as failed", at)
            }
            (None, Some(first)) => (*first, "was invoked only", first.invoked),
            (None, None) => return Some(format!(", but no operation wrote {}", labelled(value))),
        };
        let (call, client) = (action(&writer.call), self.client(writer));
        let at = self.at(moment);
        Some(format!(", but the {call} by {client} {event} {at}"))
    }

    /// Names an append that completed before the last operation began, but is missing from its result.
    fn lost_append(&self) -> Option<String> {
        let (Call::Read, Some(returned)) = (&self.last.call, self.required_value()) else {
            return None;
        };
        let is_lost = |operation: &&&Operation| match (&operation.call, returned) {
            (Call::Append(Value::Text(piece)), Value::Text(text)) => !text.contains(piece),
            (Call::Append(_), Value::Nil) => true,
            _ => false,
        };
        let lost = self.before().filter(is_lost).last()?;
        Some(format!(
            ", but the {} by {} had completed {}",
            action(&lost.call),
            self.client(lost),
            self.at(lost.known().unwrap_or_default())
        ))
    }

    /// The operations of the evidence that had completed when the last one was invoked.
    fn before(&self) -> impl Iterator<Item = &&Operation> {
        self.shown
            .iter()
            .filter(|operation| operation.known().is_some_and(|at| at < self.last.invoked))
    }

    /// The operation that contradicts the last one; of several, the one that completed latest.
    fn blocker(&self) -> Option<&Operation> {
        let contradicts = |operation: &&&Operation| match self.required_value() {
            Some(value) => resulting_value(operation).is_some_and(|state| state != value),
            None => resulting_value(operation) == expected(self.last),
        };
        self.before()
            .filter(contradicts)
            .max_by_key(|operation| operation.known())
            .copied()
    }

    fn describe_blocker(&self, blocker: &Operation, required_value: Option<&Value>) -> String {
        let as_if = match required_value {
            Some(value) if *value == self.options.initial && !self.is_written(value) => {
                ", as if the key had never been written"
            }
            _ => "",
        };
        let (client, at) = (
            self.client(blocker),
            self.at(blocker.known().unwrap_or_default()),
        );
        match (&blocker.call, &blocker.outcome) {
            (Call::Read, Completion::Returned(value)) => {
                format!(
                    "{as_if}, but a read by {client} had already returned {} {at}",
                    labelled(value)
                )
            }
            (call, _) => format!(
                "{as_if}, but the {} by {client} had completed {at}",
                action(call)
            ),
        }
    }

    fn is_written(&self, value: &Value) -> bool {
        self.all
            .iter()
            .any(|operation| writes(operation) == Some(value))
    }

    /// Names the operations that contradict the last one only together.
    fn describe_joint_conflict(&self) -> String {
        let others: Vec<String> = self
            .shown
            .iter()
            .filter(|operation| **operation != self.last)
            .take(5)
            .map(|operation| self.describe(operation))
            .collect();
        match (others.is_empty(), expected(self.last)) {
            (true, Some(value)) if *value == self.options.initial => {
                format!(", but the key had held {} since the start", labelled(value))
            }
            (true, _) => ", which no ordering of the other operations explains".to_owned(),
            (false, _) => format!(", which conflicts with {}", others.join(", ")),
        }
    }

    fn describe(&self, operation: &Operation) -> String {
        let at = self.at(operation.known().unwrap_or_default());
        let client = self.client(operation);
        match (&operation.call, &operation.outcome) {
            (Call::Read, Completion::Returned(value)) => {
                format!("the read of {} by {client} {at}", labelled(value))
            }
            (call, Completion::Mismatch) => format!("the failed {} by {client} {at}", action(call)),
            (call, _) => format!("the {} by {client} {at}", action(call)),
        }
    }

    fn client(&self, operation: &Operation) -> String {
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
    fn at(&self, moment: Moment) -> String {
        match self.history.clock {
            Clock::Lines => return format!("on line {}", moment.at),
            Clock::Index => return format!("at index {}", moment.at),
            Clock::Nanoseconds => {}
        }
        let ends = self.shown.iter().filter_map(|operation| operation.known());
        let starts = self.shown.iter().map(|operation| operation.invoked);
        let others = starts.chain(ends).map(|other| other.at);
        let before = others.clone().filter(|other| *other < moment.at).max();
        let after = others.filter(|other| *other > moment.at).min();
        let near = [before, Some(moment.at), after].into_iter().flatten();
        let decimals = decimals(near.map(Moment::nanos));
        format!("at {}", moment.seconds(decimals))
    }
}

/// A value, labelled so that it cannot be mistaken for a request number.
fn labelled(value: &Value) -> String {
    match value {
        Value::Nil => value.to_string(),
        _ => format!("value {value}"),
    }
}

/// A call with its values labelled.
fn action(call: &Call) -> String {
    match call {
        Call::Write(value) => format!("write of {}", labelled(value)),
        Call::Append(value) => format!("append of {}", labelled(value)),
        Call::CompareAndSet { expected, new } => {
            format!(
                "compare-and-set from {} to {}",
                labelled(expected),
                labelled(new)
            )
        }
        Call::Read | Call::Acquire | Call::Release => call.to_string(),
    }
}

/// The index of the write that explains the value which `reader` returned or expected.
///
/// Among several writes of that value, prefers one in `proof`, then the last one invoked before `reader` completed, then a
/// failed one, then the first.
pub(super) fn origin(history: &History, proof: &[usize], reader: &Operation) -> Option<usize> {
    let value = observed(reader)?;
    let operations = &history.operations;
    let is_writer = |index: &usize| {
        let operation = &operations[*index];
        operation.key == reader.key && writes(operation) == Some(value)
    };
    let is_in_time = |index: &usize| Some(operations[*index].invoked) <= reader.known();
    let explains = |index: &usize| is_writer(index) && is_in_time(index);
    let in_proof = proof.iter().copied().find(explains);
    in_proof
        .or_else(|| (0..operations.len()).rfind(explains))
        .or_else(|| failed_write(history, reader))
        .or_else(|| (0..operations.len()).find(is_writer))
}

/// The index of the last failed write that would explain the value which `reader` observed, had it taken effect.
pub(crate) fn failed_write(history: &History, reader: &Operation) -> Option<usize> {
    let value = observed(reader).filter(|_| reader.outcome != Completion::Mismatch)?;
    history.operations.iter().rposition(|operation| {
        matches!(operation.outcome, Completion::Failed | Completion::Mismatch)
            && matches!(&operation.call, Call::Write(new) | Call::CompareAndSet { new, .. } if new == value)
            && operation.key == reader.key
            && Some(operation.invoked) <= reader.known()
    })
}

/// The value that an operation returned or expected.
fn observed(reader: &Operation) -> Option<&Value> {
    match &reader.outcome {
        Completion::Returned(value) => Some(value),
        Completion::Failed => None,
        _ => expected(reader),
    }
}

/// The value that an operation writes, or may write.
fn writes(operation: &Operation) -> Option<&Value> {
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
        _ => writes(operation),
    }
}
