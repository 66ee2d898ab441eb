//! Measures elements, so that pictures are drawn to size and their text is not scaled.

use web_sys::ResizeObserver;
use yew::prelude::*;

use super::observer::{Observer, use_observer};

/// Returns a node reference and its element's size in whole pixels, which is zero until measured.
#[hook]
pub(crate) fn use_size() -> (NodeRef, (f64, f64)) {
    let node = use_node_ref();
    let size = use_state_eq(|| (0.0, 0.0));
    let setter = size.setter();
    use_observer(&node, move |element| {
        let target = element.clone();
        let measure = move || {
            let (width, height) = (target.client_width(), target.client_height());
            setter.set((f64::from(width), f64::from(height)));
        };
        measure();
        Observer::start(
            move |_| measure(),
            |callback| {
                let observer = ResizeObserver::new(callback).ok()?;
                observer.observe(&element);
                Some(move || observer.disconnect())
            },
        )
    });
    (node, *size)
}
