//! A worker's end of a search.

use std::cell::Cell;
use std::pin::Pin;
use std::rc::Rc;

use netsplit_analysis::executor::{Batch, Executor, Job, Outcome, Workbench, poll, yield_now};

use super::{SearchRequest, SearchResponse, answer};
use crate::protocol::Packed;

/// Executes the leader's batches, through the page.
struct Delegator {
    worker_count: usize,
    /// Sends a message that needs no reply.
    report: fn(SearchResponse),
    response: Cell<Option<SearchResponse>>,
    request: Cell<Option<SearchRequest>>,
}

impl Delegator {
    /// Has the other workers help with `jobs`, and returns the outcomes that have arrived.
    async fn share(&self, jobs: &[&dyn Job]) -> Vec<Packed> {
        let mut response =
            SearchResponse::Batch(jobs.iter().map(|job| Packed::of(&job.request())).collect());
        loop {
            self.response.set(Some(response));
            yield_now().await;
            response = match self.request.take() {
                Some(SearchRequest::Job(index, _)) => {
                    SearchResponse::Outcome(index, Packed::of(&Some(jobs[index].run())))
                }
                Some(SearchRequest::Outcomes(outcomes)) => return outcomes,
                Some(SearchRequest::Start(..)) | None => return Vec::new(),
            };
        }
    }
}

impl Executor for Delegator {
    fn thread_count(&self) -> usize {
        self.worker_count
    }

    fn execute<'a>(&'a self, jobs: &'a [&'a dyn Job]) -> Batch<'a> {
        Box::pin(async move {
            let is_shared = self.worker_count > 1 && jobs.len() > 1;
            let shared = if is_shared { self.share(jobs).await } else { Vec::new() };
            let outcome = |(index, job): (usize, &&dyn Job)| {
                shared
                    .get(index)
                    .and_then(Packed::unpack::<Option<Outcome>>)
                    .flatten()
                    .unwrap_or_else(|| {
                        let outcome = job.run();
                        (self.report)(SearchResponse::JobDone);
                        outcome
                    })
            };
            jobs.iter().enumerate().map(outcome).collect()
        })
    }
}

struct Leader {
    delegator: Rc<Delegator>,
    search: Pin<Box<dyn Future<Output = Result<String, String>>>>,
}

/// The state that a worker keeps between the messages of a search.
#[derive(Default)]
pub(crate) struct SearchWorker {
    leader: Option<Leader>,
    workbench: Workbench,
}

impl SearchWorker {
    /// Works until it has a reply. It passes the messages that need none to `report`.
    pub(crate) fn execute(
        &mut self,
        request: SearchRequest,
        report: fn(SearchResponse),
    ) -> Option<SearchResponse> {
        match (request, &self.leader) {
            (SearchRequest::Start(search, worker_count), _) => {
                let (response, request) = Default::default();
                let delegator = Rc::new(Delegator { worker_count, report, response, request });
                let executor = Rc::clone(&delegator);
                let on_change = move |change| report(SearchResponse::Change(change));
                let search = async move { answer::find(&search, &*executor, &on_change).await };
                self.leader = Some(Leader { delegator, search: Box::pin(search) });
            }
            (request, Some(leader)) => leader.delegator.request.set(Some(request)),
            (SearchRequest::Job(index, job), None) => {
                let outcome = job.unpack().and_then(|job| self.workbench.run(job));
                return Some(SearchResponse::Outcome(index, Packed::of(&outcome)));
            }
            (SearchRequest::Outcomes(_), None) => {}
        }
        let leader = self.leader.as_mut()?;
        let Some(answer) = poll(leader.search.as_mut()) else {
            return leader.delegator.response.take();
        };
        self.leader = None;
        Some(SearchResponse::Finished(answer))
    }
}
