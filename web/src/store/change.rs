//! A change to the settings that waits in the queue.

use netsplit_session::editor::Edit;
use netsplit_session::screen::target::preparation_edit;
use netsplit_session::session::{Design, EditCommand, EditResult, Source};

use super::mode::Activity;
use super::race::{Opening, RaceCommand};
use super::settings::Settings;
use super::target::has_settings;
use super::{Ownership, Topic};
use crate::ui::shared::Shared;
use netsplit_session::screen::lesson::Step;

/// A queued change to the settings.
#[derive(Debug)]
pub(super) enum PendingChange {
    /// A change that the worker applies.
    Amend(EditCommand, HistoryMode, Layer),
    /// Opens or closes the workspace.
    Editor(bool),
    /// Ends the innermost trial, if it is still of this kind.
    Discard(std::mem::Discriminant<Activity>),
    /// A command whose meaning depends on the changes before it.
    Command(Command),
    /// It waits until the sides have their designs.
    Race(RaceCommand),
    /// The reader worker builds the designs of a race.
    Split(Opening),
    /// The typed text, with its JSON or its syntax error.
    Write(String, Result<String, String>),
    SetOwnership(Ownership),
    /// Notes about an input. They wait for its scenario, because opening that clears the banner.
    LeftOut(Vec<String>),
    /// The end of a gesture.
    EndGesture,
    Seed(u32),
    Reset,
    /// Enters a lesson step that has no settings.
    Step(Step),
    /// Computes the design of the lesson step with this index, without running it.
    Approach(u32),
    /// Computes the design of the lesson step with this index, and then enters the step while keeping the current settings.
    Resume(u32),
    /// Applies this edit to the base design, and uses the result as the run to compare with.
    CompareWith(EditCommand),
    /// Enters a step whose main change is left to the user. The fields are the step, its final design, and the edit that applies its other settings to
    /// the base design.
    Prepare(Step, Shared<Design>, EditCommand),
    Rerun,
    Undo,
    Redo,
    Study(Option<Topic>),
}

/// A command that does nothing once it is done, so that a double click is harmless.
#[derive(Clone, Debug)]
pub(super) enum Command {
    /// Makes the change that the step asks for.
    PerformStep,
    /// Takes back the reader's changes on this screen.
    Restart,
    /// Saves what the innermost trial offers to keep.
    KeepTrial,
    /// Plays the incident of the cell with this id.
    Watch(String),
}

/// The design that a change applies to.
#[derive(Clone, Debug, Default)]
pub(super) enum Layer {
    /// The overlay of a trial, or else the author's design.
    #[default]
    Shown,
    /// The overlay of a trial, which starts if there is none.
    Preview,
    /// The overlay of a new trial, with a cell's fault as JSON. It may need another seed to show its harm.
    Cell { fault: String, seed: u32 },
    /// The author's design, whatever is being tried on it. Every trial then ends.
    Design { seed: Option<u32>, is_compared: bool },
}

impl Layer {
    pub(super) const DESIGN: Self = Self::Design { seed: None, is_compared: false };

    /// The design to change, and the seed of the result.
    pub(super) fn run_in<'a>(&self, settings: &'a Settings) -> (&'a Shared<Design>, u32) {
        match self {
            Self::Shown | Self::Preview => (settings.design(), settings.seed()),
            Self::Cell { seed, .. } => (settings.design(), *seed),
            Self::Design { seed, .. } => {
                (settings.authored(), seed.unwrap_or(settings.version().run.1))
            }
        }
    }
}

/// How a change affects the undo history or the browser history.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum HistoryMode {
    /// Adds an entry.
    Push,
    /// Reuses the current entry, as during a drag or after Back.
    Replace,
    /// Opens a scenario as one undo step, keeping the earlier history.
    Undoable,
}

impl HistoryMode {
    pub(super) fn pushing_if(adds_entry: bool) -> Self {
        if adds_entry { Self::Push } else { Self::Replace }
    }
}

impl PendingChange {
    pub(super) fn of(edit: EditCommand) -> Self {
        Self::on(Layer::Shown, edit)
    }

