//! The results that need an explanation: failed SLOs and verdicts, and sizeable harms that no SLO covers.

use netsplit_base::result_names::split_metric_id;
use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_base::time::Instant;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::Slo;
use netsplit_engine::recording::ClientRequest;
use netsplit_engine::vocabulary::Outcome;

use crate::cause::Family;

/// The metric whose measured parts explain the metric `id`.
fn explaining_metric(id: &str) -> &str {
    match Family::of(id) {
        Family::Failures if split_metric_id(id).0 != "availability" => "availability",
        Family::Backlog if split_metric_id(id).1.is_none() => "backlog",
        _ => id,
    }
}

/// The main metric of each family, and its range that needs no explanation without an SLO.
const MAIN_METRICS: [(&str, (f64, f64)); 4] = [
    ("availability", (0.98, 1.0)),
    ("p99", (0.0, 0.05)),
    ("leaderless", (0.0, 1.0)),
    ("event_p99", (0.0, 2.0)),
];

/// The minimum fraction of a latency that a delay must account for to explain it.
const MIN_DELAY_RATIO: f64 = 0.3;

pub(super) struct Symptom<'a> {
    /// The metric or verdict to explain.
    pub(super) id: String,
    pub(super) family: Family,
    /// True if an SLO failed.
    pub(super) is_violation: bool,
    /// The measured requests that failed, or that were as slow as the metric.
    pub(super) harmed_requests: Vec<&'a ClientRequest>,
    /// The latency to explain, in seconds: that of the metric, or the timeout if most failures are timeouts.
    latency: Option<f64>,
}

impl<'a> Symptom<'a> {
    /// The symptoms of a run, the worst first. A run that lacks some of its requests has none.
    pub(super) fn all(facts: &EvaluationContext<'a>, summary: &Summary) -> Vec<Self> {
        let mut symptoms: Vec<Self> = Vec::new();
        let mut covered = Vec::new();
        if summary.truncated.is_some() || facts.recording.sampled > 0 {
            return symptoms;
        }
        let value = |id: &str| summary.metric(id)?.value;
        let mut add = |family, id: &str, is_violation| {
            if symptoms.iter().all(|known| known.id != id) {
                symptoms.push(Self::new(facts, family, id, value(id).unwrap_or(0.0), is_violation));
            }
        };
        for ((_, goal), result) in facts.plan.goals.iter().zip(&summary.objectives) {
            let (Slo::Metric { id, .. } | Slo::Verdict(id)) = goal;
            let family = Family::of(id);
            if result.holds == CheckOutcome::No {
                add(family, explaining_metric(id), true);
            }
            covered.extend((result.holds != CheckOutcome::Undecided).then_some(family));
        }
        for verdict in summary.verdicts.iter().filter(|verdict| verdict.holds == CheckOutcome::No) {
            add(Family::Other, &verdict.id, false);
        }
        for (id, (min, max)) in MAIN_METRICS {
            let family = Family::of(id);
            if !covered.contains(&family)
                && value(id).is_some_and(|value| !(min..=max).contains(&value))
            {
                add(family, explaining_metric(id), false);
            }
        }
        symptoms
    }

    fn new(
        facts: &EvaluationContext<'a>,
        family: Family,
        id: &str,
        value: f64,
        is_violation: bool,
    ) -> Self {
        let seconds =
            |request: &ClientRequest| request.latency_until(facts.recording.end).as_secs();
        let is_harmed = |request: &&ClientRequest| match family {
            Family::Failures => !request.is_success(),
            Family::Latency => seconds(request) >= value,
            _ => false,
        };
        let requests: Vec<_> = facts.measured().iter().filter(is_harmed).collect();
        let timeouts = requests
            .iter()
            .filter(|request| matches!(request.outcome, None | Some(Outcome::Timeout)));
        let (count, sum) =
            timeouts.fold((0, 0.0), |(count, sum), request| (count + 1, sum + seconds(request)));
        let latency = match family {
            Family::Latency => Some(value),
            _ => (2 * count > requests.len()).then(|| sum / count as f64),
        };
        Self { id: id.to_owned(), family, is_violation, harmed_requests: requests, latency }
    }

    /// True if a delay of so many seconds is a large part of the latency. A delay far above it is off the requests' path, unless they time out.
    pub(super) fn is_explained_by(&self, delay: f64) -> bool {
        self.latency.is_some_and(|latency| {
            delay >= MIN_DELAY_RATIO * latency
                && (delay <= 2.0 * latency || self.family == Family::Failures)
        })
    }

    /// The fraction of harmed requests in flight during `periods`, if it exceeds one half. The periods must be sorted and disjoint.
    pub(super) fn majority_ratio_during(&self, periods: &[(Instant, Instant)]) -> Option<f64> {
        let overlapping = self.harmed_requests.iter().filter(|request| {
            let next = periods.get(periods.partition_point(|(_, to)| *to < request.arrived));
            next.is_some_and(|(from, _)| *from <= request.completed)
        });
        Some(overlapping.count() as f64 / self.harmed_requests.len() as f64)
            .filter(|ratio| *ratio > 0.5)
    }
}
