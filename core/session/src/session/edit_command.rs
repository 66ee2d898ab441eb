//! Edit commands, which the page sends and the worker applies to the scenario.

use std::sync::Arc;

use netsplit_analysis::experiment::store::RunStore;
use netsplit_analysis::weak_points::Incident;
use netsplit_base::params::{Issue, Issues};
use netsplit_base::time::Span;
use netsplit_engine::plan::Plan;
use netsplit_labs::link::Link;
use netsplit_labs::link::step::linked_step;
use netsplit_labs::merge::carry;
use netsplit_scenario::editing::{change, changed};
use netsplit_scenario::runner;
use netsplit_scenario::scenario::built_in::{inherit_lab, is_lab};
use netsplit_scenario::scenario::scenario_text::ScenarioText;
use netsplit_scenario::scenario::{Document, POSITIONS, read_json};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::followers::{bounded_controls, with_followers};
use super::introduction::{implied_page, is_respelling};
use super::{Design, Documents, OpenedLink, Source, settings};
use crate::editor::{self, Edit};
use crate::message_fault;
use crate::weak_points::incident_scenario;

/// An edit command: a change to the scenario that the user requested.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum EditCommand {
    /// Opens another scenario.
    Open(Source),
    /// Sets one value, given as `(control name or parameter path, value text)`.
    ///
    /// `title`, `story.claim` and node labels take the text literally. `positions` merges a JSON object, in which `null` removes an entry.
    Set(String, String),
    /// Sets several controls or parameters at once.
    Change(Vec<(String, String)>),
    /// Edits the diagram.
    Edit(Edit),
    /// Replaces the scenario with this text.
    Write(String),
    /// Applies the settings of the tutorial step with this index.
    Try(u32),
    /// Injects a fault, given as JSON without `at`, at this time in seconds.
    Intervene(String, f64),
    /// Removes the fault with this index.
    Remove(u32),
    /// Makes the change from one scenario to another, given as JSON, except at these paths.
    Carry([String; 2], Vec<String>),
    /// Adds a fault, given as JSON.
    AddFault(String),
    /// Makes these changes, given as `PATH=VALUE`, and replaces the scenario's incidents with that of a cell of its weak points.
    Incident(Vec<String>, Box<Incident>),
}

/// The result of an [`EditCommand`].
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum EditResult {
    /// A different scenario was opened.
    Opened(Box<OpenedLink>),
    /// The scenario after the change.
    Changed(Arc<Design>),
    /// The scenario after a change of its diagram.
    Edited {
        /// The edited scenario.
        design: Arc<Design>,
        /// The name of the added node, if any.
        new: Option<String>,
        /// Descriptions of the items that the edit invalidated and removed.
        dropped: Vec<String>,
    },
    /// The command was refused with these errors, and the scenario is unchanged.
    Refused(Issues),
}

/// A command with the scenarios that it reads. `Open` reads neither.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct EditRequest {
    /// The change.
    pub command: EditCommand,
    /// The scenario to edit.
    pub scenario: ScenarioText,
    /// The scenario before any of the user's edits.
    pub original: ScenarioText,
    /// The seed with which the result will be run.
    pub seed: u32,
}

impl EditRequest {
    /// True if the command sets one value, as a slider does.
    pub(super) fn is_setting(&self) -> bool {
        matches!(self.command, EditCommand::Set(..))
    }

