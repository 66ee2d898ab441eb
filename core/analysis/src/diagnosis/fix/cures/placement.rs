//! Cures that let a node survive a fault: more replicas, or other zones or regions.

use netsplit_base::time::Span;
use netsplit_scenario::scenario::DEFAULT_ZONE;
use netsplit_scenario::scenario::names_zone;
use netsplit_scenario::scenario::only_instance::{Instance, stops_only_instance};
use netsplit_scenario::scenario::phrase::region_title;
use netsplit_scenario::scenario::products::{Product, replica_key};
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::Quantity;
use serde_json::{Value, json};

use super::capacity::{has_replicated_log, scalable_replica_count, with_replicas};
use super::part::{Alternatives, Node, Route, only_if, together};
use super::retries::{failover_retry, retry_once, shorter_timeouts};

use crate::distinct::distinct;
use crate::guidance::advisor::UNTRACED_CONSUMERS;
use crate::guidance::advisor::system::System;

/// A majority survives the loss of one of this many zones or regions.
const FAILURE_DOMAINS: usize = 3;

/// The failover timeouts of a new standby or broker group.
const FAILOVER_SECONDS: [u64; 2] = [3, 1];

pub(super) fn spread(node: &Node<'_>) -> Alternatives {
    only_if(node.replicas() > 1, across_domains(node))
}

pub(super) fn replicated_log(node: &Node<'_>) -> Alternatives {
    let replicas =
        node.set("replicas", 3, &sentence!["replicate", node, "with Raft on 3 replicas"]);
    only_if(
        has_replicated_log(node) && node.replicas() < 3,
        replicate(node, replicas, Instance::Leader),
    )
}

/// Gives a node with one instance a second replica, a standby or a replicated log.
pub(super) fn redundancy(node: &Node<'_>) -> Alternatives {
    if node.replicas() > 1 || node.name == UNTRACED_CONSUMERS {
        Vec::new()
    } else if scalable_replica_count(node).is_some() {
        let count = if across_domains(node).is_empty() { 2 } else { FAILURE_DOMAINS as u64 };
        let replicas = replicate(node, with_replicas(node, count), Instance::Replica);
        only_if(!replicas.is_empty(), together([replicas, avoid_dead_replica(node)]))
    } else {
        let product = Product::of(&node.system.expanded_json["nodes"][node.name]);
        let has_standbys =
            product.and_then(Product::replicated_mode).is_none_or(|it| it == "leader-follower");
        let tuned = FAILOVER_SECONDS.into_iter().filter(|_| has_standbys);
        let groups = [product_replicas(node, has_standbys)].into_iter();
        let groups = groups.chain(tuned.map(|seconds| failover_group(node, seconds)));
        groups.flat_map(|group| replicate(node, group, Instance::Leader)).collect()
    }
}

/// Replicates a store or a broker as its product does by default.
fn product_replicas(node: &Node<'_>, has_standbys: bool) -> Alternatives {
    let Some(key) = replica_key(&node.system.expanded_json["nodes"][node.name]) else {
        return Vec::new();
    };
    if has_standbys && !node.has("topics") {
        node.set(key, 2, &sentence!["give", node, "a standby"])
    } else {
        node.set(key, 3, &sentence!["run 3 replicas of", node])
    }
}

/// Replicates a broker, or gives a store a standby.
fn failover_group(node: &Node<'_>, seconds: u64) -> Alternatives {
    let delay = Span::from_millis(1000 * seconds);
    let (timeout, after) = (delay.to_string(), Quantity::exact(delay));
    if node.has("topics") {
        let group = json!({ "timeout": timeout, "heartbeat": "200ms" });
        return node.add(
            "replicated",
            group,
            &sentence!["replicate", node, "on 3 brokers that fail over after", after],
        );
    }
    // Semi-synchronous replication keeps the acknowledged writes that the single instance would have kept.
    let standby = json!({ "mode": "leader-follower", "replicas": 2, "acknowledge": "semi-sync", "fencing": true, "timeout": timeout });
    node.switch(
        "replication",
        standby,
        &sentence!["give", node, "a standby that takes over after", after],
    )
}

