//! Keeps the author's design apart from what is being tried on it.

use netsplit_session::session::Design;

use crate::ui::shared::Shared;

/// What a change does to the author's design.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Intent {
    /// Changes it, so the change is saved.
    Edit,
    /// Leaves it as it is.
    Trial,
}

/// The part of the page in which the reader has made a change. It decides the change's [`Intent`] while something is being tried.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(super) enum Surface {
    /// The workspace, or the settings of Explore.
    #[default]
    Settings,
    /// A slider of the stage, or a fault at the cursor.
    Stage,
    /// A point of a study's chart, which is always a trial.
    Study,
    /// A cell of the weak points, whose incident is always a trial. It may need another seed to show its harm.
    Cell { seed: u32 },
    /// The changes that Find fixes has proposed. The cells show their effect, so no runs are compared.
    Fixes,
    /// My designs, where every change is an edit.
    DesignList,
}

/// The author's design, and the design that the stage shows in its place.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Designs {
    authored: Shared<Design>,
    /// An experiment, a side of a comparison, a step of a story, or the author's design under test sliders.
    trial: Option<Shared<Design>>,
    /// The seed to return to, if the trial is the incident of a cell of the weak points.
    seed_of_map: Option<u32>,
}

impl Designs {
    pub(super) fn of(authored: Shared<Design>) -> Self {
        Self { authored, trial: None, seed_of_map: None }
    }

    /// The only design that is ever saved.
    pub(crate) fn authored(&self) -> &Shared<Design> {
        &self.authored
    }

    /// The design that runs.
    pub(crate) fn shown(&self) -> &Shared<Design> {
        self.trial.as_ref().unwrap_or(&self.authored)
    }

    /// True from the start of a trial, even before it has changed anything.
    pub(crate) fn is_trying(&self) -> bool {
        self.trial.is_some()
    }

    /// True if the stage shows something other than the author's design.
    pub(crate) fn differ(&self) -> bool {
        **self.shown() != *self.authored
    }

    /// Puts a design on the stage. An edit also ends the trial.
    pub(super) fn show(&mut self, design: Shared<Design>, intent: Intent) {
        match intent {
            Intent::Edit => *self = Self::of(design),
            Intent::Trial => self.trial = Some(design),
        }
    }

    pub(crate) fn is_watching_cell(&self) -> bool {
        self.seed_of_map.is_some()
    }

    pub(super) fn seed_of_map(&self) -> Option<u32> {
        self.seed_of_map
    }

    /// Puts the design with a cell's incident on the stage.
    pub(super) fn watch_cell(&mut self, design: Shared<Design>, seed_of_map: u32) {
        (self.trial, self.seed_of_map) = (Some(design), Some(seed_of_map));
    }

    /// Replaces the author's design, while the trial goes on.
    pub(super) fn edit_behind_trial(&mut self, authored: Shared<Design>) {
        self.authored = authored;
    }

    pub(super) fn discard_trial(&mut self) {
        *self = Self::of(self.authored.clone());
    }

    pub(super) fn keep_trial(&mut self) {
        *self = Self::of(self.shown().clone());
    }
}
