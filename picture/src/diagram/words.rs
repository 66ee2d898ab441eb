//! The descriptions of the diagram for screen readers and tooltips.

use netsplit_base::frame::{Frame, ProcessFrame, RouteFrame};
use netsplit_base::params::counted;
use netsplit_base::status::Status;
use netsplit_base::topology::{NodeShape, RouteShape, Topology};
use netsplit_base::unit::Unit;
use netsplit_replay::figures::drawing::Drawing;

use crate::number::percent;
use crate::scene::{Element, Scene};
use crate::typography::{display_text, name};

/// A node's name, or its label if the name is empty.
fn node_name(topology: &Topology, index: usize) -> String {
    let names = topology.nodes.get(index).into_iter().flat_map(|node| [&node.name, &node.label]);
    names
        .map(|text| name(text))
        .find(|text| !text.is_empty())
        .unwrap_or_else(|| "no name".to_owned())
}

/// A positive ratio as a percentage, followed by a few words.
fn ratio_text(ratio: f64, words: &str) -> Option<String> {
    (ratio > 0.0).then(|| format!("{} {words}", percent(ratio.min(1.0))))
}

fn joined(mut parts: Vec<String>) -> String {
    parts.retain(|part| !part.is_empty());
    parts.join(", ")
}

/// The description of each node. It names the node's zones unless the whole design runs in one.
pub(super) fn describe_nodes(topology: &Topology, frame: &Frame) -> Vec<String> {
    let has_zones = topology.processes.windows(2).any(|pair| pair[0].zone != pair[1].zone);
    (0..topology.nodes.len()).map(|node| describe_node(topology, frame, node, has_zones)).collect()
}

fn describe_node(topology: &Topology, frame: &Frame, index: usize, has_zones: bool) -> String {
    let node = &topology.nodes[index];
    let states = frame.processes.iter().skip(node.first as usize).take(node.members() as usize);
    // The map of weak points shows no moment of a run.
    let has_states = !frame.processes.is_empty();
    let absent = states.clone().filter(|state| state.status == Status::Absent).count();
    let count = node.members() as usize - absent;
    let running = states.clone().filter(|state| state.status == Status::Up);
    let up = running.clone().count();
    let label = if node.label == node.name { String::new() } else { name(&node.label) };
    let mut parts =
        vec![node_name(topology, index), label, name(&node.kind), counted(count, "replica")];
    let auxiliaries = &node.auxiliaries;
    parts.extend(
        (auxiliaries.count > 0)
            .then(|| counted(auxiliaries.count as usize, &name(&auxiliaries.role))),
    );
    parts.extend(ratio_text(
        running.map(|state| state.utilisation).sum::<f64>() / up.max(1) as f64,
        "busy",
    ));
    let queued: u64 = states.map(|state| u64::from(state.queued)).sum();
    parts.extend((queued > 0).then(|| format!("{queued} waiting")));
    parts.extend((has_states && up < count).then(|| format!("{up} of {count} up")));
    if has_zones {
        parts.extend(zones_text(topology, node));
    }
    joined(parts)
}

fn zones_text(topology: &Topology, node: &NodeShape) -> Option<String> {
    let mut zones = Vec::new();
    for process in topology.processes.iter().skip(node.first as usize).take(node.replicas as usize)
    {
        let zone = name(&process.zone);
        if !zone.is_empty() && !zones.contains(&zone) {
            zones.push(zone);
        }
    }
    (!zones.is_empty()).then(|| format!("in {}", zones.join(" and ")))
}

pub(super) fn describe_process(
    topology: &Topology,
    index: usize,
    state: Option<&ProcessFrame>,
) -> String {
    let process = &topology.processes[index];
    let Some(state) = state else { return name(&process.label) };
    let mut parts = vec![name(&process.label), name(state.status.word())];
    parts.extend(
        ratio_text(state.utilisation, "busy")
            .or((state.busy > 0).then(|| format!("{} in progress", state.busy))),
    );
    parts.extend((state.queued > 0).then(|| format!("{} waiting", state.queued)));
    parts.extend(state.mark.as_ref().map(|mark| name(&mark.says)));
    parts.extend(state.impairments.iter().map(|impairment| display_text(&impairment.says, 80)));
    parts.extend((!process.zone.is_empty()).then(|| format!("zone {}", name(&process.zone))));
    joined(parts)
}

pub(super) fn describe_route(
    topology: &Topology,
    route: &RouteShape,
    state: Option<&RouteFrame>,
) -> String {
    let [from, to] = [route.from, route.to].map(|node| node_name(topology, node as usize));
    let call = format!("{from} calls {to}");
    let Some(state) = state else { return call };
    let mut parts = vec![call, Unit::PerSecond.print(state.rate)];
    parts.extend(ratio_text(state.failed, "of attempts failed"));
    parts.extend(ratio_text(state.cut, "of links partitioned"));
    parts.extend(state.mark.as_ref().map(|mark| name(&mark.says)));
    parts.extend(state.impairments.iter().map(|impairment| display_text(&impairment.says, 80)));
    joined(parts)
}

/// A text alternative to a drawn architecture: the texts of the scene, and its wires. It reveals nothing that the picture does not show.
pub(crate) fn describe_drawn(scene: &Scene, drawing: &Drawing) -> String {
    fn collect<'a>(elements: &'a [Element], texts: &mut Vec<&'a str>) {
        for element in elements {
            texts.extend(element.text().map(str::trim).filter(|text| !text.is_empty()));
            collect(element.children(), texts);
        }
    }
    let mut texts = Vec::new();
    collect(&scene.elements, &mut texts);
    let mut calls: Vec<_> = drawing.wires.iter().map(|wire| drawing.call_name(wire)).collect();
    calls.dedup();
    let parts = [("Architecture", texts.join(", ")), ("Connections", calls.join(", "))];
    let parts = parts.iter().filter(|(_, list)| !list.is_empty());
    parts.map(|(heading, list)| format!("{heading}: {list}.")).collect::<Vec<_>>().join(" ")
}
