//! The curve behind the slider in use, which shows a metric's value at each position and the positions at which a check fails.

use netsplit_analysis::distinct::distinct;
use netsplit_base::params::{Kind, capitalize};
use netsplit_base::summary::Metric;
use netsplit_scenario::censoring::bound_prefix;
use netsplit_session::session::curves::{Curve, Point, is_clear_change};
use netsplit_session::session::scale::Scale;
use netsplit_session::weak_points::LoadLimit;
use yew::prelude::*;

use super::plot;
use netsplit_picture::chart::value_range::{self, Series, ValueRange};

/// The positions of a slider that have been run, in ascending order.
pub(super) struct SliderSamples<'a> {
    points: Vec<(u32, &'a str, &'a Point)>,
    last_position: u32,
}

impl<'a> SliderSamples<'a> {
    pub(super) fn of(curve: Option<&'a Curve>, kind: Kind, scale: &Scale) -> Self {
        let point = |position| {
            let text = kind.print(scale.value(position));
            let (text, point) = curve?.points.iter().find(|(value, _)| *value == text)?;
            Some((position, text.as_str(), point))
        };
        Self { points: (0..=scale.last()).filter_map(point).collect(), last_position: scale.last() }
    }

    fn track_fraction(&self, position: f64) -> f64 {
        position / f64::from(self.last_position.max(1))
    }

    pub(super) fn series(&self, metric: &Metric) -> Series {
        let values = self.points.iter().filter_map(|(position, _, point)| {
            Some((
                self.track_fraction((*position).into()),
                point.metric(&metric.id)?.unwrap_or(f64::NAN),
            ))
        });
        values.collect()
    }

    /// The positions at which a check starts or stops failing, each on the failing side and with its label.
    /// Unless `names_checks`, all checks count as one, because a lab's reader may not have met them.
    fn failure_boundaries(&self, names_checks: bool) -> Vec<(u32, String)> {
        if !names_checks {
            return self.boundaries_of(None, &|point| !point.failed.is_empty());
        }
        let failures = distinct(self.points.iter().flat_map(|(.., point)| &point.failed));
        let of_check = |failure: &String| {
            self.boundaries_of(Some(failure), &|point| point.failed.contains(failure))
        };
        failures.into_iter().flat_map(of_check).collect()
    }

    fn boundaries_of(
        &self,
        failure: Option<&str>,
        fails: &dyn Fn(&Point) -> bool,
    ) -> Vec<(u32, String)> {
        let fails = |sample: &(u32, &str, &Point)| fails(sample.2);
        let mut boundaries = Vec::new();
        for (index, sample) in self.points.iter().enumerate().filter(|(_, sample)| fails(sample)) {
            let below = &self.points[..index];
            let above = &self.points[index + 1..];
            // Next to a position that has not been run, the exact boundary is unknown.
            let is_passing_neighbour =
                |other: &(u32, &str, &Point)| other.0.abs_diff(sample.0) == 1 && !fails(other);
            let sides = [(below.last(), above, "from"), (above.first(), below, "up to")];
            for (neighbour, beyond, extent) in sides {
                if neighbour.is_some_and(is_passing_neighbour) {
                    let fails_beyond = !beyond.is_empty() && beyond.iter().all(fails);
                    let extent = if fails_beyond { extent } else { "at" };
                    let place = format!("{extent} {}", sample.1);
                    // A named failure may end in its own bound, so the place comes first.
                    let label = match failure {
                        Some(failure) => format!("{}: {failure}", capitalize(&place)),
                        None => format!("A check fails {place}"),
                    };
                    boundaries.push((sample.0, label));
                }
            }
        }
        boundaries
    }

