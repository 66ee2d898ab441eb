//! What the measured statement speaks of, which the numbers and the figure must match.

use netsplit_base::summary::Metric;
use netsplit_replay::internal::drawing;
use netsplit_session::internal::StatementTopic;

use super::{State, finding};

impl State {
    /// The topic of the measured statement. While the next statement is pending, it is the last one's, so that a drag makes nothing flicker.
    pub(crate) fn statement_topic(&self) -> Option<&StatementTopic> {
        let (key, found) = self.findings.latest_of_step(&self.settings)?;
        let is_stated = if finding::comparison_run(self).is_some() {
            finding::incomparable_reason(self).is_none()
        } else {
            key.run == self.runs.shown_id() && self.pending_target().is_none()
        };
        let has_other_text = key.brief.is_answered
            || self.race.is_active()
            || self.runs.is_aborted()
            || self.stated_answer().is_some()
            || self.unchanged_page().is_some()
            || self.opening_text().is_some()
            || finding::shows_diagnosis(self);
        (is_stated && !has_other_text).then_some(&found.topic)
    }

    /// True if the figure's callout gives the same cause as the statement.
    pub(crate) fn callout_repeats_statement(&self) -> bool {
        let stated = self.statement_topic().and_then(|topic| topic.cause.as_ref());
        stated.zip(self.stage().drawn_figure()).is_some_and(|(cause, figure)| {
            drawing::of(&figure).callout_cause.as_ref() == Some(cause)
        })
    }

    /// True if the figure's callout would distract from the written text. The sides of a race have different callouts, and keep them by default.
    pub(crate) fn is_callout_off_topic(&self) -> bool {
        let playback = &self.playback;
        if !self.is_about_answer()
            && self.unchanged_page().is_none()
            && self.opening_text().is_none()
        {
            return false;
        }
        if self.race.is_active() {
            return playback.clip().hides_callouts(playback.cursor());
        }
        self.stage().drawn_figure().is_some_and(|figure| {
            playback.clip().is_off_topic(drawing::of(&figure), figure.at, playback.is_playing())
        })
    }

    /// Adds the number that the statement speaks of. It takes the place of the second default number, but never of a chosen number.
    pub(super) fn add_stated_metric<'a>(&'a self, metrics: &mut Vec<&'a Metric>) {
        // A link opens with exactly the numbers that it lists.
        let listed = self.view.options().tiles.as_ref();
        if listed.is_some_and(|ids| ids.is_empty() || !self.settings.can_undo()) {
            return;
        }
        let stated = self.statement_topic().and_then(|topic| topic.metric.as_ref());
        let is_wanted = |id: &&String| {
            metrics.iter().all(|shown| shown.id != **id)
                && !self.pins.numbers().removed.contains(id)
        };
        if let Some(metric) =
            stated.filter(is_wanted).and_then(|id| self.runs.summary()?.metric(id))
        {
            if !self.has_chosen_numbers() {
                metrics.truncate(1);
            }
            metrics.push(metric);
        }
    }
}
