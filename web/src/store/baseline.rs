//! Pins, swaps and names the runs of a comparison.

use netsplit_analysis::internal::Change;
use netsplit_base::frame::Frame;
use netsplit_base::summary::Summary;
use netsplit_model::link::LONGEST_NAME;
use netsplit_session::session::Design;

use super::State;
use super::race::Variant;
use crate::ui::shared::Shared;

/// A run that others are compared with.
#[derive(Clone, PartialEq, Debug)]
pub struct Baseline {
    /// Its number.
    pub run: u32,
    /// Results of that run.
    pub summary: Shared<Summary>,
    /// The frame at the cursor when the run was pinned.
    pub frame: Shared<Frame>,
    /// Its scenario.
    pub design: Shared<Design>,
    /// Its seed.
    pub seed: u32,
}

/// The runs that the current one is compared with.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Comparison {
    /// The pinned run, A.
    pub baseline: Option<Shared<Baseline>>,
    /// The user's names for A and B; empty if unnamed.
    pub names: Shared<[String; 2]>,
    /// The design and seed to run once the current run is pinned.
    pub pending: Option<(Shared<Design>, u32)>,
    /// The run that was shown when the last gesture began.
    pub earlier: Option<Shared<Baseline>>,
    /// The designs of a race; empty outside one.
    pub race: Shared<Vec<Variant>>,
    /// The last explanation, with the numbers of its two runs.
    pub change: Option<((u32, u32), Shared<Change>)>,
}

impl State {
    pub(crate) fn compare(&mut self, before: Shared<Design>, after: Shared<Design>) {
        self.dialog = None;
        self.figures.chosen = None;
        self.comparison.names = Shared::default();
        self.edit_to(before);
        self.comparison.pending = Some((after, self.seed()));
        self.continue_comparison();
    }

    /// Once the first run of a pending comparison is complete, pins it and starts the second.
    pub(crate) fn continue_comparison(&mut self) {
        if self.summary.is_some()
            && self.is_current()
            && !self.is_changing()
            && let Some((after, seed)) = self.comparison.pending.take()
        {
            self.pin();
            // A link's verdict refers to the second run.
            let pending_verdict = self.panel.pending_verdict.take();
            self.edit(after, seed, None);
            self.panel.pending_verdict = pending_verdict;
        }
    }

    /// The run that is shown, if it is that of the current settings.
    pub(crate) fn current_run(&self) -> Option<Shared<Baseline>> {
        let (summary, frame) = self
            .summary
            .clone()
            .zip(self.frame.clone())
            .filter(|_| self.is_current())?;
        Some(Shared::new(Baseline {
            run: self.runs.shown,
            summary,
            frame,
            design: self.design().clone(),
            seed: self.seed(),
        }))
    }

    /// The run that numbers, ghost lines and the explanation refer to: the pinned one, or else the earlier one.
    pub(crate) fn reference(&self) -> Option<&Shared<Baseline>> {
        self.comparison
            .baseline
            .as_ref()
            .or(self.comparison.earlier.as_ref())
    }

    pub(crate) fn pin(&mut self) {
        self.comparison.baseline = self.current_run().or(self.comparison.baseline.take());
    }

    pub(crate) fn swap(&mut self) {
        let Some(other) = self.comparison.baseline.clone() else {
            return;
        };
        self.pin();
        self.comparison.names.change().reverse();
        self.edit(other.design.clone(), other.seed, None);
    }

    /// Removes the baseline and the names of both runs.
    pub(crate) fn unpin(&mut self) {
        self.comparison.baseline = None;
        self.comparison.names = Shared::default();
    }

    /// Names run A (0) or B (1). An empty string clears the name.
    pub(crate) fn name(&mut self, run: usize, name: &str) {
        let name = name.trim().chars().take(LONGEST_NAME).collect();
        self.comparison.names.change()[run] = name;
    }

    /// The names of A and B as link parameters.
    pub(crate) fn named(&self) -> impl Iterator<Item = (String, String)> {
        let names = ["name-a", "name-b"]
            .into_iter()
            .zip(self.comparison.names.iter());
        let given =
            names.filter(|(_, name)| self.comparison.baseline.is_some() && !name.is_empty());
        given.map(|(setting, name)| (setting.to_owned(), name.clone()))
    }
}
