//! Builds a scenario from manifests alone. The nodes are declared, but the calls, service times and load are assumed.

use std::collections::{BTreeMap, BTreeSet};

use netsplit_base::params::{Issues, shorten};
use netsplit_scenario::runner;
use netsplit_scenario::scenario::Provenance::{Assumed, Declared};
use serde_json::{Value, json};

use super::images::Role;
use super::system::{DeclaredSystem, STORE_SETTINGS_NOTE, WorkloadId};
use crate::system_import::draft::ScenarioDraft;
use crate::system_import::slug::SlugAllocator;
use crate::system_import::{FileRead, FitReport, Model};

const ASSUMPTIONS_NOTE: &str = "Manifests do not specify the request rate, service times or calls between services, so the importer assumes all three. A service address in a workload's configuration does not prove that the workload calls that service. Connect the nodes in the editor, or import traces to infer the calls between them.";

const CLIENT: &str = "users";

/// Maximum number of calls that one request may cause.
const MAX_CALLS: usize = 100;

/// Parts of the names of services that usually receive the users' requests.
const FRONTEND_WORDS: [&str; 7] = ["front", "gateway", "ingress", "edge", "web", "-ui", "page"];

/// For each caller, the workloads behind each of its addresses.
type CallGraph = BTreeMap<WorkloadId, Vec<Vec<WorkloadId>>>;

impl DeclaredSystem {
    /// The model of a system without traces.
    pub(crate) fn into_model(mut self, files: Vec<FileRead>) -> Result<Model, Issues> {
        let document = self.draft_without_traces().document()?;
        runner::plan(&document)?;
        let mut report = FitReport { files, ..FitReport::default() };
        self.add_to_report(&mut report);
        Ok(Model { document, report })
    }

    fn draft_without_traces(&mut self) -> ScenarioDraft {
        let mut draft = ScenarioDraft::default();
        draft.scenario["duration"] = json!("60s");
        let claim = "These nodes come from manifests. Connect the nodes in the editor, or import traces to infer the calls.";
        draft.scenario["story"] = json!({ "claim": claim, "not_modelled": [ASSUMPTIONS_NOTE] });
        self.notes.general.push(ASSUMPTIONS_NOTE.to_owned());
        self.name_nodes();
        self.add_splits(&mut draft);
        let entry = self.likely_entry_service();
        let calls = self.infer_calls(entry);
        self.report_unreachable(entry, &calls);
        for id in 0..self.workloads.len() {
            self.add_node(&mut draft, id, &calls);
        }
        self.add_ensembles(&mut draft);
        let entry_node = entry.and_then(|id| {
            let split = self.traffic_splits.iter().find(|split| split.workloads.contains(&id));
            split.map(|split| split.balancer_node.clone()).or(self.workloads[id].node_name.clone())
        });
        let entry_node = entry_node.unwrap_or_else(|| {
            let name = draft.unused_node_name("app");
            draft.set(
                &format!("nodes.{name}"),
                json!({ "kind": "service" }),
                Assumed,
            );
            (self.notes.general).push(format!(
                "The imported files contain no application workload, so {name} was added as a placeholder service."
            ));
            name
        });
        draft.set(&format!("nodes.{CLIENT}"), json!({ "kind": "client" }), Assumed);
        let load = json!({ "loop": "open", "to": entry_node, "rate": "10/s" });
        draft.set(&format!("workload.{CLIENT}"), load, Assumed);
        draft.set("objectives", json!([{ "want": "availability >= 99%" }]), Assumed);
        let mut call_pairs = BTreeSet::from([(CLIENT.to_owned(), entry_node)]);
        for (from, groups) in &calls {
            let node = |id: &WorkloadId| self.workloads[*id].node_name.clone();
            let callees = groups
                .iter()
                .filter(|group| self.split_of(group).is_none())
                .flatten()
                .filter(|id| self.workloads[**id].role == Role::Service);
            let stores = groups.iter().flatten().filter(|id| self.is_store(**id));
            for (from, to) in stores.filter_map(|to| node(from).zip(node(to))) {
                draft.set(&format!("calls.{from}->{to}.retry.attempts"), json!(3), Assumed);
            }
            call_pairs.extend(callees.filter_map(|to| node(from).zip(node(to))));
        }
        for split in &self.traffic_splits {
            let pools = draft.scenario["nodes"][&split.balancer_node]["to"].as_object();
            let pools = pools.into_iter().flat_map(|pools| pools.keys());
            call_pairs.extend(pools.map(|pool| (split.balancer_node.clone(), pool.clone())));
        }
        self.apply_mesh(&mut draft, &call_pairs);
        self.remove_invalid(&mut draft);
        draft
    }

