//! State of the page: a scenario, a cursor, and the results of the last run. One reducer changes it, and reads no scenario.

pub mod action;
pub(crate) mod baseline;
pub(crate) mod edits;
pub mod evidence;
pub mod faults;
pub(crate) mod figure;
pub(crate) mod history;
pub(crate) mod lesson;
pub(crate) mod link;
pub(crate) mod pending;
pub(crate) mod preview;
pub mod scale;
pub mod source;
pub mod step;
pub mod study;

use netsplit_analysis::views::{Explanation, WantedRequests};
use netsplit_base::frame::Frame;
use netsplit_base::panel::{LogLine, Sought, StateTable};
use netsplit_base::params::{Issues, Kind};
use netsplit_base::summary::Summary;
use netsplit_model::figures::{Figure, FigureName};
use netsplit_model::link::Stem;
use netsplit_session::session::{Design, Opened, Outline, SpeedProfile};
pub use netsplit_session::session::{MAX_SPEED, MIN_SPEED};

use crate::browser::theme::Theme;
use crate::ui::shared::Shared;
use history::{History, Origin};
use lesson::Lesson;
use pending::EarlyPicture;
use scale::Scale;

pub use action::Action;
pub use evidence::{EvidenceAction, EvidenceView, OpenVerdict, WANTED, Window};
pub use faults::{FaultList, PART_SLIDERS, plain_control};
pub use lesson::Step;
pub use netsplit_model::scenario::Tab;
pub use source::{Ownership, SourceText};
pub use step::HistoryMode;
pub(crate) use step::{PendingChange, TYPING_GESTURE};
pub use study::{Range, SEEDS, Study, Topic};

/// Sends actions to the reducer.
pub(crate) type Dispatch = yew::UseReducerDispatcher<State>;

/// The state with its dispatcher.
pub(crate) type Handle = yew::UseReducerHandle<State>;

/// Milliseconds after the last move at which a slider or the cursor counts as settled.
pub(crate) const DEBOUNCE_MS: u32 = 250;

/// State of the page.
#[derive(Clone, PartialEq, Debug)]
pub struct State {
    /// The preset that it started from, if it is one.
    pub lab: Option<String>,
    /// Design that "reset" returns to.
    pub original: Shared<Design>,
    /// The undo history.
    pub(crate) history: History,
    /// Queued changes. The first is in flight.
    pub(crate) queue: Vec<Shared<PendingChange>>,
    /// Number of changes sent to the worker.
    pub amend_count: u32,
    /// The title and story. Replaced only when they change, to avoid rendering again.
    pub outline: Shared<Outline>,
    /// The link to the settings, with the number of their run.
    pub stem: (u32, Shared<Stem>),
    /// The address that goes into the browser history, if the scenario was opened from within the page.
    pub visited: Option<Shared<String>>,
    /// Number of the newest run that was requested.
    pub run: u32,
    /// Number of the run that is shown; 0 before the first.
    pub shown: u32,
    /// Results of that run.
    pub summary: Option<Shared<Summary>>,
    /// State of the system at the cursor; always of the run that is shown.
    pub frame: Option<Shared<Frame>>,
    /// The picture of a run that is still in progress.
    pub(crate) early: Option<Shared<EarlyPicture>>,
    /// Number of the last run whose log, state tables, operations or messages have arrived.
    pub(crate) details_run: u32,
    /// The slider that is hovered, focused or dragged.
    pub slider: Option<Shared<ActiveSlider>>,
    /// The displayed simulation time, in seconds.
    pub cursor: f64,
    /// The time and description of the event last stepped to.
    pub event: Option<(f64, String)>,
    /// Number of seeks. Each one restarts the player.
    pub moves: u32,
    /// The part of the run that is played, in seconds.
    pub range: (f64, f64),
    /// True during playback.
    pub playing: bool,
    /// The user's playback speed, in simulated seconds per second.
    pub(crate) chosen_speed: Option<f64>,
    /// Part that the inspector shows.
    pub selection: Option<Selection>,
    /// The run that others are compared with.
    pub baseline: Option<Shared<Baseline>>,
    /// The user's names for A and B; empty if unnamed.
    pub names: Shared<[String; 2]>,
    /// The open study.
    pub study: Option<Shared<Study>>,
    /// Messages about the last diagram edit; `None` while the workspace is closed.
    pub editing: Option<Shared<Vec<String>>>,
    pub(crate) workspace: Workspace,
    /// The dialog that is open.
    pub dialog: Option<Dialog>,
    /// Error messages that have not been dismissed.
    pub problems: Shared<Vec<String>>,
    /// The lab that could not be fetched.
    pub missing: Option<LoadError>,
    /// Validation errors of the current settings.
    pub issues: Shared<Issues>,
    /// Field values that are pending or were rejected.
    pub entries: Shared<Vec<FieldInput>>,
    /// The active tab.
    pub tab: Tab,
    /// Log around the cursor.
    pub log: Shared<Vec<LogLine>>,
    /// The log filter.
    pub sought: Sought,
    /// View state of the Operations and Space-time tabs.
    pub evidence_view: EvidenceView,
    /// The latency breakdown, with its run number.
    pub why: Option<(u32, Shared<Explanation>)>,
    /// Selects the requests that are shown as waterfalls.
    pub requests: WantedRequests,
    /// Ids of the metrics and verdicts that the current step highlights.
    pub highlighted: Shared<Vec<String>>,
    /// The verdict to open when the run completes.
    pub(crate) pending_verdict: Option<String>,
    /// Id of the chart that the link points to.
    pub chart: Option<String>,
    /// The design and seed to run once the current run is pinned.
    pub(crate) pending_comparison: Option<(Shared<Design>, u32)>,
    /// State tables of the selected node at the cursor, with the index of that node.
    pub state_tables: Option<(u32, Shared<Vec<StateTable>>)>,
    /// The figure that the user or a link chose instead of the story's.
    pub chosen_figure: Option<String>,
    /// The figures that the run offers.
    pub figures: Shared<Vec<FigureName>>,
    /// The figure at the cursor; `None` while the architecture diagram is shown.
    pub figure: Option<Shared<Figure>>,
    /// Number of the run that `figure` and `figures` belong to; 0 before the first response.
    pub(crate) figure_run: u32,
    /// Number of the first run of this lab. Responses about earlier runs belong to another lab.
    pub(crate) first_run: u32,
    /// Events of the last full run.
    pub(crate) full_events: u64,
    /// Number of the last shortened run; 0 before the first.
    pub(crate) preview_run: u32,
    pub(crate) lesson: Lesson,
    /// The view to scroll into view, and a counter that increases with each request to do so.
    pub reveal: (u32, Reveal),
    /// The colour theme.
    pub theme: Theme,
    /// True if the simulation worker has failed.
    pub broken: bool,
}

