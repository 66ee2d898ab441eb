//! Places each call's label, or tag, beside its curve without overlapping boxes or other labels.

use std::cmp::Ordering;

use netsplit_base::internal::SortedMap;
use netsplit_base::topology::Topology;

use super::Wire;
use super::spatial_index::SpatialIndex;
use crate::curve::Curve;
use crate::geometry::{Point, Rect};

/// Extent of two short lines of text: `12,345 /s` and `99.9 % failed`.
const SIZE: (f64, f64) = (86.0, 30.0);
/// Space between a curve and its label, for the messages on the curve.
const CLEARANCE: f64 = 8.0;
/// Space between a box and a label at the end of a curve.
const BEFORE_BOX: f64 = 14.0;
/// The distance within which a label appears to belong to a curve.
const NEAR: f64 = 16.0;
/// Candidate label positions, as fractions of the curve's length.
const CANDIDATE_FRACTIONS: [f64; 13] = [
    0.5, 0.44, 0.56, 0.38, 0.62, 0.3, 0.7, 0.24, 0.78, 0.16, 0.84, 0.1, 0.9,
];

/// The area reserved for the text label of an edge in the architecture diagram.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Tag {
    /// The bounding rectangle.
    pub rect: Rect,
    /// The x and y direction from the label's centre to its curve: -1 is left or above, 1 is right or below, and 0 is neither.
    pub towards: (f64, f64),
}

/// Turns curves into wires, each with a label area if one fits.
pub(super) fn tagged(
    topology: &Topology,
    curves: Vec<Option<Curve>>,
    boxes: &[Rect],
    bounds: Rect,
) -> Vec<Option<Wire>> {
    let mut room = SpatialIndex::of(bounds);
    for (route, curve) in curves.iter().enumerate() {
        room.run(route, curve.iter().flat_map(Curve::points));
    }
    for rect in boxes {
        room.take(rect.grown(3.0));
    }
    let preferred = preferred(topology);
    let mut wires = Vec::new();
    for (route, curve) in curves.into_iter().enumerate() {
        wires.push(curve.map(|curve| {
            let tag = place(&room, route, &curve, preferred[route]);
            if let Some(tag) = &tag {
                room.take(tag.rect);
            }
            Wire { curve, tag }
        }));
    }
    wires
}

/// Each call's preferred label position, as a fraction of its curve: away from the endpoint with more calls.
fn preferred(topology: &Topology) -> Vec<f64> {
    let routes = topology.routes.iter();
    let mut leaving = SortedMap::<u32, u32>::new();
    let mut arriving = SortedMap::<u32, u32>::new();
    for route in routes.clone() {
        *leaving.entry(route.from).or_default() += 1;
        *arriving.entry(route.to).or_default() += 1;
    }
    routes
        .map(
            |route| match leaving[&route.from].cmp(&arriving[&route.to]) {
                Ordering::Greater => 0.95,
                Ordering::Equal => 0.5,
                Ordering::Less => 0.05,
            },
        )
        .collect()
}

/// A candidate position for a call's label.
struct Candidate {
    tag: Tag,
    /// The position as a fraction of the curve's length.
    fraction: f64,
    /// True if the label is next to an endpoint's box, where it is unambiguous.
    at_box: bool,
}

/// The free label position that is least ambiguous.
fn place(room: &SpatialIndex, route: usize, curve: &Curve, preferred: f64) -> Option<Tag> {
    let (mut best, mut min_cost) = (None, f64::INFINITY);
    for place in candidates(curve) {
        let aside = 10.0 * (place.fraction - preferred).abs();
        // The curve lookup is the slowest step and can only raise the cost, so it is done last.
        if aside < min_cost && room.is_free(&place.tag.rect) {
            let cost = aside + cost(room, route, &place);
            if cost < min_cost {
                (best, min_cost) = (Some(place.tag), cost);
            }
        }
    }
    best
}

/// The penalty of a label position for covering curves, and for being closer to another call's curve than to its own.
fn cost(room: &SpatialIndex, route: usize, place: &Candidate) -> f64 {
    let (mut crossed, mut route_distance, mut other_distance) = (0.0, NEAR, f64::INFINITY);
    for (of, distance) in room.curves_near(&place.tag.rect, NEAR) {
        // Covering another call's curve costs more than covering the label's own curve.
        let weight = if of == route { 4.0 } else { 7.0 };
        crossed += if distance <= 0.0 { weight } else { 0.0 };
        let nearest = if of == route {
            &mut route_distance
        } else {
            &mut other_distance
        };
        *nearest = nearest.min(distance);
    }
    let mistaken = other_distance <= route_distance + 2.0 && !place.at_box;
    crossed + if mistaken { 14.0 } else { 0.0 }
}

/// Candidate label positions along the curve and at both ends.
fn candidates(curve: &Curve) -> Vec<Candidate> {
    let mut candidates = Vec::new();
    // Try the left side first. On a rightward curve that is above it, where readers expect a label.
    for side in [-1.0, 1.0] {
        candidates.extend(CANDIDATE_FRACTIONS.map(|fraction| Candidate {
            tag: beside(curve.at(fraction), curve.direction(fraction), side),
            fraction,
            at_box: false,
        }));
        candidates.extend(
            [(0.0, -1.0), (1.0, 1.0)].map(|(fraction, outwards)| Candidate {
                tag: at_end(curve, fraction, outwards, side),
                fraction,
                at_box: true,
            }),
        );
    }
    candidates.extend([-1.0, 1.0, -2.0, 2.0].map(|heights| Candidate {
        tag: upright(curve, heights),
        fraction: 0.5,
        at_box: false,
    }));
    candidates
}

/// A position directly above or below the curve's midpoint. Beside a steep curve between close layers, a label would overlap a box.
fn upright(curve: &Curve, heights: f64) -> Tag {
    let middle = curve.at(0.5).shifted(0.0, heights * SIZE.1);
    Tag {
        rect: Rect::around(middle, SIZE.0, SIZE.1),
        towards: (0.0, -heights.signum()),
    }
}

/// A label position at the end of a curve, next to the box.
fn at_end(curve: &Curve, fraction: f64, outwards: f64, side: f64) -> Tag {
    let (at, direction) = (curve.at(fraction), curve.direction(fraction));
    let half = direction.x.abs() * SIZE.0 / 2.0 + direction.y.abs() * SIZE.1 / 2.0;
    let back = -(half + BEFORE_BOX) * outwards;
    let at = at.shifted(direction.x * back, direction.y * back);
    let mut tag = beside(at, direction, side);
    if direction.x.abs() > direction.y.abs() {
        tag.towards.0 = direction.x.signum() * outwards;
    }
    tag
}

/// A label position on one side of the tangent at a point.
fn beside(at: Point, direction: Point, side: f64) -> Tag {
    let normal = Point::new(-direction.y * side, direction.x * side);
    let reach = normal.x.abs() * SIZE.0 / 2.0 + normal.y.abs() * SIZE.1 / 2.0 + CLEARANCE;
    let middle = at.shifted(normal.x * reach, normal.y * reach);
    let clear = |part: f64| {
        if part.abs() < 0.4 {
            0.0
        } else {
            -part.signum()
        }
    };
    Tag {
        rect: Rect::around(middle, SIZE.0, SIZE.1),
        towards: (clear(normal.x), clear(normal.y)),
    }
}
