//! A format-independent model of the workloads and Services that manifests declare.

use std::collections::{BTreeMap, BTreeSet};

use netsplit_base::params::{join_names, shorten};
use netsplit_scenario::runner;
use netsplit_scenario::scenario::PossibleRole;
use netsplit_scenario::scenario::Provenance::Declared;
use serde_json::{Value, json};

use super::addresses::{Address, Reference};
use super::cluster_options::LaunchOption;
use super::duties::Duty;
use super::ensembles::Ensemble;
use super::images::{Product, Role};
use super::lag::NO_SUBSCRIPTION_NOTE;
use super::resources::CpuRequests;
use super::subsets::TrafficSplit;
use crate::system_import::draft::ScenarioDraft;
use crate::system_import::report::{FitReport, WorkloadRead};

/// The note that precedes the list of stores whose settings are ignored.
pub(super) const STORE_SETTINGS_NOTE: &str = "CPU, probe and rollout settings are imported only for services, so they are ignored for these databases, caches, brokers and balancers";

/// An index into [`DeclaredSystem::workloads`].
pub(super) type WorkloadId = usize;

/// The name of a resource.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Default, Debug)]
pub(super) struct NamespacedName {
    pub(super) name: String,
    pub(super) namespace: Option<String>,
}

impl NamespacedName {
    /// Whether the resource may be in `namespace`. A missing namespace on either side matches any namespace.
    pub(super) fn may_be_in_namespace(&self, namespace: Option<&str>) -> bool {
        (self.namespace.as_deref().zip(namespace)).is_none_or(|(declared, other)| declared == other)
    }

    /// The name, qualified by its namespace if it occurs more than once in `identities`.
    fn label<'a>(&self, identities: impl Iterator<Item = &'a Self>) -> String {
        let is_ambiguous = identities.filter(|other| other.name == self.name).count() > 1;
        match &self.namespace {
            Some(namespace) if is_ambiguous => format!("{}.{namespace}", self.name),
            _ => self.name.clone(),
        }
    }
}

/// A set of identical pods or containers.
#[derive(Default, Debug)]
pub(super) struct Workload {
    pub(super) id: NamespacedName,
    pub(super) kind: String,
    pub(super) role: Role,
    pub(super) product: Option<Product>,
    /// The base name of its image, which may name a product.
    pub(super) image_name: String,
    /// The id of the product whose worker its command runs.
    pub(super) task_queue: Option<&'static str>,
    /// True if the workload runs Redis Sentinel, and stores no data.
    pub(super) is_sentinel: bool,
    /// True for Redis and compatible caches, which can also hold a job queue.
    pub(super) holds_lists: bool,
    pub(super) duty: Duty,
    /// The image or build context, which tells which workloads run the same code.
    pub(super) code: Option<String>,
    /// True if its labels or variables ask a proxy such as Traefik for a route.
    pub(super) is_routed: bool,
    /// The Compose services that must run before it starts.
    pub(super) start_dependencies: Vec<String>,
    /// The host names that only this workload has for other services, in lower case, with the names of those services.
    pub(super) host_aliases: BTreeMap<String, String>,
    /// The names of its environment variables that set a retry, a limit or a timeout.
    pub(super) policy_variables: BTreeSet<String>,
    /// The declared replica count; `None` if the manifest does not set one.
    pub(super) replicas: Option<u32>,
    /// The number in the name of the first pod of a `StatefulSet`.
    pub(super) first_ordinal: u32,
    pub(super) labels: BTreeMap<String, String>,
    /// Fields of a scenario's service, such as `cpu`.
    pub(super) settings: BTreeMap<&'static str, Value>,
    /// The service names that the workload's environment variables configure for tracing.
    pub(super) traced_as: Vec<String>,
    pub(super) addresses: Vec<Address>,
    /// If it has a `product`: the words of its arguments and environment, in lower case. They are never reported.
    pub(super) launch_words: Vec<String>,
    /// The settings in its arguments and, if it has a `product`, in its environment.
    pub(super) launch_options: Vec<LaunchOption>,
    /// The hosts that its commands make `MongoDB` arbiters.
    pub(super) arbiter_hosts: Vec<String>,
    pub(super) cpu_requests: CpuRequests,
    /// The number of replicas that an autoscaler without a usable metric enforces.
    pub(super) enforced_replicas: Option<u32>,
    /// The name of the workload's node in the scenario.
    pub(super) node_name: Option<String>,
}

impl Workload {
    /// The number of replicas at the start, which an autoscaler keeps within its bounds.
    pub(super) fn initial_replicas(&self) -> u32 {
        let declared_count = self.enforced_replicas.or(self.replicas).unwrap_or(1);
        match self.autoscale_bounds() {
            Some((min, max)) if declared_count > 0 => declared_count.min(max).max(min),
            _ => declared_count,
        }
    }

    pub(super) fn has_code_of(&self, other: &Self) -> bool {
        self.code.is_some() && self.code == other.code
    }

