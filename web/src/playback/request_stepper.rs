//! Buttons that step through the example requests of the request figure. The figure follows the playback cursor, so each step is a seek.

use netsplit_replay::figures::{Detail, Figure};
use yew::prelude::*;

use crate::store::{Action, Dispatch};
use crate::ui::icon::{Icon, icon_button};
use crate::ui::select_value;

/// Renders the stepper if the figure has several example requests. Stepping wraps around, because a disabled button would lose the focus.
pub(super) fn draw(figure: &Figure, dispatch: &Dispatch) -> Html {
    let trace = match &figure.detail {
        Detail::Request(trace) if trace.examples.len() > 1 => trace,
        _ => return Html::default(),
    };
    let position = trace.position as usize;
    let count = trace.examples.len();
    let dispatch = dispatch.clone();
    let seek = move |at: f64| {
        dispatch.dispatch(Action::Play(false));
        dispatch.dispatch(Action::Seek(at));
    };
    let (seek_next, next_at) = (seek.clone(), trace.examples[(position + 1) % count].0);
    let on_next = Callback::from(move |_| seek_next(next_at));
    let next = icon_button(Icon::Later, "Next request", false, on_next);
    let onchange = move |event: Event| seek(select_value(&event).parse().unwrap_or(0.0));
    // After the user chooses an option, the browser ignores its `selected` attribute. The key therefore changes with the position, which recreates the
    // options.
    let option = |(index, (at, text)): (usize, &(f64, String))| {
        html! { <option key={position * count + index} value={at.to_string()} selected={index == position}>{ text }</option> }
    };
    html! {
        <div class="request-stepper">
            <span>
                { format!("Request {} of {count}", position + 1) }
                <select aria-label="Request to follow" title="Choose another request" {onchange}>{ for trace.examples.iter().enumerate().map(option) }</select>
            </span>
            { next }
        </div>
    }
}
