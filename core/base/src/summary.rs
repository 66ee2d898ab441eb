//! The summary of a run: the metrics, charts and verdicts that the web UI and the CLI display.

use serde::{Deserialize, Serialize};

use crate::caveat::{Caveat, CaveatCode};
use crate::panel::StateTimeline;
use crate::topology::Topology;
use crate::unit::Unit;

/// The results of a simulation run: metrics, charts, correctness checks and SLO outcomes.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Summary {
    /// Version of the simulation engine that produced the run.
    pub engine: String,
    /// Structure of the simulated system: its nodes, processes and the connections between them.
    pub topology: Topology,
    /// Length of the run in seconds.
    pub duration: f64,
    /// Start and end of the measurement window, in seconds. A request is measured if its scheduled arrival time is in the window.
    pub window: (f64, f64),
    /// Metrics of the whole run.
    pub metrics: Vec<Metric>,
    /// Metrics of each node.
    pub nodes: Vec<NodeSummary>,
    /// Metrics of each route (caller-to-callee edge).
    pub routes: Vec<RouteSummary>,
    /// Time-series charts of the metrics.
    pub charts: Vec<Chart>,
    /// Plots whose x-axis is not simulation time.
    pub curves: Vec<Curve>,
    /// Timelines of component states, such as when each replica was leader.
    pub state_timelines: Vec<StateTimeline>,
    /// Histogram of latencies of all requests in the window, successful or not.
    pub latencies: Histogram,
    /// Results of the correctness checks, such as linearizability.
    pub verdicts: Vec<Verdict>,
    /// Results of the scenario's objectives (SLOs).
    pub objectives: Vec<ObjectiveResult>,
    /// Time span of each fault, in the order of the scenario.
    pub faults: Vec<FaultSpan>,
    /// The warnings on SLOs and the notices on the whole run, each with its code.
    pub caveats: Vec<Caveat>,
    /// The text of the `caveats` other than a truncation, such as a notice that the target of a fault no longer exists.
    pub notices: Vec<String>,
    /// Why the run stopped early, if it reached a resource limit; `None` for a complete run.
    pub truncated: Option<String>,
    /// Number of simulated events.
    pub events: u64,
    /// Hash of the run's recorded events, identical on every platform; `None` unless it was requested.
    pub digest: Option<String>,
}

/// One metric of a run.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Metric {
    /// Identifier used in SLOs and on the command line, such as `availability` or `p99`.
    pub id: String,
    /// Name as displayed.
    pub name: String,
    /// The measured value, in `unit`; `None` if there was nothing to measure.
    pub value: Option<f64>,
    /// True if the end of the run cut off the measurement, so that the true value is at least `value`.
    pub is_lower_bound: bool,
    /// Unit of the value.
    pub unit: Unit,
    /// The decimals to add to the usual ones, so that the printed value is on the right side of every SLO's bound.
    pub extra_decimals: u8,
    /// Help text that defines how the metric is computed.
    pub definition: String,
    /// Direction in which the value improves.
    pub better: Polarity,
    /// A remark on what the value includes or omits, such as failed requests.
    pub note: Option<String>,
    /// The `(chart ID, line name)` of this metric's time series, if it has one.
    pub line: Option<(String, String)>,
}

/// Direction in which a metric improves.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Polarity {
    /// More is better.
    Higher,
    /// Less is better.
    Lower,
    /// Neither direction is better: the metric is informational.
    Neither,
}

/// Metrics of a node, over the measured window.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct NodeSummary {
    /// Name of the node.
    pub node: String,
    /// Mean fraction of the node's workers that were busy, from 0 to 1; `None` without a concurrency limit.
    pub utilisation: Option<f64>,
    /// Mean number of queued requests, summed over the node's processes.
    pub queue_mean: f64,
    /// Peak number of requests queued at the same time across the node's processes.
    pub queue_max: u32,
    /// Requests that left the node per second.
    pub throughput: f64,
    /// Mean residence time of the requests that entered the node, in seconds.
    ///
    /// A request still in the node at the end of the run counts only if it has already stayed longer than the mean of the finished requests.
    pub time_in_node: Option<f64>,
}

