//! The families of metrics and verdicts.

use crate::results::Declaration;

/// The concern of a metric or verdict.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Family {
    /// Requests that fail.
    Failures,
    /// The latency of client requests.
    Latency,
    /// Time without a leader.
    Leaderless,
    /// Events that wait for their consumers.
    Backlog,
    /// Writes or events that are gone.
    DataLoss,
    /// Other wrong data, such as a stale read or a duplicate.
    WrongData,
    /// The verdicts on how a system gets through its faults.
    Resilience,
    /// Any other metric or verdict.
    Other,
}

impl Family {
    /// The family of a metric, with or without a request type, or of a verdict.
    pub fn of(id: &str) -> Self {
        Declaration::of(id).map_or(Self::Other, |result| result.family)
    }

    /// True for the families of correctness.
    pub fn is_about_data(self) -> bool {
        matches!(self, Self::DataLoss | Self::WrongData)
    }
}

/// True if a metric, without its request type, is a latency of client requests.
pub fn is_latency(metric: &str) -> bool {
    Declaration::with_id(metric).is_some_and(|result| result.family == Family::Latency)
}
