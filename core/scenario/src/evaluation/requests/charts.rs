//! Charts of requests, threads and attempts. A request is counted when it is sent, so that an outage shows while requests hang.

use netsplit_base::summary::Line;
use netsplit_base::time::Span;
use netsplit_base::topology::NodeShape;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    ChartDefinition, Derived, EvaluationContext, TimeAxis, always, ratio,
};
use netsplit_engine::plan::{Capacity, Plan};
use netsplit_engine::recording::ProcessBin;
use netsplit_engine::recording::latency_set::LatencySet;
use netsplit_engine::recording::totals::TypeTotals;

use crate::evaluation::harms::has_failed;
use crate::evaluation::{replica_counts, totals};

use super::counts::Totals;
use super::of_types;

pub(super) const CHARTS: [ChartDefinition; 7] = [
    ChartDefinition {
        id: "latency",
        title: "Latency, including failures",
        unit: Unit::Seconds,
        applies: always,
        lines: latency_lines,
    },
    ChartDefinition {
        id: "answers",
        title: "Requests",
        unit: Unit::PerSecond,
        applies: always,
        lines: request_rates,
    },
    ChartDefinition {
        id: "availability",
        title: "Availability",
        unit: Unit::Share,
        applies: always,
        lines: |facts| {
            let overall =
                Line::new("availability", facts.get::<CompletionCounts>().availability(facts));
            std::iter::once(overall).chain(of_types::availability_lines(facts)).collect()
        },
    },
    ChartDefinition {
        id: "utilisation",
        title: "Thread utilisation",
        unit: Unit::Share,
        applies: always,
        lines: utilisation_lines,
    },
    ChartDefinition {
        id: "queue",
        title: "Queue length",
        unit: Unit::Count,
        applies: always,
        lines: queue_lines,
    },
    ChartDefinition {
        id: "attempts",
        title: "Attempts",
        unit: Unit::PerSecond,
        applies: always,
        lines: attempt_lines,
    },
    ChartDefinition {
        id: "messages",
        title: "Peer messages",
        unit: Unit::PerSecond,
        applies: has_peers,
        lines: peer_message_lines,
    },
];

/// True if the replicas of any node exchange messages.
pub(super) fn has_peers(plan: &Plan) -> bool {
    plan.shape.peer_routes.iter().any(Option::is_some)
}

fn latency_lines(facts: &EvaluationContext<'_>) -> Vec<Line> {
    let time_axis = TimeAxis::of(facts.recording);
    let totals = facts.get::<Totals>();
    let mut p50_values = Vec::new();
    let mut p99_values = Vec::new();
    for moment in time_axis.moments() {
        let mut window = LatencySet::merged(&totals.0.latencies[time_axis.bins_before(moment)]);
        let quantiles = window.quantiles([0.5, 0.99]);
        let [p50, p99] = quantiles.map(|quantile| quantile.map_or(f64::NAN, Span::as_secs));
        p50_values.push(p50);
        p99_values.push(p99);
    }
    vec![Line::new("p50", p50_values), Line::new("p99", p99_values)]
}

/// Counts of the requests that ended or are overdue, and of those that succeeded, by the bin in which they were sent.
pub(in crate::evaluation) struct CompletionCounts {
    pub(in crate::evaluation) completed: Vec<u64>,
    successes: Vec<u64>,
}

impl CompletionCounts {
    pub(super) fn new(facts: &EvaluationContext<'_>, types: &[TypeTotals]) -> Self {
        let bins = types.first().map_or(0, |totals| totals.ended.len());
        let mut all = vec![0; bins];
        let mut successes = vec![0; bins];
        for (bin, ended) in types.iter().flat_map(|totals| totals.ended.iter().enumerate()) {
            all[bin] += ended.0;
            successes[bin] += ended.1;
        }
        let time_axis = TimeAxis::of(facts.recording);
        let unfinished = types.iter().flat_map(|totals| &totals.unfinished);
        for request in unfinished.filter(|request| has_failed(facts, request)) {
            all[time_axis.bin_of(request.arrived)] += 1;
        }
        Self { completed: all, successes }
    }

    /// The number of failed requests in each bin.
    pub(in crate::evaluation) fn failures(&self) -> impl Iterator<Item = u64> {
        let bins = self.completed.iter().zip(&self.successes);
        bins.map(|(total, successes)| total - successes)
    }

    pub(super) fn availability(&self, facts: &EvaluationContext<'_>) -> Vec<f64> {
        TimeAxis::of(facts.recording).shares(&self.successes, &self.completed)
    }
}

impl Derived for CompletionCounts {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        Self::new(facts, &facts.get::<Totals>().0.types)
    }
}