/// What the callers of a node need so that they reach its other replica. A replica that hangs refuses nothing, so it takes more to avoid it.
fn avoid_dead_replica(node: &Node<'_>) -> Alternatives {
    let routes: Vec<_> =
        node.system.calls_to(node.index).map(|call| node.context.route(call.route)).collect();
    let hangs = node
        .faults()
        .iter()
        .any(|(_, fault)| fault["fault"] == "pause" || fault["scope"] == "host");
    let avoid = |route: &Route<'_>| {
        if !hangs {
            return [failover_retry(route), retry_once(route)].concat();
        }
        let balancing = route.set(
            "balance",
            "least-outstanding",
            &sentence!["balance", route, "by least outstanding requests"],
        );
        let check = json!({ "check": "http", "interval": "1s", "fall": 2, "panic": "50%", "shutdown_sessions": true });
        let check = route.add(
            "health_check",
            check,
            &sentence![
                "add an HTTP health check every second to",
                route,
                ", which also ends the calls in flight"
            ],
        );
        // The last way to retry is the one that covers writes too.
        let retry = Vec::from_iter(retry_once(route).pop());
        let timeout = shorter_timeouts(route).into_iter().take(1).collect();
        [
            together([balancing.clone(), retry.clone()]),
            together([balancing.clone(), retry.clone(), timeout]),
            together([balancing, retry, check]),
        ]
        .concat()
    };
    only_if(node.get("kind") != "cache", together(routes.iter().map(avoid)))
}

/// Moves a service out of one of its regions, from which a quorum of its store is far away. It stays in two regions or more.
pub(super) fn drain_region(route: &Route<'_>) -> Alternatives {
    let [caller, store] = [route.caller(), route.callee()];
    let regions = |node: &Node<'_>| distinct(zones_of(node).iter().map(|zone| region(zone)));
    let drain = |drained: &String| {
        let mut zones = zones_of(&caller);
        zones.retain(|zone| region(zone) != *drained);
        let text = sentence![
            "move",
            caller,
            "out of",
            region_title(drained).to_owned(),
            ", which is too far from a quorum of",
            store
        ];
        caller.set("zones", zones, &text)
    };
    let applies = caller.is_service()
        && regions(&caller).len() >= FAILURE_DOMAINS
        && regions(&store).len() > 1;
    let faults = route.system.expanded_json["faults"].as_array().map_or(&[][..], Vec::as_slice);
    let is_spared = |region: &&String| !faults.iter().any(|fault| names_region(fault, region));
    only_if(applies, regions(&caller).iter().filter(is_spared).flat_map(drain).collect())
}

/// True if a fault names the region or one of its zones. To leave that region would only dodge the fault.
fn names_region(fault: &Value, name: &str) -> bool {
    let sides = ["from", "to", "targets"].into_iter().filter_map(|key| fault[key].as_array());
    let targets = sides.flatten().chain([&fault["target"]]).filter_map(Value::as_str);
    let mut places = targets.filter_map(|target| target.split_once(':'));
    places.any(|(kind, place)| matches!(kind, "region" | "zone") && region(place) == name)
}

fn zones_of<'a>(node: &Node<'a>) -> Vec<&'a str> {
    node.get("zones").as_array().into_iter().flatten().filter_map(Value::as_str).collect()
}

fn region(zone: &str) -> String {
    zone.split('/').next().unwrap_or(zone).to_owned()
}

/// Completes a change that adds replicas. A fault that stopped the only instance then stops `instance`. It offers nothing if each fault would hit the new
/// replicas too.
fn replicate(node: &Node<'_>, mut replicas: Alternatives, instance: Instance) -> Alternatives {
    let mut spares_a_replica = false;
    for (index, fault) in node.faults() {
        if node.replicas() == 1 && stops_only_instance(fault, node.name) {
            spares_a_replica = true;
            for change in replicas.iter_mut().flatten() {
                change
                    .settings
                    .push((format!("faults.{index}.target"), json!(instance.target(node.name))));
                change.faulty_instance = Some(instance);
            }
        }
        spares_a_replica |= fault["target"] != node.name && fault["fault"] != "set"
            || fault["fault"] == "outages"
            || fault["fault"] == "rollout";
    }
    only_if(spares_a_replica && !replicas.is_empty(), together([replicas, across_domains(node)]))
}

