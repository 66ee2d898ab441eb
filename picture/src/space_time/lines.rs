//! The horizontal line of each process, grouped by node.

use netsplit_analysis::views::SpaceTime;
use netsplit_base::sort;
use netsplit_base::topology::Topology;

use crate::geometry::{Point, Rect};
use crate::scene::{Anchor, Element};
use crate::typography::{Face, name};

/// Distance between two lines of one node.
const LINE_GAP: f64 = 30.0;
/// The additional distance between the lines of different nodes.
const NODE_GAP: f64 = 14.0;
/// With more processes than this, only those with activity get a line.
const MAX_UNFILTERED: usize = 24;
/// Maximum number of process lines.
const MAX_LINES: usize = 60;

/// Position of the line of each process.
pub(super) struct Lifelines {
    /// The y coordinate of each process's line, if it has one.
    y_by_process: Vec<Option<f64>>,
    /// Height of all lines together.
    pub(super) height: f64,
}

impl Lifelines {
    pub(super) fn of(topology: &Topology, diagram: &SpaceTime, top: f64) -> Self {
        let processes = &topology.processes;
        let mut y_by_process = vec![None; processes.len()];
        let mut y = top;
        let mut previous_node = None;
        for process in shown_processes(processes.len(), diagram) {
            let Some(shape) = processes.get(process as usize) else {
                continue;
            };
            y += match previous_node {
                None => LINE_GAP * 0.6,
                Some(node) if node == shape.node => LINE_GAP,
                Some(_) => LINE_GAP + NODE_GAP,
            };
            previous_node = Some(shape.node);
            y_by_process[process as usize] = Some(y);
        }
        Self { y_by_process, height: y - top + LINE_GAP * 0.6 }
    }

    /// The y coordinate of a process's line.
    pub(super) fn y(&self, process: u32) -> Option<f64> {
        self.y_by_process.get(process as usize).copied().flatten()
    }

    pub(super) fn draw(&self, topology: &Topology, evidence: &[u32], plot: Rect) -> Vec<Element> {
        let mut elements = Vec::new();
        for (index, (process, line_y)) in
            topology.processes.iter().zip(&self.y_by_process).enumerate()
        {
            let Some(y) = line_y else { continue };
            let (from, to) = (Point::new(plot.x, *y), Point::new(plot.right(), *y));
            let is_evidence = evidence.contains(&(index as u32));
            let class = if is_evidence { "p-life p-life-proof" } else { "p-life" };
            elements.push(Element::line(class, from, to));
            let label = Face::Small.fit(&name(&process.label), plot.x - 12.0).into_owned();
            let class = if is_evidence { "p-bad" } else { "p-live" };
            let at = Point::new(plot.x - 8.0, y + 4.0);
            elements.push(Element::words(class, Face::Small, at, Anchor::End, label));
        }
        elements
    }
}

/// The processes that have a line.
fn shown_processes(count: usize, diagram: &SpaceTime) -> Vec<u32> {
    if count <= MAX_UNFILTERED {
        return (0..count as u32).collect();
    }
    let endpoints = diagram.messages.iter().flat_map(|message| [message.from, message.to]);
    let events = diagram.events.iter().map(|event| event.process);
    let statuses = diagram.statuses.iter().map(|status| status.process);
    let mut active_processes: Vec<u32> = endpoints.chain(events).chain(statuses).collect();
    sort::ascending(&mut active_processes);
    active_processes.dedup();
    active_processes.truncate(MAX_LINES);
    active_processes
}
