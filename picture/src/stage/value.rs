//! The value of a number, as the page and its pictures write it: `92.9 → 100 %`.

use netsplit_base::summary::{Metric, Summary};
use netsplit_base::unit::Unit;
use netsplit_scenario::censoring::{bound_prefix, has_lower_bound};
use netsplit_session::screen::scorecard::Tile;
use netsplit_session::session::checks::Check;

/// The parts of a value, in reading order. All but the number may be empty.
#[derive(Default)]
pub struct ValueText {
    /// The earlier value and an arrow, if that value differs.
    pub was: String,
    /// The mark of a lower bound.
    pub prefix: &'static str,
    /// The number.
    pub number: String,
    /// The unit.
    pub symbol: &'static str,
}

impl ValueText {
    /// A metric's value, after its value in the earlier run.
    pub fn of(metric: &Metric, before: Option<&Summary>) -> Self {
        // A truncated run covers another time range, so its values are not comparable.
        let before = before.filter(|run| run.truncated.is_none()).map(|run| {
            (
                run.metric(&metric.id).and_then(|earlier| earlier.value),
                has_lower_bound(&run.metrics, &metric.id),
            )
        });
        let text = Self::changed(metric.unit, (metric.value, metric.is_lower_bound), before);
        Self { number: metric.parts().map_or(text.number, |(number, _)| number), ..text }
    }

    /// The name and the value of a tile whose SLO is `check`. Without a metric, the value is the SLO's outcome.
    pub fn of_tile(
        tile: &Tile,
        check: Option<&Check<'_>>,
        summary: &Summary,
        before: Option<&Summary>,
    ) -> (String, Self) {
        if let Some(metric) = tile.metric.as_ref().and_then(|id| summary.metric(id)) {
            // A failed tile has the value of the seed on which it fails.
            let slo = tile
                .slo
                .as_ref()
                .filter(|_| tile.is_failed())
                .and_then(|slo| summary.objectives.get(slo.index));
            return match slo.and_then(|slo| Some((slo.failing_seed?, slo.failing_value))) {
                Some((seed, value)) => (
                    format!("{}, seed {seed}", metric.name),
                    Self::changed(metric.unit, (value, false), None),
                ),
                None => (metric.name.clone(), Self::of(metric, before)),
            };
        }
        let number = check.map_or("\u{2013}", Check::outcome).to_owned();
        let name = summary.verdict(&tile.subject).map_or(&tile.subject, |verdict| &verdict.name);
        (name.clone(), Self { number, ..Self::default() })
    }

    /// Each value comes with whether it is a lower bound.
    pub fn changed(
        unit: Unit,
        now: (Option<f64>, bool),
        before: Option<(Option<f64>, bool)>,
    ) -> Self {
        let parts = |(value, is_bound): (Option<f64>, bool)| {
            (
                bound_prefix(is_bound),
                value.map_or_else(|| ("\u{2013}".to_owned(), ""), |value| unit.parts(value)),
            )
        };
        let before = before.map(parts).filter(|before| *before != parts(now));
        let (prefix, (number, symbol)) = parts(now);
        let was = before.map(|(old_prefix, (old, old_symbol))| match old_symbol {
            _ if old_symbol == symbol || old_symbol.is_empty() => {
                format!("{old_prefix}{old} \u{2192} ")
            }
            _ => format!("{old_prefix}{old} {old_symbol} \u{2192} "),
        });
        Self { was: was.unwrap_or_default(), prefix, number, symbol }
    }
}

/// Puts a space between a number and its unit, as the results have: `250ms` becomes `250 ms`.
pub(super) fn spaced(text: &str) -> String {
    let number =
        text.trim_end_matches(|letter: char| letter.is_ascii_alphabetic() || letter == '%');
    let is_quantity = number.len() < text.len()
        && number.rsplit(' ').next().is_some_and(|last| last.parse::<f64>().is_ok());
    if is_quantity { format!("{number} {}", &text[number.len()..]) } else { text.to_owned() }
}
