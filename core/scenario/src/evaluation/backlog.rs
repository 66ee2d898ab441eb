//! Detects a backlog that is still growing when a run ends, or that overflows its queue. Request SLOs miss it if the work is asynchronous.

use std::fmt;

use netsplit_base::collections::SortedSet;
use netsplit_base::summary::Chart;
use netsplit_base::topology::NodeShape;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{EvaluationContext, TimeAxis, ratio};
use netsplit_engine::plan::{Load, Op, Plan, Program};
use netsplit_engine::recording::Recording;
use netsplit_engine::recording::gauges::Gauge;
use netsplit_engine::vocabulary::Outcome;

use super::requests::Totals;
use crate::node_kinds::outbox_backlog;

/// The charts that show backlogs: consumer lag, the queues of nodes, and their thread utilisation.
pub const CHARTS: [&str; 3] = ["backlog", "queue", "utilisation"];

/// A node with this mean utilisation in the second half of a run has no capacity left to catch up.
const SATURATION_THRESHOLD: f64 = 0.99;

/// The line of the consumer lag chart that sums the others.
const TOTAL_LINE: &str = "all";

/// The smallest increase, in requests or events, that counts as a backlog.
const MIN_INCREASE: f64 = 10.0;

/// A backlog that ends below this ratio of its peak is draining.
const DRAINING_RATIO: f64 = 0.8;

/// A queue overflows if it rejects this ratio of the asynchronous calls to it.
const MIN_REJECTED_RATIO: f64 = 0.05;

/// A backlog that keeps growing, or that would if its queue were unbounded.
#[derive(Clone, PartialEq, Debug)]
pub struct Backlog {
    /// The label of the node, `all` for the only subscription, or the name of the call that overflows.
    name: String,
    kind: BacklogKind,
    /// The growth per second in the second half of the run or since a later onset, or the rejected calls per second.
    pub growth: f64,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum BacklogKind {
    Queue,
    ConsumerLag,
    /// Work in a node that waits outside its queue: for a connection, a lock, the CPU or delivery.
    InFlight,
    /// Any other backlog; its name is a complete description.
    Named,
    /// Replication lag, in seconds.
    ReplicationLag,
    /// A full queue, with the number of rejected calls.
    Overflow(u64),
}

impl fmt::Display for Backlog {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = &self.name;
        match self.kind {
            BacklogKind::Queue => write!(f, "the backlog in the queue of {name}")?,
            BacklogKind::ConsumerLag if name == TOTAL_LINE => {
                f.write_str("the backlog (consumer lag)")?;
            }
            BacklogKind::ConsumerLag => write!(f, "the backlog (consumer lag) of {name}")?,
            BacklogKind::InFlight => write!(f, "the backlog of unfinished work in {name}")?,
            BacklogKind::Named => f.write_str(name)?,
            BacklogKind::ReplicationLag => {
                let growth = Unit::Seconds.print(self.growth);
                return write!(f, "the replication lag keeps growing, by {growth} per second");
            }
            BacklogKind::Overflow(calls) => {
                return write!(f, "{calls} asynchronous calls on {name} are rejected and lost");
            }
        }
        write!(f, " keeps growing, by {}", Unit::PerSecond.print(self.growth))
    }
}

impl Backlog {
    /// True if events wait for their consumers.
    pub(super) fn is_consumer_lag(&self) -> bool {
        self.kind == BacklogKind::ConsumerLag
    }

    /// True for the queue or the unfinished work of this node.
    pub(super) fn is_in(&self, node: &NodeShape) -> bool {
        matches!(self.kind, BacklogKind::Queue | BacklogKind::InFlight) && self.name == node.label
    }

    /// True if the backlog is an overflowing queue. Its count of rejected calls covers the whole run.
    pub fn is_overflow(&self) -> bool {
        matches!(self.kind, BacklogKind::Overflow(_))
    }
}

