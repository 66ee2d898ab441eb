//! Shares the search for a fix among workers, which have no shared memory.
//!
//! The search is deterministic, so every worker executes all of it as a [`Replica`], and they meet the same batches of runs in the same order. The
//! page's [`Coordinator`] hands out each task of a batch once, and then sends the results to all. The first worker to finish has the answer.

use std::cell::Cell;

use netsplit_analysis::executor::Executor;
use netsplit_session::weak_points::KnownResults;
use serde::{Deserialize, Serialize};

/// A search on a scenario, which is given as JSON.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Search {
    /// The design.
    pub scenario: String,
    /// Its seed.
    pub seed: u32,
    /// What to find.
    pub target: Target,
}

/// What a search finds.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Target {
    /// One fix for the failed SLOs, first of all for those of the selected tile.
    Fix(Option<String>),
    /// The changes that clear most weak points.
    Changes(KnownResults),
}

/// A message to a worker.
#[derive(Debug, Serialize, Deserialize)]
pub enum SearchRequest {
    /// Starts the search, on one of so many workers.
    Start(Search, usize),
    /// Asks for the task with this index in the worker's batch.
    Task(usize),
    /// Ends the batch with the results of all its tasks.
    Results(Vec<Vec<u8>>),
}

/// A message from a worker. Batches are numbered from zero.
#[derive(Debug, Serialize, Deserialize)]
pub enum SearchResponse {
    /// The number of tasks that the search has completed. It needs no reply.
    Progress(usize),
    /// The worker has reached a batch.
    Batch {
        /// Its number.
        batch: usize,
        /// The number of its tasks.
        count: usize,
    },
    /// The worker has completed a task.
    Task {
        /// The number of its batch.
        batch: usize,
        /// Its index in the batch.
        index: usize,
        /// Its result.
        result: Vec<u8>,
    },
    /// The answer as JSON, or else the problems of the scenario.
    Finished(Result<String, String>),
}

/// A worker's connection to the page.
pub trait Channel {
    /// Sends a message.
    fn send(&self, response: SearchResponse);
    /// Blocks until a message arrives; `None` if the connection has ended.
    fn receive(&self) -> Option<SearchRequest>;
}

/// The executor of one worker.
pub struct Replica<'a> {
    channel: &'a dyn Channel,
    worker_count: usize,
    batch_count: Cell<usize>,
    task_count: Cell<usize>,
}

impl<'a> Replica<'a> {
    /// Executes the search that the page asks for with `run`, and sends its answer.
    pub fn serve(
        channel: &'a dyn Channel,
        run: impl FnOnce(&Search, &dyn Executor) -> Result<String, String>,
    ) {
        if let Some(SearchRequest::Start(search, worker_count)) = channel.receive() {
            let (batch_count, task_count) = Default::default();
            let replica = Self { channel, worker_count, batch_count, task_count };
            replica.complete(0);
            channel.send(SearchResponse::Finished(run(&search, &replica)));
        }
    }

    fn complete(&self, task_count: usize) {
        self.task_count.update(|count| count + task_count);
        self.channel.send(SearchResponse::Progress(self.task_count.get()));
    }
}

impl Executor for Replica<'_> {
    fn thread_count(&self) -> usize {
        self.worker_count
    }

    fn for_each(&self, count: usize, task: &(dyn Fn(usize) + Sync)) {
        (0..count).map(task).for_each(|()| self.complete(1));
    }

    fn all_gather(&self, count: usize, task: &dyn Fn(usize) -> Vec<u8>) -> Option<Vec<Vec<u8>>> {
        if self.worker_count < 2 || count < 2 {
            return None;
        }
        let batch = self.batch_count.replace(self.batch_count.get() + 1);
        let end = self.task_count.get() + count;
        self.channel.send(SearchResponse::Batch { batch, count });
        loop {
            match self.channel.receive()? {
                SearchRequest::Task(index) => {
                    let result = task(index);
                    self.channel.send(SearchResponse::Task { batch, index, result });
                    self.complete(1);
                }
                SearchRequest::Results(results) => {
                    self.complete(end - self.task_count.get());
                    return Some(results);
                }
                SearchRequest::Start(..) => return None,
            }
        }
    }
}

/// Independent tasks.
struct Batch {
    /// The number of tasks that have been handed out.
    started_count: usize,
    results: Vec<Option<Vec<u8>>>,
}

/// The page's end of a search. It keeps all results, so that a late worker can catch up.
pub struct Coordinator {
    search: Search,
    batches: Vec<Batch>,
    /// The number of each worker's batch; `None` until it has the search.
    positions: Vec<Option<usize>>,
    task_count: usize,
    answer: Option<Result<String, String>>,
}

impl Coordinator {
    /// Prepares a search on so many workers.
    pub fn new(search: Search, worker_count: usize) -> Self {
        let positions = vec![None; worker_count];
        Self { search, batches: Vec::new(), positions, task_count: 0, answer: None }
    }

    /// The next message for an idle worker; `None` while it has to wait for the others.
    pub fn next(&mut self, worker: usize) -> Option<SearchRequest> {
        let Some(position) = &mut self.positions[worker] else {
            self.positions[worker] = Some(0);
            return Some(SearchRequest::Start(self.search.clone(), self.positions.len()));
        };
        let batch = self.batches.get_mut(*position)?;
        if batch.started_count < batch.results.len() {
            batch.started_count += 1;
            return Some(SearchRequest::Task(batch.started_count - 1));
        }
        batch.results.iter().all(Option::is_some).then(|| {
            *position += 1;
            SearchRequest::Results(batch.results.iter().flatten().cloned().collect())
        })
    }

    /// Records a worker's message.
    pub fn take(&mut self, response: SearchResponse) {
        match response {
            SearchResponse::Progress(count) => self.task_count = self.task_count.max(count),
            SearchResponse::Batch { batch, .. } if batch < self.batches.len() => {}
            SearchResponse::Batch { count, .. } => {
                self.batches.push(Batch { started_count: 0, results: vec![None; count] });
            }
            SearchResponse::Task { batch, index, result } => {
                self.batches[batch].results[index] = Some(result);
            }
            SearchResponse::Finished(answer) => self.answer = Some(answer),
        }
    }

    /// The number of tasks that the foremost worker has completed.
    pub fn task_count(&self) -> usize {
        self.task_count
    }

    /// The answer, once a worker has finished.
    pub fn answer(&self) -> Option<&Result<String, String>> {
        self.answer.as_ref()
    }
}
