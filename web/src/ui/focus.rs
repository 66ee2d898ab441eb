//! Arrow key navigation between SVG elements, most of which are not tab stops.

use wasm_bindgen::JsCast;
use web_sys::{Element, SvgElement};
use yew::prelude::*;

use crate::browser;

/// On an arrow key, focuses the next or previous element that matches the selector `parts`.
pub(crate) fn move_focus(event: &KeyboardEvent, parts: &str) {
    let step = match event.key().as_str() {
        "ArrowRight" | "ArrowDown" => 1,
        "ArrowLeft" | "ArrowUp" => -1,
        _ => return,
    };
    let Ok(parts) = browser::document().query_selector_all(parts) else {
        return;
    };
    let active = browser::document().active_element();
    let part = |index: u32| {
        let part = parts.item(index);
        part.and_then(|node| node.dyn_into::<Element>().ok())
    };
    let focused = (0..parts.length()).find(|index| part(*index) == active);
    let Some(focused) = focused else { return };
    let next = (i64::from(focused) + step).rem_euclid(i64::from(parts.length())) as u32;
    if let Some(next) = part(next).and_then(|part| part.dyn_into::<SvgElement>().ok()) {
        event.prevent_default();
        // Cannot fail for a visible element.
        let _ = next.focus();
    }
}
