//! The charts as a table: a row for each value.

use std::fmt::Write;

use netsplit_base::internal::csv_cell as cell;
use netsplit_base::summary::Summary;

/// Columns `seconds,chart,line,value`; a moment without a value has no row.
pub(super) fn csv(summary: &Summary) -> String {
    let mut text = "seconds,chart,line,value\n".to_owned();
    for chart in &summary.charts {
        for line in &chart.lines {
            let known = line
                .values
                .iter()
                .enumerate()
                .filter(|(_, value)| value.is_finite());
            for (index, value) in known {
                // Simulated time is whole nanoseconds; further digits are rounding error.
                let at = ((index as f64 * chart.bin * 1e9).round() / 1e9).min(summary.duration);
                // Writing to a `String` never fails.
                let _ = writeln!(
                    text,
                    "{at},{},{},{value}",
                    cell(&chart.title),
                    cell(&line.name)
                );
            }
        }
    }
    text
}
