//! The curve behind a slider: a metric at each position, and where a check fails.

use netsplit_base::params::Kind;
use netsplit_base::summary::Metric;
use netsplit_session::internal::{Curve, Point, Scale, is_clear_change};
use yew::prelude::*;

use super::plot::{self, Range, Series};
use crate::ui::fitted::Fitted;

/// The positions of a slider that have been run, in ascending order.
pub(super) struct Samples<'a> {
    points: Vec<(u32, &'a str, &'a Point)>,
    last: u32,
    /// The slider's lowest and highest value.
    ends: [String; 2],
}

/// A slider position at which a check starts or stops failing.
#[derive(PartialEq, Debug)]
struct FailureBoundary<'a> {
    check: &'a str,
    /// The position on the failing side of the boundary.
    position: u32,
    text: &'a str,
    /// `From`, `Up to` or `At`: the first two only if the check fails at every position beyond.
    extent: &'static str,
}

impl<'a> Samples<'a> {
    pub(super) fn of(curve: Option<&'a Curve>, kind: Kind, scale: &Scale) -> Self {
        let point = |position| {
            let text = kind.print(scale.value(position));
            let (text, point) = curve?.points.iter().find(|(value, _)| *value == text)?;
            Some((position, text.as_str(), point))
        };
        Self {
            points: (0..=scale.last()).filter_map(point).collect(),
            last: scale.last(),
            ends: [0, scale.last()].map(|position| kind.print(scale.value(position))),
        }
    }

    fn x(&self, position: f64) -> f64 {
        position / f64::from(self.last.max(1))
    }

    fn series(&self, metric: &Metric) -> Series {
        let values = self.points.iter().filter_map(|(position, _, point)| {
            Some((
                self.x((*position).into()),
                point.metric(&metric.id)?.unwrap_or(f64::NAN),
            ))
        });
        values.collect()
    }

    fn failure_boundaries(&self) -> Vec<FailureBoundary<'a>> {
        let mut boundaries = Vec::new();
        for (index, &(position, text, point)) in self.points.iter().enumerate() {
            let (below, above) = (&self.points[..index], &self.points[index + 1..]);
            for check in &point.failed {
                let fails = |other: &(u32, &str, &Point)| other.2.failed.contains(check);
                let sides = [
                    (below.last(), above, "From"),
                    (above.first(), below, "Up to"),
                ];
                // Next to a position that has not been run, the exact boundary is unknown.
                let is_edge =
                    |other: &(u32, &str, &Point)| other.0.abs_diff(position) == 1 && !fails(other);
                for (_, beyond, extent) in sides
                    .into_iter()
                    .filter(|(neighbour, ..)| neighbour.is_some_and(is_edge))
                {
                    let is_lasting = !beyond.is_empty() && beyond.iter().all(fails);
                    boundaries.push(FailureBoundary {
                        check,
                        position,
                        text,
                        extent: if is_lasting { extent } else { "At" },
                    });
                }
            }
        }
        boundaries
    }

    /// Colours the track's segments by whether their checks pass. Positions without a result stay neutral.
    fn track(&self) -> Html {
        let tone = |point: &Point| {
            if point.passes {
                "c-passes"
            } else if point.failed.is_empty() {
                ""
            } else {
                "c-fails"
            }
        };
        let segments = self
            .points
            .chunk_by(|sample, next| sample.0 + 1 == next.0 && tone(sample.2) == tone(next.2));
        let draw_segment = |segment: &[(u32, &str, &Point)]| {
            let (from, to) = (
                f64::from(segment[0].0) - 0.5,
                f64::from(segment[segment.len() - 1].0) + 0.5,
            );
            html! { <i class={tone(segment[0].2)} style={plot::between(self.x(from), self.x(to))} /> }
        };
        segments.map(draw_segment).collect()
    }

    /// The values at both ends and in the middle, as a sentence.
    fn describe(&self, metric: &Metric) -> String {
        let count = self.points.len();
        let chosen = self
            .points
            .iter()
            .enumerate()
            .filter(|(index, _)| [0, count / 2, count - 1].contains(index));
        let values = chosen.filter_map(|(_, (_, text, point))| {
            Some(format!(
                "{} at {text}",
                metric.unit.print((*point.metric(&metric.id)?)?)
            ))
        });
        let values: Vec<_> = values.collect();
        if values.is_empty() {
            String::new()
        } else {
            format!("{}: {}.", metric.name, values.join(", "))
        }
    }
}

