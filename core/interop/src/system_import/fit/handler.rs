//! Writes the variants of an endpoint as the steps of a handler.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};

use super::cache_aside::{self, CacheMissPath};
use super::graph::{EndpointId, Graph, NodeId};
use super::queueing::Resource;
use super::scenario::operation_for_method;
use super::shape::ShapeStep;
use super::statistics::rounded_span;
use super::variants::{self, Variant};
use crate::system_import::traces::{Role, VisitId, Visits};

/// Correlations below this threshold are omitted from the scenario.
const MIN_CORRELATION: f64 = 0.05;

/// The handlers of all endpoints.
pub(super) struct Handlers<'a> {
    visits: &'a Visits,
    graph: &'a Graph,
    variants: Vec<Vec<Variant>>,
    correlations: BTreeMap<EndpointId, f64>,
}

/// The properties of an endpoint that decide how its calls are written.
struct CallerContext {
    /// The nodes whose failures the endpoint tolerates.
    optional_callees: BTreeSet<NodeId>,
    /// True if only read requests reach the endpoint. A write runs the `load` of a `cached` step even on a hit, and ignores a failed cache.
    only_reads: bool,
}

/// Formats a ratio as a percentage with up to four decimals.
pub(super) fn format_percent(share: f64) -> String {
    format!("{}%", (share * 1e6).round() / 1e4)
}

impl<'a> Handlers<'a> {
    pub(super) fn new(visits: &'a Visits, graph: &'a Graph) -> Self {
        let endpoints = graph.endpoints.iter();
        let variants: Vec<_> =
            endpoints.map(|endpoint| variants::for_endpoint(endpoint, visits, graph)).collect();
        Self {
            correlations: variants::correlations(&variants, visits, graph),
            visits,
            graph,
            variants,
        }
    }

    /// The endpoints that an endpoint's handler calls.
    pub(super) fn callees(&self, endpoint: EndpointId) -> BTreeSet<EndpointId> {
        let shapes = self.variants[endpoint].iter().map(|variant| &variant.shape);
        shapes.flatten().flat_map(ShapeStep::callees).collect()
    }

    pub(super) fn steps(&self, endpoint: EndpointId) -> Vec<Value> {
        let caller = self.caller_context(endpoint);
        let steps = |variant: &Variant| {
            let mut steps = vec![self.self_time_step(endpoint, variant)];
            for (part, miss) in variant.shape.iter().zip(self.cache_miss_paths(endpoint, variant)) {
                steps.push(match miss {
                    Some(miss) => self.cache_lookup_step(&miss, &caller),
                    None => self.step_json(part, &caller),
                });
            }
            steps.extend(self.failure_step(variant));
            steps
        };
        match &self.variants[endpoint][..] {
            [only_variant] => steps(only_variant),
            all_variants => {
                let branch = |variant: &Variant| json!({ "weight": variant.visits.len(), "do": steps(variant) });
                vec![json!({ "branch": all_variants.iter().map(branch).collect::<Vec<_>>() })]
            }
        }
    }

    /// Builds the step for an endpoint's self time. If only a fraction of that time needs the CPU, the same fraction of requests uses the CPU.
    /// Splitting each request into two steps would narrow the distribution.
    fn self_time_step(&self, endpoint: EndpointId, variant: &Variant) -> Value {
        let node = &self.graph.nodes[self.graph.endpoints[endpoint].node];
        match node.capacity_limit.map(|limit| limit.resource) {
            Some(Resource::Cpu(share)) if share < 1.0 => {
                let branch = |(step, share): (&str, f64)| json!({ "weight": (100.0 * share).round() as u32, "do": [self.duration_step(step, variant)] });
                let branches = [("work", share), ("wait", 1.0 - share)].map(branch);
                json!({ "branch": branches })
            }
            _ => self.duration_step("work", variant),
        }
    }

    fn duration_step(&self, kind: &str, variant: &Variant) -> Value {
        let ids = variant.visits.iter().map(|(id, _)| *id);
        let mut step =
            json!({ kind: self.graph.fit_distribution(&variant.self_times, ids).to_string() });
        let entries =
            (variant.visits.iter()).map(|(id, _)| self.graph.endpoint_of[self.visits[*id].root]);
        let correlation_sum: f64 = entries.filter_map(|entry| self.correlations.get(&entry)).sum();
        let correlation = (correlation_sum / variant.visits.len() as f64 * 100.0).round() / 100.0;
        if correlation >= MIN_CORRELATION && variant.visits.len() > 1 {
            step["correlation"] = format_percent(correlation).into();
        }
        step
    }

