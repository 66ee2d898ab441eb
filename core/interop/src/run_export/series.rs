//! The charts as a table: a row for each value.

use std::fmt::Write;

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
                let at = (index as f64 * chart.bin).min(summary.duration);
                // Writing to a text never fails.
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

/// A CSV cell, quoted where needed (RFC 4180). Text that a spreadsheet would evaluate as a formula gets a leading apostrophe.
pub fn cell(text: &str) -> String {
    let is_number = || {
        text.bytes()
            .skip(1)
            .all(|byte| byte.is_ascii_digit() || byte == b'.')
    };
    let is_formula = match text.trim_start_matches(' ').bytes().next() {
        Some(b'+' | b'-') => !is_number(),
        first => matches!(first, Some(b'=' | b'@' | b'\t' | b'\r' | b'\n')),
    };
    let guard = if is_formula { "'" } else { "" };
    // Some locales split cells at semicolons or tabs.
    if text.contains([',', ';', '"', '\t', '\n', '\r']) {
        format!("\"{guard}{}\"", text.replace('"', "\"\""))
    } else {
        format!("{guard}{text}")
    }
}
