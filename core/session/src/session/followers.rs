//! Keeps a slider from reaching an invalid design: the settings that it bounds follow it, as R and W follow N.

use netsplit_base::params::Issues;
use netsplit_labs::path_control::path_control;
use netsplit_scenario::runner;
use netsplit_scenario::scenario::{Document, Widget, controls};

use super::EditCommand;
use super::simple_view::is_slider;

/// A chain of bounds, such as replicas, write quorum and acknowledgements, is never longer than this.
const MAX_FOLLOWERS: usize = 8;

/// The controls whose `at_most` names this control, and that exceed its new value.
pub(super) fn bounded_controls(design: &Document, name: &str, text: &str) -> Vec<String> {
    let Ok(scenario) = design.scenario() else { return Vec::new() };
    let declared = scenario.controls.iter();
    let bounded = declared.filter(|control| control.at_most.as_deref() == Some(name));
    let mut names: Vec<_> = bounded.map(|control| control.name.clone()).collect();
    if !names.is_empty() {
        let states = controls(design, design);
        names.retain(|name| {
            states.iter().any(|state| match state.editor {
                Widget::Slider { kind, magnitude: Some(value), .. } if state.name == *name => {
                    kind.parse(text).is_ok_and(|limit| value > limit)
                }
                _ => false,
            })
        });
    }
    names
}

/// Mends the design that setting `name` to `text` has made invalid, by giving that value to each setting that the `issues` name.
///
/// Returns `None` if the setting is no slider, or the design was invalid before, because a user may have to pass through invalid designs.
///
/// # Errors
/// The `issues`, if the design stays invalid.
pub(super) fn with_followers(
    before: &Document,
    (name, text): (&str, &str),
    issues: Issues,
) -> Result<Option<Document>, Issues> {
    let is_number = |path: &str| path_control(before, before, path).as_ref().is_some_and(is_slider);
    let is_control = before.scenario()?.controls.iter().any(|control| control.name == name);
    if !(is_control || is_number(name)) || runner::plan(before).is_err() {
        return Ok(None);
    }
    let set = |design: &Document, name: &str| {
        EditCommand::Set(name.to_owned(), text.to_owned()).apply_to(design)
    };
    let (mut design, mut remaining) = (before.clone(), issues.clone());
    for _ in 0..MAX_FOLLOWERS {
        let follower = remaining.0.iter().find(|issue| is_number(&issue.path));
        match follower.map(|issue| set(&design, &issue.path)) {
            Some(Ok(followed)) if followed != design => design = followed,
            _ => break,
        }
        match set(&design, name).and_then(|moved| runner::plan(&moved).map(|_| moved)) {
            Ok(moved) => return Ok(Some(moved)),
            Err(others) => remaining = others,
        }
    }
    Err(issues)
}
