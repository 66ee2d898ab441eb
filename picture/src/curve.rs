//! Cubic Bézier splines, parameterised by arc length.

use crate::geometry::Point;
use crate::number::append_coordinate;

/// Number of line segments that approximate one cubic segment.
const SAMPLES_PER_SEGMENT: usize = 20;

/// A cubic Bézier spline.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Curve {
    /// The start point, two control points and end point of each segment. Each segment starts where the previous one ends.
    segments: Vec<[Point; 4]>,
    /// Points along the curve, each with its distance from the start.
    samples: Vec<(f64, Point)>,
}

impl Curve {
    /// Builds a spline from cubic segments.
    pub(crate) fn new(pieces: Vec<[Point; 4]>) -> Self {
        let mut samples: Vec<(f64, Point)> =
            Vec::with_capacity(pieces.len() * (SAMPLES_PER_SEGMENT + 1));
        for piece in &pieces {
            for step in 0..=SAMPLES_PER_SEGMENT {
                let point = bezier(piece, step as f64 / SAMPLES_PER_SEGMENT as f64);
                let previous = samples.last().copied().unwrap_or((0.0, point));
                samples.push((previous.0 + previous.1.distance(point), point));
            }
        }
        Self { segments: pieces, samples }
    }

    /// The total arc length.
    pub(crate) fn length(&self) -> f64 {
        self.samples.last().map_or(0.0, |sample| sample.0)
    }

    /// The point at a fraction of the arc length.
    pub(crate) fn point_at(&self, fraction: f64) -> Point {
        let target = fraction.clamp(0.0, 1.0) * self.length();
        let next_index = self.samples.partition_point(|sample| sample.0 < target);
        let Some(end) = self.samples.get(next_index) else {
            return self.samples.last().map_or(Point::default(), |sample| sample.1);
        };
        let start = self.samples[next_index.saturating_sub(1)];
        let span = end.0 - start.0;
        let local_fraction = if span > 0.0 { (target - start.0) / span } else { 0.0 };
        start.1.towards(end.1, local_fraction)
    }

    /// The unit tangent at a fraction of the arc length.
    pub(crate) fn tangent_at(&self, fraction: f64) -> Point {
        let (from, to) = match (self.segments.first(), self.segments.last()) {
            (Some(first), _) if fraction <= 0.0 => {
                (first[0], first_distinct(first, [1, 2, 3], first[0]))
            }
            (_, Some(last)) if fraction >= 1.0 => {
                (first_distinct(last, [2, 1, 0], last[3]), last[3])
            }
            _ => {
                // Sample two pixels to either side, because a fixed fraction of a long curve could span a bend.
                let delta = 2.0 / self.length().max(4.0);
                (self.point_at(fraction - delta), self.point_at(fraction + delta))
            }
        };
        let length = from.distance(to);
        if length > 0.0 {
            Point::new((to.x - from.x) / length, (to.y - from.y) / length)
        } else {
            Point::new(1.0, 0.0)
        }
    }

    /// The point at a fraction of the arc length, offset to the right by `distance`.
    pub(crate) fn offset_point_at(&self, fraction: f64, distance: f64) -> Point {
        let direction = self.tangent_at(fraction);
        self.point_at(fraction).shifted(-direction.y * distance, direction.x * distance)
    }

    /// Sample points for collision tests.
    pub(crate) fn points(&self) -> impl Iterator<Item = Point> + '_ {
        self.samples.iter().map(|sample| sample.1)
    }

    /// The curve as SVG path data.
    pub(crate) fn path_data(&self) -> String {
        let mut path_data = String::new();
        let mut push = |prefix: char, point: &Point| {
            path_data.push(prefix);
            append_coordinate(&mut path_data, point.x);
            path_data.push(' ');
            append_coordinate(&mut path_data, point.y);
        };
        for (index, [start, control1, control2, end]) in self.segments.iter().enumerate() {
            if index == 0 {
                push('M', start);
            }
            if start == control1 && control2 == end {
                push('L', end);
            } else {
                push('C', control1);
                push(' ', control2);
                push(' ', end);
            }
        }
        path_data
    }

    /// Returns this curve translated by `(dx, dy)`.
    #[must_use]
    pub(crate) fn shifted(&self, dx: f64, dy: f64) -> Self {
        let pieces = self.segments.iter();
        Self::new(pieces.map(|piece| piece.map(|point| point.shifted(dx, dy))).collect())
    }
}

/// The first point of `piece`, visited in `order`, that differs from `from`.
fn first_distinct(piece: &[Point; 4], order: [usize; 3], from: Point) -> Point {
    let distinct = order.into_iter().find(|index| piece[*index] != from);
    distinct.map_or(from, |index| piece[index])
}

/// The point of a cubic piece at a parameter from 0 to 1.
pub(crate) fn bezier(piece: &[Point; 4], fraction: f64) -> Point {
    let [first, second, third] = [0, 1, 2].map(|i| piece[i].towards(piece[i + 1], fraction));
    let (left, right) = (first.towards(second, fraction), second.towards(third, fraction));
    left.towards(right, fraction)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn straight_segment(x: f64) -> [Point; 4] {
        let (a, b) = (Point::new(x, 0.0), Point::new(x + 10.0, 0.0));
        [a, a, b, b]
    }

    #[test]
    fn positions_are_fractions_of_the_arc_length() {
        let curve = Curve::new(vec![straight_segment(0.0), straight_segment(10.0)]);
        assert!((curve.length() - 20.0).abs() < 1e-9);
        assert!((curve.point_at(0.75).x - 15.0).abs() < 0.2);
        assert_eq!(curve.point_at(2.0), Point::new(20.0, 0.0));
        assert!((curve.offset_point_at(0.5, 3.0).y - 3.0).abs() < 1e-9);
        assert_eq!(curve.path_data(), "M0 0L10 0L20 0");
    }

    #[test]
    fn an_empty_curve_is_a_point() {
        let curve = Curve::default();
        assert_eq!(curve.point_at(0.5), Point::default());
        assert_eq!(curve.path_data(), "");
    }
}
