//! A pool of workers that run simulations in parallel, one job at a time each: those of a study or a search, the cells of the weak points, or the seeds of a finding.

use std::cell::RefCell;
use std::rc::Rc;

use wasm_bindgen::JsValue;
use yew::Callback;

use super::client::{Client, Event, Service};
use super::sampler::{Sampler, SamplerRequest, SamplerResponse};
use super::{program, protocol};
use crate::browser;

impl Service for Sampler {
    type Request = SamplerRequest;
    type Response = SamplerResponse;

    fn program() -> JsValue {
        program::tools("startSampler")
    }

    fn encode(request: &SamplerRequest) -> JsValue {
        protocol::request(request)
    }

    fn decode(response: &JsValue) -> Option<SamplerResponse> {
        protocol::unpack(response)
    }
}

const MAX_WORKERS: usize = 4;

/// The number of workers that have a core of their own, if others keep `busy_cores`.
pub(crate) fn spare_cores(busy_cores: usize) -> usize {
    let cores = browser::window().navigator().hardware_concurrency() as usize;
    cores.saturating_sub(busy_cores).min(MAX_WORKERS)
}

/// Work that is distributed over the workers of a pool.
pub(crate) trait Jobs<S: Service> {
    /// The first request to each worker.
    fn setup_request(&self) -> Option<S::Request> {
        None
    }
    /// The most workers. By default, one core is left for the page.
    fn worker_count(&self) -> usize {
        spare_cores(1)
    }
    /// Returns the next request for the idle worker with this index. `None` is not final: a later response may make more work available.
    fn next(&mut self, worker: usize) -> Option<S::Request>;
    /// Records a response.
    fn take(&mut self, done: S::Response);
    /// Stops the work after a worker failure.
    fn fail(&mut self, why: &str);
}

/// The jobs of a study.
pub(crate) trait Task: Jobs<Sampler> {
    /// Cancels the task.
    fn cancel(&mut self);
    /// True if the task has finished, failed or been cancelled.
    fn is_over(&self) -> bool;
    /// The status message. `current` is false if the scenario has changed since the task started.
    fn status(&self, current: bool) -> String;
    /// The completed and maximum numbers of runs.
    fn runs(&self) -> (usize, usize);
}

/// Workers that share a task. Dropping the pool cancels them.
pub(crate) struct Pool<S: Service = Sampler>(Rc<RefCell<Workers<S>>>);

struct Workers<S: Service> {
    clients: Vec<Client<S>>,
    /// Indices of the clients without a job.
    idle: Vec<usize>,
    task: Rc<RefCell<dyn Jobs<S>>>,
    on_change: Callback<()>,
}

impl<S: Service> Pool<S> {
    /// Starts a task, and calls `on_change` after each of its results.
    pub(crate) fn start(task: Rc<RefCell<dyn Jobs<S>>>, on_change: Callback<()>) -> Self {
        let pool = Self(Rc::new(RefCell::new(Workers {
            clients: Vec::new(),
            idle: Vec::new(),
            task,
            on_change,
        })));
        pool.add_worker(0);
        pool
    }

    /// True while the tools binary is being downloaded and compiled.
    pub(crate) fn is_loading(&self) -> bool {
        let workers = self.0.borrow();
        workers.clients.first().is_some_and(|client| !client.is_ready())
    }

    /// Offers the idle workers the jobs that the task has gained.
    pub(crate) fn wake(&self) {
        self.0.borrow_mut().assign_jobs();
    }

    fn add_worker(&self, index: usize) {
        let weak = Rc::downgrade(&self.0);
        let client = Client::start(None, move |event| {
            if let Some(workers) = weak.upgrade() {
                Self(workers).receive(index, event);
            }
        });
        let mut workers = self.0.borrow_mut();
        if let Some(request) = workers.task.borrow().setup_request() {
            client.request(&request);
        }
        workers.clients.push(client);
    }

    fn receive(&self, index: usize, event: Event<S::Response>) {
        // Start the other workers once the first worker is ready, so that the binary is downloaded only once.
        if index == 0 && matches!(event, Event::Ready) {
            let count = self.0.borrow().task.borrow().worker_count();
            (1..count).for_each(|index| self.add_worker(index));
        }
        self.0.borrow_mut().update(index, event);
        let on_change = self.0.borrow().on_change.clone();
        on_change.emit(());
    }
}

impl<S: Service> Workers<S> {
    fn update(&mut self, index: usize, event: Event<S::Response>) {
        match event {
            Event::Ready => {}
            Event::Unneeded => return,
            Event::Progress(result) => return self.task.borrow_mut().take(result),
            Event::Response(result) => self.task.borrow_mut().take(result),
            Event::Failed(failure) => {
                self.clients.clear();
                self.idle.clear();
                let task = Rc::clone(&self.task);
                let on_change = self.on_change.clone();
                return js_sys::futures::spawn_local(async move {
                    let reason = failure.explain("the analysis tools").await;
                    task.borrow_mut().fail(&reason);
                    on_change.emit(());
                });
            }
        }
        self.idle.push(index);
        self.assign_jobs();
    }

    fn assign_jobs(&mut self) {
        let mut task = self.task.borrow_mut();
        self.idle.retain(|&index| {
            let job = task.next(index);
            job.inspect(|job| self.clients[index].request(job)).is_none()
        });
    }
}
