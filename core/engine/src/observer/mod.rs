//! The types with which a design pattern declares its metrics, correctness checks, charts, tables, badges and log text.
//!
//! Each declaration carries its own functions: when it applies and how it is measured. A pattern collects its declarations in one
//! [`Observer`], and `netsplit_scenario::evaluation::all` lists the observers. No other code matches on an id, so every id has an implementation.
//!
//! A verdict can pass only through [`CheckResult::checked`], which takes the number of cases examined. A truncated run never passes, and
//! work that the recording lists as unfinished does not count as a violation.

mod check_result;
mod context;
pub(crate) mod quantile;
mod snapshot;
mod time_axis;

pub use check_result::CheckResult;
pub use check_result::IN_TRANSIT;
pub use context::{Derived, EvaluationContext, checked_ratio};
pub use quantile::{mean, quantiles};
pub use snapshot::{FlightState, NodeTable, ProcessState, RunSnapshot, State};
pub use time_axis::{TimeAxis, levels, ratio};

use netsplit_base::frame::Row;
use netsplit_base::panel::{Mark, StateTimeline};
use netsplit_base::summary::{Curve, Line, Metric, Polarity, Prediction, Verdict};
use netsplit_base::time::Instant;
use netsplit_base::unit::Unit;

use crate::plan::Plan;
use crate::recording::{Observation, Recording};
use crate::write_values::writer_of;

/// The metrics, correctness checks, charts, tables and log text that one design pattern, such as caching, contributes to a run's results.
#[derive(Clone, Copy, Debug)]
pub struct Observer {
    /// Metrics over the whole run.
    pub metrics: &'static [MetricDefinition],
    /// Checks of the whole run.
    pub verdicts: &'static [VerdictDefinition],
    /// Time series charts.
    pub charts: &'static [ChartDefinition],
    /// Plots whose x-axis is not time.
    pub curves: &'static [CurveDefinition],
    /// Analytical predictions that are drawn beside the measured plots in `curves`.
    pub expectations: &'static [ExpectationDefinition],
    /// Timelines of discrete states, such as the states of a circuit breaker.
    pub timelines: &'static [TimelineDefinition],
    /// Detectors of lost acknowledged writes.
    pub losses: &'static [LossDefinition],
    /// Builders of per-node state tables; each runs once per recording.
    pub tables: &'static [TableMaker],
    /// Formatters that turn observations into log lines.
    pub tells: &'static [LogFormatter],
    /// Functions that return the rows shown for a process in the UI's inspector panel.
    pub rows: &'static [fn(&RunSnapshot<'_>, u32) -> Vec<Row>],
    /// Functions that return the badge, if any, shown on a process in the diagram.
    pub marks: &'static [fn(&RunSnapshot<'_>, u32) -> Option<Mark>],
    /// Functions that return the badge, if any, shown on a route (caller-to-callee edge) in the diagram.
    pub route_marks: &'static [fn(&RunSnapshot<'_>, u32) -> Option<Mark>],
}

impl Observer {
    /// An empty observer, as the base for struct update syntax.
    pub const NONE: Self = Self {
        metrics: &[],
        verdicts: &[],
        charts: &[],
        curves: &[],
        expectations: &[],
        timelines: &[],
        losses: &[],
        tables: &[],
        tells: &[],
        rows: &[],
        marks: &[],
        route_marks: &[],
    };
}

/// An acknowledged write that was lost.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Loss {
    /// The time of the loss.
    pub at: Instant,
    /// Index of a process that should hold the write but does not.
    pub process: u32,
    /// The key of the lost write.
    pub key: u32,
    /// The value of the lost write.
    pub value: u32,
}

impl Loss {
    /// The id of the client request that made the write, derived from the unique value that it wrote; `None` if the value is 0.
    pub fn request(&self) -> Option<u32> {
        writer_of(self.value)
    }
}

