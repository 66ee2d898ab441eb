//! Runs a [`CircuitBreaker`] as an admission control policy (gate) for outgoing calls.

use netsplit_base::time::Instant;
use netsplit_machines::resilience::{
    BreakerSettings, CircuitBreaker, Permit, Rejected, State, Transition,
};

use crate::gate::{Admission, Caller, Gate, GatePermit, GateSettings, Slab};
use crate::packet::CallId;
use crate::plan::Plan;
use crate::vocabulary::{BreakerState, Cause, Feedback, Outcome};

impl GateSettings for BreakerSettings {
    fn gate(&self, now: Instant) -> Box<dyn Gate> {
        Box::new(BreakerGate {
            breaker: CircuitBreaker::new(*self, now),
            admitted: Slab::default(),
        })
    }
}

impl Plan {
    /// True if a route (caller-to-callee edge) has a breaker at any time of the run.
    pub fn has_breaker(&self, route: usize) -> bool {
        let mut settings = self.settings.iter();
        settings.any(|settings| {
            let route = &settings.routes[route];
            route.gate_as::<BreakerSettings>().is_some()
        })
    }
}

#[derive(Clone)]
struct BreakerGate {
    breaker: CircuitBreaker,
    /// The admitted attempts that are still in flight.
    admitted: Slab<AdmittedAttempt>,
}

/// An attempt that the breaker admitted.
#[derive(Clone, Copy)]
struct AdmittedAttempt {
    permit: Permit,
    /// Index of the attempt's record in the recording's breaker calls.
    record_index: u32,
}

impl BreakerGate {
    fn record_transitions(&mut self, run: &mut dyn Caller) {
        for Transition { at, from, to } in self.breaker.take_transitions() {
            debug_assert!(
                !matches!((from, to), (State::Closed, State::HalfOpen)),
                "a closed breaker starts probing"
            );
            let cause = match from {
                State::Open => Cause::Time,
                State::Closed | State::HalfOpen => Cause::Calls,
            };
            run.breaker_changed(to.into(), at, cause);
        }
    }
}

impl Gate for BreakerGate {
    fn configure(&mut self, settings: &dyn GateSettings) {
        if let Some(settings) = settings.downcast() {
            self.breaker.configure(*settings);
        }
    }

    fn admit(&mut self, _: CallId, run: &mut dyn Caller) -> Admission {
        let decision = self.breaker.allow(run.local_now());
        // `allow` may have ended the open period. That transition must be recorded before the probe that it admits.
        self.record_transitions(run);
        let record_index = run.asked(decision.is_ok());
        match decision {
            Ok(permit) => {
                Admission::Passes(self.admitted.keep(AdmittedAttempt { permit, record_index }))
            }
            Err(Rejected { .. }) => Admission::Refused(Outcome::BreakerOpen),
        }
    }

    fn ended(&mut self, ticket: GatePermit, outcome: Outcome, run: &mut dyn Caller) {
        let attempt = self.admitted.take(ticket);
        let now = run.local_now();
        if outcome == Outcome::Cancelled {
            // The outcome is unknown, so the attempt counts as neither a success nor a failure.
            // The permit is still returned, or a half-open breaker would run out of probes.
            self.breaker.release(now, attempt.permit);
            run.told(attempt.record_index, Feedback::Nothing);
            return self.record_transitions(run);
        }
        // A redirect comes from a healthy follower, so it must not open the breaker.
        let is_success = outcome.is_sound() || outcome == Outcome::NotLeader;
        if is_success {
            self.breaker.success(now, attempt.permit);
        } else {
            self.breaker.failure(now, attempt.permit);
        }
        run.told(
            attempt.record_index,
            if is_success { Feedback::Success } else { Feedback::Failure },
        );
        self.record_transitions(run);
    }

    fn crash(&mut self, run: &mut dyn Caller) {
        run.breaker_changed(BreakerState::Closed, run.local_now(), Cause::Crash);
    }
}

impl From<State> for BreakerState {
    fn from(state: State) -> Self {
        match state {
            State::Closed => Self::Closed,
            State::Open => Self::Open,
            State::HalfOpen => Self::HalfOpen,
        }
    }
}
