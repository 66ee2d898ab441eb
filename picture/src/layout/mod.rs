//! Layout of a topology: boxes in layers, processes in boxes, calls as curves between them.
//!
//! ```text
//! measure: size of each box, positions of its processes
//! ring:    places of processes that talk to each other
//! rank:    layer of each node by the longest path from the clients, or where the author placed it
//! grid:    layers split where they are too long, folded where they are too many; long calls get a passage through each layer between
//! order:   order within layers, to cross fewer calls
//! stack:   ends of calls within a layer above each other
//! align:   places within layers, as straight as the gaps allow
//! wire:    ports and curves
//! tag:     space for the label of each call
//! ```
//!
//! Each step takes O(n log n) time in the number of boxes, processes and calls, which `growth` tests.
//!
//! On an editing `canvas`, large systems get `compact` boxes. If nodes have explicit positions, `placement` and `routing` replace the layered steps.
//! These two modules compare each box and call with every box.
//!
//! The method follows Sugiyama, Tagawa and Toda, "Methods for Visual Understanding of Hierarchical System Structures", 1981.

mod align;
mod canvas;
mod compact;
pub(crate) mod fitted;
mod gaps;
mod grid;
#[cfg(test)]
mod growth;
mod measure;
mod narrow;
mod neighbours;
mod order;
mod placement;
mod rank;
mod ring;
mod routing;
mod spatial_index;
mod stack;
mod tag;
mod wire;

use netsplit_base::topology::{RouteShape, Topology};

use crate::curve::Curve;
use crate::geometry::{Point, Rect};

pub(crate) use measure::{CELL_SIZE, LINE_HEIGHT, PROCESS_RADIUS, has_multiple_zones, only_zone};
pub(crate) use ring::link_endpoints;
pub use tag::Tag;

/// The direction in which requests flow through a diagram.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Direction {
    /// From left to right, for wide screens.
    Across,
    /// From top to bottom, for phones.
    Down,
}

/// The spacing of boxes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Spacing {
    /// Generous spacing.
    Wide,
    /// Minimal spacing: details wrap to two lines, live metrics are abbreviated, and rings are circular.
    Close,
}

/// Width reserved after the last layer for the curves and labels of calls within it.
const TRAILING_WIDTH: f64 = 96.0;

/// The highest compaction level for a layout that is too wide.
const MAX_COMPACTION: u32 = 3;

/// The diagram width on a typical screen, in pixels.
const SCREEN_WIDTH: f64 = 856.0;

/// The margin around the whole diagram.
const MARGIN: f64 = 9.0;

/// Space below the diagram for a line of text, in addition to the margin.
const FOOTER_HEIGHT: f64 = 15.0;

/// Space above a box for the label of the zone frame around it.
pub(crate) const ZONE_HEADING_HEIGHT: f64 = 12.0;

/// The geometry of an architecture diagram: a box for each node and a curve for each edge.
#[derive(Clone, PartialEq, Debug)]
pub struct Layout {
    /// Total width in pixels.
    pub width: f64,
    /// Total height in pixels.
    pub height: f64,
    /// The direction in which requests flow through the diagram.
    pub direction: Direction,
    /// The box of each node, in the order of the topology.
    pub boxes: Vec<NodeBox>,
    /// The curve of each route (caller-to-callee edge), in topology order. `None` if an endpoint does not exist, or for peer
    /// traffic that is drawn inside a node's box.
    pub wires: Vec<Option<Wire>>,
}

/// The box that represents a node in the architecture diagram.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct NodeBox {
    /// The bounding rectangle.
    pub rect: Rect,
    /// The label, truncated to fit.
    pub label: String,
    /// The detail lines below the label, truncated to fit. Empty only in the compact nodes of [`Layout::for_canvas`].
    pub details: Vec<String>,
    /// The maximum width of a line of text, in pixels.
    pub text_width: f64,
    /// The arrangement of the node's processes within the box.
    pub crowd: Crowd,
}

/// The arrangement of a node's processes within its box.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Crowd {
    /// How the processes are drawn.
    pub form: Form,
    /// The area for the label that describes messages between the node's own processes; `None` unless the processes are drawn as a
    /// ring.
    pub told: Option<Rect>,
    /// The position of each process, in topology order.
    pub seats: Vec<ProcessPosition>,
    /// A background box for each availability zone, if the node spans several.
    pub zones: Vec<ZoneBox>,
    /// The summary bar, used if there are too many processes to draw individually.
    pub bar: Rect,
}

/// How a node's processes are drawn.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Form {
    /// One circle per process.
    #[default]
    Circles,
    /// One small square per process.
    Cells,
    /// One summary bar for all processes.
    Bar,
}

/// The former name of [`ProcessPosition`], kept for compatibility.
pub use self::ProcessPosition as Seat;

