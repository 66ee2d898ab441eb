//! Edit commands, which the page sends and the worker applies to the scenario.

use std::sync::Arc;

use netsplit_analysis::experiment;
use netsplit_analysis::internal::RunStore;
use netsplit_base::params::{Issue, Issues};
use netsplit_base::time::Span;
use netsplit_model::internal::linked_step;
use netsplit_model::link::Link;
use netsplit_scenario::editing::{change, changed};
use netsplit_scenario::internal::{inherit_lab, is_lab, marked_text};
use netsplit_scenario::scenario::{Document, POSITIONS, read_json};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::design::parse_runnable;
use super::introduction::{implied_page, is_respelling};
use super::{Design, Documents, OpenedLink, Source, settings};
use crate::editor::naming::{NAMED, rename_to_match_label};
use crate::editor::{self, Edit};
use crate::message_fault;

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
    /// Compares two scenarios, given as JSON.
    Compare(String, String),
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
    /// Two scenarios to be compared.
    Compared(Arc<Design>, Arc<Design>),
    /// The command was refused with these errors, and the scenario is unchanged.
    Refused(Issues),
}

impl EditCommand {
    /// Applies the command, given the texts of the current and the original scenario. `Open` reads neither.
    pub(super) fn execute(
        &self,
        scenario: &str,
        original: &str,
        seed: u32,
        documents: &Documents,
        store: &RunStore,
    ) -> Result<EditResult, Issues> {
        let read_current = || documents.read(scenario);
        let read_original = || documents.read(original);
        let design_with_plan = |mut document: Document, plan: Option<_>| {
            let original = read_original()?;
            if matches!(self, Self::Set(..)) && is_respelling(&document, &original) {
                document = Document::clone(&original);
            }
            let was_lab = is_lab(&document);
            inherit_lab(&original, &mut document);
            let plan = plan.filter(|_| is_lab(&document) == was_lab);
            let text = marked_text(&document);
            let document = documents.cache_edited(&text, document, plan)?;
            // A value can be valid alone and still conflict with other settings.
            document.scenario()?;
            original.check_solution(&document)?;
            Design::of(&document, text, &original)
        };
        let design_of = |document| design_with_plan(document, None);
        match self {
            Self::Set(name, previous_label) if name.ends_with(NAMED) => {
                let current = read_current()?;
                let node = name.split('.').nth(1).unwrap_or_default();
                let (document, new) = rename_to_match_label(&current, node, previous_label).unzip();
                Ok(EditResult::Edited {
                    design: design_of(document.unwrap_or_else(|| Document::clone(&current)))?,
                    new,
                    dropped: Vec::new(),
                })
            }
            Self::Open(source) => Ok(EditResult::Opened(Box::new(source.open()?))),
            Self::Set(..) | Self::Change(_) | Self::Intervene(..) | Self::Remove(_) => {
                design_of(self.apply_for_seed(&*read_current()?, seed, store)?)
                    .map(EditResult::Changed)
            }
            Self::Try(index) => {
                design_of(step_document(&*read_current()?, &*read_original()?, *index)?)
                    .map(EditResult::Changed)
            }
            Self::Write(text) => {
                let document = Document::parse(text)?;
                let plan = experiment::plan(&document)?;
                design_with_plan(document, Some(plan.into())).map(EditResult::Changed)
            }
            Self::Edit(edit) => {
                let current = read_current()?;
                let (mut edited, plan) = editor::edit_and_plan(&current, edit)?;
                let is_retimed =
                    message_fault::update(&current, &mut edited.document, seed, store)?;
                Ok(EditResult::Edited {
                    design: design_with_plan(edited.document, plan.filter(|_| !is_retimed))?,
                    new: edited.new,
                    dropped: edited.dropped,
                })
            }
            Self::Compare(a, b) => Ok(EditResult::Compared(
                design_of(parse_runnable(a)?)?,
                design_of(parse_runnable(b)?)?,
            )),
        }
    }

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
                settings::apply_setting(document, name, text)?;
                settings::drop_defaults(before, document, &[name]);
                Ok(())
            }
            Self::Change(assignments) => {
                change(document, assignments)?;
                let names: Vec<_> = assignments.iter().map(|(name, _)| name.as_str()).collect();
                settings::drop_defaults(before, document, &names);
                Ok(())
            }
            Self::Intervene(fault, at) => inject_fault(document, fault, *at),
            Self::Remove(index) => remove_fault(document, *index),
            Self::Open(_) | Self::Edit(_) | Self::Write(_) | Self::Try(_) | Self::Compare(..) => {
                Ok(())
            }
        })
    }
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
            Self::Changed(design) | Self::Edited { design, .. } | Self::Compared(design, _) => {
                Some((design, None))
            }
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
    Issue { path: format!("{list}.{index}"), problem: "this item no longer exists".to_owned() }
}
