//! Two scenarios, one after the other: the first becomes the baseline, the second is what is shown. Both may have names.

use netsplit_core::link::LONGEST_NAME;
use netsplit_core::session::Design;

use super::{Baseline, State};
use crate::ui::shared::Shared;

impl State {
    pub(crate) fn compare(&mut self, before: Shared<Design>, after: Shared<Design>) {
        self.dialog = None;
        self.chosen_figure = None;
        self.names = Shared::default();
        self.edit_to(before);
        self.following = Some((after, self.seed()));
        self.follow_up();
    }

    /// Pins the run that has come, if another was waiting for it, and goes on to that one.
    pub(crate) fn follow_up(&mut self) {
        if self.summary.is_some()
            && self.is_current()
            && let Some((after, seed)) = self.following.take()
        {
            self.pin();
            // The verdict that a link opens is one of the second run.
            let awaited = self.awaited.take();
            self.edit(after, seed, None);
            self.awaited = awaited;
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

    /// Names belong to a comparison and end with it.
    pub(crate) fn unpin(&mut self) {
        self.baseline = None;
        self.names = Shared::default();
    }

    /// Calls A (0) or B (1) something; an empty name takes the old one away.
    pub(crate) fn name(&mut self, run: usize, name: &str) {
        let name = name.trim().chars().take(LONGEST_NAME).collect();
        self.names.change()[run] = name;
    }

    /// The names of what is compared, as settings of a link.
    pub(crate) fn named(&self) -> impl Iterator<Item = (String, String)> {
        let names = ["name-a", "name-b"].into_iter().zip(self.names.iter());
        let given = names.filter(|(_, name)| self.baseline.is_some() && !name.is_empty());
        given.map(|(setting, name)| (setting.to_owned(), name.clone()))
    }
}
