//! Locking. The *locked part* of a scenario is its full form, with every default, minus presentation and editable settings.
//! A solution must have the same locked part as its challenge, so a key that is added to the format is locked without a change here.

use netsplit_base::params::{Field, Issue, Issues, join_names, shorten};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::node_kinds::{self, contract::NodeContext};
use crate::scenario::Call;
use crate::scenario::challenge::validate::first_matching_param;
use crate::scenario::challenge::{CHALLENGE_KEY, Editable, matches_ancestor, matches_path};
use crate::scenario::diff::{self, join_path};
use crate::scenario::document::value_at;
use crate::scenario::part_slider::PartSlider;
use crate::scenario::settings::Setting;
use crate::scenario::typed::input_text;
use crate::scenario::{Document, Kind, Scenario};

/// The keys that change no result, but tell one challenge from another.
const IDENTITY_KEYS: [&str; 2] = ["id", "v"];

/// The settings that are read-only in a challenge (graded design exercise). The UI uses this to disable form fields;
/// [`Document::check_solution`] enforces the rules.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Locks {
    /// Patterns of the editable settings, and names of the editable controls.
    settings: Vec<String>,
    /// Patterns below which every setting is editable.
    groups: Vec<String>,
    /// True if the challenge opens in the playground's workspace (the design editor).
    pub in_workspace: bool,
}

impl Locks {
    /// The locked (read-only) settings of a challenge; `None` if the scenario is not a challenge.
    pub fn of(document: &Document) -> Option<Self> {
        let challenge = document.challenge()?;
        let mut locks = Self { in_workspace: challenge.workspace, ..Self::default() };
        for rule in challenge.editable {
            if rule.values.is_empty() {
                locks.groups.push(rule.path.clone());
            }
            locks.settings.push(rule.path);
        }
        for control in &document.scenario().ok()?.controls {
            let options = control.options.iter().flat_map(|option| option.set.keys());
            let mut paths = control.path.iter().chain(&control.also).chain(options);
            if !paths.any(|path| locks.is_locked(path)) {
                locks.settings.push(control.name.clone());
            }
        }
        Some(locks)
    }

    /// True if a solution may not change `name`, which is a control's name or a setting's dotted path.
    pub fn is_locked(&self, name: &str) -> bool {
        let name = if PartSlider::parse(name).is_some() { "faults" } else { name };
        !self.settings.iter().any(|pattern| matches_path(pattern, name))
            && !self.groups.iter().any(|pattern| matches_ancestor(pattern, name))
    }
}

impl Document {
    /// Checks that `solution` changes only what this challenge allows. A scenario that is not a challenge allows everything.
    ///
    /// # Errors
    /// Each locked setting that differs, or each value outside its limits.
    pub fn check_solution(&self, solution: &Self) -> Result<(), Issues> {
        let Some(challenge) = self.challenge() else {
            return Ok(());
        };
        let mut changes = Issues::default();
        let mut limits = Issues::default();
        let original_locked = locked_part(self, &challenge.editable, None)?;
        let solution_locked = locked_part(solution, &challenge.editable, Some(&mut limits))?;
        report_differences(&original_locked, &solution_locked, &mut changes);
        changes.or(()).and(limits.or(()))
    }

    /// The part of a challenge's (design exercise's) JSON that solutions must leave unchanged; `None` if the scenario is not a valid
    /// challenge.
    pub fn locked_part(&self) -> Option<Value> {
        locked_part(self, &self.challenge()?.editable, None).ok()
    }
}

/// The locked part of a document. If `issues` is given, it receives the editable values that are outside their limits.
fn locked_part(
    document: &Document,
    rules: &[Editable],
    issues: Option<&mut Issues>,
) -> Result<Value, Issues> {
    let scenario = &*document.scenario()?;
    let mask = EditableMask { document, scenario, rules };
    let mut full = scenario.write();
    let default_call = Call::default().write();
    // A call without an entry has the default policies, which must be within the limits too.
    for (name, node) in &scenario.nodes {
        for callee in node_kinds::of(node).callees(NodeContext::new(scenario, name, node_kinds::of))
        {
            let call = &mut full["calls"][format!("{name}->{callee}")];
            if call.is_null() {
                call.clone_from(&default_call);
            }
        }
    }
    mask.remove_editable(&mut full, "", issues);
    mask.drop_default_calls(&mut full["calls"], &default_call);
    full[CHALLENGE_KEY] = document.challenge().write();
    Ok(full)
}

struct EditableMask<'a> {
    document: &'a Document,
    scenario: &'a Scenario,
    rules: &'a [Editable],
}