/// A queue that rejects asynchronous calls during the run.
pub fn overflowing(plan: &Plan, recording: &Recording) -> Option<Backlog> {
    let overflow = |route: u16| {
        let series = &recording.routes[usize::from(route)];
        let [rejected, served] =
            [Outcome::Rejected, Outcome::Success].map(|outcome| series.outcomes[outcome as usize]);
        // A retry may still deliver a rejected call.
        let lost = rejected.min(series.originals.saturating_sub(served));
        (lost as f64 > MIN_INCREASE.max(MIN_REJECTED_RATIO * series.originals as f64)).then(|| {
            Backlog {
                name: plan.shape.topology.routes[usize::from(route)].name.clone(),
                kind: BacklogKind::Overflow(lost),
                growth: lost as f64 / plan.duration.as_secs(),
            }
        })
    };
    async_routes(plan).into_iter().find_map(overflow)
}

/// The routes that an `async` step calls.
pub fn async_routes(plan: &Plan) -> SortedSet<u16> {
    let nodes = plan.settings[0].nodes.iter();
    let programs = nodes.flat_map(|node| node.handlers.all());
    programs
        .flat_map(Program::used_ops)
        .filter(|(op, usage)| usage.is_async || matches!(op, Op::Async(_)))
        .flat_map(|(op, _)| op.routes().iter().copied())
        .collect()
}

/// The backlog that grows fastest, if any is still growing at the end.
pub fn growing(charts: &[Chart]) -> Option<Backlog> {
    let utilisation = charts.iter().filter(|chart| chart.id == CHARTS[2]);
    let is_saturated = utilisation.flat_map(|chart| &chart.lines).any(|line| {
        let second_half = &line.values[line.values.len() / 2..];
        second_half.iter().sum::<f64>() > SATURATION_THRESHOLD * second_half.len() as f64
    });
    let charts = charts.iter().filter(|chart| CHARTS[..2].contains(&&*chart.id));
    let backlogs = charts.flat_map(|chart| {
        let is_consumer_lag = chart.id == CHARTS[0];
        let has_total = is_consumer_lag && chart.lines.len() > 1;
        let lines = chart.lines.iter().skip(usize::from(has_total));
        lines.filter_map(move |line| {
            Some(Backlog {
                growth: sustained_growth_rate(
                    chart,
                    &line.values,
                    is_consumer_lag && is_saturated,
                )?,
                name: line.name.clone(),
                kind: if is_consumer_lag { BacklogKind::ConsumerLag } else { BacklogKind::Queue },
            })
        })
    });
    backlogs.max_by(|left, right| left.growth.total_cmp(&right.growth))
}

/// True if the consumer lag of one topic is still growing at the end.
pub(super) fn grows_in_topic(facts: &EvaluationContext<'_>, topic: &str) -> bool {
    let levels = crate::node_kinds::topics::backlog_levels(facts, Some(topic));
    let axis = super::charts(facts, &|id| id == CHARTS[1]);
    axis.first().is_some_and(|axis| sustained_growth_rate(axis, &levels, true).is_some())
}

/// The growth of a line per second, if it exceeds the drift of a random walk with the same steps, and has not stopped.
/// Behind a saturated node, slower growth counts too.
fn sustained_growth_rate(chart: &Chart, values: &[f64], is_saturated: bool) -> Option<f64> {
    let values: Vec<_> = values.iter().map(|value| value.max(0.0)).collect();
    let [first, second, third, fourth] = quarter_means(&values)?;
    // Values within one window are smoothed, so steps are a window apart.
    let stride = ((chart.window / chart.bin).round() as usize).max(1);
    let increments = values.windows(stride + 1).map(|part| part[stride] - part[0]);
    let drift = (increments.map(|step| step * step).sum::<f64>() / stride as f64).sqrt();
    let last = *values.last()?;
    let peak = values.iter().copied().fold(0.0, f64::max);
    let increase = last - first.min(second);
    let has_stopped =
        fourth - third < 0.1 * increase || last < fourth || last < DRAINING_RATIO * peak;
    let is_stuck =
        is_saturated && increase > MIN_INCREASE && fourth > third && last >= DRAINING_RATIO * peak;
    (is_stuck || increase > drift + MIN_INCREASE && !has_stopped).then(|| {
        late_slope(&values, last - 0.8 * increase)
            .unwrap_or((fourth - third) / (values.len() / 4) as f64)
            / chart.bin
    })
}

