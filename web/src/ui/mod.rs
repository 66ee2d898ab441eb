//! Components, hooks and formatting helpers that do not depend on the application state.

pub(crate) mod copy;
pub(crate) mod dock;
pub(crate) mod double_click;
pub(crate) mod first_paint;
pub(crate) mod fitted;
pub(crate) mod focus;
pub(crate) mod icon;
pub(crate) mod layer;
pub(crate) mod listener;
pub(crate) mod lock;
pub(crate) mod modal;
pub(crate) mod observer;
pub(crate) mod pointer;
pub(crate) mod popover;
pub(crate) mod popup;
pub(crate) mod scene;
pub(crate) mod script;
pub(crate) mod setting_name;
pub(crate) mod shared;
pub(crate) mod size;
pub(crate) mod visibility;
pub(crate) mod zoom;

use wasm_bindgen::JsCast;
use web_sys::{Event, HtmlInputElement, HtmlSelectElement};
use yew::prelude::*;

use crate::browser;

/// The value of the event's `input` element.
pub(crate) fn input_value(event: &Event) -> String {
    let input = event.target().and_then(|target| target.dyn_into::<HtmlInputElement>().ok());
    input.map_or_else(String::new, |input| input.value())
}

/// The value of the event's `select` element.
pub(crate) fn select_value(event: &Event) -> String {
    let list = event.target_dyn_into::<HtmlSelectElement>();
    list.map_or_else(String::new, |list| list.value())
}

/// Formats a time in seconds with millisecond precision.
pub(crate) fn format_time(seconds: f64) -> String {
    format!("{seconds:.3} s")
}

/// Rounds the cursor to a thousandth of the run, so that smaller moves cause no rendering.
pub(crate) fn quantize_cursor(cursor: f64, duration: f64) -> f64 {
    let step = (duration / 1000.0).max(1e-9);
    (cursor / step).round() * step
}

/// Rounds a time to milliseconds, or to microseconds in runs under a second, to keep links short.
pub(crate) fn round_time(seconds: f64, duration: f64) -> f64 {
    let steps_per_second = if duration >= 1.0 { 1e3 } else { 1e6 };
    (seconds * steps_per_second).round() / steps_per_second
}

/// A labelled drop-down list of `(value, label)` options.
pub(crate) fn labelled_dropdown(
    label: &'static str,
    chosen: &str,
    options: Vec<(String, String)>,
    choose: &Callback<String>,
) -> Html {
    let onchange = choose.reform(|event: Event| self::select_value(&event));
    html! {
        <label>
            { label }{ " " }
            <select aria-label={label} {onchange}>
                { for options.into_iter().map(|(name, option_label)| html! {
                    <option key={name.clone()} value={name.clone()} selected={name == chosen}>{ option_label }</option>
                }) }
            </select>
        </label>
    }
}

/// True if the window is too narrow for Explore beside the stage. The width is also in `static/explore.css`.
pub(crate) fn is_narrow() -> bool {
    browser::matches_media("(max-width: 900px)")
}
