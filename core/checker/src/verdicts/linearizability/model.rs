//! Sequential specifications, with each state encoded as one integer.
//!
//! Only values that some operation observes matter. All others share the state [`State::UNOBSERVED`], since no read returns them and no
//! compare-and-set expects them. For key-value stores, the states are the prefixes of the strings that reads returned: appending to any
//! other string cannot produce an observed one. Merging indistinguishable states preserves the verdict and keeps the search small.
//!
//! Sources: Lowe 2017, "Testing for linearizability", section 2 (sequential specifications); the models of Porcupine.

use std::borrow::Cow;

use netsplit_base::sort;

use super::Model;
use super::options::{FailedCas, Nil, Options};
use super::problem::NO_INDEX;
use super::value_counts::ValueUse;
use crate::history::{Call, Completion, Operation, Value};

/// The two states of a lock.
pub(super) static FREE: Value = Value::Nil;
pub(super) static HELD: Value = Value::Int(1);

/// The value of a key, with all unobserved values merged.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) struct State(u64);

impl State {
    /// A value that no operation of known outcome observes.
    pub(super) const UNOBSERVED: Self = Self(u64::MAX);

    /// Encodes the state for a memo key.
    pub(super) fn memo_word(self) -> u64 {
        self.0
    }
}

/// Effect of an operation on a state, and the states in which it may take effect.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Effect {
    /// Requires this state, and leaves it unchanged.
    Read(State),
    /// Requires any other state, and leaves it unchanged.
    Mismatch(State),
    /// Sets this state.
    Write(State),
    /// Requires the first state, and sets the second.
    Swap(State, State),
    /// Appends the string with this index.
    Append(u32),
}

impl Effect {
    /// True if the effect is read-only.
    pub(super) fn is_read_only(self) -> bool {
        match self {
            Self::Read(_) | Self::Mismatch(_) => true,
            Self::Swap(from, to) => from == to,
            Self::Write(_) | Self::Append(_) => false,
        }
    }
}

/// The state space of one key: its observed values, sorted.
pub(super) struct StateSpace<'h> {
    options: &'h Options,
    observed: ObservedValues<'h>,
    /// The appended strings, by index.
    appended_strings: Vec<Cow<'h, str>>,
}