/// The growth per bin since a series last left a low level, if that was in its second half.
fn late_slope(values: &[f64], low: f64) -> Option<f64> {
    let (last, earlier) = values.split_last()?;
    let onset = earlier.iter().rposition(|value| *value <= low)?;
    (2 * onset > values.len()).then(|| (last - values[onset]) / (earlier.len() - onset) as f64)
}

/// The mean of each quarter of a series.
fn quarter_means(values: &[f64]) -> Option<[f64; 4]> {
    let length = Some(values.len() / 4).filter(|length| *length > 1)?;
    let mean = |part: &[f64]| part.iter().map(|value| value.max(0.0)).sum::<f64>() / length as f64;
    let mut means = values.rchunks_exact(length).map(mean);
    let fourth = means.next()?;
    let third = means.next()?;
    let second = means.next()?;
    Some([means.next()?, second, third, fourth])
}

/// True for the charts that [`find_unsteady`] reads.
pub(super) fn needs_chart(id: &str) -> bool {
    CHARTS.contains(&id) || ["projections", "lag"].contains(&id)
}

/// Any backlog that shows that a run has not reached a steady state.
pub(super) fn find_unsteady(facts: &EvaluationContext<'_>, charts: &[Chart]) -> Option<Backlog> {
    let chart = |id| charts.iter().find(|chart| chart.id == id);
    let queues = chart(CHARTS[1])?;
    let values = |id| chart(id).and_then(|chart| Some(chart.lines.first()?.values.clone()));
    // `step` scales the series: it is the amount that is equivalent to one queued request.
    let backlog_of = |name: &str, kind, mut values: Vec<f64>, step: f64| {
        for value in &mut values {
            *value /= step;
        }
        let growth = sustained_growth_rate(queues, &values, false)? * step;
        let name = name.to_owned();
        Some(Backlog { name, kind, growth })
    };
    growing(charts)
        .or_else(|| saturated_queue(facts, queues, chart(CHARTS[2])?))
        .or_else(|| {
            backlog_of("the outbox backlog", BacklogKind::Named, outbox_backlog(facts), 1.0)
        })
        .or_else(|| {
            backlog_of("the projection backlog", BacklogKind::Named, values("projections")?, 1.0)
        })
        .or_else(|| backlog_of("", BacklogKind::ReplicationLag, values("lag")?, 0.05))
        .or_else(|| {
            let mut backlogs = sampled_backlogs(facts).into_iter();
            backlogs.find_map(|(name, values)| backlog_of(&name, BacklogKind::Named, values, 1.0))
        })
        .or_else(|| in_flight_backlog(facts, queues))
        .or_else(|| overflowing(facts.plan, facts.recording))
}

/// The backlogs of a sampled run, each with its description: waiting events, and the log entries that a follower or a projection lacks.
fn sampled_backlogs(facts: &EvaluationContext<'_>) -> Vec<(String, Vec<f64>)> {
    let (plan, recording) = (facts.plan, facts.recording);
    if recording.sampled == 0 {
        return Vec::new();
    }
    let series = |level: &dyn Fn(usize) -> Option<u64>| -> Option<Vec<f64>> {
        (0..TimeAxis::of(recording).bins()).map(|bin| Some(level(bin)? as f64)).collect()
    };
    let gauges = |node: &NodeShape, gauge, bin| {
        let running = node.processes().filter(|it| !recording.unfinished.is_unready(*it));
        running.filter_map(move |process| recording.gauges.at(process, gauge, bin))
    };
    let mut backlogs = Vec::new();
    for (index, node) in plan.shape.topology.nodes.iter().enumerate() {
        let events = series(&|bin| gauges(node, Gauge::Backlog, bin).max());
        backlogs.extend(events.map(|it| (format!("the backlog of events in {}", node.label), it)));
        let callees = plan.shape.routes_of[index].iter().map(|route| {
            &plan.shape.topology.nodes[usize::from(plan.shape.routes[usize::from(*route)].to)]
        });
        let lag = series(&|bin| {
            let newest = callees.clone().flat_map(|it| gauges(it, Gauge::Position, bin)).max()?;
            Some(newest.saturating_sub(gauges(node, Gauge::Position, bin).min()?))
        });
        backlogs.extend(lag.map(|it| (format!("the replication backlog of {}", node.label), it)));
    }
    backlogs
}

