//! An increasing map from the elapsed time of an operation to a position on its time axis.

use netsplit_base::sort;
use serde::{Deserialize, Serialize};

/// The position that an endless operation approaches. Marks beyond it belong to the edge of the figure.
const LIMIT: f64 = 0.98;

/// Linear between the events of one run, and ever more compressed after the last, so that a slower run fits too.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct TimeMap {
    /// At least two `(elapsed seconds, position)` pairs, ascending in both.
    knots: Vec<(f64, f64)>,
    /// The duration of the operation, in seconds.
    pub duration: f64,
}

/// The value of a piecewise linear function; `None` after its last point.
fn interpolate(points: &mut dyn Iterator<Item = (f64, f64)>, at: f64) -> Option<f64> {
    let mut from = points.next()?;
    for to in points {
        if at <= to.0 {
            return Some(from.1 + (to.1 - from.1) * (at - from.0) / (to.0 - from.0));
        }
        from = to;
    }
    None
}

impl TimeMap {
    /// `None` for an operation that takes no time.
    pub(super) fn new(knots: Vec<(f64, f64)>, duration: f64) -> Option<Self> {
        (knots.len() > 1).then_some(Self { knots, duration })
    }

    /// The position of an elapsed time in seconds.
    pub fn position(&self, elapsed: f64) -> f64 {
        let (last, end) = self.knots[self.knots.len() - 1];
        interpolate(&mut self.knots.iter().copied(), elapsed)
            .unwrap_or_else(|| LIMIT - (LIMIT - end) * (last / elapsed).sqrt())
    }

    /// The position on `other` of the time that this map draws at `position`. The margins stay where they are.
    pub(super) fn convert(&self, position: f64, other: &Self) -> f64 {
        if !(self.knots[0].1..LIMIT).contains(&position) {
            return position;
        }
        let (last, end) = self.knots[self.knots.len() - 1];
        let compression = (LIMIT - end) / (LIMIT - position);
        let elapsed = interpolate(&mut self.knots.iter().map(|&(time, x)| (x, time)), position);
        other.position(elapsed.unwrap_or(last * compression * compression))
    }

    /// One axis for this operation and the `others`. Each interval between two events is weighted by the most room that any of them gives it.
    pub(super) fn shared_with(&self, others: &[Self]) -> Self {
        let maps = || others.iter().chain([self]);
        let all_knots = || maps().flat_map(|map| &map.knots);
        let mut times: Vec<f64> = all_knots().map(|(time, _)| *time).collect();
        sort::by(&mut times, f64::total_cmp);
        times.dedup();
        let mut length = 0.0;
        let mut knots = vec![(times[0], length)];
        for pair in times.windows(2) {
            let ongoing = maps().filter(|map| map.knots[map.knots.len() - 1].0 >= pair[1]);
            let widths = ongoing.map(|map| map.position(pair[1]) - map.position(pair[0]));
            length += widths.fold(0.0, f64::max);
            knots.push((pair[1], length));
        }
        let left = maps().map(|map| map.knots[0].1).fold(0.0, f64::max);
        let right = all_knots().map(|(_, position)| *position).fold(0.0, f64::max);
        for (_, position) in &mut knots {
            *position = left + (right - left) * *position / length;
        }
        Self { knots, duration: self.duration }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_slower_side_ends_later_on_a_shared_axis() {
        let fast = TimeMap::new(vec![(0.0, 0.1), (0.001, 0.5), (0.02, 0.9)], 0.02).unwrap();
        let slow = TimeMap::new(vec![(0.0, 0.1), (0.02, 0.3), (3.0, 0.7)], 3.0).unwrap();
        let shared = fast.shared_with(std::slice::from_ref(&slow));
        assert_eq!(shared.knots, slow.shared_with(&[fast.clone(), slow.clone()]).knots);
        // Each of the three intervals has a width of 0.4 on one side, and so gets a third of 0.8.
        assert!((fast.convert(0.9, &shared) - (0.1 + 1.6 / 3.0)).abs() < 1e-9);
        assert!((slow.convert(0.7, &shared) - 0.9).abs() < 1e-9);
    }

    #[test]
    fn a_later_time_is_further_right_on_any_map() {
        let fast = TimeMap::new(vec![(0.0, 0.1), (0.001, 0.3), (0.027, 0.6)], 0.027).unwrap();
        let slow = TimeMap::new(vec![(0.0, 0.1), (0.483, 0.8)], 0.483).unwrap();
        let times = [0.0, 0.0005, 0.027, 0.028, 0.483, 60.0];
        assert!(times.map(|time| fast.position(time)).is_sorted_by(|left, right| left < right));
        for time in times {
            assert!(fast.position(time) < LIMIT);
            assert!((slow.convert(slow.position(time), &fast) - fast.position(time)).abs() < 1e-9);
        }
    }
}
