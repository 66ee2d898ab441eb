//! Tracks when each process has exhausted its thread pool. The periods are excluded from the recording's digest (hash).
//!
//! The time series cannot tell, because their bins grow with the length of the run.

use std::ops::Range;

use netsplit_base::time::{Instant, Span};

use super::Recording;
use crate::plan::{Capacity, Plan};

/// The interval over which utilisation is averaged.
const TICK: Span = Span::from_millis(100);

/// The utilisation at which a thread pool counts as exhausted.
const EXHAUSTED_UTILISATION: f64 = 0.99;

/// Watches the thread pool of one process.
#[derive(Clone, Debug)]
pub(super) struct ExhaustionTracker {
    capacity: Option<Capacity>,
    tick_start: Instant,
    /// The busy time in the current tick, in thread-nanoseconds.
    busy_area: u64,
    pub(super) periods: Vec<Range<Instant>>,
}

impl ExhaustionTracker {
    /// One tracker for each process, or none if no SLO needs them.
    pub(super) fn for_plan(plan: &Plan) -> Vec<Self> {
        if !plan.wants("contained") {
            return Vec::new();
        }
        let trackers = plan.shape.processes.iter().map(|process| Self {
            capacity: Capacity::of(plan, process.node.into()),
            tick_start: Instant::ZERO,
            busy_area: 0,
            periods: Vec::new(),
        });
        trackers.collect()
    }

    /// Adds a period of constant load. Periods must come in order.
    #[cold]
    pub(super) fn add_load(&mut self, mut from: Instant, to: Instant, busy_threads: u32) {
        let Some(capacity) = &self.capacity else {
            return;
        };
        while from < to {
            let start = Instant(from.0 - from.0 % TICK.0);
            let end = start + TICK;
            if start != self.tick_start {
                self.tick_start = start;
                self.busy_area = 0;
            }
            self.busy_area += (end.min(to) - from).0 * u64::from(busy_threads);
            let utilisation = capacity.utilisation(self.busy_area as f64, 1, (start, end));
            if utilisation.is_some_and(|utilisation| utilisation >= EXHAUSTED_UTILISATION) {
                match self.periods.last_mut() {
                    Some(last) if last.end >= start => last.end = end,
                    _ => self.periods.push(start..end),
                }
            }
            from = end;
        }
    }
}

/// The periods in which all threads of a process were busy, in order; `None` if the run did not track them.
pub fn exhausted_periods(recording: &Recording, process: u32) -> Option<&[Range<Instant>]> {
    recording.exhausted_periods.get(process as usize).map(Vec::as_slice)
}
