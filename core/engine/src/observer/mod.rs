//! The types with which a pattern declares its metrics, verdicts, charts, tables, marks and log text.
//!
//! Each declaration carries its own functions: when it applies and how it is measured. A pattern collects its declarations in one
//! [`Observer`], and `netsplit_model::evaluation::all` lists the observers. No other code matches on an id, so every id has an implementation.
//!
//! A verdict can pass only through [`Judgement::checked`], which takes the number of cases examined. A truncated run never passes, and
//! work that the recording lists as unfinished does not count as a violation.

mod course;
mod facts;
mod judgement;
mod moment;
mod quantile;

pub use course::{Course, levels, ratio};
pub use facts::{Derived, Facts, share};
#[doc(hidden)]
pub use judgement::IN_TRANSIT;
pub use judgement::Judgement;
pub use moment::{FlightState, Moment, NodeTable, ProcessState, State};
pub use quantile::{histogram, mean, quantiles};

use netsplit_base::frame::Row;
use netsplit_base::panel::{Mark, StateTimeline};
use netsplit_base::summary::{Better, Curve, Expected, Line, Metric, Verdict};
use netsplit_base::time::Instant;
use netsplit_base::unit::Unit;

use crate::plan::Plan;
use crate::recording::{Observation, Recording};
use crate::vocabulary::written_by;

/// Everything that one pattern observes of a run.
#[derive(Clone, Copy, Debug)]
pub struct Observer {
    /// Numbers of the whole run.
    pub metrics: &'static [MetricDefinition],
    /// Checks of the whole run.
    pub verdicts: &'static [VerdictDefinition],
    /// Numbers over time.
    pub charts: &'static [ChartDefinition],
    /// Numbers over something else than time.
    pub curves: &'static [CurveDefinition],
    /// Models of such numbers.
    pub expectations: &'static [ExpectationDefinition],
    /// States over time.
    pub timelines: &'static [TimelineDefinition],
    /// Writes that were confirmed and are gone.
    pub losses: &'static [LossDefinition],
    /// State of the processes of a node at a moment; prepared once for a recording.
    pub tables: &'static [TableMaker],
    /// Lines of the log.
    pub tells: &'static [Tell],
    /// Rows of a process in the inspector.
    pub rows: &'static [fn(&Moment<'_>, u32) -> Vec<Row>],
    /// Marks on processes.
    pub marks: &'static [fn(&Moment<'_>, u32) -> Option<Mark>],
    /// Marks on routes.
    pub route_marks: &'static [fn(&Moment<'_>, u32) -> Option<Mark>],
}

impl Observer {
    /// An observer of nothing, to fill in what a pattern has.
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

/// A write that was confirmed and is gone.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Loss {
    /// From when on.
    pub at: Instant,
    /// A process that should have it.
    pub process: u32,
    /// The key.
    pub key: u32,
    /// The value.
    pub value: u32,
}

impl Loss {
    /// The client's request that wrote it: every request writes a value of its own.
    pub fn request(&self) -> Option<u32> {
        self.value.checked_sub(written_by(0))
    }
}

