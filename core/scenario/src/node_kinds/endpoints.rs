//! Numbers named endpoints, validates calls to them, and detects call cycles.

use std::collections::BTreeMap;

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::params::{Issues, Path, shorten, unknown};

use super::validation_site;
use crate::node_kinds;
use crate::node_kinds::OPERATIONS;
use crate::node_kinds::contract::{NodeContext, NodeKind};
use crate::scenario::{EndpointCall, Scenario, Step};

/// The maximum number of distinct endpoint names in a scenario.
const MAX_ENDPOINTS: usize = 10_000;

/// The maximum number of nested calls in one chain.
const MAX_CALL_DEPTH: usize = 256;

/// The endpoint of every step that names one, in handlers and in sagas.
pub(crate) fn called_endpoints(scenario: &Scenario) -> impl Iterator<Item = &String> {
    calls(scenario).map(|(_, endpoint)| endpoint)
}

/// The callee and the endpoint of every step that names an endpoint.
pub(crate) fn calls(scenario: &Scenario) -> impl Iterator<Item = (&String, &String)> {
    let kinds = scenario.nodes.values().map(node_kinds::of);
    let handlers = kinds.clone().filter_map(NodeKind::handlers);
    let steps = handlers.flat_map(BTreeMap::values).flatten();
    let step_endpoints = steps.flat_map(Step::with_descendants).filter_map(|step| match step {
        Step::Endpoint(call) => Some((&call.call, &call.endpoint)),
        _ => None,
    });
    step_endpoints.chain(kinds.flat_map(NodeKind::endpoint_calls))
}

/// The endpoint names that calls, health checks and probes use, sorted.
pub(crate) fn names(scenario: &Scenario) -> Vec<String> {
    let health_endpoints = super::health::endpoints(scenario);
    let names: SortedSet<_> = called_endpoints(scenario).chain(health_endpoints).collect();
    names.into_iter().cloned().collect()
}

/// Checks that every service that a call may reach, directly or through forwarding nodes, has the endpoint.
pub(crate) fn check_call(
    caller: NodeContext<'_>,
    step: &EndpointCall,
    path: &Path,
    issues: &mut Issues,
) {
    if step.call != caller.name {
        caller.check_calls(&[&step.call], path, issues);
    }
    check_endpoint(caller, &step.call, &step.endpoint, &path.child("endpoint"), issues);
}

/// Like [`check_call`], for an endpoint that is named at `path`.
pub(crate) fn check_endpoint(
    caller: NodeContext<'_>,
    callee: &str,
    endpoint: &str,
    path: &Path,
    issues: &mut Issues,
) {
    let mut to_visit = vec![callee.to_owned()];
    let mut visited = SortedSet::new();
    while let Some(name) = to_visit.pop() {
        let (Some(kind), true) = (caller.kind_of(&name), visited.insert(name.clone())) else {
            continue;
        };
        if let Some(handlers) = kind.handlers() {
            if !handlers.contains_key(endpoint) {
                let problem = unknown(
                    &format!("{name} endpoint"),
                    endpoint,
                    handlers.keys().map(String::as_str),
                );
                issues.add(path, format!("{problem} (an endpoint needs an entry of that name in `nodes.{name}.handlers`)"));
            }
            continue;
        }
        let traits = kind.traits();
        let callees = kind.callees(validation_site(caller.scenario, &name));
        if callees.is_empty() || traits.calls_later || traits.has_protocol || traits.keeps_writes {
            let kind_name = caller.scenario.nodes[&name].kind.word();
            let problem = format!(
                "expected a call to a service, found one to {name} (kind {kind_name}), which has no endpoints; remove `endpoint`"
            );
            return issues.add(path, problem);
        }
        to_visit.extend(callees);
    }
}

/// A node, and the endpoint that a call to it names.
type CallTarget = (String, Option<String>);

