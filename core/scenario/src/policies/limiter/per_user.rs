//! A rate limit for each user, like nginx's `limit_req` with the client's address as its key.

use netsplit_base::collections::SortedMap;
use netsplit_base::time::Instant;
use netsplit_engine::gate::{Admission, Caller, Gate, GatePermit, GateSettings};
use netsplit_engine::packet::CallId;
use netsplit_engine::vocabulary::Outcome;
use netsplit_machines::resilience::{RateLimiter, RateSettings};

/// An exclusive upper bound on a client's user count, used to combine a client and a user into one key.
const USERS_PER_CLIENT: u32 = 1 << 20;

/// A rate limit that applies to each user separately.
#[derive(Debug)]
pub(super) struct PerUserSettings(pub(super) RateSettings);

impl GateSettings for PerUserSettings {
    fn gate(&self, _: Instant) -> Box<dyn Gate> {
        Box::new(UserGate { rate: self.0, limiters_by_user: SortedMap::new() })
    }
}

#[derive(Clone)]
struct UserGate {
    rate: RateSettings,
    limiters_by_user: SortedMap<u32, RateLimiter>,
}

impl Gate for UserGate {
    fn configure(&mut self, settings: &dyn GateSettings) {
        if let Some(PerUserSettings(rate)) = settings.downcast() {
            self.rate = *rate;
        }
    }

    fn admit(&mut self, _: CallId, run: &mut dyn Caller) -> Admission {
        let Some((client, user)) = run.returning_user() else {
            return Admission::Passes(super::STATELESS_TICKET);
        };
        let entry = self.limiters_by_user.entry(u32::from(client) * USERS_PER_CLIENT + user);
        let limiter = entry.or_insert_with(|| RateLimiter::new(self.rate));
        limiter.configure(self.rate);
        super::admit_by_rate(limiter, run.local_now(), run.time_left())
    }

    fn ended(&mut self, _: GatePermit, _: Outcome, _: &mut dyn Caller) {}
}
