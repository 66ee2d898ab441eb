//! Window event listeners that last as long as a component.

use wasm_bindgen::JsCast;
use wasm_bindgen::prelude::Closure;
use web_sys::EventTarget;
use yew::prelude::*;

use crate::browser;

/// Listens to the window for as long as the component is there.
#[hook]
pub(crate) fn use_listener<E: JsCast + 'static>(name: &'static str, act: impl Fn(&E) + 'static) {
    use_effect_with((), move |()| {
        let listen = Closure::<dyn FnMut(web_sys::Event)>::new(move |event: web_sys::Event| {
            act(event.unchecked_ref());
        });
        let window: EventTarget = browser::window().into();
        // A window takes any listener.
        let _ = window.add_event_listener_with_callback(name, listen.as_ref().unchecked_ref());
        move || {
            let _ =
                window.remove_event_listener_with_callback(name, listen.as_ref().unchecked_ref());
        }
    });
}
