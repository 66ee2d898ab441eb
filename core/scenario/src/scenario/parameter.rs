//! Lists, sets, adds and removes parameters by path.

use std::sync::Arc;

use netsplit_base::internal::NameSource;
use netsplit_base::params::{
    Field, Issue, Issues, Kind, Param, STANDARD_TERMS, is_same_term, listed, shorten, unknown_key,
};
use serde_json::{Map, Value};

use super::control::editor;
use super::document::get;
use super::typed::{DEFAULT, NONE, json, parse, print};
use super::{ControlState, Document, Scenario, labels, step_order};

/// The form fields for all parameters at or below the dotted path `prefix`, such as `nodes.app` or `calls.lb->app`.
///
/// Each parameter group precedes its members. Optional groups are included even if they are unset.
pub fn parameters(document: &Document, original: &Document, prefix: &str) -> Vec<ControlState> {
    let below = format!("{}.", document.by_names(prefix));
    let with_defaults = |document: &Document| {
        // Parse before cloning, so that the clone shares the cached scenario.
        document.scenario().ok()?;
        let mut document = document.clone();
        // A path that cannot be created has no parameters to list.
        create_parents(&mut document, &below).ok()
    };
    let Some(now) = with_defaults(document) else {
        return Vec::new();
    };
    let full = now.write();
    let then = with_defaults(original).map_or(Value::Null, |scenario| scenario.write());
    let mut listed = Vec::new();
    now.list("", &mut listed);
    // The kind of a node or fault is not editable, because it determines which other parameters exist.
    let is_editable = |path: &str, param: &Param| {
        path.starts_with(&below) && !(param.tag && ["kind", "fault"].contains(&param.name))
    };
    // An omitted group without defaults can only be set as a whole.
    let is_closed = |path: &str, param: &Param| {
        param.kind == Kind::Group && param.bare.is_null() && get(&full, path).is_none()
    };
    // Time sliders end with the run, not at the one-day limit.
    let (end, rules) = (now.duration.as_secs(), original.challenge_rules());
    let editable = listed
        .into_iter()
        .filter(|(path, param)| is_editable(path, param) && !is_closed(path, param));
    editable
        .flat_map(|(path, mut param)| {
            if param.kind == Kind::Time && param.max >= DAY {
                param.max = end.max(param.min);
            }
            let mut field = state(&path, &param, &full, &then);
            super::challenge::narrow(&mut field, &path, &rules);
            std::iter::once(field).chain(step_order::field(document, original, &path))
        })
        .collect()
}

/// One day in seconds, the maximum time in a scenario.
const DAY: f64 = 86_400.0;

fn state(path: &str, param: &Param, full: &Value, then: &Value) -> ControlState {
    let text_in = |document: &Value| print(param.kind, get(document, path).unwrap_or(&Value::Null));
    let text = text_in(full);
    // An added group counts as one change, not as a change of each parameter.
    let (group, _) = path.rsplit_once('.').unwrap_or_default();
    let is_new = get(then, group).is_none();
    ControlState {
        name: path.to_owned(),
        label: labels::title(path),
        help: param.help.clone(),
        editor: editor(param.kind, (param.min, param.max), &text),
        original: if is_new { text.clone() } else { text_in(then) },
        text,
        optional: param.optional,
        live: param.live,
        standard: None,
        labels: labels::of(path, param),
    }
}

/// Applies a typed value to a parameter.
pub(super) fn apply(document: &mut Document, name: &str, text: &str) -> Result<(), Issue> {
    let refuse = |problem: String| Issue {
        path: name.to_owned(),
        problem,
    };
    let path = document.by_names(name);
    if let Some(steps) = path.strip_suffix(".order")
        && let Some(ordered) = step_order::rearranged(document, steps, text)
    {
        return document.set(steps, ordered.map_err(refuse)?);
    }
    let mut changed = document.clone();
    let scenario = create_parents(&mut changed, &path)?;
    let Some(param) = find(&scenario, &path) else {
        let full = scenario.write();
        let value = section(&scenario, &full, &path, text.trim()).map_err(refuse)?;
        write(&mut changed, &full, &path, value)?;
        read(&changed)?;
        *document = changed;
        return Ok(());
    };
    let labels = labels::of(&path, &param);
    let mut shorthand = Value::from(text.trim());
    super::aliases::normalize(document.value(), &path, &mut shorthand);
    let text = labels::value_of(&labels, if shorthand.is_null() { NONE } else { text });
    let value = parse(&param, (param.min, param.max), text).map_err(refuse)?;
    let is_switch = path.starts_with("faults.") && param.name == "enabled";
    if is_switch || path.starts_with("global.") {
        let value = if value == param.default {
            Value::Null
        } else {
            value
        };
        return write_sparsely(document, &path, value);
    }
    // `parse` has checked the range of every other value.
    let is_unchecked =
        value.is_object() || value.is_array() || param.kind == Kind::Count && value.is_string();
    write(&mut changed, &scenario.write(), &path, value)?;
    if param.tag {
        drop_foreign_fields(&mut changed, &path);
    }
    if is_unchecked {
        read(&changed)?;
    }
    *document = changed;
    Ok(())
}

