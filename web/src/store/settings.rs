//! The design, the seed, the typed text and the story's step, with their undo history.

mod accessors;

use netsplit_base::params::Issues;
use netsplit_labs::link::DEFAULT_SEED;
use netsplit_scenario::scenario::scenario_text::ScenarioText;
use netsplit_session::screen::lesson::Step;
use netsplit_session::session::{Design, EditCommand, OpenedLink};

use super::change::{PendingChange, TYPING_GESTURE};
use super::history::{DesignOrigin, Snapshot, UndoHistory};
use super::message::{
    ComparisonMessage, EditsMessage, Effects, InspectorMessage, LessonMessage, PlaybackMessage,
    RaceMessage, RunsMessage, SlidersMessage, StudiesMessage, ViewMessage, WorkspaceMessage,
    effects,
};
use super::opening::linked_run;
use super::position::LessonPosition;
use super::race::{RaceSetup, Seeded};
use super::trial::{Designs, Intent, Surface};
use super::workspace::Workspace;
use super::{HistoryMode, Ownership, SourceText};
use crate::ui::shared::Shared;

#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Settings {
    history: UndoHistory,
}

/// The user input behind an edit.
#[derive(Default)]
pub(super) struct EditInput {
    /// The name of the control, if the edit sets exactly one control.
    pub control: Option<String>,
    /// Edits of the same gesture share one undo step.
    pub gesture: Option<String>,
    pub surface: Surface,
}

pub(super) enum SettingsMessage {
    Edit(Shared<Design>, EditInput),
    /// Sets the author's design after the last edit was repeated on it, in that edit's undo step.
    Carried(Shared<Design>),
    /// Ends the trial, and keeps it as an edit or discards it.
    EndTrial(Intent),
    /// Sets the design and the seed.
    Replace(Shared<Design>, u32),
    /// Sets the sides of a race together with the design that they derive from. Only [`HistoryMode::Push`] adds an undo step.
    Race(Shared<RaceSetup>, Seeded, HistoryMode, Intent),
    /// Changes the definition of a race in a way that keeps its designs.
    AdjustRace(Shared<RaceSetup>),
    /// Goes to a step with its design, as one undo step.
    EnterStep(LessonPosition, Shared<Design>),
    /// Goes to the step at which a link opens. The reader has not acted, so there is nothing to undo.
    OpenAtStep(LessonPosition, Shared<Design>),
    /// Sets the position and the design before the first run.
    StartAt(LessonPosition, Shared<Design>),
    /// Goes to a page of the introduction or to the question after it, with the run that it describes.
    Visit(LessonPosition),
    /// Goes to another page about the same design, without an undo step.
    TurnPage(Step),
    /// Records typed text. An invalid draft keeps the last valid design.
    Write(String, Result<Shared<Design>, Issues>),
    /// Restores the original design, and returns to its question. A page of the introduction restores its own design.
    Reset,
    Undo,
    Redo,
    EndGesture,
    SetOwnership(Ownership),
}

impl Shared<Design> {
    /// The scenario, as a worker takes it.
    pub fn scenario(&self) -> ScenarioText {
        (&**self).into()
    }

    /// The scenario as compact JSON.
    pub fn json(&self) -> String {
        self.scenario().json.to_string()
    }
}

impl Settings {
    /// The initial settings for a link. `number` distinguishes this scenario from the other scenarios that the page has opened.
    pub(super) fn for_link(link: &OpenedLink, number: u32) -> Self {
        let origin = DesignOrigin {
            lab: link.lab.clone(),
            original: link.original.clone().into(),
            is_user_design: false.into(),
            version: None.into(),
            serial_number: number,
        };
        let (design, seed) = linked_run(link).clone();
        let mut history = UndoHistory::new(design.into(), seed, origin);
        history.current_mut().race = Shared::new(RaceSetup::for_link(link));
        Self { history }
    }

    pub(super) fn reopened(&self, link: &OpenedLink, number: u32, mode: HistoryMode) -> Self {
        let new_settings = Self::for_link(link, number);
        if mode != HistoryMode::Undoable {
            return new_settings;
        }
        let mut history = self.history.clone();
        history.record_edit(new_settings.history.current().clone(), None);
        Self { history }
    }