/// Reports call cycles, which would never end. Two services may call each other as long as their endpoints form no cycle.
pub(crate) fn check_cycles(scenario: &Scenario, issues: &mut Issues) {
    let endpoint_count = names(scenario).len();
    if endpoint_count > MAX_ENDPOINTS {
        let problem =
            format!("expected at most {MAX_ENDPOINTS} endpoint names, found {endpoint_count}");
        return issues.add(&Path::root().child("nodes"), problem);
    }
    let mut search = CycleSearch { scenario, stack: Vec::new(), chain_lengths: SortedMap::new() };
    for (name, node) in &scenario.nodes {
        let handlers = node_kinds::of(node).handlers();
        let handlers = handlers.into_iter().flat_map(BTreeMap::keys);
        for endpoint in [None].into_iter().chain(handlers.cloned().map(Some)) {
            if let Err(problem) = search.longest_chain((name.clone(), endpoint)) {
                return issues.add(&Path::root().child("nodes").child(name), problem);
            }
        }
    }
}

/// A depth-first search of the call graph.
struct CycleSearch<'a> {
    scenario: &'a Scenario,
    stack: Vec<CallTarget>,
    chain_lengths: SortedMap<CallTarget, usize>,
}

impl CycleSearch<'_> {
    /// The length of the longest call chain that starts at a target.
    fn longest_chain(&mut self, target: CallTarget) -> Result<usize, String> {
        if let Some(start) = self.stack.iter().position(|ancestor| *ancestor == target) {
            let cycle = self.stack[start..].iter().chain([&target]);
            let cycle = cycle.map(label).collect::<Vec<_>>().join(" -> ");
            return Err(format!(
                "expected an acyclic call graph, found the cycle {cycle}; remove one of these calls"
            ));
        }
        let cached_height = self.chain_lengths.get(&target).copied();
        if self.stack.len() + cached_height.unwrap_or(1) > MAX_CALL_DEPTH {
            return Err(format!(
                "expected call chains of at most {MAX_CALL_DEPTH} endpoints, found a longer one"
            ));
        }
        if let Some(height) = cached_height {
            return Ok(height);
        }
        self.stack.push(target.clone());
        let mut chain_length = 1;
        for callee in self.callees(&target) {
            chain_length = chain_length.max(1 + self.longest_chain(callee)?);
        }
        self.stack.pop();
        self.chain_lengths.insert(target, chain_length);
        Ok(chain_length)
    }

    /// The targets that a call to this target may call in turn. A node that calls asynchronously, such as a broker, ends the chain.
    fn callees(&self, (name, endpoint): &CallTarget) -> SortedSet<CallTarget> {
        let site = validation_site(self.scenario, name);
        let Some(kind) = site.kind_of(name).filter(|kind| !kind.traits().calls_later) else {
            return SortedSet::new();
        };
        let Some(handlers) = kind.handlers() else {
            let callees = kind.callees(site).into_iter();
            let endpoint_calls = kind.endpoint_calls().into_iter();
            let endpoint_targets =
                endpoint_calls.map(|(callee, endpoint)| (callee.clone(), Some(endpoint.clone())));
            return callees
                .map(|callee| (callee, endpoint.clone()))
                .chain(endpoint_targets)
                .collect();
        };
        let may_run = |handler: &String| match endpoint {
            Some(endpoint) => handler == endpoint,
            None => {
                OPERATIONS.contains(&handler.as_str())
                    || self.scenario.requests.contains_key(handler)
            }
        };
        let handlers = handlers.iter().filter(|(handler, _)| may_run(handler));
        let steps = handlers.flat_map(|(_, steps)| steps).flat_map(Step::with_descendants);
        let targets = steps.flat_map(|step| {
            let endpoint = match step {
                Step::Endpoint(call) => Some(&call.endpoint),
                _ => None,
            };
            let callees = step.own_callees().iter();
            callees.map(move |callee| (callee.clone(), endpoint.cloned()))
        });
        targets.collect()
    }
}

fn label((name, endpoint): &CallTarget) -> String {
    match endpoint {
        Some(endpoint) => format!("{name} ({})", shorten(endpoint)),
        None => name.clone(),
    }
}
