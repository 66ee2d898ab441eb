//! Moves boxes to their given positions, and the others to free spots near their neighbours.

use std::collections::VecDeque;

use netsplit_base::topology::Topology;

use super::neighbours::Neighbours;
use super::{Direction, NodeBox};
use crate::geometry::{Point, Rect};

/// The position of each node, in the order of the topology.
pub(super) fn centers(topology: &Topology, positions: &[(String, [f64; 2])]) -> Vec<Option<Point>> {
    let center = |name: &String| {
        let (_, [x, y]) = positions
            .iter()
            .find(|(positioned, _)| positioned == name)?;
        (x.is_finite() && y.is_finite()).then_some(Point::new(*x, *y))
    };
    topology
        .nodes
        .iter()
        .map(|node| center(&node.name))
        .collect()
}

/// Places every box, breadth first from the positioned ones.
pub(super) fn place(
    boxes: &mut [NodeBox],
    centers: &[Option<Point>],
    calls: &[(usize, usize)],
    direction: Direction,
) {
    let count = boxes.len();
    let callees = Neighbours::new(count, calls.iter().copied());
    let callers = Neighbours::new(count, calls.iter().map(|(from, to)| (*to, *from)));
    // Until the last step, requests flow along x.
    let turned = |rect: Rect| match direction {
        Direction::Across => rect,
        Direction::Down => rect.transposed(),
    };
    let given = |(node, center): (&NodeBox, &Option<Point>)| {
        center.map(|center| turned(Rect::around(center, node.rect.width, node.rect.height)))
    };
    let mut placed: Vec<_> = boxes.iter().zip(centers).map(given).collect();
    let neighbours = |node: usize| callees.of(node).iter().chain(callers.of(node)).copied();
    let positioned = (0..count).filter(|node| centers[*node].is_some());
    let mut queue: VecDeque<_> = positioned.flat_map(neighbours).collect();
    let mut unconnected = 0..count;
    while let Some(node) = queue.pop_front().or_else(|| unconnected.next()) {
        if placed[node].is_some() {
            continue;
        }
        let extent = |nodes: &[usize]| {
            nodes
                .iter()
                .filter_map(|node| placed[*node])
                .reduce(Rect::united)
        };
        let node_rect = turned(boxes[node].rect);
        let (gap, clearance) = if boxes[node].is_compact() {
            (48.0, 12.0)
        } else {
            (104.0, 36.0)
        };
        let reach = gap + node_rect.width / 2.0;
        let wanted = match (extent(callers.of(node)), extent(callees.of(node))) {
            (Some(from), Some(to)) => from.center().towards(to.center(), 0.5),
            (Some(from), None) => Point::new(from.right() + reach, from.center().y),
            (None, Some(to)) => Point::new(to.x - reach, to.center().y),
            (None, None) => placed
                .iter()
                .flatten()
                .next()
                .map(Rect::center)
                .unwrap_or_default(),
        };
        let wanted = Rect::around(wanted, node_rect.width, node_rect.height);
        placed[node] = Some(nearest_free(wanted, &placed, clearance));
        queue.extend(neighbours(node));
    }
    for (node, rect) in boxes
        .iter_mut()
        .zip(placed.into_iter().flatten().map(turned))
    {
        node.shift(rect.x - node.rect.x, rect.y - node.rect.y);
    }
}

/// Slides a rectangle up or down, whichever is shorter, until it is clear of all others.
fn nearest_free(wanted: Rect, placed: &[Option<Rect>], clearance: f64) -> Rect {
    let [above, below] = [true, false].map(|is_up| {
        let mut rect = wanted;
        // The rectangle passes each box at most once.
        for _ in placed {
            let padded = rect.grown(clearance - 1.0);
            match placed
                .iter()
                .flatten()
                .find(|other| other.overlaps(&padded))
            {
                Some(other) if is_up => rect.y = other.y - clearance - rect.height,
                Some(other) => rect.y = other.bottom() + clearance,
                None => break,
            }
        }
        rect
    });
    if wanted.y - above.y < below.y - wanted.y {
        above
    } else {
        below
    }
}
