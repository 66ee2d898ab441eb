//! Assembles a scenario from the fitted nodes, handlers and request rates.

use std::collections::{BTreeMap, BTreeSet};

use netsplit_scenario::scenario::Provenance::{Assumed, Measured};
use serde_json::{Map, Value, json};

use super::capacity::Capacity;
use super::graph::{EndpointId, Graph, Node, NodeId};
use super::handler::{Handlers, format_percent};
use super::load::Load;
use super::queueing::Resource;
use super::statistics::{SortedSamples, rounded_span};
use crate::system_import::draft::ScenarioDraft;
use crate::system_import::traces::{Role, Visit, Visits};

/// Minimum number of threads that a replica is assumed to have; it is Tomcat's default.
const MIN_THREADS: f64 = 200.0;

/// Caps the replica count that is inferred from instance names.
pub(super) const MAX_REPLICAS: usize = 50;

/// The minimum number of requests needed to conclude that a service has one replica. Fewer could all reach the same replica by chance.
const MIN_REQUESTS: usize = 10;

/// The target number of visits in one run. The resulting request count is then clamped to a reasonable range.
const VISIT_BUDGET: f64 = 40_000.0;

/// The HTTP methods that do not change data.
const READ_METHODS: [&str; 3] = ["GET", "HEAD", "OPTIONS"];
const WRITE_METHODS: [&str; 4] = ["POST", "PUT", "PATCH", "DELETE"];

/// The visits, and what was estimated from them.
#[derive(Clone, Copy)]
pub(crate) struct TraceFit<'a> {
    pub(crate) visits: &'a Visits,
    pub(crate) graph: &'a Graph,
    pub(crate) load: &'a Load,
    pub(crate) capacity: &'a Capacity,
}

impl<'a> TraceFit<'a> {
    pub(crate) fn build_draft(self) -> ScenarioDraft {
        let handlers = Handlers::new(self.visits, self.graph);
        let mut draft = ScenarioDraft::default();
        let mut by_node = BTreeMap::<_, Vec<_>>::new();
        let calls = self.reachable_call_graph(&handlers);
        for endpoint in calls.keys() {
            by_node.entry(self.graph.endpoints[*endpoint].node).or_default().push(*endpoint);
        }
        for (node, endpoints) in &by_node {
            self.add_node(&mut draft, &self.graph.nodes[*node], endpoints, &handlers);
        }
        let node_of = |endpoint: &EndpointId| self.graph.endpoints[*endpoint].node;
        for (caller, callees) in &calls {
            for callee in callees {
                self.add_link(&mut draft, (node_of(caller), node_of(callee)));
            }
        }
        self.add_workloads(&mut draft);
        self.set_duration_and_slos(&mut draft);
        draft
    }

    fn add_link(self, draft: &mut ScenarioDraft, link: (NodeId, NodeId)) {
        let [from, to] = [link.0, link.1].map(|node| &self.graph.nodes[node].id);
        let latency = rounded_span(self.graph.link_latencies[&link]).to_string();
        let path = format!("network.links.{from}->{to}.latency");
        draft.set(&path, json!(latency), Measured);
        let Some(policy) = self.graph.failure_handling.policies.get(&link) else {
            return;
        };
        let path = |key: &str| format!("calls.{from}->{to}.{key}");
        if let Some(timeout) = policy.timeout {
            draft.set(&path("timeout"), json!(rounded_span(timeout).to_string()), Measured);
        }
        if let Some(retry) = policy.retry {
            let provenance = if retry.is_limit { Measured } else { Assumed };
            draft.set(&path("retry"), retry.settings(), provenance);
        }
    }

    /// Maps each endpoint that is reachable from an entry point to the endpoints that it calls.
    fn reachable_call_graph(
        self,
        handlers: &Handlers<'_>,
    ) -> BTreeMap<EndpointId, BTreeSet<EndpointId>> {
        let mut pending_endpoints: Vec<_> =
            self.load.entry_points.iter().map(|entry| entry.endpoint).collect();
        let mut calls = BTreeMap::new();
        while let Some(endpoint) = pending_endpoints.pop() {
            calls.entry(endpoint).or_insert_with(|| {
                let callees = handlers.callees(endpoint);
                pending_endpoints.extend(&callees);
                callees
            });
        }
        calls
    }

