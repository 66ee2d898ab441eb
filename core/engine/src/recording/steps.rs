//! Detailed traces of selected (*followed*) requests, for latency breakdowns. A normal run records no such traces. To get them, a small run follows
//! all its requests, and any other is repeated with the same seed and with the requests of interest selected.

use netsplit_base::time::Instant;

use super::{Annotation, Recorder};
use crate::driver::TaskId;
use crate::packet::CallId;
use crate::vocabulary::Outcome;

/// One event in the life of a request that was selected for detailed tracing with `Recorder::follow`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Step {
    /// The time of the step.
    pub at: Instant,
    /// The id of the client request.
    pub request: u32,
    /// The event in one of the request's calls or tasks.
    pub what: StepEvent,
}

/// An event in a request's calls, or in the tasks that serve them.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum StepEvent {
    /// A call begins.
    Called {
        /// The id of the call, which all its attempts share.
        call: CallId,
        /// The task (request in progress) that waits for the call, if any.
        by: Option<TaskId>,
        /// Index of the route (caller-to-callee edge).
        route: u16,
    },
    /// An attempt is ready to be sent, and enters client-side admission control.
    Due {
        /// The id of the call, which all its attempts share.
        call: CallId,
    },
    /// An attempt is sent.
    Sent {
        /// The id of the call, which all its attempts share.
        call: CallId,
        /// The attempt number, from 1.
        attempt: u16,
        /// Index of the receiving instance within the callee.
        callee: u32,
    },
    /// An attempt ends at its caller. This includes attempts that admission control rejected before they were sent.
    Over {
        /// The id of the call, which all its attempts share.
        call: CallId,
        /// The attempt number, from 1.
        attempt: u16,
        /// The attempt's outcome.
        outcome: Outcome,
    },
    /// A call has ended.
    Ended {
        /// The id of the call, which all its attempts share.
        call: CallId,
    },
    /// A process admits an attempt.
    Entered {
        /// The task (request in progress) that serves the attempt.
        task: TaskId,
        /// The id of the call, which all its attempts share.
        call: CallId,
        /// The attempt number, from 1.
        attempt: u16,
    },
    /// A task (request in progress) gets a thread.
    Begun {
        /// The id of the task (a request in progress inside a process).
        task: TaskId,
    },
    /// A task (request in progress) begins a piece of work.
    Works {
        /// The id of the task (a request in progress inside a process).
        task: TaskId,
        /// The time at which the work finishes.
        until: Instant,
    },
    /// A task (request in progress) sends its response.
    Left {
        /// The id of the task (a request in progress inside a process).
        task: TaskId,
    },
    /// A task (request in progress) starts a subtask and waits for it.
    Forked {
        /// The id of the new subtask.
        task: TaskId,
        /// The task (request in progress) that waits.
        parent: TaskId,
    },
}

/// The numbers of records in a recording.
pub(crate) struct RecordCounts {
    pub(crate) steps: usize,
    pub(crate) observations: usize,
}

impl Recorder {
    pub(crate) fn follow_all(&mut self, is_on: bool) {
        self.follows_all = is_on;
    }

    /// True if the steps of a request are recorded.
    #[inline]
    pub(crate) fn follows(&self, request: u32) -> bool {
        self.follows_all || self.detailed_requests.get(request as usize) == Some(&true)
    }

    /// Moves the steps and annotations so far to the ends of these lists.
    pub(crate) fn move_steps(
        &mut self,
        steps: &mut Vec<Step>,
        annotations: &mut Vec<(Instant, Annotation)>,
    ) {
        steps.append(&mut self.recording.steps);
        annotations.append(&mut self.recording.annotations);
    }

    /// Selects client requests, by id, for detailed tracing: each of their [`Step`]s is recorded.
    pub(crate) fn follow(&mut self, requests: &[u32]) {
        for request in requests {
            let count = self.detailed_requests.len().max(*request as usize + 1);
            self.detailed_requests.resize(count, false);
            self.detailed_requests[*request as usize] = true;
        }
    }

    /// Records an event of a request, if [`Self::follow`] has selected that request.
    #[inline]
    pub(crate) fn step(&mut self, at: Instant, request: u32, what: StepEvent) {
        if self.follows(request) {
            self.record_step(Step { at, request, what });
        }
    }

    pub(crate) fn record_counts(&self) -> RecordCounts {
        let recording = &self.recording;
        RecordCounts { steps: recording.steps.len(), observations: recording.observations.len() }
    }

    #[cold]
    fn record_step(&mut self, step: Step) {
        self.recording.steps.push(step);
    }
}
