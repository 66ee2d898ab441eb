//! DNS caching: a caller sees a callee's instances and primary as of its last name resolution.
//!
//! The caller resolves the name again on its first use after the TTL. The lookup takes no time and never fails.

use crate::packet::CallId;
use crate::simulation::run::Simulation;
use crate::simulation::state::policies::DnsRecord;
use crate::vocabulary::{EndpointChange, Observed};

impl Simulation {
    /// Resolves the callee's name, if the route uses DNS and no cached response is valid.
    pub(super) fn resolve_name(&mut self, process: u32, route: u16) {
        let Some(ttl) = self.settings.routes[route as usize].dns_ttl else {
            return;
        };
        let now = self.local_now(process);
        let cached_record = self.policies.cached_dns(process, route);
        if let Some(record) = cached_record.filter(|record| now < record.expires) {
            // A record cached before the first election has no primary, so it is refreshed as soon as a primary exists.
            if record.primary.is_some() || self.current_primary(route).is_none() {
                return;
            }
        }
        // During a failover the record still names the old primary.
        let primary = self.current_primary(route).or_else(|| cached_record?.primary);
        let record = DnsRecord {
            expires: now + ttl,
            unlisted: self.listings.unlisted(&self.shape, route).to_vec(),
            primary,
        };
        if let Some(old_record) = self.policies.cache_dns(process, route, record.clone()) {
            for (replica, change) in endpoint_changes(&old_record, &record) {
                self.record_endpoint_change(process, route, replica, change);
            }
        }
    }

    /// The index of the callee's current primary replica, if it has one.
    pub(super) fn current_primary(&self, route: u16) -> Option<u32> {
        let route = &self.shape.routes[route as usize];
        let traits = &self.shape.traits[route.to as usize];
        let first_process = self.shape.topology.nodes[route.to as usize].first;
        let replicas = first_process + route.endpoints.0..first_process + route.endpoints.1;
        let leader = (traits.is_store || traits.is_led)
            .then(|| self.processes.leader(replicas, &self.faults))??;
        Some(leader - first_process)
    }

    /// The primary in the caller's cached DNS record. A caller that uses DNS does not follow leader redirects.
    pub(super) fn resolved_primary(&self, process: u32, route: u16) -> Option<u32> {
        self.policies.cached_dns(process, route)?.primary
    }

    /// The primary replica to exclude from load balancing, if the call is a read that should go to followers.
    pub(super) fn avoided_primary(&mut self, id: CallId) -> Option<u32> {
        let call = self.calls.get(id)?;
        let process = call.process;
        let route = call.route;
        if self.settings.routes[route as usize].needs_leader(call.context.verb) {
            return None;
        }
        self.settings.routes[usize::from(route)].reads_from_followers.then_some(())?;
        self.resolve_name(process, route);
        self.resolved_primary(process, route).or_else(|| self.current_primary(route))
    }

    /// Records a change in a caller's view of a replica of its callee.
    pub(super) fn record_endpoint_change(
        &mut self,
        process: u32,
        route: u16,
        replica: u32,
        change: EndpointChange,
    ) {
        let node = self.shape.routes[route as usize].to;
        let callee = self.shape.topology.nodes[node as usize].first + replica;
        self.recorder.observe(self.now, process, Observed::Endpoint(callee, change));
    }
}

fn endpoint_changes(old: &DnsRecord, new: &DnsRecord) -> Vec<(u32, EndpointChange)> {
    let mut changes = Vec::new();
    for (listed_in, unlisted_in, change) in
        [(new, old, EndpointChange::Added), (old, new, EndpointChange::Removed)]
    {
        let replicas = unlisted_in.unlisted.iter();
        let changed_replicas =
            replicas.filter(|replica| listed_in.unlisted.binary_search(replica).is_err());
        changes.extend(changed_replicas.map(|replica| (*replica, change)));
    }
    let new_primary = new.primary.filter(|_| new.primary != old.primary);
    changes.extend(new_primary.map(|replica| (replica, EndpointChange::Primary)));
    changes
}
