//! Finds why a write was sent more than once.

use netsplit_engine::vocabulary::Outcome;
use netsplit_replay::figures::request::call_tree::{Attempt, Call, CallTree};
use netsplit_scenario::cause::{Cause, Delay, Mechanism, Place};

use super::reaches_processes;
use crate::diagnosis::cause::conditions::outage_delay;
use crate::diagnosis::cause::critical_path::TracedRun;

impl TracedRun<'_> {
    /// The reason why a write that had reached a node, or an event that led to it, was sent again.
    pub(super) fn duplicate_cause(
        &self,
        request: u32,
        journey: &CallTree,
        executor: u32,
    ) -> Option<Cause> {
        let retried = self.repeated_call(journey, Place::Process(executor));
        let retry = retried.map(|(call, pair)| self.retry_cause(request, journey, call, pair));
        retry.or_else(|| (1..journey.calls.len()).find_map(|call| self.resend_cause(journey, call)))
    }

    /// The first call with two attempts that both reach a node, and those attempts.
    pub(in crate::diagnosis::cause) fn repeated_call<'t>(
        &self,
        journey: &'t CallTree,
        executor: Place,
    ) -> Option<(&'t Call, [&'t Attempt; 2])> {
        let shape = &self.plan.shape;
        let processes = shape.topology.nodes[usize::from(executor.node(shape))].processes();
        journey.calls.iter().find_map(|call| {
            let attempts = call.attempts.iter();
            let mut delivered = attempts.filter(|it| reaches_processes(journey, it, &processes));
            Some((call, [delivered.next()?, delivered.next()?]))
        })
    }

    /// The reason why a background call that reached its callee was made again.
    fn resend_cause(&self, journey: &CallTree, index: usize) -> Option<Cause> {
        let shape = &self.plan.shape;
        let call = &journey.calls[index];
        let first_delivered =
            call.attempts.iter().find(|attempt| attempt.task.is_some() && !call.is_awaited)?;
        let repeat = journey.calls[index + 1..].iter().find(|later| later.route == call.route)?;
        let is_delivery =
            shape.traits[usize::from(shape.routes[usize::from(call.route)].from)].calls_later;
        let sender = self.first_caller(call.route);
        let mut outages = self.conditions.outages[sender as usize].iter();
        if outages.any(|outage| {
            (call.from..repeat.from).contains(&outage.from)
                && outage_delay(outage) == Delay::Downtime
        }) {
            return Some(Mechanism::Resent.at(sender));
        }
        (is_delivery && first_delivered.outcome != Some(Outcome::Success))
            .then(|| Mechanism::Redelivered.on(call.route))
    }

    /// The reason why an attempt was followed by another.
    pub(super) fn retry_cause(
        &self,
        request: u32,
        journey: &CallTree,
        call: &Call,
        [first, next]: [&Attempt; 2],
    ) -> Cause {
        if next.sent < first.over {
            Mechanism::Hedged.on(call.route)
        } else {
            self.attempt_root_cause(request, journey, call, first).cause
        }
    }
}
