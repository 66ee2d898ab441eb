//! Curves between the facing sides of freely positioned boxes.

use netsplit_base::sort;
use netsplit_base::topology::{RouteShape, Topology};

use super::gaps::SAME_LAYER_BULGE;
use super::wire::MAX_PORT_SPACING;
use super::{Direction, NodeBox, is_drawn_inside_box};
use crate::curve::{Curve, bezier};
use crate::geometry::{Point, Rect};

/// Two boxes are connected along the flow direction if they are at least this far apart in that direction.
const MIN_GAP: f64 = 24.0;
/// The distance between a detour and the boxes that it passes.
const CLEARANCE: f64 = 7.0;
/// The number of points per curve segment that are tested for collisions with boxes.
const COLLISION_SAMPLES: u32 = 16;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Side {
    Left,
    Right,
    Top,
    Bottom,
}

impl Side {
    fn is_horizontal(self) -> bool {
        matches!(self, Self::Top | Self::Bottom)
    }

    /// Converts a rectangle to coordinates in which curves leave this side along the x axis.
    fn orient_rect(self, rect: Rect) -> Rect {
        if self.is_horizontal() { rect.transposed() } else { rect }
    }
}

/// One end of a route. Its coordinates are converted by [`Side::orient_rect`].
struct Port {
    route: usize,
    is_callee: bool,
    node: usize,
    side: Side,
    /// The y coordinate of the route's other end. The ports on a side are sorted by it.
    other_end_y: f64,
    at: Point,
}

/// The curve of each route, from caller to callee.
pub(super) fn route_curves(
    topology: &Topology,
    boxes: &[NodeBox],
    direction: Direction,
) -> Vec<Option<Curve>> {
    let routes = topology.routes.iter().enumerate();
    let external_routes = routes.filter(|(_, route)| !is_drawn_inside_box(route, boxes));
    let pairs =
        external_routes.filter_map(|(index, route)| route_ports(index, route, boxes, direction));
    let mut ports: Vec<_> = pairs.flatten().collect();
    spread_ports(&mut ports, boxes);
    sort::by(&mut ports, |a, b| (a.route, a.is_callee).cmp(&(b.route, b.is_callee)));
    let mut curves = vec![None; topology.routes.len()];
    for pair in ports.chunks(2) {
        let mut segments = curve_segments(&pair[0], &pair[1], boxes);
        if pair[0].side.is_horizontal() {
            for point in segments.iter_mut().flatten() {
                *point = Point::new(point.y, point.x);
            }
        }
        curves[pair[0].route] = Some(Curve::new(segments));
    }
    curves
}

fn route_ports(
    route: usize,
    shape: &RouteShape,
    boxes: &[NodeBox],
    direction: Direction,
) -> Option<[Port; 2]> {
    let nodes = [shape.from as usize, shape.to as usize];
    let rects = [boxes.get(nodes[0])?.rect, boxes.get(nodes[1])?.rect];
    let sides = if shape.from == shape.to {
        [Side::Right; 2]
    } else {
        facing_sides(rects[0], rects[1], direction)
    };
    Some([0, 1].map(|end| Port {
        route,
        is_callee: end == 1,
        node: nodes[end],
        side: sides[end],
        other_end_y: sides[end].orient_rect(rects[1 - end]).center().y,
        at: Point::default(),
    }))
}

fn facing_sides(from: Rect, to: Rect, direction: Direction) -> [Side; 2] {
    let gap_x = (to.x - from.right()).max(from.x - to.right());
    let gap_y = (to.y - from.bottom()).max(from.y - to.bottom());
    let is_across = match direction {
        Direction::Across => gap_x >= gap_y.min(MIN_GAP),
        Direction::Down => gap_y < gap_x.min(MIN_GAP),
    };
    match is_across {
        true if from.center().x <= to.center().x => [Side::Right, Side::Left],
        true => [Side::Left, Side::Right],
        false if from.center().y <= to.center().y => [Side::Bottom, Side::Top],
        false => [Side::Top, Side::Bottom],
    }
}

