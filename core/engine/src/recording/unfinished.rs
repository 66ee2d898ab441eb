//! Tracks the work that is unfinished when a run ends, so that correctness checks do not mistake a backlog for a violation.

use netsplit_base::internal::{SortedMap, SortedSet};
use netsplit_base::random::Seed;
use netsplit_base::sort;
use netsplit_base::time::{Instant, Span};

/// Queued, running and deferred work at the end of a run.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
#[non_exhaustive]
pub struct Unfinished {
    /// See [`Recording::saga_writes`](super::Recording::saga_writes). Private data lives here because all fields of `Recording` are public.
    pub(crate) saga_writes: Vec<super::SagaWrite>,
    /// See [`overtaken_steps`](super::saga_writes::overtaken_steps).
    pub(crate) overtaken_steps: Vec<netsplit_machines::transactions::saga::IdempotencyKey>,
    /// See [`failed_compensations`](super::saga_writes::failed_compensations).
    pub(crate) failed_compensations: Vec<netsplit_machines::transactions::saga::IdempotencyKey>,
    /// See [`handler_runs`](super::saga_writes::handler_runs).
    pub(crate) handler_runs: Vec<super::saga_writes::HandlerRun>,
    /// See [`accesses`](super::accesses::accesses).
    pub(crate) accesses: super::accesses::AccessLog,
    /// See [`Recording::annotations`](super::Recording::annotations).
    pub(crate) annotations: Vec<(Instant, super::Annotation)>,
    /// See [`traced_failures`](super::failures::traced_failures).
    pub(crate) failures: Vec<super::failures::TracedFailure>,
    /// See [`longest_disk_stall`](super::disk_stalls::longest_disk_stall).
    pub(crate) disk_stalls: Vec<Span>,
    /// See [`exhausted_periods`](super::exhaustion::exhausted_periods).
    pub(crate) exhausted_periods: Vec<Vec<std::ops::Range<Instant>>>,
    /// See [`Recording::seed`](super::Recording::seed).
    pub(crate) seed: Option<Seed>,
    /// A `(request id, node index)` pair for each node that still has work for a client request.
    work: SortedSet<(u32, u16)>,
    /// Processes that are down or still restoring their state.
    unready_processes: SortedSet<u32>,
    /// The sorted `(route, event number)` pairs that each process stores.
    stored_events: SortedMap<u32, Vec<(u16, u32)>>,
    pub(crate) retried_writes: Vec<RetriedWrite>,
    /// See [`stored_commits`].
    pub(crate) commits: SortedMap<u16, Vec<(u32, u32, u32)>>,
    /// The counts and latencies of all requests of a sampled run.
    pub(crate) totals: Option<super::totals::RequestTotals>,
}

/// The final [`Driver::stored_commits`](crate::driver::Driver::stored_commits) of a node.
pub fn stored_commits(recording: &super::Recording, node: u16) -> Option<&[(u32, u32, u32)]> {
    recording.unfinished.commits.get(&node).map(Vec::as_slice)
}

/// A client request that retried a write to a replicated store, so the write may have been applied more than once.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
#[doc(hidden)]
pub struct RetriedWrite {
    /// Index of the store's node.
    pub store: u16,
    /// The id of the client request.
    pub request: u32,
    /// Number of distinct writes that the request made to the store, not counting retries.
    pub intended: u32,
    /// The maximum number of times that the request's writes can have executed, counting retries.
    pub submitted: u32,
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
    #[doc(hidden)]
    pub fn stores_event(&self, process: u32, route: u16, event: u32) -> bool {
        let events = self.stored_events.get(&process);
        events.is_some_and(|events| events.binary_search(&(route, event)).is_ok())
    }

    /// The writes to replicated stores that were retried, and so may have been applied more than once.
    #[doc(hidden)]
    pub fn retried_writes(&self) -> &[RetriedWrite] {
        &self.retried_writes
    }

    /// True if any node still had work for the client request when the run ended.
    #[doc(hidden)]
    pub fn has(&self, request: u32) -> bool {
        let mut work = self.work.range((request, 0)..=(request, u16::MAX));
        work.next().is_some()
    }

    /// True if `node` still had work for the client request when the run ended.
    #[doc(hidden)]
    pub fn has_at(&self, request: u32, node: u16) -> bool {
        self.work.contains(&(request, node))
    }

    /// True if the process was down or still recovering when the run ended.
    #[doc(hidden)]
    pub fn is_unready(&self, process: u32) -> bool {
        self.unready_processes.contains(&process)
    }
}