impl EditableMask<'_> {
    /// Removes the presentation and the editable settings below a path, innermost first.
    fn remove_editable(&self, value: &mut Value, path: &str, mut issues: Option<&mut Issues>) {
        let Value::Object(map) = value else { return };
        for (key, inner) in map.iter_mut().filter(|(_, inner)| inner.is_object()) {
            self.remove_editable(inner, &join_path(path, key), issues.as_deref_mut());
        }
        map.retain(|key, _| {
            let path = join_path(path, key);
            IDENTITY_KEYS.contains(&&*path) || !Setting::is_presentation(&path)
        });
        let mut removed_keys = Vec::new();
        for rule in self.rules {
            let (parent, key) = rule.path.rsplit_once('.').unwrap_or_default();
            removed_keys.push((parent, key));
            if let Some(issues) = issues.as_mut().filter(|_| matches_path(parent, path)) {
                let path = join_path(path, key);
                let found = map.get(key).unwrap_or(&Value::Null);
                let check_result = self.check_range(rule, &path, found);
                if let Err(problem) = check_result.and_then(|()| self.check_values(rule, found)) {
                    issues.0.push(Issue::new(path, problem));
                }
            }
        }
        for (_, key) in removed_keys.iter().filter(|(parent, _)| matches_path(parent, path)) {
            map.remove(*key);
        }
    }

    /// An entry of `calls` with default policies equals no entry, except that it gives a load balancer its backend.
    fn drop_default_calls(&self, calls: &mut Value, unmasked: &Value) {
        let Value::Object(calls) = calls else { return };
        calls.retain(|name, call| {
            let caller = name.split("->").next().unwrap_or_default();
            let mut default = unmasked.clone();
            self.remove_editable(&mut default, &join_path("calls", name), None);
            let kind = self.scenario.nodes.get(caller).map(|node| &node.kind);
            *call != default || matches!(kind, Some(Kind::Balancer(_)))
        });
    }

    fn check_range(&self, rule: &Editable, path: &str, found: &Value) -> Result<(), String> {
        let is_limited = rule.min.is_some() || rule.max.is_some();
        let Some(param) = first_matching_param(self.scenario, path).filter(|_| is_limited) else {
            return Ok(());
        };
        let (min, max) = rule.numeric_range(param.kind)?;
        // A timeout or queue that is left out is unlimited.
        if (min..=max).contains(&param.kind.magnitude(found).unwrap_or(f64::INFINITY)) {
            return Ok(());
        }
        let range = rule.range_text();
        let found = input_text(found);
        Err(format!("expected {range} in this challenge, found {found}"))
    }

    fn check_values(&self, rule: &Editable, found: &Value) -> Result<(), String> {
        let values = &rule.values;
        let is_listed = |name: &Value| name.is_string() && values.contains(name);
        let names = found.as_array().filter(|names| !names.is_empty());
        if values.is_empty() || names.is_some_and(|names| names.iter().all(is_listed)) {
            return Ok(());
        }
        let is_found = |value| self.normalised_value(&rule.path, value).as_ref() == Some(found);
        if values.contains(found) || values.iter().any(is_found) {
            return Ok(());
        }
        if values.iter().any(|value| value.is_object() || value.is_array()) {
            return Err(format!("this challenge does not allow this change to {}", rule.path));
        }
        let texts: Vec<_> = values.iter().map(input_text).collect();
        let allowed = join_names(texts.iter().map(String::as_str));
        let found = shorten(&input_text(found));
        Err(format!("expected one of {allowed} in this challenge, found {found}"))
    }

    /// A listed value with its defaults, and without the settings inside it that are editable themselves.
    fn normalised_value(&self, path: &str, value: &Value) -> Option<Value> {
        let mut document = self.document.clone();
        document.set(CHALLENGE_KEY, Value::Null).ok()?;
        document.set(path, value.clone()).ok()?;
        let mut full = value_at(&document.scenario().ok()?.write(), path)?.clone();
        self.remove_editable(&mut full, path, None);
        Some(full)
    }
}

/// Reports each path at which two locked parts differ.
fn report_differences(before: &Value, after: &Value, issues: &mut Issues) {
    diff::walk("", &[before, after], &mut |path, values| {
        let change = match values {
            _ if issues.room() == 0 => return Vec::new(),
            [Value::Object(_), Value::Object(_)] => return diff::keys(values),
            [Value::Null, _] => "adding",
            [_, Value::Null] => "removing",
            _ => "changing",
        };
        issues.0.push(Issue::whole(format!("this challenge does not allow {change} {path}")));
        Vec::new()
    });
}
