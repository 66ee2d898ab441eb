//! Defers rendering of off-screen content, to keep dragging responsive.

use gloo_timers::callback::Timeout;
use js_sys::Array;
use wasm_bindgen::JsCast;
use web_sys::{IntersectionObserver, IntersectionObserverEntry};
use yew::prelude::*;

use super::listener::use_listener;
use super::observer::{Observer, use_observer};
use crate::browser;

/// Milliseconds without a change before off-screen content is rendered.
const IDLE_MS: u32 = 200;

/// Returns `newest` if the element is visible or the value has stopped changing. Otherwise returns the last rendered
/// value, if any.
#[hook]
pub(crate) fn use_deferred<T: Clone + PartialEq + 'static>(
    node_ref: &NodeRef,
    newest: T,
) -> Option<T> {
    let is_visible = use_visibility(node_ref);
    let settled_value = use_state(|| None::<T>);
    let rendered_value = use_mut_ref(|| None::<T>);
    if is_visible || settled_value.as_ref() == Some(&newest) {
        rendered_value.replace(Some(newest.clone()));
    }
    let is_stale = rendered_value.borrow().as_ref() != Some(&newest);
    use_effect_with((newest, is_stale), move |(newest, is_stale)| {
        let newest = newest.clone();
        let timer =
            is_stale.then(|| Timeout::new(IDLE_MS, move || settled_value.set(Some(newest))));
        move || drop(timer)
    });
    rendered_value.borrow().clone()
}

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
