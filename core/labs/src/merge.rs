//! The three-way merge by which one design of a comparison follows the changes to another.

use netsplit_base::params::Field;
use netsplit_scenario::runner;
use netsplit_scenario::scenario::Document;
use netsplit_scenario::scenario::part_slider::PartSlider;
use netsplit_scenario::scenario::value_at;
use serde_json::{Map, Value};

/// The result of [`merge`].
#[derive(Debug)]
pub struct Merged {
    /// The design with the shared changes.
    pub document: Document,
    /// The paths of the changes that would make it invalid, such as the crash of a node that it lacks.
    pub skipped: Vec<String>,
}

/// Applies the changes from `base` to `current` to `fork`, at each path that `is_shared` accepts and on which `fork` and `base` agree.
pub fn merge(
    base: &Document,
    fork: &Document,
    current: &Document,
    is_shared: &dyn Fn(&str) -> bool,
) -> Merged {
    merge_with(Conflict::KeepFork, [base, fork, current], is_shared)
}

/// Repeats the changes from `before` to `after` on `design`, at each path that `is_carried` accepts, also where `design` has another value than `before`.
pub fn carry(
    before: &Document,
    after: &Document,
    design: &Document,
    is_carried: &dyn Fn(&str) -> bool,
) -> Merged {
    merge_with(Conflict::Overwrite, [before, design, after], is_carried)
}

/// What happens to a changed value on which the fork and the base disagree.
#[derive(Clone, Copy, PartialEq)]
enum Conflict {
    KeepFork,
    Overwrite,
}

fn merge_with(
    conflict: Conflict,
    [base, fork, current]: [&Document; 3],
    is_shared: &dyn Fn(&str) -> bool,
) -> Merged {
    let with_defaults = [base, fork]
        .map(|document| document.scenario().map_or(Value::Null, |scenario| scenario.write()));
    let attempt = |is_shared: &dyn Fn(&str) -> bool| {
        let mut walk =
            Walk { conflict, is_shared, with_defaults: &with_defaults, taken: Vec::new() };
        let value = walk.value("", [base, fork, current].map(Document::value));
        let document = Document::from_value(value).ok();
        (document.filter(|document| document == fork || runner::plan(document).is_ok()), walk.taken)
    };
    let changes = match attempt(is_shared) {
        (Some(document), _) => return Merged { document, skipped: Vec::new() },
        (None, changes) => changes,
    };
    let mut merged = Merged { document: fork.clone(), skipped: Vec::new() };
    let mut kept = Vec::new();
    for change in changes {
        kept.push(change);
        match attempt(&|path| kept.iter().any(|kept| kept == path)).0 {
            Some(document) => merged.document = document,
            None => merged.skipped.extend(kept.pop()),
        }
    }
    merged
}

struct Walk<'a> {
    conflict: Conflict,
    is_shared: &'a dyn Fn(&str) -> bool,
    /// The base and the fork with all defaults, in which equal values are spelled alike.
    with_defaults: &'a [Value; 2],
    /// The paths of the changes that were applied.
    taken: Vec<String>,
}

