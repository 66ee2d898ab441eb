//! Parses Jepsen workload histories: sets, counters, banks, queues and transactions.
//!
//! ```text
//! {:process 0, :type :invoke, :f :txn, :value [[:append 3 1] [:r 4 nil]]}
//! {:process 0, :type :ok,     :f :txn, :value [[:append 3 1] [:r 4 [7]]]}
//! ```
//!
//! As in register histories, an operation is an invocation followed by a completion from the same process. The workload's checker
//! interprets the values. Operations that do not overlap need not name a process.

use std::fmt;

use netsplit_base::collections::SortedMap;
use netsplit_base::params::{Issue, shorten};

use super::error::error_at_line;
use super::event::{EventKind, UNNAMED_PROCESS, WorkloadEvent};
use super::fields::Fields;
use super::form::Form;
use super::format;
use super::operation::Value;

/// One operation of a Jepsen workload history (such as a set, queue or transaction test), with its outcome.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct WorkloadOperation {
    /// Line number of the invocation in the history file.
    pub line: u32,
    /// Name of the client process that invoked the operation.
    pub process: String,
    /// The operation's function (`:f`), such as `txn`, `add` or `read`.
    pub function: String,
    /// The operation's argument: the `:value` of its invocation.
    pub asked: Tree,
    /// The operation's result: the `:value` of its completion, or of its invocation if it never completed.
    pub told: Tree,
    /// Whether the operation succeeded, failed or is indeterminate.
    pub end: End,
    /// The positions of the operation's `(invocation, completion)` in the history's event order. The completion is `u32::MAX` if the outcome is
    /// unknown.
    pub turns: (u32, u32),
}

/// How an operation ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum End {
    /// The operation took effect (`:ok`).
    Done,
    /// The operation had no effect (`:fail`).
    Failed,
    /// The outcome is indeterminate (`:info`, or no completion).
    Unknown,
}

/// A structured value: a scalar, a list or a map.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Tree {
    /// A scalar.
    Leaf(Value),
    /// A vector, a list or a set.
    List(Vec<Tree>),
    /// A map, as key-value pairs.
    Map(Vec<(Value, Tree)>),
}

impl Tree {
    /// The value, if it is a scalar.
    pub fn leaf(&self) -> Option<&Value> {
        match self {
            Self::Leaf(value) => Some(value),
            Self::List(_) | Self::Map(_) => None,
        }
    }

    /// The value, if it is an integer.
    pub fn number(&self) -> Option<i64> {
        match self {
            Self::Leaf(Value::Int(number)) => Some(*number),
            Self::Leaf(_) | Self::List(_) | Self::Map(_) => None,
        }
    }

    /// The items, if the value is a list. Nil counts as an empty list.
    pub fn list(&self) -> Option<&[Self]> {
        match self {
            Self::List(items) => Some(items),
            Self::Leaf(Value::Nil) => Some(&[]),
            Self::Leaf(_) | Self::Map(_) => None,
        }
    }
}

impl From<Form> for Tree {
    fn from(form: Form) -> Self {
        match form {
            Form::List(items) | Form::Set(items) => {
                Self::List(items.into_iter().map(Self::from).collect())
            }
            Form::Map(pairs) => Self::Map(
                pairs
                    .into_iter()
                    .map(|(name, value)| (Value::from(name), Self::from(value)))
                    .collect(),
            ),
            // An EDN keyword equals the JSON string with the same name.
            Form::Keyword(name) => Self::Leaf(Value::Text(name)),
            other => Self::Leaf(Value::from(other)),
        }
    }
}

/// How many leading and trailing items of a long list are printed.
const PRINTED_ITEMS: (usize, usize) = (2, 3);

impl fmt::Display for Tree {
    /// Formats the value, eliding the middle of a long list.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (items, [start, separator, end]) = match self {
            Self::Leaf(Value::Text(word)) => return f.write_str(&shorten(word)),
            Self::Leaf(value) => return value.fmt(f),
            Self::List(items) => (items.iter().map(Self::to_string).collect(), ["[", " ", "]"]),
            Self::Map(pairs) => {
                let pairs = pairs.iter().map(|(name, value)| {
                    let name = name.to_string();
                    format!("{} {value}", name.trim_start_matches(':'))
                });
                (pairs.collect::<Vec<_>>(), ["{", ", ", "}"])
            }
        };
        let (head_count, tail_count) = PRINTED_ITEMS;
        let contents = if items.len() > head_count + tail_count + 1 {
            let head = &items[..head_count];
            let tail = &items[items.len() - tail_count..];
            [&head.join(separator), "\u{2026}", &tail.join(separator)].join(separator)
        } else {
            items.join(separator)
        };
        write!(f, "{start}{contents}{end}")
    }
}

