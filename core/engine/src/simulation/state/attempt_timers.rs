//! The timeouts and hedge delays of attempts.
//!
//! Almost every attempt starts a timer, and almost every call ends before its timer expires. The timers of one route expire in the order in which they
//! start, so they wait in a FIFO queue. Only the earliest timer is in the event queue.

use std::collections::VecDeque;

use netsplit_base::time::Instant;

use crate::kernel::Sequence;
use crate::packet::CallId;
use crate::plan::Plan;
use crate::simulation::event::{AttemptTimer, RouteTimers};

/// A running timer.
#[derive(Clone, Copy)]
pub(crate) struct Timer {
    pub(crate) expires_at: Instant,
    /// The timer's order among events of the same instant.
    pub(crate) sequence: Sequence,
    pub(crate) call: CallId,
    pub(crate) attempt: u16,
}

/// The running timers of all routes.
#[derive(Clone)]
pub(crate) struct AttemptTimers(Vec<[VecDeque<Timer>; 2]>);

impl AttemptTimers {
    pub(crate) fn new(plan: &Plan) -> Self {
        Self(vec![Default::default(); plan.shape.routes.len()])
    }

    /// The timers of a list, in the order in which they expire.
    #[inline]
    pub(crate) fn list_mut(&mut self, list: RouteTimers) -> &mut VecDeque<Timer> {
        &mut self.0[list.route as usize][usize::from(list.kind == AttemptTimer::Hedge)]
    }

    /// The number of timers that are not in the event queue.
    pub(crate) fn unqueued_count(&self) -> u64 {
        let lists = self.0.iter().flatten();
        lists.map(|list| list.len().saturating_sub(1) as u64).sum()
    }
}
