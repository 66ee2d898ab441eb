//! Retries: retryable outcomes, retry budgets and backoff.

use netsplit_base::time::Span;

use crate::packet::CallId;
use crate::recording::Annotation;
use crate::simulation::event::Event;
use crate::simulation::run::Simulation;
use crate::vocabulary::Outcome;

impl Simulation {
    /// Retries a failed call, now or after a backoff. `hint` is the value in the failed response. Returns false if the call gives up.
    pub(super) fn try_retry(&mut self, id: CallId, outcome: Outcome, hint: u32) -> bool {
        let Some(&call) = self.calls.get(id) else {
            return false;
        };
        let settings = &self.settings.routes[call.route as usize];
        let entity = self.shape.routes[call.route as usize].entity;
        let Some(mut backoff) = call.retry_backoff((outcome, hint), settings, self.rng, entity)
        else {
            return false;
        };
        let has_retry_after = outcome == Outcome::TooManyRequests && settings.heeds_retry_after;
        if let Some(rules) = settings.hosts {
            let switches_host = !self.retries_same_host(id, &call, rules);
            // Proxies give up at once when every process is ejected or has been tried.
            if switches_host && self.apply_host_rules(id, rules, Vec::new()).is_none() {
                return false;
            }
            if switches_host && rules.redispatch > 1
                || rules.backoff_on.is_some_and(|outcomes| !outcomes.contain(outcome))
            {
                backoff = Span::ZERO;
            }
        }
        if has_retry_after {
            backoff = backoff.max(Span::from_millis(u64::from(hint)));
        }
        let time_left = call.deadline.left(self.local_now(call.process));
        if let Some(remaining) = time_left.filter(|left| *left <= backoff) {
            let route = &self.settings.routes[usize::from(call.route)];
            if remaining == Span::ZERO || !route.waits_for_deadline {
                return false;
            }
            backoff = remaining;
        }
        let now = self.local_now(call.process);
        let limits = self.policies.retry_limits(&self.settings, call.process, call.route);
        if limits.is_some_and(|limits| !limits.try_retry(now)) {
            let request = call.context.request;
            if self.recorder.follows(request) {
                self.recorder.annotate(self.now, Annotation::RetryDenied(request, call.route));
            }
            return false;
        }
        if let Some(call) = self.calls.get_mut(id) {
            call.plan_retry(backoff);
        }
        if backoff == Span::ZERO {
            self.start_attempt(id);
            return true;
        }
        self.schedule_on_local_clock(call.process, backoff, Event::Retry { call: id });
        true
    }
}
