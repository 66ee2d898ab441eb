//! Applies the page's settings to a document without adding unrelated default values.

use netsplit_base::params::{Issue, Issues};
use netsplit_scenario::editing::{apply, typed_slos};
use netsplit_scenario::scenario::{Document, Scenario};
use serde_json::Value;

use super::design::parse_runnable;

/// Sets a control, or a parameter by its path.
pub(super) fn apply_setting(document: &mut Document, name: &str, text: &str) -> Result<(), Issues> {
    let is_free_text = match name.split('.').collect::<Vec<_>>()[..] {
        ["objectives", index, "want"] => return set_slo(document, index, text),
        ["title"] => document.scenario()?.controls.iter().all(|control| control.name != name),
        ["story", "claim"] => true,
        ["nodes", node, "label"] => document.value()["nodes"].get(node).is_some(),
        _ => false,
    };
    if is_free_text {
        return Ok(document.set(name, text.into())?);
    }
    Ok(apply(document, name, text)?)
}

/// Replaces the SLO at `index`, or removes it if `text` is empty. The index `new` appends an SLO.
///
/// Only the planner can validate an SLO, so this function plans the scenario to reject an invalid SLO before the next run.
fn set_slo(document: &mut Document, index: &str, text: &str) -> Result<(), Issues> {
    let mut slos = document.value()["objectives"].as_array().cloned().unwrap_or_default();
    let text = text.trim();
    typed_slos::check_slo(text).map_err(Issue::whole)?;
    match index.parse::<usize>() {
        Ok(index) if text.is_empty() && index < slos.len() => drop(slos.remove(index)),
        Err(_) if index == "new" => slos.push(text.into()),
        _ => {
            document.set(&format!("objectives.{index}.want"), text.into())?;
            return parse_runnable(&document.text()).map(drop);
        }
    }
    document.set("objectives", slos.into())?;
    parse_runnable(&document.text()).map(drop)
}

/// Removes the redundant default values that [`apply`] wrote into a document while assigning the settings in `names`.
///
/// `before` and `after` are the document before and after those assignments. A value is kept if removing it would change the scenario.
pub fn drop_defaults(before: &Document, after: &mut Document, names: &[&str]) {
    let Ok(scenario) = before.scenario() else {
        return;
    };
    let paths: Vec<_> = names.iter().flat_map(|name| paths_written_by(&scenario, name)).collect();
    let siblings = added_siblings(before, after, &paths);
    if !siblings.is_empty() && !remove_if_redundant(after, &siblings) {
        for sibling in siblings.chunks(1) {
            remove_if_redundant(after, sibling);
        }
    }
}

/// The paths that a setting may write.
fn paths_written_by<'a>(scenario: &'a Scenario, name: &'a str) -> Vec<&'a str> {
    let Some(control) = scenario.controls.iter().find(|control| control.name == name) else {
        return vec![name];
    };
    let options = control.options.iter().flat_map(|option| option.set.keys());
    let written_paths = control.path.iter().chain(&control.also).chain(options);
    written_paths.map(String::as_str).collect()
}

/// The paths of the extra keys in the parent objects that were created to hold `paths`.
fn added_siblings(before: &Document, after: &Document, paths: &[&str]) -> Vec<String> {
    let parents =
        paths.iter().flat_map(|path| path.match_indices('.').map(|(end, _)| &path[..end]));
    let added_parents: Vec<_> = parents.filter(|parent| before.get(parent).is_none()).collect();
    let mut siblings = Vec::new();
    for parent in &added_parents {
        for (key, _) in after.get(parent).and_then(Value::as_object).into_iter().flatten() {
            let path = format!("{parent}.{key}");
            if !paths.contains(&&*path)
                && !added_parents.contains(&&*path)
                && !siblings.contains(&path)
            {
                siblings.push(path);
            }
        }
    }
    siblings
}

fn remove_if_redundant(document: &mut Document, paths: &[String]) -> bool {
    let mut candidate = document.clone();
    let is_redundant = paths.iter().all(|path| candidate.set(path, Value::Null).is_ok())
        && candidate.scenario().is_ok()
        && candidate.scenario() == document.scenario();
    if is_redundant {
        *document = candidate;
    }
    is_redundant
}

#[cfg(test)]
mod tests {
    use netsplit_labs::link::Link;
    use serde_json::json;

    use super::*;

    #[test]
    fn only_the_typed_slo_needs_its_unit() {
        let mut document = Link::open("lab=start", "").document;
        document.set("objectives", json!(["p50 < 200"])).unwrap();
        for name in ["objectives.0.want", "objectives.new.want"] {
            let issues = apply_setting(&mut document, name, "p99 < 200").unwrap_err();
            assert!(issues.to_string().contains("`p99 < 200ms`"), "{issues}");
        }
        apply_setting(&mut document, "objectives.new.want", "p99 < 200ms").unwrap();
    }
}
