//! The result of an optimization.

use netsplit_base::collections::SortedSet;
use netsplit_base::sort;
use netsplit_base::summary::CheckOutcome;
use netsplit_base::unit::Unit;
use netsplit_scenario::assumptions::is_cost;
use netsplit_scenario::runner::catalogue;
use serde::{Deserialize, Serialize};

use super::Optimizer;
use super::candidate::{Candidate, compare_cost, mean};
use crate::experiment::seeds::Design;
use crate::experiment::{Probability, space};

/// Confidence level of [`Confirmation::min_pass_rate`].
const CONFIDENCE: f64 = 0.95;

/// The optimizer's conclusion about one candidate design.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Status {
    /// The design passed both screening and confirmation on previously unused seeds.
    Confirmed,
    /// The design has not failed, but did not run on every seed because it costs at least as much as the winner.
    Unconfirmed,
    /// The design missed its SLOs in too many runs to reach the required pass rate.
    Failed,
    /// Too many runs were truncated or left an SLO undecided.
    Inconclusive,
    /// This combination of values is not a valid scenario.
    Invalid,
}

/// A candidate design (one combination of parameter values) and its measurements.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct DesignResult {
    /// The name and value of each varied parameter, as `--set` takes them.
    pub settings: Vec<(String, String)>,
    /// The optimizer's conclusion about this design, such as confirmed or failed.
    pub status: Status,
    /// Mean of the minimized metric over the design's screening runs.
    pub cost: Option<f64>,
    /// Mean of the latency metric over the design's screening runs.
    pub latency: Option<f64>,
    /// True if the end of a run cut off `latency`, so that the true value is at least this.
    #[serde(default)]
    pub is_latency_lower_bound: bool,
    /// Number of runs of this design, in screening and confirmation together.
    pub runs: u32,
    /// Number of runs that passed.
    pub passed: u32,
    /// Why the design is invalid, or else the seed and failure reasons of its first run that did not pass.
    pub reason: Option<String>,
}

/// The results of rerunning the winning design on seeds that were not used to select it.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Confirmation {
    /// The first of the consecutive confirmation seeds.
    pub first_seed: u32,
    /// Number of confirmation runs.
    pub runs: u32,
    /// Number of runs that passed.
    pub passed: u32,
    /// Number of designs that reached confirmation, including the winner.
    pub attempts: u32,
    /// Lower confidence bound on the probability that a run of the winning design meets the SLOs, corrected for multiple comparisons (see
    /// [`Self::attempts`]).
    pub min_pass_rate: f64,
    /// The confidence level of [`Self::min_pass_rate`]: 0.95.
    pub confidence: f64,
    /// Verdicts (built-in checks) that failed in some run of the winning design. A verdict affects the search only if it is listed as an SLO.
    pub failed_verdicts: Vec<String>,
}

/// The number of simulation runs that an optimization used, by phase.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct RunCounts {
    /// Number of runs on the screening seeds, which all designs share.
    pub screening: u32,
    /// Number of runs on the confirmation seeds.
    pub confirmation: u32,
    /// The sum of `screening` and `confirmation`.
    pub total: u32,
    /// For comparison, the number of runs that an exhaustive search would need: every valid design on every screening seed.
    pub exhaustive: u32,
}

/// The result of an optimization.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Outcome {
    /// The overall result: passed if a design was confirmed to meet the SLOs, and failed if every design failed.
    ///
    /// The result is inconclusive instead if the search is unfinished, or if a design with inconclusive runs might have won.
    pub holds: CheckOutcome,
    /// The cheapest confirmed design. Ties go to the design that comes first in the parameter space.
    pub winner: Option<DesignResult>,
    /// The winning design's results on the confirmation seeds; `None` if there is no winner.
    pub confirmation: Option<Confirmation>,
    /// If there is no winner, the design that came closest to its SLOs.
    pub closest: Option<DesignResult>,
    /// Inconclusive designs that might have won, cheapest first.
    pub inconclusive: Vec<DesignResult>,
    /// The Pareto frontier of cost and latency, cheapest first. Rejected designs appear only below the cost of the
    /// cheapest surviving design, because failing fast can look like low latency.
    pub frontier: Vec<DesignResult>,
    /// Every design that has a result, in the enumeration order of the parameter space.
    pub designs: Vec<DesignResult>,
    /// Id and unit of the minimized metric.
    pub cost_metric: (String, Unit),
    /// Id and unit of the latency metric.
    pub latency_metric: (String, Unit),
    /// The number of simulation runs used, by phase.
    pub runs: RunCounts,
    /// The guesses that the result depends on, such as placeholder prices or assumed capacity, in sentences.
    #[serde(default)]
    pub assumptions: Vec<String>,
}