/// How a pattern finds what it has lost.
#[derive(Clone, Copy, Debug)]
pub struct LossDefinition {
    /// True for a scenario that has the pattern.
    pub applies: fn(&Plan) -> bool,
    /// Finds the losses of a run.
    pub find: fn(&Facts<'_>) -> Vec<Loss>,
}

/// Makes the table of a node in a recording, if it has one of this kind.
pub type TableMaker = fn(&Plan, &Recording, u32) -> Option<Box<dyn NodeTable>>;

/// Describes an observation in a few words, if it is worth a line of the log; the flag is true if something went wrong.
pub type Tell = fn(&Facts<'_>, &Observation) -> Option<(String, bool)>;

/// Applies to every scenario.
pub fn always(_: &Plan) -> bool {
    true
}

/// Place of a metric among all.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Shown {
    /// Among the first.
    First,
    /// After those.
    Later,
}

/// A metric: its definition, and how it is measured.
#[derive(Clone, Copy, Debug)]
pub struct MetricDefinition {
    /// Name in objectives and on the command line.
    pub id: &'static str,
    /// Name as displayed.
    pub name: &'static str,
    /// Unit of the value.
    pub unit: Unit,
    /// Direction in which the value improves.
    pub better: Better,
    /// Place among all metrics.
    pub shown: Shown,
    /// Id of the chart and name of the line that show it over time.
    pub line: Option<(&'static str, &'static str)>,
    /// Definition in full.
    pub text: &'static str,
    /// True for a scenario to which it applies.
    pub applies: fn(&Plan) -> bool,
    /// Measures it; `None` if there was nothing to measure.
    pub measure: fn(&Facts<'_>) -> Option<f64>,
    /// Sentence on what the value includes or leaves out, if that matters.
    pub note: fn(&Facts<'_>) -> Option<String>,
}

/// The value needs no note.
pub fn no_note(_: &Facts<'_>) -> Option<String> {
    None
}

impl MetricDefinition {
    /// The metric in a run, if it applies.
    pub fn of(&self, facts: &Facts<'_>) -> Option<Metric> {
        (self.applies)(facts.plan).then(|| Metric {
            id: self.id.to_owned(),
            name: self.name.to_owned(),
            // An empty sum is -0.0, which JSON and CSV would print with its sign.
            value: (self.measure)(facts).map(|value| value + 0.0),
            note: (self.note)(facts),
            unit: self.unit,
            definition: self.text.to_owned(),
            better: self.better,
            line: self
                .line
                .map(|(chart, line)| (chart.to_owned(), line.to_owned())),
        })
    }
}

/// A verdict: its name, and how it is found.
#[derive(Clone, Copy, Debug)]
pub struct VerdictDefinition {
    /// Name in objectives.
    pub id: &'static str,
    /// Name as displayed.
    pub name: &'static str,
    /// True for a scenario to which it applies.
    pub applies: fn(&Plan) -> bool,
    /// Checks a run.
    pub check: fn(&Facts<'_>) -> Judgement,
}

impl VerdictDefinition {
    /// The verdict on a run, if it applies.
    pub fn of(&self, facts: &Facts<'_>) -> Option<Verdict> {
        (self.applies)(facts.plan).then(|| {
            let Judgement {
                holds,
                says,
                evidence,
            } = (self.check)(facts).unless_truncated(facts);
            Verdict {
                id: self.id.to_owned(),
                name: self.name.to_owned(),
                holds,
                says,
                evidence,
            }
        })
    }
}

/// A chart over time: its title, and how its lines are measured.
#[derive(Clone, Copy, Debug)]
pub struct ChartDefinition {
    /// Name.
    pub id: &'static str,
    /// Title as displayed.
    pub title: &'static str,
    /// Unit of the values.
    pub unit: Unit,
    /// True for a scenario to which it applies.
    pub applies: fn(&Plan) -> bool,
    /// Measures its lines.
    pub lines: fn(&Facts<'_>) -> Vec<Line>,
}

/// States over time.
#[derive(Clone, Copy, Debug)]
pub struct TimelineDefinition {
    /// True for a scenario to which they apply.
    pub applies: fn(&Plan) -> bool,
    /// Finds them, for each node or call that has some.
    pub find: fn(&Facts<'_>) -> Vec<StateTimeline>,
}

/// A curve over something else than time: its title, and how its points are measured.
#[derive(Clone, Copy, Debug)]
pub struct CurveDefinition {
    /// Name.
    pub id: &'static str,
    /// Title as displayed.
    pub title: &'static str,
    /// Definition in full.
    pub text: &'static str,
    /// Unit of the numbers on the axis.
    pub x: Unit,
    /// Unit of the values.
    pub unit: Unit,
    /// True for a scenario to which it applies.
    pub applies: fn(&Plan) -> bool,
    /// Measures its points.
    pub points: fn(&Facts<'_>) -> Vec<(f64, f64)>,
}

impl CurveDefinition {
    /// The curve of a run, if it applies.
    pub fn of(&self, facts: &Facts<'_>) -> Option<Curve> {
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

/// Model of a curve, which is drawn beside what was measured.
#[derive(Clone, Copy, Debug)]
pub struct ExpectationDefinition {
    /// Name of the curve.
    pub curve: &'static str,
    /// Name of its line.
    pub name: &'static str,
    /// The assumptions of the model, in a sentence.
    pub says: &'static str,
    /// True for a scenario to which it applies.
    pub applies: fn(&Plan) -> bool,
    /// Values that it expects at these places of the axis; none if it cannot tell.
    pub values: fn(&Facts<'_>, &[f64]) -> Vec<f64>,
}

impl ExpectationDefinition {
    /// Adds the model to its curve.
    pub fn add_to(&self, curve: &mut Curve, facts: &Facts<'_>) {
        if curve.id == self.curve && (self.applies)(facts.plan) {
            let places: Vec<f64> = curve.points.iter().map(|(place, _)| *place).collect();
            let values = (self.values)(facts, &places);
            curve.expected = (!values.is_empty()).then(|| Expected {
                name: self.name.to_owned(),
                says: self.says.to_owned(),
                values,
            });
        }
    }
}
