//! Resize messages to the parent page.

use js_sys::{Object, Reflect};
use wasm_bindgen::JsValue;

use crate::browser::window;

/// The height that an embed asks for, in pixels, unless its content needs more. `embed.js` starts with the same.
pub(crate) const DEFAULT_HEIGHT: f64 = 560.0;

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
    let words = js_sys::JSON::stringify(&embedly).map_or(JsValue::NULL, Into::into);
    // Any page may embed this one, and a height is no secret.
    let _ = parent.post_message(&resize_message, "*");
    let _ = parent.post_message(&words, "*");
}
