//! The keys of a block and their types.

use std::collections::BTreeMap;

use netsplit_base::params::nearest_key;
use netsplit_base::params::{self, Field, Issue, Issues, Path, declare, nearest, shorten};
use netsplit_base::time::Span;
use netsplit_labs::view::read_list;
use netsplit_scenario::scenario::{Scenario, StepTarget};
use serde_json::{Map, Value};

use super::Source;

/// The maximum number of steps or expectations. There is a limit because each item is checked against the whole scenario.
const MAX_ITEMS: usize = 100;

/// The link parameters that `screen` takes. Authors rarely write them, so they share one line.
pub(super) const SCREEN_PARAMETERS: [&str; 18] = [
    "intro",
    "in-step",
    "answer",
    "changed-from",
    "tile",
    "cell",
    "changes",
    "proposed",
    "example",
    "follow",
    "acted",
    "check",
    "fix",
    "experiment",
    "tab",
    "stretch",
    "proof",
    "select",
];

declare! {
    /// The keys that a block adds to a scenario.
    pub(super) struct Keys {
        /// The id of a lab.
        lab: Option<String> = None;
        /// The engine version that selects the lab's revision, as in a link.
        e: Option<u32> = None;
        /// The path of a scenario file.
        src: Option<String> = None;
        /// Settings, keyed by control name or parameter path.
        set: BTreeMap<String, Value> = BTreeMap::new();
        /// Faults to add to those of the lab or file.
        faults: Vec<Value> = Vec::new();
        /// The indexes of the scenario's faults to remove.
        without_faults: Vec<u32> = Vec::new();
        /// The link parameters for the rest of a shared screen.
        screen: BTreeMap<String, Value> = BTreeMap::new();
        /// Statements about the run that the block opens with.
        expect: Value = Value::Null;
        /// The designs of a race: settings on top of `set`, by name.
        compare: Option<BTreeMap<String, BTreeMap<String, Value>>> = None;
        /// A list of steps, or a boolean that shows or hides the scenario's own.
        steps: Value = Value::Null;
        /// The title, which is also the accessible name.
        title: Option<String> = None;
        /// The text in place of the statement.
        caption: Option<String> = None;
        /// The minimum height in pixels.
        height: Option<u32> = None, in 1.0..=10_000.0;
        /// The height on a phone in pixels, into which the figure is fitted.
        phone_height: Option<u32> = None, in 1.0..=10_000.0;
        /// The packed picture that the element shows until the engine runs. It is longer than any other text may be.
        poster: Value = Value::Null;
        /// The maximum height in pixels.
        max_height: Option<u32> = None, in 200.0..=10_000.0;
        /// The parts to leave out.
        hide: Vec<String> = Vec::new();
        /// The controls to show.
        controls: Option<Vec<String>> = None;
        /// The controls to show, beside an inline scenario whose `controls` defines them.
        sliders: Option<Vec<String>> = None;
        /// The metrics to show.
        tiles: Option<Vec<String>> = None;
        /// The seed.
        seed: Option<u32> = None;
        /// The cursor position.
        t: Option<Span> = None;
        /// The start of the time range to play.
        from: Option<Span> = None;
        /// The end of the time range to play.
        to: Option<Span> = None;
        /// The figure.
        figure: Option<String> = None;
        /// The pictures to show.
        view: Option<String> = None;
        /// The chart.
        chart: Option<String> = None;
        /// The step to open, counted from 1.
        step: Option<u32> = None;
        /// The colour scheme.
        theme: Option<String> = None;
        /// Starts playback.
        autoplay: Option<bool> = None;
    }
}

declare! {
    /// A story step, with its expectations.
    pub(super) struct Step {
        /// The text.
        text: String;
        /// The answer to the question in the text.
        answer: String = String::new();
        /// Settings on top of the block's.
        set: BTreeMap<String, Value> = BTreeMap::new();
        /// The cursor position.
        at: Option<Span> = None;
        /// The figure.
        figure: Option<String> = None;
        /// The metrics and verdicts to highlight.
        shows: Vec<StepTarget> = Vec::new();
        /// Statements about the run of this step.
        expect: Value = Value::Null;
    }
}

