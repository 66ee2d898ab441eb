//! The worker's end of the protocol.

use js_sys::Array;
use serde::Serialize;
use serde::de::DeserializeOwned;
use wasm_bindgen::prelude::Closure;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{DedicatedWorkerGlobalScope, MessageEvent};

use super::protocol;

fn worker_scope() -> DedicatedWorkerGlobalScope {
    js_sys::global().unchecked_into()
}

/// Sends a message with one field to the page, and transfers ownership of `buffers`.
pub fn post(name: &str, value: &JsValue, buffers: &Array) {
    // Posting plain data cannot fail.
    let _ = worker_scope().post_message_with_transfer(&protocol::message(name, value), buffers);
}

/// Passes each message from the page to `receive`, and reports panics to the page.
pub fn listen(mut receive: impl FnMut(&JsValue) + 'static) {
    std::panic::set_hook(Box::new(|panic| {
        post("error", &panic.to_string().into(), &Array::new());
    }));
    let listener = Closure::<dyn FnMut(_)>::new(move |event: MessageEvent| receive(&event.data()));
    worker_scope().set_onmessage(Some(listener.into_js_value().unchecked_ref()));
    post("ready", &JsValue::TRUE, &Array::new());
}

/// Handles requests in order, and sends each response.
pub fn serve<Q: DeserializeOwned, R: Serialize>(mut handle: impl FnMut(Q) -> Option<R> + 'static) {
    listen(move |message| {
        if let Some(response) = protocol::read(message, "request").and_then(&mut handle) {
            post("response", &protocol::pack(&response), &Array::new());
        }
    });
}
