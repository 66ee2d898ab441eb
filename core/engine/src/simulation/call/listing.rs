//! Endpoints: callers pick only listed processes, and a call to a node without one fails at once.
//!
//! The list affects new requests. Requests in flight finish, and a connection pool drains its connections to an unlisted process.

use crate::packet::CallId;
use crate::simulation::run::Simulation;
use crate::simulation::state::call::Tickets;
use crate::simulation::state::listings::{Unlisted, restrict};
use crate::vocabulary::Outcome;

impl Simulation {
    /// Adds (`listed` is false) or clears (`listed` is true) a reason to exclude a process from load balancing. The process stays
    /// excluded while any reason remains.
    #[doc(hidden)]
    pub fn set_listed(&mut self, process: u32, reason: Unlisted, listed: bool) {
        let plan = self.shape.processes[process as usize];
        self.listings.set(process, plan, reason, listed);
    }

    /// Adds to `avoid` the replicas that a caller believes to be unlisted or down, and the `broken` ones unless no other is listed.
    /// Returns `None` if it knows no listed replica.
    #[inline(never)]
    pub(super) fn avoid_unlisted(
        &mut self,
        (process, route): (u32, u16),
        avoid: &[u32],
        broken: &[u32],
        last: Option<u32>,
    ) -> Option<Vec<u32>> {
        self.resolve_name(process, route);
        let unlisted = match self.policies.dns(process, route) {
            Some(record) => &record.unlisted[..],
            None => self.listings.unlisted(&self.shape, route),
        };
        let (first, end) = self.shape.routes[route as usize].endpoints;
        let count = (end - first) as usize;
        let unusable;
        let unlisted = match self.policies.health(&self.settings, process, route) {
            Some((checks, threshold)) => {
                unusable = checks.avoided(unlisted, count as u32, threshold);
                &unusable[..]
            }
            None => unlisted,
        };
        restrict(
            &restrict(unlisted, count, broken, None)?,
            count,
            avoid,
            last,
        )
    }

    /// The replicas that no attempt of a caller may use now, or `None` if it knows no listed replica.
    pub(super) fn excluded(&mut self, process: u32, route: u16) -> Option<Vec<u32>> {
        let mut skipped = Vec::new();
        if self.settings.routes[route as usize].leaves_out() {
            if self.ejects_all(process, route) {
                return None;
            }
            let now = self.local_now(process);
            skipped = self.policies.excluded(
                (&self.settings, &self.listings),
                (process, route),
                None,
                now,
            );
        }
        if skipped.is_empty() && !self.may_have_unlisted(route) {
            return Some(skipped);
        }
        self.avoid_unlisted((process, route), &skipped, &[], None)
    }

    /// False if the callers on a route know all replicas to be listed and up.
    #[inline]
    pub(super) fn may_have_unlisted(&self, route: u16) -> bool {
        let settings = &self.settings.routes[route as usize];
        self.listings.any_unlisted()
            || settings.health_check.is_some()
            || settings.dns_ttl.is_some()
    }

    /// Fails an attempt that has passed its gates, because the callee has no listed process (HTTP 503).
    #[cold]
    pub(super) fn fail_unavailable(&mut self, id: CallId, tickets: Tickets) {
        if let Some(call) = self.calls.get(id) {
            self.return_tickets(call.origin(), tickets, Outcome::ServiceUnavailable);
            self.fail_fast(id, Outcome::ServiceUnavailable);
        }
    }
}
