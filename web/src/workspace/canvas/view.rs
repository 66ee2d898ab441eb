//! The geometry of one rendering of the canvas.

use netsplit_base::internal::collect_map;
use netsplit_picture::geometry::{Point, Rect};
use netsplit_picture::internal::Drawn;
use serde_json::{Value, json};
use web_sys::Element;
use yew::prelude::*;

use super::camera::Camera;
use super::{CanvasProps, NodePositions, POSITIONS};
use crate::playback::diagram::selection_at_target;
use crate::store::{Action, Selection};
use crate::ui::shared::Shared;

pub(super) struct CanvasView {
    pub props: CanvasProps,
    pub element: NodeRef,
    pub size: (f64, f64),
    pub drawn: Shared<Drawn>,
    /// The area of the layout, in diagram coordinates.
    pub bounds: Rect,
    pub camera: Camera,
    /// The camera that shows the whole diagram, if the canvas opens on a part of it.
    pub overview: Option<Camera>,
}

/// The area of a layout in diagram coordinates. A layout's own coordinates start at 0, so its offset is derived from a node's saved position.
pub(super) fn bounds(drawn: &Drawn, props: &CanvasProps, positions: &NodePositions) -> Rect {
    let mut nodes = props.topology.nodes.iter().zip(&drawn.nodes);
    let corner = nodes.find_map(|(node, shape)| {
        let (_, [x, y]) = positions.iter().find(|(name, _)| *name == node.name)?;
        Some((x - shape.center().x, y - shape.center().y))
    });
    let (x, y) = corner.unwrap_or_default();
    Rect::new(x, y, drawn.scene.width, drawn.scene.height)
}

impl CanvasView {
    /// The box of a node, in diagram coordinates.
    pub(super) fn node_bounds(&self, node: usize) -> Option<Rect> {
        Some(self.drawn.nodes.get(node)?.shifted(self.bounds.x, self.bounds.y))
    }

    /// The centres of all nodes. Saving every position keeps the other nodes in place when one node moves.
    pub(super) fn positions(&self) -> NodePositions {
        let nodes = self.props.topology.nodes.iter().enumerate();
        let centres = nodes.filter_map(|(index, node)| {
            let centre = self.node_bounds(index)?.center();
            Some((node.name.clone(), [centre.x, centre.y]))
        });
        centres.collect()
    }

    pub(super) fn save_positions(&self, positions: NodePositions) {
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

    /// The inline style that puts an element over a node.
    pub(super) fn overlay_style(&self, node: usize) -> Option<String> {
        let Rect { x, y, width, height } = self.camera.project(self.node_bounds(node)?);
        Some(format!("left:{x:.0}px;top:{y:.0}px;width:{width:.0}px;height:{height:.0}px"))
    }
}
