//! Validates the percentiles that a format reader extracted, and reduces them to a distribution.

pub(super) use netsplit_base::params::counted;
use netsplit_base::params::shorten;
use netsplit_base::time::Span;

use super::request::{ImportRequest, ResolvedUnit, ambiguous_unit_error};
use super::values::{HOUR, MILLISECOND, RawLatency};
use super::{EmpiricalDistribution, LatencyImport};
use netsplit_formats::input::InputError;

/// A cumulative probability and the latency at that probability.
pub(super) type Point = (f64, Span);

/// Maximum number of points to keep. A distribution allows 32, and two are reserved for an assumed minimum and maximum.
const MAX_POINTS: usize = 30;

/// The percentiles that downsampling always keeps.
const STANDARD_PERCENTILES: [f64; 6] = [0.5, 0.75, 0.9, 0.95, 0.99, 0.999];

/// The warning for reports from closed-loop load generators.
pub(super) const COORDINATED_OMISSION_WARNING: &str = "Unless it runs at a fixed rate, this load generator waits for each response before its next request, so it under-reports tail latency (coordinated omission).";

/// The latency data that a format reader extracted from a file.
pub(super) struct ExtractedLatencies {
    /// The name of the format, worded to follow "Read" in the summary.
    pub(super) format: String,
    /// The column or series that was read.
    pub(super) selection: Vec<String>,
    /// Text for the summary that says how much data was used and skipped.
    pub(super) count_summary: String,
    /// The unit applied to numbers without a unit; `None` if there were no such numbers.
    pub(super) unit: Option<ResolvedUnit>,
    pub(super) points: Vec<Point>,
    /// The mean that the file states.
    pub(super) stated_mean: Option<Span>,
    pub(super) notes: Vec<String>,
}

/// Formats `series "name"`.
pub(super) fn quoted_label(kind: &str, name: &str) -> String {
    format!("{kind} \"{}\"", shorten(name))
}

impl ExtractedLatencies {
    /// Builds the result from percentiles that the file lists explicitly.
    pub(super) fn of_percentiles(
        format: &str,
        values: &[(f64, RawLatency)],
        unit: ResolvedUnit,
    ) -> Self {
        let points = values
            .iter()
            .map(|(probability, value)| (*probability, value.span_with_default_unit(unit.span)));
        Self {
            format: format.to_owned(),
            selection: Vec::new(),
            count_summary: format!("{} used", counted(values.len() as u64, "percentile")),
            unit: values.iter().any(|(_, value)| value.is_unitless()).then_some(unit),
            points: points.collect(),
            stated_mean: None,
            notes: Vec::new(),
        }
    }

    /// Widens the minimum and maximum to cover percentiles that the tool rounded beyond them. Each moves by at most 10 % plus 1 ms.
    pub(super) fn widen_min_and_max(&mut self) {
        let latencies = self.points.iter().map(|point| point.1);
        let (min, max) = (latencies.clone().min(), latencies.max());
        for (probability, span) in &mut self.points {
            let extreme = match *probability {
                0.0 => min,
                1.0 => max,
                _ => None,
            };
            let is_within_tolerance =
                |bound: &Span| bound.0.abs_diff(span.0) <= bound.0 / 10 + MILLISECOND.0;
            *span = extreme.filter(is_within_tolerance).unwrap_or(*span);
        }
    }

    pub(super) fn fit(mut self, request: &ImportRequest<'_>) -> Result<LatencyImport, InputError> {
        self.points.sort_by(|(left, _), (right, _)| left.total_cmp(right));
        self.points.dedup();
        self.validate_points()?;
        let unit = self.describe_unit(request);
        let mut notes = missing_extreme_notes(&self.points);
        notes.append(&mut self.notes);
        let points = downsample(&self.points);
        let mut measured = EmpiricalDistribution { points, notes };
        measured.distribution().check()?;
        measured.notes.extend(
            self.stated_mean
                .and_then(|mean| super::mean::mismatch_note(&measured.distribution(), mean)),
        );
        self.selection.extend([unit, self.count_summary]);
        let summary = format!("Read {}: {}.", self.format, self.selection.join(", "));
        Ok(LatencyImport { measured, summary })
    }

