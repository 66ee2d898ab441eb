//! Notices: warnings about settings that are valid but have no effect, or probably not the intended one.

use std::fmt;

use netsplit_base::params::{Path, shorten};
use netsplit_base::time::Span;
use netsplit_base::unit::Unit;
use serde::Serialize;

use super::{Catalogue, Comparison, Slo, max_ratio};

/// A warning about a valid scenario, such as a setting that has no effect.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct Notice {
    /// The dotted path of the setting.
    pub path: String,
    /// The warning text, which names the setting and explains the problem.
    pub problem: String,
    /// A suggested fix.
    pub advice: String,
}

impl Notice {
    /// Creates a notice about the setting at `path`.
    pub fn new(path: &Path, problem: String, advice: impl Into<String>) -> Self {
        Self { path: path.as_str().to_owned(), problem, advice: advice.into() }
    }

    /// Warns that a fault starts after the run has ended.
    pub fn late(path: &Path, at: Span, duration: Span) -> Self {
        let problem = format!(
            "the fault starts at {at}, but the run ends at {duration}, so it has no effect"
        );
        Self::new(path, problem, "start the fault earlier or raise `duration`")
    }

    /// Warns that no link connects the two sides of a fault.
    pub fn between_nobody(path: &Path) -> Self {
        let problem = "no link connects the two sides, so the fault has no effect";
        Self::new(
            path,
            problem.to_owned(),
            "put processes that exchange messages on opposite sides",
        )
    }

    /// Warns that a fault targets an instance that its node does not have.
    pub fn vanished(path: &Path, target: &str) -> Self {
        let target = shorten(target);
        let problem = format!(
            "the fault targets {target}, but the node has no such instance, so this target has no effect"
        );
        Self::new(path, problem, "add replicas, or target an existing instance or the whole node")
    }

    /// Warns that a fault targets a zone or region with no instance, because the node has too few replicas to place one there.
    pub fn empty_area(path: &Path, target: &str) -> Self {
        let problem = format!(
            "the fault targets {}, but no instance is there, so this target has no effect",
            shorten(target)
        );
        Self::new(path, problem, "add replicas, or target a zone that is in use")
    }

    /// Warns that a rolling update cannot replace any process, because its minimum number of serving processes leaves none to spare.
    pub fn irreplaceable(path: &Path, processes: usize) -> Self {
        let problem = format!(
            "`min_available` requires all instances ({processes}) to keep serving, so the rollout cannot replace any instance"
        );
        Self::new(path, problem, "lower `min_available` or add a replica")
    }

    /// Returns a warning if an objective (SLO) always passes or always fails, given the possible range of its metric; otherwise `None`.
    pub fn settled(
        path: &Path,
        want: &str,
        goal: &Slo,
        catalogue: &Catalogue,
        duration: Span,
    ) -> Option<Self> {
        let Slo::Metric { id, comparison, bound } = goal else {
            return None;
        };
        let unit = catalogue.unit_of(id)?;
        let (low, high) = metric_range(id, unit, duration);
        let (verb, side, limit) = match comparison {
            Comparison::AtLeast if *bound > high => ("fails", "above", high),
            Comparison::AtLeast if *bound <= low => ("passes", "below", low),
            Comparison::AtMost if *bound < low => ("fails", "below", low),
            Comparison::AtMost if *bound >= high => ("passes", "above", high),
            Comparison::AtLeast | Comparison::AtMost => return None,
        };
        let want = shorten(want);
        let limit_text = unit.print(limit);
        let problem =
            format!("the SLO \"{want}\" always {verb}: {id} is never {side} {limit_text}");
        Some(Self::new(path, problem, "choose a threshold within the range of the metric"))
    }
}

/// The minimum and maximum value that a metric can have in a run.
fn metric_range(id: &str, unit: Unit, duration: Span) -> (f64, f64) {
    match unit {
        Unit::Share => (0.0, max_ratio(id)),
        Unit::Seconds => (0.0, duration.as_secs()),
        Unit::PerSecond | Unit::Count | Unit::Times | Unit::Dollars => (0.0, f64::INFINITY),
    }
}

impl fmt::Display for Notice {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.path, self.problem)
    }
}