    fn failure_step(&self, variant: &Variant) -> Option<Value> {
        let own_failures = (variant.visits.iter()).filter(|(id, _)| {
            self.visits[*id].is_error && !variants::inherits_error(*id, self.visits)
        });
        let error_rate = own_failures.count() as f64 / variant.visits.len() as f64;
        (error_rate > 0.0).then(|| json!({ "fail": { "500": format_percent(error_rate) } }))
    }

    /// Returns the cache miss path of each step of a variant, or `None` for steps that are not cache hits.
    fn cache_miss_paths(&self, endpoint: EndpointId, hit: &Variant) -> Vec<Option<CacheMissPath>> {
        let miss =
            |index| cache_aside::find_miss_path(hit, index, &self.variants[endpoint], self.graph);
        (0..hit.shape.len()).map(miss).collect()
    }

    fn caller_context(&self, endpoint: EndpointId) -> CallerContext {
        let visits = self.visits;
        let graph = self.graph;
        let optional =
            (graph.failure_handling.optional_dependencies).range((endpoint, 0)..(endpoint + 1, 0));
        let variants = self.variants[endpoint].iter();
        let misses =
            variants.flat_map(|variant| self.cache_miss_paths(endpoint, variant)).flatten();
        let is_write = |id: VisitId| match visits[id].caller {
            Some(_) => visits[id].role == Role::Broker,
            None => operation_for_method(&graph.endpoints[graph.endpoint_of[id]].label) == "write",
        };
        let call_chain = |id: &VisitId| std::iter::successors(Some(*id), |id| visits[*id].caller);
        let mut upstream_visits = graph.endpoints[endpoint].visits.iter().flat_map(call_chain);
        let has_cache = graph.nodes.iter().any(|node| node.role == Role::Cache);
        CallerContext {
            optional_callees: optional
                .map(|pair| pair.1)
                .chain(misses.map(|miss| miss.cache))
                .collect(),
            only_reads: has_cache && !upstream_visits.any(is_write),
        }
    }

    /// Builds a cache lookup with its miss path. The cache is warm, so the lookup hits unless the cache fails. Recorded misses are separate variants.
    fn cache_lookup_step(&self, miss: &CacheMissPath, caller: &CallerContext) -> Value {
        let cache = &self.graph.nodes[miss.cache].id;
        let mut load = self.steps_json(&miss.load_steps, caller);
        load.push(json!({ "work": rounded_span(miss.extra_self_nanos).to_string() }));
        if caller.only_reads {
            return json!({ "cached": cache, "load": load });
        }
        json!({ "try": [{ "call": cache }], "else": load, "degraded": false })
    }

    fn steps_json(&self, parts: &[ShapeStep], caller: &CallerContext) -> Vec<Value> {
        parts.iter().map(|part| self.step_json(part, caller)).collect()
    }

    fn step_json(&self, part: &ShapeStep, caller: &CallerContext) -> Value {
        match part {
            ShapeStep::Call(callee)
                if caller.optional_callees.contains(&self.graph.endpoints[*callee].node) =>
            {
                json!({ "try": [self.call_step(*callee, caller)], "degraded": false })
            }
            ShapeStep::Call(callee) => self.call_step(*callee, caller),
            ShapeStep::Repeat { count, concurrency, body } => {
                let mut step = json!({ "repeat": count, "do": self.steps_json(body, caller) });
                if *concurrency > 1 {
                    step["concurrency"] = json!(concurrency);
                }
                step
            }
            ShapeStep::Parallel(lanes) => {
                let lanes: Vec<_> =
                    lanes.iter().map(|lane| self.steps_json(lane, caller)).collect();
                json!({ "parallel": lanes })
            }
            ShapeStep::Async(parts) => {
                let optional = BTreeSet::new();
                let steps = self
                    .steps_json(parts, &CallerContext { optional_callees: optional, ..*caller });
                json!({ "async": steps.chunks(1).collect::<Vec<_>>() })
            }
        }
    }

    fn call_step(&self, callee: EndpointId, caller: &CallerContext) -> Value {
        let endpoint = &self.graph.endpoints[callee];
        let node = &self.graph.nodes[endpoint.node];
        match node.role {
            Role::Database => json!({ "transaction": endpoint.id, "at": node.id }),
            // A plain call would fail on every miss after a restart.
            Role::Cache if caller.only_reads => {
                json!({ "cached": node.id, "load": [], "on_error": "fail" })
            }
            Role::Cache => json!({ "call": node.id }),
            Role::Broker => json!({ "publish": endpoint.id, "to": node.id }),
            Role::Service | Role::Telemetry => json!({ "call": node.id, "endpoint": endpoint.id }),
        }
    }
}
