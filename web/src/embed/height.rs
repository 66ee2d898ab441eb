//! Resize messages to the parent page.

use js_sys::{Object, Reflect};
use wasm_bindgen::JsValue;

use crate::browser::window;

/// Posts the preferred height to the parent page, in Netsplit's and Embedly's formats.
pub(crate) fn post_height(height: f64) {
    let Ok(Some(parent)) = window().parent() else {
        return;
    };
    let resize_message = Object::new();
    // Cannot fail on a new plain object.
    let _ = Reflect::set(&resize_message, &"netsplit".into(), &"resize".into());
    let _ = Reflect::set(&resize_message, &"height".into(), &height.into());
    let embedly = Object::new();
    let _ = Reflect::set(&embedly, &"context".into(), &"iframe.resize".into());
    let _ = Reflect::set(&embedly, &"height".into(), &height.into());
    let embedly_json = js_sys::JSON::stringify(&embedly).map_or(JsValue::NULL, Into::into);
    // The target origin is `*` because any site may embed this page, and the height is not sensitive.
    let _ = parent.post_message(&resize_message, "*");
    let _ = parent.post_message(&embedly_json, "*");
}
