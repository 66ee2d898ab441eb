//! Explains why a run differs from an earlier one, in slices, from the recordings that the session still has.

use netsplit_analysis::internal::{ChangeStudy, Scope};
use serde::{Deserialize, Serialize};

use super::Documents;
use super::job::RunKey;
use super::moves::Update;
use super::past::Recordings;

/// A request for the reason why two runs differ. It replaces the previous one, and a new run cancels it.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Comparison {
    /// The numbers of both runs, which identify the answer.
    pub id: (u32, u32),
    /// The scenario text and seed of the earlier and of the later run.
    pub runs: [(String, u32); 2],
    /// The ids of the metrics that the reader sees.
    pub focus: Vec<String>,
}

#[derive(Default)]
pub(super) struct Explainer {
    wanted: Option<Comparison>,
    /// False until the study has the wanted comparison. Planning waits for idle time, so that it never delays a move.
    is_asked: bool,
    study: ChangeStudy,
}

impl Explainer {
    pub(super) fn ask(&mut self, comparison: Comparison) {
        (self.wanted, self.is_asked) = (Some(comparison), false);
    }

    pub(super) fn cancel(&mut self) {
        self.wanted = None;
    }

    pub(super) fn is_idle(&self) -> bool {
        self.wanted.is_none()
    }

    /// Simulates up to `events` events, and returns the explanation once it is complete.
    pub(super) fn work(
        &mut self,
        events: u32,
        past: &Recordings,
        documents: &Documents,
    ) -> Option<Update> {
        let wanted = self.wanted.take()?;
        if !self.is_asked {
            let [before, after] = wanted
                .runs
                .each_ref()
                .map(|(text, _)| documents.read(text).ok());
            let scope = Scope::Runs(wanted.runs.each_ref().map(|(_, seed)| *seed));
            self.study
                .ask([&*before?, &*after?], scope, &wanted.focus)
                .ok()?;
            self.is_asked = true;
        }
        let recorded = |side: usize| {
            let (text, seed) = wanted.runs[side].clone();
            past.reuse(&RunKey::new(seed, text, documents))?.advance(0)
        };
        if let Some(change) = self.study.advance(events, &recorded) {
            return Some(Update::Explained(wanted.id, change));
        }
        self.wanted = Some(wanted);
        None
    }
}