/// Metrics of a route (caller-to-callee edge), over the whole run.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct RouteSummary {
    /// Name of the route, written `caller->callee`.
    pub route: String,
    /// Number of protocol messages, if this edge connects protocol state machines. Such messages count in neither `attempts` nor `outcomes`.
    pub messages: Option<u64>,
    /// Number of call attempts, including retries.
    pub attempts: u64,
    /// Number of attempts that were neither retries nor caused by an upstream retry.
    pub originals: u64,
    /// Number of attempts by outcome, in the order success, fallback, error, rejected, refused, timeout, not leader, deposed,
    /// breaker open, unavailable, compensated, conflict.
    pub outcomes: Vec<u64>,
}

/// A time-series chart with one or more lines.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Chart {
    /// Identifier of the chart, such as `latency`.
    pub id: String,
    /// Title as displayed.
    pub title: String,
    /// Unit of the values.
    pub unit: Unit,
    /// Sampling interval, in seconds. The value at index `i` is for time `i * bin`; the last value is for the end of the run.
    pub bin: f64,
    /// Length of the trailing window that each value aggregates, in seconds.
    pub window: f64,
    /// The chart's time series.
    pub lines: Vec<Line>,
}

/// One time series of a [`Chart`].
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Line {
    /// Name in the legend.
    pub name: String,
    /// One value per sampling interval; NaN where there was nothing to measure. [`Summary::detach`] extracts the values for bulk transfer.
    #[serde(skip)]
    pub values: Vec<f64>,
}

/// A plot of one quantity against another, where the x-axis is not simulation time.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Curve {
    /// Identifier of the curve, such as `freshness`.
    pub id: String,
    /// Title as displayed.
    pub title: String,
    /// Help text that defines what the curve shows.
    pub definition: String,
    /// Unit of the x-axis.
    pub x: Unit,
    /// Unit of the y-axis.
    pub unit: Unit,
    /// The `(x, y)` points, in ascending order of `x`.
    pub points: Vec<(f64, f64)>,
    /// A theoretical model's prediction of the curve, if there is one.
    pub expected: Option<Prediction>,
}

/// A theoretical model's prediction of a [`Curve`], for comparison with the measured points.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Prediction {
    /// Name of the predicted line in the legend.
    pub name: String,
    /// The assumptions of the model, in a sentence.
    pub says: String,
    /// The predicted y value for each of the [`Curve::points`].
    pub values: Vec<f64>,
}

/// A latency histogram with logarithmically spaced bins.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Histogram {
    /// Bin edges, in seconds. Has one more element than `counts`.
    pub bounds: Vec<f64>,
    /// Requests in each bin.
    pub counts: Vec<u64>,
}

/// Result of a correctness check on a run, such as linearizability.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Verdict {
    /// Identifier by which a scenario's objectives refer to the check, such as `conservation`.
    pub id: String,
    /// Name as displayed.
    pub name: String,
    /// Whether the check passed, failed or was inconclusive.
    pub holds: CheckOutcome,
    /// One sentence on what was checked and found.
    pub says: String,
    /// The counterexample, if the check failed.
    pub evidence: Option<Evidence>,
}

/// Outcome of a check or an SLO: passed, failed or inconclusive.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum CheckOutcome {
    /// Passed: at least one case was checked, and no violation was found.
    Yes,
    /// Failed: there is a violation.
    No,
    /// Inconclusive: there was nothing to check, work was unfinished, or a limit was reached.
    Undecided,
}

impl CheckOutcome {
    /// Combines outcomes: failed if any failed, otherwise inconclusive if any is inconclusive, otherwise passed.
    pub fn all(outcomes: impl IntoIterator<Item = Self>) -> Self {
        let worse_of = |left, right| match (left, right) {
            (Self::No, _) | (_, Self::No) => Self::No,
            (Self::Undecided, _) | (_, Self::Undecided) => Self::Undecided,
            (Self::Yes, Self::Yes) => Self::Yes,
        };
        outcomes.into_iter().fold(Self::Yes, worse_of)
    }
}

