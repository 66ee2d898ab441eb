//! Defaults that place nodes, and set the distances between them.

use netsplit_base::params::{join_names, shorten};
use netsplit_base::unit::Unit;
use netsplit_engine::plan::{Distance, PlannedFault, RoutePlan};

use super::symptom::Symptom;
use super::{Context, Finding};
use crate::cause::{Delay, Family, Mechanism};
use crate::node_kinds;
use crate::scenario::DEFAULT_ZONE;

/// A route that crosses regions, as seen from one calling process.
struct CrossRegionRoute<'a> {
    route_index: u16,
    route: &'a RoutePlan,
    /// The link to each callee in the caller's region, and the callee's process.
    local_callees: Vec<(u32, u32)>,
    /// The link to each callee in another region, and the callee's process.
    remote_callees: Vec<(u32, u32)>,
    /// The longest mean round trip, in seconds.
    round_trip: f64,
    /// The route's calls per client request.
    calls_per_request: f64,
}

impl CrossRegionRoute<'_> {
    fn explains_latency(&self, symptom: &Symptom<'_>) -> bool {
        symptom.is_explained_by(self.round_trip)
            || symptom.is_explained_by(self.round_trip * self.calls_per_request.max(1.0))
    }
}

fn cross_region_routes<'a>(context: &Context<'a>) -> impl Iterator<Item = CrossRegionRoute<'a>> {
    let plan = context.facts.plan;
    let recording = context.facts.recording;
    let shape = &plan.shape;
    let requests = context.facts.measured().len().max(1) as u64 * recording.times();
    (0_u16..).zip(&shape.routes).filter_map(move |(index, route)| {
        let window = recording.routes[usize::from(index)].window;
        let calls_per_request = if shape.is_between_peers(index) {
            1.0
        } else {
            window.originals as f64 / requests as f64
        };
        let mut crossing = CrossRegionRoute {
            route_index: index,
            route,
            local_callees: Vec::new(),
            remote_callees: Vec::new(),
            round_trip: 0.0,
            calls_per_request,
        };
        for callee in route.endpoints.0..route.endpoints.1 {
            let link = route.link(0, callee);
            let profile = usize::from(shape.link_profiles[link as usize]);
            let target = (link, shape.topology.nodes[usize::from(route.to)].first + callee);
            if matches!(shape.distances[profile].1, Distance::Wide(..)) {
                crossing.remote_callees.push(target);
                crossing.round_trip = crossing
                    .round_trip
                    .max(2.0 * plan.settings[0].profiles[profile].latency.mean()?);
            } else {
                crossing.local_callees.push(target);
            }
        }
        (window.attempts > 0 && !crossing.remote_callees.is_empty() && !shape.is_in_process(index))
            .then_some(crossing)
    })
}

/// Finds the placement default behind a symptom whose main cause is `mechanism`.
pub(super) fn default_behind_cause(
    context: &Context<'_>,
    symptom: &Symptom<'_>,
    mechanism: Mechanism,
    clause: &str,
) -> Option<Finding> {
    let detour = || {
        unplaced_nodes_finding(context, symptom)
            .or_else(|| remote_instances_finding(context, symptom))
    };
    match (mechanism, mechanism.delay()) {
        (_, Some(Delay::Network | Delay::Replication)) => detour()
            .or_else(|| region_latency_finding(context, symptom))
            .or_else(|| zone_latency_finding(context, symptom, clause)),
        // Round trips hold threads and connections.
        (_, Some(Delay::Queue | Delay::Connection | Delay::FailedAttempt)) => detour(),
        (
            Mechanism::Down | Mechanism::Crashed | Mechanism::Minority | Mechanism::ReplicaDown,
            _,
        )
        | (_, Some(Delay::Partition | Delay::Downtime | Delay::Pause | Delay::NoQuorum)) => {
            remote_instances_finding(context, symptom)
        }
        _ => None,
    }
}

/// The latency within a zone, if nothing else can delay a message.
fn zone_latency_finding(
    context: &Context<'_>,
    symptom: &Symptom<'_>,
    clause: &str,
) -> Option<Finding> {
    let plan = context.facts.plan;
    let processes = &plan.shape.topology.processes;
    let has_one_zone = processes.iter().all(|process| process.zone == processes[0].zone);
    context.path_if_unset("network".to_owned())?;
    context.path_if_unset("global.latency".to_owned())?;
    (symptom.is_violation && has_one_zone && plan.faults.is_empty()).then(|| Finding {
        evidence: clause.to_owned(),
        path: "network.latency".to_owned(),
        suggested_value: None,
    })
}

