//! Places each call's label, or tag, beside its curve without overlapping boxes or other labels.

use std::cmp::Ordering;

use netsplit_base::internal::SortedMap;
use netsplit_base::topology::Topology;

use super::Wire;
use super::spatial_index::SpatialIndex;
use crate::curve::Curve;
use crate::geometry::{Point, Rect};

/// Extent of two short lines of text: `12,345 /s` and `99.9 % failed`.
const LABEL_SIZE: (f64, f64) = (86.0, 30.0);
/// Space between a curve and its label, for the messages on the curve.
const CLEARANCE: f64 = 8.0;
/// Space between a box and a label at the end of a curve.
const BOX_GAP: f64 = 14.0;
/// The distance within which a label appears to belong to a curve.
const ASSOCIATION_RADIUS: f64 = 16.0;
/// Candidate label positions, as fractions of the curve's length.
const CANDIDATE_FRACTIONS: [f64; 13] =
    [0.5, 0.44, 0.56, 0.38, 0.62, 0.3, 0.7, 0.24, 0.78, 0.16, 0.84, 0.1, 0.9];

/// The area reserved for the text label of an edge in the architecture diagram.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Tag {
    /// The bounding rectangle.
    pub rect: Rect,
    /// The x and y direction from the label's centre to its curve: -1 is left or above, 1 is right or below, and 0 is neither.
    pub towards: (f64, f64),
}

/// Turns curves into wires, each with a label area if one fits.
pub(super) fn wires_with_labels(
    topology: &Topology,
    curves: Vec<Option<Curve>>,
    boxes: &[Rect],
    bounds: Rect,
) -> Vec<Option<Wire>> {
    let mut obstacles = SpatialIndex::with_bounds(bounds);
    for (route, curve) in curves.iter().enumerate() {
        obstacles.insert_curve(route, curve.iter().flat_map(Curve::points));
    }
    for rect in boxes {
        obstacles.mark_occupied(rect.grown(3.0));
    }
    let preferred = preferred_fractions(topology);
    let mut wires = Vec::new();
    for (route, curve) in curves.into_iter().enumerate() {
        wires.push(curve.map(|curve| {
            let tag = best_label_position(&obstacles, route, &curve, preferred[route]);
            if let Some(tag) = &tag {
                obstacles.mark_occupied(tag.rect);
            }
            Wire { curve, tag }
        }));
    }
    wires
}

