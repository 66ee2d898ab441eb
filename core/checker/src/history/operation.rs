//! The data model of a history: operations, their timestamps and their values.

use std::fmt;

use netsplit_base::params::shorten;
use netsplit_base::sort;

/// A history of client operations, with their arguments, results and times.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct History {
    /// The unit of the operations' timestamps.
    pub clock: Clock,
    /// Process names by index. A process is a client with one operation in flight at a time, and processes with the same name form one
    /// session. Empty if operations are identified by request number.
    pub processes: Vec<String>,
    /// Names of the keys, by index; a history of one register has the single key [`Value::Nil`].
    pub keys: Vec<Value>,
    /// The operations, in the order of their invocations.
    pub operations: Vec<Operation>,
}

/// The order of writes to a key, as a history declares it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum WriteOrder {
    /// A write replaces the writes that causally precede it.
    Causal,
    /// A write also replaces the writes that completed before it was invoked.
    RealTime,
}

/// The unit of a history's timestamps.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub enum Clock {
    /// Nanoseconds.
    #[default]
    Nanoseconds,
    /// Event indices, used when the file's timestamps or line order disagree with its `index` field.
    Index,
    /// Line numbers, used when the file has no times.
    Lines,
}

/// A timestamp in a history. Events with equal timestamps are concurrent, unless they belong to one process.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Debug)]
pub struct Timestamp {
    /// The time in the history's [`Clock`] unit: nanoseconds, an event index or a line number.
    pub at: u64,
    /// A tie-breaker for equal values of `at`: the event's position in the history, or 0 if ties are unordered.
    pub turn: u32,
}

/// One operation of one client.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Operation {
    /// Index of the client process that invoked the operation.
    pub process: u32,
    /// Index in [`History::keys`] of the key that the operation accesses.
    pub key: u32,
    /// The function and its arguments.
    pub call: Call,
    /// Invocation time.
    pub invoked: Timestamp,
    /// Completion time. If `None`, the operation may take effect at any time after its invocation, or never.
    pub completed: Option<Timestamp>,
    /// The operation's result. With [`Completion::Unknown`], the operation is treated as never having completed.
    pub outcome: Completion,
    /// Line number of the invocation in the history file, or the request ID for a simulated history.
    pub source: u32,
}

/// The function that an operation invokes, with its arguments.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Call {
    /// Returns the value of the key.
    Read,
    /// Replaces the value.
    Write(Value),
    /// Replaces the value if it is the expected one.
    CompareAndSet {
        /// The value that the key must hold for the operation to succeed.
        expected: Value,
        /// The value to write on success.
        new: Value,
    },
    /// Appends a string to the value.
    Append(Value),
    /// Acquires a lock.
    Acquire,
    /// Releases a lock.
    Release,
}

/// Outcome of an operation.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Completion {
    /// Indeterminate: the operation may take effect at any time after its invocation, or never.
    Unknown,
    /// The operation took effect.
    Done,
    /// A read succeeded and returned this value.
    Returned(Value),
    /// A compare-and-set failed, apparently on a value mismatch. [`FailedCas`](crate::verdicts::linearizability::FailedCas) decides whether
    /// the checker relies on that.
    Mismatch,
    /// The operation had no effect, and reveals nothing about the key's value.
    Failed,
}

/// A key or value in an operation history. Checkers compare values only for equality.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub enum Value {
    /// Nil (JSON `null`). A checker option decides whether a read of nil means "absent" or "unknown".
    #[default]
    Nil,
    /// A whole number.
    Int(i64),
    /// A string.
    Text(String),
    /// Any value other than nil, an `i64` or a string, as canonical text: `:a`, `[1 2]`, `#{1 2}`, `true`, `18446744073709551616`.
    Form(String),
}

impl Timestamp {
    /// A timestamp in nanoseconds, without a tie-breaker.
    pub const fn nanos(at: u64) -> Self {
        Self { at, turn: 0 }
    }
}

impl Operation {
    /// The completion time; `None` if the operation's outcome is indeterminate.
    pub fn known(&self) -> Option<Timestamp> {
        self.completed.filter(|_| self.outcome != Completion::Unknown)
    }
}

impl Timestamp {
    /// Formats a nanosecond timestamp as seconds, truncated to `decimals` decimal places (1 to 9).
    pub fn seconds(self, decimals: usize) -> String {
        const NANOS_PER_SECOND: u64 = 1_000_000_000;
        let fraction = format!("{:09}", self.at % NANOS_PER_SECOND);
        format!("{}.{} s", self.at / NANOS_PER_SECOND, &fraction[..decimals.clamp(1, 9)])
    }
}

/// The number of decimals (3, 6 or 9) needed to distinguish these timestamps in seconds.
pub fn decimals(moments: impl IntoIterator<Item = Timestamp>) -> usize {
    let mut timestamps: Vec<u64> = moments.into_iter().map(|moment| moment.at).collect();
    sort::ascending(&mut timestamps);
    timestamps.dedup();
    let are_distinct_at = |resolution: u64| {
        timestamps.windows(2).all(|pair| pair[0] / resolution != pair[1] / resolution)
    };
    match () {
        () if are_distinct_at(1_000_000) => 3,
        () if are_distinct_at(1_000) => 6,
        () => 9,
    }
}

impl fmt::Display for Value {
    /// Formats the value on one line, shortened if necessary.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Nil => f.write_str("nil"),
            Self::Int(number) => number.fmt(f),
            Self::Text(text) => write!(f, "\"{}\"", shorten(text)),
            Self::Form(form) => f.write_str(&shorten(form)),
        }
    }
}

impl fmt::Display for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Read => f.write_str("read"),
            Self::Write(value) => write!(f, "write of {value}"),
            Self::CompareAndSet { expected, new } => {
                write!(f, "compare-and-set from {expected} to {new}")
            }
            Self::Append(value) => write!(f, "append of {value}"),
            Self::Acquire => f.write_str("acquire"),
            Self::Release => f.write_str("release"),
        }
    }
}