    fn validate_points(&self) -> Result<(), InputError> {
        let format = &self.format;
        let count = self.points.len();
        if count < 2 {
            return Err(
                format!("expected at least two percentiles in {format}, found {count}").into()
            );
        }
        for pair in self.points.windows(2) {
            let [(low_probability, low_latency), (high_probability, high_latency)] =
                [pair[0], pair[1]];
            let low_percent = probability_to_percent(low_probability);
            let high_percent = probability_to_percent(high_probability);
            if low_percent == high_percent {
                return Err(format!(
                    "the {low_percent}% percentile has two different latencies, {low_latency} and {high_latency}"
                )
                .into());
            }
            if low_latency > high_latency {
                return Err(format!(
                    "latency must not decrease as the percentile rises, but it is {low_latency} at {low_percent}% and {high_latency} at {high_percent}%"
                )
                .into());
            }
        }
        check_range(self.points[count - 1].1, self.unit.is_some(), "")
    }

    /// Describes the unit for the summary. Adds a note if the unit was ignored, overridden or looks wrong.
    fn describe_unit(&mut self, request: &ImportRequest<'_>) -> String {
        let Some(ResolvedUnit { span, stated_in_file: stated }) = self.unit else {
            if request.unit.is_some() {
                let note = "--unit is ignored, because every value has its own unit.";
                self.notes.push(note.to_owned());
            }
            return "units as written".to_owned();
        };
        if let Some(file_unit) = stated.filter(|stated| *stated != span) {
            let note = format!("--unit {span} overrides the file's own unit, {file_unit}.");
            self.notes.push(note);
        }
        if request.unit.is_some() || stated.is_some() {
            return format!("unit {span}");
        }
        let median = self.points.iter().find(|point| point.0 >= 0.5);
        if median.is_some_and(|point| point.1 < span) {
            let note = "The input specifies no time unit, and most values are below 1, so they may be in seconds. If the latencies are in seconds, add --unit 1s.";
            self.notes.push(note.to_owned());
        }
        format!("unit {span} (assumed; change it with --unit)")
    }
}

/// Rejects a latency above one hour. If the number had no unit, the error suggests that the assumed unit is wrong.
pub(super) fn check_range(
    latency: Span,
    is_unitless: bool,
    location: &str,
) -> Result<(), InputError> {
    if latency <= HOUR {
        return Ok(());
    }
    let problem = format!("{location}expected latencies of at most 1h, found {latency}");
    Err(if is_unitless { ambiguous_unit_error(problem) } else { problem.into() })
}

fn probability_to_percent(probability: f64) -> f64 {
    (probability * 1e10).round() / 1e8
}

fn missing_extreme_notes(points: &[Point]) -> Vec<String> {
    let (first, last) = (points[0], points[points.len() - 1]);
    let mut notes = Vec::new();
    if first.0 > 0.0 {
        notes.push(format!(
            "The data does not state a minimum latency, so the minimum is assumed to be {} (half of the lowest reported latency).",
            super::assumed_minimum(first.1)
        ));
    }
    if last.0 < 1.0 {
        notes.push(format!(
            "The highest percentile in the data is {} %, so the tail latency beyond it is extrapolated.",
            probability_to_percent(last.0)
        ));
    }
    notes
}

/// Keeps at most [`MAX_POINTS`] points: the first, the last, the standard percentiles, and then the points with the largest interpolation error.
fn downsample(points: &[Point]) -> Vec<Point> {
    if points.len() <= MAX_POINTS {
        return points.to_vec();
    }
    let last_index = points.len() - 1;
    let standard_indices = STANDARD_PERCENTILES
        .map(|probability| points.partition_point(|point| point.0 < probability).min(last_index));
    let mut kept_indices = [&[0], &standard_indices[..], &[last_index]].concat();
    kept_indices.dedup();
    while kept_indices.len() < MAX_POINTS {
        let errors = kept_indices.windows(2).flat_map(|ends| {
            let (from, to) = (points[ends[0]], points[ends[1]]);
            (ends[0] + 1..ends[1])
                .map(move |index| (index, relative_error(from, points[index], to)))
        });
        let Some((worst_index, _)) = errors.max_by(|(_, left), (_, right)| left.total_cmp(right))
        else {
            break;
        };
        kept_indices
            .insert(kept_indices.partition_point(|index| *index < worst_index), worst_index);
    }
    kept_indices.into_iter().map(|index| points[index]).collect()
}

/// The relative error of estimating the latency of `point` by linear interpolation between `from` and `to`.
fn relative_error(from: Point, point: Point, to: Point) -> f64 {
    let interpolated = from.1 + (to.1 - from.1).scaled((point.0 - from.0) / (to.0 - from.0));
    interpolated.0.abs_diff(point.1.0) as f64 / point.1.0.max(1) as f64
}