    /// Returns true, and adds a note, if the workload is not simulated: telemetry, a load generator, or a workload with no replicas.
    pub(super) fn report_if_not_simulated(&mut self, id: WorkloadId) -> bool {
        let introduction = match self.workloads[id].role {
            Role::Telemetry => "Telemetry workloads are not simulated",
            Role::LoadGenerator => "Load generators are not simulated",
            _ if self.workloads[id].initial_replicas() == 0 => {
                "Workloads with 0 replicas are not simulated"
            }
            _ => return false,
        };
        let label = self.workload_label(id);
        self.notes.add_to_list(introduction, &label);
        true
    }

    fn report_unreachable(&mut self, entry: Option<WorkloadId>, calls: &CallGraph) {
        let ids = 0..self.workloads.len();
        let brokers: Vec<_> = ids.clone().map(|id| self.consumed_broker(id)).collect();
        let mut reachable = BTreeSet::new();
        let mut pending = Vec::from_iter(entry);
        while let Some(id) = pending.pop() {
            if reachable.insert(id) {
                let splits =
                    self.traffic_splits.iter().filter(|split| split.workloads.contains(&id));
                pending.extend(splits.flat_map(|split| &split.workloads));
                pending.extend(calls.get(&id).into_iter().flatten().flatten());
                pending.extend(ids.clone().filter(|other| brokers[*other] == Some(id)));
            }
        }
        for id in ids.filter(|id| !reachable.contains(id)) {
            if self.workloads[id].node_name.is_some() && self.cluster_representative(id) == id {
                let label = self.node_label(id);
                self.notes.add_to_list("No simulated request reaches these nodes, so faults in them cannot be tested until you connect them", &label);
            }
        }
    }

    fn name_nodes(&mut self) {
        let mut slugs = SlugAllocator::with_reserved(&[CLIENT]);
        for id in 0..self.workloads.len() {
            let representative_id = self.cluster_representative(id);
            if representative_id != id {
                let node = self.workloads[representative_id].node_name.clone();
                self.workloads[id].node_name = node;
            } else if !self.report_if_not_simulated(id) {
                let node = slugs.allocate(&self.node_label(id));
                self.workloads[id].node_name = Some(node);
            }
        }
    }

    /// The service that most likely receives the users' requests.
    fn likely_entry_service(&self) -> Option<WorkloadId> {
        let is_simulated = |id: &WorkloadId| self.workloads[*id].node_name.is_some();
        let services = (0..self.workloads.len()).filter(is_simulated);
        let services = services.filter(|id| self.workloads[*id].role == Role::Service);
        services.rev().max_by_key(|id| {
            let selects = |service: usize| self.services[service].workloads.contains(id);
            let is_called =
                self.service_references.iter().any(|(from, to)| is_simulated(from) && selects(*to));
            let is_exposed = (0..self.services.len())
                .any(|service| self.services[service].is_exposed && selects(service));
            let is_frontend =
                FRONTEND_WORDS.iter().any(|part| self.workloads[*id].id.name.contains(part));
            let callee_count =
                self.service_references.iter().filter(|(from, _)| from == id).count();
            (
                self.consumed_broker(*id).is_none(),
                usize::from(is_frontend) + usize::from(is_exposed) + usize::from(!is_called),
                is_frontend,
                callee_count,
            )
        })
    }

