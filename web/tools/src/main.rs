//! The tools binary.

use wasm_bindgen::prelude::wasm_bindgen;
// Links the library's exports.
use netsplit_tools as _;

/// Does nothing: JavaScript calls the exported functions.
fn main() {}

/// See [`netsplit_worker::sampler`].
#[wasm_bindgen(js_name = startSampler, skip_typescript)]
pub fn start_sampler() {
    netsplit_worker::sampler::start_sampler();
}
