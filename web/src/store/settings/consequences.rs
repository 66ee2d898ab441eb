//! What a change of the settings means for the other features.

use super::Settings;
use crate::store::comparison::PendingReference;
use crate::store::message::{
    ComparisonMessage, EditsMessage, Effects, InspectorMessage, LessonMessage, PlaybackMessage,
    RaceMessage, RunsMessage, SlidersMessage, StudiesMessage, ViewMessage, WorkspaceMessage,
    effects,
};
use crate::store::race::is_same_run;
use crate::store::weak_points::Fixes;

/// The kind of a change. It decides which run the new one is compared with.
#[derive(PartialEq)]
pub(super) enum Cause {
    /// The reader has changed something, which may be one control. The new run is compared with the previous one.
    Change(Option<String>),
    /// A fix was applied. It is compared with the author's design, and not with a test of its trigger.
    Fix,
    /// The runs have nothing to do with each other.
    NewScreen,
    /// Changes were taken back. An own design is not compared with them.
    Reversal,
    Undo,
    Redo,
    /// The race has another definition, but the same designs.
    Adjustment,
}

impl Settings {
    pub(super) fn consequences(&self, before: &Self, cause: &Cause) -> Effects {
        if *cause == Cause::Adjustment {
            return effects![RaceMessage::Sync];
        }
        let is_changed = !is_same_run(self.run(), before.run());
        let mut effects = self.mode_effects(before);
        if is_changed {
            let moved = if let Cause::Change(control) = cause { control.clone() } else { None };
            effects.extend(run_effects(before, moved, self.design().has_followers));
        }
        let [position, earlier] = [self, before].map(Self::lesson_position);
        if position.step != earlier.step
            || self.seed() != before.seed()
            || self.version().origin != before.version().origin
            || self.race().is_active() && !before.race().is_active()
        {
            effects.push(PlaybackMessage::Release.into());
        }
        if matches!(cause, Cause::Undo | Cause::Redo) {
            effects.extend(self.history_effects(before));
        }
        let is_new_step = position.step != earlier.step || position.prepared != earlier.prepared;
        let is_own = self.place(self.seed()).shows_scorecard();
        if matches!(cause, Cause::Reversal | Cause::Undo) && is_own && is_changed {
            // This cancels the earlier run that the undoing of a fault asks for.
            effects.push(ComparisonMessage::SettingsChanged { gesture_start: None }.into());
        } else if *cause == Cause::Fix {
            let (design, seed) = before.version().run.clone();
            effects.push(ComparisonMessage::Fetch(PendingReference { design, seed }).into());
            return effects;
        } else if !(*cause == Cause::NewScreen
            || self.has_left_trial(before) && (is_own || before.race().is_readers())
            || self.version().is_other_design(before.version())
            || self.race().is_of_step()
            // Settings that a step prepares are not the reader's change.
            || is_new_step && (!is_changed || self.place(self.seed()).awaits_target_change()))
        {
            return effects;
        }
        effects.extend(effects![ComparisonMessage::ForgetEarlier, SlidersMessage::ClearGhosts]);
        effects
    }

    fn has_left_trial(&self, before: &Self) -> bool {
        self.mode().trials().count() < before.mode().trials().count()
    }

    fn mode_effects(&self, before: &Self) -> Effects {
        let [ticked, earlier] = [self, before].map(|it| it.mode().fixes().map(Fixes::ticked));
        let mut effects = Effects::new();
        if ticked != earlier {
            effects.push(ViewMessage::Changes(ticked.unwrap_or_default()).into());
        }
        if self.mode().is_editing() != before.mode().is_editing() {
            effects.push(WorkspaceMessage::Toggled(self.mode().clone()).into());
        }
        if self.race() != before.race() {
            effects.extend(effects![RaceMessage::Sync, RaceMessage::Outdate(None)]);
        }
        effects
    }

    fn history_effects(&self, before: &Self) -> Effects {
        let mut effects = Effects::new();
        if self.version().origin != before.version().origin {
            effects = effects![
                RunsMessage::ScenarioReplaced,
                InspectorMessage::Select(None),
                StudiesMessage::Close,
                ViewMessage::Figure(None)
            ];
        }
        effects.extend(effects![
            PlaybackMessage::RecallFault,
            LessonMessage::Refresh,
            WorkspaceMessage::Edited(Vec::new())
        ]);
        let [step, earlier] = [self, before].map(|settings| settings.lesson_position().step);
        if step != earlier && step.page_index().or(earlier.page_index()).is_some() {
            effects.push(self.present(step).into());
        }
        effects
    }
}

/// Starts a run. `moved` names the control, if the reader has moved one. Its curve stays, unless other settings have followed.
fn run_effects(before: &Settings, moved: Option<String>, has_followers: bool) -> Effects {
    let is_new_gesture = !before.is_dragging();
    let gesture_start = is_new_gesture.then(|| before.run().clone());
    effects![
        ComparisonMessage::SettingsChanged { gesture_start },
        EditsMessage::ClearInputs,
        LessonMessage::Refresh,
        RunsMessage::Start,
        RaceMessage::Outdate(moved.clone().filter(|_| !has_followers)),
        PlaybackMessage::Changed { by_control: moved.is_some() },
        SlidersMessage::Outdate { moved, has_followers, is_new_gesture },
    ]
}
