//! Assigns ports, the points where calls attach to boxes, and builds the curves between them.

use netsplit_base::internal::SortedMap;
use netsplit_base::sort;
use netsplit_base::topology::Topology;

use super::grid::Grid;
use crate::curve::Curve;
use crate::geometry::Point;

/// Largest distance between two ports of a side.
pub(super) const MAX_PORT_SPACING: f64 = 30.0;

/// Side of a box: towards the clients, or away from them.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Side {
    Near,
    Far,
}

/// Identifies a port by the traffic that uses it: one call to the next layer, or all calls through one passage (dummy vertex).
type Exit = (usize, usize);

/// Each port's coordinate perpendicular to the flow direction.
type Ports = SortedMap<(usize, Side, Exit), f64>;

/// The curve of each route, from caller to callee.
pub(super) fn curves(topology: &Topology, grid: &Grid) -> Vec<Option<Curve>> {
    let count = topology.nodes.len();
    let ends: Vec<(usize, usize)> = topology
        .routes
        .iter()
        .map(|route| (route.from as usize, route.to as usize))
        .collect();
    let is_valid = |end: &&(usize, usize)| end.0 < count && end.1 < count;
    let ports = ports(
        grid,
        ends.iter()
            .filter(|end| is_valid(end) && !grid.is_stacked(**end)),
    );
    ends.iter()
        .map(|end| is_valid(&end).then(|| curve(grid, &ports, *end)))
        .collect()
}

/// One end of a call: its box, side, exit and destination.
struct Stub {
    node: usize,
    side: Side,
    exit: Exit,
    towards: f64,
}

fn ports<'a>(grid: &Grid, ends: impl Iterator<Item = &'a (usize, usize)>) -> Ports {
    let mut stubs: Vec<Stub> = ends.flat_map(|end| stubs(grid, *end)).collect();
    sort::by(&mut stubs, |a, b| {
        let side = (a.node, a.side).cmp(&(b.node, b.side));
        side.then(a.towards.total_cmp(&b.towards))
            .then(a.exit.cmp(&b.exit))
    });
    stubs.dedup_by_key(|stub| (stub.node, stub.side, stub.exit));
    let mut ports = Ports::new();
    for group in stubs.chunk_by(|a, b| (a.node, a.side) == (b.node, b.side)) {
        for (index, stub) in group.iter().enumerate() {
            let item = &grid.items[stub.node];
            let spacing = (item.cross / (group.len() as f64 + 1.0)).min(MAX_PORT_SPACING);
            let middle = (group.len() as f64 - 1.0) / 2.0;
            let cross = item.middle + (index as f64 - middle) * spacing;
            ports.insert((stub.node, stub.side, stub.exit), cross);
        }
    }
    ports
}

fn stubs(grid: &Grid, (from, to): (usize, usize)) -> [Stub; 2] {
    let stub = |node: usize, side: Side, exit: Exit, other: usize| Stub {
        node,
        side,
        exit,
        towards: grid.items[other].middle,
    };
    let call = (from, to);
    match grid.items[from].layer.cmp(&grid.items[to].layer) {
        std::cmp::Ordering::Equal => [
            stub(from, Side::Far, call, to),
            stub(to, Side::Far, arrival_exit(call), from),
        ],
        order => {
            let (upper, lower) = if order.is_lt() {
                (from, to)
            } else {
                (to, from)
            };
            let passages = grid.between(from, to);
            let first_passage = passages.first().copied();
            let last_passage = passages.last().copied();
            [
                stub(
                    upper,
                    Side::Far,
                    exit(first_passage, call),
                    first_passage.unwrap_or(lower),
                ),
                stub(
                    lower,
                    Side::Near,
                    exit(last_passage, call),
                    last_passage.unwrap_or(upper),
                ),
            ]
        }
    }
}

/// The arrival port of a call within a layer. It differs from the departure port even for a self-call.
fn arrival_exit(call: (usize, usize)) -> Exit {
    (usize::MAX, call.0)
}

fn exit(passage: Option<usize>, call: (usize, usize)) -> Exit {
    passage.map_or(call, |passage| (usize::MAX - 1, passage))
}

