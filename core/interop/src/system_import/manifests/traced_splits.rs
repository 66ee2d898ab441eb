//! Applies Istio's traffic splits to a scenario that was fitted to traces.
//!
//! If the traces show which workload served each call, the traced split is compared with the weights. Unless the two contradict each other, the traced
//! service is replaced by a balancer in front of one copy of the service per workload.

use std::collections::{BTreeMap, BTreeSet};

use netsplit_base::params::{counted, join_names, shorten};
use netsplit_scenario::scenario::Provenance::{Assumed, Declared};
use serde_json::json;

use super::self_time::ServicePool;
use super::subsets::WeightedRoute;
use super::system::{DeclaredSystem, WorkloadId};
use crate::system_import::draft::ScenarioDraft;
use crate::system_import::fit::graph::NodeId;
use crate::system_import::fit::scenario::TraceFit;
use crate::system_import::traces::NameInterner;

/// A measured traffic ratio contradicts a weight if they differ by more than this many standard errors plus [`TOLERANCE`].
const MAX_Z_SCORE: f64 = 4.0;

/// An extra margin on the traffic ratio, to allow for routes that divert a few test users.
const TOLERANCE: f64 = 0.01;

/// The number of traced calls that each workload served.
struct CallCounts(BTreeMap<WorkloadId, u64>);

impl CallCounts {
    fn total(&self) -> u64 {
        self.0.values().sum()
    }

    fn traffic_ratio(&self, workload: WorkloadId) -> f64 {
        self.0.get(&workload).copied().unwrap_or_default() as f64 / self.total() as f64
    }

    fn contradicts_weights(&self, route: &WeightedRoute) -> bool {
        route.workloads.iter().any(|id| {
            let declared_ratio = route.traffic_ratio(*id);
            let standard_error =
                (declared_ratio * (1.0 - declared_ratio) / self.total() as f64).sqrt();
            (self.traffic_ratio(*id) - declared_ratio).abs()
                > MAX_Z_SCORE * standard_error + TOLERANCE
        })
    }
}

impl DeclaredSystem {
    /// Applies or checks each weighted route, and returns the services that were added. Call this only after the workloads have been assigned to
    /// nodes.
    pub(super) fn add_traced_splits(
        &mut self,
        draft: &mut ScenarioDraft,
        fit: TraceFit<'_>,
        names: &NameInterner,
    ) -> Vec<ServicePool> {
        let mut pools = Vec::new();
        for route in self.weighted_routes() {
            let traced_node_of = |id: &WorkloadId| {
                let node = self.workloads[*id].node_name.as_ref();
                fit.graph.nodes.iter().position(|candidate| Some(&candidate.id) == node)
            };
            let Some(nodes) =
                route.workloads.iter().map(traced_node_of).collect::<Option<BTreeSet<_>>>()
            else {
                continue;
            };
            if route.workloads.len() == 1 {
                self.handled_routes.push(route.spec);
                continue;
            }
            let calls = self.traced_calls(&route, &nodes, fit, names);
            let only_node = nodes.first().filter(|_| nodes.len() == 1);
            let outcome = if calls.as_ref().is_some_and(|calls| calls.contradicts_weights(&route)) {
                "These differ, so the traces were probably recorded under other rules, and the weights are not simulated."
            } else if let Some(node) =
                only_node.filter(|node| self.may_split(draft, fit, **node, &route))
            {
                pools.extend(self.replace_with_balancer(draft, fit, *node, &route));
                "The scenario applies the traffic weights, and assumes that all destination workloads behave identically."
            } else if nodes.len() == route.workloads.len() {
                "The traced split matches the configured weights; the scenario uses the traced split."
            } else {
                continue;
            };
            let comparison = self.describe_splits(&route, calls.as_ref());
            self.notes.general.push(format!("{comparison} {outcome}"));
            self.handled_routes.push(route.spec);
        }
        pools
    }

    /// Counts the traced calls per workload. Returns `None` unless each call's service name or pod name identifies its workload.
    fn traced_calls(
        &self,
        route: &WeightedRoute,
        nodes: &BTreeSet<NodeId>,
        fit: TraceFit<'_>,
        names: &NameInterner,
    ) -> Option<CallCounts> {
        let mut by_instance: BTreeMap<_, u64> = BTreeMap::new();
        let endpoints = fit.graph.endpoints.iter();
        for endpoint in endpoints.filter(|endpoint| nodes.contains(&endpoint.node)) {
            for visit in &endpoint.visits {
                let key = (endpoint.node, fit.visits[*visit].instance);
                *by_instance.entry(key).or_default() += 1;
            }
        }
        let mut calls = BTreeMap::new();
        for ((node, instance), count) in by_instance {
            let name = |id: &WorkloadId| self.workloads[*id].id.name.as_str();
            let mut owners = self.workloads_of(&fit.graph.nodes[node].id);
            if owners.len() > 1 {
                // A pod is named `<workload>-<suffix>`.
                let suffix = |id: &WorkloadId| names[instance].strip_prefix(name(id));
                owners.retain(|id| suffix(id).is_some_and(|rest| rest.starts_with('-')));
            }
            let owner = owners.into_iter().max_by_key(|id| name(id).len())?;
            if route.workloads.contains(&owner) {
                *calls.entry(owner).or_default() += count;
            }
        }
        (!calls.is_empty()).then_some(CallCounts(calls))
    }

