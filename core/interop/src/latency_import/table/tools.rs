//! The tables of single requests that load generators write.

use netsplit_base::time::Span;

use super::layout::Layout;
use crate::latency_import::reports::K6_REQUESTS;
use crate::latency_import::values::{MILLISECOND, NANOSECOND, SECOND};

/// Where a tool's table has its latencies.
pub(super) struct Schema {
    pub(super) format: &'static str,
    pub(super) column: usize,
    pub(super) unit: Span,
    /// The column that names the series of a row.
    pub(super) series_column: Option<usize>,
    /// The series to read unless another is requested; all if `None`.
    pub(super) series: Option<&'static str>,
}

/// The schema of the tool that wrote a table.
pub(super) fn detect(layout: &Layout) -> Option<Schema> {
    let schema = |format, column, unit, series_column| Schema {
        format,
        column,
        unit,
        series_column,
        series: None,
    };
    let with = |title: &str, other: &str| layout.find(other).and(layout.find(title));
    if layout.header_line == 0 {
        let first = layout.preview.first()?;
        let has_digits = |column: usize, count: usize| {
            first
                .get(column)
                .is_some_and(|cell| cell.len() == count && cell.parse::<u64>().is_ok())
        };
        // Both start with a Unix time: vegeta's is in nanoseconds, and JMeter's in milliseconds.
        if has_digits(0, 19) && first.len() >= 6 {
            return Some(schema(
                "vegeta CSV results",
                2,
                NANOSECOND,
                (first.len() > 10).then_some(10),
            ));
        }
        let has_success = first
            .get(7)
            .is_some_and(|cell| cell == "true" || cell == "false");
        return (has_digits(0, 13) && has_success)
            .then(|| schema("JMeter results", 1, MILLISECOND, Some(2)));
    }
    if let Some(column) = with("metric_value", "metric_name") {
        let k6 = schema(
            "k6 CSV output",
            column,
            MILLISECOND,
            layout.find("metric_name"),
        );
        return Some(Schema {
            series: Some(K6_REQUESTS[0]),
            ..k6
        });
    }
    let jmeter = with("elapsed", "responseCode").or_else(|| with("elapsed", "threadName"));
    let known = [
        (jmeter, "JMeter results", MILLISECOND),
        (with("ttime", "ctime"), "ab gnuplot data", MILLISECOND),
        (
            with("response-time", "DNS+dialup"),
            "hey CSV output",
            SECOND,
        ),
        (
            with("request-duration", "DNS+dialup"),
            "oha CSV output",
            SECOND,
        ),
    ];
    known.into_iter().find_map(|(column, format, unit)| {
        Some(schema(format, column?, unit, layout.find("label")))
    })
}
