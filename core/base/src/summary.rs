//! Summary of a run: metrics, charts and verdicts, as the page and the command line show them.

use serde::{Deserialize, Serialize};

use crate::panel::StateTimeline;
use crate::topology::Topology;
use crate::unit::Unit;

/// Summary of a run.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Summary {
    /// Version of the engine that ran.
    pub engine: String,
    /// Nodes, processes, routes and links.
    pub topology: Topology,
    /// Length of the run in seconds.
    pub duration: f64,
    /// The window in which requests are measured, by their intended arrival, in seconds.
    pub window: (f64, f64),
    /// Metrics of the whole run.
    pub metrics: Vec<Metric>,
    /// Metrics of each node.
    pub nodes: Vec<NodeSummary>,
    /// Metrics of each route.
    pub routes: Vec<RouteSummary>,
    /// Metrics over time.
    pub charts: Vec<Chart>,
    /// Curves over something other than time.
    pub curves: Vec<Curve>,
    /// States over time.
    pub state_timelines: Vec<StateTimeline>,
    /// Histogram of latencies of all requests in the window, successful or not.
    pub latencies: Histogram,
    /// Results of all checks.
    pub verdicts: Vec<Verdict>,
    /// Results of the user's objectives.
    pub objectives: Vec<ObjectiveResult>,
    /// Time span of each fault, in the order of the scenario.
    pub faults: Vec<FaultSpan>,
    /// Notices, such as one about an intervention whose target is gone.
    pub notices: Vec<String>,
    /// Sentence that says why the run was cut short, if a budget was used up.
    pub truncated: Option<String>,
    /// Number of simulated events.
    pub events: u64,
    /// Digest of the whole recording, equal on every platform; only there if it was asked for.
    pub digest: Option<String>,
}

/// One metric of a run.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Metric {
    /// Name in objectives and on the command line: `availability`, `p99`.
    pub id: String,
    /// Name as displayed.
    pub name: String,
    /// Value in the base unit; `None` if there was nothing to measure.
    pub value: Option<f64>,
    /// Unit of the value.
    pub unit: Unit,
    /// Exact definition.
    pub definition: String,
    /// Direction in which the value improves.
    pub better: Better,
    /// Sentence on the failed requests that the value includes or leaves out, if they are many.
    pub note: Option<String>,
    /// Id of the chart and name of the line that show it over time, if there is one.
    pub line: Option<(String, String)>,
}

/// Direction in which a metric improves.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Better {
    /// More is better.
    Higher,
    /// Less is better.
    Lower,
    /// Neither.
    Neither,
}

/// Metrics of a node, over the measured window.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct NodeSummary {
    /// Name of the node.
    pub node: String,
    /// Mean share of its slots that held a request, from 0 to 1; `None` where slots are without limit.
    pub utilisation: Option<f64>,
    /// Mean number of requests that waited in all its processes.
    pub queue_mean: f64,
    /// Largest number that waited in all its processes at once.
    pub queue_max: u32,
    /// Requests that left it, per second.
    pub throughput: f64,
    /// Mean time in seconds that a request spent in it, of those that came in. One that is still inside when the run ends
    /// counts only if it has been there for longer than the mean of those that left.
    pub time_in_node: Option<f64>,
}

/// Metrics of a route, over the whole run.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct RouteSummary {
    /// Name of the route.
    pub route: String,
    /// Number of messages, if the route is one between machines: those are not attempts, and have no outcome.
    pub messages: Option<u64>,
    /// Attempts.
    pub attempts: u64,
    /// Attempts that neither were retries nor were caused by one.
    pub originals: u64,
    /// Number of attempts by outcome, in the order success, fallback, error, rejected, refused, timeout, not leader, deposed,
    /// breaker open, unavailable, compensated, conflict.
    pub outcomes: Vec<u64>,
}

