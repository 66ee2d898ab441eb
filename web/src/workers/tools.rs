//! The worker client for the dialogs that are written in JavaScript. `static/tools-worker.js` serves their requests.

use std::cell::RefCell;
use std::collections::VecDeque;
use std::rc::Rc;

use js_sys::{Function, Promise};
use netsplit_base::params::capital;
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

/// The callbacks of an open request.
struct Pending {
    resolve: Function,
    reject: Function,
    progress: Option<Function>,
}

#[derive(Default)]
struct Requests {
    client: Option<Client<Tools>>,
    open: VecDeque<Pending>,
}

/// A worker that starts with its first request, and again after a failure or a cancellation.
pub struct ToolsClient {
    name: String,
    requests: Rc<RefCell<Requests>>,
}

impl ToolsClient {
    /// A client without a running worker. Error messages call the tool `name`.
    pub fn new(name: String) -> Self {
        Self {
            name,
            requests: Rc::default(),
        }
    }

    /// Sends a request. The promise rejects with a sentence.
    pub fn request(&self, request: &JsValue, mut progress: Option<Function>) -> Promise {
        let (weak, mut requests) = (Rc::downgrade(&self.requests), self.requests.borrow_mut());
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
            requests.open.push_back(Pending {
                resolve,
                reject,
                progress,
            });
        })
    }

    /// Cancels all open requests. Their promises never settle.
    pub fn cancel(&self) {
        self.requests.take();
    }
}

fn receive(requests: &RefCell<Requests>, name: &str, event: Event<JsValue>) {
    let call = |function: &Function, value: &JsValue| drop(function.call1(&JsValue::NULL, value));
    match event {
        Event::Ready | Event::Unneeded => {}
        Event::Progress(value) => {
            let progress = requests
                .borrow()
                .open
                .front()
                .and_then(|request| request.progress.clone());
            progress.inspect(|progress| call(progress, &value));
        }
        Event::Response(value) => {
            let oldest = requests.borrow_mut().open.pop_front();
            oldest.inspect(|oldest| call(&oldest.resolve, &value));
        }
        Event::Failed(failure) => {
            let (name, open) = (name.to_owned(), requests.take().open);
            js_sys::futures::spawn_local(async move {
                let reason = failure.explain(&name).await;
                let message = JsValue::from(match failure {
                    Failure::Reported(_) => reason,
                    Failure::NotLoaded => format!("{}.", capital(&reason)),
                    _ => format!("The analysis was stopped: {reason}."),
                });
                for pending in open {
                    call(&pending.reject, &message);
                }
            });
        }
    }
}