/// Distributes the ports of each side around its middle.
fn spread_ports(ports: &mut [Port], boxes: &[NodeBox]) {
    sort::by(ports, |a, b| {
        let side = (a.node, a.side).cmp(&(b.node, b.side));
        side.then(a.other_end_y.total_cmp(&b.other_end_y))
    });
    for group in ports.chunk_by_mut(|a, b| (a.node, a.side) == (b.node, b.side)) {
        let (side, count) = (group[0].side, group.len() as f64);
        let rect = side.orient_rect(boxes[group[0].node].rect);
        let spacing = (rect.height / (count + 1.0)).min(MAX_PORT_SPACING);
        let x = match side {
            Side::Left | Side::Top => rect.x,
            Side::Right | Side::Bottom => rect.right(),
        };
        for (index, port) in group.iter_mut().enumerate() {
            let offset = (index as f64 - (count - 1.0) / 2.0) * spacing;
            port.at = Point::new(x, rect.center().y + offset);
        }
    }
}

/// The segments of a route's curve: a direct S-curve, or a detour if the detour crosses fewer boxes.
fn curve_segments(from: &Port, to: &Port, boxes: &[NodeBox]) -> Vec<[Point; 4]> {
    let (start, end) = (from.at, to.at);
    if from.node == to.node {
        return vec![[
            start,
            start.shifted(SAME_LAYER_BULGE, 0.0),
            end.shifted(SAME_LAYER_BULGE, 0.0),
            end,
        ]];
    }
    let rects = boxes.iter().map(|node| from.side.orient_rect(node.rect));
    let is_between = |rect: &Rect| start.x.min(end.x) < rect.x && rect.right() < start.x.max(end.x);
    let obstacles: Vec<_> = rects.filter(is_between).collect();
    let direct_path = vec![s_curve(start, end)];
    let Some(blocked_area) = crossed_obstacles(&direct_path, &obstacles).reduce(Rect::united)
    else {
        return direct_path;
    };
    let (entry_x, exit_x) = if start.x < end.x {
        (blocked_area.x, blocked_area.right())
    } else {
        (blocked_area.right(), blocked_area.x)
    };
    let clearance = if boxes[from.node].is_compact() { CLEARANCE } else { 3.0 * CLEARANCE };
    let mut detour_ys = [blocked_area.y - clearance, blocked_area.bottom() + clearance];
    if f64::midpoint(start.y, end.y) > blocked_area.center().y {
        detour_ys.reverse();
    }
    let detours = detour_ys.map(|y| {
        let (enter, leave) = (Point::new(entry_x, y), Point::new(exit_x, y));
        vec![s_curve(start, enter), s_curve(enter, leave), s_curve(leave, end)]
    });
    let candidates = [direct_path].into_iter().chain(detours);
    candidates
        .min_by_key(|pieces| crossed_obstacles(pieces, &obstacles).count())
        .unwrap_or_default()
}

fn s_curve(start: Point, end: Point) -> [Point; 4] {
    let mid_x = f64::midpoint(start.x, end.x);
    [start, Point::new(mid_x, start.y), Point::new(mid_x, end.y), end]
}

fn crossed_obstacles(pieces: &[[Point; 4]], obstacles: &[Rect]) -> impl Iterator<Item = Rect> {
    obstacles.iter().copied().filter(|rect| {
        pieces.iter().any(|piece| {
            let hull = Rect::around(piece[0], 1.0, 1.0).united(Rect::around(piece[3], 1.0, 1.0));
            let point = |step| bezier(piece, f64::from(step) / f64::from(COLLISION_SAMPLES));
            hull.overlaps(rect) && (1..COLLISION_SAMPLES).any(|step| rect.holds(point(step)))
        })
    })
}