    pub(super) fn autoscale_bounds(&self) -> Option<(u32, u32)> {
        let autoscale = self.settings.get("autoscale")?;
        whole_number(&autoscale["min"]).zip(whole_number(&autoscale["max"]))
    }
}

/// A name under which workloads are reached.
#[derive(Default, Debug)]
pub(super) struct Service {
    pub(super) id: NamespacedName,
    /// Further host names.
    pub(super) aliases: Vec<String>,
    pub(super) workloads: Vec<WorkloadId>,
    /// True if the Service is reachable from outside the cluster.
    pub(super) is_exposed: bool,
}

/// Findings for the report.
#[derive(Default, Debug)]
pub(super) struct Notes {
    mistakes: Vec<String>,
    /// Lists of names, keyed by the sentence that introduces each list in the report.
    names_by_introduction: BTreeMap<&'static str, BTreeSet<String>>,
    /// The keys that are not modelled, each with the resources that have it.
    owners_by_unread_key: BTreeMap<String, BTreeSet<String>>,
    pub(super) general: Vec<String>,
}

impl Notes {
    pub(super) fn add_mistake(&mut self, sentence: &str) {
        self.mistakes.push(format!("Mistake: {sentence}."));
    }

    pub(super) fn add_to_list(&mut self, introduction: &'static str, name: &str) {
        let names = self.names_by_introduction.entry(introduction).or_default();
        names.insert(name.to_owned());
    }

    pub(super) fn add_unread_key(&mut self, path: String, owner: &str) {
        self.owners_by_unread_key.entry(path).or_default().insert(owner.to_owned());
    }

    fn unread_keys_note(&self) -> Option<String> {
        let describe = |(path, owners): (&String, &BTreeSet<String>)| {
            format!("`{path}` ({})", join_names(owners.iter().map(String::as_str)))
        };
        let keys: Vec<_> = self.owners_by_unread_key.iter().map(describe).collect();
        (!keys.is_empty()).then(|| format!("These keys are not modelled: {}.", keys.join("; ")))
    }
}

/// Everything that the manifests declare.
#[derive(Default, Debug)]
pub(crate) struct DeclaredSystem {
    pub(super) workloads: Vec<Workload>,
    pub(super) services: Vec<Service>,
    pub(super) references: BTreeSet<Reference>,
    /// The broker of each consumer.
    pub(super) subscriptions: BTreeMap<WorkloadId, WorkloadId>,
    /// The workloads whose role the manifests leave open.
    pub(super) possible_roles: BTreeMap<WorkloadId, PossibleRole>,
    /// Pairs of a workload and an in-cluster host name that it refers to, but that matches no Service.
    pub(super) unresolved_hosts: BTreeSet<(WorkloadId, String)>,
    pub(super) ensembles: Vec<Ensemble>,
    /// Istio's resources.
    pub(super) istio_resources: Vec<Value>,
    /// The balancers that represent Istio's weighted routes.
    pub(super) traffic_splits: Vec<TrafficSplit>,
    /// The routes that are simulated, or compared with traces.
    pub(super) handled_routes: Vec<Value>,
    pub(super) notes: Notes,
}

impl DeclaredSystem {
    pub(super) fn workload_label(&self, workload: WorkloadId) -> String {
        let identities = self.workloads.iter().map(|workload| &workload.id);
        self.workloads[workload].id.label(identities)
    }

    fn service_label(&self, service: usize) -> String {
        let identities = self.services.iter().map(|service| &service.id);
        self.services[service].id.label(identities)
    }

    /// Applies the replicas and settings of workloads to a service node. Several workloads are treated as versions of one service, and the one with
    /// the most replicas supplies the settings. A capacity that was fitted to traces is kept.
    pub(super) fn apply_declared_settings(
        &mut self,
        draft: &mut ScenarioDraft,
        node: &str,
        ids: &[WorkloadId],
        has_capacity: bool,
    ) {
        let workloads: Vec<_> = ids.iter().map(|id| &self.workloads[*id]).collect();
        let Some(largest_workload) =
            workloads.iter().rev().max_by_key(|workload| workload.initial_replicas())
        else {
            return;
        };
        let mut settings = largest_workload.settings.clone();
        if workloads.iter().any(|workload| workload.settings != settings) {
            let introduction = "Each of these nodes combines several workloads with different settings, and uses the settings of the workload with the most replicas";
            self.notes.add_to_list(introduction, node);
        }
        if let Some(autoscale) = settings.get_mut("autoscale") {
            let bounds = (workloads.iter()).map(|workload| {
                workload
                    .autoscale_bounds()
                    .unwrap_or((workload.initial_replicas(), workload.initial_replicas()))
            });
            autoscale["min"] = json!(bounds.clone().map(|(min, _)| u64::from(min)).sum::<u64>());
            autoscale["max"] = json!(bounds.map(|(_, max)| u64::from(max)).sum::<u64>());
        }
        let total_replicas: u64 =
            workloads.iter().map(|workload| u64::from(workload.initial_replicas())).sum();
        let traced_replicas = draft.scenario["nodes"][node]["replicas"].as_u64();
        let omits_replicas = |workload: &&Workload| workload.replicas.is_none();
        if !workloads.iter().all(omits_replicas) || total_replicas > traced_replicas.unwrap_or(1) {
            settings.insert("replicas", json!(total_replicas));
        }
        if has_capacity {
            settings.retain(|field, _| !matches!(*field, "replicas" | "cpu" | "autoscale"));
            let introduction = "The capacity of these services is measured from traces, so the replicas, CPU and autoscalers in their manifests are ignored";
            self.notes.add_to_list(introduction, node);
        }
        for (field, value) in settings {
            draft.set(&format!("nodes.{node}.{field}"), value, Declared);
        }
    }

