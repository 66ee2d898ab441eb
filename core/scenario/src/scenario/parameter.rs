//! Lists, sets, adds and removes parameters by path.

use std::sync::Arc;

use netsplit_base::params::NameSource;
use netsplit_base::params::{
    Field, Issue, Issues, Kind, Param, STANDARD_TERMS, is_same_term, join_names, shorten,
    unknown_key,
};
use serde_json::{Map, Value};

use super::control::editor_for_kind;
use super::document::value_at;
use super::products::{Product, replica_key};
use super::typed::{DEFAULT, NONE, display_text, parse_input, parse_json};
use super::{ControlState, Document, Scenario, Widget, labels, step_order};

/// The form fields for all parameters at or below the dotted path `prefix`, such as `nodes.app` or `calls.lb->app`.
///
/// Each parameter group precedes its members. Optional groups are included even if they are unset.
pub fn parameters(document: &Document, original: &Document, prefix: &str) -> Vec<ControlState> {
    let child_prefix = format!("{}.", document.path_with_fault_names(prefix));
    let with_defaults = |document: &Document| {
        // Parse before cloning, so that the clone shares the cached scenario.
        document.scenario().ok()?;
        let mut document = document.clone();
        // A path that cannot be created has no parameters to list.
        create_parents(&mut document, &child_prefix).ok()
    };
    let Some(current_scenario) = with_defaults(document) else {
        return Vec::new();
    };
    let scenario_json = current_scenario.write();
    let original_json = with_defaults(original).map_or(Value::Null, |scenario| scenario.write());
    let mut params = Vec::new();
    current_scenario.list("", &mut params);
    // The kind of a node or fault is not editable, because it determines which other parameters exist.
    let is_editable = |path: &str, param: &Param| {
        path.starts_with(&child_prefix) && !(param.tag && ["kind", "fault"].contains(&param.name))
    };
    // An omitted group without defaults can only be set as a whole.
    let is_opaque_group = |path: &str, param: &Param| {
        param.kind == Kind::Group
            && param.bare.is_null()
            && value_at(&scenario_json, path).is_none()
    };
    // Cap time sliders at the run's duration instead of the one-day limit.
    let duration = current_scenario.duration.as_secs();
    let rules = original.challenge_rules();
    let editable_params = params
        .into_iter()
        .filter(|(path, param)| is_editable(path, param) && !is_opaque_group(path, param))
        .filter(|(path, _)| !matches!(product_choice(path, &scenario_json), Some(Widget::Choice { options }) if options.len() == 1));
    editable_params
        .flat_map(|(path, mut param)| {
            if param.kind == Kind::Time && param.max >= SECONDS_PER_DAY {
                param.max = duration.max(param.min);
            }
            let mut field = field_state(&path, &param, &scenario_json, &original_json);
            super::challenge::restrict_field(&mut field, &path, &rules);
            std::iter::once(field).chain(step_order::order_field(document, original, &path))
        })
        .collect()
}

/// One day in seconds, the maximum time in a scenario.
const SECONDS_PER_DAY: f64 = 86_400.0;

fn field_state(
    path: &str,
    param: &Param,
    scenario_json: &Value,
    original_json: &Value,
) -> ControlState {
    let text_in = |document: &Value| {
        display_text(param.kind, value_at(document, path).unwrap_or(&Value::Null))
    };
    let text = text_in(scenario_json);
    let editor = product_choice(path, scenario_json)
        .unwrap_or_else(|| editor_for_kind(param.kind, (param.min, param.max), &text));
    // An added group counts as one change, not as a change of each parameter.
    let (group, _) = path.rsplit_once('.').unwrap_or_default();
    let is_new = value_at(original_json, group).is_none();
    ControlState {
        name: path.to_owned(),
        label: labels::param_title(path),
        help: param.help.clone(),
        editor,
        original: if is_new { text.clone() } else { text_in(original_json) },
        text,
        optional: param.optional,
        live: param.live,
        standard: None,
        labels: labels::default_labels(path, param),
    }
}

