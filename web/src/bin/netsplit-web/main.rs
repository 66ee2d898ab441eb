//! The main binary of the site. The page, its workers and the JavaScript API share it, so that a browser loads and compiles it once.
//!
//! Everything that an export reaches is part of the first download. Features that a lab does not need belong in the tools binary.

pub mod api;
pub mod references;

use wasm_bindgen::prelude::wasm_bindgen;

/// Does nothing: loading the program starts nothing. JavaScript calls the entry that it needs.
fn main() {}

/// See [`netsplit_web::open_page`].
#[wasm_bindgen(js_name = openPage, skip_typescript)]
pub fn open_page(worker: Option<web_sys::Worker>, import: Option<js_sys::Function>) {
    netsplit_web::open_page(worker, import);
}

/// See [`netsplit_web::worker`].
#[wasm_bindgen(js_name = startWorker, skip_typescript)]
pub fn start_worker() {
    netsplit_web::worker::start_worker();
}

/// See [`netsplit_web::reader`].
#[wasm_bindgen(js_name = startReader, skip_typescript)]
pub fn start_reader() {
    netsplit_web::reader::start_reader();
}
