//! Starts workers. The page passes its compiled WebAssembly module to them, so that it is compiled only once.

use js_sys::Object;
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;
use web_sys::{Worker, WorkerOptions, WorkerType};

use super::protocol::set;
use crate::browser::{self, address, host};

#[wasm_bindgen]
extern "C" {
    /// URL of the JavaScript glue code.
    #[wasm_bindgen(thread_local_v2, js_namespace = ["import", "meta"], js_name = url)]
    static ADDRESS: JsValue;
}

/// URL of the worker's boot script, with the build id for cache busting.
pub fn boot() -> String {
    let build = option_env!("NETSPLIT_BUILD").unwrap_or(env!("CARGO_PKG_VERSION"));
    format!("./worker-boot.js?{build}")
}

/// An inline boot script for frames with an opaque origin, which cannot start a worker from the site's URL. It buffers
/// messages until the real script has loaded.
pub fn opaque_origin_boot(base_url: &str) -> String {
    let script = format!("{base_url}{}", boot().trim_start_matches("./"));
    let script = serde_json::Value::from(script);
    format!(
        "const early = []; self.onmessage = (event) => early.push(event); \
         import({script}).then(() => early.forEach((event) => self.onmessage(event)));"
    )
}

/// The boot message: the URL of the glue code, the compiled module and the name of the entry point.
pub fn program(entry_point: &str) -> JsValue {
    ADDRESS.with(|address| boot_message(address, &wasm_bindgen::module(), entry_point))
}

/// The boot message for the tools binary, which the worker downloads.
pub fn tools(entry_point: &str) -> JsValue {
    let stem = address::base() + &tools_name();
    let [address, module] = [".js", "_bg.wasm"].map(|suffix| format!("{stem}{suffix}").into());
    boot_message(&address, &module, entry_point)
}

/// The boot message for `static/tools-worker.js`, which wraps the tools binary.
pub fn tools_script() -> JsValue {
    let base = address::base();
    let name = tools_name();
    let address = format!("{base}tools-worker.js?{name}");
    boot_message(&address.into(), &format!("{base}{name}_bg.wasm").into(), "start")
}

fn tools_name() -> String {
    let script = browser::find("script[data-tools]");
    let name = script.and_then(|script| script.get_attribute("data-tools"));
    name.unwrap_or_default()
}

fn boot_message(address: &JsValue, module: &JsValue, entry_point: &str) -> JsValue {
    let program = Object::new();
    set(&program, "address", address);
    set(&program, "module", module);
    set(&program, "start", &entry_point.into());
    program.into()
}

/// Starts a worker. Returns `None` if the browser blocks it.
pub(crate) fn spawn() -> Option<Worker> {
    if host::is_present() {
        return host::call("spawn", &JsValue::NULL).map(Worker::from);
    }
    if browser::window().origin() == "null" {
        let script = opaque_origin_boot(&address::base());
        return browser::with_object_url(&script, "text/javascript", |address| {
            Worker::new(address).ok()
        });
    }
    let options = WorkerOptions::new();
    options.set_type(WorkerType::Module);
    Worker::new_with_options(&boot(), &options).ok()
}
