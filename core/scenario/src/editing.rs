//! Applies settings, as `--set` and the sliders do.

pub mod parts;
pub mod typed_slos;

use std::collections::BTreeMap;

use netsplit_base::params::{Issue, Issues};
use serde_json::Value;

use crate::scenario::part_slider::PartSlider;
use crate::scenario::typed::input_text;
use crate::scenario::{Document, assign_text};
use crate::{planner, runner};
use parts::SliderEdit;

/// Parses `text` and assigns it to `name`, which is a control's name, a part's slider such as `latency@app/1->db`, or a parameter's dotted path.
/// Missing parent objects are created.
///
/// In an imported scenario, the value's provenance becomes "declared" instead of "assumed" or "measured".
///
/// # Errors
/// If there is no such control or path, or the value is invalid. The error gives the expected and found values.
pub fn apply(document: &mut Document, name: &str, text: &str) -> Result<(), Issue> {
    if is_slider_name(name) {
        let mut edit = SliderEdit::new(document);
        edit.assign(name, text)?;
        return edit.finish();
    }
    let path = document.path_with_fault_names(name);
    if !(path.starts_with("objectives.") && path.rsplit('.').next() == Some("want")) {
        return assign_text(document, name, text);
    }
    let mut changed = document.clone();
    assign_text(&mut changed, name, text)?;
    if let Ok(scenario) = changed.scenario() {
        planner::slos::parse_objective(text, &scenario, &runner::catalogue()).map_err(
            |problem| {
                let path = name.to_owned();
                Issue::new(path, problem)
            },
        )?;
    }
    *document = changed;
    Ok(())
}

/// Returns a copy of `document` with the values in `set` applied. Each key is a control's name or a parameter's dotted path.
///
/// # Errors
/// Returns the scenario's validation errors if it is invalid, and otherwise an error for each rejected setting.
pub fn changed(document: &Document, set: &BTreeMap<String, Value>) -> Result<Document, Issues> {
    let settings: Vec<_> =
        set.iter().map(|(name, value)| (name.clone(), input_text(value))).collect();
    let mut changed = document.clone();
    change(&mut changed, &settings)?;
    Ok(changed)
}

/// Applies `(name, value)` settings in order, as `--set` does. A rejected setting is retried after the others, because its
/// valid range may depend on them.
///
/// # Errors
/// Returns the scenario's validation errors if it is invalid, and otherwise an error for each rejected setting.
pub fn change(document: &mut Document, settings: &[(String, String)]) -> Result<(), Issues> {
    document.scenario()?;
    parts::check_one_value(settings)?;
    let mut pending: Vec<_> = settings.iter().collect();
    loop {
        let pending_before = pending.len();
        let mut issues = Issues::default();
        let mut refused = Vec::new();
        let mut record = |setting, result: Result<(), Issue>| {
            if let Err(issue) = result {
                issues.0.push(issue);
                refused.push(setting);
            }
        };
        for group in
            pending.chunk_by(|left, right| is_slider_name(&left.0) && is_slider_name(&right.0))
        {
            if let [setting] = *group {
                record(setting, apply(document, &setting.0, &setting.1));
                continue;
            }
            let mut edit = SliderEdit::new(document);
            for setting in group {
                record(*setting, edit.assign(&setting.0, &setting.1));
            }
            edit.finish()?;
        }
        pending = refused;
        if pending.is_empty() || pending.len() == pending_before {
            return issues.or(());
        }
    }
}

/// True for a name of the form `word@part`, even if there is no such slider.
fn is_slider_name(name: &str) -> bool {
    PartSlider::try_parse(name).is_some()
}
