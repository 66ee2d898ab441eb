//! Capacity planning: finds the cheapest design in a parameter space that meets the scenario's SLOs.
//!
//! ```text
//! survey     every design on the first seed         gives the cost and latency frontier
//! screen     cheapest first, on the shared seeds    a design is dropped once it has failed too often
//! confirm    the cheapest survivor, on fresh seeds  if it fails, screening continues
//! ```
//!
//! The optimizer never infers a design's result from similar designs, because more replicas or retries can be worse. With fixed prices, the result
//! therefore equals that of an exhaustive search on the same seeds. If the cost varies by seed, as under an autoscaler, the optimizer uses statistical
//! racing: it drops a design once the confidence interval of its paired cost difference from the leader lies above zero.
//!
//! The optimizer does no I/O. It hands out one round of runs at a time and plans the next when all have returned, so
//! neither the order of results nor the number of workers affects the outcome.

mod candidate;
mod outcome;
#[cfg(test)]
mod tests;
mod trial;
pub(super) mod validate;

use std::ops::{Range, RangeInclusive};

use netsplit_base::collections::SortedSet;
use netsplit_base::params::Issues;
use netsplit_base::summary::CheckOutcome;
use netsplit_scenario::scenario::Document;
use serde::{Deserialize, Serialize};

use super::TrialId;
#[cfg(test)]
use super::space::Axis;
use super::space::Space;
use candidate::{Candidate, compare_cost};
pub use outcome::{Confirmation, DesignResult, Outcome, RunCounts, Status};
pub use trial::{DesignTrial, Measurement};

/// Smallest number of screening runs in a round.
const MIN_SCREENING_BATCH: u32 = 2;

/// Smallest number of confirmation runs in a round. Most confirmations succeed, so few runs are wasted.
const MIN_CONFIRMATION_BATCH: u32 = 8;

/// The metric that is minimized by default.
const DEFAULT_COST_METRIC: &str = "cost";

/// Settings of an optimization.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Options {
    /// The first of the consecutive seeds that the search uses: the screening seeds come first, then the confirmation seeds.
    pub first_seed: u32,
    /// Number of screening seeds. All candidate designs are compared on these same seeds.
    pub seeds: u32,
    /// Number of further seeds, not used in screening, on which the best design is confirmed.
    pub confirmation_seeds: u32,
    /// Minimum fraction of a design's runs that must meet the SLOs. It applies separately to the seeds used to select the design and to those
    /// used to confirm it.
    pub pass_rate: f64,
    /// The metric to minimize.
    pub minimize: String,
    /// The latency metric of the cost-latency Pareto frontier. Defaults to the first time metric that an SLO limits, or else `p99`.
    pub latency: Option<String>,
}

impl Options {
    /// The valid values of [`Self::pass_rate`].
    pub const PASS_RATES: RangeInclusive<f64> = 0.01..=1.0;
}

impl Default for Options {
    fn default() -> Self {
        Self {
            first_seed: 1,
            seeds: 20,
            confirmation_seeds: 20,
            pass_rate: 1.0,
            minimize: DEFAULT_COST_METRIC.to_owned(),
            latency: None,
        }
    }
}

/// A phase of the optimizer's search.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Phase {
    /// Every candidate design runs once, on the first seed, to estimate its cost and latency.
    Survey,
    /// The cheapest remaining designs run on a common set of seeds, and those that fail too often are dropped.
    Screening,
    /// The cheapest design that passed screening runs again on previously unused seeds.
    Confirmation,
}

/// A run scheduled for the current round, and its result once known.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct ScheduledRun {
    design: u32,
    seed: u32,
    result: Option<Measurement>,
}

/// The search for the cheapest design. See the [module documentation](self).
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Optimizer {
    #[serde(with = "super::trial::text")]
    document: Document,
    space: Space,
    options: Options,
    latency: String,
    candidates: Vec<Candidate>,
    /// Seeds on which a run did not pass, the most recent first.
    hard_seeds: Vec<u32>,
    phase: Phase,
    round: u32,
    slots: Vec<ScheduledRun>,
    /// The number of this round's runs that have been issued.
    started: u32,
    /// The number of this round's runs that have a result.
    finished: u32,
    runs: u32,
}

impl Optimizer {
    /// Prepares a search. It plans some designs to validate the input, but simulates nothing.
    ///
    /// # Errors
    /// If the scenario has no SLOs, the space is too large, a value is invalid in every combination, no node has a
    /// price, or an option is out of range.
    pub fn new(document: &Document, space: Space, options: Options) -> Result<Self, Issues> {
        validate::check_options(&options)?;
        let design = validate::check_space(document, &space, &options)?;
        let latency = options.latency.clone();
        let mut optimizer = Self {
            document: document.clone(),
            latency: latency.unwrap_or_else(|| validate::default_latency(design.plan())),
            candidates: (0..space.size()).map(Candidate::new).collect(),
            hard_seeds: Vec::new(),
            space,
            options,
            phase: Phase::Survey,
            round: 0,
            slots: Vec::new(),
            started: 0,
            finished: 0,
            runs: 0,
        };
        let candidates = optimizer.candidates.iter();
        let initial_runs =
            candidates.flat_map(|candidate| optimizer.plan_batch(candidate, 0..1, 1));
        optimizer.slots = initial_runs.collect();
        Ok(optimizer)
    }

