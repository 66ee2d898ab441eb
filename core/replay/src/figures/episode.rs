//! The time range and playback speed with which a figure shows one request or event.

use netsplit_base::time::{Instant, Span};

use super::cursor::Focus;

/// The playback schedule with which a figure shows one request or event.
#[derive(Clone, PartialEq, Debug)]
pub struct Episode {
    /// The request or event that is shown.
    pub focus: Focus,
    /// The most informative instant, used as the still frame.
    pub still: Instant,
    /// Ascending instants, each with the seconds of playback since the first. Empty if the default speed suffices.
    pub pace: Vec<(Instant, f64)>,
    /// True if the figure's time axis covers only the range of `pace`.
    pub is_excerpt: bool,
    /// A penalty that grows with the number of unrelated events in the picture.
    pub clutter: u64,
    /// The end of the request's transaction, which may outlast the request.
    pub transaction: Option<Ending>,
}

/// How an operation ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Ending {
    /// The kind of operation, such as `saga`.
    pub noun: &'static str,
    /// The operation's outcome and duration; `None` if the run ends first.
    pub result: Option<(FinalState, Span)>,
}

/// The outcome of a request, a transaction or a saga.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum FinalState {
    /// A request succeeded.
    Succeeded,
    /// A request failed.
    Failed,
    /// A read succeeded with stale data.
    Stale,
    /// A transaction committed.
    Committed,
    /// A transaction aborted.
    Aborted,
    /// A saga completed.
    Completed,
    /// A saga was compensated.
    RolledBack,
    /// The participants of a transaction or saga disagree.
    Inconsistent,
}

impl Episode {
    /// True for an instant within the schedule.
    pub(super) fn includes(&self, at: Instant) -> bool {
        self.pace
            .first()
            .zip(self.pace.last())
            .is_some_and(|(from, to)| (from.0..=to.0).contains(&at))
    }

    /// An occurrence in a figure that shows the whole run at the default speed.
    pub fn at(focus: Focus, still: Instant) -> Self {
        Self { focus, still, pace: Vec::new(), is_excerpt: false, clutter: 0, transaction: None }
    }
}
