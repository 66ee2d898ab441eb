//! Faults over time: shaded spans, and their labels where they fit.

use std::mem;

use netsplit_base::sort;
use netsplit_base::summary::FaultSpan;

use crate::geometry::{Point, Rect};
use crate::scene::{Anchor, Element, Group};
use crate::time_axis::TimeAxis;
use crate::typography::{Face, display_text};

/// The minimum width of a span, which keeps short faults visible.
const MIN_WIDTH: f64 = 1.5;
/// The maximum number of overlapping shades, which keeps a chart with many faults legible.
const MAX_LAYERS: usize = 3;

/// The parts of the spans to shade, as `(span index, start, end)`. At most `MAX_LAYERS` parts overlap at any time.
pub(crate) fn ranges_to_shade(spans: &[(f64, f64)]) -> Vec<(usize, f64, f64)> {
    let mut order: Vec<usize> = (0..spans.len()).collect();
    sort::by(&mut order, |left, right| {
        let (left, right) = (spans[*left], spans[*right]);
        left.0.total_cmp(&right.0).then(right.1.total_cmp(&left.1))
    });
    // The latest span ends so far, in descending order. Time before the nth end is already shaded n times.
    let mut layer_ends = [f64::NEG_INFINITY; MAX_LAYERS];
    let mut shaded_parts = Vec::new();
    for index in order {
        let (from, to) = spans[index];
        let saturated_until = layer_ends[MAX_LAYERS - 1];
        if to > saturated_until {
            shaded_parts.push((index, from.max(saturated_until), to));
        }
        let mut carried_end = to;
        for end in &mut layer_ends {
            if carried_end > *end {
                mem::swap(end, &mut carried_end);
            }
        }
    }
    shaded_parts
}

/// Draws the time span of each fault as a shaded rectangle from `top` to `bottom`.
pub(crate) fn draw_fault_shading(
    class: &'static str,
    axis: &TimeAxis,
    faults: &[FaultSpan],
    top: f64,
    bottom: f64,
) -> Vec<Element> {
    let active: Vec<_> = active_faults(faults).collect();
    let spans: Vec<_> = active.iter().map(|fault| (fault.from, fault.to)).collect();
    let shade = |(index, from, to): (usize, f64, f64)| {
        let (from, to) = (axis.x(from), axis.x(to));
        let rect = Rect::new(from, top, (to - from).max(MIN_WIDTH), bottom - top);
        Element::rect(class, rect, 0.0).titled(describe_fault(active[index]))
    };
    ranges_to_shade(&spans).into_iter().map(shade).collect()
}

/// The faults that are active at some time in the run.
fn active_faults(faults: &[FaultSpan]) -> impl Iterator<Item = &FaultSpan> {
    faults.iter().filter(|fault| fault.is_ever_active())
}

/// The description of a fault.
pub(crate) fn describe_fault(fault: &FaultSpan) -> String {
    let label = display_text(&fault.label, 80);
    format!("{label}, from {:.2} s to {:.2} s", fault.from, fault.to)
}

/// True for a fault that lasts for the whole run.
fn is_permanent(axis: &TimeAxis, fault: &FaultSpan) -> bool {
    fault.from <= 0.0 && fault.to >= axis.duration
}

fn x_range(axis: &TimeAxis, fault: &FaultSpan) -> (f64, f64) {
    let (start, end) = (axis.x(fault.from), axis.x(fault.to));
    (start.min(end), start.max(end))
}

/// Places labels in rows without overlaps.
pub(crate) struct LabelPlacer {
    rows: Vec<(f64, Vec<(f64, f64)>)>,
    left: f64,
    right: f64,
}

impl LabelPlacer {
    /// Creates an empty row at each baseline. A label goes into the first row that has room.
    pub(crate) fn new(base_lines: &[f64], left: f64, right: f64) -> Self {
        let rows = base_lines.iter().map(|base| (*base, Vec::new())).collect();
        Self { rows, left, right }
    }

