//! Latencies that look good because work fails. Failed work counts as too slow, unless a passing SLO allows those failures.

use netsplit_base::caveat::{Caveat, CaveatCode};
use netsplit_base::result_names::split_metric_id;
use netsplit_base::summary::{CheckOutcome, Sample};
use netsplit_base::time::Span;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{Derived, EvaluationContext};
use netsplit_engine::plan::{Comparison, Slo};

use crate::cause::Family;
use crate::evaluation::measure;
use crate::evaluation::proportion::SloSample;
use crate::evaluation::requests::{MeasuredRequests, resolve_metric_id};
use crate::node_kinds::topics;

/// The metrics whose SLOs say how many requests may fail.
const FAILURE_METRICS: [&str; 4] = ["availability", "error_budget", "worst_second", "burn_rate"];

/// The metrics whose SLOs say how many events may be dropped.
const DROP_METRICS: [&str; 2] = ["dead_letters", "events_lost"];

const EVENT_PERCENTILES: [&str; 2] = ["event_p99", "chain_p99"];
const EVENT_MEANS: [&str; 2] = ["event_mean", "chain_mean"];

/// The ratio of its work that a p99 or a mean may omit.
const TOLERATED_RATIO: f64 = 0.01;

/// The ids of the metrics on failures whose SLOs the run meets.
struct Allowances(Vec<String>);

impl Derived for Allowances {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let met = facts.plan.goals.iter().filter_map(|(_, goal)| {
            let Slo::Metric { id, comparison, bound } = goal else { return None };
            let (name, _) = split_metric_id(id);
            (FAILURE_METRICS.contains(&name) || DROP_METRICS.contains(&name)).then_some(())?;
            let value = measure(facts, Some(&[id])).first()?.value?;
            (comparison.holds(value, *bound) == CheckOutcome::Yes).then(|| id.clone())
        });
        Self(met.collect())
    }
}

impl Allowances {
    /// The parts of `scope` in which an SLO on one of `metrics` allows failures. `None` stands for all request types or topics.
    fn within<'a>(&'a self, metrics: &[&str], scope: Option<&'a str>) -> Vec<Option<&'a str>> {
        let mut scopes = Vec::new();
        for (name, allowed) in self.0.iter().map(|id| split_metric_id(id)) {
            if !metrics.contains(&name) || scopes.contains(&allowed) {
                continue;
            }
            if allowed.is_none() || allowed == scope {
                return vec![scope];
            }
            scopes.extend(scope.is_none().then_some(allowed));
        }
        scopes
    }
}

pub(super) fn doubt(facts: &EvaluationContext<'_>, goal: &Slo) -> Option<Caveat> {
    let Slo::Metric { id, comparison: Comparison::AtMost, bound } = goal else { return None };
    let (name, scope) = split_metric_id(id);
    let of_scope = scope.map_or_default(|scope| format!(" of {scope}"));
    let text = if Family::of(id) == Family::Latency {
        let (_, counts) = resolve_metric_id(facts, id)?;
        let failures = unexcused(facts, scope, &failure_count);
        let is_met = match SloSample::of(facts, goal) {
            Some(sample) => with_unexcused_failures(facts, goal, sample).is_met(),
            None => failures as f64 <= TOLERATED_RATIO * counts.total as f64,
        };
        (failures > 0 && !is_met).then(|| {
            format!(
                "{} of the requests failed, which would break this SLO if they counted as too slow. Only a passing SLO on `availability{of_scope}` allows those failures.",
                Unit::Share.print(failure_count(&counts) as f64 / counts.total as f64)
            )
        })
    } else if EVENT_PERCENTILES.contains(&name) || EVENT_MEANS.contains(&name) {
        let limit = EVENT_PERCENTILES.contains(&name).then(|| Span::from_secs(bound.max(0.0)));
        dropped_ratio(facts, scope, limit).map(|ratio| {
            format!(
                "{} of the events were dead-lettered or lost, which would break this SLO if they counted as too slow. Only a passing SLO on `dead_letters{of_scope}` or `events_lost{of_scope}` allows that.",
                Unit::Share.print(ratio)
            )
        })
    } else {
        None
    };
    text.map(|text| CaveatCode::UncountedFailures.with(text))
}

/// The sample of an SLO, in which the failures that no SLO allows miss any latency limit.
pub(crate) fn with_unexcused_failures(
    facts: &EvaluationContext<'_>,
    goal: &Slo,
    sample: SloSample,
) -> Sample {
    let SloSample { mut counts, latency_limit: Some(limit), is_of_successes } = sample else {
        return sample.counts;
    };
    let uncounted = |requests: &MeasuredRequests| {
        let slow = requests.latencies.above(limit).0 - requests.success_latencies.above(limit).0;
        let counted = if is_of_successes { requests.overdue_ages.len() as u64 } else { slow };
        failure_count(requests).saturating_sub(counted)
    };
    let failures = unexcused(facts, split_metric_id(goal.id()).1, &uncounted);
    counts.misses += failures;
    counts.requests += if is_of_successes { failures } else { 0 };
    counts
}

fn failure_count(requests: &MeasuredRequests) -> u64 {
    requests.known_outcomes - requests.successes
}

/// A count of failures in one request type or in all, without the types whose failures an SLO allows.
fn unexcused(
    facts: &EvaluationContext<'_>,
    scope: Option<&str>,
    count: &dyn Fn(&MeasuredRequests) -> u64,
) -> u64 {
    let count_in = |scope: Option<&str>| {
        MeasuredRequests::of_type(facts, scope).map_or(0, |requests| count(&requests))
    };
    let allowances = facts.get::<Allowances>();
    let excused = allowances.within(&FAILURE_METRICS, scope).into_iter().map(count_in);
    count_in(scope).saturating_sub(excused.sum())
}

/// The ratio of dropped events, if those that no SLO allows are too many, together with the events that took longer than `limit`.
fn dropped_ratio(
    facts: &EvaluationContext<'_>,
    topic: Option<&str>,
    limit: Option<Span>,
) -> Option<f64> {
    let (from, to) = facts.window();
    let mut times = topics::delivery_times(facts, topic);
    times.retain(|(published, _)| (from..to).contains(published));
    let dropped = times.iter().filter(|(_, handled)| handled.is_none()).count() as f64;
    let slow = times.iter().filter(|(published, handled)| {
        let latency = handled.map(|at| at.min(facts.recording.end).since(*published));
        latency.zip(limit).is_some_and(|(latency, limit)| latency > limit)
    });
    let allowances = facts.get::<Allowances>();
    let excused = DROP_METRICS.iter().flat_map(|metric| {
        let scopes = allowances.within(&[metric], topic);
        scopes.into_iter().filter_map(|scope| topics::value(facts, metric, scope))
    });
    let unexcused = dropped - excused.sum::<f64>();
    let total = times.len() as f64;
    (unexcused > 0.0 && unexcused + slow.count() as f64 > TOLERATED_RATIO * total)
        .then_some(dropped / total)
}