/// The list of the products that a node can be, if `path` is its `product`.
fn product_choice(path: &str, scenario_json: &Value) -> Option<Widget> {
    let kind = value_at(scenario_json, path.strip_suffix(".product")?)?["kind"].as_str()?;
    let products = Product::all().iter().filter(|product| product.can_be(kind));
    let ids = products.map(|product| product.id.clone());
    Some(Widget::Choice { options: std::iter::once(NONE.to_owned()).chain(ids).collect() })
}

/// Parses the user's `text` and assigns it to the parameter `name`.
pub(super) fn assign_parameter(
    document: &mut Document,
    name: &str,
    text: &str,
) -> Result<(), Issue> {
    let to_issue = |problem: String| Issue::new(name, problem);
    let path = document.path_with_fault_names(name);
    if let Some(steps) = path.strip_suffix(".order")
        && let Some(reordered_steps) = step_order::rearranged(document, steps, text)
    {
        return document.set(steps, reordered_steps.map_err(to_issue)?);
    }
    let mut draft = document.clone();
    if is_replica_count(document, &path) {
        let count = Kind::Count.parse(text.trim()).map_err(to_issue)?;
        draft.set(&path, Kind::Count.value(count))?;
        validated_scenario(&draft)?;
        *document = draft;
        return Ok(());
    }
    let scenario = create_parents(&mut draft, &path)?;
    let Some(param) = find_param(&scenario, &path) else {
        let scenario_json = scenario.write();
        let value = parse_entry(&scenario, &scenario_json, &path, text.trim()).map_err(to_issue)?;
        write_value(&mut draft, &scenario_json, &path, value)?;
        validated_scenario(&draft)?;
        *document = draft;
        return Ok(());
    };
    let labels = labels::default_labels(&path, &param);
    let mut shorthand = Value::from(text.trim());
    super::aliases::normalize_at(document.value(), &path, &mut shorthand);
    let text = labels::value_for_label(&labels, if shorthand.is_null() { NONE } else { text });
    let value = parse_input(&param, (param.min, param.max), text).map_err(to_issue)?;
    let is_fault_toggle = path.starts_with("faults.") && param.name == "enabled";
    if is_fault_toggle || path.starts_with("global.") {
        let value = if value == param.default { Value::Null } else { value };
        return set_without_defaults(document, &path, value);
    }
    // `parse` has already range-checked simple values. Objects, lists and counts given as text need a full validation.
    let needs_validation = value.is_object()
        || value.is_array()
        || param.kind == Kind::Count && value.is_string()
        || param.name == "product";
    write_value(&mut draft, &scenario.write(), &path, value)?;
    if param.tag {
        drop_unsupported_fields(&mut draft, &path);
    }
    if needs_validation {
        validated_scenario(&draft)?;
    }
    *document = draft;
    Ok(())
}

/// True if `path` is the `replicas` of a store or a broker with a product, which can be set even while the node is unreplicated.
fn is_replica_count(document: &Document, path: &str) -> bool {
    let node = path.strip_prefix("nodes.").and_then(|rest| rest.split_once('.'));
    node.is_some_and(|(name, key)| replica_key(&document.value()["nodes"][name]) == Some(key))
}

/// Parses `text` as the value of a map or list entry that is not itself a parameter, such as a node, call or handler.
fn parse_entry(
    scenario: &Scenario,
    scenario_json: &Value,
    path: &str,
    text: &str,
) -> Result<Value, String> {
    match (text, initial_parent(scenario, path)) {
        (NONE, Some(_)) => Ok(Value::Null),
        (DEFAULT, Some(initial_value)) => Ok(initial_value),
        _ if text.starts_with(['{', '[']) && super::may_set(scenario, &scenario_json, path) => {
            parse_json(text)
        }
        _ => Err(unknown_path_error(scenario, path)),
    }
}

/// Sets a value without writing out its siblings' defaults, so that links stay short and resetting it restores the original document.
fn set_without_defaults(document: &mut Document, path: &str, value: Value) -> Result<(), Issue> {
    document.set(path, value)?;
    let global = document.get("global").and_then(Value::as_object);
    if global.is_some_and(Map::is_empty) {
        document.set("global", Value::Null)?;
    }
    Ok(())
}