fn curve(grid: &Grid, ports: &Ports, call: (usize, usize)) -> Curve {
    if grid.is_stacked(call) {
        return straight_line(grid, call);
    }
    let [start, end] = stubs(grid, call);
    let port = |stub: &Stub| {
        let coordinate = ports.get(&(stub.node, stub.side, stub.exit));
        coordinate.copied().unwrap_or(grid.items[stub.node].middle)
    };
    let (start_port, end_port) = (port(&start), port(&end));
    if end.side == Side::Far {
        return swing(grid, call, start_port, end_port);
    }
    let waypoints = waypoints(grid, (start.node, start_port), (end.node, end_port), call);
    let mut pieces = pieces(grid, &waypoints);
    if call.0 != start.node {
        pieces.reverse();
        for piece in &mut pieces {
            piece.reverse();
        }
    }
    Curve::new(pieces)
}

/// The waypoints of a call, with one pair for its straight section in each layer.
fn waypoints(
    grid: &Grid,
    upper: (usize, f64),
    lower: (usize, f64),
    call: (usize, usize),
) -> Vec<(f64, f64)> {
    let layer = |item: usize| &grid.layers[grid.items[item].layer];
    let mut waypoints = vec![
        (grid.ends(upper.0).1, upper.1),
        (layer(upper.0).end, upper.1),
    ];
    for passage in grid.between(call.0, call.1) {
        let middle = grid.items[passage].middle;
        waypoints.push((layer(passage).start, middle));
        waypoints.push((layer(passage).end, middle));
    }
    waypoints.push((layer(lower.0).start, lower.1));
    waypoints.push((grid.ends(lower.0).0, lower.1));
    waypoints
}

/// Bézier segments that are straight within layers and curved between them.
fn pieces(grid: &Grid, waypoints: &[(f64, f64)]) -> Vec<[Point; 4]> {
    let mut pieces = Vec::new();
    for corners in waypoints.windows(2) {
        let ((along, cross), (next_along, next_cross)) = (corners[0], corners[1]);
        let start = grid.point(along, cross);
        let end = grid.point(next_along, next_cross);
        // Skip the zero-length segments that rounding produces, because they have no direction.
        if start.distance(end) < 0.01 {
            continue;
        }
        let mid_along = f64::midpoint(along, next_along);
        if (cross - next_cross).abs() < 0.5 {
            pieces.push([start, start, end, end]);
        } else {
            pieces.push([
                start,
                grid.point(mid_along, cross),
                grid.point(mid_along, next_cross),
                end,
            ]);
        }
    }
    pieces
}

/// The line between two vertically adjacent boxes. An upward call is offset, because calls may go both ways.
fn straight_line(grid: &Grid, call: (usize, usize)) -> Curve {
    let (from, to) = (&grid.items[call.0], &grid.items[call.1]);
    let (offset, edge_factor) = if from.middle < to.middle {
        (0.0, 0.5)
    } else {
        (MAX_PORT_SPACING.min(from.along.min(to.along) / 3.0), -0.5)
    };
    let layer = &grid.layers[from.layer];
    let along = f64::midpoint(layer.start, layer.end) - offset;
    let start = grid.point(along, from.middle + edge_factor * from.cross);
    let end = grid.point(along, to.middle - edge_factor * to.cross);
    Curve::new(vec![[start, start, end, end]])
}

/// The curve of a call within a layer. It loops out on the side facing away from the clients.
fn swing(grid: &Grid, call: (usize, usize), start_port: f64, end_port: f64) -> Curve {
    let (from, to) = (grid.ends(call.0).1, grid.ends(call.1).1);
    // Boxes between the two endpoints may be wider than the endpoints.
    let layer = &grid.layers[grid.items[call.0].layer];
    let layer_edge = if call.0 == call.1 { from } else { layer.end };
    let outer_edge = layer_edge + grid.gaps.swing + (start_port - end_port).abs().min(120.0) * 0.15;
    let control_points = [
        (layer_edge, start_port),
        (outer_edge, start_port),
        (outer_edge, end_port),
        (layer_edge, end_port),
    ];
    let mut segments = pieces(grid, &[(from, start_port), (layer_edge, start_port)]);
    segments.push(control_points.map(|(along, cross)| grid.point(along, cross)));
    segments.extend(pieces(grid, &[(layer_edge, end_port), (to, end_port)]));
    Curve::new(segments)
}
