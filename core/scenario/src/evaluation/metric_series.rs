//! The time series of single metrics, by request type and topic. Each line is named by its metric's id, so that an SLO finds its own.
//!
//! Only a user's design has them. A request or event counts when it is sent, so that a line has no gap while all work waits.
//! Unfinished work lasts until the end of the run.

use netsplit_base::result_names::split_metric_id;
use netsplit_base::summary::Line;
use netsplit_base::time::{Instant, Span};
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    ChartDefinition, EvaluationContext, Observer, TimeAxis, mean, quantiles,
};
use netsplit_engine::plan::{Plan, Slo};
use netsplit_engine::recording::ClientRequest;
use netsplit_engine::vocabulary::Outcome;

use super::requests::{CompletionCounts, PERCENTILES, Totals};
use crate::assumptions::custom_document;
use crate::node_kinds::topics;

pub(super) const METRIC_SERIES: Observer = Observer {
    charts: &[
        ChartDefinition {
            id: "latency_details",
            title: "Latency by the time of sending",
            unit: Unit::Seconds,
            applies: |plan| !latency_ids(plan).is_empty(),
            lines: |facts| lines(facts, latency_ids(facts.plan), request_latency),
        },
        ChartDefinition {
            id: "type_goodput",
            title: "Goodput by request type",
            unit: Unit::PerSecond,
            applies: |plan| !scoped_ids(plan, "goodput").is_empty(),
            lines: |facts| lines(facts, scoped_ids(facts.plan, "goodput"), goodput),
        },
        ChartDefinition {
            id: "fallback_ratio",
            title: "Fallback rate",
            unit: Unit::Share,
            applies: |plan| custom_document(plan).is_some(),
            lines: fallback_lines,
        },
        ChartDefinition {
            id: "event_latency",
            title: "Event latency",
            unit: Unit::Seconds,
            applies: |plan| !event_latency_ids(plan).is_empty(),
            lines: |facts| lines(facts, event_latency_ids(facts.plan), event_latency),
        },
        ChartDefinition {
            id: "topic_backlog",
            title: "Consumer lag by topic",
            unit: Unit::Count,
            applies: |plan| !scoped_ids(plan, "backlog").is_empty(),
            lines: |facts| {
                let lag: Series = |facts, _, topic| topics::backlog_levels(facts, topic);
                lines(facts, scoped_ids(facts.plan, "backlog"), lag)
            },
        },
    ],
    ..Observer::NONE
};

/// True for the id of a chart whose lines are named by the ids of their metrics.
pub fn is_metric_series(chart: &str) -> bool {
    METRIC_SERIES.charts.iter().any(|definition| definition.id == chart)
}

/// Computes the values of a metric, for one request type or topic or for all.
type Series = fn(&EvaluationContext<'_>, &str, Option<&str>) -> Vec<f64>;

fn lines(facts: &EvaluationContext<'_>, ids: Vec<String>, series: Series) -> Vec<Line> {
    let line = |id: String| {
        let (metric, scope) = split_metric_id(&id);
        let values = series(facts, metric, scope);
        Line::new(id, values)
    };
    ids.into_iter().map(line).collect()
}

/// The `defaults`, and then the metrics of the SLOs that `is_charted` accepts.
fn charted_ids(
    plan: &Plan,
    mut defaults: Vec<String>,
    is_charted: &dyn Fn(&str, Option<&str>) -> bool,
) -> Vec<String> {
    if custom_document(plan).is_none() {
        return Vec::new();
    }
    for (_, slo) in &plan.goals {
        let Slo::Metric { id, .. } = slo else { continue };
        let (metric, scope) = split_metric_id(id);
        if is_charted(metric, scope) && !defaults.contains(id) {
            defaults.push(id.clone());
        }
    }
    defaults
}

fn scoped_ids(plan: &Plan, wanted: &str) -> Vec<String> {
    charted_ids(plan, Vec::new(), &|metric, scope| metric == wanted && scope.is_some())
}

/// The chart `latency` already has the p50 and the p99 of all requests.
fn latency_ids(plan: &Plan) -> Vec<String> {
    let of_types = plan.request_types.iter().map(|name| format!("p99 of {name}"));
    charted_ids(plan, of_types.collect(), &|metric, scope| {
        let statistic = metric.trim_end_matches("_success");
        (statistic == "mean" || percentile(statistic).is_some())
            && (scope.is_some() || !matches!(metric, "p50" | "p99"))
    })
}

fn event_latency_ids(plan: &Plan) -> Vec<String> {
    let overall = topics::subscriptions(plan).next().map(|_| "event_p99".to_owned());
    charted_ids(plan, Vec::from_iter(overall), &|metric, _| {
        matches!(metric, "event_p99" | "event_mean")
    })
}

fn percentile(id: &str) -> Option<f64> {
    PERCENTILES.iter().find(|(name, _)| *name == id).map(|(_, ratio)| *ratio)
}

/// The requests of one type, or of all.
fn requests<'a>(
    facts: &EvaluationContext<'a>,
    name: Option<&str>,
) -> impl Iterator<Item = &'a ClientRequest> + use<'a> {
    let recording = facts.recording;
    let types = &facts.plan.request_types;
    let number = types.iter().position(|other| Some(other.as_str()) == name).map(|index| index + 1);
    let is_wanted = move |(id, _): &(usize, &ClientRequest)| {
        number.is_none() || recording.kinds.get(*id).map(|kind| usize::from(kind.0)) == number
    };
    recording.operations.iter().enumerate().filter(is_wanted).map(|(_, request)| request)
}

