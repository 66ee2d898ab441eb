//! Writes the variants of an endpoint as the steps of a handler.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};

use super::cache_aside::{self, Miss};
use super::graph::{EndpointId, Graph, NodeId};
use super::queueing::Resource;
use super::scenario::operation;
use super::shape::Part;
use super::statistics::rounded;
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
struct Caller {
    /// The nodes whose failures the endpoint tolerates.
    optional: BTreeSet<NodeId>,
    /// True if only read requests reach the endpoint. A write runs the `load` of a `cached` step even on a hit, and ignores a failed cache.
    only_reads: bool,
}

/// Formats a ratio as a percentage with up to four decimals.
pub(super) fn percent(share: f64) -> String {
    format!("{}%", (share * 1e6).round() / 1e4)
}

impl<'a> Handlers<'a> {
    pub(super) fn new(visits: &'a Visits, graph: &'a Graph) -> Self {
        let endpoints = graph.endpoints.iter();
        let variants: Vec<_> = endpoints
            .map(|endpoint| variants::of(endpoint, visits, graph))
            .collect();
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
        shapes.flatten().flat_map(Part::callees).collect()
    }

    pub(super) fn steps(&self, endpoint: EndpointId) -> Vec<Value> {
        let caller = self.caller(endpoint);
        let steps = |variant: &Variant| {
            let mut steps = vec![self.self_time(endpoint, variant)];
            for (part, miss) in variant.shape.iter().zip(self.misses(endpoint, variant)) {
                steps.push(match miss {
                    Some(miss) => self.lookup(&miss, &caller),
                    None => self.part(part, &caller),
                });
            }
            steps.extend(self.failures(variant));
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
    fn self_time(&self, endpoint: EndpointId, variant: &Variant) -> Value {
        let node = &self.graph.nodes[self.graph.endpoints[endpoint].node];
        match node.limit.map(|limit| limit.resource) {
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
            json!({ kind: self.graph.distribution(&variant.self_times, ids).to_string() });
        let entries =
            (variant.visits.iter()).map(|(id, _)| self.graph.endpoint_of[self.visits[*id].root]);
        let correlation_sum: f64 = entries
            .filter_map(|entry| self.correlations.get(&entry))
            .sum();
        let correlation = (correlation_sum / variant.visits.len() as f64 * 100.0).round() / 100.0;
        if correlation >= MIN_CORRELATION && variant.visits.len() > 1 {
            step["correlation"] = percent(correlation).into();
        }
        step
    }

    fn failures(&self, variant: &Variant) -> Option<Value> {
        let own_failures = (variant.visits.iter()).filter(|(id, _)| {
            self.visits[*id].is_error && !variants::inherits_error(*id, self.visits)
        });
        let error_rate = own_failures.count() as f64 / variant.visits.len() as f64;
        (error_rate > 0.0).then(|| json!({ "fail": { "500": percent(error_rate) } }))
    }

    /// Returns the cache miss path of each step of a variant, or `None` for steps that are not cache hits.
    fn misses(&self, endpoint: EndpointId, hit: &Variant) -> Vec<Option<Miss>> {
        let miss = |index| cache_aside::miss(hit, index, &self.variants[endpoint], self.graph);
        (0..hit.shape.len()).map(miss).collect()
    }

    fn caller(&self, endpoint: EndpointId) -> Caller {
        let (visits, graph) = (self.visits, self.graph);
        let optional = (graph.failures.optional).range((endpoint, 0)..(endpoint + 1, 0));
        let variants = self.variants[endpoint].iter();
        let misses = variants
            .flat_map(|variant| self.misses(endpoint, variant))
            .flatten();
        let is_write = |id: VisitId| match visits[id].caller {
            Some(_) => visits[id].role == Role::Broker,
            None => operation(&graph.endpoints[graph.endpoint_of[id]].label) == "write",
        };
        let call_chain = |id: &VisitId| std::iter::successors(Some(*id), |id| visits[*id].caller);
        let mut upstream_visits = graph.endpoints[endpoint].visits.iter().flat_map(call_chain);
        let has_cache = graph.nodes.iter().any(|node| node.role == Role::Cache);
        Caller {
            optional: optional
                .map(|pair| pair.1)
                .chain(misses.map(|miss| miss.cache))
                .collect(),
            only_reads: has_cache && !upstream_visits.any(is_write),
        }
    }

    /// Builds a cache lookup with its miss path. The cache is warm, so the lookup hits unless the cache fails. Recorded misses are separate variants.
    fn lookup(&self, miss: &Miss, caller: &Caller) -> Value {
        let cache = &self.graph.nodes[miss.cache].id;
        let mut load = self.parts(&miss.load, caller);
        load.push(json!({ "work": rounded(miss.work).to_string() }));
        if caller.only_reads {
            return json!({ "cached": cache, "load": load });
        }
        json!({ "try": [{ "call": cache }], "else": load, "degraded": false })
    }

    fn parts(&self, parts: &[Part], caller: &Caller) -> Vec<Value> {
        parts.iter().map(|part| self.part(part, caller)).collect()
    }

    fn part(&self, part: &Part, caller: &Caller) -> Value {
        match part {
            Part::Call(callee)
                if caller
                    .optional
                    .contains(&self.graph.endpoints[*callee].node) =>
            {
                json!({ "try": [self.call(*callee, caller)], "degraded": false })
            }
            Part::Call(callee) => self.call(*callee, caller),
            Part::Repeat {
                count,
                concurrency,
                body,
            } => {
                let mut step = json!({ "repeat": count, "do": self.parts(body, caller) });
                if *concurrency > 1 {
                    step["concurrency"] = json!(concurrency);
                }
                step
            }
            Part::Parallel(lanes) => {
                let lanes: Vec<_> = lanes.iter().map(|lane| self.parts(lane, caller)).collect();
                json!({ "parallel": lanes })
            }
            Part::Async(parts) => {
                let optional = BTreeSet::new();
                let steps = self.parts(
                    parts,
                    &Caller {
                        optional,
                        ..*caller
                    },
                );
                json!({ "async": steps.chunks(1).collect::<Vec<_>>() })
            }
        }
    }

    fn call(&self, callee: EndpointId, caller: &Caller) -> Value {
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