    pub(super) fn update(&mut self, message: SettingsMessage, workspace: &Workspace) -> Effects {
        let mut next = self.history.current().clone();
        let mut input = EditInput::default();
        let mut effects = Effects::new();
        match message {
            SettingsMessage::Edit(design, cause) => {
                effects = self.change_design(&mut next, design, cause.surface, workspace);
                input = cause;
            }
            SettingsMessage::Carried(design) => {
                self.history.current_mut().designs.edit_behind_trial(design);
                return effects;
            }
            SettingsMessage::EndTrial(intent) => return self.end_trial(intent),
            SettingsMessage::Replace(design, seed) => {
                let intent = if next.designs.is_trying() { Intent::Trial } else { Intent::Edit };
                next.designs.show(design, intent);
                next.seed = seed;
            }
            SettingsMessage::Race(race, (design, seed), mode, intent) => {
                next.designs.show(design, intent);
                return self.set_race(Snapshot { seed, race, ..next }, mode);
            }
            SettingsMessage::AdjustRace(race) => {
                self.history.current_mut().race = race;
                return effects![RaceMessage::Sync];
            }
            SettingsMessage::EnterStep(position, design) => {
                next.end_race();
                next.go_to(position, design);
                next.start_step_race();
            }
            SettingsMessage::OpenAtStep(position, design) => return self.open_at(position, design),
            SettingsMessage::Write(text, validation) => {
                effects.push(WorkspaceMessage::Typed { is_valid: validation.is_ok() }.into());
                next = self.snapshot_for_text(text, validation);
                input.gesture = Some(TYPING_GESTURE.to_owned());
            }
            SettingsMessage::StartAt(position, design) => return self.start_at(position, design),
            SettingsMessage::Visit(position) => return self.visit(position),
            SettingsMessage::Reset if self.page().is_some() => {
                return effects![LessonMessage::EnterDefault(next.lesson_position.step)];
            }
            SettingsMessage::Reset => {
                next.end_race();
                next.designs = Designs::of(self.original().clone());
                next.lesson_position = LessonPosition::start(self.original());
                effects.push(LessonMessage::Refresh.into());
            }
            SettingsMessage::TurnPage(step) => {
                self.history.current_mut().lesson_position.step = step;
                return self.effects_since(&next, None, false);
            }
            SettingsMessage::Undo => return self.undo(workspace),
            SettingsMessage::Redo => return self.step_history(UndoHistory::redo),
            SettingsMessage::EndGesture => {
                self.history.end_gesture();
                return effects;
            }
            SettingsMessage::SetOwnership(ownership) => return self.set_ownership(ownership),
        }
        effects.extend(self.finish_update(next, input, workspace));
        effects
    }

    fn finish_update(
        &mut self,
        mut next: Snapshot,
        input: EditInput,
        workspace: &Workspace,
    ) -> Effects {
        // An author's steps must start from the edited design, or Next would discard it.
        let has_own_steps =
            self.lab().is_none() || next.design().outline.tries != self.original().outline.tries;
        if workspace.is_open() && has_own_steps {
            next.lesson_position = LessonPosition::start(next.designs.authored());
        }
        let is_compared = !matches!(input.surface, Surface::Cell { .. } | Surface::Fixes);
        let mut effects = self.record_snapshot(next, input);
        if !is_compared {
            effects.extend(effects![ComparisonMessage::ForgetEarlier, SlidersMessage::ClearGhosts]);
        }
        effects
    }

    fn intent_of(&self, surface: Surface, workspace: &Workspace) -> Intent {
        let race = self.race();
        let is_trial = match surface {
            Surface::DesignList => false,
            Surface::Study | Surface::Cell { .. } => true,
            _ if race.is_readers() && !race.shows_home() => true,
            _ if workspace.is_open() => false,
            _ if race.is_readers() => surface == Surface::Stage,
            Surface::Settings | Surface::Stage | Surface::Fixes => self.designs().is_trying(),
        };
        if is_trial { Intent::Trial } else { Intent::Edit }
    }

    /// Puts a changed design on the stage. An edit in the workspace makes the design the user's own.
    fn change_design(
        &self,
        next: &mut Snapshot,
        design: Shared<Design>,
        surface: Surface,
        workspace: &Workspace,
    ) -> Effects {
        if let Surface::Cell { seed } = surface {
            next.designs.watch_cell(design, std::mem::replace(&mut next.seed, seed));
            // The incident's scenario has no story.
            next.lesson_position = LessonPosition::start(&next.lesson_position.base);
            return Effects::new();
        }
        let intent = self.intent_of(surface, workspace);
        if intent == Intent::Edit && workspace.is_open() {
            self.origin().is_user_design.set(true);
        }
        if intent == Intent::Trial || !next.designs.is_trying() {
            next.designs.show(design, intent);
            return Effects::new();
        }
        let carry = EditCommand::Carry([self.design().json(), design.json()]);
        next.designs.show(design, Intent::Trial);
        effects![EditsMessage::Prepend(PendingChange::Carry(carry))]
    }

