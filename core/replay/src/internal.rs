//! Items that only other Netsplit crates need. They are no API, and any release may change them.

use std::sync::Arc;

use netsplit_base::frame::Frame;
use netsplit_base::summary::Summary;
use netsplit_base::time::Instant;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;

use crate::figures::Figure;

pub use crate::figures::architecture::blueprint::{
    Blueprint, DesignPart, LabelChange, PHRASE_SEPARATOR, label_text,
};
pub use crate::figures::architecture::highlight::{DiagnosedFault, Highlight};
pub use crate::figures::architecture::latencies;
pub use crate::figures::architecture::snapshot::Architecture;
pub use crate::figures::beats::{Beat, Beats};
pub use crate::figures::causes::{CauseKey, RequestCause, was_killed};
pub use crate::figures::continuity::{Continuity, Gesture};
pub use crate::figures::cursor::{Focus, LINK_PRECISION, Query};
pub use crate::figures::episode::{Ending, Episode, FinalState};
pub use crate::figures::example::{Example, Occurrence, Partner, name_checksum};
pub use crate::figures::opening::opening_figure;
pub use crate::figures::system::SYSTEM;
pub use crate::figures::time_map::on_shared_axis;

/// The figure that a query asks for; `None` if the run lacks it.
pub fn figure_for(replay: &crate::replay::Replay, query: &Query, at: Instant) -> Option<Figure> {
    replay.figure_for(query, at)
}

/// The frame and the figure of a run that may be unfinished, from one pass over its recording.
pub fn first_picture(
    plan: &Arc<Plan>,
    recording: &Arc<Recording>,
    at: Instant,
    query: &Query,
) -> (Frame, Option<Figure>) {
    crate::replay::Replay::first_picture(plan, recording, at, query)
}

/// The playback schedule with which the figure `id` shows `focus`; `None` if the figure cannot draw it.
pub fn episode(replay: &crate::replay::Replay, id: &str, focus: Focus) -> Option<Episode> {
    replay.episode(id, focus)
}

/// An example as the figure `id` shows it in this run; `None` if the run lacks that figure.
pub fn occurrence(
    replay: &crate::replay::Replay,
    id: &str,
    example: Example,
) -> Option<Occurrence> {
    replay.occurrence(id, example)
}

/// Gives a replay the failed checks and the causes that its figures may name, unless it has them already.
pub fn set_causes(
    replay: &crate::replay::Replay,
    summary: &Summary,
    measure: &dyn Fn() -> Vec<RequestCause>,
) {
    replay.set_causes(summary, measure);
}

/// Gives a replay the diagnosis that its figures show, unless it has one already. This must follow [`set_causes`].
pub fn set_highlight(replay: &crate::replay::Replay, highlight: &Highlight) {
    replay.set_highlight(highlight);
}

/// What a figure draws.
pub mod drawing {
    pub use crate::figures::abridge::Detail;
    pub use crate::figures::design::*;
    pub use crate::figures::drawing::*;
    pub use crate::figures::traffic::Transit;
}
pub mod tested;
