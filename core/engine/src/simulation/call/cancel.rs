//! Cancellation: a callee stops working on an abandoned request, and cancels its own downstream calls.
//!
//! ```text
//! caller --- request ---> callee --- request ---> next
//!    gives up: cancel --->  stops: cancel ------>  stops
//! ```
//!
//! Only cancellable attempts are tracked, so routes without cancellation have no overhead.

use crate::driver::TaskId;
use crate::packet::{Body, CallId, Packet, Request};
use crate::simulation::run::Simulation;
use crate::simulation::state::call::{Attempt, Call};
use crate::vocabulary::{MessageKind, Outcome};

impl Simulation {
    /// True if callers on this route tell the callee when they give up a call.
    pub(in crate::simulation) fn propagates_cancellation(&self, route: u16) -> bool {
        self.settings.routes[route as usize].cancels
    }

    /// Removes a finished task from the cancellation indexes.
    pub(in crate::simulation) fn unindex_task(&mut self, task: TaskId, request: &Request) {
        self.tasks.forget_cancellable(request);
        self.calls.forget_cancellable(task);
    }

    /// Sends a cancellation for an attempt, if the route's `cancel` setting is enabled.
    pub(super) fn send_cancellation(&mut self, id: CallId, call: &Call, attempt: &Attempt) {
        if !self.propagates_cancellation(call.route) {
            return;
        }
        let caller_replica = self.shape.processes[call.process as usize].replica;
        let context = &call.context;
        let link = self.shape.routes[call.route as usize].link(caller_replica, attempt.callee);
        // The cancellation reuses the request's random draws, so it cannot overtake the request.
        let packet = Packet {
            random_key: context.stream_key,
            link,
            request: context.request,
            attempt: attempt.number,
            kind: MessageKind::Cancel,
            traced: context.traced,
            body: Body::Cancel { call: id },
        };
        self.send_on_stream(self.stream_of_attempt(link, call, attempt), packet);
    }

    /// Cancels the remaining calls of a fan-out that has received enough responses. Only routes with `cancel` enabled are affected.
    pub(in crate::simulation) fn cancel_outstanding(&mut self, task: TaskId) {
        let calls = self.calls.detach_from(task);
        // Cancel in reverse order, so that a waiting call does not acquire the permit or connection that an earlier call releases.
        for id in calls.into_iter().rev() {
            self.finish_call(id, Outcome::Cancelled, 0);
        }
    }

    /// Handles a cancellation: stops the attempt's task and the calls that it waits for, and tells the process's driver.
    pub(in crate::simulation) fn on_cancellation(
        &mut self,
        process: u32,
        call: CallId,
        attempt: u16,
    ) {
        if let Some(task) = self.tasks.take_cancellable(call, attempt) {
            let calls = self.calls.take_cancellable(task);
            self.stop_task(task);
            for call in calls {
                self.finish_call(call, Outcome::Cancelled, 0);
            }
        }
        self.with_driver(process, |driver, run| driver.cancelled(call, attempt, run));
    }
}
