//! The curves of all sides behind the slider in use, and the place where one design overtakes the other.

use netsplit_base::params::Kind;
use netsplit_base::summary::{Metric, Polarity};
use netsplit_session::race::numbers::differs_clearly;
use netsplit_session::session::scale::Scale;
use yew::prelude::*;

use crate::simple::curve::{SliderSamples, first_varying_metric, legend};
use crate::simple::plot;
use crate::store::race::{Race, SideCurves, SideId};
use netsplit_picture::chart::value_range::{Series, ValueRange};

/// The sides of a race, with their curves.
#[derive(Clone, PartialEq)]
pub(in crate::simple) struct RaceCurves {
    sides: Vec<(SideId, String)>,
    curves: SideCurves,
}

/// The side that takes the lead, and the fraction of the track from which it has it. A lead that changes hands again may be noise, and gives `None`.
fn overtaking(metric: &Metric, series: &[Series]) -> Option<(usize, f64)> {
    let ([first, second], Polarity::Higher | Polarity::Lower) = (series, metric.better) else {
        return None;
    };
    let mut leads = Vec::new();
    for (at, a) in first {
        let (_, b) = second.iter().find(|(other, _)| other.total_cmp(at).is_eq())?;
        if differs_clearly(metric, [*a, *b]) {
            leads.push((usize::from((b > a) == (metric.better == Polarity::Higher)), *at));
        }
    }
    let stretches: Vec<_> = leads.chunk_by(|lead, next| lead.0 == next.0).collect();
    match stretches[..] {
        [[_, _, ..], [lead, _, ..]] => Some(*lead),
        _ => None,
    }
}

/// The value at a fraction of the track. Next to a position that has not been run, only a range is known.
fn describe_place(at: f64, series: &Series, kind: Kind, scale: &Scale) -> String {
    let before = series.iter().rfind(|(other, _)| *other < at).map_or(at, |(other, _)| *other);
    let [from, to] = [before, at].map(|at| (at * f64::from(scale.last())).round() as u32);
    let [low, high] = [from, to].map(|position| kind.print(scale.value(position)));
    if to - from > 1 { format!("between {low} and {high}") } else { format!("at {high}") }
}

impl RaceCurves {
    pub(in crate::simple) fn of(race: &Race) -> Option<Self> {
        let sides = race.variants().iter().map(|variant| (variant.id, variant.name.clone()));
        race.is_active().then(|| Self { sides: sides.collect(), curves: race.curves().clone() })
    }

    /// Renders the plot and the track of a slider, above a note or else the labels `ends`.
    pub(in crate::simple) fn draw(
        &self,
        control: &str,
        (kind, scale): (Kind, &Scale),
        metrics: &[Metric],
        ends: Html,
    ) -> Html {
        let samples_of = |(side, _): &(SideId, String)| {
            SliderSamples::of(self.curves.of(*side, control), kind, scale)
        };
        let samples: Vec<_> = self.sides.iter().map(samples_of).collect();
        let series_of = |metric| samples.iter().map(|side| side.series(metric)).collect::<Vec<_>>();
        let crossing = metrics
            .iter()
            .enumerate()
            .find_map(|(index, metric)| Some((index, overtaking(metric, &series_of(metric))?)));
        let (crossing_index, lead) = crossing.unzip();
        let varying = samples.iter().filter_map(|side| first_varying_metric([side, side], metrics));
        let index = crossing_index.or(varying.min()).unwrap_or(0);
        let metric = metrics.get(index);
        let series = metric.map_or_default(series_of);
        let all_points = series.concat();
        let plots = metric.filter(|_| !all_points.is_empty()).map(|metric| {
            let range =
                ValueRange::covering(metric.unit, metric.better, [&all_points, &all_points]);
            let descriptions = self
                .sides
                .iter()
                .zip(&samples)
                .map(|((_, name), side)| format!("{name}. {} ", side.describe(metric)));
            html! {
                <>
                    { for series.iter().map(|points| plot::draw(points, &Series::new(), range)) }
                    { legend(metric, index == 0, range, &all_points) }
                    <span class="unseen">{ descriptions.collect::<String>() }</span>
                </>
            }
        });
        let note = lead.map(|(side, at)| {
            let place = describe_place(at, &series[side], kind, scale);
            html! { <p class="c-note">{ format!("{} overtakes {place}", self.sides[side].1) }</p> }
        });
        let point_count = series.iter().map(Vec::len).min().unwrap_or(0);
        html! {
            <div class="c-curve c-rivals" data-points={point_count.to_string()} style={lead.map(|(_, at)| format!("--at:{at:.4}"))}>
                { plots }
                <div class="c-track">if lead.is_some() { <b /> }</div>
                { note.unwrap_or(ends) }
            </div>
        }
    }
}

#[cfg(test)]
mod tests {
    use netsplit_base::unit::Unit;

    use super::*;

    #[test]
    fn a_gap_in_the_curves_gives_a_range() {
        let scale = Scale::new(Kind::Count, (1.0, 5.0), false, None);
        let series = vec![(0.0, 1.0), (0.25, 1.0), (0.75, 1.0)];
        assert_eq!(describe_place(0.25, &series, Kind::Count, &scale), "at 2");
        assert_eq!(describe_place(0.75, &series, Kind::Count, &scale), "between 2 and 4");
    }

    #[test]
    fn a_design_overtakes_only_with_a_lasting_lead() {
        let latency = Metric {
            id: "p99".to_owned(),
            name: String::new(),
            value: None,
            unit: Unit::Seconds,
            definition: String::new(),
            better: Polarity::Lower,
            note: None,
            is_lower_bound: false,
            extra_decimals: 0,
            line: None,
        };
        let against_two = |values: [f64; 5]| {
            let series =
                |values: [f64; 5]| [0.0, 0.25, 0.5, 0.75, 1.0].into_iter().zip(values).collect();
            overtaking(&latency, &[values, [2.0; 5]].map(series))
        };
        assert_eq!(against_two([1.0, 1.5, 2.1, 3.0, 4.0]), Some((1, 0.75)));
        assert_eq!(against_two([4.0, 3.0, 1.0, 1.0, 1.0]), Some((0, 0.5)));
        assert_eq!(against_two([1.0, 3.0, 1.0, 3.0, 3.0]), None);
        assert_eq!(against_two([1.9, 1.9, 2.0, 2.1, 2.1]), None);
    }
}
