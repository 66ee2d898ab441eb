//! The main binary of the site. The page, its workers and the JavaScript API share it, so that a browser loads and compiles it once.
//!
//! All code reachable from an export adds to the initial download. Features that a lab does not need belong in the tools binary.

pub mod api;
pub mod block;
pub mod references;

use js_sys::{Function, Promise};
use netsplit_web::workers::search::{Search, SearchEvent, SearchPool, Target};
use netsplit_web::workers::tools::ToolsClient;
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

/// Does nothing. JavaScript starts the program by calling one of the exported entry points.
fn main() {}

/// See [`netsplit_web::open_page`].
#[wasm_bindgen(js_name = openPage, skip_typescript)]
pub fn open_page(worker: Option<web_sys::Worker>, import: Option<Function>) {
    netsplit_web::open_page(worker, import);
}

/// See [`netsplit_web::workers::session::server`].
#[wasm_bindgen(js_name = startWorker, skip_typescript)]
pub fn start_worker() {
    netsplit_web::workers::session::server::start_worker();
}

/// See [`netsplit_web::workers::reader`].
#[wasm_bindgen(js_name = startReader, skip_typescript)]
pub fn start_reader() {
    netsplit_web::workers::reader::start_reader();
}

/// See [`netsplit_web::workers::surveyor`].
#[wasm_bindgen(js_name = startSurveyor, skip_typescript)]
pub fn start_surveyor() {
    netsplit_web::workers::surveyor::start_surveyor();
}

/// See [`netsplit_web::workers::tools`].
#[wasm_bindgen(skip_typescript)]
pub struct ToolsWorker(ToolsClient);

#[wasm_bindgen]
impl ToolsWorker {
    /// Creates a client without starting its worker.
    #[wasm_bindgen(constructor)]
    pub fn new(name: String) -> Self {
        Self(ToolsClient::new(name))
    }

    /// Sends a request.
    pub fn request(&self, request: &JsValue, progress: Option<Function>) -> Promise {
        self.0.request(request, progress)
    }

    /// Cancels all pending requests.
    pub fn cancel(&self) {
        self.0.cancel();
    }
}

/// The search of Find a fix. `free` cancels it.
#[wasm_bindgen(skip_typescript)]
pub struct FixSearch {
    _pool: SearchPool,
}

#[wasm_bindgen]
impl FixSearch {
    /// See [`SearchPool::prefetch`].
    pub fn prefetch() {
        SearchPool::prefetch();
    }

    /// Starts the search. It passes its number of runs to `progress`, and then its answer to `resolve`, or a message to `reject`.
    #[wasm_bindgen(constructor)]
    pub fn new(
        scenario: String,
        seed: u32,
        tile: Option<String>,
        progress: Function,
        resolve: Function,
        reject: Function,
    ) -> Self {
        let notify = move |event| {
            let (callback, value) = match event {
                SearchEvent::Progress(so_far) => (&progress, so_far.job_count.into()),
                SearchEvent::Finished(Ok(answer)) => (&resolve, answer.into()),
                SearchEvent::Finished(Err(message)) => (&reject, message.into()),
            };
            drop(callback.call1(&JsValue::NULL, &value));
        };
        let search = Search { scenario, seed, target: Target::Fix(tile) };
        Self { _pool: SearchPool::start(search, notify.into()) }
    }
}
