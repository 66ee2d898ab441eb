//! The settings in which designs differ, and the names that follow from them.

use netsplit_analysis::distinct::distinct;
use netsplit_base::collections::SortedMap;
use netsplit_base::params::{Field, Issues, capitalize};
use netsplit_base::sort;
use netsplit_labs::link::LONGEST_NAME;
use netsplit_scenario::editing::parts::part_controls;
use netsplit_scenario::scenario::diff;
use netsplit_scenario::scenario::part_slider::{differing_sliders, remove_sliders};
use netsplit_scenario::scenario::settings::Setting;
use netsplit_scenario::scenario::typed::input_text;
use netsplit_scenario::scenario::{Control, Document, controls};
use netsplit_scenario::scenario::{standard_path, value_at};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use super::conditions::{control_paths, is_within, sets};
use netsplit_analysis::judge::uncapitalize;

const ON: &str = "on";
const OFF: &str = "off";

/// A setting whose value is not the same in all designs.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Difference {
    /// The control's name, or the parameter's path.
    pub name: String,
    /// A short label, which omits the node or call of a parameter.
    pub label: String,
    /// The value in each design, as displayed.
    pub values: Vec<String>,
}

/// The differences between designs.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Differences {
    /// The controls that differ, followed by the parameters that those controls do not explain.
    pub settings: Vec<Difference>,
    /// Every control and path that differs, or that a design lacks.
    unshared: Vec<String>,
}

impl Differences {
    /// Compares designs.
    ///
    /// # Errors
    /// If a design is invalid.
    pub fn of(documents: &[&Document]) -> Result<Self, Issues> {
        let mut differences = Self::default();
        let mut written = Vec::new();
        let mut declared = Vec::new();
        for document in documents {
            let scenario = document.scenario()?;
            let mut json = with_defaults(document, documents)?;
            remove_sliders(&mut json);
            written.push(json);
            declared.extend_from_slice(&scenario.controls);
        }
        let explaining = differences.add_controls(documents, distinct(declared));
        differences.add_sliders(documents);
        let mut paths = Vec::new();
        for section in Setting::sections().filter(|key| Setting::affects_run(key)) {
            let values: Vec<_> = written.iter().map(|json| &json[section]).collect();
            diff::walk(section, &values, &mut |path, values| descend(path, values, &mut paths));
        }
        // A node that one design lacks explains the calls around it.
        sort::by_key(&mut paths, |path| !is_node(path));
        for path in paths {
            if !explaining.iter().any(|control| sets(control, &path)) {
                differences.settings.push(parameter_difference(&path, &written));
            }
            differences.unshared.extend([standard_path(&path), path]);
        }
        Ok(differences)
    }

    /// Adds the controls that differ, and returns those that it has listed.
    fn add_controls(&mut self, documents: &[&Document], declared: Vec<Control>) -> Vec<Control> {
        let states: Vec<_> =
            documents.iter().map(|document| controls(document, document)).collect();
        let mut listed: Vec<Control> = Vec::new();
        for control in declared {
            let mut values = Vec::new();
            for state in states.iter().flatten().filter(|state| state.name == control.name) {
                values.push(value_word(state.label_of(&state.text)));
            }
            let is_everywhere = values.len() == documents.len();
            if is_everywhere && values.iter().all(|value| *value == values[0]) {
                continue;
            }
            self.unshared.push(control.name.clone());
            let is_implied =
                control_paths(&control).all(|path| listed.iter().any(|other| sets(other, path)));
            let is_expressed = values.iter().all(|value| !matches!(&**value, "" | "custom"));
            if is_everywhere && is_expressed && !is_implied {
                let label = control.label.clone();
                self.settings.push(Difference { name: control.name.clone(), label, values });
                listed.push(control);
            }
        }
        listed
    }

    /// Adds the sliders of parts that differ.
    fn add_sliders(&mut self, documents: &[&Document]) {
        let (sliders, values): (Vec<_>, Vec<_>) = differing_sliders(documents).into_iter().unzip();
        let of_document = |document: &&Document| part_controls(&sliders, document, document);
        let labels: SortedMap<_, _> =
            documents.iter().flat_map(of_document).map(|it| (it.name, it.label)).collect();
        for (slider, values) in sliders.iter().zip(values) {
            let name = slider.name();
            let label = labels.get(&name).unwrap_or(&name).clone();
            self.unshared.push(name.clone());
            self.settings.push(Difference { name, label, values });
        }
    }

    /// True if all designs have the control or parameter, with the same value.
    pub fn is_shared(&self, name: &str) -> bool {
        !self.unshared.iter().any(|unshared| is_within(name, unshared))
    }

    /// A distinct name for each of `count` designs. Letters stand in if the differences give none.
    pub fn names(&self, count: usize) -> Vec<String> {
        let node_count = self.settings.iter().filter(|setting| is_node(&setting.name)).count();
        let mut settings: Vec<_> = self.settings.iter().collect();
        settings.retain(|setting| node_count == 0 || is_node(&setting.name));
        let named_by = |listed: usize| {
            let name = |side| {
                let mut parts = distinct(settings.iter().map(|setting| setting.side_name(side)));
                let ellipsis = if parts.len() > listed { ", \u{2026}" } else { "" };
                parts.truncate(listed);
                parts.join(", ") + ellipsis
            };
            let names = distinct((0..count).map(name));
            let fit = names.iter().all(|name| name.chars().count() <= LONGEST_NAME);
            (fit && names.len() == count).then_some(names)
        };
        let letters = || ('A'..).take(count).map(|letter| format!("Design {letter}")).collect();
        named_by(2).or_else(|| named_by(1)).unwrap_or_else(letters)
    }

