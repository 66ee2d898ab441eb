//! Two scenarios, one after the other: the first becomes the baseline, the second is what is shown. Both may have names.

use netsplit_core::link::LONGEST_NAME;
use netsplit_core::session::Design;

use super::State;
use crate::shared::Shared;

impl State {
    pub(super) fn compare(&mut self, before: Shared<Design>, after: Shared<Design>) {
        self.dialog = None;
        self.chosen_figure = None;
        self.names = Shared::default();
        self.edit_to(before);
        self.following = Some((after, self.seed()));
        self.follow_up();
    }

    /// Pins the run that has come, if another was waiting for it, and goes on to that one.
    pub(super) fn follow_up(&mut self) {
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

    /// Names belong to a comparison and end with it.
    pub(super) fn unpin(&mut self) {
        self.baseline = None;
        self.names = Shared::default();
    }

    /// Calls A (0) or B (1) something; an empty name takes the old one away.
    pub(super) fn name(&mut self, run: usize, name: &str) {
        let name = name.trim().chars().take(LONGEST_NAME).collect();
        self.names.change()[run] = name;
    }

    /// The names of what is compared, as settings of a link.
    pub(super) fn named(&self) -> impl Iterator<Item = (String, String)> {
        let names = ["name-a", "name-b"].into_iter().zip(self.names.iter());
        let given = names.filter(|(_, name)| self.baseline.is_some() && !name.is_empty());
        given.map(|(setting, name)| (setting.to_owned(), name.clone()))
    }
}
