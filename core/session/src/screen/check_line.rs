//! The line that sums up the checks. In a lab, it names only the checks that the reader has met.

use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_model::internal::View;

use super::{Lesson, Venue};
use crate::finding::subjects::highlighted_ids;
use crate::session::checks::Check;
use crate::session::design::is_lab_design;

/// The ids of the metrics and verdicts that a screen speaks of.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Topics {
    /// Those of the step's answer. Their failures are named first.
    pub of_answer: Vec<String>,
    /// Those of a lab's steps so far, the numbers on screen, and the open check. `None` if every check may be named.
    explained: Option<Vec<String>>,
}

impl Topics {
    pub(super) fn new(
        view: &View,
        lesson: &Lesson<'_>,
        of_answer: Vec<String>,
        numbers: &[String],
    ) -> Self {
        let step_count = lesson.step.step_index().map_or(0, |index| index + 1);
        let ids =
            (0..step_count).flat_map(|step| highlighted_ids(&lesson.design.outline, Some(step)));
        let ids = ids.chain(numbers.iter().cloned()).chain(view.subject.check().map(str::to_owned));
        let is_taught = is_lab_design(lesson.design) && lesson.venue == Venue::Lesson;
        Self { of_answer, explained: is_taught.then(|| ids.collect()) }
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
            ([first, others @ ..], count) => {
                let count = others.len() + count;
                let noun = if count == 1 { "failure" } else { "failures" };
                format!("{}, and {count} more {noun}", first.failure)
            }
        }
    }
}
