//! The tools binary.

use netsplit_tools as _;
use wasm_bindgen::prelude::wasm_bindgen;

/// Does nothing: JavaScript calls the exported functions.
fn main() {}

/// See [`netsplit_worker::sampler`].
#[wasm_bindgen(js_name = startSampler, skip_typescript)]
pub fn start_sampler() {
    netsplit_worker::sampler::start_sampler();
}
