//! Derives the design of each side from the design that the reader edits.

use std::sync::Arc;

use netsplit_analysis::experiment::store::RunStore;
use netsplit_base::params::Issues;
use netsplit_labs::merge::{Merged, merge};
use netsplit_scenario::scenario::Document;
use netsplit_scenario::scenario::built_in::inherit_lab;
use netsplit_scenario::scenario::scenario_text::ScenarioText;
use serde::{Deserialize, Serialize};

use super::conditions::{is_condition, is_set_by, is_within};
use super::differences::Differences;
use super::fix::PendingFix;
use crate::message_fault;
use crate::session::{Design, Documents, EditCommand};

/// The definition of one side. The default side is the edited design itself.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct SideDefinition {
    /// The side's whole scenario, if it has one.
    pub fork: Option<Fork>,
    /// The fix that the side adds to the edited design.
    pub fix: Option<PendingFix>,
    /// The overrides that apply last.
    pub settings: Vec<(String, String)>,
    /// The side's seed, if it does not share the edited design's.
    pub seed: Option<u32>,
}

/// A scenario that follows the shared changes to the edited design.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Fork {
    /// The edited design when the two were paired.
    pub base: ScenarioText,
    /// The side's design at that time.
    pub own: ScenarioText,
}

/// Requests the designs of all sides.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct LineupRequest {
    /// The edited design.
    pub scenario: ScenarioText,
    /// The design before the reader's edits.
    pub original: ScenarioText,
    /// The edited design's seed.
    pub seed: u32,
    /// The sides, from left to right.
    pub sides: Vec<SideDefinition>,
    /// The controls and paths that a fork follows besides the conditions; `None` if it follows every change.
    pub shared: Option<Vec<String>>,
}

/// One side, ready to run.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Entrant {
    /// Its design, or the reason why the shared settings make it invalid.
    pub design: Result<Arc<Design>, String>,
    /// Its seed.
    pub seed: u32,
    /// The paths of the shared changes that do not apply to it.
    pub skipped: Vec<String>,
}

/// The sides of a race under the current settings.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Lineup {
    /// The sides, from left to right.
    pub entrants: Vec<Entrant>,
    /// Their differences; `None` while a design is invalid.
    pub differences: Option<Differences>,
}

/// The page's view of a document that derives from `original`.
///
/// # Errors
/// If the document is invalid.
pub fn design_of(mut document: Document, original: &Document) -> Result<Arc<Design>, Issues> {
    inherit_lab(original, &mut document);
    document.scenario()?;
    Design::of(&document, original)
}

impl LineupRequest {
    /// Derives every side.
    pub fn lineup(&self, documents: &Documents) -> Lineup {
        let mut entrants = Vec::new();
        let mut valid = Vec::new();
        for side in &self.sides {
            let seed = side.seed.unwrap_or(self.seed);
            let mut skipped = Vec::new();
            let design = self.derive(side, documents).and_then(|merged| {
                let mut retimed = merged.document.clone();
                message_fault::update(&merged.document, &mut retimed, seed, &RunStore::default())?;
                skipped = merged.skipped;
                valid.push(merged.document);
                design_of(retimed, &*documents.parse(&self.original)?)
            });
            let design = design.map_err(|issues| issues.to_string());
            entrants.push(Entrant { design, seed, skipped });
        }
        Lineup { differences: differences(&valid, &entrants), entrants }
    }

    fn derive(&self, side: &SideDefinition, documents: &Documents) -> Result<Merged, Issues> {
        let current = documents.parse(&self.scenario)?;
        let mut merged = Merged { document: Document::clone(&current), skipped: Vec::new() };
        if let Some(fork) = &side.fork {
            let base = documents.parse(&fork.base)?;
            let scenario = current.scenario()?;
            let is_shared = |path: &str| {
                is_condition(&scenario, path)
                    || self.shared.as_ref().is_none_or(|names| is_set_by(names, &current, path))
            };
            merged = merge(&base, &*documents.parse(&fork.own)?, &current, &is_shared);
        }
        if let Some(fix) = &side.fix {
            merged.document = fix.apply(&merged.document, documents)?;
        }
        if !side.settings.is_empty() {
            merged.document =
                EditCommand::Change(side.settings.clone()).apply_to(&merged.document)?;
        }
        Ok(merged)
    }
}

/// The differences between the sides, including their seeds. A change that one side has skipped is no part of its design.
fn differences(documents: &[Document], entrants: &[Entrant]) -> Option<Differences> {
    if documents.len() < entrants.len() {
        return None;
    }
    let mut differences = Differences::of(&Vec::from_iter(documents)).ok()?;
    for path in entrants.iter().flat_map(|entrant| &entrant.skipped) {
        differences.settings.retain(|setting| !is_within(path, &setting.name));
    }
    let seeds: Vec<_> = entrants.iter().map(|entrant| entrant.seed).collect();
    Some(differences.with_seeds(&seeds))
}
