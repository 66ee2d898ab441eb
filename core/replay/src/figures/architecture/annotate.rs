//! Writes a design onto its cards and wires: roles, saga steps, a row for each replica, and policies.

use netsplit_base::params::counted;
use netsplit_base::sort;
use netsplit_base::topology::{NodeShape, Topology};
use netsplit_scenario::scenario::phrase::{Phrase, region_title};

use super::bands::{Latency, distinct, region};
use super::blueprint::{Blueprint, LabelledPart};
use super::graph::Graph;
use super::replicas::Health;
use super::spans::zones_of;
use crate::figures::design::{
    CallDesign, DesignView, MAX_REPLICA_ROWS, NodeDesign, Replica, ReplicaLink, StepRow,
};
use crate::figures::drawing::{Cell, Drawing, Label, Tag};

/// A card that spans more regions than this leaves their latencies to the list below the diagram.
const MAX_LINKED_REGIONS: usize = 3;

/// The state of a process that exists.
pub(in crate::figures) struct ReplicaState {
    pub health: Health,
    pub fault: Label,
    /// True if that fault is an error rate, and a slider's value would say the same.
    pub is_flaky: bool,
}

/// A design and its state at one instant.
pub(in crate::figures) struct Annotator<'a> {
    pub graph: &'a Graph,
    pub topology: &'a Topology,
    pub blueprint: &'a Blueprint,
    pub latencies: &'a [Latency],
    pub tags: &'a [Tag],
    pub state_of: &'a dyn Fn(u32) -> Option<ReplicaState>,
    /// True if a partition separates two processes.
    pub are_separated: &'a dyn Fn(&[u32]) -> bool,
}

impl Latency {
    fn touches(&self, region: &str) -> bool {
        self.regions.iter().flatten().any(|name| name == region)
    }
}

impl Graph {
    /// The band that a process runs in, if its region or zone has one.
    pub(in crate::figures) fn band_of(&self, topology: &Topology, process: u32) -> Option<u32> {
        let zone = &topology.processes.get(process as usize)?.zone;
        let band = self.zones.iter().position(|name| name == zone || name == region(zone));
        band.map(|band| band as u32)
    }
}