    /// Applies the command. A fault that is aimed at a message looks for that message in the runs of `store`.
    pub(super) fn execute(
        &self,
        documents: &Documents,
        store: &RunStore,
    ) -> Result<EditResult, Issues> {
        let current = || documents.parse(&self.scenario);
        let design_of = |document, plan| self.design_of(document, plan, documents);
        let edited = |editor::EditOutcome { mut edited, plan, side_effects }| {
            let is_retimed =
                message_fault::update(&*current()?, &mut edited.document, self.seed, store)?;
            let mut design = design_of(edited.document, plan.filter(|_| !is_retimed))?;
            Arc::make_mut(&mut design).side_effects = side_effects;
            Ok(EditResult::Edited { design, new: edited.new, dropped: edited.dropped })
        };
        let (document, plan) = match &self.command {
            EditCommand::Open(source) => return Ok(EditResult::Opened(Box::new(source.open()?))),
            EditCommand::Edit(edit) => return edited(editor::edit_and_plan(&*current()?, edit)?),
            EditCommand::Try(index) => {
                (step_document(&*current()?, &*documents.parse(&self.original)?, *index)?, None)
            }
            EditCommand::Carry(change, except) => (carried(change, except, &*current()?)?, None),
            EditCommand::Incident(changes, incident) => {
                (incident_scenario(&*current()?, changes, incident)?, None)
            }
            EditCommand::Write(text) => {
                let document = Document::parse(text)?;
                let plan = runner::plan(&document)?;
                (document, Some(plan.into()))
            }
            EditCommand::Set(name, text) => {
                return self.set((name, text), documents, store).map(EditResult::Changed);
            }
            setting => (setting.apply_for_seed(&*current()?, self.seed, store)?, None),
        };
        design_of(document, plan).map(EditResult::Changed)
    }

    /// Sets one value, and the settings that must follow it.
    fn set(
        &self,
        (name, text): (&str, &str),
        documents: &Documents,
        store: &RunStore,
    ) -> Result<Arc<Design>, Issues> {
        let before = &*documents.parse(&self.scenario)?;
        let mut document = self.command.apply_for_seed(before, self.seed, store)?;
        let mut has_followers = !bounded_controls(before, name, text).is_empty();
        let plan = runner::plan(&document);
        if let Err(issues) = &plan
            && let Some(followed) = with_followers(before, (name, text), issues.clone())?
        {
            (document, has_followers) = (followed, true);
            message_fault::update(before, &mut document, self.seed, store)?;
        }
        let mut design = self.design_of(document, plan.ok().map(Arc::new), documents)?;
        Arc::make_mut(&mut design).has_followers = has_followers;
        Ok(design)
    }

    /// Validates and caches the edited document.
    fn design_of(
        &self,
        mut document: Document,
        mut plan: Option<Arc<Plan>>,
        documents: &Documents,
    ) -> Result<Arc<Design>, Issues> {
        let original = documents.parse(&self.original)?;
        if self.is_setting() && is_respelling(&document, &original) {
            (document, plan) = (Document::clone(&original), None);
        }
        let was_lab = is_lab(&document);
        inherit_lab(&original, &mut document);
        let text = ScenarioText::from(&document);
        let document =
            documents.cache_edited(&text, document, plan.filter(|_| text.is_lab == was_lab))?;
        // A value can be valid alone and still conflict with other settings.
        document.scenario()?;
        original.check_solution(&document)?;
        Design::with_text(&document, text, &original)
    }
}

impl EditCommand {
    /// Like [`Self::apply_to`], and moves each fault that is aimed at a message to that message in the run with this seed.
    pub(crate) fn apply_for_seed(
        &self,
        before: &Document,
        seed: u32,
        store: &RunStore,
    ) -> Result<Document, Issues> {
        let mut document = self.apply_to(before)?;
        message_fault::update(before, &mut document, seed, store)?;
        Ok(document)
    }

    /// Returns the scenario after a command that changes settings or faults, as a slider does. Other commands leave the scenario unchanged.
    pub(crate) fn apply_to(&self, before: &Document) -> Result<Document, Issues> {
        edited_copy(before, |document| match self {
            Self::Set(name, text) => {
                let followers = bounded_controls(before, name, text);
                let names: Vec<_> = followers.iter().chain([name]).map(String::as_str).collect();
                names.iter().try_for_each(|name| settings::apply_setting(document, name, text))?;
                settings::drop_defaults(before, document, &names);
                Ok(())
            }
            Self::Change(assignments) => {
                change(document, assignments)?;
                let names: Vec<_> = assignments.iter().map(|(name, _)| name.as_str()).collect();
                settings::drop_defaults(before, document, &names);
                Ok(())
            }
            Self::Intervene(fault, at) => inject_fault(document, fault, *at),
            Self::AddFault(fault) => {
                document.intervene(read_json(fault.as_bytes())?);
                Ok(())
            }
            Self::Remove(index) => remove_fault(document, *index),
            Self::Open(_)
            | Self::Edit(_)
            | Self::Write(_)
            | Self::Try(_)
            | Self::Carry(..)
            | Self::Incident(..) => Ok(()),
        })
    }
}

