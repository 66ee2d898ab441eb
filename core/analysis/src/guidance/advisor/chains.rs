//! Rules for synchronous calls that could be events, could run in parallel, or form too long a chain.

use netsplit_base::params::Field;
use netsplit_base::topology::NodeShape;
use netsplit_scenario::node_kinds;
use netsplit_scenario::scenario::Step;
use serde_json::{Value, json};

use super::calls::{allows_fallback, short_open_breaker_fix};
use super::steps::{self, StepBlock};
use super::system::{MAX_CALL_DEPTH, System, cell, parameter_path};
use super::{Change, Finding, words};
use crate::weak_points::FailureMode::{Outage, Slow};

/// An event is suggested if a write handler makes at least this many sequential service calls.
const MIN_CALLS_FOR_EVENT: usize = 3;

/// Parallel calls are suggested if a handler makes at least this many sequential calls.
const MIN_SEQUENTIAL_CALLS: usize = 5;

/// A call chain with at least this many services is reported as too long.
const MIN_CHAIN_LENGTH: usize = 5;

/// A node's handler, or a step list nested in a handler.
struct Handler<'a> {
    node: &'a NodeShape,
    block: StepBlock<'a>,
    /// The handler's request rates per second, as (writes, other requests).
    request_rates: (f64, f64),
}

impl Handler<'_> {
    fn path(&self) -> String {
        self.block.path.clone()
    }

    /// Returns the handler's steps, with all the steps that match `is_replaced` replaced by a single `step`.
    fn replace_steps(&self, step: Value, is_replaced: impl Fn(&Step) -> bool) -> Value {
        let mut steps = Vec::new();
        let mut step = Some(step);
        for old_step in self.block.steps {
            if is_replaced(old_step) {
                steps.extend(step.take());
            } else {
                steps.push(old_step.write());
            }
        }
        steps.into()
    }
}

/// Every handler that gets requests.
fn handlers<'a>(system: &'a System<'_>) -> Vec<Handler<'a>> {
    let mut active_handlers = Vec::new();
    for (index, node, kind) in system.nodes() {
        let Some(handlers) = kind.handlers() else {
            continue;
        };
        for (name, steps) in handlers {
            let mut rates = (0.0, 0.0);
            let arrivals = system
                .inbound_flows(index)
                .filter(|(flow, _)| system.handler_for(*flow) == Some(name));
            for ((.., verb), rate) in arrivals {
                *(if verb.mutates() { &mut rates.0 } else { &mut rates.1 }) += rate;
            }
            if rates != (0.0, 0.0) {
                let path = parameter_path("nodes", &node.name, &format!("handlers.{name}"));
                let blocks = steps::step_blocks(path, steps).into_iter();
                active_handlers.extend(blocks.map(|block| Handler {
                    node,
                    block,
                    request_rates: rates,
                }));
            }
        }
    }
    active_handlers
}

/// The callee, if the step is a plain `call` to a service.
fn called_service<'a>(system: &System<'a>, step: &'a Step) -> Option<&'a str> {
    let Step::Call(callee) = step else {
        return None;
    };
    let node = system.scenario.nodes.get(callee)?;
    node_kinds::of(node).handlers().map(|_| callee.as_str())
}

/// Finds synchronous calls that appear to be notifications, and could be events.
pub(super) fn find_synchronous_notifications(system: &System<'_>) -> Vec<Finding> {
    let mut findings = Vec::new();
    for handler in handlers(system)
        .iter()
        .filter(|handler| handler.request_rates.1 == 0.0 && !handler.block.is_guarded)
    {
        let callees: Vec<_> =
            handler.block.steps.iter().filter_map(|step| called_service(system, step)).collect();
        let is_subscriber = |name: &&str| {
            let label = system.scenario.nodes[*name].common.label.as_deref();
            words::suggests_subscriber(name) || label.is_some_and(words::suggests_subscriber)
        };
        let subscribers: Vec<_> = if callees.len() >= MIN_CALLS_FOR_EVENT {
            callees
        } else {
            callees.into_iter().filter(is_subscriber).collect()
        };
        let Some(last_subscriber) = subscribers.last() else {
            continue;
        };
        let caller = &handler.node.name;
        let subscriber_list = subscribers.join(", ");
        findings.push(Finding {
            path: handler.path(),
            problem: format!(
                "{caller} calls {subscriber_list} synchronously before it responds: the latencies add up, and any failed call fails the request"
            ),
            remedy: format!("Publish an event instead, and let {subscriber_list} consume it asynchronously"),
            fix: publish_event_fix(system, handler, &subscribers),
            milder_alternatives: Vec::new(),
            exposing_cell: cell(Outage, last_subscriber),
        });
    }
    findings
}

