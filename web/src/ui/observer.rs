//! Ties resize and intersection observers to a component's lifetime.

use js_sys::{Array, Function};
use wasm_bindgen::JsCast;
use wasm_bindgen::prelude::Closure;
use web_sys::Element;
use yew::prelude::*;

/// A browser observer that disconnects when this value is dropped.
pub(crate) struct Observer {
    stop: Box<dyn Fn()>,
    _callback: Closure<dyn FnMut(Array)>,
}

impl Observer {
    /// Starts an observer that passes its entries to `callback`, oldest first. `observe` returns the function that stops
    /// it.
    pub(crate) fn start<S: Fn() + 'static>(
        callback: impl FnMut(Array) + 'static,
        observe: impl FnOnce(&Function) -> Option<S>,
    ) -> Option<Self> {
        let callback = Closure::<dyn FnMut(Array)>::new(callback);
        let stop = observe(callback.as_ref().unchecked_ref())?;
        Some(Self { stop: Box::new(stop), _callback: callback })
    }
}

impl Drop for Observer {
    fn drop(&mut self) {
        (self.stop)();
    }
}

/// Observes an element while the component is mounted.
#[hook]
pub(crate) fn use_observer(
    node_ref: &NodeRef,
    start: impl FnOnce(Element) -> Option<Observer> + 'static,
) {
    let node_ref = node_ref.clone();
    use_effect_with((), move |()| {
        let observer = node_ref.cast::<Element>().and_then(start);
        move || drop(observer)
    });
}
