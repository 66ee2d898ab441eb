//! The curves of the wires. They run straight through layers, and bend in the gaps between them.

use netsplit_replay::figures::drawing::{Drawing, Wire};

use super::Placement;
use super::grid::Grid;
use super::kept::cards_by_cell;
use crate::curve::{Curve, s_curve, straight};
use crate::geometry::{Point, Rect};

/// The curve of a wire.
pub(crate) struct Track {
    pub curve: Curve,
    /// The place of the wire's gate and label, as a fraction of the curve's length.
    pub middle: f64,
    /// The length of the gap around that place, in pixels.
    pub gap: f64,
}

impl Track {
    /// A track along level and upright lines, with rounded corners.
    pub(crate) fn through(corners: &[Point]) -> Self {
        const RADIUS: f64 = 7.0;
        let mut segments = Vec::new();
        let mut start = corners[0];
        for turn in corners.windows(3) {
            let [from, to, next] = [turn[0], turn[1], turn[2]];
            let radius = RADIUS.min(from.distance(to) / 2.0).min(to.distance(next) / 2.0);
            let [enter, leave] =
                [from, next].map(|end| to.towards(end, radius / to.distance(end).max(1e-9)));
            segments.extend([
                straight(start, enter),
                [enter, enter.towards(to, 0.55), leave.towards(to, 0.55), leave],
            ]);
            start = leave;
        }
        segments.push(straight(start, corners[corners.len() - 1]));
        let last = segments.len() - 1;
        Self::new(segments, last, false)
    }

    /// A track whose middle is that of one of its segments.
    fn new(segments: Vec<[Point; 4]>, middle: usize, is_transposed: bool) -> Self {
        let gap = (segments[middle][3].x - segments[middle][0].x).abs();
        let curve = Curve::new(
            segments
                .into_iter()
                .map(|points| points.map(|point| orient(point, is_transposed)))
                .collect(),
        );
        Self { middle: curve.middle_of_segment(middle), curve, gap }
    }
}

pub(super) fn orient(point: Point, is_transposed: bool) -> Point {
    if is_transposed { Point::new(point.y, point.x) } else { point }
}

impl Placement {
    /// The track of a wire, given the caller's exit and the callee's entrance.
    pub(crate) fn track(&self, drawing: &Drawing, wire: &Wire, ports: [Point; 2]) -> Track {
        let grid = &self.grid;
        let ports = ports.map(|port| orient(port, self.is_vertical));
        let boxes = wire.ends.map(|card| self.orient(self.cards[card as usize]));
        let [from, to] = wire.ends.map(|card| drawing.column_of(card));
        let router = Router { grid, drawing, wire };
        let (points, middle) = match from.cmp(&to) {
            std::cmp::Ordering::Less => router.forward(ports),
            std::cmp::Ordering::Equal => return router.arc(boxes, self.em),
            std::cmp::Ordering::Greater => router.backward(boxes),
        };
        Track::new(
            points.windows(2).map(|pair| s_curve(pair[0], pair[1])).collect(),
            middle,
            self.is_vertical,
        )
    }
}

struct Router<'a> {
    grid: &'a Grid,
    drawing: &'a Drawing,
    wire: &'a Wire,
}

