//! Computes percentiles from raw latency samples, in bounded memory.

use std::collections::BTreeSet;

use hdrhistogram::Histogram;
use netsplit_base::params::{counted, shorten};
use netsplit_base::time::Span;
use netsplit_formats::input::InputError;

use super::fit::{ExtractedLatencies, Point, check_range, quoted_label};
use super::request::{ResolvedUnit, not_found_error};
use super::values::{HOUR, RawLatency};

/// Percentiles are exact for up to this many samples. With more samples they have four significant digits.
const MAX_EXACT_SAMPLES: usize = 100_000;

/// Maximum number of series names that are offered as a choice.
const MAX_NAMES: usize = 100;

/// The percentiles that summarise the samples, in basis points (10,000 is 100 %).
const PERCENTILE_BASIS_POINTS: [u64; 12] =
    [0, 1000, 2500, 5000, 7500, 9000, 9500, 9900, 9950, 9990, 9999, 10_000];

/// Collects latencies, and counts the rows without one.
pub(super) struct SampleCollector {
    unit: ResolvedUnit,
    has_plain: bool,
    exact_samples: Vec<Span>,
    histogram: Histogram<u64>,
    range: (Span, Span),
    skipped_rows: u64,
    failed_rows: u64,
    /// Line and description of the first row that was skipped.
    first_skipped: Option<(u64, String)>,
}

impl SampleCollector {
    pub(super) fn new(unit: ResolvedUnit) -> Result<Self, InputError> {
        let histogram = Histogram::new_with_max(HOUR.0, 4).map_err(|error| error.to_string())?;
        Ok(Self {
            unit,
            has_plain: false,
            exact_samples: Vec::new(),
            histogram,
            range: (HOUR, Span::ZERO),
            skipped_rows: 0,
            failed_rows: 0,
            first_skipped: None,
        })
    }

    pub(super) fn add(&mut self, line: u64, value: RawLatency) -> Result<(), InputError> {
        let span = value.span_with_default_unit(self.unit.span);
        if span > HOUR {
            return check_range(span, value.is_unitless(), &format!("line {line}: "));
        }
        self.has_plain |= value.is_unitless();
        self.range = (self.range.0.min(span), self.range.1.max(span));
        self.histogram.saturating_record(span.0);
        if self.exact_samples.len() < MAX_EXACT_SAMPLES {
            self.exact_samples.push(span);
        }
        Ok(())
    }

    /// Counts a failed request, whose latency is no service time.
    pub(super) fn record_failure(&mut self) {
        self.failed_rows += 1;
    }

    /// Counts a row without a latency.
    pub(super) fn record_skipped_row(&mut self, line: u64, describe_row: impl FnOnce() -> String) {
        self.skipped_rows += 1;
        self.first_skipped.get_or_insert_with(|| (line, describe_row()));
    }

    pub(super) fn finish(mut self, format: &str) -> Result<ExtractedLatencies, InputError> {
        let used_rows = self.histogram.len();
        let skipped_rows = self.skipped_rows;
        let first_skip = self.first_skipped.take();
        let skip_hint = first_skip.map(|(line, found)| format!(" (first on line {line}: {found})"));
        let skip_hint = skip_hint.unwrap_or_default();
        let failures = counted(self.failed_rows, "failed request");
        if used_rows < 2 && self.failed_rows > 0 {
            return Err(format!(
                "expected at least two successful requests, found {used_rows} and {failures}; repeat the test at a load that the service can handle"
            )
            .into());
        }
        let failure_hint =
            if self.failed_rows > 0 { format!(", {failures} left out") } else { String::new() };
        if used_rows < 2 || skipped_rows > used_rows {
            return Err(format!(
                "too few rows contain a latency: found {} with a latency and {skipped_rows} without{skip_hint}; at least two rows, and at least half of all rows, need one",
                counted(used_rows, "row")
            )
            .into());
        }
        self.exact_samples.sort_unstable();
        // Report a tail percentile only if at least five samples lie above it.
        let has_enough_samples =
            |rank: &u64| *rank <= 5000 || *rank == 10_000 || (10_000 - rank) * used_rows >= 50_000;
        let is_distinct = |rank: &u64| rank.is_multiple_of(5000) || used_rows >= 6;
        let percentiles =
            PERCENTILE_BASIS_POINTS.into_iter().filter(has_enough_samples).filter(is_distinct);
        Ok(ExtractedLatencies {
            format: format.to_owned(),
            selection: Vec::new(),
            count_summary: format!(
                "{} used, {skipped_rows} skipped{skip_hint}{failure_hint}",
                counted(used_rows, "row")
            ),
            unit: self.has_plain.then_some(self.unit),
            points: percentiles.map(|rank| self.percentile_point(rank)).collect(),
            stated_mean: None,
            notes: Vec::new(),
        })
    }

    fn percentile_point(&self, basis_points: u64) -> Point {
        let count = self.histogram.len();
        let (min, max) = self.range;
        let rank = basis_points * (count - 1) / 10_000;
        let span = match basis_points {
            0 => min,
            10_000 => max,
            _ if count <= MAX_EXACT_SAMPLES as u64 => self.exact_samples[rank as usize],
            _ => {
                let quantile = (rank as f64 + 0.5) / count as f64;
                let nanos = self.histogram.value_at_quantile(quantile);
                let nanos = self.histogram.median_equivalent(nanos).max(1);
                let rounding_step = 10_u64.pow(nanos.ilog10().saturating_sub(3));
                Span((nanos + rounding_step / 2) / rounding_step * rounding_step).clamp(min, max)
            }
        };
        (basis_points as f64 / 10_000.0, span)
    }
}

/// Selects the rows of the requested series, or all rows if no series was requested.
pub(super) struct SeriesFilter<'a> {
    requested_series: Option<&'a str>,
    has_matched: bool,
    seen_names: BTreeSet<String>,
}

impl<'a> SeriesFilter<'a> {
    pub(super) fn new(wanted: Option<&'a str>) -> Self {
        Self { requested_series: wanted, has_matched: false, seen_names: BTreeSet::new() }
    }

    pub(super) fn accepts(&mut self, name: &str) -> bool {
        if self.seen_names.len() < MAX_NAMES
            && name.len() <= 1000
            && !self.seen_names.contains(name)
        {
            self.seen_names.insert(name.to_owned());
        }
        let is_match = self.requested_series.is_none_or(|wanted| wanted == name);
        self.has_matched |= is_match;
        is_match
    }

    /// Describes the selection, unless there was nothing to select.
    pub(super) fn describe_selection(self) -> Result<Option<String>, InputError> {
        match self.requested_series {
            Some(wanted) if self.has_matched => Ok(Some(quoted_label("series", wanted))),
            Some(wanted) => {
                Err(not_found_error("series", wanted, self.seen_names.into_iter().collect()))
            }
            None => Ok(self.seen_names.first().filter(|_| self.seen_names.len() > 1).map(|name| {
                let name = shorten(name);
                format!("all series together (--series selects one, such as \"{name}\")")
            })),
        }
    }
}
