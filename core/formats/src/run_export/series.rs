//! Exports the charts as a table with one row per data point.

use std::fmt::Write;

use netsplit_base::csv::csv_cell as cell;
use netsplit_base::summary::Summary;

/// Writes CSV with the columns `seconds,chart,line,value`, skipping missing values.
pub(super) fn csv(summary: &Summary) -> String {
    let mut text = "seconds,chart,line,value\n".to_owned();
    for chart in &summary.charts {
        for line in &chart.lines {
            let finite_values =
                line.values.iter().enumerate().filter(|(_, value)| value.is_finite());
            for (index, value) in finite_values {
                // Simulated time is whole nanoseconds; further digits are rounding error.
                let seconds =
                    ((index as f64 * chart.bin * 1e9).round() / 1e9).min(summary.duration);
                // Writing to a `String` never fails.
                let _ =
                    writeln!(text, "{seconds},{},{},{value}", cell(&chart.title), cell(&line.name));
            }
        }
    }
    text
}
