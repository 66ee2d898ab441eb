//! Computes the finding of the run on screen, in slices, from the recordings that the session still has.

use serde::{Deserialize, Serialize};

use super::Documents;
use super::job::RunKey;
use super::moves::Update;
use super::recordings::Recordings;
use crate::finding::{Brief, Finder, Question};

/// Identifies a finding.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct FindingKey {
    /// The number of the run on screen.
    pub run: u32,
    /// The number of the run that it is compared with.
    pub before: Option<u32>,
    /// The index of the run's design in a race.
    pub variant: Option<u32>,
    /// The constraints that the page puts on the finding.
    pub brief: Brief,
}

/// A request for a finding. It replaces the previous one, and a new run cancels it.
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
    wanted: Option<FindingRequest>,
    /// Planning waits for idle time, so that it never delays a move.
    question: Option<Question>,
    finder: Finder,
}

impl Explainer {
    pub(super) fn ask(&mut self, request: FindingRequest) {
        (self.wanted, self.question) = (Some(request), None);
    }

    pub(super) fn cancel(&mut self) {
        self.wanted = None;
    }

    pub(super) fn is_idle(&self) -> bool {
        self.wanted.is_none()
    }

    /// Simulates up to `events` events, and returns the finding once it is complete.
    pub(super) fn work(
        &mut self,
        events: u32,
        recordings: &Recordings,
        documents: &Documents,
    ) -> Option<Update> {
        let wanted = self.wanted.take()?;
        let runs = [wanted.before.as_ref().unwrap_or(&wanted.run), &wanted.run];
        if self.question.is_none() {
            let [first, shown] = runs.map(|(text, _)| documents.read(text).ok());
            let before = first
                .as_deref()
                .zip(wanted.before.as_ref().map(|before| before.1));
            self.question = self
                .finder
                .ask((&*shown?, wanted.run.1), before, wanted.key.brief.clone())
                .ok();
        }
        let recorded = |side: usize| {
            let (text, seed) = runs[side].clone();
            recordings
                .reuse(&RunKey::new(seed, text, documents))?
                .advance(0)
        };
        let replay = recordings.replay(wanted.key.run)?;
        if let Some(finding) =
            self.finder
                .advance(self.question.as_ref()?, events, replay, &recorded)
        {
            return Some(Update::Found(Box::new((wanted.key, finding))));
        }
        self.wanted = Some(wanted);
        None
    }
}
