//! The architecture at one moment: every node with its role, and every call with its policies.

mod buttons;
mod icon;
mod key;
mod words;

pub use icon::outline;
pub(crate) use icon::{EXTERNAL, scaled_outline};
pub use key::key;

use netsplit_base::frame::Frame;
use netsplit_base::topology::Topology;
use netsplit_replay::figures::architecture::blueprint::Blueprint;
use netsplit_replay::figures::architecture::highlight::Highlight;
use netsplit_replay::figures::architecture::snapshot::Architecture;
use netsplit_replay::figures::drawing::Drawing;
use netsplit_replay::figures::tags::Tag;

use crate::figure::canvas::{Layer, Paint};
use crate::figure::{Painting, paint_cards};
use crate::geometry::Rect;
use crate::layout::seats::Seats;
use crate::layout::{Layout, Sheet};
use crate::scene::{Element, Scene};

pub(crate) use words::describe_drawn;

/// The selection, highlights and interactivity of a diagram.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Marks {
    /// The selected node, process or call, if any.
    pub selected: Option<Selected>,
    /// Indices of the processes to highlight because they are involved in a failed check.
    pub evidence_processes: Vec<u32>,
    /// True if nodes, processes and calls are rendered as buttons; false if the diagram is a single image.
    pub interactive: bool,
}

/// Selected part of a diagram.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Selected {
    /// A node, identified by its name.
    Node(String),
    /// A process, identified by its index in the topology.
    Process(u32),
    /// A route (caller-to-callee edge), identified by its name.
    Route(String),
}

/// Draws the architecture diagram for `frame`, the state of the system at one instant.
pub fn draw(topology: &Topology, layout: &Layout, frame: &Frame, marks: &Marks) -> Scene {
    Diagram::new(topology.clone(), Vec::new()).draw(&layout.sheet(topology), frame, marks).scene
}

/// The arrangement of a topology, which draws any frame of its runs.
#[derive(Debug)]
pub struct Diagram {
    topology: Topology,
    latencies: Vec<String>,
    architecture: Architecture,
}

/// A scene with the places of its nodes.
#[derive(Clone, PartialEq, Debug)]
pub struct Drawn {
    /// The picture.
    pub scene: Scene,
    /// The box of each node, in the order of the topology; empty for a figure.
    pub nodes: Vec<Rect>,
    /// The box of the card that matters most.
    pub subject: Option<Rect>,
}

impl Diagram {
    /// Arranges a topology. `latencies` describes the network between its regions.
    pub fn new(topology: Topology, latencies: Vec<String>) -> Self {
        Self { latencies, ..Self::of_design(topology, Blueprint::default(), Vec::new()) }
    }

    /// Arranges a topology with the labels of its design and the values of its parts' sliders.
    pub fn of_design(topology: Topology, blueprint: Blueprint, tags: Vec<Tag>) -> Self {
        Self {
            architecture: Architecture::of(&topology, blueprint, tags),
            topology,
            latencies: Vec::new(),
        }
    }

    /// The columns and rows that the nodes of a diagram have on a canvas.
    pub fn seats(&self, sheet: &Sheet) -> Seats {
        let drawing =
            self.architecture.drawing(&self.topology, &Frame::default(), None, Highlight::NONE);
        let (drawing, placement) = sheet.place(&drawing);
        Seats::of(&drawing, placement.is_vertical)
    }

    /// Draws a frame on a sheet.
    pub fn draw(&self, sheet: &Sheet, frame: &Frame, marks: &Marks) -> Drawn {
        self.draw_highlighted(sheet, frame, marks, Highlight::NONE, &|_| {})
    }

    /// Like [`Self::draw`], and shows the diagnosis of the frame's run. `adjust` may change the drawing before its layout.
    pub fn draw_highlighted(
        &self,
        sheet: &Sheet,
        frame: &Frame,
        marks: &Marks,
        highlight: &Highlight,
        adjust: &dyn Fn(&mut Drawing),
    ) -> Drawn {
        self.draw_with_cells(sheet, frame, marks, highlight, adjust).0
    }

    /// Also returns the buttons of the cards' cells.
    pub(crate) fn draw_with_cells(
        &self,
        sheet: &Sheet,
        frame: &Frame,
        marks: &Marks,
        highlight: &Highlight,
        adjust: &dyn Fn(&mut Drawing),
    ) -> (Drawn, Vec<Element>) {
        let topology = &self.topology;
        let selected_node = match &marks.selected {
            Some(Selected::Node(name)) => topology.nodes.iter().position(|node| node.name == *name),
            Some(Selected::Process(index)) => {
                topology.processes.get(*index as usize).map(|process| process.node as usize)
            }
            _ => None,
        };
        let mut drawing = self.architecture.drawing(topology, frame, selected_node, highlight);
        drawing.latencies.extend_from_slice(&self.latencies);
        adjust(&mut drawing);
        let Painting { mut canvas, subject, nodes, .. } = paint_cards(&drawing, None, sheet);
        canvas.layer = Layer::Labels;
        for process in marks
            .evidence_processes
            .iter()
            .filter_map(|index| topology.processes.get(*index as usize))
        {
            let node = nodes.get(process.node as usize).copied().unwrap_or_default();
            let rect = canvas.targets.replica_box(&process.name, node).unwrap_or(node);
            canvas.draw_rect(Paint::Class("p-evidence"), rect.grown(3.0), 6.0);
        }
        let (mut scene, mut targets) = canvas.finish(String::new());
        let cells = std::mem::take(&mut targets.cells);
        scene.label = describe_drawn(&scene, &drawing);
        scene.interactive = marks.interactive;
        if marks.interactive || marks.selected.is_some() {
            scene.elements.extend(buttons::Buttons { topology, frame, marks }.layers(targets));
        }
        (Drawn { scene, nodes, subject }, cells)
    }
}