    /// The other side of a comparison stays on the stage, because the reader has chosen to edit it.
    fn end_trial(&mut self, intent: Intent) -> Effects {
        let mut next = self.history.current().clone();
        if !next.designs.is_trying() || next.race.shows_rival() {
            return Effects::new();
        }
        if !next.race.shows_home() {
            next.end_race();
        }
        match intent {
            Intent::Edit => next.designs.keep_trial(),
            Intent::Trial => {
                next.seed = next.designs.seed_of_map().unwrap_or(next.seed);
                next.designs.discard_trial();
            }
        }
        if !matches!(next.lesson_position.step, Step::Introduction(_)) {
            next.lesson_position = LessonPosition::start(&next.lesson_position.base);
        }
        let mut effects = self.record_snapshot(next, EditInput::default());
        effects.extend(effects![ComparisonMessage::ForgetEarlier, SlidersMessage::ClearGhosts]);
        effects
    }

    fn open_at(&mut self, position: LessonPosition, design: Shared<Design>) -> Effects {
        let before = self.history.current().clone();
        let mut next = before.clone();
        next.race.change().open_with(&design);
        next.go_to(position, design);
        next.start_step_race();
        self.history.replace(next);
        self.effects_since(&before, None, true)
    }

    fn start_at(&mut self, position: LessonPosition, design: Shared<Design>) -> Effects {
        let mut next = self.history.current().clone();
        next.go_to(position, design);
        self.history.replace(next);
        effects![LessonMessage::Refresh]
    }

    /// Adds an undo step only if it discards a change by the reader.
    fn visit(&mut self, position: LessonPosition) -> Effects {
        let before = self.history.current().clone();
        let mut next = Snapshot { seed: DEFAULT_SEED, ..before.clone() };
        next.go_to(position.clone(), position.described);
        next.end_race();
        if self.has_step_settings() && next.seed == before.seed && next.race == before.race {
            self.history.replace(next);
        } else {
            self.history.record_edit(next, None);
        }
        let mut effects = self.effects_since(&before, None, true);
        effects.extend(effects![ComparisonMessage::ForgetEarlier, SlidersMessage::ClearGhosts]);
        effects
    }

    fn set_race(&mut self, mut next: Snapshot, mode: HistoryMode) -> Effects {
        // An experiment may lack the story.
        if next.race.is_experiment() {
            next.lesson_position = LessonPosition::start(&next.lesson_position.base);
        }
        let before = self.history.current().clone();
        if mode == HistoryMode::Push {
            self.history.record_edit(next, None);
        } else {
            self.history.end_gesture();
            self.history.replace(next);
        }
        let mut effects = effects![ComparisonMessage::ForgetEarlier];
        effects.extend(self.effects_since(&before, None, true));
        effects
    }

    /// Makes a snapshot the current one. It adds an undo step only if it changes something.
    fn record_snapshot(&mut self, mut next: Snapshot, input: EditInput) -> Effects {
        let before = self.history.current().clone();
        let has_left_steps = next.lesson_position.step.step_index().is_none();
        if next.is_other_design(&before) || has_left_steps && next.race.is_of_step() {
            next.end_race();
        }
        let is_new_gesture = !self.is_dragging();
        if !next.is_same_run(&before)
            || **next.designs.authored() != **before.designs.authored()
            || next.lesson_position.step != before.lesson_position.step
            || next.lesson_position.prepared.is_some() != before.lesson_position.prepared.is_some()
            || next.source != before.source
            || next.race != before.race
        {
            self.history.record_edit(next, input.gesture.as_deref());
        } else if next.designs.is_trying() != before.designs.is_trying() {
            self.history.replace(Snapshot { designs: next.designs, ..before.clone() });
        }
        self.effects_since(&before, input.control, is_new_gesture)
    }

    /// An own design is not compared with a change that has been taken back.
    fn undo(&mut self, workspace: &Workspace) -> Effects {
        let before = self.history.current().clone();
        let mut effects = self.step_history(UndoHistory::undo);
        let is_own = workspace.is_open() || self.place(self.seed()).shows_scorecard();
        if is_own && !self.history.current().is_same_run(&before) {
            // This also cancels the earlier run that the undoing of a fault asks for.
            effects.push(ComparisonMessage::SettingsChanged { gesture_start: None }.into());
            effects.extend(effects![ComparisonMessage::ForgetEarlier, SlidersMessage::ClearGhosts]);
        }
        effects
    }

