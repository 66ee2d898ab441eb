//! Reduces operations to accesses: the values that they read and wrote, interned as integers per key.

use netsplit_base::collections::SortedMap;
use netsplit_base::params::Issue;

use super::Guarantee;
use crate::history::{Call, Completion, History, Operation, Value, WriteOrder};
use crate::verdicts::linearizability::{FailedCas, Model, Nil, Options, value_text};
use crate::verdicts::minimal;

/// An access: an operation that read or may have written a value.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Access {
    /// Index of the operation in the history.
    pub(super) operation: u32,
    pub(super) session: u32,
    /// The index of the first access invoked after this access completed; `u32::MAX` if this access has an unknown outcome.
    pub(super) real_time_successor: u32,
    pub(super) key: u32,
    /// The value read.
    pub(super) read_value: Option<u32>,
    /// The expected value of a failed compare-and-set.
    pub(super) mismatched_value: Option<u32>,
    /// The value written.
    pub(super) written_value: Option<u32>,
    /// False if the outcome is indeterminate.
    pub(super) is_known: bool,
}

/// The write that an operation read from.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum ReadSource {
    /// The access with this index.
    Access(u32),
    /// The initial value.
    Start,
    /// No operation wrote the value.
    Unwritten,
}

/// All accesses, in invocation order.
pub(super) struct Accesses {
    pub(super) list: Vec<Access>,
    /// The access indices of each session.
    pub(super) by_session: Vec<Vec<u32>>,
    /// The initial value of each key.
    pub(super) initial_values: Vec<u32>,
    /// The number of distinct interned values, over all keys.
    pub(super) value_count: usize,
    pub(super) write_order: WriteOrder,
}

/// Interns each key's values as integers.
struct ValueInterner<'o> {
    options: &'o Options,
    ids_by_key: Vec<SortedMap<Value, u32>>,
    count: u32,
}

impl ValueInterner<'_> {
    fn intern(&mut self, key: u32, value: &Value) -> u32 {
        let value = match self.options.model {
            Model::KeyValue => Value::Text(value_text(value).into_owned()),
            Model::Register | Model::CasRegister | Model::Mutex => value.clone(),
        };
        let value_id = *self.ids_by_key[key as usize].entry(value).or_insert(self.count);
        self.count = self.count.max(value_id + 1);
        value_id
    }
}

impl Accesses {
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
        let mut interner = ValueInterner {
            options,
            ids_by_key: vec![SortedMap::new(); history.keys.len()],
            count: 0,
        };
        let keys = 0..history.keys.len() as u32;
        let initial = keys.map(|key| interner.intern(key, &options.initial)).collect();
        let mut accesses = Vec::with_capacity(history.operations.len());
        for (operation, index) in history.operations.iter().zip(0..) {
            if let Call::Append(_) | Call::Acquire | Call::Release = operation.call {
                return Err(unsupported_error(
                    operation,
                    &format!("found {}", operation.call),
                    guarantee,
                    "read, write or compare-and-set",
                ));
            }
            accesses.extend(interner.intern_access(index, operation));
        }
        Ok(Self {
            by_session: assign_sessions(history, &mut accesses),
            list: accesses,
            initial_values: initial,
            write_order,
            value_count: interner.count as usize,
        })
    }

    /// The reads-from relation: the source of each access's read.
    ///
    /// # Errors
    /// Rejects a value that was read and has several possible sources.
    pub(super) fn read_sources(
        &self,
        history: &History,
        guarantee: Guarantee,
    ) -> Result<Vec<Option<ReadSource>>, Issue> {
        let mut source_by_value = vec![ReadSource::Unwritten; self.value_count];
        let mut duplicate_writes = vec![None; self.value_count];
        for value in &self.initial_values {
            source_by_value[*value as usize] = ReadSource::Start;
        }
        for (access, position) in self.list.iter().zip(0..) {
            let Some(written) = access.written_value.map(|written| written as usize) else {
                continue;
            };
            if source_by_value[written] == ReadSource::Unwritten {
                source_by_value[written] = ReadSource::Access(position);
            } else {
                duplicate_writes[written] = duplicate_writes[written].or(Some(position));
            }
        }
        let sources = self.list.iter().map(|access| {
            let Some(value) = access.read_value.map(|value| value as usize) else {
                return Ok(None);
            };
            match duplicate_writes[value] {
                None => Ok(Some(source_by_value[value])),
                // An indeterminate operation may not have read anything.
                Some(_) if !access.is_known => Ok(None),
                Some(duplicate) => Err(self.ambiguous_source_error(
                    history,
                    guarantee,
                    source_by_value[value],
                    duplicate,
                )),
            }
        });
        sources.collect()
    }

    fn ambiguous_source_error(
        &self,
        history: &History,
        guarantee: Guarantee,
        first_source: ReadSource,
        duplicate_position: u32,
    ) -> Issue {
        let operation = |position: u32| {
            let index = self.list[position as usize].operation;
            &history.operations[index as usize]
        };
        let repeat_clause = match first_source {
            ReadSource::Access(position) => {
                format!("which repeats the write on line {}", operation(position).source)
            }
            ReadSource::Start | ReadSource::Unwritten => {
                "which repeats the initial value".to_owned()
            }
        };
        let duplicate_write = operation(duplicate_position);
        unsupported_error(
            duplicate_write,
            &format!(
                "found another {}, {repeat_clause}, and an operation observed that value; check sequential or linearizable consistency instead",
                duplicate_write.call
            ),
            guarantee,
            "a unique value for each write to a key",
        )
    }
}

