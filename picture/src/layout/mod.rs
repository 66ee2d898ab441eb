//! Layout of a topology: boxes in layers, processes in boxes, calls as curves between them.
//!
//! ```text
//! measure: size of each box, seats of its processes
//! ring:    places of processes that talk to each other
//! rank:    layer of each node by the longest path from the clients, or where the author placed it
//! grid:    layers split where they are too long, folded where they are too many; long calls get a passage through each layer between
//! order:   order within layers, to cross fewer calls
//! stack:   ends of calls within a layer above each other
//! align:   places within layers, as straight as the gaps allow
//! wire:    ports and curves
//! tag:     room for the words at each call
//! ```
//!
//! Each step takes time in proportion to boxes, processes and calls, times a logarithm (`growth`).
//!
//! On a `canvas`, large systems get `compact` boxes. Given positions replace the layers: `placement` and `routing` then compare each
//! box and call with every box.
//!
//! After Sugiyama, Tagawa and Toda, "Methods for Visual Understanding of Hierarchical System Structures", 1981.

mod align;
mod canvas;
mod compact;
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
mod room;
mod routing;
mod stack;
mod tag;
mod wire;

use netsplit_base::topology::{RouteShape, Topology};

use crate::curve::Curve;
use crate::geometry::{Point, Rect};

pub(crate) use measure::{CELL, LINE, RADIUS, has_zones, only_zone};
pub(crate) use ring::between;
pub use tag::Tag;

/// Direction of the requests.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Direction {
    /// From left to right, for wide places.
    Across,
    /// From top to bottom, for phones.
    Down,
}

/// Space that boxes have.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Spacing {
    /// As much as is pleasant.
    Wide,
    /// As much as is needed: details take two lines, live numbers fewer words, and rings are round.
    Close,
}

/// Width of the curves and words of calls within the last layer, which stand behind it.
const BEHIND: f64 = 96.0;

/// The highest pressure on the grid of a picture that is too wide.
const PRESSURE: u32 = 3;

/// Width that a picture has on a usual screen, in pixels.
const SCREEN: f64 = 856.0;

/// Empty space around everything.
const MARGIN: f64 = 9.0;

/// Space for a line of words below everything, as far as the margin has none.
const FOOT: f64 = 15.0;

/// Space above a box for the label of the zone frame around it.
pub(crate) const ZONE_HEADING: f64 = 12.0;

/// Layout of a topology.
#[derive(Clone, PartialEq, Debug)]
pub struct Layout {
    /// Width of the whole in pixels.
    pub width: f64,
    /// Height of the whole in pixels.
    pub height: f64,
    /// Direction of the requests.
    pub direction: Direction,
    /// The box of each node, in the order of the topology.
    pub boxes: Vec<NodeBox>,
    /// The curve of each route, in the order of the topology; `None` where an end does not exist, and for what processes of an open
    /// node tell each other.
    pub wires: Vec<Option<Wire>>,
}

/// The box of a node.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct NodeBox {
    /// Its sides.
    pub rect: Rect,
    /// Its label, as far as it fits.
    pub label: String,
    /// Lines of words under the label, as far as they fit; none only in the compact nodes of [`Layout::for_canvas`].
    pub details: Vec<String>,
    /// Extent that a line of text may have.
    pub text_width: f64,
    /// Its processes.
    pub crowd: Crowd,
}

/// The processes of a node, as they stand in its box.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Crowd {
    /// Form in which they are shown.
    pub form: Form,
    /// Place of the words about their messages, if they stand around a ring with these between them.
    pub told: Option<Rect>,
    /// Middle of each process, in the order of the topology.
    pub seats: Vec<Seat>,
    /// Backgrounds of the zones, where there are several.
    pub zones: Vec<ZoneBox>,
    /// Bar that stands for all processes if they are too many to be shown one by one.
    pub bar: Rect,
}

/// Form in which the processes of a node are shown.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Form {
    /// A circle for each.
    #[default]
    Circles,
    /// A small square for each.
    Cells,
    /// One bar for all.
    Bar,
}

