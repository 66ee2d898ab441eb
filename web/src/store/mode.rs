//! What the user is doing. A trial owns the run that it shows, and has no access to the author's design.

use super::position::LessonPosition;
use super::race::{RaceSetup, Seeded};
use super::weak_points::Fixes;
use crate::ui::shared::Shared;

#[derive(Clone, PartialEq, Debug)]
pub(crate) enum Mode {
    Viewing,
    /// The workspace is open.
    Editing,
    /// The stage shows an overlay in place of the author's design.
    Trying(Trial),
}

#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Trial {
    pub(super) activity: Activity,
    pub(super) overlay: Seeded,
    /// The mode that returns when the trial ends.
    pub(super) behind: Shared<Mode>,
}

/// The purpose of a trial.
#[derive(Clone, PartialEq, Debug)]
pub(crate) enum Activity {
    /// Plays the incident of a cell, which is this fault, as JSON.
    WatchingCell(String),
    Comparing(Shared<RaceSetup>),
    /// Tries a point of a study, or another load on the map.
    PreviewingSettings,
    /// Lists proposed changes. The cells include those that are ticked.
    PreviewingChanges(Shared<Fixes>),
    /// Shows a page or a step of a story, with the race that the step may have.
    FollowingLesson(LessonPosition, Shared<RaceSetup>),
}

impl Mode {
    pub(super) fn trial(&self) -> Option<&Trial> {
        if let Self::Trying(trial) = self { Some(trial) } else { None }
    }

    pub(crate) fn activity(&self) -> Option<&Activity> {
        self.trial().map(|trial| &trial.activity)
    }

    /// Starts a trial on top of this mode. One of the same kind is replaced.
    pub(super) fn trying(&self, activity: Activity, overlay: Seeded) -> Self {
        let kind = std::mem::discriminant(&activity);
        let same = self.trials().find(|trial| std::mem::discriminant(&trial.activity) == kind);
        let behind = same.map_or_else(|| Shared::new(self.clone()), |trial| trial.behind.clone());
        Self::Trying(Trial { activity, overlay, behind })
    }

    /// The mode after the innermost trial.
    pub(super) fn behind(&self) -> Self {
        self.trial().map_or(self, |trial| &trial.behind).clone()
    }

    /// The mode after all trials.
    pub(super) fn base(&self) -> Self {
        self.trials().last().map_or(self, |trial| &trial.behind).clone()
    }

    /// The trials, the innermost first.
    pub(crate) fn trials(&self) -> impl Iterator<Item = &Trial> {
        std::iter::successors(self.trial(), |trial| trial.behind.trial())
    }

    pub(super) fn is_in_trial_of(&self, other: &Self) -> bool {
        self.trial().zip(other.trial()).is_some_and(|(this, other)| this.behind == other.behind)
    }

    /// The step of the story. A comparison keeps it, but an experiment and a cell's incident have no story.
    pub(super) fn lesson(&self) -> Option<&LessonPosition> {
        match self.activity()? {
            Activity::FollowingLesson(position, _) => Some(position),
            Activity::WatchingCell(_) => None,
            Activity::Comparing(race) if race.is_experiment() => None,
            _ => self.trial()?.behind.lesson(),
        }
    }

    pub(super) fn race(&self) -> Option<&Shared<RaceSetup>> {
        match self.activity()? {
            Activity::Comparing(race) | Activity::FollowingLesson(_, race) => {
                Some(race).filter(|race| race.is_active())
            }
            _ => None,
        }
    }

    /// The fault of the cell that is being watched, also behind a comparison.
    pub(crate) fn watched_fault(&self) -> Option<&str> {
        self.trials().find_map(|trial| match &trial.activity {
            Activity::WatchingCell(fault) => Some(fault.as_str()),
            _ => None,
        })
    }

    /// True in an experiment or a cell, whose scenario is no version of the author's design.
    pub(super) fn replaces_incidents(&self) -> bool {
        self.watched_fault().is_some() || self.race().is_some_and(|race| race.is_experiment())
    }

    pub(crate) fn fixes(&self) -> Option<&Fixes> {
        if let Activity::PreviewingChanges(fixes) = self.activity()? { Some(fixes) } else { None }
    }

    pub(crate) fn is_editing(&self) -> bool {
        *self == Self::Editing
    }
}
