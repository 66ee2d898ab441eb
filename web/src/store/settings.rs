//! The author's design and the [`Mode`], each with its undo history.

mod accessors;
mod consequences;
mod story;

use std::mem::{Discriminant, discriminant};

use netsplit_base::params::Issues;
use netsplit_scenario::scenario::scenario_text::ScenarioText;
use netsplit_session::screen::lesson::Step;
use netsplit_session::session::{Design, OpenedLink};

use super::change::{Layer, TYPING_GESTURE};
use super::history::UndoHistory;
use super::message::{Effects, WorkspaceMessage};
use super::mode::{Activity, Mode};
use super::opening::linked_run;
use super::position::LessonPosition;
use super::race::{RaceSetup, Seeded, is_same_run};
use super::version::{DesignOrigin, Version};
use super::weak_points::Fixes;
use super::{HistoryMode, Ownership, SourceText};
use crate::ui::shared::Shared;
use consequences::Cause;

#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Settings {
    /// Only `edit` adds to it.
    versions: UndoHistory<Version>,
    /// The history holds the steps of the current trials, and ends with them.
    modes: UndoHistory<Mode>,
    /// The name of the control that is being dragged. A whole drag is one undo step.
    gesture: Option<String>,
    /// The race that an embed's author has set. It outlasts every mode.
    authors_race: Shared<RaceSetup>,
}

/// The user input behind a change.
#[derive(Default)]
pub(super) struct EditInput {
    /// The name of the control, if the change sets exactly one control.
    pub control: Option<String>,
    /// Changes of the same gesture share one undo step.
    pub gesture: Option<String>,
    pub layer: Layer,
}