    /// Adds the sides' seeds, if they differ.
    #[must_use]
    pub fn with_seeds(mut self, seeds: &[u32]) -> Self {
        if seeds.iter().any(|seed| *seed != seeds[0]) {
            let values = seeds.iter().map(u32::to_string).collect();
            self.settings.push(Difference {
                name: "seed".to_owned(),
                label: "Seed".to_owned(),
                values,
            });
        }
        self
    }
}

impl Difference {
    fn side_name(&self, side: usize) -> String {
        let label = &self.label;
        let is_number = |value: &str| {
            value.starts_with(|letter: char| letter.is_ascii_digit())
                && !value.contains(char::is_uppercase)
        };
        // The options of a category, such as "Protocol", speak for themselves.
        let is_category = label.split(' ').count() <= 2
            && self.values.iter().all(|value| !is_number(value) && value != ON && value != OFF);
        let symbol = label.strip_suffix(')').and_then(|rest| rest.rsplit_once('('));
        let symbol = symbol.map(|(_, symbol)| symbol).filter(|symbol| symbol.len() == 1);
        match self.values[side].as_str() {
            ON => label.clone(),
            OFF => format!("No {}", uncapitalize(label)),
            value if is_number(value) => format!("{} = {value}", symbol.unwrap_or(label)),
            value if is_category || label.len() + value.len() + 2 > LONGEST_NAME => {
                capitalize(value)
            }
            value => format!("{label}: {value}"),
        }
    }
}

/// A design with all its defaults, including those of the calls that only the other designs list.
fn with_defaults(document: &Document, all: &[&Document]) -> Result<Value, Issues> {
    let mut completed = document.clone();
    for call in all.iter().filter_map(|other| other.get("calls")?.as_object()).flat_map(Map::keys) {
        if document.value()["calls"].get(call).is_none() {
            completed.set(&format!("calls.{call}"), Map::new().into())?;
        }
    }
    Ok(completed.scenario().or_else(|_| document.scenario())?.write())
}

fn is_node(path: &str) -> bool {
    path.strip_prefix("nodes.").is_some_and(|name| !name.contains('.'))
}

fn value_word(text: &str) -> String {
    let word = match text {
        "true" => ON,
        "false" | "none" | "null" => OFF,
        text => text,
    };
    word.to_owned()
}

/// The keys below which the values at `path` differ. If there are none, it adds `path` to `paths`. Positions and labels do not affect a run.
fn descend(path: &str, values: &[&Value], paths: &mut Vec<String>) -> Vec<String> {
    if !Setting::affects_run(path) {
        Vec::new()
    } else if values.iter().all(|value| value.is_object()) {
        let differs = |tag: &&str| values.iter().any(|value| value[*tag] != values[0][*tag]);
        let tag = ["kind", "mode"].into_iter().find(differs);
        tag.map_or_else(|| diff::keys(values), |tag| vec![tag.to_owned()])
    } else if let Some(length) = diff::common_length(values) {
        let key = |index: usize| {
            let name = values[0][index]["name"].as_str().filter(|name| !name.is_empty());
            name.map_or_else(|| index.to_string(), str::to_owned)
        };
        (0..length).map(key).collect()
    } else {
        paths.push(path.to_owned());
        Vec::new()
    }
}

/// The difference between designs whose lists of faults have different lengths.
fn incident_difference(written: &[Value]) -> Difference {
    let count = |json: &Value| json["faults"].as_array().map_or(0, Vec::len);
    let fewest = written.iter().map(count).min().unwrap_or(0);
    let value = |json| if count(json) > fewest { ON } else { OFF }.to_owned();
    Difference {
        name: "faults".to_owned(),
        label: if fewest == 0 { "Incident" } else { "Further incident" }.to_owned(),
        values: written.iter().map(value).collect(),
    }
}

fn parameter_difference(path: &str, written: &[Value]) -> Difference {
    if path == "faults" {
        return incident_difference(written);
    }
    let name = standard_path(path);
    let mut keys: Vec<_> = name.trim_end_matches(".enabled").split('.').collect();
    let has_owner = matches!(keys[0], "nodes" | "calls" | "workload" | "requests");
    keys.drain(..if has_owner { 2.min(keys.len() - 1) } else { 0 });
    keys.retain(|key| key.parse::<u32>().is_err() && *key != "global");
    // A side's name goes into pictures, so it has a node's label and a fault's kind instead of their keys.
    let stated = |path: &str| written.iter().find_map(|json| value_at(json, path)?.as_str());
    let label = |node: &str| stated(&format!("nodes.{node}.label")).filter(|it| !it.is_empty());
    match &mut keys[..] {
        [node] if is_node(path) => *node = label(node).unwrap_or(node),
        ["faults", fault, ..] => *fault = stated(&format!("faults.{fault}.fault")).unwrap_or(fault),
        _ => {}
    }
    let words = keys[keys.len().saturating_sub(2)..].join(" ").replace('_', " ");
    let value = |json| match value_at(json, path) {
        Some(Value::Object(_)) => ON.to_owned(),
        Some(Value::Array(items)) => items.len().to_string(),
        Some(value) => {
            let text = input_text(value);
            let (node, replica) = text.split_once('/').unwrap_or((&text, ""));
            let part = label(node).map(|label| format!("{label} {replica}").trim_end().to_owned());
            part.unwrap_or_else(|| value_word(&text))
        }
        None => OFF.to_owned(),
    };
    Difference { label: capitalize(&words), values: written.iter().map(value).collect(), name }
}