impl Walk<'_> {
    /// Merges the base, forked and current value at a path. Null stands for an absent value.
    fn value(&mut self, path: &str, versions: [&Value; 3]) -> Value {
        let [base, fork, current] = versions;
        if base == current {
            return fork.clone();
        }
        if path == "faults" {
            return self.faults(versions);
        }
        let length = base.as_array().map(Vec::len);
        let is_aligned = versions.iter().all(|list| list.as_array().map(Vec::len) == length);
        if let Some(length) = length.filter(|_| is_aligned) {
            let item =
                |index| self.value(&format!("{path}.{index}"), versions.map(|list| &list[index]));
            return (0..length).map(item).collect();
        }
        let [base_value, own_value] = self.with_defaults.each_ref().map(|all| value_at(all, path));
        let agrees = fork == base || base_value.is_some() && base_value == own_value;
        // A group or a list that the base lacks holds more than the change.
        let holds_more = fork.is_object() || fork.is_array() && base.is_null();
        let gives_way = agrees || self.conflict == Conflict::Overwrite && !holds_more;
        if !(base.is_object() && current.is_object()) && gives_way && (self.is_shared)(path) {
            self.taken.push(path.to_owned());
            current.clone()
        } else if versions.iter().all(|value| value.is_object() || value.is_null()) {
            self.object(path, versions)
        } else {
            fork.clone()
        }
    }

    fn object(&mut self, path: &str, versions: [&Value; 3]) -> Value {
        let [base, fork, current] = versions;
        let mut merged = fork.as_object().cloned().unwrap_or_default();
        let [old_keys, new_keys] =
            [base, current].map(|value| value.as_object().into_iter().flat_map(Map::keys));
        for key in old_keys.chain(new_keys.filter(|key| base.get(key).is_none())) {
            let child = if path.is_empty() { key.clone() } else { format!("{path}.{key}") };
            match self.value(&child, versions.map(|value| &value[key])) {
                value if value == fork[key] => {}
                Value::Null => drop(merged.remove(key)),
                value => drop(merged.insert(key.clone(), value)),
            }
        }
        if merged.is_empty() && fork.is_null() { Value::Null } else { merged.into() }
    }

    /// Merges the faults by identity, because the designs may list different ones.
    fn faults(&mut self, versions: [&Value; 3]) -> Value {
        let mut lists = versions.map(identified_faults);
        let [base, _, current] = &mut lists;
        if self.conflict == Conflict::Overwrite {
            identify_retargeted(base, current);
        }
        let [base, fork, current] = &lists;
        let is_added =
            |(id, _): &&(String, &Value)| base.iter().chain(fork).all(|old| old.0 != *id);
        let mut merged = Vec::new();
        for (index, (id, fault)) in fork.iter().chain(current.iter().filter(is_added)).enumerate() {
            let name = fault["name"].as_str().map_or_else(|| index.to_string(), str::to_owned);
            let fault_versions = lists.each_ref().map(|list| {
                list.iter().find(|entry| entry.0 == *id).map_or(&Value::Null, |entry| entry.1)
            });
            let slider = PartSlider::of_fault(fault);
            let path = slider.map_or_else(|| format!("faults.{name}"), |slider| slider.name());
            let [old, _, new] = fault_versions;
            if !old.is_null() && new.is_null() && (self.is_shared)(&path) {
                self.taken.push(path);
            } else {
                merged.push(self.value(&path, fault_versions));
            }
        }
        merged.retain(|fault| !fault.is_null());
        if merged.is_empty() && versions[1].is_null() { Value::Null } else { merged.into() }
    }
}

/// Gives a fault that has only been aimed at another target, as by a fix, its identity in the base.
fn identify_retargeted(base: &[(String, &Value)], current: &mut [(String, &Value)]) {
    let untargeted = |fault: &Value| {
        let mut fields = fault.as_object().cloned().unwrap_or_default();
        fields.remove("target");
        fields
    };
    for (index, (id, fault)) in base.iter().enumerate().take(current.len()) {
        let is_new = base.iter().all(|old| old.0 != current[index].0);
        let is_gone = current.iter().all(|kept| kept.0 != *id);
        if is_new && is_gone && untargeted(fault) == untargeted(current[index].1) {
            current[index].0.clone_from(id);
        }
    }
}

/// Each fault with its identity: its slider, its name, or else its kind and target, and its rank among such faults.
fn identified_faults(list: &Value) -> Vec<(String, &Value)> {
    let mut faults: Vec<(String, &Value)> = Vec::new();
    for fault in list.as_array().into_iter().flatten() {
        let unnamed =
            || ["fault", "target", "from", "to"].map(|key| fault[key].to_string()).concat();
        let slider = PartSlider::of_fault(fault).map(|slider| Value::from(slider.name()));
        let stem = slider.as_ref().or(fault.get("name")).map_or_else(unnamed, Value::to_string);
        let rank = faults.iter().filter(|(id, _)| id.starts_with(&stem)).count();
        faults.push((format!("{stem}{rank}"), fault));
    }
    faults
}
