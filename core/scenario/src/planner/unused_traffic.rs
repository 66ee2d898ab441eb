//! Warns about request types that are never sent, handlers that never run, and requests and events that have no handler.

use netsplit_base::collections::SortedSet;
use netsplit_base::params::{Path, shorten};
use netsplit_engine::plan::Notice;

use crate::node_kinds::{self, endpoints};
use crate::scenario::needs::is_variable;
use crate::scenario::{Document, Mix, RequestOperation, Scenario, Step, Workload, defaults};

/// The notices of unused traffic and handlers. There are none if a control or a `set` fault changes the routing of requests.
pub(super) fn notices(scenario: &Scenario) -> Vec<Notice> {
    let mut walk = TrafficWalk {
        scenario,
        visited: SortedSet::new(),
        reached_nodes: SortedSet::new(),
        notices: Vec::new(),
    };
    walk.report_unhandled_topics();
    for workload in scenario.workload.values() {
        for (kind, operation) in sent_request_kinds(scenario, workload) {
            walk.follow_request(workload.target(), kind, operation);
        }
    }
    let endpoints = endpoints::names(scenario);
    for name in scenario.requests.keys() {
        if !scenario.workload.values().any(|workload| workload.mix().requests.contains(name)) {
            let problem =
                "no client sends this request type, because no workload lists it in `mix.requests`";
            let path = Path::root().child("requests").child(name);
            walk.notices.push(Notice::new(
                &path,
                problem.to_owned(),
                "add it to a workload's `mix.requests`",
            ));
        } else if !endpoints.contains(name) && !node_kinds::OPERATIONS.contains(&name.as_str()) {
            walk.report_idle_handlers(name);
        }
    }
    let routing_paths = [
        "workload.*.to",
        "workload.*.mix.requests",
        "workload.*.mix.reads",
        "nodes.*.handlers",
        "nodes.*.topics.*.to",
    ];
    // A control that sets a value within a step, such as its service time, does not affect routing.
    let is_step_value = |path: &String| path.split('.').count() > 5;
    let changes_routes = || {
        let mut lab = scenario.clone();
        lab.controls.retain(|control| !control.path.as_ref().is_some_and(is_step_value));
        is_variable(&lab, &routing_paths)
    };
    if !walk.notices.is_empty() && changes_routes() {
        return Vec::new();
    }
    walk.notices
}

/// The request type, if any, and the operation of each kind of request that a workload sends.
fn sent_request_kinds<'a>(
    scenario: &'a Scenario,
    workload: &'a Workload,
) -> Vec<(&'a str, &'static str)> {
    let mix = workload.mix();
    let operation = |name: &'a String| (name.as_str(), scenario.requests[name].does.word());
    let mut traffic: Vec<_> = mix.requests.iter().map(operation).collect();
    if traffic.is_empty() {
        let sends_reads = match workload {
            Workload::Closed(closed) if !closed.journey.is_empty() => {
                closed.journey.contains(&RequestOperation::Read)
            }
            _ => mix.reads.0 > 0.0,
        };
        traffic.extend(sends_reads.then_some(("", "read")));
        traffic.extend(workload.writes(&scenario.requests).then_some(("", "write")));
    }
    traffic
}

