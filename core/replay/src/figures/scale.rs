//! Keeps the scales of a drawing after a change, so that a shorter outage looks shorter and a lower peak lower.

use super::drawing::Drawing;

/// An operation that would end left of this position on an earlier axis is too crowded to read there.
const MIN_END_POSITION: f64 = 0.3;

impl Drawing {
    /// Moves an operation onto the axis that it had at `first`, unless it has become slower, and marks where it ended `before` the last change.
    /// During a drag, a slower operation stays on the axis of `before`.
    pub(super) fn keep_time_axis(&mut self, [first, before]: [&Self; 2], is_dragging: bool) {
        let Some((fitted, before)) = self.time_map.clone().zip(before.time_map.as_ref()) else {
            return;
        };
        let first = first.time_map.as_ref().unwrap_or(before);
        let shown = if is_dragging {
            if before.duration <= first.duration { first } else { before }.clone()
        } else if fitted.duration > first.duration {
            fitted.clone()
        } else if first.position(fitted.duration) < MIN_END_POSITION {
            fitted.shared_with(std::slice::from_ref(first))
        } else {
            first.clone()
        };
        if shown != fitted {
            self.map_positions(&|position| fitted.convert(position, &shown));
        }
        let has_moved = (fitted.duration - before.duration).abs() > 1e-9;
        self.earlier_end = has_moved.then(|| shown.position(before.duration));
    }

    /// Gives a timeline and its histogram the scales that they had at `first`, as far as they fit.
    pub(super) fn keep_linear_scale(&mut self, first: &Self) {
        let lengths = self.axis.linear_length().zip(first.axis.linear_length());
        let Some((length, first_length)) = lengths.filter(|_| self.time_map.is_none()) else {
            return;
        };
        let ratio = length / first_length;
        let width = ratio.clamp(MIN_END_POSITION, 1.0);
        if width < 1.0 {
            self.map_positions(&|position| {
                if position > 1.0 { position } else { position * width }
            });
        }
        let [peak, first_peak] = [&*self, first].map(|drawing| {
            f64::from(drawing.histogram.iter().map(|bin| bin.0 + bin.1).fold(1, u32::max))
        });
        // A bin of a longer timeline counts for longer, so heights compare as rates.
        self.histogram_fill = Some([width, (peak / ratio / first_peak).min(1.0)]);
    }

    /// Moves everything along the time axis.
    pub(super) fn map_positions(&mut self, map: &dyn Fn(f64) -> f64) {
        let lanes = self.lanes.iter_mut();
        let bars = lanes.flat_map(|lane| lane.strands.iter_mut().flatten().chain(&mut lane.bars));
        let arrows = self.arrows.iter_mut().map(|arrow| &mut arrow.bar);
        for bar in bars.chain(arrows).chain(&mut self.bands) {
            bar.from = map(bar.from);
            bar.to = map(bar.to);
        }
        for (position, _) in &mut self.ticks {
            *position = map(*position);
        }
        self.axis.map_positions(map);
        self.now = map(self.now);
    }
}
