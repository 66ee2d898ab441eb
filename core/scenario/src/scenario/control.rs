//! Controls and their current values: what a slider shows, and how an entered value is written to the document.

use std::ops::Deref;

use netsplit_base::params::{Bytes, Field, Issue, Kind, Money, Param, Rate, Ratio, is_logarithmic};
use netsplit_base::random::Distribution;
use netsplit_base::time::Span;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::control_target::missing_targets;
use super::document::value_at;
use super::parameter::{self, find_param, validated_scenario, write_value};
use super::typed::input_text;
use super::typed::{check_in_range, display_text, parse_input};
use super::{Control, Document, Scenario, StandardSlider, labels};

/// The current state of a form field: a control (a slider or switch that a lab declares) or a scenario parameter.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct ControlState {
    /// The URL parameter name: a control's name, or a scenario parameter's dotted path.
    pub name: String,
    /// The display label of the input widget.
    pub label: String,
    /// One sentence about the control's effect.
    pub help: String,
    /// The input widget.
    pub editor: Widget,
    /// The current value as text; `none` if it is unset.
    pub text: String,
    /// The value in the original scenario, as text.
    pub original: String,
    /// True if the value can be unset, which is written `none`.
    pub optional: bool,
    /// True if the value can be changed during a run.
    pub live: bool,
    /// The global slider (latency, packet loss, error rate or load) that this control acts as; `None` for any other control.
    pub standard: Option<StandardSlider>,
    /// Display labels for special values such as `none`, as (value, label).
    pub labels: Vec<(String, String)>,
}

/// The input widget for a value.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum Widget {
    /// A slider beside a number.
    Slider {
        /// The kind of quantity, such as a duration or a rate.
        kind: Kind,
        /// The minimum value.
        min: f64,
        /// The maximum value.
        max: f64,
        /// The current value; `None` if it is unset.
        magnitude: Option<f64>,
        /// True if the slider has a logarithmic scale.
        logarithmic: bool,
        /// The step size, if the lab sets one; otherwise the slider snaps to round numbers.
        step: Option<f64>,
    },
    /// A single choice from a list.
    Choice {
        /// The available options.
        options: Vec<String>,
    },
    /// A multiple choice from a list.
    Several {
        /// The available options.
        options: Vec<String>,
    },
    /// A boolean switch.
    Flag,
    /// A free-text field, used for values such as latency distributions.
    Text,
    /// A heading for a group of parameters, such as a retry policy. The group's fields follow it in the form. The heading's value is
    /// `none` if the group is unset.
    Part,
}

impl ControlState {
    /// The label to show for a value, such as `unbounded` for `none`.
    pub fn label_of<'a>(&'a self, value: &'a str) -> &'a str {
        let entry = self.labels.iter().find(|(labelled, _)| labelled == value);
        entry.map_or(value, |(_, label)| label)
    }

    /// True if the current value differs from the value in the original scenario.
    pub fn is_changed(&self) -> bool {
        self.text != self.original
    }
}

/// The controls (sliders and switches) that `document` declares, with their current values and their values in `original`.
///
/// The list is empty unless both documents are valid scenarios.
pub fn controls(document: &Document, original: &Document) -> Vec<ControlState> {
    let (Ok(scenario), Ok(base_scenario)) = (document.scenario(), original.scenario()) else {
        return Vec::new();
    };
    let json = scenario.write();
    let base_json = base_scenario.write();
    let is_active = |control: &&Control| {
        unmet_condition(control, &json).is_none()
            && missing_targets(control, &scenario, &&json).is_empty()
    };
    let rules = original.challenge_rules();
    let states = scenario.controls.iter().filter(is_active).map(|control| {
        let text = current_text(control, &scenario, &json);
        let mut original_text = current_text(control, &base_scenario, &base_json);
        if original_text.is_empty() && !control.when.is_empty() {
            original_text = control.default.as_ref().map_or_else(|| text.clone(), input_text);
        }
        let mut control_state = build_state(control, &scenario, &json, text, original_text)?;
        if let Some(path) = &control.path {
            super::challenge::restrict_field(&mut control_state, path, &rules);
        }
        Some(control_state)
    });
    states.flatten().collect()
}

