//! Records edits in the history, and starts their runs.

use netsplit_session::session::Design;

use super::history::Snapshot;
use super::lesson::Position;
use super::{Reveal, State};
use crate::ui::shared::Shared;

impl State {
    pub(crate) fn edit_to(&mut self, design: Shared<Design>) {
        let seed = self.seed();
        self.edit(design, seed, None);
    }

    pub(crate) fn edit(&mut self, design: Shared<Design>, seed: u32, gesture: Option<&str>) {
        let edit = Snapshot {
            design,
            seed,
            ..self.history.now().clone()
        };
        self.take(edit, gesture);
    }

    /// Records a snapshot, and starts a run if its design or seed has changed.
    pub(crate) fn take(&mut self, mut edit: Snapshot, gesture: Option<&str>) {
        let now = self.history.now();
        let runs = !edit.runs_as(now);
        // An author's steps must start from the edited design, or Next would discard it.
        if self.workspace.editing.is_some()
            && (self.lab.is_none() || edit.design.outline.tries != self.original.outline.tries)
        {
            edit.position = Position::start(&edit.design);
        }
        if runs
            || edit.position.step != now.position.step
            || edit.position.prepared.is_some() != now.position.prepared.is_some()
            || edit.source != now.source
        {
            self.history.edit(edit, gesture);
        }
        if runs {
            self.edited();
        }
    }

    pub(crate) fn navigate_history(&mut self, step: impl Fn(&mut Self) -> bool) {
        let before = self.history.now().clone();
        if step(self) && !self.history.now().runs_as(&before) {
            self.edited();
        }
        let origin = self.history.now().origin.clone();
        if origin != before.origin {
            self.lab.clone_from(&origin.lab);
            self.original = origin.original.clone();
            self.runs.first = self.runs.newest;
            (self.selection, self.study, self.figures.chosen) = (None, None, None);
            self.unpin();
        }
        self.refresh_step();
    }

    /// Resets the state that depends on the design, and starts a run.
    pub(crate) fn edited(&mut self) {
        self.refresh_outline();
        self.edits.entries = Shared::default();
        self.comparison.pending = None;
        self.refresh_step();
        self.rerun();
    }

    pub(crate) fn rerun(&mut self) {
        self.runs.newest += 1;
        if self.is_dragging() && !self.history.is_typing() && self.preview_ratio().is_some() {
            self.runs.preview = self.runs.newest;
        }
        self.errors.broken = false;
    }

    /// Restores the original design, and returns to the introduction, which describes it.
    pub(crate) fn reset(&mut self) {
        let edit = Snapshot {
            design: self.original.clone(),
            position: Position::start(&self.original),
            ..self.history.now().clone()
        };
        self.take(edit, None);
        self.refresh_step();
    }

    /// Updates the highlights, and stops waiting for the evidence of earlier settings.
    pub(crate) fn refresh_step(&mut self) {
        self.update_highlights();
        self.panel.pending_verdict = None;
        self.lesson.awaits_evidence = None;
    }

    /// Asks the page to scroll a view into view.
    pub(crate) fn reveal(&mut self, target: Reveal) {
        self.lesson.reveal = (self.lesson.reveal.0 + 1, target);
    }
}
