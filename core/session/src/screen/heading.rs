//! The heading of a screen.

use netsplit_labs::view::View;

use super::Lesson;
use super::task::StepText;
use crate::session::simple_view::{all_controls, raised_part_sliders};

/// The text above the results.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub enum Heading {
    /// The question of the scenario, or the whole text of a step.
    #[default]
    Question,
    /// The setup of a lab's step, and its question.
    Step(StepText),
    /// The heading of a page of the introduction.
    Page(String),
    /// The scenario's title, because its question is about another run or another time.
    Title,
    /// The fault that the reader has started, if it is the only change.
    Fault,
}

impl Heading {
    pub(super) fn of(view: &View, lesson: &Lesson<'_>, is_elsewhere: bool) -> Self {
        if let Some(text) = lesson.step_text() {
            return Self::Step(text);
        }
        match lesson.page() {
            _ if lesson.step.step_index().is_some() => Self::Question,
            _ if view.subject.fault().is_some() && !lesson.has_changed_control() => Self::Fault,
            Some(page) => page.heading.clone().map_or(Self::Title, Self::Page),
            None if is_elsewhere && lesson.is_described_run()
                || lesson.is_question_outdated(view) =>
            {
                Self::Title
            }
            None => Self::Question,
        }
    }
}

impl Lesson<'_> {
    fn has_changed_control(&self) -> bool {
        let controls = [raised_part_sliders(self.design), all_controls(self.design)].concat();
        controls.iter().any(|control| control.is_changed())
    }

    /// True if the run is not the one that the scenario's question asks about.
    pub fn is_question_outdated(&self, view: &View) -> bool {
        // An injected fault alone does not make this another run if the step asks for one, as on the home page. A link with a whole scenario may show
        // another run even though no control differs, because the sender's change is part of that scenario.
        self.design != self.described && (self.prepared.is_none() || self.has_changed_control())
            || self.lab.is_none() && view.shows_change()
    }
}
