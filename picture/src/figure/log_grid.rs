//! Draws the ends of several replicas' logs in shared columns, so that an index has the same position in every row.

use std::ops::RangeInclusive;

use netsplit_base::internal::SortedSet;
use netsplit_model::figures::replicas::Log;

use super::Canvas;
use super::canvas::{Color, Paint, Text};
use crate::geometry::Rect;

/// The columns of all logs.
pub(super) struct LogGrid {
    /// The indices in each column, from the left. A long run of entries in which no log ends or diverges shares one column.
    columns: Vec<RangeInclusive<u32>>,
    x: f64,
    step: f64,
    has_numbers: bool,
}

/// Divides the newest indices into about `slots` columns. Each of the `ends` is the last index of a column.
fn columns(ends: &SortedSet<u32>, slots: u32) -> Vec<RangeInclusive<u32>> {
    let per_run = (slots * 2 / 3 / (ends.len() as u32).saturating_sub(1).max(1)).max(1);
    let mut columns = Vec::new();
    for (after, end) in ends.iter().zip(ends.iter().skip(1)) {
        let first_single = (end + 2).saturating_sub(per_run).max(after + 2);
        columns.push(after + 1..=first_single - 1);
        columns.extend((first_single..=*end).map(|index| index..=index));
    }
    let common = ends.first().copied().unwrap_or(0);
    let shown = slots
        .saturating_sub(columns.len() as u32)
        .max(1)
        .min(common);
    let prefix = (common - shown + 1..=common).map(|index| index..=index);
    prefix.chain(columns).collect()
}

impl LogGrid {
    pub(super) fn new(logs: &[Log], x: f64, width: f64) -> Self {
        let is_wide = width > 300.0;
        let slots = (width / if is_wide { 36.0 } else { 13.0 }) as u32;
        let ends = logs.iter().flat_map(|log| [log.matched, log.length]);
        let columns = columns(&ends.collect(), slots);
        let step = width / f64::from(slots.max(columns.len() as u32).max(1));
        Self {
            columns,
            x,
            step,
            has_numbers: step >= 36.0,
        }
    }

    /// Draws a log as a row around `middle`.
    pub(super) fn draw(&self, canvas: &mut Canvas, middle: f64, height: f64, log: &Log) {
        let cells = |first: usize, count: usize| {
            let (x, width) = (self.x + first as f64 * self.step, count as f64 * self.step);
            Rect::new(x, middle - height / 2.0, width - 2.0, height)
        };
        let up_to = |index: u32| self.columns.partition_point(|own| *own.end() <= index);
        let (own, head) = (up_to(log.length), up_to(log.matched + log.missing));
        for (place, indices) in self.columns[..own].iter().enumerate() {
            let (color, text) = match *indices.end() {
                index if index > log.matched => (Color::Bad, "×".to_owned()),
                _ if !self.has_numbers => (Color::Accent, String::new()),
                index if index > *indices.start() => (Color::Accent, "…".to_owned()),
                index => (Color::Accent, (index % 10_000).to_string()),
            };
            canvas.cell(color, cells(place, 1), Text::SMALL, &text);
        }
        if head > own {
            let rect = cells(own, head - own);
            canvas.rect(Paint::Dashed(Color::Busy), rect, 4.0);
            let label = format!("{} missing", log.missing);
            if Text::SMALL.width(&label) < rect.width {
                canvas.text(Text::SMALL.centered(), rect.center(), rect.width, &label);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn columns_are_consecutive_and_every_log_ends_with_one() {
        let cases: [&[u32]; 5] = [
            &[3],
            &[99, 100],
            &[0, 500],
            &[40, 43, 900, 901],
            &[1, 2, 9, 30],
        ];
        for (ends, slots) in cases.into_iter().flat_map(|ends| [(ends, 6), (ends, 20)]) {
            let all = columns(&ends.iter().copied().collect(), slots);
            assert!(all.len() <= slots as usize, "{all:?}");
            assert!(all.iter().all(|column| !column.is_empty()), "{all:?}");
            assert!(
                all.windows(2)
                    .all(|two| two[0].end() + 1 == *two[1].start())
            );
            for end in ends.iter().filter(|end| **end > 0) {
                assert!(all.iter().any(|column| column.end() == end), "{all:?}");
            }
        }
        assert_eq!(
            columns(&[50, 90].into(), 4),
            [49..=49, 50..=50, 51..=89, 90..=90]
        );
    }
}
