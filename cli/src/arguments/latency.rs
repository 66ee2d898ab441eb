//! Arguments and help of `latency`.

use clap::Args;
use netsplit_base::time::Span;
use netsplit_interop::latency_import::LatencyOptions;

/// Makes a distribution of latencies that were measured elsewhere.
#[derive(Args)]
#[command(after_help = "\
Formats (detected automatically):
  CSV and TSV tables, lists of samples, JSON records, and percentiles (p50=20ms p99=180ms)
  output of k6, JMeter, Locust, ab, hey, wrk, wrk2, vegeta, oha, Fortio, ghz, autocannon,
  memtier_benchmark, redis-benchmark and HdrHistogram
  Prometheus and OpenMetrics histograms and summaries

A summary of the parsed input goes to standard error. If the input is ambiguous, the error names the option that resolves the ambiguity.

Examples:
  echo 'p50=20ms p90=45ms p99=180ms' | netsplit latency -
  vegeta report results.bin | netsplit latency - --verbose
  netsplit latency results.jtl --series checkout
  netsplit run mine.json --set \"nodes.db.read=$(netsplit latency db.csv)\"")]
pub(crate) struct Latency {
    /// The measurements: a file, or - for standard input.
    #[arg(value_name = "FILE|-")]
    pub(crate) source: String,
    /// Table column to read (a name or a 1-based index), or the field to read from JSON records.
    #[arg(long, value_name = "NAME")]
    column: Option<String>,
    /// Unit for latencies given without a unit, such as s or 1us. Defaults to the unit stated in the file, or else 1ms.
    #[arg(long, value_name = "TIME", value_parser = unit)]
    unit: Option<Span>,
    /// Series to read: a metric name, a request name, a run, a COLUMN=VALUE filter or a Prometheus selector.
    #[arg(long, value_name = "NAME")]
    series: Option<String>,
    /// Compares the distribution with the data.
    #[arg(long, short)]
    pub(crate) verbose: bool,
}

impl Latency {
    pub(crate) fn options(&self) -> LatencyOptions {
        let mut options = LatencyOptions::default();
        options.column.clone_from(&self.column);
        options.unit = self.unit;
        options.series.clone_from(&self.series);
        options
    }
}

/// Parses a duration such as `1us`, or a unit alone such as `ms`.
fn unit(text: &str) -> Result<Span, String> {
    if text.starts_with(char::is_alphabetic)
        && let Ok(unit) = format!("1{text}").parse()
    {
        return Ok(unit);
    }
    text.parse()
}
