//! The reader's position in a story.

use netsplit_session::session::Design;

use super::target::has_settings;
use crate::ui::shared::Shared;
use netsplit_session::screen::lesson::Step;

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

    /// The position on entering `step` from `base` with `design`. If the step waits for the reader's change, `goal` is the design after that change.
    pub(super) fn entering(
        step: Step,
        base: &Shared<Design>,
        design: &Shared<Design>,
        goal: Option<Shared<Design>>,
    ) -> Self {
        let step_design = if has_settings(design, step) { design } else { base };
        Self {
            step,
            prepared: goal.is_some().then(|| design.clone()),
            described: goal.unwrap_or_else(|| step_design.clone()),
            base: base.clone(),
        }
    }
}