/// Rates of offered requests, and of each outcome. As in goodput, a fallback is not a success.
fn request_rates(facts: &EvaluationContext<'_>) -> Vec<Line> {
    let time_axis = TimeAxis::of(facts.recording);
    let offered = &facts.get::<Totals>().0.offered;
    let ends = facts.get::<CompletionCounts>();
    let failures: Vec<_> = ends.failures().collect();
    let fallbacks = &facts.get::<Totals>().0.fallbacks;
    let mut successes = ends.successes.clone();
    for (count, fallback_count) in successes.iter_mut().zip(fallbacks) {
        *count -= fallback_count;
    }
    let mut lines = vec![
        Line::new("offered", time_axis.rates(offered)),
        Line::new("success", time_axis.rates(&successes)),
        Line::new("failure", time_axis.rates(&failures)),
    ];
    if fallbacks.iter().any(|count| *count > 0) {
        lines.push(Line::new("fallback", time_axis.rates(fallbacks)));
    }
    lines
}

/// A line for each node with a concurrency limit. `value` gets the sum of an area over the node's processes, for each window.
fn thread_pool_lines(
    facts: &EvaluationContext<'_>,
    area: fn(&ProcessBin) -> u64,
    value: impl Fn(usize, &Capacity, f64, usize) -> f64,
) -> Vec<Line> {
    let time_axis = TimeAxis::of(facts.recording);
    let nodes = facts.plan.shape.topology.nodes.iter().enumerate();
    let limited_nodes =
        nodes.filter_map(|(index, node)| Some((index, node, Capacity::of(facts.plan, index)?)));
    let line = |(index, node, capacity): (usize, &NodeShape, Capacity)| {
        let process_range = node.first as usize..(node.first + node.replicas) as usize;
        let processes = &facts.recording.processes[process_range];
        let mut areas = vec![0; time_axis.bins()];
        for series in processes {
            for (sum, bin) in areas.iter_mut().zip(&series.bins) {
                *sum += area(bin);
            }
        }
        let value_at =
            |moment| value(index, &capacity, time_axis.sum(moment, |bin| areas[bin]), moment);
        Line::new(&*node.label, time_axis.moments().map(value_at).collect())
    };
    limited_nodes.map(line).collect()
}

fn utilisation_lines(facts: &EvaluationContext<'_>) -> Vec<Line> {
    let time_axis = TimeAxis::of(facts.recording);
    let value = |node, capacity: &Capacity, area, moment| {
        let range = time_axis.range_before(moment);
        replica_counts::utilisation(facts, (node, capacity), area, range).unwrap_or(f64::NAN)
    };
    thread_pool_lines(facts, |bin| bin.slot_area, value)
}

fn queue_lines(facts: &EvaluationContext<'_>) -> Vec<Line> {
    let time_axis = TimeAxis::of(facts.recording);
    thread_pool_lines(
        facts,
        |bin| bin.queue_area,
        |_, _, area, moment| ratio(area, time_axis.time_before(moment)),
    )
}

/// Message rates of the routes between replicas, or of all other routes.
fn route_rate_lines(facts: &EvaluationContext<'_>, between_replicas: bool) -> Vec<Line> {
    let time_axis = TimeAxis::of(facts.recording);
    let routes = facts.plan.shape.topology.routes.iter();
    let route_series = routes.zip(&facts.recording.routes).enumerate();
    let selected_routes = route_series
        .filter(|(index, _)| is_between_replicas(facts.plan, *index) == between_replicas);
    let line = |(_, (route, series)): (
        usize,
        (&netsplit_base::topology::RouteShape, &netsplit_engine::recording::RouteSeries),
    )| {
        let counts: Vec<_> = series.attempts.iter().map(|count| u64::from(*count)).collect();
        Line::new(&*route.label, time_axis.rates(&counts))
    };
    selected_routes.map(line).collect()
}

/// True if a route carries messages between replicas rather than calls.
pub(in crate::evaluation) fn is_between_replicas(plan: &Plan, route: usize) -> bool {
    let mut peers = plan.shape.peer_routes.iter().flatten();
    peers.any(|peers| usize::from(*peers) == route)
}

fn peer_message_lines(facts: &EvaluationContext<'_>) -> Vec<Line> {
    route_rate_lines(facts, true)
}

fn attempt_lines(facts: &EvaluationContext<'_>) -> Vec<Line> {
    let mut lines = route_rate_lines(facts, false);
    let time_axis = TimeAxis::of(facts.recording);
    let sum_at = |moment| lines.iter().map(|line| line.values[moment]).sum();
    let total = Line::new("all", time_axis.moments().map(sum_at).collect());
    lines.insert(0, total);
    // The other lines are moving averages, which stay far below a burst.
    let peak_at = |moment| {
        totals::peak_attempt_rate_in(facts, time_axis.bins_before(moment)).unwrap_or(f64::NAN)
    };
    lines.push(Line::new("peak", time_axis.moments().map(peak_at).collect()));
    lines
}
