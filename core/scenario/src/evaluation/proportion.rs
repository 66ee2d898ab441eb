//! SLOs that limit the ratio of requests that fail or are slow. `p99 <= 250ms` allows 1 % to take longer than 250 ms.

use netsplit_base::summary::Sample;
use netsplit_base::time::Span;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::{Comparison, Slo};

use super::requests::{
    GracePeriods, MeasuredRequests, PERCENTILES, UsualLatency, allowed_failure_ratio,
    resolve_metric_id,
};

/// The measured requests of a run, against one SLO.
#[derive(Clone, Copy, Debug)]
pub(crate) struct SloSample {
    pub(crate) counts: Sample,
    /// For a percentile SLO, the latency above which a request misses it.
    pub(super) latency_limit: Option<Span>,
    /// True for a percentile that leaves out failed requests.
    pub(super) is_of_successes: bool,
}

impl SloSample {
    pub(crate) fn of(facts: &EvaluationContext<'_>, goal: &Slo) -> Option<Self> {
        let Slo::Metric { id, comparison, bound } = goal else {
            return None;
        };
        let (metric, counts) = resolve_metric_id(facts, id)?;
        let failures = counts.known_outcomes - counts.successes;
        let (misses, allowed) = match (metric, comparison) {
            ("availability", Comparison::AtLeast) => (failures, 1.0 - bound),
            ("error_budget", Comparison::AtMost) => {
                (failures, bound * allowed_failure_ratio(facts.plan)?)
            }
            ("fallbacks", Comparison::AtMost) => (counts.fallbacks, *bound),
            (_, Comparison::AtMost) => return Self::of_percentile(facts, metric, &counts, *bound),
            (_, Comparison::AtLeast) => return None,
        };
        let counts =
            Sample { requests: counts.known_outcomes, misses, allowed_miss_ratio: allowed };
        Some(Self { counts, latency_limit: None, is_of_successes: false })
    }

    fn of_percentile(
        facts: &EvaluationContext<'_>,
        metric: &str,
        counts: &MeasuredRequests,
        bound: f64,
    ) -> Option<Self> {
        let of_successes = metric.strip_suffix("_success");
        let mut percentiles = PERCENTILES.iter();
        let (_, share) = percentiles.find(|&&(id, _)| id == of_successes.unwrap_or(metric))?;
        let latency_limit = Span::from_secs(bound.max(0.0));
        let is_usual = || facts.get::<UsualLatency>().0 <= latency_limit;
        let pending = counts.pending_ages.iter().filter(|age| **age > latency_limit || !is_usual());
        let unfinished = counts.overdue_ages.iter().chain(pending);
        // An unfinished request is among the latencies with its age, but not among those of the successes.
        let (requests, misses) = if of_successes.is_some() {
            let unfinished = unfinished.count() as u64;
            let slow_count = counts.success_latencies.above(latency_limit).0;
            (counts.successes + unfinished, slow_count + unfinished)
        } else {
            let within_limit = unfinished.filter(|age| **age <= latency_limit).count() as u64;
            (counts.total, counts.latencies.above(latency_limit).0 + within_limit)
        };
        Some(Self {
            counts: Sample { requests, misses, allowed_miss_ratio: 1.0 - share },
            latency_limit: Some(latency_limit),
            is_of_successes: of_successes.is_some(),
        })
    }

    /// True if the SLO is met when `excused` of its misses are left out.
    fn is_met_without(&self, excused: usize) -> bool {
        let [misses, requests] = [self.counts.misses, self.counts.requests]
            .map(|count| count.saturating_sub(excused as u64));
        Sample { requests, misses, ..self.counts }.is_met()
    }
}

/// How the requests that are in flight at the end of a run affect an SLO.
pub(crate) enum InFlightEffect {
    /// The requests in flight cannot change the SLO's result.
    Irrelevant,
    /// The requests in flight can change the SLO's result.
    Decisive,
    /// The SLO fails only because of requests in flight that have waited longer than any successful request.
    Overdue,
}

impl InFlightEffect {
    /// Classifies an SLO on a request metric, given whether it has passed.
    pub(crate) fn of(facts: &EvaluationContext<'_>, goal: &Slo, has_passed: bool) -> Self {
        let Slo::Metric { id, comparison, bound } = goal else {
            return Self::Irrelevant;
        };
        let selected =
            resolve_metric_id(facts, id).filter(|(_, counts)| counts.ended < counts.total);
        let Some((metric, counts)) = selected else {
            return Self::Irrelevant;
        };
        let is_young = |age: &&Span| **age < facts.get::<GracePeriods>().max_success_age;
        let may_succeed = counts.overdue_ages.iter().filter(is_young).count();
        let counts_failures = matches!(metric, "availability" | "error_budget");
        match (SloSample::of(facts, goal), has_passed) {
            (Some(sample), true) if sample.latency_limit.is_some() && !sample.is_met_without(0) => {
                Self::Decisive
            }
            (Some(sample), false) if counts_failures && sample.is_met_without(may_succeed) => {
                Self::Decisive
            }
            (Some(sample), false)
                if counts_failures && sample.is_met_without(counts.overdue_ages.len()) =>
            {
                Self::Overdue
            }
            (None, true)
                if *comparison == Comparison::AtMost
                    && worst_case_mean(facts, metric, &counts) > *bound =>
            {
                Self::Decisive
            }
            _ => Self::Irrelevant,
        }
    }
}

/// The mean latency if pending requests take as long as the slowest usual one, and overdue requests never end; 0 for other metrics.
fn worst_case_mean(facts: &EvaluationContext<'_>, metric: &str, counts: &MeasuredRequests) -> f64 {
    let mean = counts.latencies.mean();
    let usual = facts.get::<UsualLatency>().0;
    let remaining_times = counts.pending_ages.iter().map(|age| usual.as_secs() - age.as_secs());
    match metric {
        "mean" | "mean_success" if !counts.overdue_ages.is_empty() => f64::INFINITY,
        "mean" => mean.unwrap_or(0.0) + remaining_times.sum::<f64>().max(0.0) / counts.total as f64,
        _ => 0.0,
    }
}
