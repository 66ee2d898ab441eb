//! Host selection rules: choosing the instance for a retry, using backup instances, and failing when no instance is left.

use netsplit_base::random::{DrawKey, Purpose};
use netsplit_machines::traffic::Policy;

use crate::gate::{Assignment, BULKHEAD};
use crate::packet::CallId;
use crate::plan::{HostRules, RetryHost};
use crate::simulation::run::Simulation;
use crate::simulation::state::call::{Attempt, Call};
use crate::simulation::state::listings::merge_exclusions;
use crate::vocabulary::Outcome;

impl Simulation {
    /// Returns the previous instance and increments its request count, if the retry must stay on that instance. Hedged attempts are load balanced as
    /// usual.
    pub(super) fn choose_same_host(&mut self, id: CallId, rules: HostRules) -> Option<u32> {
        let call = *self.calls.get(id)?;
        (call.in_flight.count() == 0 && self.retries_same_host(id, &call, rules)).then(|| {
            let load_balancer = self.policies.load_balancer(call.process, call.route);
            load_balancer.bind(call.callee);
            call.callee
        })
    }

    /// True if the next retry goes to the instance that just failed. An instance that is known to be down causes an early redispatch.
    pub(super) fn retries_same_host(&mut self, id: CallId, call: &Call, rules: HostRules) -> bool {
        if self.policies.tried_instances(id).is_empty() {
            return false;
        }
        rules.retry == RetryHost::Same
            || u32::from(call.attempts_made()) % rules.redispatch.max(1) > 0
                && self
                    .excluded_replicas(call.process, call.route)
                    .is_some_and(|excluded_hosts| !excluded_hosts.contains(&call.callee))
    }

    /// Applies the host selection rules to a failed attempt, before its end is reported to the call policies.
    ///
    /// A call that retries on the same instance keeps its connection slot during the backoff, as in HAProxy. Otherwise a dead instance would look
    /// idle, and least-connections balancing would prefer it.
    ///
    /// Returns the outcome that outlier detection counts.
    #[cold]
    pub(super) fn prepare_retry(
        &mut self,
        id: CallId,
        rules: HostRules,
        failed_attempt: &mut Attempt,
        (outcome, value): (Outcome, u32),
    ) -> Outcome {
        let Some(&call) = self.calls.get(id) else {
            return outcome;
        };
        let settings = &self.settings.routes[call.route as usize];
        let entity = self.shape.routes[call.route as usize].entity;
        let is_retried = call.retry_backoff((outcome, value), settings, self.rng, entity).is_some();
        let is_response = !matches!(outcome, Outcome::Refused | Outcome::Timeout);
        let is_last_attempt = !call.is_pending() && call.callee == failed_attempt.callee;
        if is_retried && is_last_attempt && self.retries_same_host(id, &call, rules) {
            self.policies.keep_slot(id, &call, failed_attempt.tickets.take(BULKHEAD));
        }
        let is_exempt = rules.ejects_retried_only && is_response && !is_retried;
        if is_exempt { Outcome::Success } else { outcome }
    }

    /// Picks an instance that is not in `saturated`, without incrementing its request count. Returns `None` if no instance is usable.
    pub(super) fn assign_host(
        &mut self,
        id: CallId,
        saturated: &[u32],
        broken: &[u32],
        may_wait: bool,
    ) -> Option<Assignment> {
        let call = self.calls.get(id)?;
        let process = call.process;
        let route = call.route;
        let settings = &self.settings.routes[route as usize];
        if saturated.is_empty() || settings.has_primary && settings.needs_leader(call.context.verb)
        {
            return self.choose_for_pool(id, broken).map(Assignment::Instance);
        }
        let rules = settings.hosts.filter(|_| may_wait);
        let mut unusable_hosts = self.excluded_replicas(process, route)?;
        if let Some(rules) = rules {
            unusable_hosts = self.apply_host_rules(id, rules, unusable_hosts)?;
        }
        let (first, end) = self.shape.routes[route as usize].endpoints;
        let avoid = merge_exclusions(&unusable_hosts, usize::MAX, saturated, None)?;
        let avoid = merge_exclusions(&avoid, usize::MAX, broken, None)?;
        if avoid.len() >= (end - first) as usize {
            return Some(Assignment::Saturated);
        }
        Some(self.choose_for_pool(id, &avoid).map_or(Assignment::Saturated, Assignment::Instance))
    }