/// Splits a block into its own keys, its source and the keys of an inline scenario.
pub(super) fn split_block(value: Value) -> Result<(Keys, Source, Value), Issues> {
    let Value::Object(mut block_keys) = value else {
        return Err(missing_source_error());
    };
    let has_any = |keys: &[&str]| keys.iter().any(|key| block_keys.contains_key(*key));
    let mut inline = Map::new();
    if has_any(&["v", "nodes", "workload"]) && !has_any(&["lab", "src"]) {
        (block_keys, inline) =
            block_keys.into_iter().partition(|(key, value)| is_block_key(key, value));
    }
    expand_short_forms(&mut block_keys);
    let keys: Keys = params::read(&block_keys.into())?;
    let error_at = |path: &str, problem: String| {
        let path = path.to_owned();
        Err(Issue::new(path, problem).into())
    };
    if keys.controls.is_some() && keys.sliders.is_some() {
        let problem = "expected control names in `controls` or in `sliders`, found both";
        return error_at("sliders", problem.into());
    }
    let is_id_char = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-';
    let source = match (&keys.lab, &keys.src) {
        (Some(_), Some(_)) => return error_at("src", "expected `lab` or `src`, found both".into()),
        (Some(id), None) if id.is_empty() || !id.chars().all(is_id_char) => {
            let problem =
                format!("expected a lab id such as raft-election, found \"{}\"", shorten(id));
            return error_at("lab", problem);
        }
        (Some(id), None) => Source::Lab(id.clone()),
        (None, Some(path)) => Source::File(path.clone()),
        (None, None) if inline.is_empty() => return Err(missing_source_error()),
        (None, None) => Source::Inline,
    };
    Ok((keys, source, inline.into()))
}

fn missing_source_error() -> Issues {
    Issue::whole("expected `lab: ID`, `src: FILE` or a whole scenario, found none of them").into()
}

fn block_key_names() -> Vec<&'static str> {
    Keys::DECLARED.iter().map(|key| key.identifier).collect()
}

/// Returns true if `key` belongs to the block rather than to its inline scenario. Both have `controls`: the scenario defines controls, and the block
/// lists their names.
pub(super) fn is_block_key(key: &str, value: &Value) -> bool {
    match (key, value) {
        ("title" | "faults", _) => false,
        ("controls", Value::Array(items)) => !items.iter().any(Value::is_object),
        _ => block_key_names().contains(&key),
    }
}

/// Suggests a similar block key for each unknown scenario key that has no suggestion yet.
pub(super) fn add_suggestions(mut issues: Issues) -> Issues {
    let names = block_key_names();
    for issue in &mut issues.0 {
        if !issue.path.contains('.')
            && nearest(&issue.path, &names).is_some()
            && resembles_no_scenario_key(&issue.path)
        {
            issue.problem = params::unknown_key(&issue.path, &names);
        }
    }
    issues
}

fn resembles_no_scenario_key(key: &str) -> bool {
    let mut issues = Issues::default();
    let mut probe = Value::Null;
    probe[key] = true.into();
    Scenario::read(&probe, &Path::root(), &mut issues);
    let mut valid_keys = issues.0.iter().filter_map(|issue| issue.valid_keys.as_ref());
    valid_keys.any(|keys| nearest_key(key, keys).is_none())
}

/// Expands the short forms used in HTML attributes: `a,b` for a list, and 0 or 1 for a boolean.
fn expand_short_forms(keys: &mut Map<String, Value>) {
    for (key, value) in keys {
        *value = match (key.as_str(), value.take()) {
            ("controls" | "sliders" | "tiles" | "hide", Value::String(names)) => {
                let names = read_list(&names);
                names.iter().map(|name| name.trim()).filter(|name| !name.is_empty()).collect()
            }
            ("autoplay", flag) if flag == 0 || flag == 1 => (flag == 1).into(),
            (_, other) => other,
        };
    }
}

impl Keys {
    /// Returns the key that lists the controls to show (`sliders` or `controls`), and the control names.
    pub(super) fn listed_controls(&self) -> Option<(&'static str, &[String])> {
        let sliders = self.sliders.as_deref().map(|names| ("sliders", names));
        sliders.or(self.controls.as_deref().map(|names| ("controls", names)))
    }

    /// Parses the block's steps. Returns `None` if `steps` is absent or a boolean.
    pub(super) fn listed_steps(&self) -> Result<Option<Vec<Step>>, Issues> {
        let path = Path::root().child("steps");
        let mut issues = Issues::default();
        let steps = match &self.steps {
            Value::Null | Value::Bool(_) => None,
            Value::Array(items) => {
                check_length(items.len(), &path)?;
                let items = items.iter().map(canonical_step).collect();
                params::Field::read(&items, &path, &mut issues)
            }
            other => {
                params::expected(other, "a list of steps, true or false", &path, &mut issues);
                None
            }
        };
        issues.or(steps)
    }
}

pub(super) fn check_length(length: usize, path: &Path) -> Result<(), Issues> {
    let mut issues = Issues::default();
    if length > MAX_ITEMS {
        issues.add(path, format!("expected at most {MAX_ITEMS} items, found {length}"));
    }
    issues.or(())
}

/// Normalizes a step: plain text becomes a map, and the aliases `says` and `t` become `text` and `at`.
fn canonical_step(step: &Value) -> Value {
    let mut keys = match step {
        Value::String(text) => return serde_json::json!({ "text": text }),
        Value::Object(keys) => keys.clone(),
        other => return other.clone(),
    };
    for (alias, key) in [("says", "text"), ("t", "at")] {
        if !keys.contains_key(key)
            && let Some(value) = keys.remove(alias)
        {
            keys.insert(key.to_owned(), value);
        }
    }
    keys.into()
}
