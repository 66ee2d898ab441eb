//! The reader's position in a story.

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

/// A view that a link or a try opens.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Reveal {
    /// The step, the tiles and the figure.
    #[default]
    Results,
    /// The explanation of a verdict.
    Verdict,
    /// The tabs below the figure.
    Panel,
}

/// The current step. It is part of the undo history.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Position {
    pub step: Step,
    /// The design that the step's text describes.
    pub described: Shared<Design>,
    /// The design that every step starts from: the original, or the last one edited in the workspace.
    pub base: Shared<Design>,
    /// The design that the step began with, if it left its target to the reader.
    pub prepared: Option<Shared<Design>>,
}

impl Position {
    pub(crate) fn start(base: &Shared<Design>) -> Self {
        Self {
            step: Step::Introduction(0),
            described: base.clone(),
            base: base.clone(),
            prepared: None,
        }
    }
}

/// The state of the story that undo does not restore.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Lesson {
    /// The time that the introduction shows, in seconds.
    pub opens_at: f64,
    /// Ids of the metrics and verdicts that the current step highlights.
    pub highlighted: Shared<Vec<String>>,
    /// The view to scroll into view, and a counter that increases with each request to do so.
    pub reveal: (u32, Reveal),
    /// The value of `Playback::seeks` when a step began, until the cursor has moved to the step's evidence.
    pub awaits_evidence: Option<u32>,
    /// True while the try that a link names is pending.
    pub is_linked: bool,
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
        (self.lab.is_some() && self.comparison.baseline.is_none() && self.has_step_settings())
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
        if *self.lesson.highlighted != ids {
            self.lesson.highlighted = Shared::new(ids);
        }
    }
}