/// The state of the workspace that outlasts closing it.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub(crate) struct Workspace {
    /// Counts the actions that discard edits. Autosave keeps the version before each.
    pub checkpoints: u32,
    /// True if the workspace shows the text beside the canvas.
    pub shows_text: bool,
}

/// A node, a process or a call, by its name: indices change with the topology.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Selection {
    /// A node with all its processes.
    Node(String),
    /// One of its processes.
    Process(String),
    /// A call, `caller->callee`.
    Call(String),
}

/// A slider that is likely to move next.
#[derive(Clone, PartialEq, Debug)]
pub struct ActiveSlider {
    /// Name of its control.
    pub name: String,
    /// Kind of its values.
    pub kind: Kind,
    /// Its positions.
    pub scale: Scale,
    /// Its current position.
    pub position: u32,
    /// Its last move, in positions; 0 if it has not moved.
    pub last_move: i64,
}

/// A view that a link or a try opens.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Reveal {
    /// The step, the tiles and the figure.
    Results,
    /// The explanation of a verdict.
    Verdict,
    /// The tabs below the figure.
    Panel,
}

/// A dialog over the page.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Dialog {
    /// The gallery.
    Labs,
    /// The designs that are saved in this browser.
    Designs,
    /// Links and files.
    Share,
    /// Help and keyboard shortcuts.
    Help,
    /// Design advice.
    Advice,
    /// Starting points for a new design.
    NewDesign,
    /// Builds a model from traces and manifests.
    Import,
    /// Stress tests the scenario.
    Stress,
}

/// A lab that could not be fetched, and the link that it belongs to.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LoadError {
    /// The error message.
    pub message: String,
    /// Part of the link after `?`.
    pub query: String,
    /// Part of the link after `#`.
    pub fragment: String,
}

impl LoadError {
    /// The error for a downloaded lab that cannot be parsed.
    pub fn unreadable(query: &str, fragment: &str, issues: &Issues) -> Self {
        Self {
            message: format!("The lab could not be read: {issues}"),
            query: query.to_owned(),
            fragment: fragment.to_owned(),
        }
    }
}

/// An entered value that is pending or was rejected.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FieldInput {
    /// Name of the control, or path of the parameter.
    pub name: String,
    /// As it was entered.
    pub text: String,
    /// The validation error; `None` while the value is pending.
    pub problem: Option<String>,
}

impl FieldInput {
    /// Finds the input for a control or parameter.
    pub fn find(entries: &[Self], name: &str) -> Option<Self> {
        entries.iter().find(|entry| entry.name == name).cloned()
    }
}

/// A run that others are compared with.
#[derive(Clone, PartialEq, Debug)]
pub struct Baseline {
    /// Its number.
    pub run: u32,
    /// Results of that run.
    pub summary: Shared<Summary>,
    /// The frame at the cursor when the run was pinned.
    pub frame: Shared<Frame>,
    /// Its scenario.
    pub design: Shared<Design>,
    /// Its seed.
    pub seed: u32,
}