/// The position of a process in the diagram.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct ProcessPosition {
    /// Index of the process in the topology.
    pub process: u32,
    /// The process's number within its node, starting at 1.
    pub number: u32,
    /// The centre of the process's symbol.
    pub center: Point,
}

/// The background box that groups a node's processes in one availability zone.
#[derive(Clone, PartialEq, Debug)]
pub struct ZoneBox {
    /// The bounding rectangle.
    pub rect: Rect,
    /// The zone's name, truncated to fit.
    pub label: String,
    /// The start of the label's baseline.
    pub at: Point,
}

/// The curve that represents a route (caller-to-callee edge) in the diagram.
#[derive(Clone, PartialEq, Debug)]
pub struct Wire {
    /// The curve.
    pub(crate) curve: Curve,
    /// The area reserved for the edge's text label; `None` if there is no room for a label.
    pub tag: Option<Tag>,
}

impl Wire {
    /// The point at a fraction of the curve's length, from 0 at the caller to 1 at the callee.
    pub fn at(&self, share: f64) -> Point {
        self.curve.point_at(share)
    }
}

impl Layout {
    /// Lays out a topology for a typical desktop screen or a phone, depending on `direction`.
    pub fn of(topology: &Topology, direction: Direction) -> Self {
        let width = match direction {
            Direction::Across => SCREEN_WIDTH,
            Direction::Down => Self::min_canvas_size(direction).0,
        };
        Self::within(topology, direction, width)
    }

    /// Lays out a topology for `width` pixels. To avoid scaling the text, it tightens gaps, narrows boxes and rearranges layers. A layout
    /// that is far too wide is left to scroll instead.
    pub fn within(topology: &Topology, direction: Direction, width: f64) -> Self {
        let width = width.max(Self::min_canvas_size(direction).0);
        let calls = rank::call_edges(topology);
        let arrange = |spacing, compaction| {
            let boxes = measure::boxes(topology, spacing);
            let mut grid = grid::Grid::of(topology, &boxes, &calls, direction, compaction);
            order::reduce_crossings(&mut grid);
            stack::stack_connected_boxes(&mut grid, &calls);
            let must_scroll = grid.min_width() > 2.0 * width.max(SCREEN_WIDTH);
            let max_width = if must_scroll { f64::INFINITY } else { width - 2.0 * MARGIN };
            (Self::from_grid(topology, grid, boxes, max_width), must_scroll)
        };
        let (mut narrowest, must_scroll) = arrange(Spacing::Wide, 0);
        for compaction in 0..=MAX_COMPACTION {
            if must_scroll || narrowest.width <= width + 1.0 {
                break;
            }
            let (candidate, _) = arrange(Spacing::Close, compaction);
            if candidate.width < narrowest.width {
                narrowest = candidate;
            }
        }
        narrowest
    }

    /// Builds the layout from a grid whose layers are already ordered, within `max_width` pixels if possible.
    fn from_grid(
        topology: &Topology,
        mut grid: grid::Grid,
        mut boxes: Vec<NodeBox>,
        max_width: f64,
    ) -> Self {
        let direction = grid.direction;
        let (boxes_width, labels_width) = if grid.has_curve_in_last_layer(topology, &boxes) {
            (max_width - TRAILING_WIDTH, f64::INFINITY)
        } else {
            (max_width, max_width)
        };
        grid.position_layers(boxes_width);
        align::align(&mut grid);
        grid.place_boxes(&mut boxes);
        let mut curves = wire::route_curves(topology, &grid);
        for (route, curve) in topology.routes.iter().zip(&mut curves) {
            if is_drawn_inside_box(route, &boxes) {
                *curve = None;
            }
        }
        Self::from_curves(topology, boxes, curves, direction, Some(labels_width))
    }

    /// Builds the layout from placed boxes and their curves, and adds the call labels. If `max_width` is given, labels do not widen the layout beyond
    /// it.
    fn from_curves(
        topology: &Topology,
        boxes: Vec<NodeBox>,
        curves: Vec<Option<Curve>>,
        direction: Direction,
        max_width: Option<f64>,
    ) -> Self {
        if boxes.first().is_some_and(NodeBox::is_compact) {
            let unlabelled_wire =
                |curve: Option<Curve>| curve.map(|curve| Wire { curve, tag: None });
            return Self::centered_on_canvas(
                boxes,
                curves.into_iter().map(unlabelled_wire).collect(),
                direction,
                0.0,
            );
        }
        let rects: Vec<Rect> = boxes.iter().map(|node| node.rect).collect();
        let bounds = match max_width {
            Some(width) => available_label_area(&rects, &curves, direction, width),
            None => available_label_area(&rects, &curves, direction, 0.0).grown(TRAILING_WIDTH),
        };
        let wires = tag::wires_with_labels(topology, curves, &rects, bounds);
        let heading = if has_multiple_zones(topology) { ZONE_HEADING_HEIGHT } else { 0.0 };
        Self::centered_on_canvas(boxes, wires, direction, heading)
    }

