//! Formats the value of a metric.

use netsplit_base::summary::{Metric, Summary};
use netsplit_base::unit::Unit;
use netsplit_picture::stage::value::ValueText;
use yew::prelude::*;

/// Renders a metric's value, preceded by its value in the earlier run if that differs: `92.9 → 100 %`.
pub(crate) fn value_with_previous(metric: &Metric, before: Option<&Summary>) -> Html {
    draw(ValueText::of(metric, before))
}

/// Each value comes with whether it is a lower bound.
pub(crate) fn changed_value(
    unit: Unit,
    now: (Option<f64>, bool),
    before: Option<(Option<f64>, bool)>,
) -> Html {
    draw(ValueText::changed(unit, now, before))
}

pub(crate) fn draw(ValueText { was, prefix, number, symbol }: ValueText) -> Html {
    html! {
        <>
            if !was.is_empty() { <span class="was">{ was }</span> }
            if !prefix.is_empty() { <small>{ prefix }</small> }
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
