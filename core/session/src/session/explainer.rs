//! Computes the finding (the one-sentence explanation of the results) for the run on screen. The work is incremental, and
//! uses the session's store of runs.

use netsplit_analysis::experiment::store::{Detail, RunStore};
use netsplit_scenario::scenario::scenario_text::ScenarioText;
use serde::{Deserialize, Serialize};

use super::Documents;
use super::Response;
use super::delegation::Helpers;
use crate::finding::{FindingJob, FindingOptions};

/// Identifies a finding.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct FindingKey {
    /// The number of the run on screen.
    pub run: u32,
    /// The number of the run to compare with, if any.
    pub before: Option<u32>,
    /// The index of the run's design in a race (a side-by-side comparison of designs).
    pub variant: Option<u32>,
    /// The constraints that the page puts on the finding.
    pub brief: FindingOptions,
}

/// A request for a finding. It replaces any pending request, and a new run cancels it.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct FindingRequest {
    /// Identifies the request, and is returned with the response.
    pub key: FindingKey,
    /// The scenario text and seed of the run on screen.
    pub run: (ScenarioText, u32),
    /// The scenario text and seed of the run to compare with.
    pub before: Option<(ScenarioText, u32)>,
}

#[derive(Default)]
pub(super) struct Explainer {
    pending_request: Option<FindingRequest>,
    /// The prepared request. It is built only in idle time, so that planning never delays a slider move.
    job: Option<FindingJob>,
}

impl Explainer {
    pub(super) fn new(request: FindingRequest) -> Self {
        Self { pending_request: Some(request), job: None }
    }

    pub(super) fn is_idle(&self) -> bool {
        self.pending_request.is_none()
    }

    /// Simulates up to `events` events. Returns a run for a helper, a draft of the sentence, or the finding once it is complete.
    pub(super) fn advance(
        &mut self,
        events: u32,
        store: &mut RunStore,
        documents: &Documents,
        helpers: &mut Helpers,
    ) -> Option<Response> {
        let request = self.pending_request.take()?;
        let mut job = self.job.take().or_else(|| request.start(store, documents))?;
        let before = request.before.as_ref().unwrap_or(&request.run);
        let delegation = helpers.delegate(&job, [&before.0, &request.run.0], store);
        if let Some(run) = helpers.run_meanwhile(&job, store) {
            store.advance(&run, Detail::Answers, events);
        } else if delegation.is_none()
            && let Some(finding) = job.task.advance(events, store)
        {
            return Some(Response::Found(Box::new((request.key, finding?))));
        }
        let draft = || Some(Response::Drafted(Box::new((request.key.clone(), job.draft.take()?))));
        let response = delegation.or_else(draft);
        (self.pending_request, self.job) = (Some(request), Some(job));
        response
    }
}

impl FindingRequest {
    fn start(&self, store: &mut RunStore, documents: &Documents) -> Option<FindingJob> {
        let read = |(text, seed): &(ScenarioText, u32)| Some((documents.parse(text).ok()?, *seed));
        let before = self.before.as_ref().and_then(read);
        let before = before.as_ref().map(|(document, seed)| (&**document, *seed));
        let (document, seed) = read(&self.run)?;
        FindingJob::new((&document, seed), before, self.key.brief.clone(), store).ok()
    }
}