    /// The number of rows that have a label.
    pub(crate) fn used_rows(&self) -> usize {
        self.rows.iter().filter(|(_, occupied_ranges)| !occupied_ranges.is_empty()).count()
    }

    /// Places a label at `x`, unless no row has room for it.
    pub(crate) fn try_place(&mut self, class: &'static str, x: f64, text: &str) -> Option<Element> {
        let width = Face::Notice.width(text);
        let start = x.min(self.right - width).max(self.left);
        let end = start + width;
        if text.is_empty() || end > self.right + 0.5 {
            return None;
        }
        let has_room = |occupied_ranges: &[(f64, f64)]| {
            occupied_ranges.iter().all(|(a, b)| end + 16.0 < *a || start > *b + 16.0)
        };
        let row = self.rows.iter_mut().find(|(_, occupied_ranges)| has_room(occupied_ranges))?;
        row.1.push((start, end));
        let at = Point::new(start, row.0);
        Some(Element::words(class, Face::Notice, at, Anchor::Start, text))
    }
}

/// The labels of faults at the top of a chart: each within its own span.
pub(crate) fn labels_inside(axis: &TimeAxis, faults: &[FaultSpan], baseline: f64) -> Vec<Element> {
    let mut labels = LabelPlacer::new(&[baseline], axis.left, axis.right);
    let fits = |fault: &&FaultSpan| {
        let (from, to) = x_range(axis, fault);
        Face::Notice.width(&display_text(&fault.label, 40)) + 8.0 <= to - from
            && !is_permanent(axis, fault)
    };
    active_faults(faults)
        .filter(fits)
        .filter_map(|fault| {
            let x = x_range(axis, fault).0 + 4.0;
            labels.try_place("p-bad", x, &display_text(&fault.label, 40))
        })
        .collect()
}

/// The fault labels above the timeline, each at its fault's start. A label identifies its fault, so that it can be dragged.
pub(crate) fn labels_above(
    axis: &TimeAxis,
    faults: &[FaultSpan],
    mut labels: LabelPlacer,
) -> Vec<Element> {
    let mut right = axis.right;
    active_faults(faults)
        .filter_map(|fault| {
            let text = Face::Notice
                .fit(&display_text(&fault.label, 40), ((axis.right - axis.left) / 3.0).max(180.0))
                .into_owned();
            // A permanent fault has no start to mark, so its label goes on the right, away from the crowded start of the run.
            let x = if is_permanent(axis, fault) {
                right -= Face::Notice.width(&text) + 20.0;
                right + 20.0
            } else {
                x_range(axis, fault).0
            };
            let label = labels.try_place("p-bad p-over", x, &text)?;
            let drag_handle = Group {
                data: Some(("data-fault", fault.origin.to_string())),
                ..Group::of(vec![label])
            };
            Some(Element::group("p-held", drag_handle))
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn overlapping_shades_are_capped_without_leaving_gaps() {
        let spans = [
            (0.0, 9.0),
            (0.0, 9.0),
            (2.0, 4.0),
            (2.5, 6.0),
            (3.0, 12.0),
            (8.0, 15.0),
            (20.0, 20.5),
        ];
        let shaded = ranges_to_shade(&spans);
        for moment in (0..210).map(|tenths| f64::from(tenths) / 10.0 + 0.05) {
            let count = |ranges: &[(f64, f64)]| {
                let covering_ranges =
                    ranges.iter().filter(|(from, to)| (*from..*to).contains(&moment));
                covering_ranges.count()
            };
            let shaded_ranges: Vec<_> = shaded.iter().map(|(_, from, to)| (*from, *to)).collect();
            assert_eq!(
                count(&shaded_ranges),
                count(&spans).min(MAX_LAYERS),
                "{moment}: {shaded:?}"
            );
        }
    }
}
