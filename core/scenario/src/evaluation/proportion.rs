//! SLOs that limit the ratio of requests that fail or are slow. `p99 <= 250ms` allows 1 % to take longer than 250 ms.

use netsplit_base::time::Span;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::Facts;
use netsplit_engine::plan::{Comparison, Goal};

use super::confidence;
use super::requests::{Counts, Grace, PERCENTILES, UsualLatency, allowed_failures, select};

/// The measured requests of one or more runs, against one SLO.
#[derive(Clone, Copy, Debug)]
pub(super) struct Proportion {
    requests: u64,
    /// The requests that miss the SLO, or may still do so.
    misses: u64,
    /// The ratio of requests that may miss the SLO.
    pub(super) allowed: f64,
    /// For a percentile SLO, the latency above which a request misses it.
    limit: Option<f64>,
}

impl Proportion {
    pub(super) fn of(facts: &Facts<'_>, goal: &Goal) -> Option<Self> {
        let Goal::Metric {
            id,
            comparison,
            bound,
        } = goal
        else {
            return None;
        };
        let (metric, counts) = select(facts, id)?;
        let failures = counts.judged - counts.successes;
        let (misses, allowed) = match (metric, comparison) {
            ("availability", Comparison::AtLeast) => (failures, 1.0 - bound),
            ("error_budget", Comparison::AtMost) => {
                (failures, bound * allowed_failures(facts.plan)?)
            }
            ("fallbacks", Comparison::AtMost) => (counts.fallbacks, *bound),
            (_, Comparison::AtMost) => return Self::of_percentile(facts, metric, &counts, *bound),
            (_, Comparison::AtLeast) => return None,
        };
        Some(Self {
            requests: counts.judged,
            misses,
            allowed,
            limit: None,
        })
    }

    fn of_percentile(facts: &Facts<'_>, metric: &str, counts: &Counts, bound: f64) -> Option<Self> {
        let of_successes = metric.strip_suffix("_success");
        let mut percentiles = PERCENTILES.iter();
        let (_, share) = percentiles.find(|&&(id, _)| id == of_successes.unwrap_or(metric))?;
        let limit = Span::from_secs(bound.max(0.0));
        let is_usual = || facts.get::<UsualLatency>().0 <= limit;
        let pending = counts
            .pending
            .iter()
            .filter(|age| **age > limit || !is_usual());
        let unfinished = counts.overdue.iter().chain(pending);
        // An unfinished request is among the latencies with its age, but not among those of the successes.
        let (requests, misses) = if of_successes.is_some() {
            let unfinished = unfinished.count() as u64;
            let slow = counts.success_latencies.above(limit).0;
            (counts.successes + unfinished, slow + unfinished)
        } else {
            let within_limit = unfinished.filter(|age| **age <= limit).count() as u64;
            (counts.all, counts.latencies.above(limit).0 + within_limit)
        };
        Some(Self {
            requests,
            misses,
            allowed: 1.0 - share,
            limit: Some(bound),
        })
    }

    /// True if the SLO is met when `excused` of its misses are left out.
    fn is_met_without(&self, excused: usize) -> bool {
        let [misses, requests] =
            [self.misses, self.requests].map(|count| count.saturating_sub(excused as u64) as f64);
        misses <= self.allowed * requests + 1e-9
    }

    /// Adds the requests of another run.
    pub(super) fn pooled(self, other: Self) -> Self {
        Self {
            requests: self.requests + other.requests,
            misses: self.misses + other.misses,
            ..self
        }
    }

