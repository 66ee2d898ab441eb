//! Formats the value of a metric.

use netsplit_base::summary::{Metric, Summary};
use netsplit_base::unit::Unit;
use netsplit_scenario::internal::{bound_prefix, has_lower_bound, is_lower_bound};
use yew::prelude::*;

/// Renders a metric's value, preceded by its value in the earlier run if that differs: `92.9 → 100 %`.
pub(crate) fn value_with_previous(metric: &Metric, before: Option<&Summary>) -> Html {
    // A truncated run covers another time range, so its values are not comparable.
    let before = before.filter(|run| run.truncated.is_none()).map(|run| {
        (
            run.metric(&metric.id).and_then(|earlier| earlier.value),
            has_lower_bound(&run.metrics, &metric.id),
        )
    });
    changed_value(metric.unit, (metric.value, is_lower_bound(metric)), before)
}

/// Each value comes with whether it is a lower bound.
pub(crate) fn changed_value(
    unit: Unit,
    now: (Option<f64>, bool),
    before: Option<(Option<f64>, bool)>,
) -> Html {
    let parts = |(value, is_bound): (Option<f64>, bool)| {
        (
            bound_prefix(is_bound),
            value.map_or_else(|| ("\u{2013}".to_owned(), ""), |value| unit.parts(value)),
        )
    };
    let before = before.map(parts).filter(|before| *before != parts(now));
    let (prefix, (number, symbol)) = parts(now);
    let before = before.map(|(old_prefix, (old, old_symbol))| match old_symbol {
        _ if old_symbol == symbol || old_symbol.is_empty() => {
            format!("{old_prefix}{old} \u{2192} ")
        }
        _ => format!("{old_prefix}{old} {old_symbol} \u{2192} "),
    });
    html! {
        <>
            if let Some(before) = before { <span class="was">{ before }</span> }
            if now.1 { <small>{ prefix }</small> }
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
