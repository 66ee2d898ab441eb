//! The workspace, in which a design is edited as a diagram or as text.

use netsplit_scenario::scenario::DIAGRAM;

use super::DockAction;
use super::message::{
    Effects, ErrorsMessage, FindingsMessage, InspectorMessage, LayoutMessage, PlaybackMessage,
    SettingsMessage, ViewMessage, effects,
};
use super::mode::Mode;
use crate::ui::shared::Shared;

const INVALID_DRAFT_MESSAGE: &str =
    "The change was not applied, because the text has an error. Fix the text, or undo it.";

#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Workspace {
    /// Notes about the last diagram edit.
    notes: Shared<Vec<String>>,
    /// The number of actions so far that discarded edits. Autosave keeps the version from before each such action.
    checkpoint_count: u32,
    /// True if the text is shown beside the canvas.
    shows_text: bool,
}

pub(super) enum WorkspaceMessage {
    /// The workspace has opened or closed, for this mode.
    Toggled(Mode),
    ShowText(bool),
    Checkpoint,
    /// A diagram edit was applied, and did what these sentences say beyond what was asked.
    Edited(Vec<String>),
    EditRefused(Vec<String>),
    Typed {
        is_valid: bool,
    },
    /// A change was dropped, because an invalid draft would overwrite it once fixed.
    DraftBlocksChange,
}

impl Workspace {
    /// The state after another scenario opens.
    pub(super) fn reopened(&self) -> Self {
        Self { notes: Shared::default(), ..*self }
    }

    pub(super) fn update(&mut self, message: WorkspaceMessage) -> Effects {
        match message {
            WorkspaceMessage::Toggled(mode) => {
                self.notes = Shared::default();
                let mut effects = effects![InspectorMessage::Dock(DockAction::Close)];
                // Done stays on the architecture diagram.
                if mode != Mode::Viewing {
                    let figure = mode.is_editing().then(|| DIAGRAM.to_owned());
                    effects.push(ViewMessage::Figure(figure).into());
                }
                effects.extend(effects![PlaybackMessage::Release, FindingsMessage::Forget]);
                return effects;
            }
            WorkspaceMessage::ShowText(is_shown) => self.shows_text = is_shown,
            WorkspaceMessage::Checkpoint => self.checkpoint_count += 1,
            WorkspaceMessage::Edited(mut notes) => {
                notes.last_mut().into_iter().for_each(|note| *note += " Undo restores everything.");
                self.notes = Shared::new(notes);
            }
            WorkspaceMessage::EditRefused(problems) => self.notes = Shared::new(problems),
            WorkspaceMessage::Typed { is_valid } => {
                self.shows_text = true;
                if is_valid {
                    return effects![ErrorsMessage::Retract(INVALID_DRAFT_MESSAGE.to_owned())];
                }
            }
            WorkspaceMessage::DraftBlocksChange => {
                self.shows_text = true;
                return effects![
                    SettingsMessage::Editor(true),
                    LayoutMessage::ShowDialog(None),
                    ErrorsMessage::Report(INVALID_DRAFT_MESSAGE.to_owned())
                ];
            }
        }
        Effects::new()
    }

    pub(crate) fn notes(&self) -> &[String] {
        &self.notes
    }

    pub(crate) fn checkpoint_count(&self) -> u32 {
        self.checkpoint_count
    }

    pub(crate) fn shows_text(&self) -> bool {
        self.shows_text
    }
}