/// The changes that replace calls with an event. They add a broker unless a suitable topic exists.
fn publish_event_fix(
    system: &System<'_>,
    handler: &Handler<'_>,
    subscribers: &[&str],
) -> Vec<(String, Value)> {
    let document = system.document;
    let caller = &handler.node.name;
    let existing_topic = find_topic(system, subscribers);
    let mut fix = Vec::new();
    let (broker, topic) = existing_topic.unwrap_or_else(|| {
        let is_taken = |name: &str| system.scenario.nodes.contains_key(name);
        let broker = format!("{caller}-events");
        let broker = if is_taken("events") { broker } else { "events".to_owned() };
        let topic = format!("{caller}-done");
        let topics =
            json!({ &topic: { "to": subscribers, "delivery": "queue", "deliveries": 10 } });
        fix.push((
            parameter_path("nodes", &broker, ""),
            json!({ "kind": "broker", "queue": 1000, "topics": topics }),
        ));
        for name in subscribers {
            fix.push((
                parameter_path("calls", &format!("{broker}->{name}"), ""),
                json!({ "timeout": "10s" }),
            ));
        }
        (broker, topic)
    });
    let is_notified =
        |step: &Step| called_service(system, step).is_some_and(|name| subscribers.contains(&name));
    let publish_step = json!({ "publish": topic, "to": broker });
    fix.push((handler.path(), handler.replace_steps(publish_step, is_notified)));
    let timeout = parameter_path("calls", &format!("{caller}->{broker}"), "timeout");
    if document.get(&timeout).is_none() {
        fix.push((timeout, json!("1s")));
    }
    // Remove the policies of calls that no longer exist, because the planner rejects them.
    let kind = node_kinds::of(&system.scenario.nodes[caller]);
    let handlers = kind.handlers().into_iter().flatten();
    let calls: Vec<_> = handlers.flat_map(|(_, body)| steps::all_calls(body)).collect();
    let unused_callees = subscribers.iter().filter(|name| {
        let block_steps = handler.block.steps.iter();
        let replaced_steps =
            block_steps.filter(|step| called_service(system, step) == Some(**name));
        replaced_steps.count() == calls.iter().filter(|(callee, _)| callee == *name).count()
    });
    fix.extend(
        unused_callees
            .map(|name| (parameter_path("calls", &format!("{caller}->{name}"), ""), Value::Null)),
    );
    fix
}

/// Finds a topic that reaches all `subscribers`, as `(broker, topic)`.
fn find_topic(system: &System<'_>, subscribers: &[&str]) -> Option<(String, String)> {
    let reaches_all = |topic: &Value| {
        let to = topic["to"].as_array();
        to.is_some_and(|to| {
            subscribers.iter().all(|name| to.iter().any(|subscriber| subscriber == name))
        })
    };
    let nodes = system.document.get("nodes").and_then(Value::as_object);
    nodes.into_iter().flatten().find_map(|(name, node)| {
        let mut topics = node.get("topics")?.as_object()?.iter();
        topics.find(|(_, topic)| reaches_all(topic)).map(|(topic, _)| (name.clone(), topic.clone()))
    })
}

/// Finds long sequences of calls that could run in parallel.
pub(super) fn find_sequential_calls(system: &System<'_>) -> Vec<Finding> {
    let mut findings = Vec::new();
    for handler in handlers(system) {
        let is_call =
            |step: &Step| matches!(step, Step::Call(_) | Step::Endpoint(_) | Step::FanOut(_));
        findings.extend(find_n_plus_one_calls(&handler));
        let call_steps: Vec<_> = handler.block.steps.iter().filter(|step| is_call(step)).collect();
        let callees: Vec<_> = call_steps.iter().flat_map(|step| step.callees()).collect();
        if call_steps.len() < MIN_SEQUENTIAL_CALLS {
            continue;
        }
        let calls_in_step = |step: &&&Step| match step {
            Step::FanOut(fan_out) => fan_out.calls as usize,
            _ => 1,
        };
        let call_count: usize = call_steps.iter().map(|step| calls_in_step(&step)).sum();
        let parallel_step = match call_steps.as_slice() {
            [Step::FanOut(fan_out), ..]
                if callees.iter().all(|callee| *callee == fan_out.fan_out) =>
            {
                json!({ "fan_out": fan_out.fan_out, "calls": call_count })
            }
            _ if call_steps.iter().all(|step| matches!(step, Step::Call(_))) => {
                json!({ "parallel": callees })
            }
            _ => {
                let parallel_branches: Vec<_> =
                    call_steps.iter().map(|step| [step.write()]).collect();
                json!({ "parallel": parallel_branches })
            }
        };
        let caller = &handler.node.name;
        let callee = callees[0];
        let mut fix = vec![(handler.path(), handler.replace_steps(parallel_step, is_call))];
        let zones = |name: &str| node_kinds::of(&system.scenario.nodes[name]).hosting().zones;
        let is_cross_zone = zones(caller) != zones(callee);
        if is_cross_zone {
            fix.push((parameter_path("nodes", caller, "zones"), json!(zones(callee))));
        }
        let zone_advice =
            if is_cross_zone { format!(", from the same zone as {callee}") } else { String::new() };
        findings.push(Finding {
            path: handler.path(),
            problem: format!(
                "{caller} makes {call_count} calls per request in {} sequential round trips, so their latencies add up",
                call_steps.len()
            ),
            remedy: format!("Make the calls in parallel{zone_advice} (backend for frontend)"),
            fix,
            milder_alternatives: Vec::new(),
            exposing_cell: cell(Slow, callee),
        });
    }
    findings
}