/// The `(path, value text)` assignments that turn `from` into `to`; `None` if assignments cannot express the change, or if more than
/// 24 are needed.
pub fn differences(from: &Document, to: &Document) -> Option<Vec<(String, String)>> {
    const MAX_DIFFERENCES: usize = 24;
    // The documents are usually equal, and the comparison below is slow.
    if from == to {
        return Some(Vec::new());
    }
    let target = to.scenario().ok()?;
    let target_json = target.write();
    let mut params = Vec::new();
    target.list("", &mut params);
    let mut document = from.clone();
    let mut settings = Vec::new();
    let mut current_json = document.scenario().ok()?.write();
    for (path, param) in params {
        let (group, _) = path.rsplit_once('.').unwrap_or_default();
        if !group.is_empty() && value_at(&current_json, group).is_none() {
            current_json = create_parents(&mut document, &path).ok()?.write();
        }
        let text_in = |value: &Value| {
            display_text(param.kind, value_at(value, &path).unwrap_or(&Value::Null))
        };
        let text = text_in(&target_json);
        let old_text = text_in(&current_json);
        let is_group = param.kind == Kind::Group;
        if text == old_text || is_group && text != NONE && old_text != NONE {
            continue;
        }
        let text = if is_group && text != NONE { DEFAULT.to_owned() } else { text };
        if settings.len() == MAX_DIFFERENCES {
            return None;
        }
        assign_parameter(&mut document, &path, &text).ok()?;
        current_json = document.scenario().ok()?.write();
        settings.push((path, text));
    }
    (document.scenario().ok()? == target).then_some(settings)
}

/// The scenario of a document, or its first validation error.
pub(super) fn validated_scenario(document: &Document) -> Result<Arc<Scenario>, Issue> {
    let first_issue = |issues: Issues| {
        let issue = issues.0.into_iter().next();
        issue.unwrap_or_else(|| Issue::whole("this scenario cannot be read"))
    };
    document.scenario().map_err(first_issue)
}

pub(super) fn find_param(scenario: &Scenario, path: &str) -> Option<Param> {
    scenario.find(&path.split('.').collect::<Vec<_>>())
}

/// Creates the missing optional parents of a path.
pub(super) fn create_parents(document: &mut Document, path: &str) -> Result<Arc<Scenario>, Issue> {
    let mut scenario = validated_scenario(document)?;
    if find_param(&scenario, path).is_some() {
        return Ok(scenario);
    }
    for (end, _) in path.match_indices('.') {
        let parent_path = &path[..end];
        // Serialising a large scenario is slow, and most parents already exist.
        if document.get(parent_path).is_some_and(Value::is_object) {
            continue;
        }
        let scenario_json = scenario.write();
        if value_at(&scenario_json, parent_path).is_none()
            && let Some(initial_value) = initial_parent(&scenario, parent_path)
        {
            write_value(document, &scenario_json, parent_path, initial_value)?;
            scenario = validated_scenario(document)?;
        }
    }
    Ok(scenario)
}

/// The initial value of an omitted parent: a group, or a `caller->callee` entry.
fn initial_parent(scenario: &Scenario, part: &str) -> Option<Value> {
    if let Some(param) = find_param(scenario, part) {
        return Some(param.bare).filter(|bare| !bare.is_null());
    }
    let pair = part.strip_prefix("calls.").or_else(|| part.strip_prefix("network.links."))?;
    let (from, to) = pair.split_once("->")?;
    let is_node = |name: &str| scenario.nodes.contains_key(name);
    (is_node(from) && is_node(to)).then(|| Value::Object(Map::new()))
}