/// Each call's preferred label position, as a fraction of its curve: away from the endpoint with more calls.
fn preferred_fractions(topology: &Topology) -> Vec<f64> {
    let routes = topology.routes.iter();
    let mut out_degree = SortedMap::<u32, u32>::new();
    let mut in_degree = SortedMap::<u32, u32>::new();
    for route in routes.clone() {
        *out_degree.entry(route.from).or_default() += 1;
        *in_degree.entry(route.to).or_default() += 1;
    }
    routes
        .map(|route| match out_degree[&route.from].cmp(&in_degree[&route.to]) {
            Ordering::Greater => 0.95,
            Ordering::Equal => 0.5,
            Ordering::Less => 0.05,
        })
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
fn best_label_position(
    obstacles: &SpatialIndex,
    route: usize,
    curve: &Curve,
    preferred: f64,
) -> Option<Tag> {
    let (mut best, mut min_cost) = (None, f64::INFINITY);
    for candidate in candidate_positions(curve) {
        let offset_cost = 10.0 * (candidate.fraction - preferred).abs();
        // The curve lookup is the slowest step and can only raise the cost, so it is done last.
        if offset_cost < min_cost && obstacles.is_free(&candidate.tag.rect) {
            let cost = offset_cost + label_penalty(obstacles, route, &candidate);
            if cost < min_cost {
                (best, min_cost) = (Some(candidate.tag), cost);
            }
        }
    }
    best
}

/// The penalty of a label position for covering curves, and for being closer to another call's curve than to its own.
fn label_penalty(obstacles: &SpatialIndex, route: usize, candidate: &Candidate) -> f64 {
    let (mut overlap_cost, mut route_distance, mut other_distance) =
        (0.0, ASSOCIATION_RADIUS, f64::INFINITY);
    for (curve_route, distance) in obstacles.curves_near(&candidate.tag.rect, ASSOCIATION_RADIUS) {
        // Covering another call's curve costs more than covering the label's own curve.
        let weight = if curve_route == route { 4.0 } else { 7.0 };
        overlap_cost += if distance <= 0.0 { weight } else { 0.0 };
        let nearest = if curve_route == route { &mut route_distance } else { &mut other_distance };
        *nearest = nearest.min(distance);
    }
    let is_ambiguous = other_distance <= route_distance + 2.0 && !candidate.at_box;
    overlap_cost + if is_ambiguous { 14.0 } else { 0.0 }
}

/// Candidate label positions along the curve and at both ends.
fn candidate_positions(curve: &Curve) -> Vec<Candidate> {
    let mut candidates = Vec::new();
    // Try the left side first. For a curve that runs to the right, this puts the label above it, where readers expect it.
    for side in [-1.0, 1.0] {
        candidates.extend(CANDIDATE_FRACTIONS.map(|fraction| Candidate {
            tag: label_beside(curve.point_at(fraction), curve.tangent_at(fraction), side),
            fraction,
            at_box: false,
        }));
        candidates.extend([(0.0, -1.0), (1.0, 1.0)].map(|(fraction, outwards)| Candidate {
            tag: label_at_end(curve, fraction, outwards, side),
            fraction,
            at_box: true,
        }));
    }
    candidates.extend([-1.0, 1.0, -2.0, 2.0].map(|heights| Candidate {
        tag: label_above_or_below(curve, heights),
        fraction: 0.5,
        at_box: false,
    }));
    candidates
}

/// A position directly above or below the curve's midpoint. Beside a steep curve between close layers, a label would overlap a box.
fn label_above_or_below(curve: &Curve, heights: f64) -> Tag {
    let middle = curve.point_at(0.5).shifted(0.0, heights * LABEL_SIZE.1);
    Tag {
        rect: Rect::around(middle, LABEL_SIZE.0, LABEL_SIZE.1),
        towards: (0.0, -heights.signum()),
    }
}

/// A label position at the end of a curve, next to the box.
fn label_at_end(curve: &Curve, fraction: f64, outwards: f64, side: f64) -> Tag {
    let (at, direction) = (curve.point_at(fraction), curve.tangent_at(fraction));
    let half_extent =
        direction.x.abs() * LABEL_SIZE.0 / 2.0 + direction.y.abs() * LABEL_SIZE.1 / 2.0;
    let offset = -(half_extent + BOX_GAP) * outwards;
    let at = at.shifted(direction.x * offset, direction.y * offset);
    let mut tag = label_beside(at, direction, side);
    if direction.x.abs() > direction.y.abs() {
        tag.towards.0 = direction.x.signum() * outwards;
    }
    tag
}

/// A label position on one side of the tangent at a point.
fn label_beside(at: Point, direction: Point, side: f64) -> Tag {
    let normal = Point::new(-direction.y * side, direction.x * side);
    let offset =
        normal.x.abs() * LABEL_SIZE.0 / 2.0 + normal.y.abs() * LABEL_SIZE.1 / 2.0 + CLEARANCE;
    let middle = at.shifted(normal.x * offset, normal.y * offset);
    let sign_towards_curve = |component: f64| {
        if component.abs() < 0.4 { 0.0 } else { -component.signum() }
    };
    Tag {
        rect: Rect::around(middle, LABEL_SIZE.0, LABEL_SIZE.1),
        towards: (sign_towards_curve(normal.x), sign_towards_curve(normal.y)),
    }
}
