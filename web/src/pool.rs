//! Samplers beside each other: each gets another run when it has done one, until nothing is left to do or the pool is dropped.

use std::cell::RefCell;
use std::rc::{Rc, Weak};

use web_sys::{MessageEvent, Worker};
use yew::Callback;

use crate::protocol::{self, Heard};
use crate::sampler::{Done, Order};
use crate::{browser, engine, program};

/// The most samplers at once.
const MOST: f64 = 4.0;

/// The reason that a task gets if the first sampler cannot start.
const NOT_LOADED: &str =
    "the analysis tools could not be downloaded. Check your network connection and try again";

/// Work that samplers share.
pub trait Task {
    /// The order that each sampler gets first.
    fn brief(&self) -> Order;
    /// The next order for the first sampler or for another; `None` if there is none now. There may be more after the next answer.
    fn next(&mut self, is_first: bool) -> Option<Order>;
    /// Takes an answer.
    fn take(&mut self, done: Done);
    /// No more answers will come, and why.
    fn fail(&mut self, why: &str);
    /// Nobody waits for more.
    fn cancel(&mut self);
    /// True if nothing more will come.
    fn is_over(&self) -> bool;
    /// Its state in a sentence; `current` if the scenario is still the one that was asked about.
    fn says(&self, current: bool) -> String;
    /// Runs that have ended, and all that there may be.
    fn runs(&self) -> (usize, usize);
}

/// Samplers that share a task; they end with it.
pub struct Pool(Rc<RefCell<Desk>>);

struct Desk {
    samplers: Vec<Worker>,
    /// Those for whom there was nothing to do.
    idle: Vec<Worker>,
    task: Rc<RefCell<dyn Task>>,
    tell: Callback<()>,
    /// True until the first sampler has loaded the tools binary. The others start then, so that it is downloaded once.
    is_loading: bool,
}

impl Pool {
    /// Begins a task; `tell` hears of each step of it.
    pub fn start(task: Rc<RefCell<dyn Task>>, tell: Callback<()>) -> Self {
        let desk = Rc::new(RefCell::new(Desk {
            samplers: Vec::new(),
            idle: Vec::new(),
            task,
            tell,
            is_loading: true,
        }));
        employ(&desk);
        Self(desk)
    }

    /// True while the tools binary is being downloaded and compiled.
    pub fn is_loading(&self) -> bool {
        self.0.borrow().is_loading
    }
}

impl Drop for Pool {
    fn drop(&mut self) {
        self.0.borrow_mut().dismiss();
    }
}

/// Starts the samplers after the first.
fn employ_others(desk: &Rc<RefCell<Desk>>) {
    // A processor is left to the page.
    let processors = browser::window().navigator().hardware_concurrency();
    for _ in 1..(processors - 1.0).clamp(1.0, MOST) as u32 {
        employ(desk);
    }
}

/// Gives the program to one more sampler.
fn employ(desk: &Rc<RefCell<Desk>>) {
    let Some(sampler) = engine::hire() else {
        return fail(
            &Rc::downgrade(desk),
            "this browser blocks Web Workers on this page",
        );
    };
    let (heard, failed, own) = (Rc::downgrade(desk), Rc::downgrade(desk), sampler.clone());
    let hear = move |event| hear(&heard, &own, &event);
    let fail = move || fail(&failed, "a Web Worker stopped with an error");
    engine::instruct(&sampler, &program::tools("startSampler"), hear, fail);
    desk.borrow_mut().samplers.push(sampler);
}

fn hear(desk: &Weak<RefCell<Desk>>, sampler: &Worker, event: &MessageEvent) {
    let Some(known) = desk.upgrade() else {
        return;
    };
    match Heard::read(&event.data()) {
        Some(Heard::Hello) => {
            let brief = known.borrow().task.borrow().brief();
            post(sampler, &brief);
            known.borrow_mut().send(sampler.clone());
            if std::mem::take(&mut known.borrow_mut().is_loading) {
                employ_others(&known);
                let tell = known.borrow().tell.clone();
                tell.emit(());
            }
        }
        Some(Heard::Broken(_)) if known.borrow().is_loading => fail(desk, NOT_LOADED),
        Some(Heard::Broken(why)) => fail(desk, &why),
        Some(Heard::Responses(_)) => {}
        None => {
            if let Some(done) = protocol::done(&event.data()) {
                known.borrow().task.borrow_mut().take(done);
                known.borrow_mut().send_all(sampler);
                let tell = known.borrow().tell.clone();
                tell.emit(());
            }
        }
    }
}

fn fail(desk: &Weak<RefCell<Desk>>, why: &str) {
    if let Some(desk) = desk.upgrade() {
        desk.borrow_mut().dismiss();
        desk.borrow().task.borrow_mut().fail(why);
        let tell = desk.borrow().tell.clone();
        tell.emit(());
    }
}

fn post(sampler: &Worker, order: &Order) {
    // Plain data can always be sent.
    let _ = sampler.post_message(&protocol::ask(order));
}

impl Desk {
    /// Gives a sampler that is free the next order, if there is one.
    fn send(&mut self, sampler: Worker) {
        let is_first = self.samplers.first() == Some(&sampler);
        let order = self.task.borrow_mut().next(is_first);
        match order {
            Some(order) => post(&sampler, &order),
            None => self.idle.push(sampler),
        }
    }

    /// Gives orders to a sampler that is free now and to all who wait for one.
    fn send_all(&mut self, sampler: &Worker) {
        let idle = std::mem::take(&mut self.idle);
        for sampler in idle.into_iter().chain([sampler.clone()]) {
            self.send(sampler);
        }
    }

    fn dismiss(&mut self) {
        self.idle.clear();
        for sampler in self.samplers.drain(..) {
            engine::dismiss(&sampler);
        }
    }
}
