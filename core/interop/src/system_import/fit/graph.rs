//! Assigns each visit to a node and an endpoint, and estimates the latency of each link.

use std::collections::{BTreeMap, BTreeSet};

use netsplit_base::luck::Distribution;

use super::capacity::{Capacity, Limit};
use super::failures::Failures;
use super::statistics::{Sorted, rounded};
use super::{keep_alive, replicas};
use crate::system_import::slug::Slugs;
use crate::system_import::traces::{Name, Names, Role, Visit, VisitId, Visits, Vocabulary};

/// Maximum number of operations of a node; rarer ones are merged.
const MAX_OPERATIONS: usize = 24;

/// Minimum number of visits from an entry point for an endpoint to be fitted separately for it.
const MIN_SPLIT_VISITS: usize = 20;

/// The relative difference in median duration above which an endpoint is fitted separately for an entry point.
const MIN_SPLIT_DIFFERENCE: f64 = 0.15;

/// If this many rare paths differ in only one segment, that segment is treated as an id.
const MIN_SIBLINGS: usize = 5;

/// Later segments of a path are not searched for ids.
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
    /// The instances that ran at the same time; 0 if spans do not name them.
    pub(crate) instances: usize,
    /// `None` if the traces show no limit to its capacity.
    pub(crate) limit: Option<Limit>,
}

#[derive(Debug)]
pub(crate) struct Endpoint {
    pub(crate) node: NodeId,
    /// The name of its handler, transaction or topic.
    pub(crate) id: String,
    /// Its name in the traces, without the words that may be user data.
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
    pub(crate) links: BTreeMap<(NodeId, NodeId), u64>,
    /// The idle time after which calls are slower, in nanoseconds.
    pub(crate) idle_timeout: Option<u64>,
    pub(crate) failures: Failures,
}

/// The identity of an endpoint.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Key {
    node: NodeId,
    operation: Name,
    /// Set if it handles the events of a topic, which is then its operation.
    broker: Option<NodeId>,
    /// Set if it behaves differently for this entry point.
    entry: Option<(NodeId, Name)>,
    /// Set if it takes part in a recursion.
    depth: Option<u32>,
}

impl Graph {
    /// `sampling` is the probability for traces that do not state one. Failed visits are rewritten; see [`Failures`].
    pub(crate) fn new(
        visits: &mut Visits,
        names: &mut Names,
        capacity: &Capacity,
        sampling: f64,
    ) -> Self {
        let (nodes, node_of) = nodes(visits, names, capacity);
        let key = |(id, visit): (VisitId, &Visit)| {
            let broker = visit
                .caller
                .filter(|caller| visits[*caller].role == Role::Broker);
            Key {
                node: node_of[id],
                operation: visits[broker.unwrap_or(id)].operation,
                broker: broker.map(|broker| node_of[broker]),
                entry: None,
                depth: None,
            }
        };
        let mut keys: Vec<_> = visits.iter().map(key).collect();
        merge_rare(&mut keys, visits, names);
        split_by_entry(&mut keys, visits);
        split_recursion(&mut keys, visits);
        let endpoints = endpoints(&keys, visits, names, &nodes);
        let mut endpoint_of = vec![0; keys.len()];
        for (id, endpoint) in endpoints.iter().enumerate() {
            for visit in &endpoint.visits {
                endpoint_of[*visit] = id;
            }
        }
        // A sample of the traces does not show how long a connection was idle.
        let is_complete =
            (visits.roots()).all(|(_, root)| root.sampling.map_or(sampling, f64::from) >= 1.0);
        let idle_timeout = is_complete.then(|| keep_alive::idle_timeout(visits, &node_of));
        let mut graph = Self {
            links: links(visits, &node_of),
            idle_timeout: idle_timeout.flatten(),
            failures: Failures::default(),
            nodes,
            endpoints,
            endpoint_of,
        };
        graph.failures = Failures::fit(visits, &graph);
        graph
    }