impl Router<'_> {
    fn passage(&self, vertex: usize) -> [Point; 2] {
        let vertex = &self.grid.vertices[vertex];
        let layer = &self.grid.layers[vertex.layer];
        [layer.start, layer.end].map(|along| Point::new(along, vertex.center))
    }

    /// The points from a card's port to the edge of its column, in the direction of the flow or against it.
    fn way_out(&self, card: u32, port: Point, is_forward: bool) -> Vec<Point> {
        let trail = self.grid.trails[self.drawing.cards[card as usize].cell as usize].clone();
        let home = trail
            .clone()
            .find(|vertex| !self.grid.vertices[*vertex].cards.is_empty())
            .unwrap_or(trail.start);
        let mut points =
            vec![port, Point::new(self.passage(home)[usize::from(is_forward)].x, port.y)];
        if is_forward {
            points.extend((home + 1..trail.end).flat_map(|vertex| self.passage(vertex)));
        } else {
            points.extend((trail.start..home).flat_map(|vertex| self.passage(vertex)).rev());
        }
        points
    }

    /// The points from a card to one in a later column, and the index of the first gap's segment.
    fn between(
        &self,
        cards: [u32; 2],
        ports: [Point; 2],
        passages: &mut dyn Iterator<Item = &u32>,
    ) -> (Vec<Point>, usize) {
        let mut points = self.way_out(cards[0], ports[0], true);
        let first_gap = points.len() - 1;
        let vertices = passages.flat_map(|cell| self.grid.trails[*cell as usize].clone());
        points.extend(vertices.flat_map(|vertex| self.passage(vertex)));
        points.extend(self.way_out(cards[1], ports[1], false).into_iter().rev());
        (points, first_gap)
    }

    fn forward(&self, ports: [Point; 2]) -> (Vec<Point>, usize) {
        let wire = self.wire;
        let (mut points, first_gap) = self.between(wire.ends, ports, &mut wire.passages.iter());
        let last_gap = points.len() - 1 - self.way_out(wire.ends[1], ports[1], false).len();
        // A gate stands on a wire of its own, and so does a partition.
        let has_own_wire = |other: &Wire| other.gate.is_some() || other.is_cut;
        let is_same_call = |other: &&Wire| {
            other.ends.map(|card| self.node_of(card)) == wire.ends.map(|card| self.node_of(card))
        };
        if wire.junctions != [false; 2]
            && !self.drawing.wires.iter().filter(is_same_call).any(has_own_wire)
        {
            let junctions = [(0, first_gap, 0.4), (1, last_gap, 0.6)].map(|(end, gap, share)| {
                let along = points[gap].towards(points[gap + 1], share).x;
                wire.junctions[end]
                    .then(|| (gap + 1, Point::new(along, self.node_center(wire.ends[end]))))
            });
            for (index, junction) in junctions.into_iter().flatten().rev() {
                points.insert(index, junction);
            }
            return (points, first_gap + usize::from(wire.junctions[0]));
        }
        (points, first_gap)
    }

    /// A call against the flow has ports of its own, so its arrow cannot be taken for that of another.
    fn backward(&self, [caller, callee]: [Rect; 2]) -> (Vec<Point>, usize) {
        let port = |along: f64, rect: Rect| Point::new(along, rect.y + rect.height * 0.78);
        let ports = [port(callee.right(), callee), port(caller.x, caller)];
        let cards = [self.wire.ends[1], self.wire.ends[0]];
        let (mut points, first_gap) =
            self.between(cards, ports, &mut self.wire.passages.iter().rev());
        points.reverse();
        let middle = points.len() - 2 - first_gap;
        (points, middle)
    }

    /// A wire within a column bulges into the gap after it.
    fn arc(&self, boxes: [Rect; 2], em: f64) -> Track {
        let [mut points, way_in] = [0, 1].map(|end| {
            // The port lies towards the other end, away from the wires that leave the middle.
            let side = (boxes[1 - end].y - boxes[end].y).signum();
            let port = Point::new(
                boxes[end].right(),
                boxes[end].center().y + side * boxes[end].height * 0.2,
            );
            self.way_out(self.wire.ends[end], port, true)
        });
        let middle = points.len() - 1;
        let [from, to] = [points[middle], way_in[way_in.len() - 1]];
        let edge = from.x.max(to.x);
        let next = self.grid.layers.iter().map(|layer| layer.start).find(|start| *start > edge);
        let room = (next.unwrap_or(self.grid.end) - edge).min(em * 6.5);
        let reach = edge + room * 1.25 * (0.4 + (to.y - from.y).abs() / (em * 30.0)).min(1.0);
        points.extend(way_in.into_iter().rev());
        let mut segments: Vec<_> =
            points.windows(2).map(|pair| s_curve(pair[0], pair[1])).collect();
        segments[middle] = [from, Point::new(reach, from.y), Point::new(reach, to.y), to];
        Track::new(segments, middle, self.grid.is_vertical)
    }

    fn node_of(&self, card: u32) -> u32 {
        self.drawing.cards[card as usize].node
    }

    /// The middle of all cells of a card's node, in the cross direction.
    fn node_center(&self, card: u32) -> f64 {
        // A kept grid has this drawing's cells, but the card indexes of an earlier drawing.
        let vertices = cards_by_cell(self.drawing)
            .filter(|cards| cards[0].node == self.node_of(card))
            .flat_map(|cards| &self.grid.vertices[self.grid.trails[cards[0].cell as usize].clone()])
            .filter(|vertex| !vertex.cards.is_empty());
        let (sum, count) =
            vertices.fold((0.0, 0.0), |(sum, count), vertex| (sum + vertex.center, count + 1.0));
        sum / count
    }
}