    /// A warning if the sample is too small to confirm the SLO. `advice` says how to get a given multiple of the requests.
    ///
    /// An SLO that allows no miss is a statement about the simulated requests only.
    pub(super) fn warning(&self, advice: &dyn Fn(f64) -> String) -> Option<String> {
        let (requests, misses, allowed) = (self.requests, self.misses, self.allowed);
        let is_testable = requests > 0 && allowed > 0.0 && allowed < 1.0;
        if !is_testable || confidence::excludes(requests, misses, allowed) {
            return None;
        }
        let bound = confidence::upper_bound(requests, misses);
        // Rounding must not raise the bound to the SLO.
        let scale = [(1e-4, 1e6), (1e-3, 1e5), (0.1, 1e4)].into_iter();
        let scale = scale
            .filter(|&(limit, _)| bound < limit)
            .map(|(_, scale)| scale)
            .next()
            .unwrap_or(1e3);
        let confirmed_ratio = Unit::Share.print(1.0 - (bound * scale).ceil() / scale);
        let criterion = self.limit.map_or_else(
            || "meet it".to_owned(),
            |limit| format!("take {} or less", Unit::Seconds.print(limit)),
        );
        let remedy = confidence::needed(requests, misses, allowed).map_or_else(
            || "The result is too close to the SLO for a larger sample to decide it.".to_owned(),
            |needed| {
                let (count, factor) = (round_up(needed), needed / requests as f64);
                format!(
                    "About {count} requests would decide it: {}.",
                    advice(factor)
                )
            },
        );
        let [requests, misses] = [requests, misses].map(|count| Unit::Count.print(count as f64));
        Some(format!(
            "The sample is too small to confirm this SLO. {misses} of {requests} requests missed it, which shows only that at least {confirmed_ratio} {criterion} (95 % confidence). {remedy}"
        ))
    }
}

/// Prints a number, rounded up to two significant digits.
pub(super) fn round_up(value: f64) -> String {
    let mut step = 1.0;
    while value > 100.0 * step {
        step *= 10.0;
    }
    Unit::Count.print((value / step).ceil() * step)
}

/// How the requests that are in flight at the end of a run affect an SLO.
pub(crate) enum InFlight {
    /// The requests in flight cannot change the SLO's result.
    Irrelevant,
    /// The requests in flight can change the SLO's result.
    Decisive,
    /// The SLO fails only because of requests in flight that have waited longer than any successful request.
    Overdue,
}

impl InFlight {
    /// Classifies an SLO on a request metric, given whether it has passed.
    pub(crate) fn of(facts: &Facts<'_>, goal: &Goal, has_passed: bool) -> Self {
        let Goal::Metric {
            id,
            comparison,
            bound,
        } = goal
        else {
            return Self::Irrelevant;
        };
        let selected = select(facts, id).filter(|(_, counts)| counts.ended < counts.all);
        let Some((metric, counts)) = selected else {
            return Self::Irrelevant;
        };
        let is_young = |age: &&Span| **age < facts.get::<Grace>().possible;
        let may_succeed = counts.overdue.iter().filter(is_young).count();
        let counts_failures = matches!(metric, "availability" | "error_budget");
        match (Proportion::of(facts, goal), has_passed) {
            (Some(sample), true) if sample.limit.is_some() && !sample.is_met_without(0) => {
                Self::Decisive
            }
            (Some(sample), false) if counts_failures && sample.is_met_without(may_succeed) => {
                Self::Decisive
            }
            (Some(sample), false)
                if counts_failures && sample.is_met_without(counts.overdue.len()) =>
            {
                Self::Overdue
            }
            (None, true)
                if *comparison == Comparison::AtMost
                    && worst_mean(facts, metric, &counts) > *bound =>
            {
                Self::Decisive
            }
            _ => Self::Irrelevant,
        }
    }
}

/// The mean latency if pending requests take as long as the slowest usual one, and overdue requests never end; 0 for other metrics.
fn worst_mean(facts: &Facts<'_>, metric: &str, counts: &Counts) -> f64 {
    let (mean, usual) = (counts.latencies.mean(), facts.get::<UsualLatency>().0);
    let remaining_times = counts
        .pending
        .iter()
        .map(|age| usual.as_secs() - age.as_secs());
    match metric {
        "mean" | "mean_success" if !counts.overdue.is_empty() => f64::INFINITY,
        "mean" => mean.unwrap_or(0.0) + remaining_times.sum::<f64>().max(0.0) / counts.all as f64,
        _ => 0.0,
    }
}
