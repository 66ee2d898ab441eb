//! Finds the sliders in lists of faults.

use std::slice::from_ref;

use netsplit_base::collections::{SortedMap, SortedSet};
use serde_json::Value;

use super::{PartSlider, fault_values};
use crate::scenario::Document;

/// The index of each slider's first entry in a list of faults.
#[derive(Debug)]
pub(crate) struct SliderIndex(pub(crate) SortedMap<PartSlider, usize>);

impl SliderIndex {
    pub(crate) fn of(faults: &[Value]) -> Self {
        let mut indexes = SortedMap::new();
        for (index, fault) in faults.iter().enumerate() {
            if let Some(slider) = PartSlider::of_fault(fault) {
                indexes.entry(slider).or_insert(index);
            }
        }
        Self(indexes)
    }

    /// The slider's entry in the indexed `faults`, as a list of at most one fault.
    pub(crate) fn entry<'a>(&self, slider: &PartSlider, faults: &'a [Value]) -> &'a [Value] {
        self.0.get(slider).map_or(&[], |index| from_ref(&faults[*index]))
    }
}

/// The sliders whose value is not the same in all documents, each with its value in every document as a setting's text.
pub fn differing_sliders(documents: &[&Document]) -> Vec<(PartSlider, Vec<String>)> {
    let indexed = |document| (SliderIndex::of(fault_values(document)), fault_values(document));
    let lists: Vec<_> = documents.iter().copied().map(indexed).collect();
    let sliders: SortedSet<_> = lists.iter().flat_map(|(index, _)| index.0.keys()).collect();
    let with_values = |slider: &&PartSlider| {
        let texts = lists.iter().map(|(index, faults)| slider.text(index.entry(slider, faults)));
        let texts: Vec<_> = texts.collect();
        texts.iter().any(|text| *text != texts[0]).then(|| ((*slider).clone(), texts))
    };
    sliders.iter().filter_map(with_values).collect()
}

/// Removes the sliders from the faults in a scenario's JSON.
pub fn remove_sliders(scenario: &mut Value) {
    if let Some(Value::Array(faults)) = scenario.get_mut("faults") {
        faults.retain(|fault| PartSlider::of_fault(fault).is_none());
    }
}
