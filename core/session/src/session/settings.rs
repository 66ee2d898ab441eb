//! Applies the page's settings so that only their own values change in the document.

use netsplit_base::params::Issues;
use netsplit_model::scenario::{Document, Scenario, apply};
use serde_json::Value;

use super::design::runnable;

/// Sets a control, or a parameter by its path.
pub(super) fn set(document: &mut Document, name: &str, text: &str) -> Result<(), Issues> {
    let is_free_text = match name.split('.').collect::<Vec<_>>()[..] {
        ["objectives", index, "want"] => return set_slo(document, index, text),
        ["title"] => document
            .scenario()?
            .controls
            .iter()
            .all(|control| control.name != name),
        ["story", "claim"] => true,
        ["nodes", node, "label"] => document.value()["nodes"].get(node).is_some(),
        _ => false,
    };
    if is_free_text {
        return Ok(document.set(name, text.into())?);
    }
    Ok(apply(document, name, text)?)
}

/// Replaces an SLO, removes it if `text` is empty, or adds one at the index `new`.
///
/// Only the planner can check an SLO, so an invalid one is refused here instead of in the next run.
fn set_slo(document: &mut Document, index: &str, text: &str) -> Result<(), Issues> {
    let (mut slos, text) = (
        document.value()["objectives"]
            .as_array()
            .cloned()
            .unwrap_or_default(),
        text.trim(),
    );
    match index.parse::<usize>() {
        Ok(index) if text.is_empty() && index < slos.len() => drop(slos.remove(index)),
        Err(_) if index == "new" => slos.push(text.into()),
        _ => {
            document.set(&format!("objectives.{index}.want"), text.into())?;
            return runnable(&document.text()).map(drop);
        }
    }
    document.set("objectives", slos.into())?;
    runnable(&document.text()).map(drop)
}

/// Removes the redundant default values that [`apply`] wrote into a document while assigning the settings in `names`.
///
/// `before` and `after` are the document before and after those assignments. A value is kept if removing it would change the scenario.
pub fn drop_defaults(before: &Document, after: &mut Document, names: &[&str]) {
    let Ok(scenario) = before.scenario() else {
        return;
    };
    let paths: Vec<_> = names
        .iter()
        .flat_map(|name| paths(&scenario, name))
        .collect();
    let siblings = added_siblings(before, after, &paths);
    if !siblings.is_empty() && !remove_if_redundant(after, &siblings) {
        for sibling in siblings.chunks(1) {
            remove_if_redundant(after, sibling);
        }
    }
}

/// The paths that a setting may write.
fn paths<'a>(scenario: &'a Scenario, name: &'a str) -> Vec<&'a str> {
    let Some(control) = scenario
        .controls
        .iter()
        .find(|control| control.name == name)
    else {
        return vec![name];
    };
    let options = control.options.iter().flat_map(|option| option.set.keys());
    let written_paths = control.path.iter().chain(&control.also).chain(options);
    written_paths.map(String::as_str).collect()
}

/// The other keys of the objects that were added on the way to these paths.
fn added_siblings(before: &Document, after: &Document, paths: &[&str]) -> Vec<String> {
    let parents = paths
        .iter()
        .flat_map(|path| path.match_indices('.').map(|(end, _)| &path[..end]));
    let added: Vec<_> = parents
        .filter(|parent| before.get(parent).is_none())
        .collect();
    let mut siblings = Vec::new();
    for parent in &added {
        for (key, _) in after
            .get(parent)
            .and_then(Value::as_object)
            .into_iter()
            .flatten()
        {
            let path = format!("{parent}.{key}");
            if !paths.contains(&&*path) && !added.contains(&&*path) && !siblings.contains(&path) {
                siblings.push(path);
            }
        }
    }
    siblings
}

fn remove_if_redundant(document: &mut Document, paths: &[String]) -> bool {
    let mut shorter = document.clone();
    let is_redundant = paths
        .iter()
        .all(|path| shorter.set(path, Value::Null).is_ok())
        && shorter.scenario().is_ok()
        && shorter.scenario() == document.scenario();
    if is_redundant {
        *document = shorter;
    }
    is_redundant
}
