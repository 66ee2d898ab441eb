//! Adds a parameter to the scenario's controls, or removes it from them.

use netsplit_base::params::{Issues, is_name, shorten};
use netsplit_scenario::scenario::reserved::is_reserved;
use netsplit_scenario::scenario::{Document, Widget, canonical_path, parameters};
use serde_json::{Map, Value, json};

use super::{DraftDesign, edit_error};
use crate::session::EditCommand;

/// A new slider runs from the current value divided by this factor to the value multiplied by it, within the parameter's range.
const SLIDER_RANGE_FACTOR: f64 = 10.0;

/// Applies the `PATH=VALUE` settings of a fix. The first setting that can have a control becomes the first control.
///
/// # Errors
/// If the document is invalid, or refuses a setting.
pub(crate) fn apply_fix(document: &Document, set: &[String]) -> Result<Document, Issues> {
    let settings = crate::weak_points::assignments(set);
    let fixed = EditCommand::Change(settings.clone()).apply_to(document)?;
    let design = DraftDesign::of(&fixed)?;
    let with_control = settings.iter().find_map(|(path, _)| {
        let mut path = canonical_path(fixed.value(), path);
        // A group of settings, such as a retry policy, is represented by its first parameter.
        if let Some(first) =
            parameters(&fixed, &fixed, &path).into_iter().find(|part| part.editor != Widget::Part)
        {
            path = first.name;
        }
        design.with_first_control(&path).ok()
    });
    Ok(with_control.unwrap_or(fixed))
}

impl DraftDesign {
    /// The document whose controls start with that of the parameter at `path`.
    fn with_first_control(&self, path: &str) -> Result<Document, Issues> {
        let has_path = |control: &Value| control["path"] == path;
        let exists = self.value["controls"].as_array().is_some_and(|all| all.iter().any(has_path));
        let mut design = if exists { self.clone() } else { self.toggle_control(path)? };
        let controls =
            design.value["controls"].as_array_mut().map_or(&mut [][..], Vec::as_mut_slice);
        let index = controls.iter().position(has_path).ok_or_else(Issues::default)?;
        controls[..=index].rotate_right(1);
        let name = controls[0]["name"].clone();
        if let Some(Value::Array(names)) = design.value.pointer_mut("/story/embed_controls") {
            names.retain(|other| *other != name);
            names.insert(0, name);
        }
        Ok(Document::clone(&*design.document()?))
    }

    /// Adds a control for the parameter at `path`, or removes the existing control.
    pub(super) fn toggle_control(&self, path: &str) -> Result<Self, Issues> {
        let mut design = self.clone();
        let controls = design.value["controls"].take();
        let mut controls = controls.as_array().cloned().unwrap_or_default();
        let old_count = controls.len();
        controls.retain(|control| control["path"] != path);
        if controls.len() == old_count {
            let names: Vec<_> =
                controls.iter().filter_map(|control| control["name"].as_str()).collect();
            let added_control = self.new_control(path, &names)?;
            controls.push(added_control);
        }
        design.value["controls"] = controls.into();
        design.validate_and_prune()
    }

    fn new_control(&self, path: &str, used_names: &[&str]) -> Result<Value, Issues> {
        let document = self.document()?;
        let (parent_path, _) = path.rsplit_once('.').unwrap_or_default();
        let siblings = parameters(&document, &document, parent_path);
        let state = siblings.into_iter().find(|state| state.name == path);
        let state = state.ok_or_else(|| {
            edit_error(format!(
                "this scenario has no parameter at {}; expected a path such as nodes.app.replicas",
                shorten(path)
            ))
        })?;
        let mut parts = path.split('.');
        let owner_name = parts.nth(1).unwrap_or_default();
        let mut control = Map::new();
        control.insert("name".to_owned(), unused_control_name(path, used_names).into());
        control.insert(
            "label".to_owned(),
            format!("{}: {}", self.node_label(owner_name), state.label.to_lowercase()).into(),
        );
        control.insert("path".to_owned(), path.into());
        if let Widget::Slider { kind, min, max, magnitude: Some(current_value), .. } = state.editor
            && current_value > 0.0
        {
            control.insert(
                "from".to_owned(),
                kind.value((current_value / SLIDER_RANGE_FACTOR).max(min)),
            );
            control.insert(
                "to".to_owned(),
                kind.value((current_value * SLIDER_RANGE_FACTOR).min(max)),
            );
        }
        Ok(json!(control))
    }
}

/// A control name for links: the shortest suffix of the path that is not taken.
fn unused_control_name(path: &str, used_names: &[&str]) -> String {
    let to_slug_char = |c: char| {
        if c.is_ascii_alphanumeric() { c.to_ascii_lowercase() } else { '-' }
    };
    let parts: Vec<String> =
        path.split('.').map(|part| part.chars().map(to_slug_char).collect()).collect();
    let names = (1..=parts.len()).map(|count| parts[parts.len() - count..].join("-"));
    let mut free_names = names
        .filter(|name| is_name(name) && !used_names.contains(&name.as_str()) && !is_reserved(name));
    free_names.next().unwrap_or_else(|| format!("control-{}", used_names.len() + 1))
}
