//! The line that sums up the checks. In a lab, it names only the checks that the screen is about.

use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_labs::view::View;
use netsplit_scenario::scenario::StepTarget;

use super::{Lesson, Venue};
use crate::session::checks::Check;
use crate::session::design::is_lab_design;

/// The ids of the metrics and verdicts that a screen speaks of.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Topics {
    /// Those of the step's answer. Their failures are named first.
    pub of_answer: Vec<String>,
    /// The open check, and the verdicts of a lab's step or else the numbers on screen. `None` if every check may be named.
    explained: Option<Vec<String>>,
    /// True in a lab's step, whose line leaves out all other checks.
    is_step: bool,
    /// True for an own design, whose line names an inconclusive check only if that is an SLO.
    is_own: bool,
}

impl Topics {
    pub(super) fn new(
        view: &View,
        lesson: &Lesson<'_>,
        of_answer: Vec<String>,
        numbers: &[String],
    ) -> Self {
        let step = lesson.current_step();
        let verdict = |shown: &StepTarget| match shown {
            StepTarget::Verdict(id) => Some(id.clone()),
            _ => None,
        };
        let mut ids = match step {
            Some(step) => step.shows.iter().filter_map(verdict).collect(),
            None => numbers.to_vec(),
        };
        ids.extend(view.subject.check().map(str::to_owned));
        let is_taught = is_lab_design(lesson.design) && lesson.venue == Venue::Lesson;
        Self {
            of_answer,
            explained: is_taught.then_some(ids),
            is_step: is_taught && step.is_some(),
            is_own: lesson.shows_scorecard(),
        }
    }

    /// The checks that the line sums up. `None` in a step that is about no check, and so has no line.
    pub fn select<'a, 'c>(&self, checks: &'c [Check<'a>]) -> Option<Vec<&'c Check<'a>>> {
        let selected: Vec<_> =
            checks.iter().filter(|check| !self.is_step || self.may_name(check)).collect();
        (!self.is_step || !selected.is_empty()).then_some(selected)
    }

    /// The line for selected checks that have no [worst](Check::worst). In a step, others may have failed.
    pub fn pass_line(&self, checks: &[&Check<'_>]) -> String {
        let names: Vec<_> = checks.iter().map(|check| check.name.as_str()).collect();
        if self.is_step {
            format!("{}: passed", names.join(", "))
        } else if checks.iter().all(|check| check.has_passed()) {
            Check::ALL_PASSED.to_owned()
        } else if checks.iter().any(|check| check.is_slo) {
            "All SLOs passed".to_owned()
        } else {
            "No check failed".to_owned()
        }
    }

    /// True for an inconclusive check that the author has not asked for.
    pub(crate) fn is_unasked(&self, check: &Check<'_>) -> bool {
        self.is_own && !check.is_slo && check.holds == CheckOutcome::Undecided
    }

    fn may_name(&self, check: &Check<'_>) -> bool {
        self.explained.as_ref().is_none_or(|ids| ids.iter().any(|id| id == check.subject()))
    }

    /// The line for `checks`, of which `worst` has the worst outcome and is no plain pass.
    pub(crate) fn check_line(
        &self,
        checks: &[&Check<'_>],
        worst: &Check<'_>,
        summary: &Summary,
    ) -> String {
        let failed = checks.iter().copied().filter(|check| check.holds == CheckOutcome::No);
        let (named, unnamed): (Vec<_>, Vec<_>) = failed.partition(|check| self.may_name(check));
        match (&named[..], unnamed.len()) {
            ([], 0) if self.may_name(worst) => format!("{}: {}", worst.name, worst.outcome()),
            ([], 0) if worst.holds == CheckOutcome::Undecided => {
                "A check is inconclusive".to_owned()
            }
            ([], 0) => format!("A check {}", worst.outcome()),
            ([], 1) => "1 check fails".to_owned(),
            ([], count) => format!("{count} checks fail"),
            (_, 0) => Check::failure_headline(&named, summary).unwrap_or_default(),
            ([first, others @ ..], count) => first.with_more_failures(others.len() + count),
        }
    }
}
