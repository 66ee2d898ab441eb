//! Notices: parts of a scenario that can be run and yet mean nothing, or not what was meant.

use std::fmt;

use netsplit_base::params::{Path, shorten};
use netsplit_base::time::Span;
use netsplit_base::unit::Unit;
use serde::Serialize;

use super::{Catalogue, Comparison, Goal};

/// Something worth knowing about a scenario that is fine otherwise.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct Notice {
    /// Its place, as a dotted path.
    pub path: String,
    /// The setting, and why it does nothing.
    pub problem: String,
    /// A remedy.
    pub advice: String,
}

impl Notice {
    /// A notice about a place.
    #[doc(hidden)]
    pub fn new(path: &Path, problem: String, advice: impl Into<String>) -> Self {
        Self {
            path: path.as_str().to_owned(),
            problem,
            advice: advice.into(),
        }
    }

    /// The notice of a fault that begins when the run is over.
    #[doc(hidden)]
    pub fn late(path: &Path, at: Span, duration: Span) -> Self {
        let problem = format!("begins at {at}, when the run of {duration} is over");
        Self::new(path, problem, "let it begin earlier, or the run be longer")
    }

    /// The notice of a fault between two groups of processes that no link joins.
    #[doc(hidden)]
    pub fn between_nobody(path: &Path) -> Self {
        let problem = "no link leads from one side to the other, so nothing happens";
        Self::new(
            path,
            problem.to_owned(),
            "name processes that talk to each other, and not the same ones on both sides",
        )
    }

    /// The notice of a target that has fewer processes than it would need.
    #[doc(hidden)]
    pub fn vanished(path: &Path, target: &str) -> Self {
        let target = shorten(target);
        let problem = format!("there is no {target} now, so this fault has no effect");
        Self::new(path, problem, "name a process that is there, or the node")
    }

    /// The notice of a rolling update whose processes all have to serve.
    #[doc(hidden)]
    pub fn irreplaceable(path: &Path, processes: usize) -> Self {
        let problem = format!(
            "the target has {processes} processes that all have to serve, so none is replaced"
        );
        Self::new(path, problem, "let fewer serve, or add a process")
    }

    /// The notice of an objective that every run of this length meets, or none.
    #[doc(hidden)]
    pub fn settled(
        path: &Path,
        want: &str,
        goal: &Goal,
        catalogue: &Catalogue,
        duration: Span,
    ) -> Option<Self> {
        let Goal::Metric {
            id,
            comparison,
            bound,
        } = goal
        else {
            return None;
        };
        let unit = catalogue.unit_of(id)?;
        let (low, high) = range(unit, duration);
        let (verb, side, end) = match comparison {
            Comparison::AtLeast if *bound > high => ("meet", "above", high),
            Comparison::AtLeast if *bound <= low => ("miss", "below", low),
            Comparison::AtMost if *bound < low => ("meet", "below", low),
            Comparison::AtMost if *bound >= high => ("miss", "above", high),
            Comparison::AtLeast | Comparison::AtMost => return None,
        };
        let want = shorten(want);
        let end = unit.print(end);
        let problem = format!("no run can {verb} \"{want}\": {id} is never {side} {end}");
        Some(Self::new(
            path,
            problem,
            "choose a bound that some runs meet and others miss",
        ))
    }
}

/// The values that a metric of this unit can have in a run.
fn range(unit: Unit, duration: Span) -> (f64, f64) {
    match unit {
        Unit::Share => (0.0, 1.0),
        Unit::Seconds => (0.0, duration.as_secs()),
        Unit::PerSecond | Unit::Count | Unit::Times | Unit::Dollars => (0.0, f64::INFINITY),
    }
}

impl fmt::Display for Notice {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.path, self.problem)
    }
}
