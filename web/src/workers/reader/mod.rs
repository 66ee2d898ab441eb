//! A worker that answers scenario queries for the inspector, workspace, comparison and studies. It starts on first use
//! and is separate from the simulation worker, so queries and runs do not block each other. If it fails, the page
//! evaluates the pending queries itself.

pub(crate) mod hook;
mod policy_controls;
mod primary;
pub mod queries;
#[cfg(test)]
mod tests;
pub mod variables;

use std::any::Any;
use std::cell::RefCell;
use std::collections::VecDeque;

use netsplit_session::session::Documents;
use wasm_bindgen::JsValue;

use super::client::{Client, Event, Service};
use super::protocol::{self, Packed};
use super::{program, server};
use crate::browser;
use queries::{AnyQuery, Query};

thread_local! {
    static READER: RefCell<QueryWorker> = RefCell::default();
}

#[derive(Default)]
struct QueryWorker {
    client: Option<Client<QueryWorker>>,
    /// The unanswered queries, oldest first.
    pending: VecDeque<PendingQuery>,
}

struct PendingQuery {
    query: AnyQuery,
    resolve: Box<dyn FnOnce(Packed)>,
}

impl Service for QueryWorker {
    type Request = AnyQuery;
    type Response = Packed;

    fn program() -> JsValue {
        program::program("startReader")
    }

    fn encode(request: &AnyQuery) -> JsValue {
        protocol::request(request)
    }

    fn decode(response: &JsValue) -> Option<Packed> {
        protocol::unpack(response)
    }
}

/// The entry point of the worker.
pub fn start_reader() {
    let documents = Documents::default();
    server::serve(move |query: AnyQuery| Some(query.answer(&documents)));
}

/// Sends a query; `resolve` receives its result.
pub fn ask<Q: Query>(query: Q, resolve: impl FnOnce(Q::Answer) + 'static) {
    let resolve = Box::new(|result: Packed| resolve(result.unpack().unwrap_or_default()));
    let query = query.into();
    READER.with_borrow_mut(|reader| reader.send(PendingQuery { query, resolve }));
}

/// Sends a slow query to a new worker, which ends when the returned value is dropped. If the worker fails, `resolve` receives the default result.
pub(crate) fn ask_separately<Q: Query>(
    query: Q,
    resolve: impl Fn(Q::Answer) + 'static,
) -> Box<dyn Any> {
    let client = Client::<QueryWorker>::start(None, move |event| match event {
        Event::Response(result) => resolve(result.unpack().unwrap_or_default()),
        Event::Failed(_) => resolve(Q::Answer::default()),
        Event::Ready | Event::Progress(_) | Event::Unneeded => {}
    });
    client.request(&query.into());
    Box::new(client)
}

impl QueryWorker {
    fn send(&mut self, pending: PendingQuery) {
        let start = || Client::start(None, receive);
        self.client.get_or_insert_with(start).request(&pending.query);
        self.pending.push_back(pending);
        self.update_watchdog();
    }

    /// Enables the watchdog and sets `data-reading` on the root element while any query is pending.
    fn update_watchdog(&self) {
        let has_pending = !self.pending.is_empty();
        self.client.as_ref().inspect(|client| client.set_expects_response(has_pending));
        // Cannot fail: the attribute name is valid.
        let _ = browser::root().toggle_attribute_with_force("data-reading", has_pending);
    }
}

fn receive(event: Event<Packed>) {
    match event {
        Event::Ready | Event::Progress(_) => {}
        Event::Response(result) => {
            if let Some(oldest) = READER.with_borrow_mut(|reader| reader.pending.pop_front()) {
                (oldest.resolve)(result);
            }
        }
        // Evaluate the pending queries on the main thread. The next query starts a new worker.
        Event::Failed(_) | Event::Unneeded => {
            let documents = Documents::default();
            for PendingQuery { query, resolve } in READER.take().pending {
                resolve(query.answer(&documents));
            }
        }
    }
    READER.with_borrow(QueryWorker::update_watchdog);
}
