//! Pins, swaps and names the runs of a comparison.

use netsplit_model::link::LONGEST_NAME;
use netsplit_session::session::Design;

use super::{Baseline, State};
use crate::ui::shared::Shared;

impl State {
    pub(crate) fn compare(&mut self, before: Shared<Design>, after: Shared<Design>) {
        self.dialog = None;
        self.chosen_figure = None;
        self.names = Shared::default();
        self.edit_to(before);
        self.pending_comparison = Some((after, self.seed()));
        self.continue_comparison();
    }

    /// Once the first run of a pending comparison is complete, pins it and starts the second.
    pub(crate) fn continue_comparison(&mut self) {
        if self.summary.is_some()
            && self.is_current()
            && let Some((after, seed)) = self.pending_comparison.take()
        {
            self.pin();
            // A link's verdict refers to the second run.
            let pending_verdict = self.pending_verdict.take();
            self.edit(after, seed, None);
            self.pending_verdict = pending_verdict;
        }
    }

    pub(crate) fn pin(&mut self) {
        let run = self.summary.clone().zip(self.frame.clone());
        if let Some((summary, frame)) = run.filter(|_| self.is_current()) {
            self.baseline = Some(Shared::new(Baseline {
                run: self.shown,
                summary,
                frame,
                design: self.design().clone(),
                seed: self.seed(),
            }));
        }
    }

    pub(crate) fn swap(&mut self) {
        let Some(other) = self.baseline.clone() else {
            return;
        };
        self.pin();
        self.names.change().reverse();
        self.edit(other.design.clone(), other.seed, None);
    }

    /// Removes the baseline and the names of both runs.
    pub(crate) fn unpin(&mut self) {
        self.baseline = None;
        self.names = Shared::default();
    }

    /// Names run A (0) or B (1). An empty string clears the name.
    pub(crate) fn name(&mut self, run: usize, name: &str) {
        let name = name.trim().chars().take(LONGEST_NAME).collect();
        self.names.change()[run] = name;
    }

    /// The names of A and B as link parameters.
    pub(crate) fn named(&self) -> impl Iterator<Item = (String, String)> {
        let names = ["name-a", "name-b"].into_iter().zip(self.names.iter());
        let given = names.filter(|(_, name)| self.baseline.is_some() && !name.is_empty());
        given.map(|(setting, name)| (setting.to_owned(), name.clone()))
    }
}
