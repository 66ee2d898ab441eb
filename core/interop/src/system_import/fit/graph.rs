//! Assigns each visit to a node and an endpoint, and estimates the latency of each link.

use std::collections::{BTreeMap, BTreeSet};

use netsplit_base::random::Distribution;

use super::capacity::{Capacity, CapacityLimit};
use super::failures::FailureHandling;
use super::statistics::{SortedSamples, rounded_span};
use super::{keep_alive, replicas};
use crate::system_import::slug::SlugAllocator;
use crate::system_import::traces::{Name, NameInterner, Role, Visit, VisitId, Visits, Vocabulary};

/// Maximum number of operations of a node; rarer ones are merged.
const MAX_OPERATIONS: usize = 24;

/// Minimum number of visits from an entry point for an endpoint to be fitted separately for it.
const MIN_SPLIT_VISITS: usize = 20;

/// The relative difference in median duration above which an endpoint is fitted separately for an entry point.
const MIN_SPLIT_DIFFERENCE: f64 = 0.15;

/// If this many rare paths differ in only one segment, that segment is treated as an id.
const MIN_SIBLINGS: usize = 5;

/// Only this many leading segments of a path are searched for ids.
const MAX_SEGMENTS: usize = 12;

pub(crate) type NodeId = usize;
pub(crate) type EndpointId = usize;

#[derive(Debug)]
pub(crate) struct Node {
    pub(crate) id: String,
    pub(crate) label: String,
    /// The host, port and database of a store, as far as spans name them.
    pub(crate) address: String,
    pub(crate) role: Role,
    /// The number of instances that ran at the same time; 0 if the spans do not identify instances.
    pub(crate) instance_count: usize,
    /// The fitted capacity limit; `None` if the traces show no limit.
    pub(crate) capacity_limit: Option<CapacityLimit>,
}

#[derive(Debug)]
pub(crate) struct Endpoint {
    pub(crate) node: NodeId,
    /// The name of the endpoint's handler, transaction or topic in the scenario.
    pub(crate) id: String,
    /// The endpoint's name in the traces, with possible user data redacted.
    pub(crate) label: String,
    pub(crate) visits: Vec<VisitId>,
}

#[derive(Debug)]
pub(crate) struct Graph {
    pub(crate) nodes: Vec<Node>,
    pub(crate) endpoints: Vec<Endpoint>,
    /// The endpoint of each visit.
    pub(crate) endpoint_of: Vec<EndpointId>,
    /// One-way latency in nanoseconds, by caller and callee.
    pub(crate) link_latencies: BTreeMap<(NodeId, NodeId), u64>,
    /// The idle time after which calls are slower, in nanoseconds.
    pub(crate) idle_timeout: Option<u64>,
    pub(crate) failure_handling: FailureHandling,
}

/// The identity of an endpoint.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct EndpointKey {
    node: NodeId,
    operation: Name,
    /// The broker, if the endpoint consumes events. `operation` is then the topic.
    broker: Option<NodeId>,
    /// The entry point, if the endpoint's latency differs for requests from that entry point.
    entry_point: Option<(NodeId, Name)>,
    /// The call depth, if the endpoint is part of a recursive call cycle.
    recursion_depth: Option<u32>,
}

impl Graph {
    /// Builds the graph and rewrites failed visits (see [`FailureHandling`]). `sampling` is the sampling probability of traces that do not state one.
    pub(crate) fn new(
        visits: &mut Visits,
        names: &mut NameInterner,
        capacity: &Capacity,
        sampling: f64,
    ) -> Self {
        let (nodes, node_of) = build_nodes(visits, names, capacity);
        let key = |(id, visit): (VisitId, &Visit)| {
            let broker = visit.caller.filter(|caller| visits[*caller].role == Role::Broker);
            EndpointKey {
                node: node_of[id],
                operation: visits[broker.unwrap_or(id)].operation,
                broker: broker.map(|broker| node_of[broker]),
                entry_point: None,
                recursion_depth: None,
            }
        };
        let mut keys: Vec<_> = visits.iter().map(key).collect();
        merge_rare_operations(&mut keys, visits, names);
        split_by_entry(&mut keys, visits);
        split_recursion(&mut keys, visits);
        let endpoints = build_endpoints(&keys, visits, names, &nodes);
        let mut endpoint_of = vec![0; keys.len()];
        for (id, endpoint) in endpoints.iter().enumerate() {
            for visit in &endpoint.visits {
                endpoint_of[*visit] = id;
            }
        }
        // Sampled traces cannot show how long a connection was idle, because calls are missing.
        let is_unsampled = (visits.roots())
            .all(|(_, root)| root.sampling_probability.map_or(sampling, f64::from) >= 1.0);
        let idle_timeout = is_unsampled.then(|| keep_alive::idle_timeout(visits, &node_of));
        let mut graph = Self {
            link_latencies: estimate_link_latencies(visits, &node_of),
            idle_timeout: idle_timeout.flatten(),
            failure_handling: FailureHandling::default(),
            nodes,
            endpoints,
            endpoint_of,
        };
        graph.failure_handling = FailureHandling::fit(visits, &graph);
        graph
    }

