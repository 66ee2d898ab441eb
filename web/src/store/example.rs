//! Decides which actions keep the example of the screen, and which let a finding choose another.

use netsplit_base::time::Instant;
use netsplit_replay::internal::{Example, Gesture, drawing};

use super::message::{Effects, PlaybackMessage, effects};
use super::playback::ExampleMessage;
use super::{Action, State};

impl State {
    /// What the reader is doing to the example.
    pub(crate) fn gesture(&self) -> Gesture {
        Gesture {
            count: self.playback.gesture_count(),
            is_active: self.settings.is_dragging() || self.edits.is_busy(),
            is_playing: self.playback.is_playing(),
        }
    }

    /// The time on the clock and the timeline. During a drag, it follows the example's still frame.
    pub(crate) fn clock_time(&self) -> f64 {
        let figure = self.stage().drawn_figure().filter(|figure| {
            !self.race.is_active() && (figure.at - self.playback.cursor()).abs() < 1e-9
        });
        let moved_still = figure.and_then(|figure| drawing::of(&figure).moved_still);
        moved_still.unwrap_or_else(|| self.playback.timeline_time(self.design()))
    }

    /// The example for a link, unless the link's own finding chooses the same.
    pub(super) fn linked_example(&self) -> Option<Example> {
        let is_opening =
            !self.settings.is_changed() && super::finding::comparison_run(self).is_none();
        let opening = self.findings.opening_example().filter(|_| is_opening);
        self.playback.kept_example().filter(|example| Some(*example) != opening)
    }
}

/// The messages before an action that begins a change of the settings, or that belongs to the lesson.
pub(super) fn keep_messages(state: &State, action: &Action) -> Effects {
    let begins_change = match action {
        Action::Set { .. } => !state.gesture().is_active,
        Action::Reset | Action::Undo | Action::Redo => true,
        Action::Change(_)
        | Action::Step(_)
        | Action::Approach(_)
        | Action::Introduce(_)
        | Action::ResetStep => return effects![PlaybackMessage::Example(ExampleMessage::Release)],
        _ => false,
    };
    if !begins_change || state.workspace.is_open() || state.runs.summary().is_none() {
        return Effects::new();
    }
    let keep = |example| PlaybackMessage::Example(ExampleMessage::Keep(example));
    let figure = state.figures.current().filter(|_| state.stage().shows_figure());
    let drawn = figure.and_then(|figure| drawing::of(figure).example);
    let example = drawn.unwrap_or(Example::at(Instant::from_secs(state.playback.cursor())));
    effects![keep(example)]
}

/// The message after an action that has gone to another step, seed, figure, fault or design.
pub(super) fn release_message(before: &State, after: &State) -> Option<PlaybackMessage> {
    let is_other_screen = before.settings.lesson_position().step
        != after.settings.lesson_position().step
        || before.seed() != after.seed()
        || !before.race.is_active() && after.race.is_active()
        || before.figures.chosen_id() != after.figures.chosen_id()
        || before.playback.injected_fault() != after.playback.injected_fault()
        || before.settings.origin().serial_number != after.settings.origin().serial_number
        || after.workspace.is_open();
    // A link's example outlasts the opening of its step.
    (is_other_screen && after.runs.summary().is_some())
        .then_some(PlaybackMessage::Example(ExampleMessage::Release))
}
