//! The geometry of one rendering of the canvas.

use std::rc::Rc;

use netsplit_base::collections::collect_map;
use netsplit_picture::diagram::{Diagram, Drawn};
use netsplit_picture::geometry::{Point, Rect};
use netsplit_picture::layout::Sheet;
use netsplit_picture::layout::seats::Seats;
use serde_json::{Value, json};
use web_sys::Element;
use yew::prelude::*;

use super::camera::Camera;
use super::{CanvasProps, NodePositions};
use crate::playback::diagram::selection_at_target;
use crate::store::{Action, Selection};
use crate::ui::shared::Shared;
use netsplit_scenario::scenario::POSITIONS;

pub(super) struct CanvasView {
    pub props: CanvasProps,
    pub element: NodeRef,
    pub size: (f64, f64),
    pub drawn: Shared<Drawn>,
    pub diagram: Rc<Diagram>,
    pub sheet: Sheet,
    pub camera: Camera,
    /// The camera that shows the whole diagram, if the canvas opens on a part of it.
    pub overview: Option<Camera>,
}

impl CanvasView {
    /// The box of a node, in diagram coordinates.
    pub(super) fn node_bounds(&self, node: usize) -> Option<Rect> {
        self.drawn.nodes.get(node).copied()
    }

    /// Moves a node to another seat. Saving every position keeps the other nodes in theirs.
    pub(super) fn reseat(&self, moved: impl FnOnce(&Seats) -> Seats) {
        let seats = self.diagram.seats(&self.sheet);
        let moved = moved(&seats);
        if moved != seats {
            self.save_positions(moved.positions(&self.props.topology));
        }
    }

    fn save_positions(&self, positions: NodePositions) {
        let round_position = |(name, [x, y]): (String, [f64; 2])| {
            (name, json!([x.round() as i64, y.round() as i64]))
        };
        self.props.dispatch.dispatch(Action::Set {
            name: POSITIONS.to_owned(),
            text: Value::Object(collect_map(positions.into_iter().map(round_position))).to_string(),
            dragging: false,
        });
    }

    /// The position of a pointer on the canvas.
    pub(super) fn pointer_position(&self, event: &MouseEvent) -> Point {
        let canvas_rect =
            self.element.cast::<Element>().map(|element| element.get_bounding_client_rect());
        let (left, top) = canvas_rect.map_or((0.0, 0.0), |rect| (rect.left(), rect.top()));
        Point::new(f64::from(event.client_x()) - left, f64::from(event.client_y()) - top)
    }

    /// The box of each node on the canvas.
    pub(super) fn projected_nodes(&self) -> Vec<Rect> {
        let boxes = (0..self.drawn.nodes.len()).filter_map(|node| self.node_bounds(node));
        boxes.map(|area| self.camera.project(area)).collect()
    }

    /// The node that an event targets, directly or through one of its replicas.
    pub(super) fn targeted_node(&self, event: &Event) -> Option<usize> {
        self.index_of(&selection_at_target(event, &self.props.topology)?)
    }

    pub(super) fn index_of(&self, selection: &Selection) -> Option<usize> {
        let mut nodes = self.props.topology.nodes.iter();
        nodes.position(|node| node.name == selection.node_or_call())
    }

    /// The inline style that puts an element over a node, or at an offset from it.
    pub(super) fn overlay_style(&self, node: usize, offset: Point) -> Option<String> {
        let area = self.node_bounds(node)?.shifted(offset.x, offset.y);
        let Rect { x, y, width, height } = self.camera.project(area);
        Some(format!("left:{x:.0}px;top:{y:.0}px;width:{width:.0}px;height:{height:.0}px"))
    }
}
