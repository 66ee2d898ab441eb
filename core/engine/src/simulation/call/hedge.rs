//! Hedging: a second attempt while the first is still under way; the answer that comes first counts.

use netsplit_base::time::Span;

use crate::packet::CallId;
use crate::simulation::event::AttemptTimer;
use crate::simulation::run::Simulation;
use crate::simulation::state::call::Tickets;

impl Simulation {
    /// An attempt was sent: a second one follows if it takes too long.
    pub(super) fn plan_second(&mut self, id: CallId) {
        let Some(&call) = self.calls.get(id) else {
            return;
        };
        let now = self.local_now(call.process);
        if call.in_flight.count() == 1
            && let Some(hedging) = self
                .policies
                .hedging(&self.settings, call.process, call.route)
        {
            let wait = hedging.delay(now);
            let delays = AttemptTimer::Hedge.of(call.route);
            self.start_attempt_timer(call.process, delays, wait, (id, call.attempt));
        }
    }

    /// An attempt has taken so long that a second one is due, if it is still under way and alone.
    pub(in crate::simulation) fn hedge(&mut self, id: CallId, attempt: u16) {
        let Some(&call) = self.calls.get(id) else {
            return;
        };
        if !call.may_hedge(attempt) {
            return;
        }
        let now = self.local_now(call.process);
        let has_begun = call.in_flight.get(attempt).is_some_and(|one| one.has_begun);
        let hedging = self
            .policies
            .hedging(&self.settings, call.process, call.route);
        if hedging.is_some_and(|hedging| hedging.try_second(has_begun, now)) {
            self.pass_gates(id, Tickets::default(), 0);
        }
    }

    /// The callee has begun to work on an attempt: the one that is tied to it ends, wherever it is.
    pub(in crate::simulation) fn begun(&mut self, id: CallId, attempt: u16) {
        if let Some(others) = self.calls.keep_only(id, attempt) {
            self.abandon_rest(id, &others);
        }
    }

    /// A first attempt was answered after so long, or not waited for any longer.
    pub(super) fn note_time(&mut self, caller: (u32, u16, u32), after: Span) {
        if let Some(hedging) = self.policies.hedging(&self.settings, caller.0, caller.1) {
            hedging.answered(after);
        }
    }
}