impl Selection {
    /// Parses a name such as `app`, `app/2` or `lb->app`.
    pub fn named(name: &str) -> Self {
        let kind = if name.contains("->") {
            Self::Call
        } else if name.contains('/') {
            Self::Process
        } else {
            Self::Node
        };
        kind(name.to_owned())
    }

    /// Its name.
    pub fn name(&self) -> &str {
        match self {
            Self::Node(name) | Self::Process(name) | Self::Call(name) => name,
        }
    }

    /// The name of the node or call. A process resolves to its node.
    pub fn node_or_call(&self) -> &str {
        match self {
            Self::Node(name) | Self::Call(name) => name,
            Self::Process(name) => name.split('/').next().unwrap_or(name),
        }
    }

    /// The scenario paths that configure the selection.
    pub fn paths(&self) -> Vec<String> {
        match self {
            Self::Node(_) | Self::Process(_) => {
                let node = self.node_or_call();
                vec![format!("nodes.{node}"), format!("workload.{node}")]
            }
            Self::Call(name) => vec![format!("calls.{name}"), format!("network.links.{name}")],
        }
    }
}

impl Origin {
    fn of(link: &Opened) -> Self {
        Self {
            lab: link.lab.clone(),
            original: link.original.clone().into(),
            is_own: false.into(),
            version: None.into(),
            number: 0,
        }
    }
}

impl State {
    /// The initial state for a link.
    pub fn open(link: &Opened) -> Self {
        let (design, seed) = link.first.clone();
        let pending_comparison = link.second.clone();
        let mut state = Self {
            cursor: link.at.unwrap_or(link.first_moment),
            lab: link.lab.clone(),
            original: link.original.clone().into(),
            outline: design.outline.clone().into(),
            history: History::new(design.into(), seed, Origin::of(link)),
            queue: Vec::new(),
            amend_count: 0,
            stem: Default::default(),
            visited: None,
            run: 1,
            shown: 0,
            summary: None,
            frame: None,
            early: None,
            details_run: 0,
            slider: None,
            event: None,
            moves: u32::from(link.at.is_some()),
            range: (0.0, f64::INFINITY),
            playing: false,
            chosen_speed: None,
            selection: None,
            baseline: None,
            names: Shared::default(),
            study: None,
            editing: None,
            workspace: Workspace::default(),
            dialog: None,
            problems: Shared::new(link.problems.clone()),
            missing: None,
            issues: Shared::default(),
            entries: Shared::default(),
            tab: Tab::Charts,
            log: Shared::default(),
            sought: Sought::default(),
            evidence_view: EvidenceView::default(),
            why: None,
            requests: WantedRequests::default(),
            highlighted: Shared::default(),
            pending_verdict: None,
            chart: None,
            pending_comparison: pending_comparison.map(|(design, seed)| (design.into(), seed)),
            state_tables: None,
            chosen_figure: None,
            figures: Shared::default(),
            figure: None,
            figure_run: 0,
            first_run: 1,
            full_events: 0,
            preview_run: 0,
            lesson: Lesson {
                opens_at: link.first_moment,
                ..Lesson::default()
            },
            reveal: (0, Reveal::Results),
            theme: Theme::Auto,
            broken: false,
        };
        state.cursor = state.cursor.clamp(0.0, state.duration());
        state.apply_view_params(link.stretch, &link.view);
        state
    }

    /// The current design.
    pub fn design(&self) -> &Shared<Design> {
        &self.history.now().design
    }

    /// The seed.
    pub fn seed(&self) -> u32 {
        self.history.now().seed
    }

    /// True while a slider is dragged.
    pub fn is_dragging(&self) -> bool {
        self.history.is_dragging()
    }

    /// True if an edit can be undone.
    pub fn can_undo(&self) -> bool {
        self.history.can_undo()
    }

    /// True if an edit can be redone.
    pub fn can_redo(&self) -> bool {
        self.history.can_redo()
    }

    /// True if anything differs from the original.
    pub fn is_changed(&self) -> bool {
        **self.design() != *self.original
    }

    /// Length of the run in seconds, as the scenario says.
    pub fn duration(&self) -> f64 {
        self.outline.duration
    }

    /// Simulated seconds per second of playback.
    pub fn speed(&self) -> f64 {
        let usual = SpeedProfile::default_speed(self.duration());
        self.chosen_speed.unwrap_or(usual)
    }

    /// Index of the node that is selected, or that the selected process belongs to.
    pub fn selected_node(&self) -> Option<u32> {
        let topology = &self.summary.as_ref()?.topology;
        match self.selection.as_ref()? {
            Selection::Node(name) => {
                let found = topology.nodes.iter().position(|node| node.name == *name);
                found.map(|index| index as u32)
            }
            Selection::Process(name) => {
                let mut processes = topology.processes.iter();
                processes
                    .find(|process| process.name == *name)
                    .map(|process| process.node)
            }
            Selection::Call(_) => None,
        }
    }

    /// True if the displayed results belong to the current settings.
    pub fn is_current(&self) -> bool {
        self.shown == self.run && self.issues.0.is_empty()
    }
}