impl Status {
    /// The lower-case name of the status, such as `confirmed`.
    pub fn word(self) -> &'static str {
        match self {
            Self::Confirmed => "confirmed",
            Self::Unconfirmed => "unconfirmed",
            Self::Failed => "failed",
            Self::Inconclusive => "inconclusive",
            Self::Invalid => "invalid",
        }
    }

    /// True if the design is ruled out: its status is `Failed`, `Inconclusive` or `Invalid`.
    pub fn is_rejected(self) -> bool {
        !matches!(self, Self::Confirmed | Self::Unconfirmed)
    }
}

impl DesignResult {
    /// The settings in one line: `replicas=4, attempts=2`.
    pub fn label(&self) -> String {
        space::label(&self.settings)
    }

    /// The design's `(cost, latency)`, if both were measured.
    pub fn point(&self) -> Option<(f64, f64)> {
        self.cost.zip(self.latency)
    }
}

impl Outcome {
    /// The designs to plot, cheapest first: the Pareto frontier plus the winner, even if the winner is not on the frontier. Without a winner,
    /// [`Self::closest`] is added instead.
    pub fn frontier_with_winner(&self) -> Vec<&DesignResult> {
        let mut designs: Vec<_> = self.frontier.iter().collect();
        let best = self.winner.as_ref().or(self.closest.as_ref());
        if let Some(best) = best.filter(|best| !designs.contains(best)) {
            let index = designs.partition_point(|design| design.cost < best.cost);
            designs.insert(index, best);
        }
        designs
    }

    /// True if at least two designs have a measured cost and all those costs are equal. The winner is then the first passing design in
    /// enumeration order.
    pub fn has_equal_costs(&self) -> bool {
        let costs: Vec<_> = self.designs.iter().filter_map(|design| design.cost).collect();
        costs.len() > 1 && costs.iter().all(|cost| cost.total_cmp(&costs[0]).is_eq())
    }
}

impl Confirmation {
    /// Two sentences for display: how many confirmation runs passed, and the lower confidence bound on the pass rate.
    pub fn says(&self) -> String {
        format!(
            "The design passed on {} of {} fresh seeds. With {:.0} % confidence, the design's true pass rate is at least {} %.",
            self.passed,
            self.runs,
            self.confidence * 100.0,
            (self.min_pass_rate * 1000.0).floor() / 10.0
        )
    }
}

impl Optimizer {
    /// The result of the optimization. While the search is still running, it covers only completed batches of runs and has no winner.
    pub fn outcome(&self) -> Outcome {
        let winner = self.best_candidate().filter(|_| self.is_over());
        let result = |candidate: &Candidate| self.design_result(candidate, winner);
        let mut inconclusive: Vec<_> = self
            .candidates
            .iter()
            .filter(|candidate| candidate.rejection == Some(Status::Inconclusive))
            .filter(|candidate| {
                winner.is_none_or(|winner| {
                    candidate.cost.is_none() || compare_cost(candidate, winner).is_lt()
                })
            })
            .collect();
        sort::by(&mut inconclusive, |left, right| compare_cost(left, right));
        let candidates = self.candidates.iter();
        let evaluated_candidates = candidates
            .filter(|candidate| candidate.error.is_some() || !candidate.screening.is_empty());
        let designs: Vec<_> = evaluated_candidates.map(result).collect();
        let catalogue = catalogue();
        let id_and_unit = |id: &str| (id.to_owned(), catalogue.unit_of(id).unwrap_or(Unit::Count));
        Outcome {
            assumptions: self.assumptions(inconclusive.first().copied().or(winner)),
            holds: match (self.is_over() && inconclusive.is_empty(), winner) {
                (false, _) => CheckOutcome::Undecided,
                (true, Some(_)) => CheckOutcome::Yes,
                (true, None) => CheckOutcome::No,
            },
            winner: winner.map(result),
            confirmation: winner.map(|winner| self.confirmation(winner)),
            closest: self.closest_to_passing().map(result),
            inconclusive: inconclusive.into_iter().map(result).collect(),
            frontier: frontier(&designs),
            designs,
            cost_metric: id_and_unit(&self.options.minimize),
            latency_metric: id_and_unit(&self.latency),
            runs: self.run_counts(),
        }
    }

    /// Lists the assumptions behind `cheapest`, the cheapest design that has not failed. Falls back to the design that came closest to its SLOs.
    fn assumptions(&self, cheapest: Option<&Candidate>) -> Vec<String> {
        let build_design = |candidate: &Candidate| {
            Design::with(&self.document, &self.space.settings(candidate.design)).ok()
        };
        let Some(design) = cheapest.or_else(|| self.closest_to_passing()).and_then(build_design)
        else {
            return Vec::new();
        };
        let assumptions = &design.plan().assumptions;
        let mut caveats = assumptions.caveats();
        if is_cost(&self.options.minimize)
            || is_cost(&self.latency)
            || design.plan().wants(super::DEFAULT_COST_METRIC)
        {
            caveats.extend(assumptions.prices.clone());
        }
        caveats
    }

