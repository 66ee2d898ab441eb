//! Tracks the work that is unfinished when a run ends, so that correctness checks do not mistake a backlog for a violation.

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::sort;

/// Queued, running and deferred work at the end of a run.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Unfinished {
    /// A `(request id, node index)` pair for each node that still has work for a client request.
    work: SortedSet<(u32, u16)>,
    /// Processes that are down or still restoring their state.
    unready_processes: SortedSet<u32>,
    /// The sorted `(route, event number)` pairs that each process stores.
    stored_events: SortedMap<u32, Vec<(u16, u32)>>,
}

impl Unfinished {
    pub(crate) fn add_work(&mut self, request: u32, node: u16) {
        self.work.insert((request, node));
    }

    pub(crate) fn add_unready(&mut self, process: u32) {
        self.unready_processes.insert(process);
    }

    pub(crate) fn add_events(&mut self, process: u32, mut events: Vec<(u16, u32)>) {
        if !events.is_empty() {
            sort::ascending(&mut events);
            self.stored_events.insert(process, events);
        }
    }

    /// True if the process stores the event; see [`Driver::stored_events`](crate::driver::Driver::stored_events).
    pub fn stores_event(&self, process: u32, route: u16, event: u32) -> bool {
        let events = self.stored_events.get(&process);
        events.is_some_and(|events| events.binary_search(&(route, event)).is_ok())
    }

    /// True if any node still had work for the client request when the run ended.
    pub fn has(&self, request: u32) -> bool {
        let mut work = self.work.range((request, 0)..=(request, u16::MAX));
        work.next().is_some()
    }

    /// True if `node` still had work for the client request when the run ended.
    pub fn has_at(&self, request: u32, node: u16) -> bool {
        self.work.contains(&(request, node))
    }

    /// True if the process was down or still recovering when the run ended.
    pub fn is_unready(&self, process: u32) -> bool {
        self.unready_processes.contains(&process)
    }
}