/// The counterexample of a failed check: when the violation occurred, and the requests and processes involved.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Evidence {
    /// Time of the violation, in seconds. For a history without timestamps, a line number or event index.
    pub at: f64,
    /// IDs of the requests involved in the violation.
    pub requests: Vec<u32>,
    /// Indices of the processes involved in the violation.
    pub processes: Vec<u32>,
    /// One-sentence explanation of the violation.
    pub says: String,
}

/// Result of evaluating one of the scenario's objectives (SLOs).
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct ObjectiveResult {
    /// The SLO expression, as written in the scenario.
    pub want: String,
    /// Whether the SLO passed, failed or was inconclusive.
    pub holds: CheckOutcome,
    /// What was measured, after the warning if there is one.
    pub says: String,
    /// The requests behind an SLO that limits a ratio of them.
    pub sample: Option<Sample>,
    /// Another seed on which the SLO fails, if this run meets it.
    pub failing_seed: Option<u32>,
    /// The value of its metric on that seed. For a verdict, that is the count of violations.
    pub failing_value: Option<f64>,
}

/// The measured requests of one or more runs, against one SLO.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
pub struct Sample {
    /// The number of requests.
    pub requests: u64,
    /// The requests that miss the SLO, or may still do so.
    pub misses: u64,
    /// The ratio of requests that may miss the SLO.
    pub allowed_miss_ratio: f64,
}

impl Sample {
    /// True if the misses are within the allowed ratio.
    pub fn is_met(self) -> bool {
        self.misses as f64 <= self.allowed_miss_ratio * self.requests as f64 + 1e-9
    }
}

impl ObjectiveResult {
    /// A result without a sample.
    pub fn new(want: impl Into<String>, holds: CheckOutcome, says: String) -> Self {
        Self {
            want: want.into(),
            holds,
            says,
            sample: None,
            failing_seed: None,
            failing_value: None,
        }
    }

    /// True if the SLO fails on the run's own seed.
    pub fn fails_in_run(&self) -> bool {
        self.holds == CheckOutcome::No && self.failing_seed.is_none()
    }

    /// Makes the SLO inconclusive for the reason in `doubt`, and returns that reason as its warning.
    pub fn doubt(&mut self, doubt: Caveat) -> Caveat {
        self.holds = CheckOutcome::Undecided;
        self.says = format!("{} In this run: {}", doubt.text, self.says);
        Caveat { slo: Some(self.want.clone()), ..doubt }
    }
}

impl Metric {
    /// The number and the unit symbol of the value, such as `("412", "ms")`.
    pub fn parts(&self) -> Option<(String, &'static str)> {
        Some(self.unit.parts_with(self.value?, self.extra_decimals))
    }
}

/// Time span during which a fault is active.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct FaultSpan {
    /// Index in the scenario's fault list of this fault, or of the chaos (random faults) entry that generated it.
    pub origin: u32,
    /// A short description of the fault's effect, such as `app/1 crashes`.
    pub label: String,
    /// Start, in seconds.
    pub from: f64,
    /// End time, in seconds. Equals the end of the run if the fault never heals, and `from` if the fault has no effect.
    pub to: f64,
}

impl Line {
    /// Creates a time series from its legend name and values.
    pub fn new(name: impl Into<String>, values: Vec<f64>) -> Self {
        Self { name: name.into(), values }
    }
}

impl Chart {
    /// Index of the last sample at or before `seconds`; `None` if the time is negative or not finite. The index is not bounds-checked.
    pub fn place(&self, seconds: f64) -> Option<usize> {
        // The epsilon keeps floating-point error from moving a time on a bin boundary into the previous bin.
        let index = seconds / self.bin + 1e-6;
        (index.is_finite() && index >= 0.0).then_some(index as usize)
    }
}

impl FaultSpan {
    /// True if the fault is active at some time during the run.
    pub fn is_ever_active(&self) -> bool {
        self.from != self.to
    }
}

impl Summary {
    /// Changes the caveats, and derives the notices from them again.
    pub fn edit_caveats(&mut self, edit: impl FnOnce(&mut Vec<Caveat>)) {
        edit(&mut self.caveats);
        self.notices = self.caveats.iter().filter_map(Caveat::notice).collect();
    }

    /// The notices on the whole run.
    pub fn run_notices(&self) -> impl Iterator<Item = &Caveat> {
        self.caveats.iter().filter(|caveat| caveat.is_about(None))
    }

