//! The reader's position in a story.

use netsplit_session::session::Design;

use crate::ui::shared::Shared;

/// A step of a story.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Step {
    /// The page with this index in `introduction.pages`.
    Page(u32),
    /// The question, or else the part of `story.claim` with this index.
    Introduction(u32),
    /// The suggested experiment with this index in `story.tries`.
    Try(u32),
}

impl Step {
    /// The step's index in `story.tries`; `None` for the introduction.
    pub(crate) fn step_index(self) -> Option<u32> {
        match self {
            Self::Page(_) | Self::Introduction(_) => None,
            Self::Try(index) => Some(index),
        }
    }

    pub(crate) fn page_index(self) -> Option<u32> {
        match self {
            Self::Page(index) => Some(index),
            Self::Introduction(_) | Self::Try(_) => None,
        }
    }

    /// Parses a step number from a link or an attribute. Steps count from 1.
    pub(crate) fn parse_number(number: &str) -> Option<Self> {
        Some(Self::Try(number.parse::<u32>().ok()?.checked_sub(1)?))
    }

    pub(crate) fn has_settings(self, design: &Design) -> bool {
        super::target::settings(design, self).next().is_some()
    }
}

/// The current step. It is part of the undo history.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct LessonPosition {
    pub step: Step,
    /// The design that the step's text describes.
    pub described: Shared<Design>,
    /// The design that every step starts from: the original, or the last one edited in the workspace.
    pub base: Shared<Design>,
    /// The design at the start of the step, if the step leaves its main change for the reader to make.
    pub prepared: Option<Shared<Design>>,
}

impl LessonPosition {
    pub(crate) fn start(base: &Shared<Design>) -> Self {
        Self {
            step: Step::Introduction(0),
            described: base.clone(),
            base: base.clone(),
            prepared: None,
        }
    }

    /// The position on entering `step` with `design`. If the step waits for the reader's change, `goal` is the design after that change.
    pub(super) fn entering(
        &self,
        step: Step,
        design: &Shared<Design>,
        goal: Option<Shared<Design>>,
    ) -> Self {
        let step_design = if step.has_settings(design) { design } else { &self.base };
        Self {
            step,
            prepared: goal.is_some().then(|| design.clone()),
            described: goal.unwrap_or_else(|| step_design.clone()),
            base: self.base.clone(),
        }
    }
}
