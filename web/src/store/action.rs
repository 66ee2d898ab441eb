//! The actions that the reducer handles.

use netsplit_analysis::views::RequestQuery;
use netsplit_base::frame::Frame;
use netsplit_base::panel::LogFilter;
use netsplit_base::summary::{Metric, Summary};
use netsplit_replay::figures::cursor::Focus;
use netsplit_replay::figures::example::Example;
use netsplit_scenario::scenario::{ControlState, StepTarget, Tab};
use netsplit_session::editor::Edit;
use netsplit_session::session::curves::DefaultCurves;
use netsplit_session::session::{Design, EditCommand, Response, Source};

use super::race::{RaceCommand, RaceReport};
use super::weak_points::WeakPointAction;
use super::{
    ActiveSlider, Dialog, DockAction, ErrorsMessage, EvidenceAction, HistoryMode, Ownership,
    Section, Selection, Topic,
};
use crate::browser::theme::Theme;
use crate::ui::shared::Shared;
use crate::workers::session::RunResult;
use netsplit_session::screen::lesson::Step;

/// A place in the run that the screen offers to show.
#[derive(Clone, Debug)]
pub enum Destination {
    /// The statement's beat with this index. Playback pauses there.
    Beat(usize),
    /// A witness of the failed check on this metric or verdict. Playback pauses there.
    Check(String),
    /// Another example of the run.
    Example(Example),
    /// The loop that the cursor has left.
    Loop,
}

/// An edit that starts or ends a fault at the instant on screen.
#[derive(Clone, Debug)]
pub struct Intervention {
    pub(crate) edit: EditCommand,
    /// The time from which playback continues, in seconds.
    pub(crate) cursor: f64,
    /// The request to trace afterwards, if it differs from the request that the figure shows now.
    pub(crate) request_to_trace: Option<Focus>,
}

impl Intervention {
    /// Starts a fault, given as JSON without `at`.
    pub(crate) fn start_fault(fault: String, cursor: f64) -> Self {
        Self { edit: EditCommand::Intervene(fault, cursor), cursor, request_to_trace: None }
    }
}

