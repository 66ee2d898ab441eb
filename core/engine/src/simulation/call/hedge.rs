//! Hedging: a second attempt is sent while the first is in flight, and the first response wins.

use netsplit_base::time::Span;

use crate::packet::CallId;
use crate::simulation::event::AttemptTimer;
use crate::simulation::run::Simulation;
use crate::simulation::state::call::Permits;

impl Simulation {
    /// Starts the hedge timer of an attempt that was just sent.
    pub(super) fn schedule_hedge(&mut self, id: CallId) {
        let Some(&call) = self.calls.get(id) else {
            return;
        };
        let now = self.local_now(call.process);
        if call.in_flight.count() == 1
            && let Some(hedging) = self.policies.hedging(&self.settings, call.process, call.route)
        {
            let hedge_delay = hedging.delay(now);
            let hedge_timers = AttemptTimer::Hedge.for_route(call.route);
            self.start_attempt_timer(call.process, hedge_timers, hedge_delay, (id, call.attempt));
        }
    }

    /// Sends a hedged attempt, if the original is still the only one in flight.
    pub(in crate::simulation) fn send_hedge(&mut self, id: CallId, attempt: u16) {
        let Some(&call) = self.calls.get(id) else {
            return;
        };
        if !call.may_hedge(attempt) {
            return;
        }
        let now = self.local_now(call.process);
        let has_begun = call.in_flight.get(attempt).is_some_and(|original| original.has_begun);
        let hedging = self.policies.hedging(&self.settings, call.process, call.route);
        if hedging.is_some_and(|hedging| hedging.try_second(has_begun, now)) {
            self.pass_gates(id, Permits::default(), 0);
        }
    }

    /// Handles the callee starting work on one of two tied requests, by cancelling the other attempt.
    pub(in crate::simulation) fn on_tied_request_start(&mut self, id: CallId, attempt: u16) {
        if let Some(other_attempts) = self.calls.keep_started_attempt(id, attempt) {
            self.abandon_remaining_attempts(id, &other_attempts);
        }
    }

    /// Records the latency of a first attempt, answered or abandoned, for the adaptive hedge delay.
    pub(super) fn record_hedge_latency(&mut self, caller: (u32, u16, u32), latency: Span) {
        if let Some(hedging) = self.policies.hedging(&self.settings, caller.0, caller.1) {
            hedging.answered(latency);
        }
    }
}