    fn design_result(&self, candidate: &Candidate, winner: Option<&Candidate>) -> DesignResult {
        let is_winner = winner.is_some_and(|winner| winner.design == candidate.design);
        let failed_run = candidate.runs().find(|run| run.holds != CheckOutcome::Yes);
        let failure_reason =
            failed_run.map(|run| format!("on seed {}, {}", run.seed, run.reasons.join("; ")));
        DesignResult {
            settings: self.space.settings(candidate.design),
            status: match candidate.rejection {
                Some(status) => status,
                None if is_winner => Status::Confirmed,
                None => Status::Unconfirmed,
            },
            cost: candidate.cost,
            latency: mean(candidate.screening.iter().filter_map(|run| run.latency)),
            is_latency_lower_bound: candidate
                .screening
                .iter()
                .any(|run| run.is_latency_lower_bound),
            runs: candidate.runs().count() as u32,
            passed: candidate.runs().filter(|run| run.holds == CheckOutcome::Yes).count() as u32,
            reason: candidate.error.clone().or(failure_reason),
        }
    }

    fn confirmation(&self, winner: &Candidate) -> Confirmation {
        let candidates = self.candidates.iter();
        let attempts =
            candidates.filter(|candidate| !candidate.confirmation.is_empty()).count() as u32;
        let confirmation_runs = winner.confirmation.iter();
        let pass_rate = Probability {
            runs: confirmation_runs.len() as u32,
            times: confirmation_runs.filter(|run| run.holds == CheckOutcome::Yes).count() as u32,
        };
        // Alpha spending: attempt k gets 1 / (k (k + 1)) of the error probability, which sums to 1 over all attempts.
        let alpha = (1.0 - CONFIDENCE) / f64::from(attempts * (attempts + 1));
        let verdicts = winner.runs().flat_map(|run| &run.failed_verdicts);
        let verdicts: SortedSet<_> = verdicts.cloned().collect();
        Confirmation {
            first_seed: self.options.first_seed.wrapping_add(self.options.seeds),
            runs: pass_rate.runs,
            passed: pass_rate.times,
            attempts,
            min_pass_rate: pass_rate.lower_bound(alpha),
            confidence: CONFIDENCE,
            failed_verdicts: verdicts.into_iter().collect(),
        }
    }

    /// If every design was rejected, returns the design with the smallest mean distance from its SLOs.
    fn closest_to_passing(&self) -> Option<&Candidate> {
        if self.remaining_candidates().next().is_some() {
            return None;
        }
        let candidates = self.candidates.iter();
        let shortfalls = candidates.filter_map(|candidate| {
            Some((mean(candidate.runs().map(|run| run.shortfall))?, candidate))
        });
        let closest =
            shortfalls.min_by(|a, b| a.0.total_cmp(&b.0).then_with(|| compare_cost(a.1, b.1)));
        closest.map(|(_, candidate)| candidate)
    }

    fn run_counts(&self) -> RunCounts {
        let sum = |count: fn(&Candidate) -> usize| {
            self.candidates.iter().map(count).sum::<usize>() as u32
        };
        let screening = sum(|candidate| candidate.screening.len());
        let confirmation = sum(|candidate| candidate.confirmation.len());
        RunCounts {
            screening,
            confirmation,
            total: screening + confirmation,
            exhaustive: sum(|candidate| usize::from(candidate.error.is_none()))
                * self.options.seeds,
        }
    }
}

/// See [`Outcome::frontier`].
fn frontier(designs: &[DesignResult]) -> Vec<DesignResult> {
    let designs = designs.iter();
    let (rejected, survivors): (Vec<_>, Vec<_>) =
        designs.partition(|design| design.status.is_rejected());
    let survivors = pareto_frontier(&survivors);
    let mut frontier = pareto_frontier(&rejected);
    frontier.retain(|design| survivors.first().is_none_or(|cheapest| design.cost < cheapest.cost));
    frontier.into_iter().chain(survivors).cloned().collect()
}

/// The designs that are faster than every cheaper one, cheapest first.
fn pareto_frontier<'a>(designs: &[&'a DesignResult]) -> Vec<&'a DesignResult> {
    let points = designs.iter().filter_map(|design| Some((design.point()?, *design)));
    let mut points: Vec<_> = points.collect();
    sort::by(&mut points, |(a, _), (b, _)| a.0.total_cmp(&b.0).then(a.1.total_cmp(&b.1)));
    let mut min_latency = f64::INFINITY;
    points.retain(|((_, latency), _)| {
        let is_faster = *latency < min_latency;
        min_latency = min_latency.min(*latency);
        is_faster
    });
    points.into_iter().map(|(_, design)| design).collect()
}
