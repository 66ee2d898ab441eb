//! Events of a history file: each is the invocation or the completion of an operation.

use netsplit_base::params::Issue;

use super::error::at_line;
use super::form::Form;
use super::operation::Value;

/// The invocation or completion of an operation.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct HistoryEvent {
    pub(super) line: u32,
    pub(super) process: String,
    pub(super) kind: Kind,
    /// The session, if it may span several processes.
    pub(super) session: Option<String>,
    pub(super) function: Function,
    pub(super) key: Option<Form>,
    pub(super) value: Option<Form>,
    /// Reason of a failure.
    pub(super) error: Option<Form>,
    /// Nanoseconds.
    pub(super) time: Option<u64>,
    /// Place in the order of all events.
    pub(super) index: Option<u64>,
}

impl HistoryEvent {
    /// True if it is an invocation with a list of lists.
    pub(super) fn asks_nested_lists(&self) -> bool {
        let Some(Form::List(items)) = &self.value else {
            return false;
        };
        self.kind == Kind::Invoke && matches!(items.first(), Some(Form::List(_)))
    }
}

/// An event of any function.
pub(super) struct PlainEvent {
    pub(super) line: u32,
    pub(super) process: String,
    pub(super) kind: Kind,
    pub(super) function: String,
    pub(super) value: Option<Form>,
    pub(super) time: Option<u64>,
    pub(super) index: Option<u64>,
}

/// The process of events that name none.
pub(super) const UNNAMED: &str = "(unnamed)";

/// Type of an event.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Kind {
    Invoke,
    Ok,
    Fail,
    Info,
}

/// Function of an operation. `get` and `put` are the words of key-value stores for `read` and `write`.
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
    /// The function of that name.
    pub(super) fn of(name: &str) -> Option<Self> {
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

    /// The name in a sentence, with its article.
    pub(super) fn name(self) -> &'static str {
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
    pub(super) fn asks_by_value(self) -> bool {
        matches!(self, Self::Write | Self::CompareAndSet | Self::Append)
    }
}

/// The error for a field with an invalid value.
pub(super) fn wrong(line: u32, name: &str, found: &Form, allowed: &str) -> Issue {
    let found = Value::from(found.clone());
    at_line(line, format!("expected {allowed}, found {name} {found}"))
}
