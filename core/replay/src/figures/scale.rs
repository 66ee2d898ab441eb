//! Keeps the scales of a drawing after a change and across a race, so that a shorter outage looks shorter and a lower peak lower.

use super::Figure;
use super::drawing::Drawing;
use super::time_map::TimeMap;

/// An operation that would end left of this position on an earlier axis is too crowded to read there.
const MIN_END_POSITION: f64 = 0.3;

/// The scales of a figure that the sides of a race share.
#[derive(Clone, PartialEq, Debug)]
pub enum Scale {
    /// The time axis of one operation.
    Operation(TimeMap),
    /// The axes of a timeline with a histogram.
    Timeline(LinearScale),
}

/// What the whole width and height of a timeline stand for.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct LinearScale {
    seconds: f64,
    /// Per second, because the bins of a longer timeline count for longer.
    peak_rate: f64,
}

impl Scale {
    /// The scales that a figure has by itself.
    pub fn of(figure: &Figure) -> Option<Self> {
        let drawing = &figure.drawing;
        let linear = drawing.linear_scale().filter(|_| !drawing.histogram.is_empty());
        drawing.time_map.clone().map(Self::Operation).or(linear.map(Self::Timeline))
    }
}

/// Redraws one side of a race on the scales that all sides share. `scales` may include the figure's own. `None` if there is nothing to share.
pub fn on_shared_scale(figure: &Figure, scales: &[Scale]) -> Option<Figure> {
    let (mut maps, mut timelines) = (Vec::new(), Vec::new());
    for scale in scales {
        match scale {
            Scale::Operation(map) => maps.push(map.clone()),
            Scale::Timeline(linear) => timelines.push(*linear),
        }
    }
    let unshared = Scale::of(figure).filter(|_| !scales.is_empty())?;
    let mut aligned = figure.clone();
    match unshared {
        Scale::Operation(fitted) => {
            let shared =
                Some(&maps).filter(|maps| !maps.is_empty()).map(|it| fitted.shared_with(it))?;
            aligned.drawing.map_positions(&|position| fitted.convert(position, &shared));
            aligned.drawing.time_map = Some(shared);
        }
        Scale::Timeline(fitted) => {
            aligned.drawing.shrink_to(timelines.iter().fold(fitted, |shared, other| LinearScale {
                seconds: shared.seconds.max(other.seconds),
                peak_rate: shared.peak_rate.max(other.peak_rate),
            }));
        }
    }
    Some(aligned)
}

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
        if let Some(scale) = first.linear_scale() {
            self.shrink_to(scale);
        }
    }

    fn linear_scale(&self) -> Option<LinearScale> {
        let seconds = self.axis.linear_length().filter(|_| self.time_map.is_none())?;
        let [width, height] = self.histogram_fill.unwrap_or([1.0; 2]);
        let peak = self.histogram.iter().map(|bin| bin.0 + bin.1).fold(1, u32::max);
        let bin_seconds = seconds * width / self.histogram.len().max(1) as f64;
        Some(LinearScale { seconds, peak_rate: f64::from(peak) / height / bin_seconds })
    }

    /// Draws a timeline on larger scales. One that would get too crowded keeps a part of its width.
    fn shrink_to(&mut self, outer: LinearScale) {
        let Some(fitted) = self.linear_scale() else { return };
        let width = (fitted.seconds / outer.seconds).clamp(MIN_END_POSITION, 1.0);
        if width < 1.0 {
            self.map_positions(&|position| {
                if position > 1.0 { position } else { position * width }
            });
        }
        let height = (fitted.peak_rate / outer.peak_rate).min(1.0);
        let fill = self.histogram_fill.unwrap_or([1.0; 2]);
        self.histogram_fill = Some([fill[0] * width, fill[1] * height]);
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
