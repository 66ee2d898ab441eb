//! Runs an analysis on one thread, a few events at a time.

use std::cell::{Cell, RefCell, RefMut};
use std::pin::Pin;
use std::rc::Rc;

use netsplit_engine::simulation::Progress;

use super::{Batch, Executor, Job, Outcome, poll, yield_now};
use crate::experiment::store::{Detail, PlannedRun, RunStore, StoredRun};

/// What the analysis of a [`Task`] gets its runs from. It yields after each slice of a simulation.
#[derive(Default)]
pub struct Slices {
    /// The caller's store, during [`Task::advance`].
    store: RefCell<RunStore>,
    events: Cell<u32>,
    awaited_run: RefCell<Option<PlannedRun>>,
}

impl Slices {
    /// The store. It must be released before the next `await`.
    pub fn store(&self) -> RefMut<'_, RunStore> {
        self.store.borrow_mut()
    }

    /// A run with `detail`, from the store or else simulated. It must be released before the next `await`.
    pub async fn fetch(&self, run: &PlannedRun, detail: Detail) -> RefMut<'_, StoredRun> {
        while self.store().peek(&run.key, detail).is_none() {
            self.awaited_run.replace(Some(run.clone()));
            self.store().advance(run, detail, self.events.get());
            yield_now().await;
        }
        self.awaited_run.take();
        RefMut::map(self.store(), |store| store.complete(run, detail))
    }

    /// Completes a simulation that the store does not keep. `advance` simulates so many events.
    pub(crate) async fn finish(&self, mut advance: impl FnMut(u32) -> Progress) {
        while advance(self.events.get()) == Progress::Running {
            yield_now().await;
        }
    }
}

impl Executor for Slices {
    fn execute<'a>(&'a self, jobs: &'a [&'a dyn Job]) -> Batch<'a> {
        Box::pin(async move {
            let mut outcomes = Vec::new();
            for job in jobs {
                let stored = match job.as_run() {
                    Some(job) => self.fetch(&job.run, Detail::Harms).await.outcome.clone(),
                    None => None,
                };
                outcomes.push(stored.map_or_else(|| job.run(), Outcome::Run));
            }
            outcomes
        })
    }
}

/// An analysis in progress. Dropping it cancels the analysis.
pub struct Task<T> {
    slices: Rc<Slices>,
    analysis: Pin<Box<dyn Future<Output = T>>>,
}

impl<T> Task<T> {
    /// Prepares an analysis. It starts with the first [`Self::advance`].
    pub fn new(analysis: impl AsyncFnOnce(&Slices) -> T + 'static) -> Self {
        let slices = Rc::new(Slices::default());
        let shared = Rc::clone(&slices);
        Self { slices, analysis: Box::pin(async move { analysis(&shared).await }) }
    }

    /// Simulates about `events` events. Returns the result once it is complete, which ends the task.
    pub fn advance(&mut self, events: u32, store: &mut RunStore) -> Option<T> {
        self.slices.events.set(events);
        std::mem::swap(store, &mut self.slices.store());
        let result = poll(self.analysis.as_mut());
        std::mem::swap(store, &mut self.slices.store());
        result
    }

    /// Does all the work in one call.
    pub fn complete(mut self, store: &mut RunStore) -> T {
        loop {
            if let Some(result) = self.advance(u32::MAX, store) {
                return result;
            }
        }
    }

    /// The run that the analysis waits for.
    pub fn awaited_run(&self) -> Option<PlannedRun> {
        self.slices.awaited_run.borrow().clone()
    }
}