/// The value of a text for an entry of a map or a list, such as a node, a call or a handler, which is not a parameter itself.
fn section(scenario: &Scenario, full: &Value, path: &str, text: &str) -> Result<Value, String> {
    match (text, initial_parent(scenario, path)) {
        (NONE, Some(_)) => Ok(Value::Null),
        (DEFAULT, Some(bare)) => Ok(bare),
        _ if text.starts_with(['{', '[']) && super::may_set(scenario, &full, path) => json(text),
        _ => Err(unknown_path(scenario, path)),
    }
}

/// Sets a value without writing out the defaults beside it, so that links stay short and a reset leaves no trace.
fn write_sparsely(document: &mut Document, path: &str, value: Value) -> Result<(), Issue> {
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
    let wanted = to.scenario().ok()?;
    let full = wanted.write();
    let mut listed = Vec::new();
    wanted.list("", &mut listed);
    let (mut document, mut settings) = (from.clone(), Vec::new());
    let mut now = document.scenario().ok()?.write();
    for (path, param) in listed {
        let (group, _) = path.rsplit_once('.').unwrap_or_default();
        if !group.is_empty() && get(&now, group).is_none() {
            now = create_parents(&mut document, &path).ok()?.write();
        }
        let text_in = |value: &Value| print(param.kind, get(value, &path).unwrap_or(&Value::Null));
        let (text, before) = (text_in(&full), text_in(&now));
        let is_group = param.kind == Kind::Group;
        if text == before || is_group && text != NONE && before != NONE {
            continue;
        }
        let text = if is_group && text != NONE {
            DEFAULT.to_owned()
        } else {
            text
        };
        if settings.len() == MAX_DIFFERENCES {
            return None;
        }
        apply(&mut document, &path, &text).ok()?;
        now = document.scenario().ok()?.write();
        settings.push((path, text));
    }
    (document.scenario().ok()? == wanted).then_some(settings)
}

/// The scenario of a document, or its first validation error.
pub(super) fn read(document: &Document) -> Result<Arc<Scenario>, Issue> {
    let first = |issues: Issues| {
        let first = issues.0.into_iter().next();
        first.unwrap_or_else(|| Issue::whole("this scenario cannot be read"))
    };
    document.scenario().map_err(first)
}

pub(super) fn find(scenario: &Scenario, path: &str) -> Option<Param> {
    scenario.find(&path.split('.').collect::<Vec<_>>())
}

/// Creates the missing optional parents of a path.
pub(super) fn create_parents(document: &mut Document, path: &str) -> Result<Arc<Scenario>, Issue> {
    let mut scenario = read(document)?;
    if find(&scenario, path).is_some() {
        return Ok(scenario);
    }
    for (end, _) in path.match_indices('.') {
        let part = &path[..end];
        // Serialising a large scenario is slow, and most parents already exist.
        if document.get(part).is_some_and(Value::is_object) {
            continue;
        }
        let full = scenario.write();
        if get(&full, part).is_none()
            && let Some(bare) = initial_parent(&scenario, part)
        {
            write(document, &full, part, bare)?;
            scenario = read(document)?;
        }
    }
    Ok(scenario)
}

/// The initial value of an omitted parent: a group, or a `caller->callee` entry.
fn initial_parent(scenario: &Scenario, part: &str) -> Option<Value> {
    if let Some(param) = find(scenario, part) {
        return Some(param.bare).filter(|bare| !bare.is_null());
    }
    let pair = part
        .strip_prefix("calls.")
        .or_else(|| part.strip_prefix("network.links."))?;
    let (from, to) = pair.split_once("->")?;
    let is_node = |name: &str| scenario.nodes.contains_key(name);
    (is_node(from) && is_node(to)).then(|| Value::Object(Map::new()))
}

