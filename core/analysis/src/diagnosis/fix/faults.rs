//! Finds the nodes that faults hit, and how far the other nodes are from them.

use serde_json::Value;

use super::harder::Incident;
use crate::guidance::advisor::system::System;

/// The faults that act on a node, each with its index.
pub(super) fn faults_on<'a>(system: &'a System<'_>, node: u16) -> Vec<(usize, &'a Value)> {
    let name = system.node(node).name.as_str();
    let processes = system.node(node).processes();
    let leader = format!("leader:{name}");
    let prefix = format!("nodes.{name}.");
    let faults = system.plan.faults.iter().filter(|fault| fault.does_something());
    let faults = faults.filter_map(|planned| {
        let index = planned.origin as usize;
        let fault = &system.expanded_json["faults"][index];
        let sides = ["from", "to"].into_iter().filter_map(|side| fault[side].as_array());
        let mut targets = sides.flatten().chain([&fault["target"]]).filter_map(Value::as_str);
        let is_hit = planned.processes.iter().any(|process| processes.contains(process))
            || targets.any(|target| target == leader || target.split('/').next() == Some(name))
            || fault["path"].as_str().is_some_and(|path| path.starts_with(&prefix));
        is_hit.then_some((index, fault))
    });
    faults.collect()
}

/// True if a fault makes every call to a node fail.
pub(super) fn has_outage(system: &System<'_>, node: u16) -> bool {
    faults_on(system, node).iter().any(|(_, fault)| {
        let fails_all = fault["fault"] == "errors" && fault["share"] == "100%";
        fault["target"] == system.node(node).name
            && (fails_all || fault["fault"] == "crash" || fault["fault"] == "pause")
    })
}

/// The number of calls between each node and the nearest node that a trigger hits. It is empty if no trigger hits a node.
pub(super) struct Distances(Vec<(String, u32)>);

impl Distances {
    pub(super) fn new(system: &System<'_>, incident: &Incident) -> Self {
        let is_hit = |node: &u16| {
            faults_on(system, *node).iter().any(|(index, _)| incident.is_trigger(*index))
        };
        let origins = system.nodes().map(|(index, ..)| index).filter(is_hit);
        let mut reached: Vec<_> = origins.map(|node| (node, 0)).collect();
        let mut next = 0;
        while let Some((node, distance)) = reached.get(next).copied() {
            for route in &system.plan.shape.routes {
                let other = if route.to == node { route.from } else { route.to };
                let is_adjacent = route.to == node || route.from == node;
                if is_adjacent && reached.iter().all(|(known, _)| *known != other) {
                    reached.push((other, distance + 1));
                }
            }
            next += 1;
        }
        let named = |(node, distance)| (system.node(node).name.clone(), distance);
        Self(reached.into_iter().map(named).collect())
    }

    pub(super) fn of(&self, node: &str) -> u32 {
        self.0.iter().find(|(name, _)| name == node).map_or(u32::MAX, |(_, distance)| *distance)
    }

    /// The number of nodes that the triggers hit.
    pub(super) fn origin_count(&self) -> usize {
        self.0.iter().filter(|(_, distance)| *distance == 0).count()
    }
}
