//! Trials that neither passed nor failed, counted by reason.

use netsplit_base::params::Issues;
use netsplit_base::unit::Unit;
use netsplit_engine::recording::{Budget, Recording};
use serde::{Deserialize, Serialize};

/// Why a trial is inconclusive.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum InconclusiveCause {
    /// A limit ended the run early.
    Truncated,
    /// The scenario could not be planned.
    Invalid,
    /// The run ended, but did not decide an objective or a verdict.
    Undecided,
}

/// One reason for which a trial is inconclusive.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Inconclusive {
    /// The kind of reason.
    pub cause: InconclusiveCause,
    /// The objective or verdict concerned; `None` if the reason concerns the whole run.
    pub want: Option<String>,
    /// The reason in a sentence.
    pub says: String,
}

impl Inconclusive {
    /// The reason for a run that was truncated; `None` if it reached its end.
    pub(super) fn truncated(recording: &Recording) -> Option<Self> {
        let limit = match recording.truncated? {
            Budget::Events => "event",
            Budget::Memory => "memory",
            Budget::Time => "time",
        };
        let end = recording.end.as_secs();
        Some(Self {
            cause: InconclusiveCause::Truncated,
            want: None,
            says: format!("The run reached the {limit} limit and was truncated at {end:.3} s."),
        })
    }

    pub(super) fn invalid(issues: &Issues) -> Self {
        Self {
            cause: InconclusiveCause::Invalid,
            want: None,
            says: format!("The scenario is invalid: {issues}"),
        }
    }

    pub(super) fn undecided(want: &str, says: &str) -> Self {
        Self {
            cause: InconclusiveCause::Undecided,
            want: Some(want.to_owned()),
            says: format!("{want} is inconclusive. {says}"),
        }
    }
}

/// The inconclusive runs of an experiment.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize)]
#[non_exhaustive]
pub struct InconclusiveRuns {
    /// Number of runs.
    pub runs: u32,
    /// Their reasons, in order of first occurrence. A run may have several.
    pub reasons: Vec<InconclusiveCount>,
}

/// Runs that are inconclusive for the same cause and objective.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
#[non_exhaustive]
pub struct InconclusiveCount {
    /// Number of runs.
    pub runs: u32,
    /// The reason of the first of them.
    pub first: Inconclusive,
}

impl InconclusiveRuns {
    /// Counts one run with its reasons.
    pub(super) fn add(&mut self, reasons: impl IntoIterator<Item = Inconclusive>) {
        self.runs += 1;
        for first in reasons {
            let mut known = self.reasons.iter_mut();
            match known.find(|one| (one.first.cause, &one.first.want) == (first.cause, &first.want))
            {
                Some(known) => known.runs += 1,
                None => self.reasons.push(InconclusiveCount { runs: 1, first }),
            }
        }
    }

    /// One line for each reason, with its number of runs.
    pub fn lines(&self) -> Vec<String> {
        let line = |InconclusiveCount { runs, first }: &InconclusiveCount| {
            if *runs == 1 {
                return format!("1 run: {}", first.says);
            }
            let runs = Unit::Count.print(f64::from(*runs));
            format!("{runs} runs, for example: {}", first.says)
        };
        self.reasons.iter().map(line).collect()
    }
}