/// Lines over time.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Chart {
    /// Name: `latency`.
    pub id: String,
    /// Title as displayed.
    pub title: String,
    /// Unit of the values.
    pub unit: Unit,
    /// Time between two values in seconds: value `i` belongs to the moment `i * bin`, the last value to the end of the run.
    pub bin: f64,
    /// Length in seconds of the window that each value covers, up to its moment.
    pub window: f64,
    /// The lines.
    pub lines: Vec<Line>,
}

/// One line of a chart.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Line {
    /// Name in the legend.
    pub name: String,
    /// One value per moment; NaN where there was nothing to measure. Travels as bulk data, see [`Summary::detach`].
    #[serde(skip)]
    pub values: Vec<f64>,
}

/// One quantity as a function of another, where that is not the time of the run.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Curve {
    /// Name: `freshness`.
    pub id: String,
    /// Title as displayed.
    pub title: String,
    /// Exact definition.
    pub definition: String,
    /// Unit of the numbers on the axis.
    pub x: Unit,
    /// Unit of the values.
    pub unit: Unit,
    /// Pairs of number and value, in ascending order of the number.
    pub points: Vec<(f64, f64)>,
    /// The same by a model, if there is one.
    pub expected: Option<Expected>,
}

/// Values of a curve as a model expects them.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Expected {
    /// Name of the line.
    pub name: String,
    /// The assumptions of the model, in a sentence.
    pub says: String,
    /// The value at each point of the curve.
    pub values: Vec<f64>,
}

/// Counts of latencies in bins whose bounds grow by equal ratios.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Histogram {
    /// Bounds of the bins in seconds; one more than there are counts.
    pub bounds: Vec<f64>,
    /// Requests in each bin.
    pub counts: Vec<u64>,
}

/// Result of a check.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Verdict {
    /// Name in objectives: `conservation`.
    pub id: String,
    /// Name as displayed.
    pub name: String,
    /// Outcome.
    pub holds: Holds,
    /// One sentence on what was checked and found.
    pub says: String,
    /// Evidence, if it does not hold.
    pub evidence: Option<Evidence>,
}

/// Outcome of every verdict, objective, claim and report: passed, failed or inconclusive.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Holds {
    /// Passed: cases were examined, and none violates it.
    Yes,
    /// Failed: there is a violation.
    No,
    /// Inconclusive: there was nothing to check, work was unfinished, or a limit was reached.
    Undecided,
}

impl Holds {
    /// The outcome of requiring all of them: failed if any failed, else inconclusive if any is.
    pub fn all(outcomes: impl IntoIterator<Item = Self>) -> Self {
        let worse = |one, other| match (one, other) {
            (Self::No, _) | (_, Self::No) => Self::No,
            (Self::Undecided, _) | (_, Self::Undecided) => Self::Undecided,
            (Self::Yes, Self::Yes) => Self::Yes,
        };
        outcomes.into_iter().fold(Self::Yes, worse)
    }
}

/// Evidence that something does not hold.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Evidence {
    /// The moment to look at, in seconds.
    pub at: f64,
    /// The requests that show it.
    pub requests: Vec<u32>,
    /// The processes that show it.
    pub processes: Vec<u32>,
    /// Explanation in one sentence.
    pub says: String,
}

/// Result of an objective of the user.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct ObjectiveResult {
    /// The objective as written.
    pub want: String,
    /// Outcome.
    pub holds: Holds,
    /// One sentence on what was measured.
    pub says: String,
}

/// Time span during which a fault is active.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct FaultSpan {
    /// Place in the scenario of the fault, or of the chaos that it is a part of.
    pub origin: u32,
    /// Effect in a few words: `app/1 crashes`.
    pub label: String,
    /// Start, in seconds.
    pub from: f64,
    /// End, in seconds: that of the run if the fault lasts, and equal to the start if the fault changes nothing.
    pub to: f64,
}

impl Line {
    /// A line of that name.
    pub fn new(name: impl Into<String>, values: Vec<f64>) -> Self {
        Self {
            name: name.into(),
            values,
        }
    }
}

