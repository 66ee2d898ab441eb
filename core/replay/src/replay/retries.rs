//! Counts retries and hedges. A client sends a request, and each call of that request makes one or more attempts.

use netsplit_base::panel::{Badge, Mark, Tone};
use netsplit_base::time::Instant;
use netsplit_engine::observer::{RunSnapshot, TimeAxis};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{Entry, Recording, TraceEvent};
use netsplit_engine::vocabulary::MessageKind;

/// Whether a call's additional attempts are retries or hedges.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum RepeatKind {
    Retry,
    Hedge,
    /// The call has both policies, and the trace does not tell them apart.
    Either,
}

impl RepeatKind {
    /// The kind of additional attempts made on `route`; `None` if its calls make only one attempt each.
    pub(crate) fn for_route(plan: &Plan, route: usize) -> Option<Self> {
        let policies = || plan.settings.iter().map(|settings| &settings.routes[route]);
        let has_retries = policies().any(|policy| policy.retry.attempts > 1);
        match (has_retries, policies().any(|policy| policy.hedge.is_some())) {
            _ if plan.shape.is_between_peers(route as u16) => None,
            (true, true) => Some(Self::Either),
            (true, false) => Some(Self::Retry),
            (false, true) => Some(Self::Hedge),
            (false, false) => None,
        }
    }

    /// The display noun, as `(singular, plural)`.
    pub(crate) fn nouns(self) -> (&'static str, &'static str) {
        match self {
            Self::Retry => ("retry", "retries"),
            Self::Hedge => ("hedge", "hedges"),
            Self::Either => ("retry or hedge", "retries or hedges"),
        }
    }
}

/// The trace of a time range.
pub(crate) fn entries_between(recording: &Recording, from: Instant, to: Instant) -> &[Entry] {
    let entries = &recording.entries;
    let [from, to] = [from, to.max(from)].map(|at| entries.partition_point(|entry| entry.at < at));
    &entries[from..to]
}

/// The route index, if `entry` records the sending of a retry or a hedge.
pub(super) fn repeated_route(plan: &Plan, entry: &Entry) -> Option<usize> {
    use MessageKind::{CompareAndSet, Drop, Event, Read, Write};
    match entry.what {
        TraceEvent::Sent {
            link,
            attempt: 2..,
            kind: Read | Write | CompareAndSet | Drop | Event,
            ..
        } => Some(plan.shape.topology.links[link as usize].route as usize),
        _ => None,
    }
}

/// Retry counts and request outcomes in the trailing window over which rates are measured.
pub(crate) struct RetryWindow {
    /// The number of retries and hedges sent on each route.
    repeats_by_route: Vec<u32>,
    /// True if requests completed, and all of them succeeded. False if the trace is sampled.
    pub(crate) all_succeeded: bool,
}

impl RetryWindow {
    pub(crate) fn before(moment: &RunSnapshot<'_>) -> Self {
        let time_bins = TimeAxis::of(moment.recording);
        let (from, to) = time_bins.range_before(time_bins.before(moment.at));
        let mut repeats_by_route = vec![0; moment.plan.shape.routes.len()];
        let mut any_succeeded = false;
        let mut any_failed = false;
        for entry in entries_between(moment.recording, from, to) {
            if let Some(route) = repeated_route(moment.plan, entry) {
                repeats_by_route[route] += 1;
            } else if let TraceEvent::Completed { outcome, .. } = entry.what {
                any_succeeded |= outcome.is_success();
                any_failed |= !outcome.is_success();
            }
        }
        Self {
            repeats_by_route,
            all_succeeded: any_succeeded && !any_failed && moment.plan.tracing.share >= 1.0,
        }
    }

    /// The badge of a route that retries. Its tone is `Busy` if the retries hide the route's `failures` from the clients.
    pub(super) fn retry_badge(&self, route: usize, failures: f64) -> Option<Mark> {
        /// The minimum ratio of retries to failures. It is below 1 because a failure's retry may fall into the next window.
        const MIN_RETRY_RATIO: f64 = 0.9;
        let repeats = f64::from(self.repeats_by_route[route]);
        if repeats == 0.0 {
            return None;
        }
        let (says, tone) = if self.all_succeeded && repeats >= MIN_RETRY_RATIO * failures {
            ("retrying; no request failed", Tone::Busy)
        } else {
            ("retrying", Tone::Plain)
        };
        Some(Mark { badges: vec![Badge::Retrying], says: says.to_owned(), tone })
    }
}
