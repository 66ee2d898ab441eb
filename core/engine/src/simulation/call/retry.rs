//! Retries: whether a failed attempt is worth another, who pays for it, and how long to wait before.

use netsplit_base::luck::{DrawKey, Purpose};
use netsplit_base::time::Span;
use netsplit_machines::resilience::CallKind;

use crate::packet::CallId;
use crate::simulation::event::Event;
use crate::simulation::run::Simulation;
use crate::simulation::state::call::Call;
use crate::vocabulary::Outcome;

impl Simulation {
    /// Tries a failed call again, now or after a wait; `hint` is what the callee has sent along. `false` is to give up.
    pub(super) fn try_again(&mut self, id: CallId, outcome: Outcome, hint: u32) -> bool {
        let Some(&call) = self.calls.get(id) else {
            return false;
        };
        let Some(mut wait) = self.wait_before_retry(&call, outcome) else {
            return false;
        };
        if outcome == Outcome::TooManyRequests
            && self.settings.routes[call.route as usize].heeds_retry_after
        {
            wait = wait.max(Span::from_millis(u64::from(hint)));
        }
        let in_time = call.deadline.left(self.local_now(call.process));
        if in_time.is_some_and(|left| left <= wait) {
            return false;
        }
        let now = self.local_now(call.process);
        let limits = self
            .policies
            .retry_limits(&self.settings, call.process, call.route);
        if limits.is_some_and(|limits| !limits.try_retry(now)) {
            return false;
        }
        if let Some(call) = self.calls.get_mut(id) {
            (call.waited, call.is_retry) = (wait, true);
        }
        if wait == Span::ZERO {
            self.attempt(id);
            return true;
        }
        self.schedule_locally(call.process, wait, Event::Retry { call: id });
        true
    }

    /// Wait before the next attempt; `None` if the rules allow none.
    fn wait_before_retry(&self, call: &Call, outcome: Outcome) -> Option<Span> {
        let settings = &self.settings.routes[call.route as usize];
        let failure = outcome
            .failure()
            .filter(|_| settings.retried.contain(outcome))?;
        let verb = call.context.verb.traits();
        let operation = CallKind {
            method: verb.method,
            keyed: verb.mutates && settings.knows_repetitions,
        };
        let entity = self.shape.routes[call.route as usize].entity;
        let draw = self.luck.draw(
            entity,
            Purpose::Jitter,
            DrawKey::leg(call.context.fortune, call.attempt, 0),
        );
        let made = u32::from(call.made());
        settings
            .retry
            .next(made, call.waited, failure, operation, draw)
    }
}
