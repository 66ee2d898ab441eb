//! Reduces operations to accesses: the values that they read and wrote, interned as integers per key.

use std::collections::BTreeMap;

use netsplit_base::params::Issue;

use super::Guarantee;
use crate::history::{Call, Completion, History, Operation, Value, WriteOrder};
use crate::verdicts::linearizability::{FailedCas, Model, Nil, Options, text};
use crate::verdicts::minimal;

/// An access: an operation that read or may have written a value.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Deed {
    /// Index of the operation in the history.
    pub(super) operation: u32,
    pub(super) session: u32,
    /// The index of the first access invoked after this one completed; `u32::MAX` if its outcome is unknown.
    pub(super) successor: u32,
    pub(super) key: u32,
    /// The value read.
    pub(super) found: Option<u32>,
    /// The expected value of a failed compare-and-set.
    pub(super) missed: Option<u32>,
    /// The value written.
    pub(super) left: Option<u32>,
    /// False if the outcome is indeterminate.
    pub(super) is_known: bool,
}

/// The write that an operation read from.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Source {
    /// The access with this index.
    Deed(u32),
    /// The initial value.
    Start,
    /// No operation wrote the value.
    Nobody,
}

/// All accesses, in invocation order.
pub(super) struct Deeds {
    pub(super) list: Vec<Deed>,
    /// The access indices of each session.
    pub(super) sessions: Vec<Vec<u32>>,
    /// The initial value of each key.
    pub(super) initial: Vec<u32>,
    /// Number of values.
    pub(super) values: usize,
    pub(super) write_order: WriteOrder,
}

/// Interns each key's values as integers.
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
    /// Extracts the accesses of a history.
    ///
    /// # Errors
    /// Rejects appends and lock operations, which write no distinct value.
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

    /// The reads-from relation: the source of each access's read.
    ///
    /// # Errors
    /// Rejects a value that was read and has several possible sources.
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
                // An indeterminate operation may not have read anything.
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
                // A compare-and-set that leaves the value unchanged is a read.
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

/// Sets each access's session and successor, and returns the accesses by session. Processes with the same name form one session.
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

/// The error for an operation that a guarantee's checker does not support.
fn refused(operation: &Operation, found: &str, guarantee: Guarantee, allowed: &str) -> Issue {
    Issue {
        path: format!("line {}", operation.source),
        problem: format!(
            "expected {allowed} for the {} check, {found}",
            guarantee.name()
        ),
    }
}
