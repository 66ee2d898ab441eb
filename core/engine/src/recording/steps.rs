//! The steps of single requests, for the question where their time went. An ordinary run follows none: it is made again for those that are
//! asked about, and is the same run.

use netsplit_base::time::Instant;

use super::Recorder;
use crate::driver::TaskId;
use crate::packet::CallId;
use crate::vocabulary::Outcome;

/// One step of a request that is followed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Step {
    /// When.
    pub at: Instant,
    /// The request.
    pub request: u32,
    /// Event of a call or a task that belongs to it.
    pub what: Stepped,
}

/// Events of the calls of a request, and of the tasks that they become.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Stepped {
    /// A call begins.
    Called {
        /// The call.
        call: CallId,
        /// The task that waits for it, if one does.
        by: Option<TaskId>,
        /// Index of the route.
        route: u16,
    },
    /// An attempt is due, and asks the gates of its caller.
    Due {
        /// The call.
        call: CallId,
    },
    /// An attempt leaves.
    Sent {
        /// The call.
        call: CallId,
        /// Its number, from 1.
        attempt: u16,
        /// The process that it goes to, counted from 0 among those of the callee.
        callee: u32,
    },
    /// An attempt is over for its caller; one that a gate refused was never sent.
    Over {
        /// The call.
        call: CallId,
        /// Its number, from 1.
        attempt: u16,
        /// How it ended.
        outcome: Outcome,
    },
    /// A call has ended.
    Ended {
        /// The call.
        call: CallId,
    },
    /// An attempt was let into a process.
    Entered {
        /// The task that it is there.
        task: TaskId,
        /// The call.
        call: CallId,
        /// Its number, from 1.
        attempt: u16,
    },
    /// A task has a slot.
    Begun {
        /// The task.
        task: TaskId,
    },
    /// A task begins a piece of work.
    Works {
        /// The task.
        task: TaskId,
        /// When that is done.
        until: Instant,
    },
    /// A task has its answer, which leaves.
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
    /// Follows these requests from their beginning.
    pub fn follow(&mut self, requests: &[u32]) {
        for request in requests {
            let count = self.followed.len().max(*request as usize + 1);
            self.followed.resize(count, false);
            self.followed[*request as usize] = true;
        }
    }

    /// Takes down a step of a request, if it is followed.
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
