//! The defaults that depend on other keys. They replace the declared defaults while a scenario is read, so every user of a [`Scenario`] sees
//! the values that run, and the document stays as it was written.
//!
//! | omitted key | value | if |
//! |---|---|---|
//! | `threads` | no limit | the node is `external` |
//! | `partitions` | no limit | the topic is a queue |
//! | `zone`, `zones` | the zone `a` of a region | the scenario names only that region |
//! | `operation`, `mix.reads` | write | a read would reach an orchestrator |

use netsplit_base::collections::SortedSet;
use netsplit_base::params::Ratio;
use serde_json::Value;

use super::{Closed, DEFAULT_ZONE, Kind, Open, RequestOperation, Scenario, Step, Workload};

/// Completes a scenario that was read from `written`.
pub(super) fn apply(scenario: &mut Scenario, written: &Value) {
    let zone = only_region(scenario, written).map(|region| format!("{region}/a"));
    for (name, node) in &mut scenario.nodes {
        let keys = &written["nodes"][name];
        if keys["external"] == true && keys.get("concurrency").is_none() {
            node.kind.remove_thread_limit();
        }
        if let Some(zone) = zone.as_ref().filter(|_| !names_zone(keys)) {
            node.kind.place_in(zone);
        }
        if let Kind::Broker(broker) = &mut node.kind {
            broker.remove_queue_limits(&|topic| keys["topics"][topic].get("parallel").is_none());
        }
    }
    if scenario.nodes.values().any(|node| matches!(node.kind, Kind::Orchestrator(_))) {
        write_to_orchestrators(scenario, written);
    }
}

/// True if a node, as it is written, has a zone. Any other node moves when the scenario's only named region changes.
pub fn names_zone(node: &Value) -> bool {
    written_zones(node).next().is_some()
}

fn written_zones(node: &Value) -> impl Iterator<Item = &str> {
    let lists = [&node["zones"], &node["replicated"]["zones"]];
    let listed = lists.into_iter().filter_map(Value::as_array).flatten();
    listed.chain([&node["zone"]]).filter_map(Value::as_str)
}

fn region_of(zone: &str) -> &str {
    zone.split('/').next().unwrap_or(zone)
}

/// The region of all written zones, unless a latency or a fault also names the default region.
fn only_region<'a>(scenario: &Scenario, written: &'a Value) -> Option<&'a str> {
    let zones = written["nodes"].as_object()?.values().flat_map(written_zones);
    let mut regions = zones.map(region_of);
    let region = regions.next().filter(|region| !region.is_empty())?;
    let default_region = region_of(DEFAULT_ZONE);
    let mut latency_ends = scenario.network.regions.keys().flat_map(|pair| pair.split('~'));
    (regions.all(|other| other == region)
        && latency_ends.all(|end| end != default_region)
        && !targets_region(&written["faults"], default_region))
    .then_some(region)
}

/// True if a part of a fault names the region or one of its zones.
fn targets_region(value: &Value, region: &str) -> bool {
    match value {
        Value::String(target) => {
            let place = target.strip_prefix("region:").or_else(|| target.strip_prefix("zone:"));
            place.is_some_and(|place| region_of(place) == region)
        }
        Value::Array(items) => items.iter().any(|item| targets_region(item, region)),
        Value::Object(fields) => fields.values().any(|field| targets_region(field, region)),
        Value::Null | Value::Bool(_) | Value::Number(_) => false,
    }
}

/// Turns the requests of unstated operation into writes where a read would skip the steps of an orchestrator.
fn write_to_orchestrators(scenario: &mut Scenario, written: &Value) {
    let mut clients = SortedSet::new();
    let mut types = SortedSet::new();
    for (client, workload) in &scenario.workload {
        let names = &workload.mix().requests;
        let reaches = |name| read_reaches_orchestrator(scenario, workload.target(), name);
        if names.is_empty()
            && written["workload"][client]["mix"]["reads"].is_null()
            && reaches(None)
        {
            clients.insert(client.clone());
        }
        let unstated = names.iter().filter(|name| written["requests"][name]["does"].is_null());
        types.extend(unstated.filter(|name| reaches(Some(name.as_str()))).cloned());
    }
    // A router declares its scatter-gather and range requests to be reads.
    for node in scenario.nodes.values() {
        if let Kind::Router(router) = &node.kind {
            for name in router.everywhere.iter().chain(&router.neighbours) {
                types.remove(name);
            }
        }
    }
    for (client, workload) in &mut scenario.workload {
        let (Workload::Open(Open { mix, .. }) | Workload::Closed(Closed { mix, .. })) = workload;
        if clients.contains(client) {
            mix.reads = Ratio(0.0);
        }
    }
    for (name, request_type) in &mut scenario.requests {
        if types.contains(name) {
            request_type.does = RequestOperation::Write;
        }
    }
}

/// True if a read of this type, sent to `entry`, may be passed on to an orchestrator. Names are not validated yet.
fn read_reaches_orchestrator(scenario: &Scenario, entry: &str, request_type: Option<&str>) -> bool {
    let mut visited = SortedSet::new();
    let mut pending = vec![(entry, None)];
    while let Some((name, endpoint)) = pending.pop() {
        let Some(node) = scenario.nodes.get(name).filter(|_| visited.insert((name, endpoint)))
        else {
            continue;
        };
        match &node.kind {
            Kind::Orchestrator(_) => return true,
            Kind::Service(service) => {
                let mut keys = endpoint.into_iter().chain(request_type).chain(["read", "any"]);
                let handler = keys.find_map(|key| service.handlers.get(key));
                let steps = handler.into_iter().flatten().flat_map(Step::with_descendants);
                pending.extend(steps.flat_map(forwarded_calls));
            }
            Kind::Balancer(_) | Kind::Cache(_) | Kind::Router(_) => {
                pending.extend(scenario.callees(name).into_iter().map(|callee| (callee, endpoint)));
            }
            _ => {}
        }
    }
    false
}

/// The callees and endpoints to which a step passes its request's own operation.
fn forwarded_calls(step: &Step) -> impl Iterator<Item = (&str, Option<&str>)> {
    let (callees, endpoint) = match step {
        Step::Call(_) | Step::Parallel(_) | Step::Async(_) | Step::FanOut(_) => {
            (step.own_callees(), None)
        }
        Step::Endpoint(call) => (step.own_callees(), Some(call.endpoint.as_str())),
        _ => (&[][..], None),
    };
    callees.iter().map(move |callee| (callee.as_str(), endpoint))
}
