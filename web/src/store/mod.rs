//! The state of the page. It stores scenarios as text and leaves parsing to the worker.
//!
//! The state is divided into features, each a type with private fields. A feature changes only in its `update` function, which takes a message and the
//! other features that it reads, and returns messages for other features. `routes` turns an [`Action`] into messages, `router` delivers them, and `requests` says what the workers must do. `queries`,
//! `screen`, `stage` and `link` are read-only, and combine several features for the views.

pub mod action;
mod address;
mod change;
mod comparison;
mod edits;
mod errors;
pub mod evidence;
pub mod faults;
mod figure;
mod finding;
mod handle;
mod history;
mod incidents;
mod inspector;
mod layout;
mod lesson;
mod link;
mod message;
pub(crate) mod mode;
mod opening;
mod options;
mod panel;
mod pins;
mod playback;
mod position;
mod queries;
pub mod race;
mod requests;
mod responses;
mod router;
mod routes;
mod runs;
mod saved;
mod screen;
mod settings;
mod slider_row;
mod slider_slots;
pub(crate) mod sliders;
pub mod source;
mod stage;
pub mod study;
mod target;
mod version;
mod view;
pub mod weak_points;
mod workspace;

pub use action::{Action, Destination, Intervention};
pub use change::HistoryMode;
pub use comparison::Baseline;
pub use edits::FieldInput;
pub use errors::{ErrorsMessage, LoadError};
pub use evidence::{EvidenceAction, EvidenceView, OpenVerdict, SLO_KEY_PREFIX, Window};
pub(crate) use faults::part_control;
pub use faults::{FaultList, plain_control};
pub(crate) use handle::{Dispatch, Follows, StateHandle, use_store};
pub use inspector::{DockAction, Selection};
pub(crate) use layout::Preferences;
pub use layout::{Dialog, Section};
pub(crate) use lesson::EntryContext;
pub(crate) use link::{LinkedRuns, linked_time};
pub(crate) use opening::Environment;
pub(crate) use panel::STATE_TIMELINES;
pub use playback::Playback;
pub(crate) use requests::Request;
pub(crate) use saved::SavedContent;
pub use sliders::ActiveSlider;
pub use source::{Ownership, SourceText};
pub use study::{Range, SEEDS, Study, Topic};

/// Milliseconds after the last move at which a slider or the cursor counts as settled.
pub(crate) const DEBOUNCE_MS: u32 = 250;

/// The state of the page, with one field for each feature.
#[derive(Clone, PartialEq, Debug)]
pub struct State {
    /// The playback cursor, speed and loop.
    pub playback: Playback,
    pub(crate) address: address::Address,
    pub(crate) comparison: comparison::Comparison,
    pub(crate) edits: edits::PendingEdits,
    pub(crate) errors: errors::Errors,
    pub(crate) figures: figure::Figures,
    pub(crate) findings: finding::Findings,
    pub(crate) inspector: inspector::Inspector,
    pub(crate) lesson: lesson::Lesson,
    pub(crate) panel: panel::Panel,
    pub(crate) pins: pins::Pins,
    pub(crate) race: race::Race,
    pub(crate) runs: runs::Runs,
    pub(crate) settings: settings::Settings,
    pub(crate) sliders: sliders::Sliders,
    slots: slider_slots::SliderSlots,
    pub(crate) studies: study::Studies,
    pub(crate) weak_points: weak_points::WeakPoints,
    pub(crate) layout: layout::Layout,
    /// What the reader or the link has chosen to see.
    pub(crate) view: netsplit_labs::view::View,
    /// What the stage shows. It follows from the other fields.
    pub(crate) screen: crate::ui::shared::Shared<netsplit_session::screen::Screen>,
    /// The last screen that had a statement.
    earlier_screen: crate::ui::shared::Shared<netsplit_session::screen::Screen>,
    pub(crate) workspace: workspace::Workspace,
}
