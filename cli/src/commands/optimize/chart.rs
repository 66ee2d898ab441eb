//! An ASCII scatter plot of cost and latency.

use netsplit_analysis::experiment::optimize::{DesignResult, Status};
use netsplit_base::unit::Unit;

use crate::table::Table;

const COLUMNS: usize = 60;
const ROWS: usize = 11;

/// The latency axis is logarithmic if the highest latency exceeds the lowest by more than this factor.
const LOG_SCALE_THRESHOLD: f64 = 10.0;

/// Plot markers in ascending priority. A cell with several designs shows the marker with the highest priority.
const MARKERS: [char; 5] = [' ', '?', 'x', 'o', '*'];

const LEGEND: &str = "* winner   o unconfirmed   x failed   ? inconclusive";

/// Maps values to cells.
struct Scale {
    min: f64,
    max: f64,
    is_log: bool,
    cell_count: usize,
}

impl Scale {
    fn linear(values: impl Iterator<Item = f64> + Clone, cells: usize) -> Self {
        Self {
            min: values.clone().fold(f64::INFINITY, f64::min),
            max: values.fold(f64::NEG_INFINITY, f64::max),
            is_log: false,
            cell_count: cells,
        }
    }

    /// The value in the middle of a cell.
    fn value_at(&self, cell: usize) -> f64 {
        let fraction = cell as f64 / (self.cell_count - 1) as f64;
        if self.is_log {
            self.min * libm::pow(self.max / self.min, fraction)
        } else {
            self.min + (self.max - self.min) * fraction
        }
    }

    /// The cell whose value is nearest.
    fn nearest_cell(&self, value: f64) -> usize {
        let distance = |cell: &usize| (self.value_at(*cell) - value).abs();
        let nearest = (0..self.cell_count).min_by(|a, b| distance(a).total_cmp(&distance(b)));
        nearest.unwrap_or(0)
    }
}

/// Draws the plot with its axes and legend. Returns an empty string if all designs cost the same.
pub(super) fn plot(designs: &[&DesignResult], cost_unit: Unit, latency_unit: Unit) -> String {
    let points = designs.iter();
    let points: Vec<_> =
        points.filter_map(|design| Some((design.point()?, design.status))).collect();
    let cost_scale = Scale::linear(points.iter().map(|(point, _)| point.0), COLUMNS);
    if cost_scale.min >= cost_scale.max {
        return String::new();
    }
    let mut latency_scale = Scale::linear(points.iter().map(|(point, _)| point.1), ROWS);
    latency_scale.is_log =
        latency_scale.min > 0.0 && latency_scale.max > LOG_SCALE_THRESHOLD * latency_scale.min;
    let mut grid = [[0; COLUMNS]; ROWS];
    for (point, status) in points {
        let cell = &mut grid[latency_scale.nearest_cell(point.1)][cost_scale.nearest_cell(point.0)];
        *cell = marker_priority(status).max(*cell);
    }
    let mut table = Table::new(0..1);
    for (row, cells) in grid.iter().enumerate().rev() {
        let label =
            (row % (ROWS / 2) == 0).then(|| latency_unit.print(latency_scale.value_at(row)));
        let marks: String = cells.iter().map(|cell| MARKERS[*cell]).collect();
        table.add_row(&[&label.unwrap_or_default(), &format!("| {marks}")]);
    }
    let (min, max) = (cost_unit.print(cost_scale.min), cost_unit.print(cost_scale.max));
    let width = COLUMNS.saturating_sub(min.chars().count());
    let scale_note = if latency_scale.is_log { "   (log scale)" } else { "" };
    table.add_row(&["", &format!("+-{}", "-".repeat(COLUMNS))]);
    table.add_row(&["", &format!("  {min}{max:>width$}")]);
    table.add_row(&["", &format!("  {LEGEND}{scale_note}")]);
    table.text() + "\n"
}

/// The index of a status in [`MARKERS`].
fn marker_priority(status: Status) -> usize {
    match status {
        Status::Confirmed => 4,
        Status::Unconfirmed => 3,
        Status::Failed => 2,
        _ => 1,
    }
}
