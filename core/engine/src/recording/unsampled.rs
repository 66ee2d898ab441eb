//! The requests of a sampled run. Each is tracked while it is in flight, and then only counted.

use std::collections::VecDeque;

use netsplit_base::internal::SortedMap;

use super::totals::RequestTotals;
use super::{ClientRequest, Recorder, Recording};
use crate::observer::Course;
use crate::plan::Plan;
use crate::vocabulary::RequestKind;

/// Maximum number of requests kept in order behind an incomplete one.
const MAX_RECENT: usize = 1 << 16;

/// The number of latest requests whose types are always kept, for messages that outlive their call.
const MIN_KINDS: usize = 1 << 20;

/// The requests of a sampled run.
#[derive(Clone, Debug)]
pub(super) struct Sampled {
    /// The id of the first request in `recent`.
    first: u32,
    recent: VecDeque<ClientRequest>,
    /// Earlier requests that are still in flight.
    stragglers: SortedMap<u32, ClientRequest>,
    /// The id of the first request in `kinds`.
    first_kind: u32,
    /// The types of recent requests, because late work still needs them. Empty without request types.
    kinds: Vec<RequestKind>,
    /// The length at which `kinds` is pruned next.
    max_kinds: usize,
    totals: RequestTotals,
}

impl Sampled {
    pub(super) fn new(plan: &Plan) -> Self {
        Self {
            first: 0,
            recent: VecDeque::new(),
            stragglers: SortedMap::new(),
            first_kind: 0,
            kinds: Vec::new(),
            max_kinds: 2 * MIN_KINDS,
            totals: RequestTotals::new(plan, plan.window, plan.bins().max(1), true),
        }
    }

    /// Tracks the next request, and forgets those that have completed.
    pub(super) fn add(&mut self, id: u32, request: ClientRequest, kind: RequestKind) {
        while let Some(front) = self.recent.front()
            && (front.endings > 0 || self.recent.len() >= MAX_RECENT)
        {
            if front.endings == 0 {
                self.stragglers.insert(self.first, *front);
            }
            self.recent.pop_front();
            self.first += 1;
        }
        self.recent.push_back(request);
        self.totals.arrive(request.arrived);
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
        match id.checked_sub(self.first) {
            Some(index) => self.recent.get(index as usize),
            None => self.stragglers.get(&id),
        }
    }

    /// Completes a request, counts it and returns it.
    #[inline]
    pub(super) fn complete(
        &mut self,
        id: u32,
        end: impl Fn(&mut ClientRequest),
    ) -> Option<ClientRequest> {
        let mut straggler;
        let request = if let Some(index) = id.checked_sub(self.first) {
            self.recent.get_mut(index as usize)?
        } else {
            straggler = self.stragglers.remove(&id)?;
            &mut straggler
        };
        end(request);
        let request = *request;
        self.totals.complete(&request, self.kind_of(id));
        Some(request)
    }

    /// The type of a request.
    #[inline]
    pub(super) fn kind_of(&self, id: u32) -> RequestKind {
        let kind = self.kinds.get(id.wrapping_sub(self.first_kind) as usize);
        kind.copied().unwrap_or_default()
    }

    /// Returns the totals at the end of the run.
    pub(super) fn close(self, recording: &Recording) -> RequestTotals {
        let stragglers = self.stragglers.iter().map(|(id, request)| (*id, request));
        let tracked = stragglers.chain((self.first..).zip(&self.recent));
        let open = tracked.filter(|(_, request)| request.endings == 0);
        let open: Vec<_> = open
            .map(|(id, request)| (*request, self.kind_of(id)))
            .collect();
        let mut totals = self.totals;
        for (request, kind) in open {
            totals.abandon(&request, kind, recording.end);
        }
        totals.truncate(Course::of(recording).bins());
        totals
    }
}

impl Recorder {
    /// True if a sampled run should call [`Self::forget_kinds`].
    pub(crate) fn has_old_kinds(&self) -> bool {
        let sampled = self.sampled.as_ref();
        sampled.is_some_and(|sampled| sampled.kinds.len() >= sampled.max_kinds)
    }

    /// Forgets the types of old requests, up to the oldest that still has work.
    pub(crate) fn forget_kinds(&mut self, oldest: u32) {
        if let Some(sampled) = &mut self.sampled {
            let unused = oldest.saturating_sub(sampled.first_kind) as usize;
            let count = unused.min(sampled.kinds.len().saturating_sub(MIN_KINDS));
            sampled.kinds.drain(..count);
            sampled.first_kind += count as u32;
            sampled.max_kinds = sampled.kinds.len() + MIN_KINDS;
        }
    }
}