/// Builds the error message for an unknown path, suggesting the parameters under its longest valid prefix.
pub(crate) fn unknown_path_error(scenario: &Scenario, path: &str) -> String {
    let mut params = Vec::new();
    scenario.list("", &mut params);
    let keys_under = |prefix: &str| {
        let child_keys =
            params.iter().filter_map(|(path, _)| path.strip_prefix(prefix)?.split('.').next());
        let mut keys: Vec<_> = child_keys.collect();
        keys.dedup();
        keys
    };
    let child_keys = keys_under(&format!("{path}."));
    if !child_keys.is_empty() {
        return format!(
            "expected a parameter, found a group of parameters; {} has {}",
            shorten(path),
            join_names(child_keys)
        );
    }
    for (dot, _) in path.rmatch_indices('.') {
        let (group, rest) = path.split_at(dot + 1);
        let known_keys = keys_under(group);
        let key = rest.split('.').next().unwrap_or_default();
        if known_keys.contains(&key) {
            return format!(
                "expected the path of a parameter, found that `{key}` contains no parameter with that name"
            );
        }
        if !known_keys.is_empty() {
            let parent: Vec<_> = group.split_terminator('.').collect();
            let aliases = super::aliases::aliases_at(&scenario.write(), &parent);
            return super::unknown_keys::unknown_key_error(key, known_keys, &aliases);
        }
    }
    let controls = super::control_names(&scenario.controls);
    let terms = STANDARD_TERMS.iter().filter(|(_, term)| is_same_term(term, path));
    let mut suggestions = terms.filter_map(|(key, _)| {
        let ends_with_key = |path: &String| path.rsplit('.').next() == Some(key);
        let control = scenario
            .controls
            .iter()
            .find(|control| control.path.as_ref().is_some_and(ends_with_key));
        let path = || params.iter().map(|(path, _)| path).find(|path| ends_with_key(path));
        control.map(|control| &control.name).or_else(path)
    });
    if let Some(name) = suggestions.next() {
        let shortened_path = shorten(path);
        return format!(
            "found the unknown control or path \"{shortened_path}\"; did you mean `{name}`?"
        );
    }
    match path.split_once('.') {
        Some((top_level_key, _)) if !keys_under("").contains(&top_level_key) => {
            unknown_key(top_level_key, &keys_under(""))
        }
        _ => {
            NameSource::Schema.unknown("control or path", path, controls.iter().map(String::as_str))
        }
    }
}

/// Removes the sibling fields of a changed tag that the new variant does not support.
fn drop_unsupported_fields(document: &mut Document, tag: &str) {
    let group = tag.rsplit_once('.').map_or("", |(group, _)| group);
    let issues = document.scenario().err().unwrap_or_default();
    let is_sibling = |path: &str| path.rsplit_once('.').is_some_and(|(parent, _)| parent == group);
    for issue in issues.0.iter().filter(|issue| is_sibling(&issue.path)) {
        // An error means that the path is already gone.
        let _ = document.set(&issue.path, Value::Null);
    }
}

/// Sets a value. Omitted parents are first written out with their defaults, because a partial group may be invalid.
pub(super) fn write_value(
    document: &mut Document,
    scenario_json: &Value,
    path: &str,
    value: Value,
) -> Result<(), Issue> {
    let inheritance = document.inheritance();
    // A product completes its own groups.
    let is_missing =
        |group: &&str| document.get(group).or(value_at(inheritance.json(), group)).is_none();
    if let Some(missing_parent) =
        path.match_indices('.').map(|(end, _)| &path[..end]).find(is_missing)
        && let Some(group) = value_at(scenario_json, missing_parent)
    {
        document.set(missing_parent, group.clone())?;
    }
    let is_none = value.is_null();
    document.set(path, value)?;
    if is_none { write_explicit_null(document, path) } else { Ok(()) }
}

/// Writes an explicit `null` for a removed optional parameter that would otherwise return to its default, such as a cache's `ttl`.
fn write_explicit_null(document: &mut Document, path: &str) -> Result<(), Issue> {
    let param = document.scenario().ok().and_then(|scenario| find_param(&scenario, path));
    let is_inherited = document.inheritance().source_of(path).is_some();
    if let Some(param) = param.filter(|it| it.optional && (is_inherited || !it.default.is_null()))
        && let Some((parent, _)) = path.rsplit_once('.')
        && let Some(Value::Object(mut fields)) = document.get(parent).cloned()
    {
        fields.insert(param.name.to_owned(), Value::Null);
        document.set(parent, fields.into())?;
    }
    Ok(())
}
