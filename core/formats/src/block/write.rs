//! Writes a link and its view as a block.

use netsplit_base::time::Span;
use netsplit_engine::ENGINE;
use netsplit_model::internal::{
    Changes, View, reference_run, relative_run, starting_design, with_sorted_sliders,
};
use netsplit_model::link::{DEFAULT_SEED, Link};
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
        let title = title.map(|title| entry("title", title)).unwrap_or_default();
        [entry("lab", id.as_str()), entry("e", engine), title, changes_yaml(changes)].concat()
    } else {
        let (mut scenario, mut steps) = split_scenario(shared, link.lab.is_some());
        scenario.extend(title.map(|title| ("title".to_owned(), title.into())));
        steps = steps.filter(|_| baseline.is_none());
        view.intro = None;
        view.step = view.step.filter(|_| steps.is_some());
        print_map(&scenario.into()) + &steps.map(|steps| entry("steps", steps)).unwrap_or_default()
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
    view.earlier =
        earlier.and_then(|(document, seed)| relative_run(&link.document, &document, seed));
    text + &view_yaml(&view, if lab.is_some() { "controls" } else { "sliders" })
}

fn view_yaml(view: &View, controls_key: &str) -> String {
    let mut text = String::new();
    let mut screen = Map::new();
    for (name, value) in view.parameters() {
        let list = || value.split(',').filter(|item| !item.is_empty()).collect::<Value>();
        match name.as_str() {
            "embed" | "explore" | "baseline" | "name-a" | "name-b" => {}
            "controls" => text += &print_line(controls_key, &list()),
            "tiles" => text += &print_line(&name, &list()),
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
            || json!({ "scenario": split_scenario(document, link.lab.is_some()).0 }),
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

/// Splits a scenario into its keys and the steps of a block. A lab's prose is omitted, because it describes the lab's own runs.
fn split_scenario(document: &Document, is_lab: bool) -> (Map<String, Value>, Option<Value>) {
    let mut keys = document.value().as_object().cloned().unwrap_or_default();
    let mut story =
        keys.remove("story").and_then(|story| story.as_object().cloned()).unwrap_or_default();
    if is_lab {
        keys.retain(|key, _| {
            !["id", "family", "claims", "introduction", "opening", "question"]
                .contains(&key.as_str())
        });
        story.retain(|key, _| {
            ["figure", "tiles", "embed_controls", "opens_at"].contains(&key.as_str())
        });
    }
    // The steps of a block cannot express these keys, so such steps stay in the story.
    let is_plain = |step: &Value| {
        ["moment", "beats", "callout", "versus"].iter().all(|key| step.get(key).is_none())
    };
    let tries = story.get("tries").and_then(Value::as_array);
    let moved = tries.is_none_or(|steps| steps.iter().all(is_plain)).then(|| story.remove("tries"));
    let mut steps = moved.flatten().and_then(|tries| tries.as_array().cloned()).unwrap_or_default();
    for step in steps.iter_mut().filter_map(Value::as_object_mut) {
        let text = step.remove("says").unwrap_or_default();
        step.insert("text".to_owned(), text);
        // The steps of a block lack these keys: an embed applies all their settings, and picks the request to draw.
        step.retain(|key, _| !["control", "from", "cause", "follow"].contains(&key.as_str()));
    }
    if !story.is_empty() {
        keys.insert("story".to_owned(), story.into());
    }
    (keys, (!steps.is_empty()).then(|| steps.into()))
}