fn request_latency(facts: &EvaluationContext<'_>, metric: &str, name: Option<&str>) -> Vec<f64> {
    let statistic = metric.trim_end_matches("_success");
    let counted =
        requests(facts, name).filter(|request| statistic == metric || request.is_success());
    let end = facts.recording.end;
    let times =
        counted.map(|request| (request.arrived, request.completed.min(end).since(request.arrived)));
    sliding_latency(facts, times.collect(), percentile(statistic))
}

fn event_latency(facts: &EvaluationContext<'_>, metric: &str, topic: Option<&str>) -> Vec<f64> {
    let deliveries = topics::delivery_times(facts, topic).into_iter();
    let times = deliveries.filter_map(|(from, to)| {
        let to = to?.min(facts.recording.end);
        Some((from, to.since(from)))
    });
    sliding_latency(facts, times.collect(), percentile(metric.trim_start_matches("event_")))
}

/// A percentile, or else the mean, of the latencies in each window. Each comes with the time at which it counts.
fn sliding_latency(
    facts: &EvaluationContext<'_>,
    times: Vec<(Instant, Span)>,
    ratio: Option<f64>,
) -> Vec<f64> {
    let time_axis = TimeAxis::of(facts.recording);
    let mut bins: Vec<Vec<Span>> = vec![Vec::new(); time_axis.bins()];
    for (at, latency) in times {
        bins[time_axis.bin_of(at)].push(latency);
    }
    let value_at = |moment| {
        let mut window = bins[time_axis.bins_before(moment)].concat();
        match ratio {
            Some(ratio) => quantiles(&mut window, [ratio])[0].map(Span::as_secs),
            None => mean(&window),
        }
    };
    time_axis.moments().map(|moment| value_at(moment).unwrap_or(f64::NAN)).collect()
}

fn goodput(facts: &EvaluationContext<'_>, _: &str, name: Option<&str>) -> Vec<f64> {
    let time_axis = TimeAxis::of(facts.recording);
    let successes =
        requests(facts, name).filter(|request| request.outcome == Some(Outcome::Success));
    time_axis.rates(&time_axis.count(successes.map(|request| request.arrived)))
}

/// No line, unless a request gets a fallback or an SLO limits them.
fn fallback_lines(facts: &EvaluationContext<'_>) -> Vec<Line> {
    let (totals, counts) = (facts.get::<Totals>(), facts.get::<CompletionCounts>());
    let fallbacks = &totals.0.fallbacks;
    let is_wanted = facts.plan.wants("fallbacks") || fallbacks.iter().any(|count| *count > 0);
    let ratios = || TimeAxis::of(facts.recording).shares(fallbacks, &counts.completed);
    Vec::from_iter(is_wanted.then(|| Line::new("fallbacks", ratios())))
}