/// Place of a process.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Seat {
    /// Index of the process in the topology.
    pub process: u32,
    /// Its number in the node, from 1.
    pub number: u32,
    /// Its middle.
    pub center: Point,
}

/// Background of the processes of a node that are in one zone.
#[derive(Clone, PartialEq, Debug)]
pub struct ZoneBox {
    /// Its sides.
    pub rect: Rect,
    /// Name of the zone, as far as it fits.
    pub label: String,
    /// Base line and start of the label.
    pub at: Point,
}

/// The curve of a route, from the caller to the callee.
#[derive(Clone, PartialEq, Debug)]
pub struct Wire {
    /// The curve.
    pub(crate) curve: Curve,
    /// Room for words about the call, where there is any.
    pub tag: Option<Tag>,
}

impl Wire {
    /// The point at a share of the way from the caller to the callee.
    pub fn at(&self, share: f64) -> Point {
        self.curve.at(share)
    }
}

impl Layout {
    /// The layout of a topology for a usual screen, or for a phone.
    pub fn of(topology: &Topology, direction: Direction) -> Self {
        let width = match direction {
            Direction::Across => SCREEN,
            Direction::Down => Self::least(direction).0,
        };
        Self::within(topology, direction, width)
    }

    /// The layout for a place of some width, in pixels. Boxes stand closer, get narrower and change their layers, so that its letters
    /// need not be made smaller; a picture that is far wider is scrolled anyway.
    pub fn within(topology: &Topology, direction: Direction, width: f64) -> Self {
        let width = width.max(Self::least(direction).0);
        let calls = rank::calls(topology);
        let arranged = |spacing, pressure| {
            let boxes = measure::boxes(topology, spacing);
            let mut grid = grid::Grid::of(topology, &boxes, &calls, direction, pressure);
            order::order(&mut grid);
            stack::stack(&mut grid, &calls);
            let is_far = grid.least_width() > 2.0 * width.max(SCREEN);
            let room = if is_far {
                f64::INFINITY
            } else {
                width - 2.0 * MARGIN
            };
            (Self::on(topology, grid, boxes, room), is_far)
        };
        let (mut narrowest, is_far) = arranged(Spacing::Wide, 0);
        for pressure in 0..=PRESSURE {
            if is_far || narrowest.width <= width + 1.0 {
                break;
            }
            let (closer, _) = arranged(Spacing::Close, pressure);
            if closer.width < narrowest.width {
                narrowest = closer;
            }
        }
        narrowest
    }

    /// The layout on a grid whose layers are in order, within `room` pixels if that is possible.
    fn on(topology: &Topology, mut grid: grid::Grid, mut boxes: Vec<NodeBox>, room: f64) -> Self {
        let direction = grid.direction;
        let (for_boxes, for_words) = if grid.swings_out(topology, &boxes) {
            (room - BEHIND, f64::INFINITY)
        } else {
            (room, room)
        };
        grid.space(for_boxes);
        align::align(&mut grid);
        grid.seat(&mut boxes);
        let mut curves = wire::curves(topology, &grid);
        for (route, curve) in topology.routes.iter().zip(&mut curves) {
            if is_inside(route, &boxes) {
                *curve = None;
            }
        }
        Self::wired(topology, boxes, curves, direction, Some(for_words))
    }

    /// The layout of placed boxes and their curves. Tags keep it within `room` pixels, if that is given.
    fn wired(
        topology: &Topology,
        boxes: Vec<NodeBox>,
        curves: Vec<Option<Curve>>,
        direction: Direction,
        room: Option<f64>,
    ) -> Self {
        if boxes.first().is_some_and(NodeBox::is_compact) {
            let untagged = |curve: Option<Curve>| curve.map(|curve| Wire { curve, tag: None });
            return Self::framed(
                boxes,
                curves.into_iter().map(untagged).collect(),
                direction,
                0.0,
            );
        }
        let rects: Vec<Rect> = boxes.iter().map(|node| node.rect).collect();
        let bounds = match room {
            Some(room) => bounds(&rects, &curves, direction, room),
            None => bounds(&rects, &curves, direction, 0.0).grown(BEHIND),
        };
        let wires = tag::tagged(topology, curves, &rects, bounds);
        let heading = if has_zones(topology) {
            ZONE_HEADING
        } else {
            0.0
        };
        Self::framed(boxes, wires, direction, heading)
    }

