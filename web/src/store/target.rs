//! The controls and the pages of a lesson step.

use netsplit_labs::view::View;
use netsplit_scenario::scenario::ControlState;
use netsplit_session::screen::target::{find_control, step_settings, target_setting};
use netsplit_session::session::Design;
use netsplit_session::session::introduction::{Page, introduction};
use netsplit_session::session::simple_view::named_controls;

use super::position::LessonPosition;
use super::settings::Settings;
use crate::ui::shared::Shared;
use netsplit_session::screen::lesson::Step;

pub(super) fn has_settings(design: &Design, step: Step) -> bool {
    step_settings(design, step).next().is_some()
}

/// Returns `control` with its value in `design`. A design lists only changed parameters, so an unlisted control gets its original value.
fn with_current_value(design: &Design, control: &ControlState) -> ControlState {
    find_control(design, &control.name)
        .cloned()
        .unwrap_or_else(|| super::sliders::with_value(control, control.original.clone()))
}

impl Settings {
    pub(crate) fn pages(&self) -> &[Page] {
        introduction(self.original())
    }

    pub(crate) fn page_index(&self) -> Option<u32> {
        self.lesson_position().step.page_index()
    }

    pub(crate) fn page(&self) -> Option<&Page> {
        self.page_at(self.lesson_position().step)
    }

    pub(super) fn page_at(&self, step: Step) -> Option<&Page> {
        self.pages().get(step.page_index()? as usize)
    }

    /// The page with this index, or the question after the last page.
    pub(super) fn page_or_question(&self, index: usize) -> Step {
        if index < self.pages().len() { Step::Page(index as u32) } else { Step::Introduction(0) }
    }

    /// The position at a page or at the question.
    pub(super) fn position_at(&self, step: Step) -> LessonPosition {
        let base = &self.lesson_position().base;
        let described = self.page_at(step).map_or(base.clone(), |page| page.design.clone().into());
        LessonPosition { step, described, ..LessonPosition::start(base) }
    }

    /// The design in which no control counts as changed: the page's, or else the original.
    pub(crate) fn defaults(&self) -> &Shared<Design> {
        if self.page().is_some() { &self.lesson_position().described } else { self.original() }
    }

    /// Up to `count` controls that the step changes, with their current values, starting with the step's target. A page of the introduction has all that it lists.
    pub(crate) fn step_controls(&self, count: usize, view: &View) -> Vec<ControlState> {
        if let Some(page) = self.page() {
            return named_controls(self.design(), &page.controls).into_iter().cloned().collect();
        }
        // The page hides the control for a fault's target, because the reader clicks the process in the figure instead.
        let mut controls = self.all_step_controls();
        controls.retain(|control| !control.name.ends_with(".target") || view.is_embed);
        controls.truncate(count);
        controls
    }

    /// Every control that the step changes, starting with the step's target.
    pub(crate) fn all_step_controls(&self) -> Vec<ControlState> {
        let design = &self.lesson_position().described;
        let step = self.lesson_position().step;
        let target = target_setting(design, step).map(|(setting, _)| setting);
        let keeps_all = step_settings(design, step).all(|setting| setting.is_kept);
        let other_settings = step_settings(design, step)
            .filter(|setting| Some(*setting) != target && (keeps_all || !setting.is_kept));
        let controls = target
            .into_iter()
            .chain(other_settings)
            .filter_map(|setting| find_control(design, &setting.name));
        controls.map(|control| with_current_value(self.design(), control)).collect()
    }
}
