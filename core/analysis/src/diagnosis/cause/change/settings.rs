//! The settings in which two designs differ, and which of them produce an effect.

use netsplit_base::params::{Field, Issue};
use netsplit_labs::link::changes::with_sorted_sliders;
use netsplit_scenario::editing::apply;
use netsplit_scenario::scenario::part_slider::{
    PartSlider, differing_sliders, fault_values, remove_sliders,
};
use netsplit_scenario::scenario::standard_path;
use netsplit_scenario::scenario::{ControlState, Document, controls, diff};
use serde_json::Value;

use crate::experiment::seeds::Estimate;

/// The maximum number of differing settings. Above this limit, no setting is undone or named.
const MAX_SETTINGS: usize = 4;

/// A setting matters if undoing it removes more than this ratio of an effect.
const MIN_INFLUENCE_RATIO: f64 = 0.3;

/// The keys that select an object's variant. If the variant changes, the whole object counts as one difference.
const VARIANT_KEYS: [&str; 4] = ["kind", "mode", "fault", "loop"];

/// A setting in which two designs differ, with its old value.
enum Setting {
    /// The path counts the faults without the sliders.
    Parameter(String, Value),
    Slider(PartSlider, String),
}

fn differing_settings(before: &Document, after: &Document) -> Vec<Setting> {
    let [before, after] = [before, after].map(with_sorted_sliders);
    let mut changed = Vec::new();
    if let (Ok(old), Ok(new)) = (before.scenario(), after.scenario()) {
        let mut written = [old.write(), new.write()];
        written.iter_mut().for_each(remove_sliders);
        diff::walk("", &written.each_ref(), &mut |path, values| {
            descend(path, values, &mut changed)
        });
    }
    // A group that only one design has lists its defaults too.
    changed.retain(|(path, _)| before.get(path) != after.get(path));
    let parameters = changed.into_iter().map(|(path, default)| {
        let value = before.get(&path).cloned().unwrap_or(default);
        Setting::Parameter(path, value)
    });
    let sliders = differing_sliders(&[&before, &after]).into_iter();
    let sliders = sliders.map(|(slider, mut texts)| Setting::Slider(slider, texts.remove(0)));
    parameters.chain(sliders).collect()
}

/// The name of the one control, or else the path or the slider's name of the one setting, in which the designs differ.
pub(super) fn sole_change(before: &Document, after: &Document) -> Option<String> {
    let mut changed = controls(after, before).into_iter().filter(ControlState::is_changed);
    let control = changed.find(|control| {
        let mut document = before.clone();
        apply(&mut document, &control.name, &control.text).is_ok()
            && document.scenario().ok() == after.scenario().ok()
    });
    control.map(|control| control.name).or_else(|| match &differing_settings(before, after)[..] {
        [Setting::Parameter(path, _)] => Some(path.clone()),
        [Setting::Slider(slider, _)] => Some(slider.name()),
        _ => None,
    })
}

/// Each differing setting's path or slider's name, with the later design in which it is undone. It is empty for a single setting, and beyond [`MAX_SETTINGS`].
pub(super) fn revert_each_setting(
    before: &Document,
    after: &Document,
) -> Vec<(String, Option<Document>)> {
    let changed = differing_settings(before, after);
    if changed.len() > MAX_SETTINGS || sole_change(before, after).is_some() {
        return Vec::new();
    }
    let undo = |setting| {
        let mut document = with_sorted_sliders(after);
        let (name, result) = match setting {
            Setting::Parameter(path, value) => {
                (standard_path(&path), set_beside_sliders(&mut document, &path, value))
            }
            Setting::Slider(slider, text) => {
                (slider.name(), apply(&mut document, &slider.name(), &text))
            }
        };
        (name, result.ok().map(|()| document))
    };
    changed.into_iter().map(undo).collect()
}

/// Sets a parameter. A whole list of faults leaves the document's sliders as they are.
fn set_beside_sliders(document: &mut Document, path: &str, mut value: Value) -> Result<(), Issue> {
    if let ("faults", Value::Array(faults)) = (path, &mut value) {
        let is_slider = |fault: &Value| PartSlider::of_fault(fault).is_some();
        faults.retain(|fault| !is_slider(fault));
        faults.extend(fault_values(document).iter().filter(|fault| is_slider(fault)).cloned());
    }
    document.set(path, value)
}

/// The keys below which the old and the new value at `path` differ. If there are none, it adds the path and the old value to `changed`.
fn descend(path: &str, values: &[&Value], changed: &mut Vec<(String, Value)>) -> Vec<String> {
    let (old, new) = (values[0], values[1]);
    let keys: Vec<_> = path.split('.').collect();
    let is_container =
        matches!(keys[..], ["global" | "calls"] | ["calls", _] | ["calls", _, "retry"]);
    let object_count = diff::common_length(values)
        .filter(|length| (0..*length).all(|index| new[index].is_object()));
    if !netsplit_scenario::scenario::settings::Setting::affects_run(path) {
        Vec::new()
    } else if let Some(length) = object_count {
        let key = |index: usize| {
            let is_kept =
                |name: &&str| path == "faults" && !name.is_empty() && old[index]["name"] == *name;
            new[index]["name"]
                .as_str()
                .filter(is_kept)
                .map_or_else(|| index.to_string(), str::to_owned)
        };
        (0..length).map(key).collect()
    } else if is_container
        || old.is_object() && new.is_object() && VARIANT_KEYS.iter().all(|tag| old[tag] == new[tag])
    {
        diff::keys(values)
    } else {
        changed.push((path.to_owned(), old.clone()));
        Vec::new()
    }
}

/// What undoing a setting does to an effect.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum SettingInfluence {
    /// Undoing the setting removes a significant part of the effect.
    Needed,
    /// Most of the effect remains.
    Dispensable,
    /// The design is invalid, or its runs disagree.
    Unknown,
}

impl SettingInfluence {
    /// Each sample has the values before, after, and with the setting undone.
    pub(super) fn of(samples: &[[f64; 3]]) -> Self {
        let effect = samples.iter().map(|[before, after, _]| after - before).sum::<f64>()
            / samples.len() as f64;
        let removed_ratios: Vec<_> =
            samples.iter().map(|[_, after, undone]| (after - undone) / effect).collect();
        match Estimate::of(&removed_ratios).filter(|_| effect != 0.0) {
            Some(ratio) if ratio.mean <= MIN_INFLUENCE_RATIO => Self::Dispensable,
            Some(ratio)
                if ratio.is_clear()
                    || removed_ratios.iter().all(|ratio| *ratio > MIN_INFLUENCE_RATIO) =>
            {
                Self::Needed
            }
            _ => Self::Unknown,
        }
    }
}
