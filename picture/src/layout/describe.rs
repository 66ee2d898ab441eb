//! Converts between a [`Layout`] and the sheet on which the diagram has that geometry.

use netsplit_base::frame::Frame;
use netsplit_base::topology::{NodeShape, Topology};
use netsplit_replay::figures::architecture::blueprint::Blueprint;
use netsplit_replay::figures::architecture::highlight::Highlight;
use netsplit_replay::figures::architecture::snapshot::Architecture;

use super::seats::Seats;
use super::{
    Direction, Form, Layout, NodeBox, ProcessArrangement, ProcessPosition, Sheet, Tag, Wire,
    ZoneBox,
};
use crate::figure::{Painting, paint_cards};
use crate::geometry::{Point, Rect};
use crate::typography;

impl Layout {
    pub(super) fn on_sheet(topology: &Topology, mut sheet: Sheet) -> Self {
        let drawing = Architecture::of(topology, Blueprint::default(), Vec::new()).drawing(
            topology,
            &Frame::default(),
            None,
            Highlight::NONE,
        );
        let direction = sheet.direction.unwrap_or(Direction::Across);
        if let Some(placed) = drawing.at_positions(&sheet.positions) {
            // `Self::sheet` gives every node a position.
            sheet.positions = Seats::of(&placed, false).positions(topology);
            sheet.direction = Some(Direction::Across);
        }
        // `Self::sheet` must find the same geometry again from the layout's own fields.
        let (width, height) = sheet.place(&drawing).1.size;
        (sheet.width, sheet.heights) = (width, (height, height));
        let painting = paint_cards(&drawing, None, &sheet);
        let node_of = |card: u32| drawing.cards[card as usize].node;
        let wire = |ends: [u32; 2]| {
            let track = &painting.tracks
                [drawing.wires.iter().position(|wire| wire.ends.map(node_of) == ends)?];
            let rect = Rect::around(track.curve.point_at(track.middle), 1.0, 1.0);
            Some(Wire { curve: track.curve.clone(), tag: Some(Tag { rect, towards: (0.0, 0.0) }) })
        };
        Self {
            width: painting.canvas.sheet.width,
            height: painting.canvas.sheet.height,
            direction,
            boxes: topology
                .nodes
                .iter()
                .zip(&painting.nodes)
                .map(|(node, rect)| node_box(topology, (node, *rect), &painting))
                .collect(),
            wires: topology.routes.iter().map(|route| wire([route.from, route.to])).collect(),
        }
    }

    /// The sheet that gives this layout. Boxes that are not in their automatic places become positions.
    pub(crate) fn sheet(&self, topology: &Topology) -> Sheet {
        let size = (self.width, self.height);
        let automatic =
            Sheet { is_canvas: true, direction: Some(self.direction), ..Sheet::fixed(size, &[]) };
        if Self::on_sheet(topology, automatic.clone()).boxes == self.boxes {
            return automatic;
        }
        let centers = self.boxes.iter().map(|node| node.rect.center());
        let positions =
            topology.nodes.iter().zip(centers).map(|(node, at)| (node.name.clone(), [at.x, at.y]));
        Sheet { positions: positions.collect(), direction: Some(Direction::Across), ..automatic }
    }
}

fn node_box(topology: &Topology, (node, rect): (&NodeShape, Rect), painting: &Painting) -> NodeBox {
    let targets = &painting.canvas.targets;
    let mut crowd = ProcessArrangement { form: Form::Cells, ..ProcessArrangement::default() };
    let processes =
        node.processes().zip(1..).zip(topology.processes.iter().skip(node.first as usize));
    for ((process, number), shape) in processes {
        let row = targets.replica_box(&shape.name, rect).or((node.replicas == 1).then_some(rect));
        crowd.seats.extend(row.map(|chip| ProcessPosition {
            process,
            number,
            center: chip.center(),
        }));
    }
    if crowd.seats.is_empty() {
        (crowd.form, crowd.bar) = (Form::Bar, rect);
    }
    for (label, frame) in &painting.frames {
        if frame.overlaps(&rect) && frame.united(rect) != *frame {
            let corner = Point::new(frame.x.max(rect.x), frame.y.max(rect.y));
            let far =
                Point::new(frame.right().min(rect.right()), frame.bottom().min(rect.bottom()));
            let rect = Rect::new(corner.x, corner.y, far.x - corner.x, far.y - corner.y);
            crowd.zones.push(ZoneBox { rect, label: label.clone(), at: corner });
        }
    }
    let details = vec![typography::display_text(&node.detail.to_string(), 80)];
    NodeBox { rect, label: typography::name(&node.label), details, text_width: rect.width, crowd }
}