    fn workloads_of(&self, node: &str) -> Vec<WorkloadId> {
        let ids = 0..self.workloads.len();
        (ids.filter(|id| self.workloads[*id].node_name.as_deref() == Some(node))).collect()
    }

    /// Describes the declared split and the traced split in two sentences.
    fn describe_splits(&self, route: &WeightedRoute, calls: Option<&CallCounts>) -> String {
        let format_ratios = |share: &dyn Fn(WorkloadId) -> f64| {
            let describe = |id: &WorkloadId| {
                format!("{} {:.0} %", self.workload_label(*id), 100.0 * share(*id))
            };
            let parts: Vec<_> = route.workloads.iter().map(describe).collect();
            join_names(parts.iter().map(String::as_str))
        };
        let traced_split = calls.map_or_else(
            || {
                "The traces contain no pod names, so the actual traffic split is unknown."
                    .to_owned()
            },
            |calls| {
                let total = counted(calls.total(), "call");
                let shares = format_ratios(&|id| calls.traffic_ratio(id));
                format!("The traces show {shares} of {total}.")
            },
        );
        let service = &route.service;
        let declared_split = format_ratios(&|id| route.traffic_ratio(id));
        format!("Istio splits the traffic to Service {service} as {declared_split}. {traced_split}")
    }

    /// Whether a service can be replaced by a balancer. It cannot if it has a fitted capacity, which applies to the whole service, or if it consumes a
    /// topic.
    fn may_split(
        &self,
        draft: &ScenarioDraft,
        fit: TraceFit<'_>,
        node: NodeId,
        route: &WeightedRoute,
    ) -> bool {
        let node = &fit.graph.nodes[node];
        let kind = |node: &str| &draft.scenario["nodes"][node]["kind"];
        let is_subscription =
            |(from, to): &(String, String)| *to == node.id && kind(from) == "broker";
        kind(&node.id) == "service"
            && node.capacity_limit.is_none()
            && self.workloads_of(&node.id).len() == route.workloads.len()
            && !draft.links().iter().any(is_subscription)
    }

    /// Replaces a service with a balancer of the same name, so that its callers need no changes.
    fn replace_with_balancer(
        &mut self,
        draft: &mut ScenarioDraft,
        fit: TraceFit<'_>,
        traced: NodeId,
        route: &WeightedRoute,
    ) -> Vec<ServicePool> {
        let node = &fit.graph.nodes[traced];
        let mut callees = draft.links();
        callees.retain(|(from, _)| *from == node.id);
        // The parts of the scenario that belong to a service.
        let paths = |name: &str| -> Vec<_> {
            let call_paths = |(_, to): &(String, String)| {
                ["network.links", "calls"].map(|section| format!("{section}.{name}->{to}"))
            };
            let calls = callees.iter().flat_map(call_paths);
            calls.chain([format!("nodes.{name}")]).collect()
        };
        let mut pools = Vec::new();
        let mut weights = BTreeMap::new();
        for id in &route.workloads {
            let label = self.workload_label(*id);
            let name = draft.unused_node_name(&label);
            for (from, to) in paths(&node.id).iter().zip(paths(&name)) {
                draft.copy(from, &to);
            }
            draft.scenario["nodes"][&name]["label"] = json!(shorten(&label));
            draft.set(&format!("nodes.{name}.replicas"), json!(1), Assumed);
            // Add no latency behind the balancer, because the link to the balancer already has the measured latency.
            let link = format!("network.links.{}->{name}.latency", node.id);
            draft.set(&link, json!("0s"), Assumed);
            self.workloads[*id].node_name = Some(name.clone());
            self.apply_declared_settings(draft, &name, &[*id], false);
            weights.insert(name.clone(), route.weights.get(id).copied().unwrap_or_default());
            let share = route.traffic_ratio(*id);
            pools.push(ServicePool { name, traced_node: traced, traffic_ratio: share });
        }
        for path in paths(&node.id) {
            draft.remove(&path);
        }
        let balancer = json!({ "kind": "balancer", "label": node.label, "to": weights });
        draft.set(&format!("nodes.{}", node.id), balancer, Declared);
        pools
    }
}
