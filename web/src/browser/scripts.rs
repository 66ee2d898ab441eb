//! Loads scripts for optional features on first use.

use std::cell::RefCell;

use js_sys::{Array, Function, Promise, Reflect};
use wasm_bindgen::{JsCast, JsValue};

thread_local! {
    /// The JavaScript function that imports a script by name.
    static SCRIPT_LOADER: RefCell<Option<Function>> = const { RefCell::new(None) };
}

/// Sets the function that imports scripts.
pub fn set_loader(import: Option<Function>) {
    SCRIPT_LOADER.set(import);
}

/// Loads a script and returns its module; `None` if that fails.
pub(crate) async fn import(script: &str) -> Option<JsValue> {
    let loader = SCRIPT_LOADER.with_borrow(Clone::clone)?;
    let module = loader.call1(&JsValue::NULL, &script.into()).ok()?;
    module.dyn_into::<Promise>().ok()?.await.ok()
}

/// Calls an async function in `static/products.js`, which loads the tools binary. Returns the function's result, or an empty string if the result is
/// not a string.
///
/// # Errors
/// The sentence that it rejects with, or else a failed download.
pub(crate) async fn call_tools(name: &str, argument: &JsValue) -> Result<String, String> {
    call("products", name, argument).await
}

/// Like [`call_tools`], for a function of any script.
pub(crate) async fn call(script: &str, name: &str, argument: &JsValue) -> Result<String, String> {
    let module = import(script).await.unwrap_or_default();
    let promise = Reflect::get(&module, &name.into())
        .and_then(JsCast::dyn_into::<Function>)
        .and_then(|function| function.call1(&JsValue::NULL, argument));
    let result = match promise {
        Ok(promise) => promise.unchecked_into::<Promise>().await,
        Err(error) => Err(error),
    };
    match result {
        Ok(text) => Ok(text.as_string().unwrap_or_default()),
        Err(error) => Err(match error.as_string() {
            Some(sentence) => sentence,
            None => super::download::explain_tools_failure("This feature").await + ".",
        }),
    }
}

/// Returns the `(path, value)` settings that a custom element from `static/products.js` reports with its `change` event.
pub(crate) fn settings_of(event: &web_sys::Event) -> Vec<(String, String)> {
    let texts = texts_of(event, "settings");
    texts.as_chunks::<2>().0.iter().cloned().map(Into::into).collect()
}

/// Reads an array of strings from a property of the event's target.
pub fn texts_of(event: &web_sys::Event, property: &str) -> Vec<String> {
    let property_value =
        event.target().and_then(|element| Reflect::get(&element, &property.into()).ok());
    let list = property_value.and_then(|value| value.dyn_into::<Array>().ok());
    let texts = list.as_ref().map_or_default(Array::to_vec);
    texts.iter().filter_map(JsValue::as_string).collect()
}
