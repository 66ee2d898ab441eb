//! Pointer helpers. Yew delegates events to the root, so elements are found from `target` instead of `currentTarget`.

use wasm_bindgen::JsCast;
use web_sys::{Element, Event, MouseEvent, PointerEvent};

/// The closest element to the event's target that matches a selector.
pub(crate) fn closest_element(event: &Event, selector: &str) -> Option<Element> {
    let target = event.target()?.dyn_into::<Element>().ok()?;
    target.closest(selector).ok()?
}

/// Reads an attribute from the closest element that has it.
pub(crate) fn closest_attribute(event: &Event, attribute: &str) -> Option<String> {
    closest_element(event, &format!("[{attribute}]"))?.get_attribute(attribute)
}

/// The pointer's x offset in the matching element, and that element's width, in pixels.
pub(crate) fn x_and_width(event: &MouseEvent, selector: &str) -> Option<(f64, f64)> {
    let bounds = closest_element(event, selector)?.get_bounding_client_rect();
    Some((f64::from(event.client_x()) - bounds.left(), bounds.width()))
}

/// Captures the pointer for the matching element.
pub(crate) fn capture(event: &PointerEvent, selector: &str) {
    if let Some(part) = closest_element(event, selector) {
        // Fails only if the pointer is no longer active, which is harmless.
        let _ = part.set_pointer_capture(event.pointer_id());
    }
}

/// "Click", or "Tap" on a touch screen.
pub(crate) fn click_verb() -> &'static str {
    if crate::browser::matches_media("(pointer: coarse)") { "Tap" } else { "Click" }
}