    fn visits_of(self, endpoints: &'a [EndpointId]) -> impl Iterator<Item = &'a Visit> {
        let ids =
            endpoints.iter().flat_map(move |endpoint| &self.graph.endpoints[*endpoint].visits);
        ids.map(move |id| &self.visits[*id])
    }

    fn service_time(self, endpoints: &[EndpointId]) -> String {
        let ids = endpoints.iter().flat_map(|id| &self.graph.endpoints[*id].visits);
        let durations = ids
            .clone()
            .map(|id| self.graph.service_time(*id, self.visits[*id].duration, self.visits));
        let durations = SortedSamples::of(durations);
        self.graph.fit_distribution(&durations, ids.copied()).to_string()
    }

    /// The assumed thread count: ten times the mean number of requests in service (Little's law), so that the model does not add queueing of its own.
    fn assumed_thread_count(self, endpoints: &[EndpointId]) -> u32 {
        let busy_seconds: f64 =
            self.visits_of(endpoints).map(|visit| visit.duration as f64 / 1e9).sum();
        let trace_count: usize = self.load.entry_points.iter().map(|entry| entry.roots.len()).sum();
        let in_service = busy_seconds / trace_count as f64
            * self.load.total_rate()
            * self.capacity.peak_load_factor();
        ((in_service / 10.0).ceil() * 100.0).clamp(MIN_THREADS, 100_000.0) as u32
    }

    fn set_capacity_limits(self, draft: &mut ScenarioDraft, node: &Node, endpoints: &[EndpointId]) {
        let path = |key: &str| format!("nodes.{}.{key}", node.id);
        let resource = node.capacity_limit.map(|limit| limit.resource);
        if let Some(Resource::Threads(threads)) = resource {
            return draft.set(&path("concurrency"), json!(threads), Measured);
        }
        draft.set(&path("concurrency"), json!(self.assumed_thread_count(endpoints)), Assumed);
        if resource.is_some() {
            draft.set(&path("cpu"), json!({ "cores": 1 }), Measured);
        }
    }

    fn add_node(
        self,
        draft: &mut ScenarioDraft,
        node: &Node,
        endpoints: &[EndpointId],
        handlers: &Handlers<'_>,
    ) {
        let by_endpoint = |value: &dyn Fn(EndpointId) -> Value| -> Map<_, _> {
            let to_entry = |id: &EndpointId| (self.graph.endpoints[*id].id.clone(), value(*id));
            endpoints.iter().map(to_entry).collect()
        };
        let mut node_json = match node.role {
            Role::Service | Role::Telemetry => {
                json!({ "kind": "service", "handlers": by_endpoint(&|id| handlers.steps(id).into()) })
            }
            Role::Database => {
                let statements = by_endpoint(&|id| json!([{ "work": self.service_time(&[id]) }]));
                json!({ "kind": "database", "values": { "value": 0 }, "transactions": statements, "statement": "0s", "fsync": "0s" })
            }
            Role::Cache => {
                json!({ "kind": "cache", "work": self.service_time(endpoints), "warm": true, "ttl": null })
            }
            Role::Broker => {
                let has_untraced_consumers =
                    endpoints.iter().any(|id| handlers.callees(*id).is_empty());
                let placeholder = has_untraced_consumers.then(|| draft.add_placeholder_consumer());
                let topic = |id| {
                    let consumers = handlers.callees(id).into_iter();
                    let node = |consumer: EndpointId| self.graph.endpoints[consumer].node;
                    let mut subscribers: Vec<_> =
                        consumers.map(|consumer| &*self.graph.nodes[node(consumer)].id).collect();
                    subscribers.extend(placeholder.filter(|_| subscribers.is_empty()));
                    json!({ "to": subscribers, "parallel": MIN_THREADS as u32 })
                };
                json!({ "kind": "broker", "topics": by_endpoint(&topic) })
            }
        };
        if node.label != node.id {
            node_json["label"] = json!(node.label);
        }
        let path = format!("nodes.{}", node.id);
        draft.set(&path, node_json, Measured);
        self.set_capacity_limits(draft, node, endpoints);
        if node.role == Role::Service {
            let provenance = if node.instance_count > 1
                || node.instance_count == 1 && self.requests_to(endpoints) >= MIN_REQUESTS
            {
                Measured
            } else {
                Assumed
            };
            let replicas = node.instance_count.clamp(1, MAX_REPLICAS);
            return draft.set(&format!("{path}.replicas"), json!(replicas), provenance);
        }
        let error_count = self.visits_of(endpoints).filter(|visit| visit.is_error).count();
        if error_count > 0 {
            let error_percent =
                format_percent(error_count as f64 / self.visits_of(endpoints).count() as f64);
            let error_fault =
                json!({ "fault": "errors", "at": "0s", "target": node.id, "share": error_percent });
            draft.push("faults", error_fault, Measured);
        }
    }

    /// The number of traced requests that reach these endpoints.
    fn requests_to(self, endpoints: &'a [EndpointId]) -> usize {
        let roots = self.visits_of(endpoints).map(|visit| visit.root);
        roots.collect::<BTreeSet<_>>().len()
    }

    /// Adds a client and a workload for each service that has entry points.
    fn add_workloads(self, draft: &mut ScenarioDraft) {
        let mut by_node: BTreeMap<NodeId, Vec<_>> = BTreeMap::new();
        for entry in &self.load.entry_points {
            by_node.entry(self.graph.endpoints[entry.endpoint].node).or_default().push(entry);
        }
        let provenance = if self.load.is_measured { Measured } else { Assumed };
        let has_one_client = by_node.len() == 1;
        for (node, entries) in by_node {
            let target = &self.graph.nodes[node].id;
            let client = draft.unused_node_name(&if has_one_client {
                "users".to_owned()
            } else {
                format!("{target}-users")
            });
            let rate: f64 = entries.iter().map(|entry| entry.rate).sum();
            let mut request_types = Vec::new();
            for entry in entries {
                let endpoint = &self.graph.endpoints[entry.endpoint];
                let share = round_significant(100.0 * entry.rate / rate);
                let request =
                    json!({ "share": share, "does": operation_for_method(&endpoint.label) });
                draft.set(&format!("requests.{}", endpoint.id), request, Measured);
                if !has_method(&endpoint.label, &READ_METHODS)
                    && !has_method(&endpoint.label, &WRITE_METHODS)
                {
                    draft.record_provenance(&format!("requests.{}.does", endpoint.id), Assumed);
                }
                request_types.push(&endpoint.id);
            }
            let rate = format!("{}/s", round_significant(rate.clamp(0.001, 1e6)));
            let workload =
                json!({ "loop": "open", "to": target, "mix": { "requests": request_types } });
            draft.set(&format!("nodes.{client}"), json!({ "kind": "client" }), Measured);
            draft.set(&format!("workload.{client}"), workload, Measured);
            draft.set(&format!("workload.{client}.rate"), json!(rate), provenance);
            draft.set(&format!("network.links.{client}->{target}.latency"), json!("0s"), Assumed);
        }
    }

    /// Sets the run's duration, and SLOs that the recorded system meets with some margin.
    fn set_duration_and_slos(self, draft: &mut ScenarioDraft) {
        let latencies = SortedSamples::of(self.visits.roots().map(|(_, root)| root.duration));
        let min_requests = (5.0 * VISIT_BUDGET / self.visits_per_request()).clamp(20.0, 500.0);
        let requests = (VISIT_BUDGET / self.visits_per_request()).clamp(min_requests, 3000.0);
        let cool_down = (2.0 * latencies.quantile(0.99) as f64 / 1e9).ceil().clamp(1.0, 7200.0);
        let duration =
            (requests / self.load.total_rate()).ceil().clamp(4.0 * cool_down, 70_000.0) + cool_down;
        draft.scenario["duration"] = json!(format!("{duration}s"));
        draft.scenario["cool_down"] = json!(format!("{cool_down}s"));
        let slos = self.slos(&latencies).into_iter();
        let slos = slos.map(|slo| json!({ "want": slo }));
        draft.set("objectives", slos.collect(), Assumed);
    }

    /// The visits of the traces that the model was fitted to.
    pub(crate) fn fitted_visits(self) -> impl Iterator<Item = &'a Visit> {
        let entries: BTreeSet<_> =
            self.load.entry_points.iter().map(|entry| entry.endpoint).collect();
        let is_kept = move |visit: &&Visit| entries.contains(&self.graph.endpoint_of[visit.root]);
        let higher_load_visits =
            self.capacity.higher_levels.iter().flat_map(|level| &level.visits.0);
        self.visits.0.iter().filter(is_kept).chain(higher_load_visits)
    }

    pub(super) fn visits_per_request(self) -> f64 {
        self.visits.0.len() as f64 / self.visits.roots().count() as f64
    }
}

/// The operation of a request type, by its HTTP method.
pub(super) fn operation_for_method(label: &str) -> &'static str {
    if has_method(label, &WRITE_METHODS) { "write" } else { "read" }
}

fn has_method(label: &str, methods: &[&str]) -> bool {
    let is_method = |word: &str| methods.iter().any(|method| word.eq_ignore_ascii_case(method));
    label.split(' ').any(is_method)
}

/// Rounds to three significant digits.
fn round_significant(value: f64) -> f64 {
    format!("{value:.2e}").parse().unwrap_or(value)
}
