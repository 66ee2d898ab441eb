//! Host rules: the process that a retry goes to, backup processes, and calls that have no process left.

use crate::packet::CallId;
use crate::plan::{HostRules, RetryHost};
use crate::simulation::run::Simulation;

impl Simulation {
    /// The process that a retry must go to again, with a request counted to it. A hedged attempt is balanced as usual.
    pub(super) fn choose_same_host(&mut self, id: CallId, rules: HostRules) -> Option<u32> {
        let call = self.calls.get(id)?;
        let is_retry = call.in_flight.count() == 0 && !self.policies.tried(id).is_empty();
        (rules.retry == RetryHost::Same && is_retry).then(|| {
            let load_balancer = self.policies.load_balancer(call.process, call.route);
            load_balancer.bind(call.callee);
            call.callee
        })
    }

    /// Adds the processes that the rules exclude to `avoid`, in ascending order. Returns `None` if no process is left.
    pub(super) fn narrow_hosts(
        &mut self,
        id: CallId,
        rules: HostRules,
        mut avoid: Vec<u32>,
    ) -> Option<Vec<u32>> {
        let call = self.calls.get(id)?;
        let (process, route) = (call.process, call.route);
        let (first, end) = self.shape.routes[route as usize].endpoints;
        if rules.retry == RetryHost::Untried {
            avoid.extend(self.policies.tried(id));
        }
        if self.settings.routes[route as usize].eject_rules.panic == Some(0) {
            let now = self.local_now(process);
            if let Some(ejection) = self.policies.ejection(&self.settings, process, route) {
                avoid.extend(ejection.out(now));
            }
        }
        avoid.sort_unstable();
        avoid.dedup();
        if avoid.len() >= (end - first) as usize {
            return None;
        }
        let first_backup = end.saturating_sub(rules.backups).max(first);
        let avoided_primaries = avoid.partition_point(|replica| *replica < first_backup);
        if avoided_primaries < (first_backup - first) as usize {
            avoid.truncate(avoided_primaries);
            avoid.extend(first_backup..end);
        }
        Some(avoid)
    }

    /// True if every process is ejected, and the caller has no panic mode to fall back on.
    pub(super) fn ejects_all(&mut self, process: u32, route: u16) -> bool {
        let (first, end) = self.shape.routes[route as usize].endpoints;
        let now = self.local_now(process);
        let ejection = self.policies.ejection(&self.settings, process, route);
        ejection.is_some_and(|own| own.avoided(now).len() == (end - first) as usize)
    }

    /// Remembers the process that was chosen for an attempt.
    pub(super) fn note_host(&mut self, id: CallId, rules: HostRules, callee: u32) {
        let Some((process, route, _)) = self.calls.get(id).map(super::Call::by) else {
            return;
        };
        if matches!(rules.retry, RetryHost::Same | RetryHost::Untried) {
            self.policies.note_tried(id, callee);
        }
        let now = self.local_now(process);
        if let Some(ejection) = self.policies.ejection(&self.settings, process, route) {
            ejection.sent(now, callee);
        }
    }

    /// True if a retry would find a process. Proxies give up at once when every process is ejected or has been tried.
    pub(super) fn has_host_for_retry(&mut self, id: CallId, rules: HostRules) -> bool {
        let is_bound = rules.retry == RetryHost::Same && !self.policies.tried(id).is_empty();
        is_bound || self.narrow_hosts(id, rules, Vec::new()).is_some()
    }
}
