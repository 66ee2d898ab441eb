//! The geometry of cards and wires. The architecture diagram and every figure with cards use it.
//!
//! ```text
//! sheet:  the room for a picture, the direction of the flow and the size of the text
//! demand: the room that each cell and card needs
//! grid:   the layers, staggered where they are too long
//! align:  the places within layers, and the sizes of the cards
//! tracks: the curves of the wires
//! design: the room for the labels of a design, on that grid
//! seats:  the column and row that a dragged card takes
//! kept:   the places of an earlier drawing, after a change of the settings
//! ```
//!
//! The columns and their order come with the drawing, which the author's positions rearrange. [`Layout`] describes the result for the diagram of a topology.

mod align;
mod demand;
mod describe;
pub mod design;
mod grid;
#[cfg(test)]
mod growth;
mod kept;
pub mod seats;
mod sheet;
mod tracks;

use netsplit_base::topology::Topology;

use crate::curve::Curve;
use crate::geometry::{Point, Rect};

pub(crate) use sheet::Placement;
pub use sheet::Sheet;
pub(crate) use tracks::Track;

/// The width of the diagram on a typical screen and on a phone, in pixels.
const SCREEN_WIDTH: f64 = 856.0;
const PHONE_WIDTH: f64 = 364.0;

/// The smallest width and height of a diagram.
const MIN_SIZE: f64 = 200.0;

/// The direction in which requests flow through a diagram.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Direction {
    /// From left to right, for wide screens.
    Across,
    /// From top to bottom, for phones.
    Down,
}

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
    /// traffic within a card.
    pub wires: Vec<Option<Wire>>,
}

/// The box that represents a node in the architecture diagram.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct NodeBox {
    /// The bounding rectangle.
    pub rect: Rect,
    /// The label.
    pub label: String,
    /// The node's configuration summary.
    pub details: Vec<String>,
    /// The maximum width of a line of text, in pixels.
    pub text_width: f64,
    /// The arrangement of the node's processes within the box.
    pub crowd: ProcessArrangement,
}

/// The arrangement of a node's processes within its box.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct ProcessArrangement {
    /// How the processes are drawn.
    pub form: Form,
    /// Always `None`: the node's protocol is written on its card.
    pub told: Option<Rect>,
    /// The position of each process, in topology order.
    pub seats: Vec<ProcessPosition>,
    /// A box for each region or zone, if the node has a card in several.
    pub zones: Vec<ZoneBox>,
    /// The area of the processes, if there are too many to have a position each.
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
    /// The area around which the edge's label is written.
    pub tag: Option<Tag>,
}

impl Wire {
    /// The point at a fraction of the curve's length, from 0 at the caller to 1 at the callee.
    pub fn at(&self, share: f64) -> Point {
        self.curve.point_at(share)
    }
}

/// The area for the text label of an edge in the architecture diagram.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Tag {
    /// The bounding rectangle.
    pub rect: Rect,
    /// The x and y direction from the label's centre to its curve: -1 is left or above, 1 is right or below, and 0 is neither.
    pub towards: (f64, f64),
}

impl Layout {
    /// Lays out a topology for a typical desktop screen or a phone, depending on `direction`.
    pub fn of(topology: &Topology, direction: Direction) -> Self {
        Self::with_positions(topology, direction, &[])
    }

    /// Lays out a topology for `width` pixels. It is wider only if its text would otherwise be illegible.
    pub fn within(topology: &Topology, direction: Direction, width: f64) -> Self {
        Self::for_canvas(topology, direction, (width, f64::INFINITY), &[])
    }

    /// Lays out a topology from top to bottom for `width` pixels.
    pub fn column(topology: &Topology, width: f64) -> Self {
        Self::within(topology, Direction::Down, width)
    }

    /// Like [`Self::of`], with the `positions` of [`Self::for_canvas`].
    pub(crate) fn with_positions(
        topology: &Topology,
        direction: Direction,
        positions: &[(String, [f64; 2])],
    ) -> Self {
        let width = if direction == Direction::Across { SCREEN_WIDTH } else { PHONE_WIDTH };
        Self::for_canvas(topology, direction, (width, f64::INFINITY), positions)
    }

    /// Lays out a topology for a canvas of `size` (width, height) pixels; the height may be infinite.
    ///
    /// If `positions` names a node, the calls run from left to right. Nodes whose positions are abreast share a column, in the order of
    /// their positions, and the other nodes follow their neighbours.
    pub fn for_canvas(
        topology: &Topology,
        direction: Direction,
        size: (f64, f64),
        positions: &[(String, [f64; 2])],
    ) -> Self {
        let heights = (MIN_SIZE, size.1.max(MIN_SIZE));
        let sheet = Sheet {
            width: size.0.max(MIN_SIZE),
            heights,
            positions: positions.to_vec(),
            is_canvas: true,
            direction: Some(direction),
        };
        Self::on_sheet(topology, sheet)
    }
}