/// Nodes that stay in the default region, because the document names several others.
fn unplaced_nodes_finding(context: &Context<'_>, symptom: &Symptom<'_>) -> Option<Finding> {
    let topology = &context.facts.plan.shape.topology;
    let zone =
        |node: u16| &topology.processes[topology.nodes[usize::from(node)].first as usize].zone;
    let is_unplaced = |node: u16| {
        let node_config = &context.document.value()["nodes"][context.node_name(node)];
        zone(node) == DEFAULT_ZONE
            && [&node_config["zone"], &node_config["zones"], &node_config["replicated"]["zones"]]
                .iter()
                .all(|value| value.is_null())
    };
    let is_accidental = |crossing: &CrossRegionRoute<'_>| {
        crossing.local_callees.is_empty()
            && is_unplaced(crossing.route.from) != is_unplaced(crossing.route.to)
    };
    let accidental: Vec<_> = cross_region_routes(context).filter(is_accidental).collect();
    let total_delay: f64 =
        accidental.iter().map(|crossing| crossing.round_trip * crossing.calls_per_request).sum();
    // The round trips may also hold the caller's threads, so that requests queue.
    let saturates = |crossing: &CrossRegionRoute<'_>| {
        let window = &context.facts.recording.windows[usize::from(crossing.route.from)];
        let mean = |area: u128| area as f64 / 1e9 / window.left.max(1) as f64;
        let hold_time: f64 = accidental
            .iter()
            .filter(|other| other.route.from == crossing.route.from)
            .map(|other| other.round_trip)
            .sum();
        2.0 * hold_time > mean(window.slot_area) && symptom.is_explained_by(mean(window.queue_area))
    };
    let crossing = accidental.iter().find(|crossing| {
        crossing.explains_latency(symptom)
            || symptom.is_explained_by(total_delay)
            || saturates(crossing)
    })?;
    let (region, _) = DEFAULT_ZONE.split_once('/')?;
    if context
        .scenario
        .network
        .regions
        .keys()
        .any(|pair| pair.split('~').any(|name| name == region))
    {
        return None;
    }
    let RoutePlan { from, to, .. } = *crossing.route;
    let (node, peer) = if is_unplaced(from) { (from, to) } else { (to, from) };
    let unplaced = (0..topology.nodes.len() as u16).filter(|node| is_unplaced(*node));
    Some(Finding {
        evidence: format!(
            "Every node without a zone ({}) is in the region `{region}`, so {} crosses regions at {} a round trip",
            join_names(unplaced.map(|node| context.node_name(node))),
            topology.routes[usize::from(crossing.route_index)].name,
            Unit::Seconds.print(crossing.round_trip)
        ),
        path: format!("nodes.{}.zone", context.node_name(node)),
        suggested_value: Some(shorten(zone(peer))),
    })
}

/// Round robin over the instances of all regions, although the caller's region has some.
fn remote_instances_finding(context: &Context<'_>, symptom: &Symptom<'_>) -> Option<Finding> {
    let plan = context.facts.plan;
    cross_region_routes(context).find_map(|crossing| {
        let route = crossing.route;
        let callee = context.node_name(crossing.route.to);
        let [source, target] = [route.from, route.to].map(|node| plan.shape.traits[usize::from(node)]);
        let is_balanced = route.from != route.to && !source.has_protocol && !source.has_groups
            && !target.is_led && plan.led_stores().all(|(store, _)| store.name != callee) && !node_kinds::of(&context.scenario.nodes[callee]).shards_by_key();
        let hits_only_remote = |fault: &PlannedFault| {
            let is_hit = |(link, process): &(u32, u32)| fault.links.contains(link) || fault.processes.contains(process);
            crossing.remote_callees.iter().any(is_hit) && !crossing.local_callees.iter().any(is_hit) && symptom.majority_ratio_during(&[(fault.from, fault.to)]).is_some()
        };
        if !is_balanced || crossing.local_callees.is_empty() {
            return None;
        }
        let effect = if plan.faults.iter().any(hits_only_remote) {
            "where a fault hit them".to_owned()
        } else if crossing.explains_latency(symptom) {
            format!("at up to {} a round trip", Unit::Seconds.print(crossing.round_trip))
        } else {
            return None;
        };
        let call = &plan.shape.topology.routes[usize::from(crossing.route_index)].name;
        let remote = crossing.remote_callees.len();
        let total = crossing.remote_callees.len() + crossing.local_callees.len();
        Some(Finding {
            evidence: format!("Round robin on {call} picks instances in another region ({remote} of {total}), {effect}"),
            path: context.path_if_unset(format!("calls.{call}.balance"))?,
            suggested_value: Some("nearest".to_owned()),
        })
    })
}

/// The latency between regions, if the document gives none at all.
fn region_latency_finding(context: &Context<'_>, symptom: &Symptom<'_>) -> Option<Finding> {
    let network = &context.scenario.network;
    if !(symptom.is_violation
        && symptom.family == Family::Latency
        && network.regions.is_empty()
        && network.links.is_empty())
    {
        return None;
    }
    let crossing =
        cross_region_routes(context).find(|crossing| crossing.explains_latency(symptom))?;
    let call = &context.facts.plan.shape.topology.routes[usize::from(crossing.route_index)].name;
    Some(Finding {
        evidence: format!(
            "A round trip between regions on {call} takes {}",
            Unit::Seconds.print(crossing.round_trip)
        ),
        path: context.path_if_unset("network.wide".to_owned())?,
        suggested_value: None,
    })
}