    /// The distribution of the `times` of some visits. Stalls stay apart, so that no more calls time out than in the traces.
    pub(super) fn distribution(
        &self,
        times: &Sorted,
        mut visits: impl Iterator<Item = VisitId>,
    ) -> Distribution {
        if visits.any(|id| self.failures.stalled.contains(&id)) {
            return times.bimodal_distribution();
        }
        times.distribution()
    }

    pub(crate) fn node_of(&self, visit: VisitId) -> NodeId {
        self.endpoints[self.endpoint_of[visit]].node
    }

    /// The time that the model's network adds to a call from a node.
    pub(super) fn network_time(&self, caller: NodeId, id: VisitId) -> u64 {
        2 * self.links[&(caller, self.node_of(id))]
    }

    /// The waiting before a visit's span that belongs to its node, because the node has a limit. Otherwise it is the caller's self time.
    pub(super) fn waiting_before(&self, id: VisitId, visits: &Visits) -> u64 {
        let node = self.node_of(id);
        let caller = visits[id]
            .caller
            .filter(|_| self.nodes[node].limit.is_some());
        caller.map_or(0, |caller| {
            let network = self.network_time(self.node_of(caller), id);
            visits[id].excess().saturating_sub(network)
        })
    }

    /// A visit's self time, without the queueing that the model adds.
    pub(super) fn service_time(&self, id: VisitId, self_time: u64, visits: &Visits) -> u64 {
        let limit = self.nodes[self.node_of(id)].limit;
        limit.map_or(self_time, |limit| {
            limit.service_time(self_time, self.waiting_before(id, visits))
        })
    }
}

/// Groups visits by a key.
pub(super) fn group<K: Ord>(
    keyed: impl IntoIterator<Item = (VisitId, K)>,
) -> BTreeMap<K, Vec<VisitId>> {
    let mut groups: BTreeMap<K, Vec<_>> = BTreeMap::new();
    for (visit, key) in keyed {
        groups.entry(key).or_default().push(visit);
    }
    groups
}

fn nodes(visits: &Visits, names: &Names, capacity: &Capacity) -> (Vec<Node>, Vec<NodeId>) {
    let groups = group(
        visits
            .iter()
            .map(|(id, visit)| (id, (visit.node, visit.role))),
    );
    let (mut nodes, mut node_of) = (Vec::new(), vec![0; visits.0.len()]);
    let mut slugs = Slugs::default();
    for (((name, address), role), node_visits) in &groups {
        let mut namesakes = groups.range(((*name, Name::default()), Role::Service)..);
        let is_ambiguous = namesakes.nth(1).is_some_and(|(key, _)| key.0.0 == *name);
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
            id: slugs.unique(&label),
            label,
            address: names[*address].to_owned(),
            role: *role,
            instances: replicas::instances(node_visits, visits),
            limit: capacity.limit(((*name, *address), *role)),
        });
    }
    (nodes, node_of)
}

/// Merges paths that differ in an id, such as a user name, and then the rarest operations of each node.
fn merge_rare(keys: &mut [Key], visits: &Visits, names: &mut Names) {
    let is_free =
        |(id, key): &(VisitId, Key)| key.broker.is_none() && visits[*id].role != Role::Broker;
    let groups = |keys: &[Key]| group(keys.iter().copied().enumerate().filter(is_free));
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
    for of_node in operations.chunk_by(|(left, _), (right, _)| left.node == right.node) {
        for visit in of_node.iter().skip(MAX_OPERATIONS).flat_map(|rare| &rare.1) {
            keys[*visit].operation = names.intern("other");
        }
    }
}

/// True if the endpoint of a visit may be divided. Entry points, topics and their handlers are found by name.
fn may_split(visit: &Visit, key: Key) -> bool {
    visit.caller.is_some()
        && key.broker.is_none()
        && !matches!(visit.role, Role::Broker | Role::Cache)
}

