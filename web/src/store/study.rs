//! Designs on many seeds, beside the run that is shown: what was asked, and of which scenarios.

use netsplit_core::session::{Design, WantedLink};

use super::State;
use crate::ui::shared::Shared;
use crate::workers::optimization::Request;

/// A question that one run cannot answer.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Topic {
    /// Effect of the changes since A, beyond chance.
    Check,
    /// Effect of a control over a range.
    Sweep(Range),
    /// Effect of two controls over their ranges, by their names.
    Map([String; 2]),
    /// Other seeds and faults that break an objective or a verdict; `None` for any that holds.
    Search(Option<String>),
    /// The moment that decided that an objective or a verdict is violated.
    Inevitable(String),
    /// The cheapest design that meets the SLOs; `None` until the form is submitted.
    Cheapest(Option<Request>),
}

/// A range that a sweep was asked for.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Range {
    /// The control; the first slider if none is named.
    pub control: Option<String>,
    /// The ends, as people write them; those of the slider if they are left out.
    pub ends: [Option<String>; 2],
    /// Seeds for each value; [`SEEDS`] if that is left out.
    pub seeds: Option<u32>,
}

/// Seeds for each value of a sweep, if nothing else is asked for.
pub const SEEDS: u32 = 6;

impl Range {
    /// Seeds for each value.
    pub fn seeds(&self) -> u32 {
        self.seeds.unwrap_or(SEEDS)
    }
}

/// A question, with the scenarios that it was asked of.
#[derive(Clone, PartialEq, Debug)]
pub struct Study {
    /// The question.
    pub topic: Topic,
    /// Its number: the same question may be asked again.
    pub number: u32,
    /// The scenario.
    pub design: Shared<Design>,
    /// The scenario of A, if a run was pinned.
    pub baseline: Option<Shared<Design>>,
    /// The link to the scenario.
    pub(crate) link: WantedLink,
    pub(crate) seed: u32,
    /// Objectives and verdicts that the run violates.
    pub violated: Vec<String>,
    /// The seconds between which the failure that is asked about came about, if they are known.
    pub shown: Option<[f64; 2]>,
}

impl State {
    /// An objective or a verdict that the run violates: the one that is open, or the first.
    pub fn violated(&self) -> Option<String> {
        let violated: Vec<_> = self.summary.as_ref()?.violated().collect();
        let open = self.look.proof.as_ref().map(|proof| proof.id());
        let open = open.filter(|open| violated.contains(open));
        open.or(violated.first().copied()).map(str::to_owned)
    }

    /// The scenario of A.
    pub fn pinned(&self) -> Option<Shared<Design>> {
        self.baseline
            .as_ref()
            .map(|baseline| baseline.design.clone())
    }
}
