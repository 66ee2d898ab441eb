//! Computes the finding (the one-sentence explanation of the results) for the run on screen. The work is incremental and reuses the session's
//! recordings.

use serde::{Deserialize, Serialize};

use super::Documents;
use super::job::RunKey;
use super::moves::Update;
use super::recordings::Recordings;
use crate::finding::{Brief, Finder, FindingInputs};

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
    pub brief: Brief,
}

/// A request for a finding. It replaces any pending request, and a new run cancels it.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct FindingRequest {
    /// Identifies the request, and is returned with the response.
    pub key: FindingKey,
    /// The scenario text and seed of the run on screen.
    pub run: (String, u32),
    /// The scenario text and seed of the run to compare with.
    pub before: Option<(String, u32)>,
}

#[derive(Default)]
pub(super) struct Explainer {
    pending_request: Option<FindingRequest>,
    /// The prepared request. It is built only in idle time, so that planning never delays a slider move.
    prepared_inputs: Option<FindingInputs>,
    finder: Finder,
}

impl Explainer {
    pub(super) fn submit(&mut self, request: FindingRequest) {
        (self.pending_request, self.prepared_inputs) = (Some(request), None);
    }

    pub(super) fn cancel(&mut self) {
        self.pending_request = None;
    }

    pub(super) fn is_idle(&self) -> bool {
        self.pending_request.is_none()
    }

    /// Simulates up to `events` events, and returns the finding once it is complete.
    pub(super) fn advance(
        &mut self,
        events: u32,
        recordings: &Recordings,
        documents: &Documents,
    ) -> Option<Update> {
        let request = self.pending_request.take()?;
        let runs = [request.before.as_ref().unwrap_or(&request.run), &request.run];
        if self.prepared_inputs.is_none() {
            let [baseline_document, shown_document] =
                runs.map(|(text, _)| documents.read(text).ok());
            let baseline =
                baseline_document.as_deref().zip(request.before.as_ref().map(|before| before.1));
            self.prepared_inputs = self
                .finder
                .start_finding(
                    (&*shown_document?, request.run.1),
                    baseline,
                    request.key.brief.clone(),
                )
                .ok();
        }
        let recording_of = |side: usize| {
            let (text, seed) = runs[side].clone();
            recordings.finished_job(&RunKey::new(seed, text, documents))?.advance(0)
        };
        let replay = recordings.replay(request.key.run)?;
        if let Some(finding) =
            self.finder.advance(self.prepared_inputs.as_ref()?, events, replay, &recording_of)
        {
            return Some(Update::Found(Box::new((request.key, finding))));
        }
        self.pending_request = Some(request);
        None
    }
}