/// A detector of lost acknowledged writes.
#[derive(Clone, Copy, Debug)]
pub struct LossDefinition {
    /// Tests whether the detector applies to a plan.
    pub applies: fn(&Plan) -> bool,
    /// Finds the acknowledged writes that a run lost.
    pub find: fn(&EvaluationContext<'_>) -> Vec<Loss>,
}

/// Builds a node's state table from a recording; `None` if the table does not apply to the node.
pub type TableMaker = fn(&Plan, &Recording, u32) -> Option<Box<dyn NodeTable>>;

/// A log formatter: returns an observation's log line, if it has one, and whether the line reports a problem.
pub type LogFormatter = fn(&EvaluationContext<'_>, &Observation) -> Option<(String, bool)>;

/// An `applies` predicate that is true for every scenario.
pub fn always(_: &Plan) -> bool {
    true
}

/// The display priority of a metric.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum DisplayPriority {
    /// Listed with the headline metrics.
    First,
    /// Listed after the headline metrics.
    Later,
}

/// A metric: its definition, and how it is measured.
#[derive(Clone, Copy, Debug)]
pub struct MetricDefinition {
    /// The identifier used in objectives (SLOs) and on the command line.
    pub id: &'static str,
    /// Name as displayed.
    pub name: &'static str,
    /// Unit of the value.
    pub unit: Unit,
    /// Direction in which the value improves.
    pub better: Polarity,
    /// Display priority.
    pub shown: DisplayPriority,
    /// The chart id and line name that show the metric over time.
    pub line: Option<(&'static str, &'static str)>,
    /// The full definition, shown as help text.
    pub text: &'static str,
    /// Tests whether the metric applies to a plan.
    pub applies: fn(&Plan) -> bool,
    /// Computes the value; `None` if there was nothing to measure.
    pub measure: fn(&EvaluationContext<'_>) -> Option<f64>,
    /// Returns an optional one-sentence caveat on what the value includes or omits.
    pub note: fn(&EvaluationContext<'_>) -> Option<String>,
}

/// A `note` function for metrics that need no note.
pub fn no_note(_: &EvaluationContext<'_>) -> Option<String> {
    None
}

impl MetricDefinition {
    /// Measures the metric in a run; `None` if it does not apply.
    pub fn of(&self, facts: &EvaluationContext<'_>) -> Option<Metric> {
        (self.applies)(facts.plan).then(|| Metric {
            id: self.id.to_owned(),
            name: self.name.to_owned(),
            // An empty sum is -0.0, which JSON and CSV would print with its sign.
            value: (self.measure)(facts).map(|value| value + 0.0),
            note: (self.note)(facts),
            is_lower_bound: false,
            extra_decimals: 0,
            unit: self.unit,
            definition: self.text.to_owned(),
            better: self.better,
            line: self.line.map(|(chart, line)| (chart.to_owned(), line.to_owned())),
        })
    }
}

/// The definition of a verdict: a named pass/fail correctness check of a run.
#[derive(Clone, Copy, Debug)]
pub struct VerdictDefinition {
    /// The identifier by which a scenario's objectives refer to this check.
    pub id: &'static str,
    /// Name as displayed.
    pub name: &'static str,
    /// Tests whether the verdict (correctness check) applies to a plan.
    pub applies: fn(&Plan) -> bool,
    /// Checks a run.
    pub check: fn(&EvaluationContext<'_>) -> CheckResult,
}

impl VerdictDefinition {
    /// Runs the check; `None` if it does not apply to the scenario.
    pub fn of(&self, facts: &EvaluationContext<'_>) -> Option<Verdict> {
        (self.applies)(facts.plan).then(|| {
            let CheckResult { holds, says, evidence } = (self.check)(facts).unless_truncated(facts);
            Verdict { id: self.id.to_owned(), name: self.name.to_owned(), holds, says, evidence }
        })
    }
}

/// A chart over time: its title, and how its lines are measured.
#[derive(Clone, Copy, Debug)]
pub struct ChartDefinition {
    /// The chart's id.
    pub id: &'static str,
    /// Title as displayed.
    pub title: &'static str,
    /// Unit of the values.
    pub unit: Unit,
    /// Tests whether the chart applies to a plan.
    pub applies: fn(&Plan) -> bool,
    /// Computes the chart's lines.
    pub lines: fn(&EvaluationContext<'_>) -> Vec<Line>,
}

/// The definition of a kind of state timeline, such as the states of a circuit breaker.
#[derive(Clone, Copy, Debug)]
pub struct TimelineDefinition {
    /// Tests whether the timelines apply to a plan.
    pub applies: fn(&Plan) -> bool,
    /// Computes one timeline for each relevant node or call.
    pub find: fn(&EvaluationContext<'_>) -> Vec<StateTimeline>,
}

/// The definition of a plot whose x-axis is not time.
#[derive(Clone, Copy, Debug)]
pub struct CurveDefinition {
    /// The curve's id.
    pub id: &'static str,
    /// Title as displayed.
    pub title: &'static str,
    /// The full definition, shown as help text.
    pub text: &'static str,
    /// Unit of the x-axis.
    pub x: Unit,
    /// Unit of the values.
    pub unit: Unit,
    /// Tests whether the curve applies to a plan.
    pub applies: fn(&Plan) -> bool,
    /// Computes the curve's points.
    pub points: fn(&EvaluationContext<'_>) -> Vec<(f64, f64)>,
}

impl CurveDefinition {
    /// Computes the curve for a run; `None` if it does not apply.
    pub fn of(&self, facts: &EvaluationContext<'_>) -> Option<Curve> {
        (self.applies)(facts.plan).then(|| Curve {
            id: self.id.to_owned(),
            title: self.title.to_owned(),
            definition: self.text.to_owned(),
            x: self.x,
            unit: self.unit,
            points: (self.points)(facts),
            expected: None,
        })
    }
}

/// An analytical prediction that is drawn beside a measured curve.
#[derive(Clone, Copy, Debug)]
pub struct ExpectationDefinition {
    /// The id of the measured curve.
    pub curve: &'static str,
    /// The label of the predicted line.
    pub name: &'static str,
    /// The assumptions of the model, in a sentence.
    pub says: &'static str,
    /// Tests whether the prediction applies to a plan.
    pub applies: fn(&Plan) -> bool,
    /// The predicted values at these x-coordinates; empty if the model has no prediction.
    pub values: fn(&EvaluationContext<'_>, &[f64]) -> Vec<f64>,
}

impl ExpectationDefinition {
    /// Adds the predicted line to `curve`, if the prediction applies to that curve and run.
    pub fn add_to(&self, curve: &mut Curve, facts: &EvaluationContext<'_>) {
        if curve.id == self.curve && (self.applies)(facts.plan) {
            let x_values: Vec<f64> = curve.points.iter().map(|(x_value, _)| *x_value).collect();
            let values = (self.values)(facts, &x_values);
            curve.expected = (!values.is_empty()).then(|| Prediction {
                name: self.name.to_owned(),
                says: self.says.to_owned(),
                values,
            });
        }
    }
}
