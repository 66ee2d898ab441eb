//! The controls of a step, and the one setting that it leaves to the reader.

use netsplit_model::scenario::{ControlState, Editor, read_json};
use netsplit_session::session::{Design, Intention, TrySetting};

use super::settings::Settings;
use super::view::View;
use super::{FaultList, Step};

/// The action that a step asks for.
#[derive(Clone, PartialEq, Debug)]
pub(crate) enum Target {
    /// Set a control to the value in this state.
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

/// A control by its name, or a parameter that a try has changed by its path.
pub(crate) fn find<'a>(design: &'a Design, name: &str) -> Option<&'a ControlState> {
    let setting = || {
        design
            .try_settings()
            .iter()
            .find(|setting| setting.name == name)
    };
    let control = design
        .control(name)
        .or_else(|| setting()?.parameter.as_ref());
    control.filter(|control| control.editor != Editor::Part)
}

pub(crate) fn settings(design: &Design, step: Step) -> impl Iterator<Item = &TrySetting> {
    design
        .try_settings()
        .iter()
        .filter(move |setting| Step::Try(setting.index) == step)
}

/// The process or node that a setting strikes, if it adds a fault or changes the target of one.
pub(crate) fn clicked_part(setting: &TrySetting) -> Option<String> {
    if setting.name.strip_prefix("faults.")?.ends_with(".target") {
        return Some(setting.value.clone());
    }
    let fault = read_json(setting.value.as_bytes()).ok()?;
    Some(
        fault["target"]
            .as_str()
            .or(fault["from"][0].as_str())?
            .to_owned(),
    )
}

/// True if the step asks for a click in the figure.
pub(super) fn asks_for_click(design: &Design, step: Step) -> bool {
    matches!(target_setting(design, step), Some((_, Target::Part(_))))
}

/// The setting that a step leaves to the reader.
fn target_setting(described: &Design, step: Step) -> Option<(&TrySetting, Target)> {
    let setting = settings(described, step).find(|setting| setting.is_control)?;
    if let Some(part) = clicked_part(setting) {
        return Some((setting, Target::Part(part)));
    }
    let control = find(described, &setting.name)
        .filter(|control| control.is_changed() || setting.from.is_some())?;
    Some((setting, Target::Control(Box::new(control.clone()))))
}

/// The edit of the base design that gives the run that a step is compared with. `None` if the step leaves nothing to do.
pub(crate) fn preparation(described: &Design, step: Step) -> Option<Intention> {
    let (target, _) = target_setting(described, step)?;
    let others = settings(described, step).filter(|setting| setting.name != target.name);
    Some(Intention::Change(
        others
            .map(|setting| (setting.name.clone(), setting.value.clone()))
            .chain(
                target
                    .from
                    .clone()
                    .map(|value| (target.name.clone(), value)),
            )
            .collect(),
    ))
}

/// A control with the value that it has in `design`, which omits the parameters that have their original value.
fn with_current_value(design: &Design, control: &ControlState) -> ControlState {
    find(design, &control.name)
        .cloned()
        .unwrap_or_else(|| super::sliders::with_value(control, control.original.clone()))
}

impl Settings {
    /// The target of the current step. On the home page, it is the lab's first fault.
    fn step_target(&self) -> Option<Target> {
        let position = self.position();
        match position.step {
            Step::Try(_) => Some(target_setting(&position.described, position.step)?.1),
            Step::Introduction(_) => position.prepared.as_ref().and(
                FaultList::of(&position.described)
                    .first_target()
                    .map(Target::Part),
            ),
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

    /// The target to mark, until the reader has reached it.
    pub(super) fn target(&self) -> Option<Target> {
        let is_open =
            |target: &Target| !self.has_same_target_value(target, &self.position().described);
        self.step_target().filter(is_open)
    }

    /// True until the reader has changed the target of a prepared step.
    pub(crate) fn is_waiting(&self) -> bool {
        let prepared = self.position().prepared.as_ref();
        prepared.is_some_and(|prepared| {
            self.target()
                .is_some_and(|target| self.has_same_target_value(&target, prepared))
        })
    }

    /// Up to `count` controls that the step changes, with their current values. Its target comes first.
    pub(crate) fn step_controls(&self, count: usize, view: &View) -> Vec<ControlState> {
        let (design, step) = (&self.position().described, self.position().step);
        let target = target_setting(design, step).map(|(setting, _)| setting);
        let keeps_all = settings(design, step).all(|setting| setting.is_kept);
        let others = settings(design, step)
            .filter(|setting| Some(*setting) != target && (keeps_all || !setting.is_kept));
        let controls = target
            .into_iter()
            .chain(others)
            .filter_map(|setting| find(design, &setting.name));
        // A process is chosen in the figure.
        let controls = controls.filter(|control| {
            !control.name.ends_with(".target") || view.is_embed() || !view.is_simple()
        });
        controls
            .take(count)
            .map(|control| with_current_value(self.design(), control))
            .collect()
    }
}
