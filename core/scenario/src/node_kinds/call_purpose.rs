//! What each call of a design is for, and which requests make it. The architecture diagram writes this on the call's wire.

use netsplit_base::collections::SortedMap;
use netsplit_base::sort;

use super::contract::NodeContext;
use crate::scenario::phrase::{Phrase, scope_title};
use crate::scenario::{Kind, Scenario, Step};

/// A call that more request types make does not list them.
const MAX_LISTED_TYPES: usize = 3;

/// The words for a call, besides its policies.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct CallPurpose {
    /// The author's label, the topics, and how the caller reaches the call.
    pub facts: Vec<Phrase>,
    /// Such as `Login only`, if the caller also serves requests that never make the call.
    pub users: Option<Phrase>,
    /// True if the caller never waits for the response.
    pub is_async: bool,
}

/// How a handler reaches a step.
#[derive(Clone, Copy, PartialEq)]
struct Context {
    is_async: bool,
    /// The word for a step that runs only after a failure.
    backup: Option<&'static str>,
    /// The probability of the branches around the step.
    share: f64,
}

/// A step's call: its callee, its endpoint, and how the handler reaches it.
type Use<'a> = (&'a str, Option<&'a str>, Context);

fn add_uses<'a>(steps: &'a [Step], context: Context, uses: &mut Vec<Use<'a>>) {
    let detached = Context { is_async: true, ..context };
    for step in steps {
        let endpoint = if let Step::Endpoint(call) = step { Some(&*call.endpoint) } else { None };
        let reached = if matches!(step, Step::Async(_)) { detached } else { context };
        uses.extend(step.own_callees().iter().map(|callee| (callee.as_str(), endpoint, reached)));
        match step {
            Step::Try(step) => {
                let backup = Some(if step.degraded { "on failure" } else { "failover" });
                add_uses(&step.r#try.0, context, uses);
                add_uses(&step.r#else.0, Context { backup, ..context }, uses);
            }
            Step::Branch(arms) => {
                let total: f64 = arms.iter().map(|arm| arm.weight).sum();
                for arm in arms {
                    let share = context.share * arm.weight / total;
                    add_uses(&arm.r#do.0, Context { share, ..context }, uses);
                }
            }
            _ => {
                let inner = if matches!(step, Step::AsyncSteps(_)) { detached } else { context };
                step.bodies().into_iter().for_each(|(_, body)| add_uses(body, inner, uses));
            }
        }
    }
}

fn uses_of(steps: &[Step]) -> Vec<Use<'_>> {
    let mut uses = Vec::new();
    add_uses(steps, Context { is_async: false, backup: None, share: 1.0 }, &mut uses);
    uses
}

fn percentage(share: f64) -> Phrase {
    let percent =
        if (0.1..=0.99).contains(&share) { (share * 100.0).round() } else { share * 100.0 };
    Phrase::number("", percent.min(100.0), 2, " %")
}

/// By callee: how the steps of a node reach it, as far as they agree.
fn contexts(site: NodeContext<'_>) -> SortedMap<&str, Context> {
    let mut contexts = SortedMap::new();
    let handlers = site.kind_of(site.name).and_then(|kind| kind.handlers());
    for (callee, _, context) in handlers.into_iter().flatten().flat_map(|(_, steps)| uses_of(steps))
    {
        contexts.entry(callee).or_insert_with(Vec::new).push(context);
    }
    let mut agreed = SortedMap::new();
    for (callee, all) in &contexts {
        let common = Context {
            is_async: all.iter().all(|context| context.is_async),
            backup: all[0].backup.filter(|_| all.iter().all(|context| context.backup.is_some())),
            share: if let [only] = all[..] { only.share } else { 1.0 },
        };
        agreed.insert(*callee, common);
    }
    if let Kind::Balancer(balancer) = &site.scenario.nodes[site.name].kind {
        let total: f64 = balancer.to.values().map(|weight| weight.0).sum();
        for (pool, weight) in &balancer.to {
            agreed.insert(
                pool.as_str(),
                Context { is_async: false, backup: None, share: weight.0 / total },
            );
        }
    }
    agreed
}

/// The request types and topics that reach each node, and those that make each call.
#[derive(Default)]
struct Reach<'a> {
    nodes: SortedMap<&'a str, Vec<(&'a str, Option<&'a str>)>>,
    calls: SortedMap<(&'a str, &'a str), Vec<&'a str>>,
}

