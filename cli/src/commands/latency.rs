//! `latency`: makes a distribution of latencies that were measured elsewhere.

use std::fmt::Write as _;

use netsplit_core::measured::Measured;
use netsplit_core::params::{Issue, Issues};

use crate::arguments::Latency;
use crate::{output, source};

/// Prints a distribution, and compares it with the data.
///
/// # Errors
/// If the data cannot be read.
pub(super) fn latency(latency: &Latency) -> Result<bool, Issues> {
    let text = source::text(&latency.source)?;
    let measured = Measured::read(&text, latency.unit).map_err(|problem| Issue {
        path: source::name(&latency.source).to_owned(),
        problem,
    })?;
    let distribution = measured.distribution();
    let mut said = format!("{distribution}\n");
    if latency.verbose {
        said += "\n percentile   measured       fitted\n";
        for (share, span) in &measured.points {
            let own = distribution.quantile(*share);
            let (percent, span, own) = (share * 100.0, span.to_string(), own.to_string());
            let _ = writeln!(said, "{percent:>7.3} % {span:>12} {own:>12}");
        }
    }
    output::print(&said)?;
    for note in &measured.notes {
        output::note(note);
    }
    Ok(true)
}