    /// Colours the track's segments by whether their checks pass. Positions without a result stay neutral.
    fn draw_track(&self) -> Html {
        let css_class = |point: &Point| {
            if point.passes {
                "c-passes"
            } else if point.failed.is_empty() {
                ""
            } else {
                "c-fails"
            }
        };
        let segments = self.points.chunk_by(|sample, next| {
            sample.0 + 1 == next.0 && css_class(sample.2) == css_class(next.2)
        });
        let draw_segment = |segment: &[(u32, &str, &Point)]| {
            let (from, to) =
                (f64::from(segment[0].0) - 0.5, f64::from(segment[segment.len() - 1].0) + 0.5);
            html! { <i class={css_class(segment[0].2)} style={plot::span_style(self.track_fraction(from), self.track_fraction(to))} /> }
        };
        segments.map(draw_segment).collect()
    }

    /// The values at both ends and in the middle, as a sentence.
    pub(super) fn describe(&self, metric: &Metric) -> String {
        let count = self.points.len();
        let key_points = self
            .points
            .iter()
            .enumerate()
            .filter(|(index, _)| [0, count / 2, count - 1].contains(index));
        let values = key_points.filter_map(|(_, (_, text, point))| {
            let prefix = bound_prefix(point.lower_bounds.contains(&metric.id));
            Some(format!("{prefix}{} at {text}", metric.unit.print((*point.metric(&metric.id)?)?)))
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
fn nearest_boundary_label(
    current: &SliderSamples<'_>,
    position: u32,
    names_checks: bool,
) -> Option<(String, f64)> {
    let boundaries = current.failure_boundaries(names_checks).into_iter();
    let (boundary, label) = boundaries.min_by_key(|(boundary, _)| boundary.abs_diff(position))?;
    Some((label, current.track_fraction(boundary.into())))
}

/// The index of the first metric whose values clearly vary across the current and previous curves.
pub(super) fn first_varying_metric(
    curves: [&SliderSamples<'_>; 2],
    metrics: &[Metric],
) -> Option<usize> {
    metrics.iter().position(|metric| {
        let (mut min, mut max) = (f64::NAN, f64::NAN);
        for (_, value) in curves.map(|curve| curve.series(metric)).concat() {
            (min, max) = (min.min(value), max.max(value));
        }
        is_clear_change(metric, min, max)
    })
}

/// Names the metric and its range, on the side of the plot where the curve is lower.
pub(super) fn legend(
    metric: &Metric,
    is_headline: bool,
    range: ValueRange,
    series: &Series,
) -> Html {
    let upper_points = series.iter().filter(|(_, y)| range.fraction_from_top(*y) < 0.5);
    let is_left = 2 * upper_points.clone().filter(|(x, _)| *x < 0.5).count() < upper_points.count();
    let [low, high] =
        [range.low, range.high].map(|end| value_range::format_axis_value(metric.unit, end));
    html! {
        <span class={classes!("c-legend", is_headline.then_some("is-headline"), is_left.then_some("is-left"))} aria-hidden="true">
            <span>{ &metric.name }{ ", " }</span>{ format!("{low} to {high}") }
        </span>
    }
}

/// The slider's lowest and highest value.
pub(super) fn end_labels(kind: Kind, scale: &Scale) -> Html {
    let label = |position| html! { <span>{ kind.print(scale.value(position)) }</span> };
    html! { <p class="c-ends" aria-hidden="true">{ label(0) }{ label(scale.last()) }</p> }
}

/// Renders a track without a curve, above `caption`.
pub(super) fn plain_track(caption: Html) -> Html {
    html! { <div class="c-curve"><div class="c-track" />{ caption }</div> }
}

/// Renders the track of the load slider, which is red from the load at which an SLO fails.
pub(super) fn limited_track(limit: &LoadLimit, scale: &Scale) -> Html {
    let fraction = |load| (f64::from(scale.position(load)) - 0.5) / f64::from(scale.last().max(1));
    html! {
        <div class="c-curve">
            <div class="c-track">
                if let Some(load) = limit.breaks { <i class="c-fails" style={plot::span_style(fraction(load), 1.0)} /> }
            </div>
            <p class="c-limit" title={limit.text.clone()}>{ &limit.label }</p>
        </div>
    }
}

/// What the note below a track may say.
#[derive(Clone, Copy)]
pub(super) struct Remarks {
    /// True if the scenario declares that the slider has no effect.
    pub is_immune: bool,
    /// True if the note names the check that fails.
    pub names_checks: bool,
}

/// Renders the plot and track of a slider at `position`, above a note or else the labels `ends`.
pub(super) fn draw(
    [samples, old_samples]: [&SliderSamples<'_>; 2],
    metrics: &[Metric],
    position: u32,
    Remarks { is_immune, names_checks }: Remarks,
    ends: Html,
) -> Html {
    let varying_index = first_varying_metric([samples, old_samples], metrics);
    let (note, at) = nearest_boundary_label(samples, position, names_checks).unzip();
    // A note takes the place of the legend, without which a curve is read as that of the first number.
    let index = varying_index.filter(|_| note.is_none()).unwrap_or(0);
    let plot = metrics.get(index).map(|metric| {
        let current = samples.series(metric);
        let earlier = old_samples.series(metric);
        let range = ValueRange::covering(metric.unit, metric.better, [&current, &earlier]);
        let has_points = !current.is_empty() || !earlier.is_empty();
        html! {
            <>
                { plot::draw(&current, &earlier, range) }
                if has_points { { legend(metric, index == 0, range, &current) } }
                <span class="unseen">{ samples.describe(metric) }</span>
            </>
        }
    });
    let is_flat = is_immune
        && varying_index.is_none()
        && samples.points.len() > samples.last_position as usize;
    let note = note.or_else(|| is_flat.then(|| "Has almost no effect here".to_owned()));
    html! {
        <div class="c-curve" data-points={samples.points.len().to_string()} style={at.map(|at| format!("--at:{at:.4}"))}>
            { plot.unwrap_or_default() }
            <div class="c-track">
                { samples.draw_track() }
                if at.is_some() { <b /> }
            </div>
            if let Some(note) = note { <p class="c-note" title={note.clone()}>{ note }</p> } else { { ends } }
        </div>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Builds a curve with one character of `pattern` for each value, starting at 1: `x` fails a check, and `?` has not been simulated.
    fn curve_from_pattern(pattern: &str) -> Curve {
        let point = |(index, letter): (usize, char)| {
            let failed = (letter == 'x').then(|| "Stale reads".to_owned()).into_iter().collect();
            (letter != '?').then(|| ((index + 1).to_string(), Point { failed, ..Point::default() }))
        };
        Curve {
            control: String::new(),
            points: pattern.chars().enumerate().filter_map(point).collect(),
        }
    }

    fn note_text(pattern: &str, position: u32) -> Option<String> {
        let scale = Scale::new(Kind::Count, (1.0, 5.0), false, None);
        let curve = curve_from_pattern(pattern);
        let samples = SliderSamples::of(Some(&curve), Kind::Count, &scale);
        nearest_boundary_label(&samples, position, false).map(|(text, _)| text)
    }

    #[test]
    fn an_slo_that_starts_to_fail_is_named_although_another_fails_throughout() {
        let scale = Scale::new(Kind::Count, (1.0, 5.0), false, None);
        let mut curve = curve_from_pattern("...xx");
        curve.points.iter_mut().for_each(|(_, point)| point.failed.push("Lost events".to_owned()));
        let samples = SliderSamples::of(Some(&curve), Kind::Count, &scale);
        assert_eq!(samples.failure_boundaries(true), [(3, "From 4: Stale reads".to_owned())]);
    }

    #[test]
    fn a_failure_note_covers_only_simulated_positions() {
        assert_eq!(note_text("..xxx", 0).unwrap(), "A check fails from 3");
        assert_eq!(note_text("xx...", 4).unwrap(), "A check fails up to 2");
        assert_eq!(note_text(".x.xx", 0).unwrap(), "A check fails at 2");
        assert_eq!(note_text(".x.xx", 4).unwrap(), "A check fails from 4");
        for pattern in [".??xx", "xxxxx", "x?x?x", "....."] {
            assert_eq!(note_text(pattern, 0), None);
        }
    }
}
