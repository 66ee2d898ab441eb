//! Window event listeners that last as long as a component.

use wasm_bindgen::JsCast;
use wasm_bindgen::prelude::Closure;
use web_sys::EventTarget;
use yew::prelude::*;

use crate::browser;

/// Listens for a window event while the component is mounted.
#[hook]
pub(crate) fn use_listener<E: JsCast + 'static>(
    name: &'static str,
    callback: impl Fn(&E) + 'static,
) {
    use_effect_with((), move |()| {
        let listener = Closure::<dyn FnMut(web_sys::Event)>::new(move |event: web_sys::Event| {
            callback(event.unchecked_ref());
        });
        let window: EventTarget = browser::window().into();
        // Adding a listener cannot fail.
        let _ = window.add_event_listener_with_callback(name, listener.as_ref().unchecked_ref());
        move || {
            let _ =
                window.remove_event_listener_with_callback(name, listener.as_ref().unchecked_ref());
        }
    });
}