enum ObservedValues<'h> {
    /// A state is the index of its value.
    Values(Vec<&'h Value>),
    /// A state is a string prefix. The high bits hold the index of the first string with that prefix, and the low bits hold the prefix length.
    Texts(Vec<Cow<'h, str>>),
}

/// The number of state bits that hold the prefix length. A 100 MB history needs 27.
const LENGTH_BITS: u32 = 32;

impl<'h> StateSpace<'h> {
    /// Builds the state space of a key from its completed and indeterminate operations.
    pub(super) fn new(
        options: &'h Options,
        completed_operations: impl Iterator<Item = &'h Operation>,
        indeterminate_operations: impl Iterator<Item = &'h Operation>,
    ) -> Self {
        let mut values = Vec::new();
        let mut pieces = Vec::new();
        for operation in completed_operations {
            values.extend(observed_value(operation));
            pieces.extend(appended_text(operation));
        }
        for operation in indeterminate_operations {
            values.extend(expected(operation));
            pieces.extend(appended_text(operation));
        }
        sort::ascending(&mut pieces);
        pieces.dedup();
        let observed_values = if options.model == Model::KeyValue {
            let mut texts: Vec<_> = values.into_iter().map(value_text).collect();
            sort::ascending(&mut texts);
            texts.dedup();
            ObservedValues::Texts(texts)
        } else {
            sort::ascending(&mut values);
            values.dedup();
            ObservedValues::Values(values)
        };
        Self { options, observed: observed_values, appended_strings: pieces }
    }

    /// The state before any operation.
    pub(super) fn initial_state(&self) -> State {
        self.state_of(&self.options.initial)
    }

    /// The effect of an operation; `None` if it is irrelevant. `outcome_known` is false if the operation is treated as indeterminate.
    pub(super) fn effect(&self, operation: &Operation, outcome_known: bool) -> Option<Effect> {
        match (&operation.call, &operation.outcome) {
            (Call::CompareAndSet { expected, .. }, Completion::Mismatch) => {
                let proves_mismatch =
                    outcome_known && self.options.failed_cas == FailedCas::Observed;
                proves_mismatch.then(|| Effect::Mismatch(self.state_of(expected)))
            }
            (Call::Read, Completion::Returned(value)) if outcome_known => self.read_effect(value),
            (_, Completion::Failed | Completion::Mismatch) | (Call::Read, _) => None,
            (Call::Write(value), _) => Some(Effect::Write(self.state_of(value))),
            (Call::CompareAndSet { expected, new }, _) => {
                Some(Effect::Swap(self.state_of(expected), self.state_of(new)))
            }
            (Call::Acquire, _) => Some(Effect::Swap(self.state_of(&FREE), self.state_of(&HELD))),
            (Call::Release, _) => Some(Effect::Swap(self.state_of(&HELD), self.state_of(&FREE))),
            (Call::Append(value), _) => {
                let append_index = self.appended_strings.binary_search(&value_text(value)).ok()?;
                Some(Effect::Append(append_index as u32))
            }
        }
    }

    fn read_effect(&self, value: &Value) -> Option<Effect> {
        let matches_any_state = *value == Value::Nil && self.options.nil == Nil::Unknown;
        (!matches_any_state).then(|| Effect::Read(self.state_of(value)))
    }

    /// The state after `effect`; `None` if `state` does not allow it.
    pub(super) fn state_after(&self, state: State, effect: Effect) -> Option<State> {
        match effect {
            Effect::Read(required_state) => (state == required_state).then_some(state),
            Effect::Mismatch(excluded_state) => (state != excluded_state).then_some(state),
            Effect::Write(new) => Some(new),
            Effect::Swap(from, to) => (state == from).then_some(to),
            Effect::Append(piece) => {
                Some(self.state_after_append(state, &self.appended_strings[piece as usize]))
            }
        }
    }

    /// The number of observed values. Each has a slot: an index into the counters of `value_counts`.
    pub(super) fn slot_count(&self) -> usize {
        match &self.observed {
            ObservedValues::Values(values) => values.len(),
            ObservedValues::Texts(texts) => texts.len(),
        }
    }

    /// True for the key-value model, whose values grow by appends.
    pub(super) fn has_appends(&self) -> bool {
        matches!(self.observed, ObservedValues::Texts(_))
    }

    /// The counter index (slot) of the observed value that `state` equals, if any.
    pub(super) fn slot_of(&self, state: State) -> Option<u32> {
        match &self.observed {
            _ if state == State::UNOBSERVED => None,
            ObservedValues::Values(_) => Some(state.0 as u32),
            ObservedValues::Texts(texts) => {
                let (text_index, length) = decode_prefix(state);
                (texts[text_index].len() == length).then_some(text_index as u32)
            }
        }
    }

    /// The slot that counts the operations able to produce the value in `slot`. With appends, all values share slot 0.
    pub(super) fn producer_slot(&self, slot: u32) -> u32 {
        if self.has_appends() { 0 } else { slot }
    }

    /// The values that an effect produces and requires. An indeterminate operation requires none, since it need not take effect.
    pub(super) fn value_use(&self, effect: Effect, outcome_known: bool) -> ValueUse {
        let slot = |state| self.slot_of(state).unwrap_or(NO_INDEX);
        let producer_slot = |state| match self.slot_count() {
            0 => NO_INDEX,
            _ if self.has_appends() => 0,
            _ => slot(state),
        };
        let (produces, requires) = match effect {
            Effect::Read(state) => (NO_INDEX, slot(state)),
            Effect::Write(state) => (producer_slot(state), NO_INDEX),
            Effect::Swap(from, to) if from == to => (NO_INDEX, slot(from)),
            Effect::Swap(from, to) => (producer_slot(to), slot(from)),
            Effect::Mismatch(_) | Effect::Append(_) => (NO_INDEX, NO_INDEX),
        };
        ValueUse {
            written_slot: produces,
            required_slot: if outcome_known { requires } else { NO_INDEX },
        }
    }

    fn state_of(&self, value: &Value) -> State {
        match &self.observed {
            ObservedValues::Values(values) => {
                values.binary_search(&value).map_or(State::UNOBSERVED, |index| State(index as u64))
            }
            ObservedValues::Texts(texts) => prefix_state(texts, 0, 0, &value_text(value)),
        }
    }

    fn state_after_append(&self, state: State, piece: &str) -> State {
        match &self.observed {
            ObservedValues::Values(_) => State::UNOBSERVED,
            // Appending to an unobserved string gives another unobserved string.
            ObservedValues::Texts(texts) => {
                let (text_index, length) = decode_prefix(state);
                prefix_state(texts, text_index, length, piece)
            }
        }
    }
}

/// Decodes a prefix state into the index of the first string with that prefix, and the prefix length.
fn decode_prefix(state: State) -> (usize, usize) {
    let length = state.0 & ((1 << LENGTH_BITS) - 1);
    ((state.0 >> LENGTH_BITS) as usize, length as usize)
}

/// The state for the first `length` bytes of `texts[text_index]`, followed by `piece`.
///
/// The strings are sorted, so those with this prefix are contiguous and start at or after `text_index`.
fn prefix_state(texts: &[Cow<'_, str>], text_index: usize, length: usize, piece: &str) -> State {
    let Some(prefix) = texts.get(text_index).map(|text| &text.as_bytes()[..length]) else {
        return State::UNOBSERVED;
    };
    let compare_prefix = |text: &Cow<'_, str>| {
        let text = text.as_bytes();
        let (head, tail) = text.split_at(length.min(text.len()));
        let tail = &tail[..piece.len().min(tail.len())];
        head.cmp(prefix).then_with(|| tail.cmp(piece.as_bytes()))
    };
    let index =
        text_index + texts[text_index..].partition_point(|text| compare_prefix(text).is_lt());
    match texts.get(index) {
        Some(text) if compare_prefix(text).is_eq() => {
            State((index as u64) << LENGTH_BITS | (length + piece.len()) as u64)
        }
        _ => State::UNOBSERVED,
    }
}

/// Converts a value to a string for appending: nil is empty, and a number is its digits.
pub(in crate::verdicts) fn value_text(value: &Value) -> Cow<'_, str> {
    match value {
        Value::Nil => Cow::Borrowed(""),
        Value::Int(number) => Cow::Owned(number.to_string()),
        Value::Text(text) | Value::Form(text) => Cow::Borrowed(text),
    }
}

/// The value that a completed operation returned or expected.
fn observed_value(operation: &Operation) -> Option<&Value> {
    match &operation.outcome {
        Completion::Returned(value) => Some(value),
        _ => expected(operation),
    }
}

/// The value that a compare-and-set or lock operation requires.
pub(super) fn expected(operation: &Operation) -> Option<&Value> {
    match &operation.call {
        Call::CompareAndSet { expected, .. } => Some(expected),
        Call::Acquire => Some(&FREE),
        Call::Release => Some(&HELD),
        _ => None,
    }
}

fn appended_text(operation: &Operation) -> Option<Cow<'_, str>> {
    match &operation.call {
        Call::Append(value) => Some(value_text(value)),
        _ => None,
    }
}
