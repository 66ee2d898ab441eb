//! The difference between two scenarios, in the terms of links and blocks.

use netsplit_base::collections::SortedSet;
use netsplit_base::params::{Issue, shorten};
use netsplit_base::sort;
use netsplit_scenario::editing::parts::slider_settings;
use netsplit_scenario::editing::{apply, change};
use netsplit_scenario::scenario::moves_since;
use netsplit_scenario::scenario::part_slider::{PartSlider, differing_sliders, fault_values};
use netsplit_scenario::scenario::{ControlState, Document, POSITIONS, controls, differences};
use serde_json::Value;

use super::packed::pack_faults;

/// The link parameter that removes faults by index.
pub(super) const WITHOUT_FAULTS: &str = "without.faults";

/// The edits that turn one scenario into another, in the order of the fields.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Changes {
    /// The indexes of the removed faults.
    pub removed: Vec<u32>,
    /// The changed controls, positions and parameters.
    pub settings: Vec<(String, String)>,
    /// The added faults.
    pub added: Vec<Value>,
}

impl Changes {
    /// `None` if anything else differs, such as the nodes.
    pub fn between(original: &Document, document: &Document) -> Option<Self> {
        if document.get("challenge") != original.get("challenge") {
            return None;
        }
        Self::keeping_faults(original, document).or_else(|| {
            let removed =
                Some(missing_faults(original, document)).filter(|list| !list.is_empty())?;
            let rest = Self::keeping_faults(&without_faults(original, &removed).ok()?, document)?;
            Some(Self { removed, ..rest })
        })
    }

    fn keeping_faults(original: &Document, document: &Document) -> Option<Self> {
        let mut settings: Vec<_> = controls(document, original)
            .into_iter()
            .filter(ControlState::is_changed)
            .map(|state| (state.name, state.text))
            .chain(moves_since(document, original).map(|moves| (POSITIONS.to_owned(), moves)))
            .collect();
        let mut rebuilt = original.clone();
        // A choice matches none of its options once a slider has changed one of their values. The other settings then carry its effect.
        settings.retain(|(name, text)| apply(&mut rebuilt, name, text).is_ok());
        let moved = moved_sliders(&rebuilt, document);
        if change(&mut rebuilt, &moved).is_err() {
            return None;
        }
        settings.extend(moved);
        let added = fault_values(document).get(fault_values(&rebuilt).len()..)?.to_vec();
        for fault in &added {
            rebuilt.intervene(fault.clone());
        }
        let assignments = differences(&rebuilt, document)?;
        // A setting also marks its value as declared, which `document` may not do.
        if document.has_provenance() {
            change(&mut rebuilt, &assignments).ok()?;
            (rebuilt.scenario().ok()? == document.scenario().ok()?).then_some(())?;
        }
        settings.extend(assignments);
        Some(Self { removed: Vec::new(), settings, added })
    }

    /// The link parameters that lead to `document`. They keep the order of the faults, so a slider between two other faults stays in `x`.
    pub(super) fn into_parameters(self, document: &Document) -> Vec<(String, String)> {
        let mut parameters = self.settings;
        if !self.removed.is_empty() {
            let indexes: Vec<_> = self.removed.iter().map(u32::to_string).collect();
            parameters.insert(0, (WITHOUT_FAULTS.to_owned(), indexes.join(",")));
        }
        let mut added = slider_settings(&self.added, document);
        let first = added.iter().position(Option::is_none);
        if let Some((first, last)) = first.zip(added.iter().rposition(Option::is_none)) {
            added[first..=last].fill(None);
            added[first] = Some(("x".to_owned(), pack_faults(&self.added[first..=last])));
        }
        parameters.extend(added.into_iter().flatten());
        parameters
    }
}

/// The settings of the sliders that are raised in `original`, and have another value in `document`.
fn moved_sliders(original: &Document, document: &Document) -> Vec<(String, String)> {
    let raised = PartSlider::raised(fault_values(original));
    let raised: SortedSet<_> = raised.into_iter().map(|(slider, _)| slider).collect();
    let mut moved = differing_sliders(&[original, document]);
    moved.retain(|(slider, _)| raised.contains(slider));
    moved.into_iter().map(|(slider, mut texts)| (slider.name(), texts.remove(1))).collect()
}

/// The indexes of the original faults that `document` does not start with.
fn missing_faults(original: &Document, document: &Document) -> Vec<u32> {
    let mut remaining = fault_values(document).iter().peekable();
    let mut missing = Vec::new();
    for (index, fault) in (0..).zip(fault_values(original)) {
        let (name, slider) = (&fault["name"], PartSlider::of_fault(fault));
        let is_same = |next: &&Value| {
            *next == fault
                || name.is_string() && next["name"] == *name
                || slider.is_some() && PartSlider::of_fault(next) == slider
        };
        if remaining.next_if(is_same).is_none() {
            missing.push(index);
        }
    }
    missing
}

/// A copy of the document without the faults at these indexes.
///
/// # Errors
/// If there is no such fault, or the scenario needs it.
pub fn without_faults(document: &Document, indexes: &[u32]) -> Result<Document, String> {
    let faults = fault_values(document);
    if let Some(index) = indexes.iter().find(|index| **index as usize >= faults.len()) {
        return Err(format!("expected a fault index below {}, found {index}", faults.len()));
    }
    let mut rest = document.clone();
    if !indexes.is_empty() {
        let kept = (0..).zip(faults).filter(|(index, _)| !indexes.contains(index));
        let kept = kept.map(|(_, fault)| fault.clone()).collect();
        rest.set("faults", kept).map_err(|issue| issue.to_string())?;
        rest.scenario().map_err(|issues| issues.to_string())?;
    }
    Ok(rest)
}

/// Applies the value of [`WITHOUT_FAULTS`].
pub(super) fn remove_faults(document: &mut Document, list: &str) -> Result<(), Issue> {
    let issue = |problem| Issue::new(WITHOUT_FAULTS, problem);
    let malformed =
        |_| issue(format!("expected fault indexes such as 0,2, found \"{}\"", shorten(list)));
    let indexes: Vec<u32> =
        list.split(',').map(str::parse).collect::<Result<_, _>>().map_err(malformed)?;
    *document = without_faults(document, &indexes).map_err(issue)?;
    Ok(())
}

/// A copy with the faults of part sliders last, by name. Their order has no effect on results, and a block does not keep it.
pub fn with_sorted_sliders(document: &Document) -> Document {
    let mut faults = fault_values(document).to_vec();
    sort::by_key(&mut faults, |fault| PartSlider::of_fault(fault).map(|slider| slider.name()));
    let mut sorted = document.clone();
    if faults != fault_values(document) {
        // Cannot fail, because the list exists.
        let _ = sorted.set("faults", faults.into());
    }
    sorted
}