/// Finds loops that make sequential calls (the N+1 query pattern).
fn find_n_plus_one_calls(handler: &Handler<'_>) -> Vec<Finding> {
    let check_step = |(index, step): (usize, &Step)| {
        let Step::Repeat(repeat) = step else {
            return None;
        };
        let callees = repeat.r#do.0.iter().filter_map(|step| match step {
            Step::Call(callee) => Some(callee),
            Step::Endpoint(endpoint) => Some(&endpoint.call),
            _ => None,
        });
        let callees: Vec<_> = callees.collect();
        let callee = callees.first()?;
        let calls = callees.len() * repeat.repeat as usize;
        let path = format!("{}.{index}", handler.block.path);
        let concurrency = repeat.repeat.min(10);
        (repeat.concurrency == 1 && repeat.repeat > 1 && calls >= MIN_SEQUENTIAL_CALLS).then(|| Finding {
            problem: format!(
                "{} makes {calls} sequential calls in a loop (N+1 queries), so their latencies add up",
                handler.node.name
            ),
            remedy: format!("Run up to {concurrency} iterations in parallel"),
            fix: vec![(format!("{path}.concurrency"), json!(concurrency))],
            milder_alternatives: Vec::new(),
            exposing_cell: cell(Slow, callee),
            path,
        })
    };
    handler.block.steps.iter().enumerate().filter_map(check_step).collect()
}

/// Finds long synchronous call chains.
pub(super) fn find_long_chains(system: &System<'_>) -> Vec<Finding> {
    let client_calls = system.calls().filter(|call| system.traits(call.from).sends);
    let chains = client_calls.filter_map(|call| {
        let chain = longest_chain(system, call.to);
        (chain.len() >= MIN_CHAIN_LENGTH).then_some(chain)
    });
    let mut findings: Vec<Finding> = Vec::new();
    for chain in chains {
        let names: Vec<_> = chain.iter().map(|node| system.node(*node).name.as_str()).collect();
        let caller = names[MIN_CHAIN_LENGTH - 3];
        let callee = names[MIN_CHAIN_LENGTH - 2];
        let call_path = parameter_path("calls", &format!("{caller}->{callee}"), "");
        if findings.iter().any(|finding| finding.path == call_path) {
            continue;
        }
        let Change { description: remedy, settings: fix } =
            match system.calls().find(|edge| edge.policy_path("") == call_path) {
                Some(edge) if allows_fallback(system, &edge) => Change::new(
                    format!("Use a fallback response in {caller} when {callee} fails"),
                    vec![(edge.policy_path("fallback"), json!("static"))],
                ),
                Some(edge) if !edge.settings.has_gates() => short_open_breaker_fix(&edge),
                _ => continue,
            };
        findings.push(Finding {
            problem: format!(
                "{} form a synchronous call chain: their latencies add up, and a failure in any service cascades to its callers",
                names.join(", ")
            ),
remedy, fix,
            milder_alternatives: Vec::new(),
            exposing_cell: cell(Outage, names[names.len() - 1]),
            path: call_path,
        });
    }
    findings
}

/// The longest chain of hard service dependencies that starts at a node.
fn longest_chain(system: &System<'_>, start_node: u16) -> Vec<u16> {
    let mut chains: Vec<Vec<u16>> = vec![Vec::new(); system.plan.shape.traits.len()];
    for _ in 0..MAX_CALL_DEPTH {
        let previous_chains = chains.clone();
        for (node, _, kind) in system.nodes() {
            if kind.handlers().is_none() {
                continue;
            }
            let hard_dependencies = system.forward_calls().filter(|call| {
                call.from == node && !call.settings.fallback && system.is_waited_for(call.route)
            });
            let longest_tail = hard_dependencies
                .map(|call| &previous_chains[call.to as usize])
                .max_by_key(|chain| chain.len());
            let tail = longest_tail.into_iter().flatten().copied();
            chains[node as usize] = [node].into_iter().chain(tail).collect();
        }
    }
    chains.swap_remove(start_node as usize)
}