    /// Adds the processes that the rules exclude to `avoid`, in ascending order. Returns `None` if no process is left.
    pub(super) fn apply_host_rules(
        &mut self,
        id: CallId,
        rules: HostRules,
        mut avoid: Vec<u32>,
    ) -> Option<Vec<u32>> {
        let call = self.calls.get(id)?;
        let process = call.process;
        let route = call.route;
        let (first, end) = self.shape.routes[route as usize].endpoints;
        if rules.retry == RetryHost::Untried {
            avoid.extend(self.policies.tried_instances(id));
        }
        if self.settings.routes[route as usize].eject_rules.panic == Some(0) {
            let now = self.local_now(process);
            if let Some(ejection) =
                self.policies.outlier_detector((&self.settings, &self.listings), process, route)
            {
                avoid.extend(ejection.out(now));
            }
        }
        avoid.sort_unstable();
        avoid.dedup();
        if avoid.len() >= (end - first) as usize {
            return None;
        }
        let first_backup = self.first_backup(route, rules.backups);
        let avoided_primaries = avoid.partition_point(|replica| *replica < first_backup);
        if avoided_primaries < (first_backup - first) as usize {
            avoid.truncate(avoided_primaries);
            avoid.extend(first_backup..end);
        }
        Some(avoid)
    }

    /// Narrows the choice of a retry that picks up to `rules.reselect` more times while it picks a tried instance, and then keeps its last pick.
    pub(super) fn avoid_tried_hosts(&self, id: CallId, rules: HostRules, avoid: &mut Vec<u32>) {
        let Some(call) = self.calls.get(id).filter(|call| call.attempt > 0) else {
            return;
        };
        let route = &self.shape.routes[call.route as usize];
        let settings = &self.settings.routes[call.route as usize];
        let usable = (route.endpoints.0..route.endpoints.1).filter(|host| !avoid.contains(host));
        let (tried, untried): (Vec<_>, Vec<_>) =
            usable.partition(|host| self.policies.tried_instances(id).contains(host));
        if tried.is_empty() || untried.is_empty() {
            return;
        }
        // Round robin repeats no instance before it has picked all others.
        let finds_untried = settings.policy == Policy::RoundRobin
            && settings.selection.is_none()
            && tried.len() <= rules.reselect as usize;
        let tried_ratio = tried.len() as f64 / (tried.len() + untried.len()) as f64;
        let miss_chance = (0..=rules.reselect).map(|_| tried_ratio).product();
        let key = DrawKey::leg(call.context.stream_key, call.attempt, 1);
        let is_miss = self.rng.draw(route.entity, Purpose::Balance, key).chance(miss_chance);
        avoid.extend(if is_miss && !finds_untried { untried } else { tried });
        avoid.sort_unstable();
    }

    /// The index of the first backup replica. The backups are the last `backups` live replicas, ignoring indices reserved for scaling.
    fn first_backup(&self, route: u16, backups: u32) -> u32 {
        let route = &self.shape.routes[route as usize];
        let (first, end) = route.endpoints;
        let first_process = self.shape.topology.nodes[route.to as usize].first;
        let live_replicas = (first..end).rev().filter(|replica| {
            let replica = self.processes.replica(first_process + replica);
            replica.is_live() && !replica.is_idle()
        });
        live_replicas.take(backups as usize).fold(end, u32::min)
    }

    /// True if outlier detection has ejected every instance in the endpoint list, and no panic mode overrides it.
    pub(super) fn ejects_all(&mut self, process: u32, route: u16) -> bool {
        let (first, end) = self.shape.routes[route as usize].endpoints;
        let listed_count =
            (end - first) as usize - self.listings.unlisted(&self.shape, route).len();
        let now = self.local_now(process);
        let ejection =
            self.policies.outlier_detector((&self.settings, &self.listings), process, route);
        ejection.is_some_and(|detector| detector.avoided(now).len() == listed_count.max(1))
    }

    /// Remembers the process that was chosen for an attempt.
    pub(super) fn record_chosen_host(&mut self, id: CallId, rules: HostRules, callee: u32) {
        let Some((process, route, _)) = self.calls.get(id).map(Call::origin) else {
            return;
        };
        if matches!(rules.retry, RetryHost::Same | RetryHost::Untried)
            || rules.redispatch > 1
            || rules.reselect > 0
        {
            self.policies.record_tried(id, callee);
        }
        let now = self.local_now(process);
        if let Some(ejection) =
            self.policies.outlier_detector((&self.settings, &self.listings), process, route)
        {
            ejection.sent(now, callee);
        }
    }
}
