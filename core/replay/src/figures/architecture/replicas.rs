//! The replicas of a card: their health, their zones, their protocol and their leader.

use netsplit_base::sort;
use netsplit_base::topology::{NodeShape, Topology};

use super::bands::region;
use super::graph::{Graph, Vertex};
use crate::figures::drawing::{Card, Content, Label, Row, Style};

/// The number of replicas that a reader counts at a glance.
const MAX_COUNTABLE: usize = 6;

/// The state of one replica.
#[derive(Clone, Copy)]
pub(in crate::figures) struct Health {
    /// [`Style::Good`] for a replica without a fault, and [`Style::Idle`] if its fault is harmless.
    pub style: Style,
    pub is_down: bool,
    pub is_cut_off: bool,
    pub leads: bool,
}

impl Health {
    /// True for a replica that is down, unless that is known to be harmless.
    pub(in crate::figures) fn has_failed(self) -> bool {
        self.is_down && self.style != Style::Idle
    }
}

/// The kind and name of each region or zone whose servers are all down. A single server does not count as one.
pub(super) fn failed_zones<'a>(
    topology: &'a Topology,
    health: &dyn Fn(u32) -> Option<Health>,
) -> Vec<(&'static str, &'a str)> {
    let is_gone = |process| health(process).is_none_or(Health::has_failed);
    let mut names: Vec<&str> = Vec::new();
    let mut failed = Vec::new();
    for (index, process) in (0..).zip(&topology.processes) {
        if health(index).is_some_and(Health::has_failed) {
            names.push(&process.zone);
        }
    }
    sort::ascending(&mut names);
    for group in names.chunk_by(|zone, next| zone == next) {
        let zone = group[0];
        let is_down = |name| zone_style(topology, name, &is_gone) == Style::Bad;
        let has_regions =
            topology.processes.iter().any(|other| region(&other.zone) != region(zone));
        if has_regions && names.len() > 1 && is_down(region(zone)) {
            failed.push(("region", region(zone)));
        } else if group.len() > 1 && is_down(zone) {
            failed.push(("zone", zone));
        }
    }
    failed.dedup();
    failed
}

/// Notes the replicas of a card that are down or cut off. Returns false if there are none.
fn note_faults(card: &mut Card, replicas: &[Health]) -> bool {
    let total = replicas.len();
    let down_count = replicas.iter().filter(|health| health.is_down).count();
    let cut_count = replicas.iter().filter(|health| health.is_cut_off && !health.is_down).count();
    let style =
        if replicas.iter().any(|health| health.has_failed()) { Style::Bad } else { Style::Idle };
    if down_count == total && total > 0 {
        card.is_down = true;
        card.status = style.label(if total > 1 {
            format!("all {total} down")
        } else {
            card.status.text.clone()
        });
    } else if down_count > 0 {
        if style == Style::Bad {
            card.status = style.label("");
        } else if card.status.style == Style::Idle {
            card.status = Label::default();
        }
        card.notes.push(style.label(format!("{down_count} of {total} down")));
    }
    if cut_count == total && total > 0 {
        card.mark_cut_off();
    } else if cut_count > 0 {
        card.notes.insert(0, Style::Bad.label(format!("{cut_count} of {total} cut off")));
    }
    down_count + cut_count > 0
}

impl Card {
    /// Marks a card whose processes are all on the side of a partition that is cut off.
    pub(in crate::figures) fn mark_cut_off(&mut self) {
        self.is_cut_off = true;
        self.status = Style::Bad.label("cut off");
        self.name.style = Style::Bad;
    }
}

/// [`Style::Bad`] if all processes of a region or zone are down.
pub(super) fn zone_style(topology: &Topology, name: &str, is_down: &dyn Fn(u32) -> bool) -> Style {
    // An outage spares the clients, which stand for the users, and a failover monitor, which stands for a quorum of zones.
    let is_server = |index: u32, node: &NodeShape| {
        node.kind != "client"
            && (node.auxiliaries.take_calls || node.member_processes().contains(&index))
    };
    let mut members = (0..).zip(&topology.processes).filter(|(index, process)| {
        (process.zone == name || region(&process.zone) == name)
            && topology.nodes.get(process.node as usize).is_some_and(|node| is_server(*index, node))
    });
    let has_failed = members.clone().next().is_some() && members.all(|(index, _)| is_down(index));
    if has_failed { Style::Bad } else { Style::Plain }
}

impl Graph {
    /// The zone or region of a process and its short name, unless its frame says as much.
    pub(in crate::figures) fn zone_within_frame<'a>(
        &self,
        topology: &'a Topology,
        process: u32,
    ) -> Option<(&'a str, &'a str)> {
        let zone = topology.processes[process as usize].zone.as_str();
        let cell = &self.cells[self.vertices[self.vertex_of(process)? as usize].cell as usize];
        let mut others = topology.processes.iter().map(|other| other.zone.as_str());
        match self.zones[cell.zone as usize].as_str() {
            frame if frame == zone => None,
            "" if others.clone().any(|other| region(other) != region(zone)) => {
                Some((region(zone), region(zone)))
            }
            _ => others
                .any(|other| other != zone && region(other) == region(zone))
                .then(|| (zone, zone.rsplit('/').next().unwrap_or_default())),
        }
    }

    /// Gives a card a row with a chip for each replica. `health` is `None` for a replica that does not exist at the moment.
    pub(in crate::figures) fn show_replicas(
        &self,
        topology: &Topology,
        (vertex, card): (&Vertex, &mut Card),
        health: &dyn Fn(u32) -> Option<Health>,
    ) {
        let is_grouped = self.has_zones && vertex.processes.len() <= 2 * MAX_COUNTABLE;
        let describe = |process: &u32| {
            let zone = is_grouped.then(|| self.zone_within_frame(topology, *process)).flatten();
            Some((zone, *process, health(*process)?))
        };
        let mut replicas: Vec<_> = vertex.processes.iter().filter_map(describe).collect();
        sort::by_key(&mut replicas, |(zone, ..)| *zone);
        let mut row = Row { content: Content::Replicas, ..Row::default() };
        for group in replicas.chunk_by(|replica, next| replica.0 == next.0) {
            if let Some((zone, short_name)) = group[0].0 {
                let style = zone_style(topology, zone, &|process| {
                    health(process).is_none_or(Health::has_failed)
                });
                row.zones.push((style.label(short_name), group.len() as u32));
            }
        }
        for (_, process, health) in &replicas {
            if health.leads {
                row.leader = Some(row.chips.len() as u32);
            }
            let name = &topology.processes[*process as usize].name;
            // A red chip is struck out, which is only for a replica that is down.
            let style =
                if health.is_cut_off && !health.is_down { Style::Waiting } else { health.style };
            row.chips.push(style.label(name.rsplit_once('/').map_or("1", |(_, number)| number)));
        }
        let total = replicas.len();
        let healths: Vec<_> = replicas.iter().map(|(.., health)| *health).collect();
        if !note_faults(card, &healths) && total > MAX_COUNTABLE {
            card.tag = Style::Plain.label(format!("\u{d7}{total}"));
        }
        if !vertex.protocol.is_empty() {
            card.protocol.clone_from(&vertex.protocol);
            card.tag = match row.leader.map(|chip| &row.chips[chip as usize].text) {
                Some(_) if total == 1 => Style::Good.label("leader"),
                Some(number) => Style::Plain.label(format!("{}, leader {number}", card.protocol)),
                None => Style::Plain.label(&card.protocol),
            };
        }
        card.rows.insert(0, row);
    }
}
