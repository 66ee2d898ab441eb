//! Records edits in the history, and starts their runs.

use netsplit_core::session::Design;

use super::history::Edit;
use super::{Reveal, State};
use crate::ui::shared::Shared;

impl State {
    pub(crate) fn edit_to(&mut self, design: Shared<Design>) {
        let seed = self.seed();
        self.edit(design, seed, None);
    }

    pub(crate) fn edit(&mut self, design: Shared<Design>, seed: u32, gesture: Option<&str>) {
        let edit = Edit {
            design,
            seed,
            ..self.history.now().clone()
        };
        self.take(edit, gesture);
    }

    /// Another edit; it is run if it runs otherwise than the one before.
    pub(crate) fn take(&mut self, edit: Edit, gesture: Option<&str>) {
        let now = self.history.now();
        let runs = !edit.runs_as(now);
        if runs || edit.done != now.done || edit.source != now.source {
            self.history.edit(edit, gesture);
        }
        if runs {
            self.edited();
        }
    }

    pub(crate) fn travel(&mut self, step: impl Fn(&mut Self) -> bool) {
        let before = self.history.now().clone();
        if step(self) && !self.history.now().runs_as(&before) {
            self.edited();
        }
        let origin = self.history.now().origin.clone();
        if origin != before.origin {
            self.lab.clone_from(&origin.lab);
            self.original = origin.original.clone();
            (self.first_run, self.workspace.has_own_edits) = (self.run, false);
            (self.selection, self.study, self.chosen_figure) = (None, None, None);
            self.unpin();
        }
        self.point_at_nothing();
    }

    /// The design is another one: it is run.
    pub(crate) fn edited(&mut self) {
        if *self.outline != *self.design().outline {
            self.outline = self.design().outline.clone().into();
        }
        self.entries = Shared::default();
        self.following = None;
        self.point_at_nothing();
        self.ask_again();
    }

    pub(crate) fn ask_again(&mut self) {
        self.run += 1;
        if self.needs_preview() {
            self.preview_run = self.run;
        }
        self.broken = false;
    }

    /// Points at nothing any more.
    pub(crate) fn point_at_nothing(&mut self) {
        self.pointed = Shared::default();
        self.awaited = None;
        self.before_try = None;
    }

    /// Asks the page to scroll a view into sight.
    pub(crate) fn reveal(&mut self, target: Reveal) {
        self.reveal = (self.reveal.0 + 1, target);
    }
}
