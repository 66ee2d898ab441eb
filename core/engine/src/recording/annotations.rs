//! Details of followed requests that their [steps](super::Step) do not carry. They are not part of the digest.

use netsplit_base::luck::Seed;
use netsplit_base::time::Instant;

use super::{Recorder, Recording};
use crate::driver::TaskId;
use crate::payload::Payload;
use crate::vocabulary::{Outcome, Verb};

/// A detail of a followed request, or of a process that may serve one.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Annotation {
    /// A process admitted a request with this verb and payload.
    Received(TaskId, Verb, Payload),
    /// A task responded with this outcome and value.
    Responded(TaskId, Outcome, u32),
    /// A write was not executed, because its idempotency key was known.
    Deduplicated(TaskId),
    /// A process has used up its CPU quota (true), or may run again (false).
    Throttled(u32, bool),
}

impl Recorder {
    #[cold]
    pub(crate) fn annotate(&mut self, at: Instant, annotation: Annotation) {
        self.recording.unfinished.annotations.push((at, annotation));
    }

    #[inline]
    pub(crate) fn follows(&self, request: u32) -> bool {
        self.followed.get(request as usize) == Some(&true)
    }

    pub(crate) fn follows_any(&self) -> bool {
        !self.followed.is_empty()
    }
}

impl Recording {
    /// The annotations in the order of time. Empty unless the run followed requests.
    #[doc(hidden)]
    pub fn annotations(&self) -> &[(Instant, Annotation)] {
        &self.unfinished.annotations
    }

    /// The seed that reproduces the run. `None` for a snapshot and for a run that was reseeded.
    #[doc(hidden)]
    pub fn seed(&self) -> Option<Seed> {
        self.unfinished.seed
    }
}
