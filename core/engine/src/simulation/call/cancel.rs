//! Cancelling: a callee learns that nobody waits any more, stops, and tells those whom it has called in turn.
//!
//! ```text
//! caller --- request ---> callee --- request ---> next
//!    gives up: cancel --->  stops: cancel ------>  stops
//! ```
//!
//! Only attempts that may be cancelled are remembered here, so that the others cost nothing.

use std::collections::BTreeMap;

use super::{Attempt, Call, Caller};
use crate::driver::TaskId;
use crate::packet::{Body, CallId, Packet, Request};
use crate::simulation::event_loop::Simulation;
use crate::vocabulary::{MessageKind, Outcome};

/// Tasks and calls that may be cancelled.
#[derive(Default)]
pub(in crate::simulation) struct Cancelling {
    /// The task of each attempt.
    tasks: BTreeMap<(CallId, u16), TaskId>,
    /// The calls that each task has made, whether they have ended or not.
    calls: BTreeMap<TaskId, Vec<CallId>>,
}

impl Simulation {
    /// True if callers on this route tell the callee when they give up a call.
    pub(super) fn cancels(&self, route: u16) -> bool {
        self.settings.routes[route as usize].cancels
    }

    /// A request has become a task.
    pub(in crate::simulation) fn note_task(&mut self, task: TaskId, request: &Request) {
        if self.cancels(self.route_of(request.link)) {
            let attempt = (request.call, request.attempt);
            self.cancelling.tasks.insert(attempt, task);
        }
    }

    /// A task is over.
    pub(in crate::simulation) fn forget_task(&mut self, task: TaskId, request: &Request) {
        if !self.cancelling.tasks.is_empty() {
            let attempt = (request.call, request.attempt);
            self.cancelling.tasks.remove(&attempt);
        }
        if !self.cancelling.calls.is_empty() {
            self.cancelling.calls.remove(&task);
        }
    }

    /// A call begins, which ends with the task that waits for it.
    pub(super) fn note_call(&mut self, id: CallId, caller: Caller, route: u16) {
        if let Some(task) = caller.task()
            && self.cancels(route)
        {
            self.cancelling.calls.entry(task).or_default().push(id);
        }
    }

    /// Tells the callee of an attempt that nobody waits for it any more, if the caller does that.
    pub(super) fn cancel(&mut self, id: CallId, call: &Call, attempt: &Attempt) {
        if !self.cancels(call.route) {
            return;
        }
        let caller = self.shape.processes[call.process as usize].replica;
        let context = &call.context;
        self.send(Packet {
            fortune: context.fortune,
            link: self.shape.routes[call.route as usize].link(caller, attempt.callee),
            request: context.request,
            attempt: attempt.number,
            kind: MessageKind::Cancel,
            traced: context.traced,
            body: Body::Cancel { call: id },
        });
    }

    /// A fan-out has enough answers: cancels its outstanding calls, if their route has `cancel`.
    pub(in crate::simulation) fn cancel_outstanding(&mut self, task: TaskId) {
        let calls = self.cancelling.calls.remove(&task).unwrap_or_default();
        // Detached first, so that the end of one call cannot resume the task through another.
        for id in &calls {
            if let Some(call) = self.calls.get_mut(*id) {
                call.caller = Caller::Nobody;
            }
        }
        // Last first: a call that still waits for a permit or a connection must not get the one that an earlier call frees.
        for id in calls.into_iter().rev() {
            self.end(id, Outcome::Cancelled, 0);
        }
    }

    /// Nobody waits for an attempt any more: its task ends where it is, and with it the calls that it waits for.
    pub(in crate::simulation) fn cancelled(&mut self, call: CallId, attempt: u16) {
        let Some(task) = self.cancelling.tasks.remove(&(call, attempt)) else {
            return;
        };
        let calls = self.cancelling.calls.remove(&task);
        self.stop_task(task);
        for call in calls.unwrap_or_default() {
            self.end(call, Outcome::Cancelled, 0);
        }
    }
}
