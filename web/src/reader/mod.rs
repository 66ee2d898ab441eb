//! A worker that looks into scenarios for the tools of the page: inspector, editor, comparison and studies.
//!
//! It is started by the first query, and keeps nothing that a query does not bring. As a worker of its own it never waits for a run,
//! and no run waits for it. Where it fails, the page answers in its place.

pub mod queries;
#[cfg(test)]
mod tests;
pub mod variables;

use std::cell::RefCell;
use std::collections::VecDeque;

use gloo_timers::callback::Timeout;
use netsplit_core::session::Documents;
use web_sys::{MessageEvent, Worker};

use crate::protocol::{self, Heard, Packed};
use crate::{browser, engine, program, worker};
use queries::{AnyQuery, Query};

thread_local! {
    static LINE: RefCell<Line> = RefCell::default();
}

/// The page's side of the reader.
#[derive(Default)]
struct Line {
    worker: Option<Worker>,
    /// True once it has said hello; nothing is sent before that.
    greeted: bool,
    /// Queries without an answer, in the order in which they will get one.
    open: VecDeque<Asked>,
    watch: Option<Timeout>,
}

struct Asked {
    query: AnyQuery,
    take: Box<dyn FnOnce(Packed)>,
}

/// Starts the worker: from here on it listens.
pub fn start_reader() {
    let documents = Documents::default();
    worker::serve(move |query: AnyQuery| Some(query.answer(&documents)));
}

/// Asks the reader; `take` gets the answer.
pub fn ask<Q: Query>(query: Q, take: impl FnOnce(Q::Answer) + 'static) {
    let take = Box::new(|answer: Packed| take(answer.unpack().unwrap_or_default()));
    let query = query.into();
    LINE.with_borrow_mut(|line| line.ask(Asked { query, take }));
}

impl Line {
    fn ask(&mut self, asked: Asked) {
        self.worker = self.worker.take().or_else(employ);
        self.post(&asked);
        self.open.push_back(asked);
        if self.open.len() == 1 {
            self.wait();
        }
    }

    fn post(&self, asked: &Asked) {
        if let Some(worker) = self.worker.as_ref().filter(|_| self.greeted) {
            // Plain data can always be sent.
            let _ = worker.post_message(&protocol::ask(&asked.query));
        }
    }

    fn greet(&mut self) {
        self.greeted = true;
        self.open.iter().for_each(|asked| self.post(asked));
    }

    /// Waits for the next answer, if one is owed. The root element says so, as it does of runs.
    fn wait(&mut self) {
        let is_owed = !self.open.is_empty();
        let patience = self.worker.as_ref().map_or(0, |_| engine::GIVEN_UP);
        self.watch = is_owed.then(|| Timeout::new(patience, stand_in));
        // An attribute with a plain name can always be set.
        let _ = browser::root().toggle_attribute_with_force("data-reading", is_owed);
    }
}

fn employ() -> Option<Worker> {
    let worker = engine::hire()?;
    let program = program::program("startReader");
    engine::instruct(&worker, &program, |event| hear(&event), stand_in);
    Some(worker)
}

fn hear(event: &MessageEvent) {
    match (Heard::read(&event.data()), protocol::done(&event.data())) {
        (Some(Heard::Hello), _) => LINE.with_borrow_mut(Line::greet),
        (_, Some(answer)) => deliver(answer),
        _ => stand_in(),
    }
}

fn deliver(answer: Packed) {
    if let Some(asked) = LINE.with_borrow_mut(|line| line.open.pop_front()) {
        LINE.with_borrow_mut(Line::wait);
        (asked.take)(answer);
    }
}

/// Answers in place of a worker that is gone. The next query starts another one.
fn stand_in() {
    let (gone, documents) = (LINE.take(), Documents::default());
    gone.worker.inspect(engine::dismiss);
    LINE.with_borrow_mut(Line::wait);
    for Asked { query, take } in gone.open {
        take(query.answer(&documents));
    }
}
