//! The reader's position in a story.

use netsplit_base::summary::Summary;
use netsplit_model::scenario::Shown;
use netsplit_session::session::{Design, Offer};

use super::State;
use crate::ui::shared::Shared;

/// A step of a story.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Step {
    /// The page of the introduction with this index.
    Introduction(u32),
    /// The try with this index.
    Try(u32),
}

/// The current step. It is part of the undo history.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Position {
    pub step: Step,
    /// The design that the step's text describes.
    pub described: Shared<Design>,
    /// The design that every step starts from: the original, or the last one edited in the workspace.
    pub base: Shared<Design>,
}

impl Position {
    pub(crate) fn start(base: &Shared<Design>) -> Self {
        Self {
            step: Step::Introduction(0),
            described: base.clone(),
            base: base.clone(),
        }
    }
}

/// The state of the story that undo does not restore.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Lesson {
    /// The time that the introduction shows, in seconds.
    pub opens_at: f64,
    /// The base design, seed and results of the last run without changes.
    pub default_run: Option<(Shared<Design>, u32, Shared<Summary>)>,
    /// The value of [`State::moves`] when a step began, until the cursor has moved to the step's evidence.
    pub awaits_evidence: Option<u32>,
    /// True while the try that a link names is pending.
    pub is_linked: bool,
    /// True if a step opens its tabs and evidence at once, as in an embed. The page offers them as links.
    pub opens_views: bool,
    /// True during the playback of a first visit.
    pub is_autoplaying: bool,
}

impl State {
    pub(crate) fn position(&self) -> &Position {
        &self.history.now().position
    }

    /// Index of the current try; `None` during the introduction.
    pub(crate) fn try_index(&self) -> Option<u32> {
        match self.position().step {
            Step::Introduction(_) => None,
            Step::Try(index) => Some(index),
        }
    }

    pub(crate) fn current_try(&self) -> Option<&Offer> {
        self.outline.tries.get(self.try_index()? as usize)
    }

    /// True if the current design is the one that the step describes.
    pub(crate) fn has_step_settings(&self) -> bool {
        **self.design() == *self.position().described
    }

    /// The link parameter that reopens a lab at the current try. It is omitted if applying the try would discard a change.
    pub(crate) fn step_param(&self) -> Option<(String, String)> {
        let index = self.try_index()?;
        (self.lab.is_some() && self.baseline.is_none() && self.has_step_settings())
            .then(|| ("step".to_owned(), (index + 1).to_string()))
    }

    /// Highlights the metrics and verdicts of the current step.
    pub(crate) fn update_highlights(&mut self) {
        let mut ids = Vec::new();
        for shown in self.current_try().map_or(&[][..], |one| &one.shows) {
            if let Shown::Metric(id) | Shown::Verdict(id) = shown {
                ids.push(id.clone());
            }
        }
        if *self.highlighted != ids {
            self.highlighted = Shared::new(ids);
        }
    }

    /// The results with the default settings and the current seed, while a try changes those settings.
    pub(crate) fn default_results(&self) -> Option<Shared<Summary>> {
        let (design, seed, summary) = self.lesson.default_run.as_ref()?;
        let Position {
            base, described, ..
        } = self.position();
        (design == base && *seed == self.seed() && described != base).then(|| summary.clone())
    }
}
