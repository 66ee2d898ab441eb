//! Detects a backlog that is still growing when a run ends, or that overflows its queue. Request SLOs miss it if the work is asynchronous.

use std::fmt;

use netsplit_base::internal::SortedSet;
use netsplit_base::summary::{Chart, Line};
use netsplit_base::unit::Unit;
use netsplit_engine::plan::{Op, Plan, Program};
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::Outcome;

/// The charts that show backlogs: consumer lag, the queues of nodes, and their thread utilisation.
pub(crate) const CHARTS: [&str; 3] = ["backlog", "queue", "utilisation"];

/// A node with this mean utilisation in the second half of a run has no capacity left to catch up.
const SATURATED: f64 = 0.99;

/// The line of the consumer lag chart that sums the others.
const TOTAL: &str = "all";

/// A smaller increase, in requests or events, is not a backlog.
const MIN_INCREASE: f64 = 10.0;

/// A backlog that ends below this ratio of its peak is draining.
const DRAINING: f64 = 0.8;

/// A queue overflows if it rejects this ratio of the asynchronous calls to it.
const MIN_REJECTED: f64 = 0.05;

/// A backlog that keeps growing, or that would if its queue were unbounded.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Backlog {
    /// The label of the node, `all` for the only subscription, or the name of the call that overflows.
    name: String,
    kind: Kind,
    /// Its growth per second in the second half of the run, or the rejected calls per second.
    pub(crate) growth: f64,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Kind {
    Queue,
    ConsumerLag,
    /// With the number of rejected calls.
    Overflow(u64),
}

impl fmt::Display for Backlog {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = &self.name;
        match self.kind {
            Kind::Queue => write!(f, "the backlog in the queue of {name}")?,
            Kind::ConsumerLag if name == TOTAL => f.write_str("the backlog (consumer lag)")?,
            Kind::ConsumerLag => write!(f, "the backlog (consumer lag) of {name}")?,
            Kind::Overflow(calls) => {
                return write!(
                    f,
                    "{calls} asynchronous calls on {name} are rejected and lost"
                );
            }
        }
        write!(
            f,
            " keeps growing, by {}",
            Unit::PerSecond.print(self.growth)
        )
    }
}

impl Backlog {
    /// True if it counts rejected calls. The count covers the whole run.
    pub(crate) fn is_overflow(&self) -> bool {
        matches!(self.kind, Kind::Overflow(_))
    }
}

/// A queue that rejects asynchronous calls during the run.
pub(crate) fn overflowing(plan: &Plan, recording: &Recording) -> Option<Backlog> {
    let overflow = |route: u16| {
        let series = &recording.routes[usize::from(route)];
        let [rejected, served] =
            [Outcome::Rejected, Outcome::Success].map(|own| series.outcomes[own as usize]);
        // A retry may still deliver a rejected call.
        let lost = rejected.min(series.originals.saturating_sub(served));
        (lost as f64 > MIN_INCREASE.max(MIN_REJECTED * series.originals as f64)).then(|| Backlog {
            name: plan.shape.topology.routes[usize::from(route)].name.clone(),
            kind: Kind::Overflow(lost),
            growth: lost as f64 / plan.duration.as_secs(),
        })
    };
    async_routes(plan).into_iter().find_map(overflow)
}

/// The routes that an `async` step calls.
pub(crate) fn async_routes(plan: &Plan) -> SortedSet<u16> {
    let nodes = plan.settings[0].nodes.iter();
    let programs = nodes.flat_map(|node| node.handlers.all());
    programs
        .flat_map(Program::used_ops)
        .filter(|(op, usage)| usage.is_async || matches!(op, Op::Async(_)))
        .flat_map(|(op, _)| op.routes().iter().copied())
        .collect()
}

/// The backlog that grows fastest, if any is still growing at the end.
pub(crate) fn growing(charts: &[Chart]) -> Option<Backlog> {
    let utilisation = charts.iter().filter(|chart| chart.id == CHARTS[2]);
    let is_saturated = utilisation.flat_map(|chart| &chart.lines).any(|line| {
        let late = &line.values[line.values.len() / 2..];
        late.iter().sum::<f64>() > SATURATED * late.len() as f64
    });
    let charts = charts
        .iter()
        .filter(|chart| CHARTS[..2].contains(&&*chart.id));
    let all = charts.flat_map(|chart| {
        let is_consumer_lag = chart.id == CHARTS[0];
        let has_total = is_consumer_lag && chart.lines.len() > 1;
        let lines = chart.lines.iter().skip(usize::from(has_total));
        lines.filter_map(move |line| {
            Some(Backlog {
                growth: growth(chart, line, is_consumer_lag && is_saturated)?,
                name: line.name.clone(),
                kind: if is_consumer_lag {
                    Kind::ConsumerLag
                } else {
                    Kind::Queue
                },
            })
        })
    });
    all.max_by(|one, other| one.growth.total_cmp(&other.growth))
}

/// The growth of a line per second, if it exceeds the drift of a random walk with the same steps, and has not stopped.
/// Behind a saturated node, slower growth counts too.
fn growth(chart: &Chart, line: &Line, is_saturated: bool) -> Option<f64> {
    let values: Vec<_> = line.values.iter().map(|value| value.max(0.0)).collect();
    let length = Some(values.len() / 4).filter(|length| *length > 1)?;
    let mut means = values
        .rchunks_exact(length)
        .map(|part| part.iter().sum::<f64>() / length as f64);
    let (fourth, third, second, first) =
        (means.next()?, means.next()?, means.next()?, means.next()?);
    // Values within one window are smoothed, so steps are a window apart.
    let stride = ((chart.window / chart.bin).round() as usize).max(1);
    let steps = values
        .windows(stride + 1)
        .map(|part| part[stride] - part[0]);
    let drift = (steps.map(|step| step * step).sum::<f64>() / stride as f64).sqrt();
    let (last, peak) = (*values.last()?, values.iter().copied().fold(0.0, f64::max));
    let increase = last - first.min(second);
    let has_stopped = fourth - third < 0.1 * increase || last < fourth || last < DRAINING * peak;
    let is_stuck =
        is_saturated && increase > MIN_INCREASE && fourth > third && last >= DRAINING * peak;
    (is_stuck || increase > drift + MIN_INCREASE && !has_stopped)
        .then(|| (fourth - third) / (length as f64 * chart.bin))
}
