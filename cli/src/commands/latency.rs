//! `latency`: builds a latency distribution from measurements.

use std::fmt::Write as _;
use std::io::BufReader;

use netsplit_base::params::{Issue, Issues};
use netsplit_formats::input::Decoder;
use netsplit_interop::latency_import;

use crate::arguments::Latency;
use crate::progress::Progress;
use crate::{output, source};

/// Prints a distribution, and compares it with the data.
///
/// # Errors
/// If the data cannot be read.
pub(super) fn import_latency(latency: &Latency) -> Result<bool, Issues> {
    let progress = Progress::byte_counter("reading latencies");
    let input = progress.wrap_reader(source::open_stream(&latency.source)?);
    let input = BufReader::new(Decoder::new(input));
    let latency_data = latency_import::read(input, &latency.options()).map_err(|refusal| {
        Issue::new(source::display_name(&latency.source).to_owned(), refusal.to_string())
    })?;
    progress.clear();
    let measurements = latency_data.measured;
    let distribution = measurements.distribution();
    let mut text = format!("{distribution}\n");
    if latency.verbose {
        text += "\n percentile   measured       fitted\n";
        for (quantile, span) in &measurements.points {
            let fitted_quantile = distribution.quantile(*quantile);
            let percent = quantile * 100.0;
            let span = span.to_string();
            let fitted = fitted_quantile.to_string();
            let _ = writeln!(text, "{percent:>7.3} % {span:>12} {fitted:>12}");
        }
    }
    output::print(&text)?;
    output::print_note(&latency_data.summary);
    for note in &measurements.notes {
        output::print_note(note);
    }
    Ok(true)
}
