//! Matches traced services with workloads by name, and adds the declared settings to a fitted scenario.

use std::collections::BTreeSet;

use super::images::Role;
use super::self_time::{self, ServicePool};
use super::system::{DeclaredSystem, STORE_SETTINGS_NOTE, Workload, WorkloadId};
use super::top::TopSamples;
use crate::system_import::draft::ScenarioDraft;
use crate::system_import::fit::graph::Node;
use crate::system_import::fit::scenario::TraceFit;
use crate::system_import::traces::{self, NameInterner};

/// Labels that name an application.
const APP_LABELS: [&str; 6] = [
    "app",
    "app.kubernetes.io/name",
    "service.istio.io/canonical-name",
    "app.kubernetes.io/component",
    "name",
    "service",
];

/// Normalises a name for fuzzy matching: lower case, without punctuation or a trailing `service` or `svc`.
fn normalize_name(name: &str) -> String {
    let letters = name.chars().filter(char::is_ascii_alphanumeric);
    let name = letters.collect::<String>().to_ascii_lowercase();
    let stem = name.strip_suffix("service").or(name.strip_suffix("svc"));
    stem.filter(|stem| !stem.is_empty()).unwrap_or(&name).to_owned()
}

impl DeclaredSystem {
    /// Adds the manifests to a scenario that was fitted to traces.
    pub(crate) fn apply_to_traced_draft(
        &mut self,
        draft: &mut ScenarioDraft,
        fit: TraceFit<'_>,
        names: &NameInterner,
        top: &TopSamples,
    ) {
        let nodes = fit.graph.nodes.iter().enumerate();
        let mut nodes: Vec<_> = nodes
            .filter(|(_, node)| draft.scenario["nodes"].get(&node.id).is_some())
            .map(|(id, node)| (id, node, Vec::new()))
            .collect();
        // Match exact names first, so that a fuzzy match cannot claim another service's workload.
        for is_exact in [true, false] {
            for (_, node, matched_workloads) in
                nodes.iter_mut().filter(|(_, _, workloads)| workloads.is_empty())
            {
                *matched_workloads = self.matching_workloads(node, is_exact);
                for id in matched_workloads {
                    self.workloads[*id].node_name = Some(node.id.clone());
                }
            }
        }
        let mut pools = self.add_traced_splits(draft, fit, names);
        for (traced, node, matched_workloads) in nodes {
            if matched_workloads.is_empty() {
                let introduction = "These services and dependencies appear in the traces but match no workload in the manifests";
                self.notes.add_to_list(introduction, &node.label);
            } else if !pools.iter().any(|pool| pool.traced_node == traced) {
                self.attach_workloads(draft, node, &matched_workloads);
                let name = node.id.clone();
                let share = 1.0;
                pools.push(ServicePool { name, traced_node: traced, traffic_ratio: share });
            }
        }
        for id in 0..self.workloads.len() {
            if self.workloads[id].node_name.is_none() && !self.report_if_not_simulated(id) {
                let label = self.workload_label(id);
                self.notes.add_to_list(
                    "These workloads match no service in the traces, so they are not simulated",
                    &label,
                );
            }
        }
        let kind = |node: &String| &draft.scenario["nodes"][node]["kind"];
        let calls: BTreeSet<_> = (draft.links().into_iter())
            .filter(|(from, to)| kind(to) == "service" && kind(from) != "broker")
            .collect();
        self.apply_mesh(draft, &calls);
        self.remove_invalid(draft);
        self.split_self_times(draft, fit, pools, top);
    }

    /// Splits self time into CPU time and waiting: by measured usage, or else by assumption if a CPU is declared.
    fn split_self_times(
        &mut self,
        draft: &mut ScenarioDraft,
        fit: TraceFit<'_>,
        pools: Vec<ServicePool>,
        top: &TopSamples,
    ) {
        let usage = self.cpu_usage_by_node(top);
        for pool in pools {
            match usage.get(&pool.name) {
                Some(usage) if self.apply_usage(draft, fit, &pool, *usage) => continue,
                None if !top.is_empty() => {
                    let introduction =
                        "The `kubectl top` output gives no CPU usage for these nodes";
                    self.notes.add_to_list(introduction, &pool.name);
                }
                _ => {}
            }
            let has_cpu =
                draft.scenario["provenance"][format!("nodes.{}.cpu", pool.name)] == "declared";
            if has_cpu && self_time::split_by_assumption(draft, fit, &pool) {
                let label = &fit.graph.nodes[pool.traced_node].label;
                self.notes.add_to_list(self_time::ASSUMED_SPLIT_NOTE, label);
            }
        }
    }