impl Chart {
    /// Index of the value for a moment in seconds: the last one that is not later.
    pub fn place(&self, seconds: f64) -> Option<usize> {
        // Rounding may leave a moment in seconds just short of a multiple of the bin.
        let place = seconds / self.bin + 1e-6;
        (place.is_finite() && place >= 0.0).then_some(place as usize)
    }
}

impl FaultSpan {
    /// True if it is active at any time of the run.
    pub fn is_ever_active(&self) -> bool {
        self.from != self.to
    }
}

impl Summary {
    /// The outcome of all objectives together. A truncated run does not pass.
    pub fn outcome(&self) -> Holds {
        let truncated = self.truncated.as_ref().map(|_| Holds::Undecided);
        Holds::all(self.objectives.iter().map(|one| one.holds).chain(truncated))
    }

    /// Objectives that the run violates, and verdicts that are none of these.
    pub fn violated(&self) -> impl Iterator<Item = &str> {
        let objectives = self.objectives.iter().filter(|one| one.holds == Holds::No);
        let is_wanted = |id: &str| self.objectives.iter().any(|one| one.want == id);
        let verdicts = self.verdicts.iter().filter(|one| one.holds == Holds::No);
        let verdicts = verdicts.filter(move |one| !is_wanted(&one.id));
        let verdicts = verdicts.map(|one| one.id.as_str());
        objectives.map(|one| one.want.as_str()).chain(verdicts)
    }

    /// Takes the values out of every line, as one array that can be transferred at no cost.
    ///
    /// The array starts with the number of lines and the length of each; then come the values.
    pub fn detach(&mut self) -> Vec<f64> {
        let lines = || self.charts.iter().flat_map(|chart| &chart.lines);
        let mut bulk = vec![lines().count() as f64];
        bulk.extend(lines().map(|line| line.values.len() as f64));
        for line in self.charts.iter_mut().flat_map(|chart| &mut chart.lines) {
            bulk.append(&mut line.values);
        }
        bulk
    }

    /// Puts back what [`Summary::detach`] took; an array of another shape leaves the lines empty.
    pub fn attach(&mut self, bulk: &[f64]) {
        let Some((count, rest)) = bulk.split_first() else {
            return;
        };
        let (lengths, mut values) = rest.split_at((*count as usize).min(rest.len()));
        let lines = self.charts.iter_mut().flat_map(|chart| &mut chart.lines);
        for (line, length) in lines.zip(lengths) {
            let (own, others) = values.split_at((*length as usize).min(values.len()));
            line.values = own.to_vec();
            values = others;
        }
    }

    /// The metric of that name.
    pub fn metric(&self, id: &str) -> Option<&Metric> {
        self.metrics.iter().find(|metric| metric.id == id)
    }

    /// The line over time that a metric has, if it has one, with its chart.
    pub fn line_of(&self, metric: &Metric) -> Option<(&Chart, &Line)> {
        let (chart, line) = metric.line.as_ref()?;
        let chart = self.charts.iter().find(|one| one.id == *chart)?;
        let line = chart.lines.iter().find(|one| one.name == *line)?;
        Some((chart, line))
    }

    /// The verdict of that name.
    pub fn verdict(&self, id: &str) -> Option<&Verdict> {
        self.verdicts.iter().find(|verdict| verdict.id == id)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_survive_the_journey_as_bulk() {
        let line = |name: &str, values: &[f64]| Line {
            name: name.to_owned(),
            values: values.to_vec(),
        };
        let chart = |id: &str, lines| Chart {
            id: id.to_owned(),
            title: String::new(),
            unit: Unit::Count,
            bin: 1.0,
            window: 1.0,
            lines,
        };
        let charts = vec![
            chart("a", vec![line("x", &[1.0, 2.0]), line("y", &[])]),
            chart("b", vec![line("z", &[3.0])]),
        ];
        let before = Summary {
            charts,
            ..Summary::default()
        };
        let mut after = before.clone();
        let bulk = after.detach();
        assert!(after.charts[0].lines[0].values.is_empty());
        after.attach(&bulk);
        assert_eq!(before, after);
    }
}
