//! Counts retries and hedges. A client sends a request, and each call of that request makes one or more attempts.

use netsplit_base::panel::{Mark, Tone};
use netsplit_base::time::Instant;
use netsplit_engine::observer::{Course, Moment};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{Entry, Recording, What};
use netsplit_engine::vocabulary::MessageKind;

/// The kind of a call's attempts after the first.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Repeat {
    Retry,
    Hedge,
    /// The call has both policies, and the trace does not tell them apart.
    Either,
}

impl Repeat {
    /// `None` if the route's calls make one attempt each.
    pub(crate) fn on(plan: &Plan, route: usize) -> Option<Self> {
        let policies = || plan.settings.iter().map(|settings| &settings.routes[route]);
        let retries = policies().any(|policy| policy.retry.attempts > 1);
        match (retries, policies().any(|policy| policy.hedge.is_some())) {
            _ if plan.shape.is_between_peers(route as u16) => None,
            (true, true) => Some(Self::Either),
            (true, false) => Some(Self::Retry),
            (false, true) => Some(Self::Hedge),
            (false, false) => None,
        }
    }

    /// The singular and the plural.
    pub(crate) fn nouns(self) -> (&'static str, &'static str) {
        match self {
            Self::Retry => ("retry", "retries"),
            Self::Hedge => ("hedge", "hedges"),
            Self::Either => ("retry or hedge", "retries or hedges"),
        }
    }
}

/// The trace of a time range.
pub(super) fn entries(recording: &Recording, from: Instant, to: Instant) -> &[Entry] {
    let entries = &recording.entries;
    let [from, to] = [from, to.max(from)].map(|at| entries.partition_point(|entry| entry.at < at));
    &entries[from..to]
}

/// The route on which an entry sends an attempt other than the first.
pub(super) fn repeated_route(plan: &Plan, entry: &Entry) -> Option<usize> {
    use MessageKind::{CompareAndSet, Drop, Event, Read, Write};
    match entry.what {
        What::Sent {
            link,
            attempt: 2..,
            kind: Read | Write | CompareAndSet | Drop | Event,
            ..
        } => Some(plan.shape.topology.links[link as usize].route as usize),
        _ => None,
    }
}

/// Retries and requests in the window over which the rates of an instant are measured.
pub(crate) struct Window {
    /// By route: the retries and hedges that were sent.
    repeats: Vec<u32>,
    /// True if requests completed, and all of them succeeded. False if the trace is sampled.
    pub(crate) all_succeeded: bool,
}

impl Window {
    pub(crate) fn before(moment: &Moment<'_>) -> Self {
        let course = Course::of(moment.recording);
        let (from, to) = course.range_before(course.before(moment.at));
        let mut repeats = vec![0; moment.plan.shape.routes.len()];
        let (mut succeeded, mut failed) = (false, false);
        for entry in entries(moment.recording, from, to) {
            if let Some(route) = repeated_route(moment.plan, entry) {
                repeats[route] += 1;
            } else if let What::Completed { outcome, .. } = entry.what {
                succeeded |= outcome.is_success();
                failed |= !outcome.is_success();
            }
        }
        Self {
            repeats,
            all_succeeded: succeeded && !failed && moment.plan.tracing.share >= 1.0,
        }
    }

    /// The badge of a route that retries. Its tone is `Busy` if the retries hide the route's `failures` from the clients.
    pub(super) fn mark(&self, route: usize, failures: f64) -> Option<Mark> {
        /// A retry may be sent in the window after the one in which its predecessor failed.
        const RETRIED: f64 = 0.9;
        let repeats = f64::from(self.repeats[route]);
        if repeats == 0.0 {
            return None;
        }
        let (says, tone) = if self.all_succeeded && repeats >= RETRIED * failures {
            ("retrying; no request failed", Tone::Busy)
        } else {
            ("retrying", Tone::Plain)
        };
        Some(Mark {
            letter: "R".to_owned(),
            says: says.to_owned(),
            tone,
        })
    }
}
