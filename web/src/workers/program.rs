//! The program itself, as the page hands it on to its worker: loaded and compiled once.

use js_sys::Object;
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;
use web_sys::{Worker, WorkerOptions, WorkerType};

use super::protocol::set;
use crate::browser::{self, address};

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
    ADDRESS.with(|address| message(address, &wasm_bindgen::module(), start))
}

/// The same for a function of the tools binary. The message has the address of the module, which the worker downloads.
pub fn tools(start: &str) -> JsValue {
    let stem = address::base() + &tools_name();
    let [address, module] = [".js", "_bg.wasm"].map(|suffix| format!("{stem}{suffix}").into());
    message(&address, &module, start)
}

/// The same for `static/tools-worker.js`, which wraps the tools binary.
pub fn tools_script() -> JsValue {
    let (base, name) = (address::base(), tools_name());
    let address = format!("{base}tools-worker.js?{name}");
    message(
        &address.into(),
        &format!("{base}{name}_bg.wasm").into(),
        "start",
    )
}

fn tools_name() -> String {
    let script = browser::find("script[data-tools]");
    let name = script.and_then(|script| script.get_attribute("data-tools"));
    name.unwrap_or_default()
}

fn message(address: &JsValue, module: &JsValue, start: &str) -> JsValue {
    let program = Object::new();
    set(&program, "address", address);
    set(&program, "module", module);
    set(&program, "start", &start.into());
    program.into()
}

/// A new worker, if the browser allows one here.
pub(crate) fn spawn() -> Option<Worker> {
    if browser::window().origin() == "null" {
        let script = boot_from_afar(&address::base());
        return browser::for_a_while(&script, "text/javascript", |address| {
            Worker::new(address).ok()
        });
    }
    let options = WorkerOptions::new();
    options.set_type(WorkerType::Module);
    Worker::new_with_options(&boot(), &options).ok()
}
