//! The runs of one candidate design, and the rules for eliminating a candidate.

use std::cmp::Ordering;

use netsplit_base::summary::CheckOutcome;
use serde::{Deserialize, Serialize};

use super::trial::{Measurement, RunSample};
use super::{Options, Status};
use crate::experiment::seeds::Estimate;

/// The minimum number of paired runs needed to eliminate a design because of its measured cost.
const MIN_PAIRED_RUNS: u32 = 3;

/// A design and its runs so far.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Candidate {
    /// The design's index in the parameter space.
    pub(super) design: u32,
    /// The runs on the screening seeds, which all designs share.
    pub(super) screening: Vec<RunSample>,
    /// The runs on the confirmation seeds, which screening did not use.
    pub(super) confirmation: Vec<RunSample>,
    /// The mean cost of the screening runs.
    pub(super) cost: Option<f64>,
    /// The reason for eliminating the design; `None` while the design can still win.
    pub(super) rejection: Option<Status>,
    /// Why the design is invalid.
    pub(super) error: Option<String>,
}

impl Candidate {
    pub(super) fn new(design: u32) -> Self {
        Self {
            design,
            screening: Vec::new(),
            confirmation: Vec::new(),
            cost: None,
            rejection: None,
            error: None,
        }
    }

    /// Adds a run. All screening runs must be added before any confirmation run.
    pub(super) fn record_run(&mut self, result: Measurement, options: &Options) {
        match result.0 {
            Err(error) => (self.rejection, self.error) = (Some(Status::Invalid), Some(error)),
            Ok(sample) if self.screening.len() < options.seeds as usize => {
                self.screening.push(sample);
                self.cost = mean(self.screening.iter().filter_map(|run| run.cost));
                self.rejection =
                    rejection_status(&self.screening, options.seeds, options.pass_rate);
            }
            Ok(sample) => {
                self.confirmation.push(sample);
                let seeds = options.confirmation_seeds;
                self.rejection = rejection_status(&self.confirmation, seeds, options.pass_rate);
            }
        }
    }

    pub(super) fn runs(&self) -> impl Iterator<Item = &RunSample> {
        self.screening.iter().chain(&self.confirmation)
    }

    /// Returns false if this design is known to cost more than `leader`, or costs the same and has a higher index.
    pub(super) fn may_beat(&self, leader: &Self) -> bool {
        let is_cheaper = compare_cost(self, leader).is_lt();
        if self.screening.iter().any(|run| run.is_cost_fixed) {
            return is_cheaper;
        }
        let differences = self.screening.iter().filter_map(|sample| {
            let leader_run = leader.screening.iter().find(|run| run.seed == sample.seed)?;
            Some(sample.cost? - leader_run.cost?)
        });
        let difference = Estimate::of(&differences.collect::<Vec<_>>());
        !difference.is_some_and(|estimate| {
            estimate.runs >= MIN_PAIRED_RUNS && estimate.mean > 0.0 && estimate.is_clear()
        })
    }
}

/// Orders by cost, then by position in the space. An unknown cost comes last.
pub(super) fn compare_cost(left: &Candidate, right: &Candidate) -> Ordering {
    // Compare as `f32`, so that rounding errors in sums of equal prices do not break a tie.
    let key = |candidate: &Candidate| candidate.cost.map_or(f32::INFINITY, |cost| cost as f32);
    let by_cost = key(left).total_cmp(&key(right));
    by_cost.then(left.design.cmp(&right.design))
}

/// The mean of some values; exact if they are all equal.
pub(super) fn mean(mut values: impl Iterator<Item = f64>) -> Option<f64> {
    let first = values.next()?;
    let (sum, count) =
        values.fold((0.0, 1.0), |(sum, count), value| (sum + (value - first), count + 1.0));
    Some(first + sum / count)
}

/// Returns a rejection status if `runs` can no longer reach `pass_rate` over `seeds` seeds.
fn rejection_status(runs: &[RunSample], seeds: u32, pass_rate: f64) -> Option<Status> {
    let allowed_failures = (f64::from(seeds) * (1.0 - pass_rate) + 1e-9) as usize;
    let count = |holds| runs.iter().filter(|run| run.holds == holds).count();
    if count(CheckOutcome::No) > allowed_failures {
        Some(Status::Failed)
    } else if count(CheckOutcome::No) + count(CheckOutcome::Undecided) > allowed_failures {
        Some(Status::Inconclusive)
    } else {
        None
    }
}
