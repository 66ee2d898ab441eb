//! Values that operations found and left behind, as numbers: two values of a key are equal if their numbers are.

use std::collections::BTreeMap;

use netsplit_base::params::Issue;

use super::Guarantee;
use crate::history::{Call, Completion, History, Operation, Value, WriteOrder};
use crate::verdicts::linearizability::{FailedCas, Model, Nil, Options, text};
use crate::verdicts::minimal;

/// An operation that may tell something.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Deed {
    /// Index of the operation in the history.
    pub(super) operation: u32,
    pub(super) session: u32,
    /// The place of the first deed that was invoked after it had completed; `u32::MAX` if its outcome is unknown.
    pub(super) successor: u32,
    pub(super) key: u32,
    /// The value that it found.
    pub(super) found: Option<u32>,
    /// The value that it did not find.
    pub(super) missed: Option<u32>,
    /// The value that it left behind.
    pub(super) left: Option<u32>,
    /// False if nobody knows whether it took effect.
    pub(super) is_known: bool,
}

/// Whose value an operation found.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Source {
    /// That of a deed, by its place.
    Deed(u32),
    /// That from before all operations.
    Start,
    /// Nobody's.
    Nobody,
}

/// All operations that may tell something, in the order of their invocations.
pub(super) struct Deeds {
    pub(super) list: Vec<Deed>,
    /// The places of the deeds of each session.
    pub(super) sessions: Vec<Vec<u32>>,
    /// The value of each key at first.
    pub(super) initial: Vec<u32>,
    /// Number of values.
    pub(super) values: usize,
    pub(super) write_order: WriteOrder,
}

/// Numbers of values, each of a key.
struct Numbers<'o> {
    options: &'o Options,
    of: Vec<BTreeMap<Value, u32>>,
    count: u32,
}

impl Numbers<'_> {
    fn of(&mut self, key: u32, value: &Value) -> u32 {
        let value = match self.options.model {
            Model::KeyValue => Value::Text(text(value).into_owned()),
            Model::Register | Model::CasRegister | Model::Mutex => value.clone(),
        };
        let number = *self.of[key as usize].entry(value).or_insert(self.count);
        self.count = self.count.max(number + 1);
        number
    }
}

impl Deeds {
    /// The deeds of a history.
    ///
    /// # Errors
    /// An append or a lock: neither leaves a value of its own.
    pub(super) fn new(
        history: &History,
        options: &Options,
        guarantee: Guarantee,
        write_order: WriteOrder,
    ) -> Result<Self, Issue> {
        let mut numbers = Numbers {
            options,
            of: vec![BTreeMap::new(); history.keys.len()],
            count: 0,
        };
        let keys = 0..history.keys.len() as u32;
        let initial = keys.map(|key| numbers.of(key, &options.initial)).collect();
        let mut list = Vec::with_capacity(history.operations.len());
        for (operation, index) in history.operations.iter().zip(0..) {
            if let Call::Append(_) | Call::Acquire | Call::Release = operation.call {
                return Err(refused(
                    operation,
                    &format!("found {}", operation.call),
                    guarantee,
                    "read, write or compare-and-set",
                ));
            }
            list.extend(numbers.deed(index, operation));
        }
        Ok(Self {
            sessions: assign_sessions(history, &mut list),
            list,
            initial,
            write_order,
            values: numbers.count as usize,
        })
    }

    /// Whose value each deed found, where only one can have written it.
    ///
    /// # Errors
    /// A value that was found, and that two have written, or that was there from the beginning and was written again.
    pub(super) fn sources(
        &self,
        history: &History,
        guarantee: Guarantee,
    ) -> Result<Vec<Option<Source>>, Issue> {
        let mut source = vec![Source::Nobody; self.values];
        let mut again = vec![None; self.values];
        for value in &self.initial {
            source[*value as usize] = Source::Start;
        }
        for (deed, place) in self.list.iter().zip(0..) {
            let Some(left) = deed.left.map(|left| left as usize) else {
                continue;
            };
            if source[left] == Source::Nobody {
                source[left] = Source::Deed(place);
            } else {
                again[left] = again[left].or(Some(place));
            }
        }
        let found = self.list.iter().map(|deed| {
            let Some(found) = deed.found.map(|found| found as usize) else {
                return Ok(None);
            };
            match again[found] {
                None => Ok(Some(source[found])),
                // Nobody knows if it found anything.
                Some(_) if !deed.is_known => Ok(None),
                Some(second) => Err(self.ambiguous(history, guarantee, source[found], second)),
            }
        });
        found.collect()
    }

