//! Tells a built-in lab from the user's design. A lab's defaults are deliberate, so it gets fewer caveats, and the page does not diagnose it.
//!
//! No key of a scenario decides this, because a copy has the same keys. The loader that finds a lab by its id calls [`as_lab`], and each entry point
//! for the user's changes calls [`inherit_lab`]. Everything else only asks [`is_lab`].

use netsplit_base::params::{Field, place};
use serde_json::Value;

use super::document::{Origin, value_at};
use super::introduction::ResolvedPage;
use super::lesson::Lesson;
use super::parameter::find_param;
use super::question::{SLIDERS, slider_names};
use super::{Document, POSITIONS, Scenario};

/// True if the document is a built-in lab or a revision of one.
pub fn is_lab(document: &Document) -> bool {
    Origin::of(document).is_lab
}

/// Marks a document from the built-in catalogue. A challenge is no lab, because its user designs the solution.
pub fn as_lab(mut document: Document) -> Document {
    Origin::of_mut(&mut document).is_lab = document.value().get("challenge").is_none();
    document
}

/// Makes `changed` a lab if `original` is one, and they differ only in faults, positions and the settings of its controls, sliders, steps and introduction.
pub fn inherit_lab(original: &Document, changed: &mut Document) {
    Origin::of_mut(changed).is_lab =
        is_lab(original) && (original == changed || has_only_offered_changes(original, changed));
}

fn has_only_offered_changes(lab: &Document, changed: &Document) -> bool {
    let (Ok(old), Ok(new)) = (lab.scenario(), changed.scenario()) else {
        return false;
    };
    let mut names = slider_names(lab, SLIDERS);
    for page in ResolvedPage::all(lab) {
        names.extend(page.set.keys().cloned());
    }
    for index in 0..old.story.tries.0.len() {
        names.extend(Lesson::of(lab, index).versus.keys().cloned());
    }
    let mut paths = offered_paths(&old, &names);
    if is_equal_outside(lab.value(), changed.value(), &paths) {
        return true;
    }
    // A setting may also write defaults, create its group, or select a mode that has other keys.
    let [before, after] = [old.write(), new.write()];
    paths.retain(|path| value_at(&before, path) != value_at(&after, path));
    for path in &mut paths {
        let setting = *path;
        let mut groups = setting.match_indices('.').map(|(end, _)| &setting[..end]);
        if let Some(created) = groups.clone().find(|group| value_at(&before, group).is_none()) {
            *path = created;
        } else if find_param(&old, setting).is_some_and(|param| param.tag) {
            *path = groups.next_back().unwrap_or(setting);
        }
    }
    is_equal_outside(&before, &after, &paths)
}

/// The paths that a lab invites its reader to change.
fn offered_paths<'a>(lab: &'a Scenario, other_names: &'a [String]) -> Vec<&'a str> {
    let step_settings = lab.story.tries.0.iter().flat_map(|step| step.set.keys());
    let mut paths: Vec<_> = step_settings.chain(other_names).collect();
    paths.retain(|name| lab.controls.iter().all(|control| control.name != **name));
    for control in &lab.controls {
        paths.extend(control.path.iter().chain(&control.also));
        paths.extend(control.options.iter().flat_map(|option| option.set.keys()));
    }
    paths.into_iter().map(String::as_str).chain(["faults", "global", POSITIONS]).collect()
}

/// True if two values differ only at or below `paths`. The empty path stands for the whole value.
fn is_equal_outside(old: &Value, new: &Value, paths: &[&str]) -> bool {
    let below = |is_child: &dyn Fn(&str) -> bool| -> Vec<&str> {
        let parts = paths.iter().map(|path| path.split_once('.').unwrap_or((path, "")));
        parts.filter(|(child, _)| is_child(child)).map(|(_, rest)| rest).collect()
    };
    match (old, new) {
        _ if old == new || paths.contains(&"") => true,
        (Value::Object(old_keys), Value::Object(new_keys)) => {
            let added = new_keys.keys().filter(|key| !old_keys.contains_key(*key));
            old_keys
                .keys()
                .chain(added)
                .all(|key| is_equal_outside(&old[key], &new[key], &below(&|child| child == key)))
        }
        (Value::Array(old), Value::Array(new)) if old.len() == new.len() => {
            (0..old.len()).all(|index| {
                is_equal_outside(
                    &old[index],
                    &new[index],
                    &below(&|child| place(old, child) == Some(index)),
                )
            })
        }
        _ => false,
    }
}