/// Describes the first unmet condition in a control's `when`. `json` is the serialised scenario, including defaults.
pub(crate) fn unmet_condition(control: &Control, json: &Value) -> Option<String> {
    control.when.iter().find_map(|(path, required_value)| {
        let actual_value = value_at(json, path).unwrap_or(&Value::Null);
        (!contains_values(actual_value, required_value)).then(|| {
            let wanted = input_text(required_value);
            let found = input_text(actual_value);
            format!("expected {path} to be {wanted}, found {found}; this control has no effect otherwise")
        })
    })
}

/// Parses `text` and assigns it to a control or parameter. It does not check that an SLO names a known metric.
pub(crate) fn assign_text(document: &mut Document, name: &str, text: &str) -> Result<(), Issue> {
    let scenario = validated_scenario(document)?;
    let has_name = |control: &&Control| control.name == name;
    let control = scenario.controls.iter().find(has_name);
    let snapshot = document.has_provenance().then(|| document.clone());
    match control {
        Some(control) => apply_control(document, &scenario, control, text)?,
        None if name == super::POSITIONS => super::positions::merge_positions(document, text)?,
        None => parameter::assign_parameter(document, name, text)?,
    }
    let Some(before) = snapshot else {
        return Ok(());
    };
    let Some(control) = control else {
        return document.mark_declared(&before.path_with_fault_names(name), &before);
    };
    for (path, value) in control.options.iter().flat_map(|option| &option.set) {
        if document.get(path) == Some(value) {
            document.mark_declared(path, &before)?;
        }
    }
    let mut paths = control.path.iter().chain(&control.also);
    paths.try_for_each(|path| document.mark_declared(path, &before))
}

fn apply_control(
    document: &mut Document,
    scenario: &Scenario,
    control: &Control,
    text: &str,
) -> Result<(), Issue> {
    let to_issue = |problem: String| Issue::new(control.name.clone(), problem);
    let json = scenario.write();
    if let Some(problem) = unmet_condition(control, &json) {
        return Err(to_issue(problem));
    }
    if let Some(path) = missing_targets(control, scenario, &&json).first() {
        let path = super::aliases::standard::standard_path(path);
        return Err(to_issue(format!(
            "expected the scenario to have {path}, which this control sets, found no such parameter"
        )));
    }
    let labels = labels_of(control, scenario);
    let is_option = control.options.iter().any(|option| option.name == text.trim());
    let text = if is_option { text } else { labels::value_for_label(&labels, text) };
    if !control.options.is_empty() {
        let options = || control.options.iter();
        let text = text.trim();
        let option = options()
            .find(|option| option.name == text)
            .or_else(|| options().find(|option| option.name.replace(' ', "-") == text))
            .ok_or_else(|| {
                let names = options().map(|option| option.name.as_str());
                to_issue(netsplit_base::params::unknown("option", text, names))
            })?;
        return option
            .set
            .iter()
            .try_for_each(|(path, value)| write_value(document, &json, path, value.clone()));
    }
    let value = parse_control_value(control, scenario, &json, text).map_err(to_issue)?;
    let mut paths = control.path.iter().chain(&control.also);
    paths.try_for_each(|path| write_value(document, &json, path, value.clone()))
}

