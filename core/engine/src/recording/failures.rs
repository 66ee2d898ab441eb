//! The outcomes of failed attempts, which trace entries omit. They are excluded from the recording's digest (hash).

use netsplit_base::time::Instant;

use super::{Level, Outcome, Recorder, Recording};

/// The origin of a failure.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum FailureSource {
    /// A callee sent an error response on this link.
    Response(u32),
    /// A call policy on this route rejected an attempt.
    Policy(u16),
}

/// A failed attempt of a traced request.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct TracedFailure {
    /// The time of the response or rejection.
    pub at: Instant,
    /// The id of the client request.
    pub request: u32,
    /// The callee or call policy that failed the attempt.
    pub source: FailureSource,
    /// The attempt's outcome.
    pub outcome: Outcome,
}

impl Recorder {
    #[cold]
    pub(crate) fn record_failure(
        &mut self,
        at: Instant,
        request: u32,
        source: FailureSource,
        outcome: Outcome,
    ) {
        if self.level == Level::Full {
            let failure = TracedFailure { at, request, source, outcome };
            self.recording.failures.push(failure);
        }
    }
}

/// The traced failures from `from` up to and including `to`, in time order.
pub fn traced_failures(recording: &Recording, from: Instant, to: Instant) -> &[TracedFailure] {
    let failures = &recording.failures;
    let failures_since = &failures[failures.partition_point(|failure| failure.at < from)..];
    &failures_since[..failures_since.partition_point(|failure| failure.at <= to)]
}
