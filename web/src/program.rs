//! The program itself, as the page hands it on to its worker: loaded and compiled once.

use js_sys::Object;
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

use crate::protocol::set;

#[wasm_bindgen]
extern "C" {
    /// Address of the JavaScript around the program.
    #[wasm_bindgen(thread_local_v2, js_namespace = ["import", "meta"], js_name = url)]
    static ADDRESS: JsValue;
}

/// The script that starts a worker, with the name of the build: a browser may have cached the script of another one.
pub fn boot() -> String {
    let build = option_env!("NETSPLIT_BUILD").unwrap_or(env!("CARGO_PKG_VERSION"));
    format!("./worker-boot.js?{build}")
}

/// A script that starts the same worker from anywhere: a frame of an opaque origin cannot start the usual one. Messages that
/// the page sends before the real script listens are kept for it.
pub fn boot_from_afar(home: &str) -> String {
    let script = format!("{home}{}", boot().trim_start_matches("./"));
    let script = serde_json::Value::from(script);
    format!(
        "const early = []; self.onmessage = (event) => early.push(event); \
         import({script}).then(() => early.forEach((event) => self.onmessage(event)));"
    )
}

/// Message that this script waits for: the address of the program's JavaScript, its compiled module, and the function that starts the worker.
pub fn program(start: &str) -> JsValue {
    let program = Object::new();
    ADDRESS.with(|address| set(&program, "address", address));
    set(&program, "module", &wasm_bindgen::module());
    set(&program, "start", &start.into());
    program.into()
}