/// A user action or worker event.
#[derive(Debug)]
pub enum Action {
    /// Opens a link or a file.
    Open(Source, HistoryMode),
    /// Sets a control or parameter.
    Set {
        /// Name of the control, or path of the parameter.
        name: String,
        /// The value as typed.
        text: String,
        /// True during a gesture, whose values form one undo step.
        dragging: bool,
    },
    /// Sets several parameters, given as paths and values, in one undo step.
    Change(Vec<(String, String)>),
    /// Tries the settings of a point of a study's chart, given as paths and values.
    TryPoint(Vec<(String, String)>),
    /// Saves what the trial on screen is about: a cell's fault, the ticked changes or the previewed settings.
    KeepTrial,
    /// Ends the trial on screen.
    DiscardTrial,
    /// Sets the title of the author's design.
    Rename(String),
    /// Ends a drag or a text edit.
    EndGesture,
    /// A slider is hovered, focused or moved.
    EnterSlider(ActiveSlider),
    /// The slider of this name is no longer in use.
    LeaveSlider(String),
    /// The sliders of a part have appeared in its dock or inspector, or have gone.
    OpenSliders(Vec<String>, bool),
    /// Adds the metric with this id to the stage (true), or removes it.
    PinNumber(String, bool),
    /// Adds the control, parameter or part slider of this name to the stage (true), or removes it.
    PinSlider(String, bool),
    /// Sets the title of an embed.
    Title(String),
    /// Opens or closes the workspace.
    Editor(bool),
    /// Shows or hides the text in the workspace.
    ShowText(bool),
    /// Edits the diagram.
    Edit(Edit),
    /// Replaces the scenario with the editor's text. The second field is that text as JSON, or its syntax error.
    Write(String, Result<String, String>),
    /// Marks the scenario of the preceding [`Self::Open`] as the user's own design. It has no effect if opening fails.
    SetOwnership(Ownership),
    /// Goes to a step of the story and applies its settings.
    Step(Step),
    /// Makes the change that the current step asks for, on top of the reader's settings.
    PerformStep,
    /// Like [`Self::Approach`], for the step with this index of the lab that the queued changes lead to.
    ContinueAt(u32),
    /// Goes to a step of the story, but leaves the step's main change for the user to make.
    Approach(Step),
    /// Shows the page of the lab's introduction with this index, or the question after the last page.
    Introduce(usize),
    /// Opens a view that a step refers to.
    Show(StepTarget),
    /// Opens Explore at a tab, or closes it.
    Explore(Option<Section>),
    /// Injects a fault at the cursor. The fault is JSON without `at`.
    InjectFault(String),
    /// Starts or ends a fault.
    Intervene(Intervention),
    /// Removes the fault with this index.
    RemoveFault(u32),
    /// Sets the seed.
    Seed(u32),
    /// Restores the original design.
    Reset,
    /// Restores the design that the current step began with.
    ResetStep,
    /// Undoes the last edit.
    Undo,
    /// Redoes the last undone edit.
    Redo,
    /// Delivers a worker response.
    Received(Box<Response>),
    /// A run has finished.
    Ran(RunResult),
    /// Delivers the curves of the lab with this id.
    Curves(String, DefaultCurves),
    /// Delivers the controls of parameters with their values in this design, and the paths that it lacks.
    PathControls(Shared<Design>, Vec<ControlState>, Vec<String>),
    /// Delivers the incident metrics that a summary lacks.
    Incident(Shared<Summary>, Vec<Metric>),
    /// Reports a worker failure.
    WorkerFailed(String),
    /// Runs the current settings again.
    Rerun,
    /// Moves the cursor to a time in seconds.
    Seek(f64),
    /// Pauses at the next (true) or previous message of the figure.
    StepMessage(bool),
    /// Moves playback to something that the screen names.
    GoTo(Destination),
    /// Selects an own design's tile, by the id of its metric or verdict.
    SelectTile(String),
    /// Advances playback to this frame. The number is the seek count at which the player started.
    Tick(Shared<Frame>, u32),
    /// Starts (true) or pauses playback.
    Play(bool),
    /// Sets the playback speed.
    Speed(f64),
    /// Selects the part that the inspector shows, or clears the selection.
    Select(Option<Selection>),
    /// Opens or closes the dock of a part of the canvas.
    Dock(DockAction),
    /// Shows a figure, or the architecture diagram, by its id.
    Figure(String),
    /// Opens a view below the figure; [`Tab::Charts`] closes it.
    Tab(Tab),
    /// Opens the chart with this id in place of any other view below the figure, or closes that view.
    Chart(Option<String>),
    /// Shows or hides the chart and the definition of the metric with this id.
    ShowMetric(String),
    /// Selects the node whose state tables the Events tab shows.
    ShowState(Option<Selection>),
    /// Sets the log filter.
    FilterLog(LogFilter),
    /// Opens the latency breakdown for these requests.
    TraceRequests(RequestQuery),
    /// Updates the evidence view.
    Evidence(EvidenceAction),
    /// Clears the innermost selection.
    Deselect,
    /// Opens or closes a dialog.
    ShowDialog(Option<Dialog>),
    /// Starts, changes or ends a race.
    Race(RaceCommand),
    /// Delivers a worker's contribution to the race.
    Raced(RaceReport),
    /// Starts a study; `None` closes it.
    Study(Option<Topic>),
    /// Acts on the weak points.
    WeakPoints(WeakPointAction),
    /// Shows or dismisses error messages.
    Errors(ErrorsMessage),
    /// Shows what the reader has left out of an input, once the preceding [`Self::Open`] has finished.
    LeftOut(Vec<String>),
    /// Sets the theme.
    Theme(Theme),
}

impl Action {
    /// True if the action replaces the design, discarding the user's edits. In a series of undos, only the first undo counts.
    pub(super) fn discards_edits(&self, can_redo: bool) -> bool {
        matches!(
            self,
            Self::Reset
                | Self::ResetStep
                | Self::KeepTrial
                | Self::Race(RaceCommand::Keep(_) | RaceCommand::Apply(_))
        ) || matches!(self, Self::Undo) && !can_redo
    }

    /// True for the frames and figures that playback delivers many times a second.
    pub(super) fn is_frame(&self) -> bool {
        matches!(self, Self::Tick(..))
            || matches!(self, Self::Received(response) if matches!(**response, Response::Figure { .. }))
    }

    /// True if the action uses a control, goes to a lesson step or injects a fault.
    pub(super) fn is_experiment(&self) -> bool {
        matches!(
            self,
            Self::Set { .. }
                | Self::EnterSlider(_)
                | Self::Step(_)
                | Self::PerformStep
                | Self::Approach(_)
                | Self::InjectFault(_)
                | Self::Intervene(_)
        )
    }
}
