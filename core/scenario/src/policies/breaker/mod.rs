//! Circuit breakers: a caller stops calling a callee that keeps failing, see [`netsplit_machines::resilience::CircuitBreaker`].

pub mod observer;
pub mod params;

use std::sync::Arc;

use netsplit_base::params::{Issues, Path, Ratio};
use netsplit_engine::gate::GateSettings;
use netsplit_machines::resilience::{
    BreakerSettings, HalfOpenPolicy, SlowCallPolicy, TripCondition, Window,
};

use crate::scenario::Call;
use params::{Breaker, BreakerUnit};

/// The circuit breaker of a call, if it is enabled.
pub(super) fn gate(call: &Call) -> Option<Arc<dyn GateSettings>> {
    let breaker = call.breaker.as_ref().filter(|breaker| breaker.enabled)?;
    Some(Arc::new(settings(breaker)))
}

/// True if the breaker of a call wraps its retries.
pub(crate) fn wraps_retries(call: &Call) -> bool {
    let breaker = call.breaker.as_ref();
    breaker.is_some_and(|breaker| breaker.counts == BreakerUnit::Calls)
}

/// Reports a slow call rate threshold without a slow call threshold.
pub(super) fn check(call: &Call, path: &Path, issues: &mut Issues) {
    let rate = call.breaker.as_ref().map(|breaker| (breaker.slow, &breaker.rate));
    if let Some((None, Some(rate))) = rate
        && rate.slow.is_some()
    {
        issues.add(
            &path.child("breaker").child("rate").child("slow"),
            "expected a slow call threshold for the slow call rate `breaker.rate.slow`, found none; set `breaker.slow` to a duration",
        );
    }
}

fn settings(breaker: &Breaker) -> BreakerSettings {
    let has_slow_call_rate = breaker.rate.as_ref().is_some_and(|rate| rate.slow.is_some());
    BreakerSettings {
        trip: breaker.rate.as_ref().map_or(TripCondition::consecutive(breaker.failures), |rate| {
            TripCondition::Rate {
                failures: rate.failures.thousandths(),
                slow: rate.slow.map(Ratio::thousandths),
                minimum_calls: rate.minimum,
                window: rate.calls.map_or(Window::Time(rate.window), Window::Calls),
            }
        }),
        open_for: breaker.open,
        growth: (breaker.growth * 1000.0) as u32,
        longest: breaker.longest,
        trial: HalfOpenPolicy {
            probes: breaker.probes,
            successes: breaker.successes,
            failures: breaker.failed_probes,
        },
        slow: breaker
            .slow
            .map(|threshold| SlowCallPolicy { longer_than: threshold, fails: !has_slow_call_rate }),
    }
}
