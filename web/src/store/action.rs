//! Everything that can happen to the page, and what it changes.

use netsplit_core::editor::Edit as Redesign;
use netsplit_core::frame::Frame;
use netsplit_core::panel::Sought;
use netsplit_core::session::{Response, Source};
use netsplit_core::views::WantedRequests;

use super::{ActiveSlider, Dialog, Looking, Manner, Missing, Ownership, Selection, Tab, Topic};
use crate::browser::theme::Theme;
use crate::ui::shared::Shared;

/// Everything that can happen to the page.
#[derive(Debug)]
pub enum Action {
    /// A link or a file is opened.
    Open(Source, Manner),
    /// The lab of a link could not be fetched.
    Missing(Missing),
    /// A control, or any parameter by its path, gets another value; `dragging` while the gesture lasts.
    Set {
        /// Name of the control, or path of the parameter.
        name: String,
        /// The value as people write it.
        text: String,
        /// More values will follow: all of them are one step of undo.
        dragging: bool,
    },
    /// Several parameters get other values, in one step of undo: paths, and values as people write them.
    Change(Vec<(String, String)>),
    /// The finger is off the slider.
    Settle,
    /// A slider is hovered, focused or moved.
    EnterSlider(ActiveSlider),
    /// The slider of this name is no longer in use.
    LeaveSlider(String),
    /// The editor of the diagram is opened or closed.
    Editor(bool),
    /// Shows or hides the text in the workspace.
    ShowText(bool),
    /// The diagram changes.
    Edit(Redesign),
    /// The typed text, with its JSON or its syntax error.
    Write(String, Result<String, String>),
    /// Follows [`Self::Open`] for the user's own design. It has no effect if opening fails.
    Own(Ownership),
    /// A try of the story is done, by its place.
    Try(u32),
    /// Something goes wrong at the cursor: a fault as JSON, without `at`.
    Intervene(String),
    /// A fault is taken away, by its index.
    Remove(u32),
    /// Another seed.
    Seed(u32),
    /// Back to the original.
    Reset,
    /// One step back.
    Undo,
    /// One step forward again.
    Redo,
    /// The worker answers.
    Answered(Box<Response>),
    /// The simulation does not answer, and why.
    Broke(String),
    /// The present settings are run once more.
    Again,
    /// The cursor goes to a moment, in seconds.
    Seek(f64),
    /// The next picture while playing.
    Tick(Shared<Frame>),
    /// Play or pause.
    Play(bool),
    /// Another speed.
    Speed(f64),
    /// Part that the inspector shows.
    Select(Option<Selection>),
    /// Shows a figure, or the architecture diagram, by its id.
    Figure(String),
    /// Content below the diagram.
    Tab(Tab),
    /// Other lines of the log are sought.
    Sift(Sought),
    /// Other requests are shown one by one.
    Follow(WantedRequests),
    /// A stretch of the run is looked at.
    Look(Looking),
    /// The last choice is let go of.
    Deselect,
    /// A dialog is opened, or closed.
    Show(Option<Dialog>),
    /// The run that is shown becomes the baseline.
    Pin,
    /// No baseline any more.
    Unpin,
    /// A or B is called something: 0 or 1, and the name.
    Name(usize, String),
    /// Baseline and present settings change places.
    Swap,
    /// The first scenario becomes the baseline of the second; both are JSON.
    Compare(String, String),
    /// A question to many runs; `None` closes its answer.
    Study(Option<Topic>),
    /// Something could not be done.
    Problem(String),
    /// The problems have been read.
    Dismiss,
    /// Light, dark, or as the system says.
    Theme(Theme),
}
