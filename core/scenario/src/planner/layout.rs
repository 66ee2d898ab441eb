//! Lays out processes, routes and links.

use std::ops::Range;

use netsplit_base::collections::SortedMap;
use netsplit_base::params::{Issue, Issues, capitalize};
use netsplit_base::random::Entity;
use netsplit_base::topology::{LinkShape, NodeShape, ProcessShape, RouteShape, Topology};
use netsplit_engine::plan::{Capabilities, Distance, ProcessPlan, RoutePlan, Shape};

use super::{calls, deployments};
use crate::node_kinds;
use crate::node_kinds::contract::{Hosting, NodeContext};
use crate::scenario::{Node, Scenario};
use crate::sentence::is_member_noun;
use crate::stores;

/// The maximum number of links between processes.
const MAX_LINKS: usize = 100_000;

/// Resolves names and lays out processes and links.
///
/// # Errors
/// If there are more links than a simulation holds.
pub(super) fn build_shape(scenario: &Scenario) -> Result<Shape, Issues> {
    let mut shape = lay_out_nodes(scenario);
    add_routes(&mut shape, scenario)?;
    Ok(shape)
}

fn lay_out_nodes(scenario: &Scenario) -> Shape {
    let mut topology = Topology::default();
    let mut processes = Vec::new();
    let mut multi_zone_monitors = Vec::new();
    for (index, (name, node)) in scenario.nodes.iter().enumerate() {
        let first_process = processes.len() as u32;
        let hosting = deployments::hosting(scenario, name, node);
        for replica in 0..hosting.processes() {
            let zone = hosting.zones[replica as usize % hosting.zones.len()].clone();
            // Even a single replica is numbered, so that adding a second does not change its random stream.
            let instance_name = process_name(name, replica, &hosting);
            let entity = Entity::named(&instance_name);
            let label = node.common.label.as_deref();
            let label = label.map(|label| process_label(label, replica, &hosting));
            let name = match hosting.processes() {
                1 => name.clone(),
                _ => instance_name,
            };
            processes.push(ProcessPlan { node: index as u16, replica, entity });
            topology.processes.push(ProcessShape {
                label: label.unwrap_or_else(|| name.clone()),
                name,
                node: index as u32,
                zone,
            });
        }
        if node_kinds::of(node).has_failover_monitor() && monitor_spans_zones(&hosting) {
            multi_zone_monitors.push(processes.len() as u32 - 1);
        }
        topology.nodes.push(node_shape(name, node, first_process..processes.len() as u32));
    }
    Shape {
        traits: scenario
            .nodes
            .iter()
            .map(|(name, node)| Capabilities {
                is_managed: node.is_managed(),
                ..node_kinds::of(node).traits_in(NodeContext::new(scenario, name, node_kinds::of))
            })
            .collect(),
        entities: scenario.nodes.keys().map(|name| Entity::named(name)).collect(),
        routes_of: vec![Vec::new(); scenario.nodes.len()],
        client_routes: vec![None; scenario.nodes.len()],
        peer_routes: vec![None; scenario.nodes.len()],
        topics: topics(scenario),
        endpoints: crate::node_kinds::endpoints::names(scenario),
        request_types: scenario.requests.len() as u8,
        multi_zone_monitors,
        topology,
        processes,
        routes: Vec::new(),
        link_profiles: Vec::new(),
        distances: Vec::new(),
    }
}

fn add_routes(shape: &mut Shape, scenario: &Scenario) -> Result<(), Issues> {
    // Validation has already checked that every callee exists.
    let node_index = |name: &str| scenario.nodes.keys().take_while(|other| *other != name).count();
    let index = |name: &str| node_index(name) as u16;
    for (caller, callee) in calls::all(scenario) {
        let (from, to) = (index(&caller), index(&callee));
        let route = add_route(shape, format!("{caller}->{callee}"), from, to)?;
        if shape.traits[from as usize].sends {
            shape.client_routes[from as usize] = Some(route);
        }
    }
    for (caller, registry) in calls::discovery_lookups(scenario) {
        let name = format!("{caller}->{registry}");
        add_route(shape, name, index(&caller), index(&registry))?;
    }
    for name in calls::nodes_with_peers(scenario) {
        let node = index(name);
        let route = add_route(shape, calls::peer_route_name(name), node, node)?;
        shape.peer_routes[node as usize] = Some(route);
    }
    Ok(())
}

fn add_route(shape: &mut Shape, name: String, from: u16, to: u16) -> Result<u16, Issues> {
    let callers = shape.replicas(from);
    let callees = shape.replicas(to);
    let link_count = shape.link_profiles.len() + (callers * callees * 2) as usize;
    if link_count > MAX_LINKS {
        let problem = format!(
            "expected at most {MAX_LINKS} links between instances, found {link_count}; use fewer replicas"
        );
        return Err(Issue::new(format!("calls.{name}"), problem).into());
    }
    let endpoints = shape.topology.nodes[to as usize].endpoints();
    let previous_route = shape.routes.last();
    let first_load_balancer =
        previous_route.map_or(0, |route| route.first_load_balancer + shape.replicas(route.from));
    shape.routes.push(RoutePlan {
        from,
        to,
        entity: Entity::named(&name),
        first_link: shape.link_profiles.len() as u32,
        callees,
        endpoints: (endpoints.start, endpoints.end),
        first_load_balancer,
    });
    let route = (shape.routes.len() - 1) as u16;
    shape.routes_of[from as usize].push(route);
    shape.topology.routes.push(RouteShape {
        label: route_label(shape, &name, from, to),
        name,
        from: u32::from(from),
        to: u32::from(to),
    });
    add_links(shape, route, from, to);
    Ok(route)
}

