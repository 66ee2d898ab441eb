//! Validates the references of a story and its controls: figures, tiles, embed controls, labels and standard sliders.
//!
//! These checks are separate from planning, because an edit that removes a figure must not stop a run.

use netsplit_base::params::NameSource;
use netsplit_base::params::{Issues, Path, join_names, shorten, unknown};
use netsplit_engine::plan::{Plan, check_type};
use netsplit_replay::figures;
use netsplit_scenario::editing::changed;
use netsplit_scenario::runner;
use netsplit_scenario::scenario;
use netsplit_scenario::scenario::control_target::dangling_controls;
use netsplit_scenario::scenario::introduction::ResolvedPage;
use netsplit_scenario::scenario::part_slider::PartSlider;
use netsplit_scenario::scenario::question::{IMMUNE_TO, SLIDERS, slider_names};
use netsplit_scenario::scenario::{
    Control, ControlState, Document, Scenario, Widget, controls, global_controls,
};

use crate::path_control::path_control;

/// The maximum number of controls in an embedded view.
const MAX_EMBED_CONTROLS: usize = 3;

/// The maximum number of sliders in the simple view, in addition to the current step's control.
const MAX_SLIDERS: usize = 2;

/// The maximum number of metrics on a page of an introduction.
const MAX_PAGE_METRICS: usize = 2;

/// Lists the plan's figures for an error message if `id` is not among them.
pub(crate) fn figure_list_if_unknown(id: &str, plan: &Plan) -> Option<String> {
    let names = figures::names(plan);
    let is_known = id == scenario::DIAGRAM || names.iter().any(|name| name.matches(id));
    let ids = names.iter().map(|name| name.id.as_str());
    let ids = [scenario::DIAGRAM].into_iter().chain(ids);
    (!is_known).then(|| format!("a figure of this scenario ({})", join_names(ids)))
}

/// Reports dangling references in a lab's `story` (its explanatory content) and controls. Reports nothing for a scenario that cannot run.
pub fn check_story(document: &Document, issues: &mut Issues) {
    let (Ok(scenario), Ok(plan)) = (document.scenario(), runner::plan(document)) else {
        return;
    };
    let story = &scenario.story;
    let path = Path::root().child("story");
    if let Some(expected) = figure_list_if_unknown(&story.figure, &plan) {
        issues.add(&path.child("figure"), mismatch_message(&expected, &story.figure));
    }
    for (index, step) in story.tries.0.iter().enumerate() {
        if let Some(id) = &step.figure
            && let Ok(plan) =
                changed(document, &step.set).and_then(|step_document| runner::plan(&step_document))
            && let Some(expected) = figure_list_if_unknown(id, &plan)
        {
            let path = path.child("tries").child(&index.to_string());
            issues.add(&path.child("figure"), mismatch_message(&expected, id));
        }
    }
    check_metrics(&story.tiles, &scenario, &path.child("tiles"), issues);
    for (index, page) in ResolvedPage::all(document).iter().enumerate() {
        let path = Path::root().child("introduction").child("pages").child(&index.to_string());
        if let Err(problems) = check_page(document, page, &path, issues) {
            issues.add(&path.child("set"), problems.to_string());
        }
    }
    for (index, target) in dangling_controls(document) {
        let path = Path::root().child("controls").child(&index.to_string());
        issues.add(&path, mismatch_message("the path of a parameter", &target));
    }
    let states = listable_controls(document, &story.embed_controls);
    check_control_names(
        &story.embed_controls,
        ("control", MAX_EMBED_CONTROLS),
        &states,
        &path.child("embed_controls"),
        issues,
    );
    let mut sliders = states.clone();
    sliders.retain(|state| matches!(state.editor, Widget::Slider { .. }));
    for (key, max) in [(SLIDERS, MAX_SLIDERS), (IMMUNE_TO, usize::MAX)] {
        let names = slider_names(document, key);
        let path = Path::root().child(key);
        check_control_names(&names, ("slider", max), &sliders, &path, issues);
    }
    for (index, control) in scenario.controls.iter().enumerate() {
        let path = Path::root().child("controls").child(&index.to_string());
        let mut earlier_controls = scenario.controls[..index].iter();
        if let Some(slot) = control.replaces
            && let Some(earlier) = earlier_controls.find(|earlier| earlier.replaces == Some(slot))
        {
            let slot = slot.word();
            let first_name = &earlier.name;
            let second_name = &control.name;
            let problem = format!(
                "expected at most one control that replaces the built-in slider {slot}, found {first_name} and {second_name}"
            );
            issues.add(&path.child("replaces"), problem);
        }
        if let Some(state) = states.iter().find(|state| state.name == control.name) {
            check_labels(control, state, &path.child("labels"), issues);
        }
    }
}

