//! The outcome and duration of one operation, which replace the metrics after an action on one of its messages.

use netsplit_base::unit::Unit;
use netsplit_session::internal::OperationResult;
use yew::prelude::*;

/// `is_current` is false while the result belongs to an earlier position of a slider.
pub(super) fn draw(operation: &OperationResult, is_current: bool) -> Html {
    let (old_outcome, outcome) = &operation.outcomes;
    let parts = |seconds: Option<f64>| {
        seconds.map_or_else(|| ("\u{2013}".to_owned(), ""), |seconds| Unit::Seconds.parts(seconds))
    };
    let (old_number, old_symbol) = parts(operation.durations.0);
    let (number, symbol) = parts(operation.durations.1);
    let old_symbol = if old_symbol == symbol { "" } else { old_symbol };
    html! {
        <div class={classes!("c-numbers", "c-operation", (!is_current).then_some("is-behind"))}>
            <p class={classes!("c-number", "c-outcome", operation.is_harmed.then_some("is-failing"))}>
                <span>{ format!("This {}", operation.noun) }</span>
                <b>
                    if old_outcome != outcome { <span class="was">{ format!("{old_outcome} \u{2192} ") }</span> }
                    <span class="v">{ outcome }</span>
                </b>
            </p>
            <p class="c-number">
                <span>{ "Duration" }</span>
                <b><span class="was">{ format!("{old_number} {old_symbol} \u{2192} ") }</span><span class="v">{ number }</span>{ " " }<small>{ symbol }</small></b>
            </p>
        </div>
    }
}