impl ValueInterner<'_> {
    fn intern_access(&mut self, index: u32, operation: &Operation) -> Option<Access> {
        let key = operation.key;
        let access = Access {
            operation: index,
            session: 0,
            real_time_successor: u32::MAX,
            key,
            read_value: None,
            mismatched_value: None,
            written_value: None,
            is_known: operation.known().is_some(),
        };
        match (&operation.call, &operation.outcome) {
            (Call::Read, Completion::Returned(Value::Nil)) if self.options.nil == Nil::Unknown => {
                None
            }
            (Call::Read, Completion::Returned(value)) => {
                Some(Access { read_value: Some(self.intern(key, value)), ..access })
            }
            (Call::CompareAndSet { expected, .. }, Completion::Mismatch)
                if self.options.failed_cas == FailedCas::Observed =>
            {
                Some(Access { mismatched_value: Some(self.intern(key, expected)), ..access })
            }
            (_, Completion::Failed | Completion::Mismatch)
            | (Call::Read | Call::Append(_) | Call::Acquire | Call::Release, _) => None,
            (Call::Write(value), _) => {
                Some(Access { written_value: Some(self.intern(key, value)), ..access })
            }
            (Call::CompareAndSet { expected, new }, _) => {
                let read_value = self.intern(key, expected);
                let written = self.intern(key, new);
                // A compare-and-set that leaves the value unchanged is a read.
                let is_read_only = read_value == written;
                (access.is_known || !is_read_only).then_some(Access {
                    read_value: Some(read_value),
                    written_value: (!is_read_only).then_some(written),
                    ..access
                })
            }
        }
    }
}

/// Sets each access's session and successor, and returns the accesses by session. Processes with the same name form one session.
fn assign_sessions(history: &History, accesses: &mut [Access]) -> Vec<Vec<u32>> {
    let mut session_by_name = SortedMap::new();
    let processes = history.processes.iter().zip(0..);
    let session_by_process: Vec<u32> =
        processes.map(|(name, process)| *session_by_name.entry(name).or_insert(process)).collect();
    let operation = |access: &Access| &history.operations[access.operation as usize];
    let invocation_times: Vec<_> =
        accesses.iter().map(|access| operation(access).invoked).collect();
    let mut sessions: Vec<Vec<u32>> = Vec::new();
    for (position, access) in accesses.iter_mut().enumerate() {
        let current = operation(access);
        access.session =
            *session_by_process.get(current.process as usize).unwrap_or(&current.process);
        if let Some(completed) = current.known() {
            let successor =
                minimal::first_index_where(position + 1, invocation_times.len(), |next| {
                    invocation_times[next] >= completed
                });
            access.real_time_successor = successor as u32;
        }
        sessions.resize(sessions.len().max(access.session as usize + 1), Vec::new());
        sessions[access.session as usize].push(position as u32);
    }
    sessions
}

/// The error for an operation that a guarantee's checker does not support.
fn unsupported_error(
    operation: &Operation,
    found: &str,
    guarantee: Guarantee,
    expected: &str,
) -> Issue {
    Issue::new(
        format!("line {}", operation.source),
        format!("expected {expected} for the {} check, {found}", guarantee.name()),
    )
}
