//! Chooses the two designs with which a race opens.

use std::sync::Arc;

use netsplit_analysis::distinct::distinct;
use netsplit_base::params::Issues;
use netsplit_labs::merge::merge;
use netsplit_scenario::runner;
use netsplit_scenario::scenario::scenario_text::ScenarioText;
use netsplit_scenario::scenario::typed::input_text;
use netsplit_scenario::scenario::{Document, Widget, controls};
use serde::{Deserialize, Serialize};

use super::conditions::{is_condition, is_design_control, sets};
use super::differences::Differences;
use super::fix::PendingFix;
use super::lineup::design_of;
use crate::session::{Design, Documents, EditCommand};

/// More choices would not fit on one line.
const MAX_CHOICES: usize = 5;

/// A way to get two designs from the current one.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Split {
    /// The design before and after its last change, given its earlier versions as JSON, newest first. Without such a change, the design faces the
    /// first of its lab's choices, or else the previous run.
    LastChange(Vec<ScenarioText>),
    /// The run before the last change of any setting, such as the load, and the current run. Without such a change, both are the current run.
    PreviousRun(Vec<ScenarioText>),
    /// The current design, and that design with a fix.
    Fix(PendingFix),
    /// The current design with each of two sets of overrides.
    Overrides([Vec<(String, String)>; 2]),
    /// Two whole scenarios, as JSON.
    Scenarios([String; 2]),
}

/// Requests the designs of a [`Split`].
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct SplitRequest {
    /// The way to split.
    pub split: Split,
    /// The current design, as JSON.
    pub scenario: ScenarioText,
    /// The design before the reader's edits, as JSON.
    pub original: ScenarioText,
}

/// Another design that a lab offers.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Choice {
    /// The name of its side.
    pub name: String,
    /// The control and the value that select it.
    pub setting: (String, String),
}

/// The two sides with which a race opens.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Pair {
    /// The left and the right design.
    pub designs: [Arc<Design>; 2],
    /// The lab's choices, if the right design is the first of them.
    pub choices: Vec<Choice>,
}

impl SplitRequest {
    /// Builds both designs.
    ///
    /// # Errors
    /// If either is invalid, or changes a setting that a challenge locks.
    pub fn pair(&self, documents: &Documents) -> Result<Pair, Issues> {
        let current = Arc::unwrap_or_clone(documents.parse(&self.scenario)?);
        let original = documents.parse(&self.original)?;
        let mut choices = Vec::new();
        let sides = match &self.split {
            Split::Scenarios([a, b]) => [Document::parse(a)?, Document::parse(b)?],
            Split::Overrides([a, b]) => [overridden(&current, a)?, overridden(&current, b)?],
            Split::PreviousRun(versions) => [previous_run(versions, &current, documents), current],
            Split::Fix(fix) => [current.clone(), fix.apply(&current, documents)?],
            Split::LastChange(versions) => {
                let mut earlier = versions.iter().filter_map(|text| documents.parse(text).ok());
                if let Some(before) = earlier.find_map(|old| earlier_design(&old, &current)) {
                    [before, current]
                } else {
                    choices = lab_choices(&current)?;
                    match choices.first().map(|choice| choice.setting.clone()) {
                        Some(first) => [current.clone(), overridden(&current, &[first])?],
                        None => [previous_run(versions, &current, documents), current],
                    }
                }
            }
        };
        let [left, right] = sides.map(|document| {
            runner::plan(&document)?;
            original.check_solution(&document)?;
            design_of(document, &original)
        });
        Ok(Pair { designs: [left?, right?], choices })
    }
}

fn overridden(document: &Document, settings: &[(String, String)]) -> Result<Document, Issues> {
    EditCommand::Change(settings.to_vec()).apply_to(document)
}

/// The newest valid version whose run differs from the current one, or else the current version.
fn previous_run(versions: &[ScenarioText], current: &Document, documents: &Documents) -> Document {
    let differs = |old: &Arc<Document>| {
        Differences::of(&[old, current]).is_ok_and(|found| !found.settings.is_empty())
            && runner::plan(old).is_ok()
    };
    let found = versions.iter().filter_map(|text| documents.parse(text).ok()).find(differs);
    found.as_deref().unwrap_or(current).clone()
}

/// An earlier version under the current conditions; `None` if it is invalid, or has the current design.
fn earlier_design(earlier: &Document, current: &Document) -> Option<Document> {
    let scenario = current.scenario().ok()?;
    let changes = Differences::of(&[earlier, current]).ok()?;
    // An option that changes the design keeps the conditions that it sets too.
    let mut switched = Vec::from_iter(&scenario.controls);
    switched.retain(|control| {
        changes.settings.iter().any(|change| change.name == control.name)
            && is_design_control(&scenario, control)
    });
    let is_shared = |path: &str| {
        is_condition(&scenario, path) && !switched.iter().any(|control| sets(control, path))
    };
    let before = merge(earlier, earlier, current, &is_shared).document;
    let differs = !Differences::of(&[&before, current]).ok()?.settings.is_empty();
    (differs && runner::plan(&before).is_ok()).then_some(before)
}

/// The changes of design that the lesson's steps make with one control, followed by the other positions of the lab's switches.
fn lab_choices(document: &Document) -> Result<Vec<Choice>, Issues> {
    let scenario = document.scenario()?;
    let mut settings = Vec::new();
    for step in scenario.story.tries.0.iter().filter(|step| step.set.len() == 1) {
        settings.extend(step.set.iter().map(|(name, value)| (name.clone(), input_text(value))));
    }
    for control in controls(document, document) {
        let values = match control.editor {
            Widget::Choice { options } => options,
            Widget::Flag => vec![(control.text != "true").to_string()],
            _ => Vec::new(),
        };
        settings.extend(values.into_iter().map(|value| (control.name.clone(), value)));
    }
    let choice = |setting: (String, String)| {
        let mut declared = scenario.controls.iter();
        declared
            .find(|control| control.name == setting.0 && is_design_control(&scenario, control))?;
        let other = overridden(document, std::slice::from_ref(&setting)).ok()?;
        runner::plan(&other).and_then(|_| document.check_solution(&other)).ok()?;
        let differences = Differences::of(&[document, &other]).ok()?;
        let name = differences.names(2).pop().filter(|_| !differences.settings.is_empty())?;
        Some(Choice { name, setting })
    };
    Ok(distinct(settings).into_iter().filter_map(choice).take(MAX_CHOICES).collect())
}