    fn ambiguous(
        &self,
        history: &History,
        guarantee: Guarantee,
        first: Source,
        second: u32,
    ) -> Issue {
        let operation = |place: u32| {
            let index = self.list[place as usize].operation;
            &history.operations[index as usize]
        };
        let before = match first {
            Source::Deed(place) => format!(
                "which repeats the write on line {}",
                operation(place).source
            ),
            Source::Start | Source::Nobody => "which repeats the initial value".to_owned(),
        };
        let second = operation(second);
        refused(
            second,
            &format!(
                "found another {}, {before}, and an operation observed that value; check sequential or linearizable consistency instead",
                second.call
            ),
            guarantee,
            "a unique value for each write to a key",
        )
    }
}

impl Numbers<'_> {
    fn deed(&mut self, index: u32, operation: &Operation) -> Option<Deed> {
        let key = operation.key;
        let deed = Deed {
            operation: index,
            session: 0,
            successor: u32::MAX,
            key,
            found: None,
            missed: None,
            left: None,
            is_known: operation.known().is_some(),
        };
        match (&operation.call, &operation.outcome) {
            (Call::Read, Completion::Returned(Value::Nil)) if self.options.nil == Nil::Unknown => {
                None
            }
            (Call::Read, Completion::Returned(value)) => Some(Deed {
                found: Some(self.of(key, value)),
                ..deed
            }),
            (Call::CompareAndSet { expected, .. }, Completion::Mismatch)
                if self.options.failed_cas == FailedCas::Observed =>
            {
                Some(Deed {
                    missed: Some(self.of(key, expected)),
                    ..deed
                })
            }
            (_, Completion::Failed | Completion::Mismatch)
            | (Call::Read | Call::Append(_) | Call::Acquire | Call::Release, _) => None,
            (Call::Write(value), _) => Some(Deed {
                left: Some(self.of(key, value)),
                ..deed
            }),
            (Call::CompareAndSet { expected, new }, _) => {
                let (found, left) = (self.of(key, expected), self.of(key, new));
                // Who replaces a value by itself only looks.
                let is_look = found == left;
                (deed.is_known || !is_look).then_some(Deed {
                    found: Some(found),
                    left: (!is_look).then_some(left),
                    ..deed
                })
            }
        }
    }
}

/// Sets the session and the successor of each deed, and returns the deeds of each session. Processes with one name are one session.
fn assign_sessions(history: &History, deeds: &mut [Deed]) -> Vec<Vec<u32>> {
    let mut names = BTreeMap::new();
    let named = history.processes.iter().zip(0..);
    let named: Vec<u32> = named
        .map(|(name, process)| *names.entry(name).or_insert(process))
        .collect();
    let operation = |deed: &Deed| &history.operations[deed.operation as usize];
    let invoked: Vec<_> = deeds.iter().map(|deed| operation(deed).invoked).collect();
    let mut sessions: Vec<Vec<u32>> = Vec::new();
    for (place, deed) in deeds.iter_mut().enumerate() {
        let own = operation(deed);
        deed.session = *named.get(own.process as usize).unwrap_or(&own.process);
        if let Some(completed) = own.known() {
            let successor =
                minimal::first(place + 1, invoked.len(), |next| invoked[next] >= completed);
            deed.successor = successor as u32;
        }
        sessions.resize(sessions.len().max(deed.session as usize + 1), Vec::new());
        sessions[deed.session as usize].push(place as u32);
    }
    sessions
}

/// Refuses an operation that a guarantee cannot be judged with.
fn refused(operation: &Operation, found: &str, guarantee: Guarantee, allowed: &str) -> Issue {
    Issue {
        path: format!("line {}", operation.source),
        problem: format!(
            "expected {allowed} for the {} check, {found}",
            guarantee.name()
        ),
    }
}
