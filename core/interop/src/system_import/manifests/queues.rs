//! Infers the queues of a system and their consumers, when there are no traces. Records the roles that the manifests leave open.

use std::collections::BTreeSet;

use netsplit_scenario::scenario::PossibleRole;

use super::addresses::{Purpose, QUEUE_WORDS};
use super::duties::{Duty, QueueStore};
use super::images::{Role, contains_keyword};
use super::system::{DeclaredSystem, Workload, WorkloadId};

impl Workload {
    pub(super) fn is_redis_queue(&self) -> bool {
        self.role == Role::Broker && self.holds_lists
    }

    fn scales_on_lag(&self) -> bool {
        self.settings.get("autoscale").is_some_and(|autoscale| autoscale.get("lag").is_some())
    }

    fn is_named(&self, words: &[&str]) -> bool {
        contains_keyword(&self.id.name, words)
    }
}

/// The only item of a set.
fn sole(ids: impl IntoIterator<Item = WorkloadId>) -> Option<WorkloadId> {
    let ids = BTreeSet::from_iter(ids);
    ids.first().copied().filter(|_| ids.len() == 1)
}

impl DeclaredSystem {
    pub(super) fn consumers_of(&self, broker: WorkloadId) -> impl Iterator<Item = WorkloadId> {
        self.subscriptions.iter().filter(move |(_, it)| **it == broker).map(|(id, _)| *id)
    }

    /// The simulated workloads that pass `test`, with one for each cluster.
    fn nodes_where(&self, test: impl Fn(&Workload) -> bool) -> Vec<WorkloadId> {
        let is_match = |id: &WorkloadId| {
            let workload = &self.workloads[*id];
            workload.node_name.is_some()
                && workload.duty != Duty::Auxiliary
                && test(workload)
                && self.cluster_representative(*id) == *id
        };
        (0..self.workloads.len()).filter(is_match).collect()
    }

    fn brokers(&self) -> Vec<WorkloadId> {
        self.nodes_where(|workload| workload.role == Role::Broker)
    }

    /// The dependencies of `from` among `candidates`, except for those that it uses only as a cache.
    fn used_for_jobs(&self, from: WorkloadId, candidates: &[WorkloadId]) -> Vec<WorkloadId> {
        let mut dependencies = self.dependencies(from);
        dependencies.retain(|(to, purpose)| *purpose != Purpose::Cache && candidates.contains(to));
        dependencies.into_iter().map(|(to, _)| to).collect()
    }

    /// The queues that the variables of `from` name as such.
    fn declared_queues(&self, from: WorkloadId) -> impl Iterator<Item = WorkloadId> {
        let dependencies = self.dependencies(from).into_iter();
        dependencies.filter(|(_, purpose)| *purpose == Purpose::Queue).map(|(to, _)| to)
    }

    /// Makes a broker of each Redis that holds jobs, and subscribes the workers.
    pub(super) fn find_queues(&mut self) {
        let applications = self.applications();
        let declared = applications.iter().flat_map(|id| self.declared_queues(*id));
        for id in declared.collect::<Vec<_>>() {
            self.use_as_queue(id);
        }
        for id in applications {
            let workload = &mut self.workloads[id];
            if workload.scales_on_lag() && !matches!(workload.duty, Duty::Worker(_)) {
                workload.duty = Duty::Worker(QueueStore::Any);
            }
            let Duty::Worker(store) = workload.duty else {
                continue;
            };
            match self.queue_of(id, store).filter(|queue| self.use_as_queue(*queue)) {
                Some(queue) => self.subscribe(id, queue),
                None => _ = self.possible_roles.insert(id, PossibleRole::Consumer),
            }
        }
    }

    /// Returns whether the workload is a broker now. A Redis with Sentinel stays a store, because a broker fails over differently.
    fn use_as_queue(&mut self, id: WorkloadId) -> bool {
        if self.workloads[id].holds_lists {
            if self.is_store(id) {
                self.possible_roles.insert(id, PossibleRole::JobQueue);
            } else {
                self.workloads[id].role = Role::Broker;
            }
        }
        self.workloads[id].role == Role::Broker
    }

