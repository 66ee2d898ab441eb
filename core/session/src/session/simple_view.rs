//! The default controls and metrics of the simple view. A link can override them.

use netsplit_analysis::distinct::distinct;
use netsplit_base::summary::{Metric, Summary};
use netsplit_replay::figures::architecture::blueprint::Blueprint;
use netsplit_scenario::scenario::part_slider::PartSlider;
use netsplit_scenario::scenario::{ControlState, StandardSlider, Widget};

use super::Design;

/// Default sliders are added only if a view has fewer controls than this.
const DEFAULT_CONTROL_COUNT: usize = 3;

const DEFAULT_METRIC_COUNT: usize = 2;

/// The learning paths that the home page links to, each with the id of its first lab.
pub const SUBJECTS: [(&str, &str); 4] = [
    ("Consensus", "raft-election"),
    ("Quorums", "quorum"),
    ("Sagas", "saga-orchestration"),
    ("Resilience", "timeouts-and-deadlines"),
];

/// The default title of a scenario, and that of the workspace's blank design.
const PLACEHOLDER_TITLES: [&str; 2] = [netsplit_scenario::scenario::UNTITLED, "New design"];

/// The design's title, or the labels of its nodes if the author has given it none.
pub fn heading(design: &Design) -> String {
    let title = &design.outline.title;
    if !title.trim().is_empty() && !PLACEHOLDER_TITLES.contains(&title.as_str()) {
        return title.clone();
    }
    match &design.nodes[..] {
        [] => title.clone(),
        [(_, only)] => only.clone(),
        [(_, first), (_, second)] => format!("{first} and {second}"),
        [(_, first), (_, second), (_, third)] => format!("{first}, {second} and {third}"),
        [(_, first), (_, second), rest @ ..] => {
            format!("{first}, {second} and {} more nodes", rest.len())
        }
    }
}

/// The scenario's `question`; empty if it has none.
pub fn question(design: &Design) -> &str {
    &design.question
}

/// The text of the scenario's `opening`; empty if it has none.
pub(crate) fn opening_statement(design: &Design) -> &str {
    &design.opening_text
}

/// The id of the figure that the simple view opens with.
pub fn simple_figure(design: &Design) -> &str {
    &design.opening_figure
}

/// The labels of a design's diagram.
pub fn blueprint(design: &Design) -> &Blueprint {
    &design.blueprint
}

/// True for a control that is edited with a slider.
pub fn is_slider(control: &ControlState) -> bool {
    matches!(control.editor, Widget::Slider { .. })
}

/// The scenario's own controls, followed by the standard sliders that they do not replace.
pub fn all_controls(design: &Design) -> Vec<&ControlState> {
    let mut controls: Vec<_> = design.controls.iter().collect();
    for control in &design.standard {
        if controls.iter().all(|existing| existing.name != control.name) {
            controls.push(control);
        }
    }
    controls
}

/// The sliders of single parts that are above zero.
pub fn raised_part_sliders(design: &Design) -> Vec<&ControlState> {
    let is_raised = |control: &&ControlState| matches!(control.editor, Widget::Slider { magnitude: Some(value), .. } if value > 0.0);
    design.parts.iter().filter(is_raised).collect()
}

/// Looks up controls by name, without duplicates. A name such as `global.latency` resolves to the scenario's own slider if that replaces the standard
/// slider.
pub fn named_controls<'a>(design: &'a Design, names: &[String]) -> Vec<&'a ControlState> {
    let find_control = |name: &String| {
        let standard_name = name.strip_prefix("global.");
        let has_name = |control: &&ControlState| {
            control.name == *name
                || control.standard.is_some_and(|slider| Some(slider.word()) == standard_name)
        };
        let of_part = || PartSlider::parse(name).and_then(|_| design.control(name));
        all_controls(design).into_iter().find(has_name).or_else(of_part)
    };
    distinct(names.iter().filter_map(find_control))
}

/// The controls listed in `story.embed_controls`, or else the scenario's first `count` controls.
pub fn opening_controls(design: &Design, count: usize) -> Vec<&ControlState> {
    let embed_controls = named_controls(design, &design.outline.embed_controls);
    if embed_controls.is_empty() {
        design.controls.iter().take(count).collect()
    } else {
        embed_controls
    }
}

/// The paths of the parameters that a slider sets. A slider that the scenario does not declare is named after its path.
pub fn slider_paths<'a>(design: &'a Design, name: &'a str) -> Vec<&'a str> {
    let entries = design.control_paths.iter().filter(|(control, _)| control == name);
    let paths: Vec<_> = entries.map(|(_, path)| path.as_str()).collect();
    if paths.is_empty() { vec![name] } else { paths }
}

/// True if the scenario lists the control under `immune_to`.
pub fn is_immune(design: &Design, control: &ControlState) -> bool {
    let immune_sliders = named_controls(design, &design.immune_to);
    immune_sliders.iter().any(|slider| slider.name == control.name)
}

/// Appends the scenario's `default_sliders` if there are fewer than three controls. Without that list, appends the latency and packet loss sliders,
/// and then the error rate slider if there is still room.
pub fn default_controls<'a>(
    design: &'a Design,
    mut controls: Vec<&'a ControlState>,
) -> Vec<&'a ControlState> {
    if controls.len() >= DEFAULT_CONTROL_COUNT {
        return controls;
    }
    let mut default_sliders = named_controls(design, &design.sliders);
    if !default_sliders.is_empty() {
        default_sliders.retain(|slider| controls.iter().all(|control| control.name != slider.name));
        controls.append(&mut default_sliders);
        return controls;
    }
    for slider_kind in [StandardSlider::Latency, StandardSlider::Loss, StandardSlider::Errors] {
        let has_room =
            slider_kind != StandardSlider::Errors || controls.len() < DEFAULT_CONTROL_COUNT;
        let slider =
            design.standard.iter().find(|candidate| candidate.standard == Some(slider_kind));
        let slider = slider.filter(|slider| {
            has_room && controls.iter().all(|control| control.name != slider.name)
        });
        controls.extend(slider);
    }
    controls
}

/// The sliders of the home page. A phone shows only the first two, and the lab's own control cures a fault that has not happened yet.
pub fn home_controls(design: &Design) -> Vec<&ControlState> {
    let conditions =
        named_controls(design, &["global.latency", "global.errors"].map(str::to_owned));
    [conditions, opening_controls(design, 1)].concat()
}

/// Chooses two metrics of the run, in this order of priority: `preferred`, availability, p99, and any metric with a value.
pub fn default_metrics<'a>(summary: &'a Summary, preferred: &[String]) -> Vec<&'a Metric> {
    let preferred = preferred.iter().map(String::as_str).chain(["availability", "p99"]);
    let measured_metrics = summary.metrics.iter().filter(|metric| metric.value.is_some());
    let mut chosen_metrics: Vec<&Metric> = Vec::new();
    for metric in preferred.filter_map(|id| summary.metric(id)).chain(measured_metrics) {
        if chosen_metrics.len() < DEFAULT_METRIC_COUNT
            && chosen_metrics.iter().all(|existing| existing.id != metric.id)
        {
            chosen_metrics.push(metric);
        }
    }
    chosen_metrics
}
