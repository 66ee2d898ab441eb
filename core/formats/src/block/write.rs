//! Writes a link and its view as a block.

use netsplit_base::time::Span;
use netsplit_engine::ENGINE;
use netsplit_labs::link::baseline::{reference_run, relative_run};
use netsplit_labs::link::changes::{Changes, with_sorted_sliders};
use netsplit_labs::link::introduction::starting_design;
use netsplit_labs::link::{DEFAULT_SEED, Link};
use netsplit_labs::view::{View, read_list};
use netsplit_scenario::scenario::Document;
use serde_json::{Map, Value, json};

use super::edits;
use super::keys::SCREEN_PARAMETERS;
use super::race::changed_controls;
use crate::input::{print_line, print_map};

/// Returns the YAML of a block that shows the screen of `link`. It names a lab and its changes if possible, and otherwise contains the whole scenario.
pub fn block_text(link: &Link) -> String {
    let mut view = View::read(&link.view);
    let baseline = link.baseline();
    let shared = baseline.as_ref().and_then(|(first, _)| shared_design(link, first));
    // A step's answer describes the second side, so that side is the block's design.
    let shared = shared.as_ref().filter(|_| view.step.is_none()).unwrap_or(&link.document);
    let lab = link
        .lab
        .as_ref()
        .and_then(|id| Some((id, edits::between(&starting_design(link), shared)?)));
    let title = view.title.take();
    let mut text = if let Some((id, changes)) = &lab {
        let engine = link.revision().map_or_else(|| parse_scalar(ENGINE), Value::from);
        let title = title.map_or_default(|title| entry("title", title));
        [entry("lab", id.as_str()), entry("e", engine), title, changes_yaml(changes)].concat()
    } else {
        let mut scenario = scenario_keys(shared, link.lab.is_some());
        scenario.extend(title.map(|title| ("title".to_owned(), title.into())));
        let has_steps = scenario.get("story").is_some_and(|story| story.get("tries").is_some());
        view.intro = None;
        view.step = view.step.filter(|_| has_steps);
        // A walkthrough would open on another screen, and fold the answers of its steps.
        let steps = if has_steps { entry("steps", false) } else { String::new() };
        print_map(&scenario.into()) + &steps
    };
    if let Some((first, seed)) = &baseline {
        text +=
            &compare_yaml(link, shared, [(first, *seed), (&link.document, link.seed)], &mut view);
    }
    if link.seed != DEFAULT_SEED {
        text += &entry("seed", link.seed);
    }
    text.extend(link.at.map(|at| entry("t", Span::from_secs(at).to_string())));
    // The link of a block need not name the lab, so the earlier run cannot refer to it.
    let earlier = reference_run(link).filter(|_| baseline.is_none());
    view.earlier = earlier.map(|(document, seed)| relative_run(&link.document, &document, seed));
    text + &view_yaml(&view, if lab.is_some() { "controls" } else { "sliders" })
}

fn view_yaml(view: &View, controls_key: &str) -> String {
    let mut text = String::new();
    let mut screen = Map::new();
    for (name, value) in view.parameters() {
        let list = || Value::from(read_list(&value));
        match name.as_str() {
            "embed" | "explore" | "baseline" | "name-a" | "name-b" => {}
            "controls" => text += &print_line(controls_key, &list()),
            "tiles" | "hide" => text += &print_line(&name, &list()),
            "caption" => text += &entry(&name, value.as_str()),
            "autoplay" => text += &entry(&name, value == "1"),
            key if SCREEN_PARAMETERS.contains(&key) => {
                screen.insert(name, parse_scalar(&value));
            }
            key => text += &entry(key, parse_scalar(&value)),
        }
    }
    text.extend((!screen.is_empty()).then(|| print_line("screen", &screen.into())));
    text
}

fn changes_yaml(changes: &Changes) -> String {
    let Changes { removed, settings, added } = changes;
    let lines = [
        (!removed.is_empty()).then(|| print_line("without_faults", &removed.as_slice().into())),
        (!settings.is_empty()).then(|| print_line("set", &set_map(settings))),
        (!added.is_empty()).then(|| print_line("faults", &added.as_slice().into())),
    ];
    lines.into_iter().flatten().collect()
}

/// The lab with the changes that both sides of a comparison have.
fn shared_design(link: &Link, first: &Document) -> Option<Document> {
    let start = link.lab.as_ref().map(|_| starting_design(link))?;
    let mut changes = edits::between(&start, first)?;
    if let Some(second) = edits::between(&start, &link.document) {
        changes.settings.retain(|setting| second.settings.contains(setting));
    }
    edits::apply(&start, &changes).ok()
}

/// Each side has its settings, or else a whole scenario. A control that a side sets leaves the view.
fn compare_yaml(
    link: &Link,
    shared: &Document,
    sides: [(&Document, u32); 2],
    view: &mut View,
) -> String {
    let names = [view.names[0].as_deref().unwrap_or("A"), view.names[1].as_deref().unwrap_or("B")];
    let names = if names[0] == names[1] { ["A", "B"] } else { names };
    let mut text = "compare:\n".to_owned();
    for (name, (document, seed)) in names.into_iter().zip(sides) {
        let settings_for = |document: &Document| {
            edits::between(shared, document)
                .filter(|changes| changes.added.is_empty() && changes.removed.is_empty())
        };
        let changes =
            settings_for(&with_sorted_sliders(document)).or_else(|| settings_for(document));
        let mut side = changes.as_ref().map_or_else(
            || json!({ "scenario": scenario_keys(document, link.lab.is_some()) }),
            |changes| set_map(&changes.settings),
        );
        if let Some(controls) = &mut view.controls {
            let fixed = changed_controls(document, shared);
            controls.retain(|control| !fixed.contains(control) && side.get(control).is_none());
        }
        if seed != link.seed {
            side["seed"] = seed.into();
        }
        let yaml = if changes.is_some() { print_line(name, &side) } else { entry(name, side) };
        text.extend(yaml.lines().flat_map(|line| ["  ", line, "\n"]));
    }
    text
}

fn set_map(settings: &[(String, String)]) -> Value {
    let mut map = Map::new();
    for (name, text) in settings {
        map.insert(name.clone(), parse_scalar(text));
    }
    map.into()
}

fn entry(key: &str, value: impl Into<Value>) -> String {
    print_map(&json!({ key: value.into() }))
}

/// Parses `text` as an integer or a boolean if possible, so that it is printed without quotes.
fn parse_scalar(text: &str) -> Value {
    let integer = text.parse::<u32>().ok().filter(|number| number.to_string() == text);
    let flag = text.parse::<bool>().ok();
    integer.map(Value::from).or(flag.map(Value::from)).unwrap_or_else(|| text.into())
}

/// The keys of an inline scenario. A lab's prose is omitted, because it describes the lab's own runs.
fn scenario_keys(document: &Document, is_lab: bool) -> Map<String, Value> {
    const LAB_PROSE: [&str; 6] = ["id", "family", "claims", "introduction", "opening", "question"];
    const STORY_LAYOUT: [&str; 4] = ["figure", "tiles", "embed_controls", "opens_at"];
    let mut keys = document.value().as_object().cloned().unwrap_or_default();
    if is_lab {
        keys.retain(|key, _| !LAB_PROSE.contains(&key.as_str()));
        if let Some(Value::Object(mut story)) = keys.remove("story") {
            story.retain(|key, _| STORY_LAYOUT.contains(&key.as_str()));
            keys.extend((!story.is_empty()).then(|| ("story".to_owned(), story.into())));
        }
    }
    keys
}
