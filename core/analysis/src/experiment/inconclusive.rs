//! Trials that neither passed nor failed, counted by reason.

use netsplit_base::params::Issues;
use netsplit_base::unit::Unit;
use netsplit_engine::recording::{Budget, Recording};
use serde::{Deserialize, Serialize};

/// Why a trial (one simulation run of an experiment) neither passed nor failed.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum InconclusiveCause {
    /// The run reached a resource limit and ended early.
    Truncated,
    /// The scenario failed validation, so it did not run.
    Invalid,
    /// The run completed, but an SLO or verdict (built-in check) neither passed nor failed.
    Undecided,
}

/// One reason why a trial (one simulation run of an experiment) neither passed nor failed.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Inconclusive {
    /// The kind of reason.
    pub cause: InconclusiveCause,
    /// The affected SLO or verdict (built-in check); `None` if the reason applies to the whole run.
    pub want: Option<String>,
    /// The reason in a sentence.
    pub says: String,
}

impl Inconclusive {
    /// Describes why the run was truncated. Returns `None` if the run completed.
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
    /// Number of inconclusive runs.
    pub runs: u32,
    /// The reasons why runs were inconclusive, in order of first occurrence. A run may have several.
    pub reasons: Vec<InconclusiveCount>,
}

/// A count of the runs that are inconclusive with the same cause and for the same check.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
#[non_exhaustive]
pub struct InconclusiveCount {
    /// Number of runs that were inconclusive for this reason.
    pub runs: u32,
    /// The reason that the first of these runs reported.
    pub first: Inconclusive,
}

impl InconclusiveRuns {
    /// Counts one run with its reasons.
    pub(super) fn record_run(&mut self, reasons: impl IntoIterator<Item = Inconclusive>) {
        self.runs += 1;
        for first in reasons {
            let mut counts = self.reasons.iter_mut();
            match counts
                .find(|count| (count.first.cause, &count.first.want) == (first.cause, &first.want))
            {
                Some(count) => count.runs += 1,
                None => self.reasons.push(InconclusiveCount { runs: 1, first }),
            }
        }
    }

    /// One line for each reason, with its number of runs.
    pub fn lines(&self) -> Vec<String> {
        let format_reason = |InconclusiveCount { runs, first }: &InconclusiveCount| {
            if *runs == 1 {
                return format!("1 run: {}", first.says);
            }
            let runs = Unit::Count.print(f64::from(*runs));
            format!("{runs} runs, for example: {}", first.says)
        };
        self.reasons.iter().map(format_reason).collect()
    }
}
