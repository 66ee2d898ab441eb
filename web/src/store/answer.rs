//! A step's written answer. It quotes the results of one run, so it is shown only with that run.

use netsplit_base::summary::{CheckOutcome, Metric, Summary};
use netsplit_session::internal::{Check, checks};

use super::State;

impl State {
    /// True if the settings and the seed are those that the current step describes.
    pub(crate) fn is_step_run(&self) -> bool {
        self.settings.has_step_settings()
            && self.seed() == self.lesson.story_seed()
            && !self.settings.has_closed_step_race()
    }

    /// The step's answer, if it is the statement of the current settings.
    pub(crate) fn stated_answer(&self) -> Option<&str> {
        self.unfolded_answer().filter(|_| self.is_step_run())
    }

    /// The step's answer, if its question is on screen. The answer stays folded in any race but the step's own, and in a step that
    /// asks the reader to predict a check's outcome.
    pub(crate) fn unfolded_answer(&self) -> Option<&str> {
        let answer = self.settings.current_step()?.answer.as_str();
        let shows_question = if self.view.is_embed() {
            self.lesson.embeds_steps()
        } else {
            !self.workspace.is_open()
        };
        let is_folded = self.race.is_active() && !self.race.is_of_step() || self.is_prediction();
        (!answer.is_empty() && shows_question && !is_folded).then_some(answer)
    }

    /// True if the screen is about the step's answer alone: while it shows the answer, and while it waits for the change that leads to it.
    pub(crate) fn is_about_answer(&self) -> bool {
        self.unfolded_answer().is_some()
            && (self.is_step_run() || self.settings.awaits_target_change())
    }

    /// The shown metrics. Beside an answer, only those that it speaks of, unless the step names none or the link lists others.
    pub(crate) fn drawn_metrics(&self) -> Vec<&Metric> {
        let mut metrics = self.shown_metrics();
        let is_named = |metric: &&Metric| self.step_shows(&metric.id);
        if self.is_about_answer() && !self.has_chosen_numbers() && metrics.iter().any(is_named) {
            metrics.retain(is_named);
        }
        metrics
    }

    /// True if the step is about this metric or verdict.
    pub(crate) fn step_shows(&self, id: &str) -> bool {
        self.lesson.highlighted().iter().any(|shown| shown == id)
    }

    /// True if an embed's step begins before one of the checks is decided.
    fn is_prediction(&self) -> bool {
        self.embedded_step_time().zip(self.runs.summary()).is_some_and(|(at, summary)| {
            checks(summary, &[]).iter().any(|check| decision_time(summary, check) > Some(at))
        })
    }

    /// True if an embed's step shows a time at which the check is not decided yet.
    pub(crate) fn is_decided_later(&self, summary: &Summary, check: &Check<'_>) -> bool {
        self.embedded_step_time().is_some_and(|at| {
            let now = at.max(self.playback.clip().still).max(self.playback.cursor());
            decision_time(summary, check) > Some(now)
        })
    }

    fn embedded_step_time(&self) -> Option<f64> {
        self.settings
            .current_step()?
            .at
            .filter(|_| self.view.is_embed() && !self.view.options().describes_step())
    }
}

/// A check is decided at its violation, or else at the first fault.
fn decision_time(summary: &Summary, check: &Check<'_>) -> Option<f64> {
    let faults = summary.faults.iter().filter(|fault| fault.is_ever_active());
    let first_fault = || faults.map(|fault| fault.from).reduce(f64::min);
    // Ignore evidence near the end of the run, which belongs to a verdict on the final state, such as recovery.
    let violation = check
        .evidence
        .filter(|evidence| check.holds == CheckOutcome::No && evidence.at < 0.9 * summary.duration);
    violation.map(|evidence| evidence.at).or_else(first_fault)
}
