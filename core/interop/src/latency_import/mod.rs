//! Reads measured latencies as a [`Distribution`] of a scenario.
//!
//! [`read`] detects the format, parses the file and returns a summary of what it read. It rejects an ambiguous or unknown file.
//!
//! | format | sources |
//! |---|---|
//! | tables | CSV and TSV, lists of samples, and the CSV files of k6, `JMeter`, Locust, ab, hey, oha and vegeta |
//! | text reports | k6, Locust, ab, hey, oha, wrk, wrk2, vegeta, autocannon, memtier, redis-benchmark, `HdrHistogram`, and percentiles such as `p50=20ms p99=180ms` |
//! | JSON | the summaries of k6, oha and vegeta, arrays, and JSON Lines |
//! | XML | `JMeter` results |
//! | Prometheus and `OpenMetrics` | histograms and summaries |
//!
//! Tables, JSON Lines, XML and Prometheus metrics are streamed. Other formats, and each line, may have at most 2,000,000 bytes.
//!
//! # Example
//!
//! ```
//! use netsplit_interop::latency_import::{LatencyOptions, read};
//!
//! let table = "path;latency (s)\n/a;0,02\n/b;0,05\n/a;0,03\n";
//! let reading = read(table.as_bytes(), &LatencyOptions::default())?;
//! let distribution = reading.measured.distribution();
//! assert_eq!(distribution.to_string(), "quantiles(0%: 20ms, 50%: 30ms, 100%: 50ms)");
//! # Ok::<(), netsplit_formats::input::InputError>(())
//! ```

mod failures;
mod fit;
mod fortio;
mod jmeter_xml;
mod json;
mod mean;
mod names;
mod percentiles;
mod prometheus;
mod reports;
mod request;
mod samples;
mod stream;
mod table;
#[cfg(test)]
mod tests;
mod values;

use std::io::BufRead;

use netsplit_base::params::shorten;
use netsplit_base::random::Distribution;
use netsplit_base::time::Span;

use fit::ExtractedLatencies;
use netsplit_formats::input::InputError;
use request::ImportRequest;
use stream::Input;
use table::Layout;

/// An empirical latency distribution, imported from measurements.
#[derive(Clone, PartialEq, Debug)]
pub struct EmpiricalDistribution {
    /// The `(cumulative probability, latency)` points from the data, in ascending order of both.
    pub points: Vec<(f64, Span)>,
    /// Notes for the user on the importer's assumptions and the limitations of the data.
    pub notes: Vec<String>,
}

/// Options that select which latencies to read from a file, and their unit. Unset options are inferred from the file.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
#[non_exhaustive]
pub struct LatencyOptions {
    /// The column of a table, by name or by position from 1, or the field of JSON records.
    pub column: Option<String>,
    /// The unit of numbers that have no unit suffix. It overrides the unit in a header or metric name.
    pub unit: Option<Span>,
    /// The name of the metric, request or benchmark run to read, if the file contains several.
    pub series: Option<String>,
}

/// The result of a latency import: the distribution, and a summary of how the file was interpreted.
#[derive(Clone, PartialEq, Debug)]
#[non_exhaustive]
pub struct LatencyImport {
    /// The imported latency distribution.
    pub measured: EmpiricalDistribution,
    /// One sentence with the format, the column or series, the unit, and the rows used and skipped.
    pub summary: String,
}

/// Reads latencies from UTF-8 text in any supported format.
///
/// # Errors
/// If the input is unknown, ambiguous, malformed or over a size limit, or if an option does not apply to it.
pub fn read(input: impl BufRead, options: &LatencyOptions) -> Result<LatencyImport, InputError> {
    let mut input = input;
    import_latencies(&mut input, &ImportRequest::new(options))
}

fn import_latencies(
    input: &mut dyn BufRead,
    request: &ImportRequest<'_>,
) -> Result<LatencyImport, InputError> {
    request.validate_unit()?;
    extract_latencies(Input::open(input)?, request)?.fit(request)
}

/// Detects the format and runs its reader. The most distinctive formats are tried first.
fn extract_latencies(
    input: Input<'_>,
    request: &ImportRequest<'_>,
) -> Result<ExtractedLatencies, InputError> {
    // Fortio's output may start with log lines in JSON.
    if let Some(shape) =
        json::detect_layout(&input).filter(|_| !input.preview_text().lines().any(fortio::is_marker))
    {
        return json::read(shape, input, request);
    }
    if jmeter_xml::is_jmeter_xml(input.preview_text()) {
        return jmeter_xml::read(input, request);
    }
    if prometheus::is_prometheus_text(input.preview_text()) {
        return prometheus::read(input, request);
    }
    if let Some(tool) = reports::detect_tool(input.preview_text()) {
        return tool.read(input.whole_text("a text report")?, request);
    }
    let layout = Layout::detect(input.preview_text(), request);
    let is_table = layout.as_ref().is_some_and(Layout::is_clearly_a_table);
    if !is_table && percentiles::is_percentile_list(input.preview_text()) {
        return percentiles::read(input.whole_text("a list of percentiles")?, request);
    }
    match layout {
        Some(layout) => table::read(&layout, input, request),
        None => Err(unknown_format_error(input.preview_text())),
    }
}

/// The minimum latency to assume if the data states none.
fn assumed_minimum(lowest: Span) -> Span {
    lowest.scaled(0.5)
}

fn unknown_format_error(text: &str) -> InputError {
    let first_line = shorten(text.trim().lines().next().unwrap_or_default());
    format!(
        "expected at least two percentiles (such as p50=20ms p99=180ms), a table or list of latency samples, a load test report or Prometheus metrics, found \"{first_line}\""
    )
    .into()
}

impl EmpiricalDistribution {
    /// Like [`read`] with default options. Numbers without a unit are multiples of `unit`, unless the text states their unit.
    ///
    /// # Errors
    /// If the text cannot be imported. The message says what was expected and what was found.
    pub fn read(text: &str, unit: Span) -> Result<Self, String> {
        let request = ImportRequest::with_default_unit(unit);
        let reading = import_latencies(&mut text.as_bytes(), &request);
        reading.map(|reading| reading.measured).map_err(|refusal| refusal.to_string())
    }

    /// Converts `points` to a distribution that the simulator can sample. If the data lacks a minimum or maximum, it is extrapolated
    /// from the nearest points.
    pub fn distribution(&self) -> Distribution {
        let mut points = self.points.clone();
        let (first, last) = (points[0], points[points.len() - 1]);
        if first.0 > 0.0 {
            points.insert(0, (0.0, assumed_minimum(first.1)));
        }
        if last.0 < 1.0 {
            let previous_latency = points[points.len() - 2].1;
            points.push((1.0, last.1 + (last.1 - previous_latency)));
        }
        Distribution::Quantiles(points)
    }
}
