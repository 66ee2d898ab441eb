//! Endpoint lists. Callers pick only *listed* processes (those in load balancing), and a call fails at once if none is listed.
//!
//! A change to the list affects only new requests. Requests in flight finish, and a connection pool drains its connections to an unlisted process.

use crate::packet::CallId;
use crate::simulation::run::Simulation;
use crate::simulation::state::call::Permits;
use crate::simulation::state::listings::{Unlisted, merge_exclusions};
use crate::vocabulary::Outcome;

impl Simulation {
    /// Adds (`listed` is false) or clears (`listed` is true) a reason to exclude a process from load balancing. The process stays
    /// excluded while any reason remains.
    pub fn set_listed(&mut self, process: u32, reason: Unlisted, listed: bool) {
        let process_info = self.shape.processes[process as usize];
        self.listings.set_listed(process, process_info, reason, listed);
    }

    /// Extends `avoid` with the replicas that the caller believes are unlisted or down. Replicas in `broken` are added too, unless that would leave
    /// none. Returns `None` if the caller knows of no listed replica.
    #[inline(never)]
    pub(super) fn avoid_unlisted(
        &mut self,
        (process, route): (u32, u16),
        avoid: &[u32],
        broken: &[u32],
        previous_callee: Option<u32>,
    ) -> Option<Vec<u32>> {
        self.resolve_name(process, route);
        let unlisted = match self.policies.cached_dns(process, route) {
            Some(record) => &record.unlisted[..],
            None => self.listings.unlisted(&self.shape, route),
        };
        let (first, end) = self.shape.routes[route as usize].endpoints;
        let endpoint_count = (end - first) as usize;
        let unusable_replicas;
        let unlisted = match self.policies.health_and_threshold(&self.settings, process, route) {
            Some((checks, threshold)) => {
                unusable_replicas = checks.avoided(unlisted, endpoint_count as u32, threshold);
                &unusable_replicas[..]
            }
            None => unlisted,
        };
        merge_exclusions(
            &merge_exclusions(unlisted, endpoint_count, broken, None)?,
            endpoint_count,
            avoid,
            previous_callee,
        )
    }

    /// The replicas that a caller must currently exclude from load balancing; `None` if no usable replica remains.
    pub(super) fn excluded_replicas(&mut self, process: u32, route: u16) -> Option<Vec<u32>> {
        let mut excluded_replicas = Vec::new();
        if self.settings.routes[route as usize].leaves_out() {
            if self.ejects_all(process, route) {
                return None;
            }
            let now = self.local_now(process);
            excluded_replicas = self.policies.excluded_replicas(
                (&self.settings, &self.listings),
                (process, route),
                None,
                now,
            );
        }
        if excluded_replicas.is_empty() && !self.may_have_unlisted(route) {
            return Some(excluded_replicas);
        }
        self.avoid_unlisted((process, route), &excluded_replicas, &[], None)
    }

    /// True if a caller on this route might consider some replica unlisted or down.
    #[inline]
    pub(super) fn may_have_unlisted(&self, route: u16) -> bool {
        let settings = &self.settings.routes[route as usize];
        self.listings.any_unlisted()
            || settings.health_check.is_some()
            || settings.dns_ttl.is_some()
    }

    /// Fails an admitted attempt with HTTP 503, because the callee has no usable instance.
    #[cold]
    pub(super) fn fail_unavailable(&mut self, id: CallId, tickets: Permits) {
        if let Some(call) = self.calls.get(id) {
            self.return_tickets(call.origin(), tickets, Outcome::ServiceUnavailable);
            self.fail_fast(id, Outcome::ServiceUnavailable);
        }
    }
}
