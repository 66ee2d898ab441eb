//! Where a pointer is on a part of the page. Yew listens at the root, so the current target of an event is the whole page: the part is
//! found from what the pointer is on.

use wasm_bindgen::JsCast;
use web_sys::{Element, Event, MouseEvent, PointerEvent};

/// The part that an event happened on, by its selector.
pub(crate) fn part(event: &Event, selector: &str) -> Option<Element> {
    let target = event.target()?.dyn_into::<Element>().ok()?;
    target.closest(selector).ok()?
}

/// An attribute of the part that a pointer is on.
pub(crate) fn on(event: &MouseEvent, attribute: &str) -> Option<String> {
    part(event, &format!("[{attribute}]"))?.get_attribute(attribute)
}

/// Place of a pointer from the left side of a part, and the width of the part, in pixels.
pub(crate) fn across(event: &MouseEvent, selector: &str) -> Option<(f64, f64)> {
    let place = part(event, selector)?.get_bounding_client_rect();
    Some((f64::from(event.client_x()) - place.left(), place.width()))
}

/// Gives a pointer to a part until it is released, wherever it moves.
pub(crate) fn capture(event: &PointerEvent, selector: &str) {
    if let Some(part) = part(event, selector) {
        // A pointer that is gone already cannot be captured, and need not be.
        let _ = part.set_pointer_capture(event.pointer_id());
    }
}
