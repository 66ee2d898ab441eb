//! The tools binary.

use js_sys::Array;
use netsplit_worker::search::{Channel, Replica, SearchRequest, SearchResponse};
use netsplit_worker::{protocol, server};
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

/// Does nothing: JavaScript calls the exported functions.
fn main() {}

/// See [`netsplit_worker::sampler`].
#[wasm_bindgen(js_name = startSampler, skip_typescript)]
pub fn start_sampler() {
    netsplit_worker::sampler::start_sampler();
}

#[wasm_bindgen(raw_module = "./mailbox.js")]
extern "C" {
    fn open(exports: JsValue);
    /// It has no arguments and no result, so it is imported without glue code. A stack with a JavaScript frame cannot be suspended.
    fn wait();
    fn take() -> JsValue;
}

/// The messages of `static/mailbox.js`.
struct Mailbox;

impl Channel for Mailbox {
    fn send(&self, response: SearchResponse) {
        let is_progress = matches!(response, SearchResponse::Progress(_));
        let name = if is_progress { "progress" } else { "response" };
        server::post(name, &protocol::pack(&response), &Array::new());
    }

    fn receive(&self) -> Option<SearchRequest> {
        wait();
        protocol::read(&take(), "request")
    }
}

/// The entry point of a worker of [`netsplit_worker::search`].
#[wasm_bindgen(js_name = startSearch, skip_typescript)]
pub fn start_search() {
    server::report_panics();
    open(wasm_bindgen::exports());
}

/// The mailbox calls it with the first message.
#[wasm_bindgen(js_name = serveSearch, skip_typescript)]
pub fn serve_search() {
    Replica::serve(&Mailbox, netsplit_tools::fixes::run);
}
