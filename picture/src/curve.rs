//! Cubic Bézier splines, parameterised by arc length.

use crate::geometry::Point;

/// Number of line segments that approximate one cubic segment.
const SAMPLES_PER_SEGMENT: usize = 10;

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

    /// This curve, with an end that lies on the level `from` moved down to `to`.
    pub(crate) fn lowered(&self, is_start: bool, from: f64, to: f64) -> Self {
        let mut segments = self.segments.clone();
        let (index, end) = if is_start { (0, 0) } else { (segments.len() - 1, 3) };
        if (segments[index][end].y - from).abs() < 0.1 {
            let mut ends = [segments[index][0], segments[index][3]];
            ends[usize::from(!is_start)].y = to;
            segments[index] = straight(ends[0], ends[1]);
        }
        Self::new(segments)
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

    /// The fraction of the arc length at the middle of a segment.
    pub(crate) fn middle_of_segment(&self, segment: usize) -> f64 {
        self.samples[segment * (SAMPLES_PER_SEGMENT + 1) + SAMPLES_PER_SEGMENT / 2].0
            / self.length().max(1e-9)
    }

    /// Straight lines that approximate the curve.
    pub(crate) fn chords(&self) -> impl Iterator<Item = [Point; 2]> {
        self.samples.chunks(SAMPLES_PER_SEGMENT + 1).flat_map(|samples| {
            let is_all = |axis: fn(Point) -> f64| {
                samples.iter().all(|sample| axis(sample.1) == axis(samples[0].1))
            };
            let is_straight = is_all(|point| point.x) || is_all(|point| point.y);
            let step = if is_straight { SAMPLES_PER_SEGMENT } else { 1 };
            samples.windows(step + 1).map(move |run| [run[0].1, run[step].1])
        })
    }

    /// The segments that have a length.
    pub(crate) fn segments(&self) -> impl DoubleEndedIterator<Item = &[Point; 4]> {
        self.segments.iter().filter(|segment| segment[0].distance(segment[3]) > 0.01)
    }
}

pub(crate) fn straight(start: Point, end: Point) -> [Point; 4] {
    [start, start.towards(end, 0.25), start.towards(end, 0.75), end]
}

/// A segment that leaves and arrives horizontally.
pub(crate) fn s_curve(start: Point, end: Point) -> [Point; 4] {
    let middle = f64::midpoint(start.x, end.x);
    [start, Point::new(middle, start.y), Point::new(middle, end.y), end]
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
        assert!((curve.middle_of_segment(1) - 0.75).abs() < 1e-9);
    }

    #[test]
    fn an_empty_curve_is_a_point() {
        let curve = Curve::default();
        assert_eq!(curve.point_at(0.5), Point::default());
    }
}
