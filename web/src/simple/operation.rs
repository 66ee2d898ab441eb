//! The outcome and duration of one operation, which replace the metrics after an action on one of its messages.

use netsplit_base::unit::Unit;
use netsplit_session::finding::outcome::OperationResult;
use yew::prelude::*;

use crate::evidence::value::changed_value;

/// `is_current` is false while the result belongs to an earlier position of a slider.
pub(super) fn draw(operation: &OperationResult, is_current: bool) -> Html {
    let (old_outcome, outcome) = &operation.outcomes;
    let (old_duration, duration) = operation.durations;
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
                <b>{ changed_value(Unit::Seconds, (duration, false), Some((old_duration, false))) }</b>
            </p>
        </div>
    }
}
