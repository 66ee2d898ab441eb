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
pub(crate) mod options;
pub(crate) mod pending;
pub mod playback;
pub mod race;
pub(crate) mod runs;
pub(crate) mod sliders;
pub mod source;
pub mod step;
pub mod study;
pub(crate) mod target;
pub(crate) mod view;

use netsplit_base::frame::Frame;
use netsplit_base::params::Issues;
use netsplit_base::summary::Summary;
use netsplit_session::session::{Design, Opened, Outline, SpeedProfile};
pub use netsplit_session::session::{MAX_SPEED, MIN_SPEED};

use crate::browser::theme::Theme;
use crate::ui::shared::Shared;
use baseline::Comparison;
use evidence::Panel;
use figure::Figures;
use history::{History, Origin};
use lesson::Lesson;
use link::Address;
use playback::Playback;
use runs::Runs;
use sliders::Sliders;
use step::Edits;
use view::View;

pub use action::Action;
pub use baseline::Baseline;
pub use evidence::{EvidenceAction, EvidenceView, OpenVerdict, WANTED, Window};
pub use faults::{FaultList, PART_SLIDERS, plain_control};
pub use lesson::{Reveal, Step};
pub use netsplit_model::scenario::Tab;
pub use sliders::ActiveSlider;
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

/// State of the page: what all features share, and then the state of each.
#[derive(Clone, PartialEq, Debug)]
pub struct State {
    /// The preset that it started from, if it is one.
    pub lab: Option<String>,
    /// Design that "reset" returns to.
    pub original: Shared<Design>,
    /// The undo history.
    pub(crate) history: History,
    /// The title and story. Replaced only when they change, to avoid rendering again.
    pub outline: Shared<Outline>,
    /// Results of the run that is shown.
    pub summary: Option<Shared<Summary>>,
    /// State of the system at the cursor; always of the run that is shown.
    pub frame: Option<Shared<Frame>>,
    /// Part that the inspector shows.
    pub selection: Option<Selection>,
    /// The dialog that is open.
    pub dialog: Option<Dialog>,
    /// The colour theme.
    pub theme: Theme,
    /// The cursor and its motion.
    pub playback: Playback,
    pub(crate) view: View,
    pub(crate) edits: Edits,
    pub(crate) runs: Runs,
    pub(crate) figures: Figures,
    pub(crate) comparison: Comparison,
    pub(crate) panel: Panel,
    pub(crate) lesson: Lesson,
    pub(crate) workspace: Workspace,
    pub(crate) address: Address,
    pub(crate) errors: Errors,
    pub(crate) sliders: Sliders,
    pub(crate) study: Option<Shared<Study>>,
}

/// The state of the workspace.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Workspace {
    /// Messages about the last diagram edit; `None` while the workspace is closed.
    pub editing: Option<Shared<Vec<String>>>,
    /// Counts the actions that discard edits. Autosave keeps the version before each.
    pub checkpoints: u32,
    /// True if the workspace shows the text beside the canvas.
    pub shows_text: bool,
}

/// Everything that has gone wrong.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Errors {
    /// Error messages that have not been dismissed.
    pub problems: Shared<Vec<String>>,
    /// The lab that could not be fetched.
    pub missing: Option<LoadError>,
    /// Validation errors of the current settings.
    pub issues: Shared<Issues>,
    /// True if the simulation worker has failed.
    pub broken: bool,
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
        let mut state = Self {
            lab: link.lab.clone(),
            original: link.original.clone().into(),
            outline: design.outline.clone().into(),
            history: History::new(design.into(), seed, Origin::of(link)),
            summary: None,
            frame: None,
            selection: None,
            dialog: None,
            theme: Theme::Auto,
            playback: Playback::of(link),
            view: View::of(link),
            edits: Edits::default(),
            runs: Runs::starting_at(1),
            figures: Figures::default(),
            comparison: Comparison {
                pending: link
                    .second
                    .clone()
                    .map(|(design, seed)| (design.into(), seed)),
                ..Comparison::default()
            },
            panel: Panel::default(),
            lesson: Lesson {
                opens_at: link.first_moment,
                ..Lesson::default()
            },
            workspace: Workspace::default(),
            address: Address::default(),
            errors: Errors {
                problems: Shared::new(link.problems.clone()),
                ..Errors::default()
            },
            sliders: Sliders::default(),
            study: None,
        };
        state.playback.cursor = state.playback.cursor.clamp(0.0, state.duration());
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
        self.playback.chosen_speed.unwrap_or(usual)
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
        self.runs.shown == self.runs.newest && self.errors.issues.0.is_empty()
    }
}