/// Follows requests through the call graph.
struct TrafficWalk<'a> {
    scenario: &'a Scenario,
    /// The node, endpoint, request type and operation of each arrival so far.
    visited: SortedSet<[&'a str; 4]>,
    /// The (node, request type) pairs for which the request type reaches the node.
    reached_nodes: SortedSet<[&'a str; 2]>,
    notices: Vec<Notice>,
}

impl<'a> TrafficWalk<'a> {
    fn follow_request(&mut self, target: &'a str, kind: &'a str, operation: &'a str) {
        let mut to_visit = vec![[target, "", kind, operation]];
        while let Some(arrival @ [name, endpoint, _, operation]) = to_visit.pop() {
            let Some(node) = self.scenario.nodes.get(name).filter(|_| self.visited.insert(arrival))
            else {
                continue;
            };
            let node = node_kinds::of(node);
            self.reached_nodes.insert([name, kind]);
            let Some(handlers) = node.handlers() else {
                let traits = node.traits();
                // Nodes that do not simply forward, such as orchestrators, choose the operation themselves.
                let operation = if traits.forwards { operation } else { "" };
                let callees = node.callees(node_kinds::validation_site(self.scenario, name));
                let callee_nodes =
                    callees.iter().filter_map(|callee| self.scenario.nodes.get_key_value(callee));
                let callee_nodes = callee_nodes.filter(|_| node.topics().is_empty());
                to_visit.extend(
                    callee_nodes.map(|(callee, _)| [callee.as_str(), endpoint, kind, operation]),
                );
                continue;
            };
            let chosen_handler =
                [endpoint, kind, operation, "any"].into_iter().find_map(|name| handlers.get(name));
            if chosen_handler.is_none() && !operation.is_empty() && !handlers.is_empty() {
                let subject = if kind.is_empty() { operation } else { kind };
                self.report_unhandled(name, &format!("{} requests", shorten(subject)), subject);
            }
            let possible_handlers = handlers.values().filter(|handler| {
                operation.is_empty()
                    || chosen_handler.is_some_and(|chosen| std::ptr::eq(*handler, chosen))
            });
            for step in possible_handlers.flatten().flat_map(Step::with_descendants) {
                let endpoint =
                    if let Step::Endpoint(call) = step { call.endpoint.as_str() } else { "" };
                to_visit.extend(
                    step.own_callees()
                        .iter()
                        .map(|callee| [callee.as_str(), endpoint, kind, operation]),
                );
            }
        }
    }

    /// Reports subscribers that have no handler for a topic.
    fn report_unhandled_topics(&mut self) {
        let scenario = self.scenario;
        for broker in scenario.nodes.values().map(node_kinds::of) {
            for topic in broker.topics() {
                for name in broker.subscribers(topic) {
                    let handlers =
                        scenario.nodes.get(name).and_then(|node| node_kinds::of(node).handlers());
                    let lacks_handler = |handlers: &std::collections::BTreeMap<_, _>| {
                        !handlers.is_empty()
                            && ![topic, "write", "any"]
                                .iter()
                                .any(|handler| handlers.contains_key(*handler))
                    };
                    if handlers.is_some_and(lacks_handler) {
                        self.report_unhandled(name, &format!("{} events", shorten(topic)), topic);
                    }
                }
            }
        }
    }

    fn report_unhandled(&mut self, node: &str, subject: &str, handler: &str) {
        let path = Path::root().child("nodes").child(node).child("handlers");
        let problem = format!("no handler matches {subject}, so they succeed without any work");
        let notice = Notice::new(
            &path,
            problem,
            format!("add a handler named `{}` or `any`", shorten(handler)),
        );
        if !self.notices.contains(&notice) {
            self.notices.push(notice);
        }
    }

    /// Reports the handlers of a request type that does not reach their service.
    fn report_idle_handlers(&mut self, kind: &'a str) {
        for (name, node) in &self.scenario.nodes {
            let has_handler =
                node_kinds::of(node).handlers().is_some_and(|handlers| handlers.contains_key(kind));
            if has_handler
                && !self.reached_nodes.contains(&[name.as_str(), kind])
                && !node_kinds::validation_site(self.scenario, name).topics().contains(&kind)
            {
                let path = Path::root().child("nodes").child(name).child("handlers").child(kind);
                let problem =
                    "no request of this type reaches the service, so the handler never runs";
                let advice = "call the service for this request type; the handler of an event is named after its topic";
                self.notices.push(Notice::new(&path, problem.to_owned(), advice));
            }
        }
    }
}

/// Warns about a `keys` or `skew` value that has no effect, because a `mix` and its request types override each other. See `Mix::keys_of`.
pub(crate) fn overridden_key_notices(document: &Document, scenario: &Scenario) -> Vec<Notice> {
    let mut notices = Vec::new();
    for (client, workload) in &scenario.workload {
        let mix = workload.mix();
        let default_mix: Mix = defaults();
        for (key, is_set) in [("keys", mix.keys != default_mix.keys), ("skew", mix.skew > 0.0)] {
            let mut is_used = false;
            for name in mix.requests.iter().filter(|_| is_set) {
                let request_type = &scenario.requests[name];
                let inherits = if key == "keys" {
                    request_type.keys == default_mix.keys
                } else {
                    request_type.skew <= 0.0
                };
                let path = Path::root().child("requests").child(name).child(key);
                is_used |= inherits;
                if inherits && document.get(path.as_str()).is_some() {
                    let problem = format!(
                        "has no effect, because it is the default, which `mix.{key}` of {client} replaces"
                    );
                    notices.push(Notice::new(
                        &path,
                        problem,
                        format!("move `{key}` from `mix` to the request types"),
                    ));
                }
            }
            if is_set && !is_used && !mix.requests.is_empty() {
                let path = Path::root().child("workload").child(client).child("mix").child(key);
                let problem =
                    format!("has no effect, because every request type sets its own `{key}`");
                notices.push(Notice::new(&path, problem, "remove it"));
            }
        }
    }
    notices
}
