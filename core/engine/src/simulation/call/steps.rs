//! Steps of the calls of requests that are followed.

use super::Call;
use crate::driver::TaskId;
use crate::packet::CallId;
use crate::recording::Stepped;
use crate::simulation::event_loop::Simulation;
use crate::vocabulary::Outcome;

impl Simulation {
    /// A call begins.
    #[inline]
    pub(super) fn note_called(&mut self, call: CallId, by: Option<TaskId>, of: (u16, u32)) {
        let (route, request) = of;
        let called = Stepped::Called { call, by, route };
        self.recorder.step(self.now, request, called);
    }

    /// An attempt is due.
    #[inline]
    pub(super) fn note_due(&mut self, call: CallId, request: u32) {
        let due = Stepped::Due { call };
        self.recorder.step(self.now, request, due);
    }

    /// An attempt leaves for a process of the callee.
    #[inline]
    pub(super) fn note_sent(&mut self, call: CallId, request: u32, attempt: u16, callee: u32) {
        let sent = Stepped::Sent {
            call,
            attempt,
            callee,
        };
        self.recorder.step(self.now, request, sent);
    }

    /// An attempt is over for its caller.
    #[inline]
    pub(super) fn note_over(&mut self, call: CallId, request: u32, attempt: u16, how: Outcome) {
        let over = Stepped::Over {
            call,
            attempt,
            outcome: how,
        };
        self.recorder.step(self.now, request, over);
    }

    /// A call has ended.
    #[inline]
    pub(super) fn note_ended(&mut self, id: CallId, call: &Call) {
        let ended = Stepped::Ended { call: id };
        self.recorder.step(self.now, call.request(), ended);
    }
}