impl<'a> Reach<'a> {
    fn of(scenario: &'a Scenario) -> Self {
        let mut pending = Vec::new();
        for workload in scenario.workload.values() {
            let types = &workload.mix().requests;
            // Requests without a type have no name.
            let names = types.iter().map(String::as_str).chain(types.is_empty().then_some(""));
            pending.extend(names.map(|name| (workload.target(), name, None)));
        }
        for kind in scenario.nodes.values().map(super::of) {
            for topic in kind.topics() {
                pending.extend(kind.subscribers(topic).iter().map(|to| (to.as_str(), topic, None)));
            }
        }
        let mut reach = Self::default();
        while let Some((node, name, endpoint)) = pending.pop() {
            let known = reach.nodes.entry(node).or_insert_with(Vec::new);
            if known.contains(&(name, endpoint)) {
                continue;
            }
            known.push((name, endpoint));
            for (callee, endpoint) in Self::next_calls(scenario, node, name, endpoint) {
                reach.calls.entry((node, callee)).or_insert_with(Vec::new).push(name);
                pending.push((callee, name, endpoint));
            }
        }
        reach
    }

    /// The callees and endpoints that a node may call for a request type or topic.
    fn next_calls(
        scenario: &'a Scenario,
        node: &'a str,
        name: &str,
        endpoint: Option<&'a str>,
    ) -> Vec<(&'a str, Option<&'a str>)> {
        let site = NodeContext::new(scenario, node, super::of);
        let Some(kind) = site.kind_of(node).filter(|kind| kind.topics().is_empty()) else {
            return Vec::new();
        };
        let Some(handlers) = kind.handlers() else {
            let callees = kind.callees(site).into_iter();
            let names = callees.filter_map(|callee| scenario.nodes.get_key_value(&callee));
            let endpoints = kind.endpoint_calls().into_iter();
            let named =
                endpoints.map(|(callee, endpoint)| (callee.as_str(), Some(endpoint.as_str())));
            return names.map(|(callee, _)| (callee.as_str(), endpoint)).chain(named).collect();
        };
        let operations = match scenario.requests.get(name) {
            Some(request) => vec![request.does.word()],
            None => vec!["read", "write"],
        };
        let handler = |operation: &str| {
            let mut keys = endpoint.into_iter().chain([name, operation, "any"]);
            keys.find_map(|key| handlers.get(key))
        };
        let uses = operations.into_iter().filter_map(handler).flat_map(|steps| uses_of(steps));
        uses.map(|(callee, endpoint, _)| (callee, endpoint)).collect()
    }

    /// The words for the request types and topics that make a call, unless all of its caller's do.
    fn users(&self, scenario: &Scenario, call: (&'a str, &'a str)) -> Option<Phrase> {
        let mut names = self.calls.get(&call)?.clone();
        sort::ascending(&mut names);
        names.dedup();
        let has_others = self.nodes.get(call.0)?.iter().any(|(name, _)| !names.contains(name));
        let title = |name: &&str| {
            if scenario.requests.contains_key(*name) {
                scope_title(name)
            } else {
                (*name).to_owned()
            }
        };
        let list = names.iter().map(title).collect::<Vec<_>>().join(", ");
        (has_others && names.len() <= MAX_LISTED_TYPES && !names.contains(&""))
            .then(|| Phrase::new(&format!("{list} only")))
    }
}

/// The purpose of every call, by its name, such as `api->db`.
pub fn call_purposes(scenario: &Scenario) -> Vec<(String, CallPurpose)> {
    let reach = if scenario.requests.is_empty() { Reach::default() } else { Reach::of(scenario) };
    let mut purposes = Vec::new();
    for (caller, node) in &scenario.nodes {
        let site = NodeContext::new(scenario, caller, super::of);
        let kind = super::of(node);
        let contexts = contexts(site);
        let published = kind.publishes();
        let mut callees = kind.callees(site);
        sort::ascending(&mut callees);
        callees.dedup();
        for callee in &callees {
            let name = format!("{caller}->{callee}");
            let mut topics = site.topics_of(callee);
            topics.retain(|topic| published.contains(topic));
            topics.extend(
                kind.topics().into_iter().filter(|topic| kind.subscribers(topic).contains(callee)),
            );
            let label = scenario.calls.get(&name).and_then(|call| call.label.as_deref());
            let context = contexts.get(callee.as_str());
            let is_async = context.is_some_and(|context| context.is_async);
            let words = label.into_iter().chain(topics.iter().copied());
            let words = words
                .chain(is_async.then_some("async"))
                .chain(context.and_then(|context| context.backup));
            let share = context.map(|context| context.share).filter(|share| *share < 1.0);
            let facts = words
                .filter(|word| !word.trim().is_empty())
                .map(Phrase::new)
                .chain(share.map(percentage));
            let users = reach.users(scenario, (caller, callee));
            purposes.push((name, CallPurpose { facts: facts.collect(), users, is_async }));
        }
    }
    purposes
}
