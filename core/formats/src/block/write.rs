//! Writes a link as a block.

use netsplit_engine::ENGINE;
use netsplit_model::link::{DEFAULT_SEED, Link};
use netsplit_scenario::scenario::Document;
use serde_json::{Map, Value, json};

use crate::input::print_map;

/// The view settings that are also keys of a block.
const VIEW_OPTIONS: [&str; 10] =
    ["t", "step", "figure", "view", "chart", "controls", "tiles", "theme", "autoplay", "height"];

/// Returns the YAML for a block that reproduces the run of `link`. The block names a lab and its settings if possible, and otherwise contains the
/// whole scenario. A baseline is written as `compare`.
pub fn block_text(link: &Link) -> String {
    let lab_and_diff = link.lab.as_ref().zip(settings_diff(&link.original, &link.document));
    let base = if lab_and_diff.is_some() { &link.original } else { &link.document };
    let baseline = link.baseline();
    let same_seed_baseline = baseline.as_ref().filter(|(_, seed)| *seed == link.seed);
    let baseline_diff = same_seed_baseline.and_then(|(document, _)| settings_diff(base, document));
    let is_comparison = baseline_diff.is_some();
    let (mut text, mut block_settings) = match &lab_and_diff {
        Some((id, set)) => {
            let engine = link.revision().map_or_else(|| parse_scalar(ENGINE), Value::from);
            (yaml_entry("lab", id.as_str()) + &yaml_entry("e", engine), set.clone())
        }
        None => (scenario_yaml(link, !is_comparison), Map::new()),
    };
    if let Some(pinned) = baseline_diff {
        text += "compare:\n";
        let names =
            [("name-a", "A"), ("name-b", "B")].map(|(key, name)| link.shown(key).unwrap_or(name));
        let names = if names[0] == names[1] { ["A", "B"] } else { names };
        for (name, set) in names.into_iter().zip([pinned, std::mem::take(&mut block_settings)]) {
            text.extend(yaml_entry(name, set).lines().flat_map(|line| ["  ", line, "\n"]));
        }
    } else if baseline.is_some() {
        text += "# The pinned run is left out: `compare` needs designs that differ only in settings, on one seed.\n";
    }
    if !block_settings.is_empty() {
        text += &yaml_entry("set", block_settings);
    }
    if link.seed != DEFAULT_SEED {
        text += &yaml_entry("seed", link.seed);
    }
    for (key, value) in VIEW_OPTIONS.iter().filter_map(|key| Some((*key, link.shown(key)?))) {
        let as_list = || value.split(',').filter(|name| !name.is_empty()).collect::<Value>();
        text += &match key {
            // A comparison always shows the controls that its designs share.
            "controls" if is_comparison => continue,
            "controls" if lab_and_diff.is_none() => yaml_entry("sliders", as_list()),
            "controls" | "tiles" => yaml_entry(key, as_list()),
            "autoplay" => yaml_entry(key, value == "1"),
            _ => yaml_entry(key, parse_scalar(value)),
        };
    }
    text
}

fn yaml_entry(key: &str, value: impl Into<Value>) -> String {
    print_map(&json!({ key: value.into() }))
}

/// Parses `text` as an integer or a boolean if possible, so that it is printed without quotes.
fn parse_scalar(text: &str) -> Value {
    let integer = text.parse::<u32>().ok().filter(|number| number.to_string() == text);
    let flag = text.parse::<bool>().ok();
    integer.map(Value::from).or(flag.map(Value::from)).unwrap_or_else(|| text.into())
}

/// Returns the `set` map that turns `base` into `document`, or `None` if settings cannot express the difference.
fn settings_diff(base: &Document, document: &Document) -> Option<Map<String, Value>> {
    let link =
        Link { lab: Some(String::new()), original: base.clone(), ..Link::to(document.clone()) };
    let address = link.address();
    let (query, fragment) = Link::parts(&address);
    let mut set = Map::new();
    for (name, value) in form_urlencoded::parse(query.as_bytes()) {
        match &*name {
            "lab" | "e" => {}
            "x" => return None,
            name => _ = set.insert(name.to_owned(), parse_scalar(&value)),
        }
    }
    fragment.is_empty().then_some(set)
}

/// Prints the whole scenario, followed by its steps. A lab's prose is omitted, because it describes the lab's own runs.
fn scenario_yaml(link: &Link, has_steps: bool) -> String {
    let mut keys = link.document.value().as_object().cloned().unwrap_or_default();
    let mut story =
        keys.remove("story").and_then(|story| story.as_object().cloned()).unwrap_or_default();
    if link.lab.is_some() {
        keys.retain(|key, _| {
            !["id", "family", "claims", "introduction", "question"].contains(&key.as_str())
        });
        story.retain(|key, _| {
            ["figure", "tiles", "embed_controls", "opens_at"].contains(&key.as_str())
        });
    }
    let story_steps = story.remove("tries").filter(|_| has_steps);
    let mut steps = story_steps.and_then(|tries| tries.as_array().cloned()).unwrap_or_default();
    for step in steps.iter_mut().filter_map(Value::as_object_mut) {
        let text = step.remove("says").unwrap_or_default();
        step.insert("text".to_owned(), text);
        // The steps of a block lack these keys: an embed applies all their settings, and picks the request to draw.
        step.retain(|key, _| !["control", "from", "cause", "follow"].contains(&key.as_str()));
    }
    if !story.is_empty() {
        keys.insert("story".to_owned(), story.into());
    }
    let steps = (!steps.is_empty()).then(|| yaml_entry("steps", steps));
    print_map(&keys.into()) + &steps.unwrap_or_default()
}
