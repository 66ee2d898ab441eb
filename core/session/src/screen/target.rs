//! The target of a lesson step: the one change that it asks the reader to make.

use netsplit_scenario::scenario::part_slider::PartSlider;
use netsplit_scenario::scenario::{ControlState, Widget, read_json};
use serde_json::{Value, json};

use super::{Lesson, Step};
use crate::session::steps::StepScene;
use crate::session::{Design, EditCommand, TrySetting};

/// The action that a step asks for.
#[derive(Clone, PartialEq, Debug)]
pub enum Target {
    /// Set a control to the value that this `ControlState` holds.
    Control(Box<ControlState>),
    /// Click this process or node, to start a fault there.
    Part(String),
}

impl Target {
    /// The value that this control should get, if it is the target.
    pub fn value_of(&self, control: &ControlState) -> Option<String> {
        match self {
            Self::Control(target) if target.name == control.name => Some(target.text.clone()),
            _ => None,
        }
    }
}

/// Finds a control by its name, or by the path of a parameter that a lesson step has changed.
pub fn find_control<'a>(design: &'a Design, name: &str) -> Option<&'a ControlState> {
    let setting = || design.try_settings().iter().find(|setting| setting.name == name);
    let control = design.control(name).or_else(|| setting()?.parameter.as_ref());
    control.filter(|control| control.editor != Widget::Part)
}

/// The settings of a step.
pub fn step_settings(design: &Design, step: Step) -> impl Iterator<Item = &TrySetting> {
    design.try_settings().iter().filter(move |setting| Step::Try(setting.index) == step)
}

/// The process or node to click for a setting that adds a fault or changes a fault's target.
pub fn clicked_part(setting: &TrySetting) -> Option<String> {
    if setting.name.strip_prefix("faults.")?.ends_with(".target") {
        return Some(setting.value.clone());
    }
    let fault = read_json(setting.value.as_bytes()).ok()?;
    Some(fault["target"].as_str().or(fault["from"][0].as_str())?.to_owned())
}

/// The setting that a step leaves to the reader.
pub fn target_setting(step_design: &Design, step: Step) -> Option<(&TrySetting, Target)> {
    let setting = step_settings(step_design, step).find(|setting| setting.is_control)?;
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
pub fn preparation_edit(step_design: &Design, step: Step) -> Option<EditCommand> {
    let (target, _) = target_setting(step_design, step)?;
    let other_settings =
        step_settings(step_design, step).filter(|setting| setting.name != target.name);
    Some(EditCommand::Change(
        other_settings
            .map(|setting| (setting.name.clone(), setting.value.clone()))
            .chain(target.from.clone().map(|value| (target.name.clone(), value)))
            .collect(),
    ))
}

/// The faults of a design that no slider has created.
pub fn scripted_faults(design: &Design) -> Vec<Value> {
    let Ok(Value::Array(mut faults)) = read_json(design.fault_list.as_bytes()) else {
        return Vec::new();
    };
    faults.retain(|fault| PartSlider::of_fault(fault).is_none());
    faults
}

impl Lesson<'_> {
    /// The target of the step. On the home page, it is the lab's first fault.
    fn target(&self) -> Option<Target> {
        match self.step {
            Step::Try(_) => Some(target_setting(self.described, self.step)?.1),
            Step::Page(_) => self.page()?.crash.clone().map(Target::Part),
            Step::Introduction(_) => {
                let faults = self.prepared.map(|_| scripted_faults(self.described))?;
                Some(Target::Part(faults.first()?["target"].as_str()?.to_owned()))
            }
        }
    }

    /// True if the target has the same value on screen as in `other`. A design lists only the parameters that it changes.
    fn agrees_on(&self, target: &Target, other: &Design) -> bool {
        let Target::Control(control) = target else {
            return self.design.fault_list == other.fault_list;
        };
        let value =
            |design| find_control(design, &control.name).map_or(&control.original, |set| &set.text);
        value(self.design) == value(other)
    }

    /// The setting by which the reader reaches the target of a step or of the home page.
    pub fn target_setting(&self) -> Option<(String, String)> {
        if matches!(self.step, Step::Introduction(_)) {
            return self.prepared.map(|_| ("faults.0.enabled".to_owned(), "true".to_owned()));
        }
        let (setting, _) = target_setting(self.described, self.step)?;
        // The reader's own faults may have taken the index of a fault that the step adds.
        let index = setting.name.strip_prefix("faults.").and_then(|key| key.parse::<u32>().ok());
        let name = match index.zip(self.prepared) {
            Some((index, prepared)) if index >= prepared.faults => {
                format!("faults.{}", self.design.faults)
            }
            _ => setting.name.clone(),
        };
        Some((name, setting.value.clone()))
    }

    /// True if the fault that the step describes on `part` is on screen, whatever else the reader has broken.
    fn has_asked_fault(&self, part: &str) -> bool {
        let count = |design| {
            let hits = |fault: &&Value| {
                fault["enabled"] != false && (fault["target"] == part || fault["from"][0] == part)
            };
            scripted_faults(design).iter().filter(hits).count()
        };
        count(self.design) >= count(self.described)
    }

    /// The target, until the reader has made that change.
    pub fn pending_target(&self) -> Option<Target> {
        self.target().filter(|target| match target {
            Target::Part(_) if self.page().is_some() => {
                scripted_faults(self.described) == scripted_faults(self.design)
            }
            Target::Part(part) => !self.has_asked_fault(part),
            Target::Control(_) => !self.agrees_on(target, self.described),
        })
    }

    /// The fault that a page of the introduction still asks for, as JSON, and its time: that of the page's still frame.
    pub fn pending_crash(&self) -> Option<(String, f64)> {
        let page = self.page().filter(|_| self.pending_target().is_some())?;
        Some((json!({ "fault": "crash", "target": page.crash }).to_string(), page.clip.still))
    }

    /// True until the reader has changed the target of a prepared step.
    pub fn awaits_target_change(&self) -> bool {
        let is_untouched = |prepared| {
            self.pending_target().is_some_and(|target| self.agrees_on(&target, prepared))
        };
        self.prepared.is_some_and(is_untouched)
    }
}
