//! Extra details, beyond their [steps](super::Step), of the requests selected for detailed tracing. They are excluded from the recording's digest
//! (hash).

use netsplit_base::time::Instant;

use super::Recorder;
use crate::driver::TaskId;
use crate::payload::Payload;
use crate::vocabulary::{Outcome, Verb};

/// An additional detail, such as a payload or CPU throttling, that is recorded when requests are selected for detailed tracing.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Annotation {
    /// A process admitted a request with this verb and payload.
    Received(TaskId, Verb, Payload),
    /// A task (request in progress) responded with this outcome and value.
    Responded(TaskId, Outcome, u32),
    /// A write was skipped because the node had already seen its idempotency key.
    Deduplicated(TaskId),
    /// CPU throttling of the process with this index started (true) or ended (false).
    Throttled(u32, bool),
    /// A retry budget, or another limit on retries, stopped a call of this client request on this route.
    RetryDenied(u32, u16),
}

impl Recorder {
    #[cold]
    pub(crate) fn annotate(&mut self, at: Instant, annotation: Annotation) {
        self.recording.annotations.push((at, annotation));
    }

    pub(crate) fn has_detailed_traces(&self) -> bool {
        self.follows_all || !self.detailed_requests.is_empty()
    }
}