    /// Infers one call for each configured address. Skips a call that would form a cycle or make one request cause more than [`MAX_CALLS`] calls.
    fn infer_calls(&mut self, entry: Option<WorkloadId>) -> CallGraph {
        let mut edges: Vec<_> = self.service_references.iter().copied().collect();
        edges.sort_by_key(|(from, _)| Some(*from) != entry);
        let mut calls = CallGraph::new();
        for (from, service) in edges {
            let selected_workloads = self.services[service].workloads.iter();
            let group: BTreeSet<_> =
                selected_workloads.map(|id| self.cluster_representative(*id)).collect();
            let caller = &self.workloads[from];
            let mut group = Vec::from_iter(group);
            let source_broker = self.consumed_broker(from);
            group
                .retain(|id| self.workloads[*id].node_name.is_some() && Some(*id) != source_broker);
            let callees = calls.entry(from).or_default();
            if caller.role != Role::Service
                || caller.node_name.is_none()
                || group.is_empty()
                || callees.contains(&group)
            {
                continue;
            }
            callees.push(group);
            if !entry.into_iter().chain([from]).all(|start| is_within_call_limit(&calls, start)) {
                calls.entry(from).or_default().pop();
                let edge = format!("{} -> {}", caller.id.name, self.services[service].id.name);
                self.notes.add_to_list("These calls, inferred from configured addresses, are not simulated because they would form a cycle or cause too many calls per request", &edge);
            }
        }
        calls
    }

    fn add_node(&mut self, draft: &mut ScenarioDraft, id: WorkloadId, calls: &CallGraph) {
        let workload = &self.workloads[id];
        let label = self.node_label(id);
        let is_first = self.cluster_representative(id) == id;
        let Some(node) = workload.node_name.clone().filter(|_| is_first && !self.is_store(id))
        else {
            return;
        };
        let path = format!("nodes.{node}");
        let role = workload.role;
        let mut node_json = match role {
            Role::Database => json!({ "kind": "database" }),
            Role::Cache => json!({ "kind": "cache" }),
            Role::Broker => {
                let consumers = self.ensure_consumers(draft, id);
                json!({ "kind": "broker", "topics": { (node.as_str()): { "to": consumers } } })
            }
            _ => {
                let mut steps = vec![json!({ "work": "1ms" }), json!({ "wait": "4ms" })];
                steps.extend(
                    calls.get(&id).into_iter().flatten().map(|group| self.call_step(group)),
                );
                json!({ "kind": "service", "handlers": { "any": steps } })
            }
        };
        if label != node {
            node_json["label"] = json!(shorten(&label));
        }
        draft.set(&path, node_json, Assumed);
        if role == Role::Service {
            return self.apply_declared_settings(draft, &node, &[id], false);
        }
        if role == Role::Cache && workload.replicas.is_some() {
            draft.set(&format!("{path}.replicas"), json!(workload.initial_replicas()), Declared);
        } else if workload.initial_replicas() > 1 && self.ensemble_of(id).is_none() {
            self.notes.add_to_list(
                "Manifests do not state how these stores replicate, so each is simulated as a single instance",
                &label,
            );
        }
        self.notes.add_to_list(STORE_SETTINGS_NOTE, &label);
    }

    /// The nodes that autoscale on their consumer lag at `broker`, or a placeholder consumer if there are none.
    fn ensure_consumers(&self, draft: &mut ScenarioDraft, broker: WorkloadId) -> Vec<&str> {
        let consumers =
            (0..self.workloads.len()).filter(|id| self.consumed_broker(*id) == Some(broker));
        let mut nodes: Vec<_> =
            consumers.filter_map(|id| self.workloads[id].node_name.as_deref()).collect();
        if nodes.is_empty() {
            nodes.push(draft.add_placeholder_consumer());
        }
        nodes
    }

    /// A call to the workloads of a Service, through its balancer or in proportion to their replicas.
    fn call_step(&self, group: &[WorkloadId]) -> Value {
        let call = |id: WorkloadId| {
            let node = &self.workloads[id].node_name;
            match self.workloads[id].role {
                Role::Cache if !self.is_store(id) => {
                    json!({ "cached": node, "load": [{ "wait": "1ms" }] })
                }
                Role::Broker => json!({ "publish": node, "to": node }),
                _ => json!({ "call": node }),
            }
        };
        if let Some(split) = self.split_of(group) {
            return json!({ "call": split.balancer_node });
        }
        if let [only_workload] = group {
            return call(*only_workload);
        }
        let branch = |id: &WorkloadId| json!({ "weight": self.workloads[*id].initial_replicas(), "do": [call(*id)] });
        json!({ "branch": group.iter().map(branch).collect::<Vec<_>>() })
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
