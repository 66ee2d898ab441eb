//! The default controls and metrics of the simple view. A link can override them.

use netsplit_base::summary::{Metric, Summary};
use netsplit_model::scenario::{ControlState, Editor, StandardSlider};

use super::Design;
use crate::finding::clip::Clip;

/// The sliders for latency and failures fill the list of controls up to this length.
const DEFAULT_CONTROL_COUNT: usize = 3;

const DEFAULT_METRIC_COUNT: usize = 2;

/// The scenario's `question`; empty if it has none.
pub fn question(design: &Design) -> &str {
    &design.question
}

/// The text and the loop of each page of the scenario's `introduction`.
pub fn introduction(design: &Design) -> &[(String, Clip)] {
    &design.introduction
}

/// The id of the figure that the simple view opens with.
pub fn simple_figure(design: &Design) -> &str {
    &design.opening_figure
}

/// True for a control that is edited with a slider.
pub fn is_slider(control: &ControlState) -> bool {
    matches!(control.editor, Editor::Slider { .. })
}

/// The scenario's controls, then the standard sliders that none of them replaces.
pub fn all_controls(design: &Design) -> Vec<&ControlState> {
    let mut controls: Vec<_> = design.controls.iter().collect();
    for control in &design.standard {
        if controls.iter().all(|listed| listed.name != control.name) {
            controls.push(control);
        }
    }
    controls
}

/// Controls by name, each once. `global.latency` names the scenario's own slider where that replaces the standard one.
pub fn named_controls<'a>(design: &'a Design, names: &[String]) -> Vec<&'a ControlState> {
    let mut found = Vec::new();
    for name in names {
        let slot = name.strip_prefix("global.");
        let is_named = |control: &&ControlState| {
            control.name == *name
                || control
                    .standard
                    .is_some_and(|slider| Some(slider.word()) == slot)
        };
        let control = all_controls(design).into_iter().find(is_named);
        found.extend(control.filter(|control| !found.contains(control)));
    }
    found
}

/// The controls that the story names, or else the scenario's first `count`.
pub fn opening_controls(design: &Design, count: usize) -> Vec<&ControlState> {
    let named = named_controls(design, &design.outline.embed_controls);
    if named.is_empty() {
        design.controls.iter().take(count).collect()
    } else {
        named
    }
}

/// True if the scenario lists the control under `immune_to`.
pub fn is_immune(design: &Design, control: &ControlState) -> bool {
    let listed = named_controls(design, &design.immune_to);
    listed.iter().any(|slider| slider.name == control.name)
}

/// Adds the scenario's `default_sliders` to fewer than three controls. The default is latency and packet loss, and the error rate stands in
/// for either if it is there already.
pub fn default_controls<'a>(
    design: &'a Design,
    mut controls: Vec<&'a ControlState>,
) -> Vec<&'a ControlState> {
    if controls.len() >= DEFAULT_CONTROL_COUNT {
        return controls;
    }
    let mut chosen = named_controls(design, &design.sliders);
    if !chosen.is_empty() {
        chosen.retain(|slider| controls.iter().all(|control| control.name != slider.name));
        controls.append(&mut chosen);
        return controls;
    }
    for slot in [
        StandardSlider::Latency,
        StandardSlider::Loss,
        StandardSlider::Errors,
    ] {
        let has_room = slot != StandardSlider::Errors || controls.len() < DEFAULT_CONTROL_COUNT;
        let slider = design
            .standard
            .iter()
            .find(|candidate| candidate.standard == Some(slot));
        let slider = slider.filter(|slider| {
            has_room && controls.iter().all(|control| control.name != slider.name)
        });
        controls.extend(slider);
    }
    controls
}

/// Two metrics: those of `preferred` that the run has, then any with a value.
pub fn default_metrics<'a>(summary: &'a Summary, preferred: &[String]) -> Vec<&'a Metric> {
    let preferred = preferred
        .iter()
        .map(String::as_str)
        .chain(["availability", "p99"]);
    let measured = summary
        .metrics
        .iter()
        .filter(|metric| metric.value.is_some());
    let mut shown: Vec<&Metric> = Vec::new();
    for metric in preferred
        .filter_map(|id| summary.metric(id))
        .chain(measured)
    {
        if shown.len() < DEFAULT_METRIC_COUNT && shown.iter().all(|listed| listed.id != metric.id) {
            shown.push(metric);
        }
    }
    shown
}
