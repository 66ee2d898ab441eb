//! A change to the settings that waits in the queue.

use netsplit_session::editor::Edit;
use netsplit_session::screen::target::preparation_edit;
use netsplit_session::session::{Design, EditCommand, EditResult, Source};

use super::target::has_settings;
use super::trial::{Intent, Surface};
use super::{Ownership, Topic};
use crate::ui::shared::Shared;
use netsplit_session::screen::lesson::Step;

/// A queued change to the settings.
#[derive(Debug)]
pub(super) enum PendingChange {
    /// A change that the worker applies.
    Amend(EditCommand, HistoryMode, Surface),
    /// Repeats an edit that was made during a trial on the author's design.
    Carry(EditCommand),
    /// Ends the trial, and keeps it as an edit or discards it.
    EndTrial(Intent),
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

impl PendingChange {
    /// One undo step.
    pub(super) fn of(edit: EditCommand, surface: Surface) -> Self {
        Self::Amend(edit, HistoryMode::Push, surface)
    }

    pub(super) fn open(source: Source, mode: HistoryMode) -> Self {
        Self::Amend(EditCommand::Open(source), mode, Surface::Settings)
    }

    pub(super) fn set(name: String, text: String, is_dragging: bool, surface: Surface) -> Self {
        let mode = if is_dragging { HistoryMode::Replace } else { HistoryMode::Push };
        Self::Amend(EditCommand::Set(name, text), mode, surface)
    }

    /// The change that goes to a step and applies its settings. Only a step with settings needs the worker.
    pub(super) fn go_to_step(step: Step, design: &Design) -> Self {
        match step {
            Step::Try(index) if has_settings(design, step) => {
                Self::of(EditCommand::Try(index), Surface::Stage)
            }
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
        Self::of(EditCommand::Try(index), Surface::Stage)
    }

    /// True if this change would be lost when the user fixes an invalid draft in the text editor.
    pub(super) fn conflicts_with_draft(&self) -> bool {
        !self.opens_scenario()
            && matches!(self, Self::Amend(..) | Self::Reset | Self::Step(_) | Self::Approach(_))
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

    pub(super) fn surface(&self) -> Surface {
        if let Self::Amend(.., surface) = self { *surface } else { Surface::Settings }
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
        let PendingChange::Amend(command, mode, surface) = change else { return None };
        Some(PendingChange::Amend(self.in_command(command.clone()), *mode, *surface))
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
