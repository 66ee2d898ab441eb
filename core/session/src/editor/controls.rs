//! Adds a parameter to the scenario's controls, or removes it from them.

use netsplit_base::params::{Issues, is_name, shorten};
use netsplit_model::link::is_reserved;
use netsplit_model::scenario::{Editor, parameters};
use serde_json::{Map, Value, json};

use super::{Design, edit_error};

/// A new slider spans this factor around the current value, within the parameter's range.
const SLIDER_RANGE_FACTOR: f64 = 10.0;

impl Design {
    /// Adds a control for the parameter at `path`, or removes the existing control.
    pub(super) fn control(&self, path: &str) -> Result<Self, Issues> {
        let mut design = self.clone();
        let controls = design.value["controls"].take();
        let mut controls = controls.as_array().cloned().unwrap_or_default();
        let before = controls.len();
        controls.retain(|control| control["path"] != path);
        if controls.len() == before {
            let names: Vec<_> = controls
                .iter()
                .filter_map(|control| control["name"].as_str())
                .collect();
            let new = self.new_control(path, &names)?;
            controls.push(new);
        }
        design.value["controls"] = controls.into();
        design.validate_and_prune()
    }

    fn new_control(&self, path: &str, taken: &[&str]) -> Result<Value, Issues> {
        let document = self.document()?;
        let (owner, _) = path.rsplit_once('.').unwrap_or_default();
        let listed = parameters(&document, &document, owner);
        let state = listed.into_iter().find(|state| state.name == path);
        let state = state.ok_or_else(|| {
            edit_error(format!(
                "this scenario has no parameter at {}; expected a path such as nodes.app.replicas",
                shorten(path)
            ))
        })?;
        let mut parts = path.split('.');
        let part = parts.nth(1).unwrap_or_default();
        let mut control = Map::new();
        control.insert("name".to_owned(), unused_control_name(path, taken).into());
        control.insert(
            "label".to_owned(),
            format!("{}: {}", self.label(part), state.label.to_lowercase()).into(),
        );
        control.insert("path".to_owned(), path.into());
        if let Editor::Slider {
            kind,
            min,
            max,
            magnitude: Some(now),
            ..
        } = state.editor
            && now > 0.0
        {
            control.insert(
                "from".to_owned(),
                kind.value((now / SLIDER_RANGE_FACTOR).max(min)),
            );
            control.insert(
                "to".to_owned(),
                kind.value((now * SLIDER_RANGE_FACTOR).min(max)),
            );
        }
        Ok(json!(control))
    }
}

/// A control name for links: the shortest suffix of the path that is not taken.
fn unused_control_name(path: &str, taken: &[&str]) -> String {
    let plain = |c: char| {
        if c.is_ascii_alphanumeric() {
            c.to_ascii_lowercase()
        } else {
            '-'
        }
    };
    let parts: Vec<String> = path
        .split('.')
        .map(|part| part.chars().map(plain).collect())
        .collect();
    let names = (1..=parts.len()).map(|count| parts[parts.len() - count..].join("-"));
    let mut unused_control_name =
        names.filter(|name| is_name(name) && !taken.contains(&name.as_str()) && !is_reserved(name));
    unused_control_name
        .next()
        .unwrap_or_else(|| format!("control-{}", taken.len() + 1))
}
