//! Converts Istio's traffic splits between the subsets of a Service into weighted balancers.

use std::collections::BTreeMap;

use netsplit_scenario::scenario::Provenance::Declared;
use serde_json::{Value, json};

use super::images::Role;
use super::kubernetes::{kind, resource_name};
use super::system::{
    DeclaredSystem, Service, WorkloadId, list_items, scalar_entries, whole_number,
};
use crate::system_import::draft::ScenarioDraft;
use crate::system_import::slug::SlugAllocator;

/// A balancer in front of the workloads of a Service.
#[derive(Debug)]
pub(super) struct TrafficSplit {
    pub(super) balancer_node: String,
    /// The simulated workloads of the Service.
    pub(super) workloads: Vec<WorkloadId>,
}

/// The default route of a Service, if it divides the traffic among workloads.
pub(super) struct WeightedRoute {
    pub(super) service: String,
    pub(super) spec: Value,
    /// The simulated workloads of the Service.
    pub(super) workloads: Vec<WorkloadId>,
    /// The weight of each of the route's destination workloads. The sum is positive.
    pub(super) weights: BTreeMap<WorkloadId, u64>,
}

impl WeightedRoute {
    pub(super) fn traffic_ratio(&self, workload: WorkloadId) -> f64 {
        let weight = self.weights.get(&workload).copied().unwrap_or_default();
        weight as f64 / self.weights.values().sum::<u64>() as f64
    }
}

impl DeclaredSystem {
    /// The routes that a scenario can express. Call this only after the workloads have been assigned to nodes.
    pub(super) fn weighted_routes(&self) -> Vec<WeightedRoute> {
        let route = |service: &Service| {
            let mut workloads = service.workloads.clone();
            workloads.retain(|id| {
                let workload = &self.workloads[*id];
                workload.node_name.is_some() && workload.role == Role::Service
            });
            let spec = self
                .istio_specs_for("VirtualService", service)
                .flat_map(|spec| list_items(&spec["http"]))
                .find(|route| list_items(&route["match"]).is_empty())?;
            Some(WeightedRoute {
                service: service.id.name.clone(),
                spec: spec.clone(),
                weights: self.workload_weights(spec, &workloads)?,
                workloads,
            })
        };
        self.services.iter().filter_map(route).collect()
    }

    /// Adds a balancer for each of the routes.
    pub(super) fn add_splits(&mut self, draft: &mut ScenarioDraft) {
        for route in self.weighted_routes() {
            let names = self.workloads.iter().filter_map(|workload| workload.node_name.as_deref());
            let used_names =
                names.chain(self.traffic_splits.iter().map(|split| split.balancer_node.as_str()));
            let mut slugs = SlugAllocator::with_reserved(&used_names.collect::<Vec<_>>());
            let node = slugs.allocate(&format!("{}-split", route.service));
            let pool = |(id, weight): (WorkloadId, u64)| {
                Some((self.workloads[id].node_name.clone()?, weight))
            };
            let pools = route.weights.into_iter().filter_map(pool);
            let balancer = json!({ "kind": "balancer", "to": pools.collect::<BTreeMap<_, _>>() });
            draft.set(&format!("nodes.{node}"), balancer, Declared);
            let workloads = route.workloads;
            self.traffic_splits.push(TrafficSplit { balancer_node: node, workloads });
            self.handled_routes.push(route.spec);
        }
    }

    /// The `spec` of each Istio resource of the given kind that applies to `service`.
    fn istio_specs_for<'a>(
        &'a self,
        resource_kind: &'a str,
        service: &'a Service,
    ) -> impl Iterator<Item = &'a Value> {
        let applies_to_service = move |resource: &&Value| {
            let spec = &resource["spec"];
            let mut hosts = list_items(&spec["hosts"]).iter().chain([&spec["host"]]);
            kind(resource) == resource_kind
                && hosts.any(|host| host_matches_service(host, resource, service))
        };
        self.istio_resources.iter().filter(applies_to_service).map(|resource| &resource["spec"])
    }

    /// The weight of each workload. `None` unless every destination is exactly one of `workloads`.
    fn workload_weights(
        &self,
        route: &Value,
        workloads: &[WorkloadId],
    ) -> Option<BTreeMap<WorkloadId, u64>> {
        let destinations = list_items(&route["route"]);
        let mut weights = BTreeMap::new();
        for destination in destinations {
            let target = &destination["destination"];
            let service = self.services.iter().find(|service| {
                host_matches_service(&target["host"], &Value::Null, service)
                    && service.workloads.iter().any(|id| workloads.contains(id))
            })?;
            let mut subsets = self
                .istio_specs_for("DestinationRule", service)
                .flat_map(|spec| list_items(&spec["subsets"]));
            let labels = match target.get("subset") {
                Some(name) => {
                    scalar_entries(&subsets.find(|subset| subset["name"] == *name)?["labels"])
                }
                None if destinations.len() > 1 => BTreeMap::new(),
                None => return None,
            };
            let mut members = service.workloads.clone();
            members.retain(|id| {
                let pod_labels = &self.workloads[*id].labels;
                workloads.contains(id)
                    && (labels.iter()).all(|(key, value)| pod_labels.get(key) == Some(value))
            });
            let [workload] = members[..] else { return None };
            let weight = whole_number(&destination["weight"]).filter(|_| destinations.len() > 1);
            let default = if destinations.len() == 1 { 100 } else { 0 };
            *weights.entry(workload).or_default() += u64::from(weight.unwrap_or(default));
        }
        weights.values().any(|weight| *weight > 0).then_some(weights)
    }

    /// The balancer in front of a group of workloads.
    pub(super) fn split_of(&self, group: &[WorkloadId]) -> Option<&TrafficSplit> {
        self.traffic_splits.iter().find(|split| split.workloads == group)
    }
}

/// True if a host in a resource names a Service. A short name is in the namespace of the resource.
fn host_matches_service(host: &Value, resource: &Value, service: &Service) -> bool {
    let mut labels = host.as_str().unwrap_or_default().split('.');
    let resource_namespace = resource_name(resource).namespace;
    labels.next() == Some(service.id.name.as_str())
        && service.id.may_be_in_namespace(labels.next().or(resource_namespace.as_deref()))
}