    /// Fits a distribution to the `times` of some visits. Stalled visits form a separate mode, so that the model has no more timeouts than the traces.
    pub(super) fn fit_distribution(
        &self,
        times: &SortedSamples,
        mut visits: impl Iterator<Item = VisitId>,
    ) -> Distribution {
        if visits.any(|id| self.failure_handling.timed_out_visits.contains(&id)) {
            return times.bimodal_distribution();
        }
        times.fit_distribution()
    }

    pub(crate) fn node_of(&self, visit: VisitId) -> NodeId {
        self.endpoints[self.endpoint_of[visit]].node
    }

    /// The time that the model's network adds to a call from a node.
    pub(super) fn network_time(&self, caller: NodeId, id: VisitId) -> u64 {
        2 * self.link_latencies[&(caller, self.node_of(id))]
    }

    /// The queueing time before a visit's server span, if its node has a capacity limit. Otherwise returns 0, and that time counts as the caller's
    /// self time.
    pub(super) fn queue_time_before_span(&self, id: VisitId, visits: &Visits) -> u64 {
        let node = self.node_of(id);
        let caller = visits[id].caller.filter(|_| self.nodes[node].capacity_limit.is_some());
        caller.map_or(0, |caller| {
            let network = self.network_time(self.node_of(caller), id);
            visits[id].caller_overhead().saturating_sub(network)
        })
    }

    /// A visit's self time, without the queueing that the model adds.
    pub(super) fn service_time(&self, id: VisitId, self_time: u64, visits: &Visits) -> u64 {
        let limit = self.nodes[self.node_of(id)].capacity_limit;
        limit.map_or(self_time, |limit| {
            limit.service_time(self_time, self.queue_time_before_span(id, visits))
        })
    }
}

/// Groups visits by a key.
pub(super) fn group_visits<K: Ord>(
    keyed: impl IntoIterator<Item = (VisitId, K)>,
) -> BTreeMap<K, Vec<VisitId>> {
    let mut groups: BTreeMap<K, Vec<_>> = BTreeMap::new();
    for (visit, key) in keyed {
        groups.entry(key).or_default().push(visit);
    }
    groups
}

fn build_nodes(
    visits: &Visits,
    names: &NameInterner,
    capacity: &Capacity,
) -> (Vec<Node>, Vec<NodeId>) {
    let groups = group_visits(visits.iter().map(|(id, visit)| (id, (visit.node, visit.role))));
    let mut nodes = Vec::new();
    let mut node_of = vec![0; visits.0.len()];
    let mut slugs = SlugAllocator::default();
    for (((name, address), role), node_visits) in &groups {
        let mut same_name_groups = groups.range(((*name, Name::default()), Role::Service)..);
        let is_ambiguous = same_name_groups.nth(1).is_some_and(|(key, _)| key.0.0 == *name);
        let label = match &names[*address] {
            address if is_ambiguous && !address.is_empty() => {
                format!("{} {address}", &names[*name])
            }
            _ => names[*name].to_owned(),
        };
        for visit in node_visits {
            node_of[*visit] = nodes.len();
        }
        nodes.push(Node {
            id: slugs.allocate(&label),
            label,
            address: names[*address].to_owned(),
            role: *role,
            instance_count: replicas::peak_instance_count(node_visits, visits),
            capacity_limit: capacity.limit(((*name, *address), *role)),
        });
    }
    (nodes, node_of)
}

/// Merges paths that differ in an id, such as a user name, and then the rarest operations of each node.
fn merge_rare_operations(keys: &mut [EndpointKey], visits: &Visits, names: &mut NameInterner) {
    let is_mergeable = |(id, key): &(VisitId, EndpointKey)| {
        key.broker.is_none() && visits[*id].role != Role::Broker
    };
    let groups =
        |keys: &[EndpointKey]| group_visits(keys.iter().copied().enumerate().filter(is_mergeable));
    let mut siblings: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for (key, ids) in groups(keys).into_iter().filter(|(_, ids)| ids.len() < 3) {
        let segments: Vec<_> = names[key.operation].split('/').collect();
        for index in 1..segments.len().min(MAX_SEGMENTS) {
            let mut template = segments.clone();
            template[index] = "{id}";
            let paths = siblings.entry((key.node, template.join("/"))).or_default();
            paths.push(ids.clone());
        }
    }
    siblings.retain(|_, paths| paths.len() >= MIN_SIBLINGS);
    for ((_, template), paths) in siblings {
        let template = names.intern(&template);
        for visit in paths.into_iter().flatten() {
            keys[visit].operation = template;
        }
    }
    let mut operations: Vec<_> = groups(keys).into_iter().collect();
    operations.sort_by_key(|(key, ids)| (key.node, usize::MAX - ids.len()));
    for node_operations in operations.chunk_by(|(left, _), (right, _)| left.node == right.node) {
        for visit in node_operations.iter().skip(MAX_OPERATIONS).flat_map(|rare| &rare.1) {
            keys[*visit].operation = names.intern("other");
        }
    }
}