    /// The reason why an SLO that the run meets has not passed.
    pub fn warning(&self, slo: &str) -> Option<&Caveat> {
        self.caveats.iter().find(|caveat| caveat.is_about(Some(slo)))
    }

    /// True if the SLO's warning has this code.
    pub fn has_warning(&self, slo: &str, code: CaveatCode) -> bool {
        self.warning(slo).is_some_and(|warning| warning.code == code)
    }

    /// The combined outcome of all objectives (SLOs). A run that stopped early is at best inconclusive.
    pub fn outcome(&self) -> CheckOutcome {
        let truncation_outcome = self.truncated.as_ref().map(|_| CheckOutcome::Undecided);
        CheckOutcome::all(self.objectives.iter().map(|slo| slo.holds).chain(truncation_outcome))
    }

    /// The expressions of the failed objectives (SLOs), followed by the IDs of the failed checks that are not also objectives.
    pub fn violated(&self) -> impl Iterator<Item = &str> {
        let failed_slos = self.objectives.iter().filter(|slo| slo.holds == CheckOutcome::No);
        let is_slo = |id: &str| {
            self.objectives.iter().any(|slo| crate::result_names::names_verdict(&slo.want, id))
        };
        let failed_verdicts =
            self.verdicts.iter().filter(|verdict| verdict.holds == CheckOutcome::No);
        let non_slo_verdicts = failed_verdicts.filter(move |verdict| !is_slo(&verdict.id));
        let verdict_ids = non_slo_verdicts.map(|verdict| verdict.id.as_str());
        failed_slos.map(|slo| slo.want.as_str()).chain(verdict_ids)
    }

    /// Moves the values of every chart line into one flat array, which can be transferred without serialisation.
    ///
    /// The array starts with the number of lines and the length of each; then come the values.
    pub fn detach(&mut self) -> Vec<f64> {
        let lines = || self.charts.iter().flat_map(|chart| &chart.lines);
        let mut flat_values = vec![lines().count() as f64];
        flat_values.extend(lines().map(|line| line.values.len() as f64));
        for line in self.charts.iter_mut().flat_map(|chart| &mut chart.lines) {
            flat_values.append(&mut line.values);
        }
        flat_values
    }

    /// Restores the chart values that [`Summary::detach`] removed. If `bulk` is too short, the last lines are truncated or empty.
    pub fn attach(&mut self, bulk: &[f64]) {
        let Some((count, rest)) = bulk.split_first() else {
            return;
        };
        let (lengths, mut values) = rest.split_at((*count as usize).min(rest.len()));
        let lines = self.charts.iter_mut().flat_map(|chart| &mut chart.lines);
        for (line, length) in lines.zip(lengths) {
            let (line_values, remaining_values) =
                values.split_at((*length as usize).min(values.len()));
            line.values = line_values.to_vec();
            values = remaining_values;
        }
    }

    /// Looks up a metric by its ID.
    pub fn metric(&self, id: &str) -> Option<&Metric> {
        self.metrics.iter().find(|metric| metric.id == id)
    }

    /// The chart and line that plot `metric` over time, if any.
    pub fn line_of(&self, metric: &Metric) -> Option<(&Chart, &Line)> {
        let (chart, line) = metric.line.as_ref()?;
        let chart = self.charts.iter().find(|candidate| candidate.id == *chart)?;
        let line = chart.lines.iter().find(|candidate| candidate.name == *line)?;
        Some((chart, line))
    }

    /// Looks up the result of a correctness check by its ID.
    pub fn verdict(&self, id: &str) -> Option<&Verdict> {
        self.verdicts.iter().find(|verdict| verdict.id == id)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn chart_values_round_trip_through_detach_and_attach() {
        let line =
            |name: &str, values: &[f64]| Line { name: name.to_owned(), values: values.to_vec() };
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
        let original = Summary { charts, ..Summary::default() };
        let mut round_tripped = original.clone();
        let flat_values = round_tripped.detach();
        assert_eq!(round_tripped.charts[0].lines[0].values, [] as [f64; 0]);
        round_tripped.attach(&flat_values);
        assert_eq!(original, round_tripped);
    }
}
