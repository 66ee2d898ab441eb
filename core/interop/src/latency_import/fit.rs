//! Checks the points that a reader extracted, and reduces them to a distribution.

pub(super) use netsplit_base::params::counted;
use netsplit_base::params::shorten;
use netsplit_base::time::Span;

use super::request::{Request, Unit, ambiguous_unit};
use super::values::{HOUR, MILLISECOND, Value};
use super::{Measured, Reading};
use crate::input::Refusal;

/// A probability and its latency.
pub(super) type Point = (f64, Span);

/// Maximum number of points: a distribution has at most 32, and both of its ends may have to be added.
const MAX_POINTS: usize = 30;

/// Percentiles that are kept when points are dropped.
const STANDARD_PERCENTILES: [f64; 6] = [0.5, 0.75, 0.9, 0.95, 0.99, 0.999];

/// The note on load generators with a closed loop.
pub(super) const COORDINATED_OMISSION: &str = "Unless it runs at a fixed rate, this load generator waits for each response before its next request, so it under-reports tail latency (coordinated omission).";

/// The result of a reader.
pub(super) struct Extracted {
    /// The name of the format, worded to follow "Read" in the summary.
    pub(super) format: String,
    /// The column or series that was read.
    pub(super) selection: Vec<String>,
    /// The amount of data that was used and skipped.
    pub(super) amount: String,
    /// The unit of plain numbers, if there were any.
    pub(super) unit: Option<Unit>,
    pub(super) points: Vec<Point>,
    /// The mean that the file states.
    pub(super) mean: Option<Span>,
    pub(super) notes: Vec<String>,
}

/// Formats `series "name"`.
pub(super) fn quoted(kind: &str, name: &str) -> String {
    format!("{kind} \"{}\"", shorten(name))
}

impl Extracted {
    /// Percentiles that the file lists.
    pub(super) fn percentiles(format: &str, values: &[(f64, Value)], unit: Unit) -> Self {
        let points = values
            .iter()
            .map(|(at, value)| (*at, value.in_unit(unit.span)));
        Self {
            format: format.to_owned(),
            selection: Vec::new(),
            amount: format!("{} used", counted(values.len() as u64, "percentile")),
            unit: values
                .iter()
                .any(|(_, value)| value.is_plain())
                .then_some(unit),
            points: points.collect(),
            mean: None,
            notes: Vec::new(),
        }
    }

    /// Makes the minimum and maximum agree with percentiles that the tool has rounded past them, by at most 10 % and 1 ms.
    pub(super) fn widen_ends(&mut self) {
        let spans = self.points.iter().map(|point| point.1);
        let (min, max) = (spans.clone().min(), spans.max());
        for (probability, span) in &mut self.points {
            let end = match *probability {
                0.0 => min,
                1.0 => max,
                _ => None,
            };
            let is_rounded = |end: &Span| end.0.abs_diff(span.0) <= end.0 / 10 + MILLISECOND.0;
            *span = end.filter(is_rounded).unwrap_or(*span);
        }
    }

    pub(super) fn fit(mut self, request: &Request<'_>) -> Result<Reading, Refusal> {
        self.points
            .sort_by(|(left, _), (right, _)| left.total_cmp(right));
        self.points.dedup();
        self.check()?;
        let unit = self.describe_unit(request);
        let mut notes = missing_ends(&self.points);
        notes.append(&mut self.notes);
        let points = downsample(&self.points);
        let mut measured = Measured { points, notes };
        measured.distribution().check()?;
        measured.notes.extend(
            self.mean
                .and_then(|mean| super::mean::note(&measured.distribution(), mean)),
        );
        self.selection.extend([unit, self.amount]);
        let summary = format!("Read {}: {}.", self.format, self.selection.join(", "));
        Ok(Reading { measured, summary })
    }

    fn check(&self) -> Result<(), Refusal> {
        let (format, count) = (&self.format, self.points.len());
        if count < 2 {
            return Err(
                format!("expected at least two percentiles in {format}, found {count}").into(),
            );
        }
        for pair in self.points.windows(2) {
            let [(low, before), (high, after)] = [pair[0], pair[1]];
            let (low, high) = (percent(low), percent(high));
            if low == high {
                return Err(format!(
                    "the {low}% percentile has two different latencies, {before} and {after}"
                )
                .into());
            }
            if before > after {
                return Err(format!(
                    "latency must not decrease as the percentile rises, but it is {before} at {low}% and {after} at {high}%"
                )
                .into());
            }
        }
        check_range(self.points[count - 1].1, self.unit.is_some(), "")
    }

    /// Says where the unit came from, and notes a doubt about it.
    fn describe_unit(&mut self, request: &Request<'_>) -> String {
        let Some(Unit { span, stated }) = self.unit else {
            if request.unit.is_some() {
                let note = "--unit is ignored, because every value has its own unit.";
                self.notes.push(note.to_owned());
            }
            return "units as written".to_owned();
        };
        if let Some(stated) = stated.filter(|stated| *stated != span) {
            let note = format!("--unit {span} overrides the file's own unit, {stated}.");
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

/// Refuses a latency that no distribution can hold. For a plain number, the unit is the likely cause.
pub(super) fn check_range(latency: Span, is_plain: bool, place: &str) -> Result<(), Refusal> {
    if latency <= HOUR {
        return Ok(());
    }
    let problem = format!("{place}expected latencies of at most 1h, found {latency}");
    Err(if is_plain {
        ambiguous_unit(problem)
    } else {
        problem.into()
    })
}

fn percent(probability: f64) -> f64 {
    (probability * 1e10).round() / 1e8
}

fn missing_ends(points: &[Point]) -> Vec<String> {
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
            percent(last.0)
        ));
    }
    notes
}

/// At most [`MAX_POINTS`]: the ends, the usual percentiles, and then the points that interpolation would miss most.
fn downsample(points: &[Point]) -> Vec<Point> {
    if points.len() <= MAX_POINTS {
        return points.to_vec();
    }
    let last = points.len() - 1;
    let usual =
        STANDARD_PERCENTILES.map(|usual| points.partition_point(|point| point.0 < usual).min(last));
    let mut kept = [&[0], &usual[..], &[last]].concat();
    kept.dedup();
    while kept.len() < MAX_POINTS {
        let errors = kept.windows(2).flat_map(|ends| {
            let (from, to) = (points[ends[0]], points[ends[1]]);
            (ends[0] + 1..ends[1])
                .map(move |index| (index, relative_error(from, points[index], to)))
        });
        let Some((worst, _)) = errors.max_by(|(_, left), (_, right)| left.total_cmp(right)) else {
            break;
        };
        kept.insert(kept.partition_point(|index| *index < worst), worst);
    }
    kept.into_iter().map(|index| points[index]).collect()
}

/// Distance of a point from the line between two others, relative to its latency.
fn relative_error(from: Point, point: Point, to: Point) -> f64 {
    let line = from.1 + (to.1 - from.1).scaled((point.0 - from.0) / (to.0 - from.0));
    line.0.abs_diff(point.1.0) as f64 / point.1.0.max(1) as f64
}