    fn step_history(&mut self, undo_or_redo: fn(&mut UndoHistory)) -> Effects {
        let before = self.history.current().clone();
        let is_new_gesture = !self.is_dragging();
        undo_or_redo(&mut self.history);
        let mut effects = self.effects_since(&before, None, is_new_gesture);
        if self.history.current().origin != before.origin {
            effects.extend(effects![
                RunsMessage::ScenarioReplaced,
                InspectorMessage::Select(None),
                StudiesMessage::Close,
                ViewMessage::Figure(None)
            ]);
        }
        effects.extend(effects![
            PlaybackMessage::RecallFault,
            LessonMessage::Refresh,
            WorkspaceMessage::Edited(Vec::new())
        ]);
        let step = self.lesson_position().step;
        if step != before.lesson_position.step
            && step.page_index().or(before.lesson_position.step.page_index()).is_some()
        {
            effects.push(self.present(step).into());
        }
        effects
    }

    /// Starts a run if the design or the seed has changed, and decides whether that run is compared with the previous one.
    fn effects_since(
        &self,
        before: &Snapshot,
        moved_control: Option<String>,
        is_new_gesture: bool,
    ) -> Effects {
        let current = self.history.current();
        let is_changed = !current.is_same_run(before);
        let mut effects = Effects::new();
        if is_changed {
            let gesture_start = is_new_gesture.then(|| (before.design().clone(), before.seed));
            effects = effects![
                ComparisonMessage::SettingsChanged { gesture_start },
                EditsMessage::ClearInputs,
                LessonMessage::Refresh,
                RunsMessage::Start,
                RaceMessage::Outdate(moved_control.clone()),
                PlaybackMessage::Changed { by_control: moved_control.is_some() },
                SlidersMessage::Outdate { moved: moved_control, is_new_gesture },
            ];
        }
        if current.race != before.race {
            effects.extend(effects![RaceMessage::Sync, RaceMessage::Outdate(None)]);
        }
        if current.lesson_position.step != before.lesson_position.step
            || current.seed != before.seed
            || current.origin != before.origin
            || current.race.is_active() && !before.race.is_active()
        {
            effects.push(PlaybackMessage::Release.into());
        }
        let is_new_step = current.lesson_position.step != before.lesson_position.step
            || current.lesson_position.prepared != before.lesson_position.prepared;
        // Settings that a step prepares are not the reader's change, so they start no comparison.
        if current.is_other_design(before)
            || current.race.is_of_step()
            || is_new_step && (!is_changed || self.place(self.seed()).awaits_target_change())
        {
            effects.extend(effects![ComparisonMessage::ForgetEarlier, SlidersMessage::ClearGhosts]);
        }
        effects
    }

    /// Builds the undo snapshot for text from the editor, given the result of its validation.
    fn snapshot_for_text(
        &mut self,
        text: String,
        validation: Result<Shared<Design>, Issues>,
    ) -> Snapshot {
        // Start a new undo step at the first error, so that undo returns to the last valid text.
        if validation.is_err() && self.invalid_draft().is_none() {
            self.history.end_gesture();
        }
        self.origin().is_user_design.set(true);
        let (design, issues, last_valid) = match validation {
            Ok(design) => (design, Issues::default(), Some(text.clone())),
            Err(issues) => {
                (self.designs().authored().clone(), issues, self.valid_text().map(str::to_owned))
            }
        };
        let mut next = Snapshot {
            designs: Designs::of(design),
            source: Some(Shared::new(SourceText { text, issues, last_valid })),
            ..self.history.current().clone()
        };
        if next.race.is_readers() && !next.race.shows_home() {
            next.end_race();
        }
        next
    }

    fn set_ownership(&mut self, ownership: Ownership) -> Effects {
        let current = self.history.current_mut();
        let source = |text: String| SourceText {
            last_valid: Some(text.clone()),
            text,
            issues: Issues::default(),
        };
        current.source = ownership.text.map(source).map(Shared::new);
        current.origin.is_user_design.set(true);
        current.origin.version.replace(ownership.version);
        // A reload can return to a step of the author's own story.
        if current.origin.lab.is_none() && current.lesson_position.step.step_index().is_some() {
            current.designs.show(current.design().clone(), Intent::Trial);
        }
        Effects::from_iter(ownership.opens_workspace.then(|| WorkspaceMessage::Toggle(true).into()))
    }
}
