//! Builds a scenario from manifests alone. The nodes are declared, but the calls, service times and load are assumed.

use std::collections::{BTreeMap, BTreeSet};

use netsplit_base::params::{Field, Issues, shorten};
use netsplit_scenario::runner;
use netsplit_scenario::scenario::Provenance::{Assumed, Declared};
use serde_json::{Value, json};

use super::duties::Duty;
use super::images::{Product, Role};
use super::system::{DeclaredSystem, STORE_SETTINGS_NOTE, WorkloadId};
use super::topology::CallGraph;
use crate::system_import::draft::ScenarioDraft;
use crate::system_import::slug::SlugAllocator;
use crate::system_import::{FileRead, FitReport, Model};

const ASSUMPTIONS_NOTE: &str = "Manifests do not specify the request rate, service times or calls between services, so the importer assumes all three. An address in a workload's configuration, a `depends_on` entry or a proxy's presence does not prove a call. Connect the nodes in the editor, or import traces to infer the calls between them.";

const CLIENT: &str = "users";

/// The requests that a proxy can hold at once: nginx's default `worker_connections`.
const PROXY_CONCURRENCY: u32 = 512;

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
        let (entry, calls) = self.infer_topology();
        self.record_possible_roles(&mut draft);
        self.report_unreachable(entry, &calls);
        for id in 0..self.workloads.len() {
            self.add_node(&mut draft, id, &calls);
        }
        self.add_ensembles(&mut draft);
        self.add_products(&mut draft);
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
                // A product brings the retries of its driver.
                if draft.scenario["nodes"][&to]["product"].is_null() {
                    draft.set(&format!("calls.{from}->{to}.retry.attempts"), json!(3), Assumed);
                }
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

    /// Stores the open roles in the scenario, so that a result that rests on one is inconclusive.
    fn record_possible_roles(&mut self, draft: &mut ScenarioDraft) {
        for (id, role) in &self.possible_roles {
            if let Some(node) = &self.workloads[*id].node_name {
                draft.scenario["recorded"]["possible_roles"][node] = role.write();
                self.notes.general.push(role.sentence(node));
            }
        }
    }

    fn report_unreachable(&mut self, entry: Option<WorkloadId>, calls: &CallGraph) {
        let mut reachable = BTreeSet::new();
        let mut pending = Vec::from_iter(entry);
        while let Some(id) = pending.pop() {
            if reachable.insert(id) {
                let splits =
                    self.traffic_splits.iter().filter(|split| split.workloads.contains(&id));
                pending.extend(splits.flat_map(|split| &split.workloads));
                pending.extend(calls.get(&id).into_iter().flatten().flatten());
            }
        }
        for id in (0..self.workloads.len()).filter(|id| !reachable.contains(id)) {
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
            Role::Broker => self.broker_node(draft, id, &node),
            _ => self.application_node(id, calls.get(&id).map_or(&[], Vec::as_slice)),
        };
        let is_service = node_json["kind"] == "service";
        if label != node {
            node_json["label"] = json!(shorten(&label));
        }
        draft.set(&path, node_json, Assumed);
        if is_service {
            return self.apply_declared_settings(draft, &node, &[id], false);
        }
        let workload = &self.workloads[id];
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

    /// A broker with one topic, which goes to its consumers, or to a placeholder if it has none.
    fn broker_node(&mut self, draft: &mut ScenarioDraft, id: WorkloadId, node: &str) -> Value {
        let consumers = self.consumers_of(id).filter_map(|id| self.workloads[id].node_name.clone());
        let mut consumers: Vec<_> = consumers.collect();
        if consumers.is_empty() {
            consumers.push(draft.add_placeholder_consumer().to_owned());
        }
        let mut broker = json!({ "kind": "broker", "topics": { node: { "to": consumers } } });
        let workload = &mut self.workloads[id];
        if workload.product != Some(Product::Kafka) {
            broker["topics"][node]["delivery"] = json!("queue");
        }
        if workload.is_redis_queue() {
            let option_count = workload.launch_options.len();
            workload.launch_options.retain(|option| !option.enables_append_only_file());
            if workload.launch_options.len() == option_count {
                broker["keeps"] = json!("memory");
            }
        }
        broker
    }

    /// A service that makes all of its calls, or a proxy that makes one of them.
    fn application_node(&self, id: WorkloadId, callees: &[Vec<WorkloadId>]) -> Value {
        let workload = &self.workloads[id];
        let calls = callees.iter().map(|group| self.call_step(group));
        let backends = callees.iter().flatten().map(|id| &self.workloads[*id]);
        if workload.duty != Duty::Proxy
            || callees.is_empty()
            || backends.clone().any(|backend| backend.role != Role::Service)
        {
            let steps =
                [json!({ "work": "1ms" }), json!({ "wait": "4ms" })].into_iter().chain(calls);
            return json!({ "kind": "service", "handlers": { "any": steps.collect::<Value>() } });
        }
        // Only a service can have a CPU limit, an autoscaler, and replicas that leave the rotation.
        let needs_service = workload.initial_replicas() > 1
            || ["cpu", "autoscale"].iter().any(|key| workload.settings.contains_key(key))
            || callees.iter().any(|group| self.split_of(group).is_some())
            || backends.clone().any(|backend| backend.duty == Duty::Proxy);
        if needs_service {
            let routes: Value = calls.map(|call| json!({ "do": [call] })).collect();
            let steps = json!([{ "work": "0.1ms" }, { "branch": routes }]);
            return json!({ "kind": "service", "concurrency": PROXY_CONCURRENCY, "handlers": { "any": steps } });
        }
        let pools = backends.filter_map(|backend| Some((backend.node_name.clone()?, 1)));
        json!({ "kind": "balancer", "to": pools.collect::<BTreeMap<_, _>>() })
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