/// Whether a visit's endpoint may be split into several. Entry points, topics and topic handlers may not, because they are looked up by name.
fn may_split(visit: &Visit, key: EndpointKey) -> bool {
    visit.caller.is_some()
        && key.broker.is_none()
        && !matches!(visit.role, Role::Broker | Role::Cache)
}

fn split_by_entry(keys: &mut [EndpointKey], visits: &Visits) {
    let median = |ids: &[VisitId]| {
        SortedSamples::of(ids.iter().map(|id| visits[*id].duration)).quantile(0.5)
    };
    let indexed_keys = keys.iter().copied().enumerate();
    for endpoint_visits in
        group_visits(indexed_keys.filter(|(id, key)| may_split(&visits[*id], *key))).into_values()
    {
        let overall_median = median(&endpoint_visits) as f64;
        let with_entry_point =
            |id: &VisitId| (*id, (keys[visits[*id].root].node, keys[visits[*id].root].operation));
        for (entry, entry_visits) in group_visits(endpoint_visits.iter().map(with_entry_point)) {
            if entry_visits.len() >= MIN_SPLIT_VISITS
                && (median(&entry_visits) as f64 - overall_median).abs()
                    > MIN_SPLIT_DIFFERENCE * overall_median
            {
                for visit in entry_visits {
                    keys[visit].entry_point = Some(entry);
                }
            }
        }
    }
}

/// Gives endpoints that call each other in a cycle one handler per call depth, so that every request ends.
fn split_recursion(keys: &mut [EndpointKey], visits: &Visits) {
    let call = |(id, visit): (VisitId, &Visit)| Some((keys[visit.caller?], keys[id]));
    let calls = visits.iter().filter(|(_, visit)| visit.role != Role::Broker);
    let mut calls: BTreeSet<_> = calls.filter_map(call).collect();
    let cyclic_keys = loop {
        let (callers, callees): (BTreeSet<_>, BTreeSet<_>) = calls.iter().copied().unzip();
        let previous_count = calls.len();
        calls.retain(|(caller, callee)| callees.contains(caller) && callers.contains(callee));
        if calls.len() == previous_count {
            break callers;
        }
    };
    for (key, visit) in keys.iter_mut().zip(&visits.0) {
        if may_split(visit, *key) && cyclic_keys.contains(key) {
            key.recursion_depth = Some(visit.depth);
        }
    }
}

fn build_endpoints(
    keys: &[EndpointKey],
    visits: &Visits,
    names: &NameInterner,
    nodes: &[Node],
) -> Vec<Endpoint> {
    let labels = nodes.iter().map(|node| node.label.as_str());
    let vocabulary = Vocabulary::new(names.trusted_names().chain(labels));
    let redacted_name = |key: &EndpointKey| vocabulary.handler_name(&names[key.operation]);
    let groups = group_visits(keys.iter().copied().enumerate());
    // Request types and topics share one namespace, and every service handles them by name.
    let mut global_slugs = SlugAllocator::with_reserved(&["read", "write", "any"]);
    let mut global_ids = BTreeMap::new();
    for (key, endpoint_visits) in &groups {
        let is_global =
            |id: &VisitId| visits[*id].caller.is_none() || visits[*id].role == Role::Broker;
        if endpoint_visits.iter().any(is_global) {
            global_ids.insert(*key, global_slugs.allocate(&redacted_name(key)));
        }
    }
    let mut slugs_by_node = BTreeMap::new();
    let endpoint = |(key, visits): (EndpointKey, Vec<VisitId>)| {
        let label = vocabulary.redact(&names[key.operation]);
        let lookup_key = EndpointKey { node: key.broker.unwrap_or(key.node), broker: None, ..key };
        let id = global_ids.get(&lookup_key).cloned().unwrap_or_else(|| {
            let slugs = slugs_by_node.entry(key.node).or_insert_with(|| global_slugs.clone());
            slugs.allocate(&redacted_name(&key))
        });
        Endpoint { node: key.node, id, label, visits }
    };
    groups.into_iter().map(endpoint).collect()
}

/// Estimates each link's one-way latency as half the time by which the caller's span exceeds the callee's. Uses the lower quartile, because higher
/// values include queueing.
fn estimate_link_latencies(visits: &Visits, node_of: &[NodeId]) -> BTreeMap<(NodeId, NodeId), u64> {
    let link = |(id, visit): (VisitId, &Visit)| Some((id, (node_of[visit.caller?], node_of[id])));
    let latency = |(link, calls): (_, Vec<VisitId>)| {
        let excess = |id: &VisitId| visits[*id].caller_overhead() / 2;
        (link, rounded_span(SortedSamples::of(calls.iter().map(excess)).quantile(0.25)).0)
    };
    group_visits(visits.iter().filter_map(link)).into_iter().map(latency).collect()
}
