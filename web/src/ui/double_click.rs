//! Keeps the second click of a double click from pressing another button, such as Next in place of Do it for me.

use std::cell::RefCell;

use wasm_bindgen::JsCast;
use wasm_bindgen::prelude::Closure;
use web_sys::MouseEvent;

use super::pointer::closest_element;
use crate::browser;

pub(crate) fn guard() {
    let first = RefCell::new(None);
    let listener = Closure::<dyn Fn(MouseEvent)>::new(move |event: MouseEvent| {
        let label = closest_element(&event, "button, a").and_then(|it| it.text_content());
        if event.detail() < 2 {
            first.replace(label);
        } else if label.is_some() && first.borrow().is_some() && label != *first.borrow() {
            event.prevent_default();
            event.stop_propagation();
        }
    });
    let listener = listener.into_js_value();
    // Adding a listener cannot fail.
    let _ = browser::window().add_event_listener_with_callback_and_bool(
        "click",
        listener.unchecked_ref(),
        true,
    );
}