    pub(crate) fn is_compact(&self) -> bool {
        self.boxes.first().is_some_and(NodeBox::is_compact)
    }

    /// The smallest sheet in either direction: a lone box is not blown up to fill the screen.
    fn least(direction: Direction) -> (f64, f64) {
        match direction {
            Direction::Across => (640.0, 200.0),
            Direction::Down => (grid::DOWN_WIDTH + 2.0 * MARGIN, 160.0),
        }
    }

    /// Moves everything so that it stands in the middle of a sheet just large enough.
    fn framed(
        mut boxes: Vec<NodeBox>,
        mut wires: Vec<Option<Wire>>,
        direction: Direction,
        heading: f64,
    ) -> Self {
        let mut extent = extent(&boxes, &wires);
        extent.y -= heading;
        extent.height += heading;
        let least = Self::least(direction);
        let width = (extent.width + 2.0 * MARGIN).max(least.0);
        let height = (extent.height + 2.0 * MARGIN + FOOT).max(least.1);
        let dx = (width - extent.width) / 2.0 - extent.x;
        let room = height - extent.height;
        let dy = (room / 2.0).min(room - MARGIN - FOOT) - extent.y;
        for node in &mut boxes {
            node.shift(dx, dy);
        }
        for wire in wires.iter_mut().flatten() {
            wire.shift(dx, dy);
        }
        Self {
            width,
            height,
            direction,
            boxes,
            wires,
        }
    }
}

/// True if the messages of a route are seen between the processes of a box.
fn is_inside(route: &RouteShape, boxes: &[NodeBox]) -> bool {
    let node = boxes.get(route.from as usize);
    route.is_between_peers() && node.is_some_and(|node| node.crowd.told.is_some())
}

fn extent(boxes: &[NodeBox], wires: &[Option<Wire>]) -> Rect {
    let lines = wires.iter().flatten().flat_map(|wire| {
        let tag = wire.tag.map(|tag| tag.rect);
        wire.curve.points().map(dot).chain(tag)
    });
    let all = boxes.iter().map(|node| node.rect).chain(lines);
    all.reduce(Rect::united).unwrap_or_default()
}

/// Area in which words may stand: words must not make the picture wider than there is room, nor much higher on a screen.
fn bounds(boxes: &[Rect], curves: &[Option<Curve>], direction: Direction, room: f64) -> Rect {
    let lines = curves
        .iter()
        .flatten()
        .flat_map(|curve| curve.points().map(dot));
    let all = boxes.iter().copied().chain(lines);
    let solid = all.reduce(Rect::united).unwrap_or_default();
    let (width, height) = match direction {
        Direction::Across => (
            room.max(solid.width).min(solid.width + 160.0),
            solid.height + 40.0,
        ),
        Direction::Down => (solid.width.max(grid::DOWN_WIDTH), solid.height),
    };
    Rect::around(solid.center(), width, height)
}

/// A point with the width of a thick line.
fn dot(point: Point) -> Rect {
    Rect::around(point, 8.0, 8.0)
}

impl Crowd {
    /// The process of a node that has just one, which stands beside the text.
    pub fn lone(&self) -> Option<&Seat> {
        match self.seats.as_slice() {
            [seat] if self.zones.is_empty() => Some(seat),
            _ => None,
        }
    }
}

impl NodeBox {
    /// True if it shows only a name and a load bar.
    pub(crate) fn is_compact(&self) -> bool {
        self.details.is_empty()
    }

    fn shift(&mut self, dx: f64, dy: f64) {
        self.rect = self.rect.shifted(dx, dy);
        self.crowd.bar = self.crowd.bar.shifted(dx, dy);
        self.crowd.told = self.crowd.told.map(|told| told.shifted(dx, dy));
        for seat in &mut self.crowd.seats {
            seat.center = seat.center.shifted(dx, dy);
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