    /// The queue of a worker: the one that it names, or else the only one that it can mean.
    fn queue_of(&self, worker: WorkloadId, store: QueueStore) -> Option<WorkloadId> {
        let brokers = self.brokers();
        let redis = self.nodes_where(|workload| workload.holds_lists);
        let used_redis = || {
            let mut used = self.used_for_jobs(worker, &redis);
            used.retain(|id| !self.workloads[*id].is_named(&["cache"]));
            let named = used.iter().filter(|id| self.workloads[**id].is_named(QUEUE_WORDS));
            sole(named.copied()).or_else(|| sole(used))
        };
        let mut declared = self.declared_queues(worker);
        let declared = declared.find(|id| brokers.contains(id) || redis.contains(id));
        declared.or_else(|| match store {
            QueueStore::Database => None,
            QueueStore::Redis => used_redis().or_else(|| sole(redis.iter().copied())),
            QueueStore::Any => {
                let used_broker = self.used_for_jobs(worker, &brokers).first().copied();
                // A worker that has only the addresses of applications may poll them.
                let dependencies = self.dependencies(worker);
                let may_poll = !dependencies.is_empty()
                    && dependencies.iter().all(|(to, _)| self.workloads[*to].role == Role::Service)
                    && !self.workloads[worker].scales_on_lag();
                let only_broker = sole(brokers.iter().copied()).filter(|_| !may_poll);
                used_broker.or(only_broker).or_else(used_redis)
            }
        })
    }

    /// Subscribes a worker. The servers that run the same code enqueue its jobs, even if their address of the queue is not in these files.
    fn subscribe(&mut self, worker: WorkloadId, queue: WorkloadId) {
        self.subscriptions.insert(worker, queue);
        for id in self.applications() {
            let server = &self.workloads[id];
            // A copy that waits for the server is a side process, such as a clean-up loop.
            let waits_for = |other: &Workload| {
                other.duty == Duty::Server
                    && other.has_code_of(server)
                    && server.start_dependencies.contains(&other.id.name)
            };
            if server.duty == Duty::Server
                && server.has_code_of(&self.workloads[worker])
                && !self.workloads.iter().any(waits_for)
            {
                self.assume_reference(id, queue, Purpose::Unknown);
            }
        }
    }

    /// Subscribes the applications that nothing calls, because only a queue can give them work. Then records the open roles.
    pub(super) fn find_unnamed_consumers(&mut self, entry: Option<WorkloadId>) {
        let dependencies = self.applications().into_iter().flat_map(|id| self.dependencies(id));
        let called: BTreeSet<_> = dependencies.map(|(to, _)| to).chain(entry).collect();
        let brokers = self.brokers();
        let mut idle = self.applications();
        idle.retain(|id| {
            let workload = &self.workloads[*id];
            workload.duty == Duty::Server
                && !called.contains(id)
                && !self.is_exposed(*id)
                && !workload.is_named(&["producer", "publisher"])
        });
        for id in &idle {
            let has_queue_name = self.workloads[*id].is_named(QUEUE_WORDS);
            let used_broker = self.used_for_jobs(*id, &brokers).first().copied();
            let only_broker = sole(brokers.iter().copied()).filter(|_| has_queue_name);
            if let Some(broker) = used_broker.or(only_broker) {
                self.subscriptions.insert(*id, broker);
                self.possible_roles.insert(*id, PossibleRole::Publisher);
            } else if has_queue_name {
                self.possible_roles.insert(*id, PossibleRole::Consumer);
            }
        }
        self.record_possible_queues(&idle);
        // One of the publishers to a broker without consumers may be its consumer.
        let mut unconsumed = brokers;
        unconsumed.retain(|id| self.consumers_of(*id).next().is_none());
        for id in self.applications() {
            let is_candidate = Some(id) != entry && self.workloads[id].duty == Duty::Server;
            if is_candidate && !self.used_for_jobs(id, &unconsumed).is_empty() {
                self.possible_roles.entry(id).or_insert(PossibleRole::Consumer);
            }
        }
    }

    /// Records each Redis that stays a cache, although its name or an application without work suggests a queue.
    fn record_possible_queues(&mut self, idle: &[WorkloadId]) {
        let applications = self.applications();
        let lacks_queue = |id: &WorkloadId| {
            self.possible_roles.get(id) == Some(&PossibleRole::Consumer)
                && self.workloads[*id].duty != Duty::Worker(QueueStore::Database)
        };
        let has_worker_without_queue = applications.iter().any(lacks_queue);
        for redis in self.nodes_where(|it| it.holds_lists && it.role == Role::Cache) {
            let uses = applications.iter().flat_map(|id| self.dependencies(*id));
            let purposes: BTreeSet<_> =
                uses.filter(|(to, _)| *to == redis).map(|(_, purpose)| purpose).collect();
            let is_cache = self.workloads[redis].is_named(&["cache"])
                || purposes == BTreeSet::from([Purpose::Cache]);
            let has_idle_client = idle.iter().any(|id| {
                !self.subscriptions.contains_key(id)
                    && !self.used_for_jobs(*id, &[redis]).is_empty()
            });
            if self.workloads[redis].is_named(QUEUE_WORDS)
                || !is_cache && (has_worker_without_queue || has_idle_client)
            {
                self.possible_roles.insert(redis, PossibleRole::JobQueue);
            }
        }
    }
}