/// Parses the user's `text` into a value for the control's parameters. Fails unless every parameter accepts the value.
fn parse_control_value(
    control: &Control,
    scenario: &Scenario,
    json: &Value,
    text: &str,
) -> Result<Value, String> {
    let expanded_text = match &control.template {
        Some(template) => {
            let kind = template_kind(control);
            let magnitude = kind.parse(text)?;
            let upper_limit = at_most_limit(control, kind, scenario, json);
            if magnitude > upper_limit {
                check_in_range(kind, (0.0, upper_limit), magnitude, text)?;
            }
            Some(expand_template(template, kind, magnitude))
        }
        None => None,
    };
    // Validate against each parameter's limits rather than the slider's range.
    let mut first_value = None;
    for path in control.path.iter().chain(&control.also) {
        let Some(param) = find_param(scenario, path) else {
            return Err(format!(
                "expected the path of a parameter, found {path}; a parameter path looks like nodes.app.replicas"
            ));
        };
        let (max, text) = match &expanded_text {
            Some(expanded) => (param.max, expanded.as_str()),
            None => (param.max.min(at_most_limit(control, param.kind, scenario, json)), text),
        };
        first_value.get_or_insert(parse_input(&param, (param.min, max), text)?);
    }
    let value = expanded_text.map(Value::from).or(first_value);
    value.ok_or_else(|| {
        "expected a control with either `path` or `options`, found neither".to_owned()
    })
}

/// Returns the display labels for a control's values: the control's own labels, then its parameter's default labels.
fn labels_of(control: &Control, scenario: &Scenario) -> Vec<(String, String)> {
    let kind = numeric_kind(control, scenario);
    let mut value_labels = Vec::new();
    for (value, label) in &control.labels {
        // Normalise the key, so that a label for `0ms` also matches the printed form `0s`.
        let formatted_value = kind.and_then(|kind| Some(kind.print(kind.parse(value).ok()?)));
        value_labels.push((formatted_value.unwrap_or_else(|| value.clone()), label.clone()));
    }
    if let (Some(path), None) = (&control.path, &control.template)
        && let Some(param) = find_param(scenario, path)
    {
        let default_labels = labels::default_labels(path, &param).into_iter();
        value_labels
            .extend(default_labels.filter(|(value, _)| !control.labels.contains_key(value)));
    }
    value_labels
}

/// The current value of the control named by `at_most`; infinite if there is none.
fn at_most_limit(control: &Control, kind: Kind, scenario: &Scenario, json: &Value) -> f64 {
    let is_upper_bound = |candidate: &&Control| control.at_most.as_ref() == Some(&candidate.name);
    let limit_control = scenario.controls.iter().find(is_upper_bound);
    let value =
        limit_control.and_then(|limit| kind.parse(&current_text(limit, scenario, json)).ok());
    value.unwrap_or(f64::INFINITY)
}

/// The control's range, clamped to its parameter's range and to its `at_most` control.
fn clamped_range(
    control: &Control,
    scenario: &Scenario,
    json: &Value,
    param: Option<&Param>,
) -> (f64, f64) {
    let kind = param.map_or_else(|| template_kind(control), |param| slider_kind(control, param));
    let (low, high) = param.map_or((0.0, f64::MAX), |param| (param.min, param.max));
    let parse_bound =
        |value: &Option<Value>| value.as_ref().and_then(|value| kind.magnitude(value));
    let min = parse_bound(&control.from).map_or(low, |from| from.max(low));
    let max = parse_bound(&control.to).map_or(high, |to| to.min(high));
    (min, max.min(at_most_limit(control, kind, scenario, json)).max(min))
}

/// The kind of quantity that a control edits, if it is numeric.
pub(crate) fn numeric_kind(control: &Control, scenario: &Scenario) -> Option<Kind> {
    if control.template.is_some() {
        return Some(template_kind(control));
    }
    let param = find_param(scenario, control.path.as_deref()?)?;
    Some(slider_kind(control, &param))
}

/// The kind of quantity that a control edits. A bounded control of a distribution is a slider over constant durations.
fn slider_kind(control: &Control, param: &Param) -> Kind {
    let has_bounds = control.from.is_some() || control.to.is_some();
    match param.kind {
        Kind::Distribution if has_bounds => Kind::Time,
        kind => kind,
    }
}