impl Annotator<'_> {
    /// Turns a drawing of [`Graph::of_design`] into that of the design.
    pub(in crate::figures) fn annotate(&self, drawing: &mut Drawing, view: DesignView) {
        let topology = self.topology;
        let regions = distinct(topology.processes.iter().map(|process| region(&process.zone)));
        let mut listed = self.latencies.to_vec();
        let mut unlinked = listed.clone();
        let sagas: Vec<_> = self.blueprint.sagas().collect();
        for card in &mut drawing.cards {
            let node = &topology.nodes[card.node as usize];
            let cell = &drawing.cells[card.cell as usize];
            let mut design = self.node_design(node, &sagas);
            let processes = self.add_replicas(&mut design, node, cell, regions.len() > 1);
            if let Some((home, distance)) = self.client_distance(node, cell) {
                design.role.push(Phrase::new(&format!("{distance} away")));
                listed.retain(|latency| !latency.touches(home));
            } else {
                self.add_location(&mut design, node, cell, regions.len() > 1);
            }
            if regions.len() > 1
                && topology
                    .routes
                    .iter()
                    .any(|route| route.is_between_peers() && route.to == card.node)
            {
                design.links = self.links(&design.replicas, &processes, &mut unlinked);
            }
            design.busy = card.design.busy.take().filter(|_| !design.is_external);
            card.design = design;
            self.add_faults(card, &processes);
        }
        for (wire, edge) in drawing.wires.iter_mut().zip(&self.graph.edges) {
            if let Some(call) = self.blueprint.part(&topology.routes[edge.route].name) {
                wire.design = CallDesign { policies: call.role.facts.clone(), ..call.call.clone() };
                wire.is_event |= call.call.is_async;
            }
        }
        self.add_sliders(drawing);
        let has_linked_latencies =
            !listed.is_empty() && !listed.iter().any(|latency| unlinked.contains(latency));
        for name in listed.iter_mut().flat_map(|latency| latency.regions.iter_mut().flatten()) {
            *name = String::from(region_title(name));
        }
        drawing.latencies = listed.iter().map(Latency::text).collect();
        let is_placed = topology.nodes.iter().any(|node| node.place.is_some());
        drawing.design = Some(DesignView { has_linked_latencies, is_placed, ..view });
    }

    fn node_design(&self, node: &NodeShape, sagas: &[&LabelledPart]) -> NodeDesign {
        let Some(part) = self.blueprint.part(&node.name) else {
            let ranks = [if node.replicas > 1 { "leader" } else { "" }, ""].map(str::to_owned);
            return NodeDesign {
                role: Phrase::each(node.detail.parts()),
                ranks,
                ..NodeDesign::default()
            };
        };
        let mut steps = Vec::new();
        for saga in sagas {
            for (number, step) in
                (1..).zip(&saga.role.steps).filter(|(_, step)| step.node == node.name)
            {
                let owner = self.topology.nodes.iter().find(|node| node.name == saga.name);
                let action = match owner.filter(|_| sagas.len() > 1) {
                    Some(owner) => format!("{} for {}", step.action, owner.label).trim().to_owned(),
                    None => step.action.clone(),
                };

                steps.push(StepRow {
                    number,
                    action,
                    undo: step.undo_text(),
                    has_undo: step.undo.is_some(),
                    is_changed: false,
                });
            }
        }
        let mut role = part.role.facts.clone();
        if node.members() as usize > MAX_REPLICA_ROWS {
            let count = node.member_processes().filter_map(self.state_of).count();
            let mut phrase = Phrase::new(&counted(node.members(), "replica"));
            phrase.long.text = counted(count, "replica");
            phrase.short.text = counted(count, "replica");
            role.insert(0, phrase);
        }
        NodeDesign {
            role,
            defaults: part.defaults.clone(),
            is_external: part.is_external,
            steps,
            ranks: part.role.ranks.clone().unwrap_or_default(),
            ..NodeDesign::default()
        }
    }

    /// Adds the rows without their state, and returns the process of each.
    fn add_replicas(
        &self,
        design: &mut NodeDesign,
        node: &NodeShape,
        cell: &Cell,
        has_regions: bool,
    ) -> Vec<u32> {
        let topology = self.topology;
        let zones = zones_of(topology, node);
        let mut processes: Vec<_> = node.processes().take(zones.clone().count()).collect();
        if processes.len() < 2 {
            return Vec::new();
        }
        let band_of = |process: u32| {
            let band = self.graph.band_of(topology, process).filter(|_| cell.extra_bands > 0);
            band.map_or(0, |band| band - cell.band)
        };
        sort::by_key(&mut processes, |process| band_of(*process));
        let mut groups = processes.chunk_by(|process, next| band_of(*process) == band_of(*next));
        design.is_crowded =
            node.members() as usize > MAX_REPLICA_ROWS && groups.any(|group| group.len() > 2);
        let is_spread = distinct(zones.clone().map(region)).len() > 1;
        let has_zones = distinct(zones).len() > 1;
        for &index in &processes {
            let process = &topology.processes[index as usize];
            let place = match process.zone.split_once('/') {
                _ if is_spread => region_title(region(&process.zone)).to_owned(),
                Some((_, zone)) if has_zones => format!("zone {zone}"),
                _ => String::new(),
            };
            let is_in_band = cell.extra_bands > 0 && is_spread == has_regions;
            let [region, zone] =
                if is_in_band { [place, String::new()] } else { [String::new(), place] };
            let number = index - node.first + 1;
            let [name, short_name] = match number.saturating_sub(node.members()) {
                0 => [process.label.clone(), number.to_string()],
                number => [(); 2].map(|()| format!("{} {number}", node.auxiliaries.role)),
            };
            let id = process.name.clone();
            design.replicas.push(Replica {
                id,
                name,
                short_name,
                band: band_of(index),
                region,
                zone,
                ..Replica::default()
            });
        }
        processes
    }

    /// The region of a client outside all bands, and its latency if that is the same to every region.
    fn client_distance(&self, node: &NodeShape, cell: &Cell) -> Option<(&str, &str)> {
        let is_outside = node.kind == "client" && self.graph.zones[cell.zone as usize].is_empty();
        let home = region(zones_of(self.topology, node).next().filter(|_| is_outside)?);
        let mut values = self.latencies.iter().filter(|latency| latency.touches(home));
        let first = &values.next()?.value;
        values.all(|latency| latency.value == *first).then_some((home, first))
    }

    /// Names the regions or zones of a node whose rows do not.
    fn add_location(
        &self,
        design: &mut NodeDesign,
        node: &NodeShape,
        cell: &Cell,
        has_regions: bool,
    ) {
        let names = distinct(
            zones_of(self.topology, node)
                .map(|zone| if has_regions { region_title(region(zone)) } else { zone }),
        );
        let is_placed = has_regions || self.graph.has_zones && node.kind != "client";
        if is_placed && (names.len() == 1 || design.is_crowded) {
            let phrase = Phrase::new(&format!("in {}", names.join(", ")));
            if self.graph.zones[cell.zone as usize].is_empty() {
                design.role.push(phrase);
            } else {
                design.location = Some(phrase);
            }
        }
    }

    /// The links between the regions of a node. Their latencies are removed from `unlinked`.
    fn links(
        &self,
        replicas: &[Replica],
        processes: &[u32],
        unlinked: &mut Vec<Latency>,
    ) -> Vec<ReplicaLink> {
        let mut firsts: Vec<_> = (0..replicas.len()).collect();
        firsts.dedup_by_key(|index| replicas[*index].band);
        let mut links = Vec::new();
        for (position, &second) in
            firsts.iter().enumerate().filter(|_| firsts.len() <= MAX_LINKED_REGIONS)
        {
            for &first in &firsts[..position] {
                let ends = [first, second].map(|index| processes[index]);
                let joins = |latency: &Latency| {
                    ends.iter().all(|end| {
                        latency.touches(region(&self.topology.processes[*end as usize].zone))
                    })
                };
                unlinked.retain(|latency| !joins(latency));
                let latency = self.latencies.iter().find(|latency| joins(latency));
                links.push(ReplicaLink {
                    ends: [first as u32, second as u32],
                    latency: latency.map_or_default(|latency| latency.value.clone()),
                    condition: String::new(),
                    is_cut: (self.are_separated)(&ends),
                });
            }
        }
        links
    }
}
