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
type PortId = (usize, usize);

/// Each port's coordinate perpendicular to the flow direction.
type Ports = SortedMap<(usize, Side, PortId), f64>;

/// The curve of each route, from caller to callee.
pub(super) fn route_curves(topology: &Topology, grid: &Grid) -> Vec<Option<Curve>> {
    let count = topology.nodes.len();
    let ends: Vec<(usize, usize)> =
        topology.routes.iter().map(|route| (route.from as usize, route.to as usize)).collect();
    let is_valid = |end: &&(usize, usize)| end.0 < count && end.1 < count;
    let ports =
        assign_ports(grid, ends.iter().filter(|end| is_valid(end) && !grid.is_stacked(**end)));
    ends.iter().map(|end| is_valid(&end).then(|| call_curve(grid, &ports, *end))).collect()
}

/// One end of a call: its box, side, exit and destination.
struct CallEnd {
    node: usize,
    side: Side,
    port_id: PortId,
    other_end_center: f64,
}

fn assign_ports<'a>(grid: &Grid, ends: impl Iterator<Item = &'a (usize, usize)>) -> Ports {
    let mut all_call_ends: Vec<CallEnd> = ends.flat_map(|end| call_ends(grid, *end)).collect();
    sort::by(&mut all_call_ends, |a, b| {
        let side = (a.node, a.side).cmp(&(b.node, b.side));
        side.then(a.other_end_center.total_cmp(&b.other_end_center)).then(a.port_id.cmp(&b.port_id))
    });
    all_call_ends.dedup_by_key(|stub| (stub.node, stub.side, stub.port_id));
    let mut ports = Ports::new();
    for group in all_call_ends.chunk_by(|a, b| (a.node, a.side) == (b.node, b.side)) {
        for (index, stub) in group.iter().enumerate() {
            let item = &grid.items[stub.node];
            let spacing = (item.cross_size / (group.len() as f64 + 1.0)).min(MAX_PORT_SPACING);
            let middle = (group.len() as f64 - 1.0) / 2.0;
            let cross = item.cross_center + (index as f64 - middle) * spacing;
            ports.insert((stub.node, stub.side, stub.port_id), cross);
        }
    }
    ports
}

fn call_ends(grid: &Grid, (from, to): (usize, usize)) -> [CallEnd; 2] {
    let call_end = |node: usize, side: Side, exit: PortId, other: usize| CallEnd {
        node,
        side,
        port_id: exit,
        other_end_center: grid.items[other].cross_center,
    };
    let call = (from, to);
    match grid.items[from].layer.cmp(&grid.items[to].layer) {
        std::cmp::Ordering::Equal => [
            call_end(from, Side::Far, call, to),
            call_end(to, Side::Far, arrival_port_id(call), from),
        ],
        order => {
            let (upper, lower) = if order.is_lt() { (from, to) } else { (to, from) };
            let passages = grid.passages_between(from, to);
            let first_passage = passages.first().copied();
            let last_passage = passages.last().copied();
            [
                call_end(
                    upper,
                    Side::Far,
                    port_id_for(first_passage, call),
                    first_passage.unwrap_or(lower),
                ),
                call_end(
                    lower,
                    Side::Near,
                    port_id_for(last_passage, call),
                    last_passage.unwrap_or(upper),
                ),
            ]
        }
    }
}

/// The arrival port of a call within a layer. It differs from the departure port even for a self-call.
fn arrival_port_id(call: (usize, usize)) -> PortId {
    (usize::MAX, call.0)
}

fn port_id_for(passage: Option<usize>, call: (usize, usize)) -> PortId {
    passage.map_or(call, |passage| (usize::MAX - 1, passage))
}

fn call_curve(grid: &Grid, ports: &Ports, call: (usize, usize)) -> Curve {
    if grid.is_stacked(call) {
        return straight_line(grid, call);
    }
    let [start, end] = call_ends(grid, call);
    let port = |stub: &CallEnd| {
        let coordinate = ports.get(&(stub.node, stub.side, stub.port_id));
        coordinate.copied().unwrap_or(grid.items[stub.node].cross_center)
    };
    let (start_port, end_port) = (port(&start), port(&end));
    if end.side == Side::Far {
        return same_layer_curve(grid, call, start_port, end_port);
    }
    let waypoints = waypoints(grid, (start.node, start_port), (end.node, end_port), call);
    let mut pieces = bezier_segments(grid, &waypoints);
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
    let mut waypoints = vec![(grid.flow_range(upper.0).1, upper.1), (layer(upper.0).end, upper.1)];
    for passage in grid.passages_between(call.0, call.1) {
        let middle = grid.items[passage].cross_center;
        waypoints.push((layer(passage).start, middle));
        waypoints.push((layer(passage).end, middle));
    }
    waypoints.push((layer(lower.0).start, lower.1));
    waypoints.push((grid.flow_range(lower.0).0, lower.1));
    waypoints
}

/// Bézier segments that are straight within layers and curved between them.
fn bezier_segments(grid: &Grid, waypoints: &[(f64, f64)]) -> Vec<[Point; 4]> {
    let mut pieces = Vec::new();
    for corners in waypoints.windows(2) {
        let ((along, cross), (next_along, next_cross)) = (corners[0], corners[1]);
        let start = grid.canvas_point(along, cross);
        let end = grid.canvas_point(next_along, next_cross);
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
                grid.canvas_point(mid_along, cross),
                grid.canvas_point(mid_along, next_cross),
                end,
            ]);
        }
    }
    pieces
}

/// The line between two vertically adjacent boxes. An upward call is offset, because calls may go both ways.
fn straight_line(grid: &Grid, call: (usize, usize)) -> Curve {
    let (from, to) = (&grid.items[call.0], &grid.items[call.1]);
    let (offset, edge_factor) = if from.cross_center < to.cross_center {
        (0.0, 0.5)
    } else {
        (MAX_PORT_SPACING.min(from.flow_size.min(to.flow_size) / 3.0), -0.5)
    };
    let layer = &grid.layers[from.layer];
    let along = f64::midpoint(layer.start, layer.end) - offset;
    let start = grid.canvas_point(along, from.cross_center + edge_factor * from.cross_size);
    let end = grid.canvas_point(along, to.cross_center - edge_factor * to.cross_size);
    Curve::new(vec![[start, start, end, end]])
}

/// The curve of a call within a layer. It loops out on the side facing away from the clients.
fn same_layer_curve(grid: &Grid, call: (usize, usize), start_port: f64, end_port: f64) -> Curve {
    let (from, to) = (grid.flow_range(call.0).1, grid.flow_range(call.1).1);
    // Boxes between the two endpoints may be wider than the endpoints.
    let layer = &grid.layers[grid.items[call.0].layer];
    let layer_edge = if call.0 == call.1 { from } else { layer.end };
    let outer_edge =
        layer_edge + grid.gaps.same_layer_bulge + (start_port - end_port).abs().min(120.0) * 0.15;
    let control_points = [
        (layer_edge, start_port),
        (outer_edge, start_port),
        (outer_edge, end_port),
        (layer_edge, end_port),
    ];
    let mut segments = bezier_segments(grid, &[(from, start_port), (layer_edge, start_port)]);
    segments.push(control_points.map(|(along, cross)| grid.canvas_point(along, cross)));
    segments.extend(bezier_segments(grid, &[(layer_edge, end_port), (to, end_port)]));
    Curve::new(segments)
}