fn split_by_entry(keys: &mut [Key], visits: &Visits) {
    let median =
        |ids: &[VisitId]| Sorted::of(ids.iter().map(|id| visits[*id].duration)).quantile(0.5);
    let free = keys.iter().copied().enumerate();
    for endpoint_visits in
        group(free.filter(|(id, key)| may_split(&visits[*id], *key))).into_values()
    {
        let usual = median(&endpoint_visits) as f64;
        let entry = |id: &VisitId| {
            (
                *id,
                (
                    keys[visits[*id].root].node,
                    keys[visits[*id].root].operation,
                ),
            )
        };
        for (entry, part) in group(endpoint_visits.iter().map(entry)) {
            if part.len() >= MIN_SPLIT_VISITS
                && (median(&part) as f64 - usual).abs() > MIN_SPLIT_DIFFERENCE * usual
            {
                for visit in part {
                    keys[visit].entry = Some(entry);
                }
            }
        }
    }
}

/// Gives endpoints that call each other in a cycle one handler per call depth, so that every request ends.
fn split_recursion(keys: &mut [Key], visits: &Visits) {
    let call = |(id, visit): (VisitId, &Visit)| Some((keys[visit.caller?], keys[id]));
    let calls = visits
        .iter()
        .filter(|(_, visit)| visit.role != Role::Broker);
    let mut calls: BTreeSet<_> = calls.filter_map(call).collect();
    let in_cycle = loop {
        let (callers, callees): (BTreeSet<_>, BTreeSet<_>) = calls.iter().copied().unzip();
        let before = calls.len();
        calls.retain(|(caller, callee)| callees.contains(caller) && callers.contains(callee));
        if calls.len() == before {
            break callers;
        }
    };
    for (key, visit) in keys.iter_mut().zip(&visits.0) {
        if may_split(visit, *key) && in_cycle.contains(key) {
            key.depth = Some(visit.depth);
        }
    }
}

fn endpoints(keys: &[Key], visits: &Visits, names: &Names, nodes: &[Node]) -> Vec<Endpoint> {
    let labels = nodes.iter().map(|node| node.label.as_str());
    let vocabulary = Vocabulary::new(names.identities().chain(labels));
    let redacted = |key: &Key| vocabulary.handler_name(&names[key.operation]);
    let groups = group(keys.iter().copied().enumerate());
    // Request types and topics share one namespace, and every service handles them by name.
    let mut global = Slugs::reserving(&["read", "write", "any"]);
    let mut known = BTreeMap::new();
    for (key, endpoint_visits) in &groups {
        let is_global =
            |id: &VisitId| visits[*id].caller.is_none() || visits[*id].role == Role::Broker;
        if endpoint_visits.iter().any(is_global) {
            known.insert(*key, global.unique(&redacted(key)));
        }
    }
    let mut local = BTreeMap::new();
    let endpoint = |(key, visits): (Key, Vec<VisitId>)| {
        let label = vocabulary.redact(&names[key.operation]);
        let named = Key {
            node: key.broker.unwrap_or(key.node),
            broker: None,
            ..key
        };
        let id = known.get(&named).cloned().unwrap_or_else(|| {
            let slugs = local.entry(key.node).or_insert_with(|| global.clone());
            slugs.unique(&redacted(&key))
        });
        Endpoint {
            node: key.node,
            id,
            label,
            visits,
        }
    };
    groups.into_iter().map(endpoint).collect()
}

/// The time by which a caller's span exceeds its callee's, each way. The lower quartile is used, because the rest is waiting.
fn links(visits: &Visits, node_of: &[NodeId]) -> BTreeMap<(NodeId, NodeId), u64> {
    let link = |(id, visit): (VisitId, &Visit)| Some((id, (node_of[visit.caller?], node_of[id])));
    let latency = |(link, calls): (_, Vec<VisitId>)| {
        let excess = |id: &VisitId| visits[*id].excess() / 2;
        (
            link,
            rounded(Sorted::of(calls.iter().map(excess)).quantile(0.25)).0,
        )
    };
    group(visits.iter().filter_map(link))
        .into_iter()
        .map(latency)
        .collect()
}
