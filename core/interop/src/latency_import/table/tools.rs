//! Recognises the per-request result tables that load generators write.

use netsplit_base::time::Span;

use super::layout::Layout;
use crate::latency_import::failures::OutcomeField;
use crate::latency_import::reports::K6_REQUEST_METRICS;
use crate::latency_import::values::{MILLISECOND, NANOSECOND, SECOND};

/// Describes which column and unit a tool uses for latencies.
pub(super) struct Schema {
    pub(super) format: &'static str,
    pub(super) latency_column: usize,
    pub(super) unit: Span,
    /// The column that names the series of a row.
    pub(super) series_column: Option<usize>,
    /// The default series. `None` reads all series.
    pub(super) default_series: Option<&'static str>,
    /// The column that says whether a request failed, in a table without a header.
    pub(super) outcome_column: Option<(usize, OutcomeField)>,
}

fn schema(
    format: &'static str,
    latency_column: usize,
    unit: Span,
    series_column: Option<usize>,
) -> Schema {
    Schema {
        format,
        latency_column,
        unit,
        series_column,
        default_series: None,
        outcome_column: None,
    }
}

/// The schema of the tool that wrote a table.
pub(super) fn detect_schema(layout: &Layout) -> Option<Schema> {
    let find_column = |title: &str, required_title: &str| {
        layout.find_column(required_title).and(layout.find_column(title))
    };
    if layout.header_line == 0 {
        return detect_headerless_schema(layout);
    }

    if let Some(column) = find_column("metric_value", "metric_name") {
        let k6 = schema("k6 CSV output", column, MILLISECOND, layout.find_column("metric_name"));
        return Some(Schema { default_series: Some(K6_REQUEST_METRICS[0]), ..k6 });
    }
    let jmeter_column =
        find_column("elapsed", "responseCode").or_else(|| find_column("elapsed", "threadName"));
    let known_tools = [
        (jmeter_column, "JMeter results", MILLISECOND),
        (find_column("ttime", "ctime"), "ab gnuplot data", MILLISECOND),
        (find_column("response-time", "DNS+dialup"), "hey CSV output", SECOND),
        (find_column("request-duration", "DNS+dialup"), "oha CSV output", SECOND),
    ];
    known_tools.into_iter().find_map(|(column, format, unit)| {
        Some(schema(format, column?, unit, layout.find_column("label")))
    })
}

/// Recognises the output of a tool from its first data row.
fn detect_headerless_schema(layout: &Layout) -> Option<Schema> {
    let first_row = layout.preview_rows.first()?;
    let has_digits = |column: usize, count: usize| {
        first_row.get(column).is_some_and(|cell| cell.len() == count && cell.parse::<u64>().is_ok())
    };
    // Headerless vegeta and JMeter rows start with a Unix timestamp: in nanoseconds for vegeta, in milliseconds for JMeter.
    if has_digits(0, 19) && first_row.len() >= 6 {
        let vegeta =
            schema("vegeta CSV results", 2, NANOSECOND, (first_row.len() > 10).then_some(10));
        return Some(Schema { outcome_column: Some((1, OutcomeField::HttpStatus)), ..vegeta });
    }
    let has_success = first_row.get(7).is_some_and(|cell| cell == "true" || cell == "false");
    let jmeter = schema("JMeter results", 1, MILLISECOND, Some(2));
    (has_digits(0, 13) && has_success)
        .then_some(Schema { outcome_column: Some((7, OutcomeField::Success)), ..jmeter })
}