    /// The next run to evaluate. `None` if the search is over, or must wait for the results of runs in flight.
    pub fn next_trial(&mut self) -> Option<(TrialId, DesignTrial)> {
        let round = self.round;
        let place = self.started;
        let scheduled_run = self.slots.get(place as usize)?;
        let trial = DesignTrial {
            document: self.document.clone(),
            settings: self.space.settings(scheduled_run.design),
            seed: scheduled_run.seed,
            cost: self.options.minimize.clone(),
            latency: self.latency.clone(),
        };
        self.started += 1;
        Some((TrialId { round, place }, trial))
    }

    /// Takes the result of [`DesignTrial::evaluate`]. Results may arrive in any order; a duplicate is ignored.
    pub fn record(&mut self, number: TrialId, result: Measurement) {
        let is_started = number.round == self.round && number.place < self.started;
        if !is_started || self.slots[number.place as usize].result.is_some() {
            return;
        }
        self.runs += u32::from(result.0.is_ok());
        self.slots[number.place as usize].result = Some(result);
        self.finished += 1;
        if self.finished as usize == self.slots.len() {
            self.finish_round();
        }
    }

    /// True if no more runs are needed.
    pub fn is_over(&self) -> bool {
        self.slots.is_empty()
    }

    /// The current phase of the search.
    pub fn phase(&self) -> Phase {
        self.phase
    }

    /// Number of runs so far.
    pub fn runs(&self) -> u32 {
        self.runs
    }

    /// Estimated number of runs in the whole search, for a progress bar. It grows when a promising design fails.
    pub fn expected_runs(&self) -> u32 {
        let Options { seeds, confirmation_seeds, .. } = self.options;
        let round_size = self.slots.len() as u32;
        let first_run = self.slots.first();
        let remaining_runs = first_run.map_or(0, |slot| match self.phase {
            Phase::Survey => round_size + seeds - 1 + confirmation_seeds,
            Phase::Screening | Phase::Confirmation => {
                let completed_runs = self.candidates[slot.design as usize].runs().count() as u32;
                (seeds + confirmation_seeds - completed_runs).max(round_size)
            }
        });
        self.runs + remaining_runs - self.finished
    }

    fn finish_round(&mut self) {
        for scheduled_run in std::mem::take(&mut self.slots) {
            let Some(result) = scheduled_run.result else {
                continue;
            };
            if result.0.as_ref().is_ok_and(|run| run.holds != CheckOutcome::Yes) {
                self.hard_seeds.retain(|seed| *seed != scheduled_run.seed);
                self.hard_seeds.insert(0, scheduled_run.seed);
            }
            self.candidates[scheduled_run.design as usize].record_run(result, &self.options);
        }
        (self.phase, self.slots) = self.plan_round();
        self.round += 1;
        (self.started, self.finished) = (0, 0);
    }

    fn plan_round(&self) -> (Phase, Vec<ScheduledRun>) {
        let seeds = self.options.seeds;
        let confirmation_seeds = self.options.confirmation_seeds;
        // The number of runs per design doubles each round, so a design that fails early wastes few runs.
        let screening_batch = |candidate: &Candidate| {
            let completed_runs = candidate.screening.len() as u32;
            self.plan_batch(candidate, 0..seeds, completed_runs.max(MIN_SCREENING_BATCH))
        };
        let unscreened =
            self.remaining_candidates().filter(|candidate| !self.is_screened(candidate));
        let Some(leader) = self.best_candidate() else {
            let cheapest = unscreened.min_by(|left, right| compare_cost(left, right));
            return (Phase::Screening, cheapest.map_or_default(screening_batch));
        };
        let possibly_cheaper = unscreened.filter(|candidate| candidate.may_beat(leader));
        let rival_runs: Vec<_> = possibly_cheaper.flat_map(screening_batch).collect();
        if !rival_runs.is_empty() {
            return (Phase::Screening, rival_runs);
        }
        let batch_size = MIN_CONFIRMATION_BATCH.max(leader.confirmation.len() as u32);
        (
            Phase::Confirmation,
            self.plan_batch(leader, seeds..seeds + confirmation_seeds, batch_size),
        )
    }

    /// Schedules up to `count` new runs of a design, using seeds at `offsets` from the first seed. Seeds on which other designs failed come first,
    /// because a load burst that breaks one design tends to break similar designs.
    fn plan_batch(
        &self,
        candidate: &Candidate,
        offsets: Range<u32>,
        count: u32,
    ) -> Vec<ScheduledRun> {
        let first_seed = self.options.first_seed;
        let mut used_seeds: SortedSet<_> = candidate.runs().map(|run| run.seed).collect();
        let hard_seeds = self.hard_seeds.iter().copied();
        let hard_seeds = hard_seeds.filter(|seed| offsets.contains(&seed.wrapping_sub(first_seed)));
        let all_seeds = offsets.clone().map(|offset| first_seed.wrapping_add(offset));
        let seeds = hard_seeds.chain(all_seeds).filter(|seed| used_seeds.insert(*seed));
        let schedule_run = |seed| ScheduledRun { design: candidate.design, seed, result: None };
        seeds.take(count as usize).map(schedule_run).collect()
    }

    fn remaining_candidates(&self) -> impl Iterator<Item = &Candidate> {
        let candidates = self.candidates.iter();
        candidates.filter(|candidate| candidate.rejection.is_none())
    }

    fn is_screened(&self, candidate: &Candidate) -> bool {
        candidate.screening.len() == self.options.seeds as usize
    }

    /// The cheapest design that passed on the shared seeds and has not failed its confirmation.
    fn best_candidate(&self) -> Option<&Candidate> {
        let screened = self.remaining_candidates().filter(|candidate| self.is_screened(candidate));
        screened.min_by(|left, right| compare_cost(left, right))
    }
}
