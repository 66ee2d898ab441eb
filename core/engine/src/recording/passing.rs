//! Requests that are not kept: each is remembered until it and all before it have ended.
//!
//! ```text
//! number      0   1   2   3   4   5   6        of three requests one is kept
//! kept        0           1           2        by its place among those that are kept
//! passing         0   1       2   3            by its place among the others
//! ```

use std::collections::VecDeque;

use super::ClientRequest;
use crate::vocabulary::RequestKind;

/// Requests that are not kept, if only a sample is.
#[derive(Clone, Debug, Default)]
pub(super) struct Passing {
    /// Number of those that are gone.
    gone: u32,
    requests: VecDeque<ClientRequest>,
    /// The type of every request, kept or not, where there are types: an attempt may come late, and is still what it is.
    kinds: Vec<RequestKind>,
}

/// Where a request is.
#[derive(Clone, Copy)]
pub(super) enum Place {
    /// Among those that are kept.
    Kept(usize),
    /// Among those that are not.
    Passing(u32),
}

impl Place {
    /// The place of a request if one of so many is kept; 0 is all.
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

    /// Number of those that are remembered.
    pub(super) fn count(&self) -> usize {
        self.requests.len()
    }

    /// The request at a place, unless it is gone.
    pub(super) fn get(&self, place: u32) -> Option<&ClientRequest> {
        let place = place.checked_sub(self.gone)?;
        self.requests.get(place as usize)
    }

    /// The same, to be changed.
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