/// Repeats the change from `before` to `after` on `design`. Nothing else that tells `before` from `design` comes along.
fn carried(
    [before, after]: &[String; 2],
    except: &[String],
    design: &Document,
) -> Result<Document, Issues> {
    let is_carried = |path: &str| except.iter().all(|other| other != path);
    let merged = carry(&Document::parse(before)?, &Document::parse(after)?, design, &is_carried);
    if !merged.skipped.is_empty() {
        let problem =
            "The change was not saved, because it fits only the design that is being tested.";
        return Err(Issue::whole(problem).into());
    }
    Ok(merged.document)
}

fn edited_copy(
    before: &Document,
    apply_edit: impl FnOnce(&mut Document) -> Result<(), Issues>,
) -> Result<Document, Issues> {
    let mut document = before.clone();
    apply_edit(&mut document)?;
    editor::update_provenance(before.value(), &mut document);
    Ok(document)
}

impl EditResult {
    /// The scenario that the page will run next, and its seed if the seed changes.
    pub(super) fn next_run(&self) -> Option<(&Design, Option<u32>)> {
        match self {
            Self::Opened(opened) => {
                let page = implied_page(opened).map(|index| &opened.original.introduction[index]);
                Some((page.map_or(&*opened.first.0, |page| &*page.design), Some(opened.first.1)))
            }
            Self::Changed(design) | Self::Edited { design, .. } => Some((design, None)),
            Self::Refused(_) => None,
        }
    }
}

/// The design of the step with this index of `current`'s story, which starts from `original`.
///
/// # Errors
/// If there is no such step, or a setting is refused.
pub fn step_document(
    current: &Document,
    original: &Document,
    index: u32,
) -> Result<Document, Issues> {
    edited_copy(current, |document| apply_step(document, original, index))
}

/// Applies a lesson step's settings to the original scenario, so that earlier edits cannot change the step's result. Nodes keep their positions.
fn apply_step(document: &mut Document, original: &Document, index: u32) -> Result<(), Issues> {
    let scenario = document.scenario()?;
    let step = scenario.story.tries.0.get(index as usize);
    let step = step.ok_or_else(|| missing_item_error("story.tries", index))?;
    if !step.set.is_empty() {
        let positions = document.get(POSITIONS).and_then(Value::as_object).cloned();
        *document = changed(original, &step.set)?;
        // Drop default values, so that the step gives the same scenario text as the same changes made by hand.
        settings::drop_defaults(
            original,
            document,
            &step.set.keys().map(String::as_str).collect::<Vec<_>>(),
        );
        if let Some(mut positions) = positions {
            positions.retain(|name, _| document.value()["nodes"].get(name).is_some());
            document.set(POSITIONS, positions.into())?;
        }
    }
    Ok(())
}

/// The document that the link's lesson step produces, if it is equivalent to the link's scenario. The page compares scenarios by text, so it needs
/// this exact form.
pub(super) fn matching_step_document(link: &Link) -> Option<Document> {
    let (index, _) = linked_step(link)?;
    let step_document =
        edited_copy(&link.document, |document| apply_step(document, &link.original, index)).ok()?;
    (step_document.scenario() == link.document.scenario()).then_some(step_document)
}

fn inject_fault(document: &mut Document, fault: &str, at: f64) -> Result<(), Issues> {
    let mut fault = read_json(fault.as_bytes())?;
    if let Value::Object(fault) = &mut fault {
        fault.insert("at".to_owned(), Span::from_secs(at).to_string().into());
    }
    document.intervene(fault);
    Ok(())
}

fn remove_fault(document: &mut Document, index: u32) -> Result<(), Issues> {
    let faults = document.get("faults").and_then(Value::as_array);
    let faults = faults.filter(|faults| (index as usize) < faults.len());
    let mut faults = faults.ok_or_else(|| missing_item_error("faults", index))?.clone();
    faults.remove(index as usize);
    Ok(document.set("faults", faults.into())?)
}

fn missing_item_error(list: &str, index: u32) -> Issue {
    Issue::new(format!("{list}.{index}"), "this item no longer exists".to_owned())
}