fn check_metrics(ids: &[String], scenario: &Scenario, path: &Path, issues: &mut Issues) {
    let catalogue = runner::catalogue();
    for id in ids {
        if let Err(problem) = check_type(id, scenario.requests.keys().map(String::as_str)) {
            issues.add(path, problem);
        } else if catalogue.unit_of(id).is_none() {
            let metrics = catalogue.metrics.iter().map(|(id, _)| *id);
            issues.add(path, NameSource::Metrics.unknown("metric", id, metrics));
        }
    }
}

/// Checks a page of the introduction against its own design. Fails if that design is invalid.
fn check_page(
    lab: &Document,
    page: &ResolvedPage,
    path: &Path,
    issues: &mut Issues,
) -> Result<(), Issues> {
    let document = changed(lab, &page.set)?;
    let plan = runner::plan(&document)?;
    if let Some(id) = &page.figure
        && let Some(expected) = figure_list_if_unknown(id, &plan)
    {
        issues.add(&path.child("figure"), mismatch_message(&expected, id));
    }
    let processes = &plan.shape.topology.processes;
    if let Some(name) = &page.crash
        && processes.iter().all(|process| process.name != *name)
    {
        issues.add(
            &path.child("crash"),
            mismatch_message("the name of a process, such as db/2", name),
        );
    }
    for (key, time) in [("until", Some(page.until)), ("follow", page.follow)] {
        if let Some(time) = time.filter(|time| *time > plan.duration) {
            let expected = format!("a time within the run (at most {})", plan.duration);
            issues.add(&path.child(key), mismatch_message(&expected, &time.to_string()));
        }
    }
    let count = page.tiles.len();
    if count > MAX_PAGE_METRICS {
        let problem = format!("expected at most {MAX_PAGE_METRICS} metrics, found {count}");
        issues.add(&path.child("tiles"), problem);
    }
    check_metrics(&page.tiles, &*document.scenario()?, &path.child("tiles"), issues);
    let states = listable_controls(&document, &page.controls);
    let limit = ("control", MAX_EMBED_CONTROLS);
    check_control_names(&page.controls, limit, &states, &path.child("controls"), issues);
    Ok(())
}

/// The scenario's controls, the standard sliders, and the valid sliders of parts that its lists name.
fn listable_controls(document: &Document, embed_controls: &[String]) -> Vec<ControlState> {
    let mut states = [controls(document, document), global_controls(document, document)].concat();
    let sliders = [SLIDERS, IMMUNE_TO].map(|key| slider_names(document, key)).concat();
    for name in sliders.iter().chain(embed_controls) {
        let control = PartSlider::parse(name).and_then(|_| path_control(document, document, name));
        states.extend(control.map(|control| ControlState { name: name.clone(), ..control }));
    }
    states
}

fn mismatch_message(expected: &str, found: &str) -> String {
    format!("expected {expected}, found \"{}\"", shorten(found))
}

fn check_control_names(
    names: &[String],
    (noun, max): (&str, usize),
    states: &[ControlState],
    path: &Path,
    issues: &mut Issues,
) {
    if names.len() > max {
        let count = names.len();
        issues.add(path, format!("expected at most {max} {noun}s, found {count}"));
    }
    let known_names = || states.iter().map(|state| state.name.as_str());
    for name in names.iter().filter(|name| known_names().all(|known_name| known_name != *name)) {
        issues.add(path, unknown(noun, name, known_names()));
    }
}

fn check_labels(control: &Control, state: &ControlState, path: &Path, issues: &mut Issues) {
    for value in control.labels.keys() {
        let is_valid = match &state.editor {
            Widget::Choice { options } | Widget::Several { options } => options.contains(value),
            Widget::Slider { kind, .. } => kind.parse(value).is_ok(),
            Widget::Flag => value.parse::<bool>().is_ok(),
            Widget::Text => value != "none",
            Widget::Part => value == "default",
        };
        if !(is_valid || state.optional && value == "none") {
            let expected = format!("a value of the control {}", control.name);
            issues.add(&path.child(value), mismatch_message(&expected, value));
        }
    }
}
