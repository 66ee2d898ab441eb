//! Detailed steps of selected (*followed*) requests, for latency breakdowns. An ordinary run records none; it is repeated with the same
//! seed to follow the requests of interest.

use netsplit_base::time::Instant;

use super::Recorder;
use crate::driver::TaskId;
use crate::packet::CallId;
use crate::vocabulary::Outcome;

/// One step of a request that was selected with [`Recorder::follow`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Step {
    /// The time of the step.
    pub at: Instant,
    /// The request.
    pub request: u32,
    /// The event in one of the request's calls or tasks.
    pub what: Stepped,
}

/// An event in a request's calls, or in the tasks that serve them.
#[doc(alias = "StepEvent")]
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Stepped {
    /// A call begins.
    Called {
        /// The call.
        call: CallId,
        /// The task that waits for the call, if any.
        by: Option<TaskId>,
        /// Index of the route.
        route: u16,
    },
    /// An attempt reaches its caller's gates.
    Due {
        /// The call.
        call: CallId,
    },
    /// An attempt is sent.
    Sent {
        /// The call.
        call: CallId,
        /// The attempt number, from 1.
        attempt: u16,
        /// Index of the receiving instance within the callee.
        callee: u32,
    },
    /// An attempt ends at its caller. If a gate rejected it, it was never sent.
    Over {
        /// The call.
        call: CallId,
        /// The attempt number, from 1.
        attempt: u16,
        /// The attempt's outcome.
        outcome: Outcome,
    },
    /// A call has ended.
    Ended {
        /// The call.
        call: CallId,
    },
    /// A process admits an attempt.
    Entered {
        /// The task that serves the attempt.
        task: TaskId,
        /// The call.
        call: CallId,
        /// The attempt number, from 1.
        attempt: u16,
    },
    /// A task gets a thread.
    Begun {
        /// The task.
        task: TaskId,
    },
    /// A task begins a piece of work.
    Works {
        /// The task.
        task: TaskId,
        /// The time at which the work finishes.
        until: Instant,
    },
    /// A task sends its response.
    Left {
        /// The task.
        task: TaskId,
    },
    /// A task starts a subtask and waits for it.
    Forked {
        /// The subtask.
        task: TaskId,
        /// The task that waits.
        parent: TaskId,
    },
}

impl Recorder {
    /// Selects the requests whose steps are recorded.
    pub fn follow(&mut self, requests: &[u32]) {
        for request in requests {
            let count = self.followed.len().max(*request as usize + 1);
            self.followed.resize(count, false);
            self.followed[*request as usize] = true;
        }
    }

    /// Records a step if its request is followed.
    #[inline]
    pub fn step(&mut self, at: Instant, request: u32, what: Stepped) {
        if self.follows(request) {
            self.note_step(Step { at, request, what });
        }
    }

    #[cold]
    fn note_step(&mut self, step: Step) {
        self.recording.steps.push(step);
    }
}
