//! Candidate fixes that let a node survive a fault: more replicas, in more zones or regions.

use serde_json::{Value, json};

use super::CandidateFix;
use super::nodes::{
    autoscale_range, has_replicated_log, min_replica_fields, scalable_replica_count,
};
use crate::guidance::advisor::UNTRACED_CONSUMERS;
use crate::guidance::advisor::nodes::with_full_paths;
use crate::guidance::advisor::system::System;

/// A majority survives the loss of one of this many zones or regions.
const FAILURE_DOMAINS: usize = 3;

/// Proposes replicating or spreading these nodes. They change together, because one remaining outage could hide the gain.
pub(super) fn redundancy_fix(system: &System<'_>, nodes: &[u16]) -> Option<CandidateFix> {
    let nodes = nodes.iter().filter(|node| system.node(**node).name != UNTRACED_CONSUMERS);
    let fixes: Vec<_> = nodes.filter_map(|node| replication_fix(system, *node)).collect();
    CandidateFix::merge_all(&fixes)
}

fn replication_fix(system: &System<'_>, index: u16) -> Option<CandidateFix> {
    let node = system.node(index);
    let parameters = system.parameters(index);
    let name = &node.name;
    let faults = system.expanded_json["faults"].as_array()?;
    let spread = spread_zones(system, index, faults);
    let mut fields = Vec::new();
    let mut instance = format!("leader:{name}");
    let is_single = system.initial_replicas(index) == 1;
    let mut remedy = if !is_single {
        spread.as_ref().map(|_| format!("Spread {name}"))?
    } else if has_replicated_log(parameters) {
        fields.push(("replicas".to_owned(), json!(3)));
        format!("Replicate {name} with Raft on 3 replicas")
    } else if scalable_replica_count(parameters).is_some() {
        let replicas = spread.as_ref().map_or(2, |(zones, _)| zones.len() as u64);
        match autoscale_range(parameters) {
            Some((_, max)) => fields = min_replica_fields(replicas, max),
            None => fields.push(("replicas".to_owned(), json!(replicas))),
        }
        instance = format!("{name}/1");
        format!("Run {replicas} replicas of {name}")
    } else if parameters["replication"].is_object() {
        fields.push(("replication".to_owned(), json!({ "mode": "raft", "replicas": 3 })));
        format!("Replicate {name} with Raft on 3 replicas")
    } else if parameters["topics"].is_object() {
        fields.push(("replicated".to_owned(), json!({})));
        format!("Replicate the log of {name} on 3 brokers")
    } else {
        return None;
    };
    if let Some((zones, domains)) = spread {
        let count = if zones.len() == FAILURE_DOMAINS { "three" } else { "two" };
        remedy = format!("{remedy} across {count} {domains}");
        fields.push(("zones".to_owned(), zones.into()));
    }
    let mut fix = with_full_paths(node, &fields);
    // A fault on a node name hits all its processes. A stress test means one instance by it, so retarget it. Any other search rejects this change.
    let stops_process = |fault: &Value| {
        let is_outage = ["crash", "restart", "pause"].iter().any(|kind| fault["fault"] == *kind);
        is_single && fault["target"] == *name && is_outage
    };
    let process_faults = faults.iter().enumerate().filter(|(_, fault)| stops_process(fault));
    fix.extend(process_faults.map(|(i, _)| (format!("faults.{i}.target"), json!(instance))));
    if fix.len() > fields.len() {
        remedy =
            format!("{remedy} (the scenario's fault then targets only the instance {instance})");
    }
    Some(CandidateFix::new("nines", remedy, fix))
}

/// One zone in each of up to three failure domains, and the plural name of those domains; `None` unless a fault hits a zone or region of the node.
///
/// The first zone is in the domain that fails, so the node does not simply move away from the fault.
fn spread_zones(
    system: &System<'_>,
    index: u16,
    faults: &[Value],
) -> Option<(Vec<String>, &'static str)> {
    let processes = &system.plan.shape.topology.processes;
    let node = system.node(index);
    let members = node.first..node.first + system.initial_replicas(index);
    let own_zones: Vec<_> = members.map(|member| processes[member as usize].zone.clone()).collect();
    let region = |zone: &str| zone.split('/').next().unwrap_or(zone).to_owned();
    let is_hit = |target: String| {
        faults.iter().any(|fault| {
            let sides = ["from", "to"].into_iter().filter_map(|side| fault[side].as_array());
            fault["target"] == target || sides.flatten().any(|side| *side == target)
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
