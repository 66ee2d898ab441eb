//! Studies: analyses that need many runs.

use netsplit_session::session::{Design, WantedLink};

use super::State;
use crate::ui::shared::Shared;
use crate::workers::optimization::Request;

/// The kind of study, with its parameters.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Topic {
    /// Runs the design, and the baseline if any, on many seeds.
    Check,
    /// Effect of a control over a range.
    Sweep(Range),
    /// Effect of two controls over their ranges, by their names.
    Map([String; 2]),
    /// Searches seeds and faults for a violation of this check; `None` for any passing check.
    Search(Option<String>),
    /// Finds when the violation of this check became inevitable.
    Inevitable(String),
    /// The cheapest design that meets the SLOs; `None` until the form is submitted.
    Cheapest(Option<Request>),
}

/// The parameters of a sweep.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Range {
    /// The control; the first slider if none is named.
    pub control: Option<String>,
    /// The bounds as typed. They default to the slider's bounds.
    pub ends: [Option<String>; 2],
    /// Seeds for each value; [`SEEDS`] if that is left out.
    pub seeds: Option<u32>,
}

/// Default number of seeds per sweep value.
pub const SEEDS: u32 = 6;

impl Range {
    /// Seeds for each value.
    pub fn seeds(&self) -> u32 {
        self.seeds.unwrap_or(SEEDS)
    }
}

/// A study, with the scenarios at the time it started.
#[derive(Clone, PartialEq, Debug)]
pub struct Study {
    /// The kind of study.
    pub topic: Topic,
    /// A sequence number that distinguishes repetitions.
    pub number: u32,
    /// The scenario.
    pub design: Shared<Design>,
    /// The scenario of A, if a run was pinned.
    pub baseline: Option<Shared<Design>>,
    /// The link to the scenario.
    pub(crate) link: WantedLink,
    pub(crate) seed: u32,
    /// SLOs and verdicts that the run violates.
    pub violated: Vec<String>,
    /// The time range in which the failure arose, in seconds, if known.
    pub shown: Option<[f64; 2]>,
}

impl State {
    /// An SLO or a verdict that the run violates: the one that is open, or the first.
    pub fn violated(&self) -> Option<String> {
        let violated: Vec<_> = self.summary.as_ref()?.violated().collect();
        let open = self.panel.evidence.proof.as_ref().map(|proof| proof.id());
        let open = open.filter(|open| violated.contains(open));
        open.or(violated.first().copied()).map(str::to_owned)
    }

    /// The scenario of A.
    pub fn pinned(&self) -> Option<Shared<Design>> {
        self.comparison
            .baseline
            .as_ref()
            .map(|baseline| baseline.design.clone())
    }
}