/// The error for an unknown path, with the parameters below its longest valid prefix.
pub(crate) fn unknown_path(scenario: &Scenario, path: &str) -> String {
    let mut params = Vec::new();
    scenario.list("", &mut params);
    let keys = |start: &str| {
        let inside = params
            .iter()
            .filter_map(|(path, _)| path.strip_prefix(start)?.split('.').next());
        let mut keys: Vec<_> = inside.collect();
        keys.dedup();
        keys
    };
    let inside = keys(&format!("{path}."));
    if !inside.is_empty() {
        return format!(
            "expected a parameter, found a group of parameters; {} has {}",
            shorten(path),
            listed(inside)
        );
    }
    for (dot, _) in path.rmatch_indices('.') {
        let (group, rest) = path.split_at(dot + 1);
        let (known, key) = (keys(group), rest.split('.').next().unwrap_or_default());
        if known.contains(&key) {
            return format!(
                "expected the path of a parameter, found that `{key}` contains no parameter with that name"
            );
        }
        if !known.is_empty() {
            let parent: Vec<_> = group.split_terminator('.').collect();
            let aliases = super::aliases::of_object(&scenario.write(), &parent);
            let problem = super::unknown_keys::problem(key, known.clone(), true, &aliases);
            return problem.unwrap_or_else(|| unknown_key(key, &known));
        }
    }
    let controls = super::control_names(&scenario.controls);
    let terms = STANDARD_TERMS
        .iter()
        .filter(|(_, term)| is_same_term(term, path));
    let mut meant = terms.filter_map(|(key, _)| {
        let ends_with_key = |path: &String| path.rsplit('.').next() == Some(key);
        let control = scenario
            .controls
            .iter()
            .find(|control| control.path.as_ref().is_some_and(ends_with_key));
        let path = || {
            params
                .iter()
                .map(|(path, _)| path)
                .find(|path| ends_with_key(path))
        };
        control.map(|control| &control.name).or_else(path)
    });
    if let Some(name) = meant.next() {
        let found = shorten(path);
        return format!("found the unknown control or path \"{found}\"; did you mean `{name}`?");
    }
    match path.split_once('.') {
        Some((first, _)) if !keys("").contains(&first) => unknown_key(first, &keys("")),
        _ => {
            NameSource::Schema.unknown("control or path", path, controls.iter().map(String::as_str))
        }
    }
}

/// After a tag has changed, drops the fields beside it that the new variant does not have.
fn drop_foreign_fields(document: &mut Document, tag: &str) {
    let group = tag.rsplit_once('.').map_or("", |(group, _)| group);
    let issues = document.scenario().err().unwrap_or_default();
    let beside = |path: &str| {
        path.rsplit_once('.')
            .is_some_and(|(parent, _)| parent == group)
    };
    for issue in issues.0.iter().filter(|issue| beside(&issue.path)) {
        // An error means that the path is already gone.
        let _ = document.set(&issue.path, Value::Null);
    }
}

/// Sets a value. Omitted parents are first written out with their defaults, because a partial group may be invalid.
pub(super) fn write(
    document: &mut Document,
    full: &Value,
    path: &str,
    value: Value,
) -> Result<(), Issue> {
    let ends = path.match_indices('.').map(|(end, _)| &path[..end]);
    if let Some(missing) = ends.into_iter().find(|group| document.get(group).is_none())
        && let Some(group) = get(full, missing)
    {
        document.set(missing, group.clone())?;
    }
    let is_none = value.is_null();
    document.set(path, value)?;
    if is_none {
        keep_none(document, path)
    } else {
        Ok(())
    }
}

/// Writes an explicit `null` for a removed optional parameter that would otherwise return to its default, such as a cache's `ttl`.
fn keep_none(document: &mut Document, path: &str) -> Result<(), Issue> {
    let param = document
        .scenario()
        .ok()
        .and_then(|scenario| find(&scenario, path));
    if let Some(param) = param.filter(|param| param.optional && !param.default.is_null())
        && let Some((parent, _)) = path.rsplit_once('.')
        && let Some(Value::Object(mut fields)) = document.get(parent).cloned()
    {
        fields.insert(param.name.to_owned(), Value::Null);
        document.set(parent, fields.into())?;
    }
    Ok(())
}
