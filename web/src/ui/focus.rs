//! Moves the keyboard focus: after a render, and by arrow keys between SVG elements, most of which are not tab stops.

use gloo_timers::callback::Timeout;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement, SvgElement};
use yew::prelude::*;

use crate::browser;

/// The handlers that make the elements matching `selector` act as buttons: a click, Enter or Space presses one, and the arrow keys move between them.
pub(crate) fn button_handlers(
    selector: &'static str,
    on_press: Callback<Event>,
) -> (Callback<MouseEvent>, Callback<KeyboardEvent>) {
    let onclick = on_press.reform(MouseEvent::into);
    let onkeydown = move |event: KeyboardEvent| match event.key().as_str() {
        "Enter" | " " => {
            event.prevent_default();
            on_press.emit(event.into());
        }
        _ => move_focus(&event, selector),
    };
    (onclick, onkeydown.into())
}

/// On an arrow key, focuses the next or previous element that matches `selector`.
pub(crate) fn move_focus(event: &KeyboardEvent, selector: &str) {
    let step = match event.key().as_str() {
        "ArrowRight" | "ArrowDown" => 1,
        "ArrowLeft" | "ArrowUp" => -1,
        _ => return,
    };
    let Ok(elements) = browser::document().query_selector_all(selector) else {
        return;
    };
    let active = browser::document().active_element();
    let element_at = |index: u32| {
        let part = elements.item(index);
        part.and_then(|node| node.dyn_into::<Element>().ok())
    };
    let focused_index = (0..elements.length()).find(|index| element_at(*index) == active);
    let Some(focused_index) = focused_index else {
        return;
    };
    let next = (i64::from(focused_index) + step).rem_euclid(i64::from(elements.length())) as u32;
    if let Some(next) = element_at(next).and_then(|part| part.dyn_into::<SvgElement>().ok()) {
        event.prevent_default();
        // Cannot fail for a visible element.
        let _ = next.focus();
    }
}

fn focused_dialog() -> Option<Element> {
    browser::document().active_element()?.closest("dialog").ok()?
}

/// Focuses the first element that matches `selector`, once the page has rendered the current action.
///
/// A dialog that has opened meanwhile keeps the focus, because a popover closes when it loses it.
pub(crate) fn focus_after_render(selector: &'static str) {
    let source_dialog = focused_dialog();
    let focus = move || {
        let new_dialog = focused_dialog().filter(|dialog| Some(dialog) != source_dialog.as_ref());
        if let Some(element) = browser::find(selector)
            && new_dialog.is_none_or(|dialog| dialog.contains(Some(&element)))
        {
            let _ = element.unchecked_into::<HtmlElement>().focus();
        }
    };
    // After a slow render, Yew resumes on a timer of its own, which the second timer follows.
    Timeout::new(0, move || drop(Timeout::new(0, focus).forget())).forget();
}
