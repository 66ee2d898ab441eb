//! The cursor is the only clock of figures. A paused figure is the exact state at the cursor.
//!
//! A *playback second* is the simulated time that plays in one second at the default speed. During playback, a value that
//! changes many times per playback second is sampled, so that it stays readable.

use std::ops::Deref;

use netsplit_base::time::{Instant, Span};
use netsplit_engine::observer::RunSnapshot;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use serde::{Deserialize, Serialize};

use super::example::{Example, Occurrence, Partner};

/// The precision of the time in a shared link, in nanoseconds.
pub const LINK_PRECISION: u64 = 1000;

pub(super) fn playback_second(plan: &Plan) -> Span {
    Span((plan.duration.0 / 20).max(1))
}

/// The request or event that a figure follows.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Focus {
    /// The arrival of the request, or else the time of the occurrence.
    pub at: Instant,
    /// The client request.
    pub request: Option<u32>,
}

impl Focus {
    /// An occurrence without a request, such as an election.
    pub fn instant(at: Instant) -> Self {
        Self { at, request: None }
    }

    /// The first request that arrives at or after a time. [`Self::within`] finds it in a run.
    pub fn first_request_from(time: Span) -> Self {
        Self { at: Instant(time.0), request: Some(u32::MAX) }
    }

    /// Focuses on a request of this run.
    pub fn request(recording: &Recording, request: u32) -> Option<Self> {
        Some(Self {
            at: recording.operations.get(request as usize)?.arrived,
            request: Some(request),
        })
    }

    /// Finds the same request in another run. Unless it is in flight there at the same time, returns the next request to arrive.
    #[must_use]
    pub fn within(self, recording: &Recording) -> Self {
        let Some(id) = self.request else { return self };
        if let Some(same) = recording.operations.get(id as usize)
            && (same.arrived..=same.arrived + same.latency_until(recording.end)).contains(&self.at)
        {
            return Self { at: same.arrived, ..self };
        }
        let next = recording.operations.partition_point(|request| request.arrived < self.at);
        Self::request(recording, next as u32).unwrap_or(Self::instant(self.at))
    }
}

/// A figure's id and its drawing options.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Query {
    /// The figure's id or family.
    pub id: String,
    /// True for a frame of an animation.
    pub is_playing: bool,
    /// The request or event to follow. With `None`, the figure follows an operation in flight at the cursor.
    pub focus: Option<Focus>,
    /// The example, which takes the place of `focus`, and the last known time of its still frame. A figure for that time shows the still frame
    /// of its own run, so a result needs no second request.
    pub example: Option<(Example, Instant)>,
}

impl Query {
    /// The paused figure with this id or family, which follows `focus`.
    pub fn following(id: &str, focus: Option<Focus>) -> Self {
        Self { id: id.to_owned(), focus, ..Self::default() }
    }
}

impl From<&str> for Query {
    fn from(id: &str) -> Self {
        Self::following(id, None)
    }
}

/// The moment that a figure draws.
pub(super) struct Cursor<'a> {
    pub moment: &'a RunSnapshot<'a>,
    /// `None` until the causes have been measured.
    pub causes: Option<&'a super::causes::CauseIndex>,
    pub is_playing: bool,
    pub focus: Option<Focus>,
    /// The example that `focus` belongs to.
    pub occurrence: Option<&'a Occurrence>,
}

impl<'a> Deref for Cursor<'a> {
    type Target = RunSnapshot<'a>;

    fn deref(&self) -> &RunSnapshot<'a> {
        self.moment
    }
}

impl<'a> Cursor<'a> {
    /// The request in focus.
    pub(super) fn focused_request(&self) -> Option<u32> {
        self.focus?.request
    }

    pub(super) fn partner(&self) -> Option<Partner> {
        self.occurrence?.partner
    }

    /// The last time at which a fault began or ended. No sample reaches back beyond it.
    fn last_fault_change(&self) -> Instant {
        let faults =
            self.plan.faults.iter().filter(|fault| fault.from < fault.to && fault.does_something());
        let edges = faults.flat_map(|fault| [fault.from, fault.to]);
        edges.filter(|edge| *edge <= self.at).max().unwrap_or_default()
    }

    fn sample_time(&self, interval: Span) -> Instant {
        if self.is_playing {
            Instant(self.at.0 / interval.0 * interval.0).max(self.last_fault_change())
        } else {
            self.at
        }
    }

    /// The moment at which to read a value that would flicker during playback.
    pub(super) fn sampled_moment(&self) -> RunSnapshot<'a> {
        let at = self.sample_time(Span(playback_second(self.plan).0 / 5 + 1));
        RunSnapshot { at, ..*self.moment }
    }

    /// The time range over which recent outcomes are counted: at most one playback second, since the last fault change.
    pub(super) fn recent_time_range(&self) -> (Instant, Instant) {
        let steady = self.sampled_moment().at;
        let change = self.last_fault_change();
        let from = Instant(steady.0.saturating_sub(playback_second(self.plan).0));
        // A sample just after a change would cover no request.
        let is_early = steady - change < playback_second(self.plan).scaled(0.1);
        (from.max(change), if is_early { self.at } else { steady })
    }

    /// The instant whose operation is drawn if there is no focus. It advances once per playback second.
    pub(super) fn example_time(&self) -> Instant {
        self.sample_time(playback_second(self.plan))
    }
}
