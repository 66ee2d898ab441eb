//! The messages that the store's features (the parts of the page's state) send each other.

use netsplit_session::session::OpenedLink;

use super::HistoryMode;
pub(super) use super::address::AddressMessage;
pub(super) use super::comparison::ComparisonMessage;
pub(super) use super::edits::EditsMessage;
pub(super) use super::errors::ErrorsMessage;
pub(super) use super::figure::FiguresMessage;
pub(super) use super::finding::FindingsMessage;
pub(super) use super::inspector::InspectorMessage;
pub(super) use super::layout::LayoutMessage;
pub(super) use super::lesson::LessonMessage;
pub(super) use super::panel::PanelMessage;
pub(super) use super::pins::PinsMessage;
pub(super) use super::playback::PlaybackMessage;
pub(super) use super::race::RaceMessage;
pub(super) use super::runs::RunsMessage;
pub(super) use super::settings::SettingsMessage;
pub(super) use super::sliders::SlidersMessage;
pub(super) use super::study::StudiesMessage;
pub(super) use super::view::ViewMessage;
pub(super) use super::weak_points::WeakPointsMessage;
pub(super) use super::workspace::WorkspaceMessage;

/// The messages that an update returns. They are delivered depth-first: a message's own effects come before the next message.
pub(super) type Effects = Vec<Message>;

/// Builds [`Effects`] from messages to any features.
macro_rules! effects {
    ($($message:expr),+ $(,)?) => {
        vec![$($crate::store::message::Message::from($message)),+]
    };
}
pub(super) use effects;

macro_rules! recipients {
    ($($feature:ident($message:ty),)+) => {
        /// A message with its recipient.
        pub(super) enum Message {
            /// Restarts every feature with another scenario.
            Open(Box<OpenedLink>, HistoryMode),
            /// Puts the latest finding on screen, if it is the one that the screen needs.
            Adopt,
            /// Executes a command that has reached the front of the queue of changes.
            Command(super::change::Command),
            $($feature($message),)+
        }

        $(impl From<$message> for Message {
            fn from(message: $message) -> Self {
                Self::$feature(message)
            }
        })+
    };
}

recipients! {
    Address(AddressMessage),
    Comparison(ComparisonMessage),
    Edits(EditsMessage),
    Errors(ErrorsMessage),
    Figures(FiguresMessage),
    Findings(FindingsMessage),
    Inspector(InspectorMessage),
    Lesson(LessonMessage),
    Panel(PanelMessage),
    Pins(PinsMessage),
    Playback(PlaybackMessage),
    Race(RaceMessage),
    Runs(RunsMessage),
    Settings(SettingsMessage),
    Sliders(SlidersMessage),
    Studies(StudiesMessage),
    Layout(LayoutMessage),
    View(ViewMessage),
    WeakPoints(WeakPointsMessage),
    Workspace(WorkspaceMessage),
}

impl Message {
    /// Puts a queued change before those that were queued after its command.
    pub(super) fn urgent(self) -> Self {
        match self {
            Self::Edits(EditsMessage::Enqueue(change)) => EditsMessage::Prepend(change).into(),
            other => other,
        }
    }
}
