//! The workspace, in which a design is edited as a diagram or as text.

use netsplit_scenario::scenario::DIAGRAM;
use netsplit_session::session::OpenedLink;

use super::DockAction;
use super::message::{
    Effects, ErrorsMessage, FindingsMessage, InspectorMessage, LayoutMessage, Message,
    PlaybackMessage, ViewMessage, effects,
};
use crate::ui::shared::Shared;

const INVALID_DRAFT_MESSAGE: &str =
    "The change was not applied, because the text has an error. Fix the text, or undo it.";

#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Workspace {
    /// Notes about the last diagram edit; `None` while the workspace is closed.
    notes: Option<Shared<Vec<String>>>,
    /// The number of actions so far that discarded edits. Autosave keeps the version from before each such action.
    checkpoint_count: u32,
    /// True if the text is shown beside the canvas.
    shows_text: bool,
}

pub(super) enum WorkspaceMessage {
    /// Opens or closes the workspace, and stays on the architecture diagram.
    Toggle(bool),
    /// Closes the workspace if it is open, and returns to the default figure.
    Leave,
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
    /// The state after another scenario opens. Opening a lab closes the workspace.
    pub(super) fn reopened(&self, link: &OpenedLink) -> Self {
        Self { notes: (self.is_open() && link.lab.is_none()).then(Shared::default), ..*self }
    }

    pub(super) fn update(&mut self, message: WorkspaceMessage) -> Effects {
        match message {
            WorkspaceMessage::Toggle(is_open) => {
                self.notes = is_open.then(Shared::default);
                return effects![
                    InspectorMessage::Dock(DockAction::Close),
                    ViewMessage::Figure(Some(DIAGRAM.to_owned())),
                    PlaybackMessage::Release,
                    FindingsMessage::Forget,
                    Message::Adopt
                ];
            }
            WorkspaceMessage::Leave => {
                return Effects::from_iter(
                    self.notes.take().map(|_| ViewMessage::Figure(None).into()),
                );
            }
            WorkspaceMessage::ShowText(is_shown) => self.shows_text = is_shown,
            WorkspaceMessage::Checkpoint => self.checkpoint_count += 1,
            WorkspaceMessage::Edited(mut notes) => {
                notes.last_mut().into_iter().for_each(|note| *note += " Undo restores everything.");
                self.notes = self.is_open().then(|| Shared::new(notes));
            }
            WorkspaceMessage::EditRefused(problems) => self.notes = Some(Shared::new(problems)),
            WorkspaceMessage::Typed { is_valid } => {
                self.shows_text = true;
                if is_valid {
                    return effects![ErrorsMessage::Retract(INVALID_DRAFT_MESSAGE.to_owned())];
                }
            }
            WorkspaceMessage::DraftBlocksChange => {
                self.shows_text = true;
                return effects![
                    WorkspaceMessage::Toggle(true),
                    LayoutMessage::ShowDialog(None),
                    ErrorsMessage::Report(INVALID_DRAFT_MESSAGE.to_owned())
                ];
            }
        }
        Effects::new()
    }

    pub(crate) fn is_open(&self) -> bool {
        self.notes.is_some()
    }

    pub(crate) fn notes(&self) -> Option<&Shared<Vec<String>>> {
        self.notes.as_ref()
    }

    pub(crate) fn checkpoint_count(&self) -> u32 {
        self.checkpoint_count
    }

    pub(crate) fn shows_text(&self) -> bool {
        self.shows_text
    }
}
