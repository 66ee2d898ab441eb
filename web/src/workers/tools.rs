//! The worker client for the dialogs that are written in JavaScript. `static/tools-worker.js` serves their requests.

use std::cell::RefCell;
use std::collections::VecDeque;
use std::rc::Rc;

use js_sys::{Function, Promise};
use netsplit_base::params::capitalize;
use wasm_bindgen::JsValue;

use super::client::{Client, Event, Failure, Service};
use super::program;

struct Tools;

impl Service for Tools {
    type Request = JsValue;
    type Response = JsValue;

    fn program() -> JsValue {
        program::tools_script()
    }

    fn encode(request: &JsValue) -> JsValue {
        request.clone()
    }

    fn decode(response: &JsValue) -> Option<JsValue> {
        Some(response.clone())
    }
}

/// The callbacks of a pending request.
struct PendingRequest {
    resolve: Function,
    reject: Function,
    on_progress: Option<Function>,
}

#[derive(Default)]
struct Requests {
    client: Option<Client<Tools>>,
    pending: VecDeque<PendingRequest>,
}

/// A worker that starts with its first request, and again after a failure or a cancellation.
pub struct ToolsClient {
    name: String,
    requests: Rc<RefCell<Requests>>,
}

impl ToolsClient {
    /// Creates a client without starting its worker. `name` identifies the tool in error messages.
    pub fn new(name: String) -> Self {
        Self { name, requests: Rc::default() }
    }

    /// Sends a request. On failure, the promise rejects with a message for the user.
    pub fn request(&self, request: &JsValue, mut progress: Option<Function>) -> Promise {
        let weak = Rc::downgrade(&self.requests);
        let mut requests = self.requests.borrow_mut();
        let name = self.name.clone();
        let notify = move |event| {
            if let Some(requests) = weak.upgrade() {
                receive(&requests, &name, event);
            }
        };
        let start = || Client::start(None, notify);
        requests.client.get_or_insert_with(start).request(request);
        Promise::new(&mut |resolve, reject| {
            let progress = progress.take();
            requests.pending.push_back(PendingRequest { resolve, reject, on_progress: progress });
        })
    }

    /// Cancels all pending requests. Their promises never settle.
    pub fn cancel(&self) {
        self.requests.take();
    }
}

fn receive(requests: &RefCell<Requests>, name: &str, event: Event<JsValue>) {
    let call = |function: &Function, value: &JsValue| drop(function.call1(&JsValue::NULL, value));
    match event {
        Event::Ready | Event::Unneeded => {}
        Event::Progress(value) => {
            let progress =
                requests.borrow().pending.front().and_then(|request| request.on_progress.clone());
            progress.inspect(|progress| call(progress, &value));
        }
        Event::Response(value) => {
            let oldest = requests.borrow_mut().pending.pop_front();
            oldest.inspect(|oldest| call(&oldest.resolve, &value));
        }
        Event::Failed(failure) => {
            let name = name.to_owned();
            let pending_requests = requests.take().pending;
            js_sys::futures::spawn_local(async move {
                let reason = failure.explain(&name).await;
                let message = JsValue::from(match failure {
                    Failure::Reported(_) => reason,
                    Failure::NotLoaded => format!("{}.", capitalize(&reason)),
                    _ => format!("The analysis was stopped: {reason}."),
                });
                for pending in pending_requests {
                    call(&pending.reject, &message);
                }
            });
        }
    }
}