fn route_label(shape: &Shape, name: &str, from: u16, to: u16) -> String {
    let [from, to] = [from, to].map(|node| &shape.topology.nodes[node as usize]);
    if from.name == from.label && to.name == to.label {
        return name.to_owned();
    }
    format!("{} \u{2192} {}", from.label, to.label)
}

fn add_links(shape: &mut Shape, route: u16, from: u16, to: u16) {
    let first_process = |node: u16| shape.topology.nodes[node as usize].first;
    let callers = first_process(from)..first_process(from) + shape.replicas(from);
    let callees = first_process(to)..first_process(to) + shape.replicas(to);
    let mut profile_cache = SortedMap::new();
    for caller in callers {
        for callee in callees.clone() {
            let profile = intern_link_profile(shape, route, caller, callee, &mut profile_cache);
            shape.link_profiles.extend([profile, profile]);
            let link = |from, to| LinkShape { from, to, route: u32::from(route) };
            shape.topology.links.extend([link(caller, callee), link(callee, caller)]);
        }
    }
}

/// The index of the link profile for two processes. `cache` holds the route's profiles by distance.
fn intern_link_profile(
    shape: &mut Shape,
    route: u16,
    sender: u32,
    receiver: u32,
    cache: &mut SortedMap<Distance, u16>,
) -> u16 {
    let zone = |process: u32| shape.topology.processes[process as usize].zone.as_str();
    let distance = distance(zone(sender), zone(receiver));
    *cache.entry(distance).or_insert_with_key(|distance| {
        shape.distances.push((route, distance.clone()));
        (shape.distances.len() - 1) as u16
    })
}

/// True if the replicas are in several zones, and the zone list has no extra entry for the failover monitor.
fn monitor_spans_zones(hosting: &Hosting<'_>) -> bool {
    let zones = hosting.zones;
    zones.len() <= hosting.replicas as usize && zones.iter().any(|zone| *zone != zones[0])
}

/// The event topics, in index order.
fn topics(scenario: &Scenario) -> Vec<String> {
    let nodes = scenario.nodes.values();
    let topics = nodes.flat_map(|node| node_kinds::of(node).topics());
    topics.map(str::to_owned).collect()
}

fn distance(from_zone: &str, to_zone: &str) -> Distance {
    if from_zone == to_zone {
        return Distance::Zone;
    }
    let region = |zone: &str| zone.split('/').next().unwrap_or_default().to_owned();
    let from_region = region(from_zone);
    let to_region = region(to_zone);
    match from_region.cmp(&to_region) {
        std::cmp::Ordering::Equal => Distance::Region,
        std::cmp::Ordering::Less => Distance::Wide(from_region, to_region),
        std::cmp::Ordering::Greater => Distance::Wide(to_region, from_region),
    }
}

/// The name of a process, such as `app/2`, or `db/c2` for an auxiliary process. Replicas and auxiliary processes are each numbered from 1.
fn process_name(name: &str, replica: u32, hosting: &Hosting<'_>) -> String {
    match replica.checked_sub(hosting.replicas) {
        None => format!("{name}/{}", replica + 1),
        Some(index) => format!("{name}/{}{}", hosting.auxiliaries.letter(), index + 1),
    }
}

/// The label of a process: `Database 2` for a replica, `Database coordinator 1` for an auxiliary process, or `Database` for a node's only process. The
/// replicas of `Shard 1` are `Shard 1a` and `Shard 1b`.
fn process_label(label: &str, replica: u32, hosting: &Hosting<'_>) -> String {
    let is_numbered =
        label.rsplit_once(' ').is_some_and(|(_, last_word)| last_word.parse::<u32>().is_ok());
    match replica.checked_sub(hosting.replicas) {
        _ if hosting.processes() == 1 => label.to_owned(),
        None if is_numbered && hosting.replicas <= 26 => {
            format!("{label}{}", char::from(b'a' + replica as u8))
        }
        None if is_numbered => format!("{label}.{}", replica + 1),
        None => format!("{label} {}", replica + 1),
        Some(index) if is_member_noun(label) => {
            format!("{} {}", capitalize(&hosting.auxiliaries.role), index + 1)
        }
        Some(index) => format!("{label} {} {}", hosting.auxiliaries.role, index + 1),
    }
}

fn node_shape(name: &str, node: &Node, process_range: Range<u32>) -> NodeShape {
    let kind = node_kinds::of(node);
    let hosting = kind.hosting();
    let is_ring =
        node.replication().map(stores::of).is_some_and(|mode| mode.nodes() > mode.replicas());
    let noun = if is_ring { "nodes" } else { "replicas" };
    NodeShape {
        name: name.to_owned(),
        label: node.common.label.as_deref().unwrap_or(name).to_owned(),
        kind: node.kind.word().to_owned(),
        detail: kind.detail(process_count(&hosting, noun)),
        first: process_range.start,
        replicas: process_range.end - process_range.start,
        auxiliaries: hosting.auxiliaries,
        concurrency: kind.concurrency(),
        place: node.common.place.as_ref().map(|place| (place.x, place.y)),
    }
}

/// The number of processes, for a subtitle; `None` for a single process.
fn process_count(hosting: &Hosting<'_>, noun: &str) -> Option<String> {
    let role = &hosting.auxiliaries.role;
    match (hosting.replicas, hosting.auxiliaries.count) {
        (1, 0) => None,
        (count, 0) => Some(format!("{count} {noun}")),
        (count, 1) => Some(format!("{count} {noun} + 1 {role}")),
        (count, auxiliaries) => Some(format!("{count} {noun} + {auxiliaries} {role}s")),
    }
}
