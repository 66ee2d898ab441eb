//! What a fix has to achieve.

use netsplit_base::summary::CheckOutcome;
use netsplit_engine::plan::{Plan, Slo};

use super::check::Check;
use crate::guidance::advisor::resources::Resource;
use crate::guidance::simulator::{Run, Sample};

/// The failures to explain and to fix together.
#[derive(Default)]
pub(crate) struct Goal<'a> {
    /// The optional ones come last.
    pub(crate) targets: Vec<Target<'a>>,
    /// The paths of the triggers, if they are known.
    pub(crate) triggers: Option<Vec<String>>,
    /// The resource of which a fix has to add more.
    pub(crate) bottleneck: Option<Resource>,
}

/// One failure.
pub(crate) struct Target<'a> {
    pub(super) check: Check,
    measure: Measure<'a>,
}

enum Measure<'a> {
    Check,
    /// The check, with any assumed capacity taken as correct.
    CheckAsAssumed,
    /// A harm in the run as written, which is 0 once it is gone.
    Harm(&'a dyn Fn(&Run) -> f64),
}

impl Goal<'_> {
    pub(super) fn passing(checks: impl IntoIterator<Item = Check>) -> Self {
        Self { targets: checks.into_iter().map(Target::of).collect(), ..Self::default() }
    }
}

impl<'a> Target<'a> {
    pub(super) fn of(check: Check) -> Self {
        Self { check, measure: Measure::Check }
    }

    /// The SLO at `index`, with any assumed capacity taken as correct.
    pub(crate) fn slo_as_assumed(plan: &Plan, index: usize) -> Self {
        Self { check: Check::of_slo(plan, index), measure: Measure::CheckAsAssumed }
    }

    /// A harm that no check covers. The metric `id` has the same cause.
    pub(crate) fn harm(id: &str, size: &'a dyn Fn(&Run) -> f64) -> Self {
        let check =
            Check { name: String::new(), slo_index: None, goal: Slo::Verdict(id.to_owned()) };
        Self { check, measure: Measure::Harm(size) }
    }

    /// True for a verdict that is no SLO. A design may miss it on purpose, so the fix of the other targets omits its cure.
    pub(super) fn is_optional(&self) -> bool {
        self.is_check() && self.check.slo_index.is_none()
    }

    /// True if the target means the same in a run with other faults.
    pub(super) fn is_check(&self) -> bool {
        !matches!(self.measure, Measure::Harm(_))
    }

    /// The distance of a run from the target: 0 if it is met.
    pub(super) fn gap(&self, run: &Run) -> f64 {
        let is_assumed = |index| run.unconfirmed_slos.contains(&index);
        match self.measure {
            Measure::Harm(size) => size(run),
            Measure::CheckAsAssumed if self.check.slo_index.is_some_and(is_assumed) => 0.0,
            Measure::Check | Measure::CheckAsAssumed => self.check.gap_to_passing(run),
        }
    }

    /// The first seed on which the check fails, or else the first on which the target is missed.
    pub(super) fn failing_seed(&self, sample: &Sample) -> u32 {
        let failed =
            sample.runs.iter().find(|run| self.check.outcome(run) == Some(CheckOutcome::No));
        let missed = failed.or_else(|| sample.runs.iter().find(|run| self.gap(run) > 0.0));
        missed.unwrap_or(&sample.runs[0]).seed
    }
}
