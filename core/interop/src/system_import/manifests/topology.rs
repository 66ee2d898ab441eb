//! Infers which workload calls which, and which one receives the users' requests, when there are no traces.

use std::collections::{BTreeMap, BTreeSet};

use super::addresses::{Purpose, Reference};
use super::compose::SERVICE_KIND;
use super::duties::Duty;
use super::images::Role;
use super::system::{DeclaredSystem, WorkloadId};

/// Maximum number of calls that one request may cause.
const MAX_CALLS: usize = 100;

/// Parts of the names of services that usually receive the users' requests.
const FRONTEND_WORDS: [&str; 7] = ["front", "gateway", "ingress", "edge", "web", "-ui", "page"];

/// For each caller, the workloads behind each of its addresses. A broker calls its consumers.
pub(super) type CallGraph = BTreeMap<WorkloadId, Vec<Vec<WorkloadId>>>;

impl DeclaredSystem {
    /// Returns the entry point and the calls. The workloads must have their node names.
    pub(super) fn infer_topology(&mut self) -> (Option<WorkloadId>, CallGraph) {
        self.add_start_dependencies();
        self.add_labelled_routes();
        self.share_stores_with_workers();
        self.find_queues();
        self.add_default_backends();
        let entry = self.likely_entry(|_| true);
        self.find_unnamed_consumers(entry);
        (entry, self.infer_calls(entry))
    }

    /// The simulated workloads whose code is the user's, as opposed to stores and brokers.
    pub(super) fn applications(&self) -> Vec<WorkloadId> {
        let is_application = |id: &WorkloadId| {
            self.workloads[*id].role == Role::Service && self.workloads[*id].node_name.is_some()
        };
        (0..self.workloads.len()).filter(is_application).collect()
    }

    /// The simulated workloads behind a Service, with one for each cluster.
    fn targets(&self, service: usize) -> BTreeSet<WorkloadId> {
        let ids = self.services[service].workloads.iter();
        let ids = ids.map(|id| self.cluster_representative(*id));
        ids.filter(|id| self.workloads[*id].node_name.is_some()).collect()
    }

    /// The workloads that `from` refers to, each with the purpose of the reference.
    pub(super) fn dependencies(&self, from: WorkloadId) -> Vec<(WorkloadId, Purpose)> {
        let references = self.references.range(Reference::all_from(from));
        let targets = |it: &Reference| {
            let purpose = it.purpose;
            self.targets(it.service).into_iter().map(move |to| (to, purpose))
        };
        references.flat_map(targets).collect()
    }

    /// Assumes that `from` calls `to`.
    pub(super) fn assume_reference(&mut self, from: WorkloadId, to: WorkloadId, purpose: Purpose) {
        let is_known = self.dependencies(from).contains(&(to, purpose));
        let service = self.services.iter().position(|service| service.workloads.contains(&to));
        if let Some(service) = service.filter(|_| from != to && !is_known) {
            self.references.insert(Reference { from, service, purpose, is_address: false });
        }
    }

    pub(super) fn is_exposed(&self, id: WorkloadId) -> bool {
        self.services.iter().any(|service| service.is_exposed && service.workloads.contains(&id))
    }

    /// Takes Compose's `depends_on` and `links` for calls, except where they can only set the start order.
    fn add_start_dependencies(&mut self) {
        for from in self.applications() {
            let addressed: Vec<_> = self.dependencies(from).iter().map(|(to, _)| *to).collect();
            let caller = &self.workloads[from];
            let is_callee = |to: &WorkloadId| {
                let callee = &self.workloads[*to];
                let is_plausible = match (caller.duty, callee.role) {
                    (Duty::Proxy, Role::Service) => callee.duty.takes_requests(),
                    // A copy of the same code only waits for the other's migrations.
                    (Duty::Server, Role::Service) => {
                        callee.duty == Duty::Server && !caller.has_code_of(callee)
                    }
                    (Duty::Proxy, _) | (_, Role::Service) => false,
                    _ => callee.duty != Duty::Auxiliary,
                };
                is_plausible
                    && caller.start_dependencies.contains(&callee.id.name)
                    && !addressed.contains(&self.cluster_representative(*to))
            };
            for to in (0..self.workloads.len()).filter(is_callee).collect::<Vec<_>>() {
                self.assume_reference(from, to, Purpose::Unknown);
            }
        }
    }

    /// Gives a worker that refers to nothing the stores and brokers of the servers that run the same code.
    fn share_stores_with_workers(&mut self) {
        let applications = self.applications();
        for id in &applications {
            let worker = &self.workloads[*id];
            if !matches!(worker.duty, Duty::Worker(_)) || !self.dependencies(*id).is_empty() {
                continue;
            }
            let servers = applications.iter().filter(|it| {
                self.workloads[**it].duty == Duty::Server
                    && worker.has_code_of(&self.workloads[**it])
            });
            let mut stores: Vec<_> = servers.flat_map(|it| self.dependencies(*it)).collect();
            stores.retain(|(to, _)| self.workloads[*to].role != Role::Service);
            for (to, purpose) in stores {
                self.assume_reference(*id, to, purpose);
            }
        }
    }