/// The kind of a templated value, inferred from the unit of its default.
fn template_kind(control: &Control) -> Kind {
    match control.default.as_ref().unwrap_or(&Value::Null) {
        Value::String(text) if text.parse::<Span>().is_ok() => Kind::Time,
        Value::String(text) if text.parse::<Ratio>().is_ok() => Kind::Share,
        Value::String(text) if text.parse::<Rate>().is_ok() => Kind::Rate,
        Value::String(text) if text.parse::<Bytes>().is_ok() => Kind::Bytes,
        Value::String(text) if text.parse::<Money>().is_ok() => Kind::Money,
        Value::Number(number) if number.is_u64() => Kind::Count,
        _ => Kind::Factor,
    }
}

/// The multiplier between the braces of a placeholder.
fn placeholder_factor(placeholder: &str) -> f64 {
    placeholder.strip_prefix('*').and_then(|factor| factor.parse().ok()).unwrap_or(1.0)
}

/// Writes a value into a template: `{}` is the value, `{*3}` three times the value.
fn expand_template(template: &str, kind: Kind, magnitude: f64) -> String {
    let mut text = String::new();
    let mut rest = template;
    while let Some((before, after)) = rest.split_once('{') {
        let (placeholder, after) = after.split_once('}').unwrap_or((after, ""));
        text.push_str(before);
        text.push_str(&kind.print(magnitude * placeholder_factor(placeholder)));
        rest = after;
    }
    text + rest
}

/// Reverses [`expand_template`]: returns the value that produced `text`, or `None` if `text` does not match the template.
fn extract_template_value(template: &str, kind: Kind, text: &str) -> Option<f64> {
    let (before, after) = template.split_once('{')?;
    let (placeholder, after) = after.split_once('}')?;
    let rest = text.strip_prefix(before)?;
    let delimiter = after.split('{').next().unwrap_or("");
    let value = if delimiter.is_empty() { rest } else { rest.split(delimiter).next()? };
    let magnitude = kind.parse(value).ok()? / placeholder_factor(placeholder);
    (expand_template(template, kind, magnitude) == text).then_some(magnitude)
}

/// The current value of a control as text; `custom` if the control cannot represent it.
fn current_text(control: &Control, scenario: &Scenario, json: &Value) -> String {
    const CUSTOM: &str = "custom";
    if !control.options.is_empty() {
        let matching_options = control.options.iter().rev().filter(|option| {
            option.set.iter().all(|(path, value)| {
                contains_values(value_at(json, path).unwrap_or(&Value::Null), value)
            })
        });
        // Several options may match if one extends another. Pick the option that sets the most values, and the earliest on a tie.
        let best_option = matching_options
            .max_by_key(|option| option.set.values().map(count_values).sum::<usize>());
        return best_option.map_or_else(|| CUSTOM.to_owned(), |option| option.name.clone());
    }
    let path = control.path.as_deref().unwrap_or_default();
    let value = value_at(json, path).unwrap_or(&Value::Null);
    match &control.template {
        Some(template) => {
            let kind = template_kind(control);
            let magnitude =
                value.as_str().and_then(|text| extract_template_value(template, kind, text));
            magnitude.map_or_else(|| CUSTOM.to_owned(), |magnitude| kind.print(magnitude))
        }
        None => find_param(scenario, path)
            .map_or_else(String::new, |param| display_text(param.kind, value)),
    }
}

/// The number of values in a JSON tree.
fn count_values(value: &Value) -> usize {
    1 + match value {
        Value::Object(fields) => fields.values().map(count_values).sum(),
        Value::Array(items) => items.iter().map(count_values).sum(),
        _ => 0,
    }
}

/// True if `full` contains every value in `subset`.
fn contains_values(full: &Value, subset: &Value) -> bool {
    match (full, subset) {
        (Value::Object(full), Value::Object(subset)) => subset
            .iter()
            .all(|(name, subset)| contains_values(full.get(name).unwrap_or(&Value::Null), subset)),
        (Value::Array(full), Value::Array(subset)) => {
            full.len() == subset.len()
                && full.iter().zip(subset).all(|(full, subset)| contains_values(full, subset))
        }
        (Value::String(full), Value::String(subset)) => {
            full == subset || is_same_value(full, subset)
        }
        (Value::Number(full), Value::Number(subset)) => full.as_f64() == subset.as_f64(),
        (_, _) => full == subset,
    }
}

