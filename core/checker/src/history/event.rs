//! Events of a history file: each is the invocation or the completion of an operation.

use netsplit_base::params::Issue;

use super::error::error_at_line;
use super::form::Form;
use super::operation::Value;

/// The invocation or completion of an operation.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct HistoryEvent {
    pub(super) line: u32,
    pub(super) process: String,
    pub(super) kind: EventKind,
    /// The event's explicit session name, if any. A session can span several processes.
    pub(super) session: Option<String>,
    pub(super) function: Function,
    pub(super) key: Option<Form>,
    pub(super) value: Option<Form>,
    /// The error of a failed operation.
    pub(super) error: Option<Form>,
    /// The timestamp in nanoseconds.
    pub(super) time: Option<u64>,
    /// The event's position in the history.
    pub(super) index: Option<u64>,
}

impl HistoryEvent {
    /// True for an invocation whose argument is a list of lists, as in a transaction.
    pub(super) fn has_nested_argument(&self) -> bool {
        let Some(Form::List(items)) = &self.value else {
            return false;
        };
        self.kind == EventKind::Invoke && matches!(items.first(), Some(Form::List(_)))
    }
}

/// An event of a Jepsen workload, whose function may have any name.
pub(super) struct WorkloadEvent {
    pub(super) line: u32,
    pub(super) process: String,
    pub(super) kind: EventKind,
    pub(super) function: String,
    pub(super) value: Option<Form>,
    pub(super) time: Option<u64>,
    pub(super) index: Option<u64>,
}

/// The process name for events without a `process` field.
pub(super) const UNNAMED_PROCESS: &str = "(unnamed)";

/// Type of an event.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum EventKind {
    Invoke,
    Ok,
    Fail,
    Info,
}

/// The function that an operation invokes. `get` and `put` are accepted as aliases of `read` and `write`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Function {
    Read,
    Write,
    CompareAndSet,
    Append,
    Acquire,
    Release,
}

impl Function {
    /// Looks a function up by name.
    pub(super) fn by_name(name: &str) -> Option<Self> {
        match name {
            "read" | "get" => Some(Self::Read),
            "write" | "put" => Some(Self::Write),
            "cas" => Some(Self::CompareAndSet),
            "append" => Some(Self::Append),
            "acquire" => Some(Self::Acquire),
            "release" => Some(Self::Release),
            _ => None,
        }
    }

    /// The function's name with its article, for error messages.
    pub(super) fn name_with_article(self) -> &'static str {
        match self {
            Self::Read => "a read",
            Self::Write => "a write",
            Self::CompareAndSet => "a cas",
            Self::Append => "an append",
            Self::Acquire => "an acquire",
            Self::Release => "a release",
        }
    }

    /// True if the invocation's value is an argument. A read's value is its result, and a lock operation's is an annotation such as a
    /// fencing token.
    pub(super) fn takes_argument(self) -> bool {
        matches!(self, Self::Write | Self::CompareAndSet | Self::Append)
    }
}

/// The error for a field with an invalid value.
pub(super) fn invalid_field_error(line: u32, name: &str, found: &Form, expected: &str) -> Issue {
    let found = Value::from(found.clone());
    error_at_line(line, format!("expected {expected}, found {name} {found}"))
}