    pub(super) fn on(layer: Layer, edit: EditCommand) -> Self {
        Self::Amend(edit, HistoryMode::Push, layer)
    }

    pub(super) fn open(source: Source, mode: HistoryMode) -> Self {
        Self::Amend(EditCommand::Open(source), mode, Layer::Shown)
    }

    /// The change that goes to a step and applies its settings. Only a step with settings needs the worker.
    pub(super) fn go_to_step(step: Step, design: &Design) -> Self {
        match step {
            Step::Try(index) if has_settings(design, step) => Self::of(EditCommand::Try(index)),
            _ => Self::Step(step),
        }
    }

    /// The change to queue after the worker has computed a step's design for [`Self::Approach`].
    pub(super) fn after_approach(index: u32, result: EditResult) -> Self {
        let step = Step::Try(index);
        if let EditResult::Changed(step_design) = result
            && let Some(intention) = preparation_edit(&step_design, step)
        {
            return Self::Prepare(step, step_design.into(), intention);
        }
        Self::of(EditCommand::Try(index))
    }

    /// True if this change would be lost when the user fixes an invalid draft in the text editor.
    pub(super) fn conflicts_with_draft(&self) -> bool {
        !self.opens_scenario()
            && matches!(
                self,
                Self::Amend(..)
                    | Self::Command(_)
                    | Self::Race(_)
                    | Self::Reset
                    | Self::Step(_)
                    | Self::Approach(_)
            )
    }

    pub(super) fn opens_scenario(&self) -> bool {
        matches!(self, Self::Amend(EditCommand::Open(_), ..) | Self::SetOwnership(_))
    }

    /// The control and the value that this change sets.
    pub(super) fn setting(&self) -> Option<(&str, &str)> {
        match self {
            Self::Amend(EditCommand::Set(name, text), ..) => Some((name, text)),
            _ => None,
        }
    }

    pub(super) fn layer(&self) -> Layer {
        if let Self::Amend(.., layer) = self { layer.clone() } else { Layer::Shown }
    }

    /// Name of the gesture that this change belongs to.
    pub(super) fn gesture_name(&self) -> Option<&str> {
        match self {
            Self::Amend(EditCommand::Set(name, _), HistoryMode::Replace, _) => Some(name),
            Self::Write(..) => Some(TYPING_GESTURE),
            _ => None,
        }
    }
}

/// The gesture name for editing the scenario text. It cannot collide with a control's name.
pub(super) const TYPING_GESTURE: &str = "";

/// A rename of a node's key from `old` to `new`.
pub(super) struct NodeRename {
    pub old: String,
    pub new: String,
}

impl NodeRename {
    /// Updates the name of a node or a call.
    pub(super) fn apply(&self, name: &mut String) {
        let ends = name.split("->");
        let ends: Vec<_> = ends.map(|end| if end == self.old { &self.new } else { end }).collect();
        *name = ends.join("->");
    }

    /// A queued change with the new key; `None` if it names no node.
    pub(super) fn applied_to(&self, change: &PendingChange) -> Option<PendingChange> {
        let PendingChange::Amend(command, mode, layer) = change else { return None };
        Some(PendingChange::Amend(self.in_command(command.clone()), *mode, layer.clone()))
    }

    fn in_command(&self, mut intention: EditCommand) -> EditCommand {
        match &mut intention {
            EditCommand::Edit(
                Edit::Add { at: Some(name), .. }
                | Edit::Duplicate(name)
                | Edit::Remove(name)
                | Edit::Zone { node: name, .. }
                | Edit::AddNear { previous: Some(name), .. }
                | Edit::DeriveKey { node: name, .. }
                | Edit::Adjust { part: name, .. },
            ) => self.apply(name),
            EditCommand::Edit(Edit::Connect { from, to }) => {
                self.apply(from);
                self.apply(to);
            }
            EditCommand::Set(name, _) => {
                *name = name.replacen(&format!(".{}.", self.old), &format!(".{}.", self.new), 1);
            }
            _ => {}
        }
        intention
    }
}