/// Returns true if two strings denote the same value, such as `1h` and `3600s`.
fn is_same_value(left: &str, right: &str) -> bool {
    let unit_kinds = [Kind::Time, Kind::Share, Kind::Rate, Kind::Bytes, Kind::Money];
    let is_equal_in = |unit: &Kind| {
        let (left, right) = (unit.parse(left), unit.parse(right));
        left.is_ok() && left == right
    };
    let parse_distribution = |text: &str| text.parse::<Distribution>().ok();
    unit_kinds.iter().any(is_equal_in)
        || parse_distribution(left)
            .is_some_and(|distribution| Some(distribution) == parse_distribution(right))
}

/// Returns true if a control's option may set `path`: either a parameter, or an entry (such as a handler) whose parent exists. `json` is the
/// serialised scenario, and is read only in the second case.
pub(crate) fn may_set(scenario: &Scenario, json: &impl Deref<Target = Value>, path: &str) -> bool {
    let parent = path.rsplit_once('.').map(|(parent, _)| parent);
    find_param(scenario, path).is_some()
        || parent.is_some_and(|parent| {
            value_at(json, parent).is_some_and(|part| part.is_object() || part.is_array())
        })
}

fn build_state(
    control: &Control,
    scenario: &Scenario,
    json: &Value,
    text: String,
    original: String,
) -> Option<ControlState> {
    let param = control.path.as_deref().and_then(|path| find_param(scenario, path));
    let kind = match (&control.template, &param) {
        (Some(_), _) => template_kind(control),
        (None, Some(param)) => slider_kind(control, param),
        (None, None) if control.options.is_empty() => return None,
        (None, None) => Kind::Text,
    };
    let editor = if control.options.is_empty() {
        let param = param.as_ref().filter(|_| control.template.is_none());
        let (min, max) = clamped_range(control, scenario, json, param);
        // The slider extends to a value typed outside its range, up to the `at_most` limit.
        let value = kind.parse(&text).unwrap_or(min);
        let capped_value = value.min(at_most_limit(control, kind, scenario, json));
        let mut editor = editor_for_kind(kind, (min.min(value), max.max(capped_value)), &text);
        if let Widget::Slider { step, .. } = &mut editor {
            let declared_step = control.step.as_ref();
            *step = declared_step.and_then(|size| kind.magnitude(size));
        }
        editor
    } else {
        Widget::Choice {
            options: control.options.iter().map(|option| option.name.clone()).collect(),
        }
    };
    let help = match &param {
        Some(param) if control.help.is_empty() => param.help.clone(),
        _ => control.help.clone(),
    };
    Some(ControlState {
        name: control.name.clone(),
        label: control.label.clone(),
        help,
        editor,
        text,
        original,
        optional: control.template.is_none() && param.as_ref().is_some_and(|param| param.optional),
        live: param.is_some_and(|param| param.live),
        standard: control.replaces,
        labels: labels_of(control, scenario),
    })
}

pub(super) fn editor_for_kind(kind: Kind, (min, max): (f64, f64), text: &str) -> Widget {
    let owned_words = |words: &[&str]| words.iter().map(ToString::to_string).collect();
    match kind {
        Kind::Choice(words) => Widget::Choice { options: owned_words(words) },
        Kind::Several(words) => Widget::Several { options: owned_words(words) },
        Kind::Flag => Widget::Flag,
        Kind::Distribution | Kind::Text | Kind::Names | Kind::Any => Widget::Text,
        Kind::Group => Widget::Part,
        Kind::Count
        | Kind::Factor
        | Kind::Time
        | Kind::Share
        | Kind::Rate
        | Kind::Bytes
        | Kind::Money => Widget::Slider {
            kind,
            min,
            max,
            magnitude: kind.parse(text).ok(),
            logarithmic: is_logarithmic(min, max),
            step: None,
        },
    }
}
