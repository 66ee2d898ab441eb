//! Scripts beside the page, which define elements that few visitors need. Each is loaded when it is asked for first.

use std::cell::RefCell;

use js_sys::{Array, Function, Promise, Reflect};
use wasm_bindgen::{JsCast, JsValue};

thread_local! {
    /// Loads a script by its name.
    static IMPORT: RefCell<Option<Function>> = const { RefCell::new(None) };
}

/// Says how scripts are loaded.
pub fn load_by(import: Option<Function>) {
    IMPORT.set(import);
}

/// Loads a script; false where that is not possible.
pub async fn load(script: &str) -> bool {
    import(script).await.is_some()
}

/// Loads a script and returns its module; `None` if that fails.
pub(crate) async fn import(script: &str) -> Option<JsValue> {
    let import = IMPORT.with_borrow(Clone::clone)?;
    let module = import.call1(&JsValue::NULL, &script.into()).ok()?;
    module.dyn_into::<Promise>().ok()?.await.ok()
}

/// The texts in a property of the element that an event comes from.
pub fn texts_of(event: &web_sys::Event, property: &str) -> Vec<String> {
    let found = event
        .target()
        .and_then(|element| Reflect::get(&element, &property.into()).ok());
    let list = found.and_then(|found| found.dyn_into::<Array>().ok());
    let texts = list.as_ref().map(Array::to_vec).unwrap_or_default();
    texts.iter().filter_map(JsValue::as_string).collect()
}
