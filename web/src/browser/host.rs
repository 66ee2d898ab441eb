//! The interface to `web/element/frame/engine.js`, the script that hosts an embed in `<netsplit-lab>` or in a downloaded file.
//!
//! A hosted embed takes its link and its workers from the host, and may grow to the height of its content.

use js_sys::{Function, Reflect};
use wasm_bindgen::{JsCast, JsValue};

/// A property of the host; `None` if there is no host.
pub(crate) fn property(name: &str) -> Option<JsValue> {
    let host = Reflect::get(&js_sys::global(), &"netsplitHost".into()).ok();
    Reflect::get(&host.filter(JsValue::is_object)?, &name.into()).ok()
}

pub(crate) fn is_present() -> bool {
    property("query").is_some()
}

pub(crate) fn string_property(name: &str) -> Option<String> {
    property(name)?.as_string()
}

/// Calls a function of the host; `None` if it is absent or throws.
pub(crate) fn call(name: &str, argument: &JsValue) -> Option<JsValue> {
    let function: Function = property(name)?.dyn_into().ok()?;
    function.call1(&JsValue::NULL, argument).ok()
}
