//! Tells whether an element is on screen.

use js_sys::Array;
use wasm_bindgen::JsCast;
use web_sys::{IntersectionObserver, IntersectionObserverEntry};
use yew::prelude::*;

use super::listener::use_listener;
use super::observer::{Observer, use_observer};
use crate::browser;

/// True while any part of the element is in view.
#[hook]
pub(crate) fn use_visibility(node_ref: &NodeRef) -> bool {
    let is_visible = use_state_eq(|| false);
    let setter = is_visible.setter();
    use_observer(node_ref, move |element| {
        let callback = move |entries: Array| {
            let latest_entry = entries.pop().dyn_into::<IntersectionObserverEntry>();
            setter.set(latest_entry.is_ok_and(|entry| entry.is_intersecting()));
        };
        Observer::start(callback, |callback| {
            let observer = IntersectionObserver::new(callback).ok()?;
            observer.observe(&element);
            Some(move || observer.disconnect())
        })
    });
    *is_visible
}

/// True while any part of the element is in view, and its tab is in front.
#[hook]
pub(crate) fn use_is_on_screen(node_ref: &NodeRef) -> bool {
    let is_in_viewport = use_visibility(node_ref);
    let is_hidden = use_state_eq(|| browser::document().hidden());
    let set_hidden = is_hidden.setter();
    use_listener("visibilitychange", move |_: &Event| {
        set_hidden.set(browser::document().hidden());
    });
    is_in_viewport && !*is_hidden
}
