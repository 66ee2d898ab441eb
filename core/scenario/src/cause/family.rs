//! The family of each metric and verdict. [`Harm`] declares the harm that it measures, from which most families follow.

use netsplit_base::internal::split_metric_id;

use super::Harm;
use crate::violations;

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
    /// The family of a metric, with or without a request type, or of a verdict that has no harm of its own.
    pub fn of(id: &str) -> Self {
        let (base, _) = split_metric_id(id);
        match (base, Harm::of(base).as_ref().or(Harm::behind(base).first())) {
            ("recovers" | "contained" | "no-crash-loop", _) => Self::Resilience,
            ("dead_letters", _) | (_, Some(Harm::LostWrites | Harm::LostEvents)) => Self::DataLoss,
            (_, Some(Harm::Failures)) => Self::Failures,
            (_, Some(Harm::Leaderless)) => Self::Leaderless,
            (_, Some(Harm::Backlog)) => Self::Backlog,
            (_, Some(harm)) if *harm < Harm::Failures || *harm == Harm::StaleCost => {
                Self::WrongData
            }
            _ if violations::verdict_of(base).is_some() => Self::WrongData,
            _ if is_latency(base) => Self::Latency,
            _ => Self::Other,
        }
    }

    /// True for the families of correctness.
    pub fn is_about_data(self) -> bool {
        matches!(self, Self::DataLoss | Self::WrongData)
    }
}

/// True if a metric, without its request type, is a latency of client requests.
pub fn is_latency(metric: &str) -> bool {
    ["mean", "p50", "p90", "p95", "p99", "p999"].contains(&metric.trim_end_matches("_success"))
}