    fn attach_workloads(
        &mut self,
        draft: &mut ScenarioDraft,
        node: &Node,
        workloads: &[WorkloadId],
    ) {
        if workloads.iter().any(|id| self.ensemble_of(*id).is_some()) {
            let introduction = "These clusters keep the behaviour that the traces show, so their replication and failover are not modelled";
            return self.notes.add_to_list(introduction, &node.label);
        }
        let fitted_node = &draft.scenario["nodes"][&node.id];
        if fitted_node["kind"] != "service" {
            return self.notes.add_to_list(STORE_SETTINGS_NOTE, &node.label);
        }
        let traced_replicas = fitted_node["replicas"].clone();
        self.apply_declared_settings(draft, &node.id, workloads, node.capacity_limit.is_some());
        if node.instance_count > 0
            && draft.scenario["nodes"][&node.id]["replicas"] != traced_replicas
        {
            let introduction = "The traces and the manifests disagree on the replica count of these services, so the count in the manifests is used";
            self.notes.add_to_list(introduction, &node.label);
        }
    }

    /// Finds the unassigned workloads that match a traced node, trying the most reliable kind of name first.
    fn matching_workloads(&self, node: &Node, is_exact: bool) -> Vec<WorkloadId> {
        let label = node.label.strip_prefix("unknown_service:").unwrap_or(&node.label);
        let mut parts = label.split(['.', ':', '/']);
        let name_and_namespace = (parts.next().unwrap_or_default(), parts.next());
        let is_traced = node.role == traces::Role::Service && node.instance_count > 0;
        let host = node.address.split(['.', ':', ' ']).next().unwrap_or_default();
        let is_store =
            |id: &WorkloadId| matches!(self.workloads[*id].role, Role::Database | Role::Cache);
        let is_available = |id: &WorkloadId| {
            let workload = &self.workloads[*id];
            let allows_fuzzy_match = workload.role == Role::Service || !is_traced;
            workload.node_name.is_none()
                && workload.initial_replicas() > 0
                && (is_exact || allows_fuzzy_match)
        };
        let names = [(host, None), (label, None), name_and_namespace].into_iter();
        for (name, namespace) in names.filter(|(name, _)| !name.is_empty()) {
            let is_match = |other: &String| {
                other == name || !is_exact && normalize_name(other) == normalize_name(name)
            };
            let workloads_where = |predicate: &dyn Fn(&Workload) -> bool| -> Vec<_> {
                (0..self.workloads.len()).filter(|id| predicate(&self.workloads[*id])).collect()
            };
            let services = self.services.iter().filter(|service| {
                is_match(&service.id.name) || service.aliases.iter().any(is_match)
            });
            let selected_workloads: BTreeSet<_> =
                services.flat_map(|service| service.workloads.iter().copied()).collect();
            let by_name = [
                workloads_where(&|workload| workload.traced_as.iter().any(is_match)),
                selected_workloads.into_iter().collect(),
                workloads_where(&|workload| is_match(&workload.id.name)),
            ];
            let by_label = APP_LABELS.map(|key| {
                workloads_where(&|workload| workload.labels.get(key).is_some_and(is_match))
            });
            for mut candidates in by_name.into_iter().chain(by_label) {
                // Match `host` only against stores: it may really be a database name, and an application may have the same name.
                candidates.retain(|id| is_available(id) && (name != host || is_store(id)));
                // Prefer the traced namespace, but accept another, because the traces and manifests may come from different namespaces.
                let namespace_of = |id: &WorkloadId| self.workloads[*id].id.namespace.as_deref();
                let best_candidate = candidates
                    .iter()
                    .find(|id| namespace_of(id) == namespace)
                    .or(candidates.first());
                if let Some(best_namespace) = best_candidate.map(namespace_of) {
                    candidates
                        .retain(|id| self.workloads[*id].id.may_be_in_namespace(best_namespace));
                    return candidates;
                }
            }
        }
        Vec::new()
    }
}