/// The queue of a node that an open loop overloads so slightly that its growth looks like a random walk.
fn saturated_queue(
    facts: &EvaluationContext<'_>,
    queues: &Chart,
    utilisation: &Chart,
) -> Option<Backlog> {
    const MIN_RISE: f64 = 1.2;
    let nodes = facts.plan.settings[0].nodes.iter();
    let mut loads = nodes.filter_map(|node| node.workload.as_ref());
    loads.find(|workload| matches!(workload.load, Load::Open { .. }))?;
    let mut lines = queues.lines.iter().zip(&utilisation.lines);
    lines.find_map(|(queue, threads)| {
        let [.., late, last] = quarter_means(&threads.values)?;
        let [first, second, _, fourth] = quarter_means(&queue.values)?;
        let peak = queue.values.iter().copied().fold(0.0, f64::max);
        let is_growing = fourth > MIN_RISE * f64::midpoint(first, second) + MIN_INCREASE
            && *queue.values.last()? > peak / 2.0;
        let seconds = 0.75 * queue.values.len() as f64 * queues.bin;
        (late.min(last) > SATURATION_THRESHOLD && is_growing && fourth > first).then(|| Backlog {
            name: queue.name.clone(),
            kind: BacklogKind::Queue,
            growth: (fourth - first) / seconds,
        })
    })
}

/// The node whose unfinished work grows faster than the load. Its callers' work grows with it, so the last such node is the cause.
fn in_flight_backlog(facts: &EvaluationContext<'_>, axis: &Chart) -> Option<Backlog> {
    const MIN_RISE: f64 = 1.5;
    let shape = &facts.plan.shape;
    let time_axis = TimeAxis::of(facts.recording);
    let offered = quarter_means(&time_axis.rates(&facts.get::<Totals>().0.offered))?;
    let min_rise = MIN_RISE * (offered[3] / offered[1]).max(1.0);
    let growth_rate = |node: &NodeShape| {
        let mut areas = vec![0; time_axis.bins()];
        for process in node.processes() {
            let bins = &facts.recording.processes[process as usize].bins;
            for (sum, bin) in areas.iter_mut().zip(bins) {
                *sum += bin.busy_area + bin.queue_area;
            }
        }
        let mean_concurrency = |(bin, area): (usize, &u64)| {
            let bin_nanos = facts.recording.bin.0;
            let covered_nanos =
                bin_nanos.min(facts.recording.end.0.saturating_sub(bin as u64 * bin_nanos));
            ratio(*area as f64, covered_nanos as f64)
        };
        let values: Vec<_> = areas.iter().enumerate().map(mean_concurrency).collect();
        quarter_means(&values).filter(|means| means[3] > min_rise * means[1].max(MIN_INCREASE))?;
        sustained_growth_rate(axis, &values, false)
    };
    let growth_rates: Vec<_> = shape.topology.nodes.iter().map(growth_rate).collect();
    let has_growing_callee = |node: usize| {
        let mut outbound_routes = shape.routes_of[node].iter();
        outbound_routes.any(|route| {
            let callee = usize::from(shape.routes[*route as usize].to);
            callee != node && growth_rates[callee].is_some()
        })
    };
    let growing_nodes = (0..growth_rates.len()).filter(|node| growth_rates[*node].is_some());
    let node = growing_nodes.min_by_key(|node| has_growing_callee(*node))?;
    Some(Backlog {
        name: shape.topology.nodes[node].label.clone(),
        kind: BacklogKind::InFlight,
        growth: growth_rates[node]?,
    })
}