/// The label of the failure boundary nearest to `position`, and its offset on the track.
fn note(now: &Samples<'_>, ghost: &Samples<'_>, position: u32) -> Option<(String, f64)> {
    let boundary = now
        .failure_boundaries()
        .into_iter()
        .min_by_key(|boundary| boundary.position.abs_diff(position))?;
    let mut before = ghost.failure_boundaries().into_iter();
    let before = before.find(|other| {
        other.check == boundary.check && other.extent == boundary.extent && boundary.extent != "At"
    });
    let was = before
        .filter(|other| other.text != boundary.text)
        .map_or_else(String::new, |other| format!(" (was {})", other.text));
    Some((
        format!(
            "{} {}{was}: {}",
            boundary.extent, boundary.text, boundary.check
        ),
        now.x(boundary.position.into()),
    ))
}

/// The index of the first metric that clearly varies along the curve, or between it and the earlier curve.
fn varying(curves: [&Samples<'_>; 2], metrics: &[Metric]) -> Option<usize> {
    metrics.iter().position(|metric| {
        let (mut min, mut max) = (f64::NAN, f64::NAN);
        for (_, value) in curves.map(|curve| curve.series(metric)).concat() {
            (min, max) = (min.min(value), max.max(value));
        }
        is_clear_change(metric, min, max)
    })
}

/// The plot, the track and the note of a slider at `position`. `named` is the index of the metric that the previous slider plots,
/// whose name is not repeated.
pub(super) fn draw(
    [now, ghost]: [&Samples<'_>; 2],
    metrics: &[Metric],
    position: u32,
    is_immune: bool,
    named: &mut Option<usize>,
) -> Html {
    let varying = varying([now, ghost], metrics);
    let index = varying.unwrap_or(0);
    let is_named = named.replace(index) != Some(index) || index > 0;
    let plot = metrics.get(index).map(|metric| {
        let (current, earlier) = (now.series(metric), ghost.series(metric));
        let range = Range::over(metric.unit, metric.better, [&current, &earlier]);
        let has_points = !current.is_empty() || !earlier.is_empty();
        html! {
            <>
                { plot::draw(&current, &earlier, range) }
                if has_points { { range.draw(metric.unit) } }
                if has_points && is_named { <span class={classes!("c-legend", (index == 0).then_some("is-headline"))} aria-hidden="true">{ &metric.name }</span> }
                <span class="unseen">{ now.describe(metric) }</span>
            </>
        }
    });
    let (note, at) = note(now, ghost, position).unzip();
    let is_flat = is_immune && varying.is_none() && now.points.len() > now.last as usize;
    let note = note.or_else(|| is_flat.then(|| "Has almost no effect here".to_owned()));
    html! {
        <div class="c-curve" data-points={now.points.len().to_string()}>
            { plot.unwrap_or_default() }
            <div class="c-track">
                { now.track() }
                if let Some(at) = at { <b style={format!("--at:{at:.4}")} /> }
            </div>
            if let Some(note) = note { <Fitted class="c-note">{ note }</Fitted> }
            <p class="c-ends" aria-hidden="true"><span>{ &now.ends[0] }</span><span>{ &now.ends[1] }</span></p>
        </div>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A curve over the values from 1, which fails where the pattern has an `x` and is unknown where it has a `?`.
    fn curve(pattern: &str) -> Curve {
        let point = |(index, letter): (usize, char)| {
            let failed = (letter == 'x')
                .then(|| "Stale reads".to_owned())
                .into_iter()
                .collect();
            (letter != '?').then(|| {
                (
                    (index + 1).to_string(),
                    Point {
                        failed,
                        ..Point::default()
                    },
                )
            })
        };
        Curve {
            control: String::new(),
            points: pattern.chars().enumerate().filter_map(point).collect(),
        }
    }

    fn note_text(now: &str, ghost: &str, position: u32) -> Option<String> {
        let scale = Scale::new(Kind::Count, (1.0, 5.0), false, None);
        let curves = [now, ghost].map(curve);
        let [now, ghost] = curves
            .each_ref()
            .map(|curve| Samples::of(Some(curve), Kind::Count, &scale));
        note(&now, &ghost, position).map(|(text, _)| text)
    }

    #[test]
    fn a_failure_note_covers_only_simulated_positions() {
        assert_eq!(
            note_text("..xxx", "...xx", 0).unwrap(),
            "From 3 (was 4): Stale reads"
        );
        assert_eq!(note_text("xx...", "", 4).unwrap(), "Up to 2: Stale reads");
        assert_eq!(note_text(".x.xx", "", 0).unwrap(), "At 2: Stale reads");
        assert_eq!(note_text(".x.xx", "", 4).unwrap(), "From 4: Stale reads");
        assert_eq!(note_text(".??xx", "", 0), None);
        assert_eq!(note_text("xxxxx", "", 0), None);
        assert_eq!(
            [note_text("x?x?x", "", 0), note_text(".....", "..xxx", 0)],
            [None, None]
        );
    }
}
