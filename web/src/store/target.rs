//! The controls of a lesson step, and its target: the one change that the step asks the reader to make.

use netsplit_model::scenario::{ControlState, Widget, read_json};
use netsplit_session::internal::{StepScene, named_controls, raised_part_sliders};
use netsplit_session::session::{Design, EditCommand, TrySetting};

use super::screen::Screen;
use super::settings::Settings;
use super::{FaultList, Step};

/// The action that a step asks for.
#[derive(Clone, PartialEq, Debug)]
pub(crate) enum Target {
    /// Set a control to the value that this `ControlState` holds.
    Control(Box<ControlState>),
    /// Click this process or node, to start a fault there.
    Part(String),
}

impl Target {
    /// The value that this control should get, if it is the target.
    pub(crate) fn value_of(&self, control: &ControlState) -> Option<String> {
        match self {
            Self::Control(target) if target.name == control.name => Some(target.text.clone()),
            _ => None,
        }
    }
}

/// Finds a control by its name, or by the path of a parameter that a lesson step has changed.
pub(crate) fn find_control<'a>(design: &'a Design, name: &str) -> Option<&'a ControlState> {
    let setting = || design.try_settings().iter().find(|setting| setting.name == name);
    let control = design.control(name).or_else(|| setting()?.parameter.as_ref());
    control.filter(|control| control.editor != Widget::Part)
}

pub(crate) fn settings(design: &Design, step: Step) -> impl Iterator<Item = &TrySetting> {
    design.try_settings().iter().filter(move |setting| Step::Try(setting.index) == step)
}

/// The process or node to click for a setting that adds a fault or changes a fault's target.
pub(crate) fn clicked_part(setting: &TrySetting) -> Option<String> {
    if setting.name.strip_prefix("faults.")?.ends_with(".target") {
        return Some(setting.value.clone());
    }
    let fault = read_json(setting.value.as_bytes()).ok()?;
    Some(fault["target"].as_str().or(fault["from"][0].as_str())?.to_owned())
}

/// True if the step asks for a click in the figure.
pub(super) fn asks_for_click(design: &Design, step: Step) -> bool {
    matches!(target_setting(design, step), Some((_, Target::Part(_))))
}

/// The setting that a step leaves to the reader.
fn target_setting(step_design: &Design, step: Step) -> Option<(&TrySetting, Target)> {
    let setting = settings(step_design, step).find(|setting| setting.is_control)?;
    // A race shows both values of its own difference at once, and has no single part to click.
    if let Some(scene) = StepScene::of_race(step_design, step.step_index())
        && (clicked_part(setting).is_some()
            || scene.versus.iter().any(|(name, _)| *name == setting.name))
    {
        return None;
    }
    if let Some(part) = clicked_part(setting) {
        return Some((setting, Target::Part(part)));
    }
    let control = find_control(step_design, &setting.name)
        .filter(|control| control.is_changed() || setting.from.is_some())?;
    Some((setting, Target::Control(Box::new(control.clone()))))
}

/// The edit that applies all of a step's settings except its target, which gives the run to compare the step with. `None` if the step has no target.
pub(crate) fn preparation_edit(step_design: &Design, step: Step) -> Option<EditCommand> {
    let (target, _) = target_setting(step_design, step)?;
    let other_settings = settings(step_design, step).filter(|setting| setting.name != target.name);
    Some(EditCommand::Change(
        other_settings
            .map(|setting| (setting.name.clone(), setting.value.clone()))
            .chain(target.from.clone().map(|value| (target.name.clone(), value)))
            .collect(),
    ))
}

/// Returns `control` with its value in `design`. A design lists only changed parameters, so an unlisted control gets its original value.
fn with_current_value(design: &Design, control: &ControlState) -> ControlState {
    find_control(design, &control.name)
        .cloned()
        .unwrap_or_else(|| super::sliders::with_value(control, control.original.clone()))
}

impl Settings {
    /// The target of the current step. On the home page, it is the lab's first fault.
    fn step_target(&self) -> Option<Target> {
        let position = self.lesson_position();
        match position.step {
            Step::Try(_) => Some(target_setting(&position.described, position.step)?.1),
            Step::Page(_) => None,
            Step::Introduction(_) => position
                .prepared
                .as_ref()
                .and(FaultList::of(&position.described).first_target().map(Target::Part)),
        }
    }

    /// True if the target has the same value in both designs.
    fn has_same_target_value(&self, target: &Target, other: &Design) -> bool {
        match target {
            Target::Control(control) => {
                with_current_value(self.design(), control).text
                    == with_current_value(other, control).text
            }
            Target::Part(_) => self.design().fault_list == other.fault_list,
        }
    }

    /// The target to highlight; `None` once the reader has made that change.
    pub(super) fn pending_target(&self) -> Option<Target> {
        let position = self.lesson_position();
        let is_pending = |target: &Target| match target {
            Target::Part(_) if self.has_moved_part_slider() => {
                let faults = |design: &Design| FaultList::of(design).without_sliders();
                position.prepared.as_deref().map(faults) == Some(faults(self.design()))
            }
            _ => !self.has_same_target_value(target, &position.described),
        };
        self.step_target().filter(is_pending)
    }

    fn has_moved_part_slider(&self) -> bool {
        raised_part_sliders(self.design()).iter().any(|control| control.is_changed())
    }

    /// The setting that a click on the target applies, if entering the whole step would discard the reader's sliders.
    pub(crate) fn clicked_setting(&self) -> Option<(String, String)> {
        let position = self.lesson_position();
        self.has_moved_part_slider().then(|| {
            match target_setting(&position.described, position.step) {
                Some((setting, _)) => (setting.name.clone(), setting.value.clone()),
                None => ("faults.0.enabled".to_owned(), "true".to_owned()),
            }
        })
    }

    /// True until the reader has changed the target of a prepared step.
    pub(crate) fn awaits_target_change(&self) -> bool {
        let prepared = self.lesson_position().prepared.as_ref();
        prepared.is_some_and(|prepared| {
            self.pending_target()
                .is_some_and(|target| self.has_same_target_value(&target, prepared))
        })
    }

    /// Up to `count` controls that the step changes, with their current values, starting with the step's target. A page of the introduction has all that it lists.
    pub(crate) fn step_controls(&self, count: usize, view: &Screen) -> Vec<ControlState> {
        if let Some(page) = self.page() {
            return named_controls(self.design(), &page.controls).into_iter().cloned().collect();
        }
        // The page hides the control for a fault's target, because the reader clicks the process in the figure instead.
        let mut controls = self.all_step_controls();
        controls.retain(|control| !control.name.ends_with(".target") || view.is_embed());
        controls.truncate(count);
        controls
    }

    /// Every control that the step changes, starting with the step's target.
    pub(crate) fn all_step_controls(&self) -> Vec<ControlState> {
        let design = &self.lesson_position().described;
        let step = self.lesson_position().step;
        let target = target_setting(design, step).map(|(setting, _)| setting);
        let keeps_all = settings(design, step).all(|setting| setting.is_kept);
        let other_settings = settings(design, step)
            .filter(|setting| Some(*setting) != target && (keeps_all || !setting.is_kept));
        let controls = target
            .into_iter()
            .chain(other_settings)
            .filter_map(|setting| find_control(design, &setting.name));
        controls.map(|control| with_current_value(self.design(), control)).collect()
    }
}