    /// The workloads that a server or a proxy refers to.
    fn request_targets(&self) -> BTreeSet<WorkloadId> {
        let mut callers = self.applications();
        callers.retain(|id| self.workloads[*id].duty.takes_requests());
        callers.into_iter().flat_map(|id| self.dependencies(id)).map(|(to, _)| to).collect()
    }

    fn proxies(&self) -> Vec<WorkloadId> {
        let mut ids = self.applications();
        ids.retain(|id| self.workloads[*id].duty == Duty::Proxy);
        ids
    }

    /// Connects the proxies that discover their backends, such as Traefik, to the servers that ask for a route.
    fn add_labelled_routes(&mut self) {
        let mut backends = self.applications();
        backends.retain(|id| {
            self.workloads[*id].is_routed && self.workloads[*id].duty.takes_requests()
        });
        let mut proxies = self.proxies();
        proxies.retain(|id| self.is_exposed(*id));
        for proxy in proxies {
            for backend in &backends {
                self.assume_reference(proxy, *backend, Purpose::Unknown);
            }
        }
    }

    /// Puts the likely entry point behind each published Compose proxy whose routes are in a file of its own.
    fn add_default_backends(&mut self) {
        for proxy in self.proxies() {
            if self.workloads[proxy].kind == SERVICE_KIND
                && self.is_exposed(proxy)
                && self.dependencies(proxy).is_empty()
                && let Some(backend) = self.likely_entry(|duty| duty == Duty::Server)
            {
                self.assume_reference(proxy, backend, Purpose::Unknown);
            }
        }
    }

    /// The workloads that a request to `start` may reach, itself included.
    fn reachable_from(&self, start: WorkloadId) -> BTreeSet<WorkloadId> {
        let mut reached = BTreeSet::new();
        let mut pending = vec![start];
        while let Some(id) = pending.pop() {
            if reached.insert(id) {
                if self.workloads[id].role == Role::Service {
                    pending.extend(self.dependencies(id).into_iter().map(|(to, _)| to));
                }
                pending.extend(self.consumers_of(id));
            }
        }
        reached
    }

    /// The application that most likely receives the users' requests, among those with an accepted duty.
    fn likely_entry(&self, accepts: impl Fn(Duty) -> bool) -> Option<WorkloadId> {
        let applications = self.applications();
        let callees = self.request_targets();
        let rank = |id: &WorkloadId| {
            let workload = &self.workloads[*id];
            let is_frontend = FRONTEND_WORDS.iter().any(|part| workload.id.name.contains(part));
            let signs = [is_frontend, self.is_exposed(*id), !callees.contains(id)];
            let is_edge_proxy = workload.duty == Duty::Proxy
                && signs[1..] == [true; 2]
                && !self.dependencies(*id).is_empty();
            let sign_count = signs.into_iter().filter(|sign| *sign).count();
            (workload.duty.takes_requests(), is_edge_proxy, sign_count, is_frontend)
        };
        let candidates = applications.iter().filter(|id| accepts(self.workloads[**id].duty));
        let best_rank = candidates.clone().map(rank).max()?;
        let best = candidates.filter(|id| rank(id) == best_rank).copied();
        best.rev().max_by_key(|id| self.reachable_from(*id).len())
    }

    /// Infers one call for each reference. Skips a call that would form a cycle, also through a queue, or make one request cause more than
    /// [`MAX_CALLS`] calls.
    fn infer_calls(&mut self, entry: Option<WorkloadId>) -> CallGraph {
        let mut calls = CallGraph::new();
        for (consumer, broker) in &self.subscriptions {
            calls.entry(*broker).or_default().push(vec![*consumer]);
        }
        let applications = self.applications();
        let mut references: Vec<_> = self.references.iter().copied().collect();
        references.retain(|it| applications.contains(&it.from));
        references.sort_by_key(|it| {
            (Some(it.from) != entry, self.subscriptions.contains_key(&it.from), !it.is_address)
        });
        for Reference { from, service, purpose, .. } in references {
            let mut group = Vec::from_iter(self.targets(service));
            group.retain(|id| self.subscriptions.get(&from) != Some(id));
            let callees = calls.entry(from).or_default();
            if group.is_empty() || callees.contains(&group) {
                continue;
            }
            let edge =
                format!("{} -> {}", self.workloads[from].id.name, self.services[service].id.name);
            if purpose == Purpose::Cache && self.workloads[group[0]].is_redis_queue() {
                self.notes.add_to_list("These cache lookups are not simulated, because their Redis is simulated as a job queue", &edge);
                continue;
            }
            callees.push(group);
            if !entry.into_iter().chain([from]).all(|start| is_within_call_limit(&calls, start)) {
                calls.entry(from).or_default().pop();
                self.notes.add_to_list("These inferred calls are not simulated, because they would form a cycle or cause too many calls per request", &edge);
            }
        }
        calls
    }
}

fn is_within_call_limit(calls: &CallGraph, start: WorkloadId) -> bool {
    let mut pending = vec![start];
    for _ in 0..=MAX_CALLS {
        let Some(caller) = pending.pop() else {
            return true;
        };
        pending.extend(calls.get(&caller).into_iter().flatten().flatten());
    }
    pending.is_empty()
}
