//! Shares the search for a fix among workers, which have no shared memory.
//!
//! The first worker, the leader, runs the search. It sends each batch of jobs to the page's [`Dispatcher`], which hands them to all workers, and
//! returns their outcomes.

pub mod answer;
#[cfg(all(test, not(target_arch = "wasm32")))]
mod tests;
mod worker;

use std::collections::VecDeque;

use netsplit_session::weak_points::{KnownResults, ProposedChange};
use serde::{Deserialize, Serialize};

use crate::protocol::Packed;
pub(crate) use worker::SearchWorker;

/// The index of the worker that runs the search.
const LEADER: usize = 0;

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
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum SearchRequest {
    /// Makes it the leader of so many workers.
    Start(Search, usize),
    /// The job with this index in the batch.
    Job(usize, Packed),
    /// Ends the batch with the outcomes of all its jobs.
    Outcomes(Vec<Packed>),
}

/// A message from a worker.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum SearchResponse {
    /// The leader has done a job that was in no batch, and goes on.
    JobDone,
    /// The leader has found a change, and goes on.
    Change(ProposedChange),
    /// The leader waits for these jobs.
    Batch(Vec<Packed>),
    /// The outcome of the job with this index.
    Outcome(usize, Packed),
    /// The answer as JSON, or else the problems of the scenario.
    Finished(Result<String, String>),
}

/// The progress of a search.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct SearchProgress {
    /// The number of finished jobs.
    pub job_count: usize,
    /// The changes that are final.
    pub changes: Vec<ProposedChange>,
}

/// The page's end of a search.
pub struct Dispatcher {
    start: Option<SearchRequest>,
    /// The jobs of the batch that no worker has yet.
    jobs: VecDeque<Packed>,
    outcomes: Vec<Option<Packed>>,
    /// What the workers have reported.
    pub progress: SearchProgress,
}

impl Dispatcher {
    /// Prepares a search on so many workers.
    pub fn new(search: Search, worker_count: usize) -> Self {
        Self {
            start: Some(SearchRequest::Start(search, worker_count)),
            jobs: VecDeque::new(),
            outcomes: Vec::new(),
            progress: SearchProgress::default(),
        }
    }

    /// The next message for an idle worker; `None` while it has to wait for the others.
    pub fn next(&mut self, worker: usize) -> Option<SearchRequest> {
        let index = self.outcomes.len() - self.jobs.len();
        if let Some(job) = self.jobs.pop_front() {
            return Some(SearchRequest::Job(index, job));
        }
        if worker != LEADER || self.outcomes.contains(&None) {
            return None;
        }
        let outcomes: Vec<_> = self.outcomes.drain(..).flatten().collect();
        if outcomes.is_empty() {
            self.start.take()
        } else {
            Some(SearchRequest::Outcomes(outcomes))
        }
    }

    /// Records a worker's message, and returns the answer if that has it.
    pub fn take(&mut self, response: SearchResponse) -> Option<Result<String, String>> {
        match response {
            SearchResponse::JobDone => self.progress.job_count += 1,
            SearchResponse::Change(change) => self.progress.changes.push(change),
            SearchResponse::Batch(jobs) => {
                self.outcomes = vec![None; jobs.len()];
                self.jobs = jobs.into();
            }
            SearchResponse::Outcome(index, outcome) => {
                self.outcomes[index] = Some(outcome);
                self.progress.job_count += 1;
            }
            SearchResponse::Finished(answer) => return Some(answer),
        }
        None
    }
}