pub(super) enum SettingsMessage {
    Change(Seeded, EditInput),
    /// Ends every trial, and opens (true) or closes the workspace.
    Editor(bool),
    /// Ends the innermost trial, if it is of this kind.
    Discard(Discriminant<Activity>),
    /// Starts or changes a comparison. Only [`HistoryMode::Push`] adds an undo step.
    Compare(Shared<RaceSetup>, Seeded, HistoryMode),
    /// Ends the race. A lab continues with this run, if there is one.
    EndRace(Option<Seeded>),
    /// Changes the definition of a race in a way that keeps its designs.
    AdjustRace(Shared<RaceSetup>),
    /// Opens or changes the list of proposed changes.
    Propose(Fixes),
    /// Goes to a step with its design. Only [`HistoryMode::Push`] adds an undo step.
    EnterStep(LessonPosition, Shared<Design>, HistoryMode),
    /// Sets the position and the design before the first run.
    StartAt(LessonPosition, Shared<Design>),
    /// Goes to a page of the introduction or to the question after it, with the run that it describes.
    Visit(LessonPosition),
    /// Goes to another page about the same design, without an undo step.
    TurnPage(Step),
    /// Records typed text. An invalid draft keeps the last valid design.
    Write(String, Result<Shared<Design>, Issues>),
    /// Restores the original design, and returns to its question.
    Reset,
    /// Takes back the changes since the trial began, or else the drags since the last edit.
    Restart,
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
        let origin = Shared::new(DesignOrigin {
            lab: link.lab.clone(),
            original: link.original.clone().into(),
            is_user_design: false.into(),
            version: None.into(),
            name: String::new().into(),
            paste_count: 0.into(),
            was_replaced_unsaved: false.into(),
            serial_number: number,
        });
        let (design, seed) = linked_run(link).clone();
        let run = (design.into(), seed);
        let race = Shared::new(RaceSetup::for_link(link));
        let (mut mode, mut authors_race) = (Mode::Viewing, race.clone());
        if race.is_readers() {
            mode = mode.trying(Activity::Comparing(race), run.clone());
            authors_race = Shared::default();
        } else if let Some(fixes) = Fixes::for_link(link) {
            mode = mode.trying(Activity::PreviewingChanges(Shared::new(fixes)), run.clone());
        }
        let question = LessonPosition::start(&origin.original);
        let versions = UndoHistory::new(Version { run, source: None, question, origin, paste: 0 });
        Self { versions, modes: UndoHistory::new(mode), gesture: None, authors_race }
    }

    /// The settings for another scenario. The workspace stays open, unless that is a lab or a trial.
    pub(super) fn reopened(&self, link: &OpenedLink, number: u32, mode: HistoryMode) -> Self {
        let mut settings = Self::for_link(link, number);
        if mode == HistoryMode::Undoable {
            let opened = std::mem::replace(&mut settings.versions, self.versions.clone());
            settings.versions.record(opened.current, false);
        }
        if self.mode().is_editing() && link.lab.is_none() && settings.mode().trial().is_none() {
            settings.switch_to(Mode::Editing);
        }
        settings
    }

    pub(super) fn update(&mut self, message: SettingsMessage) -> Effects {
        let before = self.clone();
        let mut effects = Effects::new();
        let cause = self.apply(message, &mut effects);
        effects.extend(cause.map_or_default(|cause| self.consequences(&before, &cause)));
        effects
    }

    /// Returns `None` if the other features need not follow.
    fn apply(&mut self, message: SettingsMessage, effects: &mut Effects) -> Option<Cause> {
        let gesture = self.gesture.take();
        let mut cause = Cause::Change(None);
        match message {
            SettingsMessage::Change(run, input) => {
                self.gesture = gesture;
                cause = self.change(run, input);
            }
            SettingsMessage::Editor(is_open) => self.set_editor(is_open),
            SettingsMessage::Discard(kind) => {
                self.mode().activity().filter(|activity| discriminant(*activity) == kind)?;
                self.switch_to(self.mode().behind());
                cause = Cause::NewScreen;
            }
            SettingsMessage::Compare(race, run, history) => {
                self.enter(self.mode().trying(Activity::Comparing(race), run), history);
                cause = Cause::NewScreen;
            }
            SettingsMessage::EndRace(run) => {
                self.end_race(run);
                cause = Cause::NewScreen;
            }
            SettingsMessage::AdjustRace(race) => {
                self.gesture = gesture;
                self.set_race(race, HistoryMode::Replace);
                cause = Cause::Adjustment;
            }
            SettingsMessage::Propose(fixes) => {
                let history = HistoryMode::pushing_if(self.mode().fixes().is_none());
                let activity = Activity::PreviewingChanges(Shared::new(fixes));
                self.enter(self.mode().trying(activity, self.run().clone()), history);
                cause = Cause::NewScreen;
            }
            SettingsMessage::EnterStep(position, design, history) => {
                self.enter_step(position, (design, self.seed()), history);
            }
            SettingsMessage::StartAt(position, design) => {
                self.enter_step(position, (design, self.seed()), HistoryMode::Replace);
                return None;
            }
            SettingsMessage::Visit(position) => {
                self.visit(position);
                cause = Cause::NewScreen;
            }
            SettingsMessage::TurnPage(step) => self.turn_page(step),
            SettingsMessage::Write(text, validation) => {
                effects.push(WorkspaceMessage::Typed { is_valid: validation.is_ok() }.into());
                // The first error starts a new undo step, so that undo returns to the last valid text.
                let breaks_text = validation.is_err() && self.invalid_draft().is_none();
                self.gesture = gesture.filter(|_| !breaks_text);
                self.write(text, validation);
            }
            SettingsMessage::Reset => {
                self.reset();
                cause = Cause::Reversal;
            }
            SettingsMessage::Restart => {
                self.restart();
                cause = Cause::Reversal;
            }
            SettingsMessage::Undo => cause = self.undo(),
            SettingsMessage::Redo => cause = self.redo(),
            SettingsMessage::EndGesture => return None,
            SettingsMessage::SetOwnership(ownership) => cause = self.set_ownership(ownership),
        }
        Some(cause)
    }

    fn change(&mut self, run: Seeded, EditInput { control, gesture, layer }: EditInput) -> Cause {
        // Proposed changes are true only of the design for which they were found.
        if self.mode().fixes().is_some() && !matches!(layer, Layer::Cell { .. }) {
            self.switch_to(self.mode().behind());
        }
        match layer {
            Layer::Shown => self.show(run, gesture),
            Layer::Preview if self.mode().trial().is_some() || self.is_scratch() => {
                self.show(run, gesture);
            }
            Layer::Preview if is_same_run(&run, self.run()) => {}
            Layer::Preview => {
                let preview = self.mode().trying(Activity::PreviewingSettings, run);
                self.enter(preview, HistoryMode::Push);
                self.gesture = gesture;
            }
            Layer::Cell { fault, .. } => {
                let watching = self.mode().trying(Activity::WatchingCell(fault), run);
                self.enter(watching, HistoryMode::Push);
                return Cause::NewScreen;
            }
            Layer::Design { is_compared, .. } => {
                self.switch_to(self.mode().base());
                let mut version = Version { run, ..self.version().clone() };
                version.restart_story();
                self.edit(version, None);
                return if is_compared { Cause::Fix } else { Cause::NewScreen };
            }
        }
        Cause::Change(control)
    }

    /// Changes the overlay of a trial, or else the author's design. An edit in the workspace makes the design the user's own.
    fn show(&mut self, run: Seeded, gesture: Option<String>) {
        if is_same_run(&run, self.run()) {
            return;
        }
        if let Some(trial) = self.mode().trial() {
            let mode = self.mode().trying(trial.activity.clone(), run);
            let continues_step = self.continues_gesture(gesture);
            return self.modes.record(mode, continues_step);
        }
        let mut version = Version { run, ..self.version().clone() };
        if self.mode().is_editing() && *version.run.0 != **self.design() {
            self.origin().is_user_design.set(true);
            version.restart_story();
        }
        self.edit(version, gesture);
    }

    /// Changes the author's design. It adds an undo step only if it changes something.
    fn edit(&mut self, version: Version, gesture: Option<String>) {
        debug_assert!(self.mode().trial().is_none());
        let old = self.version();
        if is_same_run(&version.run, &old.run) && version.source == old.source {
            self.versions.current.question = version.question;
        } else {
            let continues_step = !version.is_other_design(old) & self.continues_gesture(gesture);
            self.versions.record(version, continues_step);
        }
    }

    fn continues_gesture(&mut self, gesture: Option<String>) -> bool {
        std::mem::replace(&mut self.gesture, gesture) == self.gesture && self.gesture.is_some()
    }

    /// Starts or continues a trial.
    fn enter(&mut self, mode: Mode, history: HistoryMode) {
        if history == HistoryMode::Push {
            self.modes.record(mode, false);
        } else {
            self.modes.current = mode;
        }
    }

    /// Leaves a trial for good: its steps can be neither undone nor redone.
    fn switch_to(&mut self, mode: Mode) {
        self.modes = UndoHistory::new(mode);
    }

    /// The workspace shows the author's design. A lab has none, so there the reader edits the step on screen.
    fn set_editor(&mut self, is_open: bool) {
        if is_open == self.mode().is_editing() {
            return;
        }
        let outermost = self.mode().trials().last().filter(|_| self.is_scratch());
        let step = outermost.filter(|it| matches!(it.activity, Activity::FollowingLesson(..)));
        let run = step.map_or(&self.version().run, |step| &step.overlay).clone();
        self.switch_to(if is_open { Mode::Editing } else { Mode::Viewing });
        self.edit(Version { run, ..self.version().clone() }, None);
    }

    fn set_race(&mut self, race: Shared<RaceSetup>, history: HistoryMode) {
        let activity = match self.mode().activity() {
            Some(Activity::Comparing(_)) => Activity::Comparing(race),
            Some(Activity::FollowingLesson(position, old)) if old.is_active() => {
                Activity::FollowingLesson(position.clone(), race)
            }
            _ => return self.authors_race = race,
        };
        self.enter(self.mode().trying(activity, self.run().clone()), history);
    }

    fn end_race(&mut self, run: Option<Seeded>) {
        if self.race().is_of_step() {
            return self.set_race(Shared::default(), HistoryMode::Push);
        }
        self.switch_to(self.mode().behind());
        if let Some(run) = run.filter(|_| self.is_scratch()) {
            self.show(run, None);
        }
    }

    fn reset(&mut self) {
        self.switch_to(self.mode().base());
        let run = (self.original().clone(), self.version().run.1);
        let question = LessonPosition::start(self.original());
        self.edit(Version { run, question, ..self.version().clone() }, None);
    }

    fn restart(&mut self) {
        match self.mode().activity() {
            None => self.show((self.version().question.base.clone(), self.seed()), None),
            Some(Activity::PreviewingSettings | Activity::PreviewingChanges(_)) => {
                self.switch_to(self.mode().behind());
            }
            Some(_) => self.enter(self.trial_start().clone(), HistoryMode::Push),
        }
    }

    /// Takes back the last step of a trial, and then its start. Outside a trial, it restores the earlier design.
    fn undo(&mut self) -> Cause {
        let before = self.mode().clone();
        if before.trial().is_none() {
            self.versions.undo();
        }
        self.modes.undo();
        if !self.mode().is_in_trial_of(&before) {
            self.modes.forget_redo();
        }
        Cause::Undo
    }

    fn redo(&mut self) -> Cause {
        if self.mode().trial().is_none() {
            self.versions.redo();
        }
        self.modes.redo();
        Cause::Redo
    }

    /// Records the editor's text, given the result of its validation.
    fn write(&mut self, text: String, validation: Result<Shared<Design>, Issues>) {
        self.switch_to(self.mode().base());
        let was_saved = self.origin().is_user_design.replace(true);
        let mut version = self.version().clone();
        let mut source = SourceText::valid(text);
        match validation {
            Ok(design) => {
                if version.is_replaced_by(&design) {
                    version.origin.was_replaced_unsaved.update(|it| it || !was_saved);
                    version.origin.paste_count.update(|count| count + 1);
                    version.paste = version.origin.paste_count.get();
                }
                version.run.0 = design;
                version.restart_story();
            }
            Err(issues) => {
                (source.issues, source.last_valid) = (issues, self.valid_text().map(str::to_owned));
            }
        }
        version.source = Some(Shared::new(source));
        self.edit(version, Some(TYPING_GESTURE.to_owned()));
    }

    fn set_ownership(&mut self, ownership: Ownership) -> Cause {
        self.versions.current.source = ownership.text.map(SourceText::valid).map(Shared::new);
        self.origin().is_user_design.set(true);
        self.origin().version.replace(ownership.version);
        self.origin().name.replace(ownership.name);
        if ownership.opens_workspace {
            self.set_editor(true);
        }
        let Some(trial) = ownership.trial else { return Cause::Change(None) };
        self.switch_to(self.mode().trying(trial.activity, trial.overlay));
        Cause::NewScreen
    }
}
