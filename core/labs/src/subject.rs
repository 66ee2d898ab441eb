//! What a screen is about.

use netsplit_replay::figures::cursor::Focus;
use netsplit_replay::figures::example::Example;
use serde::{Deserialize, Serialize};

/// What a screen is about. It decides the statement and the loop.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum Subject {
    /// The moment that the lesson's text describes. An example that is on screen already stays if it shows what the text says.
    Written(Option<Example>),
    /// An example that stays while the settings change.
    Example(Example),
    /// The reader's last fault, and the example that a later change has kept.
    Action(ReadersFault, Option<Example>),
    /// The witness of the failed check on this metric or verdict.
    Check(String),
    /// The main cause of the run's results, or of their last change.
    Diagnosis,
    /// A time or an operation outside the loop, at which the reader has begun a change.
    Instant(Example),
}

/// The time of the reader's last fault in seconds, and the request that was drawn then.
pub type ReadersFault = (f64, Option<Focus>);

impl Default for Subject {
    fn default() -> Self {
        Self::Written(None)
    }
}

impl Subject {
    /// The subject with this fault and this example; the default if it has neither.
    pub fn of(fault: Option<ReadersFault>, example: Option<Example>) -> Self {
        match fault {
            Some(fault) => Self::Action(fault, example),
            None => example.map_or_default(Self::Example),
        }
    }

    /// The example that the figure keeps.
    pub fn example(&self) -> Option<Example> {
        match *self {
            Self::Written(example) | Self::Action(_, example) => example,
            Self::Example(example) | Self::Instant(example) => Some(example),
            Self::Check(_) | Self::Diagnosis => None,
        }
    }

    /// The reader's last fault.
    pub fn fault(&self) -> Option<ReadersFault> {
        if let Self::Action(fault, _) = *self { Some(fault) } else { None }
    }

    /// The metric or verdict of the failed check.
    pub fn check(&self) -> Option<&str> {
        if let Self::Check(id) = self { Some(id) } else { None }
    }

    /// True for the moment of a written text.
    pub fn is_written(&self) -> bool {
        matches!(self, Self::Written(_))
    }
}