    /// Removes and reports the declared settings that a scenario cannot have.
    pub(super) fn remove_invalid(&mut self, draft: &mut ScenarioDraft) {
        while let Err(issues) = draft.document().and_then(|document| runner::plan(&document)) {
            let mut has_removed = false;
            for issue in &issues.0 {
                let prefix_ends = issue.path.match_indices('.').map(|(end, _)| end);
                let mut ancestors =
                    prefix_ends.chain([issue.path.len()]).map(|end| &issue.path[..end]);
                let provenance_by_path = &draft.scenario["provenance"];
                if let Some(path) = ancestors.find(|path| provenance_by_path[*path] == "declared") {
                    let issue_path = &issue.path;
                    let problem = &issue.problem;
                    // An imported lag threshold is always in range, so the only possible problem is a missing subscription.
                    match issue_path.strip_suffix(".autoscale.lag") {
                        Some(node) => self
                            .notes
                            .add_to_list(NO_SUBSCRIPTION_NOTE, node.trim_start_matches("nodes.")),
                        None => self
                            .notes
                            .add_mistake(&format!("{issue_path}: {problem}; {path} is left out")),
                    }
                    draft.remove(path);
                    has_removed = true;
                }
            }
            if !has_removed {
                return;
            }
        }
    }

    /// Adds the workloads, addresses and findings to a report. Mistakes come first.
    pub(crate) fn add_to_report(mut self, report: &mut FitReport) {
        self.report_unread();
        for (id, workload) in self.workloads.iter().enumerate() {
            let cpu = |field: &str| workload.settings.get("cpu")?[field].as_f64();
            let summary = WorkloadRead {
                kind: workload.kind.clone(),
                replicas: workload.replicas.unwrap_or(1),
                cpu_request: cpu("request"),
                cpu_limit: cpu("limit"),
                node: workload.node_name.clone(),
            };
            report.workloads.insert(self.workload_label(id), summary);
        }
        for (id, service) in self.services.iter().enumerate() {
            let workload_labels = service.workloads.iter().map(|id| self.workload_label(*id));
            (report.selectors).insert(self.service_label(id), workload_labels.collect());
        }
        let edge = |from: WorkloadId, to: &str| format!("{} -> {to}", self.workload_label(from));
        let addresses = self.references.iter().filter(|reference| reference.is_address);
        let edges: BTreeSet<_> = addresses.map(|it| (it.from, it.service)).collect();
        report.addresses =
            (edges.iter().map(|(from, to)| edge(*from, &self.service_label(*to)))).collect();
        let unresolved = self.unresolved_hosts.iter();
        report.unknown_addresses = unresolved.map(|(from, to)| edge(*from, to)).collect();
        if report.traces == 0 {
            report.services = report.selectors.keys().cloned().collect();
            let edges = report.addresses.iter();
            report.edges = edges.map(|edge| (edge.clone(), 0)).collect();
        }
        let lists = self.notes.names_by_introduction.iter().map(|(introduction, names)| {
            let names = join_names(names.iter().map(String::as_str));
            format!("{introduction}: {names}.")
        });
        report.notes.extend(lists.chain(self.notes.unread_keys_note()).chain(self.notes.general));
        report.notes.splice(0..0, self.notes.mistakes);
    }
}

/// The items of a list; none for any other value.
pub(super) fn list_items(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

/// The entries of a map whose values are scalars, as text.
pub(super) fn scalar_entries(value: &Value) -> BTreeMap<String, String> {
    let entries = value.as_object().into_iter().flatten();
    let entries = entries.filter_map(|(key, value)| Some((key.clone(), scalar_text(value)?)));
    entries.collect()
}

/// A scalar as text.
pub(super) fn scalar_text(value: &Value) -> Option<String> {
    match value {
        Value::String(text) => Some(text.clone()),
        Value::Number(_) | Value::Bool(_) => Some(value.to_string()),
        _ => None,
    }
}

/// Parses a whole number, which may be given as a string.
pub(super) fn whole_number(value: &Value) -> Option<u32> {
    scalar_text(value)?.trim().parse().ok()
}

/// A name that is safe to print.
pub(super) fn printable(name: &str) -> String {
    if name.len() <= 253 && name.bytes().all(|byte| byte.is_ascii_graphic()) {
        return name.to_owned();
    }
    shorten(name)
}