    pub(crate) fn is_compact(&self) -> bool {
        self.boxes.first().is_some_and(NodeBox::is_compact)
    }

    /// The minimum canvas size, which keeps a single box from being scaled up to fill the screen.
    fn min_canvas_size(direction: Direction) -> (f64, f64) {
        match direction {
            Direction::Across => (640.0, 200.0),
            Direction::Down => (grid::PHONE_WIDTH + 2.0 * MARGIN, 160.0),
        }
    }

    /// Centres the layout on the smallest canvas that contains it.
    fn centered_on_canvas(
        mut boxes: Vec<NodeBox>,
        mut wires: Vec<Option<Wire>>,
        direction: Direction,
        heading: f64,
    ) -> Self {
        let mut extent = content_bounds(&boxes, &wires);
        extent.y -= heading;
        extent.height += heading;
        let min_size = Self::min_canvas_size(direction);
        let width = (extent.width + 2.0 * MARGIN).max(min_size.0);
        let height = (extent.height + 2.0 * MARGIN + FOOTER_HEIGHT).max(min_size.1);
        let dx = (width - extent.width) / 2.0 - extent.x;
        let spare_height = height - extent.height;
        let dy = (spare_height / 2.0).min(spare_height - MARGIN - FOOTER_HEIGHT) - extent.y;
        for node in &mut boxes {
            node.shift(dx, dy);
        }
        for wire in wires.iter_mut().flatten() {
            wire.shift(dx, dy);
        }
        Self { width, height, direction, boxes, wires }
    }
}

/// True if a route's messages are drawn between the processes inside a box.
fn is_drawn_inside_box(route: &RouteShape, boxes: &[NodeBox]) -> bool {
    let node = boxes.get(route.from as usize);
    route.is_between_peers() && node.is_some_and(|node| node.crowd.told.is_some())
}

fn content_bounds(boxes: &[NodeBox], wires: &[Option<Wire>]) -> Rect {
    let wire_bounds = wires.iter().flatten().flat_map(|wire| {
        let tag = wire.tag.map(|tag| tag.rect);
        wire.curve.points().map(point_bounds).chain(tag)
    });
    let rects = boxes.iter().map(|node| node.rect).chain(wire_bounds);
    rects.reduce(Rect::united).unwrap_or_default()
}

/// The area available for labels, which limits how much they can enlarge the diagram.
fn available_label_area(
    boxes: &[Rect],
    curves: &[Option<Curve>],
    direction: Direction,
    max_width: f64,
) -> Rect {
    let curve_bounds = curves.iter().flatten().flat_map(|curve| curve.points().map(point_bounds));
    let rects = boxes.iter().copied().chain(curve_bounds);
    let occupied = rects.reduce(Rect::united).unwrap_or_default();
    let (width, height) = match direction {
        Direction::Across => {
            (max_width.max(occupied.width).min(occupied.width + 160.0), occupied.height + 40.0)
        }
        Direction::Down => (occupied.width.max(grid::PHONE_WIDTH), occupied.height),
    };
    Rect::around(occupied.center(), width, height)
}

/// The bounding box of a point on a thick line.
fn point_bounds(point: Point) -> Rect {
    Rect::around(point, 8.0, 8.0)
}

impl Crowd {
    /// The position of the node's only process, which is drawn beside the node's label; `None` unless there is exactly one process and
    /// no zone box.
    pub fn lone(&self) -> Option<&ProcessPosition> {
        match self.seats.as_slice() {
            [position] if self.zones.is_empty() => Some(position),
            _ => None,
        }
    }
}

impl NodeBox {
    /// True if the box shows only a name and a load bar.
    pub(crate) fn is_compact(&self) -> bool {
        self.details.is_empty()
    }

    fn shift(&mut self, dx: f64, dy: f64) {
        self.rect = self.rect.shifted(dx, dy);
        self.crowd.bar = self.crowd.bar.shifted(dx, dy);
        self.crowd.told = self.crowd.told.map(|label_area| label_area.shifted(dx, dy));
        for position in &mut self.crowd.seats {
            position.center = position.center.shifted(dx, dy);
        }
        for zone in &mut self.crowd.zones {
            zone.rect = zone.rect.shifted(dx, dy);
            zone.at = zone.at.shifted(dx, dy);
        }
    }
}

impl Wire {
    fn shift(&mut self, dx: f64, dy: f64) {
        self.curve = self.curve.shifted(dx, dy);
        if let Some(tag) = &mut self.tag {
            tag.rect = tag.rect.shifted(dx, dy);
        }
    }
}