/// Reads the operations of a history, in the order of their invocations.
///
/// # Errors
/// Returns the first parse error, with its line.
pub fn read(bytes: &[u8]) -> Result<Vec<WorkloadOperation>, Issue> {
    let mut events = format::parse_events(bytes, Fields::parse_workload_event)?;
    if events.iter().all(|event| event.index.is_some()) {
        events.sort_by_key(|event| event.index);
    } else if events.iter().all(|event| event.time.is_some()) {
        events.sort_by_key(|event| event.time);
        events = reorder_simultaneous(events);
    }
    let mut steps: Vec<WorkloadOperation> = Vec::new();
    let mut in_flight: SortedMap<String, usize> = SortedMap::new();
    for (position, event) in (0..).zip(events) {
        let end = match event.kind {
            EventKind::Invoke => {
                let overlaps = in_flight.insert(event.process.clone(), steps.len()).is_some();
                if overlaps && event.process == UNNAMED_PROCESS {
                    let problem = "this operation overlaps another, so it needs a process field to match its invocation with its completion";
                    return Err(error_at_line(event.line, problem));
                }
                steps.push(WorkloadOperation::from_invocation(event, position));
                continue;
            }
            EventKind::Ok => End::Done,
            EventKind::Fail => End::Failed,
            EventKind::Info => End::Unknown,
        };
        let Some(index) = in_flight.remove(&event.process) else {
            let process = shorten(&event.process);
            let problem = format!(
                "no invocation matches this completion for process {process}, which has no operation in flight"
            );
            return Err(error_at_line(event.line, problem));
        };
        let step = &mut steps[index];
        step.end = end;
        if end != End::Unknown {
            step.turns.1 = position;
        }
        if let Some(value) = event.value {
            step.told = value.into();
        }
    }
    Ok(steps)
}

/// True if the history calls a workload-specific function such as `txn`. Only the text before the first syntax error is examined.
pub(crate) fn is_workload(bytes: &[u8]) -> bool {
    const WORKLOAD_FUNCTIONS: [&str; 6] = ["txn", "add", "transfer", "enqueue", "dequeue", "drain"];
    // An empty error stops the parser at the first match.
    let stop_on_match = |fields: Fields<'static>| {
        if fields.calls_any(&WORKLOAD_FUNCTIONS) { Err(Issue::whole("")) } else { Ok(None::<()>) }
    };
    format::parse_events(bytes, stop_on_match) == Err(Issue::whole(""))
}

/// Reorders simultaneous events so that invocations precede completions, as far as the order of each process allows.
fn reorder_simultaneous(events: Vec<WorkloadEvent>) -> Vec<WorkloadEvent> {
    let simultaneous_groups = || events.chunk_by(|event, next| event.time == next.time);
    if simultaneous_groups().count() == events.len() {
        return events;
    }
    let mut ranks = Vec::with_capacity(events.len());
    for group in simultaneous_groups() {
        let mut position_ranges = SortedMap::new();
        for (position, event) in group.iter().enumerate() {
            position_ranges.entry(&event.process).or_insert((position, position)).1 = position;
        }
        for (position, event) in group.iter().enumerate() {
            let (first, last) = position_ranges[&event.process];
            ranks.push(match event.kind {
                EventKind::Invoke => u8::from(position != first),
                EventKind::Ok | EventKind::Fail | EventKind::Info => 1 + u8::from(position == last),
            });
        }
    }
    let mut ranked_events: Vec<_> = ranks.into_iter().zip(events).collect();
    ranked_events.sort_by_key(|(rank, event)| (event.time, *rank));
    ranked_events.into_iter().map(|(_, event)| event).collect()
}

impl WorkloadOperation {
    fn from_invocation(event: WorkloadEvent, position: u32) -> Self {
        let argument = event.value.map_or(Tree::Leaf(Value::Nil), Tree::from);
        Self {
            line: event.line,
            process: event.process,
            function: event.function,
            told: argument.clone(),
            asked: argument,
            end: End::Unknown,
            turns: (position, u32::MAX),
        }
    }
}
