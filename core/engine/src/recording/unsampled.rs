//! Requests outside the sample. Each is tracked until it and all earlier ones have ended.
//!
//! ```text
//! number      0   1   2   3   4   5   6        of three requests one is kept
//! kept        0           1           2        by its index among those that are kept
//! passing         0   1       2   3            by its index among the others
//! ```

use std::collections::VecDeque;

use super::ClientRequest;
use crate::vocabulary::RequestKind;

/// The recent requests that are outside the sample.
#[derive(Clone, Debug, Default)]
pub(super) struct Passing {
    /// Number of requests already dropped from the front.
    gone: u32,
    requests: VecDeque<ClientRequest>,
    /// The type of every request, sampled or not, because a late attempt still needs it. Empty without request types.
    kinds: Vec<RequestKind>,
}

/// The location of a request's record.
#[derive(Clone, Copy)]
pub(super) enum Place {
    /// An index among the sampled requests.
    Kept(usize),
    /// An index among the other requests.
    Passing(u32),
}

impl Place {
    /// Locates a request when one in `sampled` is kept; 0 keeps all.
    #[inline]
    pub(super) fn of(request: u32, sampled: u32) -> Self {
        match sampled {
            0 => Self::Kept(request as usize),
            _ if request.is_multiple_of(sampled) => Self::Kept((request / sampled) as usize),
            _ => Self::Passing(request - request / sampled - 1),
        }
    }
}

impl Passing {
    /// Remembers a request, and forgets those that have ended.
    pub(super) fn add(&mut self, request: ClientRequest) {
        while self.requests.front().is_some_and(|one| one.endings > 0) {
            self.requests.pop_front();
            self.gone += 1;
        }
        self.requests.push_back(request);
    }

    /// Number of tracked requests.
    pub(super) fn count(&self) -> usize {
        self.requests.len()
    }

    /// The request at an index, unless it has been dropped.
    pub(super) fn get(&self, place: u32) -> Option<&ClientRequest> {
        let place = place.checked_sub(self.gone)?;
        self.requests.get(place as usize)
    }

    /// Like [`Self::get`], but mutable.
    pub(super) fn get_mut(&mut self, place: u32) -> Option<&mut ClientRequest> {
        let place = place.checked_sub(self.gone)?;
        self.requests.get_mut(place as usize)
    }

    /// Notes the type of a request, where there are types.
    pub(super) fn note_kind(&mut self, request: u32, kind: RequestKind) {
        if kind != RequestKind::default() {
            self.kinds.resize(request as usize, RequestKind::default());
            self.kinds.push(kind);
        }
    }

    /// The type of a request.
    pub(super) fn kind_of(&self, request: u32) -> RequestKind {
        let kind = self.kinds.get(request as usize);
        kind.copied().unwrap_or_default()
    }
}
