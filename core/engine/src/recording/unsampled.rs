//! Request tracking for a sampled run. A request is kept while it is in flight, then added to the totals and discarded.

use std::collections::VecDeque;

use netsplit_base::collections::SortedMap;

use super::totals::RequestTotals;
use super::{ClientRequest, Recorder, Recording};
use crate::observer::TimeAxis;
use crate::plan::Plan;
use crate::vocabulary::RequestKind;

/// The maximum length of the `recent` queue. At this length, the oldest in-flight request moves to `stragglers`.
const MAX_RECENT_REQUESTS: usize = 1 << 16;

/// The minimum number of recent requests whose types are kept, because a message may arrive after its call has ended.
const MIN_RETAINED_TYPES: usize = 1 << 20;

/// The requests of a sampled run.
#[derive(Clone, Debug)]
pub(super) struct SampledRequests {
    /// The id of the first request in `recent`.
    first_recent_id: u32,
    recent: VecDeque<ClientRequest>,
    /// The requests that are older than those in `recent` and still in flight.
    stragglers: SortedMap<u32, ClientRequest>,
    /// The id of the first request in `kinds`.
    first_kind: u32,
    /// The types of recent requests, kept for work that outlives its request. Empty if the scenario has no request types.
    kinds: Vec<RequestKind>,
    /// The length at which `kinds` is pruned next.
    max_kinds: usize,
    pub(super) totals: RequestTotals,
}

impl SampledRequests {
    pub(super) fn new(plan: &Plan) -> Self {
        Self {
            first_recent_id: 0,
            recent: VecDeque::new(),
            stragglers: SortedMap::new(),
            first_kind: 0,
            kinds: Vec::new(),
            max_kinds: 2 * MIN_RETAINED_TYPES,
            totals: RequestTotals::new(plan, plan.window, plan.bins().max(1), true),
        }
    }

    /// Tracks the next request, and forgets those that have completed.
    pub(super) fn add(&mut self, id: u32, request: ClientRequest, kind: RequestKind) {
        while let Some(oldest_request) = self.recent.front()
            && (oldest_request.endings > 0 || self.recent.len() >= MAX_RECENT_REQUESTS)
        {
            if oldest_request.endings == 0 {
                self.stragglers.insert(self.first_recent_id, *oldest_request);
            }
            self.recent.pop_front();
            self.first_recent_id += 1;
        }
        self.recent.push_back(request);
        self.totals.count_arrival(request.arrived);
        if kind != RequestKind::default() {
            // Requests of clients without types get the default type.
            let index = (id - self.first_kind) as usize;
            self.kinds.resize(index, RequestKind::default());
            self.kinds.push(kind);
        }
    }

    /// Number of tracked requests.
    pub(super) fn count(&self) -> usize {
        self.recent.len() + self.stragglers.len()
    }

    /// Looks up a request; `None` if it has completed and was discarded.
    #[inline]
    pub(super) fn get(&self, id: u32) -> Option<&ClientRequest> {
        match id.checked_sub(self.first_recent_id) {
            Some(index) => self.recent.get(index as usize),
            None => self.stragglers.get(&id),
        }
    }

    /// Completes a request, counts it and returns it.
    #[inline]
    pub(super) fn complete(
        &mut self,
        id: u32,
        mark_completed: impl Fn(&mut ClientRequest),
    ) -> Option<ClientRequest> {
        let mut straggler;
        let request = if let Some(index) = id.checked_sub(self.first_recent_id) {
            self.recent.get_mut(index as usize)?
        } else {
            straggler = self.stragglers.remove(&id)?;
            &mut straggler
        };
        mark_completed(request);
        let request = *request;
        self.totals.count_completion(&request, self.kind_of(id));
        Some(request)
    }

    /// The type of a request.
    #[inline]
    pub(super) fn kind_of(&self, id: u32) -> RequestKind {
        let kind = self.kinds.get(id.wrapping_sub(self.first_kind) as usize);
        kind.copied().unwrap_or_default()
    }

    /// Returns the totals at the end of the run.
    pub(super) fn finish(self, recording: &Recording) -> RequestTotals {
        let stragglers = self.stragglers.iter().map(|(id, request)| (*id, request));
        let tracked_requests = stragglers.chain((self.first_recent_id..).zip(&self.recent));
        let in_flight = tracked_requests.filter(|(_, request)| request.endings == 0);
        let in_flight: Vec<_> =
            in_flight.map(|(id, request)| (*request, self.kind_of(id))).collect();
        let mut totals = self.totals;
        for (request, kind) in in_flight {
            totals.count_unfinished(&request, kind, recording.end);
        }
        totals.truncate(TimeAxis::of(recording).bins());
        totals
    }
}

impl Recorder {
    /// True if a sampled run should call [`Self::forget_kinds`].
    pub(crate) fn has_old_kinds(&self) -> bool {
        let sampled = self.sampled_requests.as_ref();
        sampled.is_some_and(|sampled| sampled.kinds.len() >= sampled.max_kinds)
    }

    /// Discards the stored types of requests older than `oldest_active`, the oldest request that still has work.
    pub(crate) fn forget_kinds(&mut self, oldest_active: u32) {
        if let Some(sampled) = &mut self.sampled_requests {
            let unused_count = oldest_active.saturating_sub(sampled.first_kind) as usize;
            let drop_count =
                unused_count.min(sampled.kinds.len().saturating_sub(MIN_RETAINED_TYPES));
            sampled.kinds.drain(..drop_count);
            sampled.first_kind += drop_count as u32;
            sampled.max_kinds = sampled.kinds.len() + MIN_RETAINED_TYPES;
        }
    }
}
