//! Formats the value of a metric.

use netsplit_base::summary::{Metric, Summary};
use netsplit_base::unit::Unit;
use netsplit_scenario::internal::{bound_prefix, has_lower_bound, is_lower_bound};
use netsplit_session::internal::Point;
use yew::prelude::*;

/// Renders a metric's value, or its value at a slider's `point`, preceded by its value in the earlier run if there is one: `92.9 → 100 %`.
pub(crate) fn value_with_previous(
    metric: &Metric,
    before: Option<&Summary>,
    point: Option<&Point>,
) -> Html {
    let at_point = point.and_then(|point| {
        Some((*point.metric(&metric.id)?, point.lower_bounds.contains(&metric.id)))
    });
    let (now, is_bound) = at_point.unwrap_or((metric.value, is_lower_bound(metric)));
    let unit = metric.unit;
    // A truncated run covers another time range, so its values are not comparable.
    let before = before.filter(|run| run.truncated.is_none());
    let old_prefix =
        bound_prefix(before.is_some_and(|run| has_lower_bound(&run.metrics, &metric.id)));
    let before = before.map(|run| run.metric(&metric.id).and_then(|earlier| earlier.value));
    let parts = |value: Option<f64>| {
        value.map_or_else(|| ("\u{2013}".to_owned(), ""), |value| unit.parts(value))
    };
    let (number, symbol) = parts(now);
    let before = before.map(parts).map(|(old, old_symbol)| {
        if old_symbol == symbol || old_symbol.is_empty() {
            old
        } else {
            format!("{old} {old_symbol}")
        }
    });
    html! {
        <>
            if let Some(before) = before { <span class="was">{ old_prefix }{ before }{ " \u{2192} " }</span> }
            if is_bound { <small>{ bound_prefix(true) }</small> }
            <span class="v">{ number }</span>{ " " }<small>{ symbol }</small>
        </>
    }
}

/// Formats a difference. Ratios use percentage points.
pub(crate) fn format_difference(unit: Unit, size: f64) -> String {
    match unit {
        Unit::Share => format!("{:.2} pts", size * 100.0),
        Unit::Seconds | Unit::PerSecond | Unit::Count | Unit::Times | Unit::Dollars => {
            unit.print(size)
        }
    }
}