fn across_domains(node: &Node<'_>) -> Alternatives {
    let system = node.system;
    let active = system.plan.faults.iter().filter(|fault| fault.does_something());
    let faults: Vec<_> =
        active.map(|fault| &system.expanded_json["faults"][fault.origin as usize]).collect();
    let Some((zones, domains)) = spread_zones(system, node.index, &faults) else {
        return Vec::new();
    };
    let count = if zones.len() == FAILURE_DOMAINS { "three" } else { "two" };
    let key = if node.has("topics") { "replicated.zones" } else { "zones" };
    let implied = implied_zones(node, &zones);
    let mut spread = node.set(key, zones, &sentence!["spread", node, "across", count, domains]);
    for change in spread.iter_mut().flatten() {
        change.settings.extend(implied.iter().cloned());
    }
    spread
}

/// The settings that keep the other nodes without a zone in the design's only region, if `new_zones` add a region. Those nodes would otherwise move
/// to the default region, away from the fault.
fn implied_zones(node: &Node<'_>, new_zones: &[String]) -> Vec<(String, Value)> {
    let plan = &node.system.plan;
    let topology = &plan.shape.topology;
    let regions = distinct(topology.processes.iter().map(|process| region(&process.zone)));
    let adds_region = new_zones.iter().any(|zone| !regions.contains(&region(zone)));
    if !adds_region || regions.len() > 1 {
        return Vec::new();
    }
    let others = topology.nodes.iter().zip(&plan.shape.traits).filter(|(other, traits)| {
        other.name != node.name
            && !traits.is_in_process
            && !names_zone(&node.system.document.value()["nodes"][&other.name])
    });
    let zones = others.map(|(other, _)| (other, &topology.processes[other.first as usize].zone));
    let moved = zones.filter(|(_, zone)| *zone != DEFAULT_ZONE);
    moved.map(|(other, zone)| (format!("nodes.{}.zone", other.name), json!(zone))).collect()
}

/// One zone in each of up to three failure domains, and the plural name of those domains; `None` unless a fault hits a zone or region of the node.
///
/// The first zone is in the domain that fails, so the node does not simply move away from the fault.
fn spread_zones(
    system: &System<'_>,
    index: u16,
    faults: &[&Value],
) -> Option<(Vec<String>, &'static str)> {
    let processes = &system.plan.shape.topology.processes;
    let node = system.node(index);
    let members = node.first..node.first + system.initial_replicas(index);
    let own_zones: Vec<_> = members.map(|member| processes[member as usize].zone.clone()).collect();
    let is_hit = |target: String| {
        faults.iter().any(|fault| {
            // A new domain would bridge a partition that lists both its sides.
            let isolated = fault["from"].as_array().filter(|_| fault["to"].is_null());
            fault["target"] == target || isolated.into_iter().flatten().any(|side| *side == target)
        })
    };
    let hit_region = own_zones.iter().find(|zone| is_hit(format!("region:{}", region(zone))));
    let first =
        hit_region.or_else(|| own_zones.iter().find(|zone| is_hit(format!("zone:{zone}"))))?;
    let is_stateless = system.handlers(index).is_some();
    let other_zones: Vec<_> = if hit_region.is_some() {
        let new_region = (!is_stateless).then(|| ["third/a", "fourth/a"].map(str::to_owned));
        let design_zones = processes.iter().map(|process| process.zone.clone());
        design_zones.chain(new_region.into_iter().flatten()).collect()
    } else {
        ["a", "b", "c"].map(|letter| format!("{}/{letter}", region(first))).into()
    };
    let domain = |zone: &str| if hit_region.is_some() { region(zone) } else { zone.to_owned() };
    let mut zones = vec![first.clone()];
    for zone in own_zones.iter().chain(&other_zones) {
        if zones.iter().all(|known| domain(known) != domain(zone)) {
            zones.push(zone.clone());
        }
    }
    zones.truncate(if own_zones.len() == 2 && is_stateless { 2 } else { FAILURE_DOMAINS });
    let hit_count = own_zones.iter().filter(|zone| domain(zone) == domain(first)).count();
    let is_concentrated =
        hit_count == own_zones.len() || hit_count > own_zones.len().div_ceil(zones.len());
    (zones.len() > 1 && is_concentrated)
        .then_some((zones, if hit_region.is_some() { "regions" } else { "zones" }))
}
