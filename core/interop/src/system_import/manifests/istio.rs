//! Applies Istio policies to the calls of a scenario.

use std::collections::{BTreeMap, BTreeSet};

use netsplit_scenario::scenario::Provenance::Declared;
use serde_json::{Value, json};

use super::kubernetes::{kind, resource_name};
use super::system::{DeclaredSystem, Service, list_items, printable};
use crate::config_import;
use crate::system_import::draft::ScenarioDraft;

impl DeclaredSystem {
    /// Sets the policies of `calls`, which are pairs of nodes.
    pub(super) fn apply_mesh(
        &mut self,
        draft: &mut ScenarioDraft,
        calls: &BTreeSet<(String, String)>,
    ) {
        if self.istio_resources.is_empty() {
            return;
        }
        self.check_mesh();
        let import = match config_import::import_mesh(&json!(self.istio_resources).to_string()) {
            Ok(import) if !import.policies.is_empty() => import,
            result => {
                let cause = match result {
                    Ok(empty_import) => empty_import.notes.into_iter().next(),
                    Err(refusal) => Some(refusal.to_string()),
                };
                let note = cause.map(|cause| format!("No Istio policy was imported: {cause}"));
                return self.notes.general.extend(note);
            }
        };
        let mut used_policies = BTreeSet::new();
        for (from, to) in calls {
            let names = self.policy_names_for_call(&import.policies, from, to);
            let is_default = |name: &&&String| !name.contains(':') || name.contains(":default");
            if let Some(name) = names.iter().find(is_default).or(names.first()) {
                self.set_policy(draft, &format!("{from}->{to}"), &import.policies[*name]);
                used_policies.insert(*name);
            }
        }
        for name in import.policies.keys().filter(|name| !used_policies.contains(name)) {
            let introduction = "These Istio policies are not simulated, because no call targets their host or because another route takes precedence";
            self.notes.add_to_list(introduction, name);
        }
        let notes = import.notes.iter().map(|note| format!("Istio: {note}"));
        self.notes.general.extend(notes);
    }

    /// Applies an Istio policy to a call. A timeout inferred from traces takes precedence. So does an inferred retry policy, unless Istio also retries
    /// errors.
    fn set_policy(&mut self, draft: &mut ScenarioDraft, call: &str, policy: &Value) {
        let path = format!("calls.{call}");
        let traced_policy = draft.scenario["calls"][call].clone();
        if traced_policy.is_null() {
            return draft.set(&path, policy.clone(), Declared);
        }
        let retry = &policy["retry"];
        let retries_errors = retry["attempts"].as_u64()
            >= traced_policy["retry"]["attempts"].as_u64()
            && (retry["on"].is_null() || list_items(&retry["on"]).contains(&json!("error")));
        for (key, value) in policy.as_object().into_iter().flatten() {
            if traced_policy[key].is_null() || key == "retry" && retries_errors {
                draft.set(&format!("{path}.{key}"), value.clone(), Declared);
            } else {
                let introduction = "These policies are taken from the traces instead of from Istio";
                self.notes.add_to_list(introduction, &format!("{key} of {call}"));
            }
        }
    }

    /// The names of the policies that apply to a call. Caller-specific policies take precedence over policies for all callers.
    fn policy_names_for_call<'a>(
        &self,
        policies: &'a BTreeMap<String, Value>,
        from: &str,
        to: &str,
    ) -> Vec<&'a String> {
        let is_callee = |id: &usize| self.workloads[*id].node_name.as_deref() == Some(to);
        let selects_callee = |service: &&Service| service.workloads.iter().any(is_callee);
        let mut hosts = Vec::new();
        for Service { id, .. } in self.services.iter().filter(selects_callee) {
            let namespace = id.namespace.as_deref().unwrap_or("default");
            hosts.extend([id.name.clone(), format!("{}.{namespace}", id.name)]);
        }
        // A traced service may have rules but no manifest.
        hosts.extend([to, to.strip_suffix("-default").unwrap_or(to)].map(str::to_owned));
        let callers =
            self.workloads.iter().filter(|workload| workload.node_name.as_deref() == Some(from));
        let callers = callers.filter_map(|workload| workload.labels.get("app"));
        let prefixes = callers.map(|app| format!("{app}-to-")).chain([String::new()]);
        let mut candidates = prefixes.map(|prefix| {
            let is_for_host = |name: &&String| {
                let host =
                    name.split(':').next().and_then(|callee| callee.strip_prefix(prefix.as_str()));
                hosts.iter().any(|candidate| Some(candidate.as_str()) == host)
            };
            policies.keys().filter(is_for_host).collect::<Vec<_>>()
        });
        candidates.find(|names| !names.is_empty()).unwrap_or_default()
    }

    /// Reports conflicting rules, and any routing that the scenario cannot express.
    fn check_mesh(&mut self) {
        let mut owners = BTreeMap::new();
        for resource in &self.istio_resources {
            let id = resource_name(resource);
            let kind = kind(resource);
            let spec = &resource["spec"];
            let hosts = list_items(&spec["hosts"]).iter().chain([&spec["host"]]);
            let is_scoped = spec["gateways"].is_array() || spec["workloadSelector"].is_object();
            for host in hosts.filter_map(Value::as_str).filter(|_| !is_scoped) {
                if let Some(first_name) =
                    owners.insert((kind, id.namespace.clone(), host), id.name.clone())
                {
                    let second_name = &id.name;
                    let host = printable(host);
                    self.notes.add_mistake(&format!(
                        "{kind} {first_name} and {kind} {second_name} both configure the host {host}"
                    ));
                }
            }
            let routes = list_items(&spec["http"]);
            for route in routes {
                if route["fault"].is_object() {
                    let introduction = "The fault injection of these VirtualServices is not simulated; add a fault to the scenario instead";
                    self.notes.add_to_list(introduction, &id.name);
                }
                if self.handled_routes.contains(route) {
                    continue;
                }
                let destinations = list_items(&route["route"]);
                if destinations.len() > 1 {
                    let weights = destinations.iter().map(|route| {
                        let destination = &route["destination"];
                        let name = destination["subset"]
                            .as_str()
                            .or(destination["host"].as_str())
                            .unwrap_or_default();
                        format!("{} {} %", printable(name), route["weight"].as_u64().unwrap_or(0))
                    });
                    let name = &id.name;
                    let weights = weights.collect::<Vec<_>>().join(", ");
                    self.notes.general.push(format!("The weights of VirtualService {name} ({weights}) are not simulated; traffic is split by replica count instead. Traffic weights are simulated only on a default route with one simulated workload per destination, and only if the service has no capacity estimated from traces and consumes no topic."));
                } else if destinations
                    .iter()
                    .any(|route| route["destination"]["subset"].is_string())
                {
                    let introduction = "Routing to DestinationRule subsets is not simulated for these VirtualServices";
                    self.notes.add_to_list(introduction, &id.name);
                }
            }
            if routes.iter().rev().skip(1).any(|route| list_items(&route["match"]).is_empty()) {
                let name = &id.name;
                self.notes.add_mistake(&format!(
                    "VirtualService {name} has an unreachable route, because an earlier route matches every request"
                ));
            }
        }
    }
}
